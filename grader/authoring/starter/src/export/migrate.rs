//! Works out what the workspaces of earlier releases did not record.
//!
//! An update relies on a [`Record`] of what the last export wrote. An old workspace may have an
//! incomplete record, or none at all.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::path::Path;

use formats::catalogue::{self, Catalogue};
use formats::exported::{Given, PROJECT_ANCHOR, Record, checksum};
use formats::version::{Version, Versions};
use source::{Files, ROOT_FILE, read_modules};
use toml_edit::{Array, DocumentMut};

use super::destination::{read_json, read_text, remove_leftovers};
use super::lock::{self, LOCK};
use super::undo;

/// The end of the README's first line.
const TITLE_END: &str = ": your workspace";
/// The packages that `tools/` may contain in a workspace without a record.
const UNRECORDED_TOOLS: [&str; 4] = ["student", "rules", "testbed", "spacetime"];

/// Recognises a workspace without a record by its catalogue, or else by the title of its README.
pub(super) fn is_unrecorded_workspace(folder: &Path) -> bool {
    let readme = read_text(&folder.join("README.md")).unwrap_or_default();
    let title = readme.lines().next().unwrap_or_default();
    let has_catalogue = folder.join(catalogue::PATH).is_file();
    folder.join("crates").is_dir() && (title.ends_with(TITLE_END) || has_catalogue)
}

/// Returns the version of each exercise in a `workspace`. Any other folder has none.
pub fn versions_in(workspace: &Path) -> Versions {
    let record: Record = read_json(&workspace.join(Record::PATH)).unwrap_or_default();
    if !record.versions.is_empty() {
        return record.versions;
    }

    // Release 0.5.0 had the versions only at the end of the exercises' titles.
    let catalogue: Option<Catalogue> = read_json(&workspace.join(catalogue::PATH));
    let exercises = catalogue.into_iter().flat_map(|it| it.exercises);
    let versions = exercises.map(|exercise| {
        let is_syllabus = exercise.spec.title.ends_with(" (syllabus version)");
        (exercise.spec.package, Version::syllabus_if(is_syllabus))
    });
    versions.collect()
}

/// Adds the exported `manifest` to a `record` that was stored without it. The manifest for `check`
/// has the same dependencies, and the record's files show the members.
pub(super) fn add_manifest(record: &mut Record, given: &Given) {
    let for_check = given.root.get("Cargo.toml");
    if record.manifest.is_none()
        && let Some(mut manifest) = for_check.and_then(|text| text.parse::<DocumentMut>().ok())
        && let Some(members) = manifest
            .get_mut("workspace")
            .and_then(|workspace| workspace.get_mut("members"))
    {
        let paths = record.files.keys();
        let folders = paths.filter_map(|path| path.strip_suffix("/Cargo.toml"));
        *members = toml_edit::value(folders.collect::<Array>());
        record.manifest = Some(manifest.to_string());
    }
}

/// Adds `left_out` to a learner's `record` that was stored without it. `missing` are the exercises
/// that the workspace lacks. This has to precede the update, which overwrites the evidence.
pub(super) fn add_left_out(
    record: &mut Record,
    workspace: &Path,
    missing: Vec<String>,
    given: &Given,
) {
    let stored: serde_json::Value = read_json(&workspace.join(Record::PATH)).unwrap_or_default();
    if record.course.is_some() && stored.get("left_out").is_none() {
        record.left_out.extend(infer_left_out(missing, given));
    }
}

/// Returns those of the `missing` exercises that were left out on purpose, for a record that has no
/// such list. The workspace keeps a copy of the course's whole lock file, so an exercise is new
/// only if that copy does not name it.
fn infer_left_out(mut missing: Vec<String>, given: &Given) -> Vec<String> {
    if let Some(known) = given
        .root
        .get(LOCK)
        .and_then(|text| lock::local_packages(text))
    {
        missing.retain(|name| known.contains(name));
    }
    missing
}

/// Builds a record for a workspace that has none. `starters` has the checksums from its catalogue,
/// which are the only evidence that a file is untouched.
pub(super) fn reconstruct_record(workspace: &Path, starters: &BTreeMap<String, String>) -> Record {
    let mut record = Record::default();
    let mut untouched = Files::new();
    for (name, starter) in starters {
        let folder = format!("crates/{name}");
        let Ok(library) = read_modules(ROOT_FILE, |path| {
            Ok::<_, Infallible>(read_text(&workspace.join(&folder).join(path)))
        });
        if catalogue::checksum(&library) == *starter {
            let files = library.into_iter();
            untouched.extend(files.map(|(path, text)| (format!("{folder}/{path}"), text)));
        }

        // Assume that the student's results belong to the tests that are on disk now.
        let mut tests = files_below(workspace, &format!("{folder}/public"));
        tests.extend(files_below(workspace, &catalogue::contract_path(name)));
        record.set_files(&tests);
        let tests = record.tests_of(name);
        record.earlier_tests.insert(name.clone(), tests);
    }
    record.set_files(&untouched);

    // We know that the tools' sources were exported, but not what they contained. No file has an
    // empty checksum, so each is backed up before it is replaced.
    for package in UNRECORDED_TOOLS {
        for path in files_below(workspace, &format!("tools/{package}/src")).into_keys() {
            record.files.insert(path, String::new());
        }
    }
    record
}

