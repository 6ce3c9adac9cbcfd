//! Records the unimplemented commands that clients send, so that a failing test can name them.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

thread_local! {
    /// Shared by a test's thread and the threads of the brokers that it has started.
    static LACKING: RefCell<Arc<Mutex<BTreeSet<String>>>> = RefCell::default();
}

/// Returns the unimplemented commands that were sent to brokers started by this thread.
#[must_use]
pub fn lacking_commands() -> Vec<String> {
    LACKING.with_borrow(|names| names.lock().unwrap().iter().cloned().collect())
}

/// Spawns a broker's thread, which shares the caller's record of unimplemented commands.
pub(crate) fn spawn_broker(serve: impl FnOnce() + Send + 'static) {
    let names = LACKING.with_borrow(Arc::clone);
    std::thread::spawn(move || {
        LACKING.set(names);
        serve();
    });
}

/// Records that a client has sent `command`, and returns the text of the error for it.
pub(crate) fn lacks(command: &str) -> String {
    let text = format!("the test's server lacks `{command}`");
    if LACKING.with_borrow(|names| names.lock().unwrap().insert(command.to_owned())) {
        // Print it too, because the client may swallow the error and leave the test hanging.
        eprintln!("{text}");
    }
    text
}
