//! Writes a download's files to a folder, and optionally to a zip.

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};

use jiff::civil::DateTime;
use zip::{CompressionMethod, ZipWriter};

use super::archive;
use super::error::SimulationError;
use super::submission::RawFiles;

/// A download that is being written.
pub(super) struct DownloadWriter {
    pub(super) folder: PathBuf,
    zip: Option<(PathBuf, ZipWriter<BufWriter<File>>)>,
}

impl DownloadWriter {
    /// Creates the folder `name` in `to`, and a zip of the same name if `zip` is set.
    pub(super) fn open(to: &Path, name: &str, zip: bool) -> Result<Self, SimulationError> {
        let folder = to.join(name);
        std::fs::create_dir(&folder).map_err(|error| SimulationError::write(&folder, &error))?;
        let path = to.join(format!("{name}.zip"));
        let zip = if zip {
            let file =
                File::create_new(&path).map_err(|error| SimulationError::write(&path, &error))?;
            Some((path, ZipWriter::new(BufWriter::new(file))))
        } else {
            None
        };
        Ok(Self { folder, zip })
    }

    /// Adds files that were submitted at `time`.
    pub(super) fn put(&mut self, files: &RawFiles, time: DateTime) -> Result<(), SimulationError> {
        for (name, bytes) in files {
            let path = self.folder.join(name);
            let to_error = |error| SimulationError::write(&path, &error);
            std::fs::create_dir_all(path.parent().unwrap_or(&self.folder)).map_err(to_error)?;
            std::fs::write(&path, bytes).map_err(to_error)?;
            if let Some((path, writer)) = &mut self.zip {
                archive::add(writer, name, bytes, time, CompressionMethod::Stored)
                    .map_err(|error| SimulationError::write(path, &error))?;
            }
        }
        Ok(())
    }

    /// Finishes the zip, if there is one, and returns its path.
    pub(super) fn close(self) -> Result<Option<PathBuf>, SimulationError> {
        let Some((path, writer)) = self.zip else {
            return Ok(None);
        };
        let done = writer.finish().map_err(std::io::Error::from);
        done.and_then(|mut file| file.flush())
            .map_err(|error| SimulationError::write(&path, &error))?;
        Ok(Some(path))
    }
}
