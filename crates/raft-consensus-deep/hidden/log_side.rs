// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View};

use super::{LEADERS, Leader, LogCall, OWN_TERM};
use api::{AppendEntries, LogEntry, RaftLog, Snapshot, SnapshotManager};

const OLDER_TERM: &str = "A follower refuses a request whose term is older than its own. (1.5)";
const IN_SNAPSHOT: &str = "Entries in a snapshot are committed, so they always match the leader's. \
    A follower therefore accepts a request whose `prev_log_index` is covered by its snapshot. \
    (1.7)";
const CONSISTENCY_CHECK: &str = "A follower accepts a request if its entry at `prev_log_index` has \
    the term `prev_log_term`, and refuses it otherwise. All logs match at index 0. (1.5)";
const RESPONSE_TERM: &str =
    "The response carries the `current_term` that was passed to `handle_append_entries`. (1.5)";
const INDEX_OF_SUCCESS: &str = "When a follower accepts a request, `match_index` is the index of \
    the request's last entry, or `prev_log_index` if the request has no entries. (1.5)";
const NO_INDEX: &str =
    "When a follower refuses a request from an older term, `match_index` is `None`. (1.5)";
const INDEX_OF_REFUSAL: &str = "In a refusal, `match_index` is the `prev_log_index` that the \
    leader should try next. It must be below the refused index, and between the follower's \
    `commit_index` and the end of its log. (1.5)";
const APPEND: &str = "`append` returns the index of the new entry, which is the last index plus 1, \
    even after a snapshot. (1.5)";
const KEEPS_NEWER: &str = "`install_snapshot` keeps the newer of two snapshots, which is the one \
    with the greater last index. (1.7)";
const INSTALL: &str = "`install` accepts a snapshot, and returns true, only if it ends after \
    `commit_index`. Otherwise it changes nothing. (1.7)";

/// A log with its snapshots, and the newest term that was seen.
pub(super) struct Storage {
    log: RaftLog,
    threshold: usize,
    /// It is created when it is first used, so that the tests of the log alone do not need it.
    snapshots: Option<SnapshotManager>,
    /// A second manager, for `install_snapshot`, which leaves the log alone.
    standalone: Option<SnapshotManager>,
    term: u64,
    /// Whether a refusal has removed the conflicting entry at `prev_log_index`, as 1.5 allows.
    pub(super) has_removed_conflict: bool,
}

fn manager(place: &mut Option<SnapshotManager>, threshold: usize) -> &mut SnapshotManager {
    place.get_or_insert_with(|| SnapshotManager::new(threshold))
}

impl Storage {
    pub(super) fn new(threshold: usize) -> Self {
        Self {
            log: RaftLog::new(),
            threshold,
            snapshots: None,
            standalone: None,
            term: 0,
            has_removed_conflict: false,
        }
    }

    fn receive(&mut self, request: &AppendEntries, view: &mut View) {
        let term = request.term;
        let previous = request.prev_log_index;
        self.term = self.term.max(term);
        let committed = self.log.commit_index;
        let last = self.log.last_index();
        let conflicts = self
            .log
            .term_at(previous)
            .is_some_and(|held| held != request.prev_log_term);
        let response = self.log.handle_append_entries(request, self.term);

        let rule = if term < self.term {
            OLDER_TERM
        } else if previous < self.log.first_index() && self.log.first_index() > 1 {
            IN_SNAPSHOT
        } else {
            CONSISTENCY_CHECK
        };
        view.equal("success", response.success, rule);
        view.equal("the term of the answer", response.term, RESPONSE_TERM);

        if response.success {
            view.equal("match_index", response.match_index, INDEX_OF_SUCCESS);
        } else if term < self.term {
            view.equal("match_index", response.match_index, NO_INDEX);
        } else {
            // Any index in the allowed range is shown as that range, so that the sides agree.
            let next = response.match_index;
            let fits =
                next.is_some_and(|next| next < previous && next <= last && next >= committed);
            let allowed = format!(
                "from {committed} to {}",
                last.min(previous.saturating_sub(1))
            );
            let shown = if fits { allowed } else { format!("{next:?}") };
            view.text("match_index of the refusal", shown, INDEX_OF_REFUSAL);
            self.has_removed_conflict = fits && conflicts && self.log.last_index() + 1 == previous;
        }
    }

    fn install(&mut self, leader: &Leader, index: u64, view: &mut View) {
        let snapshot = Snapshot {
            last_included_index: index,
            last_included_term: leader.term_at(index),
            data: format!("state after {index}").into(),
        };
        // The message with the snapshot is of this term, and ends the older ones.
        self.term = self.term.max(leader.term());
        let installed =
            manager(&mut self.snapshots, self.threshold).install(snapshot, &mut self.log);
        view.equal("install()", installed, INSTALL);
    }

    fn install_standalone(&mut self, index: u64, view: &mut View) {
        let standalone = manager(&mut self.standalone, self.threshold);
        standalone.install_snapshot(Snapshot {
            last_included_index: index,
            last_included_term: 1,
            data: Vec::new(),
        });
        let kept = standalone.snapshot.as_ref();
        let end = kept.map(|snapshot| snapshot.last_included_index);
        let name = "the end of the snapshot that install_snapshot() has kept";
        view.equal(name, end, KEEPS_NEWER);
    }

