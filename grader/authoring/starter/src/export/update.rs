//! Updates an existing workspace without losing anything that the student has written.
//!
//! An update makes its backups first, then replaces each file atomically, and writes the new record
//! last. If it is interrupted, the next update begins by [taking it back](super::undo).

use std::path::{Path, PathBuf};

use formats::catalogue;
use formats::exported::{Record, is_same_code};
use formats::version::Versions;
use source::Files;

use super::destination::{read_text, remove, replace, update_error, write_record};
use super::earlier::{self, Earlier};
use super::error::ExportError;
use super::lock::{self, LOCK};
use super::plan::Plan;
use super::projects::MANIFEST;
use super::undo;

/// A summary of an update. Paths are relative to the workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Renewal {
    /// The exercises that the workspace already had, and whose files have changed.
    pub updated: Vec<String>,
    /// The exercises that are new in the workspace.
    pub added: Vec<String>,
    /// The files that were written or removed.
    pub renewed: Vec<String>,
    /// The path of each replaced file that may have been edited, and the path of its backup.
    pub copies: Vec<(String, String)>,
    /// Source files that were not updated, because the student has started the exercise.
    pub held_back: Vec<String>,
    /// Edited files and exercise folders that were left in place, although the course dropped them.
    pub obsolete: Vec<String>,
    /// The exercises whose contract has changed.
    pub changed_contracts: Vec<String>,
    /// The exercises whose public tests or contract have changed.
    pub changed_tests: Vec<String>,
    /// The folders of the projects that left cargo's workspace, because a new package has their
    /// name.
    pub excluded_projects: Vec<String>,
    /// The overlay that was used.
    pub overlay: Option<PathBuf>,
    /// Each exercise for which a single spec was used, with that file.
    pub(crate) specs: Vec<(String, PathBuf)>,
    /// The new version of each exercise that has moved to its other one.
    pub(crate) moved: Versions,
}

/// Updates the workspace to the course's `files`, which contain these `exercises`. `present` lists
/// the exercises that the workspace already has.
pub(super) fn apply(
    workspace: &Path,
    earlier: &Earlier,
    exercises: &[String],
    present: &[String],
    files: &Files,
    course: &course::Course,
) -> Result<Renewal, ExportError> {
    let mut plan = Plan::new(workspace, earlier, exercises, files)?;

    // Prepare the new record and the summary while the old files are still there.
    let mut record = earlier.record.clone();
    record.set_files(files);
    record.is_unfinished = false;
    super::overlay::remember(course, &mut record, workspace);
    if record.course.is_some() {
        record.left_out.extend(earlier.starters.keys().cloned());
        record.left_out.retain(|name| !exercises.contains(name));
    }
    for name in present {
        carry_over_results(workspace, earlier, &mut record, name, files);
    }
    record.versions = super::versions(course, exercises, &record);
    let mut renewal = summarise(workspace, earlier, &record, present, files);
    let mut earlier_versions = super::migrate::versions_in(workspace);
    earlier_versions.retain(|name, _| present.contains(name));
    for (name, before) in earlier_versions {
        let before = undo::exported_version(&earlier.record, &name).unwrap_or(before);
        if let Some(&now) = record.versions.get(&name).filter(|now| **now != before) {
            record.first_versions.entry(name.clone()).or_insert(before);
            renewal.changed_contracts.retain(|other| *other != name);
            renewal.changed_tests.retain(|other| *other != name);
            renewal.moved.insert(name, now);
        }
    }
    let added = exercises.iter().filter(|name| !present.contains(name));
    renewal.added = added.cloned().collect();
    renewal.obsolete.append(&mut plan.obsolete);
    renewal.held_back = with_changed_starter(plan.held_back, earlier, files);
    renewal.excluded_projects = plan.manifest.excluded_projects;
    renewal.copies = back_up(workspace, &plan.back_up)?;

    let mut changes: Vec<_> = plan.remove.iter().map(|path| (&**path, None)).collect();
    for path in &plan.write {
        let merged = match path.as_str() {
            MANIFEST => plan.manifest.text.take(),
            LOCK => merged_lock(workspace, earlier, files),
            _ => plan.package_manifests.remove(path),
        };
        changes.push((path, merged.or_else(|| files.get(path).cloned())));
    }

    // If this update is interrupted, the next one aims at the same versions unless told otherwise.
    let mut interim = earlier.record.clone();
    interim.left_out.clone_from(&record.left_out);
    interim.versions.clone_from(&record.versions);
    interim.first_versions.clone_from(&record.first_versions);
    undo::begin(workspace, &interim, &changes)?;
    for (path, text) in &changes {
        let result = match text {
            Some(text) => replace(&workspace.join(path), text),
            None => remove(&workspace.join(path)),
        };
        result.map_err(update_error(workspace, path))?;
    }

    if plan.write.iter().any(|path| path == LOCK) {
        record.pruned_lock = lock::prune(workspace);
    }
    write_record(workspace, &record)?;
    undo::finish(workspace)?;
    renewal.renewed = [plan.write, plan.remove].concat();
    for name in present {
        let folder = format!("crates/{name}/");
        let is_own = |path: &String| path.starts_with(&folder) || Record::is_test_of(name, path);
        if renewal.renewed.iter().any(is_own) {
            renewal.updated.push(name.clone());
        }
    }
    Ok(renewal)
}

