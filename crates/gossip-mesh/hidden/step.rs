//! One step of a comparison, and the choice of the rules that it is checked against.
//!
//! Records and timers must equal the reference's. Messages only have to meet the handout's
//! conditions, because their number and receivers are mostly unspecified. The rules themselves are
//! in `step_records`, `step_probes`, `step_news` and `step_lists`.

use std::collections::BTreeSet;

use super::calls::Topic;
use super::observed::{Input, Outputs, Snapshot};
use super::past::Past;

/// `Ok(true)` if the step exercised the topic's rules, `Ok(false)` if they did not apply, and
/// otherwise the message for the broken rule.
pub(super) type Outcome = Result<bool, String>;

/// Returns the message unless the condition holds.
macro_rules! ensure {
    ($condition:expr, $($message:tt)+) => {
        let holds: bool = $condition;
        if !holds {
            return Err(format!($($message)+));
        }
    };
}

pub(super) use ensure;

/// What the submission did with an input.
pub(super) struct Step<'a> {
    pub(super) topic: Topic,
    pub(super) input: &'a Input,
    /// The member list before the input, on which both implementations agree.
    pub(super) before: &'a Snapshot,
    /// The submission's member list after the input.
    pub(super) state: &'a Snapshot,
    pub(super) outputs: &'a Outputs,
    pub(super) reference_state: &'a Snapshot,
    pub(super) reference_outputs: &'a Outputs,
    pub(super) past: &'a Past,
}

impl Step<'_> {
    /// Checks the actions that belong to the topic.
    pub(super) fn check_outputs(&self) -> Outcome {
        let has_left = self.past.has_left || matches!(self.input, Input::Leave);
        match self.topic {
            Topic::Leaving if has_left => self.check_leaving(),
            Topic::Joining => self.check_joining(),
            Topic::Probes => self.check_probes(),
            Topic::IndirectProbes => self.check_indirect_probes(),
            Topic::Suspicion => self.check_timers(),
            Topic::Precedence => Ok(false),
            Topic::Refutation => self.check_refutation(),
            Topic::News => self.check_news(),
            Topic::Leaving if matches!(self.input, Input::Metadata(..)) => {
                self.check_announcement()
            }
            Topic::Leaving => Ok(false),
            Topic::AntiEntropy => self.check_anti_entropy(),
        }
    }
}

/// Sorts and joins `items` without duplicates, since neither order nor repetition is graded.
pub(super) fn join_distinct(items: impl Iterator<Item = String>, nothing: &str) -> String {
    let items: Vec<String> = items.collect::<BTreeSet<_>>().into_iter().collect();
    if items.is_empty() {
        nothing.to_owned()
    } else {
        items.join(" and ")
    }
}
