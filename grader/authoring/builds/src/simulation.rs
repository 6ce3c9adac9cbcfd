//! Builds an exercise's `simulation` program with other sources in place of the reference.
//!
//! To save builds, the mutants that change only function bodies are *folded* into the reference:
//! one program contains them all, and selects one by its number when it starts.

pub mod browser;
pub mod patches;

use std::fs;
use std::io::{Seek, Write};
use std::path::{Path, PathBuf};
use std::process::Command;

use course::{Exercise, SIMULATION};
use source::{Files, ROOT_FILE};
use spacetime::story::{FOLDER, Frame, Narration, Trace, Variations};
use toml_edit::{Array, DocumentMut, value};

/// The environment variable that tells a folded program which mutant to run.
const MUTANT_VARIABLE: &str = "SPLITBRAIN_MUTANT";

/// These replace the flags in `.cargo/config.toml`, which says why nothing is stripped on macOS.
const FLAGS: &str = if cfg!(target_os = "macos") {
    "--cap-lints=allow\x1f-Cstrip=none"
} else {
    "--cap-lints=allow"
};

/// Each story with its frames.
pub type Runs = Vec<(Narration, Vec<Frame>)>;

/// Why a simulation could not be built or run.
#[derive(Debug, thiserror::Error)]
pub enum SimulationError {
    /// The machine failed to read a file or to start a program.
    #[error(transparent)]
    Io(#[from] std::io::Error),
    #[error("cannot write {}: {error}", path.display())]
    Write {
        path: PathBuf,
        error: std::io::Error,
    },
    #[error("the simulation does not build:\n{diagnostics}")]
    Rejected { diagnostics: String },
    /// Any other mistake in the exercise or the course.
    #[error("{0}")]
    Invalid(String),
}

impl SimulationError {
    pub fn invalid(reason: impl ToString) -> Self {
        Self::Invalid(reason.to_string())
    }
}

/// A check that the simulation program runs on itself.
#[derive(Clone, Copy)]
pub enum Trial<'a> {
    /// Every story passes.
    Stories,
    /// Random moves break no guarantee.
    RandomMoves,
    /// No state crosses a link that is cut.
    CutLinks,
    /// The hunt of this story can be won with the page's buttons alone.
    Buttons { story: &'a str },
}

/// A scratch workspace with the exercise and its simulation.
pub struct Workspace<'a> {
    exercise: &'a Exercise,
    root: PathBuf,
    /// The program with the reference and all mutants that change only function bodies.
    folded: PathBuf,
    /// Keeps a second process from building the same exercise here.
    _lock: fs::File,
}

/// The program, acting as the reference or as one mutant.
pub struct Version {
    program: PathBuf,
    number: u32,
}

impl<'a> Workspace<'a> {
    pub fn open(exercise: &'a Exercise, work_folder: &Path) -> Result<Self, SimulationError> {
        let root = std::path::absolute(work_folder)?
            .join(FOLDER)
            .join(&exercise.name);
        fs::create_dir_all(&root)?;
        let doing = format!("with the simulation of `{}`", exercise.name);
        let lock = verdict::private::lock(&root.join("lock"), &doing)?;
        let workspace = Self {
            exercise,
            root,
            folded: PathBuf::new(),
            _lock: lock,
        };
        workspace.lay_out()?;
        Ok(workspace)
    }

    /// Builds the program that [`Self::reference`] and [`Self::version`] use.
    pub fn fold(mut self, fold: impl FnOnce(&str) -> Files) -> Result<Self, SimulationError> {
        self.folded = self.compile(&with_selector(fold), "folded")?;
        Ok(self)
    }

    pub fn reference(&self) -> Version {
        Version {
            program: self.folded.clone(),
            number: 0,
        }
    }

    /// Returns the program for a mutant. A mutant with a `number` is in the folded program. Any
    /// other is built from `sources`, and its program is valid only until the next such build.
    pub fn version(
        &self,
        number: Option<u32>,
        sources: &Files,
    ) -> Result<Version, SimulationError> {
        Ok(match number {
            Some(number) => Version {
                number,
                ..self.reference()
            },
            None => Version {
                program: self.compile(sources, "single")?,
                number: 0,
            },
        })
    }

    fn package(&self) -> PathBuf {
        self.root.join("crates").join(&self.exercise.name)
    }

    fn lay_out(&self) -> Result<(), SimulationError> {
        let original = std::path::absolute(&self.exercise.folder)?;
        let course = original
            .ancestors()
            .nth(2)
            .ok_or_else(|| SimulationError::invalid("the exercise is not inside a course"))?;
        write_if_changed(
            &self.root.join("Cargo.toml"),
            root_manifest(course)?.as_bytes(),
        )?;
        if course.join("Cargo.lock").exists() {
            write_if_changed(
                &self.root.join("Cargo.lock"),
                &fs::read(course.join("Cargo.lock"))?,
            )?;
        }
        if self.package().join(FOLDER).exists() {
            fs::remove_dir_all(self.package().join(FOLDER))?;
        }
        for entry in ["Cargo.toml", SIMULATION, FOLDER]
            .iter()
            .flat_map(|part| walkdir::WalkDir::new(original.join(part)))
        {
            let path = entry.map_err(SimulationError::invalid)?.into_path();
            if path.is_file() {
                let relative = path.strip_prefix(&original).expect("the walk starts there");
                write_if_changed(&self.package().join(relative), &fs::read(&path)?)?;
            }
        }
        Ok(())
    }

    /// Writes the sources, and returns the command that builds them.
    fn cargo_build(&self, sources: &Files) -> Result<Command, SimulationError> {
        for (path, text) in sources {
            write_if_changed(&self.package().join(path), text.as_bytes())?;
        }
        let mut cargo = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        cargo.current_dir(&self.root).args([
            "build",
            "--quiet",
            "--message-format=json-render-diagnostics",
            "--target-dir=../target",
        ]);
        Ok(cargo)
    }

