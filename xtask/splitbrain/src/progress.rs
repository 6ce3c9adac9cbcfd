//! Shows the progress of a class run, with an estimate of the remaining time.

use std::io::Write;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use classroom::{Progress, time};

/// How often progress is printed when stderr is not a terminal.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// The estimate ignores this many submissions at the start, which wait for dependencies to build.
const WARM_UP: usize = 4;

/// Moves the cursor to the start of the line, and erases the line.
const CLEAR_LINE: &str = "\r\x1b[2K";

/// A progress line, which is overwritten in place on a terminal.
pub struct Line {
    /// What is done with each submission, such as "graded".
    verb: &'static str,
    on_terminal: bool,
    state: Mutex<State>,
}

struct State {
    /// When a line was last written to a log.
    written: Instant,
    /// When the [`WARM_UP`] submissions were finished.
    warmed_up: Option<Instant>,
}

impl Line {
    pub fn new(verb: &'static str) -> Self {
        Self {
            verb,
            on_terminal: commands::output::stderr_columns().is_some(),
            state: Mutex::new(State {
                written: Instant::now(),
                warmed_up: None,
            }),
        }
    }

    pub fn show(&self, progress: Progress) {
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        if progress.done >= WARM_UP {
            state.warmed_up.get_or_insert_with(Instant::now);
        }
        let time_left = state
            .warmed_up
            .and_then(|warmed_up| time_left(progress, warmed_up.elapsed()));
        let time_left = time_left.map_or(String::new(), |time_left| {
            format!(", about {} left", time(time_left))
        });
        let text = format!(
            "{} {} of {}{time_left}",
            self.verb,
            progress.done,
            classroom::count(progress.of, "submission")
        );

        // Ignore write errors, which are no reason to stop grading.
        let mut out = std::io::stderr().lock();
        if self.on_terminal {
            let end = if progress.done == progress.of {
                CLEAR_LINE
            } else {
                ""
            };
            let _ = write!(out, "{CLEAR_LINE}{text}{end}").and_then(|()| out.flush());
        } else if state.written.elapsed() >= LOG_INTERVAL {
            let _ = writeln!(out, "{text}");
            state.written = Instant::now();
        }
    }
}

/// Estimates the remaining time from the time that has `passed` since the warm-up.
fn time_left(progress: Progress, passed: Duration) -> Option<Duration> {
    let measured = progress.done.checked_sub(WARM_UP)?;
    let remaining = progress.of - progress.done;
    if progress.ran == 0 || measured == 0 || remaining == 0 {
        return None;
    }
    Some(passed.mul_f64(remaining as f64 / measured as f64))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::{WARM_UP, time_left};
    use classroom::Progress;

    #[test]
    fn the_estimate_extrapolates_from_the_pace_after_the_warm_up() {
        let progress = |done, ran| Progress { done, of: 200, ran };
        let minute = Duration::from_secs(60);
        assert_eq!(
            time_left(progress(WARM_UP + 49, 50), minute),
            Some(3 * minute)
        );
        assert_eq!(time_left(progress(WARM_UP, 4), minute), None);
        assert_eq!(time_left(progress(200, 200), minute), None);
        assert_eq!(time_left(progress(50, 0), minute), None);
    }
}
