//! How an exercise's crate is compiled: the `rustc` call that cargo would make, recorded once.
//!
//! Cargo resolves and builds the dependencies in a target folder that the grader owns, up to the
//! point where it would compile the exercise itself. There our own program stands in for `rustc`,
//! writes the arguments down, and stops. From then on submissions are compiled by `rustc`
//! directly: no lock, no manifest, and nothing of a student's that cargo would run.
//!
//! The recipe is the same whatever cargo settings the machine has, and holds as long as the compiled
//! dependencies are untouched.

mod usable;

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::fault::CompileFault;
use super::fingerprint;
use super::libraries::{self, Library};
use super::record::{self, Build};
use super::toolchain::Toolchain;
use super::tuning::Tuning;
use crate::cache::Cache;
use crate::course::{Course, Exercise};

/// The recorded call of the compiler for one exercise.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recipe {
    /// What must be unchanged for the recipe to hold.
    fingerprint: String,
    /// The crate's name in Rust code.
    pub crate_name: String,
    /// The compiler.
    pub rustc: PathBuf,
    /// The compiler's own folder.
    pub sysroot: PathBuf,
    /// The arguments that say what is compiled against what: edition, cfgs, externs, search paths.
    pub arguments: Vec<String>,
    /// The variables that cargo sets for a crate, such as `CARGO_PKG_NAME`.
    pub environment: Vec<(String, String)>,
    /// The folders that hold the compiled dependencies.
    pub dependency_folders: Vec<PathBuf>,
    /// The compiled dependencies, to know them again.
    libraries: Vec<Library>,
}

impl Recipe {
    /// The recipe of an exercise, recorded anew if anything it depends on has changed.
    ///
    /// # Errors
    ///
    /// [`CompileFault`]: cargo or rustc is missing, or the dependencies do not compile. Never the
    /// student's fault: nothing of a submission is looked at.
    pub fn of(course: &Course, exercise: &Exercise) -> Result<Self, CompileFault> {
        let toolchain = Toolchain::find()?;
        let fingerprint = fingerprint::of(course, exercise, &toolchain.version)?;
        let cache = Cache::new(&course.work_folder(), "recipes");
        if let Some(recipe) = cache.get::<Self>(&exercise.name, &fingerprint)
            && libraries::are_untouched(&recipe.libraries)
        {
            return Ok(recipe);
        }
        let recipe = Self::recorded(course, exercise, &toolchain, &fingerprint)?;
        cache
            .put(&exercise.name, &fingerprint, &recipe)
            .map_err(|error| CompileFault::io(&cache.path(&exercise.name), &error))?;
        Ok(recipe)
    }

    /// The same call with one more `library`, under this `name`.
    pub(crate) fn with_library(&self, name: &str, library: &Path) -> Self {
        let mut recipe = self.clone();
        let named = format!("{name}={}", library.display());
        recipe.arguments.extend(["--extern".to_owned(), named]);
        let folder = library.parent().map(Path::to_owned);
        recipe.dependency_folders.extend(folder);
        recipe
    }

    /// The same call for a compiler that has one processor: dividing its work would cost 4% more.
    #[must_use]
    pub fn on_one_processor(mut self) -> Self {
        self.arguments.push("-Ccodegen-units=1".to_owned());
        self
    }

    /// The arguments, less the `--extern` by which hidden tests link the reference.
    pub(super) fn arguments_without_reference(&self) -> Vec<String> {
        let mut arguments = self.arguments.clone();
        let own = format!("{}=", self.crate_name);
        let is_reference = |pair: &[String]| pair[0] == "--extern" && pair[1].starts_with(&own);
        if let Some(at) = arguments.windows(2).position(is_reference) {
            arguments.drain(at..at + 2);
        }
        arguments
    }

    /// A compiled dependency that is gone or cut short since the call was recorded.
    pub(super) fn lost_library(&self) -> Option<&Path> {
        libraries::first_lost(&self.libraries)
    }

    /// What must be unchanged for the recipe to hold, as a digest.
    #[must_use]
    pub fn fingerprint(&self) -> &str {
        &self.fingerprint
    }

    /// The names of the crates that a submission is compiled against, but for the reference: that one
    /// has another name in each grade.
    pub fn extern_names(&self) -> impl Iterator<Item = &str> {
        values_of("--extern", &self.arguments)
            .map(|value| {
                let name = value.split('=').next().unwrap_or(value);
                name.rsplit(':').next().unwrap_or(name)
            })
            .filter(|name| *name != self.crate_name)
    }

