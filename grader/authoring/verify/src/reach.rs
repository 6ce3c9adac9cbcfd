//! Measures which hidden tests reach each statement of the reference, so that a mutant needs to run
//! only with those that reach its change.
//!
//! A test that reaches a statement in some runs only may be left out. That can make a mutant
//! survive, but never rejects one.

use std::collections::BTreeSet;

use builds::under_test::Runnable;
use mutation::mutant::PROBE;
use sandbox::{Ask, Runner};
use source::{Files, ROOT_FILE};
use verdict::grade::runner_spec;

/// The number that selects the reference with its probes.
pub(super) const PROBED: u32 = u32::MAX;
const PREFIX: &str = "reached ";

/// Adds the function that prints the number of a site when it is first reached.
pub(super) fn add_probe(files: &mut Files, sites: usize) {
    *files.entry(ROOT_FILE.to_owned()).or_default() += &format!(
        "
fn {PROBE}(site: usize) {{
    static SITES: [::std::sync::Once; {sites}] = [const {{ ::std::sync::Once::new() }}; {sites}];
    SITES[site].call_once(|| ::std::println!(\"\\n{PREFIX}{{site}}\"));
}}
"
    );
}

/// The sites that each test reaches, by test index. `None` means unknown, and counts as all sites.
pub(super) struct Reach(Vec<Option<BTreeSet<usize>>>);

impl Reach {
    pub(super) fn measure(runnable: &Runnable<'_>) -> Result<Self, String> {
        let Runnable {
            exercise, binary, ..
        } = runnable;
        let options = exercise.options.without_shrinking();
        let spec = runner_spec(&exercise.kit, binary.binary.path(), &options);
        let mut runner = Runner::open(&spec).map_err(|error| error.to_string())?;
        let mut tests = Vec::new();
        for test in &binary.tests {
            let ask = Ask {
                id: test.id,
                mutant: PROBED.into(),
                deadline: runnable.case(test).deadline,
            };
            let seen = runner.run(&ask).map_err(|error| error.to_string())?;
            let sites: BTreeSet<usize> = seen
                .stdout
                .text
                .lines()
                .filter_map(|line| line.strip_prefix(PREFIX)?.parse().ok())
                .collect();
            let is_known = seen.proves_completion() && !seen.stdout.truncated && !sites.is_empty();
            tests.push(is_known.then_some(sites));
        }
        Ok(Self(tests))
    }

    pub(super) fn tests_at(&self, site: usize) -> BTreeSet<usize> {
        let reaches = |index: &usize| {
            self.0[*index]
                .as_ref()
                .is_none_or(|sites| sites.contains(&site))
        };
        (0..self.0.len()).filter(reaches).collect()
    }
}
