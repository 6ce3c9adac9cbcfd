//! Items that only programs written for earlier releases use.

use std::path::Path;
use std::sync::Arc;

use node_kit::Store;

use crate::storage;

/// Opens the store `name` in `folder`, creating both if necessary.
///
/// # Errors
///
/// Returns a message for the user.
pub fn open_store(folder: &Path, name: &str) -> Result<Arc<dyn Store>, String> {
    storage::make_folder(folder)?;
    let path = folder.join(name);
    let advice = "Replacing the file with an empty or older one can lose acknowledged writes.";
    storage::open(&path).map_err(|error| storage::explain(&path, &error, advice))
}
