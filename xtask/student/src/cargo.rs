//! Runs cargo to inspect the workspace and to build the student's code.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::cargo_event::{Artifact, BuildScript, Event, Message, TargetKind};
use crate::exit::Failure;
use crate::freshness::SourceHashes;
use crate::{build_inputs, terminal};

/// How long a build may run before we show a progress line.
const PROGRESS_DELAY: Duration = Duration::from_secs(3);
/// Makes cargo report a build as JSON, and print nothing else except its own errors.
const JSON_FLAGS: [&str; 2] = ["--quiet", "--message-format=json-diagnostic-rendered-ansi"];

/// Returns a command that runs in `root`, using the same cargo that started this program.
pub fn command(root: &Path) -> Command {
    let mut cargo = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.current_dir(root).stdin(Stdio::null());
    // Remove the variables that `cargo run` set for us. Build scripts watch some of them, and would
    // rerun whenever the student switches between `cargo test` and `cargo xtask`.
    for (name, _) in std::env::vars_os() {
        let text = name.to_string_lossy();
        if text.starts_with("CARGO_PKG_") || text.starts_with("CARGO_MANIFEST_") {
            cargo.env_remove(name);
        }
    }
    cargo
}

pub fn not_started(error: std::io::Error) -> Failure {
    Failure::setup(format!(
        "cargo cannot be started: {error}; check your installation of Rust"
    ))
}

/// Facts from the student's own manifests and cargo settings.
pub struct Metadata {
    pub target: PathBuf,
    /// The package's dependencies, including any that the student has added.
    pub dependencies: Vec<String>,
}

/// Asks cargo about `package`. A broken manifest gives default values instead of an error, because
/// the grader ignores the student's manifests anyway.
pub fn metadata(root: &Path, package: &str) -> Result<Metadata, Failure> {
    let metadata = read_metadata(root)?;
    let packages = metadata["packages"].as_array().into_iter().flatten();
    let names = packages
        .filter(|member| member["name"] == package)
        .filter_map(|member| member["dependencies"].as_array())
        .flatten()
        .filter_map(|used| used["rename"].as_str().or(used["name"].as_str()));
    Ok(Metadata {
        target: root.join(metadata["target_directory"].as_str().unwrap_or("target")),
        dependencies: names.map(str::to_owned).collect(),
    })
}

/// Whether the package in `folder` is a member of the workspace at `root`.
pub fn is_member(root: &Path, folder: &Path) -> bool {
    let metadata = read_metadata(root).unwrap_or_default();
    let packages = metadata["packages"].as_array().into_iter().flatten();
    packages
        .filter_map(|member| member["manifest_path"].as_str())
        .any(|manifest| Path::new(manifest).parent() == Some(folder))
}

/// Returns the output of `cargo metadata`, or `null` if cargo rejects a manifest.
fn read_metadata(root: &Path) -> Result<Value, Failure> {
    let arguments = ["metadata", "--no-deps", "--format-version=1"];
    let output = command(root)
        .args(arguments)
        .output()
        .map_err(not_started)?;
    Ok(serde_json::from_slice(&output.stdout).unwrap_or_default())
}

/// The result of a build.
pub enum Build {
    Binary(Binary),
    /// The compiler's errors. The list is never empty.
    Errors(Vec<Diagnostic>),
}

impl Build {
    /// Returns the binary, or prints the compiler's first error and fails with `advice`.
    pub fn binary_or_report(self, advice: &str) -> Result<Binary, Failure> {
        match self {
            Self::Binary(binary) => Ok(binary),
            Self::Errors(errors) => {
                terminal::print(&format!("{}\n", errors[0].rendered));
                Err(Failure::findings(advice))
            }
        }
    }
}

/// A compiled test program or simulation.
pub struct Binary {
    pub path: PathBuf,
    /// The folder of the crates that it was compiled from.
    pub crates: PathBuf,
    pub warnings: Vec<Diagnostic>,
    /// Whether one of the student's own packages has a build script.
    has_build_script: bool,
}

/// An error or a warning.
pub struct Diagnostic {
    /// The path relative to the workspace, with `/` as its separator.
    pub file: String,
    pub line: usize,
    pub message: String,
    /// The lint's name or the error code, such as `dead_code` or `E0308`.
    pub lint: String,
    /// The full diagnostic, as the compiler would print it.
    pub rendered: String,
}

