//! Finds out how much of the processors a process gets.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

/// The unit of the times in `/proc`.
const CLOCK_TICK: Duration = Duration::from_millis(10);

/// What Linux reports about a process at one moment.
///
/// Linux also adds up how long each thread has waited. But those sums include waits for the
/// process's own threads, and disappear when a thread exits.
pub(super) struct Usage {
    /// Whether a thread is running or ready to run, even if a quota holds it back.
    pub(super) is_runnable: bool,
    /// The processor time of all threads, including those that have exited.
    pub(super) processor_time: Duration,
}

impl Usage {
    /// Returns the usage of the process with this `id`, or `None` on a system without `/proc`.
    pub(super) fn of(id: u32) -> Option<Self> {
        if !cfg!(target_os = "linux") {
            return None;
        }
        let folder = Path::new("/proc").join(id.to_string());
        // The times are those of the whole process, but the state is that of its first thread.
        let mut usage = Self::read(&folder)?;
        if !usage.is_runnable {
            let threads = fs::read_dir(folder.join("task")).ok()?.flatten();
            usage.is_runnable = threads
                .filter_map(|thread| Self::read(&thread.path()))
                .any(|thread| thread.is_runnable);
        }
        Some(usage)
    }

    fn read(folder: &Path) -> Option<Self> {
        let stat = fs::read(folder.join("stat")).ok()?;
        // The fields follow a name in parentheses, which may contain any bytes.
        let stat = String::from_utf8_lossy(&stat);
        let mut fields = stat.rsplit_once(')')?.1.split_whitespace();
        let state = fields.next()?;
        let user_ticks: u32 = fields.nth(10)?.parse().ok()?;
        let system_ticks: u32 = fields.next()?.parse().ok()?;
        Some(Self {
            is_runnable: state == "R",
            processor_time: CLOCK_TICK * (user_ticks + system_ticks),
        })
    }
}

/// Returns the factor by which other programs slow a busy thread down right now. This works on any
/// system: the thread reads the clock in a loop, and has no processor wherever the clock jumps.
pub(super) fn current_slowdown() -> f64 {
    const DURATION: Duration = Duration::from_millis(300);
    const MIN_JUMP: Duration = Duration::from_millis(1);
    let start = Instant::now();
    let mut elapsed = Duration::ZERO;
    let mut running = Duration::ZERO;
    while elapsed < DURATION {
        let step = start.elapsed() - elapsed;
        elapsed += step;
        if step < MIN_JUMP {
            running += step;
        }
    }
    elapsed.div_duration_f64(running)
}
