//! Measures time without the periods in which the program was suspended, as by Ctrl-Z.

use std::time::{Duration, Instant};

/// A longer gap between two readings means that the program was suspended, and counts as this long.
const MAX_GAP: Duration = Duration::from_secs(1);

/// A stopwatch that has to be read several times a second.
pub(crate) struct Stopwatch {
    last_reading: Instant,
    elapsed: Duration,
    pub(super) was_suspended: bool,
}

impl Stopwatch {
    pub(crate) fn start() -> Self {
        Self {
            last_reading: Instant::now(),
            elapsed: Duration::ZERO,
            was_suspended: false,
        }
    }

    pub(crate) fn read(&mut self) -> Duration {
        self.read_at(Instant::now())
    }

    fn read_at(&mut self, now: Instant) -> Duration {
        let gap = now - self.last_reading;
        self.last_reading = now;
        self.was_suspended |= gap > MAX_GAP;
        self.elapsed += gap.min(MAX_GAP);
        self.elapsed
    }
}

#[cfg(test)]
mod tests {
    use super::{Duration, Stopwatch};

    #[test]
    fn a_pause_of_a_minute_counts_as_a_second() {
        let mut stopwatch = Stopwatch::start();
        let start = stopwatch.last_reading;
        for (now, expected) in [(50, 50), (60_050, 1_050), (60_100, 1_100)] {
            let elapsed = stopwatch.read_at(start + Duration::from_millis(now));
            assert_eq!(elapsed, Duration::from_millis(expected));
            assert_eq!(stopwatch.was_suspended, now != expected);
        }
    }
}
