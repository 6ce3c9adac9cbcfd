//! The last stage of a check, which runs the stories and then the simulation with random faults.

use std::time::Duration;

use formats::catalogue::Exercise;
use processes::rerun::{Conclusion, Facts, IsObsolete, MARK_VARIABLE, Program};

use super::cause::Kind;
use super::outcome::{FailedRun, FailedTest};
use super::test_process::{self, not_run};
use crate::cargo::{self, Build, Purpose};
use crate::excerpt;
use crate::exit::Failure;
use crate::lesson::Lesson;
use crate::workspace::Workspace;

/// The limit for all stories together. The simulation itself reports a hanging move much sooner.
const TIME_LIMIT: Duration = Duration::from_secs(120);
const MAX_REPORT_LINES: usize = 45;

#[derive(Default)]
pub struct Stories {
    pub failed_run: Option<FailedRun>,
    /// Whether the stories and the runs with random faults have all been tried, and have passed.
    pub all_pass: bool,
    pub notes: Vec<String>,
}

impl Stories {
    /// Says which failures of the `run` are to be expected of a student who is at this `step`.
    fn excuse_later_ones(&mut self, run: &Run, package: &str, lesson: &Lesson, step: usize) {
        let step_of = |story: &str| Some(lesson.step_of_story(story)?.number);
        let describe_if_later = |story: &String| {
            let needed = step_of(story)?;
            (needed >= step).then(|| format!("{story} (step {needed})"))
        };
        let failing = &run.facts.failed_stories;
        let later: Vec<String> = failing.iter().filter_map(describe_if_later).collect();
        if later.len() < failing.len() {
            let note = "Until the public tests pass, any story may need a later step.";
            self.notes.push(note.to_owned());
        } else if !later.is_empty() {
            // Only the count of the stories is still worth showing.
            self.failed_run = None;
            self.notes = run.report.last().cloned().into_iter().collect();
        }
        if !later.is_empty() {
            self.notes.push(format!(
                "These stories need the current or a later step of the lesson: {}.",
                later.join(", ")
            ));
        }
        // A story of the current step may also fail because of a mistake in that step.
        let current = failing.iter().find(|story| step_of(story) == Some(step));
        if let (Some(story), None) = (current, &self.failed_run) {
            let command = format!("cargo xtask why {package} {story}");
            self.notes
                .push(format!("If you have finished step {step}, run: {command}"));
        }
    }
}

/// Runs the stories. They are skipped while a public test panics, hangs or reaches a `todo!()`,
/// because they would fail in the same way. `open_step` is the student's step of the lesson,
/// if they have yet to write it.
pub fn check(
    workspace: &Workspace,
    exercise: &Exercise,
    failed: &[FailedTest],
    open_step: Option<usize>,
    is_obsolete: IsObsolete<'_>,
) -> Result<Stories, Failure> {
    let Some(package) = workspace.story_package(exercise) else {
        return Ok(Stories::default());
    };
    if failed.iter().any(|test| test.cause.kind != Kind::Assertion) {
        return Ok(Stories::default());
    }

    let total = exercise.public_tests.len();
    let passed = total - failed.len();
    let activity = format!("{passed} of {total} tests pass; {}", cargo::SIMULATOR);
    let built = cargo::build_program(workspace.root(), package, Purpose::Running, &activity)?;
    let program = match built {
        Build::Binary(binary) => test_process::program(&binary, workspace, exercise),
        Build::Errors(errors) => {
            let notes = vec![format!(
                "The stories do not compile:\n{}",
                errors[0].rendered
            )];
            return Ok(Stories {
                failed_run: Some(FailedRun::Story(None)),
                all_pass: false,
                notes,
            });
        }
    };

    let tested = run(&program, &["test"], is_obsolete)?;
    let has_passed = tested.has_passed;
    let shown = match tested.report.last() {
        Some(count) if has_passed => count.clone(),
        _ => excerpt::message(&tested.report.join("\n"), MAX_REPORT_LINES),
    };
    let first_failed = tested.facts.failed_stories.first().cloned();
    let mut stories = Stories {
        failed_run: (!has_passed).then_some(FailedRun::Story(first_failed)),
        all_pass: false,
        notes: vec![shown.trim_end().to_owned()],
    };

    if let (Some(step), false) = (open_step, has_passed) {
        let lesson = Lesson::read(workspace, exercise);
        stories.excuse_later_ones(&tested, &exercise.spec.package, &lesson, step);
    }

    // Random faults are worth trying only once everything else passes.
    if !has_passed || !failed.is_empty() {
        return Ok(stories);
    }
    let random = run(&program, &[], is_obsolete)?;
    stories.all_pass = random.has_passed;
    if !random.has_passed {
        let report = excerpt::message(&random.report.join("\n"), MAX_REPORT_LINES);
        stories.notes.push(format!(
            "A run with random faults fails (cargo xtask replay {}):\n{report}",
            exercise.spec.package
        ));
        stories.failed_run = Some(FailedRun::Random(report));
    }
    Ok(stories)
}

/// Names a story whose rule the student's code breaks, if there is one.
pub fn failing_story(workspace: &Workspace, exercise: &Exercise) -> Option<String> {
    let package = workspace.story_package(exercise)?;
    let Build::Binary(built) = cargo::build_program(
        workspace.root(),
        package,
        Purpose::Running,
        cargo::SIMULATOR,
    )
    .ok()?
    else {
        return None;
    };
    let program = test_process::program(&built, workspace, exercise);
    let facts = run(&program, &["test"], &|| false).ok()?.facts;
    if !facts.shows_rule {
        return None;
    }
    facts.failed_stories.into_iter().next()
}

/// The result of running the simulation's program.
struct Run {
    has_passed: bool,
    facts: Facts,
    /// The lines of the report, without the student's own output.
    report: Vec<String>,
}

fn run(program: &Program, arguments: &[&str], is_obsolete: IsObsolete<'_>) -> Result<Run, Failure> {
    let mut program = program.with(MARK_VARIABLE, 1);
    program.arguments = arguments.iter().map(ToString::to_string).collect();
    program.limit = TIME_LIMIT;
    let finished = program
        .execute(is_obsolete)
        .map_err(|error| not_run(&program, &error))?;
    super::stop_if(is_obsolete)?;
    let Conclusion { facts, report } = Conclusion::of_output(&finished.output);
    let mut lines: Vec<String> = report.lines().map(excerpt::line).collect();
    if !finished.has_ended {
        lines.push(format!(
            "The stories were stopped after {} s.",
            TIME_LIMIT.as_secs()
        ));
    } else if !matches!(finished.status.code(), Some(0..=2)) {
        // The program itself exits with 0 for a pass, 1 for a failure and 2 for an invalid story.
        lines.push(format!("The stories crashed ({}).", finished.status));
    }
    Ok(Run {
        has_passed: finished.has_passed(),
        facts,
        report: lines,
    })
}
