//! The guarantees of the handout, and how a run breaks one.

use spacetime::failure::Kind;

use super::evidence::Evidence;

pub(crate) const ANSWERS: &str = "Each request must get exactly one answer, and the answer must \
    have the form that this kind of request calls for. (1.4)";
pub(crate) const SERIALIZABLE: &str = "Transactions must be strictly serializable: all answers \
    must fit one order, in which a transaction that was answered comes before any that starts \
    later. (1.4)";
pub(crate) const ONCE: &str =
    "A transaction must not take effect more than once, however often it is retried. (1.4)";
pub(crate) const PROGRESS: &str = "A request must be answered within ten seconds after its start \
    or the end of the last fault, whichever is later. (1.4)";
pub(crate) const DETERMINISM: &str = "Replicas that apply the same commands must have equal \
    states, even if a state was encoded and decoded in between. (1.4)";
pub(crate) const OWNERS: &str = "`Move` and `Owners` must be linearizable: each must take effect \
    at a single moment between its start and its answer. (1.5)";
pub(crate) const AVAILABLE: &str = "A transaction must finish within ten seconds even while groups \
    that do not own its keys are down. If its keys are in one group and the client knows which, it \
    must not need the controller either. (1.8)";
pub(crate) const MOVES_HOLD_UP: &str = "A `Move` may hold up only the shards that it names and \
    cannot move. Transactions on all other shards must finish within ten seconds. (1.8)";
pub(crate) const IDLE: &str = "An idle store must stop proposing commands within five seconds \
    after the last answer and the last fault. (1.8)";

pub(crate) type Outcome<T = ()> = Result<T, Violation>;

/// A rule that a run has broken, and how.
#[derive(Debug, Clone)]
pub(crate) struct Violation {
    pub(crate) kind: Kind,
    pub(crate) rule: &'static str,
    /// What was seen, in one or several lines.
    pub(crate) text: String,
    /// The indexes in the history of the operations that it is about.
    pub(crate) operations: Vec<usize>,
    /// The facts behind `text`, if the checker of transactions has found the violation.
    pub(crate) evidence: Option<Box<Evidence>>,
}

impl Violation {
    pub(crate) fn new(rule: &'static str, text: String, operations: &[usize]) -> Self {
        Self {
            kind: Kind::BrokenGuarantee,
            rule,
            text,
            operations: operations.to_vec(),
            evidence: None,
        }
    }

    pub(crate) fn with_evidence(mut self, evidence: Evidence) -> Self {
        self.evidence = Some(Box::new(evidence));
        self
    }

    /// Reports that a measured size or count exceeds its limit.
    pub(crate) fn excess(rule: &'static str, text: String) -> Self {
        Self {
            kind: Kind::WrongValue,
            ..Self::new(rule, text, &[])
        }
    }

    /// Returns whether a request got no answer in time.
    pub(crate) fn is_missing_answer(&self) -> bool {
        [PROGRESS, AVAILABLE, MOVES_HOLD_UP].contains(&self.rule)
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
