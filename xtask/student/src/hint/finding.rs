//! Chooses the hints for the first finding of a grade.
//!
//! An exercise's `hints.json` lists the hints that fit each hidden test. One test may catch many
//! mistakes, so the section that the failure cites decides which hint comes first, and after that
//! the results of the other tests.

use rules::catalogue::{self, HintsByTest};
use rules::spec::Spec;

use super::list::{Hint, all_hints};
use crate::course::LastGrade;
use crate::report_text::cited_sections;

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
        hints.extend(all_hints(spec).filter(|hint| hint.criterion.name == criterion.name));
    }

    let cited = cited_sections(failure.message.as_deref().unwrap_or_default());
    let is_cited = |hint: &Hint<'_>| cited.contains(&hint.section());
    if !hints.iter().any(is_cited) {
        hints.extend(all_hints(spec).filter(is_cited));
    }
    hints.sort_by_cached_key(|hint| {
        let related: Vec<_> = grade
            .test_results()
            .filter(|result| hint_ids(&result.name).any(|id| *id == hint.id()))
            .collect();
        // A test that passes speaks against the mistakes that its hints are about.
        let passed = related.iter().filter(|it| it.status == "passed").count();
        let percent_passed = 100 * passed / related.len().max(1);
        (!is_cited(hint), percent_passed)
    });
    hints
}
