//! Implements `verify --thorough`, which repeats the slow measurements, and reports the results
//! that differ from the committed ones.

use builds::report::{Check, ExerciseReport};
use builds::under_test::Options;
use course::{Course, CourseError, Exercise};
use mutation::mutant::SURVIVORS_FILE;

use super::generated::{self, Survivors};
use super::matrix::{self, Selection};
use super::{features, proposal, syllabus_mutants};

pub(super) fn check(
    course: &Course,
    exercise: &Exercise,
    options: &Options,
    report: &mut ExerciseReport,
) -> Result<(), CourseError> {
    let name = &exercise.name;
    let remedy =
        format!("if that is intended, run `cargo xtask verify {name} --thorough --update`");
    let mut differs = |check, culprit: &str, difference: String| {
        report.breach(check, culprit, format!("{difference}; {remedy}"));
    };

    if exercise.is_of_syllabus() {
        let course = course.clone().with_syllabus(std::slice::from_ref(name))?;
        match syllabus_mutants::differences(&course, exercise, options) {
            Ok(differences) => {
                for difference in differences {
                    differs(Check::Versions, syllabus_mutants::FILE, difference);
                }
            }
            Err(error) => report.fault = Some(error),
        }
        return Ok(());
    }

    let matrix = matrix::compute(course, name, Selection::NotFatal, options);
    for (file, difference) in proposal::understated_costs(&matrix, &exercise.spec) {
        differs(Check::Costs, &file, difference);
    }
    let mut troubles = matrix.troubles;

    let recorded = exercise.features()?;
    match features::measure(course, name, &recorded, options) {
        Ok(measured) => {
            for (check, difference) in features::differences(&recorded, &measured) {
                differs(check, features::FILE, difference);
            }
        }
        Err(problems) => {
            for problem in problems {
                report.breach(Check::Features, features::FILE, problem);
            }
        }
    }

    if exercise.folder.join(SURVIVORS_FILE).exists() {
        let result = generated::try_exercise(course, name, options, Survivors::KeepHarmless);
        if result.trouble.is_none() && !result.is_enough() {
            report.breach(Check::Generated, SURVIVORS_FILE, result.render());
        }
        troubles.extend(result.trouble);
    }

    // The same code has just passed the other checks, so the exercise is not to blame.
    if !troubles.is_empty() {
        report.fault = Some(troubles.join("\n"));
    }
    Ok(())
}
