//! Criterion "which claim counts".

use std::time::{Duration, Instant};

use testbed::strategy::edge;

use super::calls::Topic;
use super::members::agree;
use super::{
    Random, address, belief, check_eq, claim, hears, member, record, show, ticks_answered, told,
};
use crate::{GossipMessage, MemberState, MemberUpdate};
use MemberState::{Alive, Dead, Left, Suspect};

/// A member of four that holds `state` at `incarnation` of m3, and what it holds after a claim.
fn after_claim(held: (MemberState, u64), claimed: (MemberState, u64)) -> String {
    let mut node = member(4);
    hears(&mut node, 3, Alive, held.1);
    hears(&mut node, 3, held.0, held.1);
    hears(&mut node, 3, claimed.0, claimed.1);
    belief(&node, 3)
}

#[test]
fn the_greater_incarnation_counts() {
    let states = [Alive, Suspect, Dead, Left];
    for (held, claimed) in states
        .into_iter()
        .flat_map(|one| states.map(|two| (one, two)))
    {
        let word = super::word;
        check_eq(
            &format!(
                "m1's record of m3, which is {0}@5, after a {1}@6, and after a {1}@4",
                word(held),
                word(claimed)
            ),
            [6, 4].map(|incarnation| after_claim((held, 5), (claimed, incarnation))),
            [format!("{}@6", word(claimed)), format!("{}@5", word(held))],
            "Of two claims about a member, the one with the greater incarnation wins, whatever their states are. (1.7)",
        );
    }

    for pair in edge::NUMBERS[..9].windows(2) {
        let (old, new) = ((Dead, pair[0]), (Alive, pair[1]));
        for found in [after_claim(old, new), after_claim(new, old)] {
            check_eq(
                &format!("m1's record of m3 after {old:?} and {new:?}, in either order"),
                found,
                format!("Alive@{}", new.1),
                "The claim with the greater incarnation wins, in whichever order the claims arrive. (1.7)",
            );
        }
    }
}

#[test]
fn at_equal_incarnations_an_accusation_counts() {
    for (held, claimed, then) in [
        (Alive, Suspect, "Suspect@5"),
        (Alive, Dead, "Dead@5"),
        (Suspect, Dead, "Dead@5"),
        (Suspect, Alive, "Suspect@5"),
        (Dead, Alive, "Dead@5"),
        (Dead, Suspect, "Dead@5"),
        (Dead, Left, "Left@5"),
        (Left, Dead, "Left@5"),
        (Left, Alive, "Left@5"),
    ] {
        let word = super::word;
        check_eq(
            &format!(
                "m1's record of m3, which is {}@5, after a {}@5",
                word(held),
                word(claimed)
            ),
            after_claim((held, 5), (claimed, 5)),
            then.to_string(),
            "At equal incarnations, the later state in the order `Alive` < `Suspect` < `Dead` < `Left` wins. (1.7)",
        );
    }
}

#[test]
fn the_order_of_claims_does_not_matter() {
    let mut random = Random::of("the_order_of_claims_does_not_matter");
    for _ in 0..100 {
        let mut claims: Vec<MemberUpdate> = (0..6)
            .map(|_| {
                claim(
                    3,
                    [Alive, Suspect, Dead, Left][random.below(4)],
                    [0, 1, 1 << 32][random.below(3)],
                )
            })
            .collect();
        let mut first: Option<(Vec<String>, String)> = None;
        for _ in 0..4 {
            for at in (1..claims.len()).rev() {
                claims.swap(at, random.below(at + 1));
            }
            let mut node = member(4);
            for update in &claims {
                let updates = vec![update.clone()];
                node.handle_message(address(2), GossipMessage::Gossip { updates });
            }
            let order: Vec<String> = claims.iter().map(show).collect();
            let now = belief(&node, 3);
            let (before, then) = first.get_or_insert_with(|| (order.clone(), now.clone()));
            check_eq(
                &format!(
                    "m1's record of m3 after {order:?}, compared with another member's after \
                     {before:?}"
                ),
                &now,
                then,
                "Members that hear the same claims must end up with the same record, in whichever order the \
                 claims arrive. (1.7)",
            );
        }
    }
    check_eq(
        "m1's record of m3 after Suspect@1, Alive@2 and Dead@1",
        {
            let mut node = member(4);
            for (state, incarnation) in [(Suspect, 1), (Alive, 2), (Dead, 1)] {
                hears(&mut node, 3, state, incarnation);
            }
            belief(&node, 3)
        },
        "Alive@2".to_string(),
        "The claim with the greatest incarnation wins, even over a `Dead` that arrives later. (1.7)",
    );
}

#[test]
fn clocks_decide_nothing() {
    let mut node = member(4);
    let now = Instant::now();
    let minute = Duration::from_secs(60);
    let mut held = Vec::new();
    for (state, updated) in [
        (Suspect, now.checked_sub(minute)),
        (Alive, now.checked_add(minute)),
    ] {
        let mut entry = record(3, state, 1);
        entry.last_update = updated.unwrap_or(now);
        let members = vec![entry];
        node.handle_message(address(2), GossipMessage::Sync { members });
        held.push(belief(&node, 3));
    }
    check_eq(
        "m1's record of m3 after a list with Suspect@1 and a last_update one minute ago, and after \
         one with Alive@1 and a last_update in one minute",
        held,
        vec!["Suspect@1".to_string(); 2],
        "Only the incarnation and the state decide between two claims. `last_update` must play no part, because \
         the clocks of two members cannot be compared. (1.2, 1.7)",
    );
}

#[test]
fn what_is_known_is_not_passed_on_again() {
    let mut node = member(4);
    let mut actions = hears(&mut node, 3, Alive, 3);
    actions.extend(ticks_answered(&mut node, 60));
    check_eq(
        "Whether m1 passes on the Alive@3 of m3",
        told(&actions).contains(&"m3 Alive@3".to_string()),
        true,
        "A claim that changes a member's list is news, and must be passed on. (1.9)",
    );
    for (state, incarnation) in [(Alive, 3), (Alive, 0), (Dead, 2)] {
        hears(&mut node, 3, state, incarnation);
    }
    check_eq(
        "The updates that m1 sends after it heard the Alive@3 again, and an Alive@0 and a Dead@2 \
         of m3",
        told(&ticks_answered(&mut node, 5)),
        vec![],
        "A claim that changes nothing must not be passed on, or it would circulate forever. (1.7)",
    );
}

#[test]
fn records_agree_with_the_reference() {
    agree("precedence", Topic::Precedence);
}
