//! Runs cargo to inspect the workspace and to build the student's code.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::exit::Failure;
use crate::freshness::SourceHashes;
use crate::terminal;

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
    let own = packages.filter(|it| it["name"] == package);
    let listed = own.filter_map(|it| it["dependencies"].as_array()).flatten();
    let names = listed.filter_map(|it| it["rename"].as_str().or(it["name"].as_str()));
    Ok(Metadata {
        target: root.join(metadata["target_directory"].as_str().unwrap_or("target")),
        dependencies: names.map(str::to_owned).collect(),
    })
}

/// Whether the package in `folder` is a member of the workspace at `root`.
pub fn is_member(root: &Path, folder: &Path) -> bool {
    let metadata = read_metadata(root).unwrap_or_default();
    let packages = metadata["packages"].as_array().into_iter().flatten();
    let mut manifests = packages.filter_map(|it| it["manifest_path"].as_str());
    manifests.any(|manifest| Path::new(manifest).parent() == Some(folder))
}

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

/// A compiled test program or simulation.
pub struct Binary {
    pub path: PathBuf,
    /// The folder of the crates that it was compiled from.
    pub crates: PathBuf,
    pub warnings: Vec<Diagnostic>,
    /// All test programs of the build. A project may have several.
    pub tests: Vec<PathBuf>,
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

/// Builds a package's tests in the staging workspace at `root`, which detects changed sources by
/// itself. `cargo` must be a [`command`] that already has the argument `test`.
pub fn build_staged_tests(
    mut cargo: Command,
    package: &str,
    root: &Path,
) -> Result<Build, Failure> {
    cargo.args(["--lib", "--no-run", "--package", package]);
    run(cargo.args(JSON_FLAGS))?.into_build(root, "lib")
}

/// Builds the tests of a package in the students' workspace, as `cargo test` does.
pub fn build_tests(root: &Path, package: &str, has_tests_folder: bool) -> Result<Build, Failure> {
    let mut cargo = command(root);
    cargo.args(["test", "--lib", "--no-run", "--package", package]);
    if has_tests_folder {
        cargo.arg("--tests");
    }
    build_current(cargo, root, "lib")
}

/// Builds a package's program in the student's workspace. Debugging needs debug information in this
/// package too, because the student's generic functions are instantiated in it.
pub fn build_program(root: &Path, package: &str, is_for_debugging: bool) -> Result<Build, Failure> {
    let mut cargo = command(root);
    cargo.args(["build", "--package", package]);
    if is_for_debugging {
        cargo.arg(format!("--config=profile.dev.package.{package}.debug=true"));
    }
    build_current(cargo, root, "bin")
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
pub fn for_project(root: &Path, verb: &str, folder: &Path) -> Command {
    let mut cargo = command(root);
    cargo
        .args([verb, "--manifest-path"])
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
    build_current(cargo, root, "bin")
}

/// Builds the tests of the project in `folder`, as `cargo test` does.
pub fn build_project_tests(root: &Path, folder: &Path) -> Result<Build, Failure> {
    let mut cargo = for_project(root, "test", folder);
    cargo.arg("--no-run");
    build_current(cargo, root, "bin")
}

/// Builds in the students' workspace from the sources as they are now, whatever their modification
/// times.
fn build_current(mut cargo: Command, root: &Path, kind: &str) -> Result<Build, Failure> {
    let hashes = SourceHashes::of(root);
    let mut output = run(cargo.args(JSON_FLAGS))?;
    // A failed build does not report the packages that it never reached, so we may need two
    // retries.
    for _ in 0..2 {
        if !hashes.remove_stale_results(&output.events) {
            break;
        }
        output = run(&mut cargo)?;
    }
    output.into_build(root, kind)
}

/// What one run of cargo has printed.
struct Output {
    /// Cargo's JSON messages, one on each line.
    events: String,
    stderr: String,
}

impl Output {
    /// Interprets the output, taking the executable from the target of this `kind`.
    fn into_build(self, root: &Path, kind: &str) -> Result<Build, Failure> {
        read_build(&self.events, root, kind).ok_or_else(|| {
            Failure::setup(format!(
                "cargo failed, but its error does not point to a line of your Rust code:\n{}{}",
                rendered_errors(&self.events),
                self.stderr.trim_end()
            ))
        })
    }
}

fn run(cargo: &mut Command) -> Result<Output, Failure> {
    cargo.stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = cargo.spawn().map_err(not_started)?;
    let stdout = BufReader::new(child.stdout.take().expect("it is piped"));
    let (sender, lines) = mpsc::channel();
    let mut events = String::new();
    let output = std::thread::scope(|scope| {
        scope.spawn(move || {
            stdout
                .lines()
                .map_while(Result::ok)
                .try_for_each(|it| sender.send(it))
        });
        scope.spawn(|| events = collect_with_progress(lines));
        child.wait_with_output().map_err(not_started)
    })?;
    let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
    Ok(Output { events, stderr })
}

/// Returns all compiler and linker errors, which cargo's own output only counts.
fn rendered_errors(json_lines: &str) -> String {
    let mut text = String::new();
    for line in json_lines.lines() {
        let event: Value = serde_json::from_str(line).unwrap_or_default();
        let message = &event["message"];
        // The level of a crash is `error: internal compiler error`.
        if message["level"]
            .as_str()
            .is_some_and(|level| level.starts_with("error"))
        {
            text.extend(message["rendered"].as_str());
        }
    }
    text
}

fn collect_with_progress(lines: mpsc::Receiver<String>) -> String {
    let started = Instant::now();
    let mut events = String::new();
    let mut built = 0;
    let mut status = terminal::StatusLine::default();
    loop {
        match lines.recv_timeout(Duration::from_secs(1)) {
            Ok(line) => {
                built += usize::from(line.contains(r#""fresh":false"#));
                events.extend([&line, "\n"]);
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return events,
        }
        if started.elapsed() > PROGRESS_DELAY {
            let count = format!("{built} built, {} s", started.elapsed().as_secs());
            status.show("cargo is building, or waiting for another cargo", &count);
        }
    }
}

/// Parses cargo's messages. Returns `None` if there is neither an executable nor an error in the
/// code.
fn read_build(json_lines: &str, root: &Path, kind: &str) -> Option<Build> {
    let mut path = None;
    let mut errors = Vec::new();
    let mut warnings = Vec::new();
    let mut tests = Vec::new();
    for line in json_lines.lines() {
        let event: Value = serde_json::from_str(line).unwrap_or_default();
        if event["executable"].is_string() && event["target"]["kind"][0] == kind {
            path = event["executable"].as_str().map(PathBuf::from);
        }
        if event["profile"]["test"] == true {
            tests.extend(event["executable"].as_str().map(PathBuf::from));
        }
        errors.extend(read_message(&event["message"], "error"));
        warnings.extend(read_message(&event["message"], "warning"));
    }
    if !errors.is_empty() {
        return Some(Build::Errors(errors));
    }
    Some(Build::Binary(Binary {
        path: path.or_else(|| tests.first().cloned())?,
        tests,
        crates: root.join("crates"),
        warnings,
    }))
}

/// Parses a diagnostic of this `level`. Linker errors and summaries have no location, and are
/// skipped.
fn read_message(message: &Value, level: &str) -> Option<Diagnostic> {
    if message["level"] != level {
        return None;
    }
    let spans = message["spans"].as_array()?;
    let mut span = spans.iter().find(|it| it["is_primary"] == true)?;

    // For code from a macro, report the place where the macro was called.
    while span["expansion"]["span"].is_object() {
        span = &span["expansion"]["span"];
    }
    let file = span["file_name"].as_str()?.replace('\\', "/");
    Some(Diagnostic {
        file: file.replace("/src/../", "/"),
        line: usize::try_from(span["line_start"].as_u64()?).ok()?,
        message: message["message"].as_str()?.to_owned(),
        lint: message["code"]["code"]
            .as_str()
            .unwrap_or_default()
            .to_owned(),
        rendered: message["rendered"].as_str()?.trim_end().to_owned(),
    })
}
