//! Records the `rustc` command that cargo would use to compile an exercise. We call this the
//! exercise's *recipe*.
//!
//! Cargo builds the dependencies in the grader's own target folder, with the grader as its `rustc`
//! wrapper. When cargo reaches the exercise itself, the wrapper records the arguments and stops the
//! build. Submissions are then compiled by calling `rustc` directly, so they do not wait for
//! cargo's lock, and cargo never sees a student's manifest or build script.
//!
//! A recipe does not depend on the machine's cargo settings. It stays valid as long as its
//! fingerprint and the compiled dependencies are unchanged.

mod usable;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use course::{Course, Exercise};
use serde::{Deserialize, Serialize};

use super::error::CompileError;
use super::fingerprint;
use super::libraries::{self, Library};
use super::record::{self, Build};
use super::settings;
use super::toolchain::{Toolchain, Tools};
use super::tuning::Tuning;
use crate::cache::Cache;

/// The recorded `rustc` command for one exercise.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recipe {
    /// A hash of everything that the recipe depends on.
    fingerprint: String,
    /// The crate's name in Rust code.
    pub crate_name: String,
    /// The path of the compiler.
    pub rustc: PathBuf,
    /// The root folder of the compiler's toolchain.
    pub sysroot: PathBuf,
    /// The arguments that apply to any submission: the edition, cfgs, external crates and search
    /// paths.
    pub arguments: Vec<String>,
    /// The variables that cargo sets for a crate, such as `CARGO_PKG_NAME`.
    pub environment: Vec<(String, String)>,
    /// The folders that hold the compiled dependencies.
    pub dependency_folders: Vec<PathBuf>,
    /// The compiled dependencies, recorded so that changes to them can be detected.
    libraries: Vec<Library>,
    /// The linkers that Cargo's settings name. They are not cached, because settings change.
    #[serde(skip)]
    linkers: Vec<PathBuf>,
    /// The folder in which the compiler keeps its results for the next build.
    #[serde(skip)]
    pub(super) incremental_cache: Option<PathBuf>,
}

impl Recipe {
    /// Returns an exercise's recipe from the cache, or records it again if anything it depends on
    /// has changed.
    ///
    /// Returns a [`CompileError`] if cargo or rustc is missing, or the dependencies do not compile.
    /// No submission is involved, so this is never the student's fault.
    pub fn of(course: &Course, exercise: &Exercise) -> Result<Self, CompileError> {
        let toolchain = Toolchain::find()?;
        let fingerprint = fingerprint::compute(course, exercise, &toolchain.version)?;
        let cache = Cache::new(&course.work_folder(), "recipes");
        if let Some(recipe) = cache.get::<Self>(&exercise.name, &fingerprint)
            && libraries::are_untouched(&recipe.libraries)
        {
            let linkers = settings::linkers(course.root());
            return Ok(Self { linkers, ..recipe });
        }
        let recipe = Self::record_and_check(course, exercise, &toolchain, &fingerprint)?;
        cache
            .put(&exercise.name, &fingerprint, &recipe)
            .map_err(|error| CompileError::io(&cache.path(&exercise.name), &error))?;
        Ok(recipe)
    }

    pub(super) fn tools(&self) -> Tools {
        Tools {
            rustc: self.rustc.clone(),
            sysroot: self.sysroot.clone(),
            linkers: self.linkers.clone(),
        }
    }

    /// Returns a copy of the recipe that also links `library` as the crate `name`.
    pub(crate) fn with_library(&self, name: &str, library: &Path) -> Self {
        let mut recipe = self.clone();
        let named = format!("{name}={}", library.display());
        recipe.arguments.extend(["--extern".to_owned(), named]);
        let folder = library.parent().map(Path::to_owned);
        recipe.dependency_folders.extend(folder);
        recipe
    }

    /// Returns a copy of the recipe that compiles incrementally, with its cache in `folder`.
    pub(crate) fn with_incremental_cache(&self, folder: &Path) -> Self {
        Self {
            incremental_cache: Some(folder.to_owned()),
            ..self.clone()
        }
    }

    /// Adapts the recipe for a compiler that has only one processor, where splitting the work into
    /// several codegen units takes 4% longer.
    #[must_use]
    pub fn on_one_processor(mut self) -> Self {
        self.arguments.push("-Ccodegen-units=1".to_owned());
        self
    }

    /// Returns the arguments without those that link the reference for the hidden tests. Cargo may
    /// pass two `--extern` arguments for a library, one for its code and one for its metadata.
    pub(super) fn arguments_without_reference(&self) -> Vec<String> {
        let mut arguments = self.arguments.clone();
        let own = format!("{}=", self.crate_name);
        let is_reference = |pair: &[String]| pair[0] == "--extern" && pair[1].starts_with(&own);
        while let Some(at) = arguments.windows(2).position(is_reference) {
            arguments.drain(at..at + 2);
        }
        arguments
    }

    /// Returns a compiled dependency that has gone missing or been truncated since the recipe was
    /// recorded.
    pub(super) fn lost_library(&self) -> Option<&Path> {
        libraries::first_lost(&self.libraries)
    }

    /// Returns a hash of everything that the recipe depends on.
    pub fn fingerprint(&self) -> &str {
        &self.fingerprint
    }

    /// Returns the names of the crates that a submission is compiled against. The reference is left
    /// out, because it gets a random name in each build.
    pub fn extern_names(&self) -> impl Iterator<Item = &str> {
        values_of("--extern", &self.arguments)
            .map(|value| {
                let name = value.split('=').next().unwrap_or(value);
                name.rsplit(':').next().unwrap_or(name)
            })
            .filter(|name| *name != self.crate_name)
    }

