//! Imports the results that releases before the journal stored, in the [`snapshot`] and the [`log`].
//!
//! Both files stay as they are. If we deleted them, `git commit -a` would commit that without the
//! journal's new file, and the student's other computer would lose the results.

mod log;
mod snapshot;

use std::path::Path;

use super::record::Entry;
use crate::exit::Failure;

/// Returns the results in the old files. Each gets the same id every time and on every computer, so
/// the journal imports it only once.
pub fn entries(root: &Path) -> Result<Vec<Entry>, Failure> {
    let mut entries = snapshot::read(root)?;
    entries.extend(log::read(root, &entries)?);
    Ok(entries)
}

/// Whether `path`, which is in the journal's folder, is an old file.
pub fn is_old_file(path: &Path) -> bool {
    path.ends_with(log::FILE)
}
