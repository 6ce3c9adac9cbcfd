//! Criterion "news".

use std::collections::{BTreeSet, HashMap, HashSet};

use testbed::{check, check_eq};

use super::calls::Topic;
use super::members::agree;
use super::one_member::{
    LARGE, claim, fail_probe, hear, hear_gossip, introduce, member, member_of,
    member_with_selector, runs, tick_answered, tick_until_ping_of, ticks_answered,
};
use super::sent_actions::{
    contacts, gossips, ping_targets, pings, receivers_of, sent_updates, times_sent, updates,
};
use super::simulation::names::{address, id, show};
use super::{check_rest, model};
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{GossipAction, GossipConfig, GossipMessage, GossipProtocol, MemberUpdate};

fn member_with_fanout(size: u16, fanout: usize) -> GossipProtocol {
    let config = GossipConfig {
        fanout,
        ..GossipConfig::default()
    };
    member_of(size, config)
}

#[test]
fn what_is_heard_is_passed_on() {
    every_kind_of_claim_is_passed_on();
    no_update_of_a_burst_is_dropped();
    own_findings_and_newcomers_are_passed_on();
    news_that_replaces_older_news_is_passed_on();
    a_listener_learns_of_newcomers_and_metadata();
    model::news::news_is_spread_whatever_else_happens(&runs("news"));
}

fn every_kind_of_claim_is_passed_on() {
    for state in [Suspect, Dead, Left, Alive] {
        let mut node = member(12);
        let mut actions = hear(&mut node, 3, state, 1);
        actions.extend(hear(&mut node, 4, state, 1));
        actions.extend(ticks_answered(&mut node, 20));

        for n in [3, 4] {
            let expected = claim(n, state, 1);
            let news = show(&expected);
            let receivers = receivers_of(&actions, &expected);
            check_eq(
                &format!(
                    "Whether m1 sends `{news}` to at least 2 other members in 20 ticks (it sends \
                     it to {receivers:?})"
                ),
                receivers.len() >= 2,
                true,
                "A member that hears a claim which changes its list must pass that claim on to \
                 several other members. (1.9)",
            );
        }
    }
}

fn no_update_of_a_burst_is_dropped() {
    let config = GossipConfig {
        max_piggyback: 50,
        ..GossipConfig::default()
    };
    let mut node = member_of(LARGE, config);
    let updates = (3..=LARGE).map(|n| claim(n, Alive, 1)).collect();
    let mut actions = hear_gossip(&mut node, updates);

    let mut unsent: BTreeSet<_> = (3..=LARGE).map(|n| format!("m{n} Alive@1")).collect();
    for _ in 0..1_000 {
        for news in sent_updates(&actions) {
            unsent.remove(&news);
        }
        if unsent.is_empty() {
            break;
        }
        actions = tick_answered(&mut node);
    }
    check_eq(
        "The first update that m1 has still not sent 1,000 ticks after it heard more than 1,000 \
         updates at once",
        unsent.first(),
        None,
        "A member must pass on every piece of news, however many updates are waiting to be sent. \
         (1.9)",
    );
}

fn own_findings_and_newcomers_are_passed_on() {
    let mut node = member(6);
    for (n, state, incarnation) in [(3, Suspect, 0), (3, Dead, 0), (3, Alive, 1), (9, Alive, 0)] {
        let expected = claim(n, state, incarnation);
        let news = show(&expected);
        let mut actions = match state {
            Suspect => fail_probe(&mut node, n),
            Dead => node.handle_timer(&format!("suspicion_m{n}")),
            _ => hear(&mut node, n, state, incarnation),
        };
        actions.extend(ticks_answered(&mut node, 25));
        let is_sent = receivers_of(&actions, &expected).iter().any(|&to| to != 3);
        check_eq(
            &format!(
                "Whether m1 sends `{news}` to other members, in a run where m3 fails a probe, \
                 dies and returns, and then m9 joins"
            ),
            is_sent,
            true,
            "A member must pass on every claim that changes its list, whether it heard the claim \
             by gossip or found it out itself. (1.9)",
        );
    }
}

fn news_that_replaces_older_news_is_passed_on() {
    for age in 1..=20 {
        let mut node = member_with_fanout(24, 1);
        hear_and_tick(&mut node, 1, age);
        let receivers = receivers_of(&hear_and_tick(&mut node, 2, 20), &claim(3, Alive, 2));
        check(
            !receivers.is_empty(),
            &format!(
                "The members that get `m3 Alive@2` in 20 ticks with fanout 1, if m1 hears it \
                 {age} ticks after `m3 Alive@1`"
            ),
            &receivers,
            "at least one, because news must spread however often the update that it replaces was \
             sent (1.9)",
        );
    }
}

