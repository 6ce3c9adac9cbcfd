//! Profile `off` on Windows, which has neither socket pairs nor `poll` for pipes.
//!
//! Each stream of the process is a temporary file. A test reads its request from the file that is
//! its standard input, and writes its frames behind it. Nothing here depends on the system, so the
//! tests run on Unix.

use std::fs::File;
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::process::{Child, Command};
use std::time::{Duration, Instant};

use super::ask::{Ask, RunnerSpec};
use super::error::{During, SandboxError};
use super::outcome::{Captured, Ending, Observation, Output};
use super::watched::{Bounds, Extender, MAX_CHANNEL_BYTES, Watched};
use super::{command, proof};

const TICK: Duration = Duration::from_millis(5);
/// A file of output that grows beyond this size is cut back.
const MAX_FILE_BYTES: u64 = 64 * 1024 * 1024;
/// Without these variables a test could open neither a socket nor a temporary file.
const INHERITED: [&str; 3] = ["SystemRoot", "TEMP", "TMP"];
/// A crash is reported as this signal, `SIGABRT`.
const ABORTED: i32 = 6;

/// Runs tests as plain processes.
#[derive(Debug)]
pub(super) struct PlainRunner(RunnerSpec);

impl PlainRunner {
    pub(super) fn open(spec: &RunnerSpec) -> Result<Self, SandboxError> {
        let path = spec.binary.clone();
        path.metadata()
            .map_err(|error| SandboxError::Binary { path, error })?;
        Ok(Self(spec.clone()))
    }

    pub(super) fn run(
        &self,
        ask: &Ask,
        arguments: &[&str],
        extend: Extender<'_>,
    ) -> Result<Observation, SandboxError> {
        let random = RandomState::new();
        let nonce = std::array::from_fn(|index| random.hash_one(index).to_le_bytes()[0]);
        let inherited = INHERITED
            .iter()
            .filter_map(|name| Some((name, std::env::var_os(name)?)));
        let mut command = Command::new(&self.0.binary);
        command.args(arguments).env_clear().envs(inherited);
        command.envs(self.0.environment.iter().cloned());
        let request = proof::request(ask.id, ask.mutant, &nonce);
        let bounds = Bounds::new(&self.0.limits, ask.deadline);
        let watched = watch(command, &request, bounds, extend)
            .during("running a test")
            .map_err(SandboxError::Broken)?;
        Ok(proof::observation(watched, &nonce))
    }
}

/// Runs a command as a plain process. It inherits our environment, which the compiler needs to find
/// Visual Studio's linker.
pub(super) fn run_command(
    wanted: &command::Command,
    extend: Extender<'_>,
) -> Result<Output, SandboxError> {
    let mut command = Command::new(&wanted.program);
    command.args(&wanted.arguments).current_dir(&wanted.folder);
    command.envs(wanted.environment.iter().cloned());
    let bounds = Bounds::new(&wanted.limits, wanted.deadline);
    watch(command, &[], bounds, extend)
        .map(Watched::into_output)
        .during(&format!("running {}", wanted.program.display()))
        .map_err(SandboxError::Broken)
}

fn watch(
    mut command: Command,
    request: &[u8],
    bounds: Bounds,
    extend: Extender<'_>,
) -> io::Result<Watched> {
    let mut channel = tempfile::tempfile()?;
    channel.write_all(request)?;
    channel.rewind()?;
    let (stdout, stderr) = (tempfile::tempfile()?, tempfile::tempfile()?);
    command.stdin(channel.try_clone()?);
    command
        .stdout(stdout.try_clone()?)
        .stderr(stderr.try_clone()?);
    let mut child = command.spawn()?;
    let started = Instant::now();
    let ending = wait(&mut child, &channel, [&stdout, &stderr], bounds, extend);
    let elapsed = started.elapsed();
    // The process is still running only if it has exceeded a limit.
    let _ = child.kill();
    child.wait()?;
    let capture = |file: &File| -> io::Result<Captured> {
        let excess = (file.metadata()?.len() as usize).saturating_sub(bounds.output_bytes);
        // Keep the end of a test's output. Only tests have a request.
        let offset = if request.is_empty() { 0 } else { excess };
        let kept = read(file, offset, bounds.output_bytes)?;
        Ok(Captured::new(&kept, excess > 0))
    };
    Ok(Watched {
        ending: ending?,
        channel: read(&channel, request.len(), MAX_CHANNEL_BYTES + 1)?,
        stdout: capture(&stdout)?,
        stderr: capture(&stderr)?,
        elapsed,
    })
}

