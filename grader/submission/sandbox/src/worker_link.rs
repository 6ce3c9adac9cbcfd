//! The grader's end of a worker.

use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use super::error::{During, SandboxError};
use super::profile::Profile;
use super::remedy::remedy;
use super::watched::Extender;
use super::wire::{self, Job, Reply};

/// The name under which the grader starts itself to become a worker.
const MARKER: &str = "splitbrain-sandbox-worker";

/// How long setting a sandbox up may take on the busiest machine.
const SETUP_TIMEOUT: Duration = Duration::from_secs(60);

/// How much longer than a process's deadline the worker's reply may take.
const GRACE: Duration = Duration::from_secs(60);

/// Whether `main` called `become_worker_if_asked`. If it did not, a copy of this program started as
/// a worker would do the program's own work again.
static OPTED_IN: AtomicBool = AtomicBool::new(false);

/// Allows this program to be started again as a worker, and returns whether this process is one.
pub(super) fn opt_in() -> bool {
    OPTED_IN.store(true, Ordering::Relaxed);
    std::env::args_os()
        .next()
        .is_some_and(|name| name == MARKER)
}

/// A running worker. Dropping it ends the worker and all that runs in it.
#[derive(Debug)]
pub(super) struct Worker {
    socket: UnixStream,
    process: Child,
    profile: Profile,
}

impl Worker {
    /// Starts a worker and gives it its job.
    pub(super) fn start(profile: Profile, job: &Job) -> Result<Self, SandboxError> {
        if !OPTED_IN.load(Ordering::Relaxed) {
            return Err(SandboxError::NotPrepared);
        }
        let step = "starting a worker";
        let (socket, theirs) = UnixStream::pair()
            .during(step)
            .map_err(SandboxError::Broken)?;
        let process = Command::new("/proc/self/exe")
            .arg0(MARKER)
            .env_clear()
            .stdin(OwnedFd::from(theirs))
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            // A Ctrl-C at the terminal is the grader's to handle.
            .process_group(0)
            .spawn()
            .during(step)
            .map_err(SandboxError::Broken)?;
        let mut worker = Self {
            socket,
            process,
            profile,
        };
        wire::send(&mut worker.socket, job).map_err(|error| worker.lost(&error))?;
        Ok(worker)
    }

    /// Waits for the worker's first reply, allowing time to set up the sandbox.
    pub(super) fn first_reply(&mut self) -> Result<Reply, SandboxError> {
        self.reply(SETUP_TIMEOUT)
    }

    /// Sends a request.
    pub(super) fn send(&mut self, request: &impl serde::Serialize) -> Result<(), SandboxError> {
        wire::send(&mut self.socket, request).map_err(|error| self.lost(&error))
    }

    /// Waits for the result of the process that the worker runs, and lets `extend` move its
    /// `deadline`.
    pub(super) fn result(
        &mut self,
        mut deadline: Duration,
        extend: Extender<'_>,
    ) -> Result<Reply, SandboxError> {
        let mut id = None;
        loop {
            let reply = self.reply(deadline.saturating_add(GRACE))?;
            if !matches!(reply, Reply::Overdue) {
                return Ok(reply);
            }
            id = id.or_else(|| self.confined_process());
            deadline = extend(id);
            self.send(&deadline)?;
        }
    }

    /// Returns the id that the confined process has outside the sandbox. The worker cannot tell us,
    /// because its namespace has other ids.
    fn confined_process(&self) -> Option<u32> {
        let child_of = |id: u32| {
            let children = std::fs::read_to_string(format!("/proc/{id}/task/{id}/children"));
            children.ok()?.split_whitespace().next()?.parse().ok()
        };
        let child = child_of(self.process.id())?;
        if self.profile == Profile::Full {
            // This child is the namespace's `init`.
            return child_of(child);
        }
        Some(child)
    }

    /// Waits for the next reply.
    pub(super) fn reply(&mut self, timeout: Duration) -> Result<Reply, SandboxError> {
        let reply = self
            .socket
            .set_read_timeout(Some(timeout))
            .and_then(|()| wire::receive(&mut self.socket))
            .map_err(|error| self.lost(&error))?;
        match reply {
            Reply::Refused(trouble) => Err(SandboxError::Unsupported {
                profile: self.profile,
                remedy: remedy(&trouble),
                trouble,
            }),
            Reply::Failed(trouble) => Err(SandboxError::Broken(trouble)),
            reply => Ok(reply),
        }
    }

    fn lost(&mut self, error: &io::Error) -> SandboxError {
        let _ = self.process.kill();
        let ended = self
            .process
            .wait()
            .map_or_else(|error| error.to_string(), |s| s.to_string());
        SandboxError::Lost(format!("{error}; the worker ended with {ended}"))
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        // Its first process dies with the worker, and with it everything in the sandbox.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Returns the error for a worker's reply that does not match the request.
pub(super) fn unexpected(reply: &Reply) -> SandboxError {
    SandboxError::Lost(format!("unexpected reply {reply:?}"))
}
