//! Messages about two requests that compete for sequence number 1, under a faulty primary.

use crate::{PbftMessage, digest};

/// Views whose primary is the replica 0 of four.
pub(super) const VIEWS: [u64; 3] = [0, 4, 8];
/// The requests that compete for sequence number 1 of the log.
pub(super) const NAMES: [&str; 2] = ["x", "y"];
pub(super) const X: RequestIndex = 0;
pub(super) const Y: RequestIndex = 1;

/// An index of [`VIEWS`].
pub(super) type ViewIndex = usize;
/// An index of [`NAMES`].
pub(super) type RequestIndex = usize;

/// What a view-change reports for sequence number 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Report {
    Nothing,
    /// A view and a request, with a valid proof.
    Prepared(ViewIndex, RequestIndex),
    /// A backup's prepare is missing; the primary has signed one in its place.
    Forged(ViewIndex, RequestIndex),
}

pub(super) fn request_named(request: RequestIndex) -> PbftMessage {
    PbftMessage::Request {
        client_id: request as u64,
        operation: NAMES[request].into(),
        timestamp: 1,
    }
}

fn bytes(request: RequestIndex) -> Vec<u8> {
    request_named(request)
        .request_bytes()
        .expect("it is a request")
}

/// All messages of the normal case, signed in advance. The indices are the view, the request and,
/// for votes, the sender.
pub(super) struct FaultyReplica {
    pub(super) pre_prepares: [[PbftMessage; NAMES.len()]; VIEWS.len()],
    pub(super) prepares: [[[PbftMessage; 4]; NAMES.len()]; VIEWS.len()],
    pub(super) commits: [[[PbftMessage; 4]; NAMES.len()]; VIEWS.len()],
}

impl FaultyReplica {
    pub(super) fn new() -> Self {
        use std::array::from_fn;
        let vote = |of: fn(usize, usize, u64) -> PbftMessage| {
            from_fn(|view| from_fn(|request| from_fn(|id| of(view, request, id as u64))))
        };
        Self {
            pre_prepares: from_fn(|view| from_fn(|request| pre_prepare(view, request))),
            prepares: vote(prepare),
            commits: vote(commit),
        }
    }
}

fn pre_prepare(view: ViewIndex, request: RequestIndex) -> PbftMessage {
    let request = bytes(request);
    let message = PbftMessage::PrePrepare {
        view: VIEWS[view],
        seq: 1,
        digest: digest(&request),
        request,
        signature: Vec::new(),
    };
    message.signed(0)
}

fn prepare(view: ViewIndex, request: RequestIndex, replica_id: u64) -> PbftMessage {
    let message = PbftMessage::Prepare {
        view: VIEWS[view],
        seq: 1,
        digest: digest(&bytes(request)),
        replica_id,
        signature: Vec::new(),
    };
    message.signed(replica_id)
}

fn commit(view: ViewIndex, request: RequestIndex, replica_id: u64) -> PbftMessage {
    let message = PbftMessage::Commit {
        view: VIEWS[view],
        seq: 1,
        digest: digest(&bytes(request)),
        replica_id,
        signature: Vec::new(),
    };
    message.signed(replica_id)
}

fn view_change(view: ViewIndex, replica_id: u64, report: Report) -> PbftMessage {
    let prepared = match report {
        Report::Nothing => Vec::new(),
        Report::Prepared(view, request) => {
            let [first, second] = [1, 2].map(|id| prepare(view, request, id));
            vec![pre_prepare(view, request), first, second]
        }
        Report::Forged(view, request) => {
            let [first, second] = [0, 1].map(|id| prepare(view, request, id));
            vec![pre_prepare(view, request), first, second]
        }
    };
    let message = PbftMessage::ViewChange {
        new_view: VIEWS[view],
        replica_id,
        checkpoints: Vec::new(),
        prepared,
        signature: Vec::new(),
    };
    message.signed(replica_id)
}

/// The new view with these view-changes, in which sequence number 1 gets this request.
pub(super) fn new_view(
    view: ViewIndex,
    reports: &[(u64, Report)],
    request: Option<usize>,
) -> PbftMessage {
    let view_changes = reports
        .iter()
        .map(|&(id, report)| view_change(view, id, report));
    let message = PbftMessage::NewView {
        view: VIEWS[view],
        view_changes: view_changes.collect(),
        pre_prepares: request
            .map(|request| pre_prepare(view, request))
            .into_iter()
            .collect(),
        signature: Vec::new(),
    };
    message.signed(0)
}

/// The index of a view in [`VIEWS`].
pub(super) fn place_of(view: u64) -> Option<usize> {
    VIEWS.iter().position(|&other| other == view)
}

/// The indices of the view and the request of a pre-prepare, a prepare or a commit.
pub(super) fn ballot_of(message: &PbftMessage) -> Option<(usize, usize)> {
    let (view, _, found) = message.ballot()?;
    let request = (0..NAMES.len()).find(|&request| found == digest(&bytes(request)))?;
    Some((place_of(view)?, request))
}

/// What the view-change of a correct replica proves of sequence number 1.
pub(super) fn report_of(prepared: &[PbftMessage]) -> Report {
    let pre_prepares = prepared
        .iter()
        .filter(|message| matches!(message, PbftMessage::PrePrepare { .. }));
    let Some(newest) = pre_prepares.filter_map(ballot_of).max() else {
        return Report::Nothing;
    };
    let is_backups_prepare = |message: &&PbftMessage| {
        matches!(
            message,
            PbftMessage::Prepare {
                replica_id: 1..,
                ..
            }
        ) && ballot_of(message) == Some(newest)
    };
    let (view, request) = newest;
    match prepared.iter().filter(is_backups_prepare).count() {
        0 | 1 => Report::Forged(view, request),
        _ => Report::Prepared(view, request),
    }
}
