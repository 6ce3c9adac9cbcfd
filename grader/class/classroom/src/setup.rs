//! Resolves the settings of a term. They are all in `class.toml`, apart from the seed, which is in a
//! private file beside it. Class runs, pushes, final marks and exams all start from a [`Setup`].

mod document;
mod flags;
mod migrate;
mod seeds;

use std::path::{Path, PathBuf};

use course::{Course, CourseError};
use gradebook::{Gradebook, GradedWith, Rules, TimeKinds};

use self::document::Document;
pub use self::flags::Flags;
use self::seeds::Seeds;
use crate::error::{ClassError, SetupError};
use crate::order::check_names;

/// The rules of a class, and the course as they configure it.
#[derive(Debug)]
pub struct Setup {
    /// The course without any of the class's settings.
    plain: Course,
    document: Document,
    seeds: Seeds,
    rules: Rules,
    course: Course,
}

impl Setup {
    /// Reads the rules at `path`, and the seeds beside them. Neither file needs to exist.
    ///
    /// Fails if one of them is invalid, or names a spec or an overlay that is.
    pub fn read(course: &Course, path: &Path) -> Result<Self, ClassError> {
        let (document, rules) = Document::read(path)?;
        let mut setup = Self {
            plain: course.clone(),
            course: course.clone(),
            seeds: Seeds::read(&rules.beside(Seeds::NAME))?,
            document,
            rules,
        };
        setup.resolve()?;
        Ok(setup)
    }

    /// Brings the rules and the course up to date with the document and the seeds.
    fn resolve(&mut self) -> Result<(), ClassError> {
        self.rules = Rules::parse(&self.document.text(), self.rules.path())?;
        check_names(&self.rules, &self.plain)?;
        self.course = self.configure().map_err(SetupError::from)?;
        Ok(())
    }

    fn configure(&self) -> Result<Course, CourseError> {
        let rules = &self.rules;
        // A spec is checked against its exercise's version, so the versions come first.
        let versions = rules.versions(&self.plain);
        let course = self
            .plain
            .clone()
            .with_class_versions(rules.path(), &versions)?;
        let mut course =
            with_overlays(course, rules)?.with_class_specs(rules.path(), &rules.specs())?;
        for name in self.plain.written() {
            if let Some(seed) = self.seeds.of(name) {
                course = course.with_seed_for(name, seed);
            }
        }
        Ok(course)
    }

    /// Returns the rules.
    pub fn rules(&self) -> &Rules {
        &self.rules
    }

    /// Returns the course with the class's versions, specs, overlays and seeds.
    pub fn course(&self) -> &Course {
        &self.course
    }

    /// Returns the path of the private file with the seeds.
    pub fn seeds_path(&self) -> PathBuf {
        self.rules.beside(Seeds::NAME)
    }

    /// Returns the path of the term's own gradebook.
    pub fn gradebook_path(&self) -> PathBuf {
        self.rules.beside("gradebook.db")
    }

    /// Returns whether `path` is the term's own gradebook, and not one for a trial or a shard.
    pub fn owns(&self, path: &Path) -> bool {
        let own = self.gradebook_path();
        let folder = |file: &Path| file.with_file_name(".").canonicalize().ok();
        path.file_name() == own.file_name() && folder(path) == folder(&own)
    }

    /// Returns the settings with which an exercise would be graded now.
    pub fn graded_with(&self, exercise: &str) -> Result<GradedWith, ClassError> {
        let mut overlays = self.course.exercise_overlays();
        let files = match overlays.find(|(name, _)| *name == exercise) {
            Some((_, path)) => course::overlay_files(path, exercise).map_err(SetupError::from)?,
            None => Default::default(),
        };
        Ok(GradedWith {
            version: self.course.chosen_version(exercise).unwrap_or_default(),
            files: GradedWith::digest(&files),
            seed: self.course.seed_for(exercise).map(str::to_owned),
            selection: Some(self.rules().selection()),
        })
    }

    /// Fails if grading these `exercises` would drop a setting that the `gradebook`'s results come from
    /// by accident. In the term's own gradebook, that can happen only to the seed.
    pub fn check_nothing_is_lost(
        &self,
        gradebook: &Gradebook,
        exercises: &[&str],
    ) -> Result<(), ClassError> {
        for (exercise, used) in gradebook.graded_with()? {
            if !exercises.contains(&exercise.as_str()) {
                continue;
            }
            let wanted = self.graded_with(&exercise)?;
            if used.seed.is_some() && !self.seeds.decides(&exercise) {
                let path = self.seeds_path();
                return Err(SetupError::LostSeed { exercise, path }.into());
            }
            let what = if used.files.is_some() && wanted.files.is_none() {
                "a spec or an overlay"
            } else if used.version != wanted.version
                && self.course.chosen_version(&exercise).is_none()
            {
                "--syllabus"
            } else {
                continue;
            };
            if !self.owns(gradebook.path()) {
                let gradebook = gradebook.path().to_owned();
                return Err(SetupError::LostFlag {
                    gradebook,
                    exercise,
                    what,
                }
                .into());
            }
        }
        Ok(())
    }

    /// Fails if the rules have lost their zone, and the computer's would move the deadlines against
    /// the times in the `gradebook`.
    pub fn check_zone(&self, gradebook: &Gradebook) -> Result<(), ClassError> {
        if self.rules.names_zone() || !self.rules.kinds_of_deadline().local {
            return Ok(());
        }
        let zone = self.rules.zone();
        let name = zone.iana_name().unwrap_or("UTC");
        match gradebook.zone_of_fixed_times()? {
            Some(used) if used != name => Err(ClassError::NeedsZone(name.to_owned())),
            _ => Ok(()),
        }
    }

    /// Chooses the computer's time zone if the rules name none. `times` are those of a download.
    ///
    /// Fails if that guess would decide which submissions are late, as it does if their times name a
    /// zone and a deadline does not, or the other way round.
    pub fn choose_zone(
        &mut self,
        times: impl IntoIterator<Item = TimeKinds>,
    ) -> Result<(), ClassError> {
        if self.rules.names_zone() {
            return Ok(());
        }
        let name = self.rules.zone().iana_name().unwrap_or("UTC").to_owned();
        let deadlines = self.rules.kinds_of_deadline();
        let is_mixed = |it: TimeKinds| it.zoned && deadlines.local || it.local && deadlines.zoned;
        if times.into_iter().any(is_mixed) {
            return Err(ClassError::NeedsZone(name));
        }
        self.document.set(None, "time-zone", name);
        self.resolve()
    }

    /// Writes the settings that have changed, and returns a line for the instructor about each.
    pub fn save(&mut self) -> Result<Vec<String>, SetupError> {
        let mut lines: Vec<String> = self.seeds.save(&self.seeds_path())?.into_iter().collect();
        lines.extend(self.document.save(self.rules.path())?);
        Ok(lines)
    }
}

/// Adds the overlays that the `rules` name to the `course`.
///
/// Fails if one cannot be read, or holds something that belongs to no exercise.
pub fn with_overlays(mut course: Course, rules: &Rules) -> Result<Course, CourseError> {
    let plain = course.clone();
    let mut checked = Vec::new();
    for name in plain.written() {
        let Some(folder) = rules.overlay(name) else {
            continue;
        };
        if !checked.contains(&folder) {
            plain.clone().with_overlay(&folder)?;
            checked.push(folder.clone());
        }
        if !course::overlay_files(&folder, name)?.is_empty() {
            course = course.with_overlay_for(name, &folder, &folder);
        }
    }
    Ok(course)
}
