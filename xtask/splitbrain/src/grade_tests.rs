//! Grades a student's own tests, either alone (`cargo xtask grade EXERCISE --tests PATH`) or as
//! part of a verdict.

use std::path::Path;

use commands::args::GradeArgs;
use commands::exit::{FINDINGS, Failure, SUCCESS};
use commands::output;
use commands::sandboxing;
use commands::session::Session;
use course::Course;
use source::deep_stack::on_a_deep_stack;
use student_tests::GradingError;
use verdict::grade;
use verdict::report::Format;
use verdict::score::{Outcome, Verdict};
use verdict::submission::HandIn;

pub fn run(arguments: &GradeArgs, tests: &Path, session: Session) -> Result<u8, Failure> {
    let session = commands::grade::prepare(arguments, session)?;
    let [exercise] = &arguments.exercises[..] else {
        return Err(Failure::usage(
            "name the exercise that the tests are for, as in `grade raft-core --tests PATH`",
        ));
    };
    let (outlet, format) = output::open(arguments)?;
    if !matches!(format, Format::Terminal | Format::Json) {
        return Err(Failure::usage(
            "`--tests` supports only `--format terminal` and `--format json`",
        ));
    }
    let (profile, _) = sandboxing::profile_and_exercises(session.course(), arguments)?;
    let graded = session.with_progress(arguments.jobs, |mut grading| {
        grading.profile = profile;
        if let Some(seed) = &arguments.seed {
            grading.seed.clone_from(seed);
        }
        student_tests::grade_tests(
            session.course(),
            exercise,
            tests,
            &student_tests::Options::once(grading),
        )
    });
    let graded = graded.map_err(|error| match error {
        GradingError::Course(error) => error.into(),
        GradingError::Tests(error) => Failure {
            code: FINDINGS,
            message: error.to_string(),
        },
        GradingError::Ours(error) => Failure::setup(error),
    })?;
    let text = match format {
        Format::Json => graded.json(),
        _ => graded.render(),
    };
    output::deliver(&text, outlet.as_ref())?;
    let is_wrong =
        !graded.left_out.is_empty() || graded.tests.iter().any(|test| test.wrong.is_some());
    Ok(if is_wrong { FINDINGS } else { SUCCESS })
}

/// Adds the score for the student's own tests in the submission at `path` to `verdict`. The verdict
/// is unchanged if the spec does not grade such tests, or if the hidden tests did not run.
pub fn add_to(verdict: Verdict, course: &Course, path: &Path, options: &grade::Options) -> Verdict {
    let Ok(exercise) = course.exercise(&verdict.exercise) else {
        return verdict;
    };
    if exercise.spec.student_tests_percent.is_none() || verdict.outcome != Outcome::Graded {
        return verdict;
    }
    let score = on_a_deep_stack(|| {
        let files = HandIn::open(path)
            .and_then(|submission| submission.test_files(&exercise.name, course.entries()));
        let grader = student_tests::TestsGrader::new(
            course,
            &exercise.name,
            &student_tests::Options::once(options.clone()),
        )?;
        grader.score(&files.map_err(|error| error.to_string())?)
    });
    grade::with_student_tests(
        &exercise.spec,
        verdict,
        score.unwrap_or_else(|error| Err(error.to_string())),
    )
}