impl Diagnostic {
    /// Returns `None` if the message does not point to a line of code.
    fn from_message(message: &Message) -> Option<Self> {
        let place = message.place()?;
        let lint = message.code.as_ref().map(|code| code.code.clone());
        Some(Self {
            file: place.file_name.replace('\\', "/").replace("/src/../", "/"),
            line: place.line_start,
            message: message.message.clone(),
            lint: lint.unwrap_or_default(),
            rendered: message.rendered.as_ref()?.trim_end().to_owned(),
        })
    }
}

/// Builds a package's tests in the staging workspace at `root`, which detects changed sources by
/// itself. `cargo` must be a [`command`] that already has the argument `test`.
pub fn build_staged_tests(
    mut cargo: Command,
    package: &str,
    root: &Path,
) -> Result<Build, Failure> {
    cargo.args(["--lib", "--no-run", "--package", package]);
    let activity = format!("building {package} and its libraries");
    run(cargo.args(JSON_FLAGS), &activity)?.into_build(root, TargetKind::Lib)
}

/// Builds the tests of a package in the students' workspace, as `cargo test` does.
pub fn build_tests(root: &Path, package: &str, has_tests_folder: bool) -> Result<Build, Failure> {
    let mut cargo = command(root);
    cargo.args(["test", "--lib", "--no-run", "--package", package]);
    if has_tests_folder {
        cargo.arg("--tests");
    }
    build_current(cargo, root, TargetKind::Lib, "building your own tests")
}

/// The activity that is shown while an exercise's simulation compiles.
pub const SIMULATOR: &str = "building the simulator";

/// What an exercise's simulation is built for.
#[derive(Clone, Copy, PartialEq)]
pub enum Purpose {
    Running,
    /// Adds debug information to the simulation's package too, because the student's generic
    /// functions are instantiated in it.
    Debugging,
}

/// Builds a package's program in the student's workspace. A long build shows the `activity`.
pub fn build_program(
    root: &Path,
    package: &str,
    purpose: Purpose,
    activity: &str,
) -> Result<Build, Failure> {
    let mut cargo = command(root);
    cargo.args(["build", "--package", package]);
    if purpose == Purpose::Debugging {
        cargo.arg(format!("--config=profile.dev.package.{package}.debug=true"));
    }
    build_current(cargo, root, TargetKind::Bin, activity)
}

/// The cargo profile in which a project's program is built.
#[derive(Clone, Copy)]
pub enum Profile {
    /// Unoptimised, for games and for debuggers.
    Dev,
    /// Optimised like the project's tests, for searches.
    Test,
}

/// Returns a cargo command for the project in `folder`, which need not be a member of the
/// workspace.
pub fn for_project(root: &Path, subcommand: &str, folder: &Path) -> Command {
    let mut cargo = command(root);
    cargo
        .args([subcommand, "--manifest-path"])
        .arg(folder.join("Cargo.toml"));
    cargo
}

/// Builds the program `name` of the project in `folder`, which may have other programs too.
pub fn build_project(
    root: &Path,
    folder: &Path,
    name: &str,
    profile: Profile,
) -> Result<Build, Failure> {
    let mut cargo = for_project(root, "build", folder);
    cargo.args(["--bin", name]).arg(match profile {
        Profile::Dev => "--profile=dev",
        Profile::Test => "--profile=test",
    });
    build_current(
        cargo,
        root,
        TargetKind::Bin,
        "building the project and its libraries",
    )
}

/// Builds the tests of the project in `folder`, as `cargo test` does.
pub fn build_project_tests(root: &Path, folder: &Path) -> Result<Build, Failure> {
    let mut cargo = for_project(root, "test", folder);
    cargo.arg("--no-run");
    let activity = "building the project's tests and libraries";
    let build = build_current(cargo, root, TargetKind::Bin, activity)?;
    if matches!(&build, Build::Binary(binary) if binary.has_build_script) {
        // Only `cargo build` lists the files that build scripts read, which `watch` has to know.
        // With these flags, it reuses everything that the tests have built.
        let mut cargo = for_project(root, "build", folder);
        cargo.args(["--all-targets", "--profile=test"]);
        let _ = build_current(cargo, root, TargetKind::Bin, activity);
    }
    Ok(build)
}

/// Builds in the students' workspace from the sources as they are now, whatever their modification
/// times.
fn build_current(
    mut cargo: Command,
    root: &Path,
    kind: TargetKind,
    activity: &str,
) -> Result<Build, Failure> {
    let hashes = SourceHashes::read(root);
    let mut output = run(cargo.args(JSON_FLAGS), activity)?;
    // A failed build does not report the packages that it never reached, so we may need two
    // retries.
    for _ in 0..2 {
        if !hashes.remove_stale_results(&output.artifacts) {
            break;
        }
        output = run(&mut cargo, activity)?;
    }
    build_inputs::record(&output.artifacts, &output.scripts, &output.failed_folders);
    output.into_build(root, kind)
}

