//! An instructor's own tests and specs, which lie outside of the course.

use std::path::{Path, PathBuf};

use super::spec_files::SPEC;
use super::{CourseError, Entry, Exercise, read, rust_files};
use rules::source::{Files, names_of_tests};
use rules::spec::Spec;

/// Where an overlay is read, and the folder that messages name: that is another one if `path` is a copy.
#[derive(Debug, Clone)]
pub(super) struct Folder {
    pub(super) path: PathBuf,
    pub(super) origin: PathBuf,
}

impl Exercise {
    /// The folder of the instructor's own tests and specs as messages name it, if there is one.
    #[must_use]
    pub fn overlay_origin(&self) -> Option<&Path> {
        self.overlay
            .as_ref()
            .map(|overlay| overlay.origin.as_path())
    }

    /// The spec and tests that the course itself has for this exercise.
    ///
    /// # Errors
    ///
    /// The spec or a hidden test file cannot be read.
    pub fn spec_without_overlay(&self) -> Result<Spec, CourseError> {
        let spec = Spec::load(&spec_path(&self.name, &self.spec_folder, None))?;
        Ok(spec.with_tests(&names_of_tests(&hidden_files(
            &self.name,
            &self.folder,
            None,
        )?)))
    }

    /// Where an author finds the hidden test file with this path.
    #[must_use]
    pub fn place_of_hidden(&self, file: &str) -> String {
        let inner = Path::new(&self.name).join(file);
        match &self.overlay {
            Some(overlay) if overlay.path.join(&inner).is_file() => {
                overlay.origin.join(inner).display().to_string()
            }
            _ => format!("crates/{}/hidden/{file}", self.name),
        }
    }
}

/// The spec and the tests that the folder `overlay` has for the exercise with this `package`, by their paths in it.
///
/// # Errors
///
/// A file cannot be read.
pub fn files(overlay: &Path, package: &str) -> Result<Files, CourseError> {
    let mut files = Files::new();
    for spec in [format!("{package}.json"), format!("{package}/spec.json")] {
        let path = overlay.join(&spec);
        if path.exists() {
            files.insert(spec, read(&path)?);
        }
    }
    let tests = overlay.join(package);
    if tests.is_dir() {
        let tests = rust_files(&tests)?.into_iter();
        files.extend(tests.map(|(path, text)| (format!("{package}/{path}"), text)));
    }
    Ok(files)
}

/// Whether all in the folder `overlay` belongs to an exercise, and is within the limits of size and nesting.
pub(super) fn check(overlay: &Path, exercises: &[Entry]) -> Result<(), CourseError> {
    let fault = |path: &Path, fault: String| CourseError::Unreadable {
        path: path.to_owned(),
        fault,
    };
    let entries = std::fs::read_dir(overlay);
    let entries = entries.map_err(|error| fault(overlay, format!("cannot be listed: {error}")))?;
    for entry in entries.flatten() {
        let path = entry.path();
        let name = entry.file_name().to_string_lossy().into_owned();
        let package = name.strip_suffix(".json").unwrap_or(&name);
        let is_known = exercises.iter().any(|entry| entry.package == package);
        if !is_known && !name.starts_with('.') {
            let expected =
                "belongs to no exercise; call it NAME.json (a spec) or NAME (a folder of tests)";
            return Err(fault(&path, expected.to_owned()));
        }
        if is_known {
            let own = files(overlay, package)?;
            for (inner, text) in own.iter().filter(|(inner, _)| inner.ends_with(".rs")) {
                rules::source::check_depth(inner, text)
                    .map_err(|error| fault(overlay, format!("cannot be read: {error}")))?;
            }
        }
    }
    Ok(())
}

/// The spec of an exercise: that of the overlay, if it has one.
pub(super) fn spec_path(name: &str, spec_folder: &Path, overlay: Option<&Folder>) -> PathBuf {
    let own = overlay.map(|overlay| SPEC.path(&overlay.path, name));
    own.filter(|path| path.exists())
        .unwrap_or_else(|| SPEC.path(spec_folder, name))
}

/// The hidden tests of an exercise, with those of the overlay.
pub(super) fn hidden_files(
    name: &str,
    folder: &Path,
    overlay: Option<&Folder>,
) -> Result<Files, CourseError> {
    let mut files = rust_files(&folder.join("hidden"))?;
    super::simulation::include(folder, &mut files)?;
    let Some(own) = overlay
        .map(|overlay| overlay.path.join(name))
        .filter(|own| own.is_dir())
    else {
        return Ok(files);
    };
    for (path, text) in rust_files(&own)? {
        if files.contains_key(&path) {
            return Err(CourseError::Unreadable {
                path: own.join(&path),
                fault: "has the name of a hidden test file of the course; rename it".to_owned(),
            });
        }
        let module = path
            .strip_suffix(".rs")
            .filter(|module| !module.contains('/'));
        if let (Some(module), Some(root)) = (module, files.get_mut("mod.rs")) {
            root.push_str(&format!("\nmod {module};\n"));
        }
        files.insert(path, text);
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use crate::Course;

    #[test]
    fn tests_are_added_and_a_spec_is_replaced() {
        let folder = tempfile::tempdir().unwrap();
        let write = |path: &str, text: &str| {
            let path = folder.path().join(path);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, text).unwrap();
        };
        let course = Course::find(Path::new(env!("CARGO_MANIFEST_DIR"))).unwrap();
        let own = course.exercise("vector-clock").unwrap();
        let title = std::fs::read_to_string(own.spec_path())
            .unwrap()
            .replace(&own.spec.title, "Ours");
        write("vector-clock.json", &title);
        write("vector-clock/house_rules.rs", "#[test]\nfn a() {}\n");
        let course = course.with_overlay(folder.path()).unwrap();
        let exercise = course.exercise("vector-clock").unwrap();
        assert_eq!(exercise.spec.title, "Ours");
        let files = exercise.hidden_files().unwrap();
        assert_eq!(files.len(), own.hidden_files().unwrap().len() + 1);
        assert!(files["mod.rs"].ends_with("\nmod house_rules;\n"));
        assert!(
            !course
                .exercise("raft-core")
                .unwrap()
                .hidden_files()
                .unwrap()
                .contains_key("house_rules.rs")
        );

        write("vector-clock/mod.rs", "");
        let fault = exercise.hidden_files().unwrap_err().to_string();
        assert!(
            fault.contains("mod.rs has the name of a hidden test file"),
            "{fault}"
        );
        write("no-exercise.json", "");
        let fault = course.with_overlay(folder.path()).unwrap_err().to_string();
        assert!(
            fault.contains("no-exercise.json belongs to no exercise"),
            "{fault}"
        );
    }
}
