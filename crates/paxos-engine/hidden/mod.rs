//! The hidden tests compare each role, an instance and a log with the reference on random calls,
//! and search for runs in which two values are chosen.
//!
//! `acceptors`, `proposers`, `learners`, `agreement`, `instances` and `logs` each test one
//! criterion. The other files are helpers:
//!
//! - `calls` defines the calls of the comparisons, and each `*_side.rs` makes them on one type.
//! - `explore` visits every state of a few proposals, and `diagram` draws a path to a bad one.
//! - `random_runs` simulates longer runs, with each role in a `node`.
//! - `histories` checks a rule on random calls of an instance, or of a log in a `log_run`.

// generated: modules
mod acceptors;
mod agreement;
mod calls;
mod diagram;
mod explore;
mod histories;
mod instances;
mod learners;
mod log_run;
mod logs;
mod node;
mod proposers;
mod random_runs;
// end generated

use std::fmt::Debug;

use ::paxos_engine as reference;
use testbed::strategy::{BoxedStrategy, Strategy, select};

use self::calls::Number;
use crate::{Phase1Message, ProposalNumber, Value};

/// Fails the test unless `holds` is true. For the message, `action` describes the call, `actual` is
/// its result, and `expected` gives the correct result and the reason.
#[track_caller]
pub(crate) fn check(holds: bool, action: &str, actual: &impl Debug, expected: &str) {
    assert!(
        holds,
        "{action}: got {}, expected {expected}",
        shown(actual)
    );
}

/// The debug form of `actual`, with values as text instead of bytes: `Value("x")`, not
/// `Value([120])`.
pub(crate) fn shown(actual: &impl Debug) -> String {
    let debug = format!("{actual:?}");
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
