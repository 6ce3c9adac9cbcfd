//! Listing an archive. The libraries for that come with the feature `archives`, so that a first grade need not wait for them.

mod names;
#[cfg(feature = "archives")]
mod reader;

use std::path::Path;

use super::bounds::LARGEST_INNER_ARCHIVE;
use super::fault::{SubmissionFault, Unusable};
use super::listing::Listing;
pub(super) use names::is_called_one;
#[cfg(feature = "archives")]
pub(super) use reader::list;

#[cfg(not(feature = "archives"))]
pub(super) fn list(path: &Path) -> Result<Listing, SubmissionFault> {
    Err(SubmissionFault::Unreadable {
        path: path.to_owned(),
        fault: super::fault::LACKS_ARCHIVES.to_owned(),
    })
}

/// Lists an archive that lies in a folder, unless it is too large to be a hand-in.
pub(super) fn list_inner(path: &Path) -> Result<Listing, SubmissionFault> {
    let metadata =
        std::fs::metadata(path).map_err(|error| SubmissionFault::unreadable(path, &error))?;
    if metadata.len() > LARGEST_INNER_ARCHIVE {
        return Err(Unusable::TooMuchBeside.into());
    }
    list(path)
}
