//! Generates names in many languages. The family names are invented, to avoid naming real people.

use crate::random::Random;

/// A name as its owner writes it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Name {
    /// The whole name.
    pub(crate) full: String,
    /// The name in the form `Family, Given`.
    pub(crate) sortable: String,
    /// The parts of the name in ASCII, for email addresses and logins.
    pub(crate) plain: Vec<String>,
}

/// A name in its native script and in ASCII.
type Spelt = (&'static str, &'static str);

struct Language {
    /// Family name first and no space, as in Chinese.
    is_family_first: bool,
    given: &'static [Spelt],
    /// Empty where people have one name only.
    family: &'static [Spelt],
}

const LANGUAGES: &[Language] = &[
    Language {
        is_family_first: false,
        given: &[
            ("Jürgen", "juergen"),
            ("Käthe", "kaethe"),
            ("Sören", "soeren"),
            ("Anneliese", "anneliese"),
            ("Björn", "bjoern"),
            ("Mareike", "mareike"),
        ],
        family: &[
            ("Löwenbrück", "loewenbrueck"),
            ("Ährengrund", "aehrengrund"),
            ("Weißdornhag", "weissdornhag"),
            ("Quittenbaumer", "quittenbaumer"),
            ("von der Mühlwiese", "vondermuehlwiese"),
        ],
    },
    Language {
        is_family_first: false,
        given: &[
            ("Siobhán", "siobhan"),
            ("Cormac", "cormac"),
            ("Aoife", "aoife"),
            ("Fergus", "fergus"),
            ("Gráinne", "grainne"),
        ],
        family: &[
            ("O'Fernagh", "ofernagh"),
            ("O'Larkmoor", "olarkmoor"),
            ("D'Arrowglen", "darrowglen"),
            ("O’Tarnbeck", "otarnbeck"),
        ],
    },
    Language {
        is_family_first: false,
        given: &[
            ("Ярослава", "yaroslava"),
            ("Тимофей", "timofey"),
            ("Злата", "zlata"),
            ("Архип", "arkhip"),
            ("Пелагея", "pelageya"),
        ],
        family: &[
            ("Снежноборская", "snezhnoborskaya"),
            ("Рябинолуг", "ryabinolug"),
            ("Тихозерко", "tikhozerko"),
            ("Мохоречный", "mokhorechny"),
        ],
    },
    Language {
        is_family_first: true,
        given: &[
            ("青苇", "qingwei"),
            ("望溪", "wangxi"),
            ("小满", "xiaoman"),
            ("听荷", "tinghe"),
            ("石泉", "shiquan"),
        ],
        family: &[
            ("云", "yun"),
            ("竹", "zhu"),
            ("泉", "quan"),
            ("霜", "shuang"),
        ],
    },
    Language {
        is_family_first: false,
        given: &[
            ("Melatiwangi", "melatiwangi"),
            ("Suryakali", "suryakali"),
            ("Bambupagi", "bambupagi"),
            ("Kenangasari", "kenangasari"),
        ],
        family: &[],
    },
    Language {
        is_family_first: false,
        given: &[
            ("Adèle", "adele"),
            ("Jean-Loup", "jean-loup"),
            ("Maëlys", "maelys"),
            ("François", "francois"),
            ("Noémie", "noemie"),
        ],
        family: &[
            ("d'Aubeforêt", "daubeforet"),
            ("Clairechêne", "clairechene"),
            ("Sourcevallée", "sourcevallee"),
            ("L'Hirondellière", "lhirondelliere"),
        ],
    },
    Language {
        is_family_first: false,
        given: &[
            ("Gülnihal", "gulnihal"),
            ("Işıl", "isil"),
            ("Çağrı", "cagri"),
            ("İlkay", "ilkay"),
        ],
        family: &[
            ("Çınardere", "cinardere"),
            ("Gökırmaklı", "gokirmakli"),
            ("Şimşekyayla", "simsekyayla"),
        ],
    },
    Language {
        is_family_first: false,
        given: &[
            ("Zdzisława", "zdzislawa"),
            ("Świętosław", "swietoslaw"),
            ("Bożydar", "bozydar"),
            ("Żaneta", "zaneta"),
        ],
        family: &[
            ("Brzozogaj", "brzozogaj"),
            ("Źródłołąka", "zrodlolaka"),
            ("Wrzosodół", "wrzosodol"),
        ],
    },
    Language {
        is_family_first: false,
        given: &[
            ("Iñaki", "inaki"),
            ("Begoña", "begona"),
            ("Ramón", "ramon"),
            ("Lucía", "lucia"),
        ],
        family: &[
            ("Peñaluz Arroyosol", "penaluz"),
            ("Fontezarza Ibáñezal", "fontezarza"),
            ("Montealbor", "montealbor"),
        ],
    },
    Language {
        is_family_first: false,
        given: &[("سلمى", "salma"), ("نزار", "nizar"), ("رؤى", "ruaa")],
        family: &[
            ("وادي الزهر", "wadialzahr"),
            ("نبع النخيل", "nabalnakhil"),
            ("مرج القمر", "marjalqamar"),
        ],
    },
    Language {
        is_family_first: false,
        given: &[
            ("Θεανώ", "theano"),
            ("Λέανδρος", "leandros"),
            ("Μυρτώ", "myrto"),
        ],
        family: &[
            ("Ελαιοπηγάδη", "elaiopigadi"),
            ("Ανεμοράχης", "anemorachis"),
            ("Θυμαρόλακκου", "thymarolakkou"),
        ],
    },
    Language {
        is_family_first: false,
        given: &[
            ("Thị Sen", "thisen"),
            ("Đăng Khuê", "dangkhue"),
            ("Ngọc Diệp", "ngocdiep"),
        ],
        family: &[
            ("Suốimây", "suoimay"),
            ("Đồngtrúc", "dongtruc"),
            ("Lálúa", "lalua"),
        ],
    },
    Language {
        is_family_first: false,
        given: &[
            ("Wilhelmina", "wilhelmina"),
            ("Percival", "percival"),
            ("Harriet", "harriet"),
            ("Barnaby", "barnaby"),
            ("Cordelia", "cordelia"),
        ],
        family: &[
            ("Thistlemere", "thistlemere"),
            ("Oakhollow-Pym", "oakhollow-pym"),
            ("Quillbrook", "quillbrook"),
            ("Larkenfell", "larkenfell"),
            ("Null", "null"),
        ],
    },
];

/// Draws a name for the student at `index`, which selects the language. `with_middle` adds a
/// second given name if the language has them.
pub(crate) fn draw(index: usize, with_middle: bool, random: &mut Random) -> Name {
    let language = &LANGUAGES[index % LANGUAGES.len()];
    let (given, plain_given) = *random.one_of(language.given);
    if language.family.is_empty() {
        return Name {
            full: given.to_owned(),
            sortable: given.to_owned(),
            plain: vec![plain_given.to_owned()],
        };
    }
    let (family, plain_family) = *random.one_of(language.family);
    let plain = vec![plain_given.to_owned(), plain_family.to_owned()];
    if language.is_family_first {
        let full = format!("{family}{given}");
        return Name {
            sortable: full.clone(),
            full,
            plain,
        };
    }
    let middle = random.one_of(language.given).0;
    let given = if with_middle && middle != given {
        format!("{given} {middle}")
    } else {
        given.to_owned()
    };
    Name {
        full: format!("{given} {family}"),
        sortable: format!("{family}, {given}"),
        plain,
    }
}
