// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View};

use super::Call;
use api::{LamportClock, LamportTimestamp};

const NODE: &str = "node-9";

/// A node, and the timestamps that it has seen.
pub struct Node {
    clock: LamportClock,
    seen: Vec<LamportTimestamp>,
}

impl Default for Node {
    fn default() -> Self {
        Self {
            clock: LamportClock::new(NODE.to_owned()),
            seen: Vec::new(),
        }
    }
}

impl Side<Call> for Node {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let stamp = match call {
            Call::Tick => self.clock.tick(),
            Call::Send => self.clock.send(),
            Call::Receive { time, node } => {
                let (time, node) = (*time, (*node).to_owned());
                let sent = LamportTimestamp { time, node };
                let received = self.clock.receive(&sent);
                self.seen.push(sent);
                received
            }
            Call::Restart => {
                self.clock = LamportClock::new(NODE.to_owned());
                return view.equal(
                    "now()",
                    self.clock.now(),
                    "A new Lamport clock starts at 0. (1.10)",
                );
            }
        };
        let rule = "Every event adds 1 to the clock's time. A receive first raises the time to \
                    the message's time, if that is greater. The time never goes past u64::MAX. \
                    The timestamp carries the name of the clock's own node. (1.10)";
        view.equal("the timestamp", (stamp.time, &stamp.node), rule);
        view.equal(
            "now()",
            self.clock.now(),
            "`now` returns the time of the clock's last event. (1.10)",
        );
        self.seen.push(stamp.clone());
        for other in &self.seen {
            let orders = (other.cmp(&stamp), other.partial_cmp(&stamp));
            let name = format!(
                "cmp and partial_cmp of {} at {:?} and {} at {:?}",
                other.time, other.node, stamp.time, stamp.node
            );
            view.equal(
                name,
                orders,
                "Timestamps are ordered by time. If the times are equal, they are ordered by \
                 node. (1.10)",
            );
        }
    }
}
