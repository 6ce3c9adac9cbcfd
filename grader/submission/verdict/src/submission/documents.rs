//! Reads the documents that a student has written for the markers.

use std::collections::BTreeMap;

use formats::exported::{LARGEST_DOCUMENT, is_document};

use super::archive::has_archive_extension;
use super::bounds::MAX_DOCUMENT_BYTES;
use super::error::SubmissionError;
use super::listing::{Entry, Listing};

/// The contents of documents, by their path in the exercise's folder.
pub type Documents = BTreeMap<String, Vec<u8>>;

/// Reads the documents in `folder`, and those that were uploaded beside an archive that contains it. A
/// document that cannot be unpacked must not cost the code its points, so a note takes its place.
pub(super) fn read(listing: &Listing, folder: &str) -> Result<Documents, SubmissionError> {
    let beside = around_archive(folder);
    let mut documents = Documents::new();
    let mut remaining = MAX_DOCUMENT_BYTES;
    for (path, entry) in &listing.entries {
        let sibling = beside.and_then(|it| path.strip_prefix(it));
        let name = match (path.strip_prefix(folder), sibling) {
            (Some(name), _) if is_document(name) => name.to_owned(),
            // The course's README is inside the archive, so one beside it is the student's.
            (None, Some(name)) if !name.contains('/') => format!("uploaded separately/{name}"),
            _ => continue,
        };
        let Entry::Document(content) = entry else {
            continue;
        };
        match content.at_most(LARGEST_DOCUMENT.min(remaining), &name) {
            Ok(bytes) if bytes.is_empty() => {}
            Ok(bytes) => {
                remaining = remaining.saturating_sub(bytes.len() as u64);
                documents.insert(name, bytes.into_owned());
            }
            Err(SubmissionError::Unusable(_)) => {
                let note =
                    format!("{name} is too large, or damaged. Look for it in the submission.\n");
                documents.insert(format!("{name}.missing.txt"), note.into_bytes());
            }
            Err(error) => return Err(error),
        }
    }
    Ok(documents)
}

/// Returns the folder that holds the outermost archive on the way to `folder`, if there is one.
fn around_archive(folder: &str) -> Option<&str> {
    let mut ends = folder.match_indices('/').map(|(at, _)| &folder[..at]);
    let archive = ends.find(|path| has_archive_extension(path))?;
    Some(&archive[..archive.rfind('/').map_or(0, |at| at + 1)])
}
