// The released version, for overlays that include this file.

// Included once for each side of a comparison, which is `api` there.

use std::collections::{BTreeSet, HashSet};

use testbed::{Side, View};

use super::{Change, LEADERS, Store, Vote, term_of};
use api::{
    AppendEntries, ConfigChange, LogEntry, MembershipManager, RaftElection, RaftLog, RaftState,
    RequestVote, RequestVoteResponse, Snapshot, SnapshotManager,
};

impl Side<Vote> for RaftElection {
    fn apply(&mut self, call: &Vote, view: &mut View) {
        let term_before = self.current_term;
        match *call {
            Vote::New(size) => *self = Self::new(1, size),
            // The log of a candidate does not change, so neither does its configuration.
            Vote::Members { .. } if self.state == RaftState::Candidate => {}
            Vote::LastLog { index, term } => self.set_last_log(index, term),
            Vote::Members {
                ref current,
                ref new,
            } => {
                let mut members = MembershipManager::new(current.iter().copied().collect());
                members.joint_consensus = new.is_some();
                members.pending_config = new.as_ref().map(|new| new.iter().copied().collect());
                self.set_members(&members);
            }
            Vote::Start => {
                let request = self.start_election();
                let sent = (request.term, request.candidate_id);
                view.equal(
                    "term and candidate_id of the request",
                    sent,
                    "`start_election` moves to the next term. The request that it returns carries the new term \
                     and the member's own id. (1.4)",
                );
                let last = (request.last_log_index, request.last_log_term);
                let rule = "A candidate's request carries the index and term from the latest `set_last_log`, or \
                            0 and 0 if there has been none. (1.4)";
                view.equal("last_log_index and last_log_term", last, rule);
            }
            Vote::Request {
                candidate,
                newer,
                last,
            } => {
                let term = term_of(self.current_term, newer);
                if term == 0 {
                    // The first election is in term 1.
                    return;
                }
                let is_repeated = (term, Some(candidate)) == (self.current_term, self.voted_for);
                let rule = if term < self.current_term {
                    "A member refuses its vote to a candidate whose term is older than its own. (1.4)"
                } else if term == self.current_term && self.voted_for.is_some() {
                    "A member votes for at most one candidate in a term, and a candidate has voted for itself. (1.4)"
                } else {
                    "A member that has not voted in this term grants its vote, unless the candidate's log is behind. \
                     A log is behind if it ends in an older term, or in the same term at a lower index. (1.4)"
                };
                let response = self.handle_request_vote(&RequestVote {
                    term,
                    candidate_id: candidate,
                    last_log_index: last.0,
                    last_log_term: last.1,
                });
                match is_repeated {
                    true => view.open("vote_granted"),
                    false => view.equal("vote_granted", response.vote_granted, rule),
                }
                view.equal(
                    "the term of the answer",
                    response.term,
                    "A response carries the term that the member has after it has handled the request. (1.4)",
                );
            }
            Vote::Response {
                from,
                newer,
                granted,
            } => {
                let response = RequestVoteResponse {
                    term: term_of(self.current_term, newer),
                    vote_granted: granted,
                };
                let wins = self.handle_vote_response(from, &response);
                view.equal(
                    "handle_vote_response()",
                    wins,
                    "`handle_vote_response` returns true only for the vote that completes a quorum in the \
                     candidate's current term. (1.4)",
                );
            }
        }
        let rule = match call {
            Vote::Start => {
                "A member that starts an election becomes a candidate, and becomes the leader as soon as the \
                 votes for it form a quorum. (1.4)"
            }
            Vote::Request { .. } | Vote::Response { .. } if self.current_term > term_before => {
                "A member becomes a follower when a request or a response has a newer term than its own. (1.4)"
            }
            Vote::Request { .. } => {
                "A request for a vote leaves `state` unchanged, unless it has a newer term. (1.4)"
            }
            Vote::Response { .. } => {
                "A candidate becomes the leader when a quorum has voted for it in its current term, and not before. (1.4)"
            }
            _ => {
                "A member starts as a follower. Only an election or a message changes `state`. (1.4)"
            }
        };
        view.equal("state", self.state, rule);
        view.equal(
            "current_term",
            self.current_term,
            "`current_term` is the newest term that the member has seen in a message or started itself. (1.4)",
        );
        view.equal(
            "voted_for",
            self.voted_for,
            "`voted_for` holds the member's vote in the current term, and a candidate votes for itself. Only a \
             newer term clears the vote. (1.4)",
        );
    }
}

/// A log with its snapshots, and the newest term that was seen.
pub(super) struct Storage {
    log: RaftLog,
    snapshots: SnapshotManager,
    /// Without a log.
    alone: SnapshotManager,
    term: u64,
    /// Whether a refusal has removed the conflicting entry at `prev_log_index`, as 1.5 allows.
    pub(super) has_removed_conflict: bool,
}

