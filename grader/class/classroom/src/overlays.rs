//! Chooses each exercise's overlay. The gradebook keeps a copy of the one that an exercise was
//! graded with. Only grading that exercise replaces the copy, and only if `--overlay`, `--spec` or
//! `class.toml` names another.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};

use course::{Course, CourseError, overlay_spec_text as spec_text};
use gradebook::{Gradebook, GradebookError, Overlay};
use source::Files;
use tempfile::TempDir;

use crate::run::Run;

/// Why the overlays of a run cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum OverlayError {
    /// A folder cannot be read, or holds something that belongs to no exercise.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// The gradebook cannot be used.
    #[error(transparent)]
    Gradebook(#[from] GradebookError),
    /// An exercise was graded with an overlay of which the gradebook has no copy, and the command
    /// does not name it.
    #[error(
        "`{exercise}` was graded with the overlay {}, but the gradebook has no copy of that \
         overlay yet, so the grades could change; run the command once with `--overlay` and that \
         folder",
        folder.display()
    )]
    NotRecorded {
        /// The exercise's package.
        exercise: String,
        /// The folder as it was named then.
        folder: PathBuf,
    },
    /// The gradebooks to merge contradict each other.
    #[error(
        "the gradebooks of --results-of have different overlays for `{0}`; name the right one \
         with --overlay"
    )]
    Conflict(String),
    /// A single spec would replace an overlay that also has tests.
    #[error(
        "`{exercise}` is graded with your tests in {}, which --spec would drop; save the spec \
         there as {exercise}.json, and pass that folder with --overlay",
        folder.display()
    )]
    DropsTests {
        /// The exercise's package.
        exercise: String,
        /// The overlay that has the tests.
        folder: PathBuf,
    },
    /// A copy cannot be unpacked.
    #[error("the gradebook's copy of the overlay cannot be unpacked: {0}; free some disk space")]
    Scratch(#[from] std::io::Error),
}

impl OverlayError {
    /// Whether the command or a file that it names is at fault, not the machine.
    pub fn is_usage(&self) -> bool {
        !matches!(self, Self::Gradebook(_) | Self::Scratch(_))
    }
}

/// A spec, an overlay or a version that the instructor has chosen, but that an exercise was not
/// graded with.
#[derive(Debug, Clone)]
pub struct NotApplied {
    /// The exercise's package.
    pub exercise: String,
    /// What differs, and how to apply it.
    pub advice: String,
}

/// The overlays of one run. It must outlive the courses that it returns, which may read its
/// temporary files.
#[derive(Debug)]
pub struct Overlays {
    course: Course,
    choices: BTreeMap<String, Choice>,
    copies: Vec<TempDir>,
    unapplied: Vec<NotApplied>,
}

#[derive(Debug)]
struct Choice {
    /// The overlay that applies unless this run replaces it.
    remembered: Overlay,
    /// An empty overlay that replaces the remembered one, if that was made for the exercise's other
    /// version and does not fit the new one.
    reset: Option<Overlay>,
    /// The exercise's part of the folder that was passed to `--overlay`.
    named: Option<Overlay>,
    /// The spec that `class.toml` names for the exercise.
    of_class: Option<Overlay>,
    /// Whether this run may grade the exercise.
    is_asked_for: bool,
    has_attempts: bool,
    /// The overlays that the gradebooks of `--results-of` used for the exercise.
    from_shards: Vec<Files>,
}

impl Choice {
    fn for_grading(&self) -> &Overlay {
        if !self.is_asked_for {
            return &self.remembered;
        }
        let replacement = self.named.as_ref().or(self.reset.as_ref());
        let overlay = replacement.unwrap_or(&self.remembered);
        match &self.of_class {
            // A spec must not drop the instructor's tests.
            Some(spec) if !has_tests(overlay) => spec,
            _ => overlay,
        }
    }
}

fn has_tests(overlay: &Overlay) -> bool {
    overlay.files.keys().any(|file| file.ends_with(".rs"))
}

