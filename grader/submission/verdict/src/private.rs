//! Creates files and folders that the other users of the machine cannot read.
//!
//! Students' code, marks and feedback, and an instructor's seeds and tests, are all written through
//! this module. The group gets whatever the umask allows, so that assistants can share a class's
//! folder. On Windows, files inherit the permissions of their folder as usual.

#[cfg(unix)]
use std::fs::{self, Permissions};
use std::fs::{DirBuilder, File};
use std::io::{self, Write};
#[cfg(unix)]
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::Path;

use tempfile::{Builder, NamedTempFile, TempDir};

/// Opens a file for writing, and creates it if it is missing. Its contents are kept.
pub fn open(path: &Path) -> io::Result<File> {
    restrict(path);
    let mut options = File::options();
    #[cfg(unix)]
    options.mode(0o660);
    options.write(true).create(true).truncate(false).open(path)
}

/// Works like [`std::fs::write`], for a private file.
pub fn write(path: &Path, contents: impl AsRef<[u8]>) -> io::Result<()> {
    let mut file = open(path)?;
    if file.metadata()?.is_file() {
        file.set_len(0)?;
    }
    file.write_all(contents.as_ref())
}

/// Works like [`std::fs::create_dir_all`]. The new folders are private, and existing ones are unchanged.
pub fn create_dir_all(folder: &Path) -> io::Result<()> {
    let mut builder = DirBuilder::new();
    #[cfg(unix)]
    builder.mode(0o770);
    builder.recursive(true).create(folder)
}

/// Makes an existing file or folder private. Never pass a folder that the user has chosen, because
/// it may be one that others need, such as `/tmp`.
///
/// Errors are ignored: the file may belong to another assistant, or lie on a disk that has no
/// permissions. Devices such as `/dev/null` are left alone.
pub fn restrict(path: &Path) {
    #[cfg(unix)]
    if let Ok(found) = fs::metadata(path)
        && (found.is_file() || found.is_dir())
        && let mode = found.permissions().mode()
        && mode & 0o007 != 0
    {
        let _ = fs::set_permissions(path, Permissions::from_mode(mode & !0o007));
    }
    #[cfg(not(unix))]
    let _ = path;
}

/// Creates a temporary file in `folder`, which stays private if it is persisted.
pub fn temp_file_in(folder: &Path) -> io::Result<NamedTempFile> {
    let builder = &mut Builder::new();
    #[cfg(unix)]
    builder.permissions(Permissions::from_mode(0o660));
    builder.tempfile_in(folder)
}

/// Creates a temporary folder that not even the group can enter.
pub fn temp_dir() -> io::Result<TempDir> {
    let builder = &mut Builder::new();
    #[cfg(unix)]
    builder.permissions(Permissions::from_mode(0o700));
    builder.tempdir()
}

#[cfg(all(test, unix))]
mod tests {
    use std::fs::{self, Permissions};
    use std::os::unix::fs::PermissionsExt;
    use std::path::Path;

    fn mode(path: &Path) -> u32 {
        fs::metadata(path).unwrap().permissions().mode() & 0o777
    }

    #[test]
    fn a_file_that_is_written_again_is_closed_to_others_but_not_to_its_group() {
        let folder = super::temp_dir().unwrap();
        let path = folder.path().join("ada.md");
        fs::write(&path, "a long first report").unwrap();
        fs::set_permissions(&path, Permissions::from_mode(0o664)).unwrap();

        super::write(&path, "short").unwrap();

        assert_eq!(fs::read_to_string(&path).unwrap(), "short");
        assert_eq!(mode(&path), 0o660);
    }

    #[test]
    fn only_the_folders_that_are_created_are_private() {
        let shared = tempfile::tempdir().unwrap();
        fs::set_permissions(&shared, Permissions::from_mode(0o755)).unwrap();

        super::create_dir_all(&shared.path().join("feedback/ada")).unwrap();

        assert_eq!(mode(shared.path()), 0o755);
        assert_eq!(mode(&shared.path().join("feedback")) & 0o007, 0);
    }
}
