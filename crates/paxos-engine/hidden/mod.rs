//! The hidden tests.

// generated: modules
mod acceptors;
mod agreement;
mod calls;
mod diagram;
mod explore;
mod histories;
mod instances;
mod learners;
mod logs;
mod node;
mod proposers;
mod sides;
mod storm;
// end generated

use std::fmt::Debug;

use ::paxos_engine as reference;
use testbed::strategy::{BoxedStrategy, Strategy, select};

use self::calls::Number;
use crate::{Phase1Message, ProposalNumber, Value};

/// Fails the test unless `right` is true. For the message, `done` describes the call, `got` is its
/// result, and `expected` gives the correct result and the reason.
#[track_caller]
pub(crate) fn check(right: bool, done: &str, got: &impl Debug, expected: &str) {
    assert!(right, "{done}: got {}, expected {expected}", shown(got));
}

/// The debug form of `got`, with values as text instead of bytes: `Value("x")`, not `Value([120])`.
pub(crate) fn shown(got: &impl Debug) -> String {
    let debug = format!("{got:?}");
    let mut parts = debug.split("Value([");
    let mut shown = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (bytes, rest) = part.split_once("])").unwrap_or((part, ""));
        let bytes: Vec<u8> = bytes
            .split(", ")
            .filter_map(|byte| byte.parse().ok())
            .collect();
        shown += &format!("Value({:?}){rest}", String::from_utf8_lossy(&bytes));
    }
    shown
}

pub(crate) fn value(text: &str) -> Value {
    Value(text.into())
}

/// The number in a `Prepare`.
#[track_caller]
pub(crate) fn prepared(message: &Phase1Message) -> ProposalNumber {
    match message {
        Phase1Message::Prepare { proposal } => *proposal,
        other => panic!(
            "{}: got {}, expected a `Prepare`",
            testbed::in_setup("prepare"),
            shown(other)
        ),
    }
}

/// Generates proposal numbers that often share their round or their proposer.
pub(crate) fn numbers() -> BoxedStrategy<Number> {
    let rounds = vec![1, 2, 2, 3, 3, 4, 70, 0, (1 << 32) + 1];
    numbers_from(rounds, vec![0, 1, 2, 1 << 32])
}

pub(crate) fn numbers_from(rounds: Vec<u64>, proposers: Vec<u64>) -> BoxedStrategy<Number> {
    (select(rounds), select(proposers)).prop_map(|(round, proposer)| Number(round, proposer))
}
