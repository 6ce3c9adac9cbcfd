//! Runs sandboxed processes under [`processes::time_limit`], so that waiting for a processor never
//! counts against a submission.

use std::cell::Cell;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use processes::time_limit::{self, End, INTERVAL, Timer};
use sandbox::{Ask, Command, Observation, Output, Profile, Runner, SandboxError};

thread_local! {
    /// How much time the processes of this thread have lost to a busy machine.
    static LOST: Cell<Duration> = const { Cell::new(Duration::ZERO) };
}

/// Runs a test until its result can be trusted. `classify` says how a run ended. The `elapsed` time
/// of the result leaves out the waits for a processor.
///
/// If the sandbox fails, the test is retried once in a new one from `open`, because the machine may
/// have killed the sandbox to free memory.
///
/// Fails if the sandbox fails again, or the machine is too busy or its limits too low to judge the
/// test.
pub fn run_test(
    runner: &mut Option<Runner>,
    open: impl Fn() -> Result<Runner, SandboxError>,
    ask: &Ask,
    arguments: &[&str],
    classify: impl Fn(&Observation) -> End,
) -> Result<Observation, SandboxError> {
    let first = Ask {
        deadline: ask.deadline.min(INTERVAL),
        ..*ask
    };
    let run_in = |runner: &mut Runner| {
        let attempt = |timer: &mut Timer| {
            let mut seen = runner.run_extended(&first, arguments, &mut |id| timer.inspect(id))?;
            seen.elapsed = seen.elapsed.saturating_sub(timer.waited());
            let end = classify(&seen);
            Ok::<_, SandboxError>((seen, end))
        };
        time_limit::run(ask.deadline, attempt)
    };

    let began = Instant::now();
    let runner = match runner {
        Some(runner) => runner,
        None => runner.insert(open()?),
    };
    let result = run_in(runner).or_else(|_| {
        *runner = open()?;
        run_in(runner)
    });
    let observation = result?.map_err(SandboxError::busy)?;
    record_loss(began, observation.elapsed);
    Ok(observation)
}

/// Runs a command within `limit`. The command has been waiting for its turn since `queued`.
pub(crate) fn run_command(
    command: &Command,
    profile: Profile,
    limit: Duration,
    queued: Instant,
) -> Result<Output, SandboxError> {
    let command = command.clone().deadline(INTERVAL);
    let attempt = |timer: &mut Timer| {
        let output = command.run_extended(profile, &mut |id| timer.inspect(id))?;
        record_loss(queued, output.elapsed.saturating_sub(timer.waited()));
        Ok::<_, SandboxError>((output, End::Final))
    };
    time_limit::run(limit, attempt)?.map_err(SandboxError::busy)
}

/// Records as lost all time since `began` but the part that `counts`.
fn record_loss(began: Instant, counts: Duration) {
    LOST.set(LOST.get() + began.elapsed().saturating_sub(counts));
}

/// A time limit for many processes together. It grows by the time that they lose to a busy machine.
pub struct Budget {
    end: Mutex<Instant>,
    /// How many threads are inside [`spend`](Self::spend).
    spenders: AtomicU32,
}

impl Budget {
    /// Creates a budget that runs out at `end` on an idle machine.
    pub fn until(end: Instant) -> Self {
        Self {
            end: Mutex::new(end),
            spenders: AtomicU32::new(0),
        }
    }

    /// Returns the time that is left.
    pub fn left(&self) -> Duration {
        let end = self.end.lock().unwrap_or_else(PoisonError::into_inner);
        end.saturating_duration_since(Instant::now())
    }

    /// Calls `work`, and gives back the time that it loses in the processes of this thread.
    pub fn spend<T>(&self, work: impl FnOnce() -> T) -> T {
        let lost_before = LOST.get();
        self.spenders.fetch_add(1, Ordering::Relaxed);
        let result = work();
        // Threads that wait side by side lose the same seconds.
        let spenders = self.spenders.fetch_sub(1, Ordering::Relaxed);
        self.extend((LOST.get() - lost_before) / spenders);
        result
    }

    pub(crate) fn extend(&self, time: Duration) {
        *self.end.lock().unwrap_or_else(PoisonError::into_inner) += time;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_budget_gets_back_only_the_time_that_was_lost_within_it() {
        let hours = |count: u64| Duration::from_secs(count * 3_600);
        let budget = Budget::until(Instant::now() + hours(1));
        LOST.set(hours(5));
        budget.spend(|| LOST.set(LOST.get() + hours(2)));
        assert!((hours(2)..=hours(3)).contains(&budget.left()));
    }
}
