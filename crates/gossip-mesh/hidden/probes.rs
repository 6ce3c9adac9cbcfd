//! Criterion "probes".

use std::collections::BTreeMap;

use testbed::{MANY, check_eq};

use super::calls::{Call, Topic};
use super::members::{agree, agree_without};
use super::one_member::{hear, hear_list, introduce, member, tick_answered, ticks_answered};
use super::sent_actions::{describe_actions, ping_targets, pings};
use super::simulation::names::{address, id, record};
use crate::MemberState::{Alive, Dead, Suspect};
use crate::{GossipConfig, GossipProtocol};

const TURN_RULE: &str = "With n other live members, a member must ping each of them at least once \
    every 2n ticks, even while members join or die. Suspects and newcomers count as live members. \
    (1.4)";

/// The members that join during a test are numbered from here.
const FIRST_NEWCOMER: u16 = 90;

/// The longest wait of each member that is pinged, in ticks.
fn longest_waits(pinged: &[u16]) -> BTreeMap<u16, usize> {
    let mut last = BTreeMap::new();
    let mut waits = BTreeMap::new();
    for (tick, &to) in (1..).zip(pinged) {
        let previous = last.insert(to, tick).unwrap_or(0);
        let wait: usize = tick - previous;
        let longest = waits.entry(to).or_insert(0);
        *longest = wait.max(*longest);
    }
    waits
}

#[test]
fn every_live_member_is_pinged_within_two_passes() {
    one_newcomer_delays_no_turn();
    many_newcomers_delay_no_turn();
    every_member_of_a_large_cluster_gets_a_turn();
}

/// This test needs claims and deaths, so it counts for the criterion "suspicion and death".
#[test]
fn suspicions_and_deaths_delay_no_turn() {
    suspects_and_newcomers_get_their_turns();
    a_death_delays_no_turn();
    a_death_ends_the_open_probe();
}

fn suspects_and_newcomers_get_their_turns() {
    for (size, joins_after) in [(4, 1), (7, 3), (12, 5), (12, 11), (89, 40)] {
        let mut node = member(size);
        hear(&mut node, 2, Suspect, 0);
        ticks_answered(&mut node, joins_after);
        hear(&mut node, FIRST_NEWCOMER, Alive, 0);

        let others = usize::from(size);
        let waits = longest_waits(&ping_targets(&ticks_answered(&mut node, 8 * others)));
        let late: Vec<_> = waits
            .iter()
            .filter(|&(_, &wait)| wait > 2 * others)
            .collect();
        check_eq(
            &format!(
                "The number of members that m1 pings in a cluster of {size} that \
                 m{FIRST_NEWCOMER} has joined, and (member, ticks) for each that waits more than \
                 {} ticks for a Ping",
                2 * others
            ),
            (waits.len(), late),
            (others, vec![]),
            TURN_RULE,
        );
    }
}

fn a_death_delays_no_turn() {
    for others in 5..=16 {
        let mut node = member(others + 1);
        let pinged = ping_targets(&ticks_answered(&mut node, usize::from(others) + 1));
        if let Some(&last) = pinged.last() {
            hear(&mut node, last, Dead, 0);
        }
        check_later_turns(node, pinged, others, "the member that was pinged last dies");
    }
}

fn a_death_ends_the_open_probe() {
    let mut node = member(2);
    node.tick();
    hear(&mut node, 2, Dead, 0);
    hear(&mut node, 2, Alive, 1);
    check_eq(
        "The members that m1 pings after its only peer m2 has died and returned during a probe",
        ping_targets(&node.tick()),
        vec![2],
        "A probe ends when its target is declared dead, so it can be pinged again. (1.4)",
    );
}

fn one_newcomer_delays_no_turn() {
    for others in 5..=24 {
        // The newcomer joins when a few members are still waiting for their second turn.
        let mut node = member(others + 1);
        let pinged = ping_targets(&ticks_answered(&mut node, 2 * usize::from(others) - 3));
        hear_list(&mut node, vec![record(FIRST_NEWCOMER, Alive, 0)]);
        check_later_turns(node, pinged, others + 1, "one member joins");
    }
}

