//! Exports the support packages: libraries that exercises depend on, and programs that run them.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use course::{Course, CourseError, Exercise};
use source::Files;

use super::error::ExportError;
use super::exercise::read_below;

/// The packages that simulations need.
pub(super) const SIMULATOR: [&str; 2] = ["testbed", "spacetime"];
/// The library that public tests use, and its macro. Students get them without their own tests.
const TEST_KIT: [&str; 2] = ["test-kit", "test-kit-macros"];
/// Tests of data that the references have stored, which a student's solution need not read.
const STORED_DATA: &str = "tests/stored";

/// Returns the folder of each support package that the `exercises` need, by name. The simulator is
/// not among them, because students get it in `tools/`.
pub(super) fn packages(
    course: &Course,
    exercises: &[Exercise],
) -> Result<BTreeMap<String, PathBuf>, CourseError> {
    let mut folders = Vec::new();
    for exercise in exercises {
        folders.extend(course.built_with(&exercise.folder, false)?);
        let public = exercise.public_files()?;
        if public.values().any(|text| text.contains("test_kit::")) {
            for name in TEST_KIT {
                folders.extend(course.find_package(name)?);
            }
        }
        for program in &exercise.spec.programs {
            let folder = course.folder_of_package(program)?;
            folders.extend(course.built_with(&folder, false)?);
            folders.push(folder);
        }
    }

    let mut packages = BTreeMap::new();
    for folder in folders {
        if let Some(name) = folder.file_name().and_then(|name| name.to_str())
            && !SIMULATOR.contains(&name)
            && !exercises.iter().any(|exercise| exercise.name == name)
        {
            packages.insert(name.to_owned(), folder);
        }
    }
    Ok(packages)
}

/// Reads a support package's files, and replaces its `Cargo.toml` with `manifest`.
pub(super) fn files(folder: &Path, manifest: String) -> Result<Files, ExportError> {
    let mut files = files_below(folder)?;
    if is_test_kit(folder) {
        files.retain(|path, _| path.starts_with("src/"));
    }
    files.insert("Cargo.toml".to_owned(), manifest);
    Ok(files)
}

pub(super) fn is_test_kit(folder: &Path) -> bool {
    TEST_KIT.iter().any(|name| folder.ends_with(name))
}

pub(super) fn files_below(folder: &Path) -> Result<Files, ExportError> {
    let is_wanted = |entry: &walkdir::DirEntry| {
        // File managers leave binary files in every folder that they show.
        let name = entry.file_name().to_string_lossy();
        let is_metadata = name.starts_with('.') || name == "Thumbs.db" || name == "desktop.ini";
        !(is_metadata || entry.path() == folder.join(STORED_DATA))
    };
    read_below(folder, folder, is_wanted)
}

#[cfg(test)]
mod tests {
    #[test]
    fn what_a_file_manager_leaves_in_a_package_is_not_exported() {
        let folder = tempfile::tempdir().unwrap();
        for name in [".DS_Store", "Thumbs.db", "desktop.ini"] {
            std::fs::write(folder.path().join(name), [0xff, 0xd8, 0]).unwrap();
        }
        std::fs::write(folder.path().join("lib.rs"), "").unwrap();
        let files = super::files(folder.path(), String::new()).unwrap();
        assert_eq!(files.keys().collect::<Vec<_>>(), ["Cargo.toml", "lib.rs"]);
    }
}
