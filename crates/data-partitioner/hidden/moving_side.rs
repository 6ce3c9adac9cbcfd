// Makes the calls of `moving.rs` on one implementation, `api`.

use std::collections::BTreeMap;
use std::fmt::Debug;

use testbed::{Side, View};

use super::super::{MOVES, border_keys, key_text, moved_keys, new_node, overlap};
use super::{Call, NODES, Order};
use api::{DynamicPartition, Handover, PartitionServer, RouteError};

pub struct Servers {
    servers: [PartitionServer; 3],
    /// The result of each move's `hand_over`, by the move's number.
    sent: BTreeMap<usize, Handover>,
    /// For each server, the numbers of the moves that it has accepted.
    taken: [Vec<usize>; 3],
}

/// The partition after one of [`MOVES`], in this side's type.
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

impl Default for Servers {
    fn default() -> Self {
        let mut servers = NODES.map(PartitionServer::new);
        servers[0].take_over(Handover {
            partition: partition(0),
            rows: BTreeMap::new(),
        });
        Self {
            servers,
            sent: BTreeMap::new(),
            taken: Default::default(),
        }
    }
}

impl Servers {
    /// Whether the server has accepted keys of this move in a later one.
    fn has_taken_back(&self, server: usize, number: usize) -> bool {
        self.taken[server]
            .iter()
            .any(|&later| later > number && overlap(moved_keys(later), moved_keys(number)))
    }

    fn hand_over(&mut self, server: usize, number: usize, view: &mut View) {
        let mut handover = self.servers[server].hand_over(&partition(number));
        // A server that has taken keys back may either repeat its old answer or return `None`.
        if self.has_taken_back(server, number) && handover.as_ref() == self.sent.get(&number) {
            handover = None;
        }

        let rule = hand_over_rule(handover.as_ref(), new_node(number) == NODES[server]);
        let text = match &handover {
            Some(handover) => format!("a Handover with the rows {:?}", handover.rows),
            None => "None".to_owned(),
        };
        view.text("the result of hand_over()", text, rule);

        if let Some(handover) = handover {
            self.sent.insert(number, handover);
        }
    }

    fn take_over(&mut self, server: usize, number: usize, view: &mut View) {
        let handover = self.sent.get(&number).expect("`hand_over` has returned it");
        let is_taken = self.servers[server].take_over(handover.clone());
        let rule = take_over_rule(is_taken, new_node(number) == NODES[server]);
        view.equal("take_over()", is_taken, rule);
        if is_taken {
            self.taken[server].push(number);
        }
    }
}

/// Reports the answer to `put`, `delete` or `get`, with the rule that calls for this kind of
/// answer.
fn report_answer<T: Debug>(
    call: impl Into<String>,
    answer: Result<T, RouteError>,
    view: &mut View,
) {
    let (text, rule) = match answer {
        Ok(answer) => (
            format!("Ok({answer:?})"),
            "This server has the key, so it must serve it. Its rows are those of the `Handover` \
             that brought the key, plus the writes since then. (1.6)",
        ),
        Err(RouteError::Moved(to)) => (
            format!("Moved to {} with epoch {}", to.node, to.epoch),
            "This server has handed the key over, so it must answer `Moved`, with the partition \
             from its latest successful `hand_over` of that key. (1.6)",
        ),
        Err(error) => (
            format!("{error:?}"),
            "This server has never had the key, so it must answer `Unknown`. (1.6)",
        ),
    };
    view.text(call, text, rule);
}

/// Returns the rule that calls for this result of `hand_over`.
fn hand_over_rule(handover: Option<&Handover>, is_for_itself: bool) -> &'static str {
    match handover {
        Some(_) => {
            "A server that is asked to hand over keys that it has must return all of their rows. \
             If the same call is repeated, the server must return the same rows again. (1.6)"
        }
        None if is_for_itself => {
            "If the partition's new node is this server itself, `hand_over` must change nothing \
             and return `None`. (1.6)"
        }
        None => {
            "`hand_over` must return `None` if the server lacks any key of the partition, or \
             received one with an epoch that is not smaller than the partition's. (1.6)"
        }
    }
}

/// Returns the rule that calls for this result of `take_over`.
fn take_over_rule(is_taken: bool, is_for_itself: bool) -> &'static str {
    if is_taken {
        "A server must accept a partition for its own node if the epoch is greater than that of \
         every earlier move of these keys to or from this server. (1.6)"
    } else if is_for_itself {
        "A server must refuse a `Handover` if it has already received or handed over one of these \
         keys with the same epoch or a greater one. (1.6)"
    } else {
        "A server must refuse a partition that is meant for another node. (1.6)"
    }
}

impl Side<Call> for Servers {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::HandOver { server, number } => self.hand_over(server, number, view),
            Call::TakeOver { server, number } => self.take_over(server, number, view),
            Call::Put { server, key, value } => {
                let answer = self.servers[server].put(key, &value.to_string());
                report_answer("put()", answer, view);
            }
            Call::Delete { server, key } => {
                report_answer("delete()", self.servers[server].delete(key), view);
            }
        }

        for (server, name) in self.servers.iter().zip(NODES) {
            for key in [i64::MIN, 0, 10] {
                let call = format!(
                    "{name}.get({}), where a began with all keys,",
                    key_text(key)
                );
                report_answer(call, server.get(key), view);
            }
        }
    }
}

/// Server a alone, which starts without keys.
pub struct Server(PartitionServer);

impl Server {
    pub fn new() -> Self {
        Self(PartitionServer::new("a"))
    }
}

impl Side<Order> for Server {
    fn apply(&mut self, &Order { keys, node, epoch }: &Order, view: &mut View) {
        let (range_start, range_end) = keys;
        let mut partition = DynamicPartition {
            id: epoch as u32,
            range_start,
            range_end,
            size: 1,
            node: node.to_owned(),
            epoch,
        };

        if node == "a" {
            view.equal(
                "hand_over() of this partition, just before,",
                self.0.hand_over(&partition),
                hand_over_rule(None, true),
            );
            let rows = [(range_end, epoch.to_string())].into();
            let is_taken = self.0.take_over(Handover { partition, rows });
            view.equal("take_over()", is_taken, take_over_rule(is_taken, true));
        } else {
            // A correct coordinator passes the true number of rows.
            let has_row = |key: &&i64| {
                (range_start..=range_end).contains(key) && matches!(self.0.get(**key), Ok(Some(_)))
            };
            partition.size = border_keys().iter().filter(has_row).count();
            let handover = self.0.hand_over(&partition);
            let rule = hand_over_rule(handover.as_ref(), false);
            view.equal("hand_over()", handover, rule);
        }

        for key in border_keys() {
            report_answer(format!("get({})", key_text(key)), self.0.get(key), view);
        }
    }
}
