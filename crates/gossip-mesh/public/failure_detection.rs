//! Probes, suspicion, refutation.

use std::collections::BTreeSet;
use std::time::Duration;

use super::model::actions::{acks, pings};
use super::{address, id, listed, node1, node1_of, rumour, sync_of};
use crate::{GossipAction, GossipConfig, GossipMessage, MemberState};

/// Section 1.4, hint 4.
#[test_kit::test]
fn a_ping_is_answered() {
    let mut gossip = node1(GossipConfig::default());
    let ping = GossipMessage::Ping {
        seq: 42,
        from: id("node2"),
    };
    let actions = gossip.handle_message(address(8002), ping);
    let answered = acks(&actions)
        .iter()
        .any(|ack| ack.to == 8002 && ack.seq == 42 && ack.from == "node1");
    assert!(
        answered,
        "a `Ping` should be answered with an `Ack` of the same `seq`, to the address that it came \
         from; got {actions:?}"
    );
}

/// Section 1.4, hint 1.
#[test_kit::test]
fn ten_members_are_pinged_in_turn() {
    let mut gossip = node1_of(11);
    let mut targets = Vec::new();
    for _ in 0..100 {
        for (port, seq) in pings(&gossip.tick()) {
            let from = id(&format!("node{}", port - 8000));
            gossip.handle_message(address(port), GossipMessage::Ack { seq, from });
            targets.push(port);
        }
    }
    let fewest = targets
        .windows(20)
        .map(|ports| ports.iter().collect::<BTreeSet<_>>().len())
        .min();
    assert_eq!(
        fewest,
        Some(10),
        "any 20 ticks in a row should ping all ten members; the ticks pinged the ports {targets:?}"
    );
}

/// Section 1.6.
#[test_kit::test]
fn a_suspicion_that_is_not_refuted_is_death() {
    for (refuted, state) in [(false, MemberState::Dead), (true, MemberState::Alive)] {
        let mut gossip = node1_of(2);
        gossip.tick();
        let actions = gossip.handle_timer("probe_timeout_node2");
        let delay = actions.iter().find_map(|action| match action {
            GossipAction::ScheduleTimer { name, delay } if name == "suspicion_node2" => {
                Some(*delay)
            }
            _ => None,
        });
        assert_eq!(
            delay,
            Some(Duration::from_secs(5)),
            "in a small cluster, a failed probe should set `suspicion_node2` to five seconds"
        );
        if refuted {
            gossip.handle_message(address(8002), rumour("node2", MemberState::Alive, 1));
        }
        gossip.handle_timer("suspicion_node2");
        assert_eq!(
            listed(&gossip, "node2").map(|(state, _)| state),
            Some(state),
            "when its suspicion timer fires, node2 should be `Dead` unless it has refuted the \
             suspicion (refuted: {refuted})"
        );
    }
}

/// Section 1.6, hint 6.
#[test_kit::test]
fn timers_work_for_any_id() {
    for name in ["db_eu_2", "suspicion_2", "Node-2.é:80"] {
        let mut gossip = node1(GossipConfig::default());
        gossip.handle_message(address(8002), sync_of(name, 8002));
        gossip.tick();
        gossip.handle_timer(&format!("probe_timeout_{name}"));
        gossip.handle_timer(&format!("suspicion_{name}"));
        assert_eq!(
            listed(&gossip, name),
            Some((MemberState::Dead, 0)),
            "the silent member {name:?} should be `Dead`: its id is everything that follows the \
             prefix of a timer's name"
        );
    }
}

/// Section 1.5, hint 1.
#[test_kit::test]
fn a_helper_pings_for_others() {
    let mut gossip = node1_of(2);
    let request = GossipMessage::PingReq {
        seq: 7,
        from: id("node3"),
        target: id("node2"),
    };
    let actions = gossip.handle_message(address(8003), request);
    assert_eq!(
        pings(&actions).iter().filter(|(to, _)| *to == 8002).count(),
        1,
        "a `PingReq` for node2 should make the helper send it one `Ping`; got {actions:?}"
    );
}
