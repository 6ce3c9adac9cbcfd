//! Beyond the handout: replaces all records of a log by one, in place, because a `Disk` is a single
//! file and cannot be renamed. A solution may let its log grow.

use std::io;

use super::{WriteAheadLog, frame, record_at};

/// A record that replaces all before it begins with this text and its own position.
const RESTART: &[u8; 8] = b"\0restart";

impl WriteAheadLog {
    /// How many bytes the log has.
    pub(crate) fn len(&self) -> u64 {
        self.end
    }

    /// Replaces all records by an equivalent one of at most half their size, and shortens the file.
    ///
    /// The new record is first appended, and then written over the old ones, so that one copy is
    /// whole whenever the power fails. The record `last` follows it, because damage to the last
    /// record of a log would look like a crash.
    pub(crate) fn replace(&mut self, record: &[u8], last: &[u8]) -> io::Result<()> {
        let restart =
            |position: u64| frame(&[&RESTART[..], &position.to_le_bytes()[..], record].concat());
        let shorter = [restart(0)?, frame(last)?].concat();
        if shorter.len() as u64 > self.end {
            return Err(io::ErrorKind::InvalidInput.into());
        }
        let added = self.add(&restart(self.end)?);
        if added.is_err() {
            let _ = self.remove_dirty_tail();
        }
        added?;
        // If this fails, the log continues after the record that was just appended.
        self.disk.write(0, &shorter)?;
        self.disk.sync()?;
        self.end = shorter.len() as u64;
        self.has_dirty_tail = true;
        self.remove_dirty_tail()
    }
}

/// The content of a record that replaces all before it.
pub(super) fn replacement(record: &[u8], position: usize) -> Option<&[u8]> {
    let (at, content) = record.strip_prefix(RESTART)?.split_first_chunk()?;
    (u64::from_le_bytes(*at) == position as u64).then_some(content)
}

/// The position of the first replacement after an invalid record: a crash during
/// [`WriteAheadLog::replace`] harms only the records before it.
pub(super) fn next_replacement(bytes: &[u8], invalid: usize) -> Option<usize> {
    (invalid..bytes.len()).find(|&at| {
        let record = record_at(bytes, at);
        record.is_some_and(|record| replacement(record, at).is_some())
    })
}
