//! Turns the flags that choose a version, a spec, an overlay or a seed into settings.

use std::path::{MAIN_SEPARATOR, Path};

use course::CourseError;

use super::{Setup, SetupError};
use crate::error::ClassError;

/// The flags of `grade` that stand for a line in the settings.
#[derive(Debug, Clone, Copy, Default)]
pub struct Flags<'a> {
    /// The exercises that the command names. If there are none, it is about all.
    pub exercises: &'a [String],
    /// Whether they are taken in the syllabus version.
    pub syllabus: bool,
    /// The instructor's spec, or a folder with their tests and specs.
    pub overlay_or_spec: Option<&'a Path>,
    /// The private seed.
    pub seed: Option<&'a str>,
}

impl Setup {
    /// Applies the `flags`, without [saving](Self::save) them. A new seed or overlay also applies to
    /// later exercises, but those that are `graded` already keep theirs unless the command names them.
    ///
    /// Fails if a flag is invalid, or contradicts the rules.
    pub fn apply(&mut self, flags: &Flags<'_>, graded: &[String]) -> Result<(), ClassError> {
        let named = flags
            .exercises
            .iter()
            .map(|name| self.plain.package_of(name).map(str::to_owned));
        let named: Vec<String> = named.collect::<Result<_, _>>()?;
        let earlier = || {
            graded
                .iter()
                .filter(|it| !named.is_empty() && !named.contains(it))
        };

        if flags.syllabus {
            self.apply_syllabus(&named).map_err(SetupError::from)?;
            self.resolve()?;
        }
        match flags.overlay_or_spec {
            Some(folder) if folder.is_dir() => self
                .apply_overlay(folder, &named, earlier())
                .map_err(SetupError::from)?,
            Some(file) => {
                let versions = self.rules.versions(&self.plain);
                let course = self.plain.clone().or_versions(&versions);
                let course = course.and_then(|course| course.with_spec(file, &named));
                let path = self.path_in_rules(file);
                for (name, _) in course.map_err(SetupError::from)?.exercise_overlays() {
                    self.document.set(Some(name), "spec", &path);
                }
            }
            None => {}
        }
        if let Some(seed) = flags.seed {
            let kept = earlier().map(|it| (it.clone(), self.seeds.of(it).map(str::to_owned)));
            let kept: Vec<_> = kept.collect();
            self.seeds.set(seed, kept);
        }
        self.resolve()
    }

    fn apply_syllabus(&mut self, named: &[String]) -> Result<(), CourseError> {
        let versions = self.rules.versions(&self.plain);
        let chosen = self.plain.clone().with_syllabus(named)?;
        chosen.with_class_versions(self.rules.path(), &versions)?;
        if named.is_empty() {
            self.document.set(None, "syllabus", true);
        }
        for name in named.iter().filter(|name| !versions.contains_key(*name)) {
            self.document.set(Some(name), "syllabus", true);
        }
        Ok(())
    }

    fn apply_overlay<'a>(
        &mut self,
        folder: &Path,
        named: &[String],
        earlier: impl Iterator<Item = &'a String>,
    ) -> Result<(), CourseError> {
        self.plain.clone().with_overlay(folder)?;
        let path = self.path_in_rules(folder);
        for name in earlier {
            if let Some(former) = self.rules.overlay(name)
                && course::overlay_files(&former, name)? != course::overlay_files(folder, name)?
            {
                let former = self.path_in_rules(&former);
                self.document.set(Some(name), "overlay", former);
            }
        }
        for name in self.plain.written() {
            let is_meant = named.is_empty() || named.iter().any(|it| it == name);
            if is_meant && self.document.get(Some(name), "overlay").is_some() {
                self.document.set(Some(name), "overlay", &path);
            }
        }
        self.document.set(None, "overlay", path);
        Ok(())
    }

    /// Writes a path as the rules need it. One inside the term's folder is relative, so that the folder
    /// can be moved.
    pub(super) fn path_in_rules(&self, path: &Path) -> String {
        let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        let folder = self.rules.beside(".").canonicalize();
        let inner = folder
            .ok()
            .and_then(|folder| path.strip_prefix(folder).ok());
        inner
            .unwrap_or(&path)
            .to_string_lossy()
            .replace(MAIN_SEPARATOR, "/")
    }
}
