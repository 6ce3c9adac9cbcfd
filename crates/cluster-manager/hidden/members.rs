//! Criterion "members": shards and requests go to the healthy members, and wrong suspicions are
//! undone.

use std::time::{Duration, Instant};

use testbed::{check_eq, check_items};

use super::member_calls::{Call, NODES, calls};
use super::member_races::{LONG_SILENCE, SHARDS, change_on_threads};
use super::{EQUAL_SHARES, SERVING, check, ids, manager_with_shards, or_closed};
use crate::{ClusterConfig, ClusterManager, HealthProbes, NodeId, NodeState};

testbed::sides!("members_side.rs");

#[test]
fn members_agree_with_the_reference_and_defaults_suspicions_and_large_clusters_are_right() {
    let start = Instant::now();
    testbed::compare_sides!("members", 150, calls, Members::new(start));
    the_defaults_are_the_handouts();
    each_member_has_its_own_detector(start);
    a_large_cluster_lists_all_members(start);
}

fn the_defaults_are_the_handouts() {
    let config = ClusterConfig::default();
    check_eq(
        "`ClusterConfig::default()`",
        (
            config.heartbeat_interval,
            config.phi_threshold,
            config.num_shards,
        ),
        (Duration::from_secs(1), 8.0, 64),
        "By default, the heartbeat interval is 1 s. The default threshold for φ is 8, and the \
         default number of shards is 64. (1.2)",
    );
}

fn a_large_cluster_lists_all_members(start: Instant) {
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
    let expected: Vec<_> = (0..150).map(|id| (id, state(id))).collect();
    check_items(
        &format!("`members` after {LARGE}"),
        &found,
        &expected,
        "`members` lists every node that has ever joined, sorted by id, including those that are \
         suspected or have left. (1.2, 1.6)",
    );
}

/// Node 1 sends a heartbeat every second and node 5 every five, although 3 s are configured.
fn each_member_has_its_own_detector(start: Instant) {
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

    let action = "nodes 1 and 5 send heartbeats every 1 s and 5 s until 1,100 s, with a \
                  `heartbeat_interval` of 3 s";
    for (now, healthy) in [
        // A time before the last heartbeat is no silence.
        (1_090_000, ids([1, 5])),
        // Node 1 is due, and then overdue.
        (1_101_000, ids([1, 5])),
        (1_102_900, ids([5])),
        // Node 5 is due, and then overdue.
        (1_105_000, ids([5])),
        (1_107_000, ids([])),
        // An earlier time does not end a suspicion.
        (1_100_000, ids([])),
    ] {
        manager.check_members(at(now));
        check_eq(
            &format!("{action}; `serving` after one more `check_members`, at {now} ms"),
            manager.serving(),
            healthy,
            "Each node's φ depends only on that node's own heartbeats. A `Suspected` node stays \
             out of `serving` until it sends a heartbeat or joins again. (1.3, 1.7)",
        );
    }
}

const LARGE: &str =
    "150 nodes joined, 70 left, and 70 were silent for 50 days until `check_members`";

fn large_cluster(start: Instant) -> ClusterManager {
    let manager = manager_with_shards(160);
    // As a `u32` of milliseconds, this silence would be 0.
    let later = start + Duration::from_millis(1 << 32);
    for id in (0..150).rev() {
        let joined_at = if id < 10 { later } else { start };
        manager.join(NodeId(id), "", joined_at);
    }
    for id in 80..150 {
        _ = manager.leave(NodeId(id));
    }
    manager.check_members(later);
    manager
}

#[test]
fn live_members_own_all_shards() {
    let start = Instant::now();
    testbed::compare_bounds!("live members", 100, calls, Members::new(start));
    a_silent_node_loses_its_shards(start, 1);
    a_silent_node_loses_its_shards(start, 200);

    let manager = large_cluster(start);
    check_eq(
        &format!("the shard counts of the ten remaining members after {LARGE}"),
        (0..10)
            .map(|id| manager.shards_of(NodeId(id)).len())
            .collect(),
        vec![16; 10],
        EQUAL_SHARES,
    );
}

