//! Derives the manifests of a student's workspace from those of the course.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use course::Exercise;
use source::{Files, ROOT_FILE};
use toml_edit::{Array, DocumentMut, Item, TableLike};

use crate::derive::UNKEPT_LINTS;

/// A manifest that students cannot be given.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{} {fault}", path.display())]
pub struct ManifestError {
    /// The manifest.
    pub path: PathBuf,
    /// What is wrong with it, and the remedy.
    pub fault: String,
}

pub(super) type PackageNames = BTreeSet<String>;

/// A package's manifest as students get it.
pub(super) struct Member {
    pub(super) text: String,
    /// The dependencies that the package inherits from the workspace.
    pub(super) used: PackageNames,
}

/// A member of the workspace that helps students to work on the packages in `crates/`.
pub(super) enum Tool {
    /// A package in `tools/`.
    Package(&'static str),
    /// The simulation of the exercise with this name.
    Simulation(String),
}

impl Tool {
    fn folder(&self) -> String {
        match self {
            Self::Package(name) => format!("tools/{name}"),
            Self::Simulation(exercise) => format!("crates/{exercise}/simulation"),
        }
    }

    /// Returns the tool's line in the table that [`PROFILE`] opens.
    fn profile(&self) -> String {
        match self {
            Self::Package(name) => format!("{name} = {{ debug = false, incremental = false }}\n"),
            Self::Simulation(exercise) => format!("{exercise}-simulation = {{ debug = false }}\n"),
        }
    }
}

/// The table of benchmarks is removed, because students do not get their sources.
const BENCHMARKS: &str = "bench";

/// Returns the lint settings for students, without which a starter would warn about every
/// parameter and dependency.
fn lints() -> String {
    let allowed = UNKEPT_LINTS.map(|lint| format!("{lint} = \"allow\"\n"));
    format!(
        "\n# A function that is still to be written does not use its parameters or any crate.\n\
         [workspace.lints.rust]\n{}\n\
         [workspace.lints.cargo]\nunused_dependencies = \"allow\"\n\
         # An update keeps the crates that the course no longer needs, in case a project does.\n\
         unused_workspace_dependencies = \"allow\"\n",
        allowed.concat()
    )
}

const PROFILE: &str = "
# Tools and libraries are compiled once, and faster without debug information.
[profile.dev.package]
\"*\" = { debug = false }
";

/// The tables in which a manifest lists dependencies.
const DEPENDENCIES: [&str; 3] = ["dependencies", "dev-dependencies", "build-dependencies"];

pub(super) fn read(path: &Path) -> Result<DocumentMut, ManifestError> {
    let invalid = |fault: String| ManifestError {
        path: path.to_owned(),
        fault,
    };
    formats::text::read(path)
        .map_err(|error| invalid(format!("cannot be read: {error}")))?
        .parse()
        .map_err(|error| invalid(format!("is not TOML: {error}")))
}

/// Returns the workspace's root manifest, with only the dependencies that are `used`. `crates`
/// names the packages in `crates/`, and `tools` lists the other members.
pub(super) fn workspace(
    root: DocumentMut,
    used: &PackageNames,
    crates: &PackageNames,
    tools: &[Tool],
    files: &Files,
) -> String {
    // We avoid `crates/*`, with which a stray folder would break every cargo command.
    let crates: Vec<String> = crates.iter().map(|name| format!("crates/{name}")).collect();
    let mut members = crates.clone();
    members.extend(tools.iter().map(Tool::folder));
    let mut lists = vec![("members", members)];

    // A plain `cargo test` runs the exercises and their simulations. It skips crates that use the
    // Kafka client, which does not build on Windows, where any workspace may end up.
    if !tools.is_empty() {
        let simulations = tools
            .iter()
            .filter(|tool| matches!(tool, Tool::Simulation(_)))
            .map(Tool::folder);
        let needs_kafka = |folder: &String| {
            let manifest = files.get(&format!("{folder}/Cargo.toml"));
            manifest.is_some_and(|text| text.contains("rdkafka"))
        };
        // Cargo refuses an empty list.
        let has_others = !crates.iter().all(needs_kafka);
        let portable = crates
            .iter()
            .filter(|folder| !(has_others && needs_kafka(folder)));
        lists.push((
            "default-members",
            portable.cloned().chain(simulations).collect(),
        ));
    }
    format!(
        "# If you delete the folder of an exercise or a project, delete its lines in this file \
         too.\n{}{}",
        with_members(root, used, &lists, tools, &lints()),
        tools.iter().map(Tool::profile).collect::<String>()
    )
}

/// The manifest of the workspace that `check` builds in. Its libraries are built as in the
/// students' workspace, so that both share them. No lint is off: `check` itself leaves out the
/// warnings that a `todo!()` causes.
pub(super) fn workspace_for_check(
    root: DocumentMut,
    used: &PackageNames,
    tools: &[Tool],
) -> String {
    let members = ("members", vec!["crates/*".to_owned()]);
    with_members(root, used, &[members], tools, "\n[workspace.lints]\n")
}

/// Reduces the course's `root` manifest to its `[workspace]` table with the `used` dependencies.
/// `lists` gives the folders for keys such as `members`, and `lints` is appended as it is.
fn with_members(
    mut root: DocumentMut,
    used: &PackageNames,
    lists: &[(&str, Vec<String>)],
    tools: &[Tool],
    lints: &str,
) -> String {
    root.retain(|key, _| key == "workspace");
    if let Some(workspace) = table_mut(root.as_table_mut(), "workspace") {
        for key in ["lints", "exclude", "default-members", "metadata"] {
            workspace.remove(key);
        }
        for (key, folders) in lists {
            let mut list = Array::from_iter(folders);
            for entry in list.iter_mut() {
                entry.decor_mut().set_prefix("\n    ");
            }
            list.set_trailing_comma(true);
            list.set_trailing("\n");
            workspace.insert(key, toml_edit::value(list));
        }
        workspace.insert("resolver", toml_edit::value("3"));
        if let Some(mut key) = workspace.key_mut("resolver") {
            key.leaf_decor_mut().clear();
        }
        if let Some(dependencies) = table_mut(workspace, "dependencies") {
            retain(dependencies, |name| used.contains(name));
            relocate_dependencies(dependencies, tools);
        }
    }
    let profile = if tools.is_empty() { "" } else { PROFILE };
    format!("{}\n{lints}{profile}", root.to_string().trim()).replace("\n\n\n", "\n\n")
}

/// Points each path dependency at its folder in the workspace, in `tools/` or `crates/`.
fn relocate_dependencies(dependencies: &mut dyn TableLike, tools: &[Tool]) {
    for (mut name, dependency) in dependencies.iter_mut() {
        // The comment above an entry may describe dependencies that were removed.
        name.leaf_decor_mut().clear();

        if let Some(path) = path_of(dependency) {
            let is_wanted =
                |tool: &&Tool| matches!(tool, Tool::Package(package) if *package == name.get());
            let folder = match tools.iter().find(is_wanted) {
                Some(tool) => tool.folder(),
                None => format!("crates/{}", name.get()),
            };
            let decor = path.decor().clone();
            *path = folder.into();
            *path.decor_mut() = decor;
        }
    }
}

fn table_mut<'a>(parent: &'a mut dyn TableLike, key: &str) -> Option<&'a mut dyn TableLike> {
    parent.get_mut(key)?.as_table_like_mut()
}

