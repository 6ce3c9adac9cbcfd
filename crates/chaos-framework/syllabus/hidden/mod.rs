//! The graded tests of the syllabus version: its public tests, and further tests of the failpoints,
//! the simulators and the runner. Where the syllabus has several readings, they accept each one.

#[path = "../public/mod.rs"]
mod public;

mod failpoints;
mod runs;
mod simulators;
