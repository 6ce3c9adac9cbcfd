//! Which submissions may be compiled and run on this machine.

use course::Exercise;

/// Decides whether the order's profile is strict enough.
pub trait Sandbox: Sync {
    /// Whether students' code for this exercise may run.
    fn permits(&self, exercise: &Exercise) -> bool;

    /// Called before each submission that has no stored result is compiled.
    fn before_running(&self) {}
}

/// Some submissions have no stored result, and the [`Sandbox`] does not permit their exercise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refused {
    /// Their exercises, sorted by name.
    pub exercises: Vec<String>,
}
