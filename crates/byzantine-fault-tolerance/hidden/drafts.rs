//! Messages of PBFT as plain data, so that a test can change one field before they are signed.

use crate::{Checkpoint, PbftMessage, PbftReplica, digest};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    PrePrepare,
    Prepare,
    Commit,
}

#[derive(Clone, Copy)]
pub(super) struct Draft {
    pub(super) kind: Kind,
    pub(super) view: u64,
    pub(super) seq: u64,
    /// The number of the request whose digest the message has.
    pub(super) digest_of: u64,
    /// The number of the request whose bytes a pre-prepare carries.
    pub(super) bytes_of: u64,
    pub(super) from: u64,
    /// Whether another replica than `from` signs the message.
    pub(super) is_forged: bool,
}

/// The request with this number. Each has its own client, and some have an empty operation or the
/// timestamp 0. Ids and timestamps differ only in their upper 32 bits.
pub(super) fn request(number: u64) -> PbftMessage {
    PbftMessage::Request {
        client_id: number << 32,
        operation: vec![0xff; number as usize % 3],
        timestamp: (number % 5) << 32,
    }
}

impl Draft {
    /// A valid message about request number `seq`, at sequence number `seq`.
    pub(super) fn new(kind: Kind, view: u64, seq: u64, from: u64) -> Self {
        Self {
            kind,
            view,
            seq,
            digest_of: seq,
            bytes_of: seq,
            from,
            is_forged: false,
        }
    }

    pub(super) fn message(&self) -> PbftMessage {
        let bytes = |number| request(number).request_bytes().unwrap_or_default();
        let Self {
            view,
            seq,
            from: replica_id,
            ..
        } = *self;
        let digest = digest(&bytes(self.digest_of));
        let signature = Vec::new();
        let message = match self.kind {
            Kind::PrePrepare => PbftMessage::PrePrepare {
                view,
                seq,
                digest,
                request: bytes(self.bytes_of),
                signature,
            },
            Kind::Prepare => PbftMessage::Prepare {
                view,
                seq,
                digest,
                replica_id,
                signature,
            },
            Kind::Commit => PbftMessage::Commit {
                view,
                seq,
                digest,
                replica_id,
                signature,
            },
        };
        message.signed(self.from + u64::from(self.is_forged))
    }

    /// Signs the message, and passes it to [`deliver`].
    pub(super) fn deliver(&self, replica: &mut PbftReplica) -> bool {
        deliver(replica, &self.message())
    }
}

/// Delivers a message, and then the replica's own answers. Returns whether it has sent or committed
/// anything.
pub(super) fn deliver(replica: &mut PbftReplica, message: &PbftMessage) -> bool {
    let answers = match message {
        PbftMessage::Request { .. } => Vec::from_iter(replica.on_request(message)),
        PbftMessage::PrePrepare { .. } => Vec::from_iter(replica.on_pre_prepare(message)),
        PbftMessage::Prepare { .. } => Vec::from_iter(replica.on_prepare(message)),
        PbftMessage::ViewChange { .. } => Vec::from_iter(replica.on_view_change(message)),
        PbftMessage::NewView { .. } => replica.on_new_view(message),
        _ => return replica.on_commit(message),
    };
    for answer in &answers {
        deliver(replica, answer);
    }
    !answers.is_empty()
}

/// Makes replica 0 or 1 of four commit request number `seq` in view 0.
pub(super) fn commit(replica: &mut PbftReplica, seq: u64) {
    propose(replica, seq);
    for kind in [Kind::Prepare, Kind::Commit] {
        for from in [2, 3] {
            Draft::new(kind, 0, seq, from).deliver(replica);
        }
    }
}

/// Gives request number `seq` to the primary of view 0, or its pre-prepare to a backup. Returns
/// whether the replica accepts it.
pub(super) fn propose(replica: &mut PbftReplica, seq: u64) -> bool {
    if replica.is_primary() {
        deliver(replica, &request(seq))
    } else {
        Draft::new(Kind::PrePrepare, 0, seq, 0).deliver(replica)
    }
}

/// The digest of the state in all valid checkpoints.
pub(super) const STATE: [u8; 32] = [1; 32];

pub(super) fn checkpoints(seq: u64, from: impl Iterator<Item = u64>) -> Vec<Checkpoint> {
    from.map(|id| Checkpoint::signed(seq, STATE, id)).collect()
}

#[derive(Clone, Default)]
pub(super) struct ViewChange {
    pub(super) view: u64,
    pub(super) from: u64,
    pub(super) checkpoints: Vec<Checkpoint>,
    pub(super) prepared: Vec<Draft>,
    pub(super) is_forged: bool,
}

impl ViewChange {
    pub(super) fn new(view: u64, from: u64) -> Self {
        Self {
            view,
            from,
            ..Self::default()
        }
    }

    pub(super) fn message(&self) -> PbftMessage {
        let message = PbftMessage::ViewChange {
            new_view: self.view,
            replica_id: self.from,
            checkpoints: self.checkpoints.clone(),
            prepared: self.prepared.iter().map(Draft::message).collect(),
            signature: Vec::new(),
        };
        message.signed(self.from + u64::from(self.is_forged))
    }
}

/// The replica of four asks for a view that it leads, and so do the replicas 2 and 3. Returns its
/// `NewView`.
pub(super) fn take_over(replica: &mut PbftReplica, view: u64) -> Option<PbftMessage> {
    let own = replica.start_view_change(view)?;
    replica.on_view_change(&own);
    replica.on_view_change(&ViewChange::new(view, 2).message());
    let new_view = replica.on_view_change(&ViewChange::new(view, 3).message())?;
    replica.on_new_view(&new_view);
    Some(new_view)
}
