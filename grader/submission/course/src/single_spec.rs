//! Uses a single spec file as the overlay of the exercises that it is meant for.

use std::path::Path;

use formats::listing::is_same_number;

use super::{Course, CourseError, short_spec};

impl Course {
    /// Uses the spec in `file`, which may contain only what differs from the course's. It applies
    /// to the exercise that its contents or its path name, and otherwise to all of `exercises`.
    ///
    /// Fails if the spec is invalid, or if it is unclear which exercise it is for.
    pub fn with_spec(mut self, file: &Path, exercises: &[String]) -> Result<Self, CourseError> {
        for package in self.packages_for_spec(file, exercises)? {
            self = self.with_overlay_for(&package, file, file);
            self.written_spec_of(&package)?;
        }
        Ok(self)
    }

    /// Returns each exercise that has an overlay of its own, with the instructor's file or folder.
    pub fn exercise_overlays(&self) -> impl Iterator<Item = (&str, &Path)> {
        let overlays = self.exercise_overlays.iter();
        overlays.map(|(package, overlay)| (package.as_str(), overlay.origin.as_path()))
    }

    fn packages_for_spec(
        &self,
        file: &Path,
        exercises: &[String],
    ) -> Result<Vec<String>, CourseError> {
        let unusable = |fault: String| CourseError::unreadable(file, fault);
        let requested: Vec<String> = exercises
            .iter()
            .map(|name| self.package_of(name).map(str::to_owned))
            .collect::<Result<_, _>>()?;
        let names = short_spec::names(file)?;
        let named = match names.package {
            Some(name) => Some(
                self.package_of(&name)
                    .map_err(|error| unusable(format!("cannot be used: {error}")))?,
            ),
            None => name_in_path(file)
                .and_then(|name| self.package_called(name))
                .or_else(|| self.package_called(names.id.as_deref()?)),
        };

        match named.map(str::to_owned) {
            Some(named) if requested.is_empty() || requested.contains(&named) => Ok(vec![named]),
            Some(named) => Err(unusable(format!(
                "is the spec of `{named}`, but is used for `{}`; use another file, or say in its \
                 field \"name\" which exercise it is for",
                requested.join("`, `")
            ))),
            None if requested.is_empty() => Err(unusable(
                "does not say which exercise it is for; name the exercise in the command, or add \
                 \"name\": \"EXERCISE\" to the file"
                    .to_owned(),
            )),
            None => Ok(requested),
        }
    }

    /// Recognises an exercise by its package, number or title, ignoring case and punctuation.
    fn package_called(&self, name: &str) -> Option<&str> {
        let simplify = |name: &str| {
            name.replace(|c: char| !c.is_alphanumeric(), "")
                .to_lowercase()
        };
        let name = simplify(name);
        let entry = self.entries().iter().find(|entry| {
            simplify(&entry.package) == name
                || simplify(&entry.title) == name
                || is_same_number(&entry.id, &name)
        })?;
        self.package_of(&entry.package).ok()
    }
}

/// Returns the `NAME` in a path such as `NAME.json`, `NAME.spec.json` or `NAME/spec.json`.
fn name_in_path(file: &Path) -> Option<&str> {
    let name = if file.ends_with("spec.json") {
        file.parent()?.file_name()?
    } else {
        file.file_name()?
    };
    name.to_str()?.split('.').next()
}
