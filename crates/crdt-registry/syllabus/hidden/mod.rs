//! The graded tests of the syllabus version: its public tests, and those in `types`.

#[path = "../public/mod.rs"]
mod public;

mod types;
