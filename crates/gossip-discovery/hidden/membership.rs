//! Criterion "membership": each node judges for itself who is alive.

use std::collections::BTreeSet;
use std::time::UNIX_EPOCH;

use testbed::{MANY, check, check_eq, check_items};

use super::member_nodes::{self, exchange, look_up, push_to, run_round, select_peer_ids};
use super::member_races;
use super::members::{Scope, compare_with_reference};
use super::poll::now;
use super::rules::SAME_SEED;
use crate::{ChitchatCluster, GossipMessage, GossipMode, GossipProtocol, MemberState};

const SUSPECT_AFTER_ROUNDS: usize = 10;
const DEAD_AFTER_ROUNDS: usize = 30;

#[test]
fn members_agree_with_the_reference_and_overlapping_calls_lose_nothing() {
    compare_with_reference("membership", Scope::FailureDetection);
    member_races::no_heartbeat_is_lost();
}

fn start(id: &str, generation: u64, address: &str) -> GossipProtocol {
    let node = GossipProtocol::with_seed(id.into(), GossipMode::PushPull, generation, generation);
    now(node.announce(address.into()));
    node
}

#[test]
fn a_restarted_node_is_found_at_its_new_address() {
    let node = start("a", 1, "10.0.0.1:80");
    let other = start("b", 1, "10.0.0.2:80");
    for _ in 0..20 {
        now(node.gossip_round());
        exchange(&node, &other);
    }

    let node = start("a", 2, "10.0.0.9:80");
    exchange(&node, &other);

    for (name, node) in [("the node itself", &node), ("another node", &other)] {
        let address = look_up(node, "a").map(|member| member.address);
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
        for other in &nodes {
            exchange(node, other);
        }
    }

    let side = |node: usize| node / 2;
    for _ in 0..40 {
        run_round(&nodes, |from, to| side(from) == side(to));
    }
    check_eq(
        "how many members each of four nodes considers alive, 40 rounds after they were \
         partitioned into two pairs",
        nodes.each_ref().map(count_alive),
        [2; 4],
        "A member is `Dead` after 30 rounds without a newer record. So each node should consider \
         only the two nodes on its side of the partition alive. (1.7)",
    );

    for _ in 0..30 {
        run_round(&nodes, |_, _| true);
    }
    let alive = nodes.each_ref().map(count_alive);
    check(
        alive == [4; 4],
        "how many members each of four nodes considers alive, 30 rounds after the partition has \
         healed",
        &alive,
        "4 each, because every round also contacts one member that is not alive (1.7)",
    );
}

fn count_alive(node: &GossipProtocol) -> usize {
    now(node.members())
        .iter()
        .filter(|member| member.state == MemberState::Alive)
        .count()
}

fn add_five_members(node: &GossipProtocol) {
    push_to(
        node,
        ["", "b", "c", "d", "é"].map(member_nodes::record).into(),
    );
}

/// Runs rounds whose messages are all lost, and returns the ids of their receivers.
fn run_unanswered_rounds(node: &GossipProtocol, rounds: usize) -> Vec<String> {
    let messages = (0..rounds).flat_map(|_| now(node.gossip_round()));
    messages.map(|(peer, _)| peer.id).collect()
}

#[test]
fn dead_members_are_kept_and_asked_at_random() {
    suspect_and_dead_members_are_both_contacted();
    dead_members_are_kept_for(MANY);
    the_seed_decides_the_contacts();
}

fn the_seed_decides_the_contacts() {
    let first_contacts = || {
        let node = start("a", 1, "here");
        add_five_members(&node);
        run_unanswered_rounds(&node, 2 * DEAD_AFTER_ROUNDS)
    };
    let first_run = first_contacts();
    let second_run = first_contacts();
    check_items(
        "the members that a second node with the same seed contacts",
        &second_run,
        &first_run,
        SAME_SEED,
    );
}