impl Storage {
    pub(super) fn new(threshold: usize) -> Self {
        Self {
            log: RaftLog::new(),
            snapshots: SnapshotManager::new(threshold),
            alone: SnapshotManager::new(threshold),
            term: 0,
            has_removed_conflict: false,
        }
    }

    fn receive(
        &mut self,
        (leader, previous): (usize, u64),
        entries: usize,
        commit: u64,
        view: &mut View,
    ) {
        let terms = LEADERS[leader];
        let entry = |index: u64| LogEntry {
            term: terms[index as usize - 1],
            index,
            command: vec![terms[index as usize - 1] as u8, index as u8],
        };
        let term = terms[terms.len() - 1];
        self.term = self.term.max(term);
        let request = AppendEntries {
            term,
            leader_id: leader as u64,
            prev_log_index: previous,
            prev_log_term: previous
                .checked_sub(1)
                .map_or(0, |place| terms[place as usize]),
            entries: (previous + 1..).take(entries).map(entry).collect(),
            leader_commit: commit,
        };
        let committed = self.log.commit_index;
        let last = self.log.last_index();
        let conflicts = self
            .log
            .term_at(previous)
            .is_some_and(|held| held != request.prev_log_term);
        let response = self.log.handle_append_entries(&request, self.term);
        let rule = if term < self.term {
            "A follower refuses a request whose term is older than its own. (1.5)"
        } else if previous < self.log.first_index() && self.log.first_index() > 1 {
            "Entries in a snapshot are committed, so they always match the leader's. A follower therefore accepts a \
             request whose `prev_log_index` is covered by its snapshot. (1.7)"
        } else {
            "A follower accepts a request if its entry at `prev_log_index` has the term `prev_log_term`, and refuses it \
             otherwise. All logs match at index 0. (1.5)"
        };
        view.equal("success", response.success, rule);
        view.equal(
            "the term of the answer",
            response.term,
            "The response carries the `current_term` that was passed to `handle_append_entries`. (1.5)",
        );
        if response.success || term < self.term {
            let rule = match response.success {
                true => {
                    "When a follower accepts a request, `match_index` is the index of the request's last entry, or \
                     `prev_log_index` if the request has no entries. (1.5)"
                }
                false => {
                    "When a follower refuses a request from an older term, `match_index` is `None`. (1.5)"
                }
            };
            view.equal("match_index", response.match_index, rule);
        } else {
            let next = response.match_index;
            let fits =
                next.is_some_and(|next| next < previous && next <= last && next >= committed);
            let allowed = format!(
                "from {committed} to {}",
                last.min(previous.saturating_sub(1))
            );
            let shown = if fits { allowed } else { format!("{next:?}") };
            let rule = "In a refusal, `match_index` is the `prev_log_index` that the leader should try next. It must \
                        be below the refused index, and between the follower's `commit_index` and the end of its \
                        log. (1.5)";
            view.text("match_index of the refusal", shown, rule);
            self.has_removed_conflict = fits && conflicts && self.log.last_index() + 1 == previous;
        }
    }
}

