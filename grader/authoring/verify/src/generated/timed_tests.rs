//! Runs tests on many mutants, with deadlines that follow the speed of the machine.
//!
//! Many generated mutants hang, so the deadlines are short. A machine that becomes busy must not
//! look like such a mutant.

use std::time::Duration;

use verdict::score::{Status, TestResult};

/// The number that selects no mutant.
const REFERENCE: u32 = 0;
/// A test may take this many times longer on a mutant than on the reference.
const MAX_SLOWDOWN: u32 = 4;
const MIN_DEADLINE: Duration = Duration::from_secs(1);
/// How long a test may take on the reference.
const REFERENCE_DEADLINE: Duration = Duration::from_secs(300);
/// How many mutants each job tries before the timeouts among them are checked.
const MUTANTS_PER_JOB: usize = 8;

/// The result of one test on one mutant.
pub(super) struct TimedResult {
    status: Status,
    took: Duration,
    /// The test's name and its message.
    failure: String,
}

impl From<TestResult> for TimedResult {
    fn from(result: TestResult) -> Self {
        Self {
            status: result.status,
            took: Duration::from_millis(result.elapsed_ms),
            failure: format!("`{}`: {}", result.name, result.message.unwrap_or_default()),
        }
    }
}

/// The tests of a binary, identified by index. `run` runs one on several mutants with a deadline.
pub(super) struct TimedTests<R> {
    run: R,
    jobs: usize,
    /// How long each test took on the reference, when that was last measured.
    times: Vec<Duration>,
}

impl<R: Fn(usize, &[u32], Duration) -> Result<Vec<TimedResult>, String>> TimedTests<R> {
    /// Measures the tests on the reference, which must pass them all.
    pub(super) fn new(tests: usize, jobs: usize, run: R) -> Result<Self, String> {
        let mut timed = Self {
            run,
            jobs: jobs.max(1),
            times: vec![Duration::ZERO; tests],
        };
        (0..tests).try_for_each(|test| timed.measure(test))?;
        Ok(timed)
    }

    /// Returns how long each test takes on the reference.
    pub(super) fn times(&self) -> &[Duration] {
        &self.times
    }

    /// Returns the mutants on which the test fails. A timeout counts only if the reference,
    /// measured again afterwards, needs at most half of that deadline.
    pub(super) fn rejected(&mut self, test: usize, mutants: &[u32]) -> Result<Vec<u32>, String> {
        let mut rejected = Vec::new();
        for round in mutants.chunks(MUTANTS_PER_JOB * self.jobs) {
            let mut pending = round.to_vec();
            while !pending.is_empty() {
                let deadline = (self.times[test] * MAX_SLOWDOWN).max(MIN_DEADLINE);
                let results = (self.run)(test, &pending, deadline)?;
                let mut late = Vec::new();
                for (mutant, result) in pending.into_iter().zip(results) {
                    match result.status {
                        Status::Passed => {}
                        Status::TimedOut => late.push(mutant),
                        _ => rejected.push(mutant),
                    }
                }
                if !late.is_empty() {
                    self.measure(test)?;
                    if self.times[test] * 2 <= deadline {
                        rejected.append(&mut late);
                    }
                }
                // Retry the timeouts. The loop ends, because the deadline more than doubles each
                // time and the reference has a fixed limit.
                pending = late;
            }
        }
        Ok(rejected)
    }

    /// Times a test on the reference, under the same parallel load as on the mutants.
    fn measure(&mut self, test: usize) -> Result<(), String> {
        let results = (self.run)(test, &vec![REFERENCE; self.jobs], REFERENCE_DEADLINE)?;
        if let Some(result) = results
            .iter()
            .find(|result| result.status != Status::Passed)
        {
            return Err(format!("the reference fails {}", result.failure));
        }
        self.times[test] = results
            .iter()
            .map(|result| result.took)
            .max()
            .unwrap_or_default();
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::time::Duration;

    use verdict::score::Status;

    use super::{TimedResult, TimedTests};

    const PASSES: u32 = 1;
    const FAILS: u32 = 2;
    const HANGS: u32 = 3;

    #[test]
    fn a_machine_that_becomes_busy_rejects_no_mutant_but_one_that_hangs() {
        let seconds = Cell::new(1);
        let run = |_, mutants: &[u32], deadline| {
            let took = Duration::from_secs(seconds.get());
            let result = |&mutant: &u32| TimedResult {
                status: match mutant {
                    _ if took > deadline => Status::TimedOut,
                    HANGS => Status::TimedOut,
                    FAILS => Status::Failed,
                    _ => Status::Passed,
                },
                took,
                failure: String::new(),
            };
            Ok(mutants.iter().map(result).collect())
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
