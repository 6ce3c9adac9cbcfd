//! Checks that tests select only hints that exist, and that each test of a core or strict exercise
//! has a hint.

use builds::report::{Check, ExerciseReport};
use course::{Course, Exercise};
use formats::catalogue::{HintsByTest, section_number, selected_hints};
use formats::spec::Spec;

pub(super) fn check(course: &Course, exercise: &Exercise, report: &mut ExerciseReport) {
    let spec = &exercise.spec;
    let place = course.outline().placement(&exercise.name);
    let is_strict = place.is_some_and(|place| place.core || place.strict);
    for (file, text) in exercise.public_files().unwrap_or_default() {
        for comment in text
            .lines()
            .filter_map(|it| it.strip_prefix("/// Section "))
        {
            let Some(numbers) = selected_hints(comment) else {
                continue;
            };
            let section = comment.split(',').next().unwrap_or_default();
            let known = hint_ids(spec, section);
            let is_known = |number: &usize| (1..=known.len()).contains(number);
            if !numbers.iter().all(is_known) || (is_strict && numbers.is_empty()) {
                let count = known.len();
                let message =
                    format!("`Section {comment}` must select among that section's {count} hints");
                report.breach(Check::PublicTests, &format!("public/{file}"), message);
            }
        }
    }
    if !is_strict {
        return;
    }

    let path = course.hints_path_of(&exercise.name);
    let mut breach = |message| report.breach(Check::Agreement, &path.to_string_lossy(), message);
    let text = formats::text::read(&path).unwrap_or_else(|_| "{}".to_owned());
    let mut table: HintsByTest = match formats::json::from_str(&text) {
        Ok(table) => table,
        Err(error) => return breach(format!("cannot be read: {error}")),
    };
    let is_known = |id: &String| hint_ids(spec, id.split('#').next().unwrap_or(id)).contains(id);
    for test in spec.tests() {
        let ids = table.remove(test).unwrap_or_default();
        if ids.is_empty() || !ids.iter().all(is_known) {
            breach(format!(
                "`{test}` has the hints {ids:?}; give it at least one from the spec, where \
                 \"1.4#2\" is the second hint of section 1.4"
            ));
        }
    }
    for test in table.keys() {
        breach(format!(
            "`{test}` is not a hidden test; rename or remove it"
        ));
    }
}

/// Returns the names of a section's hints, such as `1.4#2`.
fn hint_ids(spec: &Spec, section: &str) -> Vec<String> {
    let criteria = spec.criteria.iter();
    let criteria = criteria.filter(|it| section_number(&it.passage) == section);
    let count: usize = criteria.map(|it| it.hints.len()).sum();
    (1..=count).map(|it| format!("{section}#{it}")).collect()
}
