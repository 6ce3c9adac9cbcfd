//! Chooses the hints for the first finding of a grade.
//!
//! An exercise's `hints.json` lists the hints that fit each hidden test. One test may catch many
//! mistakes, so the results of the other tests decide which of its hints comes first.

use rules::catalogue::{self, HintsByTest, section_number};
use rules::spec::Spec;
use serde_json::Value;

use super::list::{Hint, all_hints};

/// Returns the hints for the failed hidden `test`, starting with the most promising. If `table` has
/// none for the test, they are those of its criterion. `verdict` comes from the JSON report.
pub fn hints<'a>(
    spec: &'a Spec,
    table: &HintsByTest,
    verdict: &Value,
    test: &str,
) -> Vec<Hint<'a>> {
    let results = test_results(verdict, table);
    let Some(failure) = results.iter().find(|result| result.name == test) else {
        return Vec::new();
    };
    let mut hints: Vec<Hint<'_>> = failure
        .hint_ids
        .iter()
        .filter_map(|id| all_hints(spec).find(|hint| hint.id() == *id))
        .collect();
    if hints.is_empty() {
        return all_hints(spec)
            .filter(|hint| hint.criterion.name == failure.criterion)
            .collect();
    }

    hints.sort_by_cached_key(|hint| {
        let id = hint.id();
        let related = || results.iter().filter(|it| it.hint_ids.contains(&id));
        // A test that passes speaks against the mistakes that its hints are about.
        let percent_passed = 100 * related().filter(|it| it.passed).count() / related().count();
        (percent_passed, !failure.cites(&hint.criterion.passage))
    });
    hints
}

struct TestResult<'a> {
    name: &'a str,
    criterion: &'a str,
    passed: bool,
    message: &'a str,
    hint_ids: &'a [String],
}

impl TestResult<'_> {
    /// Whether the failure message quotes a rule from the handout's section with this heading.
    fn cites(&self, heading: &str) -> bool {
        // A rule ends with its sections, as in `(1.4)` or `(1.4, 1.6)`.
        self.message
            .split(['(', ',', ')'])
            .any(|part| part.trim() == section_number(heading))
    }
}

fn test_results<'a>(verdict: &'a Value, table: &'a HintsByTest) -> Vec<TestResult<'a>> {
    let mut results = Vec::new();
    for row in verdict["criteria"].as_array().into_iter().flatten() {
        for test in row["tests"].as_array().into_iter().flatten() {
            let name = test["name"].as_str().unwrap_or_default();
            results.push(TestResult {
                name,
                criterion: row["name"].as_str().unwrap_or_default(),
                passed: test["status"] == "passed",
                message: test["message"].as_str().unwrap_or_default(),
                hint_ids: table
                    .get(&catalogue::test_key(name))
                    .map_or(&[], Vec::as_slice),
            });
        }
    }
    results
}
