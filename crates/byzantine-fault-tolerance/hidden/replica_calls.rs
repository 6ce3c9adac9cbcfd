//! Calls on one replica of PBFT, made on the reference and on the submission.

use std::collections::BTreeMap;
use std::fmt::{self, Debug, Formatter};

use proptest::collection::btree_map;
use testbed::strategy::{
    BoxedStrategy, Just, Strategy, any, from_proptest, prop_oneof, select, subsequence, vec,
};

testbed::sides!(
    pub(super) "replica_side.rs", "replica_messages.rs", "replica_texts.rs", "replica_rules.rs"
);

/// What is wrong with a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Defect {
    None,
    Signature,
    /// The digest is that of another request.
    Digest,
}

/// A request of client 1, by its timestamp; 0 is the null request.
pub(super) type Request = u64;

/// What a replica reports as prepared: the sequence number, and the last view in which it was.
pub(super) type Prepared = BTreeMap<u64, u64>;

/// The request that view-changes report. It is fixed, because at most one can be prepared for each
/// sequence number and view.
pub(super) fn prepared_request(seq: u64, view: u64) -> Request {
    1 + (seq + 2 * view) % 3
}

#[derive(Clone)]
pub(super) enum Call {
    /// The first call, which creates the replica.
    Start {
        id: u64,
        total_nodes: u32,
    },
    /// A client sends a request.
    Request(Request),
    /// The primary of the replica's view gives a request this sequence number.
    PrePrepare {
        seq: u64,
        request: Request,
        defect: Defect,
    },
    /// Replicas send prepares for a request in the replica's view.
    Prepares {
        seq: u64,
        request: Request,
        from: Vec<u64>,
        defect: Defect,
    },
    /// Replicas send commits for a request in the replica's view.
    Commits {
        seq: u64,
        request: Request,
        from: Vec<u64>,
        defect: Defect,
    },
    /// A request goes all the way: pre-prepare, prepares, commits.
    Commit {
        seq: u64,
        request: Request,
    },
    Execute,
    /// The replica and others send a checkpoint after what it has executed.
    Checkpoint {
        from: Vec<u64>,
        is_same: bool,
    },
    /// The replica asks for its current view plus this number.
    StartViewChange(u64),
    /// Other replicas ask for the current view plus `later`, and report what they have prepared.
    ViewChanges {
        later: u64,
        from: Vec<u64>,
        prepared: Vec<Prepared>,
        /// The first of them proves this checkpoint.
        checkpoint: u64,
        is_signed: bool,
        /// Whether a prepare of each certificate is missing.
        is_short: bool,
    },
    /// The primary of a later view starts it with view-changes of these replicas, each with what it
    /// reports.
    NewView {
        later: u64,
        from: Vec<u64>,
        prepared: Vec<Prepared>,
        /// The first view-change proves this checkpoint.
        checkpoint: u64,
        wrong: Wrong,
    },
}

/// What is wrong with a new view.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Wrong {
    Nothing,
    /// One of the view-changes stands for one that is missing.
    Repeated,
    /// The first pre-prepare is for another request.
    Request,
    /// The last pre-prepare is missing.
    Missing,
    /// Too few have signed the checkpoint.
    Checkpoint,
    Signature,
}

fn name(request: Request) -> String {
    match request {
        0 => "the null request".to_owned(),
        _ => format!("request t={request}"),
    }
}