    pub fn compile(&self, sources: &Files, name: &str) -> Result<PathBuf, SimulationError> {
        let built = build_executable(
            self.cargo_build(sources)?
                .env("CARGO_ENCODED_RUSTFLAGS", FLAGS),
        )?;
        let program = self
            .root
            .join(name)
            .with_extension(std::env::consts::EXE_EXTENSION);
        // Move the file instead of copying it. A child that another thread forks during a copy would
        // inherit the open file, and starting the program would then fail with "text file busy".
        if program.exists() {
            fs::remove_file(&program)?;
        }
        fs::rename(built, &program)?;
        Ok(program)
    }
}

/// Returns folded sources that read their mutant's number from the environment. `fold` creates the
/// sources, given a Rust expression that evaluates to that number.
pub fn with_selector(fold: impl FnOnce(&str) -> Files) -> Files {
    let mut sources = fold("crate::selected_mutant()");
    *sources.entry(ROOT_FILE.to_owned()).or_default() += &format!(
        "\nfn selected_mutant() -> u32 {{\nstatic NUMBER: ::std::sync::OnceLock<u32> = \
         ::std::sync::OnceLock::new();\n*NUMBER.get_or_init(|| \
         ::std::env::var({MUTANT_VARIABLE:?}).map_or(0, |it| it.parse().unwrap()))\n}}\n"
    );
    sources
}

fn build_executable(cargo: &mut Command) -> Result<PathBuf, SimulationError> {
    let output = cargo.output()?;
    let messages =
        serde_json::Deserializer::from_slice(&output.stdout).into_iter::<serde_json::Value>();
    let built = messages
        .map_while(Result::ok)
        .find_map(|message| Some(PathBuf::from(message["executable"].as_str()?)));
    built.ok_or_else(|| SimulationError::Rejected {
        diagnostics: String::from_utf8_lossy_owned(output.stderr),
    })
}

impl Version {
    fn command(&self, verb: &str) -> Command {
        let mut command = Command::new(&self.program);
        command
            .arg(verb)
            .env(MUTANT_VARIABLE, self.number.to_string());
        command
    }

    pub fn record(&self) -> Result<Runs, SimulationError> {
        Self::read_json(&mut self.command("record"))
    }

    pub fn vary(&self, seed: u64) -> Result<Variations, SimulationError> {
        Self::read_json(self.command("vary").arg(seed.to_string()))
    }

    pub fn trace(&self, scripts: &[String]) -> Result<Vec<Trace>, SimulationError> {
        let mut input = tempfile::tempfile()?;
        input.write_all(&serde_json::to_vec(scripts).expect("strings are JSON"))?;
        input.rewind()?;
        Self::read_json(self.command("trace").stdin(input))
    }

    fn read_json<T: serde::de::DeserializeOwned>(
        command: &mut Command,
    ) -> Result<T, SimulationError> {
        let output = command.output()?;
        if output.status.success() {
            serde_json::from_slice(&output.stdout).map_err(SimulationError::invalid)
        } else {
            let message = String::from_utf8_lossy(&output.stderr);
            // The caller puts its own label before the message.
            Err(SimulationError::invalid(
                message.trim().trim_start_matches("error: "),
            ))
        }
    }

    /// Runs `trial`, and returns its output if it fails.
    pub fn failure_of(&self, trial: Trial<'_>) -> Result<Option<String>, SimulationError> {
        let output = match trial {
            Trial::Stories => self.command("test").output()?,
            Trial::RandomMoves => self.command("random").output()?,
            Trial::CutLinks => self.command("cuts").output()?,
            Trial::Buttons { story } => self.command("buttons").arg(story).output()?,
        };
        let printed = [output.stdout, output.stderr].concat();
        let printed = String::from_utf8_lossy(&printed).trim().to_owned();
        Ok((!output.status.success()).then_some(printed))
    }
}

/// Returns the course's root manifest, changed so that the simulation is its only member. It
/// optimises no dependency, because that would take longer than it saves in these short runs.
fn root_manifest(course: &Path) -> Result<String, SimulationError> {
    let mut manifest: DocumentMut = fs::read_to_string(course.join("Cargo.toml"))?
        .parse()
        .map_err(SimulationError::invalid)?;
    manifest.remove("profile");
    manifest["workspace"]["members"] = value(Array::from_iter([format!("crates/*/{SIMULATION}")]));
    if let Some(workspace) = manifest["workspace"].as_table_like_mut() {
        workspace.remove("default-members");
    }
    let dependencies = manifest["workspace"]["dependencies"].as_table_like_mut();
    for (_, dependency) in dependencies.into_iter().flat_map(|table| table.iter_mut()) {
        if let Some(path) = dependency.get("path").and_then(|path| path.as_str()) {
            dependency["path"] = value(course.join(path).to_string_lossy().as_ref());
        }
    }
    Ok(format!(
        "{manifest}\n[profile.dev]\ndebug = false\nincremental = false\ncodegen-units = 1\n\
         package.'*'.debug-assertions = false\n"
    ))
}

/// Writes the file unless it already has these contents, so that cargo does not compile it again.
pub fn write_if_changed(path: &Path, bytes: &[u8]) -> Result<(), SimulationError> {
    if fs::read(path).is_ok_and(|old| old == bytes) {
        return Ok(());
    }
    let written = path
        .parent()
        .map_or(Ok(()), fs::create_dir_all)
        .and_then(|()| fs::write(path, bytes));
    written.map_err(|error| SimulationError::Write {
        path: path.to_owned(),
        error,
    })
}
