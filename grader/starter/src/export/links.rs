//! Links to what a workspace lacks, such as the lesson of an exercise that is not exported.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use pulldown_cmark::{Event, Options, Parser, Tag};

use crate::markdown::{label, plain, replaced};
use rules::source::Files;

/// Turns each link into plain text whose target the course at `root` has, and the workspace's `files` do not. An update
/// that adds the target brings the link back.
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
            let target = plain(&folder.join(dest_url.split('#').next()?));
            let is_left_out = !exported.contains(&target) && root.join(&target).exists();
            let label = label(&text[place.clone()]).filter(|_| is_left_out)?;
            Some((place, label.to_owned()))
        });
        *text = replaced(text, edits.collect());
    }
}
