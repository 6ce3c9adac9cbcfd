//! Catches the panics of a history, which shrinking repeats hundreds of times.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::panic::{self, AssertUnwindSafe};
use std::sync::Once;

thread_local! {
    static IS_MUTED: Cell<bool> = const { Cell::new(false) };
    static LAST_PLACE: RefCell<String> = const { RefCell::new(String::new()) };
}

/// A panic that was caught.
pub(crate) struct Panic {
    /// Its file, line and column.
    pub(crate) place: String,
    pub(crate) cause: Box<dyn Any + Send>,
}

/// Calls `work`. If it `is_muted`, the panics of this thread are not reported meanwhile.
pub(crate) fn catch<T>(is_muted: bool, work: impl FnOnce() -> T) -> Result<T, Panic> {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let report = panic::take_hook();
        panic::set_hook(Box::new(move |panic| {
            let place = panic.location().map(ToString::to_string);
            // This fails only while the thread ends.
            let _ = LAST_PLACE.try_with(|last| last.replace(place.unwrap_or_default()));
            if !IS_MUTED.get() {
                report(panic);
            }
        }));
    });

    IS_MUTED.set(is_muted);
    let result = panic::catch_unwind(AssertUnwindSafe(work));
    IS_MUTED.set(false);
    result.map_err(|cause| Panic {
        place: LAST_PLACE.take(),
        cause,
    })
}
