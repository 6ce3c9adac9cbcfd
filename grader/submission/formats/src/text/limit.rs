//! Reads a file with a size limit, in case the user named the wrong file.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

/// Reads a file of at most `megabytes` MB.
///
/// Fails if the file cannot be read. A larger file gives [`io::ErrorKind::FileTooLarge`], with a
/// message that states the limit.
pub fn read_at_most(path: &Path, megabytes: u64) -> io::Result<Vec<u8>> {
    read_within(path, megabytes << 20)?.ok_or_else(|| {
        let message =
            format!("it is larger than {megabytes} MB, so it is probably not the right file");
        io::Error::new(io::ErrorKind::FileTooLarge, message)
    })
}

/// Reads a file, or returns `None` if it has more than `limit` bytes.
pub(crate) fn read_within(path: &Path, limit: u64) -> io::Result<Option<Vec<u8>>> {
    let file = File::open(path)?;
    let size = file.metadata()?.len();
    if size > limit {
        return Ok(None);
    }
    // A pipe or a device reports no size, so the read is limited too.
    let mut bytes = Vec::with_capacity(size as usize);
    let count = file.take(limit + 1).read_to_end(&mut bytes)?;
    Ok((count as u64 <= limit).then_some(bytes))
}

#[cfg(test)]
mod tests {
    use super::read_at_most;

    #[test]
    fn a_file_is_read_up_to_its_limit_and_refused_above_it() {
        let file = tempfile::NamedTempFile::new().unwrap();
        file.as_file().set_len(1 << 20).unwrap();
        assert_eq!(read_at_most(file.path(), 1).unwrap().len(), 1 << 20);
        file.as_file().set_len((1 << 20) + 1).unwrap();
        let error = read_at_most(file.path(), 1).unwrap_err().to_string();
        assert!(error.contains("larger than 1 MB"), "{error}");
    }
}
