//! Builds reproducible zip and tar archives in memory.

use std::io::{Cursor, Seek, Write};

use jiff::civil::DateTime;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use crate::submission::RawFiles;

/// The Unix mode of every archived file.
const PERMISSIONS: u32 = 0o644;

/// Builds a zip of `files` with the modification time `time`.
pub(crate) fn zip(files: &RawFiles, time: DateTime) -> Vec<u8> {
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    for (path, bytes) in files {
        // Compressing every file would dominate the running time.
        let method = if path.ends_with(".zip") || path.ends_with(".rs") {
            CompressionMethod::Stored
        } else {
            CompressionMethod::Deflated
        };
        add(&mut writer, path, bytes, time, method).expect("memory can be written");
    }
    writer.finish().expect("memory can be written").into_inner()
}

/// Adds one file to a zip.
pub(crate) fn add(
    writer: &mut ZipWriter<impl Write + Seek>,
    path: &str,
    bytes: &[u8],
    time: DateTime,
    method: CompressionMethod,
) -> std::io::Result<()> {
    let options = SimpleFileOptions::default()
        .compression_method(method)
        .compression_level((method == CompressionMethod::Deflated).then_some(1))
        .last_modified_time(zip_time(time))
        .unix_permissions(PERMISSIONS);
    writer.start_file(path, options)?;
    writer.write_all(bytes)
}

fn zip_time(time: DateTime) -> zip::DateTime {
    let part = |part: i8| u8::try_from(part).unwrap_or(0);
    zip::DateTime::from_date_and_time(
        u16::try_from(time.year()).unwrap_or(1980),
        part(time.month()),
        part(time.day()),
        part(time.hour()),
        part(time.minute()),
        part(time.second()),
    )
    .unwrap_or_default()
}

/// Builds a tar of `files` with the modification time `time`.
pub(crate) fn tar(files: &RawFiles, time: DateTime) -> Vec<u8> {
    let start = jiff::civil::date(1970, 1, 1).at(0, 0, 0, 0);
    let seconds = start.duration_until(time).as_secs();
    let mut builder = tar::Builder::new(Vec::new());
    for (path, bytes) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(bytes.len() as u64);
        header.set_mode(PERMISSIONS);
        header.set_mtime(u64::try_from(seconds).unwrap_or(0));
        let added = builder.append_data(&mut header, path, bytes.as_slice());
        added.expect("memory can be written");
    }
    builder.into_inner().expect("memory can be written")
}

pub(crate) fn gz(bytes: &[u8]) -> Vec<u8> {
    let mut packed = flate2::GzBuilder::new().write(Vec::new(), flate2::Compression::fast());
    packed.write_all(bytes).expect("memory can be written");
    packed.finish().expect("memory can be written")
}