fn path_of(dependency: &mut Item) -> Option<&mut toml_edit::Value> {
    dependency
        .as_table_like_mut()?
        .get_mut("path")?
        .as_value_mut()
}

/// The oldest Rust that the workspace builds with.
pub(super) fn rust_version(root: &DocumentMut) -> Option<String> {
    let shared = root.get("workspace")?.get("package")?;
    Some(shared.get("rust-version")?.as_str()?.to_owned())
}

/// Returns an exercise's manifest without benchmarks, or dependencies that only hidden tests use.
/// `root` is the course's root manifest, and `exported` names the packages that students get.
pub(super) fn for_exercise(
    exercise: &Exercise,
    public: &Files,
    root: &DocumentMut,
    exported: &PackageNames,
) -> Result<Member, ManifestError> {
    let (path, mut manifest) = read_in_folder(&exercise.folder)?;
    // With an explicit path, cargo can still run `reset` after a student has deleted the file.
    manifest.entry("lib").or_insert_with(toml_edit::table)["path"] = toml_edit::value(ROOT_FILE);
    // The examples in a starter's comments are not graded, and a correct solution need not pass
    // them.
    manifest["lib"]["doctest"] = toml_edit::value(false);
    for_students((path, manifest), root, exported, |name| {
        let prefix = format!("{}::", name.replace('-', "_"));
        exercise
            .spec
            .dependencies
            .iter()
            .any(|allowed| allowed == name)
            || public.values().any(|test| test.contains(&prefix))
            // `#[test_kit::test]` runs an async test with tokio.
            || name == "tokio" && public.values().any(|test| test.contains("\nasync fn "))
    })
}