impl Overlays {
    /// Chooses an overlay for each exercise of `course`, which must not have one yet. `named` is
    /// the folder of `--overlay` or the file of `--spec`, `exercises` are as in an
    /// [`Order`](crate::Order), and `parts` are the gradebooks whose results are merged.
    ///
    /// Fails if an exercise is unknown, an overlay or a gradebook cannot be used, or the `parts`
    /// contradict each other. It also fails if an exercise was graded with an overlay that is
    /// neither stored nor `named`.
    pub fn choose(
        course: &Course,
        exercises: &[String],
        named: Option<&Path>,
        gradebook: &Gradebook,
        parts: &[Gradebook],
    ) -> Result<Self, OverlayError> {
        let mut stored = gradebook.overlays()?;
        let mut newly_named = match named {
            Some(path) => read_named(course, exercises, path, &stored)?,
            None => BTreeMap::new(),
        };
        let asked_for = exercises.iter().map(|name| course.package_of(name));
        let asked_for: Vec<&str> = asked_for.collect::<Result<_, _>>()?;
        let unknown = gradebook.unknown_overlays()?;
        let versions = gradebook.versions()?;
        let parts: Vec<_> = parts
            .iter()
            .map(Gradebook::overlays)
            .collect::<Result<_, _>>()?;

        let mut choices = BTreeMap::new();
        for name in course.written() {
            let from_shards: Vec<&Overlay> =
                parts.iter().filter_map(|part| part.get(name)).collect();
            let used = from_shards.iter().filter(|part| part.is_used);
            let mut choice = Choice {
                remembered: stored.remove(name).unwrap_or_default(),
                reset: None,
                named: newly_named.remove(name),
                of_class: None,
                is_asked_for: asked_for.is_empty() || asked_for.contains(&name),
                has_attempts: !gradebook.submitters(name)?.is_empty(),
                from_shards: used.map(|part| part.files.clone()).collect(),
            };
            if !choice.remembered.is_used {
                choice.remembered = first_overlay(course, name, &choice, &from_shards)?;
            }
            if let Some(folder) = unknown.get(name)
                && choice.remembered.files.is_empty()
                && named.is_none_or(|named| named != folder && !choice.is_asked_for)
            {
                let exercise = name.to_owned();
                let folder = folder.clone();
                return Err(OverlayError::NotRecorded { exercise, folder });
            }
            if course.chosen_version(name).unwrap_or_default()
                != versions.get(name).copied().unwrap_or_default()
                && !fits(course, name, &choice.remembered)?
            {
                choice.reset = Some(Overlay::default());
            }
            choices.insert(name.to_owned(), choice);
        }
        Ok(Self {
            course: course.clone(),
            choices,
            copies: Vec::new(),
            unapplied: Vec::new(),
        })
    }

    /// Adds the `specs`, by exercise, that `class.toml` names. Each takes the place of the
    /// remembered one when its exercise is graded.
    pub fn add_class_specs(
        &mut self,
        specs: &BTreeMap<String, PathBuf>,
    ) -> Result<(), OverlayError> {
        for (name, choice) in &mut self.choices {
            choice.of_class = specs.get(name).map(|file| read(file, name)).transpose()?;
        }
        Ok(())
    }

    /// Returns the graded exercises whose spec or overlay has been changed since.
    pub fn changed_since_grading(&self) -> Vec<NotApplied> {
        let choices = self.choices.iter();
        choices
            .filter_map(|(name, choice)| not_applied(name, choice, &choice.remembered, false))
            .collect()
    }

    /// Returns the course to grade with, with the chosen overlays applied.
    pub fn course(&mut self) -> Result<Course, OverlayError> {
        let choices = self.choices.iter();
        let overlays = choices.map(|(name, choice)| (name, choice.for_grading()));
        apply(&self.course, overlays, &mut self.copies)
    }

    /// Stores the overlays that apply after `run`. Returns the course for computing points, and
    /// notes for the instructor.
    pub fn remember(
        &mut self,
        run: &Run,
        gradebook: &mut Gradebook,
    ) -> Result<(Course, Vec<String>), OverlayError> {
        let mut overlays = BTreeMap::new();
        let mut notes = Vec::new();
        for (name, choice) in &self.choices {
            let is_graded = run.exercises.iter().any(|exercise| exercise.name == *name);
            let was_used = choice.remembered.is_used;
            // If the run failed, the new overlay may be the cause, so keep one that has worked.
            let has_worked = run.faults.is_empty();
            let mut overlay = match &choice.named {
                _ if is_graded && (has_worked || !was_used || choice.reset.is_some()) => {
                    choice.for_grading()
                }
                Some(named) if named.files == choice.remembered.files => named,
                _ => &choice.remembered,
            }
            .clone();
            overlay.is_used = was_used || has_worked && (is_graded || choice.has_attempts);

            match not_applied(name, choice, &overlay, is_graded) {
                Some(unapplied) => self.unapplied.push(unapplied),
                None => notes.extend(note(name, choice, &overlay, is_graded)),
            }
            if is_graded
                && choice
                    .from_shards
                    .iter()
                    .any(|files| *files != overlay.files)
            {
                notes.push(format!(
                    "The gradebooks of --results-of have another overlay for `{name}`. Results \
                     that come from different tests were not used."
                ));
            }
            if overlay != Overlay::default() {
                overlays.insert(name.clone(), overlay);
            }
        }
        gradebook.keep_overlays(&overlays)?;
        // An exercise that this run has not graded keeps its version, whatever the rules say now.
        let course = self.course.clone().without_versions();
        let course = course.or_versions(&gradebook.versions()?)?;
        Ok((apply(&course, overlays.iter(), &mut self.copies)?, notes))
    }

