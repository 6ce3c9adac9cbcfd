//! Where the course departs from the syllabus that it was made from, and why:
//! `spec/<exercise>/errata.json`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use course::Course;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The generated page that shows the errata of all exercises.
pub const PAGE: &str = "spec/ERRATA.md";

/// Returns the existing files that may contain errata of `exercise`: its own, and the shared one.
pub fn files_of(course: &Course, exercise: &str) -> Vec<PathBuf> {
    let paths = [course.errata_path_of(exercise), course.errata_path()];
    paths.into_iter().filter(|path| path.exists()).collect()
}

/// One departure from the syllabus.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Erratum {
    /// Its name, such as `vector-clock-1`.
    pub id: String,
    /// The package of the exercise it is about.
    pub exercise: String,
    /// What the syllabus says.
    #[serde(alias = "seed")]
    pub syllabus: String,
    /// Why that cannot stand.
    pub why: String,
    /// What the course does.
    pub correction: String,
    /// The items of the contract that differ from the syllabus's prototype because of it, such as
    /// `VectorClock::partial_cmp`; none if the prototype is as it was.
    pub items: Vec<String>,
}

/// All departures from the syllabus.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Errata {
    /// In the file's order.
    pub entries: Vec<Erratum>,
}

/// A list of errata that cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{} {fault}", path.display())]
pub struct ErrataError {
    /// The path of the file.
    pub path: PathBuf,
    /// What is wrong with it, and the remedy.
    pub fault: String,
}

impl Errata {
    /// Reads and checks the errata at `path`.
    ///
    /// Fails if the file is unreadable or malformed, repeats an ID, or has an empty field.
    pub fn load(path: &Path) -> Result<Self, ErrataError> {
        let unusable = |fault: String| ErrataError {
            path: path.to_owned(),
            fault,
        };
        let text = formats::text::read(path)
            .map_err(|error| unusable(format!("cannot be read: {error}")))?;
        let errata: Self = formats::json::from_str(&text)
            .map_err(|error| unusable(format!("is not a valid list of errata: {error}")))?;
        match errata.first_problem() {
            Some(problem) => Err(unusable(problem)),
            None => Ok(errata),
        }
    }

    /// Reads the errata of one exercise from all files that may contain some.
    pub fn of_exercise(course: &Course, name: &str) -> Result<Vec<Erratum>, ErrataError> {
        let mut entries = Vec::new();
        for file in files_of(course, name) {
            entries.extend(Self::load(&file)?.for_exercise(name).cloned());
        }
        Ok(entries)
    }

    /// The errata of one exercise, by its package name.
    pub fn for_exercise(&self, name: &str) -> impl Iterator<Item = &Erratum> {
        self.entries
            .iter()
            .filter(move |entry| entry.exercise == name)
    }

    /// The JSON schema of the file, pretty-printed.
    pub fn schema_text() -> String {
        let schema = schemars::schema_for!(Self);
        serde_json::to_string_pretty(&schema).expect("a schema is JSON") + "\n"
    }

    fn first_problem(&self) -> Option<String> {
        let mut ids = BTreeSet::new();
        self.entries.iter().enumerate().find_map(|(index, entry)| {
            if !ids.insert(&entry.id) {
                return Some(format!(
                    "has two errata `{}`; give one of them another number",
                    entry.id
                ));
            }
            entry.empty_field().map(|field| {
                let name = if entry.id.trim().is_empty() {
                    format!("number {} of the list", index + 1)
                } else {
                    format!("`{}`", entry.id)
                };
                format!("leaves `{field}` of the erratum {name} empty; fill it in")
            })
        })
    }
}

impl Erratum {
    fn empty_field(&self) -> Option<&'static str> {
        let fields = [
            ("id", &self.id),
            ("exercise", &self.exercise),
            ("syllabus", &self.syllabus),
            ("why", &self.why),
            ("correction", &self.correction),
        ];
        fields
            .into_iter()
            .chain(self.items.iter().map(|item| ("items", item)))
            .find(|(_, text)| text.trim().is_empty())
            .map(|(field, _)| field)
    }
}

