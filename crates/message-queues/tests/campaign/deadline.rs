//! A time limit for loops that wait for an effect.

use std::time::{Duration, Instant};

/// How long any effect may take. A Kafka member that could not leave its group keeps its partitions
/// for 30 s.
pub const PATIENCE: Duration = Duration::from_secs(60);

/// Expires after [`PATIENCE`] on the system's clock, since the faults advance tokio's.
pub struct Deadline {
    expected: &'static str,
    began: Instant,
    rounds: u32,
}

impl Deadline {
    pub fn new(expected: &'static str) -> Self {
        Self {
            expected,
            began: Instant::now(),
            rounds: 0,
        }
    }

    /// Returns the number of the next round, or an error if the time is up.
    pub fn next_round(&mut self) -> Result<u32, String> {
        if self.began.elapsed() > PATIENCE {
            return Err(format!(
                "gave up after {PATIENCE:?}, expected {}",
                self.expected
            ));
        }
        self.rounds += 1;
        Ok(self.rounds)
    }
}
