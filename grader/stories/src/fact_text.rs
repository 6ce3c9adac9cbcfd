//! Writes and reads the values of a node's facts. Protocols supply them as strings, which stories
//! compare and recordings store, so the notation for a list must not change.

use std::fmt::Display;

use crate::sentence::and_list;

/// The value of a fact that is an empty list, or that a node does not have.
const EMPTY: &str = "-";

/// The name and the value of each fact that a node shows about its state.
pub(crate) type Facts = Vec<(&'static str, String)>;

/// Formats a list or an option as the value of a fact: the items separated by spaces, or `-` if
/// there are none.
pub fn list(items: impl IntoIterator<Item = impl Display>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    if items.is_empty() {
        EMPTY.to_owned()
    } else {
        items.join(" ")
    }
}

pub(crate) fn fact_value<'a>(facts: &'a Facts, fact: &str) -> &'a str {
    let found = facts.iter().find(|(name, _)| *name == fact);
    found.map_or(EMPTY, |(_, value)| value)
}

/// Returns the items of `list` that `other` lacks. An item that is repeated counts each time.
pub(crate) fn difference<'a>(list: &'a str, other: &str) -> Vec<&'a str> {
    let mut items: Vec<_> = list.split(' ').filter(|item| *item != EMPTY).collect();
    for known in other.split(' ') {
        if let Some(place) = items.iter().position(|item| *item == known) {
            items.remove(place);
        }
    }
    items
}

/// Lists the facts that have changed, in words that fit any protocol.
pub(crate) fn changed_facts(before: &Facts, after: &Facts) -> Option<String> {
    let names = after.iter().chain(before).map(|(name, _)| *name);
    let mut changes = Vec::new();
    for name in names.filter(|name| fact_value(before, name) != fact_value(after, name)) {
        let change = match fact_value(after, name) {
            EMPTY => format!("an empty `{name}`"),
            value => format!("{name} `{value}`"),
        };
        if !changes.contains(&change) {
            changes.push(change);
        }
    }
    (!changes.is_empty()).then(|| and_list(changes))
}

#[cfg(test)]
mod tests {
    use super::{EMPTY, difference};

    #[test]
    fn an_item_that_a_list_gets_a_second_time_counts_as_added() {
        assert_eq!(difference("10 10 20", "10"), ["10", "20"]);
        assert_eq!(difference(EMPTY, "10"), [""; 0]);
    }
}