fn a_listener_learns_of_newcomers_and_metadata() {
    let mut node = member(8);
    let mut listener = GossipProtocol::new(id(3), address(3), GossipConfig::default());
    introduce(&mut listener, 8);

    for (incarnation, role) in (0..).zip(["cache", "db", ""]) {
        let mut newcomer = claim(9, Alive, incarnation);
        newcomer.metadata = Some([("role".to_owned(), role.to_owned())].into());
        let mut actions = hear_gossip(&mut node, vec![newcomer]);
        actions.extend(ticks_answered(&mut node, 20));
        for (_, sent) in gossips(&actions) {
            hear_gossip(&mut listener, sent.to_vec());
        }

        let members = listener.all_members();
        let listed = members.iter().find(|it| it.id == id(9));
        check_eq(
            &format!(
                "The role of the newcomer m9 at a member that gets all of m1's gossip, after m1 \
                 has heard that it is {role:?}"
            ),
            listed.and_then(|it| it.metadata.get("role")),
            Some(&role.to_owned()),
            "News must reach every member, so an `Alive` has to carry the member's address and \
             its latest metadata. (1.9, 1.10)",
        );
    }
}

#[test]
fn a_tick_contacts_a_few_random_members() {
    requests_for_lists_count_towards_the_fanout();
    the_ping_counts_towards_the_fanout();
    seeds_count_towards_the_fanout();
    the_gossip_targets_vary();
}

fn requests_for_lists_count_towards_the_fanout() {
    for fanout in [1, 2] {
        let mut node = member_with_fanout(9, fanout);
        hear(&mut node, 90, Alive, 0);

        // Two of these ticks compare lists. A new death of m90 gives each tick some news.
        let mut max_contacts = 0;
        for incarnation in 1..=60 {
            hear(&mut node, 90, Dead, incarnation);
            let mut contacts = contacts(&tick_answered(&mut node));
            // With a fanout of 1, the request to a Dead member may exceed it.
            contacts.retain(|&to| fanout > 1 || to != 90);
            max_contacts = max_contacts.max(contacts.len());
        }
        check(
            (1..=fanout).contains(&max_contacts),
            &format!(
                "The greatest number of members that one of 60 ticks contacts, with news, a Dead \
                 member and fanout {fanout}"
            ),
            &max_contacts,
            "at least 1 and at most fanout, including the members that get a Ping or a \
             SyncRequest (1.9, 1.11)",
        );
    }
}

fn the_ping_counts_towards_the_fanout() {
    let mut node = member_with_fanout(61, 1);
    hear(&mut node, 2, Alive, 1);
    check_eq(
        "The number of members that a tick with news contacts, with fanout 1",
        contacts(&tick_answered(&mut node)).len(),
        1,
        "A tick may contact at most `fanout` members, including the one that it pings. (1.9)",
    );
}

fn seeds_count_towards_the_fanout() {
    for fanout in [2, 3] {
        let mut node = member_with_fanout(6, fanout);
        node.bootstrap((11..=13).map(address).collect());
        hear_gossip(&mut node, (2..=6).map(|n| claim(n, Dead, 0)).collect());

        for tick in 1..=300 {
            let receivers = contacts(&node.tick());
            check(
                receivers.len() <= fanout,
                &format!(
                    "The members that tick {tick} contacts with fanout {fanout}, while m2 to m6 \
                     are Dead and the seeds m11 to m13 do not answer"
                ),
                &receivers,
                "at most fanout members, including seeds and Dead members (1.9, 1.11)",
            );
        }
    }
}

fn the_gossip_targets_vary() {
    let mut node = member_with_fanout(61, 2);
    let mut receivers = HashSet::new();
    for tick in 1..=60 {
        hear(&mut node, 2, Alive, tick);
        let actions = tick_answered(&mut node);
        let pinged = pings(&actions);
        let others = gossips(&actions).into_iter().map(|(to, _)| to);
        receivers.extend(others.filter(|to| pinged.iter().all(|(target, _)| target != to)));
    }
    check_eq(
        &format!(
            "Whether at least 15 of 60 members get a Gossip without a Ping in 60 ticks with news \
             and fanout 2 ({} get one)",
            receivers.len()
        ),
        receivers.len() >= 15,
        true,
        "Each tick sends news to the pinged member and to other live members. Those other members \
         must be chosen at random. (1.9)",
    );
}

/// m1 hears that m3 is `Alive` at this incarnation, and ticks.
fn hear_and_tick(node: &mut GossipProtocol, incarnation: u64, ticks: usize) -> Vec<GossipAction> {
    let mut actions = hear(node, 3, Alive, incarnation);
    actions.extend(ticks_answered(node, ticks));
    actions
}

