//! Measures the time in which the tests were able to run.

use std::fs;
use std::time::{Duration, Instant};

/// How often a [`Stopwatch`] must be read.
pub(crate) const TICK: Duration = Duration::from_millis(200);
/// After a longer gap between two readings, we assume that Ctrl-Z or a breakpoint came in between.
const MAX_GAP: Duration = Duration::from_secs(2);
/// Time counts in full if the threads get at least this share of the processor time that they want.
const FAIR_SHARE: f64 = 0.15;

pub(crate) struct Stopwatch {
    last_reading: Instant,
    last_usage: Usage,
}

impl Stopwatch {
    pub(crate) fn start() -> Self {
        Self {
            last_reading: Instant::now(),
            last_usage: Usage::read(),
        }
    }

    /// Returns the time since the last reading, which passes more slowly on an overloaded machine.
    /// Returns `None` if the process was suspended meanwhile, or has a debugger.
    pub(crate) fn lap(&mut self) -> Option<Duration> {
        let before = std::mem::replace(self, Self::start());
        let gap = self.last_reading - before.last_reading;
        if gap > MAX_GAP || has_debugger() {
            return None;
        }

        let running = (self.last_usage.running - before.last_usage.running).max(0.0);
        let queued = (self.last_usage.queued - before.last_usage.queued).max(0.0);
        let lost = (queued - running * (1.0 / FAIR_SHARE - 1.0)).max(0.0);
        // Threads that mostly sleep lose no more than the time that they spend in the queue.
        let share = 1.0 - lost / (running + queued).max(gap.as_secs_f64()).max(f64::EPSILON);
        Some(gap.mul_f64(share))
    }
}

/// The seconds that the threads have spent on a processor, and in the queue for one. Only Linux
/// provides them.
#[derive(Default)]
struct Usage {
    running: f64,
    queued: f64,
}

impl Usage {
    fn read() -> Self {
        let mut usage = Self::default();
        let threads = fs::read_dir("/proc/self/task").into_iter().flatten();
        for thread in threads.flatten() {
            let text = fs::read_to_string(thread.path().join("schedstat")).unwrap_or_default();
            let mut nanoseconds = text.split(' ').flat_map(str::parse::<f64>);
            usage.running += nanoseconds.next().unwrap_or(0.0) / 1e9;
            usage.queued += nanoseconds.next().unwrap_or(0.0) / 1e9;
        }
        usage
    }
}

/// Detects a debugger on Linux, where it may stop one thread and let the others run.
fn has_debugger() -> bool {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mut tracers = status
        .lines()
        .filter_map(|it| it.strip_prefix("TracerPid:"));
    tracers.any(|pid| pid.trim() != "0")
}
