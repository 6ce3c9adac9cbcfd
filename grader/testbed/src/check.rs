//! Checks whose failure says what was done, what came of it, and what was expected.

use std::fmt::{Debug, Display};

use spacetime::phrase::{IN_SETUP, NO_PROGRESS};

/// Fails unless `actual` equals `expected`. `action` is what was done or measured; `rule` is what the
/// handout says of it.
///
/// # Panics
///
/// At the caller's line.
#[track_caller]
pub fn check_eq<T: Debug + PartialEq>(action: &str, actual: T, expected: T, rule: &str) {
    assert!(
        actual == expected,
        "{action}: got {actual:?}, expected {expected:?}: {rule}"
    );
}

/// As [`check_eq`], for values of any two types that must be displayed alike.
///
/// # Panics
///
/// At the caller's line.
#[track_caller]
pub fn check_text(action: &str, actual: impl Display, expected: impl Display, rule: &str) {
    let (actual, expected) = (actual.to_string(), expected.to_string());
    assert!(
        actual == expected,
        "{action}: got [{actual}], expected [{expected}]: {rule}"
    );
}

/// Fails unless `holds`, for results that need not equal one value: `expected` says which do, and why.
///
/// # Panics
///
/// At the caller's line.
#[track_caller]
pub fn check(holds: bool, action: &str, actual: &(impl Debug + ?Sized), expected: &str) {
    assert!(holds, "{action}: got {actual:?}, expected {expected}");
}

/// Marks a failure's message as a stall: something had to happen, and did not. `text` says what should
/// have happened by when, and what happened instead. A report does not call the test's rule broken then.
#[must_use]
pub fn no_progress(text: impl Display) -> String {
    let text = text.to_string();
    format!("{NO_PROGRESS}{}", text.trim_start_matches(NO_PROGRESS))
}

/// Marks a failure's message as that of a step which only prepares the test, such as the election before
/// a test of commitment. A report does not call the test's rule broken then.
#[must_use]
pub fn in_setup(text: impl Display) -> String {
    format!("{IN_SETUP}{text}")
}

#[cfg(test)]
mod tests {
    use super::{check, check_eq, check_text};

    #[test]
    #[should_panic(expected = "the owner: got [], expected [a]: the first node (1.3)")]
    fn values_of_different_types_are_compared_as_text() {
        check_text("the count", 2, "2", "one for each node (1.2)");
        check_text("the owner", "", 'a', "the first node (1.3)");
    }

    #[test]
    #[should_panic(expected = "`majority(4)`: got 2, expected 3: more than half (1.2)")]
    fn a_failure_names_both_values_and_the_rule() {
        check_eq("`majority(3)`", 2, 2, "more than half (1.2)");
        check_eq("`majority(4)`", 2, 3, "more than half (1.2)");
    }

    #[test]
    #[should_panic(expected = "the time until a leader: got 3, expected at most 2 s")]
    fn a_condition_says_which_values_would_do() {
        check(true, "the time until a leader", &2, "at most 2 s");
        check(false, "the time until a leader", &3, "at most 2 s");
    }
}
