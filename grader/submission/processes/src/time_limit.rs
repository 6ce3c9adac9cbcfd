//! A time limit that does not count the time in which a process waits for a processor. The grader
//! and the commands of a workspace both run tests under it.
//!
//! The limit counts the time in which all threads of the process sleep, plus the processor time
//! that they use, but never more than has really passed. A deadlock whose threads sleep therefore
//! ends on time on any machine, and a process gains nothing by keeping the processors busy with
//! threads of its own.
//!
//! A thread that yields in a loop also seems to wait, because Linux gives its turns to any other
//! busy thread. So before we call the machine too busy, we measure how much a thread of ours gets.

mod stopwatch;
mod usage;

use std::path::Path;
use std::time::Duration;

pub(crate) use stopwatch::Stopwatch;
use usage::Usage;

/// How often a running process is inspected.
pub const INTERVAL: Duration = Duration::from_millis(50);
/// An inspection that comes later than this was itself waiting for a processor.
const MAX_INTERVAL: Duration = Duration::from_millis(200);
/// A machine that slows a process down by more than this factor is too busy to judge it.
const MAX_SLOWDOWN: u32 = 16;
/// The same for a system that does not say how long a process has waited, and on which the limit
/// therefore cannot be extended.
const MAX_UNMEASURED_SLOWDOWN: f64 = 4.0;
/// How often the machine's load is measured while a process hardly runs.
const LOAD_INTERVAL: Duration = Duration::from_secs(5);
/// A measurement of the load may be too low by this factor.
const LOAD_MARGIN: u32 = 2;
/// The bounds on how long one run may wait for a processor.
const MIN_EXTENSION: Duration = Duration::from_secs(60);
const MAX_EXTENSION: Duration = Duration::from_secs(600);
/// A shorter wait cannot explain a failure, because tests allow at least a second for an effect.
const MIN_STARVATION: Duration = Duration::from_millis(500);
/// A failure is doubted if the process was slowed down by more than this factor.
const MIN_SLOWDOWN: u32 = 2;
/// The same for a mutant. `verify` runs three tests on each processor and expects most to fail, so
/// with the usual factor it would repeat nearly all of them.
const MIN_SLOWDOWN_OF_MUTANT: u32 = 10;
/// A test that fails again and again can be excused only by a wait this long. Tests allow a
/// computation several seconds, and their shorter deadlines only wait for a thread to wake up.
const MIN_LONG_STARVATION: Duration = Duration::from_secs(3);
/// After a starved run has failed, the test is repeated until it reaches one of these counts. A
/// single pass is not enough, because code with a race may pass by luck.
const PASSES_TO_ACQUIT: u32 = 2;
const MAX_STARVED_FAILURES: u32 = 3;

/// The machine was so busy that a failure says nothing about the code.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "the machine is too busy to judge the code, which spent most of its time waiting for a \
     processor; try again when it is less busy"
)]
pub struct TooBusy;

/// Returns whether the system reveals that the busy process with this `id` wants a processor.
pub fn reports_waiting(id: u32) -> bool {
    // gVisor lacks this file, and counts a wait on its host as processor time.
    Path::new("/proc/self/schedstat").exists() && Usage::of(id).is_some_and(|it| it.is_runnable)
}

/// How one run of a process ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    /// The process succeeded.
    Passed,
    /// The process failed, perhaps because a deadline inside the test had passed.
    Failed,
    /// Like `Failed`, but for code that is meant to fail, such as a mutant.
    FailedAsExpected,
    /// The result does not depend on the clock, so another run would not change it.
    Final,
}

