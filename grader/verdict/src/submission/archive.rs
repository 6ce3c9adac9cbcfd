//! Lists the contents of archives. This needs the optional feature `archives`, so that a learner's
//! first grade does not have to compile the archive libraries.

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

/// Lists an archive that was found inside a folder, unless it is too large to be a submission.
pub(super) fn list_inner(path: &Path) -> Result<Listing, SubmissionFault> {
    let metadata =
        std::fs::metadata(path).map_err(|error| SubmissionFault::unreadable(path, &error))?;
    if metadata.len() > LARGEST_INNER_ARCHIVE {
        return Err(Unusable::TooMuchBeside.into());
    }
    list(path)
}
