//! Criterion "members": wrong suspicions are undone.

use std::fmt;
use std::pin::pin;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex};
use std::task::{Context, Wake, Waker};
use std::time::{Duration, Instant};

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence, vec};
use testbed::{check_eq, check_items};

use super::{at_once, check, ids};
use crate::{ClusterConfig, ClusterManager, HealthProbes, NodeId, NodeState};

/// The nodes that the calls are about.
const NODES: [u64; 4] = [0, 1, 1 << 32, 1 << 63];

#[derive(Clone)]
enum Call {
    New {
        interval_ms: u64,
        /// Whether the nodes send heartbeats twice as often as configured.
        is_fast: bool,
        threshold: f64,
        shards: u32,
    },
    Join(u64, &'static str),
    Leave(u64),
    /// From a node that is not healthy; the others send theirs at regular intervals.
    Heartbeat(u64),
    Probes {
        node: u64,
        liveness: bool,
        readiness: bool,
    },
    /// The live nodes send so many heartbeats each, except for those that fall silent. Then `check_members`.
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
                    "new(heartbeat_interval {interval_ms} ms, phi_threshold {threshold}, num_shards {shards})"
                )?;
                f.write_str(if *is_fast {
                    ", with nodes that send twice as often"
                } else {
                    ""
                })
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
                "the nodes {silent:?} miss at least 6 heartbeats while other healthy nodes send theirs, then check_members"
            ),
            Call::Silence { late_ms } => {
                write!(
                    f,
                    "check_members when all heartbeats are up to {late_ms} ms late, and again 10 hours later"
                )
            }
            Call::Subscribe => f.write_str("subscribe()"),
        }
    }
}

