//! The syllabus's scenarios, and checks of the essential rules.

pub(super) mod guarantees;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;

pub(super) use scenarios::{Headers, batches, exported, names};
