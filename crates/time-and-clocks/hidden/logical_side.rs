// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::{BTreeMap, HashMap};

use testbed::{Side, View};

use super::Call;
use api::{LamportClock, LamportTimestamp, VectorClock};

/// A Lamport clock and the vector clocks of three nodes.
pub struct Clocks {
    lamport: LamportClock,
    vectors: [VectorClock; 3],
}

impl Default for Clocks {
    fn default() -> Self {
        Self {
            lamport: LamportClock::new(u32::MAX),
            vectors: [0, 1, 2].map(VectorClock::new),
        }
    }
}

impl Side<Call> for Clocks {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::LamportTick => {
                let rule = "`tick` adds 1 to a Lamport clock, and returns the new time. (1.7)";
                view.equal("tick()", self.lamport.tick(), rule);
            }
            Call::LamportSend => {
                let rule = "`send` adds 1 to a Lamport clock, and returns the new time with the \
                            clock's own node id. (1.7)";
                view.equal("send()", self.lamport.send(), rule);
            }
            Call::LamportReceive(time) => {
                // Half of the messages come from the clock's own node.
                let received = LamportTimestamp {
                    time: *time,
                    node_id: u32::MAX - (*time % 2) as u32,
                };
                let rule = "`receive` first takes the greater of the Lamport clock's time and the \
                            message's time, and then adds 1. (1.7)";
                view.equal("receive()", self.lamport.receive(&received), rule);
            }
            Call::VectorTick(node) => self.vectors[*node].tick(),
            Call::VectorSend { from, to } => {
                let sent = self.vectors[*from].send();
                self.vectors[*to].receive(&sent);

                // A count of 0 means the same as a missing one.
                let counts: BTreeMap<_, _> =
                    sent.into_iter().filter(|&(_, count)| count > 0).collect();
                let rule = "`send` returns all counts of a vector clock. Every `tick`, `send` and \
                            `receive` adds 1 to the clock's own count. Before that, `receive` \
                            raises each count to the message's count, if that is greater. (1.7)";
                view.equal("send()", counts, rule);
            }
            Call::VectorReceive { to, counts } => {
                let counts: HashMap<u32, u64> = counts.iter().copied().collect();
                self.vectors[*to].receive(&counts);
            }
        }

        for (one, other) in [(0, 1), (1, 0), (1, 2), (2, 0), (2, 2)] {
            let name = format!("vector{one}.compare(vector{other})");
            let order = self.vectors[one].compare(&self.vectors[other]);
            // Counts can only be read by sending them, so a wrong count often shows here first.
            let rule = "Every `tick`, `send` and `receive` adds 1 to the clock's own count, and \
                        `receive` first takes the maximum of each count. A clock happened before \
                        another if none of its counts is greater and one is smaller. If each has \
                        a greater count, they are concurrent. A missing count is 0. (1.7)";
            view.equal(name, order, rule);
        }
    }
}