#[test]
fn an_update_is_told_more_often_in_a_larger_cluster_and_then_no_more() {
    let [small, large] = [4, 100].map(|size| {
        let mut node = member(size);
        let actions = hear_and_tick(&mut node, 1, 60);
        let times = times_sent(&actions, "m3 Alive@1");
        check_eq(
            &format!(
                "The updates that m1 still sends in a cluster of {size}, 60 ticks after the last \
                 news"
            ),
            sent_updates(&ticks_answered(&mut node, 10)),
            vec![],
            "A member must stop sending an update once it has sent that update often enough: \
             about 20 times in a cluster of 100, and less often in a smaller one. (1.9)",
        );
        times
    });
    check_eq(
        &format!(
            "Whether an update is sent more often among 100 members ({large} times) than among 4 \
             ({small})"
        ),
        0 < small && small < large,
        true,
        "The larger the cluster is, the more often a member must send each update. Otherwise some \
         members of a large cluster would miss it. (1.9)",
    );
    check(
        large >= 12,
        "How often an update is sent among 100 members",
        &large,
        "about 20 times, and at least 12 (1.9)",
    );
}

#[test]
fn a_newer_update_replaces_the_older_one() {
    let usual_copies = times_sent(&hear_and_tick(&mut member(30), 1, 40), "m3 Alive@1");
    let mut node = member(30);
    let before = times_sent(&hear_and_tick(&mut node, 1, 3), "m3 Alive@1");
    let actions = hear_and_tick(&mut node, 2, 40);
    check_eq(
        "How often m1 sends `m3 Alive@1` after it has heard `m3 Alive@2`",
        times_sent(&actions, "m3 Alive@1"),
        0,
        "A newer update about a member replaces the older one, which must not be sent any more. \
         (1.9)",
    );

    let copies = gossips(&actions).into_iter().map(|(_, updates)| {
        let about_m3 = updates.iter().filter(|update| update.id.0 == "m3");
        about_m3.count()
    });
    check_eq(
        "The greatest number of updates about m3 in one Gossip after m1 has heard `m3 Alive@2`",
        copies.max().unwrap_or_default(),
        1,
        "A newer update about a member replaces the older one in the queue, so a `Gossip` has \
         only one update about that member. (1.9)",
    );

    let new = times_sent(&actions, "m3 Alive@2");
    check(
        new > 0 && new + before / 2 >= usual_copies,
        &format!(
            "How often m1 sends `m3 Alive@2`, which replaces an update that it has sent {before} \
             times"
        ),
        &new,
        &format!(
            "about {usual_copies}, and more than 0, because an update that replaces another is \
             sent as often as any other update (1.9)"
        ),
    );
}

fn member_with_one_update_per_gossip() -> GossipProtocol {
    let config = GossipConfig {
        fanout: 2,
        max_piggyback: 1,
        ..GossipConfig::default()
    };
    member_of(100, config)
}

#[test]
fn updates_sent_least_often_go_first() {
    a_new_update_overtakes_an_old_one();
    two_new_updates_take_turns();
}

fn a_new_update_overtakes_an_old_one() {
    let mut node = member_with_one_update_per_gossip();
    let mut actions = hear(&mut node, 3, Alive, 1);
    actions.extend(ticks_answered(&mut node, 5));
    let old = times_sent(&actions, "m3 Alive@1");
    let mut actions = hear(&mut node, 4, Alive, 1);
    actions.extend(ticks_answered(&mut node, 1));

    // A member need not be told its own Alive, so the messages to m4 do not count.
    actions.retain(|action| !matches!(action, GossipAction::Send { to, .. } if to.port() == 4));
    let [new_copies, old_copies] = ["m4 Alive@1", "m3 Alive@1"].map(|news| {
        let has_news = |updates: &[MemberUpdate]| updates.iter().any(|it| show(it) == news);
        gossips(&actions)
            .iter()
            .filter(|(_, updates)| has_news(updates))
            .count()
    });
    check(
        new_copies > 0 && old_copies <= new_copies.saturating_sub(2),
        &format!(
            "How often m1 sends the new `m4 Alive@1` and the old `m3 Alive@1` (already sent {old} \
             times) up to the end of the next tick, with fanout 2 and max_piggyback 1"
        ),
        &(new_copies, old_copies),
        "the new update to be sent at least two more times than the old one, because the updates \
         that have been sent least often go first (1.9)",
    );
}

fn two_new_updates_take_turns() {
    let mut node = member_with_one_update_per_gossip();
    let updates = vec![claim(3, Alive, 1), claim(4, Alive, 1)];
    let mut actions = hear_gossip(&mut node, updates);
    actions.extend(ticks_answered(&mut node, 6));
    let times = ["m3 Alive@1", "m4 Alive@1"].map(|news| times_sent(&actions, news));
    check(
        times[0].abs_diff(times[1]) <= 5,
        "How often m1 sends each of two updates from one Gossip in 6 ticks, with fanout 2 and \
         max_piggyback 1",
        &times,
        "numbers that differ by at most 5, because the updates that have been sent least often go \
         first (1.9)",
    );
}