fn wait(
    child: &mut Child,
    channel: &File,
    outputs: [&File; 2],
    bounds: Bounds,
    extend: Extender<'_>,
) -> io::Result<Ending> {
    let started = Instant::now();
    let mut deadline = bounds.deadline;
    loop {
        if let Some(status) = child.try_wait()? {
            // Windows gives a crashed process a negative status, such as 0xC00000FD for a stack
            // overflow.
            let code = status.code().filter(|code| *code >= 0);
            return Ok(code.map_or(Ending::Signalled(ABORTED), Ending::Exited));
        }
        if channel.metadata()?.len() > MAX_FILE_BYTES {
            return Ok(Ending::Flooded);
        }
        for mut output in outputs {
            if output.metadata()?.len() > MAX_FILE_BYTES {
                // The process shares our position in the file. The extra byte marks it as cut.
                let end = output.seek(SeekFrom::Start(bounds.output_bytes as u64 + 1))?;
                output.set_len(end)?;
            }
        }
        if started.elapsed() > deadline {
            let extension = extend(Some(child.id()));
            if extension.is_zero() {
                return Ok(Ending::TimedOut);
            }
            deadline = started.elapsed().saturating_add(extension);
        }
        std::thread::sleep(TICK);
    }
}

fn read(mut file: &File, offset: usize, max_bytes: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.seek(SeekFrom::Start(offset as u64))?;
    file.take(max_bytes as u64).read_to_end(&mut bytes)?;
    Ok(bytes)
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;
    use crate::{Limits, Profile};

    const AMPLE: Duration = Duration::from_secs(120);

    fn observe(script: &str, deadline: Duration) -> Observation {
        let spec = RunnerSpec {
            profile: Profile::Off,
            binary: "/bin/sh".into(),
            limits: Limits::default(),
            environment: Vec::new(),
            loopback: false,
        };
        let ask = Ask {
            id: 1,
            mutant: 0,
            deadline,
        };
        PlainRunner::open(&spec)
            .unwrap()
            .run(&ask, &["-c", script], &mut |_| Duration::ZERO)
            .unwrap()
    }

    #[test]
    fn only_a_test_that_returns_the_nonce_has_a_proof() {
        let answer =
            r"exec 3>&0; { printf 'D\040\0\0\0'; tail -c 32; } | tail -c 37 >&3; echo printed";
        let seen = observe(answer, AMPLE);
        assert_eq!((seen.ending, seen.proof), (Ending::Exited(0), true));
        assert_eq!(seen.stdout.text, "printed\n");
        let silent = observe("exit 0", AMPLE);
        assert_eq!((silent.proof, silent.garbled), (false, false));
    }

    #[test]
    fn a_test_is_stopped_if_it_hangs_but_not_if_it_prints_a_lot() {
        assert_eq!(observe("exec sleep 100", TICK).ending, Ending::TimedOut);
        let seen = observe("yes | head -c 100000000", AMPLE);
        assert_eq!(
            (seen.ending, seen.stdout.truncated),
            (Ending::Exited(0), true)
        );
    }

    #[test]
    fn a_command_gets_its_variables_and_reports_its_status() {
        let command = command::Command::new("/bin/sh").args(["-c", "echo $WORD >&2; exit 3"]);
        let output = run_command(&command.env("WORD", "given"), &mut |_| Duration::ZERO).unwrap();
        assert_eq!(
            (output.ending, output.stderr.text.as_str()),
            (Ending::Exited(3), "given\n")
        );
    }
}
