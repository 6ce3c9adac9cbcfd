//! How far a class is, and how long it will still take, on one line that is overwritten.

use std::io::Write;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use classroom::{Progress, time};

/// Off a terminal, such as in a log, a line comes this often.
const EVERY: Duration = Duration::from_secs(60);

/// So many hand-ins say how long the others take: before the first one, dependencies are built.
const FIRST: usize = 4;

/// The line.
pub struct Line {
    on_terminal: bool,
    state: Mutex<State>,
}

struct State {
    /// When a line was last written to a log.
    written: Instant,
    /// When the first hand-ins were done.
    first: Option<Instant>,
}

impl Line {
    pub fn new() -> Self {
        Self {
            on_terminal: commands::output::stderr_columns().is_some(),
            state: Mutex::new(State {
                written: Instant::now(),
                first: None,
            }),
        }
    }

    /// Shows how far the class is.
    pub fn show(&self, at: Progress) {
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        if at.done >= FIRST {
            state.first.get_or_insert_with(Instant::now);
        }
        let left = state.first.and_then(|first| left(at, first.elapsed()));
        let left = left.map_or(String::new(), |left| format!(", about {} left", time(left)));
        let text = format!("graded {} of {} submissions{left}", at.done, at.of);
        // Progress that cannot be shown is no reason to stop grading.
        let mut out = std::io::stderr().lock();
        if self.on_terminal {
            let end = if at.done == at.of { "\r\x1b[2K" } else { "" };
            let _ = write!(out, "\r\x1b[2K{text}{end}").and_then(|()| out.flush());
        } else if state.written.elapsed() >= EVERY {
            let _ = writeln!(out, "{text}");
            state.written = Instant::now();
        }
    }
}

/// The time that is left, if those to come are like those since the first, which took `passed`.
fn left(at: Progress, passed: Duration) -> Option<Duration> {
    let (since, to_come) = (at.done.checked_sub(FIRST)?, at.of - at.done);
    (at.ran > 0 && since > 0 && to_come > 0).then(|| passed.mul_f64(to_come as f64 / since as f64))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::{FIRST, left};
    use classroom::Progress;

    #[test]
    fn what_is_left_takes_as_long_as_what_was() {
        let at = |done, ran| Progress { done, of: 200, ran };
        let minute = Duration::from_secs(60);
        assert_eq!(left(at(FIRST + 49, 50), minute), Some(3 * minute));
        assert_eq!(left(at(FIRST, 4), minute), None);
        assert_eq!(left(at(200, 200), minute), None);
        assert_eq!(left(at(50, 0), minute), None);
    }
}