/// Checks that an exercise's errata (`entries`) name exactly the `differences` between its contract
/// and the syllabus. `of_syllabus` and `of_contract` list all items of the two.
///
/// Naming a new type or trait covers its members too. It is optional to name an item that only the
/// syllabus has, such as a private field.
pub fn check(
    differences: &[String],
    of_syllabus: &[String],
    of_contract: &[String],
    entries: &[&Erratum],
) -> Vec<String> {
    let named: BTreeSet<&str> = entries
        .iter()
        .flat_map(|entry| &entry.items)
        .map(String::as_str)
        .collect();
    let with_its_owner = |item: &str| {
        item.split_once("::").is_some_and(|(owner, _)| {
            named.contains(owner) && !of_syllabus.iter().any(|path| path == owner)
        })
    };
    let is_unnamed = |item: &&String| !named.contains(item.as_str()) && !with_its_owner(item);
    let unnamed = differences.iter().filter(is_unnamed).map(|item| {
        format!(
            "`{item}` of the contract differs from the syllabus, and no erratum names it; add an \
             erratum that says why, or follow the syllabus"
        )
    });
    let idle = entries.iter().flat_map(|entry| {
        let is_silent = |item: &String| of_syllabus.contains(item) && !of_contract.contains(item);
        let items = entry.items.iter();
        let alike = items.filter(move |item| !differences.contains(item) && !is_silent(item));
        alike.map(|item| {
            format!(
                "erratum `{}` names `{item}`, which is the same in the contract and the syllabus; \
                 remove it from `items`",
                entry.id
            )
        })
    });
    unnamed.chain(idle).collect()
}

#[cfg(test)]
mod tests {
    use test_support::assert_contains;
    use test_support::files::Folder;

    use super::{Errata, Erratum, check};

    const ENTRY: &str = r#"{ "id": "clock-1", "exercise": "clock", "syllabus": "a", "why": "b",
        "correction": "c", "items": ["Clock::get"] }"#;

    fn load(text: &str) -> Result<Errata, String> {
        let folder = Folder::with(&[("errata.json", text)]);
        Errata::load(&folder.join("errata.json")).map_err(|fault| fault.to_string())
    }

    fn erratum() -> Erratum {
        serde_json::from_str(ENTRY).unwrap()
    }

    #[track_caller]
    fn check_refused(text: &str, expect: &str) {
        let fault = load(text).unwrap_err();
        assert!(
            fault.contains(expect) && fault.contains("errata.json"),
            "{fault}"
        );
    }

    #[test]
    fn the_errata_of_an_exercise_are_found_by_its_name() {
        let errata = load(&format!("[{ENTRY}]")).unwrap();
        assert!(errata.for_exercise("clock").eq([&erratum()]));
        assert_eq!(errata.for_exercise("raft").count(), 0);
    }

    #[test]
    fn a_list_with_a_double_id_an_empty_text_or_an_unknown_field_is_refused() {
        check_refused(&format!("[{ENTRY}, {ENTRY}]"), "two errata `clock-1`");
        check_refused(&format!("[{}]", ENTRY.replace("\"b\"", "\" \"")), "`why`");
        check_refused(&format!("[{}]", ENTRY.replace("Clock::get", "")), "`items`");
        check_refused(
            &format!("[{}]", ENTRY.replace("\"why\"", "\"because\"")),
            "because",
        );
        check_refused("{}", "not a valid list");
    }

    #[test]
    fn a_missing_file_is_a_fault_that_names_it() {
        let fault = Errata::load(std::path::Path::new("nowhere.json"))
            .unwrap_err()
            .to_string();
        assert_contains(&fault, &["nowhere.json", "cannot be read"]);
    }

    #[test]
    fn differences_and_errata_that_agree_are_not_mentioned() {
        assert!(check(&["Clock::get".to_owned()], &[], &[], &[&erratum()]).is_empty());
    }

    #[test]
    fn a_difference_without_an_erratum_is_named() {
        let messages = check(
            &["Clock::get".to_owned(), "Clock::set".to_owned()],
            &[],
            &[],
            &[&erratum()],
        );
        assert_eq!(messages.len(), 1);
        assert!(messages[0].contains("`Clock::set`"), "{messages:?}");
    }

    #[test]
    fn an_erratum_about_an_item_that_does_not_differ_is_named() {
        let get = ["Clock::get".to_owned()];
        for (of_syllabus, of_contract) in [([].as_slice(), [].as_slice()), (&get, &get)] {
            let messages = check(&[], of_syllabus, of_contract, &[&erratum()]);
            assert_eq!(messages.len(), 1);
            assert!(
                messages[0].contains("`clock-1`") && messages[0].contains("`Clock::get`"),
                "{messages:?}"
            );
        }
    }

    #[test]
    fn a_new_type_is_named_with_its_members_and_an_old_one_is_not() {
        let differences = ["Clock", "Clock::get", "Clock::set"].map(str::to_owned);
        let entry = Erratum {
            items: vec!["Clock".to_owned()],
            ..erratum()
        };
        assert!(check(&differences, &[], &[], &[&entry]).is_empty());
        let of_syllabus = ["Clock".to_owned()];
        assert_eq!(check(&differences, &of_syllabus, &[], &[&entry]).len(), 2);
    }

    #[test]
    fn what_the_contract_is_silent_about_may_be_named() {
        assert!(check(&[], &["Clock::get".to_owned()], &[], &[&erratum()]).is_empty());
    }
}
