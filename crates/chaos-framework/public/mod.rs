//! The tests that come with the exercise: enough to start with, not enough to be sure.

// generated: modules
mod basics;
mod cases;
mod chance;
mod effects;
mod examples;
mod histories;
mod kinds;
mod outages;
mod rig;
mod seeds;
mod syllabus;
mod targets;
mod time;
mod timeline;
mod verdicts;
mod violations;
// end generated

mod model;
