//! The guarantees of the handout, and how a run breaks one.

use spacetime::failure::Kind;

pub(crate) const ANSWERS: &str = "a request gets one answer, of the form that its kind has (1.4)";
pub(crate) const SERIALIZABLE: &str = "transactions are strictly serializable (1.4)";
pub(crate) const ONCE: &str = "a transaction takes effect once (1.4)";
pub(crate) const PROGRESS: &str = "a request finishes within 10 s after the last fault (1.4)";
pub(crate) const DETERMINISM: &str = "equal logs give equal states (1.4)";
pub(crate) const OWNERS: &str = "`Move` and `Owners` are linearizable (1.5)";
pub(crate) const AVAILABLE: &str =
    "a transaction finishes while groups that it does not need are out of reach (1.8)";
pub(crate) const IDLE: &str = "an idle store proposes nothing (1.8)";

pub(crate) type Outcome<T = ()> = Result<T, Violation>;

#[derive(Debug, Clone)]
pub(crate) struct Violation {
    pub(crate) kind: Kind,
    pub(crate) rule: &'static str,
    /// What was seen, in one or several lines.
    pub(crate) text: String,
    /// The places in the history of the operations that it is about.
    pub(crate) operations: Vec<usize>,
}

impl Violation {
    pub(crate) fn new(rule: &'static str, text: String, operations: &[usize]) -> Self {
        Self {
            kind: Kind::BrokenGuarantee,
            rule,
            text,
            operations: operations.to_vec(),
        }
    }

    /// A figure is beyond its limit.
    pub(crate) fn excess(rule: &'static str, text: String) -> Self {
        Self {
            kind: Kind::WrongValue,
            ..Self::new(rule, text, &[])
        }
    }

    pub(crate) fn stall(rule: &'static str, text: String) -> Self {
        Self {
            kind: Kind::Stall,
            ..Self::new(rule, text, &[])
        }
    }
}

/// The world itself ends a run only if messages multiply, or time stands still.
impl From<testbed::Broken> for Violation {
    fn from(broken: testbed::Broken) -> Self {
        Self::stall(PROGRESS, broken.to_string())
    }
}