fn suspect_and_dead_members_are_both_contacted() {
    /// The rounds between two heartbeats of member b, which becomes suspect but never dead.
    const PERIOD: usize = 24;
    const UNTIL_SUSPECT: usize = SUSPECT_AFTER_ROUNDS + 1;

    let node = start("a", 1, "here");
    add_five_members(&node);

    let mut contacted = BTreeSet::new();
    let mut b = member_nodes::record("b");
    for period in 0..20 {
        b.heartbeat += 1;
        push_to(&node, vec![b.clone()]);
        run_unanswered_rounds(&node, UNTIL_SUSPECT);
        let while_b_is_suspect = run_unanswered_rounds(&node, PERIOD - UNTIL_SUSPECT);
        let others_are_dead = period * PERIOD > DEAD_AFTER_ROUNDS;
        if others_are_dead {
            contacted.extend(while_b_is_suspect);
        }
    }

    check_eq(
        "the number of different members that are contacted in over 200 rounds, with one suspect \
         and four dead members",
        contacted.len(),
        5,
        "Each round must contact one member that is not alive, chosen at random from all suspect \
         and dead members. (1.7)",
    );
}

/// Runs a node whose five members stay silent for this many rounds, before two of them return.
fn dead_members_are_kept_for(rounds: usize) {
    let node = start("a", 1, "here");
    add_five_members(&node);

    let contacts = run_unanswered_rounds(&node, rounds);
    let recent: BTreeSet<_> = contacts.iter().rev().take(150).collect();
    check_eq(
        &format!("how many of five dead members are contacted in the last 150 of {rounds} rounds"),
        recent.len(),
        5,
        "Each round must contact one member that is not alive, chosen at random, however long it \
         has been dead. (1.7)",
    );

    // The heartbeat of b needs more than 32 bits, and its `last_seen` must be ignored.
    let [mut b, mut d] = ["b", "d"].map(member_nodes::record);
    b.heartbeat = 1 << 32;
    b.last_seen = u64::MAX;
    d.generation += 1;
    now(node.handle_data(GossipMessage::PushPull(vec![b, d])));
    check_eq(
        &format!(
            "the states of b, c and d after {rounds} rounds, and then a new heartbeat of b and a \
             restart of d"
        ),
        ["b", "c", "d"].map(|id| look_up(&node, id).map(|member| member.state)),
        [MemberState::Alive, MemberState::Dead, MemberState::Alive].map(Some),
        "A node keeps the records of dead members forever, and a newer record makes a member \
         `Alive` again. (1.7, 1.8)",
    );
}

#[test]
fn each_round_sends_a_new_heartbeat() {
    let node = start("a", 1, "here");
    add_five_members(&node);

    for round in 1..=MANY as u64 {
        let own_heartbeat = |(_, message)| match message {
            GossipMessage::PushPull(records) => {
                let own = records.iter().find(|record| record.id == "a");
                own.map(|record| record.heartbeat)
            }
            _ => None,
        };
        let messages = now(node.gossip_round());
        check_eq(
            &format!("the node's own heartbeat in the messages of round {round}"),
            messages.into_iter().map(own_heartbeat).collect(),
            BTreeSet::from([Some(round + 1)]),
            "`gossip_round` must raise the node's own heartbeat by 1 before it builds the round's \
             messages. (1.7)",
        );
    }
}

#[test]
fn new_takes_the_time_and_a_random_seed() {
    new_takes_the_generation_from_the_clock();
    new_picks_a_random_seed();
}

fn new_takes_the_generation_from_the_clock() {
    /// A whole day still tells milliseconds from any other unit.
    const TOLERANCE_MS: u64 = 24 * 60 * 60 * 1_000;

    let protocol = GossipProtocol::new("a".into(), GossipMode::Push);
    now(protocol.announce("here".into()));
    let cluster = ChitchatCluster::new("a".into());
    let generations = [
        now(protocol.members()).pop().map(|own| own.generation),
        now(cluster.self_node_state()).map(|own| own.generation),
    ];

    let time = UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64;
    let is_current = |generation: u64| generation.abs_diff(time) < TOLERANCE_MS;
    check(
        generations
            .iter()
            .all(|generation| generation.is_some_and(is_current)),
        "the generations of a new `GossipProtocol` and `ChitchatCluster`",
        &generations,
        "the current time in milliseconds since 1970 (1.9)",
    );
}

fn new_picks_a_random_seed() {
    let choices_of_new_node = || -> Vec<String> {
        let node = GossipProtocol::new("a".into(), GossipMode::Push);
        add_five_members(&node);
        (0..30).flat_map(|_| select_peer_ids(&node)).collect()
    };
    let choices = choices_of_new_node();
    check(
        choices != choices_of_new_node(),
        "the peers that two nodes created with `new` choose",
        &choices,
        "different choices, because `new` picks a random seed (1.2)",
    );
}
