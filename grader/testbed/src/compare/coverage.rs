//! Counts the steps that a comparison of bounds skips because the submission panics.
//!
//! A panic does not break a bound, so it only ends its list of calls. But a submission that panics
//! at once would then pass without having been compared. The counts belong to the thread on which
//! the comparison runs.

use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// A comparison fails if it skips more than this many steps for each step that it compares.
const MAX_SKIPPED_PER_COMPARED: usize = 10;

thread_local! {
    static COMPARED: Cell<usize> = const { Cell::new(0) };
    static SKIPPED: Cell<usize> = const { Cell::new(0) };
    static PANICS_DIFFER: Cell<bool> = const { Cell::new(false) };
}

pub(crate) fn record_compared_step() {
    COMPARED.set(COMPARED.get() + 1);
}

/// Makes a `call` on the submission, and returns whether it panicked. If so, `steps` more steps
/// count as skipped. After [`treat_panics_as_differences`], the panic is not caught.
pub(crate) fn catch_panic(steps: usize, call: &mut dyn FnMut()) -> bool {
    if panics_are_differences() {
        call();
        return false;
    }
    let has_panicked = catch_unwind(AssertUnwindSafe(call)).is_err();
    if has_panicked {
        SKIPPED.set(SKIPPED.get() + steps);
    }
    has_panicked
}

pub(super) fn is_too_low() -> bool {
    SKIPPED.get() > MAX_SKIPPED_PER_COMPARED * COMPARED.get()
}

/// From now on a panic is a difference, so that a search finds the fewest calls that cause it.
pub(super) fn treat_panics_as_differences() {
    PANICS_DIFFER.set(true);
}

pub(super) fn panics_are_differences() -> bool {
    PANICS_DIFFER.get()
}
