//! Stage 5: compiles the staged sources into one binary, by running `rustc` directly inside the
//! sandbox.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

mod diagnostics;
pub(crate) mod digest;
mod error;
mod fingerprint;
mod libraries;
mod linker;
mod lock;
mod recipe;
mod record;
mod settings;
mod setup;
mod slots;
mod test_crate;
mod toolchain;
mod tuning;
mod unlinked;
mod warnings;

use course::Course;
use sandbox::{Command, Ending, Output, Profile, SandboxError};
use setup::Setup;

pub use diagnostics::{CrateError, Diagnostic, Side};
pub use error::CompileError;
pub use recipe::Recipe;
pub use record::become_recorder_if_asked;
pub use test_crate::{CompiledCrate, CrateCompiler};
pub(crate) use toolchain::Toolchain;
pub use warnings::warnings;

use crate::fair_time;
use crate::stage::Staged;

/// `SIGKILL`, which the system sends to a process when it runs out of memory.
const SIGKILL: i32 = 9;
/// The compiler's own folder within a recipe's incremental cache.
pub(crate) const INCREMENTAL: &str = "rustc";

/// A compiled submission. Dropping it deletes the file.
#[derive(Debug)]
pub struct Binary {
    _folder: tempfile::TempDir,
    path: PathBuf,
}

impl Binary {
    /// Creates a temporary folder in which the compiler can write a file called `name`.
    fn reserve(work_folder: &Path, name: &str) -> Result<Self, CompileError> {
        let parent = work_folder.join("out");
        let folder = std::fs::create_dir_all(&parent)
            .and_then(|()| tempfile::Builder::new().prefix("b-").tempdir_in(&parent))
            .map_err(|error| CompileError::io(&parent, &error))?;
        Ok(Self {
            path: folder.path().join(name),
            _folder: folder,
        })
    }

    /// Returns the path of the compiled file.
    pub fn path(&self) -> &Path {
        &self.path
    }
}

/// The result of compiling a submission.
#[derive(Debug)]
pub enum Compiled {
    /// The sources compiled.
    Binary(Binary),
    /// The compiler rejected the sources with these errors.
    Rejected(Vec<Diagnostic>),
    /// The compiler crashed, or exceeded its time, memory or output limit. The text says which.
    Stopped(String),
}

/// Compiles staged sources with their exercise's recipe.
///
/// Fails if the machine, the toolchain or the sandbox does. Errors in the sources give
/// [`Compiled::Rejected`] instead.
pub fn compile(
    recipe: &Recipe,
    staged: &Staged,
    profile: Profile,
    work_folder: &Path,
) -> Result<Compiled, CompileError> {
    let name = format!("tests{}", std::env::consts::EXE_SUFFIX);
    let binary = Binary::reserve(work_folder, &name)?;
    // The compiler reuses code only if its output has the same path as before.
    let to = match &recipe.incremental_cache {
        Some(cache) => cache.join(&name),
        None => binary.path.clone(),
    };
    let command = staged_command(recipe, staged, CrateType::Program, &to, profile)?;
    let output = run_compiler(&command, profile)?;
    if output.success() && to.exists() {
        if to != binary.path {
            std::fs::rename(&to, &binary.path).map_err(|error| CompileError::io(&to, &error))?;
        }
        return Ok(Compiled::Binary(binary));
    }
    if let Some(path) = recipe.lost_library() {
        return Err(CompileError::lost(path));
    }
    let errors = diagnostics::read(&output.stderr.text, staged);
    if let Some(error) = errors.iter().find(|error| error.is_about_a_library()) {
        return Err(CompileError::Dependency(error.message.clone()));
    }
    if let Some(error) = errors.iter().find(|error| error.is_about_the_machine()) {
        return Err(CompileError::Compiler(error.to_string()));
    }
    if !errors.is_empty() {
        return Ok(Compiled::Rejected(errors));
    }
    why_stopped(&output).map(Compiled::Stopped)
}

/// Checks that this machine can build a program in `profile`. Returns the linker that works, unless
/// it is the compiler's default.
///
/// Fails with the words of the compiler, the linker or the sandbox.
pub fn try_toolchain(course: &Course, profile: Profile) -> Result<Option<PathBuf>, CompileError> {
    let tools = Toolchain::find()?.tools(course.root());
    Ok(Setup::find(&tools, profile)?.linker)
}

/// Compiles a learner's own staged sources into the program `to`, with debug information. Returns
/// `false` if they do not compile.
pub(crate) fn for_replay(
    recipe: &Recipe,
    staged: &Staged,
    to: &Path,
) -> Result<bool, CompileError> {
    let folder = to.parent().expect("what is compiled lies in a folder");
    std::fs::create_dir_all(folder).map_err(|error| CompileError::io(folder, &error))?;
    let command = staged_command(recipe, staged, CrateType::Program, to, Profile::Off)?;
    let command = command.args(["--cfg=splitbrain_replay", "-Cdebuginfo=2", "-Cstrip=none"]);
    Ok(run_compiler(&command, Profile::Off)?.success())
}

