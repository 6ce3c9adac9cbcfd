//! Which test to run next on a generated mutant. The result does not depend on the order, but the
//! time does: most tests never call the function that a mutant changes.

use std::collections::BTreeMap;
use std::time::Duration;

use mutation::mutant::Fit;

/// The overhead of starting a test.
const STARTUP_TIME: Duration = Duration::from_millis(10);
/// The rejection rate that we assume for a test until it has run on a file's mutants.
const FIRST_GUESS: f64 = 0.05;

/// Each test's record of rejecting mutants, per file and per function.
#[derive(Default)]
pub(super) struct TestOrder<'a> {
    in_file: BTreeMap<(&'a str, usize), Tally>,
    in_function: BTreeMap<((&'a str, usize), usize), Tally>,
}

#[derive(Default, Clone, Copy)]
struct Tally {
    runs: u32,
    rejections: u32,
}

impl Tally {
    /// Estimates the rejection rate, treating `guess` as the result of one extra run.
    fn share(self, guess: f64) -> f64 {
        (f64::from(self.rejections) + guess) / f64::from(self.runs + 1)
    }
}

impl<'a> TestOrder<'a> {
    pub(super) fn record(&mut self, mutant: &'a Fit, test: usize, is_rejected: bool) {
        for function in mutant.functions() {
            let in_file = self.in_file.entry((function.0, test)).or_default();
            let in_function = self.in_function.entry((function, test)).or_default();
            for tally in [in_file, in_function] {
                tally.runs += 1;
                tally.rejections += u32::from(is_rejected);
            }
        }
    }

    /// Picks the test with the best chance of rejecting `mutant` per second of running time.
    pub(super) fn most_promising(
        &self,
        mutant: &'a Fit,
        tests: impl Iterator<Item = usize>,
        times: &[Duration],
    ) -> Option<usize> {
        let function = mutant.functions().next().unwrap_or_default();
        let promise = |test: usize| {
            let in_file = self.in_file.get(&(function.0, test)).copied();
            let in_function = self.in_function.get(&(function, test)).copied();
            let guess = in_file.unwrap_or_default().share(FIRST_GUESS);
            in_function.unwrap_or_default().share(guess)
                / (times[test] + STARTUP_TIME).as_secs_f64()
        };
        tests.max_by(|one, other| promise(*one).total_cmp(&promise(*other)))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use mutation::mutant::generate;
    use test_support::fixtures::library;

    use super::TestOrder;

    #[test]
    fn the_fastest_test_runs_first_until_another_rejects_mutants_of_the_same_function() {
        let source = "fn a(x: u8) -> bool { x < 1 }\nfn b(x: u8) -> bool { x < 2 }\n";

        let mutants = generate(&library(source)).candidates;
        let of_a = &mutants[0].mutant.fit;
        let of_b = &mutants.last().unwrap().mutant.fit;
        let times = [20, 40, 60].map(Duration::from_millis);
        let mut order = TestOrder::default();
        assert_eq!(order.most_promising(of_a, 0..3, &times), Some(0));

        order.record(of_a, 2, true);
        order.record(of_a, 1, false);
        order.record(of_b, 1, true);
        assert_eq!(order.most_promising(of_a, 0..3, &times), Some(2));
        assert_eq!(order.most_promising(of_b, 0..3, &times), Some(1));
        assert_eq!(order.most_promising(of_a, 0..0, &times), None);
    }
}
