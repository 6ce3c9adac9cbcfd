//! Records the calls that a real server would support, but its double does not.

use std::cell::RefCell;
use std::collections::BTreeSet;

thread_local! {
    /// The current test's unsupported calls. The doubles run on their test's thread.
    static LACKING: RefCell<BTreeSet<String>> = RefCell::default();
}

/// Records that a client has used `call`, and returns the text of the error for it.
pub fn lacks(call: &str) -> String {
    LACKING.with_borrow_mut(|calls| calls.insert(call.to_owned()));
    format!("the test's server lacks `{call}`")
}

pub fn lacking_calls() -> Vec<String> {
    LACKING.with_borrow(|calls| calls.iter().cloned().collect())
}
