//! Criterion "membership": each node judges for itself who is alive.

use std::collections::BTreeSet;
use std::time::UNIX_EPOCH;

use testbed::{check, check_eq};

use super::members::agree;
use super::overlaps::{self, Demand};
use super::poll::now;
use crate::{ChitchatCluster, GossipMessage, GossipMode, GossipProtocol, MemberInfo, MemberState};

#[test]
fn members_agree_with_the_reference_and_overlapping_calls_lose_nothing() {
    agree("membership", true);
    overlaps::of_members(Demand::Result);
}

fn start(id: &str, generation: u64, address: &str) -> GossipProtocol {
    let node = GossipProtocol::with_seed(id.into(), GossipMode::PushPull, generation, generation);
    now(node.announce(address.into()));
    node
}

fn exchange(node: &GossipProtocol, with: &GossipProtocol) {
    let answer = now(with.handle_data(now(node.open_exchange())));
    now(node.handle_data(answer));
}

#[test]
fn a_restarted_node_is_found_at_its_new_address() {
    let (node, other) = (start("a", 1, "10.0.0.1:80"), start("b", 1, "10.0.0.2:80"));
    for _ in 0..20 {
        now(node.gossip_round());
        exchange(&node, &other);
    }
    let node = start("a", 2, "10.0.0.9:80");
    exchange(&node, &other);
    for (name, node) in [("the node itself", &node), ("another node", &other)] {
        let address = now(node.members.read())
            .get("a")
            .map(|member| member.address.clone());
        let action = format!("the address that {name} has for a node that has restarted");
        check_eq(
            &action,
            address,
            Some("10.0.0.9:80".into()),
            "A record with a greater generation is newer, even if its heartbeat is smaller. (1.5)",
        );
    }
}

#[test]
fn both_sides_of_a_partition_find_each_other_again() {
    let nodes = ["a", "b", "c", "d"].map(|id| start(id, 1, id));
    for node in &nodes[1..] {
        exchange(&nodes[0], node);
        nodes.iter().for_each(|other| exchange(node, other));
    }
    let alive = |nodes: &[GossipProtocol]| -> Vec<usize> {
        let count = |node: &GossipProtocol| {
            let members = now(node.members());
            members
                .iter()
                .filter(|member| member.state == MemberState::Alive)
                .count()
        };
        nodes.iter().map(count).collect()
    };
    let round = |is_cut: bool| {
        for (at, node) in nodes.iter().enumerate() {
            for (peer, message) in now(node.gossip_round()) {
                let to = nodes
                    .iter()
                    .position(|node| node.node_id == peer.id)
                    .expect("a member");
                if !is_cut || at / 2 == to / 2 {
                    now(node.handle_data(now(nodes[to].handle_data(message))));
                }
            }
        }
    };
    (0..40).for_each(|_| round(true));
    check_eq(
        "how many members each of four nodes considers alive, 40 rounds after they were partitioned into two pairs",
        alive(&nodes),
        vec![2; 4],
        "A member is `Dead` after 30 rounds without a newer record. So each node should consider only the two \
         nodes on its side of the partition alive. (1.7)",
    );
    (0..30).for_each(|_| round(false));
    check(
        alive(&nodes) == [4; 4],
        "how many members each of four nodes considers alive, 30 rounds after the partition has healed",
        &alive(&nodes),
        "4 each, because every round also contacts one member that is not alive (1.7)",
    );
}

pub(super) fn record(id: &str) -> MemberInfo {
    MemberInfo {
        id: id.into(),
        address: String::new(),
        state: MemberState::Alive,
        generation: 9,
        heartbeat: 1,
        metadata: [].into(),
        last_seen: 0,
    }
}

fn meet_five(node: &GossipProtocol) {
    now(node.handle_data(GossipMessage::Push(
        ["", "b", "c", "d", "é"].map(record).into(),
    )));
}

