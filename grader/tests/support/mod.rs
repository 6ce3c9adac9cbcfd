//! Helpers for the test programs that cannot use libtest, because the grader restarts them as
//! helper processes.
#![allow(
    dead_code,
    unused_imports,
    unused_macros,
    reason = "each program uses a part"
)]

use std::fs;
use std::sync::LazyLock;

use course::Course;
use libtest_mimic::{Failed, Trial};
use sandbox::{Capabilities, Profile};
use source::Files;
use verdict::grade::{
    self, BuildContext, BuildRequest, Built, HIDDEN, NegativeControls, Options, TestBinary,
};
use verdict::report::Style;
use verdict::score::TestResult;
use verdict::stage::{Names, Suite};

pub use test_support::files::{copy, write};

/// What a test function may return.
pub trait TestReturn {
    fn into_result(self) -> Result<(), Failed>;
}

impl TestReturn for () {
    fn into_result(self) -> Result<(), Failed> {
        Ok(())
    }
}

impl<E: Into<Failed>> TestReturn for Result<(), E> {
    fn into_result(self) -> Result<(), Failed> {
        self.map_err(Into::into)
    }
}

pub fn trial<R: TestReturn>(
    name: impl Into<String>,
    test: impl FnOnce() -> R + Send + 'static,
) -> Trial {
    Trial::test(name, || test().into_result())
}

/// Creates a trial for each function, named `prefix` followed by the function's name. In the long
/// form, every function is called with `arguments`.
macro_rules! trials {
    ($prefix:expr; $arguments:tt => $($test:ident),+ $(,)?) => {
        [$($crate::support::trial(
            format!("{}{}", $prefix, stringify!($test)),
            move || $test $arguments,
        )),+]
    };
    ($($test:ident),+ $(,)?) => { trials![""; () => $($test),+] };
}

/// What this machine's sandbox can do.
pub static MACHINE: LazyLock<Capabilities> =
    LazyLock::new(|| sandbox::probe().expect("a sandbox starts"));

fn is_root() -> bool {
    #[cfg(target_os = "linux")]
    return nix::unistd::getuid().is_root();
    #[cfg(not(target_os = "linux"))]
    false
}

/// Returns all profiles, except for the one that needs root if we are another user.
pub fn profiles() -> impl Iterator<Item = Profile> {
    let all = Profile::ALL.into_iter();
    all.filter(|profile| *profile != Profile::Unprivileged || is_root())
}

/// Returns `trial` if this machine supports `profile`, and otherwise an ignored placeholder.
pub fn needing(profile: Profile, trial: Trial) -> Trial {
    if profile == Profile::Unprivileged && !is_root() {
        return lacking("root", &trial);
    }
    if profile == Profile::Unprivileged || MACHINE.supports(profile) {
        return trial;
    }
    let features: Vec<_> = MACHINE
        .missing
        .iter()
        .map(|it| it.feature.as_str())
        .collect();
    let what = format!(
        "the sandbox profile `{profile}`; missing: {}",
        features.join(", ")
    );
    lacking(&what, &trial)
}

/// Returns a placeholder for a `trial` that cannot run without `what`. The placeholder is ignored,
/// and fails under `--ignored`.
pub fn lacking(what: &str, trial: &Trial) -> Trial {
    let message = format!("this test needs {what}");
    Trial::test(trial.name(), move || Err(message.into()))
        .with_kind(format!("needs {what}"))
        .with_ignored_flag(true)
}

/// The course of this checkout.
pub fn course() -> Course {
    Course::find(env!("CARGO_MANIFEST_DIR").as_ref()).expect("the grader is inside the course")
}

/// Returns grading options that run one test at a time.
pub fn options(profile: Profile, seed: &str) -> Options {
    Options {
        profile,
        jobs: 1,
        seed: seed.to_owned(),
        shrink: true,
        progress: None,
    }
}

/// The style of a report without colours.
pub const PLAIN: Style = Style {
    colour: false,
    width: 100,
};

/// Compiles `files` with the hidden tests of `suite`, without checking the policy or the contract.
pub fn build_unchecked(
    context: &BuildContext,
    files: &Files,
    suite: &Suite,
    profile: Profile,
) -> TestBinary {
    let request = BuildRequest {
        files,
        suites: &[(HIDDEN, suite)],
        probes: None,
        own_name: None,
        names: &Names::fresh(),
    };
    match grade::build(context, &request, profile).unwrap() {
        Built::Ready(binary) => binary,
        other => panic!("it does not compile: {other:#?}"),
    }
}

/// Compiles as [`build_unchecked`] does, and runs the first test.
pub fn run_first_test(
    context: &BuildContext,
    files: &Files,
    suite: &Suite,
    options: &Options,
) -> TestResult {
    let binary = build_unchecked(context, files, suite, options.profile);
    let cases = [context.case(&binary.tests[0], 0)];
    let controls = NegativeControls::sampled(1);
    let results = grade::run(context, &binary, &cases, controls, options);
    results.unwrap().remove(0)
}

#[derive(Debug, Clone)]
pub struct Process {
    pub id: u32,
    pub parent: u32,
    pub name: String,
    pub is_zombie: bool,
}

/// Lists the processes in `/proc`.
pub fn processes() -> Vec<Process> {
    let read = |entry: fs::DirEntry| {
        let id = entry.file_name().to_str()?.parse().ok()?;
        let stat = fs::read_to_string(entry.path().join("stat")).ok()?;
        let (name, rest) = stat.split_once('(')?.1.rsplit_once(')')?;
        let mut fields = rest.split_whitespace();
        Some(Process {
            id,
            is_zombie: fields.next()? == "Z",
            parent: fields.next()?.parse().ok()?,
            name: name.to_owned(),
        })
    };
    let entries = fs::read_dir("/proc").expect("/proc is there");
    entries.flatten().filter_map(read).collect()
}

/// Returns all descendants of the process `root`.
pub fn descendants(root: u32, processes: &[Process]) -> Vec<Process> {
    let children = processes.iter().filter(|it| it.parent == root);
    children
        .flat_map(|child| [vec![child.clone()], descendants(child.id, processes)].concat())
        .collect()
}
