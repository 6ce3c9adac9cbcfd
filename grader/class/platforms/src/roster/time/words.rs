//! The words that appear in dates and times, in lower case.

use jiff::tz::Offset;

/// Each month's names in English, German, French, Spanish, Italian, Dutch, Portuguese and the
/// Scandinavian languages.
const MONTHS: [&str; 12] = [
    "january januar jänner janvier enero gennaio januari janeiro",
    "february februar février fevrier febrero febbraio februari fevereiro",
    "march märz mrz mars marzo maart mrt março marts",
    "april avril abril aprile",
    "may mai mayo maggio mei maio maj",
    "june juni juin junio giugno junho",
    "july juli juillet julio luglio julho",
    "august août aout agosto augustus augusti",
    "september septembre septiembre setiembre settembre setembro",
    "october oktober octobre octubre ottobre outubro",
    "november novembre noviembre novembro",
    "december dezember décembre decembre diciembre dicembre dezembro desember",
];

/// The days of the week in the same languages, and in Chinese, Japanese and Korean.
const WEEKDAYS: &str = "monday tuesday wednesday thursday friday saturday sunday \
    montag dienstag mittwoch donnerstag freitag samstag sonntag \
    lundi mardi mercredi jeudi vendredi samedi dimanche \
    lunes martes miércoles jueves viernes sábado domingo \
    lunedì martedì mercoledì giovedì venerdì sabato domenica \
    maandag dinsdag woensdag donderdag vrijdag zaterdag zondag \
    segunda terça quarta quinta sexta feira \
    måndag tisdag onsdag torsdag fredag lördag söndag mandag tirsdag lørdag søndag \
    星期一 星期二 星期三 星期四 星期五 星期六 星期日 \
    月曜日 火曜日 水曜日 木曜日 金曜日 土曜日 日曜日 \
    월요일 화요일 수요일 목요일 금요일 토요일 일요일";

/// The words that only join the parts of a date, or end an ordinal number.
const FILLERS: &str = "t at on the of st nd rd th um den à le er de del a la las às alle ore om kl \
    年 月 日 년 월 일";

/// The abbreviations that have one usual meaning, by their minutes ahead of UTC.
const ZONES: [(i32, &str); 16] = [
    (-480, "pst"),
    (-420, "pdt mst"),
    (-360, "mdt"),
    (-300, "cdt est"),
    (-240, "edt"),
    (0, "z utc gmt wet"),
    (60, "cet mez west"),
    (120, "cest mesz eet"),
    (180, "eest"),
    (480, "hkt sgt awst"),
    (540, "jst kst"),
    (570, "acst"),
    (600, "aest"),
    (660, "aedt"),
    (720, "nzst"),
    (780, "nzdt"),
];

/// One half of the day.
#[derive(Clone, Copy)]
pub(super) enum Half {
    Am,
    Pm,
}

pub(super) fn half_of(word: &str) -> Option<Half> {
    match word {
        "am" | "上午" | "午前" | "오전" => Some(Half::Am),
        "pm" | "下午" | "午後" | "오후" => Some(Half::Pm),
        _ => None,
    }
}

/// Returns the number of the only month that `word` names or abbreviates.
pub(super) fn month_of(word: &str) -> Option<i8> {
    let mut months = (1..)
        .zip(MONTHS)
        .filter(|(_, names)| abbreviates(word, 3, names));
    match (months.next(), months.next()) {
        (Some((number, _)), None) => Some(number),
        _ => None,
    }
}

pub(super) fn is_weekday(word: &str) -> bool {
    abbreviates(word, 2, WEEKDAYS)
}

pub(super) fn is_filler(word: &str) -> bool {
    FILLERS.split(' ').any(|filler| filler == word)
}

pub(super) fn offset_of(zone: &str) -> Option<Offset> {
    let mut zones = ZONES.iter();
    let (minutes, _) = zones.find(|(_, names)| names.split(' ').any(|name| name == zone))?;
    Offset::from_seconds(minutes * 60).ok()
}

/// Checks whether `word` is the first `min_len` or more bytes of one of the `names`.
fn abbreviates(word: &str, min_len: usize, names: &str) -> bool {
    word.len() >= min_len && names.split(' ').any(|name| name.starts_with(word))
}
