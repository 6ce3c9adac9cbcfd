//! Lists the contents of archives.

mod names;
mod reader;

use std::path::Path;

use super::bounds::MAX_INNER_ARCHIVE_BYTES;
use super::error::{SubmissionError, Unusable};
use super::listing::Listing;
pub(super) use names::has_archive_extension;
pub(super) use reader::list;

/// Lists an archive that was found inside a folder, unless it is too large to be a submission.
pub(super) fn list_inner(path: &Path) -> Result<Listing, SubmissionError> {
    let metadata =
        std::fs::metadata(path).map_err(|error| SubmissionError::unreadable(path, &error))?;
    if metadata.len() > MAX_INNER_ARCHIVE_BYTES {
        return Err(Unusable::TooMuchBeside.into());
    }
    list(path)
}
