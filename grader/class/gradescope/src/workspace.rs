//! The cargo workspace in the zip: which packages it has, its manifests and its lock file.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use course::{Course, Exercise};
use serde::Deserialize;
use toml_edit::{Array, DocumentMut, Item, TableLike, value};

use super::error::GradescopeError;
use super::scripts;

const MANIFEST: &str = "Cargo.toml";
const LOCK: &str = "Cargo.lock";

/// The contents of files, by their paths with `/`.
pub(super) type Files = BTreeMap<String, Vec<u8>>;

/// What `cargo metadata --no-deps` prints.
#[derive(Deserialize)]
struct Metadata {
    workspace_root: PathBuf,
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    manifest_path: PathBuf,
    dependencies: Vec<Dependency>,
}

#[derive(Deserialize)]
struct Dependency {
    kind: Option<String>,
    path: Option<PathBuf>,
}

/// The part of the course's workspace that builds the grader and the tests of one exercise.
/// Packages are named by their folders below the root.
pub(super) struct Workspace {
    root: PathBuf,
    exercise: String,
    members: BTreeSet<String>,
    /// Local packages that are not workspace members, such as those in `[patch]`.
    vendored: BTreeSet<String>,
}

impl Workspace {
    pub(super) fn for_exercise(
        course: &Course,
        exercise: &Exercise,
    ) -> Result<Self, GradescopeError> {
        let manifest = course.root().join(MANIFEST);
        let unusable = |error| GradescopeError::unusable(&manifest, error);
        let metadata = metadata(course.root(), &manifest).map_err(unusable)?;
        let root = &metadata.workspace_root;
        let folder_of = |name: &str| {
            let package = metadata
                .packages
                .iter()
                .find(|package| package.name == name);
            let folder = package.and_then(|package| package.manifest_path.parent());
            folder.map(Path::to_owned).ok_or_else(|| {
                unusable(format!(
                    "has no member `{name}`, which an autograder is built from; export from a \
                     full checkout of the course"
                ))
            })
        };
        let relative = |folder: &Path| {
            let inner = folder.strip_prefix(root).ok();
            let inner = inner.map(|inner| inner.to_string_lossy().replace('\\', "/"));
            inner.filter(|inner| !inner.starts_with("../")).ok_or_else(|| {
                unusable(format!(
                    "needs the package in {}, which is outside the course and cannot be packed; \
                     move it into the course",
                    folder.display()
                ))
            })
        };
        let exercise_folder = folder_of(&exercise.name)?;
        let mut workspace = Self {
            root: root.clone(),
            exercise: relative(&exercise_folder)?,
            members: BTreeSet::new(),
            vendored: BTreeSet::new(),
        };

        // Follow the path dependencies of the grader, the exercise and the patches.
        let mut next = vec![folder_of(scripts::program(exercise))?, exercise_folder];
        next.extend(patches(&manifest)?.iter().map(|path| root.join(path)));
        while let Some(folder) = next.pop() {
            let name = relative(&folder)?;
            let manifest = folder.join(MANIFEST);
            let mut packages = metadata.packages.iter();
            let Some(package) = packages.find(|package| package.manifest_path == manifest) else {
                workspace.vendored.insert(name);
                continue;
            };
            let is_tested = name == workspace.exercise;
            if workspace.members.insert(name) {
                let all = package.dependencies.iter();
                let used =
                    all.filter(|dependency| is_tested || dependency.kind.as_deref() != Some("dev"));
                next.extend(used.filter_map(|dependency| dependency.path.clone()));
            }
        }
        Ok(workspace)
    }

    pub(super) fn packages(&self) -> impl Iterator<Item = &str> {
        self.members.union(&self.vendored).map(String::as_str)
    }

    pub(super) fn has_package(&self, folder: &str) -> bool {
        self.packages().any(|package| package == folder)
    }

    /// Rewrites the manifests in `files` so that they refer only to the packed packages.
    pub(super) fn rewrite_manifests(&self, files: &mut Files) -> Result<(), GradescopeError> {
        self.edit(files, MANIFEST, |manifest| {
            manifest["workspace"]["members"] = value(Array::from_iter(&self.members));
            if let Some(workspace) = manifest["workspace"].as_table_like_mut() {
                workspace.remove("default-members");
            }
        })?;
        // Cargo loads the dev-dependencies of every member, but only the exercise is tested.
        for member in self
            .members
            .iter()
            .filter(|member| **member != self.exercise)
        {
            let path = format!("{member}/{MANIFEST}");
            self.edit(files, &path, remove_dev_dependencies)?;
        }
        Ok(())
    }

