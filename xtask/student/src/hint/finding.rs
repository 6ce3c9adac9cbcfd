//! Chooses the hints for the first finding of a grade.
//!
//! An exercise's `hints.json` lists the hints that fit each hidden test. One test may catch many
//! mistakes, so the results of the other tests decide which of its hints comes first.

use rules::catalogue::{self, HintsByTest, section_number};
use rules::spec::Spec;

use super::list::{Hint, all_hints};
use crate::course::LastGrade;

/// Returns the hints for the failed hidden `test`, starting with the most promising. If `table` has
/// none for the test, they are those of its criterion.
pub fn hints<'a>(
    spec: &'a Spec,
    table: &HintsByTest,
    grade: &LastGrade,
    test: &str,
) -> Vec<Hint<'a>> {
    let Some((criterion, failure)) = grade.criteria.iter().find_map(|criterion| {
        let result = criterion.tests.iter().find(|result| result.name == test)?;
        Some((criterion, result))
    }) else {
        return Vec::new();
    };
    let hint_ids = |test: &str| table.get(&catalogue::test_key(test)).into_iter().flatten();
    let mut hints: Vec<Hint<'_>> = hint_ids(test)
        .filter_map(|id| all_hints(spec).find(|hint| hint.id() == *id))
        .collect();
    if hints.is_empty() {
        return all_hints(spec)
            .filter(|hint| hint.criterion.name == criterion.name)
            .collect();
    }

    let message = failure.message.as_deref().unwrap_or_default();
    hints.sort_by_cached_key(|hint| {
        let related: Vec<_> = grade
            .test_results()
            .filter(|result| hint_ids(&result.name).any(|id| *id == hint.id()))
            .collect();
        // A test that passes speaks against the mistakes that its hints are about.
        let passed = related.iter().filter(|it| it.status == "passed").count();
        let percent_passed = 100 * passed / related.len();
        (percent_passed, !cites(message, &hint.criterion.passage))
    });
    hints
}

/// Whether a failure's message quotes a rule from the handout's section with this heading.
fn cites(message: &str, heading: &str) -> bool {
    // A rule ends with its sections, as in `(1.4)` or `(1.4, 1.6)`.
    message
        .split(['(', ',', ')'])
        .any(|part| part.trim() == section_number(heading))
}
