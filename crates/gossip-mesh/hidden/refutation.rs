//! Criterion "speaking for oneself".

use std::collections::BTreeSet;

use testbed::check_eq;

use super::calls::Topic;
use super::driver::{self, Rule};
use super::members::agree;
use super::one_member::{
    alone, belief, claim, hear, hear_gossip, hear_list, member, member_of, runs, status,
    ticks_answered,
};
use super::sent_actions::{gossips, updates};
use super::simulation::names::{address, record, show, word};
use super::{check_rest, model};
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{GossipAction, GossipConfig, GossipMessage, GossipProtocol};

/// The greatest incarnation at which m1 says in `actions` that it is alive.
fn refuted_at(actions: &[GossipAction]) -> Option<u64> {
    updates(actions)
        .filter(|update| update.id.0 == "m1" && matches!(update.state, Alive))
        .map(|update| update.incarnation)
        .max()
}

/// Checks that m1 overrules a claim with the incarnation `accused_at`, either in `actions` or in
/// the next three ticks. `claim` describes it for the report.
#[track_caller]
fn check_refutation(
    node: &mut GossipProtocol,
    mut actions: Vec<GossipAction>,
    claim: &str,
    accused_at: u64,
) {
    actions.extend(ticks_answered(node, 3));
    let sent = refuted_at(&actions);
    check_eq(
        &format!(
            "Whether m1, which hears {claim} about itself, sends an Alive with a greater \
             incarnation (the greatest it sends is {sent:?})"
        ),
        sent.is_some_and(|incarnation| incarnation > accused_at),
        true,
        "A member must refute any claim about itself that it did not make, by spreading an \
         `Alive` with the claim's incarnation + 1. (1.8)",
    );
    check_eq(
        &format!("Whether m1 is alive in its own list after it hears {claim} about itself"),
        matches!(status(node, 1), Some((Alive, _))),
        true,
        "A member must refute a false claim about itself instead of accepting it, so it stays \
         `Alive` in its own list. (1.8)",
    );
}

#[test]
fn a_member_refutes_what_is_said_against_it() {
    every_kind_of_accusation_is_refuted();
    a_long_series_of_accusations_is_refuted();
    a_member_that_was_cut_off_refutes_too();
    model::claims::every_false_claim_is_outbid(&runs("false_claims"));
}

fn every_kind_of_accusation_is_refuted() {
    for (state, first, second) in [
        (Suspect, 0, 7),
        (Dead, 0, 7),
        (Suspect, 6, 900),
        (Dead, 3, 4),
        (Left, 0, 1),
        (Suspect, 1 << 32, 1 << 62),
    ] {
        let mut node = member(6);
        for accused_at in [first, second] {
            let actions = hear(&mut node, 1, state, accused_at);
            let claim = format!("{}@{accused_at}", word(state));
            check_refutation(&mut node, actions, &claim, accused_at);
        }
    }
}

fn a_member_that_was_cut_off_refutes_too() {
    let mut node = member(2);
    hear(&mut node, 2, Dead, 0);
    let mut actions = hear(&mut node, 1, Suspect, 0);
    actions.extend(hear(&mut node, 2, Alive, 1));
    check_refutation(
        &mut node,
        actions,
        "Suspect@0 (while all others are Dead)",
        0,
    );
}

fn a_long_series_of_accusations_is_refuted() {
    let mut node = member(6);
    for accused_at in 0..300 {
        let actions = hear(&mut node, 1, Suspect, accused_at);
        check_refutation(
            &mut node,
            actions,
            &format!("Suspect@{accused_at} after all smaller ones"),
            accused_at,
        );
    }

    let updates = [400, 500, 450]
        .map(|incarnation| claim(1, Dead, incarnation))
        .to_vec();
    let actions = node.handle_message(address(99), GossipMessage::Gossip { updates });
    check_refutation(
        &mut node,
        actions,
        "Dead@400, @500 and @450 in one Gossip from an unknown member",
        500,
    );
}

#[test]
fn a_restarted_member_overrules_its_earlier_life() {
    an_accusation_in_the_list_of_a_seed_is_refuted();
    an_old_alive_in_a_gossip_is_refuted();
    an_old_alive_in_a_list_is_refuted();
}

fn an_accusation_in_the_list_of_a_seed_is_refuted() {
    for state in [Dead, Left, Suspect] {
        let mut node = alone(GossipConfig::default());
        node.bootstrap(vec![address(2)]);
        let members = vec![record(2, Alive, 0), record(1, state, 3)];
        let actions = hear_list(&mut node, members);
        let claim = format!("{}@3 in a list", word(state));
        check_refutation(&mut node, actions, &claim, 3);
    }
}

fn an_old_alive_in_a_gossip_is_refuted() {
    let mut node = member(4);
    let actions = hear(&mut node, 1, Alive, 12);
    check_refutation(&mut node, actions, "Alive@12 from before a restart", 12);

    let mut node = member(4);
    let mut moved = claim(1, Alive, 0);
    moved.address = Some(address(99));
    let updates = vec![moved];
    let actions = hear_gossip(&mut node, updates);
    check_refutation(
        &mut node,
        actions,
        "Alive@0 with the address from before a restart",
        0,
    );
}

fn an_old_alive_in_a_list_is_refuted() {
    let mut labelled = record(1, Alive, 0);
    labelled.metadata.insert("role".to_owned(), "db".to_owned());
    let mut moved = record(1, Alive, 0);
    moved.address.set_ip([127, 0, 0, 2].into());

    for (entry, difference) in [(labelled, "other metadata"), (moved, "another IP address")] {
        let mut node = member(4);
        let actions = hear_list(&mut node, vec![entry]);
        check_refutation(
            &mut node,
            actions,
            &format!("Alive@0 with {difference} in a list"),
            0,
        );
    }
}

#[test]
fn a_refutation_goes_on_spreading() {
    let config = GossipConfig {
        fanout: 2,
        ..GossipConfig::default()
    };
    let mut node = member_of(30, config);
    let mut actions = hear(&mut node, 1, Suspect, 0);
    let refutation = format!("m1 {}", belief(&node, 1));
    actions.extend(ticks_answered(&mut node, 8));

    let receivers: BTreeSet<u16> = gossips(&actions)
        .into_iter()
        .filter(|(_, updates)| updates.iter().any(|update| show(update) == refutation))
        .map(|(to, _)| to)
        .collect();
    check_eq(
        &format!(
            "Whether m1 sends `{refutation}` to at least 3 members, at once or in 8 ticks (it \
             sends it to {receivers:?})"
        ),
        receivers.len() >= 3,
        true,
        "A refutation is news, so it must be spread by gossip. Every member that heard the \
         suspicion needs to hear the refutation too. (1.8, 1.9)",
    );

    driver::check(Rule::NoFalseDeath, 0..39);
}

#[test]
fn refutations_agree_with_the_reference() {
    agree("refutation", Topic::Refutation);
}

#[test]
fn the_gossip_ends_after_a_refutation() {
    check_rest(model::recovery::after_an_accusation());
}
