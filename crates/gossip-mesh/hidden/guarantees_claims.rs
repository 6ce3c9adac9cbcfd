//! Checks in random runs which claims m1 believes, refutes and passes on.

use std::collections::{BTreeMap, BTreeSet};

use super::one_member::{belief, claim, tick_answered};
use super::run_driver::{RUN_LEN, Run, SMALL_CLUSTERS, runs};
use super::run_events::{Entry, Event, Transition, number_of};
use super::sent_actions::{gossips, receivers_of};
use super::simulation::names::show;
use crate::MemberState::{Alive, Dead, Suspect};
use crate::{GossipAction, GossipMessage, Member, MemberUpdate};

/// Far more ticks than it takes to send the news of a few events, even one update at a time.
const MAX_SPREADING_TICKS: usize = 400;
/// In a smaller cluster, chance could send every copy of an update to the same member.
const MIN_SPREADING_SIZE: usize = 12;

pub(super) fn the_list_keeps_the_greatest_claim() {
    for mut run in runs("greatest_claims", 25, SMALL_CLUSTERS) {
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
            belief(&run.node, n),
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

pub(super) fn every_false_claim_is_outbid() {
    for mut run in runs("false_claims", 25, SMALL_CLUSTERS) {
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
                "m1 lists itself as {}, expected Alive@{min_incarnation}. A member must overrule \
                 every claim about itself that it did not make, including an Alive with another \
                 address or other metadata. (1.8){}",
                belief(&run.node, 1),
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

pub(super) fn no_list_is_answered_with_a_death() {
    for mut run in runs("answers_to_lists", 10, &[4, 10]) {
        for round in 0..12 {
            for _ in 0..10 {
                run.random_step();
            }

            // m2 has m1's list, except that it has missed the deaths, or the dead members
            // altogether.
            let mut members: Vec<Member> = run.node.all_members().into_iter().cloned().collect();
            if round % 3 == 2 {
                members.retain(|it| it.state != Dead);
            }
            for entry in members.iter_mut().filter(|it| it.state == Dead) {
                entry.state = if round % 3 == 0 { Alive } else { Suspect };
                entry.incarnation = entry.incarnation.saturating_sub(round % 2);
            }

            let step = run.perform(Event::Message(2, GossipMessage::Sync { members }));
            let answers = gossips(&step.actions)
                .into_iter()
                .filter(|&(to, _)| to == 2);
            for update in answers.flat_map(|(_, sent)| sent) {
                assert!(
                    update.state != Dead || update.id.0 == "m2",
                    "m1 answers a Sync with `{}`. In the answer to a list, a Dead must be sent as \
                     Suspect. (1.11){}",
                    show(update),
                    run.history(number_of(&update.id))
                );
            }
        }
    }
}

/// A change of m1's list, and the members that m1 has told so far.
struct News {
    update: MemberUpdate,
    receivers: BTreeSet<u16>,
}

/// The news that m1 has not yet sent to two members, by the member that it is about.
#[derive(Default)]
struct Backlog(BTreeMap<u16, News>);

impl Backlog {
    fn note_changes(&mut self, step: &Transition) {
        for (n, entry) in step.changed_entries() {
            if n != 1 && entry.state == Alive && step.event.is_sync() {
                self.0.remove(&n);
            } else {
                let update = claim(n, entry.state, entry.incarnation);
                let receivers = BTreeSet::new();
                self.0.insert(n, News { update, receivers });
            }
        }

        // A member may drop the news about a removed member, and all deaths when it refutes a
        // claim.
        self.0.retain(|n, _| step.after.contains_key(n));
        if step.event.claims().iter().any(|it| it.id.0 == "m1") {
            self.0.retain(|_, news| news.update.state != Dead);
        }
    }

    fn note_messages(&mut self, actions: &[GossipAction]) {
        self.0.retain(|_, news| {
            news.receivers.extend(receivers_of(actions, &news.update));
            news.receivers.len() < 2
        });
    }

    fn tick_until_empty(&mut self, run: &mut Run) {
        let mut ticks = 0;
        while let Some((&n, news)) = self.0.first_key_value() {
            assert!(
                ticks < MAX_SPREADING_TICKS,
                "After {ticks} more ticks, m1 has sent `{}` to {} member(s), expected several. A \
                 member must pass on every change of its list, except an Alive from a Sync. (1.9, \
                 1.11){}",
                show(&news.update),
                news.receivers.len(),
                run.history(n)
            );
            self.note_messages(&tick_answered(&mut run.node));
            ticks += 1;
        }
    }
}

pub(super) fn news_is_spread_whatever_else_happens() {
    // The news has to survive the other events of its batch.
    const BATCH_LEN: usize = 3;

    for mut run in runs("news", 16, &[24]) {
        for _ in 0..RUN_LEN / BATCH_LEN {
            let mut backlog = Backlog::default();
            for _ in 0..BATCH_LEN {
                let step = run.random_step();
                backlog.note_changes(&step);
                backlog.note_messages(&step.actions);
            }
            if run.node.cluster_size() >= MIN_SPREADING_SIZE {
                backlog.tick_until_empty(&mut run);
            }
        }
    }
}