/// The senders of view-changes, with what they report of earlier views. The first one proves the
/// checkpoint.
fn reports(from: &[u64], prepared: &[Prepared], checkpoint: u64) -> String {
    let report = |id: &u64| {
        let numbers = prepared[*id as usize].iter();
        let numbers: Vec<String> = numbers
            .map(|(seq, view)| format!("sequence number {seq} in view {view}"))
            .collect();
        if numbers.is_empty() {
            id.to_string()
        } else {
            format!("{id} (prepared {})", numbers.join(", "))
        }
    };
    let senders: Vec<String> = from.iter().map(report).collect();
    match checkpoint {
        0 => senders.join(", "),
        _ => format!(
            "{}; the first has checkpoint {checkpoint}",
            senders.join(", ")
        ),
    }
}

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let describe = |defect: &Defect| match defect {
            Defect::None => "",
            Defect::Signature => ", with a wrong signature",
            Defect::Digest => ", with the digest of the next request",
        };
        match self {
            Self::Start { id, total_nodes } => write!(f, "PbftReplica::new({id}, {total_nodes})"),
            Self::Request(time) => write!(f, "on_request with the timestamp t={time}"),
            Self::PrePrepare {
                seq,
                request,
                defect,
            } => {
                write!(
                    f,
                    "a PrePrepare of {} as sequence number {seq}{}",
                    name(*request),
                    describe(defect)
                )
            }
            Self::Prepares {
                seq,
                request,
                from,
                defect,
            }
            | Self::Commits {
                seq,
                request,
                from,
                defect,
            } => {
                let kind = if matches!(self, Self::Prepares { .. }) {
                    "Prepare"
                } else {
                    "Commit"
                };
                write!(
                    f,
                    "a {kind} of {} as sequence number {seq} from the others of {from:?}{}",
                    name(*request),
                    describe(defect)
                )
            }
            Self::Commit { seq, request } => {
                write!(
                    f,
                    "the PrePrepare and all prepares and commits of {} as sequence number {seq}",
                    name(*request)
                )
            }
            Self::Execute => f.write_str("execute()"),
            Self::Checkpoint { from, is_same } => {
                let state = if *is_same { "the same" } else { "another" };
                write!(
                    f,
                    "its own checkpoint, then those of the others of {from:?} with {state} digest"
                )
            }
            Self::StartViewChange(later) => write!(f, "start_view_change(view() + {later})"),
            Self::ViewChanges {
                later,
                from,
                prepared,
                checkpoint,
                is_signed,
                is_short,
            } => {
                let defect = match (is_signed, is_short) {
                    (false, _) => "; the signatures are wrong",
                    (_, true) => "; each proof lacks a signer",
                    _ => "",
                };
                write!(
                    f,
                    "a ViewChange for view() + {later} from the others of {}{defect}",
                    reports(from, prepared, *checkpoint)
                )
            }
            Self::NewView {
                later,
                from,
                prepared,
                checkpoint,
                wrong,
            } => {
                let defect = match wrong {
                    Wrong::Nothing => "",
                    Wrong::Repeated => "; only a quorum - 1 of them are in it, the first one twice",
                    Wrong::Request => "; its first pre-prepare, if any, has another request",
                    Wrong::Missing => "; its last pre-prepare, if any, is missing",
                    Wrong::Checkpoint => "; the proof of the checkpoint, if any, lacks a signer",
                    Wrong::Signature => "; its signature is wrong",
                };
                write!(
                    f,
                    "a NewView for view() + {later} with view-changes of {}{defect}",
                    reports(from, prepared, *checkpoint)
                )
            }
        }
    }
}

/// A sequence number and a request. There are few pairs, so that votes often match.
fn ballot() -> BoxedStrategy<(u64, Request)> {
    let pairs = vec![
        (1, 2),
        (1, 2),
        (1, 2),
        (1, 3),
        (2, 3),
        (2, 3),
        (2, 0),
        (3, 1),
    ];
    select(pairs)
}

fn defects() -> BoxedStrategy<Defect> {
    prop_oneof![8 => Just(Defect::None), 1 => Just(Defect::Signature), 1 => Just(Defect::Digest)]
}

/// All or some of the ids 0 to 7. The last ones are outside the group.
fn senders() -> BoxedStrategy<Vec<u64>> {
    let all: Vec<u64> = (0..8).collect();
    prop_oneof![3 => Just(all.clone()), 2 => subsequence(all, 1..=7)]
}

