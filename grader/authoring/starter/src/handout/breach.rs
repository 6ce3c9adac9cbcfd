//! The problems that checks of a handout report.

use std::fmt;

/// A problem in a handout, with advice for its author.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HandoutBreach {
    /// The line number, counted from 1, or `None` if the problem is that something is missing.
    pub line: Option<usize>,
    /// What is wrong.
    pub message: String,
    /// How to fix it.
    pub remedy: String,
}

impl HandoutBreach {
    /// Reports a problem at `line`.
    pub fn at(line: usize, message: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self {
            line: Some(line),
            message: message.into(),
            remedy: remedy.into(),
        }
    }

    /// Reports that the handout lacks something.
    pub fn missing(message: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self {
            line: None,
            message: message.into(),
            remedy: remedy.into(),
        }
    }
}

impl fmt::Display for HandoutBreach {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(line) = self.line {
            write!(f, "line {line}: ")?;
        }
        write!(f, "{}; {}", self.message, self.remedy)
    }
}
