//! Extracts the part of `Cargo.lock` that affects one exercise, so that a new dependency of another
//! exercise does not invalidate its recipe.

use std::collections::{BTreeMap, BTreeSet};

/// A package of the lock file.
#[derive(Debug, Default)]
pub(super) struct Package<'a> {
    pub(super) name: &'a str,
    pub(super) version: &'a str,
    /// The package's lines in the file: its name, version, source, checksum and dependencies.
    lines: Vec<&'a str>,
    /// The names of the dependencies, with a version if the name is ambiguous.
    dependencies: Vec<&'a str>,
}

/// Returns the lines of `lock` that describe `root` and all of its transitive dependencies. Returns
/// every line if `root` is not in the file.
pub(super) fn lines_about<'a>(lock: &'a str, root: &str) -> Vec<&'a str> {
    let mut by_name: BTreeMap<&str, Vec<Package<'_>>> = BTreeMap::new();
    for package in packages(lock) {
        by_name.entry(package.name).or_default().push(package);
    }
    if !by_name.contains_key(root) {
        return lock.lines().collect();
    }
    let mut found = BTreeSet::new();
    let mut lines = Vec::new();
    let mut open = vec![root];
    while let Some(wanted) = open.pop() {
        // `rand`, `rand 0.9.2` or `rand 0.9.2 (registry+…)`.
        let mut words = wanted.split(' ');
        let name = words.next().unwrap_or_default();
        let version = words.next();
        for package in by_name.get(name).into_iter().flatten() {
            let is_meant = version.is_none_or(|version| version == package.version);
            if is_meant && found.insert((package.name, package.version)) {
                lines.extend(&package.lines);
                open.extend(&package.dependencies);
            }
        }
    }
    lines
}

/// Lists the packages. Cargo always writes the file in the same format, so it can be read line by
/// line without a TOML parser.
pub(super) fn packages(lock: &str) -> impl Iterator<Item = Package<'_>> {
    lock.split("[[package]]").skip(1).map(parse_package)
}

fn parse_package(text: &str) -> Package<'_> {
    let mut package = Package::default();
    for line in text.lines().map(str::trim).filter(|line| !line.is_empty()) {
        package.lines.push(line);
        let Some(value) = line.split('"').nth(1) else {
            continue;
        };
        match line.split_once(" = ") {
            Some(("name", _)) => package.name = value,
            Some(("version", _)) => package.version = value,
            Some(_) => {}
            None => package.dependencies.push(value),
        }
    }
    package
}

#[cfg(test)]
mod tests {
    use super::lines_about;

    const LOCK: &str = r#"version = 4

[[package]]
name = "clock"
version = "0.1.0"
dependencies = [
 "rand 0.9.2",
 "serde",
]

[[package]]
name = "rand"
version = "0.8.5"
checksum = "old"

[[package]]
name = "rand"
version = "0.9.2"
checksum = "new"

[[package]]
name = "serde"
version = "1.0.0"
checksum = "s"

[[package]]
name = "sqlite"
version = "3.0.0"
checksum = "q"
"#;

    #[test]
    fn only_what_an_exercise_is_built_with_counts() {
        let about = |lock: &str, root: &str| lines_about(lock, root).join("\n");
        let before = about(LOCK, "clock");
        let mentioned = ["\"new\"", "\"s\"", "\"old\"", "sqlite"].map(|it| before.contains(it));
        assert_eq!(mentioned, [true, true, false, false], "{before}");
        let with_other = |checksum| about(&LOCK.replace(checksum, "\"another\""), "clock");
        assert_eq!(before, with_other("\"q\""));
        assert_ne!(before, with_other("\"s\""));
    }

    #[test]
    fn a_package_that_is_not_there_depends_on_everything() {
        assert_eq!(lines_about(LOCK, "raft").len(), LOCK.lines().count());
    }
}
