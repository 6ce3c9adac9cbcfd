// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::time::Duration;

use testbed::{Side, View};

use super::Call;
use api::FailureDetector;

const INITIAL_TIMEOUT_MS: u64 = 300;

const SUSPICION: &str = "A node counts as alive until `suspicion_threshold` intervals have passed \
    since its latest heartbeat. An older heartbeat that arrives late changes nothing. (1.6)";
const EARLIER_NOW: &str = "A node counts as alive until `suspicion_threshold` intervals after its \
    latest heartbeat. It is also alive if that heartbeat is later than `now`. (1.6)";

/// A node's detector and its clock.
pub struct Node {
    detector: FailureDetector,
    timeout_ms: u64,
    now: Duration,
}

impl Default for Node {
    fn default() -> Self {
        Self::new(INITIAL_TIMEOUT_MS)
    }
}

impl Node {
    fn new(timeout_ms: u64) -> Self {
        Self {
            detector: FailureDetector::new(timeout_ms),
            timeout_ms,
            now: Duration::ZERO,
        }
    }

    fn show_alive(&self, now: Duration, rule: &'static str, view: &mut View) {
        let timeout_ms = self.timeout_ms;
        let name = format!("is_node_alive({now:?}) of the detector from new({timeout_ms})");
        view.equal(name, self.detector.is_node_alive(now), rule);
    }
}

impl Side<Call> for Node {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::New { timeout_ms } => *self = Self::new(timeout_ms),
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
                let earlier = self.now.saturating_sub(Duration::from_millis(50));
                self.show_alive(earlier, EARLIER_NOW, view);
                return;
            }
        }
        self.show_alive(self.now, SUSPICION, view);
    }
}
