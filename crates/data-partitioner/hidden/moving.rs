//! Criterion "moving": partitions go from server to server while clients write.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};

use super::histories::check_histories;
use super::orders::{Cluster, NODES, Rule, old_node};
use super::{MOVES, STARTS, check_eq, key_text, move_text, moved, new_node, range_of};
use crate::{PartitionMap, RouteError};

/// `number` is an index of [`MOVES`], `server` one of [`NODES`].
#[derive(Clone)]
enum Call {
    HandOver {
        server: usize,
        number: usize,
    },
    /// Delivers the message of a move, perhaps again.
    TakeOver {
        server: usize,
        number: usize,
    },
    Put {
        server: usize,
        key: i64,
        value: usize,
    },
    Delete {
        server: usize,
        key: i64,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::HandOver { server, number } => {
                write!(f, "{}.hand_over({})", NODES[server], move_text(number))
            }
            Self::TakeOver { server, number } => {
                write!(f, "{}.take_over({})", NODES[server], move_text(number))
            }
            Self::Put { server, key, value } => {
                write!(f, "{}.put({}, \"{value}\")", NODES[server], key_text(key))
            }
            Self::Delete { server, key } => {
                write!(f, "{}.delete({})", NODES[server], key_text(key))
            }
        }
    }
}

/// A command from the coordinator. Server a takes the partition over if it is for node a, and
/// otherwise is asked to hand it over.
#[derive(Clone)]
struct Order {
    keys: (i64, i64),
    node: &'static str,
    epoch: u64,
}

impl fmt::Debug for Order {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            keys: (first, last),
            node,
            epoch,
        } = *self;
        let call = if node == "a" {
            "take_over (with one row, which stores the epoch under the last key)"
        } else {
            "hand_over"
        };
        write!(
            f,
            "a.{call} of keys {}..={} on {node} with epoch {epoch}",
            key_text(first),
            key_text(last)
        )
    }
}

/// Generates commands for ranges that the server may have only in part.
fn commands() -> BoxedStrategy<Vec<Order>> {
    let command = (
        0..STARTS.len(),
        0..STARTS.len(),
        select(vec!["a", "b"]),
        0..5_u64,
    );
    vec(command, 1..12).prop_map(|commands| {
        (0..)
            .zip(commands)
            .map(|(number, (one, other, node, ahead))| Order {
                keys: range_of(one, other),
                node,
                // Epochs mostly grow, and their last two digits keep them distinct.
                epoch: (number + ahead) * 100 + number,
            })
            .collect()
    })
}

testbed::sides!("moving_side.rs");

/// A random [`Call`] that names its move by counting back from the current one.
#[derive(Debug, Clone)]
enum Draft {
    HandOver { server: usize, ago: usize },
    TakeOver { server: usize, ago: usize },
    Put { server: usize, key: i64 },
    Delete { server: usize, key: i64 },
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let key = || select(vec![i64::MIN, -1, 0, 9, 10, i64::MAX]);
    let moves_ago = || select(vec![0, 0, 0, 1, 2, 3, 4]);
    let server = || 0..NODES.len();
    let draft = prop_oneof![
        6 => (server(), moves_ago()).prop_map(|(server, ago)| Draft::HandOver { server, ago }),
        6 => (server(), moves_ago()).prop_map(|(server, ago)| Draft::TakeOver { server, ago }),
        2 => (server(), key()).prop_map(|(server, key)| Draft::Put { server, key }),
        1 => (server(), key()).prop_map(|(server, key)| Draft::Delete { server, key }),
    ];
    vec(draft, 1..60).prop_map(one_move_after_the_other)
}

/// Turns drafts into a run in which each move ends before the next begins. Deliveries of messages
/// that were never sent are dropped, and every `Put` gets a distinct value.
fn one_move_after_the_other(drafts: Vec<Draft>) -> Vec<Call> {
    let mut current = 1_usize;
    let mut last_sent = 0;
    let mut value = 0;
    let mut run = Vec::new();
    for draft in drafts {
        match draft {
            Draft::HandOver { server, ago } => {
                let number = current.saturating_sub(ago).min(MOVES.len() - 1);
                if number == current && NODES[server] == old_node(current) {
                    last_sent = current;
                }
                run.push(Call::HandOver { server, number });
            }
            Draft::TakeOver { server, ago } => {
                let number = current.saturating_sub(ago);
                if !(1..=last_sent).contains(&number) {
                    continue;
                }
                if number == current && NODES[server] == new_node(current) {
                    current += 1;
                }
                run.push(Call::TakeOver { server, number });
            }
            Draft::Put { server, key } => {
                value += 1;
                run.push(Call::Put { server, key, value });
            }
            Draft::Delete { server, key } => run.push(Call::Delete { server, key }),
        }
    }
    run
}

#[test]
fn servers_answer_as_the_reference() {
    testbed::compare_sides!("servers", 60, calls, Servers::default());
    testbed::compare_sides!("one server", 100, commands, Server::new());
}

#[test]
fn no_order_of_messages_gives_a_key_two_servers() {
    Cluster::explore(Rule::OneServer);
    check_histories(Rule::OneServer);
}

#[test]
fn no_order_of_messages_loses_a_write() {
    Cluster::explore(Rule::NothingLost);
    check_histories(Rule::NothingLost);
}

#[test]
fn a_client_with_an_old_map_finds_the_key() {
    let mut cluster = Cluster::new();
    let mut client = PartitionMap::new();
    client.learn(&moved(0));
    for _ in 1..MOVES.len() {
        cluster.end_moves();
    }

    let mut asked = Vec::new();
    while asked.len() < MOVES.len() {
        let Some(partition) = client.lookup(5) else {
            break;
        };
        asked.push(partition.node.clone());
        let answer = cluster.server(&partition.node).put(5, "new");
        let Err(RouteError::Moved(newer)) = answer else {
            break;
        };
        client.learn(&newer);
    }

    check_eq(
        "key 5 has moved from a to b, c, a and c; the servers that a client asks if its map still \
         says a, and it learns from each `Moved`",
        asked,
        ["a", "c"].map(String::from).to_vec(),
        "A server that has handed a key over must answer `Moved`. The answer must name the node to \
         which the server most recently handed that key. (1.6)",
    );
}
