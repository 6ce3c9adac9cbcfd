//! Records what happens in a run, and explains a failure.
//!
//! The engine writes each `event` to a `trace`, from which a `failure` is built. If a rule was
//! broken, `picture` selects the steps that led there. If the run made no progress, `stall` and
//! `exchange` show what it did instead. `fold` shortens a long report. A test that has no cluster
//! uses a `recording`.

pub(crate) mod change;
pub(crate) mod event;
pub(crate) mod exchange;
pub(crate) mod failure;
pub(crate) mod fold;
pub(crate) mod picture;
pub(crate) mod recording;
pub mod stall;
pub(crate) mod trace;
