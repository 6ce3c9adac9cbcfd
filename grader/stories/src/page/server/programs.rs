//! Runs the server's child processes: Cargo, and the simulation that it builds.

use std::collections::VecDeque;
use std::io::{self, BufRead, BufReader, PipeReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{Mutex, PoisonError, RwLock};
use std::time::SystemTime;

use serde_json::Value;
use testbed::lock;

use super::sources::Sources;
use crate::page::END_OF_ANSWER;
use crate::words::shorten;

/// How many final lines of a failed process are shown. Earlier ones are the student's own output.
const MAX_ERROR_LINES: usize = 3;
/// How many final lines of the student's own output the page shows with a run.
const MAX_PRINTED_LINES: usize = 40;
/// The environment variable in which a student's workspace passes the path of the program with its
/// commands.
const COMMANDS_VARIABLE: &str = "SPLITBRAIN_WORKSPACE_COMMANDS";

pub(super) struct Programs {
    manifest: PathBuf,
    /// Where cargo writes the simulation. On Windows, the server runs as a copy beside it. Windows
    /// cannot replace a program that is running, so a build and the requests of another tab wait
    /// for each other.
    simulation: RwLock<PathBuf>,
    /// The process that keeps the playground's state between frames.
    playground: Mutex<Option<Process>>,
    /// What the last successful build was made from.
    sources: Mutex<Sources>,
}

/// Returns the name that cargo has for this executable. A running copy on Windows is called
/// `NAME.PID.exe`.
pub(crate) fn target_name(executable: &Path) -> String {
    let name = executable.file_name().unwrap_or_default().to_string_lossy();
    name.split('.').next().unwrap_or_default().to_owned()
}

impl Programs {
    pub(super) fn new(package: &Path) -> io::Result<Self> {
        Ok(Self {
            manifest: package.join("Cargo.toml"),
            simulation: std::env::current_exe()?.into(),
            playground: Mutex::default(),
            sources: Mutex::default(),
        })
    }

    /// Builds the simulation again. Cargo inherits the working folder and the environment of the
    /// build that made this program, so it finds the same target folder. The error has the
    /// compiler's messages. A program without a manifest stays as it is.
    pub(super) fn build(&self, exercise: &str) -> Result<(), String> {
        if !self.manifest.is_file() {
            return Ok(());
        }
        let mut cargo = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        cargo.args([
            "build",
            "--quiet",
            "--color=never",
            "--message-format=json-render-diagnostics",
        ]);
        cargo.arg("--manifest-path").arg(&self.manifest);
        let mut simulation = self
            .simulation
            .write()
            .unwrap_or_else(PoisonError::into_inner);
        *lock(&self.playground) = None;
        // The package may have other programs too.
        let is_example = simulation
            .parent()
            .is_some_and(|it| it.ends_with("examples"));
        cargo.arg(if is_example { "--example" } else { "--bin" });
        cargo.arg(target_name(&simulation));

        // Cargo alone would miss a file that was replaced by an older one. A workspace's `why`
        // notices that, builds the simulation, and only lists the stories. If it fails, cargo
        // reports the same error below.
        if let Some(commands) = std::env::var_os(COMMANDS_VARIABLE) {
            let _ = Command::new(commands).args(["why", exercise]).output();
        }

        let began = SystemTime::now();
        let output = cargo.stdin(Stdio::null()).output();
        let output = output.map_err(|error| {
            format!("cargo does not start: {error}; check your installation of Rust")
        })?;
        let messages = serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Value>();
        let built = messages
            .map_while(Result::ok)
            .find_map(|it| Some(PathBuf::from(it["executable"].as_str()?)));
        *simulation = built.ok_or_else(|| String::from_utf8_lossy_owned(output.stderr))?;
        *lock(&self.sources) = Sources::of(&simulation, began);
        Ok(())
    }

    /// Whether the code has changed since the simulation was built.
    pub(super) fn has_changed(&self) -> bool {
        lock(&self.sources).have_changed()
    }

    /// Sends a request to a new process, which ends itself if the code hangs. An answer that is an
    /// object also gets the last lines that the code has `printed`.
    pub(super) fn ask(&self, request: &[u8]) -> Result<String, String> {
        let program = self
            .simulation
            .read()
            .unwrap_or_else(PoisonError::into_inner);
        let answer = Process::start(&program).and_then(|mut process| process.ask(request));
        let Answer { json, printed } = answer.map_err(|error| cannot_run(&program, &error))??;
        Ok(match serde_json::from_str(&json) {
            Ok(Value::Object(mut fields)) => {
                fields.insert("printed".to_owned(), printed.into());
                Value::Object(fields).to_string()
            }
            _ => json,
        })
    }

    /// Like [`Self::ask`], but keeps the process for the next frame.
    pub(super) fn ask_for_frame(&self, request: &[u8]) -> Result<String, String> {
        let program = self
            .simulation
            .read()
            .unwrap_or_else(PoisonError::into_inner);
        let mut playground = lock(&self.playground);
        let failed = |error| cannot_run(&program, &error);
        let mut process = match playground.take() {
            Some(process) => process,
            None => Process::start(&program).map_err(failed)?,
        };
        let answer = process.ask(request).map_err(failed)??;
        *playground = Some(process);
        Ok(answer.json)
    }
}

fn cannot_run(program: &Path, error: &io::Error) -> String {
    format!(
        "Cannot run {}: {error}; reload the page to build it again.",
        program.display()
    )
}

struct Answer {
    json: String,
    /// The last lines that the code has printed while it worked on the request.
    printed: Vec<String>,
}

/// A simulation that answers one request after another. It ends when this is dropped, or with the
/// server.
struct Process {
    child: Child,
    /// The child's standard output and standard error, combined.
    output: BufReader<PipeReader>,
}

impl Process {
    fn start(program: &Path) -> io::Result<Self> {
        let (output, writer) = io::pipe()?;
        let child = Command::new(program)
            .arg("frames")
            .stdin(Stdio::piped())
            .stdout(writer.try_clone()?)
            .stderr(writer)
            .spawn()?;
        let output = BufReader::new(output);
        Ok(Self { child, output })
    }

    /// Sends a request and waits for the answer. If the process ends instead, the inner error holds
    /// its last lines.
    fn ask(&mut self, request: &[u8]) -> io::Result<Result<Answer, String>> {
        // A request must fit on one line, and JSON does not need its line breaks.
        let mut line = request.to_vec();
        line.retain(|byte| *byte != b'\n');
        line.push(b'\n');
        // This cannot deadlock, because the child reads the whole line before it prints. If the
        // write fails, the child has ended, and its output says why.
        let input = self.child.stdin.as_mut().expect("it is piped");
        let _ = input.write_all(&line);

        // The answer is the last line before the end marker.
        let mut lines = VecDeque::new();
        for line in (&mut self.output).split(b'\n') {
            let line = String::from_utf8_lossy_owned(line?);
            if line == END_OF_ANSWER {
                let json = lines.pop_back().unwrap_or_default();
                let printed = lines.into_iter().map(shorten).collect();
                return Ok(Ok(Answer { json, printed }));
            }
            if lines.len() > MAX_PRINTED_LINES {
                lines.pop_front();
            }
            lines.extend((!line.is_empty()).then_some(line));
        }
        let lines = lines
            .split_off(lines.len().saturating_sub(MAX_ERROR_LINES))
            .into_iter()
            .map(shorten)
            .collect::<Vec<_>>()
            .join("\n");
        Ok(Err(format!("The simulation has ended.\n{lines}")))
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
