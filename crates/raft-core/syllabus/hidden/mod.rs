//! The graded tests of the syllabus version: its public tests, more of their random `histories`, and
//! single tests of the paper's Figure 2. Only the submission's own followers tell a leader what
//! they have stored.

#[path = "../public/mod.rs"]
mod public;

mod elections;
mod histories;
mod replication;
mod timers;