    /// Returns the edited overlays and specs that [`remember`](Self::remember) has not applied.
    pub fn unapplied(&self) -> &[NotApplied] {
        &self.unapplied
    }
}

/// Chooses the overlay for an exercise that has not been graded with one. It prefers `--overlay`,
/// then the shards' overlay, and then the current contents of the remembered folder.
fn first_overlay(
    course: &Course,
    name: &str,
    choice: &Choice,
    from_shards: &[&Overlay],
) -> Result<Overlay, OverlayError> {
    let has_files = |overlay: &&Overlay| !overlay.files.is_empty();
    if let Some(named) = choice.named.as_ref().filter(has_files) {
        return Ok(named.clone());
    }

    let mut used = choice.from_shards.iter().filter(|files| !files.is_empty());
    if used
        .next()
        .is_some_and(|first| used.any(|other| other != first))
        && choice.named.is_none()
    {
        return Err(OverlayError::Conflict(name.to_owned()));
    }
    let from_shard = from_shards
        .iter()
        .copied()
        .filter(has_files)
        .max_by_key(|part| part.is_used);
    if let Some(part) = from_shard.filter(|part| part.is_used || choice.remembered.folder.is_none())
    {
        let mut overlay = part.clone();
        overlay.is_used = false;
        return Ok(overlay);
    }

    let earlier = match &choice.remembered.folder {
        Some(folder) if choice.is_asked_for && choice.named.is_none() && folder.is_dir() => {
            course.clone().with_overlay(folder)?;
            read(folder, name)?
        }
        _ => choice.remembered.clone(),
    };
    match &choice.named {
        Some(named) if earlier.files.is_empty() => Ok(named.clone()),
        _ => Ok(earlier),
    }
}

/// Checks the folder or spec file at `path`, and reads it for each exercise that it applies to.
fn read_named(
    course: &Course,
    exercises: &[String],
    path: &Path,
    stored: &BTreeMap<String, Overlay>,
) -> Result<BTreeMap<String, Overlay>, OverlayError> {
    let mut overlays = BTreeMap::new();
    if path.is_dir() {
        for name in course.clone().with_overlay(path)?.written() {
            overlays.insert(name.to_owned(), read(path, name)?);
        }
        return Ok(overlays);
    }

    let course = course.clone().with_spec(path, exercises)?;
    for (name, _) in course.exercise_overlays() {
        if let Some(earlier) = stored.get(name)
            && has_tests(earlier)
        {
            return Err(OverlayError::DropsTests {
                exercise: name.to_owned(),
                folder: earlier.folder.clone().unwrap_or_default(),
            });
        }
        overlays.insert(name.to_owned(), read(path, name)?);
    }
    Ok(overlays)
}

fn read(folder: &Path, exercise: &str) -> Result<Overlay, CourseError> {
    Ok(Overlay {
        files: course::overlay_files(folder, exercise)?,
        folder: Some(folder.canonicalize().unwrap_or_else(|_| folder.to_owned())),
        is_used: false,
    })
}

/// Whether the spec of `overlay` is valid for the course's version of the `exercise`.
fn fits(course: &Course, exercise: &str, overlay: &Overlay) -> Result<bool, OverlayError> {
    let mut copies = Vec::new();
    let name = exercise.to_owned();
    let course = apply(course, [(&name, overlay)].into_iter(), &mut copies)?;
    let checked = course.exercise(exercise).and_then(|it| it.check_tests());
    Ok(checked.is_ok())
}

/// Whether `folder` still has the files of `overlay`.
fn is_unchanged(folder: &Path, exercise: &str, overlay: &Overlay) -> bool {
    course::overlay_files(folder, exercise).is_ok_and(|files| files == overlay.files)
}

/// Applies the `overlays` to `course`. If an overlay's folder has changed, the stored copy is
/// unpacked into a temporary folder, which is added to `copies`.
fn apply<'a>(
    course: &Course,
    overlays: impl Iterator<Item = (&'a String, &'a Overlay)>,
    copies: &mut Vec<TempDir>,
) -> Result<Course, OverlayError> {
    let mut course = course.clone();
    for (name, overlay) in overlays.filter(|(_, overlay)| !overlay.files.is_empty()) {
        let origin = overlay.folder.clone().unwrap_or_default();
        if is_unchanged(&origin, name, overlay) {
            course = course.with_overlay_for(name, &origin, &origin);
            continue;
        }
        let copy = verdict::private::temp_dir()?;
        let is_inside = |path: &str| {
            Path::new(path)
                .components()
                .all(|part| matches!(part, Component::Normal(_)))
        };
        for (path, text) in overlay.files.iter().filter(|(path, _)| is_inside(path)) {
            let path = copy.path().join(path);
            std::fs::create_dir_all(path.parent().unwrap_or(copy.path()))?;
            std::fs::write(path, text)?;
        }
        course = course.with_overlay_for(name, copy.path(), &origin);
        copies.push(copy);
    }
    Ok(course)
}

