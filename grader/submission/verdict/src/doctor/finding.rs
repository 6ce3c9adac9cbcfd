//! The results of the doctor's checks.

/// The remedy for a program that failed, when we know no better one.
pub(super) const FIX_THE_MACHINE: &str =
    "fix the other problems in this list, close other programs, and try again";

/// The result of one check.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// The name of what was checked, such as "linker".
    pub what: String,
    /// Whether the check passed.
    pub state: State,
    /// A description of what the check found.
    pub said: String,
    /// Advice on fixing the problem. It is empty if there is nothing to fix.
    pub remedy: String,
}

/// How well the machine meets a requirement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// The requirement is met.
    Good,
    /// Grading works, but with limitations.
    Weak,
    /// Grading does not work until this is fixed.
    Missing,
}

impl Finding {
    pub(super) fn good(what: &str, said: impl Into<String>) -> Self {
        Self {
            what: what.to_owned(),
            state: State::Good,
            said: said.into(),
            remedy: String::new(),
        }
    }

    pub(super) fn bad(
        what: &str,
        state: State,
        said: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        Self {
            what: what.to_owned(),
            state,
            said: said.into(),
            remedy: remedy.into(),
        }
    }
}

/// Returns whether the machine can grade, which means that no finding is [`State::Missing`].
pub fn is_fit(findings: &[Finding]) -> bool {
    findings
        .iter()
        .all(|finding| finding.state != State::Missing)
}
