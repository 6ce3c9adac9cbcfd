//! Random calls on three nodes that gossip about members, for comparisons with the reference.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};

const SEQUENCES: u32 = 140;
/// Each node is named after its mode.
const NAMES: [&str; 3] = ["push", "pull", "push_pull"];

/// How much of the protocol a comparison covers.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Scope {
    /// Nodes only exchange records.
    Records,
    /// Rounds pass too, and each member's `state` is compared.
    FailureDetection,
}

/// One step of a comparison. Nodes are indices into `NAMES`.
#[derive(Clone, Copy)]
pub(super) enum Call {
    /// The node announces an address, and adds the port to its metadata. Port 0 clears them.
    Announce {
        node: usize,
        port: u8,
    },
    /// The node restarts with an empty memory and a greater generation.
    Restart {
        node: usize,
    },
    /// Node `from` begins an exchange with node `to`, and gets the answer, unless that is lost.
    Exchange {
        from: usize,
        to: usize,
        answer_is_lost: bool,
    },
    /// An earlier message arrives again. Messages are numbered from 0.
    DeliverAgain {
        nth: usize,
    },
    CheckConvergence {
        node: usize,
        with: usize,
    },
    /// The node runs `count` rounds, all of whose messages are lost.
    Rounds {
        node: usize,
        count: u8,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Call::Announce { node, port } => {
                write!(
                    f,
                    "node {} announces 10.0.0.1:{port}, and adds the port to its metadata (0 \
                     clears them)",
                    NAMES[node]
                )
            }
            Call::Restart { node } => {
                write!(f, "node {} restarts with a greater generation", NAMES[node])
            }
            Call::Exchange {
                from,
                to,
                answer_is_lost,
            } => {
                let answer = if answer_is_lost { "is lost" } else { "arrives" };
                write!(
                    f,
                    "node {} opens an exchange with {}, whose answer {answer}",
                    NAMES[from], NAMES[to]
                )
            }
            Call::DeliverAgain { nth } => write!(
                f,
                "message number {} arrives again, if there is one",
                nth + 1
            ),
            Call::CheckConvergence { node, with } => {
                write!(f, "{}.check_convergence({})", NAMES[node], NAMES[with])
            }
            Call::Rounds { node, count } => write!(
                f,
                "{count} x {}.gossip_round(), all messages lost",
                NAMES[node]
            ),
        }
    }
}

testbed::sides!(pub(super) "members_side.rs");

fn calls(scope: Scope) -> BoxedStrategy<Vec<Call>> {
    let two_nodes = || (0..3_usize, 1..3_usize).prop_map(|(from, by)| (from, (from + by) % 3));
    let one_in_three = select(vec![false, false, true]);
    let exchange =
        (two_nodes(), one_in_three).prop_map(|((from, to), answer_is_lost)| Call::Exchange {
            from,
            to,
            answer_is_lost,
        });
    let converge = two_nodes().prop_map(|(node, with)| Call::CheckConvergence { node, with });
    // These counts add up to the limits for `Suspect` and `Dead`, or to one round less.
    let rounds = (0..3_usize, select(vec![1, 9, 10, 20]));
    let rounds_weight = match scope {
        Scope::Records => 0,
        Scope::FailureDetection => 4,
    };

    let call = prop_oneof![
        3 => (0..3_usize, 0..3_u8).prop_map(|(node, port)| Call::Announce { node, port }),
        1 => (0..3_usize).prop_map(|node| Call::Restart { node }),
        6 => exchange,
        1 => (0..9_usize).prop_map(|nth| Call::DeliverAgain { nth }),
        2 => converge,
        rounds_weight => rounds.prop_map(|(node, count)| Call::Rounds { node, count }),
    ];
    vec(call, 1..25)
}

#[track_caller]
pub(super) fn compare_with_reference(test: &str, scope: Scope) {
    let shows_states = scope == Scope::FailureDetection;
    testbed::compare_sides!(
        test,
        SEQUENCES,
        move || calls(scope),
        Nodes::new(shows_states)
    );
}
