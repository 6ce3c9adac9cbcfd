//! The graded tests of the syllabus version: its public tests, and those in `rings`.

#[path = "../public/mod.rs"]
mod public;

mod rings;
