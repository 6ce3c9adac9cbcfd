//! The tests that come with the exercise. They help you start and check the essential rules, but
//! leave many other rules to your own tests. `backend` and `runs` are helpers.

// generated: modules
mod backend;
mod exports;
mod forgery;
mod headers;
mod http;
mod losses;
mod races;
mod runs;
mod spans;
mod syllabus;
mod traces;
// end generated
