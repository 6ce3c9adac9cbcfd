//! Criterion "anti-entropy".

use testbed::check;

use super::calls::Topic;
use super::members::agree;
use super::{
    LARGE, address, belief, check_eq, hears, id, lines, member, record, sends, sync_requests,
    ticks_answered, told,
};
use crate::{GossipMessage, MemberState};
use MemberState::{Alive, Dead, Suspect};

#[test]
fn a_death_in_a_list_is_only_a_suspicion() {
    let mut node = member(5);
    hears(&mut node, 4, Suspect, 0);
    let members = (1..=5)
        .map(|n| record(n, if n > 2 { Dead } else { Alive }, u64::from(n / 5)))
        .collect();
    node.handle_message(address(2), GossipMessage::Sync { members });
    check_eq(
        "m1's records of m3 to m5 after a list of m2 in which they are Dead@0, Dead@0 (a suspect already) and Dead@1",
        [3, 4, 5].map(|n| belief(&node, n)),
        ["Suspect@0", "Suspect@0", "Suspect@1"].map(String::from),
        "A Dead in a list counts only as Suspect: m2 may have been cut off, and the suspects need \
         time to refute",
    );
    let mut node = member(5);
    hears(&mut node, 3, Dead, 0);
    let members = (1..=5).map(|n| record(n, Alive, 0)).collect();
    let actions = node.handle_message(address(2), GossipMessage::Sync { members });
    check_eq(
        "Whether m1, which has m3 Dead@0, answers m2's list with m3 Alive@0 by `m3 Dead@0`",
        told(&actions).contains(&"m3 Dead@0".to_string()),
        false,
        "What a list lacks is sent as Suspect too, not as Dead",
    );
}

#[test]
fn whole_lists_are_sent_as_by_the_reference_and_dead_members_are_asked() {
    agree("anti_entropy", Topic::AntiEntropy);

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
        "It has the whole list (1.11)",
    );
    let members = vec![record(1, Alive, 0), record(2, Alive, 0)];
    let said = told(&node.handle_message(address(2), GossipMessage::Sync { members }));
    let missing = (3..=LARGE).find(|n| !said.contains(&format!("m{n} Alive@0")));
    check_eq(
        "The first member that is missing in the answer to a list of only m1 and m2",
        missing,
        None,
        "The sender gets what its list lacks (1.11)",
    );

    for size in [3, 4] {
        let mut node = member(size);
        hears(&mut node, 2, Dead, 0);
        hears(&mut node, 3, Dead, 0);
        let asked = sync_requests(&ticks_answered(&mut node, 900));
        check(
            asked.starts_with(&[2, 3]),
            &format!(
                "The receivers of a SyncRequest in 900 ticks, with m2 and m3 Dead among {size} members"
            ),
            &asked,
            "both: every 30th tick asks a random Dead member (1.11)",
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
    let actions = node.handle_message(address(2), GossipMessage::Sync { members });
    check_eq(
        "Whether a list with three new claims causes no action",
        lines(&actions).is_empty(),
        false,
        "m1 accepts the claims, and reports the changes",
    );
    let said = told(&ticks_answered(&mut node, 5));
    check_eq(
        "Whether m1 passes on, from a list, the suspicion of m3 and the newcomers m11 and m12",
        ["m3 Suspect@0", "m11 Alive@0", "m12 Alive@0"].map(|news| said.contains(&news.to_string())),
        [true, false, false],
        "Only claims that are not Alive are passed on: the suspect has to hear of them, but a \
         newcomer would repeat the whole list to all members",
    );
}
