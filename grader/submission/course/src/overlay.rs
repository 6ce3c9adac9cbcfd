//! Reads overlays: folders outside the course that hold an instructor's own tests and specs. The
//! overlay of a single exercise may also be just a spec file.

use std::path::{Path, PathBuf};

use source::Files;
use walkdir::{DirEntry, WalkDir};

use super::spec_files::SPEC;
use super::{CourseError, Entry, read, rust_files};

/// The location of an overlay.
#[derive(Debug, Clone)]
pub(super) struct Folder {
    /// The folder or spec file to read, which may be a copy from the gradebook.
    pub(super) path: PathBuf,
    /// The instructor's original folder, which messages name.
    pub(super) origin: PathBuf,
}

/// Reads an overlay's spec and tests for one exercise, with paths relative to `overlay`.
pub fn files(overlay: &Path, package: &str) -> Result<Files, CourseError> {
    if overlay.is_file() {
        return Ok(Files::from([(format!("{package}.json"), read(overlay)?)]));
    }
    let mut files = Files::new();
    for spec in [format!("{package}.json"), format!("{package}/spec.json")] {
        let path = overlay.join(&spec);
        if path.exists() {
            files.insert(spec, read_spec(&path)?);
        }
    }
    let tests = overlay.join(package);
    if tests.is_dir() {
        for (path, text) in rust_files(&tests)? {
            files.insert(format!("{package}/{path}"), text);
        }
    }
    Ok(files)
}

/// Reads an instructor's spec. A pipe is refused, because a command reads the spec several times,
/// and workspaces and gradebooks remember its path.
pub(super) fn read_spec(path: &Path) -> Result<String, CourseError> {
    if path.exists() && !path.is_file() {
        let fault = "is not a regular file, but a spec has to be read more than once; save the \
                     spec in a file, and name that file";
        return Err(CourseError::unreadable(path, fault));
    }
    read(path)
}

/// Returns the text of the spec among an exercise's [`files`], if there is one.
pub fn spec_text(files: &Files) -> Option<&String> {
    let spec = files.iter().find(|(path, _)| path.ends_with(".json"));
    spec.map(|(_, text)| text)
}

/// Checks that everything in `overlay` belongs to an exercise, that no file would be ignored against
/// its author's intention, and that none is too large or too deeply nested.
pub(super) fn check(overlay: &Path, exercises: &[Entry]) -> Result<(), CourseError> {
    let not_listed = |error| CourseError::unreadable(overlay, format!("cannot be listed: {error}"));
    for entry in std::fs::read_dir(overlay).map_err(not_listed)? {
        let entry = entry.map_err(not_listed)?;
        let path = entry.path();
        let name = entry.file_name().to_string_lossy().into_owned();
        let package = name.trim_suffix(".json");
        let is_known = exercises.iter().any(|entry| entry.package == package);
        if !is_known && !name.starts_with('.') {
            let expected = "belongs to no exercise; call it NAME.json (a spec) or NAME (a folder of \
                            tests), or pass a single spec with --spec";
            return Err(CourseError::unreadable(&path, expected));
        }
        if is_known {
            let own = files(overlay, package)?;
            check_all_are_read(overlay, &path, &own)?;
            for (inner, text) in own.iter().filter(|(inner, _)| inner.ends_with(".rs")) {
                source::check_depth(inner, text).map_err(|error| {
                    CourseError::unreadable(overlay, format!("cannot be read: {error}"))
                })?;
            }
        }
    }
    Ok(())
}

/// Refuses a file at or below `entry` that looks like part of an exercise, but is not among the
/// files that are `read` from the `overlay`. Notes and editors' backups may stay.
fn check_all_are_read(overlay: &Path, entry: &Path, read: &Files) -> Result<(), CourseError> {
    let is_hidden = |it: &DirEntry| it.file_name().as_encoded_bytes().starts_with(b".");
    let entries = WalkDir::new(entry).sort_by_file_name().into_iter();
    for found in entries.filter_entry(|it| !is_hidden(it)).flatten() {
        let path = found.path();
        let is_read = read.keys().any(|inner| overlay.join(inner) == path);
        let name = found.file_name().to_string_lossy().to_lowercase();
        let has_ending = |endings: &[&str]| name.split('.').skip(1).any(|it| endings.contains(&it));

        let fault = if has_ending(&["patch", "diff"]) || name == "mutants" || name == "honest" {
            "would be ignored, because an overlay cannot add mutants or correct variants; move it \
             out of the overlay, or into the exercise's folder in the course"
        } else if is_read || path.is_dir() && (found.depth() == 0 || !found.path_is_symlink()) {
            continue;
        } else if found.path_is_symlink() {
            "would be ignored, because it is a symbolic link; replace it with a copy"
        } else if found.depth() == 0
            || has_ending(&["rs", "json", "toml", "story"]) && !has_ending(&["bak", "orig"])
        {
            "would be ignored, because an overlay has only specs, called NAME.json, and tests, \
             called NAME/FILE.rs; rename it, or move it out of the overlay"
        } else {
            continue;
        };
        return Err(CourseError::unreadable(path, fault));
    }
    Ok(())
}

