//! The event loop around the Raft member.
//!
//! Each turn takes all waiting inputs, lets the member decide, stores what has changed in one commit, and only then sends
//! messages, applies entries and answers clients. So no message reveals what a crash could still undo.

mod clients;
mod gauges;
mod links;
mod pre_vote;
mod snapshots;

use std::collections::BTreeSet;
use std::sync::Arc;

use node_kit::{Store, StoreError};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Duration, Instant, sleep, sleep_until};

use clients::{PendingReads, PendingWrites};
use gauges::Gauges;
use links::Links;
use snapshots::Snapshots;

use crate::RaftConfig;
use crate::catalogue::Catalogue;
use crate::journal::Journal;
use crate::restartable_raft::{
    AppendRequest, AppendResponse, Command, Effect, Entry, Id, Index, RaftSettings,
    RestartableRaft, Saved, Term, VoteResponse,
};
use crate::shared::{Draft, Input, Shared, WriteResult};

/// The output of one turn, which is held back until the commit of that turn has succeeded.
#[derive(Default)]
struct Outbox {
    effects: Vec<Effect<Catalogue>>,
    votes: Vec<(oneshot::Sender<VoteResponse>, VoteResponse)>,
    appends: Vec<(oneshot::Sender<AppendResponse>, AppendResponse)>,
    /// Whether a leader should send AppendEntries at the end of this turn. All inputs of the turn share one round.
    replicate: bool,
}

pub(crate) struct Driver {
    shared: Arc<Shared>,
    store: Arc<dyn Store>,
    inbox: mpsc::UnboundedReceiver<Input>,
    journal: Journal,
    /// Between two turns, the store holds this member's term, vote and log.
    raft: RestartableRaft<Catalogue>,
    /// Counts only while this node does not lead.
    election_deadline: Instant,
    /// Counts only while this node leads.
    heartbeat_deadline: Instant,
    /// When a leader was last heard; `None` if none was since the member started.
    leader_heard_at: Option<Instant>,
    /// The nodes that would vote for this one in the next term.
    pre_votes: BTreeSet<Id>,
    /// The term in which this node last led, and the index of its no-op entry in that term. A leader knows what is
    /// committed only once that entry is (§8).
    leadership_start: (Term, Index),
    snapshots: Snapshots,
    /// An upper bound on what this node may have shown before it restarted. It refuses eventual reads until it has applied
    /// the log up to here.
    last_index_at_start: Index,
    links: Links,
    writes: PendingWrites,
    reads: PendingReads,
    gauges: Gauges,
}

impl Driver {
    pub(crate) fn open(
        shared: Arc<Shared>,
        store: Arc<dyn Store>,
        inbox: mpsc::UnboundedReceiver<Input>,
    ) -> Result<Self, StoreError> {
        let (journal, saved) = Journal::open(&*store)?;
        let last_index_at_start = saved.entries.last().map_or(0, |entry| entry.index);
        let snapshot = saved.entries.first().filter(|entry| entry.is_snapshot());
        shared.view(|view| {
            snapshot
                .into_iter()
                .for_each(|entry| view.catalogue.apply(entry));
            view.is_behind = last_index_at_start > view.catalogue.last_applied();
        });
        let raft = RestartableRaft::new(raft_settings(&shared.config), saved);
        let now = Instant::now();
        Ok(Self {
            election_deadline: now + raft.first_timeout(),
            heartbeat_deadline: now,
            leader_heard_at: None,
            pre_votes: BTreeSet::new(),
            links: Links::new(&shared),
            shared,
            store,
            inbox,
            journal,
            raft,
            leadership_start: (0, 0),
            snapshots: Snapshots::default(),
            last_index_at_start,
            writes: PendingWrites::default(),
            reads: PendingReads::default(),
            gauges: Gauges::new(),
        })
    }

    pub(crate) async fn run(&mut self) {
        self.election_deadline = Instant::now() + self.raft.first_timeout();
        self.publish_status();
        loop {
            let timer = if self.raft.leads() {
                self.heartbeat_deadline
            } else {
                self.election_deadline
            };
            let first = tokio::select! {
                biased;
                input = self.inbox.recv() => input,
                () = sleep_until(timer) => None,
            };
            // Group commit: handlers that are ready get to add their inputs to this turn.
            tokio::task::yield_now().await;
            let mut outbox = Outbox::default();
            first
                .into_iter()
                .for_each(|input| self.handle_input(input, &mut outbox));
            while let Ok(input) = self.inbox.try_recv() {
                self.handle_input(input, &mut outbox);
            }
            self.check_timers(&mut outbox);
            if outbox.replicate && self.raft.leads() {
                outbox.effects.extend(self.raft.on_heartbeat_timeout());
            }
            match self.journal.save(&*self.store, &mut self.raft) {
                Ok(()) => {
                    self.flush(outbox);
                    if self.raft.leads() && !self.links.has_quorum() {
                        self.step_down();
                    }
                    if self.shorten_log().is_err() {
                        self.recover_from_store().await;
                    }
                    self.take_snapshot();
                }
                Err(_) => self.recover_from_store().await,
            }
            self.publish_status();
        }
    }

