// Included once for each side of the comparison, which is `api` there.

use std::collections::BTreeMap;

use testbed::{Side, View};

use super::super::{MOVES, border_keys, key_text};
use super::{Call, Order};
use api::{DynamicPartition, Handover, PartitionServer, RouteError};

pub struct Servers {
    servers: [PartitionServer; 3],
    /// By their moves.
    sent: BTreeMap<usize, Handover>,
    /// Each server with a move whose keys it has accepted.
    taken: Vec<(usize, usize)>,
}

fn partition(number: usize) -> DynamicPartition {
    let (range_start, range_end, node, epoch) = MOVES[number];
    DynamicPartition {
        id: epoch as u32,
        range_start,
        range_end,
        size: 0,
        node: node.to_string(),
        epoch,
    }
}

fn show<T: std::fmt::Debug>(answer: Result<T, RouteError>) -> String {
    match answer {
        Ok(answer) => format!("Ok({answer:?})"),
        Err(RouteError::Moved(to)) => format!("Moved to {} with epoch {}", to.node, to.epoch),
        Err(error) => format!("{error:?}"),
    }
}

impl Default for Servers {
    fn default() -> Self {
        let mut servers = ["a", "b", "c"].map(PartitionServer::new);
        servers[0].take_over(Handover {
            partition: partition(0),
            rows: BTreeMap::new(),
        });
        Self {
            servers,
            sent: BTreeMap::new(),
            taken: Vec::new(),
        }
    }
}

impl Servers {
    /// Whether the server has accepted keys of this move in a later one.
    fn has_taken_back(&self, server: usize, number: usize) -> bool {
        let (first, last, ..) = MOVES[number];
        self.taken.iter().any(|&(by, later)| {
            by == server && later > number && MOVES[later].0 <= last && first <= MOVES[later].1
        })
    }
}

const SERVED: &str = "A server answers `Ok` with the current data for a key that it holds, `Moved` for a key that it handed over, \
     and `Unknown` for a key that it never had. Server a starts with all keys. (1.6)";

impl Side<Call> for Servers {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::HandOver { server, number } => {
                let mut handover = self.servers[server].hand_over(&partition(number));
                // When the copy of the rows is deleted is left open.
                if self.has_taken_back(server, number) {
                    handover.take_if(|handover| self.sent.get(&number) == Some(handover));
                }
                let rule = "`hand_over` returns the rows only if the server holds the whole key range from \
                            smaller epochs (server a starts with all keys at epoch 0). Repeating a successful \
                            call must return the same rows. (1.6)";
                let rows = handover
                    .as_ref()
                    .map(|handover| format!("a Handover with the rows {:?}", handover.rows));
                view.text(
                    "the result of hand_over()",
                    rows.unwrap_or("None".to_owned()),
                    rule,
                );
                self.sent
                    .extend(handover.map(|handover| (number, handover)));
            }
            Call::TakeOver { server, number } => {
                let handover = self.sent.get(&number).expect("`hand_over` has returned it");
                let is_taken = self.servers[server].take_over(handover.clone());
                let rule = "A server accepts a `take_over` only if the partition names that server as its node. \
                            The epoch must also be greater than any epoch at which the server handed over or \
                            took over a key in that range. (1.6)";
                view.equal("take_over()", is_taken, rule);
                self.taken.extend(is_taken.then_some((server, number)));
            }
            Call::Put { server, key, value } => {
                let answer = self.servers[server].put(key, &value.to_string());
                view.text("put()", show(answer), SERVED);
            }
            Call::Delete { server, key } => {
                view.text("delete()", show(self.servers[server].delete(key)), SERVED);
            }
        }
        for (server, name) in self.servers.iter().zip(["a", "b", "c"]) {
            for key in [i64::MIN, 0, 10] {
                view.text(
                    format!("{name}.get({})", key_text(key)),
                    show(server.get(key)),
                    SERVED,
                );
            }
        }
    }
}

pub struct Server(PartitionServer);

impl Server {
    pub fn new() -> Self {
        Self(PartitionServer::new("a"))
    }
}

impl Side<Order> for Server {
    fn apply(&mut self, &Order { keys, node, epoch }: &Order, view: &mut View) {
        let mut partition = DynamicPartition {
            id: epoch as u32,
            range_start: keys.0,
            range_end: keys.1,
            size: 1,
            node: node.to_owned(),
            epoch,
        };
        if node == "a" {
            view.equal(
                "hand_over() of this partition, just before,",
                self.0.hand_over(&partition),
                "If the partition's new node is this server itself, `hand_over` must change nothing and return `None`. (1.6)",
            );
            let rows = [(keys.1, epoch.to_string())].into();
            view.equal(
                "take_over()",
                self.0.take_over(Handover { partition, rows }),
                "A server accepts a `take_over` only if the epoch is greater than any epoch at which the server \
                 handed over or took over a key in that range. (1.6)",
            );
        } else {
            let has_row = |key: &&i64| {
                (keys.0..=keys.1).contains(key) && matches!(self.0.get(**key), Ok(Some(_)))
            };
            partition.size = border_keys().iter().filter(has_row).count();
            let rule = "`hand_over` returns the partition and its rows only if the server holds the whole key \
                        range from smaller epochs. Repeating a successful call must return the same result. (1.6)";
            view.equal("hand_over()", self.0.hand_over(&partition), rule);
        }
        for key in border_keys() {
            let action = format!("get({})", key_text(key));
            let rule = "`get` must follow the last successful move of the key: the rows received after a \
                        `take_over`, and `Moved` to the new partition after a `hand_over`. A key that the server \
                        never had is `Unknown`. (1.6)";
            view.text(action, show(self.0.get(key)), rule);
        }
    }
}
