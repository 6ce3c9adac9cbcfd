//! Histories of registers in short, and verdicts in a word.

use std::fmt;

use crate::{History, LinearizabilityChecker, RegisterModel, RegisterOp, RegisterRet, Verdict};

/// What a student has to know to read a script.
pub(super) const SHORTHAND: &str = "notation: `a:w1` means that client a starts to write 1, `a.` that its operation returns, and `a!` that it \
     fails; `r1` is a read that returns 1; `c12t` is a compare-and-set from 1 to 2 that returns true (`f` for \
     false); `@` selects another key; all keys start at 0";

pub(super) type Register = History<RegisterOp, RegisterRet>;

/// Whole histories in short: `w1` write 1, `r1` read that returns 1, `c12` compare 1 and set 2 (`t` or
/// `f` is what it returns). An item of the script begins (`a:`) or ends (`a.`) the operation of
/// process a; `a!` says that it failed. Each begin names it: `a:w1`, `b:r1`.
pub(super) fn history(script: &str) -> Register {
    let history = History::new();
    let mut under_way: Vec<(char, usize, RegisterRet)> = Vec::new();
    for item in script.split_whitespace() {
        let mut letters = item.chars();
        let (process, verb) = (letters.next().unwrap_or(' '), letters.next().unwrap_or(' '));
        if verb == ':' {
            let (op, ret) = operation(letters.as_str());
            under_way.push((process, history.invoke(process as u64, op), ret));
        } else if let Some(at) = under_way.iter().position(|(of, ..)| *of == process) {
            let (_, id, ret) = under_way.remove(at);
            match verb {
                '!' => history.fail(id),
                _ => history.ok(id, ret),
            }
        }
    }
    history
}

fn operation(text: &str) -> (RegisterOp, RegisterRet) {
    let key = if text.contains('@') { "y" } else { "x" }.to_string();
    let digit = |at: usize| {
        text.chars()
            .nth(at)
            .and_then(|c| c.to_digit(10))
            .map_or(0, u64::from)
    };
    match text.chars().next() {
        Some('w') => (
            RegisterOp::Write {
                key,
                value: digit(1),
            },
            RegisterRet::Written,
        ),
        Some('r') => (RegisterOp::Read { key }, RegisterRet::Value(digit(1))),
        _ => {
            let swapped = text.contains('t');
            let op = RegisterOp::CompareAndSet {
                key,
                expected: digit(1),
                new: digit(2),
            };
            (op, RegisterRet::Swapped(swapped))
        }
    }
}

pub(super) fn checker() -> LinearizabilityChecker<RegisterModel> {
    LinearizabilityChecker::new(RegisterModel { initial: 0 })
}

pub(super) fn word(verdict: &Verdict) -> String {
    kind_of(verdict).to_string()
}

/// A verdict without the details of a violation.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum VerdictKind {
    Linearizable,
    Violation,
    Unknown,
}

pub(super) fn kind_of(verdict: &Verdict) -> VerdictKind {
    match verdict {
        Verdict::Linearizable => VerdictKind::Linearizable,
        Verdict::Violation { .. } => VerdictKind::Violation,
        Verdict::Unknown => VerdictKind::Unknown,
    }
}

impl fmt::Display for VerdictKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Linearizable => "linearizable",
            Self::Violation => "violation",
            Self::Unknown => "unknown",
        })
    }
}

impl fmt::Debug for VerdictKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{self}\"")
    }
}
