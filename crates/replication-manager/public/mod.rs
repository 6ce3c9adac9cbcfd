//! Tests to start with. They cover each topic of the handout, but not every rule. The essential
//! rules are also tried on random calls and faults.

// generated: modules
mod acknowledgements;
mod basics;
mod cluster;
mod failover;
mod fencing;
mod history;
mod leadership;
mod logs;
mod lost_leadership;
mod network;
mod plain_client;
mod requests;
mod seeded;
mod syllabus;
mod tcp;
mod voting;
mod writes;
// end generated

mod model;
