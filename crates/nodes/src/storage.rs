//! Opens a server's data, and explains what to do if it is damaged.

use std::path::Path;
use std::sync::Arc;

use node_kit::real::FileStore;
use node_kit::{Store, StoreError};

/// Creates the data folder unless it exists.
///
/// # Errors
///
/// Returns a message for the user, with the cause and a remedy.
pub fn make_folder(folder: &Path) -> Result<(), String> {
    std::fs::create_dir_all(folder).map_err(|error| {
        format!(
            "cannot make the folder {}: {error}; choose another with --data-dir",
            folder.display()
        )
    })
}

/// Opens the store at `path`, or creates it if there is no such file.
pub(crate) fn open(path: &Path) -> Result<Arc<dyn Store>, StoreError> {
    // redb panics on some kinds of damage. The store turns those panics into errors, so they
    // should not be printed as well.
    let hook = std::panic::take_hook();
    std::panic::set_hook(Box::new(|_| {}));
    let store = FileStore::open(path);
    std::panic::set_hook(hook);
    Ok(Arc::new(store?))
}

/// Like [`open`], but treats an empty file as damaged. A store gets its name only once it has been
/// initialised, so such a file was truncated, and the node would rejoin without its data.
pub(crate) fn open_unless_truncated(path: &Path) -> Result<Arc<dyn Store>, StoreError> {
    if path.metadata().is_ok_and(|file| file.len() == 0) {
        return Err(StoreError::Damaged("the file is empty".to_owned()));
    }
    open(path)
}

/// Describes an error of the store at `path`. The `advice` on recovery is added only for damage,
/// since a full or locked disk is no reason to give up the data.
pub(crate) fn explain(path: &Path, error: &StoreError, advice: &str) -> String {
    match error {
        StoreError::Damaged(_) => format!("{}: {error}\n{advice}", path.display()),
        StoreError::Disk(_) => format!("{}: {error}", path.display()),
    }
}
