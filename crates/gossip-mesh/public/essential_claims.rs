//! In random runs, the greatest claim counts, and a member refutes false claims about itself.

use super::calls::{Status, Step, id_of, number_of};
use super::driver::{Driver, SMALL_CLUSTERS, for_seeds};
use crate::MemberState::{Alive, Dead, Suspect};
use crate::{GossipMessage, Member};

/// Section 1.7.
#[test]
fn the_list_keeps_the_greatest_claim() {
    for_seeds(20, SMALL_CLUSTERS, |driver| {
        for _ in 0..200 {
            let step = driver.random_step();
            let claims = step.call.claims();
            if claims.is_empty() {
                check_no_claim_is_undone(&step, driver);
                continue;
            }
            for (&member, &before) in step.before.range(2..) {
                let mut candidates = vec![before];
                for claim in claims.iter().filter(|it| number_of(&it.id) == member) {
                    candidates.push(match claim.state {
                        Dead if step.call.is_sync() => Status::new(Suspect, claim.incarnation),
                        _ => Status::of(claim),
                    });
                }
                let is_greatest =
                    |it: &&Status| candidates.iter().all(|&other| it.is_at_least(other));
                assert_eq!(
                    step.after.get(&member),
                    candidates.iter().find(is_greatest),
                    "node{member} was {before:?}, and the greatest claim should count (1.7); a \
                     `Dead` in a `Sync` counts as `Suspect` (1.11){}",
                    driver.history(member)
                );
            }
        }
    });
}

fn check_no_claim_is_undone(step: &Step, driver: &Driver) {
    for (&member, &before) in step.before.range(2..) {
        let after = *step.after.get(&member).unwrap_or(&before);
        assert!(
            after.incarnation == before.incarnation && after.is_at_least(before),
            "node{member} should not go from {before:?} to {after:?} unless a claim says so (1.6, \
             1.7){}",
            driver.history(member)
        );
    }
}

/// Section 1.8.
#[test]
fn every_false_claim_about_oneself_is_outbid() {
    for_seeds(20, SMALL_CLUSTERS, |driver| {
        for _ in 0..200 {
            let mut members = driver.node.all_members().into_iter();
            let own = members.find(|entry| number_of(&entry.id) == 1).cloned();
            let own = own.expect("node1 should be in its own list");
            let step = driver.random_step();
            let status = step.after[&1];
            assert!(
                status.state == Alive && status.incarnation >= own.incarnation,
                "node1 should stay `Alive`, at incarnation {} or more, but is {status:?} (1.8){}",
                own.incarnation,
                driver.history(1)
            );

            for claim in step.call.claims() {
                let is_true = Status::of(&claim) == step.before[&1]
                    && claim.address.iter().all(|it| *it == own.address)
                    && claim.metadata.iter().all(|it| *it == own.metadata);
                if claim.id != own.id || claim.incarnation < own.incarnation || is_true {
                    continue;
                }
                assert!(
                    status.incarnation > claim.incarnation,
                    "node1 was {:?} at {} with metadata {:?}, so it should raise its incarnation \
                     above that of {claim:?}, but it is now {status:?} (1.8){}",
                    step.before[&1],
                    own.address,
                    own.metadata,
                    driver.history(1)
                );
            }
        }
    });
}

/// Section 1.11, hint 1.
#[test]
fn the_answer_to_a_list_declares_no_death() {
    for_seeds(10, SMALL_CLUSTERS, |driver| {
        for round in 0..10 {
            for _ in 0..10 {
                driver.random_step();
            }

            // node2 has the same list as node1, except that it has missed the deaths.
            let mut members: Vec<Member> = driver.node.all_members().into_iter().cloned().collect();
            for member in members.iter_mut().filter(|member| member.state == Dead) {
                member.state = Alive;
                member.incarnation = member.incarnation.saturating_sub(round % 2);
            }
            let step = driver.receive(2, GossipMessage::Sync { members });
            for (receiver, update) in step.updates() {
                assert!(
                    receiver != 2 || update.state != Dead || update.id == id_of(2),
                    "the answer to a `Sync` should call {} `Suspect`, not `Dead` (1.11){}",
                    update.id.0,
                    driver.history(number_of(&update.id))
                );
            }
        }
    });
}
