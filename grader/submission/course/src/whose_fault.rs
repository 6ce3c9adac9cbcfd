//! Whether the user or something else is to blame for an error.

use std::fmt::Display;

use crate::CourseError;

/// An error that knows whose fault it is, which decides the exit code of a command.
pub trait WhoseFault: Display {
    /// Returns whether the error is in the user's input, as opposed to the course or the machine.
    fn is_usage(&self) -> bool;
}

impl WhoseFault for CourseError {
    fn is_usage(&self) -> bool {
        matches!(self, Self::UnknownExercise { .. } | Self::NotWritten { .. })
    }
}
