//! Implements `generate`, which updates the generated files that are checked in: schemas, overviews
//! of the course, modules for `.proto` files, and parts of handouts and test suites.

use std::path::{Path, PathBuf};

use course::{Course, CourseError, Exercise};
use formats::spec::Spec;
use mutation::optional_file;
use overview::Summaries;
use starter::derive::contract_text;
use starter::marked;
use texts::errata::Errata;
use verdict::report;

use crate::scaffold::MARKER;

mod overview;
mod protobuf;
mod syllabus;

/// Why nothing was generated.
#[derive(Debug, thiserror::Error)]
pub enum GenerateError {
    /// A source of the generated files, such as a spec, is invalid.
    #[error("nothing was generated, because {0}")]
    Source(#[from] CourseError),
    /// The exercise has a contract that its author wrote.
    #[error("{path} exists already; delete it to generate it again from the reference")]
    Taken {
        /// The file, from the checkout's root.
        path: String,
    },
    /// A file cannot be written.
    #[error("{path} cannot be written: {error}")]
    Write {
        /// The file, from the checkout's root.
        path: String,
        /// The underlying error.
        error: std::io::Error,
    },
}

/// A generated file: its path from the checkout's root, and what it must hold.
type Generated = (String, String);

/// Returns the paths of the generated files that are out of date. Files that depend on an
/// unreadable spec are skipped, since their correct content is unknown.
pub fn out_of_date(course: &Course) -> Vec<String> {
    stale_paths(course, Summaries::Fill)
}

/// Like [`out_of_date`], but ignores the tables that only summarise the course. An exercise should
/// not fail `verify` because its newest erratum has not been counted yet.
pub fn out_of_date_for_verify(course: &Course) -> Vec<String> {
    stale_paths(course, Summaries::Skip)
}

fn stale_paths(course: &Course, summaries: Summaries) -> Vec<String> {
    let readable: Vec<_> = exercises(course).flatten().collect();
    let mut stale = Vec::new();
    let mut files = schemas();
    for exercise in &readable {
        match exercise_files(course, exercise) {
            Ok(filled) => files.extend(filled),
            // This sends the author to `generate`, which shows the error.
            Err(_) => stale.push(relative_path(course, &exercise.handout_path())),
        }
    }
    if readable.len() == course.written().len() {
        for path in overview::PAGES {
            match overview::page(course, &readable, path, summaries) {
                Ok(page) => files.extend(page),
                Err(_) => stale.push(path.to_owned()),
            }
        }
        files.extend(book::decks_with_previews(course));
    }

    files.retain(|file| !is_up_to_date(course, file));
    stale.extend(files.into_iter().map(|(path, _)| path));
    for exercise in &readable {
        stale.extend(protobuf::out_of_date(course, exercise));
    }
    stale
}

/// Rewrites the generated files that are out of date, and returns their paths.
///
/// Fails if a file cannot be written, or if a source is invalid, in which case nothing is written.
pub fn write(course: &Course) -> Result<Vec<String>, GenerateError> {
    let mut files = schemas();
    let mut modules = Vec::new();
    let exercises: Vec<_> = exercises(course).collect::<Result<_, _>>()?;
    for exercise in &exercises {
        // Compare at once, or an edit that the author saves meanwhile would look outdated.
        let filled = exercise_files(course, exercise)?.into_iter();
        files.extend(filled.filter(|file| !is_up_to_date(course, file)));
        if let Some(path) = protobuf::out_of_date(course, exercise) {
            modules.push((path, exercise));
        }
    }
    for path in overview::PAGES {
        files.extend(overview::page(course, &exercises, path, Summaries::Fill)?);
    }
    files.extend(book::decks_with_previews(course));

    files.retain(|file| !is_up_to_date(course, file));
    for (path, text) in &files {
        let written = std::fs::write(course.root().join(path), text);
        written.map_err(|error| GenerateError::Write {
            path: path.clone(),
            error,
        })?;
    }
    let mut written: Vec<String> = files.into_iter().map(|(path, _)| path).collect();
    for (path, exercise) in modules {
        if let Err(error) = protobuf::write(course, exercise) {
            return Err(GenerateError::Write { path, error });
        }
        written.push(path);
    }
    Ok(written)
}

/// Writes the contract of an exercise from its reference, and returns its path.
///
/// Fails if the exercise already has a contract, or cannot be read.
pub fn write_contract(course: &Course, name: &str) -> Result<String, GenerateError> {
    let exercise = course.exercise(name)?;
    let file = exercise.contract_path();
    let path = relative_path(course, &file);
    let is_written = optional_file::read(&file)?.is_some_and(|text| !text.contains(MARKER));
    if is_written {
        return Err(GenerateError::Taken { path });
    }
    let text = contract_text(&exercise.reference()?.without_tests());
    match std::fs::write(&file, text) {
        Ok(()) => Ok(path),
        Err(error) => Err(GenerateError::Write { path, error }),
    }
}

fn exercises(course: &Course) -> impl Iterator<Item = Result<Exercise, CourseError>> {
    let written = course.written().into_iter();
    written.map(|name| course.exercise(name))
}

fn schemas() -> Vec<Generated> {
    let texts = [
        ("spec/schema.json", Spec::schema_text()),
        ("spec/report.schema.json", report::json::schema_text()),
        ("spec/errata.schema.json", Errata::schema_text()),
    ];
    texts.map(|(path, text)| (path.to_owned(), text)).into()
}

/// Fills the generated regions in an exercise's handout and in each suite's `mod.rs`.
fn exercise_files(course: &Course, exercise: &Exercise) -> Result<Vec<Generated>, CourseError> {
    let contract = optional_file::read(&exercise.contract_path())?.unwrap_or_default();
    let place = course.outline().placement(&exercise.name);
    let features = exercise.features()?;
    let part = |kind: &str| match kind {
        "prototype" => Some(format!("```rust,ignore\n{}\n```", contract.trim_end())),
        _ => starter::handout::generated::part(kind, &exercise.spec, place, &features),
    };
    let mut files = Vec::new();
    files.extend(fill_file(course, &exercise.handout_path(), part));
    for suite in ["hidden", "public"] {
        let folder = exercise.version_folder().join(suite);
        let part = |kind: &str| (kind == "modules").then(|| modules(&folder));
        files.extend(fill_file(course, &folder.join("mod.rs"), part));
    }
    if !exercise.is_of_syllabus() && course.syllabus_version(&exercise.name)?.is_some() {
        let course = course
            .clone()
            .with_syllabus(std::slice::from_ref(&exercise.name))?;
        files.extend(exercise_files(&course, &course.exercise(&exercise.name)?)?);
    }
    Ok(files)
}

/// Fills the generated regions of the file at `path`, or returns `None` if it cannot be read.
fn fill_file(
    course: &Course,
    path: &Path,
    part: impl Fn(&str) -> Option<String>,
) -> Option<Generated> {
    let text = formats::text::read(path).ok()?;
    Some((relative_path(course, path), marked::fill(&text, part)))
}

/// Returns a path as messages show it, from the root of the course.
pub fn relative_path(course: &Course, path: &Path) -> String {
    let relative = path.trim_prefix(course.root());
    relative.display().to_string()
}

/// Returns a `mod` line for each file of a suite, except those that other files include.
fn modules(folder: &Path) -> String {
    let files = paths_in(folder);
    let texts: Vec<String> = files
        .iter()
        .flat_map(|path| formats::text::read(path))
        .collect();
    let calls = |name, end| {
        let rests = texts.iter().flat_map(move |text| text.split(name).skip(1));
        rests.filter_map(move |rest| rest.split(end).next())
    };
    let calls: Vec<&str> = calls("include!(", ')')
        .chain(calls("sides!(", ';'))
        .collect();
    let is_included = |name: &String| {
        let file = format!("\"{name}.rs\"");
        calls.iter().any(|call| call.contains(&file))
    };
    let mut names: Vec<String> = files
        .iter()
        .filter_map(|path| Some(path.file_name()?.to_str()?.strip_suffix(".rs")?.to_owned()))
        .filter(|name| name != "mod" && !is_included(name))
        .collect();
    names.sort();
    names.iter().map(|name| format!("mod {name};\n")).collect()
}

fn is_up_to_date(course: &Course, (path, text): &Generated) -> bool {
    formats::text::read(&course.root().join(path)).is_ok_and(|found| found == *text)
}

/// Lists a folder, treating an unreadable one as empty.
fn paths_in(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    entries.map(|entry| entry.path()).collect()
}
