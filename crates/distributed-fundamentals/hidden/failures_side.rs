// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View};

use super::Call;
use api::{FailureMode, Observation, failure_mode};

/// All observations of a machine.
#[derive(Default)]
pub struct Machine(Vec<Observation>);

impl Side<Call> for Machine {
    fn apply(&mut self, call: &Call, view: &mut View) {
        self.0.push(match *call {
            Call::Answered { question, answer } => Observation::Answered { question, answer },
            Call::Silent { question } => Observation::Silent { question },
            Call::Announced => Observation::Announced,
        });
        let mode = failure_mode(&self.0);
        let rule = match mode {
            FailureMode::Byzantine => {
                "A machine that has given two different answers to the same question is \
                 `Byzantine`, whatever else was observed. (1.7)"
            }
            FailureMode::Omission => {
                "If a machine answers again after a `Silent` or an `Announced`, and never \
                 contradicts itself, the mode is `Omission`. (1.7)"
            }
            FailureMode::FailStop => {
                "If a machine has stopped answering for good, and its stop was `Announced`, the \
                 mode is `FailStop`. (1.7)"
            }
            FailureMode::Crash => {
                "If a machine has stopped answering for good, and its stop was not `Announced`, \
                 the mode is `Crash`. (1.7)"
            }
            _ => {
                "If a machine has answered every question, and has never given two different \
                 answers to the same question, the mode is `None`. (1.7)"
            }
        };
        view.equal("failure_mode()", mode, rule);
    }
}
