//! Criterion "metadata and leaving".

use testbed::{check, check_eq};

use super::calls::Topic;
use super::members::agree;
use super::model;
use super::one_member::{alone, hear, member, runs_with_metadata, ticks_answered};
use super::sent_actions::{changes, contacts, sent_updates, updates};
use crate::MemberState::{Alive, Left, Suspect};
use crate::{GossipAction, GossipConfig};

#[test]
fn a_member_that_is_alone_keeps_its_news() {
    let mut node = alone(GossipConfig::default());
    node.update_metadata("role".to_string(), "db".to_string());
    ticks_answered(&mut node, 5);
    let mut actions = hear(&mut node, 2, Alive, 0);
    actions.extend(ticks_answered(&mut node, 3));
    check_eq(
        "Whether m1 sends m2, within 3 ticks, the metadata that it set before it knew any other \
         member",
        sent_updates(&actions).contains(&"m1 Alive@1".to_string()),
        true,
        "A member that is alone must keep its news until it knows another member to send it to. \
         (1.10)",
    );
}

fn announces_departure(actions: &[GossipAction]) -> bool {
    updates(actions).any(|update| update.id.0 == "m1" && update.state == Left)
}

#[test]
fn a_member_that_leaves_says_so() {
    let mut node = member(8);
    let actions = node.leave();

    check_eq(
        "The changes that leave reports",
        changes(&actions),
        vec!["m1 Alive->Left".to_string()],
        "`leave` must report the member's own change from `Alive` to `Left`. (1.10)",
    );
    check_eq(
        "Whether leave sends `m1 Left` at once",
        announces_departure(&actions),
        true,
        "`leave` must tell some other members at once, or they will think that the member has \
         failed. (1.10)",
    );
    check_eq(
        "Whether one of the next two ticks sends `m1 Left` too",
        announces_departure(&ticks_answered(&mut node, 2)),
        true,
        "The ticks after `leave` must repeat the announcement, because the first messages may be \
         lost. (1.10)",
    );
}

#[test]
fn own_news_is_not_sent_to_every_member() {
    let mut node = member(150);
    let refutation = hear(&mut node, 1, Suspect, 0);
    let metadata = node.update_metadata("role".to_owned(), "db".to_owned());
    let departure = node.leave();
    let counts = [refutation, metadata, departure].map(|actions| contacts(&actions).len());
    check(
        counts != [0; 3] && counts.iter().all(|&count| count <= 40),
        "How many of 149 members m1 tells at once of a refutation, new metadata and its departure",
        &counts,
        "only a few each time, because a member never sends a message to every member (1.9)",
    );
}

#[test]
fn a_member_that_changes_its_metadata_still_refutes() {
    model::claims::every_false_claim_is_outbid(&runs_with_metadata("claims_about_metadata"));
}

#[test]
fn metadata_and_leaving_agree_with_the_reference() {
    agree("leaving", Topic::Leaving);
}
