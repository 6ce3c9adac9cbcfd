//! Invented downloads, written to temporary folders.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

use platforms::download::{Download, Options};
use tempfile::TempDir;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

/// A download in one of the forms that it may have on an instructor's disk.
pub struct Fixture {
    /// A description of the form, for failure messages.
    pub form: &'static str,
    /// The path that the instructor would pass.
    pub path: PathBuf,
    folder: TempDir,
}

impl Fixture {
    /// Returns a folder to extract submissions into.
    pub fn scratch(&self) -> PathBuf {
        self.folder.path().join("scratch")
    }
}

/// Writes the files as a folder and as a zip, and then both again with a wrapper folder and the
/// system files of macOS and Windows.
pub fn all_forms(files: &[(&str, &str)]) -> Vec<Fixture> {
    let around: Vec<(String, &str)> = files
        .iter()
        .map(|(path, content)| (format!("HW 1 (2)/{path}"), *content))
        .chain([
            ("__MACOSX/HW 1 (2)/._x".to_owned(), "resource"),
            ("HW 1 (2)/.DS_Store".to_owned(), "view"),
            ("HW 1 (2)/Thumbs.db".to_owned(), "pictures"),
        ])
        .collect();
    let around: Vec<(&str, &str)> = around.iter().map(|(path, text)| (&**path, *text)).collect();
    vec![
        fixture("as a folder", files, false),
        fixture("as a zip", files, true),
        fixture("as a folder in a folder", &around, false),
        fixture("as a zip with a folder around", &around, true),
    ]
}

fn fixture(form: &'static str, files: &[(&str, &str)], packed: bool) -> Fixture {
    let folder = TempDir::new().unwrap();
    // Browsers rename what they save.
    let path = folder.path().join("download (1)");
    if packed {
        fs::write(&path, zip_of(files)).unwrap();
    } else {
        write(&path, files);
    }
    Fixture { form, path, folder }
}

/// Writes files below a folder.
pub fn write(folder: &Path, files: &[(&str, &str)]) {
    for (name, content) in files {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
    }
}

pub fn zip_of(files: &[(&str, &str)]) -> Vec<u8> {
    let mut zip = ZipWriter::new(std::io::Cursor::new(Vec::new()));
    for (name, content) in files {
        zip.start_file(*name, SimpleFileOptions::default()).unwrap();
        zip.write_all(content.as_bytes()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

/// Returns the relative path and content of each file at or below `path`.
pub fn files_below(path: &Path) -> Vec<(String, String)> {
    walkdir::WalkDir::new(path)
        .sort_by_file_name()
        .into_iter()
        .map(Result::unwrap)
        .filter(|entry| entry.file_type().is_file())
        .map(|entry| {
            let name = match entry.path().strip_prefix(path).unwrap() {
                inner if inner.as_os_str().is_empty() => path.file_name().unwrap().into(),
                inner => inner.to_owned(),
            };
            let content = String::from_utf8_lossy(&fs::read(entry.path()).unwrap()).into_owned();
            (name.to_string_lossy().into_owned(), content)
        })
        .collect()
}

pub fn names_below(path: &Path) -> Vec<String> {
    let files = files_below(path).into_iter();
    files.map(|(name, _)| name).collect()
}

pub fn left_aside(download: &Download) -> Vec<String> {
    let aside = download.left_aside.iter();
    aside.map(ToString::to_string).collect()
}

pub fn options() -> Options {
    Options {
        time_zone: jiff::tz::TimeZone::get("Europe/Berlin").unwrap(),
        ..Options::default()
    }
}
