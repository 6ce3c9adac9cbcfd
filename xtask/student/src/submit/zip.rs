//! Writes a zip without compression, as section 4.3 of PKWARE's APPNOTE describes it. A library for that would be compiled
//! ahead of every learner's first grade.

use std::num::TryFromIntError;

use rules::source::Files;

/// Version 2.0 of the format.
const VERSION: u16 = 20;
const MADE_ON_UNIX: u16 = 3 << 8 | VERSION;
const NAME_IS_UTF8: u16 = 1 << 11;
const STORED: u16 = 0;
/// 1 January 1980, so that the same files give the same zip.
const DATE: u16 = 1 << 5 | 1;
const READABLE_FILE: u32 = 0o100_644 << 16;

/// The `files` in a `folder`. Fails for more than 65,535 files or 4 GiB.
pub fn pack(folder: &str, files: &Files) -> Result<Vec<u8>, TryFromIntError> {
    let mut zip = Vec::new();
    let mut directory = Vec::new();
    for (path, text) in files {
        let name = format!("{folder}/{path}");
        let description = describe(&name, text.as_bytes())?;

        directory.extend(b"PK\x01\x02");
        directory.extend(MADE_ON_UNIX.to_le_bytes());
        directory.extend(&description);
        // No comment, the first disk, and no internal attributes.
        directory.extend([0; 6]);
        directory.extend(READABLE_FILE.to_le_bytes());
        directory.extend(u32::try_from(zip.len())?.to_le_bytes());
        directory.extend(name.as_bytes());

        zip.extend(b"PK\x03\x04");
        zip.extend(description);
        zip.extend(name.as_bytes());
        zip.extend(text.as_bytes());
    }
    let count = u16::try_from(files.len())?.to_le_bytes();
    let directory_start = u32::try_from(zip.len())?;
    zip.extend(&directory);
    zip.extend(b"PK\x05\x06");
    // There is one disk, so its count of files is also the total.
    zip.extend([[0, 0], [0, 0], count, count].concat());
    zip.extend(u32::try_from(directory.len())?.to_le_bytes());
    zip.extend(directory_start.to_le_bytes());
    // No comment.
    zip.extend([0, 0]);
    Ok(zip)
}

/// The fields that a file's own header shares with its entry in the directory.
fn describe(name: &str, content: &[u8]) -> Result<Vec<u8>, TryFromIntError> {
    let midnight = 0;
    let no_extra_field = 0;
    let size = u32::try_from(content.len())?;
    let mut fields = Vec::new();
    for field in [VERSION, NAME_IS_UTF8, STORED, midnight, DATE] {
        fields.extend(field.to_le_bytes());
    }
    for field in [crc32(content), size, size] {
        fields.extend(field.to_le_bytes());
    }
    for field in [u16::try_from(name.len())?, no_extra_field] {
        fields.extend(field.to_le_bytes());
    }
    Ok(fields)
}

fn crc32(bytes: &[u8]) -> u32 {
    const POLYNOMIAL: u32 = 0xedb8_8320;
    let mut crc = u32::MAX;
    for byte in bytes {
        crc ^= u32::from(*byte);
        for _ in 0..8 {
            crc = (crc >> 1) ^ ((crc & 1) * POLYNOMIAL);
        }
    }
    !crc
}

#[cfg(test)]
mod tests {
    use std::io::{Cursor, read_to_string};

    use super::{Files, pack};

    /// The library checks each file's CRC when it reaches the end.
    #[test]
    fn a_library_reads_back_every_name_and_text() {
        let files = [
            ("src/empty.rs", String::new()),
            ("src/größe.rs", "// ✓\r\n".to_owned()),
            ("src/lib.rs", "PK\u{5}\u{6}".repeat(20_000)),
        ];
        let files = Files::from(files.map(|(path, text)| (path.to_owned(), text)));
        let packed = pack("quorum", &files).unwrap();
        let mut archive = ::zip::ZipArchive::new(Cursor::new(packed)).unwrap();
        assert_eq!(archive.len(), 3);
        for (path, text) in files {
            let file = archive.by_name(&format!("quorum/{path}")).unwrap();
            assert_eq!(file.unix_mode(), Some(0o100_644));
            assert_eq!(read_to_string(file).unwrap(), text);
        }
    }

    #[test]
    fn more_files_than_the_format_can_count_are_refused() {
        let files = (0..=u16::MAX).map(|number| (number.to_string(), String::new()));
        assert!(pack("quorum", &files.collect()).is_err());
    }
}
