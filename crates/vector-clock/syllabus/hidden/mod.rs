//! The graded tests of the syllabus version: its public tests, and one file for each criterion.

#[path = "../public/mod.rs"]
mod public;

mod counting;
mod events;
mod order;
mod receiving;
mod sending;
