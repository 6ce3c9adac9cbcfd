//! The limits of what the commands read. An input above its limit is refused by name, as a wrong command is.

use std::io::{self, ErrorKind};
use std::path::Path;

pub use rules::exported::LARGEST_FILE;
use rules::exported::read_at_most;

use crate::exit::Failure;

/// The most arrays and objects of JSON inside each other.
const DEEPEST_JSON: usize = 100;

/// The bytes of a file that has at most `limit` of them. The inner error is any other reason why it cannot be read.
pub fn read(path: &Path, limit: u64) -> Result<io::Result<Vec<u8>>, Failure> {
    match read_at_most(path, limit) {
        Err(error) if error.kind() == ErrorKind::FileTooLarge => {
            Err(refuse(path.display(), &error.to_string()))
        }
        result => Ok(result),
    }
}

/// The text of a file for which a command has a substitute; `None` if it cannot be read, or is too large.
pub fn text_if_any(path: &Path) -> Option<String> {
    rules::text::decode(&read_at_most(path, LARGEST_FILE).ok()?).ok()
}

/// Refuses JSON that is nested too deeply. `name` says where it stands.
pub fn check_nesting(name: impl std::fmt::Display, json: &str) -> Result<(), Failure> {
    let mut depth = 0_usize;
    let mut is_in_string = false;
    let mut is_escaped = false;
    for byte in json.as_bytes() {
        match byte {
            // No string has several lines, but a damaged file may seem to have one.
            b'\n' => is_in_string = false,
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = is_in_string,
            b'"' => is_in_string = !is_in_string,
            _ if is_in_string => {}
            b'[' | b'{' if depth == DEEPEST_JSON => {
                let cause = format!("it is nested deeper than the limit of {DEEPEST_JSON} levels");
                return Err(refuse(name, &cause));
            }
            b'[' | b'{' => depth += 1,
            b']' | b'}' => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    Ok(())
}

pub fn refuse(name: impl std::fmt::Display, cause: &str) -> Failure {
    Failure::usage(format!(
        "{name} was not read: {cause}; correct it, or restore an earlier version with `git restore`"
    ))
}
