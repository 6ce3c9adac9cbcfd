//! The lock file of the students' workspace.

use std::path::Path;
use std::process::{Command, Stdio};

use toml_edit::{DocumentMut, Item, Table, Value};

pub(super) const LOCK: &str = "Cargo.lock";

/// Asks cargo to remove unused packages from the lock file, and returns the file's new checksum.
/// Versions do not change. A failure is ignored, since the student's first build does the same.
pub(super) fn prune(workspace: &Path) -> Option<String> {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let _ = Command::new(cargo)
        .args(["update", "--workspace", "--offline", "--quiet"])
        .arg("--manifest-path")
        .arg(workspace.join("Cargo.toml"))
        .stdin(Stdio::null())
        .output();
    let bytes = std::fs::read(workspace.join(LOCK)).ok()?;
    Some(formats::exported::checksum(&bytes))
}

/// Returns the course's `new` lock file, with the versions that the student's `own` lock file has
/// chosen for the libraries of projects. `base` is the lock file that was exported earlier. Returns
/// `None` if there is no such library, or if a file cannot be parsed.
pub(super) fn with_own_versions(own: &str, base: &str, new: &str) -> Option<String> {
    let own: DocumentMut = own.parse().ok()?;
    let base: DocumentMut = base.parse().ok()?;
    let mut new: DocumentMut = new.parse().ok()?;

    // If the student never changed the course's version of a library, let the course upgrade it.
    let mut kept = libraries_of_projects(&own, &base);
    kept.retain(|library| {
        let is_same = |other: &Table| {
            is_compatible(other, library) && field(other, "version") == field(library, "version")
        };
        !packages(&base).any(is_same)
            || !packages(&new).any(|package| is_compatible(package, library))
    });
    if kept.is_empty() {
        return None;
    }

    // Cargo sorts the packages and repairs the references between them.
    let list = new.get_mut("package")?.as_array_of_tables_mut()?;
    list.retain(|package| !kept.iter().any(|library| is_compatible(package, library)));
    list.extend(kept.into_iter().cloned());
    Some(new.to_string())
}

/// Returns the names of the packages that are not downloaded, or `None` if `lock` is not TOML.
pub(super) fn local_packages(lock: &str) -> Option<Vec<String>> {
    let lock: DocumentMut = lock.parse().ok()?;
    let names = packages(&lock)
        .filter(|package| !package.contains_key("source"))
        .filter_map(|package| field(package, "name"));
    Some(names.map(str::to_owned).collect())
}

/// Returns the libraries that the student's own packages use, directly or through other libraries.
fn libraries_of_projects<'a>(own: &'a DocumentMut, base: &DocumentMut) -> Vec<&'a Table> {
    let (mut unused, mut waiting): (Vec<_>, Vec<_>) =
        packages(own).partition(|package| package.contains_key("source"));
    waiting.retain(|package| !packages(base).any(|exported| is_compatible(exported, package)));

    let mut used = Vec::new();
    while let Some(package) = waiting.pop() {
        let dependencies = package.get("dependencies").and_then(Item::as_array);
        for dependency in dependencies.into_iter().flatten().filter_map(Value::as_str) {
            let name = dependency.split(' ').next();
            for library in unused.extract_if(.., |library| field(library, "name") == name) {
                used.push(library);
                waiting.push(library);
            }
        }
    }
    used
}

/// Whether these are semver-compatible versions of one package, of which cargo allows only one.
fn is_compatible(left: &Table, right: &Table) -> bool {
    /// Returns the position and value of the first part of the version that is not 0.
    fn series(package: &Table) -> Option<(usize, &str)> {
        let mut numbers = field(package, "version")?.split('.').enumerate();
        numbers.find(|(_, number)| *number != "0")
    }
    field(left, "name") == field(right, "name")
        && field(left, "source") == field(right, "source")
        && series(left) == series(right)
}

fn packages(lock: &DocumentMut) -> impl Iterator<Item = &Table> {
    lock.get("package")
        .and_then(Item::as_array_of_tables)
        .into_iter()
        .flatten()
}

fn field<'a>(package: &'a Table, key: &str) -> Option<&'a str> {
    package.get(key)?.as_str()
}

#[cfg(test)]
mod tests {
    use super::{field, packages, with_own_versions};

    /// Writes a lock file for `libraries` such as `a@1.0.0 b@2.0.0`. Each depends on `inner`.
    fn lock(libraries: &str) -> String {
        let mut text = String::new();
        for (name, version) in libraries.split(' ').filter_map(|it| it.split_once('@')) {
            text += &format!("[[package]]\nname = '{name}'\nversion = '{version}'\n");
            text += "source = 'registry'\ndependencies = ['inner']\n";
        }
        text
    }

    #[test]
    fn only_the_versions_that_a_project_has_chosen_are_kept() {
        let base = lock("pinned@1.2.0 shared@1.0.0 unrelated@1.0.0");
        let own = lock("inner@0.3.1 pinned@1.1.0 shared@1.0.0 unrelated@1.0.5")
            + "[[package]]\nname = 'chain'\ndependencies = ['pinned 1.1.0', 'shared']\n";
        let new = lock("inner@0.4.0 pinned@1.3.0 shared@1.1.0 unrelated@1.1.0");
        let merged = with_own_versions(&own, &base, &new)
            .unwrap()
            .parse()
            .unwrap();
        let mut actual: Vec<String> = packages(&merged)
            .map(|it| {
                ["name", "version"]
                    .map(|key| field(it, key).unwrap())
                    .join("@")
            })
            .collect();
        actual.sort();
        assert_eq!(
            actual.join(" "),
            "inner@0.3.1 inner@0.4.0 pinned@1.1.0 shared@1.1.0 unrelated@1.1.0"
        );
    }
}
