//! Collects a process's output until it exits or has to be killed.
//!
//! A single thread polls all streams, so the process never blocks on one for long. Output beyond
//! the limits is discarded.

use std::fs::File;
use std::io::{self, Read};
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::libc;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};

use super::outcome::{Captured, Ending};
use super::watched::{Bounds, FLOOD_BYTES, Watched};

/// How often to check whether the process has ended, on systems that cannot notify us.
const TICK: Duration = Duration::from_millis(5);

/// How a process ended by itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Ended {
    Exited(i32),
    Signalled(i32),
}

/// A process that was started.
pub(super) trait Process {
    /// Returns how the process ended, or `None` if it is still running.
    fn try_wait(&mut self) -> io::Result<Option<Ended>>;
    /// Kills the process and any that it left behind, and reaps it.
    fn kill_and_reap(&mut self) -> io::Result<()>;
}

/// Our ends of a process's streams.
pub(super) struct Streams<'a> {
    /// The channel of the proof.
    pub(super) proof: Option<OwnedFd>,
    pub(super) stdout: OwnedFd,
    pub(super) stderr: OwnedFd,
    /// Becomes readable when the process ends.
    pub(super) exit: Option<OwnedFd>,
    /// The connection to the grader, which hangs up when the grader is gone.
    pub(super) owner: Option<BorrowedFd<'a>>,
}

/// Watches `process` until it ends, and then kills any processes that it left behind.
///
/// # Errors
///
/// `ConnectionAborted` when the owner hung up; else a failed system call. The process is gone in
/// either case.
pub(super) fn supervise(
    process: &mut impl Process,
    streams: Streams<'_>,
    bounds: Bounds,
) -> io::Result<Watched> {
    let started = Instant::now();
    // A test's last prints lead to its failure, and a compiler's first errors cause the others.
    let is_test = streams.proof.is_some();
    let mut sinks = [
        Sink::new(
            streams.proof,
            bounds.channel_bytes + 1,
            bounds.channel_bytes as u64,
        )?,
        Sink::new(Some(streams.stdout), bounds.output_bytes, FLOOD_BYTES)?,
        Sink::new(Some(streams.stderr), bounds.output_bytes, FLOOD_BYTES)?,
    ];
    for sink in &mut sinks[1..] {
        sink.keeps_the_end = is_test;
    }
    let end = watch(
        process,
        &mut sinks,
        &streams.exit,
        streams.owner,
        started,
        bounds.deadline,
    );
    let elapsed = started.elapsed();
    process.kill_and_reap()?;
    let end = end?;
    // All writers are gone, so read what is left in the pipes.
    for sink in &mut sinks {
        while sink.stream.is_some() && !sink.flooded() && sink.drain()? {}
    }
    let [channel, stdout, stderr] = sinks;
    Ok(Watched {
        ending: ending(end, &stderr.kept),
        channel: channel.kept,
        stdout: stdout.captured(),
        stderr: stderr.captured(),
        elapsed,
    })
}

/// Returns a descriptor that becomes readable when the child `pid` ends, if the kernel supports
/// that.
#[cfg(target_os = "linux")]
#[allow(unsafe_code)]
pub(super) fn open_pidfd(pid: i32) -> Option<OwnedFd> {
    use std::os::fd::FromRawFd;
    // SAFETY: a call without pointers.
    let fd = unsafe { libc::syscall(libc::SYS_pidfd_open, pid, 0) };
    let fd = i32::try_from(fd).ok().filter(|fd| *fd >= 0)?;
    // SAFETY: the call made this descriptor, and nobody else has it.
    Some(unsafe { OwnedFd::from_raw_fd(fd) })
}

/// Returns `None`, because only Linux has process descriptors.
#[cfg(not(target_os = "linux"))]
pub(super) fn open_pidfd(_pid: i32) -> Option<OwnedFd> {
    None
}

enum End {
    Itself(Ended),
    Late,
    Flood,
}

fn watch(
    process: &mut impl Process,
    sinks: &mut [Sink; 3],
    exit: &Option<OwnedFd>,
    owner: Option<BorrowedFd<'_>>,
    started: Instant,
    deadline: Duration,
) -> io::Result<End> {
    loop {
        if let Some(ended) = process.try_wait()? {
            return Ok(End::Itself(ended));
        }
        if sinks.iter().any(Sink::flooded) {
            return Ok(End::Flood);
        }
        let mut patience = deadline.saturating_sub(started.elapsed());
        if patience.is_zero() {
            return Ok(End::Late);
        }
        if exit.is_none() {
            patience = patience.min(TICK);
        }
        wait(sinks, exit, owner, patience)?;
    }
}

