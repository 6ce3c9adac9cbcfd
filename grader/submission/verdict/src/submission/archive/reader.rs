//! Reads zip and tar archives in memory, within size limits. Nothing is ever unpacked to disk.

use std::fs::File;
use std::io::{BufReader, Cursor, Read, Seek};
use std::path::Path;

use formats::exported::LARGEST_DOCUMENT;
use zip::CompressionMethod;
use zip::result::ZipError;

use super::names::{ending_of, has_archive_extension};
use crate::submission::bounds::{
    Excess, LARGEST_FILE, MAX_ARCHIVE_DEPTH, MAX_ARCHIVE_SOURCE_BYTES, MAX_ARCHIVES,
    MAX_DOCUMENT_BYTES, MAX_ENTRIES, MAX_INNER_ARCHIVE_BYTES, MAX_UNPACKED_BYTES,
};
use crate::submission::error::{SubmissionError, Unusable};
use crate::submission::listing::{
    Content, Entry, Listing, Wanted, is_in_generated_folder, is_text,
};

/// Lists the archive at `path`.
pub(in crate::submission) fn list(path: &Path, wanted: Wanted) -> Result<Listing, SubmissionError> {
    let mut listing = Listing::named(path);
    if let Some(ending) = ending_of(&listing.name) {
        let stem = listing.name.len() - ending.len();
        listing.name.truncate(stem);
    }
    let file = File::open(path).map_err(|error| SubmissionError::unreadable(path, &error))?;
    let mut collector = Collector {
        listing,
        wanted,
        ..Collector::default()
    };
    collector.add_archive(path, BufReader::new(file), 0)?;
    Ok(collector.listing)
}

/// The type of a file, as detected from its first bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Format {
    Zip,
    Gzip,
    Tar,
    /// An unsupported format, with its description for the error message.
    Foreign(&'static str),
    Empty,
    Unknown,
}

impl Format {
    fn from_magic(head: &[u8]) -> Self {
        let text = String::from_utf8_lossy(head).trim_start().to_lowercase();
        match head {
            [] => Self::Empty,
            [b'P', b'K', 3 | 5 | 7, 4 | 6 | 8, ..] => Self::Zip,
            [0x1f, 0x8b, ..] => Self::Gzip,
            [b'7', b'z', 0xbc, 0xaf, ..] => Self::Foreign("a 7z archive"),
            [b'R', b'a', b'r', b'!', ..] => Self::Foreign("a RAR archive"),
            [0xfd, b'7', b'z', b'X', b'Z', ..] => Self::Foreign("an xz archive"),
            [b'B', b'Z', b'h', ..] => Self::Foreign("a bzip2 archive"),
            _ if head.get(257..262) == Some(b"ustar") => Self::Tar,
            _ if text.starts_with("<!doctype html") || text.starts_with("<html") => {
                Self::Foreign("a web page, probably from a download that required a login")
            }
            _ => Self::Unknown,
        }
    }

    /// Detects the file type from the first bytes of `reader`, and falls back to the extension of
    /// `path`.
    fn detect(path: &Path, reader: &mut (impl Read + Seek)) -> std::io::Result<Self> {
        let mut head = Vec::new();
        reader.by_ref().take(512).read_to_end(&mut head)?;
        reader.rewind()?;
        let kind = Self::from_magic(&head);
        if kind != Self::Unknown {
            return Ok(kind);
        }
        Ok(match ending_of(&path.to_string_lossy()) {
            Some(".zip") => Self::Zip,
            Some(".tar") => Self::Tar,
            Some(_) => Self::Gzip,
            None => Self::Unknown,
        })
    }
}

#[derive(Default)]
struct Collector {
    listing: Listing,
    /// The number of bytes of source code read so far.
    source_bytes: u64,
    wanted: Wanted,
    /// The number of bytes of documents read so far.
    document_bytes: u64,
    /// The number of files seen so far.
    files_seen: usize,
    /// The number of nested archives opened so far.
    archives_opened: usize,
}

impl Collector {
    fn add_archive(
        &mut self,
        path: &Path,
        mut reader: impl Read + Seek,
        depth: usize,
    ) -> Result<(), Unusable> {
        match Format::detect(path, &mut reader).map_err(broken)? {
            Format::Zip => self.add_zip(reader, depth),
            Format::Gzip => self.add_tar(flate2::read::MultiGzDecoder::new(reader), depth),
            Format::Tar => self.add_tar(reader, depth),
            Format::Empty => Err(Unusable::Empty { path: path.into() }),
            Format::Foreign(what) => Err(Unusable::ForeignFormat {
                path: path.into(),
                what,
            }),
            Format::Unknown => Err(Unusable::UnknownFormat { path: path.into() }),
        }
    }

