// One side of the comparison of replicas: `api` is the reference or the submission.

use std::collections::{BTreeMap, BTreeSet};

use api::{Checkpoint, PbftMessage, PbftReplica, digest};
use testbed::{Side, View};

use super::{Call, Defect, Prepared, Request, Wrong, prepared_request};

/// Something that a replica has sent or returned, with the text that a report shows for it.
type Answer = (Kind, String);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    ViewChange,
    NewView,
    PrePrepare,
    Prepare,
    Commit,
    /// `on_commit` has returned `true`.
    Committed,
    Other,
}

impl Kind {
    fn of(message: &PbftMessage) -> Self {
        match message {
            PbftMessage::ViewChange { .. } => Self::ViewChange,
            PbftMessage::NewView { .. } => Self::NewView,
            PbftMessage::PrePrepare { .. } => Self::PrePrepare,
            PbftMessage::Prepare { .. } => Self::Prepare,
            PbftMessage::Commit { .. } => Self::Commit,
            _ => Self::Other,
        }
    }
}

fn texts_of(answers: impl IntoIterator<Item = Answer>) -> Vec<String> {
    answers.into_iter().map(|(_, text)| text).collect()
}

/// An occasion on which a correct replica votes at most once.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct VoteKey {
    kind: Kind,
    view: u64,
    seq: u64,
    sender: u64,
}

/// The replica under test, and a record of the messages so far. The record serves to skip the calls
/// whose outcome the handout leaves open.
pub(in super::super) struct OneReplica {
    id: u64,
    total_nodes: u32,
    replica: PbftReplica,
    /// The first vote on each occasion.
    votes: BTreeMap<VoteKey, Request>,
    /// The digest in the first checkpoint of each replica, by sequence number and sender.
    checkpoints: BTreeMap<(u64, u64), [u8; 32]>,
    /// The views and sequence numbers for which this replica, as their primary, has sent a
    /// pre-prepare: no correct replica votes before.
    proposed: BTreeSet<(u64, u64)>,
    /// The request that is prepared, here or according to a view-change, by view and sequence
    /// number.
    prepared: BTreeMap<(u64, u64), Request>,
    /// Whether two requests are prepared at one view and sequence number. That takes more than f
    /// faulty replicas, so the calls end.
    is_over: bool,
    /// The first valid view-change of each replica for each view: a correct one has no other.
    view_changes: BTreeMap<(u64, u64), PbftMessage>,
    committed: BTreeSet<u64>,
    /// The last sequence number that `execute` has returned.
    returned: u64,
    /// Whether `execute` has skipped a sequence number after `returned`: then it is open which of
    /// them a checkpoint has.
    has_skipped: bool,
    /// The sequence number of the last stable checkpoint.
    stable: u64,
    /// The latest view that the replica has asked for.
    asked: u64,
}

impl Default for OneReplica {
    fn default() -> Self {
        Self {
            id: 0,
            total_nodes: 4,
            replica: PbftReplica::new(0, 4),
            votes: BTreeMap::new(),
            checkpoints: BTreeMap::new(),
            proposed: BTreeSet::new(),
            prepared: BTreeMap::new(),
            is_over: false,
            view_changes: BTreeMap::new(),
            committed: BTreeSet::new(),
            returned: 0,
            has_skipped: false,
            stable: 0,
            asked: 0,
        }
    }
}

impl OneReplica {
    fn primary_of(&self, view: u64) -> u64 {
        view % u64::from(self.total_nodes)
    }

    /// Delivers the prepares or the commits of the other replicas in `from`.
    fn deliver_votes(
        &mut self,
        (seq, time): (u64, Request),
        from: &[u64],
        defect: Defect,
        kind: Kind,
    ) -> Vec<Answer> {
        let view = self.replica.view();
        let mut answers = Vec::new();
        if self.primary_of(view) == self.id && !self.proposed.contains(&(view, seq)) {
            return answers;
        }

        let voted = voted_request(time, defect);
        let is_forged = defect == Defect::Signature;
        for &sender in from {
            let key = VoteKey {
                kind,
                view,
                seq,
                sender,
            };
            let is_second_vote = self.votes.get(&key).is_some_and(|first| *first != voted);
            if sender == self.id || is_second_vote {
                continue;
            }
            if !is_forged {
                self.votes.insert(key, voted);
            }

            let vote = vote(kind, (view, seq, digest_of(time, defect)), sender);
            let vote = vote.signed(signer(sender, is_forged));
            if kind == Kind::Commit {
                answers.extend(self.on_commit(&vote));
            } else {
                let answer = self.replica.on_prepare(&vote);
                answers.extend(self.send(answer));
            }
        }
        answers
    }

    fn on_commit(&mut self, commit: &PbftMessage) -> Option<Answer> {
        let PbftMessage::Commit {
            seq, replica_id, ..
        } = *commit
        else {
            return None;
        };
        let is_committed = self.replica.on_commit(commit);
        if !is_committed {
            return None;
        }
        self.committed.insert(seq);
        let text = format!("true from on_commit for sequence number {seq} of replica {replica_id}");
        Some((Kind::Committed, text))
    }

