//! The tests that come with the exercise: enough to start with, not enough to be sure.

// generated: modules
mod faults;
mod generator;
mod queue;
mod replicas;
mod search;
mod shrink;
mod store;
mod syllabus;
mod watched;
// end generated
