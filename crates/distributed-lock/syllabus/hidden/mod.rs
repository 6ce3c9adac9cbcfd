//! The graded tests of the syllabus version: its public tests, and the rules that they leave out.

#[path = "../public/mod.rs"]
mod public;

mod histories;
mod rules;
