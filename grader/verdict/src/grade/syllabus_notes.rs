//! Tells a student how the grade relates to the syllabus: what the course has added to the full
//! exercise, and what a pass in the syllabus version does not show.

use std::path::Path;

use rules::contract::{self, Contract};
use rules::source::{Files, SourceTree};
use sandbox::tools::command;

use crate::course::{Course, Exercise};
use crate::score::{Finding, Outcome, Verdict};
use crate::submission::quoted;

/// Adds these notes to the `verdict` on the submission at `origin`.
pub(super) fn add(
    verdict: &mut Verdict,
    course: &Course,
    exercise: &Exercise,
    origin: &Path,
    files: &Files,
) {
    let name = &exercise.name;
    let Ok(Some(version)) = course.syllabus_version(name) else {
        return;
    };
    if exercise.is_of_syllabus() {
        if let (Outcome::Graded, Some(text)) = (verdict.outcome, version.not_shown) {
            let note = Finding::new(Finding::NOT_SHOWN, text, None);
            verdict.findings.push(note);
        }
        return;
    }

    let note = |what: &str| {
        let message = format!(
            "{what} spec/ERRATA.md#{name} explains each correction. If your assignment is the \
             exercise as the syllabus prints it, use this command:"
        );
        let grade = format!(
            "{} grade {name} --syllabus --submission {}",
            command(),
            quoted(&origin.to_string_lossy())
        );
        Finding::new(Finding::BEYOND_SYLLABUS, message, Some(&grade))
    };
    let is_added = |rule: &str| version.added_rules.keys().any(|it| rule.contains(it));
    let broken = &verdict.broken_rules;
    let mut failed = broken.iter().flat_map(|rule| &rule.tests);
    if let Some(what) = failed.find_map(|test| version.contradictions.get(test)) {
        return verdict.findings.push(note(what));
    }
    match verdict.outcome {
        Outcome::ContractBroken | Outcome::Refused if lacks_only_additions(exercise, files) => {
            let what = "Your code has the syllabus's whole API, but not what the course has added.";
            verdict.findings.insert(0, note(what));
        }
        Outcome::Graded if !broken.is_empty() && broken.iter().all(|it| is_added(&it.rule)) => {
            let what = "The rules that your code breaks go beyond the syllabus, at least in part.";
            verdict.findings.push(note(what));
        }
        _ => {}
    }
}

/// Whether the sources meet the syllabus's contract, but not the full one.
fn lacks_only_additions(exercise: &Exercise, files: &Files) -> bool {
    let Ok(tree) = SourceTree::parse(files).map(|tree| tree.without_tests()) else {
        return false;
    };
    let meets = |path: &Path| {
        Contract::load(path).is_ok_and(|contract| contract::check(&tree, &contract).is_empty())
    };
    meets(&exercise.syllabus_path()) && !meets(&exercise.contract_path())
}