    fn add_zip(&mut self, reader: impl Read + Seek, depth: usize) -> Result<(), Unusable> {
        let mut archive = zip::ZipArchive::new(reader).map_err(broken)?;
        for index in 0..archive.len() {
            let file = archive.by_index_raw(index).map_err(broken)?;
            if file.is_dir() {
                continue;
            }
            let path = file.name().map_err(broken)?.into_owned();
            let is_link = file.is_symlink();
            let method = file.compression();
            drop(file);
            // Unpack only the files that we may need. The others may use any compression method or
            // password.
            self.add_entry(&path, is_link, depth, || match unknown_method(method) {
                Some(method) => Err(Unusable::UnknownMethod {
                    path: path.clone(),
                    method,
                }),
                None => match archive.by_index(index) {
                    Ok(file) => Ok(Box::new(file) as Box<dyn Read + '_>),
                    Err(error) => Err(cannot_unpack(&path, error)),
                },
            })?;
        }
        Ok(())
    }

    fn add_tar(&mut self, reader: impl Read, depth: usize) -> Result<(), Unusable> {
        let mut archive = tar::Archive::new(reader.take(MAX_UNPACKED_BYTES));
        for entry in archive.entries().map_err(broken)? {
            let mut entry = entry.map_err(broken)?;
            let kind = entry.header().entry_type();
            if kind.is_dir() || kind.is_pax_global_extensions() || kind.is_pax_local_extensions() {
                continue;
            }
            let path = entry.path().map_err(broken)?.to_string_lossy().into_owned();
            let is_link = !kind.is_file();
            self.add_entry(&path, is_link, depth, || {
                Ok(Box::new(&mut entry) as Box<dyn Read + '_>)
            })?;
        }
        if archive.into_inner().limit() == 0 {
            return Err(Unusable::TooMuchBeside(Excess::Unpacked));
        }
        Ok(())
    }

    fn add_entry<'a>(
        &mut self,
        path: &str,
        is_link: bool,
        depth: usize,
        open: impl FnOnce() -> Result<Box<dyn Read + 'a>, Unusable>,
    ) -> Result<(), Unusable> {
        let path = path.trim_start_matches("./").replace('\\', "/");
        if path.starts_with('/') || path.split('/').any(|part| part == "..") {
            let error = Unusable::Escapes { path: path.clone() };
            self.listing.unreadable_paths.push((path, error.into()));
            return Ok(());
        }
        if is_in_generated_folder(&path) {
            return Ok(());
        }
        self.files_seen += 1;
        if self.files_seen > MAX_ENTRIES {
            return Err(Unusable::TooMuchBeside(Excess::Entries));
        }
        let entry = if is_link {
            Entry::Link
        } else if is_text(&path) {
            let content = read(LARGEST_FILE, &mut self.source_bytes, open);
            if self.source_bytes > MAX_ARCHIVE_SOURCE_BYTES {
                return Err(Unusable::TooMuchBeside(Excess::ArchiveSources));
            }
            Entry::Text(content)
        } else if self.wanted.has_document(&path) {
            let limit = LARGEST_DOCUMENT.min(MAX_DOCUMENT_BYTES - self.document_bytes);
            Entry::Document(read(limit, &mut self.document_bytes, open))
        } else {
            if has_archive_extension(&path) {
                self.add_nested_archive(&path, depth, open);
            }
            Entry::Other
        };
        self.listing.entries.insert(path, entry);
        Ok(())
    }

    /// Adds the contents of a nested archive. If it cannot be opened, that is reported only when no
    /// sources are found elsewhere.
    fn add_nested_archive<'a>(
        &mut self,
        path: &str,
        depth: usize,
        open: impl FnOnce() -> Result<Box<dyn Read + 'a>, Unusable>,
    ) {
        self.archives_opened += 1;
        let content = if depth >= MAX_ARCHIVE_DEPTH {
            Err(Unusable::TooMuchBeside(Excess::ArchiveDepth))
        } else if self.archives_opened > MAX_ARCHIVES {
            Err(Unusable::TooMuchBeside(Excess::Archives))
        } else {
            open()
        };
        let result = content.and_then(|content| {
            let mut bytes = Vec::new();
            let mut content = content.take(MAX_INNER_ARCHIVE_BYTES + 1);
            content.read_to_end(&mut bytes).map_err(broken)?;
            if bytes.len() as u64 > MAX_INNER_ARCHIVE_BYTES {
                return Err(Unusable::TooMuchBeside(Excess::InnerArchive));
            }
            let outer = std::mem::take(&mut self.listing);
            let result = self.add_archive(Path::new(path), Cursor::new(bytes), depth + 1);
            let inner = std::mem::replace(&mut self.listing, outer);
            result.map(|()| self.listing.mount(path, inner))
        });
        if let Err(error) = result {
            self.listing
                .unreadable_paths
                .push((path.to_owned(), error.into()));
        }
    }
}

/// Reads a file, and adds its size to `total`. The size that the archive declares cannot be trusted, so
/// this stops one byte past the `limit`.
fn read<'a>(
    limit: u64,
    total: &mut u64,
    open: impl FnOnce() -> Result<Box<dyn Read + 'a>, Unusable>,
) -> Content {
    let content = match open() {
        Ok(content) => content,
        Err(error) => return Content::Damaged(error),
    };
    let mut bytes = Vec::new();
    if let Err(error) = content.take(limit + 1).read_to_end(&mut bytes) {
        return Content::Damaged(broken(error));
    }
    if bytes.len() as u64 > limit {
        return Content::TooLarge;
    }
    *total += bytes.len() as u64;
    Content::Memory(bytes)
}

/// Returns the name of the compression method if it is not supported.
fn unknown_method(method: CompressionMethod) -> Option<String> {
    #[expect(deprecated, reason = "there is no other way to ask for the number")]
    let number = method.to_u16();
    Some(match number {
        0 | 8 => return None,
        9 => "Deflate64".to_owned(),
        12 => "bzip2".to_owned(),
        14 => "LZMA".to_owned(),
        93 => "Zstandard".to_owned(),
        95 => "xz".to_owned(),
        number => format!("number {number}"),
    })
}

/// Explains why a file in a zip archive cannot be unpacked.
fn cannot_unpack(path: &str, error: ZipError) -> Unusable {
    let path = path.to_owned();
    match error {
        ZipError::UnsupportedArchive(ZipError::PASSWORD_REQUIRED) | ZipError::InvalidPassword => {
            Unusable::Locked { path }
        }
        error => broken(error),
    }
}

fn broken(error: impl std::fmt::Display) -> Unusable {
    Unusable::BrokenArchive {
        fault: error.to_string(),
    }
}