/// Compiles staged sources of the course itself into the library `to`. On failure, returns the
/// compiler's first error.
pub(crate) fn library(recipe: &Recipe, staged: &Staged, to: &Path) -> Result<(), String> {
    let command = staged_command(recipe, staged, CrateType::Library, to, Profile::Off);
    let command = command.map_err(|error| error.to_string())?;
    let command = command.args(tuning::library_passes(&recipe.arguments).iter().copied());
    let output = run_compiler(&command, Profile::Off);
    let output = output.map_err(|error| error.to_string())?;
    if output.success() {
        return Ok(());
    }
    let errors = diagnostics::read(&output.stderr.text, staged);
    Err(match errors.first() {
        Some(error) => error.to_string(),
        None => format!("rustc ended with {:?}", output.ending),
    })
}

/// The type of crate to build.
#[derive(Clone, Copy)]
enum CrateType {
    Program,
    Library,
}

/// Explains why the compiler ended without reporting an error in the sources. Fails if the sources
/// cannot have been the cause.
fn why_stopped(output: &Output) -> Result<String, CompileError> {
    let why = match output.ending {
        Ending::TimedOut | Ending::CpuExhausted => "did not finish in time",
        Ending::OutOfMemory | Ending::Signalled(SIGKILL) => "exceeded its memory limit",
        // The same recipe compiles the reference, so these sources must have caused the crash.
        Ending::Signalled(_) | Ending::Flooded => "crashed",
        Ending::Exited(_) if output.stderr.text.contains("internal compiler error") => "crashed",
        Ending::Exited(_) if output.stderr.truncated => "exceeded its output limit",
        Ending::Exited(_) => {
            return Err(CompileError::Compiler(diagnostics::summary(output)));
        }
    };
    Ok(format!("the compiler {why} on these sources"))
}

fn staged_command(
    recipe: &Recipe,
    staged: &Staged,
    kind: CrateType,
    to: &Path,
    profile: Profile,
) -> Result<Command, CompileError> {
    let command = bare_command(recipe, staged.folder(), to, profile)?;
    Ok(command.args(arguments(recipe, staged, kind, to)))
}

/// Only a compiler that hangs reaches this limit, since its processor time runs out much sooner.
const COMPILER_DEADLINE: Duration = Duration::from_secs(300);

/// Runs the compiler once a processor is free.
fn run_compiler(command: &Command, profile: Profile) -> Result<Output, SandboxError> {
    let queued = Instant::now();
    slots::COMPILERS.run(|| fair_time::run_command(command, profile, COMPILER_DEADLINE, queued))
}

/// Returns a compiler command without arguments. It runs in the folder `sources`, and may write to
/// the folder that contains `to`.
fn bare_command(
    recipe: &Recipe,
    sources: &Path,
    to: &Path,
    profile: Profile,
) -> Result<Command, CompileError> {
    let folder = to.parent().expect("what is compiled lies in a folder");
    let mut command = Setup::find(&recipe.tools(), profile)?.command(sources, folder);
    for (name, value) in &recipe.environment {
        command = command.env(name, value);
    }
    for folder in &recipe.dependency_folders {
        command = command.readable(folder);
    }
    if let Some(cache) = &recipe.incremental_cache {
        command = command.arg(format!(
            "-Cincremental={}",
            cache.join(INCREMENTAL).display()
        ));
    }
    Ok(command)
}

/// Returns the compiler's arguments. The crate is built with the grader's own `main` instead of
/// libtest, because a submission could fake a test runner's output.
fn arguments(recipe: &Recipe, staged: &Staged, kind: CrateType, to: &Path) -> Vec<String> {
    let (name, crate_type) = match kind {
        CrateType::Program => (recipe.crate_name.as_str(), "bin"),
        CrateType::Library => ("instances", "rlib"),
    };
    let mut arguments = vec![
        "--crate-name".to_owned(),
        name.to_owned(),
        staged.root.display().to_string(),
        format!("--crate-type={crate_type}"),
        "--emit=link".to_owned(),
        "--error-format=json".to_owned(),
        "-Cembed-bitcode=no".to_owned(),
        "-o".to_owned(),
        to.display().to_string(),
    ];
    // Warnings do not affect a grade, so the grader does not show them.
    arguments.extend(["-Awarnings", "-Funsafe_code"].map(str::to_owned));
    // Debug information and symbols would double the compile time, and are never used.
    arguments.push("-Cdebuginfo=0".to_owned());
    // On macOS, rustc strips with a second program, whose output macOS 27 may refuse to load.
    if !cfg!(target_os = "macos") {
        arguments.push("-Cstrip=symbols".to_owned());
    }
    // Tests run on the main thread, which has 8 MiB of stack on Linux and macOS, but 1 MiB on
    // Windows.
    if cfg!(target_env = "msvc") {
        arguments.push("-Clink-arg=/STACK:8388608".to_owned());
    } else if cfg!(windows) {
        arguments.push("-Clink-arg=-Wl,--stack,8388608".to_owned());
    }
    // If the tests compare with the reference, the recipe links the exercise's own crate. Give that
    // crate its random name.
    let own = format!("{}=", recipe.crate_name);
    for argument in &recipe.arguments {
        arguments.push(match argument.strip_prefix(&own) {
            Some(library) => format!("{}={library}", staged.reference),
            None => argument.clone(),
        });
    }
    arguments.extend(staged.remap_arguments());
    arguments
}
