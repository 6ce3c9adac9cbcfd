//! Writes out the settings that an older gradebook held.

use std::collections::BTreeMap;
use std::path::{Component, Path};

use formats::version::Version;
use gradebook::migrate::{Overlay, Remembered};
use gradebook::rules::end_of_minute;
use gradebook::{Directory, Gradebook};
use source::Files;
use toml_edit::Array;

use super::{Setup, document};
use crate::error::{ClassError, SetupError};

/// The folder beside the rules for the copies of specs and overlays whose originals have changed.
const COPIES: &str = "saved-overlays";

impl Setup {
    /// Adds the settings that an older `gradebook` remembers, without saving them. The rules' own lines
    /// take precedence.
    pub fn recall(&mut self, gradebook: &Gradebook) -> Result<(), ClassError> {
        let Some(remembered) = gradebook.remembered() else {
            return Ok(());
        };
        let versions = self.rules.versions(&self.plain);
        for (name, version) in &remembered.versions {
            if !versions.contains_key(name) && self.plain.version_of(name).is_some() {
                self.document
                    .set(Some(name), "syllabus", *version == Version::Syllabus);
            }
        }
        if let Some(zone) = remembered
            .zone
            .as_ref()
            .filter(|_| !self.rules.names_zone())
        {
            self.document.set(None, "time-zone", zone);
        }
        self.resolve()
    }

    /// Writes out the settings that are `remembered`, and returns the lines that tell the instructor.
    ///
    /// Fails if there is something to write, but the command `may_write` no settings.
    pub(crate) fn write_remembered(
        &mut self,
        gradebook: &Gradebook,
        remembered: &Remembered,
        may_write: bool,
    ) -> Result<Vec<String>, ClassError> {
        let mut lines = Vec::new();
        self.recall_seeds(gradebook, remembered)?;
        self.recall_leavers(gradebook, remembered)?;
        self.keep_penalties(remembered);
        let mut copies = Files::new();
        for (name, overlay) in &remembered.overlays {
            if self.plain.package_of(name).is_ok() {
                self.recall_overlay(name, overlay, gradebook.path(), &mut copies);
            }
        }
        if !may_write && (self.document.is_changed() || self.seeds.is_changed || !copies.is_empty())
        {
            return Err(ClassError::from(SetupError::NotConverted {
                gradebook: gradebook.path().to_owned(),
                rules: self.rules.path().to_owned(),
            }));
        }
        for (path, text) in &copies {
            let path = self.rules.beside(COPIES).join(path);
            document::replace(&path, text)?;
            lines.push(format!(
                "Wrote {}, from the gradebook's copy",
                path.display()
            ));
        }
        lines.extend(self.save()?);
        self.resolve()?;
        Ok(lines)
    }

    /// Keeps the late penalties in exercises for which the platform has called no student late.
    fn keep_penalties(&mut self, remembered: &Remembered) {
        for (name, last) in &remembered.last_on_time {
            let due = self
                .rules
                .due(name)
                .map(|due| end_of_minute(&due).timestamp());
            if due.is_some_and(|due| *last > due) && self.rules.is_due_on_platform(name) {
                self.document.set(Some(name), "due-on-platform", false);
            }
        }
    }

    fn recall_seeds(
        &mut self,
        gradebook: &Gradebook,
        remembered: &Remembered,
    ) -> Result<(), ClassError> {
        // The seed that was stored last also applied to the exercises that had not been graded.
        if let Some((name, last)) = remembered.seeds.last()
            && !self.seeds.decides(name)
        {
            let graded = gradebook.exercises()?.into_iter().map(|name| (name, None));
            let stored = remembered
                .seeds
                .iter()
                .cloned()
                .map(|(name, seed)| (name, Some(seed)));
            let own: BTreeMap<_, _> = graded.chain(stored).collect();
            self.seeds.set(last, own);
        }
        Ok(())
    }

    fn recall_leavers(
        &mut self,
        gradebook: &Gradebook,
        remembered: &Remembered,
    ) -> Result<(), ClassError> {
        let students = gradebook.students()?;
        let directory = Directory::new(&students);
        let names = |id: &str, key| directory.find(id).is_ok_and(|it| it.key == key);
        let written = self.document.get(None, "left").and_then(|it| it.as_array());
        let mut left: Array = written.cloned().unwrap_or_default();
        for student in students
            .iter()
            .filter(|it| remembered.left.contains(&it.key))
        {
            let mut ids: Vec<_> = student.person.ids.iter().collect();
            ids.sort_by_key(|id| id.kind);
            let id = ids.into_iter().find(|id| names(&id.text, student.key));
            if let Some(id) =
                id.filter(|_| !self.rules.left().iter().any(|id| names(id, student.key)))
            {
                left.push(&id.text);
            }
        }
        if !left.is_empty() {
            self.document.set(None, "left", left);
        }
        Ok(())
    }

    /// Names an exercise's overlay in the rules. If its original has changed or is gone, the gradebook's
    /// copy is added to the `copies` to write.
    fn recall_overlay(
        &mut self,
        name: &str,
        overlay: &Overlay,
        gradebook: &Path,
        copies: &mut Files,
    ) {
        let Some(origin) = overlay
            .origin
            .as_ref()
            .map(|it| gradebook.with_file_name("").join(it))
        else {
            return;
        };
        let original = course::overlay_files(&origin, name).unwrap_or_default();
        let files = overlay.files.as_ref().unwrap_or(&original);
        // A later exercise took whatever the folder had for it by then.
        if !overlay.is_used && origin.is_dir() && self.document.get(None, "overlay").is_none() {
            let path = self.path_in_rules(&origin);
            self.document.set(None, "overlay", path);
        }
        if files.is_empty() && overlay.files.is_some() {
            return;
        }
        if *files != original {
            let is_inside = |path: &str| {
                Path::new(path)
                    .components()
                    .all(|it| matches!(it, Component::Normal(_)))
            };
            copies.extend(
                files
                    .clone()
                    .into_iter()
                    .filter(|(path, _)| is_inside(path)),
            );
        }

        let has_tests = files.keys().any(|path| path.ends_with(".rs"));
        let (key, path) = match files.keys().next() {
            _ if origin.is_file() => ("spec", self.path_in_rules(&origin)),
            Some(spec) if original.is_empty() && !has_tests => ("spec", format!("{COPIES}/{spec}")),
            Some(_) if original.is_empty() => ("overlay", COPIES.to_owned()),
            _ => ("overlay", self.path_in_rules(&origin)),
        };
        // A spec in the rules replaced the remembered one, but not the remembered tests.
        let has_spec = self.document.get(Some(name), "spec").is_some();
        if self.document.get(Some(name), key).is_none() && (has_tests || !has_spec) {
            self.document.set(Some(name), key, path);
        }
    }
}
