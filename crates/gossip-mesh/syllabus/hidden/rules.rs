use std::collections::BTreeSet;

use testbed::{check, check_eq};

use super::public::driver::{Cluster, REAL_TIME};
use super::public::{
    address, config, gossip, guarantees, id, listed, node1, role, sent, sync, updates,
};
use crate::GossipMessage::{Ack, Gossip, Ping, PingReq};
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{GossipAction::ScheduleTimer, GossipProtocol};

#[test]
fn one_seed_is_enough_to_join() {
    guarantees::check_join(100);
}

#[test]
fn dead_and_departed_members_are_not_alive() {
    let mut node = node1(4, config(1000));
    let size = node.cluster_size();
    node.handle_message(address(4), gossip(2, (Dead, 0)));
    node.handle_message(address(4), gossip(3, (Left, 0)));
    let rule = "Dead, Left and unknown members are not alive. (1.2)";
    for (n, state) in [(2, "Dead"), (3, "Left"), (4, "Alive"), (9, "unknown")] {
        let expected = state == "Alive";
        let action = format!("is_alive for a member that is {state}");
        check_eq(&action, node.is_alive(&id(n)), expected, rule);
        let is_listed = node.alive_members().iter().any(|it| it.id == id(n));
        let action = format!("whether alive_members includes a member that is {state}");
        check_eq(&action, is_listed, expected, rule);
    }
    let action = format!("cluster_size, which was {size}, after one member died and one left");
    check_eq(&action, node.cluster_size(), size.saturating_sub(2), rule);
}

#[test]
fn each_change_is_reported_once() {
    let mut cluster = Cluster::new(2, config(REAL_TIME));
    cluster.nodes.remove(&2);
    cluster.reported_changes.clear();
    for claim in [(Suspect, 0), (Suspect, 0), (Alive, 1), (Alive, 2)] {
        cluster.call(1, |node| node.handle_message(address(3), gossip(2, claim)));
    }
    cluster.run_until(300, Cluster::has_death);
    let states = [Alive, Suspect, Alive, Suspect, Dead];
    check_eq(
        "node1's MembershipChanges when it hears Suspect@0 twice, Alive@1 and Alive@2, and node2 is \
         silent",
        cluster.reported_changes,
        states.windows(2).map(|it| (id(2), it[0], it[1])).collect(),
        "Each change is reported once, with the old and the new state. (1.2)",
    );
}

#[test]
fn a_helper_passes_the_answer_back() {
    let mut helper = node1(3, config(1000));
    let request = PingReq {
        seq: 70,
        from: id(2),
        target: id(3),
    };
    let actions = helper.handle_message(address(2), request);
    let seq = sent(&actions).find_map(|sent| match sent {
        (3, Ping { seq, .. }) => Some(*seq),
        _ => None,
    });
    let action = "what a helper does with a PingReq from node2 about node3";
    check(seq.is_some(), action, &actions, "a Ping for node3 (1.3)");

    let seq = seq.unwrap();
    let actions = helper.handle_message(address(3), Ack { seq, from: id(3) });
    let holds = sent(&actions).any(|sent| matches!(sent, (2, Ack { .. } | Gossip { .. })));
    let action = "what a helper does with node3's Ack, after a PingReq from node2 about node3";
    check(holds, action, &actions, "an Ack for node2 (1.3)");
}

#[test]
fn a_timeout_asks_a_few_helpers() {
    let mut config = config(1000);
    config.indirect_probes = 2;
    let mut node = node1(9, config);
    let actions = node.tick();
    let is_due = |it: &_| matches!(it, ScheduleTimer { delay, .. } if delay.as_millis() == 200);
    let expected = "a timer that fires after the probe_timeout of 200 ms (1.3)";
    let action = "the actions of a tick in a cluster of nine";
    check(actions.iter().any(is_due), action, &actions, expected);
    let ping = sent(&actions).find(|(_, message)| matches!(message, Ping { .. }));
    check(ping.is_some(), action, &actions, "a Ping (1.3)");

    let (target, _) = ping.unwrap();
    let actions = node.handle_timer(&format!("probe_timeout_node{target}"));
    let requests = sent(&actions)
        .filter(|(_, it)| matches!(it, PingReq { target: about, .. } if *about == id(target)));
    let helpers: BTreeSet<u16> = requests.map(|(to, _)| to).collect();
    let holds = (1..=2).contains(&helpers.len()) && !helpers.contains(&target);
    let action =
        format!("who gets a PingReq about the silent node{target}, if indirect_probes is 2");
    check(holds, &action, &helpers, "one or two other members (1.3)");
}

#[test]
fn the_settings_decide_when_a_member_dies_and_is_removed() {
    for (multiplier, retention, rounds, expected) in [
        (100_000, 3_600_000, 50, Some(Suspect)),
        (2, 3_600_000, 50, Some(Dead)),
        (2, 20, 300, None),
    ] {
        let mut config = config(REAL_TIME);
        config.suspicion_multiplier = multiplier;
        config.dead_retention = retention;
        let mut cluster = Cluster::new(2, config);
        cluster.nodes.remove(&2);
        cluster.run_until(rounds, |it| it.views_of(2) == [None]);
        let action = format!(
            "node2's state at node1, {rounds} rounds of {REAL_TIME} ms after its crash, with a \
             suspicion_multiplier of {multiplier} and a dead_retention of {retention} ms"
        );
        let rule = "The multiplier scales the time until Dead, which lasts `dead_retention`. (1.4)";
        check_eq(&action, cluster.views_of(2)[0], expected, rule);
    }
}

