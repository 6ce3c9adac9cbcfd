//! Reads a file of the workspace with a size limit.

use std::io::{self, ErrorKind};
use std::path::Path;

/// The default size limit for a file in the workspace, in bytes. The largest file that the course
/// provides is 2 MiB.
pub const LARGEST_FILE: u64 = 16 << 20;

/// Reads a file of at most `limit` bytes.
///
/// Fails if the file cannot be read. A larger file gives [`ErrorKind::FileTooLarge`].
pub fn read_at_most(path: &Path, limit: u64) -> io::Result<Vec<u8>> {
    crate::text::read_within(path, limit)?.ok_or_else(|| {
        let message = format!("it is larger than the limit of {} MiB", limit >> 20);
        io::Error::new(ErrorKind::FileTooLarge, message)
    })
}
