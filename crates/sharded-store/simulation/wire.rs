//! The messages and proposals on the simulated network, and how reports show them.

use std::fmt;

use crate::{Command, Message};

/// Reports show this much of a message or a command, which is all of it unless it carries a shard's
/// data.
const MAX_MESSAGE_CHARS: usize = 240;

/// What the network carries. A proposal is a message of a group to itself. When it arrives, it is
/// the next entry of the log.
#[derive(Clone)]
pub(crate) enum Wire {
    Message(Message),
    Proposal(Command),
}

impl fmt::Debug for Wire {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Wire::Message(message) => f.write_str(&without_wrapper(message)),
            Wire::Proposal(command) => f.write_str(&describe_entry(&without_wrapper(command))),
        }
    }
}

/// Returns how a report shows a log entry with this content.
pub(crate) fn describe_entry(content: &str) -> String {
    format!("log {content}")
}

/// Returns the longest top-level field in the `Debug` text of a struct, without the field's name.
fn longest_field(text: &str) -> Option<&str> {
    let mut fields = Vec::new();
    let mut depth = 0;
    let mut start = 0;
    for (index, letter) in text.char_indices() {
        if depth == 1 && matches!(letter, ',' | ')' | '}' | ']') {
            fields.push(text[start..index].trim());
        }
        match letter {
            '(' | '{' | '[' => {
                if depth == 0 {
                    start = index + 1;
                }
                depth += 1;
            }
            ')' | '}' | ']' => depth -= 1,
            ',' | ':' if depth == 1 => start = index + 1,
            _ => {}
        }
    }
    fields.retain(|field| !field.is_empty());
    // Of several fields with the same length, take the first.
    fields.into_iter().rev().max_by_key(|field| field.len())
}

/// Describes a message or a command briefly. Its longest field is usually the one that says what it
/// is, so only that field is shown.
pub(crate) fn without_wrapper(value: &impl fmt::Debug) -> String {
    let text = format!("{value:?}");
    let inner = longest_field(&text).unwrap_or(&text);
    match inner.char_indices().nth(MAX_MESSAGE_CHARS) {
        Some((end, _)) => format!("{}…", &inner[..end]),
        None => inner.to_owned(),
    }
}
