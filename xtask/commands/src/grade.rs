//! `cargo xtask grade`.

use std::path::Path;

use course::Course;
use formats::reader::Reader;
use source::deep_stack::on_a_deep_stack;
use verdict::grade::{self, BatchError, DebugBuild, ReplayError};
use verdict::output_file::Outlet;
use verdict::report::{self, Format};
use verdict::score::Verdict;
use verdict::submission::SubmissionError;

use crate::args::{GradeArgs, ResultsArgs};
use crate::diagnose;
use crate::edited_reference;
use crate::exit::{FINDINGS, Failure, SETUP_FAULT, SUCCESS};
use crate::file_roles::FileRoles;
use crate::guesses;
use crate::output;
use crate::sandboxing;
use crate::session::{Session, named_or_all, print_notes_on_specs, versions_in_workspace};

/// Adds the score for the student's own tests in the submission at a path to its verdict. Only
/// `splitbrain` has such a function, which would take too long to compile for a first grade.
pub type StudentTestsGrader = fn(Verdict, &Course, &Path, &grade::Options) -> Verdict;

/// Applies the flags that choose the version and the spec, and checks the files that they name.
pub fn prepare(arguments: &GradeArgs, session: Session) -> Result<Session, Failure> {
    let mut graded = arguments.exercises.clone();
    if graded.is_empty() {
        graded = sandboxing::submitted_exercises(session.course(), arguments);
    }
    // If no exercise was found in the submission, grading will report why.
    if !graded.is_empty() {
        edited_reference::refuse(session.course(), &graded)?;
    }
    let session = session
        .with_syllabus(arguments.syllabus, &arguments.exercises)?
        .with_overlay_or_spec(arguments.overlay_or_spec(), &arguments.exercises)?
        .with_diagnosis(!arguments.no_diagnosis);
    let mut files = FileRoles::default();
    files.reads_sources("--submission", arguments.submission.as_deref());
    files.reads_sources("--tests", arguments.tests.as_deref());
    files.reads_course(session.course());
    files.writes("--output", arguments.output.as_ref());
    files.check()?;
    Ok(session)
}

/// Grades one submission, or else the reference solutions.
pub fn run(
    arguments: &GradeArgs,
    session: Session,
    student_tests: Option<StudentTestsGrader>,
) -> Result<u8, Failure> {
    let session = prepare(arguments, session)?;
    let results = &arguments.results;
    if arguments.format != Some(Format::Gradescope) && *results != ResultsArgs::default() {
        return Err(Failure::usage(
            "`--max-points` and `--visibility` change only Gradescope's results; add \
             `--format gradescope`",
        ));
    }

    let output = arguments.output.as_deref();
    let (outlet, format) = output::open(arguments)?;

    let submission = arguments.submission.as_deref();
    let grades_all = submission.is_none() && arguments.exercises.is_empty();
    if grades_all && !arguments.syllabus {
        anstream::eprintln!(
            "note: grading the reference solution of every exercise, which takes a long time.\n\
             To grade just one, add its name, which `{0} list` shows.\n\
             To grade one student: {0} grade EXERCISE --submission PATH\n\
             To grade a whole class: {0} grade EXERCISE --class FOLDER\n\
             To grade your own code, run `cargo xtask grade` in your workspace.",
            sandbox::tools::command()
        );
    }
    let (profile, mut exercises) = sandboxing::profile_and_exercises(session.course(), arguments)?;
    if grades_all && arguments.syllabus {
        exercises = session.course().syllabus_exercises();
    }

    let mut verdicts = grade_and_diagnose(
        &session,
        student_tests,
        &exercises,
        submission,
        arguments.jobs,
        |options| {
            options.profile = profile;
            if let Some(seed) = &arguments.seed {
                options.seed.clone_from(seed);
            }
        },
    )?;

    let reader = match format {
        Format::Gradescope | Format::Github => Reader::Student,
        _ => Reader::Course {
            program: sandbox::tools::command(),
        },
    };
    for verdict in &mut verdicts {
        verdict.address_to(reader);
    }

    let style = match (output, format) {
        (None, Format::Terminal) => output::style(),
        _ => report::Style {
            colour: false,
            width: output::WIDTH_OF_A_FILE,
        },
    };
    let text = match format {
        Format::Gradescope => report::gradescope::render(&verdicts, results.presentation()),
        Format::Terminal if output.is_none() && !arguments.verbose => {
            report::render_brief(&verdicts, &style)
        }
        _ => report::render(&verdicts, format, &style),
    };
    output::deliver(&text, outlet.as_ref())?;
    if format == Format::Github {
        output::summarise(&verdicts);
    }
    let graded: Vec<String> = verdicts.iter().map(|it| it.exercise.clone()).collect();
    print_notes_on_specs(session.course(), &graded);

    let reference_fails = submission.is_none() && verdicts.iter().any(|verdict| !verdict.is_full());
    // A reference solution that loses any point is a bug in the course, even if it passes.
    Ok(if reference_fails {
        SETUP_FAULT
    } else {
        report::exit_code(&verdicts)
    })
}

