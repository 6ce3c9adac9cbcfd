//! The syllabus's scenarios, and checks of the essential rules.

pub(super) mod driver;
pub(super) mod guarantees;
pub(super) mod headers;
pub(super) mod histories;
mod player;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;
mod service;

pub(super) use scenarios::{Headers, batches, exported, names};
