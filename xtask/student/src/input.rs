//! Reads files within limits. Exceeding a limit is a usage error, whose message names the file.

use std::io::{self, ErrorKind};
use std::path::Path;

use formats::exported::read_at_most;

use crate::exit::Failure;

pub const MAX_FILE_BYTES: u64 = formats::exported::LARGEST_FILE;
const MAX_JSON_DEPTH: usize = 100;

/// Reads a file of at most `limit` bytes. The outer error means that it is too large, and the inner
/// one covers all other failures.
pub fn read(path: &Path, limit: u64) -> Result<io::Result<Vec<u8>>, Failure> {
    match read_at_most(path, limit) {
        Err(error) if error.kind() == ErrorKind::FileTooLarge => {
            Err(refuse(path.display(), &error.to_string()))
        }
        result => Ok(result),
    }
}

/// Reads an optional text file. Returns `None` if it is unreadable or too large.
pub fn read_optional(path: &Path) -> Option<String> {
    formats::text::decode(&read_at_most(path, MAX_FILE_BYTES).ok()?).ok()
}

/// Refuses JSON that is nested too deeply. `name` identifies the input in the error message.
pub fn check_nesting(name: impl std::fmt::Display, json: &str) -> Result<(), Failure> {
    let mut depth = 0_usize;
    let mut is_in_string = false;
    let mut is_escaped = false;
    for byte in json.as_bytes() {
        match byte {
            // JSON strings cannot span lines, so this recovers from a missing quote.
            b'\n' => is_in_string = false,
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = is_in_string,
            b'"' => is_in_string = !is_in_string,
            _ if is_in_string => {}
            b'[' | b'{' if depth == MAX_JSON_DEPTH => {
                let cause =
                    format!("it is nested deeper than the limit of {MAX_JSON_DEPTH} levels");
                return Err(refuse(name, &cause));
            }
            b'[' | b'{' => depth += 1,
            b']' | b'}' => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    Ok(())
}

/// Returns the error for the input `name`, which exceeds the limit that `cause` describes.
pub fn refuse(name: impl std::fmt::Display, cause: &str) -> Failure {
    Failure::usage(format!(
        "{name} was not read: {cause}; correct it, or restore an earlier version with `git restore`"
    ))
}
