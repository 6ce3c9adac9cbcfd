//! Explains why a verdict on the course's own code is short of full points.

use builds::report::{Breach, Check};
use verdict::score::{Outcome, Status, Verdict};

/// Returns a breach for each reason why the reference lost points.
pub(super) fn lost_points(verdict: &Verdict) -> Vec<Breach> {
    if verdict.outcome != Outcome::Graded {
        let mut message = format!("{}\n{}", verdict.summary, findings(verdict));
        if verdict
            .findings
            .iter()
            .any(|finding| finding.place.is_none())
        {
            let hint = format!("\n`cargo test -p {}` shows the place", verdict.exercise);
            message.push_str(&hint);
        }
        return vec![Breach::new(Check::Reference, "the reference", message)];
    }
    let tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    tests
        .filter(|test| test.status != Status::Passed)
        .map(|test| {
            let message = format!("fails: {}", test.message.as_deref().unwrap_or_default());
            Breach::new(Check::Reference, format!("test {}", test.name), message)
        })
        .collect()
}

/// Lists the errors that stopped grading before the tests ran, one per line.
pub(super) fn findings(verdict: &Verdict) -> String {
    let lines: Vec<String> = verdict
        .findings
        .iter()
        .map(|finding| {
            let place = finding
                .place
                .as_ref()
                .map_or(String::new(), |place| format!("{place}: "));
            format!("{place}{}: {}", finding.subject, finding.message)
        })
        .collect();
    lines.join("\n")
}
