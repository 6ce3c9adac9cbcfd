//! The graded tests of the syllabus version: its public tests, more random `histories` for the
//! essential rules, and `rings` for the ordinary ones.

#[path = "../public/mod.rs"]
mod public;

mod histories;
mod rings;
