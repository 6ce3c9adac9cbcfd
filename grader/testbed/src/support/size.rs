//! Large values for testing the sizes and durations that a handout leaves unbounded.

use std::fmt::Debug;
use std::time::Duration;

/// More items than the limits that people pick for a page, a channel or a cache: 256, 1,000, 1,024
/// and 4,096.
pub const MANY: usize = 4_200;

/// More than an hour, for a paused or simulated clock.
pub const LONG: Duration = Duration::from_secs(4_300);

/// Like [`check_eq`](crate::check_eq), but for lists that are too long to print: the message has
/// the lengths and the first difference.
///
/// # Panics
///
/// If the lists differ.
#[track_caller]
pub fn check_items<T: Debug + PartialEq>(action: &str, actual: &[T], expected: &[T], rule: &str) {
    let mut index = 0;
    while index < actual.len() && actual.get(index) == expected.get(index) {
        index += 1;
    }
    let show = |items: &[T]| {
        let item = items.get(index).map(|item| format!("{item:?}"));
        let item = item.as_deref().unwrap_or("nothing");
        format!("{} items with {item} at index {index}", items.len())
    };
    if index < actual.len().max(expected.len()) {
        crate::support::check::fail(action, show(actual), show(expected), rule);
    }
}
