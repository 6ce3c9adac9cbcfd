//! Runs code that may panic or never return.

use std::cell::{Cell, RefCell};
use std::panic::{self, AssertUnwindSafe, PanicHookInfo};
use std::sync::Once;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use testbed::rerun;

use crate::{prints, words};

/// How long a move may take. It needs only milliseconds, but the machine may be busy.
pub(crate) const TIME_LIMIT: Duration = Duration::from_secs(10);

thread_local! {
    static IS_CATCHING: Cell<bool> = const { Cell::new(false) };
    static FIRST_PANIC: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Returns whether `call` gets by without reaching a `todo!()`. With this, a playground can leave
/// out the inputs that a learner's code cannot take yet.
pub fn is_written<T>(call: impl FnOnce() -> T) -> bool {
    // This usually runs inside another `catch_panic`, which must not notice.
    let was_catching = IS_CATCHING.get();
    let earlier_panic = FIRST_PANIC.take();
    let result = catch_panic(call);
    IS_CATCHING.set(was_catching);
    FIRST_PANIC.set(earlier_panic);
    !result.is_err_and(|message| message.contains("not yet implemented"))
}

/// Runs `work`, and returns the location and the message of the first panic on this thread as an
/// error, even if an async runtime has caught that panic.
pub(crate) fn catch_panic<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let usual = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            if IS_CATCHING.get() {
                let text = describe(info);
                FIRST_PANIC.set(FIRST_PANIC.take().or(Some(words::shorten(text))));
                // In WebAssembly a panic aborts, and the page shows what it has printed.
                if rerun::is_shown() || cfg!(target_family = "wasm") {
                    usual(info);
                }
            } else {
                usual(info)
            }
        }));
    });
    IS_CATCHING.set(true);
    let result = panic::catch_unwind(AssertUnwindSafe(work));
    IS_CATCHING.set(false);
    match FIRST_PANIC.take() {
        Some(text) => Err(text),
        None => result.map_err(|_| "on another thread".to_owned()),
    }
}

/// Returns a panic's location and message, in words that complete "The code panics …".
fn describe(info: &PanicHookInfo<'_>) -> String {
    let location = info.location().map(ToString::to_string).unwrap_or_default();
    let literal = info.payload().downcast_ref::<&str>().copied();
    let formatted = info.payload().downcast_ref::<String>().map(String::as_str);
    match literal.or(formatted) {
        Some(message) => format!("at {location}: {message}"),
        None => format!("at {location}"),
    }
}

/// Runs optional work, such as drawing a node. If it panics, this returns `None`, and an enclosing
/// [`catch_panic`] reports nothing.
pub(crate) fn unless_it_panics<T>(work: impl FnOnce() -> T) -> Option<T> {
    let was_catching = IS_CATCHING.get();
    let earlier = FIRST_PANIC.take();
    let result = catch_panic(work);
    IS_CATCHING.set(was_catching);
    FIRST_PANIC.set(earlier);
    result.ok()
}

/// Keeps [`catch_panic`] from reporting earlier panics. Call this after rewinding a simulation to
/// the step before it panicked.
pub(crate) fn forget_panics() {
    FIRST_PANIC.take();
}

/// Ends the process if `work` takes longer than `limit`, since a thread in an endless loop cannot
/// be stopped. `context` completes "It was running …".
pub(crate) fn within<T>(limit: Duration, context: &str, work: impl FnOnce() -> T) -> T {
    // WebAssembly has no threads. There, the page ends the worker.
    if rerun::is_shown() || cfg!(target_family = "wasm") {
        return work();
    }
    let (done, has_ended) = mpsc::channel::<()>();
    std::thread::scope(|scope| {
        scope.spawn(move || {
            if has_ended.recv_timeout(limit) == Err(RecvTimeoutError::Timeout) {
                prints::report_error(&format!(
                    "error: the code has not returned for {limit:?}; look for an endless loop or \
                     a deadlock.\nIt was running {context}"
                ));
                std::process::exit(1);
            }
        });
        let _done = done;
        work()
    })
}

#[cfg(test)]
mod tests {
    #[test]
    #[allow(clippy::todo, reason = "it stands for a learner's code")]
    fn only_a_todo_counts_as_unwritten_and_the_caller_does_not_notice_it() {
        let answers = super::catch_panic(|| {
            let calls: [fn(); 3] = [|| (), || todo!(), || panic!("a bug")];
            calls.map(super::is_written)
        });
        assert_eq!(answers, Ok([true, false, true]));
    }
}
