//! Criterion "modes": push, pull and push-pull spread a record, and lost messages only delay it.

use std::collections::BTreeSet;

use testbed::{Random, check, check_eq, seed_for};

use super::member_nodes::{MODES, exchange, push_to, record, run_round, select_peer_ids};
use super::members::{Scope, compare_with_reference};
use super::overlaps::{Access, Race, Schedule};
use super::poll::now;
use super::rules::SAME_SEED;
use super::{key_races, member_races};
use crate::{GossipMessage, GossipMode, GossipProtocol};

const COVERS_ALL_MEMBERS: &str = "The message from `open_exchange` must cover every member that \
                                  the node knows, however many there are. (1.5)";

/// This many members exceed a built-in limit such as 1,000 or 1,024.
const MANY_MEMBERS: usize = 1_100;

/// A simulation gives up if a record has not reached all nodes after this many rounds.
const MAX_ROUNDS: usize = 60;

fn node(number: usize, mode: GossipMode, test: &str) -> GossipProtocol {
    let seed = seed_for(&format!("{test} {number}")).as_u64();
    GossipProtocol::with_seed(format!("node {number}"), mode, 1, seed)
}

#[test]
fn all_modes_agree_with_the_reference_and_handle_1100_members() {
    compare_with_reference("modes", Scope::Records);
    a_pull_fetches_all_members();
    any_fanout_is_respected();
    each_mode_sends_all_members();
}

fn node_with_many_members(mode: GossipMode) -> GossipProtocol {
    let node = node(0, mode, "many");
    let records = (0..MANY_MEMBERS).map(|id| record(&id.to_string()));
    push_to(&node, records.collect());
    node
}

fn a_pull_fetches_all_members() {
    let hub = node_with_many_members(GossipMode::Pull);
    push_to(&hub, vec![record(&hub.node_id)]);
    let copy = node(1, GossipMode::Pull, "many");

    exchange(&copy, &hub);

    let action = "the number of members that a node pulls from another one, which has received \
                  1,100 records and one about itself";
    check_eq(
        action,
        now(copy.members()).len(),
        MANY_MEMBERS,
        "The answer to a `Pull` must contain every record that the asking node lacks, however \
         many there are. A node ignores records about itself. (1.5)",
    );
}

fn any_fanout_is_respected() {
    let mut node = node_with_many_members(GossipMode::Pull);
    for fanout in [0, 300, 5_000] {
        node.fanout = fanout;
        let peers: BTreeSet<_> = select_peer_ids(&node).into_iter().collect();
        check_eq(
            &format!(
                "the number of different peers that select_peers() chooses from 1,100 members \
                 with fanout {fanout}"
            ),
            peers.len(),
            fanout.min(MANY_MEMBERS),
            "`select_peers` chooses `fanout` different members that are alive, or all of them if \
             there are fewer. (1.5)",
        );
    }
}

fn each_mode_sends_all_members() {
    for mode in MODES {
        let sender = node_with_many_members(mode);
        let sent = match now(sender.open_exchange()) {
            GossipMessage::Push(records) | GossipMessage::PushPull(records) => records.len(),
            GossipMessage::Pull(digest) => digest.len(),
            GossipMessage::Ack => 0,
        };
        check_eq(
            &format!("the number of members in the `{mode:?}` message of a node that knows 1,100"),
            sent,
            MANY_MEMBERS,
            COVERS_ALL_MEMBERS,
        );
    }
}

/// Counts the rounds until 1,000 nodes know a member, if each node opens one exchange per round.
fn rounds_to_spread(mode: GossipMode, test: &str) -> usize {
    let nodes: Vec<_> = (0..1_000).map(|number| node(number, mode, test)).collect();
    let mut random = Random::of(test);
    now(nodes[0].announce("10.0.0.1:80".into()));

    let mut round = 0;
    while round < MAX_ROUNDS && nodes.iter().any(|node| now(node.members.read()).is_empty()) {
        round += 1;
        // All messages are built before any arrives, as if the nodes sent them at the same time.
        let mut messages = Vec::new();
        for (from, node) in nodes.iter().enumerate() {
            let to = (from + 1 + random.below(nodes.len() - 1)) % nodes.len();
            messages.push((to, now(node.open_exchange())));
        }
        let mut answers = Vec::new();
        for (to, message) in messages {
            answers.push(now(nodes[to].handle_data(message)));
        }
        for (node, answer) in nodes.iter().zip(answers) {
            now(node.handle_data(answer));
        }
    }
    round
}

#[test]
fn a_thousand_nodes_learn_of_a_member() {
    // The limits are far above the averages, so that an unlucky seed does not reach them.
    for (mode, average, limit) in [
        (GossipMode::Push, 18, 32),
        (GossipMode::Pull, 14, 32),
        (GossipMode::PushPull, 9, 13),
    ] {
        let rounds = rounds_to_spread(mode, &format!("spread by {mode:?}"));
        check(
            rounds <= limit,
            &format!("rounds until 1,000 nodes know a member, by `{mode:?}`"),
            &rounds,
            &format!("about {average} rounds, and at most {limit} (1.5)"),
        );
    }
}