    fn handle_input(&mut self, input: Input, outbox: &mut Outbox) {
        match input {
            Input::PreVote(request, answer) => {
                self.links.note_contact(request.candidate);
                outbox.votes.push((answer, self.pre_vote(&request)));
            }
            Input::PreVoteResponse(from, term, response) => {
                self.links.note_contact(from);
                self.count_pre_vote(from, term, response, outbox);
            }
            Input::Vote(request, answer) => {
                let (response, effects) = self.raft.on_vote_request(request);
                outbox.effects.extend(effects);
                outbox.votes.push((answer, response));
            }
            Input::Append(request, answer) => {
                self.links.note_contact(request.leader);
                if request.term >= self.raft.term() {
                    self.leader_heard_at = Some(Instant::now());
                    self.pre_votes.clear();
                }
                // A snapshot is stored first, on a thread of its own.
                if let Some((request, answer)) = self.store_snapshot(request, answer) {
                    self.append_entries(request, answer, outbox);
                }
            }
            Input::SnapshotStored(stored) => self.snapshot_stored(stored, outbox),
            Input::VoteResponse(from, response) => {
                self.links.note_contact(from);
                outbox
                    .effects
                    .extend(self.raft.on_vote_response(from, response));
            }
            Input::AppendResponse(from, call, response) => {
                let response = self
                    .links
                    .note_response(from, call, response, self.raft.term());
                let Some(response) = response else { return };
                outbox
                    .effects
                    .extend(self.raft.on_append_response(from, response));
                outbox.replicate |= self.raft.confirmed_by(from) < self.raft.last_index();
            }
            Input::Write(draft, answer) => self.propose_write(draft, answer, outbox),
            // ReadIndex (thesis, 6.4). At a follower, dropping `answer` makes the handler forward the read.
            Input::Read(answer) => {
                if self.raft.leads() {
                    let read_index = self.raft.commit_index().max(self.leadership_start.1);
                    self.reads.add(read_index, self.links.next_call(), answer);
                    self.links.force_heartbeat();
                    outbox.replicate = true;
                }
            }
        }
        self.start_leadership(outbox);
    }

    fn append_entries(
        &mut self,
        request: AppendRequest<Catalogue>,
        answer: oneshot::Sender<AppendResponse>,
        outbox: &mut Outbox,
    ) {
        let (response, effects) = self.raft.on_append_request(request);
        outbox.effects.extend(effects);
        outbox.appends.push((answer, response));
    }

    /// Looking the key up here only saves an entry: a retry whose first copy is not applied yet gets past it, and
    /// [`Catalogue::apply`] catches that one.
    fn propose_write(
        &mut self,
        draft: Draft,
        answer: oneshot::Sender<WriteResult>,
        outbox: &mut Outbox,
    ) {
        let request = (draft.event_id, draft.fingerprint());
        let done = self
            .shared
            .view(|view| view.catalogue.answer_to(request.0, request.1));
        // Sending fails only if the client is gone.
        if let Some(result) = done {
            let _ = answer.send(result.into());
        } else if !self.raft.leads() || !self.links.has_heard_majority() {
            let _ = answer.send(WriteResult::NotDone);
        } else {
            let sequence_number = self.raft.last_index() + 1;
            let event = draft.into_event(sequence_number, self.raft.term(), &self.shared.config);
            if let Some(index) = self.raft.propose(Command::Event(event)) {
                self.writes.add(index, request, answer);
                outbox.replicate = true;
            }
        }
    }

    /// A new leader appends a no-op, because older entries are committed only together with one of its own term (§5.4.2).
    fn start_leadership(&mut self, outbox: &mut Outbox) {
        let term = self.raft.term();
        if self.raft.leads() && self.leadership_start.0 != term {
            let index = self.raft.propose(Command::Empty).unwrap_or(0);
            self.leadership_start = (term, index);
            self.links.start_leadership();
            outbox.replicate = true;
        }
    }

    fn check_timers(&mut self, outbox: &mut Outbox) {
        let now = Instant::now();
        if self.raft.leads() {
            outbox.replicate |= now >= self.heartbeat_deadline;
        } else if now >= self.election_deadline {
            self.start_pre_vote(now);
        }
    }