/// Returns the path of an exercise's spec, preferring the overlay's if it has one.
pub(super) fn spec_path(name: &str, spec_folder: &Path, overlay: Option<&Folder>) -> PathBuf {
    let own = overlay.map(|Folder { path, .. }| {
        if path.is_file() {
            path.clone()
        } else {
            SPEC.path(path, name)
        }
    });
    own.filter(|path| path.exists())
        .unwrap_or_else(|| SPEC.path(spec_folder, name))
}

/// Reads an exercise's hidden tests, and adds the overlay's files as further modules.
pub(super) fn hidden_files(
    name: &str,
    folder: &Path,
    overlay: Option<&Folder>,
) -> Result<Files, CourseError> {
    let mut files = rust_files(&folder.join("hidden"))?;
    super::simulation::include(folder, &mut files)?;
    let Some(overlay_tests) = overlay
        .map(|overlay| overlay.path.join(name))
        .filter(|tests| tests.is_dir())
    else {
        return Ok(files);
    };
    for (path, text) in rust_files(&overlay_tests)? {
        if files.contains_key(&path) {
            let fault = "has the name of a hidden test file of the course; rename it";
            return Err(CourseError::unreadable(&overlay_tests.join(&path), fault));
        }
        // Only top-level files are declared here. They must declare the files in subfolders.
        if !path.contains('/')
            && let Some(module) = path.strip_suffix(".rs")
            && let Some(root) = files.get_mut("mod.rs")
        {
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
        let spec = std::fs::read_to_string(own.spec_path())
            .unwrap()
            .replace(&own.spec.title, "Ours");
        write("vector-clock.json", &spec);
        write("vector-clock/house_rules.rs", "#[test]\nfn a() {}\n");
        let course = course.with_overlay(folder.path()).unwrap();
        let exercise = course.exercise("vector-clock").unwrap();
        assert_eq!(exercise.spec.title, "Ours");
        let files = exercise.hidden_files().unwrap();
        assert_eq!(files.len(), own.hidden_files().unwrap().len() + 1);
        assert!(files["mod.rs"].ends_with("\nmod house_rules;\n"));
        let other = course.exercise("raft-core").unwrap();
        assert!(!other.hidden_files().unwrap().contains_key("house_rules.rs"));

        write("vector-clock/mod.rs", "");
        let error = exercise.hidden_files().unwrap_err().to_string();
        assert!(
            error.contains("mod.rs has the name of a hidden test file"),
            "{error}"
        );
        write("no-exercise.json", "");
        let error = course.with_overlay(folder.path()).unwrap_err().to_string();
        assert!(
            error.contains("no-exercise.json belongs to no exercise"),
            "{error}"
        );
    }

    #[test]
    fn no_file_that_is_meant_to_be_read_is_ignored() {
        let course = Course::find(Path::new(env!("CARGO_MANIFEST_DIR"))).unwrap();
        let problem_with = |file: &str| {
            let folder = tempfile::tempdir().unwrap();
            let path = folder.path().join(file);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, "").unwrap();
            let result = course.clone().with_overlay(folder.path());
            result.err().map(|error| error.to_string())
        };
        for (file, expected) in [
            ("vector-clock/mutants/late.patch", "cannot add mutants"),
            ("vector-clock/late.diff", "cannot add mutants"),
            ("vector-clock/ours.rs.txt", "rename it"),
            ("vector-clock/ours.RS", "rename it"),
            ("vector-clock/vector-clock.json", "rename it"),
            ("vector-clock/Cargo.toml", "rename it"),
            ("vector-clock", "rename it"),
        ] {
            let problem = problem_with(file).unwrap_or_default();
            assert!(problem.contains(expected), "{file}: {problem:?}");
        }
        for file in [
            "ours.rs",
            "spec.json",
            "NOTES.md",
            "ours.rs~",
            ".ours.rs.swp",
        ] {
            assert_eq!(problem_with(&format!("vector-clock/{file}")), None);
        }
    }
}
