//! Measures which hidden tests reach each statement of a solution, so that a mutant needs to run
//! only with those that reach its change.
//!
//! A test that reaches a statement in some runs only may be left out. That can make a mutant
//! survive, but never rejects one.

use std::collections::BTreeSet;
use std::time::Duration;

use mutation::mutant::PROBE;
use processes::time_limit::End;
use sandbox::{Ask, Ending, Runner};
use source::{Files, ROOT_FILE};
use verdict::fair_time;
use verdict::grade::{BuildContext, Options, TestBinary, runner_spec};

/// The number that selects the solution with its probes.
pub const PROBED: u32 = u32::MAX;
const PREFIX: &str = "reached ";
/// Once a test has hung, the others get at most this long.
const DEADLINE_AFTER_A_HANG: Duration = Duration::from_secs(1);

/// Adds the function that prints the number of a site when it is first reached.
pub fn add_probe(files: &mut Files, sites: usize) {
    *files.entry(ROOT_FILE.to_owned()).or_default() += &format!(
        "
fn {PROBE}(site: usize) {{
    static SITES: [::std::sync::Once; {sites}] = [const {{ ::std::sync::Once::new() }}; {sites}];
    SITES[site].call_once(|| ::std::println!(\"\\n{PREFIX}{{site}}\"));
}}
"
    );
}

/// What each test of a binary did on the unchanged solution, by test index.
pub struct Reach(Vec<TestRun>);

struct TestRun {
    /// How long the test took, or `None` if it did not pass.
    time: Option<Duration>,
    /// The sites that it reached. `None` means unknown, and counts as all sites.
    sites: Option<BTreeSet<usize>>,
}

impl Reach {
    /// Runs each test once. Fails if the sandbox does.
    pub fn measure(
        kit: &BuildContext,
        binary: &TestBinary,
        options: &Options,
    ) -> Result<Self, String> {
        let spec = runner_spec(kit, binary.binary.path(), options);
        let mut runner = None;
        let mut max_deadline = Duration::MAX;
        let mut tests = Vec::new();
        for test in &binary.tests {
            let ask = Ask {
                id: test.id,
                mutant: PROBED.into(),
                deadline: kit.case(test, PROBED).deadline.min(max_deadline),
            };
            let open = || Runner::open(&spec);
            let seen = fair_time::run_test(&mut runner, open, &ask, &[], |_| End::Final)
                .map_err(|error| error.to_string())?;
            if matches!(seen.ending, Ending::TimedOut | Ending::CpuExhausted) {
                max_deadline = DEADLINE_AFTER_A_HANG;
            }
            let sites: BTreeSet<usize> = seen
                .stdout
                .text
                .lines()
                .filter_map(|line| line.strip_prefix(PREFIX)?.parse().ok())
                .collect();
            let has_passed = seen.proves_completion();
            let is_known = has_passed && !seen.stdout.truncated && !sites.is_empty();
            tests.push(TestRun {
                time: has_passed.then_some(seen.elapsed),
                sites: is_known.then_some(sites),
            });
        }
        Ok(Self(tests))
    }

    /// Lists the tests that passed, each with its running time.
    pub fn passed(&self) -> impl Iterator<Item = (usize, Duration)> {
        let tests = self.0.iter().enumerate();
        tests.filter_map(|(index, test)| Some((index, test.time?)))
    }

    pub fn tests_at(&self, site: usize) -> BTreeSet<usize> {
        let reaches = |index: &usize| {
            let sites = self.0[*index].sites.as_ref();
            sites.is_none_or(|sites| sites.contains(&site))
        };
        (0..self.0.len()).filter(reaches).collect()
    }
}
