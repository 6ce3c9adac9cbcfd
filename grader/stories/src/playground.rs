//! A cluster that runs by itself: time passes, timers fire, messages travel, and clients give inputs.
//!
//! A [`Run`] is a seed and what the visitor did when, and always plays the same way. Nodes cannot be copied, so going
//! back in time plays the run again from its start. That stays cheap, and memory bounded, because every run ends.
//!
//! The page keeps one simulation alive, and animates timers and messages by itself between two
//! events. To find a broken guarantee, `search` tries short runs with a different mix of faults for
//! each seed. It then removes steps for as long as the same guarantee breaks, and the remaining
//! ones become a story.

mod cluster;
mod frame;
mod narration;
mod news;
mod run;
mod script;
mod search;
mod steps;
#[cfg(test)]
mod tests;
mod weather;
mod workload;

pub(crate) use frame::Runner;
pub(crate) use narration::narrate;
pub(crate) use run::Run;
pub(crate) use search::{search, shrink};
