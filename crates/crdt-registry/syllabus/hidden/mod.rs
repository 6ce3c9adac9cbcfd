//! The graded tests of the syllabus version: its public tests, and those in `types`.

#[allow(
    clippy::duplicate_mod,
    reason = "both versions have the syllabus's scenarios"
)]
#[path = "../public/mod.rs"]
mod public;

mod types;
