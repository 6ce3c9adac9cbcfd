//! Single scenarios for the essential rules. The hidden tests call the `check_` functions too, and
//! allow fewer rounds.

use std::collections::BTreeSet;

use super::driver::Cluster;
use super::{address, config, gossip, id, listed, node1, role, sent, updates};
use crate::MemberState::{Alive, Dead, Left, Suspect};

/// Section 1.2.
#[test_kit::test]
fn a_newcomer_joins() {
    check_join(500);
}

pub(crate) fn check_join(rounds: u32) {
    let mut cluster = Cluster::new(3, config(1000));
    cluster.start(4, &[1]);
    let views = |it: &Cluster| [1, 2, 3, 4].map(|n| it.views_of(n));
    let expected = [[Some(Alive); 3]; 4];
    cluster.run_until(rounds, |it| views(it) == expected);
    let case = format!("{rounds} rounds after node4 joined through node1");
    assert_eq!(
        views(&cluster),
        expected,
        "how the others see node1 to node4, {case} (1.2)"
    );
}

/// Section 1.3.
#[test_kit::test]
fn a_broken_link_kills_no_member() {
    let mut config = config(1000);
    // A refutation may take several rounds to travel through the helper.
    config.suspicion_multiplier = 25;
    // It is enough to pass with one of the two kinds of timers (1.1).
    let has_death = [false, true].into_iter().all(|replaces_timers| {
        let mut cluster = Cluster::new(3, config.clone());
        cluster.replaces_timers = replaces_timers;
        cluster.broken_link = Some((1, 2));
        cluster.run_until(100, Cluster::has_death)
    });
    let case = "only the link between node1 and node2 is broken, and node3 can reach both";
    assert!(!has_death, "a member is Dead, though {case} (1.3)");
}

/// Section 1.5.
#[test_kit::test]
fn every_suspicion_is_refuted() {
    check_refutations(200);
}

pub(crate) fn check_refutations(rounds: u32) {
    let mut config = config(1000);
    config.suspicion_multiplier = 1000;
    let mut cluster = Cluster::new(2, config);
    for count in 1..=3 {
        let (_, incarnation) = listed(&cluster.nodes[&1], 2).expect("node1 must list node2");
        let suspicion = gossip(2, (Suspect, incarnation));
        cluster.call(1, |node| node.handle_message(address(3), suspicion));
        cluster.run_until(rounds, |it| it.views_of(2) == [Some(Alive)]);
        let case = format!("node2 at node1, {rounds} rounds after node1 heard suspicion {count}");
        let rule = "a suspicion must reach the suspect, which refutes it (1.5)";
        assert_eq!(cluster.views_of(2)[0], Some(Alive), "{case}: {rule}");
    }
}

/// Section 1.5.
#[test_kit::test]
fn an_accusation_overrules_an_alive_of_the_same_incarnation() {
    for state in [Suspect, Dead] {
        let mut node = node1(3, config(1000));
        let claims = [(Alive, 4), (state, 4), (Alive, 4)];
        for claim in claims {
            node.handle_message(address(3), gossip(2, claim));
        }
        assert_eq!(listed(&node, 2), Some((state, 4)), "node2 after {claims:?}");
    }
}

/// Section 1.7.
#[test_kit::test]
fn bad_news_is_passed_on() {
    for state in [Suspect, Dead, Left] {
        let mut node = node1(8, config(1000));
        let mut actions = node.handle_message(address(3), gossip(2, (state, 0)));
        actions.extend((0..20).flat_map(|_| node.tick()));
        let mut news = sent(&actions).flat_map(|(_, message)| updates(message));
        // A cautious member may pass on a death as a suspicion.
        let is_passed_on = news.any(|it| it.id == id(2) && it.state != Alive);
        let case = format!("node1 heard that node2 is {state:?}");
        assert!(
            is_passed_on,
            "{case}, but has not gossiped that after 20 ticks"
        );
    }
}

/// Section 1.7.
#[test_kit::test]
fn news_spreads_through_a_large_cluster() {
    // The news must not have to wait behind updates about the 63 members that have just joined.
    let mut config = config(1000);
    config.max_piggyback = 100;
    // Gossip can miss members by chance, so the best of three clusters counts.
    let mut best = 0;
    for origin in 1..=3 {
        let mut cluster = Cluster::new(64, config.clone());
        cluster.call(origin, |it| {
            it.update_metadata("role".into(), "leader".into())
        });
        let informed = |it: &Cluster| it.nodes.values().filter_map(|it| role(it, origin)).count();
        if cluster.run_until(18, |it| informed(it) >= 56) {
            return;
        }
        best = best.max(informed(&cluster));
    }
    let rule = "new metadata must reach 56 of 64 members within 18 rounds";
    assert!(
        best >= 56,
        "{rule}, but reached {best} in the best of 3 runs (1.7)"
    );
}

/// Section 1.7.
#[test_kit::test]
fn a_member_does_not_contact_the_whole_cluster() {
    let mut node = node1(1000, config(1000));
    let mut actions = node.handle_message(address(3), gossip(2, (Alive, 1)));
    actions.extend(node.tick());
    let count = sent(&actions)
        .map(|(to, _)| to)
        .collect::<BTreeSet<_>>()
        .len();
    let rule = "node1 must contact a few of 1,000 members when it hears news and then ticks";
    assert!(
        (1..100).contains(&count),
        "{rule}, but it contacted {count}"
    );
}
