//! Decides which exercises a learner's workspace gets.

use course::{Course, CourseError};

use super::error::ExportError;

/// What a learner has asked `start` for. By default, a workspace gets the core and the exercises
/// that have a syllabus version.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Selection {
    /// The plan to follow, whose exercises replace the default ones. A workspace remembers it.
    pub plan: Option<String>,
    /// Whether to add every exercise of the course.
    pub all: bool,
    /// Further exercises to add, by name or number.
    pub exercises: Vec<String>,
}

impl Selection {
    /// Returns the exercises that were explicitly asked for.
    ///
    /// Fails if a name is unknown, or if an exercise that is named cannot be had.
    pub(super) fn requested(&self, course: &Course) -> Result<Vec<String>, ExportError> {
        let mut packages = Vec::new();
        if let Some(plan) = &self.plan {
            packages.extend(course.exercises_of(plan)?);
        }
        if self.all {
            packages.extend(course.written());
        }
        for name in &self.exercises {
            let package = course.package_of(name)?;
            let parts = course.syllabus_parts_of(package)?;
            if !parts.is_empty() {
                return Err(ExportError::NeedsFullVersion {
                    exercise: package.to_owned(),
                    parts: parts.join(" "),
                });
            }
            packages.push(package);
        }
        Ok(packages.into_iter().map(str::to_owned).collect())
    }

    /// Returns all exercises that a new workspace should get.
    pub(super) fn wanted(&self, course: &Course) -> Result<Vec<String>, ExportError> {
        let mut packages = self.requested(course)?;
        packages.extend(standard(course, self.plan.as_deref())?);
        Ok(packages)
    }
}

/// Returns the exercises that a workspace with this `plan` gets without asking for them.
pub(super) fn standard(course: &Course, plan: Option<&str>) -> Result<Vec<String>, CourseError> {
    let outline = course.outline();
    let mut packages = course.written();
    if let Some(plan) = plan {
        let planned = course.exercises_of(plan)?;
        packages.retain(|package| planned.contains(package));
    } else if outline.exercises.iter().any(|place| place.core) {
        let is_elective = |package| {
            outline
                .placement(package)
                .is_some_and(|it| it.is_elective())
        };
        packages.retain(|package| !is_elective(package) || course.version_of(package).is_some());
    }
    Ok(packages.into_iter().map(str::to_owned).collect())
}
