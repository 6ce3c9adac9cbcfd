//! Assertions whose messages give the action, the actual value and the expected value.

use std::fmt::{Debug, Display};

use spacetime::failure::{Kind, Record};

/// Asserts that `actual` equals `expected`. `action` says what was done or measured, and `rule`
/// quotes the handout.
///
/// # Panics
///
/// If the values differ.
#[track_caller]
pub fn check_eq<T: Debug + PartialEq>(action: &str, actual: T, expected: T, rule: &str) {
    if actual != expected {
        fail(action, format!("{actual:?}"), format!("{expected:?}"), rule);
    }
}

/// Like [`check_eq`], but compares the `Display` output of two values of any types.
///
/// # Panics
///
/// If the texts differ.
#[track_caller]
pub fn check_text(action: &str, actual: impl Display, expected: impl Display, rule: &str) {
    let texts = [actual.to_string(), expected.to_string()];
    if texts[0] == texts[1] {
        return;
    }
    // Without brackets, an empty text or a space at its end would not show.
    let needs_brackets = texts
        .iter()
        .any(|text| text.is_empty() || text.trim() != text);
    let [actual, expected] = if needs_brackets {
        texts.map(|text| format!("[{text}]"))
    } else {
        texts
    };
    fail(action, actual, expected, rule);
}

/// Asserts a condition on a result that has several valid values. `expected` describes them.
///
/// # Panics
///
/// If `holds` is false.
#[track_caller]
pub fn check(holds: bool, action: &str, actual: &(impl Debug + ?Sized), expected: &str) {
    if !holds {
        fail(action, format!("{actual:?}"), expected.to_owned(), "");
    }
}

#[track_caller]
pub(crate) fn fail(action: &str, actual: String, expected: String, rule: &str) -> ! {
    panic!("{}", Record::mismatch(action, actual, expected, rule))
}

/// Marks a failure's message as a stall: something had to happen, and did not. `text` says what
/// should have happened by when, and what happened instead. The report then does not claim that the
/// test's rule was broken.
#[must_use]
pub fn no_progress(text: impl Display) -> String {
    Kind::Stall.mark(text)
}

/// Applies [`no_progress`] if the submission merely does too little, which cannot violate safety.
/// Otherwise it returns `text` unchanged.
#[must_use]
pub fn no_progress_if(does_too_little: bool, text: impl Display) -> String {
    if does_too_little {
        no_progress(text)
    } else {
        text.to_string()
    }
}

/// Marks a failure's message as a hang: a call has not returned. The report then does not claim
/// that the test's rule was broken.
#[must_use]
pub fn not_returned(text: impl Display) -> String {
    Kind::Hang.mark(text)
}

/// Marks a failure's message as that of a step which only prepares the test, such as the election
/// before a test of commitment. The report then does not claim that the test's rule was broken.
#[must_use]
pub fn in_setup(text: impl Display) -> String {
    Kind::Setup.mark(text)
}

/// Marks a failure in which no run reached the situation under test. That is usually caused by
/// another mistake, so a report shows it only if no other test has failed.
#[must_use]
pub fn never_reached(text: impl Display) -> String {
    Kind::Unreached.mark(text)
}

#[cfg(test)]
mod tests {
    use super::{check, check_eq, check_text};

    #[test]
    #[should_panic(expected = "the owner\n  got:      []\n  expected: [a]\n")]
    fn values_of_different_types_are_compared_as_text() {
        check_text("the count", 2, "2", "one for each node (1.2)");
        check_text("the owner", "", 'a', "the first node (1.3)");
    }

    #[test]
    #[should_panic(expected = "the values\n  got:      {1}\n  expected: {}\n")]
    fn texts_that_show_by_themselves_get_no_brackets() {
        check_text("the values", "{1}", "{}", "a removal lasts (1.9)");
    }

    #[test]
    #[should_panic(expected = "(4)`\n  got:      2\n  expected: 3\n  why:      more than half")]
    fn a_failure_names_both_values_and_the_rule() {
        check_eq("`majority(3)`", 2, 2, "more than half (1.2)");
        check_eq("`majority(4)`", 2, 3, "more than half (1.2)");
    }

    #[test]
    #[should_panic(expected = "the time until a leader\n  got:      3\n  expected: at most 2 s")]
    fn a_condition_says_which_values_would_do() {
        check(true, "the time until a leader", &2, "at most 2 s");
        check(false, "the time until a leader", &3, "at most 2 s");
    }
}
