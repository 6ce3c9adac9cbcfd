//! A short notation for histories of registers, such as `a:w1 b:r1 b. a.`, and for their verdicts.

use std::fmt;

use crate::{History, LinearizabilityChecker, RegisterModel, RegisterOp, RegisterRet, Verdict};

/// Explains the notation in failure messages.
pub(super) const SHORTHAND: &str = "notation: `a:w1` means that client a starts to write 1, `a.` \
    that its operation returns, and `a!` that it fails; `r1` is a read that returns 1; `c12t` is a \
    compare-and-set from 1 to 2 that returns true (`f` for false); `@` selects another key; all \
    keys start at 0";

pub(super) type Register = History<RegisterOp, RegisterRet>;

/// An operation that was invoked, with the result that it has if it returns.
struct Pending {
    process: char,
    number: usize,
    result: RegisterRet,
}

/// Records the history that `script` describes in the notation of [`SHORTHAND`].
pub(super) fn history(script: &str) -> Register {
    let history = History::new();
    let mut pending = Vec::new();
    for item in script.split_whitespace() {
        let mut letters = item.chars();
        let process = letters.next().unwrap_or(' ');
        let verb = letters.next().unwrap_or(' ');
        if verb == ':' {
            let (op, result) = parse_operation(letters.as_str());
            let number = history.invoke(process as u64, op);
            pending.push(Pending {
                process,
                number,
                result,
            });
        } else if let Some(index) = pending.iter().position(|op| op.process == process) {
            let Pending { number, result, .. } = pending.remove(index);
            match verb {
                '!' => history.fail(number),
                _ => history.ok(number, result),
            }
        }
    }
    history
}

/// Parses an operation and its result, such as `w1`, `r1@` or `c12t`.
fn parse_operation(text: &str) -> (RegisterOp, RegisterRet) {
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
