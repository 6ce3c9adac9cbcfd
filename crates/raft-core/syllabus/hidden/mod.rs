//! The graded tests of the syllabus version: its public tests, and the rules of the paper's
//! Figure 2. Only the submission's own followers tell a leader what they have stored.

#[path = "../public/mod.rs"]
mod public;

mod elections;
mod replication;
mod timers;
