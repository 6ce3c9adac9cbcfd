//! Signed messages of a group of four PBFT replicas. Each request is a letter, and has a client of
//! its own.

use crate::{PbftMessage, digest};

pub(super) fn request(letter: u8) -> PbftMessage {
    PbftMessage::Request {
        client_id: letter.into(),
        operation: vec![letter],
        timestamp: 1,
    }
}

pub(super) fn pre_prepare(view: u64, seq: u64, letter: u8) -> PbftMessage {
    let request = request(letter).request_bytes().expect("it is a request");
    PbftMessage::PrePrepare {
        view,
        seq,
        digest: digest(&request),
        request,
        signature: Vec::new(),
    }
    .signed(view % 4)
}

pub(super) fn prepare(pre_prepare: &PbftMessage, replica_id: u64) -> PbftMessage {
    let (view, seq, digest) = pre_prepare.ballot().expect("it is a pre-prepare");
    PbftMessage::Prepare {
        view,
        seq,
        digest,
        replica_id,
        signature: Vec::new(),
    }
    .signed(replica_id)
}

pub(super) fn commit(pre_prepare: &PbftMessage, replica_id: u64) -> PbftMessage {
    let (view, seq, digest) = pre_prepare.ballot().expect("it is a pre-prepare");
    PbftMessage::Commit {
        view,
        seq,
        digest,
        replica_id,
        signature: Vec::new(),
    }
    .signed(replica_id)
}

pub(super) fn view_change(
    new_view: u64,
    replica_id: u64,
    prepared: Vec<PbftMessage>,
) -> PbftMessage {
    PbftMessage::ViewChange {
        new_view,
        replica_id,
        checkpoints: Vec::new(),
        prepared,
        signature: Vec::new(),
    }
    .signed(replica_id)
}
