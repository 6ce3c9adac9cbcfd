// One side of the comparison of replicas: `api` is the reference or the submission.

use std::collections::{BTreeMap, BTreeSet};

use api::{Checkpoint, PbftMessage, PbftReplica, digest};
use testbed::{Side, View};

use super::{Call, Defect, Prepared, Request, Wrong, prepared_request};

/// Something that a replica has sent or returned, with the text that a report shows for it.
type Answer = (Kind, String);

#[derive(Clone, Copy, PartialEq)]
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

pub(in super::super) struct OneReplica {
    id: u64,
    total_nodes: u32,
    replica: PbftReplica,
    /// The first vote of each replica, by view, sequence number, replica and whether it is a commit: a correct one
    /// has no other.
    votes: BTreeMap<(u64, u64, u64, bool), Request>,
    /// The views and sequence numbers for which this replica, as their primary, has sent a pre-prepare: no correct
    /// replica votes before.
    proposed: BTreeSet<(u64, u64)>,
    /// The request that is prepared, here or according to a view-change, by view and sequence number.
    prepared: BTreeMap<(u64, u64), Request>,
    /// Whether two requests are prepared at one view and sequence number. That takes more than f faulty replicas, so
    /// the calls end.
    is_over: bool,
    /// The first valid view-change of each replica for each view: a correct one has no other.
    view_changes: BTreeMap<(u64, u64), PbftMessage>,
    committed: BTreeSet<u64>,
    /// The last sequence number that `execute` has returned.
    returned: u64,
    /// Whether `execute` has skipped a sequence number after `returned`: then it is open which of them a checkpoint
    /// has.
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

    fn pre_prepare(&self, view: u64, seq: u64, time: Request, defect: Defect) -> PbftMessage {
        let message = PbftMessage::PrePrepare {
            view,
            seq,
            digest: digest_of(time, defect),
            request: bytes(time),
            signature: Vec::new(),
        };
        let primary = self.primary_of(view);
        message.signed(primary + u64::from(defect == Defect::Signature))
    }

    fn vote(&self, ballot: (u64, u64, [u8; 32]), replica_id: u64, is_commit: bool) -> PbftMessage {
        let (view, seq, digest) = ballot;
        let signature = Vec::new();
        match is_commit {
            true => PbftMessage::Commit {
                view,
                seq,
                digest,
                replica_id,
                signature,
            },
            false => PbftMessage::Prepare {
                view,
                seq,
                digest,
                replica_id,
                signature,
            },
        }
    }

    /// Delivers the votes of replicas, but for those of this one, which are its own.
    fn votes(
        &mut self,
        (seq, time): (u64, Request),
        from: &[u64],
        defect: Defect,
        is_commit: bool,
    ) -> Vec<Answer> {
        let view = self.replica.view();
        let mut answers = Vec::new();
        if self.primary_of(view) == self.id && !self.proposed.contains(&(view, seq)) {
            return answers;
        }
        for &id in from {
            let key = (view, seq, id, is_commit);
            let vote = time + u64::from(defect == Defect::Digest);
            let first = self.votes.get(&key).copied().unwrap_or(vote);
            if id == self.id || first != vote {
                continue;
            }
            if defect != Defect::Signature {
                self.votes.insert(key, vote);
            }
            let vote = self.vote((view, seq, digest_of(time, defect)), id, is_commit);
            let vote = vote.signed(id + u64::from(defect == Defect::Signature));
            match is_commit {
                true => answers.extend(self.on_commit(&vote)),
                false => {
                    let answer = self.replica.on_prepare(&vote);
                    answers.extend(self.send(answer));
                }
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
        self.committed.extend(is_committed.then_some(seq));
        is_committed.then(|| {
            let text =
                format!("true from on_commit for sequence number {seq} of replica {replica_id}");
            (Kind::Committed, text)
        })
    }

    /// The prepares may be returned in any order.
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
            self.is_over |= *self.prepared.entry((view, seq)).or_insert(time) != time;
        }
    }

    /// Returns what the replica sends: its messages, and what follows when it gets them itself.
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

    /// A view-change with the proof of what it reports. Only earlier views can be reported.
    fn view_change(
        &self,
        view: u64,
        from: u64,
        prepared: &Prepared,
        checkpoint: u64,
        is_short: bool,
    ) -> PbftMessage {
        let needed = quorum(self.total_nodes) - usize::from(is_short);
        let state = digest(b"state");
        let checkpoints = (0..needed as u64).map(|id| Checkpoint::signed(checkpoint, state, id));
        let checkpoints = checkpoints.filter(|_| checkpoint > 0).collect();
        let mut proofs = Vec::new();
        for (&seq, &before) in prepared {
            if seq <= checkpoint || before >= view {
                continue;
            }
            let time = self.prepared_request(seq, before);
            let ballot = (before, seq, digest_of(time, Defect::None));
            proofs.push(self.pre_prepare(before, seq, time, Defect::None));
            let backups =
                (0..u64::from(self.total_nodes)).filter(|&id| id != self.primary_of(before));
            proofs.extend(
                backups
                    .take(needed - 1)
                    .map(|id| self.vote(ballot, id, false).signed(id)),
            );
        }
        PbftMessage::ViewChange {
            new_view: view,
            replica_id: from,
            checkpoints,
            prepared: proofs,
            signature: Vec::new(),
        }
    }