    /// Returns the source of a crate that links every dependency, and so fails to compile if one of
    /// them is damaged.
    pub(crate) fn every_extern(&self) -> String {
        self.extern_names()
            .map(|name| format!("extern crate {name} as _;\n"))
            .collect()
    }

    /// Records the recipe and checks that its dependencies work. Damaged dependencies are rebuilt
    /// once.
    fn record_and_check(
        course: &Course,
        exercise: &Exercise,
        toolchain: &Toolchain,
        fingerprint: &str,
    ) -> Result<Self, CompileError> {
        let folder = course.work_folder().join("deps");
        std::fs::create_dir_all(&folder).map_err(|error| CompileError::io(&folder, &error))?;
        let tuning = Tuning::of(toolchain);
        let build = || record::build(course, exercise, toolchain, &tuning, &folder);
        let checked_recipe = |build: &Build| {
            let recipe =
                Self::from_build(build, course, exercise, toolchain, &tuning, fingerprint)?;
            usable::check(&recipe, &course.work_folder()).map(|()| recipe)
        };
        let first = build()?;
        match checked_recipe(&first) {
            Err(error) if error.is_damage() => {
                libraries::remove(&first.libraries);
                checked_recipe(&build()?)
            }
            result => result,
        }
    }

    fn from_build(
        build: &Build,
        course: &Course,
        exercise: &Exercise,
        toolchain: &Toolchain,
        tuning: &Tuning,
        fingerprint: &str,
    ) -> Result<Self, CompileError> {
        let Some(call) = &build.call else {
            return Err(CompileError::Dependencies {
                exercise: exercise.name.clone(),
                said: build.stderr_tail.clone(),
            });
        };
        let mut arguments = kept_arguments(&call.arguments);
        search_beside_externs(&mut arguments);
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
            linkers: settings::linkers(course.root()),
            incremental_cache: None,
        })
    }
}

/// Keeps the recorded arguments that apply to any submission. The grader sets the input, the
/// output, the message format and the lints itself.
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
    // A submission keeps its debug assertions, even if the course's profile turns them off.
    matches!(
        name,
        "opt-level" | "overflow-checks" | "panic" | "target-cpu"
    )
}

/// Adds the folder of each `--extern` library to the search paths. Cargo gives every library its
/// own folder, and lists only those of indirect dependencies. But the sandbox shows only the search
/// paths, and for a crate that links one of ours, the direct dependencies are indirect too.
fn search_beside_externs(arguments: &mut Vec<String>) {
    let searched = search_folders(arguments);
    let missing: BTreeSet<String> = values_of("--extern", arguments)
        .filter_map(|value| Path::new(value.split_once('=')?.1).parent())
        .filter(|folder| searched.iter().all(|it| it != folder))
        .map(|folder| format!("dependency={}", folder.display()))
        .collect();
    arguments.extend(missing.into_iter().flat_map(|it| ["-L".to_owned(), it]));
}

fn search_folders(arguments: &[String]) -> Vec<PathBuf> {
    let without_kind = |value: &str| value.split_once('=').map_or(value, |(_, path)| path).into();
    values_of("-L", arguments).map(without_kind).collect()
}

/// Returns the value that follows each occurrence of `flag`.
fn values_of<'a>(flag: &'a str, arguments: &'a [String]) -> impl Iterator<Item = &'a str> {
    let pairs = arguments
        .array_windows()
        .filter(move |[name, _]| name == flag);
    pairs.map(|[_, value]| value.as_str())
}

#[cfg(test)]
mod tests {
    use super::{PathBuf, Recipe, kept_arguments, search_beside_externs};

    fn words(text: &str) -> Vec<String> {
        text.split_whitespace().map(str::to_owned).collect()
    }

    #[test]
    fn what_the_crate_is_compiled_against_is_kept_and_what_the_grader_chooses_is_not() {
        let recorded = words(
            "--crate-name a --edition=2024 src/lib.rs --error-format=json --emit=dep-info,link \
             -C debuginfo=1 -C overflow-checks=on --test --cfg feature=\"x\" -C metadata=1 \
             -C debug-assertions=off \
             -C extra-filename=-1 --out-dir /t -C incremental=/i -L dependency=/d \
             --extern serde=/d/libserde.rlib --warn=missing_docs",
        );
        let expected = words(
            "--edition=2024 -C overflow-checks=on --cfg feature=\"x\" -L dependency=/d \
             --extern serde=/d/libserde.rlib",
        );
        assert_eq!(kept_arguments(&recorded), expected);
    }

    #[test]
    fn the_folder_of_each_direct_dependency_is_searched_once() {
        let recorded = "-L dependency=/serde --extern serde=/serde/libserde.rlib --extern proc_macro \
                        --extern kit=/kit/libkit.rlib --extern kit=/kit/libkit.rmeta";
        let mut arguments = words(recorded);
        search_beside_externs(&mut arguments);
        assert_eq!(arguments, words(&format!("{recorded} -L dependency=/kit")));
    }

    #[test]
    fn both_files_of_the_reference_are_left_out_for_the_tests_of_students() {
        let others = "--extern serde=/d/libserde.rlib --extern serde=/d/libserde.rmeta";
        let recipe = Recipe {
            fingerprint: String::new(),
            crate_name: "clock".to_owned(),
            rustc: PathBuf::new(),
            sysroot: PathBuf::new(),
            arguments: words(&format!(
                "--extern clock=/d/libclock.rlib --extern clock=/d/libclock.rmeta {others}"
            )),
            environment: Vec::new(),
            dependency_folders: Vec::new(),
            libraries: Vec::new(),
            linkers: Vec::new(),
            incremental_cache: None,
        };
        assert_eq!(recipe.arguments_without_reference(), words(others));
    }
}
