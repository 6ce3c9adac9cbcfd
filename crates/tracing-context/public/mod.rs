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

use std::collections::HashMap;

use crate::Carrier;

/// A map of headers as a carrier. Your crate must not contain this `impl` as well.
impl Carrier for HashMap<String, String> {
    fn get(&self, name: &str) -> Option<&str> {
        HashMap::get(self, name).map(String::as_str)
    }

    fn set(&mut self, name: &str, value: String) {
        self.insert(name.to_owned(), value);
    }

    fn keys(&self) -> Vec<&str> {
        HashMap::keys(self).map(String::as_str).collect()
    }
}
