//! Runs programs with libtest's harness in the sandbox, and reads what they print.
//!
//! Unlike with hidden tests, the exit code is trusted. Students gain nothing by forging it, since
//! they decide anyway when their own tests pass.

use std::collections::VecDeque;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use processes::time_limit::End;
use sandbox::{Ask, Ending, Observation, Runner};
use verdict::compile::Binary;
use verdict::fair_time;
use verdict::grade::{self, BuildContext};
use verdict::report::sanitize::{self, Limit};

/// Property tests draw the same values in each run, and do not shrink what fails.
const PROPTEST: [(&str, &str); 3] = [
    ("PROPTEST_RNG_SEED", "1"),
    ("PROPTEST_MAX_SHRINK_ITERS", "0"),
    ("PROPTEST_DISABLE_FAILURE_PERSISTENCE", "1"),
];
/// The maximum number of idle sandboxes. Each holds a copy of its program in memory.
const MAX_IDLE: usize = 16;

/// Whether a run may use the sandbox of an earlier one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Sandbox {
    Shared,
    /// A new sandbox. A shared one always runs the same program, so a test could recognise that
    /// program by the traces of earlier runs, such as used ports.
    Fresh,
}

pub(super) struct Libtest<'a> {
    kit: &'a BuildContext,
    options: grade::Options,
    idle: Mutex<VecDeque<(PathBuf, Runner)>>,
}

impl<'a> Libtest<'a> {
    pub(super) fn new(kit: &'a BuildContext, options: grade::Options) -> Self {
        Self {
            kit,
            options,
            idle: Mutex::default(),
        }
    }

    /// The names of all tests, or of those with `#[ignore]`; `None` if the program does not start.
    pub(super) fn list(
        &self,
        program: &Binary,
        only_ignored: bool,
    ) -> Result<Option<Vec<String>>, String> {
        let mut arguments = vec!["--list", "--format=terse"];
        if only_ignored {
            arguments.push("--ignored");
        }
        let observation = self.run(program, 0, &arguments, Sandbox::Shared)?;
        let names = observation
            .stdout
            .text
            .lines()
            .filter_map(|line| line.strip_suffix(": test"));
        Ok(has_passed(&observation).then(|| names.map(str::to_owned).collect()))
    }

    pub(super) fn run_test(
        &self,
        program: &Binary,
        mutant: u32,
        test: &str,
        sandbox: Sandbox,
    ) -> Result<Observation, String> {
        let arguments = ["--test-threads=1", "--nocapture", "--exact", test];
        self.run(program, mutant, &arguments, sandbox)
    }

    /// Runs `tests` in one process, and returns those that fail.
    pub(super) fn failing(
        &self,
        program: &Binary,
        mutant: u32,
        tests: &[&str],
    ) -> Result<Vec<String>, String> {
        let arguments = [&["--test-threads=1", "--exact"], tests].concat();
        let observation = self.run(program, mutant, &arguments, Sandbox::Shared)?;
        let failed = observation
            .stdout
            .text
            .lines()
            .filter(|it| it.ends_with(" ... FAILED"));
        // What the failed tests have printed comes next, and may push those lines out. But a
        // second list follows, unless the process ends early.
        let last_list = observation.stdout.text.rsplit_once("\nfailures:\n");
        let listed = last_list.into_iter().flat_map(|(_, list)| list.lines());
        Ok(failed
            .filter_map(|line| line.split(' ').nth(1))
            .chain(listed.map_while(|line| line.strip_prefix("    ")))
            .map(str::to_owned)
            .collect())
    }

