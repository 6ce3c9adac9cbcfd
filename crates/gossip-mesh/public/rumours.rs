//! Claims: how they spread, which one counts, and how a member objects.

use super::{address, id, listed, node1_of, rumour, updates};
use crate::MemberState::{Alive, Dead, Suspect};
use crate::{GossipMessage, GossipProtocol, MemberState};

/// `node3` passes on a claim.
fn hear(gossip: &mut GossipProtocol, name: &str, (state, incarnation): (MemberState, u64)) {
    gossip.handle_message(address(8003), rumour(name, state, incarnation));
}

/// Whether the next tick sends this claim to any member.
fn tick_spreads(gossip: &mut GossipProtocol, name: &str, claim: (MemberState, u64)) -> bool {
    updates(&gossip.tick())
        .any(|update| update.id == id(name) && (update.state, update.incarnation) == claim)
}

/// `node3` sends a list in which this member is `Dead`.
fn hear_list_with_death(gossip: &mut GossipProtocol, name: &str) {
    let mut members: Vec<_> = gossip.all_members().into_iter().cloned().collect();
    for member in members.iter_mut().filter(|member| member.id == id(name)) {
        member.state = Dead;
    }
    gossip.handle_message(address(8003), GossipMessage::Sync { members });
}

/// Section 1.7.
#[test_kit::test]
fn two_claims_end_the_same_in_either_order() {
    for (loser, winner) in [
        ((Alive, 4), (Suspect, 4)),
        ((Suspect, 4), (Dead, 4)),
        ((Suspect, 4), (Alive, 5)),
        ((Dead, 4), (Alive, 5)),
    ] {
        for claims in [[loser, winner], [winner, loser]] {
            let mut gossip = node1_of(3);
            for claim in claims {
                hear(&mut gossip, "node2", claim);
            }
            assert_eq!(
                listed(&gossip, "node2"),
                Some(winner),
                "of the claims {claims:?}, the one with the greater incarnation should win, and \
                 at equal incarnations the one with the worse state"
            );
        }
    }
}

/// Section 1.9.
#[test_kit::test]
fn a_listener_becomes_a_teller() {
    let mut gossip = node1_of(3);
    hear(&mut gossip, "node2", (Alive, 1));
    assert!(
        tick_spreads(&mut gossip, "node2", (Alive, 1)),
        "node1 has heard the news that node2 is `Alive` at incarnation 1, and its next tick \
         should pass that on"
    );
    let repeats = (0..30)
        .filter(|_| tick_spreads(&mut gossip, "node2", (Alive, 1)))
        .count();
    assert!(
        repeats < 30,
        "among three members, an update should be forgotten after about 5 sends, but 30 more ticks all sent it"
    );
}

/// Section 1.8, hint 2.
#[test_kit::test]
fn a_restarted_member_outbids_the_rumour() {
    for state in [Dead, Alive] {
        let mut gossip = node1_of(3);
        hear(&mut gossip, "node1", (state, 7));
        assert_eq!(
            listed(&gossip, "node1"),
            Some((Alive, 8)),
            "node1, at incarnation 0, has heard that it is {state:?} at incarnation 7, and should \
             overrule that"
        );
    }
}

/// Section 1.11.
#[test_kit::test]
fn a_list_can_accuse_but_not_kill() {
    let mut gossip = node1_of(3);
    hear_list_with_death(&mut gossip, "node2");
    assert_eq!(
        listed(&gossip, "node2"),
        Some((Suspect, 0)),
        "a `Dead` in a list should count as `Suspect`: the sender may just have been cut off"
    );
    hear_list_with_death(&mut gossip, "node1");
    assert_eq!(
        listed(&gossip, "node1"),
        Some((Alive, 1)),
        "node1 should refute what a list says against it"
    );
}
