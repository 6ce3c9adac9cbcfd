//! Checks in random runs that m1 passes on all news.

use std::collections::{BTreeMap, BTreeSet};

use super::actions::receivers_of;
use super::driver::{RUN_LEN, Run, Runs};
use super::events::Transition;
use super::names::{claim, show};
use crate::MemberState::Dead;
use crate::{GossipAction, MemberUpdate};

/// Far more ticks than it takes to send the news of a few events, even one update at a time.
const MAX_SPREADING_TICKS: usize = 400;
/// With fewer live members, m1 may have no suitable member to tell.
const MIN_SPREADING_SIZE: usize = 12;

/// A change of m1's list, and the members that m1 has told so far.
struct News {
    update: MemberUpdate,
    receivers: BTreeSet<u16>,
}

/// The news that m1 has not yet sent to `min_receivers` members.
pub struct Backlog {
    by_subject: BTreeMap<u16, News>,
    min_receivers: usize,
}

impl Backlog {
    pub fn new(min_receivers: usize) -> Self {
        Self {
            by_subject: BTreeMap::new(),
            min_receivers,
        }
    }

    pub fn note(&mut self, step: &Transition) {
        self.note_changes(step);
        self.note_messages(&step.actions);
    }

    fn note_changes(&mut self, step: &Transition) {
        for (n, entry) in step.changed_entries() {
            if n != 1 && step.event.is_sync() {
                self.by_subject.remove(&n);
            } else {
                let update = claim(n, entry.state, entry.incarnation);
                let receivers = BTreeSet::new();
                self.by_subject.insert(n, News { update, receivers });
            }
        }

        // A member may drop the news about a removed member, and all deaths when it refutes a
        // claim.
        self.by_subject.retain(|n, _| step.after.contains_key(n));
        if step.event.claims().iter().any(|it| it.id.0 == "m1") {
            self.by_subject.retain(|_, news| news.update.state != Dead);
        }
    }

    fn note_messages(&mut self, actions: &[GossipAction]) {
        for news in self.by_subject.values_mut() {
            news.receivers.extend(receivers_of(actions, &news.update));
        }
        self.by_subject
            .retain(|_, news| news.receivers.len() < self.min_receivers);
    }

    pub fn tick_until_empty(&mut self, run: &mut Run) {
        let mut ticks = 0;
        while let Some((&n, news)) = self.by_subject.first_key_value() {
            assert!(
                ticks < MAX_SPREADING_TICKS,
                "After {ticks} more ticks, m1 has sent `{}` to {} member(s), expected at least {}. \
                 A member must pass on every change of its list that it has heard in a Gossip or \
                 made itself. An Alive counts only with an address. (1.9){}",
                show(&news.update),
                news.receivers.len(),
                self.min_receivers,
                run.history(n)
            );
            self.note_messages(&run.tick_answered());
            ticks += 1;
        }
    }
}

pub fn news_is_spread_whatever_else_happens(runs: &Runs) {
    // The news has to survive the other events of its batch.
    const BATCH_LEN: usize = 3;

    for mut run in runs.take(16, &[24]) {
        for _ in 0..RUN_LEN / BATCH_LEN {
            let mut backlog = Backlog::new(1);
            for _ in 0..BATCH_LEN {
                backlog.note(&run.random_step());
            }
            if run.list.values().filter(|it| it.is_live()).count() >= MIN_SPREADING_SIZE {
                backlog.tick_until_empty(&mut run);
            }
        }
    }
}
