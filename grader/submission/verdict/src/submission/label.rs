//! Matches the name of a folder, an archive or a package to an exercise.

use course::Entry;

/// Returns the exercise whose package name or number appears in `name`, ignoring case, punctuation
/// and any surrounding text.
///
/// For example, `vector_clock`, `VectorClock (1)`, `ada-vector-clock-main` and `EX00_final` all
/// match EX00.
pub(super) fn exercise_named<'a>(name: &str, known: &'a [Entry]) -> Option<&'a str> {
    let normalized = normalize(name);
    let words: Vec<String> = words(name);
    let by_package = known
        .iter()
        .filter(|entry| normalized.contains(&normalize(&entry.package)))
        // If several package names match, the longest is the most specific.
        .max_by_key(|entry| entry.package.len());
    let by_number = || {
        known
            .iter()
            .find(|entry| contains_sequence(&words, &self::words(&entry.id)))
    };
    by_package.or_else(by_number).map(|entry| &*entry.package)
}

/// Keeps only the letters and digits of `name`, in lower case.
fn normalize(name: &str) -> String {
    words(name).concat()
}

fn words(name: &str) -> Vec<String> {
    name.split(|character: char| !character.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

/// Returns whether `words` contains `wanted` as a contiguous sequence.
fn contains_sequence(words: &[String], wanted: &[String]) -> bool {
    words.windows(wanted.len()).any(|window| window == wanted)
}

#[cfg(test)]
mod tests {
    use course::Entry;

    use super::exercise_named;

    #[track_caller]
    fn check(name: &str, expect: Option<&str>) {
        let entry = |id: &str, package: &str| Entry {
            id: id.to_owned(),
            package: package.to_owned(),
            title: String::new(),
        };
        let known = [
            entry("EX00", "vector-clock"),
            entry("EX01", "consistent-hash"),
            entry("5.2.11-a", "replication-manager"),
        ];
        assert_eq!(exercise_named(name, &known), expect, "{name}");
    }

    #[test]
    fn a_name_is_known_as_people_write_it() {
        check("vector-clock", Some("vector-clock"));
        check("vector_clock", Some("vector-clock"));
        check("VectorClock (1)", Some("vector-clock"));
        check("ada-vector-clock-main", Some("vector-clock"));
        check("EX00", Some("vector-clock"));
        check("ex01_final", Some("consistent-hash"));
        check("5.2.11-a", Some("replication-manager"));
    }

    #[test]
    fn other_names_stand_for_nothing() {
        check("ada", None);
        check("ex001", None);
        check("5.2.11", None);
        check("clock", None);
        check("", None);
    }
}