fn merged_lock(workspace: &Path, earlier: &Earlier, files: &Files) -> Option<String> {
    let own = read_text(&workspace.join(LOCK))?;
    lock::with_own_versions(&own, earlier.given.root.get(LOCK)?, &files[LOCK])
}

/// Summarises which exercises have a new contract or new tests, and which were withdrawn.
fn summarise(
    workspace: &Path,
    earlier: &Earlier,
    record: &Record,
    present: &[String],
    files: &Files,
) -> Renewal {
    let mut renewal = Renewal::default();
    let is_exported = |name: &&String| files.contains_key(&format!("crates/{name}/Cargo.toml"));
    for name in present.iter().filter(is_exported) {
        let path = catalogue::contract_path(name);
        if let (Some(old), Some(new)) = (read_text(&workspace.join(&path)), files.get(&path))
            && !is_equivalent(&path, &old, new)
        {
            renewal.changed_contracts.push(name.clone());
        }
        if earlier_tests_checksum(earlier, name).is_some_and(|old| !record.has_tests(name, &old)) {
            renewal.changed_tests.push(name.clone());
        }
    }
    for name in earlier.starters.keys() {
        let folder = format!("crates/{name}");
        // A present exercise is still in the course, even if it lacks the full version of a part.
        let is_withdrawn = !is_exported(&name) && !present.contains(name);
        if is_withdrawn && workspace.join(&folder).is_dir() {
            renewal.obsolete.push(folder);
        }
    }
    renewal
}

/// The checksum of an exercise's tests before the update.
fn earlier_tests_checksum(earlier: &Earlier, name: &str) -> Option<String> {
    let record = &earlier.record;
    if record.files.contains_key(&catalogue::contract_path(name)) {
        Some(record.tests_of(name))
    } else {
        record.earlier_tests.get(name).cloned()
    }
}

/// Keeps earlier check results valid if only comments have changed in the tests and prototype.
fn carry_over_results(
    workspace: &Path,
    earlier: &Earlier,
    record: &mut Record,
    name: &str,
    files: &Files,
) {
    let before = earlier_tests_checksum(earlier, name).filter(|old| *old != record.tests_of(name));
    let Some(before) = before else {
        return;
    };

    let mut equivalent = Files::new();
    for (path, new) in files {
        if Record::is_test_of(name, path)
            && let Some(old) = read_text(&workspace.join(path))
            && is_equivalent(path, &old, new)
        {
            equivalent.insert(path.clone(), old);
        }
    }
    let tests = files.keys().filter(|path| Record::is_test_of(name, path));
    // A matching checksum proves that we compared exactly the files of the previous export.
    let mut found = Record::default();
    found.set_files(&equivalent);
    if equivalent.len() == tests.count() && found.tests_of(name) == before {
        let known = record.equivalent_tests.entry(name.to_owned());
        known.or_default().push(before);
    } else {
        record.equivalent_tests.remove(name);
    }
}

fn is_equivalent(path: &str, old: &str, new: &str) -> bool {
    old == new || path.ends_with(".rs") && is_same_code(old, new)
}

/// Keeps only the `sources` of exercises whose starter has changed. We compare the catalogues,
/// since the workspace may have no record. A source whose origin is unknown is kept too.
fn with_changed_starter(mut sources: Vec<String>, earlier: &Earlier, files: &Files) -> Vec<String> {
    let is_unknown = |path: &str| earlier.record.files.get(path).is_some_and(String::is_empty);
    for (name, starter) in earlier::starter_checksums(&files[catalogue::PATH]) {
        if earlier
            .starters
            .get(&name)
            .is_none_or(|old| *old == starter)
        {
            sources
                .retain(|path| is_unknown(path) || !path.starts_with(&format!("crates/{name}/")));
        }
    }
    sources
}

/// Copies the files into a new folder, and returns each path with that of its backup. The folder's
/// name begins with a dot, so that the grader does not mistake it for a second solution.
fn back_up(workspace: &Path, paths: &[String]) -> Result<Vec<(String, String)>, ExportError> {
    let folder = (1..=u32::MAX)
        .map(|number| format!(".before-update-{number}"))
        .find(|folder| workspace.join(folder).symlink_metadata().is_err())
        .expect("no folder has that many entries");
    let mut backups = Vec::new();
    for path in paths {
        let backup = format!("{folder}/{path}");
        let to = workspace.join(&backup);
        std::fs::create_dir_all(to.parent().expect("it is in the folder"))
            .and_then(|()| std::fs::copy(workspace.join(path), &to))
            .map_err(update_error(workspace, path))?;
        backups.push((path.clone(), backup));
    }
    Ok(backups)
}