    /// Makes the lock file among `files` fit their manifests, for `cargo build --locked`.
    pub(super) fn reduce_lock_file(&self, files: &mut Files) -> Result<(), GradescopeError> {
        let lock = self.lock_file(files).map_err(|error| {
            let error = format!("cannot be reduced to what the autograder needs: {error}");
            GradescopeError::unusable(&self.root.join(LOCK), error)
        })?;
        files.insert(LOCK.to_owned(), lock);
        Ok(())
    }

    fn edit(
        &self,
        files: &mut Files,
        path: &str,
        change: impl FnOnce(&mut DocumentMut),
    ) -> Result<(), GradescopeError> {
        let mut manifest = parse(&self.root.join(path))?;
        change(&mut manifest);
        files.insert(path.to_owned(), manifest.to_string().into_bytes());
        Ok(())
    }

    /// Lets Cargo drop unused packages from the lock file, in a copy of `files`. No version
    /// changes.
    fn lock_file(&self, files: &Files) -> Result<Vec<u8>, String> {
        let copy = copy_to_temporary_folder(files)
            .map_err(|error| format!("a temporary folder cannot be written: {error}"))?;
        let manifest = copy.path().join(MANIFEST);
        let update = |arguments: &[&str]| cargo(&self.root, &manifest, arguments);
        // A machine that has never built the course does not have the registry's index yet.
        update(&["update", "--workspace", "--offline"])
            .or_else(|_| update(&["update", "--workspace"]))?;
        std::fs::read(copy.path().join(LOCK)).map_err(|error| error.to_string())
    }
}

fn metadata(root: &Path, manifest: &Path) -> Result<Metadata, String> {
    let arguments = ["metadata", "--no-deps", "--offline", "--format-version=1"];
    cargo(root, manifest, &arguments)
        .and_then(|json| serde_json::from_slice(&json).map_err(|error| error.to_string()))
        .map_err(|error| format!("cannot be loaded: {error}"))
}

/// Runs Cargo and returns its output. It runs in `root`, to use the course's toolchain and
/// registries.
fn cargo(root: &Path, manifest: &Path, arguments: &[&str]) -> Result<Vec<u8>, String> {
    let output = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
        .args(arguments)
        .args(["--quiet", "--manifest-path"])
        .arg(std::path::absolute(manifest).map_err(|error| error.to_string())?)
        .current_dir(root)
        .stdin(Stdio::null())
        .output()
        .map_err(|error| {
            format!("cargo could not be started ({error}); install the Rust toolchain")
        })?;
    if output.status.success() {
        return Ok(output.stdout);
    }
    let errors = String::from_utf8_lossy(&output.stderr);
    Err(format!("cargo reports:\n{}", errors.trim_end()))
}

fn parse(manifest: &Path) -> Result<DocumentMut, GradescopeError> {
    formats::text::read(manifest)
        .map_err(|error| GradescopeError::read(manifest, error))?
        .parse()
        .map_err(|error| GradescopeError::unusable(manifest, format!("is not TOML: {error}")))
}

/// The folders that the `[patch.…]` tables of the root manifest name.
fn patches(manifest: &Path) -> Result<Vec<String>, GradescopeError> {
    fn values(table: &Item) -> impl Iterator<Item = &Item> {
        let entries = table.as_table_like().into_iter().flat_map(TableLike::iter);
        entries.map(|(_, item)| item)
    }
    let manifest = parse(manifest)?;
    let registries = manifest.get("patch").into_iter().flat_map(values);
    let paths = registries
        .flat_map(values)
        .filter_map(|patch| patch.get("path")?.as_str());
    Ok(paths
        .map(|path| path.trim_start_matches("./").to_owned())
        .collect())
}

fn remove_dev_dependencies(manifest: &mut DocumentMut) {
    const TABLE: &str = "dev-dependencies";
    manifest.remove(TABLE);
    let targets = manifest.get_mut("target").and_then(Item::as_table_like_mut);
    for (_, target) in targets.into_iter().flat_map(TableLike::iter_mut) {
        if let Some(target) = target.as_table_like_mut() {
            target.remove(TABLE);
        }
    }
}

fn copy_to_temporary_folder(files: &Files) -> std::io::Result<tempfile::TempDir> {
    let folder = verdict::private::temp_dir()?;
    for (path, bytes) in files {
        let path = folder.path().join(path);
        std::fs::create_dir_all(path.parent().unwrap_or(folder.path()))?;
        std::fs::write(path, bytes)?;
    }
    Ok(folder)
}