/// Calls `attempt`, which runs a process under the given timer, and repeats it if the process
/// failed while it was starved. The inner result is the one that counts.
///
/// The outer error is that of `attempt`.
pub fn run<T, E>(
    limit: Duration,
    mut attempt: impl FnMut(&mut Timer) -> Result<(T, End), E>,
) -> Result<Result<T, TooBusy>, E> {
    let mut passes = 0;
    let mut failures = 0;
    let mut may_be_the_load = true;
    let mut highest_load: f64 = 1.0;
    loop {
        let mut timer = Timer::start(limit);
        let (result, end) = attempt(&mut timer)?;
        if timer.has_expired {
            return Ok(timer.check_timeout().map(|()| result));
        }

        match end {
            End::Passed => {
                passes += 1;
                if failures == 0 || passes == PASSES_TO_ACQUIT {
                    return Ok(Ok(result));
                }
            }
            End::Failed | End::FailedAsExpected if timer.may_explain(end) => {
                failures += 1;
                may_be_the_load &= timer.hardly_runs(MAX_SLOWDOWN);
                if may_be_the_load || passes > 0 {
                    highest_load = highest_load.max(timer.load());
                }
                if failures == MAX_STARVED_FAILURES {
                    let exceeds = |slowdown: u32| highest_load > f64::from(slowdown);
                    let is_unclear = (may_be_the_load && exceeds(MAX_SLOWDOWN / LOAD_MARGIN))
                        || (passes > 0 && exceeds(MIN_SLOWDOWN));
                    return Ok(if is_unclear { Err(TooBusy) } else { Ok(result) });
                }
            }
            End::Failed | End::FailedAsExpected | End::Final => return Ok(Ok(result)),
        }
    }
}

/// Measures one run of a process against its limit.
pub struct Timer {
    limit: Duration,
    stopwatch: Stopwatch,
    elapsed: Duration,
    /// An estimate of how long all threads have slept.
    asleep: Duration,
    /// The processor time of all threads, or `None` if the system does not report it.
    processor_time: Option<Duration>,
    has_expired: bool,
    /// The share of a processor that a busy thread got, each time that the load was measured.
    shares: Vec<f64>,
    next_measurement: Duration,
}

impl Timer {
    fn start(limit: Duration) -> Self {
        Self {
            limit,
            stopwatch: Stopwatch::start(),
            elapsed: Duration::ZERO,
            asleep: Duration::ZERO,
            processor_time: None,
            has_expired: false,
            shares: Vec::new(),
            next_measurement: Duration::ZERO,
        }
    }

    /// Inspects the process with this `id`, and returns the time until the next inspection. Zero
    /// means that the process must be killed.
    pub fn inspect(&mut self, id: Option<u32>) -> Duration {
        let elapsed = self.stopwatch.read();
        self.record(elapsed, id.and_then(Usage::of));
        if self.has_expired {
            return Duration::ZERO;
        }
        if elapsed >= self.next_measurement && self.hardly_runs(MAX_SLOWDOWN / LOAD_MARGIN) {
            self.shares.push(usage::current_slowdown().recip());
            self.next_measurement = elapsed + LOAD_INTERVAL;
        }
        INTERVAL
    }

    fn record(&mut self, elapsed: Duration, usage: Option<Usage>) {
        let interval = elapsed - self.elapsed;
        self.elapsed = elapsed;
        match usage {
            Some(usage) => {
                self.processor_time = Some(usage.processor_time);
                if !usage.is_runnable {
                    self.asleep += interval.min(MAX_INTERVAL);
                }
            }
            None => self.asleep += interval,
        }

        let extension = self.limit.saturating_mul(MAX_SLOWDOWN - 1);
        let extension = extension.clamp(MIN_EXTENSION, MAX_EXTENSION);
        self.has_expired =
            self.counted() >= self.limit || self.elapsed >= self.limit.saturating_add(extension);
    }

    /// Returns how long the process has waited for a processor.
    pub fn waited(&self) -> Duration {
        self.elapsed - self.counted()
    }

    /// Whether the process has waited so long that this may be why it failed.
    fn may_explain(&self, failure: End) -> bool {
        let slowdown = match failure {
            End::FailedAsExpected => MIN_SLOWDOWN_OF_MUTANT,
            _ => MIN_SLOWDOWN,
        };
        self.waited() > MIN_STARVATION && self.elapsed > self.counted() * slowdown
    }

    /// Whether the process has waited for seconds, and was slowed down by more than this `factor`.
    fn hardly_runs(&self, factor: u32) -> bool {
        self.waited() > MIN_LONG_STARVATION && self.elapsed > self.counted() * factor
    }

    /// Returns the factor by which other programs slowed a busy thread down during this run. If
    /// that was not measured, it measures the factor now.
    fn load(&self) -> f64 {
        if self.shares.is_empty() {
            return usage::current_slowdown();
        }
        self.shares.len() as f64 / self.shares.iter().sum::<f64>()
    }

    fn counted(&self) -> Duration {
        let own = self.asleep + self.processor_time.unwrap_or_default();
        own.min(self.elapsed)
    }

