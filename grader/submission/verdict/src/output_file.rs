//! Writes a report to a file. The path is checked before any grading starts, and the file is
//! replaced atomically where possible. Reports hold marks, so the file is [`private`].

use std::fs::{self, File, OpenOptions};
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use crate::private;

/// The maximum number of symbolic links that are followed.
const MAX_LINKS: usize = 40;

/// An output file that has been checked to be writable.
#[derive(Debug)]
pub struct Outlet {
    path: PathBuf,
    mode: WriteMode,
}

/// How a file is written.
#[derive(Debug)]
enum WriteMode {
    /// Write a temporary file in the same folder, and then rename it. It gets the permissions of
    /// the file that it replaces, if there is one.
    Moved,
    /// Overwrite the file in place, because no other file can be created in its folder.
    Overwritten,
    /// Append to the file, because it is a pipe, a terminal or another special file.
    Appended,
}

/// Why a report cannot be written to a file.
#[derive(Debug, thiserror::Error)]
pub enum OutputFileError {
    /// The file's folder does not exist.
    #[error("there is no folder {} for the report; create it, or correct the path", .0.display())]
    NoFolder(PathBuf),
    /// The path is a folder.
    #[error("{} is a folder; name a file in it for the report", .0.display())]
    IsFolder(PathBuf),
    /// The file is not writable, or writing failed.
    #[error("the report cannot be written to {}: {error}", path.display())]
    Io {
        /// The path of the output file.
        path: PathBuf,
        /// The error from the operating system.
        error: io::Error,
    },
}

impl Outlet {
    /// Checks that a report can be written to `path`, without changing the file.
    ///
    /// Fails if `path` is a folder, lies in a folder that does not exist, or is not writable.
    pub fn open(path: &Path) -> Result<Self, OutputFileError> {
        let path = resolve_links(path);
        let io_error = |error| OutputFileError::Io {
            path: path.clone(),
            error,
        };
        let mode = match fs::metadata(&path) {
            Ok(found) if found.is_dir() => return Err(OutputFileError::IsFolder(path)),
            Ok(found) if !found.is_file() || is_open_descriptor(&path) => WriteMode::Appended,
            Ok(_) => {
                OpenOptions::new()
                    .append(true)
                    .open(&path)
                    .map_err(io_error)?;
                match private::temp_file_in(folder_of(&path)) {
                    Ok(_) => WriteMode::Moved,
                    Err(_) => WriteMode::Overwritten,
                }
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let folder = folder_of(&path);
                if !folder.is_dir() {
                    return Err(OutputFileError::NoFolder(folder.to_owned()));
                }
                private::temp_file_in(folder).map_err(io_error)?;
                WriteMode::Moved
            }
            Err(error) => return Err(io_error(error)),
        };
        Ok(Self { path, mode })
    }

    /// Writes `text` to the file.
    ///
    /// Returns [`OutputFileError::Io`] if writing fails. The file then keeps its old contents,
    /// unless it had to be overwritten in place.
    pub fn write(&self, text: &str) -> Result<(), OutputFileError> {
        self.write_bytes(text.as_bytes())
    }

    /// Writes raw bytes to the file, for text that is not UTF-8.
    ///
    /// Fails in the same cases as [`write`](Self::write).
    pub fn write_bytes(&self, bytes: &[u8]) -> Result<(), OutputFileError> {
        self.write_with(|file| file.write_all(bytes))
    }

    /// Calls `content` to write the file piece by piece.
    ///
    /// Fails in the same cases as [`write`](Self::write), and if `content` returns an error.
    pub fn write_with(
        &self,
        content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    ) -> Result<(), OutputFileError> {
        self.try_write(content)
            .map_err(|error| OutputFileError::Io {
                path: self.path.clone(),
                error,
            })
    }

    fn try_write(&self, content: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
        let fill = |file: &File| {
            let mut buffered = BufWriter::new(file);
            content(&mut buffered)?;
            buffered.flush()
        };
        match &self.mode {
            WriteMode::Moved => {
                let file = private::temp_file_in(folder_of(&self.path))?;
                private::restrict(&self.path);
                if let Ok(replaced) = fs::metadata(&self.path) {
                    file.as_file().set_permissions(replaced.permissions())?;
                    // This matters if the old file is another user's, and could not be restricted.
                    private::restrict(file.path());
                }
                fill(file.as_file())?;
                // A full disk may not be reported until the file is synced.
                file.as_file().sync_all()?;
                file.persist(&self.path)?;
                Ok(())
            }
            WriteMode::Overwritten => {
                private::restrict(&self.path);
                fill(&File::create(&self.path)?)
            }
            WriteMode::Appended => fill(&OpenOptions::new().append(true).open(&self.path)?),
        }
    }
}

/// Follows symbolic links to their target, even if the target does not exist yet.
fn resolve_links(path: &Path) -> PathBuf {
    let mut path = path.to_owned();
    for _ in 0..MAX_LINKS {
        match fs::read_link(&path) {
            Ok(target) if !is_open_descriptor(&path) => path = folder_of(&path).join(target),
            _ => break,
        }
    }
    path
}

/// Returns whether `path` refers to a file that is already open, such as `/dev/stdout`. Such a file
/// must not be replaced.
fn is_open_descriptor(path: &Path) -> bool {
    let roots = ["/dev/stdout", "/dev/stderr", "/dev/fd", "/proc"];
    roots.iter().any(|root| path.starts_with(root))
}

fn folder_of(path: &Path) -> &Path {
    match path.parent() {
        Some(folder) if !folder.as_os_str().is_empty() => folder,
        _ => Path::new("."),
    }
}

#[cfg(test)]
mod tests;
