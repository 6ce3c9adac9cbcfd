//! The graded tests of the syllabus version: the public ones, more of their random `histories`, and
//! single tests of the ordinary rules in `managers`.

#[path = "../public/mod.rs"]
mod public;

mod histories;
mod managers;