    /// Check-quorum has failed. The followers may still get the heartbeats, and would then never elect a leader that can
    /// commit. Everything is stored, so the node continues as a follower with the same term, vote and log.
    fn step_down(&mut self) {
        let saved = Saved {
            term: self.raft.term(),
            vote: self.raft.vote(),
            entries: self.raft.entries_from(self.raft.first_index()),
        };
        self.restart_raft(saved);
    }

    /// Replaces the member by a follower. The handlers of waiting clients try again at the next leader.
    fn restart_raft(&mut self, saved: Saved<Catalogue>) {
        // A failed commit may have stored a leader's snapshot all the same. The new member takes it for applied.
        if let Some(snapshot) = saved.entries.first().filter(|entry| entry.is_snapshot()) {
            self.shared.view(|view| view.catalogue.apply(snapshot));
        }
        self.writes = PendingWrites::default();
        self.reads.abort_all();
        self.pre_votes.clear();
        self.leader_heard_at = None;
        self.raft = RestartableRaft::new(raft_settings(&self.shared.config), saved);
        self.election_deadline = Instant::now() + self.raft.first_timeout();
    }

    /// Sends, applies and answers. The caller has stored all that `outbox` depends on.
    fn flush(&mut self, outbox: Outbox) {
        let now = Instant::now();
        for effect in outbox.effects {
            match effect {
                Effect::Vote { to, request } => self.links.request_vote(to, request),
                Effect::Append { to, request } => self.links.send_append_entries(to, request),
                Effect::Apply(entries) => self.apply(&entries),
                Effect::ElectionTimer(after) => self.election_deadline = now + after,
                Effect::HeartbeatTimer(after) => self.heartbeat_deadline = now + after,
            }
        }
        for (answer, response) in outbox.votes {
            let _ = answer.send(response);
        }
        for (answer, response) in outbox.appends {
            let _ = answer.send(response);
        }
        let last_applied = self.shared.view(|view| view.catalogue.last_applied());
        if self.raft.leads() {
            self.reads.answer(last_applied, &self.links);
        } else {
            self.reads.abort_all();
        }
    }

    fn apply(&mut self, entries: &[Entry<Catalogue>]) {
        let Self {
            shared,
            writes,
            gauges,
            ..
        } = self;
        shared.view(|view| {
            for entry in entries {
                view.catalogue.apply(entry);
                if let Some(took) = writes.answer(entry, &view.catalogue) {
                    gauges.committed(took);
                }
            }
        });
        gauges.applied(entries.len());
        // Followers hear of the commit at once, not at the next heartbeat.
        self.heartbeat_deadline = self.heartbeat_deadline.min(Instant::now());
    }

    /// A commit has failed, so the member may be ahead of the disk. Restarts it from the store, as soon as that can be read.
    async fn recover_from_store(&mut self) {
        self.writes = PendingWrites::default();
        self.reads.abort_all();
        loop {
            if let Ok(saved) = self.journal.reopen(&*self.store) {
                self.restart_raft(saved);
                return;
            }
            sleep(Duration::from_millis(
                self.shared.config.heartbeat_interval_ms,
            ))
            .await;
            // Requests that came meanwhile get no answer, as from a crashed node.
            while let Ok(input) = self.inbox.try_recv() {
                if let Input::SnapshotStored(_) = input {
                    self.snapshots = Snapshots::default();
                }
            }
        }
    }

    fn publish_status(&mut self) {
        self.shared.set_leader(self.raft.leader());
        let metrics = self.gauges.read(&self.raft, &self.links);
        // What a leader has removed from the log was never committed, and so never shown.
        self.last_index_at_start = self.last_index_at_start.min(self.raft.last_index());
        self.shared.view(|view| {
            let last_applied_index = view.catalogue.last_applied();
            view.is_behind &= last_applied_index < self.last_index_at_start;
            view.metrics = crate::RaftMetrics {
                last_applied_index,
                // A member that was restarted has to learn again what is committed.
                commit_index: metrics.commit_index.max(last_applied_index),
                ..metrics
            };
        });
    }
}

fn raft_settings(config: &RaftConfig) -> RaftSettings {
    RaftSettings {
        id: Id::from(config.node_id),
        members: (1..).take(config.cluster_nodes.len()).collect(),
        election_timeout: Duration::from_millis(config.election_timeout_ms),
        heartbeat_interval: Duration::from_millis(config.heartbeat_interval_ms),
        max_entries: config.max_payload_entries,
    }
}
