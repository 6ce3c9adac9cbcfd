//! What has happened in a comparison so far.

use std::collections::{BTreeMap, BTreeSet};

use super::observed::{Input, Liveness, Outputs, Settings, Snapshot, name_at};

/// Lists are compared in every 30th tick.
pub(super) const SYNC_TICKS: usize = 30;

/// A `Ping` that a silent member has not answered.
#[derive(Debug, Clone, Default)]
pub(super) struct Probe {
    /// The incarnation that was pinged.
    pub(super) incarnation: u64,
    /// Whether helpers have been asked.
    pub(super) is_indirect: bool,
    /// Whether m1 got an `Ack` that does not answer this `Ping`.
    pub(super) has_wrong_answer: bool,
}

/// The inputs so far, and what the submission has sent.
#[derive(Default)]
pub(super) struct Past {
    pub(super) settings: Settings,
    pub(super) ticks: usize,
    pub(super) seeds: Vec<u16>,
    /// The members that do not answer.
    pub(super) silent: BTreeMap<String, Probe>,
    /// The silent members that were pinged.
    pub(super) unanswered: BTreeSet<String>,
    pub(super) has_left: bool,
    /// The members whose latest change is news that has not been sent yet.
    pub(super) unsent: BTreeSet<String>,
    /// The members whose present record was sent to another member by a tick or beside an `Ack`.
    /// Whether other messages count as sending an update is unspecified.
    pub(super) spread: BTreeSet<String>,
    /// The members whose record was replaced by an `Alive` from a `Sync`. That is not news, so an
    /// older update may still be queued.
    pub(super) overtaken: BTreeSet<String>,
    /// The members that were removed at some time: their news may still be queued.
    pub(super) removed: BTreeSet<String>,
    /// The ticks since the last `SyncRequest`. A tick without a `Ping` may or may not count, so it
    /// resets this counter.
    pub(super) ticks_since_sync: usize,
    /// Whether `ticks_since_sync` counts from a `SyncRequest`, and is therefore exact.
    pub(super) has_synced: bool,
}

impl Past {
    /// Whether the handout allows an outdated update about this member to be sent.
    pub(super) fn is_unclear(&self, id: &str) -> bool {
        self.overtaken.contains(id) || self.removed.contains(id)
    }

    /// Takes note of the records that an input has changed.
    pub(super) fn note_changes(&mut self, input: &Input, before: &Snapshot, state: &Snapshot) {
        for member in &state.members {
            let id = &member.id;
            if before.get(id) == Some(member) {
                continue;
            }
            self.spread.remove(id);
            let in_a_list = matches!(input, Input::Sync { .. });
            if !in_a_list || member.state != Liveness::Alive || id == "m1" {
                self.unsent.insert(id.clone());
                self.overtaken.remove(id);
            } else if before.get(id).is_some() {
                self.unsent.remove(id);
                self.overtaken.insert(id.clone());
            }
        }

        let ids = before.members.iter().map(|member| &member.id);
        self.removed
            .extend(ids.filter(|id| state.get(id).is_none()).cloned());

        // A member that has to refute a claim may have been cut off, and may drop the news of
        // deaths.
        let is_claim = matches!(input, Input::Gossip { .. } | Input::Sync { .. });
        if is_claim && before.get("m1") != state.get("m1") {
            self.unsent
                .retain(|id| state.get(id).is_none_or(|it| it.state != Liveness::Dead));
        }

        // A member that is alone has to keep only the news about itself.
        let is_alone = state.live_others().count() == 0;
        self.unsent
            .retain(|id| !self.removed.contains(id) && (!is_alone || id == "m1"));
    }

    /// Takes note of what the submission has sent.
    pub(super) fn note_messages(&mut self, input: &Input, state: &Snapshot, outputs: &Outputs) {
        for (to, claims) in outputs.gossips() {
            for claim in claims {
                if !state.get(&claim.id).is_some_and(|it| claim.passes_on(it)) {
                    continue;
                }
                self.unsent.remove(&claim.id);
                if matches!(input, Input::Tick | Input::Ping { .. }) && name_at(to) != claim.id {
                    self.spread.insert(claim.id.clone());
                }
            }
        }

        if matches!(input, Input::Tick) {
            let has_pinged = outputs.pinged().next().is_some();
            self.ticks_since_sync += 1;
            if !has_pinged || !outputs.asked_for_list().is_empty() {
                self.ticks_since_sync = 0;
                self.has_synced = has_pinged;
            }
        }
    }
}
