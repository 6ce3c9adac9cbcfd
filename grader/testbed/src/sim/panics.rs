//! Turns a panic in the user's code into a broken guarantee, which is shrunk like any other.

use std::cell::Cell;
use std::panic::{self, AssertUnwindSafe};
use std::sync::Once;

use spacetime::failure::Kind;

use super::watchdog::{Activity, Code};
use crate::panics::panic_message;
use crate::report::failure::{Broken, Check, NO_PANICS};

/// Calls `work`. If it panics, blames the code that was running.
pub(super) fn catch<T>(activity: &Activity, work: impl FnOnce() -> T) -> Check<T> {
    panic::catch_unwind(AssertUnwindSafe(work)).map_err(|panic| {
        let text = panic_message(&*panic);
        let (rule, message) = match activity.code() {
            // The report puts the node and its event in front of this message.
            Code::Node { .. } => (NO_PANICS, format!("the node panics: {text}")),
            code => ("nothing panics", format!("{code} panics: {text}")),
        };
        Broken::of_kind(Kind::Panic, rule, message)
    })
}

thread_local! {
    static IS_MUTED: Cell<bool> = const { Cell::new(false) };
}

/// While this exists, the thread's panics are not printed. Shrinking repeats a panic hundreds of
/// times.
pub(super) struct MutedPanics;

impl MutedPanics {
    pub(super) fn new() -> Self {
        static HOOK: Once = Once::new();
        HOOK.call_once(|| {
            let print = panic::take_hook();
            panic::set_hook(Box::new(move |panic| {
                if !IS_MUTED.get() {
                    print(panic);
                }
            }));
        });
        IS_MUTED.set(true);
        Self
    }
}

impl Drop for MutedPanics {
    fn drop(&mut self) {
        IS_MUTED.set(false);
    }
}