    fn run(
        &self,
        program: &Binary,
        mutant: u32,
        arguments: &[&str],
        sandbox: Sandbox,
    ) -> Result<Observation, String> {
        let ask = Ask {
            id: 0,
            mutant: u64::from(mutant),
            deadline: Duration::from_millis(self.kit.spec().limits.test_timeout_ms),
        };

        let mut runner = match sandbox {
            Sandbox::Shared => self.take_idle(program),
            Sandbox::Fresh => None,
        };
        let classify = |observation: &Observation| match observation.ending {
            Ending::Exited(0) => End::Passed,
            Ending::Exited(_) => End::Failed,
            _ => End::Final,
        };
        let open = || self.open(program);
        let observation = fair_time::run_test(&mut runner, open, &ask, arguments, classify)
            .map_err(|error| error.to_string())?;
        if let (Sandbox::Shared, Some(runner)) = (sandbox, runner) {
            let mut idle = self.idle.lock().unwrap_or_else(PoisonError::into_inner);
            idle.push_front((program.path().to_owned(), runner));
            idle.truncate(MAX_IDLE.max(self.options.jobs));
        }
        Ok(observation)
    }

    /// Takes an idle sandbox that already holds `program`, if there is one.
    fn take_idle(&self, program: &Binary) -> Option<Runner> {
        let mut idle = self.idle.lock().unwrap_or_else(PoisonError::into_inner);
        let index = idle.iter().position(|(path, _)| path == program.path())?;
        idle.remove(index).map(|(_, runner)| runner)
    }

    fn open(&self, program: &Binary) -> Result<Runner, sandbox::SandboxError> {
        let mut spec = grade::runner_spec(self.kit, program.path(), &self.options);
        let variables = PROPTEST.map(|(name, value)| (name.to_owned(), value.to_owned()));
        spec.environment.extend(variables);
        Runner::open(&spec)
    }
}

pub(super) fn has_passed(observation: &Observation) -> bool {
    observation.ending == Ending::Exited(0)
}

/// Explains why a test failed. The location is that of the panic if it is in one of the student's
/// files (`is_own`), and `place_of_test` otherwise.
pub(super) fn explain(
    observation: &Observation,
    is_own: impl Fn(&str) -> bool,
    place_of_test: &str,
) -> String {
    let stdout = &observation.stdout.text;
    let stderr = &observation.stderr.text;
    let panics: Vec<(&str, &str)> = stderr.split("\nthread '").filter_map(panic_in).collect();
    let own = panics
        .iter()
        .find(|(place, _)| place.rsplit_once(':').is_some_and(|(file, _)| is_own(file)));
    let line_with = |text: &'_ str, start| {
        text.lines()
            .find(|it| it.starts_with(start))
            .map(str::to_owned)
    };
    let (place, why) = match (observation.ending, own, panics.first()) {
        (Ending::TimedOut | Ending::CpuExhausted, ..) => {
            (place_of_test, "it does not finish in time".to_owned())
        }
        (Ending::OutOfMemory, ..) => (place_of_test, "it runs out of memory".to_owned()),
        (Ending::Flooded, ..) => (place_of_test, "it writes to standard input".to_owned()),
        (_, Some((place, message)), _) => (*place, (*message).to_owned()),
        (_, None, Some((_, message))) => (
            place_of_test,
            format!("the code that it calls panics: {message}"),
        ),
        (Ending::Signalled(signal), ..) => (
            place_of_test,
            format!("it crashes with signal {signal}, most often because the stack overflows"),
        ),
        (Ending::Exited(_), ..) => {
            let reason = line_with(stdout, "note: test did not panic")
                .map(|_| "it does not panic".to_owned());
            let reason = reason.or_else(|| line_with(stderr, "Error: "));
            (
                place_of_test,
                reason.unwrap_or_else(|| "it reports a failure".to_owned()),
            )
        }
    };
    let expects_other = stdout.contains("note: panic did not contain expected string");
    let note = if expects_other {
        " (`#[should_panic]` expects another message)"
    } else {
        ""
    };
    sanitize::lines(&format!("{place}: {why}{note}"), Limit::MESSAGE).join("\n")
}

/// The `file:line` and the message of a panic, from the text that follows `thread '`.
fn panic_in(report: &str) -> Option<(&str, &str)> {
    let (head, message) = report.split_once('\n')?;
    let (_, place) = head.strip_suffix(':')?.split_once(" panicked at ")?;
    let (place, _column) = place.rsplit_once(':')?;
    let message = message.split("\nnote: run with `RUST_BACKTRACE").next()?;
    Some((place, message.trim_end()))
}
