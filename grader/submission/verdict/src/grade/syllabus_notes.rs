//! Tells a student how the grade relates to the syllabus: what a pass in the syllabus version does
//! not show, and whether the code was written for the other version.

use std::path::Path;

use course::{Course, Exercise};
use formats::version::Version;
use sandbox::tools::command;
use source::{Files, SourceTree};
use source_checks::contract::{self, Contract};

use crate::score::{Finding, Outcome, Verdict, VersionNote};
use crate::submission::quoted;

/// Adds a note on what the tests of a syllabus version cannot show, if its author has written one.
pub(super) fn note_not_shown(verdict: &mut Verdict, course: &Course, exercise: &Exercise) {
    if exercise.is_of_syllabus()
        && verdict.outcome == Outcome::Graded
        && let Ok(Some(version)) = course.syllabus_version(&exercise.name)
        && let Some(text) = version.not_shown
    {
        verdict.findings.push(Finding {
            version_note: Some(VersionNote::NotShown),
            ..Finding::new("What a pass does not show", text, None)
        });
    }
}

/// Returns whether the submission with these `files` was written for the other version of its
/// exercise, as its API or its `stated` version shows. If so, the `verdict` gets a note.
pub fn note_other_version(
    verdict: &mut Verdict,
    course: &Course,
    exercise: &Exercise,
    files: &Files,
    stated: Option<Version>,
) -> bool {
    let name = &exercise.name;
    // A student who has only forgotten an item or two was still writing the full exercise.
    let lacks_most_additions =
        || share_of_missing_additions(verdict, exercise, files).is_some_and(|share| share > 0.5);
    let (written_for, evidence) = match (course.version_of(name), stated) {
        (Some(graded), Some(stated)) if stated != graded => (
            stated,
            format!(
                "It comes from a workspace with the {stated} version of `{name}`, but was \
                 submitted for the {graded} version."
            ),
        ),
        (Some(Version::Full), None) if lacks_most_additions() => (
            Version::Syllabus,
            format!(
                "It has the whole API of the syllabus version of `{name}`, but lacks most of what \
                 the full version adds."
            ),
        ),
        _ => return false,
    };

    let subject = "This was written for the other version of the exercise";
    let message = format!("{evidence} In a class, ask your instructor which one counts.");
    let note = Finding {
        version_note: Some(VersionNote::OtherVersion),
        ..Finding::new(subject, message, None)
    };
    let grade = grade_command(name, written_for, Path::new(&verdict.submission));
    // Findings about failed tests must come first, but any others may be too many to show.
    let findings = &mut verdict.findings;
    let at = findings
        .iter()
        .take_while(|it| it.is_about_failed_tests())
        .count();
    findings.insert(at, note.with_command(grade));
    true
}

fn grade_command(exercise: &str, version: Version, origin: &Path) -> String {
    let flag = match version {
        Version::Full => "",
        Version::Syllabus => " --syllabus",
    };
    let origin = quoted(&origin.to_string_lossy());
    format!("{} grade {exercise}{flag} --submission {origin}", command())
}

/// If untested sources meet the syllabus's contract but not the full one, returns the share of the
/// course's added items that they lack.
fn share_of_missing_additions(
    verdict: &Verdict,
    exercise: &Exercise,
    files: &Files,
) -> Option<f64> {
    if !matches!(verdict.outcome, Outcome::ContractBroken | Outcome::Refused) {
        return None;
    }
    let tree = SourceTree::parse(files).ok()?.without_tests();
    let syllabus = Contract::load(&exercise.syllabus_path()).ok()?;
    let full = Contract::load(&exercise.contract_path()).ok()?;
    let missing = contract::check(&tree, &full).len();
    if missing == 0 || !contract::check(&tree, &syllabus).is_empty() {
        return None;
    }
    let printed = syllabus.paths();
    let mut added = full.paths();
    // The members of a missing type are not reported on their own.
    added.retain(|path| {
        let owner = path.split_once("::").map(|(owner, _)| owner.to_owned());
        !printed.contains(path)
            && !path.starts_with("impl ")
            && owner.is_none_or(|owner| printed.contains(&owner))
    });
    Some(missing as f64 / added.len().max(1) as f64)
}
