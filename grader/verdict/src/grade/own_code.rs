//! What only a learner gets, whose own code may run outside the sandbox: the hidden tests in a debug build.

use std::error::Error;
use std::path::Path;
use std::time::Duration;

use super::judge::{HIDDEN, SEED_VARIABLE};
use super::leads;
use super::options::Options;
use super::pipeline::admit;
use super::prepared::Prepared;
use crate::compile;
use crate::course::{Course, Exercise};
use crate::run::{FailureKind, TestResult};
use crate::score::{Place, Verdict};
use crate::stage::{self, Names, Plan, StagedTest};
use crate::submission::Submission;
use rules::rerun::Program;
use rules::source::{Enclosing, Files};

/// So many of the callers of a place are named.
const MOST_CALLERS: usize = 3;

/// Why a hidden test cannot be run again.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ReplayFault {
    /// There is no test of that name.
    #[error("{0}")]
    UnknownTest(String),
    /// The sources do not get as far as the tests.
    #[error("your code does not get as far as the tests; `cargo xtask check` says why")]
    NotBuilt,
    /// The course or the machine is at fault.
    #[error("cannot build the tests for a replay: {0}")]
    Ours(String),
}

fn ours(fault: impl ToString) -> ReplayFault {
    ReplayFault::Ours(fault.to_string())
}

/// A learner's sources with the hidden tests, compiled with debug information.
pub struct DebugBuild {
    /// Without the argument that selects a test.
    program: Program,
    tests: Vec<StagedTest>,
    exercise: Exercise,
}

impl DebugBuild {
    /// Compiles the sources at `path`, a crate's folder or its `src`. The program stays in the course's work folder, until
    /// the next such build of the exercise. The thread's stack must be [deep](rules::deep_stack).
    ///
    /// # Errors
    ///
    /// [`ReplayFault`].
    pub fn of(
        course: &Course,
        exercise: &Exercise,
        path: &Path,
        options: &Options,
    ) -> Result<Self, ReplayFault> {
        let prepared = Prepared::of(course, exercise).map_err(ours)?;
        let kit = &prepared.kit;
        let submission = Submission::read(path, &exercise.name, course.entries());
        let files = submission.map_err(|_| ReplayFault::NotBuilt)?.files;
        let files = admit(&prepared, &files, options).map_err(|_| ReplayFault::NotBuilt)?;
        options.report_step(&exercise.name, "compiling with debug information");
        let plan = Plan {
            own_name: None,
            files: &files,
            suites: &[(HIDDEN, &kit.hidden)],
            probes: None,
            names: &Names {
                folder: HIDDEN.to_owned(),
                ..Names::fresh()
            },
        };
        let path = std::path::absolute(path).map_err(ours)?;
        let folder = path
            .parent()
            .filter(|_| path.ends_with("src"))
            .unwrap_or(&path);
        let staged = stage::stage(&kit.workplace.folder().join("stage"), &plan);
        let staged = staged.map_err(ours)?.with_sources_in(folder);
        let mut program = Program::default().with(SEED_VARIABLE, &options.seed);
        let name = format!("{}{}", exercise.name, std::env::consts::EXE_SUFFIX);
        program.path = kit.work_folder.join("replay").join(name);
        if !compile::for_replay(&kit.recipe, &staged, &program.path).map_err(ours)? {
            return Err(ReplayFault::NotBuilt);
        }
        program.crates = folder.parent().unwrap_or(folder).to_owned();
        program.folder = folder.to_owned();
        program.memory_mib = exercise.spec.limits.memory_mib;
        Ok(Self {
            program,
            tests: staged.tests.clone(),
            exercise: exercise.clone(),
        })
    }

    /// The call that runs the test with this [full name](Self::full_name).
    #[must_use]
    pub fn program(&self, test: &str) -> Program {
        let mut program = self.program.clone();
        let staged = self.tests.iter().filter(|it| it.name == test);
        program.arguments = staged.map(|it| it.id.to_string()).collect();
        program.limit = Duration::from_millis(self.exercise.spec.timeout_ms(test));
        program
    }

    /// The `file::test` that `name` stands for, with or without its file.
    ///
    /// # Errors
    ///
    /// [`ReplayFault::UnknownTest`].
    pub fn full_name(exercise: &Exercise, name: &str) -> Result<String, ReplayFault> {
        let tests = exercise.spec.tests();
        let is_meant = |test: &&&str| **test == name || test.ends_with(&format!("::{name}"));
        let found = tests.iter().find(is_meant).map(ToString::to_string);
        found.ok_or_else(|| {
            let advice = match rules::text::nearest(name, tests.iter().copied()) {
                Some(near) => format!("did you mean `{near}`?"),
                None => "copy the command from the output of `check` or `grade`".to_owned(),
            };
            let exercise = &exercise.name;
            ReplayFault::UnknownTest(format!(
                "{exercise} has no test or story `{name}`; {advice}"
            ))
        })
    }

