//! A cluster that runs by itself: time passes, timers fire, messages travel, and clients send
//! requests.
//!
//! A [`Run`] consists of a seed and the visitor's actions, and always plays the same way. Nodes
//! cannot be cloned, so going back in time replays the run from its start. That stays cheap because
//! every run has a limited length.
//!
//! The page keeps one simulation alive, and animates timers and messages by itself between two
//! events. To find a broken guarantee, `search` tries short runs with a different mix of faults for
//! each seed. It then removes steps for as long as the same guarantee breaks, and the remaining
//! ones become a story. A link to that story holds its moves rather than the seed, so the search
//! can change without breaking links.

mod cluster;
mod faults;
mod frame;
mod narration;
mod news;
mod run;
mod script;
mod search;
mod steps;
#[cfg(test)]
mod tests;
mod workload;

pub(crate) use frame::Runner;
pub(crate) use narration::narrate;
pub(crate) use run::Run;
pub(crate) use search::{search, shrink};
