//! Removes outdated feedback that earlier runs left in a folder.
//!
//! Feedback is removed only if it is unedited, and the same student now gets feedback on the same
//! exercise under another name. Anything else may belong to another download or shard.

use std::collections::{BTreeMap, HashMap};
use std::fs;
use std::path::{Path, PathBuf};

use platforms::feedback::Layout;
use platforms::note::Note;

use super::stamp::{self, Audience, digest};
use super::{MARKDOWN, MAX_FILE_MB, PAGE};

pub(super) struct Earlier {
    folder: PathBuf,
    /// The feedback that this run has not yet replaced or removed, by path prefix.
    found: BTreeMap<String, Found>,
    prefixes_by_token: HashMap<String, Vec<String>>,
    removed: usize,
    kept: Vec<String>,
}

struct Found {
    /// A digest of both files.
    content: String,
    is_unchanged: bool,
    /// Without a stamp, it is unknown whose feedback this is.
    has_stamp: bool,
}

impl Earlier {
    /// Reads the feedback in `folder`, which need not exist.
    pub(super) fn find(folder: &Path, layout: Layout) -> Self {
        let mut earlier = Self {
            folder: folder.to_owned(),
            found: BTreeMap::new(),
            prefixes_by_token: HashMap::new(),
            removed: 0,
            kept: Vec::new(),
        };
        for prefix in prefixes(folder, layout) {
            let Some((markdown, page)) = earlier.read(&prefix) else {
                continue;
            };
            let stamp = stamp::read(&prefix, &markdown, &page);
            let has_stamp = stamp.is_some();
            let is_unchanged = stamp.as_ref().is_some_and(|stamp| stamp.is_unchanged);
            for token in stamp.into_iter().flat_map(|stamp| stamp.tokens) {
                let prefixes = earlier.prefixes_by_token.entry(token).or_default();
                prefixes.push(prefix.clone());
            }
            let found = Found {
                content: digest(&[&markdown, &page]),
                is_unchanged,
                has_stamp,
            };
            earlier.found.insert(prefix, found);
        }
        earlier
    }

    /// Removes the old feedback for `audience`, before the new one is written at the `prefixes`.
    pub(super) fn remove_replaced(&mut self, prefixes: &[String], audience: &Audience) {
        if prefixes.is_empty() {
            return;
        }
        for prefix in prefixes {
            self.found.remove(prefix);
        }
        for token in &audience.tokens {
            for old in self.prefixes_by_token.remove(token).unwrap_or_default() {
                if let Some(found) = self.found.remove(&old) {
                    self.remove(old, &found);
                }
            }
        }
    }

    fn remove(&mut self, prefix: String, found: &Found) {
        let content = self.read(&prefix);
        if content.is_none_or(|(markdown, page)| digest(&[&markdown, &page]) != found.content) {
            // Where file names ignore case, this run may have written here under another spelling.
            return;
        }
        let remove = |name| fs::remove_file(self.path(&prefix, name)).is_ok();
        let is_gone = found.is_unchanged
            && remove(MARKDOWN)
            && remove(PAGE)
            && (!prefix.ends_with('/') || fs::remove_dir(self.folder.join(&prefix)).is_ok());
        if is_gone {
            self.removed += 1;
        } else {
            self.kept.push(prefix);
        }
    }

    pub(super) fn notes(self) -> Vec<Note> {
        let mut notes = Vec::new();
        if self.removed > 0 {
            notes.push(Note::on_file(format!(
                "Removed earlier feedback that this run wrote again under another name ({})",
                self.removed
            )));
        }
        let unknown = self.found.into_iter().filter(|(_, found)| !found.has_stamp);
        let text = "These students now have two feedback folders or files, because their earlier \
                    feedback was edited or has other files beside it; remove the earlier one \
                    before you upload";
        Note::add(&mut notes, text, self.kept);
        let text = "This run has not replaced the following feedback, and cannot tell whose it is; \
                    remove it if the same students have newer feedback under another name";
        let unknown = unknown.map(|(prefix, _)| prefix);
        Note::add(&mut notes, text, unknown.collect());
        notes
    }

    fn path(&self, prefix: &str, name: &str) -> PathBuf {
        self.folder.join(format!("{prefix}{name}"))
    }

    /// Reads the Markdown file and the HTML page at `prefix`.
    fn read(&self, prefix: &str) -> Option<(String, String)> {
        let read = |name| {
            let bytes = formats::text::read_at_most(&self.path(prefix, name), MAX_FILE_MB);
            String::from_utf8(bytes.ok()?).ok()
        };
        read(MARKDOWN).zip(read(PAGE))
    }
}

/// Returns the path prefixes in `folder` that may hold feedback. It skips links and deeper folders,
/// which the grader never creates, and whatever it cannot read, which is then left in place.
fn prefixes(folder: &Path, layout: Layout) -> Vec<String> {
    let parent = match layout {
        Layout::Ilias => "multi_feedback/",
        _ => "",
    };
    let entries = fs::read_dir(folder.join(parent)).into_iter().flatten();
    let prefixes = entries.flatten().filter_map(|entry| {
        let name = entry.file_name().into_string().ok()?;
        let kind = entry.file_type().ok()?;
        match layout {
            Layout::Canvas if kind.is_file() => name.strip_suffix(PAGE).map(str::to_owned),
            Layout::Canvas => None,
            _ => kind.is_dir().then(|| format!("{parent}{name}/")),
        }
    });
    prefixes.collect()
}
