//! Protects whatever the instructor has added to the feedback of an earlier run.
//!
//! Edited feedback stays in place for as long as we would write the same text again. Otherwise it
//! is copied before it is replaced. The copy goes beside the folder or zip, so it is not uploaded.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use platforms::feedback::Feedback;
use platforms::note::Note;
use verdict::private;
use zip::ZipArchive;

use super::{MARKDOWN, MAX_FILE_MB, PAGE, stamp};

/// The feedback that is about to be replaced.
pub(super) struct Edits {
    to: PathBuf,
    place: Place,
    /// The folder or zip with the copies, once there is one.
    copy: Option<PathBuf>,
}

enum Place {
    Folder,
    Zip {
        archive: ZipArchive<File>,
        /// The entries that are neither as we wrote them, nor part of the new zip.
        at_risk: BTreeSet<String>,
    },
    /// The zip does not exist yet, or is damaged.
    Unreadable,
}

impl Edits {
    pub(super) fn in_folder(to: &Path) -> Self {
        Self {
            to: to.to_owned(),
            place: Place::Folder,
            copy: None,
        }
    }

    pub(super) fn in_zip(to: &Path) -> Self {
        let mut edits = Self::in_folder(to);
        let Some(archive) = File::open(to).ok().and_then(|it| ZipArchive::new(it).ok()) else {
            edits.place = Place::Unreadable;
            return edits;
        };
        let names = archive.file_names().flatten().map(String::from);
        let names: BTreeSet<String> = names.filter(|name| !name.ends_with('/')).collect();
        edits.place = Place::Zip {
            archive,
            at_risk: names.clone(),
        };
        for prefix in names.iter().filter_map(|name| name.strip_suffix(PAGE)) {
            let stamp = edits.read(prefix).map(|(.., stamp)| stamp);
            if stamp.is_some_and(|stamp| stamp.is_unchanged) {
                edits.mark_safe(prefix);
            }
        }
        edits
    }

    /// Saves any edits to the files at `prefix`, which `item` is about to replace. `checksum` is
    /// that of its stamp.
    pub(super) fn save(
        &mut self,
        item: &mut Feedback,
        prefix: &str,
        checksum: &str,
    ) -> io::Result<()> {
        match self.read(prefix) {
            Some((.., stamp)) if stamp.is_unchanged => {}
            Some((markdown, page, stamp)) if stamp.checksum == checksum => {
                item.files = vec![(MARKDOWN.to_owned(), markdown), (PAGE.to_owned(), page)];
                self.mark_safe(prefix);
            }
            _ if matches!(self.place, Place::Folder) => {
                for name in [MARKDOWN, PAGE] {
                    self.copy_file(&format!("{prefix}{name}"))?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Copies the old zip if it has anything that the new one lacks, and says where the copies are.
    pub(super) fn finish(mut self) -> io::Result<Option<Note>> {
        let is_at_risk = match &self.place {
            Place::Folder => false,
            Place::Zip { at_risk, .. } => !at_risk.is_empty(),
            Place::Unreadable => self.to.metadata().is_ok_and(|file| file.len() > 0),
        };
        if is_at_risk {
            let copy = self.unused_name()?;
            fs::copy(&self.to, &copy)?;
            self.copy = Some(copy);
        }
        Ok(self.copy.map(|copy| {
            Note::on_file(format!(
                "New feedback has replaced files that you may have edited, so those were saved in \
                 {}; copy your comments from there before you upload",
                copy.display()
            ))
        }))
    }

    /// Returns the Markdown file and the page at `prefix`, if both exist and have a stamp.
    fn read(&mut self, prefix: &str) -> Option<(Vec<u8>, Vec<u8>, stamp::Stamp)> {
        let mut read = |name: &str| {
            let name = format!("{prefix}{name}");
            let Place::Zip { archive, .. } = &mut self.place else {
                return formats::text::read_at_most(&self.to.join(name), MAX_FILE_MB).ok();
            };
            let mut bytes = Vec::new();
            let mut file = archive.by_name(&name).ok()?.take(MAX_FILE_MB << 20);
            file.read_to_end(&mut bytes).ok()?;
            (file.limit() > 0).then_some(bytes)
        };
        let markdown = read(MARKDOWN)?;
        let page = read(PAGE)?;
        let text = String::from_utf8_lossy;
        let stamp = stamp::read(prefix, &text(&markdown), &text(&page))?;
        Some((markdown, page, stamp))
    }

    fn mark_safe(&mut self, prefix: &str) {
        if let Place::Zip { at_risk, .. } = &mut self.place {
            for name in [MARKDOWN, PAGE] {
                at_risk.remove(&format!("{prefix}{name}"));
            }
        }
    }

    fn copy_file(&mut self, name: &str) -> io::Result<()> {
        let original = self.to.join(name);
        if !original.is_file() {
            return Ok(());
        }
        let folder = match &self.copy {
            Some(folder) => folder,
            None => self.copy.insert(self.unused_name()?),
        };
        let copy = folder.join(name);
        private::create_dir_all(copy.parent().unwrap_or(folder))?;
        fs::copy(original, copy).map(drop)
    }

    /// Returns a path such as `feedback-edited-1` or `feedback-edited-1.zip` that is still free.
    fn unused_name(&self) -> io::Result<PathBuf> {
        // A path such as `.` has no name until it is resolved.
        let to = match self.to.file_name() {
            Some(_) => self.to.clone(),
            None => self.to.canonicalize()?,
        };
        let (stem, ending) = match self.place {
            Place::Folder => (to.file_name(), ""),
            _ => (to.file_stem(), ".zip"),
        };
        let stem = stem.unwrap_or_default().display();
        let mut paths = (1..).map(|n| to.with_file_name(format!("{stem}-edited-{n}{ending}")));
        let free = paths.find(|path| path.symlink_metadata().is_err());
        Ok(free.expect("the numbers do not run out"))
    }
}