/// Whether release 0.6.0 may have been interrupted during a change of version. It kept no list of
/// the files that it had written, so some may belong to another version than the record says.
pub(super) fn may_have_mixed_versions(record: &Record, workspace: &Path) -> bool {
    let has_other_handout = |name: &String| {
        let path = format!("crates/{name}/README.md");
        let recorded = record.files.get(&path);
        recorded.is_some() && current_checksum(workspace, &path).as_ref() != recorded
    };
    let mut moved = record.first_versions.keys();
    !undo::has_begun(workspace) && (has_unfinished_move(record) || moved.any(has_other_handout))
}

fn has_unfinished_move(record: &Record) -> bool {
    let mut wanted = record.versions.iter();
    wanted
        .any(|(name, wanted)| undo::exported_version(record, name).is_some_and(|it| it != *wanted))
}

/// Adds the files that a move has written to the record, so that they do not count as edited. The
/// course has these `files` in the wanted versions, and the `other` files in the other ones.
pub(super) fn recognise_other_versions(
    record: &mut Record,
    workspace: &Path,
    files: &Files,
    other: &Files,
) {
    let is_unfinished = has_unfinished_move(record);
    let sum_in = |files: &Files, path: &str| files.get(path).map(|it| checksum(it.as_bytes()));

    for path in files.keys().chain(other.keys()) {
        remove_leftovers(&workspace.join(path));
    }

    // The sources of a started exercise keep their version when it moves.
    let mut started = Vec::new();
    for name in record.first_versions.keys() {
        let folder = format!("crates/{name}/src/");
        let is_edited = |(path, text): (&String, &String)| {
            let recorded = record.files.get(path).cloned();
            let starters = [recorded, sum_in(files, path), sum_in(other, path)];
            !starters.contains(&Some(checksum(text.as_bytes())))
        };
        if files_below(workspace, &folder).iter().any(is_edited) {
            started.push(folder);
        }
    }

    for (path, text) in other {
        if files.get(path) == Some(text) || started.iter().any(|folder| path.starts_with(folder)) {
            continue;
        }
        let current = current_checksum(workspace, path);
        let Some(current) = current.filter(|sum| record.files.get(path) != Some(sum)) else {
            continue;
        };
        if current == checksum(text.as_bytes()) {
            record.files.insert(path.clone(), current);
            // The manifest was merged before any other file was written.
            record.manifest = other.get("Cargo.toml").cloned();
        } else if is_unfinished {
            // This may be an earlier release's text or the student's, so it gets a backup.
            record.files.insert(path.clone(), String::new());
        }
    }
}

/// Leaves an empty package in the place of `tools/rules`, if a class's workspace has that one.
///
/// Students list their projects directly above it in `Cargo.toml`. If the update removed its line,
/// each of them would get a merge conflict when they pull.
pub(super) fn keep_line_below_projects(record: &Record, files: &mut Files) {
    const PACKAGE: &str = "[package]\nname = \"rules\"\nedition.workspace = true\n";
    const LIBRARY: &str = "//! This package is empty. Its line in the workspace's `Cargo.toml`\n\
                           //! lets git merge your projects with an update.\n";

    let has_rules = record.files.contains_key("tools/rules/Cargo.toml");
    if record.course.is_none()
        && has_rules
        && let Some(manifest) = files.get_mut("Cargo.toml")
        && let Some(position) = manifest.find(PROJECT_ANCHOR)
    {
        manifest.insert_str(position + PROJECT_ANCHOR.len(), "\n    \"tools/rules\",");
        files.insert("tools/rules/Cargo.toml".to_owned(), PACKAGE.to_owned());
        files.insert("tools/rules/src/lib.rs".to_owned(), LIBRARY.to_owned());
    }
}

fn current_checksum(workspace: &Path, path: &str) -> Option<String> {
    Some(checksum(read_text(&workspace.join(path))?.as_bytes()))
}

/// Reads the text files at or below `path`, keyed by their paths in the workspace. Unreadable ones
/// are skipped, so the record makes no claim about them.
fn files_below(workspace: &Path, path: &str) -> Files {
    walkdir::WalkDir::new(workspace.join(path))
        .into_iter()
        .flatten()
        .filter_map(|entry| {
            let inner = entry.path().strip_prefix(workspace).ok()?.to_str()?;
            Some((inner.replace('\\', "/"), read_text(entry.path())?))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::{Given, LOCK, infer_left_out};

    #[test]
    fn an_exercise_was_left_out_only_if_the_course_had_it_already() {
        let mut given = Given::default();
        let lock = "[[package]]\nname = 'raft-core'\n[[package]]\nname = 'sharded-store'\n";
        given.root.insert(LOCK.to_owned(), lock.to_owned());
        let left_out = |missing: &str| {
            infer_left_out(missing.split(' ').map(String::from).collect(), &given).join(" ")
        };
        assert_eq!(
            left_out("raft-core sharded-store new"),
            "raft-core sharded-store"
        );
    }
}
