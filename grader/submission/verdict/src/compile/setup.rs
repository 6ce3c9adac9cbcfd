//! Finds a way to run the compiler that works on this machine, by trying it on an empty program.
//!
//! Without a sandbox, the compiler gets the user's environment, as it does under Cargo. In the
//! sandbox, it gets only the files of the toolchain and of one linker.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, Mutex, PoisonError};
use std::time::Duration;

use processes::time_limit::End;
use sandbox::{Ask, Command, Ending, Limits, Profile, Runner, RunnerSpec, SandboxError, Trouble};

use super::error::CompileError;
use super::toolchain::Tools;
use super::{diagnostics, linker, run_compiler, tuning};
use crate::fair_time;

/// The linker that `rustc` uses on Unix unless it is given another.
const DEFAULT_LINKER: &str = "cc";
const SYSTEM_LINKER: &str = "/usr/bin/cc";
const SYSTEM_PATH: &str = "/usr/bin:/bin";
const TRIAL_DEADLINE: Duration = Duration::from_secs(10);

/// Docker and Kubernetes cover parts of `/proc`, and the kernel then refuses the profile `full` a
/// `/proc` of its own.
static HAS_NO_PROC: LazyLock<bool> =
    LazyLock::new(|| sandbox::probe().is_ok_and(|machine| !machine.private_proc));

/// One way to run the compiler.
#[derive(Debug, Clone)]
pub(super) struct Setup {
    /// The linker, unless it is the compiler's default.
    pub(super) linker: Option<PathBuf>,
    command: Command,
}

impl Setup {
    /// Returns the first setup that works in `profile`, and remembers it for this process.
    pub(super) fn find(tools: &Tools, profile: Profile) -> Result<Self, CompileError> {
        static FOUND: Mutex<Vec<(Tools, Profile, Setup)>> = Mutex::new(Vec::new());
        let mut found = FOUND.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((.., setup)) = found.iter().find(|it| it.0 == *tools && it.1 == profile) {
            return Ok(setup.clone());
        }
        let setup = if profile.confines() {
            first_working(confined_setups(tools, profile), profile)?
        } else {
            first_working(unconfined_setups(tools), profile)?
        };
        found.push((tools.clone(), profile, setup.clone()));
        Ok(setup)
    }

    /// Returns a compiler command that runs in the folder `sources`, and may write to `output`.
    pub(super) fn command(&self, sources: &Path, output: &Path) -> Command {
        let linker = self.linker.iter();
        self.command
            .clone()
            .args(linker.map(|linker| format!("-Clinker={}", linker.display())))
            .env("TMPDIR", output.display().to_string())
            .env(tuning::HUGE_PAGES.0, tuning::HUGE_PAGES.1)
            .folder(sources)
            .readable(sources)
            .writable(output)
    }

    /// Builds an empty program, and returns the reason if that fails. In the sandbox, this also
    /// runs the program, because a library that is missing there would fail every test.
    fn failure(&self, profile: Profile) -> Result<Option<String>, CompileError> {
        let io_error = |error| CompileError::io(&std::env::temp_dir(), &error);
        let folder = crate::private::temp_dir().map_err(io_error)?;
        let folder = folder.path();
        std::fs::write(folder.join("empty.rs"), "fn main() {}").map_err(io_error)?;
        let arguments = ["empty.rs", "--error-format=json", "-Cstrip=debuginfo"];
        let output = run_compiler(&self.command(folder, folder).args(arguments), profile)?;
        if !output.success() {
            return Ok(Some(diagnostics::summary(&output)));
        }
        if !profile.confines() {
            return Ok(None);
        }

        let spec = RunnerSpec {
            profile,
            binary: folder.join("empty"),
            limits: Limits::default(),
            environment: Vec::new(),
            loopback: false,
        };
        let ask = Ask {
            id: 0,
            mutant: 0,
            deadline: TRIAL_DEADLINE,
        };
        let open = || Runner::open(&spec);
        let cause = match fair_time::run_test(&mut None, open, &ask, &[], |_| End::Final) {
            Ok(seen) if seen.ending == Ending::Exited(0) => return Ok(None),
            Ok(seen) => seen.stderr.text.trim().to_owned(),
            Err(error) if error.is_busy() || error.is_limited() => return Err(error.into()),
            Err(SandboxError::Broken(trouble)) => trouble.to_string(),
            Err(error) => return Err(error.into()),
        };
        Ok(Some(format!("the compiled program does not run: {cause}")))
    }
}

