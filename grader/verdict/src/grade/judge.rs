//! Building and running any sources against any suites of an exercise: what grading shares with
//! `verify`, for which mutants and the starter are submissions like any other.

use std::path::Path;

use super::build_context::BuildContext;
use super::options::Options;
use crate::compile::{self, Binary, CompileFault, Compiled, Diagnostic, Recipe};
use crate::run::{self, Case, NegativeControls, TestDeadlines};
use crate::score::TestResult;
use crate::stage::{self, StageFault, StagedTest};
use rules::spec::Permission;
use sandbox::{Limits, Profile, RunnerSpec, SandboxFault};

/// The variable that tests take the base of their random choices from.
pub(super) const SEED_VARIABLE: &str = "SPLITBRAIN_SEED";
/// The variable that tells the simulations not to shrink what fails.
const SHRINK_VARIABLE: &str = "SPLITBRAIN_SHRINK";

/// The name of the suite that is graded, as [`BuildRequest::suites`] wants it.
pub const HIDDEN: &str = "hidden";

/// What is to be built.
pub use crate::stage::Plan as BuildRequest;

/// What came of building.
#[derive(Debug)]
pub enum Built {
    /// A binary, ready to run.
    Ready(TestBinary),
    /// The compiler rejects the sources.
    Rejected(Vec<Diagnostic>),
    /// The compiler was stopped by a bound.
    Stopped(String),
}

/// A binary with its tests.
#[derive(Debug)]
pub struct TestBinary {
    /// The binary.
    pub binary: Binary,
    /// Its tests.
    pub tests: Vec<StagedTest>,
    /// For each suite, the run of all its tests in one process.
    pub wholes: Vec<StagedTest>,
}

/// The machine or the grader could not build.
#[derive(Debug, thiserror::Error)]
pub enum BuildFault {
    /// The sources could not be laid out.
    #[error(transparent)]
    Stage(#[from] StageFault),
    /// The compiler could not do its work.
    #[error(transparent)]
    Compile(#[from] CompileFault),
}

/// Builds a request. The staged sources, hidden tests included, are gone when it returns.
///
/// # Errors
///
/// The machine's or the grader's failure. Sources that do not compile are no fault.
pub fn build(
    kit: &BuildContext,
    request: &BuildRequest<'_>,
    profile: Profile,
) -> Result<Built, BuildFault> {
    build_by(&kit.recipe, kit, request, profile)
}

/// The same by another recipe than the kit's.
pub(super) fn build_by(
    recipe: &Recipe,
    kit: &BuildContext,
    request: &BuildRequest<'_>,
    profile: Profile,
) -> Result<Built, BuildFault> {
    let folder = kit.workplace.folder();
    let staged = stage::stage(&folder.join("stage"), request)?;
    let compiled = compile::compile(recipe, &staged, profile, folder)?;
    Ok(match compiled {
        Compiled::Binary(binary) => Built::Ready(TestBinary {
            binary,
            tests: staged.tests.clone(),
            wholes: staged.wholes.clone(),
        }),
        Compiled::Rejected(diagnostics) => Built::Rejected(diagnostics),
        Compiled::Stopped(why) => Built::Stopped(why),
    })
}

/// Runs cases. The results come in their order.
///
/// # Errors
///
/// The sandbox failed; nothing is known of the code then.
pub fn run(
    kit: &BuildContext,
    ready: &TestBinary,
    cases: &[Case],
    controls: NegativeControls,
    options: &Options,
) -> Result<Vec<TestResult>, SandboxFault> {
    run_within(
        kit,
        ready,
        cases,
        controls,
        options,
        &TestDeadlines::endless(),
    )
}

/// The same with other deadlines than the tests' own, once too many of them have hung.
pub(super) fn run_within(
    kit: &BuildContext,
    ready: &TestBinary,
    cases: &[Case],
    controls: NegativeControls,
    options: &Options,
    deadlines: &TestDeadlines<'_>,
) -> Result<Vec<TestResult>, SandboxFault> {
    let spec = kit.spec();
    let plan = run::Plan {
        binary: ready.binary.path().to_owned(),
        profile: options.profile,
        limits: sandbox_limits(spec),
        loopback: spec.permits(Permission::Network),
        environment: environment(options),
        jobs: options.jobs,
        cases: cases.to_vec(),
        controls,
    };
    run::run(&plan, deadlines, None)
}

/// The sandbox in which the exercise's hidden tests run, for another `binary`.
#[must_use]
pub fn runner_spec(kit: &BuildContext, binary: &Path, options: &Options) -> RunnerSpec {
    let always = run::ENVIRONMENT.map(|(name, value)| (name.to_owned(), value.to_owned()));
    RunnerSpec {
        profile: options.profile,
        binary: binary.to_owned(),
        limits: sandbox_limits(kit.spec()),
        environment: always.into_iter().chain(environment(options)).collect(),
        loopback: kit.spec().permits(Permission::Network),
    }
}

fn sandbox_limits(spec: &rules::spec::Spec) -> Limits {
    Limits {
        memory_mib: spec.limits.memory_mib,
        cpu_seconds: spec.limits.cpu_seconds,
        ..Limits::default()
    }
}

fn environment(options: &Options) -> Vec<(String, String)> {
    let mut environment = vec![(SEED_VARIABLE.to_owned(), options.seed.clone())];
    let (name, value) = if options.shrink {
        (spacetime::VARIABLE, "1")
    } else {
        (SHRINK_VARIABLE, "0")
    };
    environment.push((name.to_owned(), value.to_owned()));
    environment
}
