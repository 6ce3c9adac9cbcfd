//! Collects the files that students get for one exercise.

use std::path::Path;

use course::{Course, Exercise, SIMULATION};
use formats::version::Version;
use source::Files;

use super::error::ExportError;
use super::leak;
use crate::handout::generated;
use crate::marked;

pub(super) const LESSON: &str = "LESSON.md";

/// Returns the exercise's files, keyed by their paths inside its folder. Fails if they or the
/// `shared_files` would leak any of its hidden material.
pub(super) fn files(
    course: &Course,
    exercise: &Exercise,
    starter: &Files,
    manifest: String,
    shared_files: &leak::SharedFiles<'_>,
) -> Result<Files, ExportError> {
    let mut files = Files::new();
    files.insert("README.md".to_owned(), handout(course, exercise)?);
    let lesson = exercise.version_folder().join(LESSON);
    if lesson.is_file() {
        files.insert(LESSON.to_owned(), read(&lesson)?);
    }
    for (path, text) in exercise.public_files()? {
        files.insert(format!("public/{path}"), text);
    }
    for (path, text) in rust_files(exercise, "examples")? {
        files.insert(path, crate::derive::example_for_students(&text));
    }
    files.extend(files_in(exercise, "proto", "proto")?);
    if simulation_package(exercise).is_some() {
        files.extend(rust_files(exercise, SIMULATION)?);
        files.extend(files_in(exercise, SIMULATION, "toml")?);
        files.extend(files_in(exercise, "stories", "story")?);
        files.extend(files_in(exercise, "stories/recorded", "json")?);
    }
    files.insert("Cargo.toml".to_owned(), manifest);
    if let Some(version) = course.version_of(&exercise.name) {
        files.insert(Version::FILE.to_owned(), format!("{version}\n"));
    }

    let withheld = leak::Withheld {
        reference: super::starter_source(exercise)?,
        hidden: rust_files(exercise, "hidden")?,
        mutants: mutants(exercise)?,
        tests: exercise
            .spec
            .tests()
            .into_iter()
            .filter(|test| !test.starts_with("public::"))
            .map(str::to_owned)
            .collect(),
    };
    let leak = leak::find(&exercise.name, starter, &files, &withheld);
    if let Some(leak) = leak.or_else(|| shared_files.find_name(&exercise.name, &withheld)) {
        return Err(ExportError::Leak(leak));
    }
    files.extend(starter.clone());
    Ok(files)
}

/// Reads the handout, and fills in the points and the other facts from the spec that is in use.
fn handout(course: &Course, exercise: &Exercise) -> Result<String, ExportError> {
    let place = course.outline().placement(&exercise.name);
    let features = exercise.features()?;
    let part = |kind: &str| {
        let text = generated::part(kind, &exercise.spec, place, &features)?;
        Some(match course.besides_tests(&exercise.name) {
            Some(besides) if kind == "points" => text + &generated::besides_tests(besides),
            _ => text,
        })
    };
    Ok(marked::fill(&read(&exercise.handout_path())?, part))
}

/// Returns the path of the exercise's lesson in the workspace, or of its handout if it has none.
pub(super) fn first_page(exercise: &Exercise) -> String {
    let page = if exercise.version_folder().join(LESSON).is_file() {
        LESSON
    } else {
        "README.md"
    };
    format!("crates/{}/{page}", exercise.name)
}

/// The package that replays the exercise's simulations, if it has one.
pub(super) fn simulation_package(exercise: &Exercise) -> Option<String> {
    let manifest = exercise
        .version_folder()
        .join(SIMULATION)
        .join("Cargo.toml");
    manifest
        .is_file()
        .then(|| format!("{}-{SIMULATION}", exercise.name))
}

/// Reads the lines that each of the exercise's mutants adds.
fn mutants(exercise: &Exercise) -> Result<Files, ExportError> {
    let mut files = Files::new();
    for (path, text) in files_in(exercise, "mutants", "patch")? {
        let added = text.lines().filter_map(|line| line.strip_prefix('+'));
        files.insert(path, added.flat_map(|line| [line, "\n"]).collect());
    }
    Ok(files)
}

/// Reads the `.rs` files in `subfolder`, if it exists. Their paths begin with its name.
fn rust_files(exercise: &Exercise, subfolder: &str) -> Result<Files, ExportError> {
    files_in(exercise, subfolder, "rs")
}

fn files_in(exercise: &Exercise, subfolder: &str, extension: &str) -> Result<Files, ExportError> {
    let base = exercise.version_folder();
    let folder = base.join(subfolder);
    if !folder.is_dir() {
        return Ok(Files::new());
    }
    read_below(&base, &folder, |entry| {
        entry.file_type().is_dir() || entry.path().extension().is_some_and(|end| end == extension)
    })
}

/// Reads the files below `folder`, skipping files and folders that `is_wanted` rejects. The
/// returned paths are relative to `base`.
pub(super) fn read_below(
    base: &Path,
    folder: &Path,
    is_wanted: impl Fn(&walkdir::DirEntry) -> bool,
) -> Result<Files, ExportError> {
    let mut files = Files::new();
    let entries = walkdir::WalkDir::new(folder).min_depth(1).into_iter();
    for entry in entries.filter_entry(is_wanted) {
        let entry = entry.map_err(|error| ExportError::Read {
            path: folder.to_owned(),
            error: error.into(),
        })?;
        if entry.file_type().is_file() {
            let path = entry.path();
            let relative = path.strip_prefix(base).expect("it was found below there");
            files.insert(relative.to_string_lossy().replace('\\', "/"), read(path)?);
        }
    }
    Ok(files)
}

pub(super) fn read(path: &Path) -> Result<String, ExportError> {
    formats::text::read(path).map_err(|error| ExportError::Read {
        path: path.to_owned(),
        error,
    })
}

/// Prefixes each file's path with `folder`.
pub(super) fn in_folder(folder: &str, files: Files) -> impl Iterator<Item = (String, String)> {
    files
        .into_iter()
        .map(move |(path, text)| (format!("{folder}/{path}"), text))
}