fn first_working(
    setups: impl Iterator<Item = Setup>,
    profile: Profile,
) -> Result<Setup, CompileError> {
    let mut failures = Vec::new();
    for setup in setups {
        match setup.failure(profile)? {
            None => return Ok(setup),
            Some(failure) if failures.contains(&failure) => {}
            Some(failure) => failures.push(failure),
        }
    }
    let cause = failures.join("\n");
    if !profile.confines() {
        return Err(CompileError::Compiler(cause));
    }
    Err(CompileError::Sandbox(SandboxError::Unsupported {
        profile,
        trouble: Trouble {
            step: "building an empty program".to_owned(),
            cause,
            errno: None,
        },
        remedy: "install Rust with rustup, and GCC or Clang from the system's packages or from \
                 conda-forge, or grade in the course's dev container"
            .to_owned(),
    }))
}

fn unconfined_setups(tools: &Tools) -> impl Iterator<Item = Setup> {
    let mut command = Command::new(&tools.rustc);
    for (name, value) in std::env::vars_os() {
        // The settings of Cargo and the compiler must not affect a grade.
        if let (Some(name), Some(value)) = (name.to_str(), value.to_str())
            && !name.starts_with("CARGO")
            && !name.starts_with("RUST")
        {
            command = command.env(name, value);
        }
    }
    let configured = tools.linkers.iter().cloned().map(Some);
    std::iter::once(None).chain(configured).map(move |linker| {
        let command = command.clone();
        Setup { linker, command }
    })
}

/// Returns a setup for each of the user's linkers, first without its wrappers and then with them,
/// since a wrapper may add flags that are needed. The system's own linker comes last.
fn confined_setups(tools: &Tools, profile: Profile) -> impl Iterator<Item = Setup> {
    let users_path = std::env::var("PATH").unwrap_or_default();
    let path = format!("{users_path}:{SYSTEM_PATH}");
    let configured = tools.linkers.iter().map(PathBuf::as_path);
    let mut tried = BTreeSet::new();
    std::iter::once(Path::new(DEFAULT_LINKER))
        .chain(configured)
        .filter_map(linker::locate)
        .flat_map(|linker| linker::behind_wrappers(&linker).into_iter().chain([linker]))
        .filter(move |linker| tried.insert(linker.clone()))
        .map(move |linker| (linker, path.clone()))
        .chain([(SYSTEM_LINKER.into(), SYSTEM_PATH.to_owned())])
        .map(move |(linker, path)| confined_setup(tools, profile, linker, &path))
}

fn confined_setup(tools: &Tools, profile: Profile, linker: PathBuf, path: &str) -> Setup {
    let (mut programs, mut others) = linker::parts(&linker);
    programs.insert(tools.rustc.clone());
    // The sysroot itself may be a folder such as `~/.local`.
    others.extend(["lib/rustlib", "lib64/rustlib"].map(|folder| tools.sysroot.join(folder)));

    let libraries: BTreeSet<PathBuf> = programs
        .iter()
        .filter(|program| **program == tools.rustc || !linker::is_of_the_system(program))
        .flat_map(|program| linker::shared_libraries(program))
        .filter(|library| !linker::is_of_the_system(library))
        .collect();
    // In the sandbox, the loader has no cache, and without `/proc` it cannot look beside a program.
    let mut library_path = vec![tools.sysroot.join("lib")];
    library_path.extend(
        libraries
            .iter()
            .flat_map(|it| it.parent().map(Path::to_owned)),
    );
    library_path.dedup();
    let library_path = std::env::join_paths(library_path).unwrap_or_default();

    let mut command = Command::new(&tools.rustc)
        .env("PATH", path)
        .env("LD_LIBRARY_PATH", library_path.to_string_lossy())
        // These let ccache run, in case a script that calls it is the only linker that works.
        .env("HOME", "/nonexistent")
        .env("CCACHE_DISABLE", "1");
    let system = linker::SYSTEM_FOLDERS.map(PathBuf::from).into_iter();
    for path in system.chain(programs).chain(libraries).chain(others) {
        command = command.readable(path);
    }
    if profile == Profile::Full && *HAS_NO_PROC {
        // The toolchain's `ld.lld` needs `/proc/self/exe` to find the real linker.
        command = command.arg("-Clink-arg=-fuse-ld=bfd");
    }
    let linker = Some(linker);
    Setup { linker, command }
}