    /// Delivers a `NewView`, and sorts the prepares, which may be returned in any order.
    fn on_new_view(&mut self, new_view: &PbftMessage) -> Vec<PbftMessage> {
        let mut prepares = self.replica.on_new_view(new_view);
        prepares.sort_by_key(PbftMessage::ballot);
        prepares
    }

    fn prepared_request(&self, seq: u64, view: u64) -> Request {
        let known = self.prepared.get(&(view, seq));
        known.copied().unwrap_or(prepared_request(seq, view))
    }

    /// Takes note of the request in a commit or in a reported pre-prepare.
    fn note_prepared(&mut self, message: &PbftMessage) {
        if let Some((view, seq, found)) = message.ballot()
            && let Some(time) = request_of(found)
        {
            let first = *self.prepared.entry((view, seq)).or_insert(time);
            self.is_over |= first != time;
        }
    }

    /// Delivers the replica's `messages` to itself. Returns them, and all that follows from them.
    fn send(&mut self, messages: impl IntoIterator<Item = PbftMessage>) -> Vec<Answer> {
        let mut answers = Vec::new();
        for message in messages {
            answers.push((Kind::of(&message), text(&message, self.total_nodes)));
            let proposals = match &message {
                PbftMessage::PrePrepare { .. } => std::slice::from_ref(&message),
                PbftMessage::NewView { pre_prepares, .. } => pre_prepares,
                _ => &[],
            };
            let ballots = proposals.iter().filter_map(PbftMessage::ballot);
            self.proposed
                .extend(ballots.map(|(view, seq, _)| (view, seq)));

            let next = match &message {
                PbftMessage::PrePrepare { .. } => {
                    Vec::from_iter(self.replica.on_pre_prepare(&message))
                }
                PbftMessage::Prepare { .. } => Vec::from_iter(self.replica.on_prepare(&message)),
                PbftMessage::ViewChange { new_view, .. } => {
                    self.asked = *new_view;
                    Vec::from_iter(self.replica.on_view_change(&message))
                }
                PbftMessage::NewView { .. } => self.on_new_view(&message),
                PbftMessage::Commit { .. } => {
                    self.note_prepared(&message);
                    answers.extend(self.on_commit(&message));
                    Vec::new()
                }
                _ => Vec::new(),
            };
            answers.extend(self.send(next));
        }
        answers
    }

    fn execute(&mut self) -> Vec<Answer> {
        let executed = self.replica.execute();
        if let Some((last, _)) = executed.last() {
            self.returned = *last;
        }
        self.has_skipped = self.committed.contains(&self.returned.saturating_add(1));

        let answer = |(seq, request): (u64, PbftMessage)| {
            let request = request.request_bytes().unwrap_or_default();
            let text = format!("{} at sequence number {seq}", name(&request));
            (Kind::Other, text)
        };
        executed.into_iter().map(answer).collect()
    }

    /// Records a valid view-change. If its sender has asked for this view before, returns that
    /// first message instead, as a correct replica would repeat it.
    fn note_view_change(&mut self, view: u64, sender: u64, message: PbftMessage) -> PbftMessage {
        let first = self
            .view_changes
            .entry((view, sender))
            .or_insert(message)
            .clone();
        for proof in reported(&first) {
            if matches!(proof, PbftMessage::PrePrepare { .. }) {
                self.note_prepared(proof);
            }
        }
        first
    }

    fn checkpoint(&mut self, from: &[u64], is_same: bool) -> Vec<String> {
        if self.returned == 0 || self.has_skipped {
            return Vec::new();
        }

        let own = self.replica.checkpoint(digest(b"state"));
        let mut answers = vec![format!("Checkpoint(sequence number {})", own.seq)];
        let mut checkpoints = vec![own.clone()];
        let state: &[u8] = if is_same { b"state" } else { b"another state" };
        for &id in from.iter().filter(|&&id| id != self.id) {
            let first = self
                .checkpoints
                .entry((own.seq, id))
                .or_insert(digest(state));
            checkpoints.push(Checkpoint::signed(own.seq, *first, id));
        }

        for checkpoint in checkpoints {
            let is_stable = self.replica.on_checkpoint(&checkpoint);
            // The result for a checkpoint that is stable already is open.
            if is_stable && self.stable < own.seq {
                self.stable = own.seq;
                answers.push(format!(
                    "true from on_checkpoint for that of replica {}",
                    checkpoint.replica_id
                ));
            }
        }
        answers
    }

    /// Makes a call, and returns what the replica answers.
    pub(in super::super) fn answers(&mut self, call: &Call) -> Vec<String> {
        texts_of(self.call(call))
    }