fn prepared() -> BoxedStrategy<Prepared> {
    from_proptest(btree_map(1_u64..5, 0_u64..3, 0..3))
}

fn start() -> BoxedStrategy<(u64, u32)> {
    let sizes = vec![4_u32, 4, 4, 5, 6, 7];
    (select(vec![0_u64, 1, 1, 2, 3]), select(sizes)).boxed()
}

/// Puts a `Start` before the calls, and removes the senders outside its group from each `NewView`.
fn after_start(calls: BoxedStrategy<Vec<Call>>) -> BoxedStrategy<Vec<Call>> {
    (start(), calls).prop_map(|((id, total_nodes), mut calls)| {
        for call in &mut calls {
            if let Call::NewView { from, .. } = call {
                from.retain(|&id| id < total_nodes.into());
            }
        }
        calls.insert(0, Call::Start { id, total_nodes });
        calls
    })
}

/// A call that orders or prepares a request.
fn prepares() -> BoxedStrategy<Call> {
    prop_oneof![
        1 => (1_u64..4).prop_map(Call::Request),
        3 => (ballot(), defects()).prop_map(|((seq, request), defect)| Call::PrePrepare {
            seq,
            request,
            defect,
        }),
        3 => (ballot(), senders(), defects()).prop_map(|((seq, request), from, defect)| {
            Call::Prepares { seq, request, from, defect }
        }),
    ]
}

/// Any call of the normal case, including pre-prepares around the water marks.
fn normal() -> BoxedStrategy<Call> {
    prop_oneof![
        14 => prepares(),
        6 => (ballot(), senders(), defects()).prop_map(|((seq, request), from, defect)| {
            Call::Commits { seq, request, from, defect }
        }),
        6 => ballot().prop_map(|(seq, request)| Call::Commit { seq, request }),
        4 => Just(Call::Execute),
        2 => (senders(), any::<bool>()).prop_map(|(from, is_same)| Call::Checkpoint {
            from,
            is_same,
        }),
        1 => select(vec![0_u64, 100, 101, 102, u64::MAX]).prop_map(|seq| Call::PrePrepare {
            seq,
            request: 1,
            defect: Defect::None,
        }),
    ]
}

fn checkpoint() -> BoxedStrategy<u64> {
    select(vec![0, 0, 0, 1, 2, 4])
}

fn later() -> BoxedStrategy<u64> {
    select(vec![1, 1, 1, 1, 2, 2, 3, 4, 0])
}

fn view_changes() -> BoxedStrategy<Call> {
    let wrong = prop_oneof![
        12 => Just(Wrong::Nothing),
        1 => Just(Wrong::Repeated),
        1 => Just(Wrong::Request),
        1 => Just(Wrong::Missing),
        1 => Just(Wrong::Checkpoint),
        1 => Just(Wrong::Signature),
    ];
    prop_oneof![
        2 => later().prop_map(Call::StartViewChange),
        6 => (later(), senders(), vec(prepared(), 8), checkpoint(), 0..16).prop_map(
            |(later, from, prepared, checkpoint, roll)| Call::ViewChanges {
                later,
                from,
                prepared,
                checkpoint,
                is_signed: roll != 0,
                is_short: roll == 1,
            }
        ),
        4 => (later(), senders(), vec(prepared(), 8), checkpoint(), wrong).prop_map(
            |(later, from, prepared, checkpoint, wrong)| Call::NewView {
                later,
                from,
                prepared,
                checkpoint,
                wrong,
            }
        ),
    ]
}

pub(super) fn prepare_calls() -> BoxedStrategy<Vec<Call>> {
    after_start(vec(prepares(), 1..16))
}

pub(super) fn normal_calls() -> BoxedStrategy<Vec<Call>> {
    after_start(vec(normal(), 1..24))
}

pub(super) fn view_change_calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![prepares(), view_changes()];
    after_start(vec(call, 1..24))
}
