//! Which packages of the checkout a package is built with.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use toml_edit::{DocumentMut, Item, TableLike};

use super::{Course, CourseError, read};

/// Where a manifest lists what a package is built with, and what only its tests are.
const BUILT_WITH: &str = "dependencies";
const TESTED_WITH: &str = "dev-dependencies";

impl Course {
    /// The folders of all packages of this checkout that the one in `user` is built with, those behind
    /// others included; with `tests`, also those that only its tests use.
    ///
    /// # Errors
    ///
    /// A manifest cannot be read.
    pub fn built_with(&self, user: &Path, tests: bool) -> Result<BTreeSet<PathBuf>, CourseError> {
        let shared = self.shared_folders()?;
        let mut found = BTreeSet::new();
        let mut next = Vec::new();
        let kinds: &[&str] = if tests {
            &[BUILT_WITH, TESTED_WITH]
        } else {
            &[BUILT_WITH]
        };
        next.extend(neighbours(user, kinds, &shared)?);
        while let Some(folder) = next.pop() {
            if found.insert(folder.clone()) {
                let behind = neighbours(&folder, &[BUILT_WITH], &shared);
                next.extend(behind.map_err(|fault| CourseError::Unreadable {
                    path: user.join("Cargo.toml"),
                    fault: format!("needs a package that cannot be used: {fault}"),
                })?);
            }
        }
        Ok(found)
    }

    /// The exercises among them, in course order.
    ///
    /// # Errors
    ///
    /// As for [`built_with`](Self::built_with).
    pub fn exercises_used_by(&self, exercise: &str) -> Result<Vec<&str>, CourseError> {
        let used = self.built_with(&self.folder_of_package(exercise)?, false)?;
        let entries = self.entries().iter().map(|entry| entry.package.as_str());
        Ok(entries
            .filter(|name| used.contains(&self.folder_of(name)))
            .collect())
    }

    /// The folder of the package called `name`. One that is no member of the workspace belongs in `crates/`.
    ///
    /// # Errors
    ///
    /// The workspace's manifest cannot be read.
    pub fn folder_of_package(&self, name: &str) -> Result<PathBuf, CourseError> {
        let found = self.find_package(name)?;
        Ok(found.unwrap_or_else(|| self.folder_of(name)))
    }

    /// The folder of the workspace's member called `name`, wherever the workspace keeps it.
    ///
    /// # Errors
    ///
    /// The workspace's manifest cannot be read.
    pub fn find_package(&self, name: &str) -> Result<Option<PathBuf>, CourseError> {
        let manifest = parsed(&self.root().join("Cargo.toml"))?;
        let members = manifest.get("workspace").and_then(|it| it.get("members"));
        let members = members.and_then(Item::as_array).into_iter().flatten();
        let mut folders = members
            .filter_map(toml_edit::Value::as_str)
            .map(|member| self.root().join(member.replace('*', name)));
        Ok(folders.find(|folder| {
            parsed(&folder.join("Cargo.toml")).is_ok_and(|member| {
                let package = member.get("package").and_then(|it| it.get("name"));
                package.and_then(Item::as_str) == Some(name)
            })
        }))
    }

    /// The folders that the workspace's manifest gives to names.
    fn shared_folders(&self) -> Result<BTreeMap<String, PathBuf>, CourseError> {
        let manifest = parsed(&self.root().join("Cargo.toml"))?;
        let shared = manifest
            .get("workspace")
            .and_then(|it| it.get("dependencies"));
        let shared = shared
            .and_then(Item::as_table_like)
            .into_iter()
            .flat_map(TableLike::iter);
        let folder = |item: &Item| Some(self.root().join(item.get("path")?.as_str()?));
        Ok(shared
            .filter_map(|(name, item)| Some((name.to_owned(), folder(item)?)))
            .collect())
    }
}

fn neighbours(
    folder: &Path,
    kinds: &[&str],
    shared: &BTreeMap<String, PathBuf>,
) -> Result<Vec<PathBuf>, CourseError> {
    let manifest = parsed(&folder.join("Cargo.toml"))?;
    let lists = kinds
        .iter()
        .filter_map(|kind| manifest.get(kind)?.as_table_like());
    let dependencies = lists.flat_map(TableLike::iter);
    let path = |(name, item): (&str, &Item)| match item.get("path") {
        Some(path) => Some(plain(&folder.join(path.as_str()?))),
        None => item
            .get("workspace")
            .and_then(|_| shared.get(name))
            .cloned(),
    };
    Ok(dependencies.filter_map(path).collect())
}

/// The path without its `..`, so that one folder has one path.
fn plain(path: &Path) -> PathBuf {
    let mut plain = PathBuf::new();
    for part in path.components() {
        match part {
            std::path::Component::ParentDir => drop(plain.pop()),
            std::path::Component::CurDir => {}
            part => plain.push(part),
        }
    }
    plain
}

fn parsed(path: &Path) -> Result<DocumentMut, CourseError> {
    read(path)?
        .parse()
        .map_err(|error| CourseError::Unreadable {
            path: path.to_owned(),
            fault: format!("is not TOML: {error}"),
        })
}