/// The manifest of a package that students get with all its files. If it depends on an exercise
/// optionally, and students do not get that exercise, the feature of that name is turned off.
pub(super) fn for_support_package(
    folder: &Path,
    root: &DocumentMut,
    exported: &PackageNames,
) -> Result<Member, ManifestError> {
    let (path, mut manifest) = read_in_folder(folder)?;
    // A test may include a benchmark's file, so the file stays, but must not become a target.
    if manifest.contains_key(BENCHMARKS) {
        manifest["package"]["autobenches"] = toml_edit::value(false);
    }

    let mut absent = dependencies(manifest.as_table());
    absent.retain(|(name, item)| {
        item.get("optional").is_some() && item.get("path").is_some() && !exported.contains(name)
    });
    for (name, _) in absent {
        if let Some(table) = table_mut(manifest.as_table_mut(), "dependencies") {
            table.remove(&name);
        }
        // Keep the feature's name, because `cfg` attributes and targets still refer to it.
        let features = manifest.entry("features").or_insert_with(toml_edit::table);
        features[&name] = toml_edit::value(Array::new());
        if let Some(default) = features.get_mut("default").and_then(Item::as_array_mut) {
            default.retain(|feature| feature.as_str() != Some(&name));
            default.fmt();
        }
    }
    for_students((path, manifest), root, exported, |_| true)
}

/// The manifest of a library that simulations or public tests use. It comes without its tests.
pub(super) fn for_simulator(
    folder: &Path,
    root: &DocumentMut,
    exported: &PackageNames,
) -> Result<Member, ManifestError> {
    let (path, mut manifest) = read_in_folder(folder)?;
    // A doctest may need a file that students do not get, such as the package's README.
    manifest.entry("lib").or_insert_with(toml_edit::table)["doctest"] = toml_edit::value(false);
    for_students((path, manifest), root, exported, |_| false)
}

/// The manifest of a package of the students' commands, which comes without its tests and its
/// optional features.
pub(super) fn for_commands(
    folder: &Path,
    root: &DocumentMut,
    exported: &PackageNames,
) -> Result<Member, ManifestError> {
    let (path, mut manifest) = read_in_folder(folder)?;
    let mut optional = dependencies(manifest.as_table());
    optional.retain(|(_, item)| item.get("optional").is_some());
    if let Some(table) = table_mut(manifest.as_table_mut(), "dependencies") {
        retain(table, |name| {
            optional.iter().all(|(other, _)| other != name)
        });
    }
    // Keep the features' names, because `cfg` attributes still refer to them.
    if let Some(features) = table_mut(manifest.as_table_mut(), "features") {
        for (_, enables) in features.iter_mut() {
            *enables = toml_edit::value(Array::new());
        }
    }
    for_students((path, manifest), root, exported, |_| false)
}

