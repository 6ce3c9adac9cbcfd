//! The checks that an exercise's syllabus version has in place of those on the handout, the lesson
//! and the mutants' costs.

use builds::report::{Check, ExerciseReport};
use course::{Course, Exercise};
use starter::public_tests;
use texts::errata::Errata;
use texts::handout::Handout;

use super::syllabus_mutants;

const FILE: &str = "syllabus.json";
const STATEMENT: &str = "syllabus/README.md";
const MIN_MUTANTS: usize = 8;

pub(super) fn check(course: &Course, exercise: &Exercise, report: &mut ExerciseReport) {
    check_statement(exercise, report);
    // Loading the exercise has already read this file.
    let Ok(Some(version)) = course.syllabus_version(&exercise.name) else {
        return;
    };
    let is_complete = course.outline().is_complete(&exercise.name);
    if is_complete && version.mutants.len() < MIN_MUTANTS {
        let message = format!("must list at least {MIN_MUTANTS} mutants that break the statement");
        report.breach(Check::Mutants, FILE, message);
    }
    if is_complete || exercise.folder.join(syllabus_mutants::FILE).exists() {
        syllabus_mutants::check(exercise, &version.excused, report);
    }

    let errata = Errata::of_exercise(course, &exercise.name).unwrap_or_default();
    let full = course.full_spec_of(&exercise.name);
    let rules = full.map_or(Vec::new(), |spec| spec.essential_rules);
    for (words, id) in &version.added_rules {
        if rules.iter().filter(|it| it.rule.contains(words)).count() != 1 {
            let message = format!("quotes \"{words}\", which must occur in one essential rule");
            report.breach(Check::Errata, FILE, message);
        }
        if errata.iter().all(|erratum| erratum.id != *id) {
            let message = format!("names the erratum `{id}`; add it to errata.json");
            report.breach(Check::Errata, FILE, message);
        }
    }
}

fn check_statement(exercise: &Exercise, report: &mut ExerciseReport) {
    let statement = match Handout::read(&exercise.handout_path()) {
        Ok(statement) => statement,
        Err(error) => return report.breach(Check::Handout, STATEMENT, error.to_string()),
    };
    for criterion in &exercise.spec.criteria {
        if statement.headings().all(|it| it.text != criterion.passage) {
            let message = format!(
                "lacks the heading `{}`, which the criterion `{}` cites",
                criterion.passage, criterion.name
            );
            report.breach(Check::Handout, STATEMENT, message);
        }
    }
    for error in public_tests::faults(&exercise.public_files().unwrap_or_default(), &statement) {
        report.breach(Check::PublicTests, &error.place, error.message);
    }
}