    /// Compares the log's fields. The last call decides which rule explains a difference.
    fn compare_fields(&self, call: &LogCall, view: &mut View) {
        let log = &self.log;
        let entries = log.entries.iter().map(|entry| (entry.index, entry.term));
        let rule = match call {
            LogCall::Create => {
                "`create_snapshot` replaces exactly the applied entries with a snapshot. It does \
                 nothing if the log holds no applied entries, or fewer than `threshold`. (1.7)"
            }
            LogCall::Install { .. } => {
                "Installing a snapshot removes the entries that the snapshot covers. Later entries \
                 stay only if the log contains the snapshot's last entry. (1.7)"
            }
            LogCall::Receive { .. } => {
                "A follower that accepts a request appends the entries that it lacks. The follower \
                 removes entries only from the first index at which its own entry and the new \
                 entry have different terms. (1.5)"
            }
            _ => {
                "`append` adds one entry at the end of the log. Entries are removed only by a \
                 conflict with the leader's log or by a snapshot that replaces them. (1.5, 1.7)"
            }
        };
        view.equal(
            "index and term of the entries",
            entries.collect::<Vec<_>>(),
            rule,
        );

        let known = (log.commit_index, log.last_applied);
        let rule = match call {
            LogCall::Install { .. } => {
                "Installing a snapshot raises both `commit_index` and `last_applied` to the \
                 snapshot's last index. A refused snapshot changes neither field. (1.7)"
            }
            LogCall::Receive { .. } => {
                "A follower that accepts a request raises `commit_index` to `leader_commit`, but \
                 not beyond the request's last entry. `commit_index` never decreases. (1.5)"
            }
            _ => {
                "The log changes `commit_index` and `last_applied` only when it accepts a leader's \
                 request or installs a snapshot. (1.5, 1.7)"
            }
        };
        view.equal("commit_index and last_applied", known, rule);
    }

    /// Compares the snapshot, and the results of the log that depend on it.
    fn compare_compaction(&self, view: &mut View) {
        let log = &self.log;
        let range = (log.first_index(), log.last_index());
        let rule = "`first_index()` is the index right after the snapshot, or 1 without one. \
            `last_index()` is the index of the last entry, even if that entry is in the snapshot. \
            (1.7)";
        view.equal("first_index() and last_index()", range, rule);

        let terms = (1..10).filter_map(|index| Some((index, log.term_at(index)?)));
        let rule = "`term_at` returns the term of every entry in the log and of the snapshot's \
            last entry. For any other index above 0, it returns `None`. (1.7)";
        view.equal(
            "the list of (index, term) that term_at() knows",
            terms.collect::<Vec<_>>(),
            rule,
        );

        let snapshot = self.snapshots.as_ref().and_then(|it| it.snapshot.as_ref());
        let snapshot = snapshot.map(|snapshot| {
            let data = String::from_utf8_lossy(&snapshot.data).into_owned();
            (
                snapshot.last_included_index,
                snapshot.last_included_term,
                data,
            )
        });
        let rule = "The manager keeps the newest snapshot that it has created or installed. A \
            snapshot that it creates ends at `last_applied`. (1.7)";
        view.equal(
            "the snapshot's last index, last term and data",
            snapshot,
            rule,
        );
    }
}

impl Side<LogCall> for Storage {
    fn apply(&mut self, call: &LogCall, view: &mut View) {
        match *call {
            LogCall::New(threshold) => *self = Self::new(threshold),
            LogCall::Receive {
                leader,
                previous,
                entries,
                commit,
            } => self.receive(&request(leader, previous, entries, commit), view),
            LogCall::Append => {
                self.term = OWN_TERM;
                let index = self.log.append(OWN_TERM, b"own".to_vec());
                view.equal("append()", index, APPEND);
            }
            LogCall::Apply(count) => {
                let applied = self.log.last_applied + count;
                self.log.last_applied = applied.min(self.log.commit_index);
            }
            LogCall::Create => {
                let data = format!("state after {}", self.log.last_applied);
                manager(&mut self.snapshots, self.threshold)
                    .create_snapshot(&mut self.log, data.into());
            }
            LogCall::Keep(index) => self.install_standalone(index, view),
            LogCall::Install { leader, index } => self.install(&LEADERS[leader], index, view),
        }
        self.compare_fields(call, view);
        self.compare_compaction(view);
    }
}

/// Builds a leader's request with the `count` entries that follow the index `previous`.
fn request(leader_id: usize, previous: u64, count: usize, leader_commit: u64) -> AppendEntries {
    let leader = &LEADERS[leader_id];
    let entry = |index: u64| LogEntry {
        term: leader.term_at(index),
        index,
        command: vec![leader.term_at(index) as u8, index as u8],
    };
    AppendEntries {
        term: leader.term(),
        leader_id: leader_id as u64,
        prev_log_index: previous,
        prev_log_term: leader.term_at(previous),
        entries: (previous + 1..).take(count).map(entry).collect(),
        leader_commit,
    }
}
