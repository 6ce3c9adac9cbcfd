//! Selects the files for the zip. Untracked and ignored files are included, because local grading
//! reads them too.

use std::path::Path;

use course::{Course, Exercise};
use walkdir::WalkDir;

use super::error::GradescopeError;
use super::workspace::{Files, Workspace};

/// The files in the root that a build reads, and the licence. Others there may be class lists or
/// grades.
const ROOT_FILES: [&str; 5] = [
    "Cargo.toml",
    "Cargo.lock",
    "LICENSE",
    "rust-toolchain",
    "rust-toolchain.toml",
];
/// Marks a folder of build results.
const CACHE_TAG: &str = "CACHEDIR.TAG";

/// The part of a folder that is packed.
#[derive(Default)]
pub(super) struct Contents {
    pub(super) files: Files,
    /// The files and folders that were skipped, without the contents of those folders.
    pub(super) left_out: Vec<String>,
}

pub(super) fn read_course(
    course: &Course,
    exercise: &Exercise,
    workspace: &Workspace,
) -> Result<Contents, GradescopeError> {
    let root = course.root();
    let own_folder = format!("crates/{}", exercise.name);
    let is_left_out = |name: &str| {
        course.entries().iter().any(|entry| entry.package == name)
            && !workspace.has_package(&format!("crates/{name}"))
    };
    let is_needed = |path: &str| {
        if is_within(path, "spec") {
            return path != texts::errata::PAGE && !exercise_of(path).is_some_and(is_left_out);
        }
        // A package in the exercise's own folder is part of its hidden tests.
        if is_within(path, &own_folder) || ROOT_FILES.contains(&path) {
            return true;
        }
        let leads_to_a_package = workspace.packages().any(|package| is_within(package, path));
        let mut folders = Path::new(path).ancestors();
        let package = folders.find(|folder| root.join(folder).join("Cargo.toml").is_file());
        let package = package.and_then(Path::to_str).unwrap_or_default();
        leads_to_a_package || workspace.has_package(package)
    };
    collect(root, is_needed)
}

pub(super) fn read_overlay(
    folder: &Path,
    exercise: &Exercise,
) -> Result<Contents, GradescopeError> {
    if folder.is_file() {
        let spec = std::fs::read(folder).map_err(|error| GradescopeError::read(folder, error))?;
        let mut contents = Contents::default();
        contents
            .files
            .insert(format!("{}.json", exercise.name), spec);
        return Ok(contents);
    }
    collect(folder, |path| {
        path.split(['/', '.']).next() == Some(&exercise.name)
    })
}

/// The exercise that a path in `crates/` or `spec/` would belong to, in either layout of `spec/`.
pub(super) fn exercise_of(path: &str) -> Option<&str> {
    let inner = path.strip_prefix("crates/");
    let inner = inner.or_else(|| path.strip_prefix("spec/"))?;
    inner.split(['/', '.']).next()
}

fn is_within(path: &str, folder: &str) -> bool {
    Path::new(path).starts_with(folder)
}

/// Reads what `is_needed` below `root`, but no hidden files and no build results. Links are
/// followed.
fn collect(root: &Path, is_needed: impl Fn(&str) -> bool) -> Result<Contents, GradescopeError> {
    let relative = |path: &Path| {
        let inner = path.trim_prefix(root);
        inner.to_string_lossy().replace('\\', "/")
    };
    let is_packed = |path: &Path| {
        let inner = relative(path);
        let is_hidden = inner.split('/').any(|name| name.starts_with('.'));
        !is_hidden && is_needed(&inner) && !path.join(CACHE_TAG).exists()
    };
    let mut contents = Contents::default();
    let walk = WalkDir::new(root).follow_links(true).min_depth(1);
    let mut entries = walk.sort_by_file_name().into_iter();
    while let Some(entry) = entries.next() {
        let entry = match entry {
            Ok(entry) => entry,
            Err(error) => {
                let path = error.path().unwrap_or(root).to_owned();
                if path == root || is_packed(&path) {
                    return Err(GradescopeError::read(&path, error.into()));
                }
                contents.left_out.push(relative(&path));
                continue;
            }
        };
        let path = entry.path();
        if !is_packed(path) {
            contents.left_out.push(relative(path));
            if entry.file_type().is_dir() {
                entries.skip_current_dir();
            }
        } else if entry.file_type().is_file() {
            let bytes = std::fs::read(path).map_err(|error| GradescopeError::read(path, error))?;
            contents.files.insert(relative(path), bytes);
        }
    }
    Ok(contents)
}