#[test]
fn a_selector_chooses_targets_and_helpers() {
    let config = GossipConfig {
        fanout: 6,
        indirect_probes: 6,
        ..GossipConfig::default()
    };
    // m1 is the member itself, m99 is unknown and m3 is dead, so only m6 and m7 are suitable.
    let mut node = member_with_selector(30, config, &[6, 1, 99, 3, 7]);
    hear(&mut node, 3, Dead, 0);

    let actions = ticks_answered(&mut node, 3);
    let mut told: BTreeSet<u16> = gossips(&actions).into_iter().map(|(to, _)| to).collect();
    told.retain(|to| [6, 7].contains(to) || !ping_targets(&actions).contains(to));
    tick_until_ping_of(&mut node, 20, 60);
    let asked = contacts(&node.handle_timer("probe_timeout_m20"));
    for (message, receivers) in [("news without a Ping", told), ("a PingReq for m20", asked)] {
        check(
            !receivers.is_empty() && receivers.is_subset(&[6, 7].into()),
            &format!(
                "The members that get {message}, if the selector proposes m6, m1 (itself), m99 \
                 (unknown), m3 (Dead) and m7"
            ),
            &receivers,
            "6, 7 or both, because m1 must use the members that the selector proposes, and leave \
             out those that are not suitable (1.9)",
        );
    }

    check_eq(
        "The number of members that the next tick pings",
        pings(&node.tick()).len(),
        1,
        "The selector proposes only gossip targets and helpers. Each tick must still ping the \
         member whose turn it is. (1.9)",
    );

    let mut runs = runs("selectors");
    runs.uses_selectors = true;
    model::probes::only_a_failed_probe_raises_a_suspicion(&runs);
}

#[test]
fn news_agrees_with_the_reference_and_carries_all_metadata() {
    agree("dissemination", Topic::News);
    large_metadata_is_sent_in_full();
}

fn large_metadata_is_sent_in_full() {
    // The value is too long for a UDP datagram, or for a 16-bit length.
    let value = "é".repeat(35_000);
    let mut node = member(4);
    let mut metadata: HashMap<_, _> = (0..70)
        .map(|key| (key.to_string(), String::new()))
        .collect();
    metadata.insert("long".to_owned(), value);
    let mut update = claim(3, Alive, 1);
    update.metadata = Some(metadata.clone());
    let mut actions = hear_gossip(&mut node, vec![update]);
    actions.extend(ticks_answered(&mut node, 3));
    check_eq(
        "Whether m1 passes on all 71 entries of m3's metadata, one of which has 70,000 bytes",
        updates(&actions).any(|sent| sent.metadata.as_ref() == Some(&metadata)),
        true,
        "An `Alive` update must carry all of the member's metadata, however large it is. (1.9, \
         1.10)",
    );
}

#[test]
fn a_suspect_hears_of_its_suspicion() {
    an_old_accusation_is_still_sent_to_the_accused();
    ticks_continue_after_the_accused_is_removed();
}

fn an_old_accusation_is_still_sent_to_the_accused() {
    for state in [Suspect, Dead] {
        let mut node = member(5);
        hear(&mut node, 3, state, 0);
        ticks_answered(&mut node, 60);
        let actions = if matches!(state, Suspect) {
            tick_until_ping_of(&mut node, 3, 10).0
        } else {
            let ping = GossipMessage::Ping {
                seq: 3,
                from: id(3),
            };
            node.handle_message(address(3), ping)
        };
        let expected = claim(3, state, 0);
        let news = show(&expected);
        check_eq(
            &format!(
                "Whether m1 sends `{news}` to m3 along with its Ping or Ack, 60 ticks after that \
                 claim was news"
            ),
            receivers_of(&actions, &expected).contains(&3),
            true,
            "A member can refute only a claim that it has heard. So as long as m1 does not list \
             m3 as `Alive`, m1 must send that claim with every `Ping` and `Ack` to m3. (1.9)",
        );
    }
}

fn ticks_continue_after_the_accused_is_removed() {
    let config = GossipConfig {
        max_piggyback: 1,
        ..GossipConfig::default()
    };
    let mut node = member_of(5, config);
    hear(&mut node, 3, Dead, 0);
    let from = id(3);
    node.handle_message(address(3), GossipMessage::Ping { seq: 3, from });
    node.handle_timer("reap_m3");
    check_eq(
        "The number of members that m1 pings in the tick after it told m3 that it is Dead, and \
         removed it",
        pings(&node.tick()).len(),
        1,
        "After a dead member has been removed from the list, each tick must still ping one of the \
         live members. (1.4, 1.6)",
    );
}

#[test]
fn the_gossip_ends_after_missed_news() {
    check_rest(model::recovery::after_missed_news(6, 3));
}