/// Node 1 falls silent twice, for so long that the details of its detector do not matter.
fn a_silent_node_loses_its_shards(mut now: Instant, heartbeats: u32) {
    let manager = manager_with_shards(2);
    manager.join(NodeId(1), "", now);
    for (newcomer, hours) in [(NodeId(2), 1), (NodeId(3), 1_000)] {
        for _ in 0..heartbeats {
            now += Duration::from_secs(1);
            _ = manager.on_heartbeat(NodeId(1), now);
        }
        now += Duration::from_secs(hours * 3_600);
        manager.join(newcomer, "", now);
        manager.check_members(now);
        check_eq(
            &format!(
                "the number of shards of {newcomer:?}, which has just joined, after \
                 `check_members` when all others have been silent for {hours} h"
            ),
            manager.shards_of(newcomer).len(),
            2,
            EQUAL_SHARES,
        );
    }
}

#[test]
fn a_node_that_returns_stays_healthy() {
    for earlier_heartbeats in [0, 200] {
        for silence in [Duration::from_secs(5), testbed::LONG] {
            check_return_after(earlier_heartbeats, silence);
        }
    }
}

/// Node 1 sends a heartbeat every second, but falls silent three times.
fn check_return_after(earlier_heartbeats: u32, silence: Duration) {
    // How soon a suspect is trusted again is not essential.
    const HEARTBEATS_TO_RECOVER: u32 = 100;
    let manager = manager_with_shards(2);
    let mut now = Instant::now();
    manager.join(NodeId(1), "", now);
    let pass_a_second = |now: &mut Instant| {
        *now += Duration::from_secs(1);
        _ = manager.on_heartbeat(NodeId(1), *now);
        manager.check_members(*now + Duration::from_millis(100));
    };
    for _ in 0..earlier_heartbeats {
        pass_a_second(&mut now);
    }

    for outage in 1..=3 {
        now += silence;
        manager.check_members(now);
        for _ in 0..HEARTBEATS_TO_RECOVER {
            pass_a_second(&mut now);
        }

        for heartbeats in HEARTBEATS_TO_RECOVER + 1..=2 * HEARTBEATS_TO_RECOVER {
            pass_a_second(&mut now);
            check_eq(
                &format!(
                    "`serving` after silence number {outage} of node 1, which lasted {silence:?}. \
                     Since then, it has sent {heartbeats} heartbeats, one a second, and \
                     `check_members` was called 100 ms after each"
                ),
                manager.serving(),
                ids([1]),
                "A suspect whose heartbeats arrive again must become healthy, and stay so while \
                 they keep arriving. (1.6)",
            );
        }
    }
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

impl MemberEvent {
    const ALL: [Self; 7] = [
        Self::Join,
        Self::Leave,
        Self::Silence,
        Self::Heartbeat,
        Self::NotAlive,
        Self::NotReady,
        Self::Fit,
    ];

    fn describe(self) -> &'static str {
        match self {
            Self::Join => "joins",
            Self::Leave => "leaves",
            Self::Silence => "is silent until `check_members`",
            Self::Heartbeat => "sends a heartbeat",
            Self::NotAlive => "is not alive",
            Self::NotReady => "is not ready",
            Self::Fit => "is alive and ready",
        }
    }
}

#[test]
fn requests_go_to_healthy_members_that_are_alive_and_ready() {
    for third in MemberEvent::ALL {
        for second in MemberEvent::ALL {
            for first in MemberEvent::ALL {
                check_serving_after_each([MemberEvent::Join, first, second, third]);
            }
        }
    }
    for members in [2, 3, 5] {
        for unready in 0..members {
            all_others_serve(members, unready);
        }
    }
}

/// One of several members is not ready. The larger clusters have more members than shards.
fn all_others_serve(members: u64, unready: u64) {
    let manager = manager_with_shards(2);
    let now = Instant::now();
    for node in ids(0..members) {
        manager.join(node, "", now);
    }
    let probes = HealthProbes {
        liveness: true,
        readiness: false,
    };
    _ = manager.on_probes(NodeId(unready), probes);

    // The order of the list is not essential.
    let mut serving = manager.serving();
    serving.sort_unstable();
    check_eq(
        &format!(
            "`serving`, sorted, after {members} nodes have joined a cluster with 2 shards, and \
             node {unready} has reported that it is not ready"
        ),
        serving,
        ids((0..members).filter(|id| *id != unready)),
        SERVING,
    );
}

