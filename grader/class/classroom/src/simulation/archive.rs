//! Builds reproducible zip and tar archives in memory.

use std::collections::BTreeMap;
use std::io::{Cursor, Seek, Write};

use jiff::civil::DateTime;
use zip::result::ZipResult;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipArchive, ZipWriter};

use super::submission::RawFiles;

/// The Unix mode of every archived file.
const PERMISSIONS: u32 = 0o644;

/// An archive of one file.
type Compressed = ZipArchive<Cursor<Vec<u8>>>;

/// Builds zips, and caches compressed files because most students submit the same ones.
#[derive(Default)]
pub(super) struct ZipCache {
    by_content: BTreeMap<Vec<u8>, Compressed>,
    /// Renamed copies of the entries in `by_content`, by path and then by content.
    by_name: BTreeMap<String, BTreeMap<Vec<u8>, Compressed>>,
}

impl ZipCache {
    /// Zips `files` with the modification time `time`.
    pub(super) fn zip(&mut self, files: &RawFiles, time: DateTime) -> Vec<u8> {
        let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
        for (path, bytes) in files {
            // Every student's `lib.rs` is unique, so compressing those would dominate the running
            // time.
            let done = if path.ends_with(".zip") || path.ends_with("lib.rs") {
                add(&mut writer, path, bytes, time, CompressionMethod::Stored)
            } else {
                self.copy(&mut writer, path, bytes, time)
                    .map_err(std::io::Error::from)
            };
            done.expect("memory can be read and written");
        }
        let done = writer.finish().expect("memory can be written");
        done.into_inner()
    }

    /// Adds one file, compressed.
    fn copy(
        &mut self,
        writer: &mut ZipWriter<Cursor<Vec<u8>>>,
        path: &str,
        bytes: &[u8],
        time: DateTime,
    ) -> ZipResult<()> {
        let named = self.by_name.entry(path.to_owned()).or_default();
        if !named.contains_key(bytes) {
            if !self.by_content.contains_key(bytes) {
                let mut alone = ZipWriter::new(Cursor::new(Vec::new()));
                add(&mut alone, path, bytes, time, CompressionMethod::Deflated)?;
                self.by_content
                    .insert(bytes.to_vec(), alone.finish_into_readable()?);
            }
            let content = self.by_content.get_mut(bytes).expect("it was put there");
            let mut alone = ZipWriter::new(Cursor::new(Vec::new()));
            alone.raw_copy_file_rename(content.by_index_raw(0)?, path)?;
            named.insert(bytes.to_vec(), alone.finish_into_readable()?);
        }
        let compressed = named.get_mut(bytes).expect("it was put there");
        let file = compressed.by_index_raw(0)?;
        writer.raw_copy_file_touch(file, zip_time(time), Some(PERMISSIONS))
    }
}

/// Adds one file to a zip.
pub(super) fn add(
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
pub(super) fn tar(files: &RawFiles, time: DateTime) -> Vec<u8> {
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

pub(super) fn gz(bytes: &[u8]) -> Vec<u8> {
    let mut packed = flate2::GzBuilder::new().write(Vec::new(), flate2::Compression::fast());
    packed.write_all(bytes).expect("memory can be written");
    packed.finish().expect("memory can be written")
}
