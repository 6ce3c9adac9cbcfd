//! Builds the hidden tests with a learner's own code, as a debug build that runs outside the
//! sandbox.

use std::path::Path;
use std::time::Duration;

use course::{Course, Exercise};
use processes::rerun::Program;

use super::incremental::{IncrementalCache, Purpose};
use super::judge::{HIDDEN, SEED_VARIABLE};
use super::options::Options;
use super::pipeline::admit;
use super::prepared::Prepared;
use crate::compile::{self, CompileError, Recipe};
use crate::stage::{self, BuildRequest, Names, Staged, StagedTest};
use crate::submission::Submission;

/// The reason why a hidden test cannot be replayed.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError {
    /// The exercise has no test of that name.
    #[error("{0}")]
    UnknownTest(String),
    /// The sources do not compile, or are refused.
    #[error(
        "your code does not compile, or breaks one of the grader's rules; run `cargo xtask check` \
         to see where"
    )]
    NotBuilt,
    /// The course or the machine is at fault.
    #[error("cannot build the tests for a replay: {0}")]
    Ours(String),
}

fn internal_error(error: impl ToString) -> ReplayError {
    ReplayError::Ours(error.to_string())
}

/// A learner's sources with the hidden tests, compiled with debug information.
pub struct DebugBuild {
    /// The test program, without the argument that selects a test.
    program: Program,
    tests: Vec<StagedTest>,
    exercise: Exercise,
}

impl DebugBuild {
    /// Compiles the sources at `path`, which is a crate's folder or its `src` folder.
    ///
    /// The program stays in the course's work folder until the exercise's next debug build. Call
    /// this on a thread with a [deep stack](source::deep_stack).
    ///
    /// Returns a [`ReplayError`] if the sources are refused or cannot be built.
    pub fn of(
        course: &Course,
        exercise: &Exercise,
        path: &Path,
        options: &Options,
    ) -> Result<Self, ReplayError> {
        let prepared = Prepared::of(course, exercise).map_err(internal_error)?;
        let context = &prepared.kit;
        let submission = Submission::read(path, &exercise.name, course.entries());
        let files = submission.map_err(|_| ReplayError::NotBuilt)?.files;
        let files = admit(&prepared, &files, options).map_err(|_| ReplayError::NotBuilt)?;
        options.report_step(&exercise.name, "compiling with debug information");
        let cache = IncrementalCache::take(context, &files, Purpose::Replay);
        let mut names = cache
            .as_ref()
            .map_or_else(Names::fresh, |cache| cache.names.clone());
        names.folder = HIDDEN.to_owned();
        let suites = [(HIDDEN, &context.hidden)];
        let plan = BuildRequest::new(&files, &suites, &names);
        let path = std::path::absolute(path).map_err(internal_error)?;
        let folder = match path.parent() {
            Some(parent) if path.ends_with("src") => parent,
            _ => &path,
        };
        let mut program = Program::default().with(SEED_VARIABLE, &options.seed);
        let name = format!("{}{}", exercise.name, std::env::consts::EXE_SUFFIX);
        program.path = context.work_folder.join("replay").join(name);

        let build = |recipe: &Recipe, staged: Staged| {
            let staged = staged.with_sources_in(folder);
            let is_built = compile::for_replay(recipe, &staged, &program.path)?;
            Ok::<_, CompileError>(is_built.then_some(staged.tests))
        };
        let incremental = cache
            .as_ref()
            .and_then(|cache| build(&cache.recipe, cache.stage(&plan)?).ok()?);
        let tests = match incremental {
            Some(tests) => tests,
            None => {
                let staged = stage::stage(&context.workplace.folder().join("stage"), &plan);
                let tests = build(&context.recipe, staged.map_err(internal_error)?);
                let tests = tests.map_err(internal_error)?;
                let tests = tests.ok_or(ReplayError::NotBuilt)?;
                if let Some(cache) = &cache {
                    cache.discard();
                }
                tests
            }
        };

        program.crates = folder.parent().unwrap_or(folder).to_owned();
        program.folder = folder.to_owned();
        program.memory_mib = exercise.spec.limits.memory_mib;
        Ok(Self {
            program,
            tests,
            exercise: exercise.clone(),
        })
    }

    /// Returns the command that runs the test with this [full name](Self::full_name).
    pub fn program(&self, test: &str) -> Program {
        let mut program = self.program.clone();
        program.arguments = self
            .tests
            .iter()
            .filter(|staged| staged.name == test)
            .map(|staged| staged.id.to_string())
            .collect();
        program.limit = Duration::from_millis(self.exercise.spec.timeout_ms(test));
        program
    }

    /// Resolves `name`, which may omit the file, to the test's full name in the form `file::test`.
    ///
    /// Returns [`ReplayError::UnknownTest`] if no test has that name.
    pub fn full_name(exercise: &Exercise, name: &str) -> Result<String, ReplayError> {
        let tests = exercise.spec.tests();
        let is_meant = |test: &&&str| **test == name || test.ends_with(&format!("::{name}"));
        let found = tests.iter().find(is_meant).map(ToString::to_string);
        found.ok_or_else(|| {
            let advice = match formats::text::nearest(name, tests.iter().copied()) {
                Some(near) => format!("did you mean `{near}`?"),
                None => "copy the command from the output of `check` or `grade`".to_owned(),
            };
            let exercise = &exercise.name;
            ReplayError::UnknownTest(format!(
                "{exercise} has no test or story `{name}`; {advice}"
            ))
        })
    }
}