#[test]
fn dead_members_are_kept_and_asked_at_random() {
    let node = start("a", 1, "here");
    meet_five(&node);
    let mut asked = BTreeSet::new();
    for heartbeat in 2..22 {
        now(node.handle_data(GossipMessage::Push(vec![MemberInfo {
            heartbeat,
            ..record("b")
        }])));
        for round in 1..25 {
            let peers = now(node.gossip_round())
                .into_iter()
                .map(|(peer, _)| peer.id);
            asked.extend(peers.filter(|_| heartbeat > 3 && round > 11));
        }
    }
    check_eq(
        "the number of different members that are contacted in over 200 rounds, with one suspect and four dead members",
        asked.len(),
        5,
        "Each round must contact one member that is not alive, chosen at random from all suspect and dead members. (1.7)",
    );
    let asked = [testbed::MANY, 200].map(check_dead_members);
    testbed::check_items(
        "the members that a second node with the same seed contacts",
        &asked[1],
        &asked[0],
        "Two nodes with the same seed and the same calls must make the same random choices. (1.5)",
    );
}

/// Runs a node whose five members stay silent. Returns the first 60 members that it has asked.
fn check_dead_members(rounds: usize) -> Vec<String> {
    let node = start("a", 1, "here");
    meet_five(&node);
    let messages = (0..rounds).flat_map(|_| now(node.gossip_round()));
    let mut asked = Vec::from_iter(messages.map(|(peer, _)| peer.id));
    check_eq(
        &format!("how many of five dead members are contacted in the last 150 of {rounds} rounds"),
        BTreeSet::from_iter(asked.iter().rev().take(150)).len(),
        5,
        "Each round must contact one member that is not alive, chosen at random, however long it has been dead. (1.7)",
    );
    let (mut b, mut d) = (record("b"), record("d"));
    (b.heartbeat, b.last_seen) = (1 << 32, u64::MAX);
    d.generation = 10;
    now(node.handle_data(GossipMessage::PushPull(vec![b, d])));
    check_eq(
        &format!(
            "the states of b, c and d after {rounds} rounds, and then a new heartbeat of b and a \
             restart of d"
        ),
        ["b", "c", "d"].map(|id| now(node.members.read()).get(id).map(|it| it.state.clone())),
        [MemberState::Alive, MemberState::Dead, MemberState::Alive].map(Some),
        "A node keeps the records of dead members forever, and a newer record makes a member `Alive` again. (1.7, 1.8)",
    );
    asked.truncate(60);
    asked
}

#[test]
fn each_round_sends_a_new_heartbeat() {
    let node = start("a", 1, "here");
    meet_five(&node);
    for round in 1..=testbed::MANY as u64 {
        let own_heartbeat = |(_, message)| match message {
            GossipMessage::PushPull(records) => {
                let own = records.iter().find(|it| it.id == "a");
                own.map(|it| it.heartbeat)
            }
            _ => None,
        };
        check_eq(
            &format!("the node's own heartbeat in the messages of round {round}"),
            BTreeSet::from_iter(now(node.gossip_round()).into_iter().map(own_heartbeat)),
            BTreeSet::from([Some(round + 1)]),
            "`gossip_round` must raise the node's own heartbeat by 1 before it builds the round's messages. (1.7)",
        );
    }
}

#[test]
fn new_takes_the_time_and_a_random_seed() {
    let nodes = [(); 2].map(|()| GossipProtocol::new("a".into(), GossipMode::Push));
    now(nodes[0].announce("here".into()));
    let generations = [
        now(nodes[0].members()).pop().map(|it| it.generation),
        now(ChitchatCluster::new("a".into()).self_node_state()).map(|it| it.generation),
    ];
    let time = UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64;
    let is_now = generations
        .iter()
        .all(|it| it.is_some_and(|it| it.abs_diff(time) < 86_400_000));
    check(
        is_now,
        "the generations of a new `GossipProtocol` and `ChitchatCluster`",
        &generations,
        "the current time in milliseconds since 1970 (1.9)",
    );
    let [one, other] = nodes.map(|node| {
        meet_five(&node);
        Vec::from_iter(
            (0..30)
                .flat_map(|_| now(node.select_peers()))
                .map(|peer| peer.id),
        )
    });
    check(
        one != other,
        "the peers that two nodes created with `new` choose",
        &one,
        "different choices, because `new` picks a random seed (1.2)",
    );
}
