//! Lists the contents of a submitted folder.

use std::path::Path;

use super::archive;
use super::bounds::{Excess, MAX_ARCHIVES, MAX_ENTRIES, MAX_FOLDER_DEPTH};
use super::error::{SubmissionError, Unusable};
use super::listing::{Content, Entry, Listing, Wanted, is_generated_folder, is_text};

/// Lists a folder, including the contents of any archives in it. Build output and version control
/// folders are skipped. Symbolic links and unreadable folders are recorded, but not entered.
pub(super) fn list(folder: &Path, wanted: Wanted) -> Result<Listing, SubmissionError> {
    let mut listing = Listing::named(folder);
    let relative = |path: &Path| {
        let relative = path.trim_prefix(folder);
        relative.to_string_lossy().replace('\\', "/")
    };
    let walk = walkdir::WalkDir::new(folder)
        .max_depth(MAX_FOLDER_DEPTH)
        .sort_by_file_name()
        .into_iter()
        .filter_entry(|entry| {
            let is_generated =
                entry.file_type().is_dir() && is_generated_folder(&relative(entry.path()));
            entry.depth() == 0 || !is_generated
        });
    let mut archives = Vec::new();
    for (seen, entry) in walk.enumerate() {
        if seen > MAX_ENTRIES {
            return Err(Unusable::TooMuchBeside(Excess::Entries).into());
        }
        let entry = match entry {
            Ok(entry) => entry,
            Err(error) => {
                let path = error.path().unwrap_or(folder).to_owned();
                let error = SubmissionError::Unreadable {
                    fault: error
                        .io_error()
                        .map_or_else(|| error.to_string(), ToString::to_string),
                    path: path.clone(),
                };
                if path == folder {
                    return Err(error);
                }
                listing.unreadable_paths.push((relative(&path), error));
                continue;
            }
        };
        if entry.depth() == MAX_FOLDER_DEPTH && entry.file_type().is_dir() {
            let error = Unusable::TooMuchBeside(Excess::FolderDepth).into();
            listing
                .unreadable_paths
                .push((relative(entry.path()), error));
        }
        // The folder itself may be a symbolic link, but links inside it are not followed.
        if entry.depth() == 0 || entry.file_type().is_dir() {
            continue;
        }
        let path = relative(entry.path());
        let found = if entry.file_type().is_symlink() {
            Entry::Link
        } else if entry.file_type().is_file() && is_text(&path) {
            Entry::Text(Content::Disk(entry.path().to_owned()))
        } else if entry.file_type().is_file() && wanted.has_document(&path) {
            Entry::Document(Content::Disk(entry.path().to_owned()))
        } else {
            if entry.file_type().is_file() && archive::has_archive_extension(&path) {
                archives.push((path.clone(), entry.path().to_owned()));
            }
            Entry::Other
        };
        listing.entries.insert(path, found);
    }
    for (opened, (place, path)) in archives.into_iter().enumerate() {
        let inner = if opened < MAX_ARCHIVES {
            archive::list(&path, wanted)
        } else {
            Err(Unusable::TooMuchBeside(Excess::Archives).into())
        };
        match inner {
            Ok(found) => listing.mount(&place, found),
            Err(error) => listing.unreadable_paths.push((place, error)),
        }
    }
    note_linked_folders(folder, &mut listing);
    Ok(listing)
}

/// Adds an entry for `lib.rs` if `src` is a symbolic link, so that the submission is refused with a
/// clear message instead of appearing empty.
fn note_linked_folders(folder: &Path, listing: &mut Listing) {
    let linked: Vec<String> = listing
        .entries
        .iter()
        .filter(|(path, entry)| {
            matches!(entry, Entry::Link) && (path.ends_with("/src") || path.as_str() == "src")
        })
        .map(|(path, _)| format!("{path}/lib.rs"))
        .collect();
    for path in linked {
        if folder.join(&path).exists() {
            listing.entries.insert(path, Entry::Link);
        }
    }
}
