//! Reads a file of the workspace with a size limit.

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::Path;

/// The default size limit for a file in the workspace, in bytes. The largest file that the course
/// provides is 2 MiB.
pub const LARGEST_FILE: u64 = 16 << 20;

/// Reads a file of at most `limit` bytes.
///
/// # Errors
///
/// Fails if the file cannot be read. A larger file gives [`ErrorKind::FileTooLarge`].
pub fn read_at_most(path: &Path, limit: u64) -> io::Result<Vec<u8>> {
    let too_large = || {
        let message = format!("it is larger than the limit of {} MiB", limit >> 20);
        io::Error::new(ErrorKind::FileTooLarge, message)
    };
    let file = File::open(path)?;
    if file.metadata()?.len() > limit {
        return Err(too_large());
    }
    // A pipe or a device reports no size, so the read is limited too.
    let mut bytes = Vec::new();
    if file.take(limit + 1).read_to_end(&mut bytes)? as u64 > limit {
        return Err(too_large());
    }
    Ok(bytes)
}
