//! Where the files of a download go: into a folder and, if asked for, into a zip too.

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};

use jiff::civil::DateTime;
use zip::{CompressionMethod, ZipWriter};

use super::archive;
use super::error::SimulationError;
use super::hand_in::Stored;

/// A download that is being written.
pub(super) struct Shelf {
    pub(super) folder: PathBuf,
    zip: Option<(PathBuf, ZipWriter<BufWriter<File>>)>,
}

impl Shelf {
    /// The folder `name` in `to`, and the zip of that name if `zip` asks for it.
    pub(super) fn open(to: &Path, name: &str, zip: bool) -> Result<Self, SimulationError> {
        let folder = to.join(name);
        std::fs::create_dir(&folder).map_err(|error| SimulationError::write(&folder, &error))?;
        let path = to.join(format!("{name}.zip"));
        let zip = zip.then(|| match File::create_new(&path) {
            Ok(file) => Ok((path, ZipWriter::new(BufWriter::new(file)))),
            Err(error) => Err(SimulationError::write(&path, &error)),
        });
        Ok(Self {
            folder,
            zip: zip.transpose()?,
        })
    }

    /// Adds files that were handed in at `time`.
    pub(super) fn put(&mut self, files: &Stored, time: DateTime) -> Result<(), SimulationError> {
        for (name, bytes) in files {
            let path = self.folder.join(name);
            let fault = |error| SimulationError::write(&path, &error);
            std::fs::create_dir_all(path.parent().unwrap_or(&self.folder)).map_err(fault)?;
            std::fs::write(&path, bytes).map_err(fault)?;
            if let Some((path, writer)) = &mut self.zip {
                archive::add(writer, name, bytes, time, CompressionMethod::Stored)
                    .map_err(|error| SimulationError::write(path, &error))?;
            }
        }
        Ok(())
    }

    /// Completes the zip, and says where it is.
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