    /// A crate that uses every dependency, and so fails to compile if one of them is damaged.
    #[must_use]
    pub fn every_extern(&self) -> String {
        self.extern_names()
            .map(|name| format!("extern crate {name} as _;\n"))
            .collect()
    }

    /// Records the call, with dependencies that can be used: damaged ones are built again, once.
    fn recorded(
        course: &Course,
        exercise: &Exercise,
        toolchain: &Toolchain,
        fingerprint: &str,
    ) -> Result<Self, CompileFault> {
        let folder = course.work_folder().join("deps");
        std::fs::create_dir_all(&folder).map_err(|error| CompileFault::io(&folder, &error))?;
        let tuning = Tuning::of(toolchain);
        let build = || record::build(course, exercise, toolchain, &tuning, &folder);
        let tried = |build: &Build| {
            let recipe = Self::of_build(build, exercise, toolchain, &tuning, fingerprint)?;
            usable::check(&recipe, &course.work_folder()).map(|()| recipe)
        };
        let first = build()?;
        match tried(&first) {
            Err(fault) if fault.is_damage() => {
                libraries::remove(&first.libraries);
                tried(&build()?)
            }
            tried => tried,
        }
    }

    fn of_build(
        build: &Build,
        exercise: &Exercise,
        toolchain: &Toolchain,
        tuning: &Tuning,
        fingerprint: &str,
    ) -> Result<Self, CompileFault> {
        let Some(call) = &build.call else {
            return Err(CompileFault::Dependencies {
                exercise: exercise.name.clone(),
                said: build.said.clone(),
            });
        };
        let mut arguments = kept_arguments(&call.arguments);
        arguments.extend(tuning.submission.iter().map(ToString::to_string));
        let dependency_folders = search_folders(&arguments);
        Ok(Self {
            fingerprint: fingerprint.to_owned(),
            crate_name: exercise.crate_name(),
            rustc: toolchain.rustc(),
            sysroot: toolchain.sysroot.clone(),
            arguments,
            environment: call.environment.clone(),
            dependency_folders,
            libraries: build.libraries.clone(),
        })
    }
}

/// Of the recorded arguments those that hold for any sources of the exercise. What names the
/// output, the sources, the form of messages or lints is the grader's to choose.
fn kept_arguments(recorded: &[String]) -> Vec<String> {
    let mut kept = Vec::new();
    let mut rest = recorded.iter().cloned();
    while let Some(argument) = rest.next() {
        match argument.as_str() {
            "--extern" | "-L" | "--cfg" | "--check-cfg" | "-C" => {
                let value = rest.next().unwrap_or_default();
                if argument != "-C" || codegen_is_kept(&value) {
                    kept.extend([argument, value]);
                }
            }
            edition if edition.starts_with("--edition=") => kept.push(argument),
            _ => {}
        }
    }
    kept
}

fn codegen_is_kept(value: &str) -> bool {
    let name = value.split('=').next().unwrap_or(value);
    matches!(
        name,
        "opt-level" | "debug-assertions" | "overflow-checks" | "panic" | "target-cpu"
    )
}

fn search_folders(arguments: &[String]) -> Vec<PathBuf> {
    let without_kind = |value: &str| value.split_once('=').map_or(value, |(_, path)| path).into();
    values_of("-L", arguments).map(without_kind).collect()
}

/// The argument behind each `flag`.
fn values_of<'a>(flag: &'a str, arguments: &'a [String]) -> impl Iterator<Item = &'a str> {
    let pairs = arguments.windows(2).filter(move |pair| pair[0] == flag);
    pairs.map(|pair| pair[1].as_str())
}

#[cfg(test)]
mod tests {
    use super::kept_arguments;

    fn words(text: &str) -> Vec<String> {
        text.split_whitespace().map(str::to_owned).collect()
    }

    #[test]
    fn what_the_crate_is_compiled_against_is_kept_and_what_the_grader_chooses_is_not() {
        let recorded = words(
            "--crate-name a --edition=2024 src/lib.rs --error-format=json --emit=dep-info,link \
             -C debuginfo=1 -C overflow-checks=on --test --cfg feature=\"x\" -C metadata=1 \
             -C extra-filename=-1 --out-dir /t -C incremental=/i -L dependency=/d \
             --extern serde=/d/libserde.rlib --warn=missing_docs",
        );
        let expected = words(
            "--edition=2024 -C overflow-checks=on --cfg feature=\"x\" -L dependency=/d \
             --extern serde=/d/libserde.rlib",
        );
        assert_eq!(kept_arguments(&recorded), expected);
    }
}