    fn call(&mut self, call: &Call) -> Vec<Answer> {
        let view = self.replica.view();
        match *call {
            _ if self.is_over => Vec::new(),
            Call::Start { id, total_nodes } => {
                self.id = id;
                self.total_nodes = total_nodes;
                self.replica = PbftReplica::new(id, total_nodes);
                Vec::new()
            }
            Call::Request(time) => {
                let answer = self.replica.on_request(&request(time));
                self.send(answer)
            }
            Call::PrePrepare {
                seq,
                request,
                defect,
            } => {
                if self.primary_of(view) == self.id {
                    return Vec::new();
                }
                let message = self.pre_prepare(view, seq, request, defect);
                let answer = self.replica.on_pre_prepare(&message);
                self.send(answer)
            }
            Call::Prepares {
                seq,
                request,
                ref from,
                defect,
            } => self.deliver_votes((seq, request), from, defect, Kind::Prepare),
            Call::Commits {
                seq,
                request,
                ref from,
                defect,
            } => self.deliver_votes((seq, request), from, defect, Kind::Commit),
            Call::Commit { seq, request } => {
                let ballot = (seq, request);
                let all: Vec<u64> = (0..self.total_nodes.into()).collect();
                let mut answers = self.call(&Call::PrePrepare {
                    seq,
                    request,
                    defect: Defect::None,
                });
                answers.extend(self.deliver_votes(ballot, &all, Defect::None, Kind::Prepare));
                answers.extend(self.deliver_votes(ballot, &all, Defect::None, Kind::Commit));
                answers
            }
            Call::Execute => self.execute(),
            Call::Checkpoint { ref from, is_same } => {
                let texts = self.checkpoint(from, is_same);
                texts.into_iter().map(|text| (Kind::Other, text)).collect()
            }
            Call::StartViewChange(later) => {
                let answer = self.replica.start_view_change(view + later);
                self.send(answer)
            }
            Call::ViewChanges {
                later,
                ref from,
                ref prepared,
                checkpoint,
                is_signed,
                is_short,
            } => {
                let own = self.id;
                let mut answers = Vec::new();
                let others = from.iter().filter(|&&from| from != own);
                for (at, &from) in others.enumerate() {
                    let report = &prepared[from as usize];
                    let checkpoint = if at == 0 { checkpoint } else { 0 };
                    let message =
                        self.view_change(view + later, from, report, checkpoint, is_short);
                    let mut message = message.signed(signer(from, !is_signed));
                    // A message without proofs has none that could be too short.
                    let is_empty = checkpoint == 0 && reported(&message).is_empty();
                    if is_signed && (!is_short || is_empty) {
                        message = self.note_view_change(view + later, from, message);
                    }
                    let answer = self.replica.on_view_change(&message);
                    answers.extend(self.send(answer));
                }
                answers
            }
            Call::NewView {
                later,
                ref from,
                ref prepared,
                checkpoint,
                wrong,
            } => {
                let view = view + later;
                if self.primary_of(view) == self.id {
                    return Vec::new();
                }
                let message = self.new_view(view, from, prepared, checkpoint, wrong);
                let answers = self.on_new_view(&message);
                self.send(answers)
            }
        }
    }
}

impl Side<Call> for OneReplica {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let situation = Situation::new(self, call);
        let mut answers = self.call(call);
        let rule = view_rule(&situation, self.replica.view());
        // A backup's prepares follow from entering the view, and a primary enters the view after
        // its `NewView`.
        if matches!(call, Call::NewView { .. }) {
            view.equal("view()", self.replica.view(), rule);
        }
        for (kind, name, rule) in KINDS {
            let of_kind = texts_of(answers.extract_if(.., |(other, _)| *other == kind));
            view.text(name, list(&of_kind), rule(&situation, !of_kind.is_empty()));
        }

        let (name, other_rule) = match call {
            Call::Execute => ("execute()", execution_rule(&situation, answers.len())),
            Call::Checkpoint { .. } => (
                "the results of `checkpoint` and `on_checkpoint`",
                "A checkpoint covers everything that `execute` has returned. It becomes stable \
                 once a quorum, including this replica, has sent an equal checkpoint. (1.4)",
            ),
            _ => (
                "the replica's other messages",
                "A replica never returns a `Request` or a `Reply`. (1.4)",
            ),
        };
        view.text(name, list(&texts_of(answers)), other_rule);

        view.equal("view()", self.replica.view(), rule);
        view.equal(
            "is_primary()",
            self.replica.is_primary(),
            "The primary of a view is the replica whose id is `view % total_nodes`. (1.2)",
        );
    }
}

/// The same replica, of which a caller sees only what it executes.
#[derive(Default)]
pub(in super::super) struct Executions(OneReplica);

impl Side<Call> for Executions {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let situation = Situation::new(&self.0, call);
        let answers = self.0.answers(call);
        if matches!(call, Call::Execute) {
            let rule = execution_rule(&situation, answers.len());
            view.text("execute()", list(&answers), rule);
        }
    }
}
