//! Assembles `tools/`, which holds the source of the workspace's commands and the data they read.

use std::path::Path;

use course::{Course, Exercise, SIMULATION};
use formats::catalogue::{self, Catalogue, HintsByTest};
use formats::outline::Outline;
use source::{Files, ROOT_FILE, SourceTree, read_modules};
use toml_edit::DocumentMut;

use super::error::ExportError;
use super::exercise::{in_folder, read, simulation_package};
use super::manifest::{self, ManifestError, PackageNames};
use super::parallel;
use super::support::SIMULATOR;
use crate::handout::Handout;
use crate::public_tests;

/// The program that implements the students' commands.
const STUDENT: &str = "student";
/// The packages of the students' commands.
const COMMANDS: [&str; 5] = [STUDENT, "formats", "processes", "source", "source-checks"];
/// The package that lets a learner's workspace reuse the checkout's build of the commands.
const LAUNCHER: &str = "launcher";
/// The package behind `play` and `why`, for the simulations that use it.
const STORIES: &str = "stories";
/// The package that runs a student's own project as real processes.
const REAL_CLUSTER: &str = "real-cluster";

/// The folders of [`STORIES`] that hold the page of `play --web` and the project template.
const ASSETS: [&str; 2] = ["page", "examples"];

/// What goes into `tools/`.
#[derive(Default)]
pub(super) struct Tools {
    /// The files, keyed by their paths in the workspace.
    pub(super) files: Files,
    pub(super) packages: Vec<&'static str>,
    /// The dependencies of the workspace that these packages and the simulations use.
    pub(super) used: PackageNames,
}

impl Tools {
    /// Whether there are commands to export. A course without the grader's packages has none.
    pub(super) fn has_commands(&self) -> bool {
        self.packages.contains(&STUDENT)
    }

    /// Returns the part of `.cargo/config.toml` that defines `cargo xtask`.
    pub(super) fn alias(&self) -> String {
        let mut programs = [LAUNCHER, STUDENT].into_iter();
        match programs.find(|name| self.packages.contains(name)) {
            Some(name) => format!("\n[alias]\nxtask = \"run --package {name} --\"\n"),
            None => String::new(),
        }
    }
}

pub(super) fn assemble(
    course: &Course,
    exercises: &[Exercise],
    starters: &[Files],
    root_manifest: &DocumentMut,
    is_learners: bool,
) -> Result<Tools, ExportError> {
    let mut packages = Vec::new();
    // If the course has only some of these, a missing one is reported when it is copied.
    for name in COMMANDS {
        if course.find_package(name)?.is_some() {
            packages = COMMANDS.to_vec();
        }
    }
    if is_learners && !packages.is_empty() && course.find_package(LAUNCHER)?.is_some() {
        packages.push(LAUNCHER);
    }
    // A student's own project needs the simulator, whichever exercises the workspace has.
    let has_projects = !packages.is_empty() && course.find_package(STORIES)?.is_some();
    let simulated: Vec<_> = exercises
        .iter()
        .filter(|exercise| simulation_package(exercise).is_some())
        .collect();
    if has_projects || !simulated.is_empty() {
        packages.extend(SIMULATOR);
    }
    let mut tools = Tools {
        files: data_files(course, exercises, starters, is_learners)?,
        packages,
        used: PackageNames::new(),
    };
    if is_learners {
        tools.files.extend(hint_files(course, exercises)?);
    }

    // Collect the simulations' dependencies, which may include the story runner.
    let mut exported: PackageNames = tools
        .packages
        .iter()
        .map(|name| (*name).to_owned())
        .collect();
    for exercise in simulated {
        let mut usable = exported.clone();
        usable.extend([exercise.name.clone(), STORIES.to_owned()]);
        usable.extend(exercise.spec.dependencies.iter().cloned());
        let folder = exercise.folder.join(SIMULATION);
        tools
            .used
            .extend(manifest::for_support_package(&folder, root_manifest, &usable)?.used);
    }
    if has_projects || tools.used.contains(STORIES) {
        tools.packages.push(STORIES);
        exported.insert(STORIES.to_owned());
    }
    if has_projects && course.find_package(REAL_CLUSTER)?.is_some() {
        tools.packages.push(REAL_CLUSTER);
    }

    // Copy each package, without its tests.
    let members = parallel::try_map(tools.packages.clone(), |name| {
        let folder = course.find_package(name)?.ok_or_else(|| ManifestError {
            path: course.root().join("Cargo.toml"),
            fault: format!(
                "has no member `{name}`, which the students' workspace needs; restore the \
                 package, and list its folder in `members`"
            ),
        })?;
        let member = if COMMANDS.contains(&name) || name == LAUNCHER {
            manifest::for_commands(&folder, root_manifest, &exported)?
        } else {
            manifest::for_simulator(&folder, root_manifest, &exported)?
        };
        let mut files = sources(&folder)?;
        for assets in ASSETS {
            let path = folder.join(assets);
            if name == STORIES && path.is_dir() {
                files.extend(in_folder(assets, super::support::files_below(&path)?));
            }
        }
        Ok::<_, ExportError>((name, member, files))
    })?;
    for (name, member, mut files) in members {
        tools.used.extend(member.used);
        files.insert("Cargo.toml".to_owned(), member.text);
        tools
            .files
            .extend(in_folder(&format!("tools/{name}"), files));
    }
    Ok(tools)
}

