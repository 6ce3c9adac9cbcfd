//! Chooses each exercise's overlay. The gradebook keeps a copy of the one that an exercise was graded with, and only
//! grading that exercise with `--overlay` replaces the copy.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};

use gradebook::{Gradebook, GradebookError, Overlay};
use grader::course::{Course, CourseError};
use grader::source::Files;
use grader::tools::command;
use tempfile::TempDir;

use crate::run::Run;

/// Why the overlays of a run cannot be used.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum OverlayError {
    /// A folder cannot be read, or holds something that belongs to no exercise.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// The gradebook cannot be used.
    #[error(transparent)]
    Gradebook(#[from] GradebookError),
    /// Grades of an earlier release depend on an overlay that is not named.
    #[error(
        "`{exercise}` was graded with the overlay {}, but the gradebook has no copy of that overlay yet, so the \
         grades could change; run the command once with `--overlay` and that folder",
        folder.display()
    )]
    NotRecorded {
        /// The exercise.
        exercise: String,
        /// The folder as it was named then.
        folder: PathBuf,
    },
    /// The gradebooks to merge contradict each other.
    #[error(
        "the gradebooks of --results-of have different overlays for `{0}`; name the right one with --overlay"
    )]
    Conflict(String),
    /// A copy cannot be unpacked.
    #[error("the gradebook's copy of the overlay cannot be unpacked: {0}; free some disk space")]
    Scratch(#[from] std::io::Error),
}

impl OverlayError {
    /// Whether the command or a file that it names is at fault, not the machine.
    #[must_use]
    pub fn is_usage(&self) -> bool {
        !matches!(self, Self::Gradebook(_) | Self::Scratch(_))
    }
}

/// The overlays of one run. The courses that it gives out may read files that are removed with it.
#[derive(Debug)]
pub struct Overlays {
    course: Course,
    choices: BTreeMap<String, Choice>,
    copies: Vec<TempDir>,
}

#[derive(Debug)]
struct Choice {
    /// What holds unless the exercise is graded now.
    remembered: Overlay,
    /// What `--overlay` has for it.
    named: Option<Overlay>,
    /// Whether the run may grade it.
    is_asked_for: bool,
    has_attempts: bool,
    /// What the gradebooks of `--results-of` have graded it with.
    of_parts: Vec<Files>,
}

impl Choice {
    fn for_grading(&self) -> &Overlay {
        let named = self.named.as_ref().filter(|_| self.is_asked_for);
        named.unwrap_or(&self.remembered)
    }
}

impl Overlays {
    /// `course` has no overlay; `named` is the folder of `--overlay`, `exercises` are as in an [`Order`](crate::Order), and
    /// `parts` are the gradebooks whose results are merged.
    ///
    /// # Errors
    ///
    /// [`OverlayError`], which says what to do.
    pub fn choose(
        course: &Course,
        exercises: &[String],
        named: Option<&Path>,
        gradebook: &Gradebook,
        parts: &[Gradebook],
    ) -> Result<Self, OverlayError> {
        if let Some(folder) = named {
            course.clone().with_overlay(folder)?;
        }
        let asked_for = exercises.iter().map(|name| course.package_of(name));
        let asked_for: Vec<&str> = asked_for.collect::<Result<_, _>>()?;
        let mut stored = gradebook.overlays()?;
        let unrecorded = gradebook.unrecorded_overlays()?;
        let parts: Vec<_> = parts
            .iter()
            .map(Gradebook::overlays)
            .collect::<Result<_, _>>()?;
        let mut choices = BTreeMap::new();
        for name in course.written() {
            let of_parts: Vec<&Overlay> = parts.iter().filter_map(|part| part.get(name)).collect();
            let used = of_parts.iter().filter(|part| part.is_used);
            let mut choice = Choice {
                remembered: stored.remove(name).unwrap_or_default(),
                named: named.map(|folder| read(folder, name)).transpose()?,
                is_asked_for: asked_for.is_empty() || asked_for.contains(&name),
                has_attempts: unrecorded.contains_key(name),
                of_parts: used.map(|part| part.files.clone()).collect(),
            };
            if !choice.remembered.is_used {
                choice.remembered = first_overlay(course, name, &choice, &of_parts)?;
            }
            if let Some(Some(folder)) = unrecorded.get(name)
                && choice.remembered.files.is_empty()
                && named.is_none_or(|named| named != folder && !choice.is_asked_for)
            {
                let (exercise, folder) = (name.to_owned(), folder.clone());
                return Err(OverlayError::NotRecorded { exercise, folder });
            }
            choices.insert(name.to_owned(), choice);
        }
        Ok(Self {
            course: course.clone(),
            choices,
            copies: Vec::new(),
        })
    }

    /// The course to grade with.
    ///
    /// # Errors
    ///
    /// A copy cannot be unpacked.
    pub fn course(&mut self) -> Result<Course, OverlayError> {
        let choices = self.choices.iter();
        let overlays = choices.map(|(name, choice)| (name, choice.for_grading()));
        apply(&self.course, overlays, &mut self.copies)
    }

