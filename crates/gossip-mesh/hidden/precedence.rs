//! Criterion "which claim counts".

use std::time::{Duration, Instant};

use testbed::strategy::edge;
use testbed::{Random, check_eq};

use super::calls::Topic;
use super::members::agree;
use super::one_member::{
    belief, claim, hear, hear_gossip, hear_list, member, show_status, ticks_answered,
};
use super::sent_actions::sent_updates;
use super::simulation::names::{record, show, word};
use super::{check_rest, model};
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{MemberState, MemberUpdate};

const STATES: [MemberState; 4] = [Alive, Suspect, Dead, Left];

/// Describes m1's record of m3 after it has held one claim and then heard another.
fn after_claim(
    (held, held_at): (MemberState, u64),
    (claimed, claimed_at): (MemberState, u64),
) -> String {
    let mut node = member(4);
    hear(&mut node, 3, Alive, held_at);
    hear(&mut node, 3, held, held_at);
    hear(&mut node, 3, claimed, claimed_at);
    belief(&node, 3)
}

/// Describes m1's record of m3 after it has heard each claim in a `Gossip` of its own.
fn after_claims(claims: &[MemberUpdate]) -> String {
    let mut node = member(4);
    for update in claims {
        hear_gossip(&mut node, vec![update.clone()]);
    }
    belief(&node, 3)
}

#[test]
fn the_greater_incarnation_counts() {
    the_incarnation_outranks_every_state();
    large_incarnations_are_compared_exactly();
}

fn the_incarnation_outranks_every_state() {
    for (held, claimed) in STATES
        .into_iter()
        .flat_map(|one| STATES.map(|two| (one, two)))
    {
        check_eq(
            &format!(
                "m1's record of m3, which is {0}@5, after a {1}@6, and after a {1}@4",
                word(held),
                word(claimed)
            ),
            [6, 4].map(|incarnation| after_claim((held, 5), (claimed, incarnation))),
            [format!("{}@6", word(claimed)), format!("{}@5", word(held))],
            "Of two claims about a member, the one with the greater incarnation wins, whatever \
             their states are. (1.7)",
        );
    }
}

fn large_incarnations_are_compared_exactly() {
    // The last number is `u64::MAX`, which is not graded.
    let [incarnations @ .., _] = edge::NUMBERS;
    for pair in incarnations.windows(2) {
        let old = (Dead, pair[0]);
        let new = (Alive, pair[1]);
        for actual in [after_claim(old, new), after_claim(new, old)] {
            check_eq(
                &format!("m1's record of m3 after {old:?} and {new:?}, in either order"),
                actual,
                format!("Alive@{}", pair[1]),
                "The claim with the greater incarnation wins, in whichever order the claims \
                 arrive. (1.7)",
            );
        }
    }
}

#[test]
fn at_equal_incarnations_an_accusation_counts() {
    for (held, claimed, expected) in [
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
        check_eq(
            &format!(
                "m1's record of m3, which is {}@5, after a {}@5",
                word(held),
                word(claimed)
            ),
            after_claim((held, 5), (claimed, 5)),
            expected.to_string(),
            "At equal incarnations, the later state in the order `Alive` < `Suspect` < `Dead` < \
             `Left` wins. (1.7)",
        );
    }
}

fn random_claim(random: &mut Random) -> MemberUpdate {
    let state = STATES[random.below(4)];
    let incarnation = [0, 1, 1 << 32][random.below(3)];
    claim(3, state, incarnation)
}

/// Describes the claim that overrules the others, as in `Dead@1`.
fn greatest(claims: &[MemberUpdate]) -> String {
    let rank = |claim: &&MemberUpdate| {
        (
            claim.incarnation,
            STATES.iter().position(|&it| it == claim.state),
        )
    };
    show_status(
        claims
            .iter()
            .max_by_key(rank)
            .map(|claim| (claim.state, claim.incarnation)),
    )
}

fn shuffle(claims: &mut [MemberUpdate], random: &mut Random) {
    for end in (1..claims.len()).rev() {
        claims.swap(end, random.below(end + 1));
    }
}

#[test]
fn the_order_of_claims_does_not_matter() {
    let mut random = Random::of("the_order_of_claims_does_not_matter");
    for _ in 0..100 {
        let mut claims: Vec<MemberUpdate> = (0..6).map(|_| random_claim(&mut random)).collect();
        let expected = greatest(&claims);
        for _ in 0..4 {
            shuffle(&mut claims, &mut random);
            let order: Vec<String> = claims.iter().map(show).collect();
            check_eq(
                &format!("m1's record of m3 after {order:?}"),
                &after_claims(&claims),
                &expected,
                "The record must be the greatest of the claims, in whichever order they arrive. (1.7)",
            );
        }
    }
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
        hear_list(&mut node, members);
        held.push(belief(&node, 3));
    }
    check_eq(
        "m1's record of m3 after a list with Suspect@1 and a last_update one minute ago, and \
         after one with Alive@1 and a last_update in one minute",
        held,
        vec!["Suspect@1".to_string(); 2],
        "Only the incarnation and the state decide between two claims. `last_update` must play no \
         part, because the clocks of two members cannot be compared. (1.2, 1.7)",
    );
}

#[test]
fn what_is_known_is_not_passed_on_again() {
    let mut node = member(4);
    let mut actions = hear(&mut node, 3, Alive, 3);
    actions.extend(ticks_answered(&mut node, 60));
    check_eq(
        "Whether m1 passes on the Alive@3 of m3",
        sent_updates(&actions).contains(&"m3 Alive@3".to_string()),
        true,
        "A claim that changes a member's list is news, and must be passed on. (1.9)",
    );

    for (state, incarnation) in [(Alive, 3), (Alive, 0), (Dead, 2)] {
        hear(&mut node, 3, state, incarnation);
    }
    check_eq(
        "The updates that m1 sends after it heard the Alive@3 again, and an Alive@0 and a Dead@2 \
         of m3",
        sent_updates(&ticks_answered(&mut node, 5)),
        vec![],
        "A claim that changes nothing must not be passed on, or it would circulate forever. (1.7)",
    );
}

#[test]
fn records_agree_with_the_reference() {
    agree("precedence", Topic::Precedence);
}

#[test]
fn the_gossip_ends_after_a_rumour() {
    check_rest(model::recovery::after_a_rumour());
}
