//! The six scenarios that the syllabus prints, followed by the first tests of the essential rules.

use super::driver::{Cluster, REAL_TIME};
use super::{address, config, gossip, id, listed, node1, role, sent, sync, updates};
use crate::GossipMessage::{Ping, SyncRequest};
use crate::GossipProtocol;
use crate::MemberState::{Alive, Dead, Left, Suspect};

/// Section 1.2.
#[test_kit::test]
fn bootstrap_connects_to_seeds() {
    let mut node = GossipProtocol::new(id(1), address(1), config(1000));
    let actions = node.bootstrap(vec![address(2), address(3)]);
    let requests = sent(&actions).filter(|(_, message)| matches!(message, SyncRequest { .. }));
    let mut asked: Vec<u16> = requests.map(|(to, _)| to).collect();
    asked.sort();
    assert_eq!(asked, [2, 3], "the seeds that get a SyncRequest");
}

/// Section 1.3.
#[test_kit::test]
fn probe_cycle() {
    let actions = node1(2, config(1000)).tick();
    let has_ping = sent(&actions).any(|it| matches!(it, (2, Ping { .. })));
    assert!(has_ping, "a tick must ping node2, but gave {actions:?}");
}

/// Section 1.4.
#[test_kit::test]
fn suspicion_on_timeout() {
    let mut config = config(1000);
    config.probe_timeout = 10;
    config.suspicion_multiplier = 2;
    let mut node = node1(2, config);
    node.tick();
    node.handle_timer("probe_timeout_node2");
    let state = listed(&node, 2).map(|(state, _)| state);
    assert_eq!(state, Some(Suspect), "node2 after its probe has timed out");
}

/// Section 1.5.
#[test_kit::test]
fn refute_suspicion_with_incarnation() {
    let mut node = GossipProtocol::new(id(2), address(2), config(1000));
    let actions = node.handle_message(address(1), gossip(2, (Suspect, 0)));
    let answers = sent(&actions).filter(|(to, _)| *to == 1);
    let mut news = answers.flat_map(|(_, message)| updates(message));
    let refutes = news.any(|it| it.id == id(2) && it.state == Alive && it.incarnation > 0);
    assert!(
        refutes,
        "node2 must refute node1's Suspect@0, but gave {actions:?}"
    );
}

/// Section 1.6.
#[test_kit::test]
fn metadata_propagation() {
    let mut node2 = GossipProtocol::new(id(2), address(2), config(1000));
    let actions = node1(2, config(1000)).update_metadata("role".into(), "leader".into());
    for (_, message) in sent(&actions) {
        node2.handle_message(address(1), message.clone());
    }
    let case = "node1's role at node2, which got all that update_metadata sent";
    assert_eq!(role(&node2, 1), Some("leader"), "{case}");
}

/// Section 1.6.
#[test_kit::test]
fn graceful_leave() {
    let actions = node1(2, config(1000)).leave();
    let mut news = sent(&actions).flat_map(|(_, message)| updates(message));
    let announces = news.any(|it| it.id == id(1) && it.state == Left);
    assert!(announces, "leave must gossip Left, but gave {actions:?}");
}

/// Section 1.4.
#[test_kit::test]
fn a_crashed_member_is_declared_dead() {
    let mut cluster = Cluster::new(4, config(REAL_TIME));
    assert_crash_is_noticed(&mut cluster, 4, "before the first round");

    cluster.call(2, |node| {
        node.handle_message(address(1), gossip(2, (Suspect, 0)))
    });
    cluster.run_until(20, |_| false);
    assert_crash_is_noticed(
        &mut cluster,
        2,
        "later, having refuted a suspicion and answered probes",
    );
}

fn assert_crash_is_noticed(cluster: &mut Cluster, n: u16, when: &str) {
    cluster.nodes.remove(&n);
    let is_gone = |view: &_| matches!(view, Some(Dead) | None);
    let is_noticed = cluster.run_until(500, |it| it.views_of(n).iter().all(is_gone));
    let views = cluster.views_of(n);
    let rule = "within 500 rounds, all others must declare it Dead";
    assert!(
        is_noticed,
        "node{n} crashed {when}; {rule}, but they see it as {views:?}"
    );
}

/// Section 1.4.
#[test_kit::test]
fn a_member_that_answers_is_not_declared_dead() {
    let mut cluster = Cluster::new(4, config(1000));
    cluster.reported_changes.clear();
    let has_death = cluster.run_until(100, Cluster::has_death);
    assert!(!has_death, "a member is Dead, though no message was lost");
    let suspicion = cluster
        .reported_changes
        .iter()
        .find(|(_, _, new)| *new == Suspect);
    assert_eq!(
        suspicion, None,
        "a change to Suspect, though every Ack came in time (1.3)"
    );
}

/// Section 1.5.
#[test_kit::test]
fn the_greater_incarnation_counts() {
    for (old, new) in [
        (Alive, Alive),
        (Alive, Suspect),
        (Suspect, Alive),
        (Suspect, Suspect),
    ] {
        let mut node = node1(3, config(1000));
        // The lists are made first, so their `last_update` is older than the claims.
        let lists = [4, 6].map(|incarnation| (incarnation, sync([2], incarnation)));
        let claims = [(old, 4), (new, 5), (old, 4)];
        for claim in claims {
            node.handle_message(address(3), gossip(2, claim));
        }
        assert_eq!(listed(&node, 2), Some((new, 5)), "node2 after {claims:?}");

        for ((incarnation, list), expected) in lists.into_iter().zip([(new, 5), (Alive, 6)]) {
            node.handle_message(address(3), list);
            let case = format!("node2 after {claims:?}, and a Sync with Alive@{incarnation}");
            assert_eq!(listed(&node, 2), Some(expected), "{case}");
        }
    }
}

/// Section 1.5.
#[test_kit::test]
fn a_suspect_that_refutes_survives() {
    let mut cluster = Cluster::new(2, config(1000));
    for (from, to) in [(3, 1), (1, 2)] {
        let suspicion = gossip(2, (Suspect, 0));
        cluster.call(to, |node| node.handle_message(address(from), suspicion));
    }
    let has_death = cluster.run_until(100, Cluster::has_death);
    let rule = "node2 heard Suspect@0 in time to refute it, so it must survive";
    assert!(!has_death, "{rule}, but a member was declared Dead");
}

/// Section 1.7. Gossip can miss a member by chance, so one of three changes is enough.
#[test_kit::test]
fn news_reaches_every_member() {
    let mut cluster = Cluster::new(8, config(1000));
    let has_spread = ["leader", "follower", "learner"].into_iter().any(|new| {
        cluster.call(1, |node| node.update_metadata("role".into(), new.into()));
        let knows = |node: &GossipProtocol| role(node, 1) == Some(new);
        cluster.run_until(200, |it| it.nodes.values().skip(1).all(knows))
    });
    let roles: Vec<_> = cluster.nodes.values().map(|node| role(node, 1)).collect();
    let rule = "one of node1's three changes of its role must reach all of 8 members";
    assert!(has_spread, "{rule}, but they end up with {roles:?}");
}
