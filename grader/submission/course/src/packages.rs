//! Finds the checkout's packages and the dependencies between them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use toml_edit::{DocumentMut, Item, TableLike};

use super::{Course, CourseError, read};

const DEPENDENCIES: &str = "dependencies";
const DEV_DEPENDENCIES: &str = "dev-dependencies";

impl Course {
    /// Returns the folders of the local packages that the package in `user` depends on, directly or
    /// indirectly. Optional ones do not count, and its dev-dependencies only with `tests`.
    pub fn built_with(&self, user: &Path, tests: bool) -> Result<BTreeSet<PathBuf>, CourseError> {
        let shared = self.workspace_dependencies()?;
        let mut found = BTreeSet::new();
        let kinds: &[&str] = if tests {
            &[DEPENDENCIES, DEV_DEPENDENCIES]
        } else {
            &[DEPENDENCIES]
        };
        let mut pending = direct_dependencies(user, kinds, &shared)?;
        while let Some(folder) = pending.pop() {
            if found.insert(folder.clone()) {
                let indirect = direct_dependencies(&folder, &[DEPENDENCIES], &shared);
                pending.extend(indirect.map_err(|error| CourseError::Unreadable {
                    path: user.join("Cargo.toml"),
                    fault: format!("needs a package that cannot be used: {error}"),
                })?);
            }
        }
        Ok(found)
    }

    /// Returns the exercises that `exercise` depends on, in course order.
    pub fn exercises_used_by(&self, exercise: &str) -> Result<Vec<&str>, CourseError> {
        let used = self.built_with(&self.folder_of_package(exercise)?, false)?;
        let entries = self.entries().iter().map(|entry| entry.package.as_str());
        Ok(entries
            .filter(|name| used.contains(&self.folder_of(name)))
            .collect())
    }

    /// Returns the folder of the package called `name`. If the workspace has no such member, this
    /// is the folder that it would have in `crates/`.
    pub fn folder_of_package(&self, name: &str) -> Result<PathBuf, CourseError> {
        let found = self.find_package(name)?;
        Ok(found.unwrap_or_else(|| self.folder_of(name)))
    }

    /// Returns the folder of the workspace member called `name`, if there is one.
    pub fn find_package(&self, name: &str) -> Result<Option<PathBuf>, CourseError> {
        let manifest = read_manifest(&self.root().join("Cargo.toml"))?;
        let Some(members) = lookup(&manifest, "workspace", "members").and_then(Item::as_array)
        else {
            return Ok(None);
        };
        for member in members.iter().filter_map(toml_edit::Value::as_str) {
            // For a pattern such as `crates/*`, we try only the folder with the package's name.
            let folder = self.root().join(member.replace('*', name));
            if let Ok(manifest) = read_manifest(&folder.join("Cargo.toml"))
                && lookup(&manifest, "package", "name").and_then(Item::as_str) == Some(name)
            {
                return Ok(Some(folder));
            }
        }
        Ok(None)
    }

    /// Returns the folders of the path dependencies in `[workspace.dependencies]`, by name.
    fn workspace_dependencies(&self) -> Result<BTreeMap<String, PathBuf>, CourseError> {
        let manifest = read_manifest(&self.root().join("Cargo.toml"))?;
        let table = lookup(&manifest, "workspace", DEPENDENCIES).and_then(Item::as_table_like);
        let mut folders = BTreeMap::new();
        for (name, dependency) in table.into_iter().flat_map(TableLike::iter) {
            if let Some(path) = dependency.get("path").and_then(Item::as_str) {
                folders.insert(name.to_owned(), self.root().join(path));
            }
        }
        Ok(folders)
    }
}

/// Returns the folders of the local packages that a manifest requires in the tables `kinds`.
fn direct_dependencies(
    folder: &Path,
    kinds: &[&str],
    shared: &BTreeMap<String, PathBuf>,
) -> Result<Vec<PathBuf>, CourseError> {
    let manifest = read_manifest(&folder.join("Cargo.toml"))?;
    let tables = kinds
        .iter()
        .filter_map(|kind| manifest.get(kind)?.as_table_like());
    let mut folders = Vec::new();
    for (name, dependency) in tables.flat_map(TableLike::iter) {
        if dependency.get("optional").and_then(Item::as_bool) == Some(true) {
            continue;
        }
        if let Some(path) = dependency.get("path").and_then(Item::as_str) {
            folders.push(path_clean::clean(folder.join(path)));
        } else if dependency.get("workspace").is_some()
            && let Some(path) = shared.get(name)
        {
            folders.push(path.clone());
        }
    }
    Ok(folders)
}

fn lookup<'a>(manifest: &'a DocumentMut, table: &str, key: &str) -> Option<&'a Item> {
    manifest.get(table)?.get(key)
}

pub(super) fn read_manifest(path: &Path) -> Result<DocumentMut, CourseError> {
    let parsed = read(path)?.parse();
    parsed.map_err(|error| CourseError::unreadable(path, format!("is not TOML: {error}")))
}
