//! Probes through other members.

use super::model::actions::{acks, pings};
use super::{address, id, listed, node1_of};
use crate::MemberState::{Alive, Suspect};
use crate::{GossipAction, GossipMessage, GossipProtocol};

/// The receiver's port and the `seq` of the first `Ping`.
fn first_ping(actions: &[GossipAction]) -> (u16, u64) {
    let ping = pings(actions).first().copied();
    ping.unwrap_or_else(|| panic!("expected a `Ping`; got {actions:?}"))
}

/// Ticks, and lets `probe_timeout` pass. Returns the target's name, the helper's port and the
/// `seq`.
fn unanswered_ping(gossip: &mut GossipProtocol) -> (&'static str, u16, u64) {
    let (port, seq) = first_ping(&gossip.tick());
    let (target, helper) = if port == 8002 {
        ("node2", 8003)
    } else {
        ("node3", 8002)
    };
    gossip.handle_timer(&format!("probe_timeout_{target}"));
    (target, helper, seq)
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn one_broken_link_makes_no_suspect() {
    let mut gossip = node1_of(3);
    let (target, helper, seq) = unanswered_ping(&mut gossip);
    gossip.handle_message(
        address(helper),
        GossipMessage::Ack {
            seq,
            from: id(target),
        },
    );
    gossip.handle_timer(&format!("indirect_timeout_{target}"));
    assert_eq!(
        listed(&gossip, target),
        Some((Alive, 0)),
        "{target} has answered through a helper, and should stay `Alive`"
    );
}

/// Section 1.5, hint 4.
#[test_kit::test]
fn silence_on_every_path_makes_a_suspect() {
    let mut gossip = node1_of(3);
    let (target, ..) = unanswered_ping(&mut gossip);
    gossip.handle_timer(&format!("indirect_timeout_{target}"));
    assert_eq!(
        listed(&gossip, target),
        Some((Suspect, 0)),
        "{target} has answered neither node1 nor its helper, and should be `Suspect`"
    );
}

/// Section 1.5.
#[test_kit::test]
fn a_helper_waits_for_the_real_answer() {
    let has_report = |actions: &[GossipAction]| {
        acks(actions)
            .iter()
            .any(|ack| ack.to == 8003 && ack.seq == 7 && ack.from == "node2")
    };
    let mut helper = node1_of(3);
    let request = GossipMessage::PingReq {
        seq: 7,
        from: id("node3"),
        target: id("node2"),
    };
    let actions = helper.handle_message(address(8003), request);
    assert!(
        !has_report(&actions),
        "a helper should send no `Ack` before the target has answered; got {actions:?}"
    );
    let (_, seq) = first_ping(&actions);
    let actions = helper.handle_message(
        address(8002),
        GossipMessage::Ack {
            seq,
            from: id("node2"),
        },
    );
    assert!(
        has_report(&actions),
        "node3 should now get an `Ack` with its own `seq` 7, and node2 as `from`; got {actions:?}"
    );
}
