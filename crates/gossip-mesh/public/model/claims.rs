//! Checks in random runs which claims m1 believes and refutes.

use super::actions::gossips;
use super::driver::{RUN_LEN, Run, Runs, SMALL_CLUSTERS};
use super::events::{Entry, Event, Transition};
use super::names::{number_of, show};
use crate::MemberState::{Alive, Dead, Suspect};
use crate::{GossipMessage, Member, MemberState, MemberUpdate};

pub fn the_list_keeps_the_greatest_claim(runs: &Runs) {
    for mut run in runs.take(25, SMALL_CLUSTERS) {
        for _ in 0..RUN_LEN {
            let step = run.random_step();
            if step.event.claims().is_empty() {
                check_no_claim_is_undone(&step, &run);
            } else {
                check_merge(&step, &run);
            }
        }
    }
}

fn check_merge(step: &Transition, run: &Run) {
    let mut expected = step.before.as_ref().clone();
    for update in step.event.claims() {
        let state = match update.state {
            Dead if step.event.is_sync() => Suspect,
            state => state,
        };
        let heard = Entry::new(state, update.incarnation);
        // A run makes only `Alive` claims about unknown members, so each one adds its member.
        let entry = expected.entry(number_of(&update.id)).or_insert(heard);
        if heard.overrules(*entry) {
            *entry = heard;
        }
    }

    for (&n, entry) in expected.range(2..) {
        assert!(
            step.after.get(&n) == Some(entry),
            "m1's record of m{n} is {}, expected {entry:?}. The greatest claim counts, and a Dead \
             in a Sync counts as Suspect. (1.7, 1.11){}",
            step.after
                .get(&n)
                .map_or("missing".to_owned(), |it| format!("{it:?}")),
            run.history(n)
        );
    }
}

fn check_no_claim_is_undone(step: &Transition, run: &Run) {
    for (n, after) in step.changed_entries().filter(|&(n, _)| n != 1) {
        if let Some(&before) = step.before.get(&n) {
            assert!(
                after.incarnation == before.incarnation && after.overrules(before),
                "m1's record of m{n} went from {before:?} to {after:?}, although no claim \
                 arrived. A record gives way only to a greater claim, and only m{n} raises its \
                 incarnation. (1.7){}",
                run.history(n)
            );
        }
    }
}

pub fn every_false_claim_is_outbid(runs: &Runs) {
    for mut run in runs.take(25, SMALL_CLUSTERS) {
        for _ in 0..RUN_LEN {
            let before = own_record(&run);
            let claims = run.random_step().event.claims();
            let after = own_record(&run);

            let min_incarnation = claims
                .iter()
                .filter(|it| it.id.0 == "m1" && contradicts(it, &before))
                .map(|it| it.incarnation + 1)
                .fold(before.incarnation, u64::max);
            assert!(
                after.state == Alive && after.incarnation >= min_incarnation,
                "m1 lists itself as {:?}, expected Alive@{min_incarnation}. It must overrule \
                 every claim about itself that it did not make, including an Alive with another \
                 address or other metadata. (1.8){}",
                run.list[&1],
                run.history(1)
            );
            let is_intact = after.address == before.address && after.metadata == before.metadata;
            assert!(
                is_intact || claims.is_empty(),
                "m1 lists itself at {} with {:?}, expected {} with {:?}. A member must not adopt \
                 what a claim says about it. (1.8){}",
                after.address,
                after.metadata,
                before.address,
                before.metadata,
                run.history(1)
            );
        }
    }
}

fn own_record(run: &Run) -> Member {
    let own = run
        .node
        .all_members()
        .into_iter()
        .find(|it| it.id.0 == "m1");
    let Some(own) = own else {
        panic!(
            "m1 is missing from its own all_members() (1.2){}",
            run.history(1)
        );
    };
    own.clone()
}

fn contradicts(update: &MemberUpdate, own: &Member) -> bool {
    update.state != own.state
        || update.incarnation != own.incarnation
        || update.address.is_some_and(|it| it != own.address)
        || update
            .metadata
            .as_ref()
            .is_some_and(|it| *it != own.metadata)
}

pub fn no_list_is_answered_with_a_death(runs: &Runs) {
    for mut run in runs.take(10, &[4, 10]) {
        for lag in [0, 1, 0, 1] {
            for state in [Some(Alive), Some(Suspect), None] {
                // These events give m1 some dead members.
                for _ in 0..10 {
                    run.random_step();
                }
                let members = list_without_deaths(&run, state, lag);
                check_answer_to_list(&mut run, members);
            }
        }
    }
}

/// Copies m1's list for a member that has missed the deaths. It lists each dead member in `state`
/// and `lag` incarnations earlier, or not at all if `state` is `None`.
fn list_without_deaths(run: &Run, state: Option<MemberState>, lag: u64) -> Vec<Member> {
    let mut members = Vec::new();
    for entry in run.node.all_members() {
        if entry.state != Dead {
            members.push(entry.clone());
        } else if let Some(state) = state {
            let incarnation = entry.incarnation.saturating_sub(lag);
            members.push(Member {
                state,
                incarnation,
                ..entry.clone()
            });
        }
    }
    // The order of `all_members` is open, and must not affect the run.
    members.sort_by_key(|entry| number_of(&entry.id));
    members
}

fn check_answer_to_list(run: &mut Run, members: Vec<Member>) {
    let step = run.perform(Event::message(2, GossipMessage::Sync { members }));
    let answers = gossips(&step.actions)
        .into_iter()
        .filter(|&(to, _)| to == 2);
    for update in answers.flat_map(|(_, sent)| sent) {
        // m2 may be told of its own death, so that it can refute it.
        assert!(
            update.state != Dead || update.id.0 == "m2",
            "m1 answers a Sync with `{}`. In the answer to a list, a Dead must be sent as \
             Suspect. (1.11){}",
            show(update),
            run.history(number_of(&update.id))
        );
    }
}
