//! What a step of a `Sim` has changed in a node's facts, in the words of a report.

/// The names and values with which a node describes its state.
pub(crate) type Facts = Vec<(&'static str, String)>;

/// A node's facts before and after one step, or a series of steps.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Change {
    /// This is empty for a node that has just booted.
    pub(crate) before: Facts,
    pub(crate) after: Facts,
    /// Describes each response to a client.
    pub(crate) answers: Vec<String>,
}

impl Change {
    /// Describes each fact that is new, and each that has gone without a replacement.
    pub(crate) fn changed_facts(&self) -> Vec<String> {
        let new = || self.after.iter().filter(|fact| !self.before.contains(fact));
        let mut changed: Vec<String> = new().map(describe_fact).collect();
        for old in self.before.iter().filter(|old| !self.after.contains(old)) {
            if new().all(|(name, _)| *name != old.0) {
                changed.push(format!("no longer {}", describe_fact(old)));
            }
        }
        changed
    }

    /// Describes the changed facts and the responses, if there are any.
    pub(crate) fn describe(&self) -> Option<String> {
        let parts = [self.changed_facts(), self.answers.clone()].concat();
        (!parts.is_empty()).then(|| parts.join(", "))
    }
}

pub(crate) fn describe_fact((name, value): &(&str, String)) -> String {
    format!("{name} {value}")
}
