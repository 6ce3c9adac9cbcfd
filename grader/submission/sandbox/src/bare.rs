//! Profile `off`: plain processes, on any Unix.

use std::fs::File;
use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::PathBuf;
use std::process::{Child, Command, ExitStatus, Stdio};

use nix::sys::resource::{Resource, getrlimit, setrlimit};
use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;

use super::ask::{Ask, RunnerSpec};
use super::command;
use super::error::{During, SandboxError, Trouble};
use super::limits::{Limits, STACK_BYTES};
use super::outcome::{Ending, Observation, Output};
use super::proof;
use super::supervise::{Process, Streams, open_pidfd, supervise};
use super::watched::{Bounds, Extender, Watched};

/// Runs tests as plain processes.
#[derive(Debug)]
pub(super) struct PlainRunner {
    binary: PathBuf,
    environment: Vec<(String, String)>,
    limits: Limits,
    urandom: File,
}

impl PlainRunner {
    pub(super) fn open(spec: &RunnerSpec) -> Result<Self, SandboxError> {
        let unusable = |error| SandboxError::Binary {
            path: spec.binary.clone(),
            error,
        };
        let binary = spec.binary.canonicalize().map_err(unusable)?;
        let urandom = File::open("/dev/urandom").during("opening /dev/urandom");
        Ok(Self {
            binary,
            environment: spec.environment.clone(),
            limits: spec.limits,
            urandom: urandom.map_err(SandboxError::Broken)?,
        })
    }

    pub(super) fn run(
        &mut self,
        ask: &Ask,
        arguments: &[&str],
        extend: Extender<'_>,
    ) -> Result<Observation, SandboxError> {
        self.observe(ask, arguments, extend)
            .map_err(SandboxError::Broken)
    }

    fn observe(
        &mut self,
        ask: &Ask,
        arguments: &[&str],
        extend: Extender<'_>,
    ) -> Result<Observation, Trouble> {
        let (ours, theirs, nonce) = proof::open_channel(&mut self.urandom, ask)?;
        let mut command = Command::new(&self.binary);
        command
            .args(arguments)
            .env_clear()
            .envs(self.environment.iter().cloned());
        command.stdin(OwnedFd::from(theirs));
        set_limits(&mut command, self.limits);
        let bounds = Bounds::new(&self.limits, ask.deadline);
        let watched = watch(&mut command, Some(ours.into()), bounds, extend)?;
        Ok(proof::observation(watched, &nonce))
    }
}

/// Sets the limits whose defaults differ from one machine to the next, as far as the hard limits
/// allow.
#[allow(unsafe_code)]
fn set_limits(command: &mut Command, limits: Limits) {
    let set = move || {
        for (resource, value) in [
            (Resource::RLIMIT_STACK, STACK_BYTES),
            (Resource::RLIMIT_NOFILE, limits.open_files),
        ] {
            let (_, hard) = getrlimit(resource)?;
            // If the system refuses, the test still runs, under the inherited limit.
            let _ = setrlimit(resource, hard.min(value), hard);
        }
        Ok(())
    };
    // SAFETY: the closure only makes system calls, and neither allocates nor locks.
    unsafe { command.pre_exec(set) };
}

/// Runs a command as a plain process.
pub(super) fn run_command(
    wanted: &command::Command,
    extend: Extender<'_>,
) -> Result<Output, SandboxError> {
    let mut command = Command::new(&wanted.program);
    command
        .args(&wanted.arguments)
        .current_dir(&wanted.folder)
        .stdin(Stdio::null());
    command.env_clear().envs(wanted.environment.iter().cloned());
    let bounds = Bounds::new(&wanted.limits, wanted.deadline);
    let watched = watch(&mut command, None, bounds, extend).map_err(SandboxError::Broken)?;
    Ok(watched.into_output())
}

fn watch(
    command: &mut Command,
    proof: Option<OwnedFd>,
    bounds: Bounds,
    extend: Extender<'_>,
) -> Result<Watched, Trouble> {
    let group = Group::start().during("starting /bin/sh, which ends a test if the grader dies")?;
    command
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .process_group(group.id());
    let step = format!("starting {}", command.get_program().display());
    let mut child = command.spawn().during(&step)?;
    // The child's end of the channel must not stay open in this process.
    command.stdin(Stdio::null());
    let (Some(stdout), Some(stderr)) = (child.stdout.take(), child.stderr.take()) else {
        return Err(Trouble::new(&step, "its stdout or stderr was not captured"));
    };
    let (stdout, stderr) = (stdout.into(), stderr.into());
    let id = child.id();
    let exit = open_pidfd(id.cast_signed());
    let streams = Streams {
        proof,
        stdout,
        stderr,
        exit,
        grader: None,
    };
    let mut spawned = Spawned { child, group };
    supervise(&mut spawned, streams, bounds, || extend(Some(id))).during("watching a process")
}

/// A process group that does not outlive the grader, however the grader ends.
///
/// A terminal sends Ctrl-C only to the grader's own group, and a killed grader cannot clean up. So
/// this group is led by a shell that waits for the end of a pipe from the grader, and then kills
/// the group.
struct Group(Child);

impl Group {
    fn start() -> io::Result<Self> {
        let mut shell = Command::new("/bin/sh");
        shell
            .args(["-c", "read -r line; kill -s KILL 0"])
            .env_clear()
            .process_group(0)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        shell.spawn().map(Self)
    }

    fn id(&self) -> i32 {
        self.0.id().cast_signed()
    }

    fn kill(&self) {
        // This fails harmlessly if all processes in the group have already ended.
        let _ = killpg(Pid::from_raw(self.id()), Signal::SIGKILL);
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        self.kill();
        let _ = self.0.wait();
    }
}

/// A process that the standard library started, in a group of its own.
struct Spawned {
    child: Child,
    group: Group,
}

impl Process for Spawned {
    fn try_wait(&mut self) -> io::Result<Option<Ending>> {
        Ok(self.child.try_wait()?.map(ending))
    }

    fn kill_and_reap(&mut self) -> io::Result<()> {
        self.group.kill();
        // It may have left the group.
        let _ = self.child.kill();
        self.child.wait().map(drop)
    }
}

fn ending(status: ExitStatus) -> Ending {
    match status.code() {
        Some(code) => Ending::Exited(code),
        None => Ending::Signalled(status.signal().unwrap_or(0)),
    }
}