fn read_in_folder(folder: &Path) -> Result<(PathBuf, DocumentMut), ManifestError> {
    let path = folder.join("Cargo.toml");
    read(&path).map(|manifest| (path, manifest))
}

/// Removes the benchmarks and the dev-dependencies that `is_needed` rejects, and checks that
/// students get every local package that remains.
fn for_students(
    (path, mut manifest): (PathBuf, DocumentMut),
    root: &DocumentMut,
    exported: &PackageNames,
    is_needed: impl Fn(&str) -> bool,
) -> Result<Member, ManifestError> {
    manifest.remove(BENCHMARKS);
    strip_dev_dependencies(manifest.as_table_mut(), &is_needed);
    let mut used = inherited_dependencies(manifest.as_table());
    if let Some(targets) = table_mut(manifest.as_table_mut(), "target") {
        for (_, target) in targets.iter_mut() {
            if let Some(target) = target.as_table_like_mut() {
                strip_dev_dependencies(target, &is_needed);
                used.extend(inherited_dependencies(target));
            }
        }
    }
    if let Some(name) = unexported_dependency(&manifest, root, &used, exported) {
        return Err(ManifestError {
            path,
            fault: format!(
                "depends on `{name}`, a package in this checkout that students do not get; make \
                 it a dev-dependency, or remove it"
            ),
        });
    }
    Ok(Member {
        text: manifest.to_string(),
        used,
    })
}

fn strip_dev_dependencies(table: &mut dyn TableLike, is_needed: impl Fn(&str) -> bool) {
    let Some(tests) = table_mut(table, "dev-dependencies") else {
        return;
    };
    retain(tests, is_needed);
    if tests.is_empty() {
        table.remove("dev-dependencies");
    }
}

fn retain(table: &mut dyn TableLike, keep: impl Fn(&str) -> bool) {
    let names: Vec<String> = table.iter().map(|(name, _)| name.to_owned()).collect();
    for name in names.iter().filter(|name| !keep(name)) {
        table.remove(name);
    }
}

/// The dependencies that `table` lists, of all kinds.
fn dependencies(table: &dyn TableLike) -> Vec<(String, Item)> {
    DEPENDENCIES
        .into_iter()
        .filter_map(|kind| table.get(kind)?.as_table_like())
        .flat_map(|list| {
            list.iter()
                .map(|(name, item)| (name.to_owned(), item.clone()))
        })
        .collect()
}

/// The names of a manifest's dependencies, for all targets.
pub(super) fn dependency_names(manifest: &DocumentMut) -> Vec<String> {
    let mut entries = dependencies(manifest.as_table());
    if let Some(targets) = manifest.get("target").and_then(Item::as_table_like) {
        for target in targets.iter().filter_map(|(_, item)| item.as_table_like()) {
            entries.extend(dependencies(target));
        }
    }
    let names: PackageNames = entries.into_iter().map(|(name, _)| name).collect();
    names.into_iter().collect()
}

/// Returns the dependencies that `table` inherits from the workspace.
fn inherited_dependencies(table: &dyn TableLike) -> PackageNames {
    let inherited = |item: &Item| item.get("workspace").and_then(Item::as_bool) == Some(true);
    dependencies(table)
        .into_iter()
        .filter(|(_, item)| inherited(item))
        .map(|(name, _)| name)
        .collect()
}

/// Finds a path dependency that students would not receive.
fn unexported_dependency(
    manifest: &DocumentMut,
    root: &DocumentMut,
    used: &PackageNames,
    exported: &PackageNames,
) -> Option<String> {
    let is_local = |item: &Item| item.get("path").is_some();
    for (name, item) in dependencies(manifest.as_table()) {
        if is_local(&item) && !exported.contains(&name) {
            return Some(name);
        }
    }
    let shared = root.get("workspace")?.get("dependencies")?;
    used.difference(exported)
        .find(|name| shared.get(name).is_some_and(is_local))
        .cloned()
}