impl Side<Store> for Storage {
    fn apply(&mut self, call: &Store, view: &mut View) {
        match *call {
            Store::New(threshold) => *self = Self::new(threshold),
            Store::Receive {
                leader,
                previous,
                entries,
                commit,
            } => self.receive((leader, previous), entries, commit, view),
            Store::Append => {
                self.term = self.term.max(6);
                let index = self.log.append(self.term, b"own".to_vec());
                view.equal("append()", index, "`append` returns the index of the new entry, which is the last index plus 1, even after a snapshot. (1.5)");
            }
            Store::Apply(count) => {
                let applied = self.log.last_applied + count;
                self.log.last_applied = applied.min(self.log.commit_index);
            }
            Store::Create => {
                let data = format!("state after {}", self.log.last_applied);
                self.snapshots.create_snapshot(&mut self.log, data.into());
            }
            Store::Keep(index) => {
                self.alone.install_snapshot(Snapshot {
                    last_included_index: index,
                    last_included_term: 1,
                    data: Vec::new(),
                });
                let kept = self.alone.snapshot.as_ref();
                let kept = kept.map(|snapshot| snapshot.last_included_index);
                let name = "the end of the snapshot that install_snapshot() has kept";
                view.equal(name, kept, "`install_snapshot` keeps the newer of two snapshots, which is the one with the greater last index. (1.7)");
            }
            Store::Install { leader, index } => {
                let snapshot = Snapshot {
                    last_included_index: index,
                    last_included_term: LEADERS[leader][index as usize - 1],
                    data: format!("state after {index}").into(),
                };
                // The message with the snapshot is of this term, and ends the older ones.
                self.term = self.term.max(LEADERS[leader][LEADERS[leader].len() - 1]);
                let installed = self.snapshots.install(snapshot, &mut self.log);
                let rule = "`install` accepts a snapshot, and returns true, only if it ends after `commit_index`. \
                     Otherwise it changes nothing. (1.7)";
                view.equal("install()", installed, rule);
            }
        }
        let log = &self.log;
        let entries = log.entries.iter().map(|entry| (entry.index, entry.term));
        let rule = match call {
            Store::Create => {
                "`create_snapshot` replaces exactly the applied entries with a snapshot. It does nothing if the \
                 log holds no applied entries, or fewer than `threshold`. (1.7)"
            }
            Store::Install { .. } => {
                "Installing a snapshot removes the entries that the snapshot covers. Later entries stay only if \
                 the log contains the snapshot's last entry. (1.7)"
            }
            Store::Receive { .. } => {
                "A follower that accepts a request appends the entries that it lacks. The follower removes \
                 entries only from the first index at which its own entry and the new entry have different \
                 terms. (1.5)"
            }
            _ => {
                "`append` adds one entry at the end of the log. Entries are removed only by a conflict with the \
                 leader's log or by a snapshot that replaces them. (1.5, 1.7)"
            }
        };
        view.equal(
            "index and term of the entries",
            entries.collect::<Vec<_>>(),
            rule,
        );
        let known = (log.commit_index, log.last_applied);
        let rule = match call {
            Store::Install { .. } => {
                "Installing a snapshot raises both `commit_index` and `last_applied` to the snapshot's last \
                 index. A refused snapshot changes neither field. (1.7)"
            }
            Store::Receive { .. } => {
                "A follower that accepts a request raises `commit_index` to `leader_commit`, but not beyond the \
                 request's last entry. `commit_index` never decreases. (1.5)"
            }
            _ => {
                "The log changes `commit_index` and `last_applied` only when it accepts a leader's request or \
                 installs a snapshot. (1.5, 1.7)"
            }
        };
        view.equal("commit_index and last_applied", known, rule);
        let range = (log.first_index(), log.last_index());
        let rule = "`first_index()` is the index right after the snapshot, or 1 without one. `last_index()` is \
                    the index of the last entry, even if that entry is in the snapshot. (1.7)";
        view.equal("first_index() and last_index()", range, rule);
        let terms = (1..10).filter_map(|index| Some((index, log.term_at(index)?)));
        let rule = "`term_at` returns the term of every entry in the log and of the snapshot's last entry. For \
                    any other index above 0, it returns `None`. (1.7)";
        view.equal(
            "the list of (index, term) that term_at() knows",
            Vec::from_iter(terms),
            rule,
        );
        let snapshot = self.snapshots.snapshot.as_ref().map(|snapshot| {
            let data = String::from_utf8_lossy(&snapshot.data).into_owned();
            (
                snapshot.last_included_index,
                snapshot.last_included_term,
                data,
            )
        });
        let rule = "The manager keeps the newest snapshot that it has created or installed. A snapshot that it \
                    creates ends at `last_applied`. (1.7)";
        view.equal(
            "the snapshot's last index, last term and data",
            snapshot,
            rule,
        );
    }
}

fn sorted(ids: &HashSet<u64>) -> BTreeSet<u64> {
    ids.iter().copied().collect()
}

impl Side<Change> for MembershipManager {
    fn apply(&mut self, call: &Change, view: &mut View) {
        let starts = "A membership change starts only if no other change is in progress. The new set of members \
                      must not be empty, and must differ from the current set. (1.9)";
        match call {
            Change::Add(id) => {
                let started = self.start_change(ConfigChange::AddServer(*id));
                view.equal("start_change()", started, starts);
            }
            Change::Remove(id) => {
                let started = self.start_change(ConfigChange::RemoveServer(*id));
                view.equal("start_change()", started, starts);
            }
            Change::Replace(members) => {
                let started = self.change_to(members.iter().copied().collect());
                view.equal("change_to()", started, starts);
            }
            Change::Commit => self.commit_change(),
            Change::Count { votes, matched } => {
                let rule = "A quorum needs a majority of `current_config`. During a membership change, a quorum \
                            also needs a majority of `pending_config`. (1.9)";
                let votes = votes.iter().copied().collect();
                let name = format!(
                    "has_quorum() of the members {:?}",
                    sorted(&self.current_config)
                );
                view.equal(name, self.has_quorum(&votes), rule);
                let matched = matched.iter().copied().collect();
                let name = format!(
                    "committed_index() of the members {:?}",
                    sorted(&self.current_config)
                );
                let rule = "`committed_index` returns the highest index that a majority of `current_config` has \
                            stored. During a membership change, a majority of `pending_config` must have stored \
                            that index too. (1.9)";
                view.equal(name, self.committed_index(&matched), rule);
            }
        }
        let rule = "During a change, `joint_consensus` is true and `pending_config` holds the new members. \
                    `commit_change` moves them to `current_config`, and ends the change. (1.9)";
        view.equal("current_config", sorted(&self.current_config), rule);
        view.equal(
            "pending_config",
            self.pending_config.as_ref().map(sorted),
            rule,
        );
        view.equal("joint_consensus", self.joint_consensus, rule);
    }
}
