//! Random calls of a `ClusterManager`, and the behaviour of its nodes in between.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence, vec};

/// The ids of the nodes. The large ones expose a cast to `u32` or `i64`.
pub(super) const NODES: [u64; 4] = [0, 1, 1 << 32, 1 << 63];

#[derive(Clone)]
pub(super) enum Call {
    New {
        interval_ms: u64,
        /// Whether the nodes send heartbeats twice as often as configured.
        is_fast: bool,
        threshold: f64,
        shards: u32,
    },
    Join(u64, &'static str),
    Leave(u64),
    /// A heartbeat from a node that is not healthy. The others send theirs at regular intervals.
    Heartbeat(u64),
    Probes {
        node: u64,
        liveness: bool,
        readiness: bool,
    },
    /// The `silent` nodes stop, the other live ones send `count` heartbeats each, and
    /// `check_members` is called.
    Heartbeats {
        count: u32,
        silent: Vec<u64>,
    },
    /// `check_members` when all heartbeats are late by this time, and again after ten hours.
    Silence {
        late_ms: u64,
    },
    Subscribe,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Call::New {
                interval_ms,
                is_fast,
                threshold,
                shards,
            } => {
                write!(
                    f,
                    "new(heartbeat_interval {interval_ms} ms, phi_threshold {threshold}, \
                     num_shards {shards})"
                )?;
                if *is_fast {
                    f.write_str(", with nodes that send twice as often")?;
                }
                Ok(())
            }
            Call::Join(node, addr) => write!(f, "join({node}, {addr:?})"),
            Call::Leave(node) => write!(f, "leave({node})"),
            Call::Heartbeat(node) => write!(f, "on_heartbeat({node}), unless the node is healthy"),
            Call::Probes {
                node,
                liveness,
                readiness,
            } => {
                write!(
                    f,
                    "on_probes({node}, liveness {liveness}, readiness {readiness})"
                )
            }
            Call::Heartbeats { silent, .. } if silent.is_empty() => {
                f.write_str("the healthy nodes send heartbeats on time, then check_members")
            }
            Call::Heartbeats { silent, .. } => write!(
                f,
                "the nodes {silent:?} miss at least 6 heartbeats while other healthy nodes send \
                 theirs, then check_members"
            ),
            Call::Silence { late_ms } => {
                write!(
                    f,
                    "check_members when all heartbeats are up to {late_ms} ms late, and again 10 \
                     hours later"
                )
            }
            Call::Subscribe => f.write_str("subscribe()"),
        }
    }
}

pub(super) fn calls() -> BoxedStrategy<Vec<Call>> {
    let id = || select(NODES.to_vec());
    let thresholds = select(vec![1.0, 5.0, 8.0, 16.0]);
    // These divide evenly among up to four nodes, so the handout settles each node's count.
    let shards = select(vec![0, 12, 12, 24]);
    let settings = (any::<bool>(), thresholds, shards);
    let new = (select(vec![200, 1000, 5000]), settings).prop_map(
        |(interval_ms, (is_fast, threshold, shards))| Call::New {
            interval_ms,
            is_fast: is_fast && interval_ms == 1000,
            threshold,
            shards,
        },
    );
    let addresses = select(vec!["10.0.0.1", "10.0.0.2", "", " É"]);

    let call = prop_oneof![
        1 => new,
        8 => (id(), addresses).prop_map(|(node, addr)| Call::Join(node, addr)),
        4 => id().prop_map(Call::Leave),
        4 => id().prop_map(Call::Heartbeat),
        3 => (id(), any::<bool>(), any::<bool>())
            .prop_map(|(node, liveness, readiness)| Call::Probes { node, liveness, readiness }),
        4 => (select(vec![1, 1, 2, 8]), subsequence(NODES.to_vec(), 0..4))
            .prop_map(|(count, silent)| Call::Heartbeats { count, silent }),
        2 => select(vec![0, 300, 500, 700, 1000]).prop_map(|late_ms| Call::Silence { late_ms }),
        1 => Just(Call::Subscribe),
    ];
    let first = Call::New {
        interval_ms: 1000,
        is_fast: false,
        threshold: 8.0,
        shards: 12,
    };
    vec(call, 1..25).prop_map(move |calls| [vec![first.clone()], calls].concat())
}
