// Builds the messages that the other replicas send to the one under test.

const NULL_REQUEST: Request = 0;
/// The greatest timestamp in any call, including the one that `Defect::Digest` substitutes.
const MAX_REQUEST: Request = 4;

fn request(time: Request) -> PbftMessage {
    PbftMessage::Request {
        client_id: 1,
        operation: vec![b'a'; time as usize],
        timestamp: time,
    }
}

fn bytes(time: Request) -> Vec<u8> {
    match time {
        NULL_REQUEST => Vec::new(),
        _ => request(time).request_bytes().unwrap_or_default(),
    }
}

fn request_of(found: [u8; 32]) -> Option<Request> {
    (0..=MAX_REQUEST).find(|&time| digest(&bytes(time)) == found)
}

fn reported(view_change: &PbftMessage) -> &[PbftMessage] {
    match view_change {
        PbftMessage::ViewChange { prepared, .. } => prepared,
        _ => &[],
    }
}

/// The request that a message with this defect is really about.
fn voted_request(time: Request, defect: Defect) -> Request {
    match defect {
        Defect::Digest => time + 1,
        _ => time,
    }
}

fn digest_of(time: Request, defect: Defect) -> [u8; 32] {
    digest(&bytes(voted_request(time, defect)))
}

/// The signer of a message from `sender`. The next replica signs a forged one.
fn signer(sender: u64, is_forged: bool) -> u64 {
    sender + u64::from(is_forged)
}

fn quorum(total_nodes: u32) -> usize {
    let total = total_nodes as usize;
    (total + (total - 1) / 3) / 2 + 1
}

/// An unsigned `Prepare` or `Commit`.
fn vote(kind: Kind, (view, seq, digest): (u64, u64, [u8; 32]), replica_id: u64) -> PbftMessage {
    let signature = Vec::new();
    match kind {
        Kind::Commit => PbftMessage::Commit {
            view,
            seq,
            digest,
            replica_id,
            signature,
        },
        _ => PbftMessage::Prepare {
            view,
            seq,
            digest,
            replica_id,
            signature,
        },
    }
}

impl OneReplica {
    fn pre_prepare(&self, view: u64, seq: u64, time: Request, defect: Defect) -> PbftMessage {
        let message = PbftMessage::PrePrepare {
            view,
            seq,
            digest: digest_of(time, defect),
            request: bytes(time),
            signature: Vec::new(),
        };
        message.signed(signer(self.primary_of(view), defect == Defect::Signature))
    }

    /// An unsigned view-change that reports what was `prepared` before `view` and after
    /// `checkpoint`. With `is_short`, each proof lacks one signature.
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
        let mut checkpoints = Vec::new();
        if checkpoint > 0 {
            checkpoints
                .extend((0..needed as u64).map(|id| Checkpoint::signed(checkpoint, state, id)));
        }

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
            for id in backups.take(needed - 1) {
                proofs.push(vote(Kind::Prepare, ballot, id).signed(id));
            }
        }

        PbftMessage::ViewChange {
            new_view: view,
            replica_id: from,
            checkpoints,
            prepared: proofs,
            signature: Vec::new(),
        }
    }

    /// The requests that `view` must repeat after these reports, with their sequence numbers.
    fn repeated(&self, reports: &[&Prepared], view: u64) -> Vec<(u64, Request)> {
        let mut newest = Prepared::new();
        for (&seq, &before) in reports.iter().copied().flatten() {
            if before < view {
                let newest = newest.entry(seq).or_default();
                *newest = before.max(*newest);
            }
        }

        let request = |seq| match newest.get(&seq) {
            Some(&view) => (seq, self.prepared_request(seq, view)),
            None => (seq, NULL_REQUEST),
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
            (Wrong::Request, Some((_, request))) => *request = (*request + 1) % MAX_REQUEST,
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
        message.signed(signer(self.primary_of(view), wrong == Wrong::Signature))
    }
}
