//! Finds out which files a step has written, by their sizes and modification times.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::SystemTime;

use course::Course;
use walkdir::{DirEntry, WalkDir};

/// The files and folders that an update may write.
const WRITTEN: [&str; 4] = ["README.md", "crates", "docs", "spec"];

/// The size and modification time of each file, by its path from the course's root.
#[derive(PartialEq, Eq)]
pub(super) struct Snapshot(BTreeMap<PathBuf, (u64, SystemTime)>);

impl Snapshot {
    pub(super) fn take(course: &Course) -> Self {
        let root = course.root();
        let entries = WRITTEN.iter().flat_map(|path| {
            let walk = WalkDir::new(root.join(path)).into_iter();
            walk.filter_entry(|entry| entry.file_name() != "target")
        });
        let describe = |entry: DirEntry| {
            let file = entry.metadata().ok().filter(|it| it.is_file())?;
            let path = entry.path().strip_prefix(root).ok()?;
            Some((path.to_owned(), (file.len(), file.modified().ok()?)))
        };
        Self(entries.flatten().filter_map(describe).collect())
    }

    pub(super) fn changed_since(self, earlier: &Self) -> impl Iterator<Item = PathBuf> {
        let files = self.0.into_iter();
        let changed = files.filter(|(path, state)| earlier.0.get(path) != Some(state));
        changed.map(|(path, _)| path)
    }
}
