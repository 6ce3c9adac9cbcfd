//! Builds the student's sources in a staging workspace below `target/check/`. It has the original
//! manifests, libraries and public tests, so the student's changes to those have no effect.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use formats::exported::{Given, checksum, read_at_most};
use source::{Files, ROOT_FILE};

use crate::cargo::{self, Build};
use crate::exit::Failure;
use crate::{sources, state};

/// The module of the public tests.
pub const PUBLIC: &str = "__public";
/// The file with the probes, which compile only if the code matches the prototype.
pub const PROBES: &str = "prototype.rs";

/// Cargo would take a staged package for the student's own, since it has the same path in its
/// workspace, and each would overwrite the other's build. A different number of codegen units tells
/// them apart, and changes no behaviour.
const STAGED_CODEGEN_UNITS: u32 = 255;
/// Keeps the builds of earlier exercises' starters apart from the staged solutions.
const STARTER_CODEGEN_UNITS: u32 = 254;
/// Keeps the build that traces the code apart from the one that checks it.
const TRACED_CODEGEN_UNITS: u32 = 253;

/// Which version of the earlier exercises to build against.
#[derive(Clone, Copy)]
pub enum Earlier<'a> {
    /// Their starters, which have exactly the items of the prototypes.
    Starters,
    /// The student's own sources, by exercise.
    Own(&'a BTreeMap<&'a str, Files>),
    /// Like `Own`, for a build that traces which code the tests reach.
    OwnTraced(&'a BTreeMap<&'a str, Files>),
}

pub struct Stage<'a> {
    /// The students' workspace.
    pub root: &'a Path,
    /// The workspace's target folder, whose compiled libraries the stage reuses.
    pub target: &'a Path,
    pub given: &'a Given,
    pub package: &'a str,
    /// The dependencies of `package` that are exercises themselves.
    pub earlier_exercises: &'a [&'a str],
}

impl Stage<'_> {
    /// Builds the unit tests of the exercise, with these `sources` in place of its starter.
    pub fn build(&self, sources: &Files, earlier: Earlier<'_>) -> Result<Build, Failure> {
        let suffix = match earlier {
            Earlier::Starters => "",
            Earlier::Own(_) => ".own",
            Earlier::OwnTraced(_) => ".traced",
        };
        let folder = self
            .root
            .join("target/check")
            .join(format!("{}{suffix}", self.package));
        let mut cargo = cargo::command(self.root);
        cargo
            .arg("test")
            .arg("--manifest-path")
            .arg(folder.join("Cargo.toml"));
        cargo.arg("--target-dir").arg(self.target);
        cargo.env("CARGO_ENCODED_RUSTFLAGS", "");

        // Stage each package, overriding profile settings that would change its behaviour.
        let mut files = self.given.root.clone();
        let used = self.given.packages[self.package].uses.iter();
        for name in used.map(String::as_str).chain([self.package]) {
            let students_sources = match earlier {
                _ if name == self.package => Some(sources),
                Earlier::Own(own) | Earlier::OwnTraced(own) => own.get(name),
                Earlier::Starters => None,
            };
            let mut package = self.package_files(name, students_sources);
            let (variable, value) = track_by_content(name, &mut package);
            cargo.env(variable, value);
            let is_starter = students_sources.is_none() && self.earlier_exercises.contains(&name);
            let units = if is_starter {
                STARTER_CODEGEN_UNITS
            } else if name == self.package && matches!(earlier, Earlier::OwnTraced(_)) {
                TRACED_CODEGEN_UNITS
            } else {
                STAGED_CODEGEN_UNITS
            };
            for setting in [
                &format!("codegen-units={units}"),
                "opt-level=0",
                "debug-assertions=true",
                "overflow-checks=true",
            ] {
                cargo.arg(format!("--config=profile.test.package.{name}.{setting}"));
            }
            for (path, text) in package {
                files.insert(format!("crates/{name}/{path}"), text);
            }
        }

        sync_folder(&folder, &files)?;
        cargo::build_staged_tests(cargo, self.package, &folder)
    }

    /// Returns a package's original files, with `sources` in place of its `src/` if there are any.
    fn package_files(&self, name: &str, sources: Option<&Files>) -> Files {
        let mut files = self.given.packages[name].files.clone();
        if let Some(sources) = sources {
            files.retain(|path, _| !path.starts_with("src/"));
            files.extend(sources.clone());
        }
        files
    }
}

/// Adds the modules of the public tests and the probes. They are declared at the end of the crate
/// root, so that line numbers do not change.
pub fn with_tests(mut sources: Files, probes: &str) -> Files {
    let mounts = format!(
        "\n#[cfg(test)] #[allow(warnings)] #[path = \"../public/mod.rs\"] mod {PUBLIC};\
         \n#[allow(warnings)] #[path = \"../{PROBES}\"] mod __prototype;\n"
    );
    sources
        .entry(ROOT_FILE.to_owned())
        .or_default()
        .push_str(&mounts);
    sources.insert(PROBES.to_owned(), probes.to_owned());
    sources
}

/// Makes the crate depend on an environment variable, and returns its name and a checksum to set it
/// to. Cargo compares variables by value but files only by time, so this catches every change.
fn track_by_content(package: &str, files: &mut Files) -> (String, String) {
    let variable = format!("CHECKSUM_OF_{}", package.replace('-', "_").to_uppercase());
    let contents: String = files
        .iter()
        .flat_map(|(path, text)| [path, "\0", text, "\0"])
        .collect();
    if let Some(root) = files.get_mut(ROOT_FILE) {
        *root += &format!("\nconst _: () = {{ let _ = ::core::option_env!(\"{variable}\"); }};\n");
    }
    (variable, checksum(contents.as_bytes()))
}

/// Writes these files and removes other sources. Unchanged files are not touched, to avoid a
/// rebuild.
fn sync_folder(folder: &Path, files: &Files) -> Result<(), Failure> {
    let write_error =
        |path: &Path, error| Failure::setup(format!("cannot write {}: {error}", path.display()));
    let wanted: Vec<(PathBuf, &String)> = files
        .iter()
        .map(|(path, text)| (folder.join(path), text))
        .collect();
    for path in sources::all_files(&folder.join("crates")) {
        // Another command may be writing a temporary file here.
        let is_temporary = path.extension().is_some_and(|end| end == "tmp");
        if !is_temporary && wanted.iter().all(|(other, _)| *other != path) {
            sources::remove(&path).map_err(|error| write_error(&path, error))?;
        }
    }
    for (path, text) in wanted {
        if !read_at_most(&path, text.len() as u64).is_ok_and(|old| old == text.as_bytes()) {
            state::replace(&path, text.as_bytes())?;
        }
    }
    Ok(())
}
