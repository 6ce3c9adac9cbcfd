//! The syllabus's scenarios, and checks of the essential rules.

pub(super) mod driver;
pub(super) mod guarantees;
pub(super) mod histories;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;
mod version;

pub(super) use scenarios::{Headers, batches, exported, names};
