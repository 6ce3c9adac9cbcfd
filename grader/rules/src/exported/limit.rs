//! Reading a file of the workspace, whatever its size.

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::Path;

/// The limit for a file of the workspace that has no other, in bytes. The largest given file has 2 MiB.
pub const LARGEST_FILE: u64 = 16 << 20;

/// The bytes of a file that has at most `limit` of them.
///
/// # Errors
///
/// [`ErrorKind::FileTooLarge`] for a larger file, which is not read; or the file cannot be read.
pub fn read_at_most(path: &Path, limit: u64) -> io::Result<Vec<u8>> {
    let too_large = || {
        let message = format!("it is larger than the limit of {} MiB", limit >> 20);
        io::Error::new(ErrorKind::FileTooLarge, message)
    };
    let file = File::open(path)?;
    if file.metadata()?.len() > limit {
        return Err(too_large());
    }
    // A pipe or a device does not tell its size.
    let mut bytes = Vec::new();
    if file.take(limit + 1).read_to_end(&mut bytes)? as u64 > limit {
        return Err(too_large());
    }
    Ok(bytes)
}
