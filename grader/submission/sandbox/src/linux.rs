//! The parts of the sandbox that only Linux has.

mod attend;
mod caps;
mod child;
mod closed;
mod enclosure;
pub(crate) mod inherited;
mod landlock_rules;
mod namespace;
mod root;
mod run_command;
mod seccomp;
pub(super) mod settings;
pub(super) mod staging;
mod test_worker;
mod view;
pub(super) mod worker;