/// Waits for an event, and reads what the process wrote.
fn wait(
    sinks: &mut [Sink; 3],
    exit: &Option<OwnedFd>,
    owner: Option<BorrowedFd<'_>>,
    patience: Duration,
) -> io::Result<()> {
    let ready: Vec<bool> = {
        let mut fds = Vec::with_capacity(5);
        let streams = sinks.iter().filter_map(|sink| sink.stream.as_ref());
        fds.extend(streams.map(|stream| PollFd::new(stream.as_fd(), PollFlags::POLLIN)));
        let readable = fds.len();
        fds.extend(owner.map(|owner| PollFd::new(owner, PollFlags::empty())));
        fds.extend(
            exit.as_ref()
                .map(|exit| PollFd::new(exit.as_fd(), PollFlags::POLLIN)),
        );
        // Rounded up: a wait of 0 ms would spin.
        let millis = i32::try_from(patience.as_millis() + 1).unwrap_or(i32::MAX);
        match poll(
            &mut fds,
            PollTimeout::try_from(millis).unwrap_or(PollTimeout::MAX),
        ) {
            Ok(_) | Err(Errno::EINTR) => {}
            Err(error) => return Err(error.into()),
        }
        if owner.is_some() && fds[readable].any() == Some(true) {
            return Err(io::ErrorKind::ConnectionAborted.into());
        }
        fds[..readable]
            .iter()
            .map(|fd| fd.any() == Some(true))
            .collect()
    };
    let open = sinks.iter_mut().filter(|sink| sink.stream.is_some());
    for (sink, _) in open.zip(ready).filter(|(_, ready)| *ready) {
        sink.drain()?;
    }
    Ok(())
}

fn ending(end: End, stderr: &[u8]) -> Ending {
    match end {
        End::Late => Ending::TimedOut,
        End::Flood => Ending::Flooded,
        End::Itself(Ended::Exited(status)) => Ending::Exited(status),
        End::Itself(Ended::Signalled(libc::SIGXCPU)) => Ending::CpuExhausted,
        // Only the wording depends on this text, which the process could have written by itself.
        End::Itself(Ended::Signalled(libc::SIGABRT))
            if contains(stderr, b"memory allocation of") =>
        {
            Ending::OutOfMemory
        }
        End::Itself(Ended::Signalled(signal)) => Ending::Signalled(signal),
    }
}

fn contains(text: &[u8], part: &[u8]) -> bool {
    text.windows(part.len()).any(|window| window == part)
}

/// One stream that a process writes to, and what is kept of it.
struct Sink {
    stream: Option<File>,
    kept: Vec<u8>,
    keep: usize,
    keeps_the_end: bool,
    seen: u64,
    flood: u64,
}

impl Sink {
    fn new(stream: Option<OwnedFd>, keep: usize, flood: u64) -> io::Result<Self> {
        if let Some(stream) = &stream {
            let flags = OFlag::from_bits_retain(fcntl(stream, FcntlArg::F_GETFL)?);
            fcntl(stream, FcntlArg::F_SETFL(flags | OFlag::O_NONBLOCK))?;
        }
        Ok(Self {
            stream: stream.map(File::from),
            kept: Vec::new(),
            keep,
            keeps_the_end: false,
            seen: 0,
            flood,
        })
    }

    fn flooded(&self) -> bool {
        self.seen > self.flood
    }

    /// Reads one chunk, and returns false if none is available. Closes the stream at its end.
    fn drain(&mut self) -> io::Result<bool> {
        let Some(stream) = &mut self.stream else {
            return Ok(false);
        };
        let mut piece = [0; 64 * 1024];
        let count = match stream.read(&mut piece) {
            Ok(count) => count,
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(false),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => return Ok(true),
            // The other end of a socket was closed with something unread in it.
            Err(error) if error.kind() == io::ErrorKind::ConnectionReset => 0,
            Err(error) => return Err(error),
        };
        if count == 0 {
            self.stream = None;
            return Ok(false);
        }
        self.seen += count as u64;
        self.kept.extend_from_slice(&piece[..count]);
        if self.keeps_the_end {
            self.kept.drain(..self.kept.len().saturating_sub(self.keep));
        }
        self.kept.truncate(self.keep);
        Ok(true)
    }

    fn captured(&self) -> Captured {
        Captured::new(&self.kept, self.seen > self.kept.len() as u64)
    }
}