/// This passes with either kind of timers (1.1), and if a solution reads the clock instead.
#[test]
fn an_earlier_suspicion_does_not_shorten_the_next() {
    let mut config = config(1000);
    config.suspicion_multiplier = 20;
    let after_a_crash = || {
        let mut cluster = Cluster::new(2, config.clone());
        cluster.nodes.remove(&2);
        cluster
    };
    let mut cluster = after_a_crash();
    let rounds_to_death = (1..=600).find(|_| cluster.run_until(1, Cluster::has_death));
    let timeout = rounds_to_death.unwrap_or(600);
    let [before, after] = [timeout * 2 / 3, timeout / 2];

    let dies_early = [false, true].into_iter().all(|replaces_timers| {
        let mut cluster = after_a_crash();
        cluster.replaces_timers = replaces_timers;
        cluster.run_until(before, |_| false);
        cluster.call(1, |node| {
            node.handle_message(address(2), gossip(2, (Alive, 1)))
        });
        cluster.run_until(after, Cluster::has_death)
    });
    let action = format!(
        "whether node2 is Dead {after} rounds after it refuted a suspicion and fell silent again, \
         if a suspicion lasts {timeout} rounds"
    );
    let rule = "The timer of a refuted suspicion no longer applies. (1.1)";
    check_eq(&action, dies_early, false, rule);
}

#[test]
fn a_member_that_has_come_back_is_not_removed() {
    let mut config = config(1000);
    config.dead_retention = 3000;
    let mut cluster = Cluster::new(2, config);
    for claim in [(Dead, 0), (Alive, 1)] {
        cluster.call(1, |node| node.handle_message(address(3), gossip(2, claim)));
    }
    // Section 1.5 also lets node2 stay dead, and then it is right to remove it.
    let is_back = cluster.views_of(2) == [Some(Alive)];
    let is_removed = cluster.run_until(10, |it| it.views_of(2) == [None]);
    let action = "whether node1 removes node2, which is Alive again after Dead@0 and Alive@1";
    let rule = "The timer of an earlier death no longer applies. (1.1)";
    check_eq(action, is_back && is_removed, false, rule);
}

#[test]
fn an_old_alive_changes_nothing() {
    for (state, old) in [(Alive, 3), (Suspect, 4), (Dead, 4), (Left, 4)] {
        let mut node = node1(3, config(1000));
        node.handle_message(address(3), sync([2], 4));
        node.handle_message(address(3), gossip(2, (state, old)));
        node.handle_message(address(3), gossip(2, (Alive, old)));
        node.handle_message(address(3), sync([2], old));
        let action = format!("node2's entry after Alive@4, {state:?}@{old} and then Alive@{old}");
        let rule = "In a Gossip or a Sync, an Alive counts only at a greater incarnation. (1.5)";
        check_eq(&action, listed(&node, 2), Some((state, 4)), rule);
    }
}

#[test]
fn a_suspect_hears_of_each_suspicion_and_refutes_it() {
    guarantees::check_refutations(40);
}

#[test]
fn the_latest_metadata_and_a_departure_reach_the_others() {
    let mut cluster = Cluster::new(3, config(1000));
    for (key, value) in [("role", "leader"), ("role", "follower"), ("zone", "eu")] {
        cluster.call(1, |node| node.update_metadata(key.into(), value.into()));
        cluster.run_until(10, |_| false);
    }
    let action = "node1's role at node2, after it set the role twice, and then another key";
    let rule = "`update_metadata` sets one key, and keeps the others. (1.6)";
    check_eq(action, role(&cluster.nodes[&2], 1), Some("follower"), rule);

    cluster.call(1, GossipProtocol::leave);
    cluster.run_until(15, |_| false);
    let action = "how the others see node1, 15 rounds after it left";
    let views = cluster.views_of(1);
    let holds = views.iter().all(|view| matches!(view, Some(Left) | None));
    check(holds, action, &views, "as Left, or not at all (1.6)");
}

#[test]
fn the_load_stays_small_among_a_thousand_members() {
    let mut config = config(1000);
    config.fanout = 2;
    config.max_piggyback = 4;
    let mut node = node1(1000, config);
    for newcomer in 1001..=1020 {
        node.handle_message(address(2), gossip(newcomer, (Alive, 0)));
    }
    let ticks: Vec<_> = (0..10).map(|_| node.tick()).collect();
    for actions in &ticks {
        let contacts = sent(actions).filter(|(_, it)| matches!(it, Ping { .. } | Gossip { .. }));
        let count = contacts.map(|(to, _)| to).collect::<BTreeSet<_>>().len();
        let action = "how many members get a Ping or Gossip from one tick, if fanout is 2";
        check(count <= 3, action, &count, "at most 3 (1.7)");
    }
    let messages = ticks.iter().flat_map(|actions| sent(actions));
    let largest = messages.map(|(_, it)| updates(it).len()).max().unwrap_or(0);
    let action = "the updates in the largest Gossip of 10 ticks, after news of 20 new members";
    let expected = "at least 2, and at most the max_piggyback of 4 (1.7)";
    check((2..=4).contains(&largest), action, &largest, expected);
}
