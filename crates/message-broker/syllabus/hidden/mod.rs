//! The graded tests of the syllabus version: its public tests, and those of the ordinary rules.

#[path = "../public/mod.rs"]
mod public;

mod rules;
