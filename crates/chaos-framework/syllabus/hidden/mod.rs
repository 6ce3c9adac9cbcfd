//! The graded tests of the syllabus version: its public tests, and further tests of the failpoints,
//! the simulators and the runner. Where the syllabus has several readings, they accept each one.

#[allow(
    clippy::duplicate_mod,
    reason = "both versions have the syllabus's scenarios"
)]
#[path = "../public/mod.rs"]
mod public;

mod failpoints;
mod more_histories;
mod runs;
mod simulators;