/// Generates the files that the commands read: the catalogue, the outline and the contracts.
fn data_files(
    course: &Course,
    exercises: &[Exercise],
    starters: &[Files],
    is_learners: bool,
) -> Result<Files, ExportError> {
    let mut files = Files::new();
    let entries = parallel::try_map(exercises.iter().zip(starters), |(exercise, starter)| {
        let path = exercise.handout_path();
        let handout = Handout::from_markdown(read(&path)?, &path);
        let Ok(library) = read_modules(ROOT_FILE, |path| {
            Ok::<_, std::convert::Infallible>(starter.get(path).cloned())
        });
        let mut tests = public_tests::list(&exercise.public_files()?, &handout);
        let lesson = exercise.version_folder().join(super::exercise::LESSON);
        if lesson.exists() {
            public_tests::sort_by_lesson(&mut tests, &exercise.name, &read(&lesson)?);
        }
        let steps = exercise.features()?.steps;
        let last_with_stubs = steps.iter().rposition(|step| !step.functions.is_empty());
        Ok::<_, ExportError>(catalogue::Exercise {
            spec: exercise.spec.for_students(),
            starter: catalogue::checksum(&library),
            public_tests: tests,
            simulation: simulation_package(exercise),
            last_step_with_stubs: last_with_stubs.map_or(0, |index| index + 1),
        })
    })?;
    let catalogue = Catalogue {
        title: course.title().to_owned(),
        exercises: entries,
    };

    let mut outline = course.outline().clone();
    if is_learners {
        // A learner can add any exercise of the course.
        let written = course.written();
        outline
            .exercises
            .retain(|place| written.contains(&&*place.package));
    } else {
        outline.plans.clear();
        outline.routes.clear();
        outline.exercises.retain(|place| {
            exercises
                .iter()
                .any(|exercise| exercise.name == place.package)
        });
    }
    if is_learners || !outline.parts.is_empty() || !outline.chapters.is_empty() {
        let text = serde_json::to_string_pretty(&outline).expect("an outline is JSON");
        files.insert(Outline::PATH.to_owned(), text + "\n");
    }
    for exercise in exercises {
        files.insert(
            catalogue::contract_path(&exercise.name),
            read(&exercise.contract_path())?,
        );
    }
    let text = serde_json::to_string_pretty(&catalogue).expect("a catalogue is JSON");
    files.insert(catalogue::PATH.to_owned(), text + "\n");
    Ok(files)
}

/// Copies each exercise's `hints.json`, with hashes in place of the hidden tests' names.
fn hint_files(course: &Course, exercises: &[Exercise]) -> Result<Files, ExportError> {
    let mut files = Files::new();
    for exercise in exercises {
        let path = course.hints_path_of(&exercise.name);
        if !path.exists() || exercise.is_of_syllabus() {
            continue;
        }
        let by_name: HintsByTest = formats::json::from_str(&read(&path)?)
            .map_err(|error| ExportError::Read { path, error })?;
        let by_key: HintsByTest = by_name
            .into_iter()
            .map(|(test, hints)| (catalogue::test_key(&test), hints))
            .collect();
        let text = serde_json::to_string(&by_key).expect("a map of strings is JSON");
        files.insert(catalogue::hints_path(&exercise.name), text + "\n");
    }
    Ok(files)
}

/// Reads a package's sources without their tests. Those of the policy would show ways to cheat.
pub(super) fn sources(folder: &Path) -> Result<Files, ExportError> {
    let root = if folder.join(ROOT_FILE).is_file() {
        ROOT_FILE
    } else {
        "src/main.rs"
    };
    // The parser expects a library, so a program's `main.rs` is read as if it were `lib.rs`.
    let on_disk = |path: &str| if path == ROOT_FILE { root } else { path }.to_owned();
    let files = read_modules(ROOT_FILE, |path| {
        let path = folder.join(on_disk(path));
        path.is_file().then(|| read(&path)).transpose()
    })?;
    let tree = SourceTree::parse(&files).map_err(|mut errors| ExportError::Read {
        path: folder.to_owned(),
        error: std::io::Error::other(errors.remove(0)),
    })?;
    let blanked = tree.without_tests().texts();
    Ok(files
        .iter()
        .zip(blanked.values())
        .map(|((path, text), blanked)| (on_disk(path), without_blanked_lines(text, blanked)))
        .collect())
}

/// Removes the empty lines that blanking the tests has left, but keeps the author's other ones.
fn without_blanked_lines(original: &str, blanked: &str) -> String {
    let mut text = String::new();
    let mut is_after_test = false;
    for (before, line) in original.lines().zip(blanked.lines()) {
        let is_empty = line.trim().is_empty();
        is_after_test = is_empty && (is_after_test || before != line);
        if !is_after_test {
            text += line;
            text.push('\n');
        }
    }
    format!("{}\n", text.trim_end())
}