    /// Starts again from zero if this program was suspended, and returns whether it was.
    pub(crate) fn restart_if_suspended(&mut self) -> bool {
        self.stopwatch.read();
        let was_suspended = self.stopwatch.was_suspended;
        if was_suspended {
            *self = Self::start(self.limit);
        }
        was_suspended
    }

    /// Fails if the process was killed before it had had its full time.
    fn check_timeout(&self) -> Result<(), TooBusy> {
        let had_its_time = match self.processor_time {
            Some(_) if self.counted() >= self.limit => true,
            // A process that yields has had its time if it could have used that much.
            Some(_) => self.elapsed.div_f64(self.load()) >= self.limit * LOAD_MARGIN,
            None => self.load() <= MAX_UNMEASURED_SLOWDOWN,
        };
        if had_its_time { Ok(()) } else { Err(TooBusy) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: Duration = Duration::from_secs(10);

    /// Simulates up to `seconds` of a process that gets this many `percent` of a processor.
    fn simulate(timer: &mut Timer, seconds: u64, is_runnable: bool, percent: u32) {
        timer.shares.push(f64::from(percent) / 100.0);
        while !timer.has_expired && timer.elapsed.as_secs() < seconds {
            let elapsed = timer.elapsed + INTERVAL;
            let usage = Usage {
                is_runnable,
                processor_time: elapsed * percent / 100,
            };
            timer.record(elapsed, Some(usage));
        }
    }

    #[test]
    fn only_waiting_for_other_programs_extends_the_limit() {
        for (hang, is_runnable, percent, expected) in [
            ("a deadlock", false, 0, Ok(10)),
            ("a loop", true, 100, Ok(10)),
            ("loops on eight processors", true, 800, Ok(10)),
            ("a loop on a fifth of a processor", true, 20, Ok(50)),
            ("a loop that hardly runs", true, 5, Err(TooBusy)),
        ] {
            let seconds = run(LIMIT, |timer| {
                simulate(timer, 1_000, is_runnable, percent);
                Ok::<_, ()>((timer.elapsed.as_secs(), End::Failed))
            });
            assert_eq!(seconds, Ok(expected), "{hang}");
        }
    }

    #[test]
    fn a_process_that_yields_its_turns_is_judged_unless_the_machine_is_really_busy() {
        // It either hangs until it is killed, or gives up after five seconds.
        for seconds in [1_000, 5] {
            for (load, expected) in [(2.0, Ok(())), (20.0, Err(TooBusy))] {
                let actual = run(LIMIT, |timer| {
                    simulate(timer, seconds, true, 1);
                    timer.shares = vec![1.0 / load];
                    Ok::<_, ()>(((), End::Failed))
                });
                assert_eq!(actual, Ok(expected), "{seconds} s under a load of {load}");
            }
        }
    }

    #[test]
    fn only_a_starved_failure_is_repeated() {
        use End::{Failed, FailedAsExpected, Final, Passed};
        let cases: [(&[End], u64, u32, _); 10] = [
            (&[FailedAsExpected], 5, 20, Ok(FailedAsExpected)),
            (&[FailedAsExpected, Passed, Passed], 5, 5, Ok(Passed)),
            (&[Failed], 5, 60, Ok(Failed)),
            (&[Final], 5, 1, Ok(Final)),
            (&[Passed], 5, 1, Ok(Passed)),
            (&[Failed, Passed, Passed], 1, 20, Ok(Passed)),
            (&[Failed, Failed, Failed], 5, 20, Ok(Failed)),
            (&[Failed, Failed, Failed], 1, 1, Ok(Failed)),
            (&[Failed, Failed, Failed], 5, 1, Err(TooBusy)),
            (&[Failed, Passed, Failed, Failed], 1, 20, Err(TooBusy)),
        ];
        for (ends, seconds, percent, expected) in cases {
            let mut left = ends.iter();
            let actual = run(LIMIT, |timer| {
                simulate(timer, seconds, true, percent);
                left.next().map(|end| (*end, *end)).ok_or("too many runs")
            });
            assert_eq!(actual, Ok(expected), "{ends:?}, {seconds} s at {percent}%");
            assert_eq!(left.len(), 0, "too few runs of {ends:?} at {percent}%");
        }
    }
}
