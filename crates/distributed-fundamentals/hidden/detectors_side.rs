// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::time::Duration;

use testbed::{Side, View};

use super::Call;
use api::FailureDetector;

/// A node's detector and its clock.
pub struct Node {
    detector: FailureDetector,
    timeout_ms: u64,
    now: Duration,
}

impl Default for Node {
    fn default() -> Self {
        Self {
            detector: FailureDetector::new(300),
            timeout_ms: 300,
            now: Duration::ZERO,
        }
    }
}

impl Side<Call> for Node {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let mut asked_at = None;
        let mut rule = "A node counts as alive until `suspicion_threshold` intervals have passed since its latest \
             heartbeat. An older heartbeat that arrives late changes nothing. (1.6)";
        match *call {
            Call::New { timeout_ms } => {
                self.detector = FailureDetector::new(timeout_ms);
                (self.timeout_ms, self.now) = (timeout_ms, Duration::ZERO);
            }
            Call::SetInterval { ms } => {
                self.detector.heartbeat_interval = Duration::from_millis(ms);
            }
            Call::SetThreshold(threshold) => self.detector.suspicion_threshold = threshold,
            Call::Wait { ms } => self.now += Duration::from_millis(ms),
            Call::Heartbeat { ms_ago } => {
                let received = self.now.saturating_sub(Duration::from_millis(ms_ago));
                self.detector.heartbeat(received);
            }
            Call::AskLate => {
                asked_at = Some(self.now.saturating_sub(Duration::from_millis(50)));
                rule = "A node counts as alive until `suspicion_threshold` intervals after its latest heartbeat. It \
                        is also alive if that heartbeat is later than `now`. (1.6)";
            }
        }
        let (now, timeout_ms) = (asked_at.unwrap_or(self.now), self.timeout_ms);
        let name = format!("is_node_alive({now:?}) of the detector from new({timeout_ms})");
        view.equal(name, self.detector.is_node_alive(now), rule);
    }
}
