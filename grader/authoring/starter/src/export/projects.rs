//! What an update does to the workspace's manifest for the student's own projects.

use std::path::{Component, Path};

use formats::exported::{PROJECTS, package_name, with_optimised_tests, with_project};
use source::Files;
use toml_edit::{Array, DocumentMut, Item, Value};

use super::destination::read_text;
use super::earlier::Earlier;

pub(super) const MANIFEST: &str = "Cargo.toml";

/// A package in the folder `projects`.
struct Project {
    /// The name of its folder.
    name: String,
    package: String,
}

impl Project {
    /// Lists the projects of a workspace, except those that are cargo workspaces of their own.
    fn list(workspace: &Path) -> Vec<Self> {
        // The folder exists only once the student has created a project.
        let Ok(entries) = std::fs::read_dir(workspace.join(PROJECTS)) else {
            return Vec::new();
        };
        let mut projects: Vec<_> = entries
            .flatten()
            .filter_map(|entry| Self::read(&entry.path()))
            .collect();
        projects.sort_by(|left, right| left.name.cmp(&right.name));
        projects
    }

    fn read(folder: &Path) -> Option<Self> {
        let manifest = read_text(&folder.join(MANIFEST))?;
        if manifest
            .parse::<DocumentMut>()
            .is_ok_and(|document| document.contains_key("workspace"))
        {
            return None;
        }
        let name = folder.file_name()?.to_str()?;
        Some(Self {
            name: name.to_owned(),
            package: package_name(&manifest).unwrap_or(name).to_owned(),
        })
    }

    fn folder(&self) -> String {
        format!("{PROJECTS}/{}", self.name)
    }

    fn is_member(&self, manifest: &DocumentMut) -> bool {
        let is_in = |key: &str| {
            let list = manifest["workspace"].get(key).and_then(Item::as_array);
            list.is_some_and(|list| covers(list, &self.folder()))
        };
        is_in("members") && !is_in("exclude")
    }
}

/// Adds every project to a `manifest` that replaces a missing or unreadable one.
pub(super) fn add_all(workspace: &Path, manifest: DocumentMut) -> DocumentMut {
    let mut text = manifest.to_string();
    for project in Project::list(workspace) {
        text = with_project(&text, &project.name).unwrap_or(text);
    }
    text.parse().unwrap_or(manifest)
}

/// Removes the members that would stop every command of cargo: those that were deleted or
/// withdrawn, and projects with the name of a package in the course's `files`. Such projects are
/// excluded, so that they still build in their own folders, which this function returns.
pub(super) fn remove_unusable(
    workspace: &Path,
    manifest: &mut DocumentMut,
    earlier: &Earlier,
    files: &Files,
) -> Vec<String> {
    let course_packages: Vec<&str> = files
        .iter()
        .filter(|(path, _)| path.ends_with(MANIFEST))
        .filter_map(|(_, text)| package_name(text))
        .collect();
    let mut clashing = Project::list(workspace);
    clashing.retain(|project| {
        project.is_member(manifest) && course_packages.contains(&project.package.as_str())
    });
    let excluded: Vec<String> = clashing.iter().map(Project::folder).collect();

    let is_unusable = |entry: &str| {
        let folder = parts(entry).join("/");
        let path = format!("{folder}/{MANIFEST}");
        if entry.contains(['*', '?', '[']) || files.contains_key(&path) {
            return false;
        }
        excluded.contains(&folder)
            || earlier.record.files.contains_key(&path)
            || !workspace.join(entry).join(MANIFEST).is_file()
    };
    let mut removed_packages: Vec<String> = clashing
        .into_iter()
        .map(|project| project.package)
        .collect();
    for key in ["members", "default-members"] {
        let list = get_nested_mut(manifest, &["workspace", key]).and_then(Item::as_array_mut);
        let Some(list) = list else { continue };
        for entry in list
            .iter()
            .filter_map(Value::as_str)
            .filter(|entry| is_unusable(entry))
        {
            // `crates/ring/simulation` holds the package `ring-simulation`.
            if let [_, names @ ..] = parts(entry).as_slice() {
                removed_packages.push(names.join("-"));
            }
        }
        list.retain(|entry| !entry.as_str().is_some_and(is_unusable));
    }

    // Cargo warns about a profile for a package that the workspace does not have.
    for profile in ["dev", "test"] {
        let table = get_nested_mut(manifest, &["profile", profile, "package"]);
        if let Some(table) = table.and_then(Item::as_table_like_mut) {
            for package in &removed_packages {
                table.remove(package);
            }
        }
    }

    for folder in &excluded {
        let list = manifest["workspace"]["exclude"].or_insert(toml_edit::value(Array::new()));
        if let Some(list) = list.as_array_mut() {
            list.push(folder);
        }
    }
    excluded
}

/// Returns the text of the `manifest`, with the settings that optimise its projects' tests.
pub(super) fn with_test_profiles(
    workspace: &Path,
    manifest: &DocumentMut,
    files: &Files,
) -> String {
    let mut text = manifest.to_string();
    if files.contains_key("tools/testbed/Cargo.toml") {
        for project in Project::list(workspace) {
            if project.is_member(manifest) {
                text = with_optimised_tests(&text, &project.package);
            }
        }
    }
    text
}

/// Whether a list of members has this `folder`, by name or through a pattern such as `crates/*`.
pub(super) fn covers(list: &Array, folder: &str) -> bool {
    let folder = parts(folder);
    let matches = |pattern: &str, name: &str| match pattern.split_once('*') {
        Some((start, end)) => name
            .strip_prefix(start)
            .is_some_and(|rest| rest.ends_with(end)),
        None => pattern == name,
    };
    list.iter()
        .filter_map(Value::as_str)
        .map(parts)
        .any(|entry| {
            entry.len() == folder.len()
                && entry
                    .iter()
                    .zip(&folder)
                    .all(|(pattern, name)| matches(pattern, name))
        })
}

/// Splits a path into its names, so that `./projects/chain/` equals `projects/chain`.
fn parts(path: &str) -> Vec<&str> {
    Path::new(path)
        .components()
        .filter(|part| *part != Component::CurDir)
        .filter_map(|part| part.as_os_str().to_str())
        .collect()
}

/// Looks up a nested key. Unlike indexing, this does not create the tables on the way.
fn get_nested_mut<'a>(manifest: &'a mut DocumentMut, keys: &[&str]) -> Option<&'a mut Item> {
    keys.iter().try_fold(manifest.as_item_mut(), |item, key| {
        item.as_table_like_mut()?.get_mut(key)
    })
}
