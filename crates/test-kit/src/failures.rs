//! Keeps the messages of failed tests. `cargo test` shows them only after the last test, so they
//! would be lost when the process has to end early.

use std::io::{self, Write};
use std::sync::Mutex;
use std::{panic, thread};

/// The maximum number of messages that are kept of the threads with one name.
const MAX_PER_THREAD: usize = 3;
/// The message with which Rust aborts the process after a second panic.
const SECOND_PANIC: &str = "panic in a destructor during cleanup";
const POISON_ADVICE: &str = "A `drop` panicked while its thread was already panicking, so the \
                             remaining tests cannot run. If it unwraps a poisoned lock, write \
                             `lock().unwrap_or_else(PoisonError::into_inner)`.\n";

/// Each message with the name of its thread, which is that of the test.
static MESSAGES: Mutex<Vec<(String, String)>> = Mutex::new(Vec::new());

/// Keeps the message of every panic from now on.
pub(crate) fn keep_panics() {
    let previous = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        let message = panic.to_string();
        if message.ends_with(SECOND_PANIC) {
            print_with(POISON_ADVICE);
        }
        keep(message);
        previous(panic);
    }));
}

/// Keeps a message about the current test, unless that test goes on to pass.
pub(crate) fn keep(message: String) {
    let name = thread_name();
    let mut messages = MESSAGES.lock().unwrap();
    let is_own = |(thread, _): &&(String, String)| *thread == name;
    if messages.iter().filter(is_own).count() < MAX_PER_THREAD {
        messages.push((name, message));
    }
}

/// Forgets the panics that the current test has caught on purpose.
pub(crate) fn forget_own() {
    let name = thread_name();
    let mut messages = MESSAGES.lock().unwrap();
    messages.retain(|(thread, _)| *thread != name);
}

/// Prints the messages, followed by the `reason` why the process ends.
pub(crate) fn print_with(reason: &str) {
    let mut report = String::new();
    for (thread, message) in MESSAGES.lock().unwrap().iter() {
        report += &format!("\n{thread} {message}\n");
    }
    // `cargo test` would capture `eprintln!`, and never get to show the text.
    let _ = io::stderr().write_all(format!("{report}\n{reason}").as_bytes());
}

fn thread_name() -> String {
    thread::current().name().unwrap_or("a thread").to_owned()
}
