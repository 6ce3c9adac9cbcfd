//! Keeps messages that quote users' text safe and short, without cutting off our own advice.

use grader::report::sanitize::{self, Limit};

/// The maximum length of a message. Only quoted text can make one this long.
const MAX_MESSAGE_CHARS: usize = 2_000;

/// Shortens a name or a path from a user's file, so that it can be quoted in a message.
pub(crate) fn truncate(quoted: &str) -> String {
    match quoted.char_indices().nth(Limit::LINE.chars) {
        Some((end, _)) => format!("{}…", &quoted[..end]),
        None => quoted.to_owned(),
    }
}

/// Escapes a whole message for display on one line.
///
/// Messages from other crates may quote text of any length. An oversized message loses its middle,
/// because it starts with what happened and ends with what to do.
pub(crate) fn one_line(message: &str) -> String {
    let limit = Limit {
        lines: MAX_MESSAGE_CHARS,
        chars: MAX_MESSAGE_CHARS,
    };
    sanitize::lines(message, limit).join("\\n")
}
