//! The tests that come with the exercise: enough to start with, not enough to be sure.

// generated: modules
mod counters;
mod map;
mod register;
mod set;
mod syllabus;
mod threads;
// end generated
