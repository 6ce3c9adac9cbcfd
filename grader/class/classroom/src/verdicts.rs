//! Applies the class's current spec to stored verdicts.

use std::collections::BTreeSet;

use course::Exercise;
use verdict::grade::scored_anew;
use verdict::score::{Finding, Outcome, Verdict};
use verdict::submission::quoted;

/// Applies the current weights to a verdict. Returns `None` if the set of tests has changed since
/// it was graded.
pub(crate) fn rescored(exercise: &Exercise, verdict: &Verdict) -> Option<Verdict> {
    if verdict.outcome == Outcome::Graded && !has_current_tests(exercise, verdict) {
        return None;
    }
    let mut verdict = scored_anew(&exercise.spec, verdict);
    if !exercise.has_diagnosis() {
        verdict.findings.retain(|finding| finding.mistake.is_none());
    }
    Some(verdict)
}

/// Returns whether `verdict` names exactly the tests that the exercise has now.
fn has_current_tests(exercise: &Exercise, verdict: &Verdict) -> bool {
    let tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    let names: BTreeSet<&str> = tests.map(|test| test.name.as_str()).collect();
    names == exercise.spec.tests()
}

/// Returns the [`rescored`] verdict if possible, and otherwise the stored one.
pub(crate) fn current_verdict(exercise: &Exercise, verdict: &Verdict) -> Verdict {
    let mut verdict = rescored(exercise, verdict).unwrap_or_else(|| verdict.clone());
    if !exercise.has_diagnosis() {
        verdict.findings.retain(|finding| finding.mistake.is_none());
    }
    for finding in &mut verdict.findings {
        name_submission(finding, &verdict.submission);
    }
    verdict
}

/// Puts `label` into the command that grades the exercise's other version. Identical submissions
/// share a stored verdict, whose command names the student who was graded first.
fn name_submission(finding: &mut Finding, label: &str) {
    const FLAG: &str = " --submission ";
    for command in finding.remedy.iter_mut().chain(&mut finding.command) {
        if let Some((start, _)) = command.split_once(FLAG) {
            *command = format!("{start}{FLAG}{}", quoted(label));
        }
    }
}

#[cfg(test)]
mod tests {
    use verdict::score::Finding;

    use super::name_submission;

    #[test]
    fn a_shared_verdict_does_not_name_the_student_who_was_graded_first() {
        let command = |label| Some(format!("splitbrain grade quorum --submission {label}"));
        let mut finding = Finding {
            remedy: command("Ada Example_11"),
            command: command("Ada Example_11"),
            ..Finding::default()
        };
        name_submission(&mut finding, "Bo Sample_12");
        assert_eq!(finding.remedy, command("'Bo Sample_12'"));
        assert_eq!(finding.command, finding.remedy);
    }
}
