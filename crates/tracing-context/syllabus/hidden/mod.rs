//! The graded tests of the syllabus version: its public tests, and more for most criteria.

#[path = "../public/mod.rs"]
mod public;

mod contexts;
mod export;
mod more_histories;
mod propagation;
mod sampling;
mod spans;
mod traceparent;
