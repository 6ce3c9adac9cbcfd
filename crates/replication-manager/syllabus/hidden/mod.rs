//! The graded tests of the syllabus version. The printed API cannot pass a client to a manager, so
//! each test accepts real peers, a mock, and a manager that only reads its table of replicas.

#[path = "../public/mod.rs"]
mod public;

mod managers;
