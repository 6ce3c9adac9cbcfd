//! The graded tests of the syllabus version: its public tests, `more_histories` for the
//! essential rules, and `types` for the ordinary ones.

#[allow(
    clippy::duplicate_mod,
    reason = "both versions have the syllabus's scenarios"
)]
#[path = "../public/mod.rs"]
mod public;

mod more_histories;
mod types;
