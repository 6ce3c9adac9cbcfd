//! Creates files and folders that the other users of the machine cannot read.
//!
//! Students' code, marks and feedback, and an instructor's seeds and tests, are all written through
//! this module. The group gets access only in a folder that has the setgid bit, which is how
//! assistants share a class, since on some machines all accounts have the same primary group. On
//! Windows, files inherit the permissions of their folder as usual.

#[cfg(unix)]
use std::fs::{self, Permissions};
use std::fs::{DirBuilder, File};
use std::io::{self, Write};
#[cfg(unix)]
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::Path;

use tempfile::{Builder, NamedTempFile, TempDir};

/// Opens a file for writing, and creates it if it is missing. Its contents are kept.
pub fn open(path: &Path) -> io::Result<File> {
    let mut options = File::options();
    #[cfg(unix)]
    options.mode(0o660 & allowed_below(path));
    let file = options
        .write(true)
        .create(true)
        .truncate(false)
        .open(path)?;
    restrict(path);
    Ok(file)
}

/// Locks the file at `path` until the result is dropped. If another command has the lock, this says
/// that it waits for that command to finish `doing` something.
pub fn lock(path: &Path, doing: &str) -> io::Result<File> {
    let file = open(path)?;
    if file.try_lock().is_err() {
        eprintln!("note: waiting for another command to finish {doing}");
        file.lock()?;
    }
    Ok(file)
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
    builder.mode(allowed_below(folder));
    builder.recursive(true).create(folder)
}

/// Makes an existing file or folder private. Never pass a folder that the user has chosen, because
/// it may be one that others need, such as `/tmp`.
///
/// Errors are ignored: the file may belong to another assistant, or lie on a disk that has no
/// permissions. Devices such as `/dev/null` are left alone.
pub fn restrict(path: &Path) {
    #[cfg(unix)]
    if let Ok(path) = path.canonicalize()
        && let Ok(found) = fs::metadata(&path)
        && (found.is_file() || found.is_dir())
    {
        let folders = path.ancestors().take(2);
        let is_shared = folders
            .filter_map(sharing_group)
            .any(|it| it == found.gid());
        let forbidden = if is_shared { 0o007 } else { 0o077 };
        if found.mode() & forbidden != 0 {
            let _ = fs::set_permissions(path, Permissions::from_mode(found.mode() & !forbidden));
        }
    }
    #[cfg(not(unix))]
    let _ = path;
}

/// Creates a temporary file in `folder`, which stays private if it is persisted.
pub fn temp_file_in(folder: &Path) -> io::Result<NamedTempFile> {
    let builder = &mut Builder::new();
    #[cfg(unix)]
    builder.permissions(Permissions::from_mode(0o660 & allowed_below(folder)));
    builder.tempfile_in(folder)
}

/// Creates a temporary folder that not even the group can enter.
pub fn temp_dir() -> io::Result<TempDir> {
    let builder = &mut Builder::new();
    #[cfg(unix)]
    builder.permissions(Permissions::from_mode(0o700));
    builder.tempdir()
}

/// Returns the group with which `folder` is shared, if it is a folder with the setgid bit.
#[cfg(unix)]
fn sharing_group(folder: &Path) -> Option<u32> {
    const SETGID: u32 = 0o2000;
    let found = fs::metadata(folder).ok()?;
    (found.is_dir() && found.mode() & SETGID != 0).then(|| found.gid())
}

/// Returns the permissions that anything new may have below the nearest existing folder on `path`.
#[cfg(unix)]
fn allowed_below(path: &Path) -> u32 {
    let path = Path::new(".").join(path);
    let folder = path.ancestors().find(|folder| folder.is_dir());
    match folder.and_then(sharing_group) {
        Some(_) => 0o770,
        None => 0o700,
    }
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
    fn a_file_that_is_written_again_stays_open_to_its_group_only_in_a_setgid_folder() {
        for (folder_mode, expected) in [(0o775, 0o600), (0o2770, 0o660)] {
            let folder = super::temp_dir().unwrap();
            fs::set_permissions(&folder, Permissions::from_mode(folder_mode)).unwrap();
            let path = folder.path().join("ada.md");
            fs::write(&path, "a long first report").unwrap();
            fs::set_permissions(&path, Permissions::from_mode(0o664)).unwrap();

            super::write(&path, "short").unwrap();

            assert_eq!(fs::read_to_string(&path).unwrap(), "short");
            assert_eq!(mode(&path), expected, "in a folder with {folder_mode:o}");
        }
    }

    #[test]
    fn only_the_folders_that_are_created_are_private() {
        let shared = tempfile::tempdir().unwrap();
        fs::set_permissions(&shared, Permissions::from_mode(0o755)).unwrap();

        super::create_dir_all(&shared.path().join("feedback/ada")).unwrap();

        assert_eq!(mode(shared.path()), 0o755);
        assert_eq!(mode(&shared.path().join("feedback")), 0o700);
    }
}