    /// What a new view repeats, as the handout says it.
    fn repeated(&self, reports: &[&Prepared], view: u64) -> Vec<(u64, Request)> {
        let mut newest = Prepared::new();
        for (&seq, &before) in reports.iter().copied().flatten().filter(|it| *it.1 < view) {
            let newest = newest.entry(seq).or_default();
            *newest = before.max(*newest);
        }
        let request = |seq| {
            let view = newest.get(&seq);
            (
                seq,
                view.map_or(0, |&view| self.prepared_request(seq, view)),
            )
        };
        let last = newest.keys().last().map_or(0, |&seq| seq);
        (1..=last).map(request).collect()
    }

    /// The `NewView` for `view` from view-changes of these replicas.
    fn new_view(
        &self,
        view: u64,
        from: &[u64],
        prepared: &[Prepared],
        checkpoint: u64,
        wrong: Wrong,
    ) -> PbftMessage {
        let mut from = from.to_vec();
        if wrong == Wrong::Repeated {
            from.truncate(quorum(self.total_nodes) - 1);
            from.extend(from.first().copied());
        }
        let reports: Vec<&Prepared> = from.iter().map(|&id| &prepared[id as usize]).collect();
        let view_changes = from
            .iter()
            .zip(&reports)
            .enumerate()
            .map(|(at, (&id, report))| {
                let checkpoint = if at == 0 { checkpoint } else { 0 };
                let is_short = wrong == Wrong::Checkpoint && checkpoint > 0;
                self.view_change(view, id, report, checkpoint, is_short)
                    .signed(id)
            });
        let mut repeated = self.repeated(&reports, view);
        repeated.retain(|(seq, _)| *seq > checkpoint);
        match (wrong, repeated.first_mut()) {
            (Wrong::Request, Some(first)) => first.1 = (first.1 + 1) % 4,
            (Wrong::Missing, _) => drop(repeated.pop()),
            _ => {}
        }
        let pre_prepares = repeated
            .into_iter()
            .map(|(seq, time)| self.pre_prepare(view, seq, time, Defect::None));
        let message = PbftMessage::NewView {
            view,
            view_changes: view_changes.collect(),
            pre_prepares: pre_prepares.collect(),
            signature: Vec::new(),
        };
        message.signed(self.primary_of(view) + u64::from(wrong == Wrong::Signature))
    }

    fn checkpoint(&mut self, from: &[u64], is_same: bool) -> Vec<String> {
        if self.returned == 0 || self.has_skipped {
            return Vec::new();
        }
        let own = self.replica.checkpoint(digest(b"state"));
        let mut answers = vec![format!("Checkpoint(sequence number {})", own.seq)];
        let mut checkpoints = vec![own.clone()];
        for &id in from.iter().filter(|&&id| id != self.id) {
            let key = (u64::MAX, own.seq, id, false);
            let is_same = *self.votes.entry(key).or_insert(is_same.into()) == 1;
            let state: &[u8] = if is_same { b"state" } else { b"another state" };
            checkpoints.push(Checkpoint::signed(own.seq, digest(state), id));
        }
        for checkpoint in checkpoints {
            // The result for a checkpoint that is stable already is open.
            if self.replica.on_checkpoint(&checkpoint) && self.stable < own.seq {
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
                (self.id, self.total_nodes) = (id, total_nodes);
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
            } => self.votes((seq, request), from, defect, false),
            Call::Commits {
                seq,
                request,
                ref from,
                defect,
            } => self.votes((seq, request), from, defect, true),
            Call::Commit { seq, request } => {
                let (ballot, all) = ((seq, request), Vec::from_iter(0..self.total_nodes.into()));
                let mut answers = self.call(&Call::PrePrepare {
                    seq,
                    request,
                    defect: Defect::None,
                });
                answers.extend(self.votes(ballot, &all, Defect::None, false));
                answers.extend(self.votes(ballot, &all, Defect::None, true));
                answers
            }
            Call::Execute => {
                let executed = self.replica.execute();
                self.returned = executed.last().map_or(self.returned, |last| last.0);
                self.has_skipped = self.committed.contains(&self.returned.saturating_add(1));
                let answer = |(seq, request): (u64, PbftMessage)| {
                    let request = request.request_bytes().unwrap_or_default();
                    let text = format!("{} at sequence number {seq}", name(&request));
                    (Kind::Other, text)
                };
                executed.into_iter().map(answer).collect()
            }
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
                let (own, mut answers) = (self.id, Vec::new());
                let others = from.iter().filter(|&&from| from != own);
                for (at, &from) in others.enumerate() {
                    let report = &prepared[from as usize];
                    let checkpoint = if at == 0 { checkpoint } else { 0 };
                    let message =
                        self.view_change(view + later, from, report, checkpoint, is_short);
                    let mut message = message.signed(from + u64::from(!is_signed));
                    let is_empty = checkpoint == 0 && reported(&message).is_empty();
                    if is_signed && (!is_short || is_empty) {
                        let first = self.view_changes.entry((view + later, from));
                        message = first.or_insert(message).clone();
                        let proofs = reported(&message).iter();
                        let pre_prepares =
                            proofs.filter(|it| matches!(it, PbftMessage::PrePrepare { .. }));
                        pre_prepares.for_each(|it| self.note_prepared(it));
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
        // A backup's prepares follow from entering the view, and a primary enters the view after its `NewView`.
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
                "A checkpoint covers everything that `execute` has returned. It becomes stable once a quorum, \
                 including this replica, has sent an equal checkpoint. (1.4)",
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
