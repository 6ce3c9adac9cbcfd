// Included once for the submission and once for the reference. `api` names the crate under test.

use std::borrow::Cow;
use std::time::{Duration, Instant};

use testbed::{Side, View};

use super::Call;
use api::PhiAccrualDetector;

const FINITE_AND_RISING: &str =
    "φ must always be a finite number, and must never decrease while no heartbeat arrives. (1.3)";

/// A detector, with its settings and the heartbeats that it has recorded.
pub struct Detector {
    detector: PhiAccrualDetector,
    threshold: f64,
    max_samples: usize,
    heartbeats: Vec<Instant>,
    /// Whether to imitate a solution that uses the sample deviation, dividing by n - 1.
    uses_sample_deviation: bool,
}

impl Detector {
    /// A detector after its first heartbeat.
    pub fn new(start: Instant, uses_sample_deviation: bool) -> Self {
        let mut new = Self {
            detector: PhiAccrualDetector::new(8.0, 10),
            threshold: 8.0,
            max_samples: 10,
            heartbeats: vec![start],
            uses_sample_deviation,
        };
        new.detector.heartbeat_at(start);
        new
    }

    fn last(&self) -> Instant {
        self.heartbeats[self.heartbeats.len() - 1]
    }

    /// Builds a detector with the same history and another threshold.
    fn with_threshold(&self, threshold: f64) -> PhiAccrualDetector {
        let intervals = self.heartbeats.windows(2).rev().take(self.max_samples);
        let intervals: Vec<f64> = intervals
            .map(|pair| (pair[1] - pair[0]).as_secs_f64())
            .collect();
        // From 200 intervals on, the two deviations are the same to two digits.
        if !self.uses_sample_deviation || !(2..200).contains(&intervals.len()) {
            let mut detector = PhiAccrualDetector::new(threshold, self.max_samples);
            for &at in &self.heartbeats {
                detector.heartbeat_at(at);
            }
            return detector;
        }

        let count = intervals.len() as f64;
        let mean = intervals.iter().sum::<f64>() / count;
        let squares = intervals.iter().map(|interval| (interval - mean).powi(2));
        let deviation = (squares.sum::<f64>() / (count - 1.0)).sqrt();
        detector_with(threshold, mean, deviation)
    }

    fn current(&self) -> Cow<'_, PhiAccrualDetector> {
        if self.uses_sample_deviation {
            Cow::Owned(self.with_threshold(self.threshold))
        } else {
            Cow::Borrowed(&self.detector)
        }
    }

    fn phi(&self, silence_ms: u64) -> f64 {
        let last = self.last();
        self.current()
            .phi(last + Duration::from_millis(silence_ms), last)
    }

    fn show_phi(&self, silence_ms: u64, unrecorded_ms: u64, view: &mut View) {
        let last = self.last() + Duration::from_millis(unrecorded_ms);
        let detector = self.current();
        let phi = |silence_ms| detector.phi(last + Duration::from_millis(silence_ms), last);
        let value = phi(silence_ms);
        view.holds("phi() is finite", value.is_finite(), FINITE_AND_RISING);

        // Before the first interval, the handout gives the mean but not the deviation.
        if self.heartbeats.len() == 1 {
            let rule = "Until a second heartbeat arrives, the detector assumes a mean interval of \
                        1 s, so φ is 0.30 after 1 s of silence. (1.3)";
            view.near(
                "phi() after 1000 ms of silence",
                phi(1_000),
                tolerance(0.3),
                rule,
            );
        } else {
            let rule = "φ says how unlikely the silence is: 1 means one chance in 10, and 2 means \
                        one in 100. Assume normally distributed intervals, with the mean and \
                        standard deviation of the last `max_samples` intervals. Use a deviation \
                        of at least 100 ms. (1.3)";
            view.near("phi()", value, tolerance(value), rule);
        }

        for later in [silence_ms + 1, silence_ms * 2] {
            let holds = phi(later) >= value - 2.0 * tolerance(value);
            let name = format!("phi() has not decreased after {later} ms");
            view.holds(name, holds, FINITE_AND_RISING);
        }
    }

    fn show_suspicion(&self, silence_ms: u64, view: &mut View) {
        let phi = self.phi(silence_ms);
        let name = "is_suspected()";
        // After a minute, the deviation that a new detector assumes no longer matters.
        let is_deviation_open = self.heartbeats.len() == 1 && silence_ms < 60_000;
        let is_borderline = (phi - self.threshold).abs() <= 2.0 * tolerance(phi);
        if is_deviation_open || is_borderline {
            view.open(name);
            return;
        }

        let last = self.last();
        let now = last + Duration::from_millis(silence_ms);
        let rule = "`is_suspected` is true if, and only if, φ has reached the threshold. (1.2)";
        view.equal(name, self.current().is_suspected(now, last), rule);
    }

    fn show_suspicion_at_threshold(&self, silence_ms: u64, view: &mut View) {
        let detector = self.with_threshold(self.phi(silence_ms));
        let last = self.last();
        let suspected = detector.is_suspected(last + Duration::from_millis(silence_ms), last);
        let rule = "A node is suspected as soon as φ reaches the threshold, so a φ that equals \
                    the threshold counts. (1.2)";
        view.equal(
            "is_suspected() of a detector whose threshold is exactly this φ",
            suspected,
            rule,
        );
    }
}

/// Builds a detector whose intervals have this mean and this population deviation, in seconds. One
/// long interval and many short ones achieve that even if the deviation exceeds the mean.
fn detector_with(threshold: f64, mean: f64, deviation: f64) -> PhiAccrualDetector {
    const SHORT_INTERVALS: usize = 255;
    let root = (SHORT_INTERVALS as f64).sqrt();
    let long = mean + deviation * root;
    let short = (mean - deviation / root).max(0.0);

    let mut detector = PhiAccrualDetector::new(threshold, SHORT_INTERVALS + 1);
    let mut at = Instant::now();
    detector.heartbeat_at(at);
    for interval in std::iter::once(long).chain([short; SHORT_INTERVALS]) {
        at += Duration::from_secs_f64(interval);
        detector.heartbeat_at(at);
    }
    detector
}

/// φ is not graded beyond two digits.
fn tolerance(phi: f64) -> f64 {
    (0.05 * phi).max(0.05)
}

impl Side<Call> for Detector {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::New {
                threshold,
                max_samples,
            } => {
                let start = self.last();
                self.detector = PhiAccrualDetector::new(threshold, max_samples);
                self.detector.heartbeat_at(start);
                self.heartbeats = vec![start];
                self.threshold = threshold;
                self.max_samples = max_samples;
            }
            Call::Heartbeats { count, interval_ms } => {
                for interval in interval_ms.into_iter().cycle().take(count) {
                    let now = self.last() + Duration::from_millis(interval);
                    self.heartbeats.push(now);
                    self.detector.heartbeat_at(now);
                }
            }
            Call::Phi {
                silence_ms,
                unrecorded_ms,
            } => self.show_phi(silence_ms, unrecorded_ms, view),
            Call::IsSuspected { silence_ms } => self.show_suspicion(silence_ms, view),
            Call::IsSuspectedAtThreshold { silence_ms } => {
                self.show_suspicion_at_threshold(silence_ms, view);
            }
        }
    }
}
