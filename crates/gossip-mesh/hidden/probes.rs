//! Criterion "probes".

use std::collections::BTreeMap;

use super::calls::Topic;
use super::members::agree;
use super::{
    address, check_eq, hears, id, introduce, lines, member, pings, tick_answered, ticks_answered,
};
use crate::{GossipAction, GossipConfig, GossipProtocol, MemberState};

/// The longest wait of each member that is pinged, in ticks.
fn longest_waits(pinged: &[u16]) -> BTreeMap<u16, usize> {
    let mut last = BTreeMap::new();
    let mut waits = BTreeMap::new();
    for (tick, &to) in pinged.iter().enumerate() {
        let wait = tick + 1 - last.insert(to, tick + 1).unwrap_or(0);
        let longest = waits.entry(to).or_insert(0);
        *longest = wait.max(*longest);
    }
    waits
}

fn targets(actions: &[GossipAction]) -> Vec<u16> {
    pings(actions).into_iter().map(|(to, _)| to).collect()
}

#[test]
fn every_live_member_is_pinged_within_two_passes() {
    for (size, joins_after) in [(4, 1), (7, 3), (12, 5), (12, 11), (89, 40)] {
        let mut node = member(size);
        hears(&mut node, 2, MemberState::Suspect, 0);
        ticks_answered(&mut node, joins_after);
        hears(&mut node, 90, MemberState::Alive, 0);
        let others = usize::from(size);
        let waits = longest_waits(&targets(&ticks_answered(&mut node, 8 * others)));
        let late: Vec<_> = waits
            .iter()
            .filter(|&(_, &wait)| wait > 2 * others)
            .collect();
        check_eq(
            &format!(
                "The number of members that m1 pings in a cluster of {size} that m90 has joined, \
                 and (member, ticks) for each that waits more than {} ticks for a Ping",
                2 * others
            ),
            (waits.len(), late),
            (others, vec![]),
            "With n other live members, a member must ping each of them at least once every 2n ticks. Suspects \
             and newcomers count as live members. (1.4)",
        );
    }
    for others in 5..=16 {
        check_waits_across_a_change(others, 0);
        check_waits_across_a_change(others, others);
    }

    let pinged = longest_waits(&targets(&ticks_answered(&mut member(301), 600))).len();
    check_eq(
        "How many of 300 members m1 pings in 600 ticks",
        pinged,
        300,
        "With n other live members, a member must ping each of them at least once every 2n ticks. (1.4)",
    );
}

/// m1 pings `others` members. Then `newcomers` join at once or, if there are none, the member that was pinged last
/// dies. That must not delay the next `Ping` to one of the others.
#[track_caller]
fn check_waits_across_a_change(others: u16, newcomers: u16) {
    let mut node = member(others + 1);
    let (ticks, change) = match newcomers {
        0 => (
            others + 1,
            "the member that was pinged last dies".to_string(),
        ),
        _ => (others - 1, format!("{newcomers} members join")),
    };
    let mut pinged = targets(&ticks_answered(&mut node, ticks.into()));
    if let (0, Some(&last)) = (newcomers, pinged.last()) {
        hears(&mut node, last, MemberState::Dead, 0);
    }
    for n in 0..newcomers {
        hears(&mut node, 90 + n, MemberState::Alive, 0);
    }
    let most = usize::from(others + newcomers);
    pinged.extend(targets(&ticks_answered(&mut node, 6 * most)));
    let waits = longest_waits(&pinged).into_iter();
    let late: Vec<_> = waits
        .filter(|&(to, wait)| to <= others + 1 && wait > 2 * most)
        .collect();
    check_eq(
        &format!(
            "(member, ticks) for each of m2 to m{} that waits more than {} ticks for a Ping, if \
             {change} after {ticks} ticks",
            others + 1,
            2 * most
        ),
        late,
        vec![],
        "With n other live members, a member must ping each of them at least once every 2n ticks, even while \
         members join or die. (1.4)",
    );
}

#[test]
fn members_ping_in_different_orders() {
    let order = |n: u16| {
        let mut node = GossipProtocol::new(id(n), address(n), GossipConfig::default());
        introduce(&mut node, 20);
        targets(&ticks_answered(&mut node, 20))
    };
    let (one, other) = (order(30), order(31));
    check_eq(
        &format!("Whether m30 and m31 ping 20 members in the same order ({one:?})"),
        one == other,
        false,
        "Different members must ping their peers in different orders, so that they do not all ping the same peer at once. (1.4)",
    );
}

#[test]
fn equal_inputs_give_equal_actions() {
    let story = || -> Vec<String> {
        let mut node = member(40);
        let mut all = Vec::new();
        for round in 0..25 {
            all.extend(lines(&tick_answered(&mut node)));
            all.extend(lines(&hears(&mut node, 2 + round, MemberState::Suspect, 0)));
            all.extend(lines(&hears(&mut node, 50 + round, MemberState::Alive, 0)));
        }
        all
    };
    let (once, again) = (story(), story());
    check_eq(
        "Whether 25 ticks with news produce more than 25 actions",
        once.len() > 25,
        true,
        "Each tick must ping a member and send the news that is waiting. (1.4, 1.9)",
    );
    for (at, action) in once.iter().enumerate() {
        testbed::check_text(
            &format!("Action {at} in the second of two runs with equal inputs"),
            again.get(at).map_or("none", String::as_str),
            action,
            "The same inputs must produce the same actions in the same order, so do not depend on global \
             randomness or on the iteration order of a `HashMap`. (1.4)",
        );
    }
}

#[test]
fn probes_agree_with_the_reference_and_never_reuse_a_seq() {
    agree("probes", Topic::Probes);

    let mut node = member(3);
    let mut seqs: Vec<_> = pings(&ticks_answered(&mut node, testbed::MANY))
        .into_iter()
        .map(|(_, seq)| seq)
        .collect();
    seqs.sort_unstable();
    seqs.dedup();
    check_eq(
        "The number of different seqs in 4,200 answered ticks",
        seqs.len(),
        testbed::MANY,
        "Every `Ping` must have a `seq` that no earlier `Ping` had. (1.4)",
    );
}
