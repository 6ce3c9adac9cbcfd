//! The graded tests of the syllabus version: its public tests, more random histories, and the
//! tests of the ordinary rules.

#[path = "../public/mod.rs"]
mod public;

mod more_histories;
mod rules;
