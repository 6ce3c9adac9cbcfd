// Records and checks the histories of `recorded.rs`. This file is included twice, with `api` as the
// reference and as the submission.

use testbed::{Side, View};

use super::{Call, Op, Ret};
use api::{History, LinearizabilityChecker, RegisterModel, RegisterOp, RegisterRet, Verdict};

/// A history, and what `invoke` returned for each operation.
pub struct Recorder {
    history: History<RegisterOp, RegisterRet>,
    numbers: Vec<usize>,
    names_the_operation: bool,
    pub budget: u64,
    /// Whether the last verdict was `Unknown`.
    pub is_undecided: bool,
}

impl Recorder {
    pub fn new() -> Self {
        Self {
            history: History::new(),
            numbers: Vec::new(),
            names_the_operation: false,
            budget: 10_000_000,
            is_undecided: false,
        }
    }

    /// Creates a recorder that also compares which operation a violation names.
    pub fn naming_the_operation() -> Self {
        Self {
            names_the_operation: true,
            ..Self::new()
        }
    }

    fn show_verdict(&mut self, view: &mut View) {
        let checker = LinearizabilityChecker::new(RegisterModel { initial: 0 });
        let verdict = checker.with_budget(self.budget).check(&self.history);
        self.is_undecided = matches!(verdict, Verdict::Unknown);
        let verdict = match verdict {
            Verdict::Violation { operation, .. } if self.names_the_operation => {
                format!("Violation at operation {operation}")
            }
            Verdict::Violation { .. } => "Violation".to_owned(),
            Verdict::Linearizable => "Linearizable".to_owned(),
            Verdict::Unknown => "Unknown".to_owned(),
        };
        let rule = if self.names_the_operation {
            "A violation must name the operation (numbered from 0) at whose return the history \
             stops being linearizable. (1.12)"
        } else {
            "A history is linearizable exactly when some order of its operations explains every \
             result. In that order, an operation that returned before another was invoked must \
             come first. (1.12)"
        };
        view.text("the verdict", verdict, rule);
    }
}

impl Side<Call> for Recorder {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Invoke { client, key, op } => {
                let key = (*key).to_owned();
                let op = match *op {
                    Op::Read => RegisterOp::Read { key },
                    Op::Write(value) => RegisterOp::Write { key, value },
                    Op::CompareAndSet { expected, new } => {
                        RegisterOp::CompareAndSet { key, expected, new }
                    }
                };
                self.numbers.push(self.history.invoke(*client as u64, op));
            }
            Call::Ok { operation, ret } => {
                let ret = match *ret {
                    Ret::Value(value) => RegisterRet::Value(value),
                    Ret::Written => RegisterRet::Written,
                    Ret::Swapped(swapped) => RegisterRet::Swapped(swapped),
                };
                self.history.ok(self.numbers[*operation], ret);
            }
            Call::Fail { operation } => self.history.fail(self.numbers[*operation]),
            Call::Check => self.show_verdict(view),
        }
    }
}
