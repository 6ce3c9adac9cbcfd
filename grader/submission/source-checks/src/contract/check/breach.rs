//! The message that a student gets about a difference from the contract.

/// One difference between a submission and the contract.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Breach {
    /// The contract's item, such as `VectorClock::merge`.
    pub item: String,
    /// The file and line, if there is one to show.
    pub place: Option<(String, usize)>,
    /// What the submission has, and what the contract requires.
    pub message: String,
    /// How to fix the difference.
    pub remedy: String,
}

impl std::fmt::Display for Breach {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if let Some((path, line)) = &self.place {
            write!(f, "{path}:{line}: ")?;
        }
        write!(f, "{}; {}", self.message, self.remedy)
    }
}