    /// Stores the overlays that hold after `run`. Gives the course to count all points with, and a line for each thing that
    /// the instructor has to know.
    ///
    /// # Errors
    ///
    /// The gradebook cannot be written, or a copy cannot be unpacked.
    pub fn remember(
        &mut self,
        run: &Run,
        gradebook: &mut Gradebook,
    ) -> Result<(Course, Vec<String>), OverlayError> {
        let (mut overlays, mut notes) = (BTreeMap::new(), Vec::new());
        for (name, choice) in &self.choices {
            let is_graded = run.exercises.iter().any(|exercise| exercise.name == *name);
            let was_used = choice.remembered.is_used;
            // An overlay that may be the cause of a fault replaces none that has worked.
            let has_worked = run.faults.is_empty();
            let mut overlay = match &choice.named {
                Some(named) if named.files == choice.remembered.files => named,
                _ if is_graded && (has_worked || !was_used) => choice.for_grading(),
                _ => &choice.remembered,
            }
            .clone();
            overlay.is_used = was_used || has_worked && (is_graded || choice.has_attempts);
            notes.extend(note(name, choice, &overlay, is_graded));
            if is_graded && choice.of_parts.iter().any(|files| *files != overlay.files) {
                notes.push(format!(
                    "The gradebooks of --results-of have another overlay for `{name}`. Results that come from \
                     different tests were not used."
                ));
            }
            if overlay != Overlay::default() {
                overlays.insert(name.clone(), overlay);
            }
        }
        gradebook.keep_overlays(&overlays)?;
        Ok((
            apply(&self.course, overlays.iter(), &mut self.copies)?,
            notes,
        ))
    }
}

/// The overlay of an exercise whose grades depend on none yet: the first that has files of the named one, that of the
/// parts, and the folder of an earlier run as it is now.
fn first_overlay(
    course: &Course,
    name: &str,
    choice: &Choice,
    of_parts: &[&Overlay],
) -> Result<Overlay, OverlayError> {
    let has_files = |overlay: &&Overlay| !overlay.files.is_empty();
    if let Some(named) = choice.named.as_ref().filter(has_files) {
        return Ok(named.clone());
    }
    let mut used = choice.of_parts.iter().filter(|files| !files.is_empty());
    if used
        .next()
        .is_some_and(|first| used.any(|other| other != first))
        && choice.named.is_none()
    {
        return Err(OverlayError::Conflict(name.to_owned()));
    }
    let of_part = of_parts
        .iter()
        .copied()
        .filter(has_files)
        .max_by_key(|part| part.is_used);
    if let Some(part) = of_part.filter(|part| part.is_used || choice.remembered.folder.is_none()) {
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
    let named = choice.named.clone().filter(|_| earlier.files.is_empty());
    Ok(named.unwrap_or(earlier))
}

fn read(folder: &Path, exercise: &str) -> Result<Overlay, CourseError> {
    let mut overlay = Overlay::default();
    overlay.files = grader::course::overlay_files(folder, exercise)?;
    overlay.folder = Some(folder.canonicalize().unwrap_or_else(|_| folder.to_owned()));
    Ok(overlay)
}

/// Whether `folder` still has the files of `overlay`.
fn is_unchanged(folder: &Path, exercise: &str, overlay: &Overlay) -> bool {
    grader::course::overlay_files(folder, exercise).is_ok_and(|files| files == overlay.files)
}

/// `course` with these overlays. One whose folder has changed is unpacked, and its place is added to `copies`.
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
        let copy = tempfile::tempdir()?;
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

/// What the instructor has to know about the overlay that holds for an exercise from now on.
fn note(name: &str, choice: &Choice, overlay: &Overlay, is_graded: bool) -> Option<String> {
    let not_applied = |folder: &Path| {
        format!(
            "The overlay {0} differs from what `{name}` was graded with, and has not been applied. To apply it: \
             {1} grade {name} --class DOWNLOAD --overlay {0}",
            folder.display(),
            command()
        )
    };
    let folder = overlay.folder.as_deref();
    match &choice.named {
        Some(named) if named.files != overlay.files && (is_graded || !named.files.is_empty()) => {
            named.folder.as_deref().map(not_applied)
        }
        Some(_) if overlay.files.is_empty() && !choice.remembered.files.is_empty() => {
            Some(format!(
                "The overlay {} has nothing for `{name}`, which is graded without an overlay \
                 from now on.",
                folder?.display()
            ))
        }
        Some(_) => None,
        None if overlay.is_used && folder?.is_dir() && !is_unchanged(folder?, name, overlay) => {
            folder.map(not_applied)
        }
        None if !is_graded => None,
        None if !folder?.is_dir() && overlay.files.is_empty() => (!choice.remembered.is_used)
            .then_some(format!(
                "The overlay {} is no longer there. It had nothing for `{name}`; if you have added something \
                 since, pass its new location with --overlay.",
                folder?.display()
            )),
        None if overlay.files.is_empty() => None,
        None if folder?.is_dir() => Some(format!(
            "`{name}` is graded with the overlay {}.",
            folder?.display()
        )),
        None => Some(format!(
            "`{name}` is graded with the gradebook's copy of the overlay {}, because that folder is no longer there.",
            folder?.display()
        )),
    }
}
