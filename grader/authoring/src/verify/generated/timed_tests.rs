//! Runs tests on many mutants, with deadlines that follow the speed of the machine.
//!
//! Many generated mutants hang, so the deadlines are short. A machine that becomes busy must not look like such a mutant.

use std::time::Duration;

use verdict::score::{Status, TestResult};

/// The number that selects no mutant.
const REFERENCE: u32 = 0;
/// How many times as long as on the reference a test may take on a mutant.
const TIMES_THE_REFERENCE: u32 = 4;
/// What it gets at the least.
const LEAST: Duration = Duration::from_secs(1);
/// How long a test may take on the reference.
const REFERENCE_DEADLINE: Duration = Duration::from_secs(300);
/// How many mutants each job tries before the timeouts among them are checked.
const IN_ONE_ROUND: usize = 8;

/// What came of one test on one mutant.
pub(super) struct Ran {
    status: Status,
    took: Duration,
    /// The test's name and its message.
    failure: String,
}

impl From<TestResult> for Ran {
    fn from(result: TestResult) -> Self {
        Self {
            status: result.status,
            took: Duration::from_millis(result.elapsed_ms),
            failure: format!("`{}`: {}", result.name, result.message.unwrap_or_default()),
        }
    }
}

/// The tests of a binary, by their places. `run` runs one of them on some mutants, with a deadline.
pub(super) struct TimedTests<R> {
    run: R,
    jobs: usize,
    /// How long each test took on the reference, when that was last measured.
    times: Vec<Duration>,
}

impl<R: Fn(usize, &[u32], Duration) -> Result<Vec<Ran>, String>> TimedTests<R> {
    /// Measures the tests on the reference, which must pass them all.
    pub(super) fn new(tests: usize, jobs: usize, run: R) -> Result<Self, String> {
        let mut timed = Self {
            run,
            jobs: jobs.max(1),
            times: vec![Duration::ZERO; tests],
        };
        (0..tests).try_for_each(|place| timed.measure(place))?;
        Ok(timed)
    }

    /// How long each test takes on the reference, by its place.
    pub(super) fn times(&self) -> &[Duration] {
        &self.times
    }

    /// Those of `mutants` on which the test fails. A timeout counts only if the reference, measured afterwards, needs at
    /// most half of that deadline.
    pub(super) fn rejected(&mut self, place: usize, mutants: &[u32]) -> Result<Vec<u32>, String> {
        let mut rejected = Vec::new();
        for round in mutants.chunks(IN_ONE_ROUND * self.jobs) {
            let mut open = round.to_vec();
            while !open.is_empty() {
                let deadline = (self.times[place] * TIMES_THE_REFERENCE).max(LEAST);
                let results = (self.run)(place, &open, deadline)?;
                let mut late = Vec::new();
                for (mutant, ran) in open.into_iter().zip(results) {
                    match ran.status {
                        Status::Passed => {}
                        Status::TimedOut => late.push(mutant),
                        _ => rejected.push(mutant),
                    }
                }
                if !late.is_empty() {
                    self.measure(place)?;
                    if self.times[place] * 2 <= deadline {
                        rejected.append(&mut late);
                    }
                }
                // Their deadline more than doubles each time, and the reference has a limit.
                open = late;
            }
        }
        Ok(rejected)
    }

    /// With as many runs at once as the mutants have.
    fn measure(&mut self, place: usize) -> Result<(), String> {
        let results = (self.run)(place, &vec![REFERENCE; self.jobs], REFERENCE_DEADLINE)?;
        if let Some(ran) = results.iter().find(|ran| ran.status != Status::Passed) {
            return Err(format!("the reference fails {}", ran.failure));
        }
        self.times[place] = results.iter().map(|ran| ran.took).max().unwrap_or_default();
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::time::Duration;

    use verdict::score::Status;

    use super::{Ran, TimedTests};

    const PASSES: u32 = 1;
    const FAILS: u32 = 2;
    const HANGS: u32 = 3;

    #[test]
    fn a_machine_that_becomes_busy_rejects_no_mutant_but_one_that_hangs() {
        let seconds = Cell::new(1);
        let run = |_, mutants: &[u32], deadline| {
            let took = Duration::from_secs(seconds.get());
            let ran = |&mutant: &u32| Ran {
                status: match mutant {
                    _ if took > deadline => Status::TimedOut,
                    HANGS => Status::TimedOut,
                    FAILS => Status::Failed,
                    _ => Status::Passed,
                },
                took,
                failure: String::new(),
            };
            Ok(mutants.iter().map(ran).collect())
        };
        let mut tests = TimedTests::new(1, 2, run).unwrap();
        assert_eq!(
            tests.rejected(0, &[PASSES, FAILS, HANGS]),
            Ok(vec![FAILS, HANGS])
        );

        seconds.set(10);
        assert_eq!(
            tests.rejected(0, &[PASSES, FAILS, HANGS]),
            Ok(vec![FAILS, HANGS])
        );
    }
}