fn check_serving_after_each(events: [MemberEvent; 4]) {
    let manager = manager_with_shards(2);
    let node = NodeId(1);
    let labels = events.map(MemberEvent::describe);
    let mut now = Instant::now();
    let mut is_fit = true;

    for (step, event) in events.into_iter().enumerate() {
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

        // Other tests check the state that `members` shows, so it is trusted here, except that a
        // node certainly serves after its first `join`.
        let members = manager.members();
        let may_serve = members.iter().any(|member| {
            member.state == NodeState::Healthy && member.probes.liveness && member.probes.readiness
        });
        let serves = step == 0 || (is_fit && may_serve);
        check_eq(
            &format!("`serving` after node 1 {}", labels[..=step].join(", then ")),
            manager.serving(),
            if serves { vec![node] } else { vec![] },
            SERVING,
        );
    }
}

#[test]
fn threads_may_change_members_together() {
    change_on_threads(|manager, members, scenario| {
        let counts = members.iter().map(|&node| manager.shards_of(node).len());
        let counts: Vec<usize> = counts.collect();
        let share = SHARDS as usize / members.len();
        check(
            counts.iter().all(|count| *count == share),
            &format!("shard counts of the members {members:?} {scenario}"),
            &counts,
            &format!(
                "{share} of the {SHARDS} shards each, because the healthy members must own all \
                 shards in equal shares (1.6)"
            ),
        );
    });
    joins_and_leaves_hold_while_another_thread_calls();
}

fn joins_and_leaves_hold_while_another_thread_calls() {
    let manager = manager_with_shards(2);
    let node = NodeId(1);
    let now = Instant::now();
    let later = now + LONG_SILENCE;
    manager.join(NodeId(0), "", later);

    // If a node does not stay `Left` even without a race, another test charges for that.
    manager.join(node, "", now);
    _ = manager.leave(node);
    _ = manager.check_members(later);
    _ = manager.on_heartbeat(node, later);
    let stays_left = manager
        .members()
        .iter()
        .any(|it| it.state == NodeState::Left);

    let rule = "The healthy members must own all shards, even when several threads change the \
                members at the same time. (1.6)";
    testbed::race(
        "making node 1 join and leave while all other methods are called",
        500,
        rule,
        move |thread, round| match thread {
            0 => join_and_leave(&manager, node, now, later, stays_left),
            _ => call_another_method(&manager, node, later, round),
        },
    );
}

/// Each change follows a `join` at the earlier time, so that the other thread may be just about to
/// suspect the node.
fn join_and_leave(
    manager: &ClusterManager,
    node: NodeId,
    now: Instant,
    later: Instant,
    stays_left: bool,
) {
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
    if !stays_left {
        return;
    }
    _ = manager.check_members(later);
    _ = manager.on_heartbeat(node, later);
    check_eq(
        "the number of shards of node 1 after `leave`, `check_members` and a late heartbeat",
        manager.shards_of(node).len(),
        0,
        "A node that has left must own no shards. Only `join` brings it back, and a late \
         heartbeat does not. (1.6)",
    );
}

fn call_another_method(manager: &ClusterManager, node: NodeId, now: Instant, round: usize) {
    let probes = HealthProbes {
        liveness: true,
        readiness: true,
    };
    match round % 4 {
        0 => _ = manager.check_members(now),
        1 => _ = manager.on_heartbeat(node, now),
        2 => _ = manager.on_probes(node, probes),
        _ => {
            _ = manager.members();
            _ = manager.serving();
            _ = or_closed(|| manager.subscribe());
            _ = manager.shards_of(node);
        }
    }
}

#[test]
fn subscribers_see_what_threads_have_changed() {
    change_on_threads(|manager, members, scenario| {
        let seen = manager.subscribe().borrow().clone();
        check(
            seen == *members,
            &format!("the list that a subscriber sees {scenario}"),
            &seen,
            &format!("{members:?}, which are the healthy members (1.6)"),
        );
    });
}