fn many_newcomers_delay_no_turn() {
    for others in 5..=16 {
        let mut node = member(others + 1);
        let pinged = ping_targets(&ticks_answered(&mut node, usize::from(others) - 1));
        for n in 0..others {
            hear_list(&mut node, vec![record(FIRST_NEWCOMER + n, Alive, 0)]);
        }
        check_later_turns(node, pinged, 2 * others, &format!("{others} members join"));
    }
}

fn every_member_of_a_large_cluster_gets_a_turn() {
    let pinged = longest_waits(&ping_targets(&ticks_answered(&mut member(301), 600))).len();
    check_eq(
        "How many of 300 members m1 pings in 600 ticks",
        pinged,
        300,
        TURN_RULE,
    );
}

/// Keeps ticking after a `change` of the cluster, and checks that no original member waits too
/// long. `pinged` has the targets so far, and `others` is the most live peers that m1 has had.
#[track_caller]
fn check_later_turns(mut node: GossipProtocol, mut pinged: Vec<u16>, others: u16, change: &str) {
    let ticks = pinged.len();
    let max_wait = 2 * usize::from(others);
    pinged.extend(ping_targets(&ticks_answered(&mut node, 3 * max_wait)));

    let late: Vec<_> = longest_waits(&pinged)
        .into_iter()
        .filter(|&(to, wait)| to < FIRST_NEWCOMER && wait > max_wait)
        .collect();
    check_eq(
        &format!(
            "(member, ticks) for each original member that waits more than {max_wait} ticks for a \
             Ping, if {change} after {ticks} ticks"
        ),
        late,
        vec![],
        TURN_RULE,
    );
}

#[test]
fn members_ping_in_different_orders() {
    let order = |n: u16| {
        let mut node = GossipProtocol::new(id(n), address(n), GossipConfig::default());
        introduce(&mut node, 20);
        ping_targets(&ticks_answered(&mut node, 20))
    };
    let one = order(30);
    let other = order(31);
    check_eq(
        &format!("Whether m30 and m31 ping 20 members in the same order ({one:?})"),
        one == other,
        false,
        "Different members must ping their peers in different orders, so that they do not all \
         ping the same peer at once. (1.4)",
    );
}

#[test]
fn equal_inputs_give_equal_actions() {
    let run = || -> Vec<String> {
        let mut node = member(40);
        let mut all = Vec::new();
        for round in 0..25 {
            all.extend(describe_actions(&tick_answered(&mut node)));
            all.extend(describe_actions(&hear(&mut node, 2 + round, Suspect, 0)));
            all.extend(describe_actions(&hear(&mut node, 50 + round, Alive, 0)));
        }
        all
    };
    let first = run();
    let second = run();

    check_eq(
        "Whether 25 ticks with news produce more than 25 actions",
        first.len() > 25,
        true,
        "Each tick must ping a member and send the news that is waiting. (1.4, 1.9)",
    );

    for (at, action) in first.iter().enumerate() {
        testbed::check_text(
            &format!("Action {at} in the second of two runs with equal inputs"),
            second.get(at).map_or("none", String::as_str),
            action,
            "The same inputs must produce the same actions in the same order, so do not depend on \
             global randomness or on the iteration order of a `HashMap`. (1.4)",
        );
    }
}

#[test]
fn pings_and_acks_agree_with_the_reference() {
    agree_without("pings", Topic::Probes, |call| {
        matches!(call, Call::Timer(_))
    });
}

#[test]
fn probes_agree_with_the_reference_and_never_reuse_a_seq() {
    agree("probes", Topic::Probes);
    no_seq_is_reused();
}

fn no_seq_is_reused() {
    let mut node = member(3);
    let mut seqs: Vec<_> = pings(&ticks_answered(&mut node, MANY))
        .into_iter()
        .map(|(_, seq)| seq)
        .collect();
    seqs.sort_unstable();
    seqs.dedup();
    check_eq(
        "The number of different seqs in 4,200 answered ticks",
        seqs.len(),
        MANY,
        "Every `Ping` must have a `seq` that no earlier `Ping` had. (1.4)",
    );
}
