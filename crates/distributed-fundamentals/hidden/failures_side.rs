// Included once for each side of the comparison, which is `api` there.

use testbed::{Side, View};

use super::Call;
use api::{Observation, failure_mode};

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
        let rule = "The first case that fits decides: two different answers to one question mean `Byzantine`; an \
                    answer after `Silent` or `Announced` means `Omission`; `Announced` means `FailStop`; `Silent` \
                    means `Crash`; anything else means `None`. (1.7)";
        view.equal("failure_mode()", failure_mode(&self.0), rule);
    }
}