testbed::sides!("members_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let id = || select(NODES.to_vec());
    let cluster = (
        any::<bool>(),
        select(vec![1.0, 5.0, 8.0, 16.0]),
        select(vec![0, 12, 12, 24]),
    );
    let call = prop_oneof![
        1 => (select(vec![200, 1000, 5000]), cluster).prop_map(|(interval_ms, (is_fast, threshold, shards))| {
            Call::New { interval_ms, is_fast: is_fast && interval_ms == 1000, threshold, shards }
        }),
        8 => (id(), select(vec!["10.0.0.1", "10.0.0.2", "", " É"])).prop_map(|(node, addr)| Call::Join(node, addr)),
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

#[test]
fn members_agree_with_the_reference_and_defaults_suspicions_and_large_clusters_are_right() {
    let start = Instant::now();
    testbed::compare_sides!("members", 150, calls, Members::new(start));

    let config = ClusterConfig::default();
    check_eq(
        "`ClusterConfig::default()`",
        (
            config.heartbeat_interval,
            config.phi_threshold,
            config.num_shards,
        ),
        (Duration::from_secs(1), 8.0, 64),
        "By default, the heartbeat interval is 1 s. The default threshold for φ is 8, and the default number of \
         shards is 64. (1.2)",
    );
    check_learning(start);

    let manager = large_cluster(start);
    let state = |id| match id {
        0..10 => NodeState::Healthy,
        10..80 => NodeState::Suspected,
        _ => NodeState::Left,
    };
    let found: Vec<_> = manager
        .members()
        .iter()
        .map(|member| (member.id.0, member.state))
        .collect();
    check_items(
        &format!("`members` after {LARGE}"),
        &found,
        &Vec::from_iter((0..150).map(|id| (id, state(id)))),
        "`members` lists every node that has ever joined, sorted by id, including those that are suspected or \
         have left. (1.2, 1.6)",
    );
}

/// Nodes 1 and 5 send a heartbeat every second and every fifth second, which is not what the configuration says.
fn check_learning(start: Instant) {
    let manager = ClusterManager::new(ClusterConfig {
        heartbeat_interval: Duration::from_secs(3),
        ..ClusterConfig::default()
    });
    let at = |ms| start + Duration::from_millis(ms);
    for id in [1, 5] {
        manager.join(NodeId(id), "", start);
    }
    for second in 1..=1_100 {
        for id in [1, 5].into_iter().filter(|id| second % id == 0) {
            _ = manager.on_heartbeat(NodeId(id), at(second * 1_000));
        }
    }
    let action = "nodes 1 and 5 send heartbeats every 1 s and 5 s until 1,100 s, with a `heartbeat_interval` of 3 s";
    for (now, healthy) in [
        (1_090_000, ids([1, 5])),
        (1_101_000, ids([1, 5])),
        (1_102_900, ids([5])),
        (1_105_000, ids([5])),
        (1_107_000, ids([])),
        (1_100_000, ids([])),
    ] {
        manager.check_members(at(now));
        check_eq(
            &format!("{action}; `serving` after one more `check_members`, at {now} ms"),
            manager.serving(),
            healthy,
            "Each node's φ depends only on that node's own heartbeats. A `Suspected` node stays out of `serving` \
             until it sends a heartbeat or joins again. (1.3, 1.7)",
        );
    }
}

const LARGE: &str =
    "150 nodes joined, 70 left, and 70 were silent for 50 days until `check_members`";

fn large_cluster(start: Instant) -> ClusterManager {
    let manager = ClusterManager::new(ClusterConfig {
        num_shards: 160,
        ..ClusterConfig::default()
    });
    let later = start + Duration::from_millis(1 << 32);
    (0..150)
        .rev()
        .for_each(|id| _ = manager.join(NodeId(id), "", if id < 10 { later } else { start }));
    (80..150).for_each(|id| _ = manager.leave(NodeId(id)));
    manager.check_members(later);
    manager
}

#[test]
fn live_members_own_all_shards() {
    let start = Instant::now();
    testbed::compare_bounds!("live members", 100, calls, Members::new(start));

    let manager = large_cluster(start);
    check_eq(
        &format!("the shard counts of the ten remaining members after {LARGE}"),
        Vec::from_iter((0..10).map(|id| manager.shards_of(NodeId(id)).len())),
        vec![16; 10],
        "The healthy members must own all shards, in equal shares. (1.6)",
    );
}

/// Something that can change whether a member serves requests.
#[derive(Clone, Copy, PartialEq)]
enum MemberEvent {
    Join,
    Leave,
    Silence,
    Heartbeat,
    NotAlive,
    NotReady,
    Fit,
}

#[test]
fn requests_go_to_healthy_members_that_are_alive_and_ready() {
    const EVENTS: [(MemberEvent, &str); 7] = [
        (MemberEvent::Join, "joins"),
        (MemberEvent::Leave, "leaves"),
        (MemberEvent::Silence, "is silent until `check_members`"),
        (MemberEvent::Heartbeat, "sends a heartbeat"),
        (MemberEvent::NotAlive, "is not alive"),
        (MemberEvent::NotReady, "is not ready"),
        (MemberEvent::Fit, "is alive and ready"),
    ];
    for series in 0..7 * 7 * 7 {
        let manager = ClusterManager::new(ClusterConfig {
            num_shards: 2,
            ..ClusterConfig::default()
        });
        let (node, mut now, mut is_fit) = (NodeId(1), Instant::now(), true);
        let events = [0, series % 7, series / 7 % 7, series / 49].map(|index| EVENTS[index]);
        let labels = events.map(|(_, label)| label);
        for (step, (event, _)) in events.into_iter().enumerate() {
            now += Duration::from_secs(1);
            match event {
                MemberEvent::Join => {
                    manager.join(node, "", now);
                    is_fit = true;
                }
                MemberEvent::Leave => _ = manager.leave(node),
                MemberEvent::Silence => {
                    now += testbed::LONG;
                    manager.check_members(now);
                }
                MemberEvent::Heartbeat => _ = manager.on_heartbeat(node, now),
                MemberEvent::NotAlive | MemberEvent::NotReady | MemberEvent::Fit => {
                    let liveness = event != MemberEvent::NotAlive;
                    let readiness = event != MemberEvent::NotReady;
                    _ = manager.on_probes(
                        node,
                        HealthProbes {
                            liveness,
                            readiness,
                        },
                    );
                    is_fit = liveness && readiness;
                }
            }
            // Whether `members` shows the right state is the subject of other tests.
            let members = manager.members();
            let may_serve = members.iter().any(|member| {
                member.state == NodeState::Healthy
                    && member.probes.liveness
                    && member.probes.readiness
            });
            check_eq(
                &format!("`serving` after node 1 {}", labels[..=step].join(", then ")),
                manager.serving(),
                Vec::from_iter((step == 0 || (is_fit && may_serve)).then_some(node)),
                "`serving` must list exactly the healthy members whose latest probes say that they are alive and ready. (1.6)",
            );
        }
    }
}

/// A subscriber's waker. It runs inside the call that changes the members: there it starts a call on another thread, and
/// gives that time to end.
struct Interruption(Mutex<Option<(Sender<()>, Receiver<()>)>>);

impl Wake for Interruption {
    fn wake(self: Arc<Self>) {
        let channels = testbed::lock(&self.0).take();
        if let Some((start, ended)) = channels {
            let _ = start.send(());
            // The other call may wait for this one, so it need not end.
            let _ = ended.recv_timeout(Duration::from_millis(40));
        }
    }
}

/// Node 1 joins on another thread at the moment at which `change` notifies the subscribers.
fn join_during(manager: &ClusterManager, now: Instant, change: &dyn Fn()) {
    let ((start, started), (end, ended)) = (channel(), channel());
    let interruption = Arc::new(Interruption(Mutex::new(Some((start.clone(), ended)))));
    let mut subscriber = manager.subscribe();
    subscriber.borrow_and_update();
    let mut changed = pin!(subscriber.changed());
    let _ = changed
        .as_mut()
        .poll(&mut Context::from_waker(&Waker::from(interruption)));
    std::thread::scope(|scope| {
        scope.spawn(move || {
            // It has a limit, in case the first call panics.
            let _ = started.recv_timeout(Duration::from_secs(1));
            manager.join(NodeId(1), "", now);
            let _ = end.send(());
        });
        change();
        let _ = start.send(());
    });
}

/// A call that changes the members, and therefore notifies the subscribers.
#[derive(Clone, Copy)]
enum Notifier {
    Join,
    Leave,
    CheckMembers,
    Heartbeat,
}

/// Several threads change the members at the same time. `look` sees the cluster after that, with its members and what was
/// done. A single try may go well by chance.
fn change_on_threads(look: impl Fn(&ClusterManager, &[NodeId], &str)) {
    let now = Instant::now();
    // The more shards, the more calls wait for the one that assigns them.
    let new_manager = || {
        ClusterManager::new(ClusterConfig {
            num_shards: 512,
            ..ClusterConfig::default()
        })
    };
    let later = now + Duration::from_secs(60);
    for (notifier, call) in [
        (Notifier::Join, "join"),
        (Notifier::Join, "join"),
        (Notifier::Leave, "leave"),
        (Notifier::CheckMembers, "check_members"),
        (Notifier::Heartbeat, "on_heartbeat"),
    ] {
        let manager = new_manager();
        match notifier {
            Notifier::Leave | Notifier::CheckMembers => {
                _ = (
                    manager.join(NodeId(2), "", now),
                    manager.join(NodeId(0), "", later),
                )
            }
            Notifier::Heartbeat => {
                _ = (
                    manager.join(NodeId(0), "", now),
                    manager.check_members(later),
                )
            }
            Notifier::Join => {}
        }
        join_during(&manager, later, &|| match notifier {
            Notifier::Join => _ = manager.join(NodeId(0), "", later),
            Notifier::Leave => _ = manager.leave(NodeId(2)),
            Notifier::CheckMembers => _ = manager.check_members(later),
            Notifier::Heartbeat => _ = manager.on_heartbeat(NodeId(0), later),
        });
        look(
            &manager,
            &ids(0..2),
            &format!(
                "after node 1 joined on another thread while `{call}` notified the subscribers"
            ),
        );
    }
    for _ in 0..12 {
        let manager = new_manager();
        let join = |id| drop(manager.join(NodeId(id), "", now));
        at_once(8, |thread| join(thread as u64));
        look(
            &manager,
            &ids(0..8),
            "after nodes 0 to 7 joined at the same time, on eight threads",
        );
        at_once(8, |thread| match thread as u64 {
            id @ 0..4 => drop(manager.leave(NodeId(id))),
            id => join(id + 4),
        });
        look(
            &manager,
            &ids(4..12),
            "after nodes 0 to 3 left and nodes 8 to 11 joined at the same time, on eight threads",
        );
    }
}

#[test]
fn threads_may_change_members_together() {
    change_on_threads(|manager, members, done| {
        let counts = members.iter().map(|&node| manager.shards_of(node).len());
        let counts: Vec<usize> = counts.collect();
        let share = 512 / members.len();
        check(
            counts.iter().all(|count| *count == share),
            &format!("shard counts of the members {members:?} {done}"),
            &counts,
            &format!(
                "{share} of the 512 shards each, because the healthy members must own all shards in equal shares (1.6)"
            ),
        );
    });

    let now = Instant::now();
    let manager = ClusterManager::new(ClusterConfig {
        num_shards: 2,
        ..ClusterConfig::default()
    });
    let (node, later) = (NodeId(1), now + Duration::from_secs(60));
    manager.join(NodeId(0), "", later);
    let rule = "The healthy members must own all shards, even when several threads change the members at the same time. (1.6)";
    testbed::race(
        "making node 1 join and leave while all other methods are called",
        500,
        rule,
        move |thread, round| match (thread, round % 4) {
            (0, _) => {
                manager.join(node, "", now);
                manager.join(node, "", later);
                check_eq(
                    "the number of shards of node 1 after `join`",
                    manager.shards_of(node).len(),
                    1,
                    "A node that joins is healthy and must get its share of the shards, even while another \
                     thread uses the manager. (1.6)",
                );
                manager.join(node, "", now);
                _ = manager.leave(node);
                check_eq(
                    "the number of shards of node 1 after `leave`",
                    manager.shards_of(node).len(),
                    0,
                    "A node that has left must own no shards. Only `join` brings it back, and a late heartbeat \
                     does not. (1.6)",
                );
            }
            (_, 0) => _ = manager.check_members(later),
            (_, 1) => _ = manager.on_heartbeat(node, later),
            (_, 2) => {
                _ = manager.on_probes(
                    node,
                    HealthProbes {
                        liveness: true,
                        readiness: true,
                    },
                )
            }
            _ => {
                _ = (
                    manager.members(),
                    manager.serving(),
                    manager.subscribe(),
                    manager.shards_of(node),
                )
            }
        },
    );
}

#[test]
fn subscribers_see_what_threads_have_changed() {
    change_on_threads(|manager, members, done| {
        let seen = manager.subscribe().borrow().clone();
        check(
            seen == *members,
            &format!("the list that a subscriber sees {done}"),
            &seen,
            &format!("{members:?}, which are the healthy members (1.6)"),
        );
    });
}
