//! Random histories of registers, recorded and checked by the reference and by the submission.

use testbed::strategy::{BoxedStrategy, Strategy, any, vec};

/// These keys collide if a checker ignores case, or treats the empty key specially.
pub(super) const KEYS: [&str; 3] = ["x", "X", ""];
const CLIENTS: usize = 5;
/// Registers hold the values below this one.
const VALUES: u64 = 4;
/// More open operations than this would make the search too slow.
const MAX_OPEN: usize = 5;

/// A call on a history. Operations are numbered from 0 in the order of their invocation.
#[derive(Debug, Clone)]
pub(super) enum Call {
    Invoke {
        client: usize,
        key: &'static str,
        op: Op,
    },
    Ok {
        operation: usize,
        ret: Ret,
    },
    Fail {
        operation: usize,
    },
    /// Checks the history so far.
    Check,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Op {
    Read,
    Write(u64),
    CompareAndSet { expected: u64, new: u64 },
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Ret {
    Value(u64),
    Written,
    Swapped(bool),
}

testbed::sides!(pub(super) "recorded_side.rs");

/// What the histories contain.
#[derive(Debug, Clone, Copy)]
pub(super) struct Mix {
    /// How many of the `KEYS` are used.
    pub(super) keys: usize,
    pub(super) compare_and_set: bool,
    /// Whether operations may end with `History::fail`.
    pub(super) fail: bool,
}

/// The next move of one client. An idle client invokes `op`. Otherwise, its operation takes effect,
/// or ends if it already has.
#[derive(Debug, Clone)]
struct Choice {
    client: usize,
    key: usize,
    op: Op,
    mishap: Option<Mishap>,
}

/// A rare outcome of a move. It is ignored if the operation is at a stage where it cannot happen.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Mishap {
    WrongResult,
    Failure,
    NoReturn,
}

/// Generates wrong results in 4% of the moves, failures in 8%, and missing returns in 2%.
fn mishaps() -> BoxedStrategy<Option<Mishap>> {
    (0..50_u32).prop_map(|draw| match draw {
        0 | 1 => Some(Mishap::WrongResult),
        4 => Some(Mishap::NoReturn),
        3 | 18 | 33 | 48 => Some(Mishap::Failure),
        _ => None,
    })
}

/// An operation in progress. It has a result once it has taken effect.
#[derive(Debug, Clone, Copy)]
struct InProgress {
    number: usize,
    key: usize,
    op: Op,
    ret: Option<Ret>,
}

/// Generates histories of up to a third as many operations as `choices`. Half of them have no wrong
/// result.
pub(super) fn histories(mix: Mix, choices: usize) -> BoxedStrategy<Vec<Call>> {
    // Reads are twice as likely as writes. The last kind, compare-and-set, is optional.
    let kinds = if mix.compare_and_set { 4 } else { 3 };
    let op = (0..kinds, 0..VALUES, 0..VALUES).prop_map(|(kind, one, other)| match kind {
        0 => Op::Write(one),
        3 => Op::CompareAndSet {
            expected: one,
            new: other,
        },
        _ => Op::Read,
    });
    let choice = (0..CLIENTS, 0..mix.keys, op, mishaps());
    let choice = choice.prop_map(|(client, key, op, mishap)| Choice {
        client,
        key,
        op,
        mishap,
    });
    let choices = (any::<bool>(), vec(choice, 1..choices));
    choices.prop_map(move |(allows_wrong_results, choices)| {
        record(mix, allows_wrong_results, &choices)
    })
}

fn record(mix: Mix, allows_wrong_results: bool, choices: &[Choice]) -> Vec<Call> {
    let mut calls = Vec::new();
    let mut open = 0;
    let mut values = [0; KEYS.len()];
    let mut clients: [Option<InProgress>; CLIENTS] = [None; CLIENTS];
    for choice in choices {
        let client = choice.client;
        let Some(mut operation) = clients[client].take() else {
            let is_invocation = |call: &&Call| matches!(call, Call::Invoke { .. });
            clients[client] = Some(InProgress {
                number: calls.iter().filter(is_invocation).count(),
                key: choice.key,
                op: choice.op,
                ret: None,
            });
            calls.push(Call::Invoke {
                client,
                key: KEYS[choice.key],
                op: choice.op,
            });
            continue;
        };

        let number = operation.number;
        let value = &mut values[operation.key];
        match operation.ret {
            None if mix.fail && choice.mishap == Some(Mishap::Failure) => {
                calls.push(Call::Fail { operation: number });
            }
            None => {
                let is_wrong = allows_wrong_results && choice.mishap == Some(Mishap::WrongResult);
                operation.ret = Some(apply(operation.op, value, is_wrong));
                clients[client] = Some(operation);
            }
            Some(_) if choice.mishap == Some(Mishap::NoReturn) && open < MAX_OPEN => open += 1,
            Some(ret) => calls.push(Call::Ok {
                operation: number,
                ret,
            }),
        }
    }
    calls.push(Call::Check);
    calls
}

/// Applies `op` to a register. A wrong result is computed from another value, although a different
/// order may still explain it.
fn apply(op: Op, register: &mut u64, is_wrong: bool) -> Ret {
    let seen = (*register + u64::from(is_wrong)) % VALUES;
    match op {
        Op::Read => Ret::Value(seen),
        Op::Write(value) => {
            *register = value;
            Ret::Written
        }
        Op::CompareAndSet { expected, new } => {
            if *register == expected {
                *register = new;
            }
            Ret::Swapped(seen == expected)
        }
    }
}
