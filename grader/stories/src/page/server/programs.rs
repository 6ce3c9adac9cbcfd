//! The processes behind the server: cargo, and the simulation as cargo has last built it.

use std::collections::VecDeque;
use std::io::{self, BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{PoisonError, RwLock};

use serde_json::Value;

/// Of a process that has failed. The lines before them are the prints of the code that is played.
const LINES_KEPT: usize = 3;

pub(super) struct Programs {
    manifest: PathBuf,
    target: PathBuf,
    /// Where cargo writes the simulation. On Windows, the server runs as a copy beside it. Windows cannot replace a
    /// program that is running, so a build and the requests of another tab wait for each other.
    simulation: RwLock<PathBuf>,
}

impl Programs {
    pub(super) fn new(package: &Path) -> io::Result<Self> {
        let own = std::env::current_exe()?;
        Ok(Self {
            manifest: package.join("Cargo.toml"),
            // The program is TARGET/debug/NAME.
            target: own.ancestors().nth(2).unwrap_or(package).to_owned(),
            simulation: own.into(),
        })
    }

    /// The error has the compiler's messages.
    pub(super) fn build(&self) -> Result<(), String> {
        let mut cargo = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        cargo.args([
            "build",
            "--quiet",
            "--color=never",
            "--message-format=json-render-diagnostics",
        ]);
        cargo.arg("--manifest-path").arg(&self.manifest);
        cargo.arg("--target-dir").arg(&self.target);
        let mut simulation = self
            .simulation
            .write()
            .unwrap_or_else(PoisonError::into_inner);
        let output = cargo.stdin(Stdio::null()).output();
        let output = output.map_err(|error| {
            format!("cargo does not start: {error}; check your installation of Rust")
        })?;
        let messages = serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Value>();
        let built = messages
            .map_while(Result::ok)
            .find_map(|it| Some(PathBuf::from(it["executable"].as_str()?)));
        *simulation = built.ok_or_else(|| String::from_utf8_lossy(&output.stderr).into_owned())?;
        Ok(())
    }

    /// The process ends itself if the code does not return in time.
    pub(super) fn ask(&self, request: &[u8]) -> Result<String, String> {
        let program = self
            .simulation
            .read()
            .unwrap_or_else(PoisonError::into_inner);
        match run(&program, request) {
            Ok((true, mut lines)) => Ok(lines.pop_back().unwrap_or_default()),
            Ok((false, lines)) => Err(format!(
                "The simulation has ended.\n{}",
                Vec::from(lines).join("\n")
            )),
            Err(error) => Err(format!(
                "Cannot run {}: {error}; reload the page to build it again.",
                program.display()
            )),
        }
    }
}

/// Whether the process has succeeded, and its last lines.
fn run(program: &Path, request: &[u8]) -> io::Result<(bool, VecDeque<String>)> {
    let (output, writer) = io::pipe()?;
    let mut child = Command::new(program)
        .arg("page")
        .stdin(Stdio::piped())
        .stdout(writer.try_clone()?)
        .stderr(writer)
        .spawn()?;
    // It reads all of its input before it prints.
    let written = child.stdin.take().expect("it is piped").write_all(request);
    let mut lines = VecDeque::new();
    for line in BufReader::new(output).split(b'\n').map_while(Result::ok) {
        if lines.len() == LINES_KEPT {
            lines.pop_front();
        }
        lines.push_back(String::from_utf8_lossy(&line).into_owned());
    }
    let status = child.wait()?;
    written.map(|()| (status.success(), lines))
}
