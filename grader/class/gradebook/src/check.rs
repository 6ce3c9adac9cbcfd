//! The results of checks that are passed or failed, such as an oral one.

/// A student's result in a check that an exercise requires.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Check {
    /// The check's name in the rules.
    pub name: String,
    /// The most points that the exercise gives after a failure.
    pub cap: u32,
    /// The result, or `None` until there is one.
    pub result: Option<CheckResult>,
}

/// How a check has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CheckResult {
    /// The student has passed.
    Passed,
    /// The student has failed.
    Failed,
    /// The student did not come, which counts as a failure.
    Absent,
    /// The student need not take the check.
    Excused,
}

impl Check {
    /// Returns whether the result limits the points to the [`cap`](Self::cap).
    pub fn is_failed(&self) -> bool {
        matches!(self.result, Some(CheckResult::Failed | CheckResult::Absent))
    }
}
