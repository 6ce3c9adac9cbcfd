//! The graded tests of the syllabus version: its public tests, `histories` for the
//! essential rules, and `types` for the ordinary ones.

#[allow(
    clippy::duplicate_mod,
    reason = "both versions have the syllabus's scenarios"
)]
#[path = "../public/mod.rs"]
mod public;

mod histories;
mod types;