/// Grades a learner's own code in `folder`, and writes the JSON report to the file `json`. The
/// workspace reads that file to record the grade.
pub(crate) fn run_own(
    name: &str,
    folder: &Path,
    json: &Path,
    session: Session,
    student_tests: Option<StudentTestsGrader>,
) -> Result<u8, Failure> {
    let outlet = Outlet::open(json).map_err(Failure::setup)?;
    let session = session_for_own(folder, session)?;
    let names = [name.to_owned()];
    let exercise = session.exercise(name)?;
    edited_reference::refuse(session.course(), &names)?;
    let profile = sandboxing::profile_for_trusted_code(session.course());
    let mut verdicts = grade_and_diagnose(
        &session,
        student_tests,
        &names,
        Some(folder),
        None,
        |options| options.profile = profile,
    )?;
    for verdict in verdicts.iter_mut().filter(|verdict| !verdict.is_full()) {
        let course = session.course();
        // Ignore a failed debug build. The report then only lacks backtraces.
        let _ = session.with_progress(None, |options| {
            on_a_deep_stack(|| {
                grade::add_backtraces_and_commands(verdict, course, &exercise, folder, &options)
            })
        });
        // Remove the pointers to stories. The workspace runs the stories itself, and mentions one
        // only if it fails.
        for finding in &mut verdict.findings {
            finding.remove_story();
        }
        verdict.address_to(Reader::Learner);
    }
    let render = |format| report::render(&verdicts, format, &output::style());
    if std::env::var_os(processes::rerun::BRIEF_VARIABLE).is_some() {
        output::print(&report::render_brief(&verdicts, &output::style()))?;
    } else {
        output::print(&render(Format::Terminal))?;
    }
    outlet
        .write(&render(Format::Json))
        .map_err(Failure::setup)?;
    Ok(report::exit_code(&verdicts))
}

/// Builds a hidden `test` against a learner's own code in `folder`. The file `json` receives the
/// command with which the workspace then runs the test.
pub(crate) fn build_own(
    name: &str,
    folder: &Path,
    test: &str,
    json: &Path,
    session: Session,
) -> Result<u8, Failure> {
    let session = session_for_own(folder, session)?;
    let course = session.course();
    let exercise = session.exercise(name)?;
    let test = DebugBuild::full_name(&exercise, test).map_err(Failure::usage)?;
    let built = session.with_progress(None, |options| {
        on_a_deep_stack(|| DebugBuild::of(course, &exercise, folder, &options))
    });
    match built.map_err(Failure::setup)? {
        Ok(build) => {
            let text = serde_json::to_string(&build.program(&test)).map_err(Failure::setup)?;
            let outlet = Outlet::open(json).map_err(Failure::setup)?;
            outlet.write(&text).map_err(Failure::setup)?;
            Ok(SUCCESS)
        }
        Err(error @ ReplayError::NotBuilt) => {
            anstream::eprintln!("error: {error}");
            Ok(FINDINGS)
        }
        Err(error) => Err(Failure::setup(error)),
    }
}

/// Sets the course up for a learner's own code in `folder`, with the versions of its workspace.
fn session_for_own(folder: &Path, session: Session) -> Result<Session, Failure> {
    let versions = versions_in_workspace(folder);
    session.map(|course| {
        let course = course.for_own_code().or_versions(&versions);
        course.map_err(Failure::setup)
    })
}

/// Grades the `submission`, or else the reference solutions. A submission's verdicts also get its
/// known mistakes and the score for its own tests. `adjust` changes the default options.
fn grade_and_diagnose(
    session: &Session,
    student_tests: Option<StudentTestsGrader>,
    exercises: &[String],
    submission: Option<&Path>,
    jobs: Option<u16>,
    adjust: impl FnOnce(&mut grade::Options),
) -> Result<Vec<Verdict>, Failure> {
    if submission.is_some()
        && student_tests.is_none()
        && grades_student_tests(session.course(), exercises)
    {
        return Err(Failure::setup(
            "the spec gives points for the student's own tests, which this program cannot grade; \
             run `cargo xtask` in the checkout that has this spec, or use `splitbrain`",
        ));
    }
    let work = |mut options: grade::Options| {
        adjust(&mut options);
        let course = session.course();
        let mut verdicts = grade::grade_all(course, exercises, submission, &options)?;
        let Some(path) = submission else {
            return Ok(verdicts);
        };
        diagnose::add_to(&mut verdicts, course, &options);
        if let Some(add_score) = student_tests {
            verdicts = verdicts
                .into_iter()
                .map(|verdict| add_score(verdict, course, path, &options))
                .collect();
        }
        Ok(verdicts)
    };
    session
        .with_progress(jobs, work)
        .map_err(|error| match error {
            BatchError::Submission(SubmissionError::Ambiguous { .. }) => Failure::usage(format!(
                "{error}{}",
                guesses::suggest_class(sandbox::tools::command())
            )),
            _ => error.into(),
        })
}

/// Whether any of the named exercises grades the student's own tests. If `names` is empty, all
/// exercises are considered. Unknown names and invalid specs are left for grading to report.
fn grades_student_tests(course: &Course, names: &[String]) -> bool {
    let packages = named_or_all(course, names);
    let mut specs = packages.into_iter().flat_map(|name| course.spec_of(name));
    specs.any(|spec| spec.student_tests_percent.is_some())
}
