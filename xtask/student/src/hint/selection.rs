//! Reads from a public test's doc comment which of its section's hints fit it.
//!
//! The comment begins like `Section 1.5, hint 2.`, `Section 1.5, hints 1 and 3.` or
//! `Section 1.5, no hint.` After a plain `Section 1.5.`, all hints fit.

use rules::source::Files;

/// Returns the numbers of the hints that the test selects, or `None` if it makes no selection.
/// `files` are the exercise's files, and `test` is a name like `file::function`.
pub fn hint_numbers(files: &Files, test: &str) -> Option<Vec<usize>> {
    let (module, function) = test.rsplit_once("::")?;
    let source = files.get(&format!("public/{}.rs", module.replace("::", "/")))?;
    let (before, _) = source.split_once(&format!("fn {function}("))?;
    let (_, comment) = before.rsplit_once("/// Section ")?;
    parse(comment.lines().next()?)
}

/// Parses the text that follows `Section `.
fn parse(comment: &str) -> Option<Vec<usize>> {
    let (section, rest) = comment.split_once(' ')?;
    if !section.ends_with(',') {
        return None;
    }
    let selection = rest.split('.').next()?;
    if selection == "no hint" {
        return Some(Vec::new());
    }
    let words = selection.strip_prefix("hint")?.split([' ', ',']);
    Some(words.filter_map(|word| word.parse().ok()).collect())
}

#[cfg(test)]
mod tests {
    use rules::catalogue::HintsByTest;
    use verdict::course::Course;

    use super::parse;
    use crate::hint::list::{all_hints, section_hints};

    #[test]
    fn only_the_first_sentence_selects_hints() {
        assert_eq!(parse("1.5, hint 2. Node 3 votes."), Some(vec![2]));
        assert_eq!(parse("1.12, hints 1, 2 and 4."), Some(vec![1, 2, 4]));
        assert_eq!(parse("1.5, no hint."), Some(Vec::new()));
        assert_eq!(parse("1.7. hints wait for node 2."), None);
        assert_eq!(parse("1.7, with 3 nodes."), None);
    }

    #[test]
    fn the_tests_of_the_course_select_only_hints_that_exist() {
        let course = Course::find(env!("CARGO_MANIFEST_DIR").as_ref()).unwrap();
        let mut checked = 0;
        for place in &course.outline().exercises {
            let exercise = course.exercise(&place.package).unwrap();
            let files = exercise.public_files().unwrap();
            let lines = files.values().flat_map(|text| text.lines());
            for comment in lines.filter_map(|line| line.strip_prefix("/// Section ")) {
                let section = comment.split(',').next().unwrap();
                let count = section_hints(&exercise.spec, section).len();
                for number in parse(comment).unwrap_or_default() {
                    assert!(
                        (1..=count).contains(&number),
                        "{}: `Section {comment}`, but that section has {count} hints",
                        place.package
                    );
                    checked += 1;
                }
            }
        }
        assert!(checked > 0, "no test selects a hint");
    }

    #[test]
    fn every_test_of_a_core_or_strict_exercise_has_a_hint() {
        let course = Course::find(env!("CARGO_MANIFEST_DIR").as_ref()).unwrap();
        let places = course.outline().exercises.iter();
        let mut problems = Vec::new();
        for place in places.filter(|place| place.core || place.strict) {
            let name = &place.package;
            let exercise = course.exercise(name).unwrap();
            for (file, text) in exercise.public_files().unwrap() {
                for comment in text
                    .lines()
                    .filter_map(|line| line.strip_prefix("/// Section "))
                {
                    if parse(comment) == Some(Vec::new()) {
                        problems.push(format!("{name}/{file}: `Section {comment}` needs a hint"));
                    }
                }
            }

            let text = std::fs::read_to_string(course.hints_path_of(name)).expect(name);
            let mut table: HintsByTest = serde_json::from_str(&text).expect(name);
            let known: Vec<String> = all_hints(&exercise.spec).map(|hint| hint.id()).collect();
            for test in exercise.spec.tests() {
                let ids = table.remove(test).unwrap_or_default();
                if ids.is_empty() || !ids.iter().all(|id| known.contains(id)) {
                    problems.push(format!(
                        "spec/{name}/hints.json: {test} needs hints from the spec, but has {ids:?}"
                    ));
                }
            }
            for test in table.keys() {
                problems.push(format!("spec/{name}/hints.json: there is no test {test}"));
            }
        }
        assert!(problems.is_empty(), "{}", problems.join("\n"));
    }
}