    /// The learner's calls that were under way when `test` panicked or hung, the one at fault first.
    fn stack(&self, test: &TestResult, files: &Files) -> Result<Vec<Place>, Box<dyn Error>> {
        let journal = self.program.path.with_extension("run");
        let rerun = self.program(&test.name).run_shortest(&journal)?;
        let is_hang = test.failure_kind() == Some(FailureKind::Hang);
        let mut frames = match rerun.transcript.students_panic() {
            Some(panic) if !is_hang => panic.frames.clone(),
            _ if is_hang && rerun.needs_a_debugger() => rerun.stack().unwrap_or_default(),
            _ => Vec::new(),
        };
        for frame in &mut frames {
            frame.file = frame.file.split_once('/').unwrap_or_default().1.to_owned();
            // gdb names no column.
            let mut lines = text_of(files, frame).lines();
            let line = lines.nth((frame.line as usize).saturating_sub(1));
            let indent = line.and_then(|it| it.find(|first: char| !first.is_whitespace()));
            frame.column = frame.column.max(indent.unwrap_or(0) as u32 + 1);
        }
        // A loop is mostly interrupted in a function that it calls, and that one does return.
        let in_loop = |(depth, frame): (usize, &Place)| {
            Some((depth, Enclosing::of(text_of(files, frame), frame).in_loop?))
        };
        let is_running = is_hang && !rerun.finished.output.contains("has overflowed its stack");
        if let Some((depth, head)) = frames
            .iter()
            .enumerate()
            .find_map(in_loop)
            .filter(|_| is_running)
        {
            frames.splice(..=depth, [head]);
        }
        Ok(frames)
    }
}

fn text_of<'a>(files: &'a Files, place: &Place) -> &'a str {
    files.get(&place.file).map_or("", String::as_str)
}

/// Adds to the verdict on the learner's own code at `path` how to run each of its first failures again. Where the tests
/// could not tell the line of a hang, or of a panic inside a library, a debug build is asked for it. If that fails, the
/// verdict goes without. The thread's stack must be [deep](rules::deep_stack).
pub fn lead_to_the_mistakes(
    verdict: &mut Verdict,
    course: &Course,
    exercise: &Exercise,
    path: &Path,
    options: &Options,
) {
    let has_leads = verdict.findings.iter().any(|it| it.is_about_failed_tests());
    let submission = Submission::read(path, &exercise.name, course.entries());
    let Some(Submission { files, .. }) = submission.ok().filter(|_| has_leads) else {
        return;
    };
    let build = std::cell::LazyCell::new(|| DebugBuild::of(course, exercise, path, options).ok());
    let mut stacks: Vec<(Vec<String>, Vec<Place>)> = Vec::new();
    for lead in verdict.leads() {
        let test = lead.tests[0];
        if matches!(lead.kind, FailureKind::Panic | FailureKind::Hang)
            && test.place.is_none()
            && let Some(build) = &*build
        {
            options.report_step(&exercise.name, "looking for the line");
            let names = lead.tests.iter().map(|test| test.name.clone()).collect();
            stacks.push((names, build.stack(test, &files).unwrap_or_default()));
        }
    }
    let stack_of = |name: &String| {
        let found = stacks.iter().find(|(names, _)| names.contains(name));
        found.map_or(&[][..], |(_, stack)| stack)
    };
    for test in verdict.criteria.iter_mut().flat_map(|row| &mut row.tests) {
        test.place = test.place.take().or(stack_of(&test.name).first().cloned());
    }
    let mut findings = Vec::new();
    for lead in verdict.leads() {
        let (mut finding, name) = (leads::finding(verdict, &lead, &files), &lead.tests[0].name);
        for caller in stack_of(name).iter().skip(1).take(MOST_CALLERS) {
            let function = Enclosing::of(text_of(&files, caller), caller).in_function();
            finding.message += &format!(
                "\nIt was called from {}:{}{function}.",
                caller.file, caller.line
            );
        }
        finding.remedy = Some(format!("cargo xtask replay {} {name}", exercise.name));
        findings.push(finding);
    }
    verdict.findings.retain(|it| !it.is_about_failed_tests());
    verdict.findings.splice(..0, findings);
}
