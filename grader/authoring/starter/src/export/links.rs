//! Removes links to pages that a workspace lacks, such as the lessons of omitted exercises.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use pulldown_cmark::{Event, Options, Parser, Tag};
use source::Files;

use crate::markdown::{label, replaced};

/// Replaces a link with its text if the target exists in the course at `root`, but not in `files`.
/// The link comes back when an update adds its target.
pub(super) fn unlink_left_out(files: &mut Files, root: &Path) {
    let paths = files.keys().flat_map(|path| Path::new(path).ancestors());
    let exported: BTreeSet<PathBuf> = paths.map(Path::to_owned).collect();
    for (path, text) in files.iter_mut().filter(|(path, _)| path.ends_with(".md")) {
        let folder = Path::new(path).parent().unwrap_or(Path::new(""));
        let events = Parser::new_ext(text, Options::ENABLE_TABLES).into_offset_iter();
        let edits = events.filter_map(|(event, place)| {
            let Event::Start(Tag::Link { dest_url, .. }) = event else {
                return None;
            };
            let target = path_clean::clean(folder.join(dest_url.split('#').next()?));
            let is_left_out = !exported.contains(&target) && root.join(&target).exists();
            if !is_left_out {
                return None;
            }
            let label = label(&text[place.clone()])?;
            Some((place, label.to_owned()))
        });
        *text = replaced(text, edits.collect());
    }
}
