//! Checks that a watcher gets each change once, in order and without gaps.

use tokio::time::timeout;

use super::calls::Call;
use super::seconds;
use super::snapshots::{Change, Outcome, Snapshot, Step};
use crate::{WatchEvent, WatchHandle};

/// What one watcher has asked for.
pub(crate) struct WatcherModel {
    /// The `Call::Watch` that started the watcher.
    call: Call,
    first_revision: u64,
}

impl WatcherModel {
    /// Returns the watcher that `step` has started, if any.
    pub(crate) fn started_by(step: Step<'_>) -> Option<Self> {
        match step.call {
            Call::Watch { start_revision, .. } if step.outcome == Outcome::Succeeded => {
                Some(Self {
                    call: step.call.clone(),
                    first_revision: start_revision.unwrap_or(step.after.revision + 1),
                })
            }
            _ => None,
        }
    }

    /// Reads the watcher's responses, and compares them with the changes between the snapshots.
    pub(crate) async fn check(
        &self,
        handle: &mut WatchHandle,
        snapshots: &[Snapshot],
    ) -> Result<(), String> {
        let Some(mut expected) = self.changes_since_start(snapshots) else {
            return Ok(());
        };

        let last_revision = snapshots[snapshots.len() - 1].revision;
        let mut actual = Vec::new();
        let mut revisions = Vec::new();
        while let Ok(response) = timeout(seconds(1), handle.next()).await {
            // A watcher that ends tells its client so, and leaves no gap.
            let Some(response) = response else {
                return Ok(());
            };
            // A lease may have expired since the last snapshot.
            if response.revision > last_revision {
                break;
            }
            // Changes from before the start are unwanted, but leave no gap.
            if response.revision < self.first_revision {
                continue;
            }
            revisions.push(response.revision);
            actual.extend(response.events.into_iter().map(|event| match event {
                WatchEvent::Put(kv) => Change {
                    key: kv.key,
                    value: Some(kv.value),
                },
                WatchEvent::Delete { key, .. } => Change { key, value: None },
            }));
        }

        // Snapshots do not show the order within a revision, so compare the order for each key.
        // Unwanted events do not break the essential rule.
        for changes in [&mut actual, &mut expected] {
            changes.retain(|change| self.wants(change));
            changes.sort_by(|one, other| one.key.cmp(&other.key));
        }
        if actual != expected || !revisions.is_sorted() {
            return Err(format!(
                "{:?} gets the revisions {revisions:?} with the changes {actual:?} (sorted by \
                 key), expected {expected:?}. A watcher must get each change once and in order. \
                 (1.6)",
                self.call
            ));
        }
        Ok(())
    }

    /// Returns the changes from `first_revision` on. Returns `None` if the snapshots cannot tell,
    /// because that revision is in the middle of a call that took several.
    fn changes_since_start(&self, snapshots: &[Snapshot]) -> Option<Vec<Change>> {
        let mut changes = Vec::new();
        for (before, after) in snapshots.iter().zip(&snapshots[1..]) {
            if after.revision < self.first_revision {
                continue;
            }
            if before.revision + 1 < self.first_revision {
                return None;
            }
            changes.extend(after.changes_since(before));
        }
        Some(changes)
    }

    fn wants(&self, change: &Change) -> bool {
        let Call::Watch {
            key,
            prefix,
            no_put,
            no_delete,
            ..
        } = self.call
        else {
            unreachable!("only `watch` starts a watcher");
        };
        let is_watched = change.key == key || (prefix && change.key.starts_with(key));
        let is_filtered = if change.value.is_some() {
            no_put
        } else {
            no_delete
        };
        is_watched && !is_filtered
    }
}
