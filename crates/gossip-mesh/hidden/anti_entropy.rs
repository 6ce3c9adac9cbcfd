//! Criterion "anti-entropy".

use testbed::{check, check_eq};

use super::calls::Topic;
use super::driver::{self, Rule};
use super::members::agree;
use super::one_member::{LARGE, belief, hear, hear_list, member, runs, ticks_answered};
use super::sent_actions::{describe_actions, sends, sent_updates, sync_requests};
use super::simulation::names::{address, id, record};
use super::{check_rest, model};
use crate::GossipMessage;
use crate::MemberState::{Alive, Dead, Suspect};

#[test]
fn a_death_in_a_list_is_only_a_suspicion() {
    a_received_death_counts_as_a_suspicion();
    the_answer_to_a_list_contains_no_death();
    model::claims::no_list_is_answered_with_a_death(&runs("answers_to_lists"));
}

fn a_received_death_counts_as_a_suspicion() {
    let mut node = member(5);
    hear(&mut node, 4, Suspect, 0);
    let members = vec![
        record(1, Alive, 0),
        record(2, Alive, 0),
        record(3, Dead, 0),
        record(4, Dead, 0),
        record(5, Dead, 1),
    ];
    hear_list(&mut node, members);
    check_eq(
        "m1's records of m3, m4 and m5 after m2 sends a list in which they are Dead@0, Dead@0 and \
         Dead@1 (m4 was already a suspect)",
        [3, 4, 5].map(|n| belief(&node, n)),
        ["Suspect@0", "Suspect@0", "Suspect@1"].map(String::from),
        "A `Dead` in a received member list counts only as `Suspect`. The list's sender may have \
         been cut off, so the accused members must get time to refute the claim. (1.11)",
    );
}

fn the_answer_to_a_list_contains_no_death() {
    let mut node = member(5);
    hear(&mut node, 3, Dead, 0);
    let members = (1..=5).map(|n| record(n, Alive, 0)).collect();
    let actions = hear_list(&mut node, members);
    check_eq(
        "Whether m1, which lists m3 as Dead@0, sends `m3 Dead@0` in reply to a list from m2 in \
         which m3 is Alive@0",
        sent_updates(&actions).contains(&"m3 Dead@0".to_string()),
        false,
        "A member answers a `Sync` with the claims that the received list lacks. In that answer, \
         it must send a `Dead` as `Suspect`. (1.11)",
    );
}

#[test]
fn the_greatest_claim_counts_in_gossip_and_in_lists() {
    model::claims::the_list_keeps_the_greatest_claim(&runs("greatest_claims"));
    driver::check(Rule::Incarnations, 0..19);
}

#[test]
fn whole_lists_are_sent_as_by_the_reference_and_dead_members_are_asked() {
    agree("anti_entropy", Topic::AntiEntropy);
    long_lists_are_exchanged_in_full();
    every_dead_member_is_asked_eventually();
}

fn long_lists_are_exchanged_in_full() {
    let mut node = member(LARGE);
    let actions = node.handle_message(address(2), GossipMessage::SyncRequest { from: id(2) });
    let length = sends(&actions)
        .into_iter()
        .find_map(|(_, message)| match message {
            GossipMessage::Sync { members } => Some(members.len()),
            _ => None,
        });
    check_eq(
        "The length of m1's Sync in a large cluster",
        length,
        Some(LARGE.into()),
        "A `SyncRequest` must be answered with the whole member list, however long it is. (1.11)",
    );

    let members = vec![record(1, Alive, 0), record(2, Alive, 0)];
    let sent = sent_updates(&hear_list(&mut node, members));
    let missing = (3..=LARGE).find(|n| !sent.contains(&format!("m{n} Alive@0")));
    check_eq(
        "The first member that is missing in the answer to a list of only m1 and m2",
        missing,
        None,
        "The sender of a `Sync` must be told about every live member that is missing from its \
         list. (1.11)",
    );
}

fn every_dead_member_is_asked_eventually() {
    for size in [3, 4] {
        let mut node = member(size);
        hear(&mut node, 2, Dead, 0);
        hear(&mut node, 3, Dead, 0);
        // This gives 30 random choices between the two dead members.
        let asked = sync_requests(&ticks_answered(&mut node, 900));
        check(
            asked.starts_with(&[2, 3]),
            &format!(
                "The receivers of a SyncRequest in 900 ticks, with m2 and m3 Dead among {size} \
                 members"
            ),
            &asked,
            "both m2 and m3, because every 30th tick sends a SyncRequest to a random Dead member \
             (1.11)",
        );
    }
}

#[test]
fn only_bad_news_of_a_list_are_passed_on() {
    let mut node = member(9);
    let members = vec![
        record(3, Suspect, 0),
        record(11, Alive, 0),
        record(12, Alive, 0),
    ];
    let actions = hear_list(&mut node, members);
    check_eq(
        "Whether a list with three new claims causes no action",
        describe_actions(&actions).is_empty(),
        false,
        "A member must accept the new claims in a list that it receives, and report the changes. \
         (1.11)",
    );

    let sent = sent_updates(&ticks_answered(&mut node, 5));
    check_eq(
        "Whether m1 passes on each of three claims from a list: that m3 is Suspect, and that the \
         new members m11 and m12 are Alive",
        ["m3 Suspect@0", "m11 Alive@0", "m12 Alive@0"].map(|news| sent.contains(&news.to_string())),
        [true, false, false],
        "Of the claims in a received `Sync`, a member passes on only those that are not `Alive`. \
         This keeps newcomers from repeating the whole list to everyone. (1.11)",
    );
}

#[test]
fn the_gossip_ends_after_a_partition() {
    check_rest(model::recovery::after_a_partition(6, 3));
}