/// What one run of cargo has printed.
#[derive(Default)]
struct Output {
    artifacts: Vec<Artifact>,
    messages: Vec<Message>,
    scripts: Vec<BuildScript>,
    /// The folders of the packages that have errors.
    failed_folders: Vec<PathBuf>,
    stderr: String,
    has_succeeded: bool,
}

impl Output {
    /// Returns the errors in the code, or else the executable of the target of this `kind`. Fails
    /// if the build has failed for another reason, such as an error from the linker.
    fn into_build(self, root: &Path, kind: TargetKind) -> Result<Build, Failure> {
        let errors = self.diagnostics("error");
        if !errors.is_empty() {
            return Ok(Build::Errors(errors));
        }

        let of_kind = self.executables(|artifact| artifact.has_kind(kind));
        let tests = self.executables(|artifact| artifact.profile.test);
        let path = of_kind.last().or(tests.first()).cloned();
        let (true, Some(path)) = (self.has_succeeded, path) else {
            return Err(Failure::setup(format!(
                "cargo failed, but its error does not point to a line of your Rust code:\n{}{}",
                self.rendered_errors(),
                self.stderr.trim_end()
            )));
        };
        Ok(Build::Binary(Binary {
            path,
            crates: root.join("crates"),
            warnings: self.diagnostics("warning"),
            has_build_script: self
                .artifacts
                .iter()
                .any(|artifact| artifact.is_local() && artifact.has_kind(TargetKind::CustomBuild)),
        }))
    }

    fn executables(&self, is_wanted: impl Fn(&Artifact) -> bool) -> Vec<PathBuf> {
        self.artifacts
            .iter()
            .filter(|artifact| is_wanted(artifact))
            .filter_map(|artifact| artifact.executable.clone())
            .collect()
    }

    fn diagnostics(&self, level: &str) -> Vec<Diagnostic> {
        self.messages
            .iter()
            .filter(|message| message.level == level)
            .filter_map(Diagnostic::from_message)
            .collect()
    }

    /// Returns all compiler and linker errors, which cargo's own output only counts.
    fn rendered_errors(&self) -> String {
        // The level of a crash is `error: internal compiler error`.
        self.messages
            .iter()
            .filter(|message| message.level.starts_with("error"))
            .filter_map(|message| message.rendered.as_deref())
            .collect()
    }
}

fn run(cargo: &mut Command, activity: &str) -> Result<Output, Failure> {
    cargo.stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = cargo.spawn().map_err(not_started)?;
    let stdout = BufReader::new(child.stdout.take().expect("it is piped"));
    let (sender, lines) = mpsc::channel();
    let mut output = Output::default();
    let exited = std::thread::scope(|scope| {
        scope.spawn(move || {
            stdout
                .lines()
                .map_while(Result::ok)
                .try_for_each(|line| sender.send(line))
        });
        scope.spawn(|| output = collect_with_progress(lines, activity));
        child.wait_with_output().map_err(not_started)
    })?;
    output.stderr = String::from_utf8_lossy_owned(exited.stderr);
    output.has_succeeded = exited.status.success();
    Ok(output)
}

/// Parses cargo's standard output until it ends, and shows a progress line if that takes long.
fn collect_with_progress(lines: mpsc::Receiver<String>, activity: &str) -> Output {
    let started = Instant::now();
    let mut output = Output::default();
    let mut built = 0;
    let mut status = terminal::StatusLine::default();
    loop {
        match lines.recv_timeout(Duration::from_secs(1)) {
            Ok(line) => match Event::parse(&line) {
                Some(Event::CompilerArtifact(artifact)) => {
                    built += usize::from(!artifact.fresh);
                    output.artifacts.push(artifact);
                }
                Some(Event::CompilerMessage {
                    manifest_path,
                    message,
                }) => {
                    if message.level == "error" {
                        output
                            .failed_folders
                            .extend(manifest_path.parent().map(Path::to_owned));
                    }
                    output.messages.push(message);
                }
                Some(Event::BuildScriptExecuted(script)) => output.scripts.push(script),
                None => {}
            },
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return output,
        }
        if started.elapsed() > PROGRESS_DELAY {
            let seconds = started.elapsed().as_secs();
            // Cargo reports nothing while another one, such as an editor's, holds its lock.
            let count = if output.artifacts.is_empty() {
                format!("{seconds} s, perhaps after another cargo")
            } else {
                format!("{seconds} s, {built} built")
            };
            status.show(activity, &count);
        }
    }
}
