//! The graded tests of the syllabus version: its public tests, more random histories, and one test
//! for each other rule.

#[path = "../public/mod.rs"]
mod public;

mod more_histories;
mod rules;