/// Returns the word for an overlay at this path, which is also the name of its flag.
fn kind_of(path: &Path) -> &'static str {
    if path.is_file() { "spec" } else { "overlay" }
}

/// Checks whether the instructor's files differ from the `overlay` that now applies.
fn not_applied(
    name: &str,
    choice: &Choice,
    overlay: &Overlay,
    is_graded: bool,
) -> Option<NotApplied> {
    Some(NotApplied {
        advice: advice(name, choice, overlay, is_graded)?,
        exercise: name.to_owned(),
    })
}

fn advice(name: &str, choice: &Choice, overlay: &Overlay, is_graded: bool) -> Option<String> {
    if let Some(spec) = &choice.of_class {
        if spec_text(&spec.files) != spec_text(&overlay.files) {
            let has_grades = overlay.is_used || choice.has_attempts || is_graded;
            return has_grades.then(|| advice_on_class_spec(name, spec, overlay));
        }
        if !has_tests(overlay) && !choice.named.as_ref().is_some_and(has_tests) {
            return None;
        }
    }

    let path = choice.named.as_ref().unwrap_or(overlay).folder.as_deref()?;
    let differs = match &choice.named {
        Some(named) => named.files != overlay.files && (is_graded || !named.files.is_empty()),
        None => overlay.is_used && path.exists() && !is_unchanged(path, name, overlay),
    };
    let kind = kind_of(path);
    let path = path.display();
    differs.then(|| {
        format!(
            "The {kind} {path} differs from what `{name}` was graded with, and has not been \
             applied. To apply it, grade `{name}` again with `--{kind} {path}`."
        )
    })
}

fn advice_on_class_spec(name: &str, spec: &Overlay, overlay: &Overlay) -> String {
    let advice = if has_tests(overlay) {
        let folder = path_of(overlay);
        format!(
            "keep it beside your tests in {folder} as {name}.json, and grade `{name}` again with \
             `--overlay {folder}`"
        )
    } else {
        format!("grade `{name}` again")
    };
    format!(
        "The spec {}, which the rules name, differs from what `{name}` was graded with, and has \
         not been applied. To apply it, {advice}.",
        path_of(spec)
    )
}

fn path_of(overlay: &Overlay) -> std::path::Display<'_> {
    overlay.folder.as_deref().unwrap_or(Path::new("")).display()
}

/// Returns a note for the instructor about the overlay that now applies to an exercise.
fn note(name: &str, choice: &Choice, overlay: &Overlay, is_graded: bool) -> Option<String> {
    if is_graded && choice.reset.is_some() && overlay.folder.is_none() {
        return Some(format!(
            "`{name}` is graded with the course's spec, and no longer with {}, which was made for \
             its other version.",
            path_of(&choice.remembered)
        ));
    }
    let folder = overlay.folder.as_deref()?;
    if choice.named.is_some() && overlay.files.is_empty() && !choice.remembered.files.is_empty() {
        return Some(format!(
            "The overlay {} has nothing for `{name}`, which is graded without an overlay from now \
             on, and no longer with what it had from {}.",
            folder.display(),
            path_of(&choice.remembered)
        ));
    }

    let exists = folder.exists();
    let kind = kind_of(folder);
    if !is_graded {
        return None;
    }
    let folder = folder.display();
    let earlier = &choice.remembered;
    if spec_text(&earlier.files).is_some_and(|text| Some(text) != spec_text(&overlay.files)) {
        let change = if earlier.folder == overlay.folder {
            "which has been edited since the last run".to_owned()
        } else {
            format!("and no longer with {}", path_of(earlier))
        };
        Some(format!(
            "`{name}` is graded with the {kind} {folder}, {change}."
        ))
    } else if overlay.files.is_empty() {
        if exists || choice.remembered.is_used {
            return None;
        }
        Some(format!(
            "The overlay {folder} is no longer there. It had nothing for `{name}`; if you have \
             added something since, pass its new location with --overlay."
        ))
    } else if exists {
        Some(format!("`{name}` is graded with the {kind} {folder}."))
    } else {
        Some(format!(
            "`{name}` is graded with the gradebook's copy of the overlay {folder}, because the \
             original is no longer there."
        ))
    }
}
