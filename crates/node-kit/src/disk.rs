//! The interface to a single file.

use std::fmt::Debug;
use std::io;

/// One file. Only what was written before a [`sync`](Disk::sync) is sure to survive a crash.
pub trait Disk: Debug + Send + Sync {
    /// Returns the length of the file in bytes.
    ///
    /// # Errors
    ///
    /// Returns an error if the disk fails.
    fn len(&self) -> io::Result<u64>;

    /// Returns whether the file is empty.
    ///
    /// # Errors
    ///
    /// Returns an error if the disk fails.
    fn is_empty(&self) -> io::Result<bool> {
        Ok(self.len()? == 0)
    }

    /// Fills `out` with the bytes that start at `offset`.
    ///
    /// # Errors
    ///
    /// Returns an error if the disk fails or the file is too short.
    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()>;

    /// Writes `bytes` at `offset`, extending the file if necessary.
    ///
    /// # Errors
    ///
    /// Returns an error if the disk fails or is full. Any part of the bytes may have been written.
    fn write(&self, offset: u64, bytes: &[u8]) -> io::Result<()>;

    /// Truncates the file, or extends it with zeros.
    ///
    /// # Errors
    ///
    /// Returns an error if the disk fails or is full.
    fn set_len(&self, len: u64) -> io::Result<()>;

    /// Returns once everything written so far is durable.
    ///
    /// # Errors
    ///
    /// Returns an error if the disk fails. Any write since the last successful sync may be lost.
    fn sync(&self) -> io::Result<()>;
}