#[test]
fn lost_messages_only_delay_a_record() {
    let nodes = nodes_that_know_each_other(100, "losses");
    let GossipMessage::PushPull(sent) = now(nodes[0].open_exchange()) else {
        panic!("`open_exchange` in mode `PushPull` returned another message (1.5)");
    };
    check_eq(
        "the number of records in the `PushPull` of a node that knows 100 members",
        sent.len(),
        100,
        COVERS_ALL_MEMBERS,
    );

    now(nodes[0].announce("new".into()));
    let knows_address = |node: &GossipProtocol| now(node.members.read())["node 0"].address == "new";
    let mut random = Random::of("losses");
    let mut rounds = 0;
    while rounds < MAX_ROUNDS && !nodes.iter().all(knows_address) {
        run_round(&nodes, |_, _| random.below(5) > 0);
        rounds += 1;
    }

    check(
        rounds <= 20,
        "rounds until 100 nodes know a new address, if every fifth message is lost",
        &rounds,
        "7 on average, and at most 20, because each round chooses its peers at random again (1.5)",
    );
}

fn nodes_that_know_each_other(count: usize, test: &str) -> Vec<GossipProtocol> {
    let mut nodes = Vec::new();
    let mut records = Vec::new();
    for number in 0..count {
        let mut node = node(number, GossipMode::PushPull, test);
        node.fanout = 1;
        now(node.announce(number.to_string()));
        records.extend(now(node.members()));
        nodes.push(node);
    }
    for node in &nodes {
        push_to(node, records.clone());
    }
    nodes
}

const PEERS: [&str; 5] = ["b", "c", "d", "e", "f"];

#[test]
fn peers_are_chosen_at_random() {
    let seed = seed_for("peers").as_u64();
    let choices = choose_two_peers(seed, 300);
    each_choice_has_two_other_members(&choices);
    all_members_are_equally_likely(&choices);
    the_seed_decides_the_choices(seed);
}

/// Creates a node a that knows `PEERS`, and returns the results of `count` calls of `select_peers`.
fn choose_two_peers(seed: u64, count: usize) -> Vec<Vec<String>> {
    let mut node = GossipProtocol::with_seed("a".into(), GossipMode::Push, 1, seed);
    node.fanout = 2;
    now(node.announce("10.0.0.1:80".into()));
    for id in PEERS {
        let peer = GossipProtocol::with_seed(id.into(), GossipMode::Push, 1, seed);
        now(peer.announce("10.0.0.2:80".into()));
        now(node.handle_data(now(peer.open_exchange())));
    }
    (0..count).map(|_| select_peer_ids(&node)).collect()
}

fn each_choice_has_two_other_members(choices: &[Vec<String>]) {
    for peers in choices {
        check(
            peers.len() == 2 && peers[0] != peers[1] && !peers.contains(&"a".into()),
            "`select_peers` with fanout 2",
            peers,
            "two different members, neither of which is the node itself (1.5)",
        );
    }
}

fn all_members_are_equally_likely(choices: &[Vec<String>]) {
    for member in PEERS {
        let times = choices.iter().flatten().filter(|id| *id == member).count();
        check(
            (60..=180).contains(&times),
            &format!(
                "how often member {member:?} is chosen in 300 choices of two peers out of five"
            ),
            &times,
            "about 120 times, because all members are equally likely (1.5)",
        );
    }
}

fn the_seed_decides_the_choices(seed: u64) {
    let choices = choose_two_peers(seed, 20);
    // Repeat the check, because two hash maps of five members have the same order 1 time in 120.
    for _ in 0..5 {
        check_eq(
            "the first choices with the same seed",
            &choose_two_peers(seed, 20),
            &choices,
            SAME_SEED,
        );
    }

    let other = choose_two_peers(!seed, 20);
    check(
        other != choices,
        "the first 20 choices with another seed",
        &other,
        "different choices than with the first seed, because the choices depend on the seed (1.5)",
    );
}

/// Checks the essential rule that no call waits forever, for members and for keys.
#[test]
fn comparisons_that_cross_end() {
    two_nodes_compare_while_both_announce();
    member_races::all_calls_return();
    key_races::all_calls_return();
}

fn two_nodes_compare_while_both_announce() {
    let [one, other] = [1, 2].map(|number| node(number, GossipMode::Push, "crossing"));
    let mut race = Race::default();
    race.hold("a.members", &one.members, Access::Write);
    race.hold("b.members", &other.members, Access::Write);
    race.add("a.check_convergence(b)", one.check_convergence(&other));
    race.add("b.check_convergence(a)", other.check_convergence(&one));
    race.add("a.announce(..)", one.announce("10.0.0.1:80".into()));
    race.add("b.announce(..)", other.announce("10.0.0.2:80".into()));
    race.run(Schedule::RoundRobin).check_all_returned();
}
