//! Writes a download's files to a folder, and optionally to a zip.

use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use fs_err::File;
use jiff::civil::DateTime;
use zip::{CompressionMethod, ZipWriter};

use crate::archive;
use crate::submission::RawFiles;

/// A download that is being written.
pub(crate) struct DownloadWriter {
    pub(crate) folder: PathBuf,
    zip: Option<(PathBuf, ZipWriter<BufWriter<File>>)>,
}

impl DownloadWriter {
    /// Creates the folder `name` in `to`, and a zip of the same name if `zip` is set.
    pub(crate) fn open(to: &Path, name: &str, zip: bool) -> io::Result<Self> {
        let folder = to.join(name);
        fs_err::create_dir(&folder)?;
        let path = to.join(format!("{name}.zip"));
        let zip = if zip {
            let file = File::create_new(&path)?;
            Some((path, ZipWriter::new(BufWriter::new(file))))
        } else {
            None
        };
        Ok(Self { folder, zip })
    }

    /// Adds files that were submitted at `time`.
    pub(crate) fn put(&mut self, files: &RawFiles, time: DateTime) -> io::Result<()> {
        for (name, bytes) in files {
            let path = self.folder.join(name);
            fs_err::create_dir_all(path.parent().unwrap_or(&self.folder))?;
            fs_err::write(&path, bytes)?;
            if let Some((_, writer)) = &mut self.zip {
                archive::add(writer, name, bytes, time, CompressionMethod::Stored)?;
            }
        }
        Ok(())
    }

    /// Finishes the zip, if there is one, and returns its path.
    pub(crate) fn close(self) -> io::Result<Option<PathBuf>> {
        let Some((path, writer)) = self.zip else {
            return Ok(None);
        };
        writer.finish()?.flush()?;
        Ok(Some(path))
    }
}
