//! Invented downloads, written to temporary folders.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

use platforms::download::{self, Download, DownloadError, HandIn, Options};
use tempfile::TempDir;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

/// A download on an instructor's disk.
pub struct Fixture {
    /// The path that the instructor would pass.
    pub path: PathBuf,
    pub folder: TempDir,
}

impl Fixture {
    pub fn missing() -> Self {
        let folder = TempDir::new().unwrap();
        // Browsers rename what they save.
        let path = folder.path().join("download (1)");
        Self { path, folder }
    }

    pub fn folder(files: &[(&str, &str)]) -> Self {
        let fixture = Self::missing();
        for (name, content) in files {
            let path = fixture.path.join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, content).unwrap();
        }
        fixture
    }

    pub fn file(bytes: impl AsRef<[u8]>) -> Self {
        let fixture = Self::missing();
        fs::write(&fixture.path, bytes).unwrap();
        fixture
    }

    pub fn open(&self) -> Result<Download, DownloadError> {
        download::open(&self.path, &options())
    }

    /// Returns a folder to extract submissions into.
    pub fn scratch(&self) -> PathBuf {
        self.folder.path().join("deep/scratch")
    }

    /// Lays a submission out, and returns its files as [`files_below`] does.
    pub fn files_of(&self, hand_in: &HandIn) -> Vec<String> {
        files_below(&hand_in.lay_out(None, &self.scratch()).unwrap())
    }
}

/// Checks the files as a folder and as a zip, and then both again with a wrapper folder and the
/// system files of macOS and Windows.
pub fn each_way(files: &[(&str, &str)], check: impl Fn(Download, &Fixture)) {
    each_way_with(&options(), files, check);
}

pub fn each_way_with(
    options: &Options,
    files: &[(&str, &str)],
    check: impl Fn(Download, &Fixture),
) {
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

    for (form, fixture) in [
        ("as a folder", Fixture::folder(files)),
        ("as a zip", Fixture::file(zip_of(files))),
        ("in a wrapper", Fixture::folder(&around)),
        ("as a zip with a wrapper", Fixture::file(zip_of(&around))),
    ] {
        println!("{} {form}", files[0].0);
        check(download::open(&fixture.path, options).unwrap(), &fixture);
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

/// Lists the files at or below `path`, each as `relative path: content`.
pub fn files_below(path: &Path) -> Vec<String> {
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
            let content = String::from_utf8_lossy_owned(fs::read(entry.path()).unwrap());
            format!("{}: {content}", name.display())
        })
        .collect()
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
