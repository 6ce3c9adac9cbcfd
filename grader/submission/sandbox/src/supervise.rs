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
use super::watched::{Bounds, MAX_CHANNEL_BYTES, Watched};

/// How often to check whether the process has ended, on systems that cannot notify us.
const TICK: Duration = Duration::from_millis(5);

/// The size of the pipe of a process that prints a lot. Linux allows no more by default.
const MAX_PIPE_BYTES: usize = 1024 * 1024;

/// A process that was started.
pub(super) trait Process {
    /// Returns the status or the signal with which the process ended, or `None` if it is running.
    fn try_wait(&mut self) -> io::Result<Option<Ending>>;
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
    pub(super) grader: Option<BorrowedFd<'a>>,
}

/// Watches `process` until it ends, and then kills any processes that it left behind. Whenever the
/// deadline has passed, `extend` says how much longer the process may run.
///
/// Returns `ConnectionAborted` if the grader hung up, or else the error of a failed system call.
pub(super) fn supervise(
    process: &mut impl Process,
    streams: Streams<'_>,
    bounds: Bounds,
    extend: impl FnMut() -> Duration,
) -> io::Result<Watched> {
    let started = Instant::now();
    // Keep the end of a test's output, which leads up to its failure, but the start of a
    // compiler's, whose first errors cause the others.
    let is_test = streams.proof.is_some();
    // Keep one byte more than the channel's limit, so that the decoder can tell that it was
    // exceeded.
    let mut sinks = [
        Sink::new(streams.proof, MAX_CHANNEL_BYTES + 1)?,
        Sink::new(Some(streams.stdout), bounds.output_bytes)?,
        Sink::new(Some(streams.stderr), bounds.output_bytes)?,
    ];
    for sink in &mut sinks[1..] {
        sink.keeps_the_end = is_test;
    }
    let ending = read_until_stopped(
        process,
        &mut sinks,
        &streams.exit,
        streams.grader,
        started,
        bounds.deadline,
        extend,
    );
    let elapsed = started.elapsed();
    process.kill_and_reap()?;
    let ending = ending?;
    // Read what is left in the pipes. Without a sandbox, a writer may have escaped being killed.
    for sink in &mut sinks {
        let end = sink.total_bytes + MAX_PIPE_BYTES as u64;
        while sink.total_bytes <= end && sink.read_chunk()? {}
    }
    let [channel, stdout, stderr] = sinks;
    Ok(Watched {
        ending: with_cause(ending, stderr.kept()),
        channel: channel.kept().to_vec(),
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

fn read_until_stopped(
    process: &mut impl Process,
    sinks: &mut [Sink; 3],
    exit: &Option<OwnedFd>,
    grader: Option<BorrowedFd<'_>>,
    started: Instant,
    mut deadline: Duration,
    mut extend: impl FnMut() -> Duration,
) -> io::Result<Ending> {
    loop {
        if let Some(ending) = process.try_wait()? {
            return Ok(ending);
        }
        let [channel, ..] = sinks;
        if channel.total_bytes > MAX_CHANNEL_BYTES as u64 {
            return Ok(Ending::Flooded);
        }
        let mut timeout = deadline.saturating_sub(started.elapsed());
        if timeout.is_zero() {
            timeout = extend();
            deadline = started.elapsed().saturating_add(timeout);
        }
        if timeout.is_zero() {
            return Ok(Ending::TimedOut);
        }
        if exit.is_none() {
            timeout = timeout.min(TICK);
        }
        poll_and_read(sinks, exit, grader, timeout)?;
    }
}

/// Waits for an event, and reads what the process wrote.
fn poll_and_read(
    sinks: &mut [Sink; 3],
    exit: &Option<OwnedFd>,
    grader: Option<BorrowedFd<'_>>,
    timeout: Duration,
) -> io::Result<()> {
    let ready: Vec<bool> = {
        let mut fds = Vec::with_capacity(5);
        let streams = sinks.iter().filter_map(|sink| sink.stream.as_ref());
        fds.extend(streams.map(|stream| PollFd::new(stream.as_fd(), PollFlags::POLLIN)));
        let stream_count = fds.len();
        if let Some(grader) = grader {
            // `poll` reports a hang-up even if no events are requested.
            fds.push(PollFd::new(grader, PollFlags::empty()));
        }
        if let Some(exit) = exit {
            fds.push(PollFd::new(exit.as_fd(), PollFlags::POLLIN));
        }
        // Rounded up: a wait of 0 ms would spin.
        let timeout = PollTimeout::try_from(timeout.as_millis() + 1).unwrap_or(PollTimeout::MAX);
        match poll(&mut fds, timeout) {
            Ok(_) | Err(Errno::EINTR) => {}
            Err(error) => return Err(error.into()),
        }
        if grader.is_some() && fds[stream_count].any() == Some(true) {
            return Err(io::ErrorKind::ConnectionAborted.into());
        }
        fds[..stream_count]
            .iter()
            .map(|fd| fd.any() == Some(true))
            .collect()
    };
    let open = sinks.iter_mut().filter(|sink| sink.stream.is_some());
    for (sink, _) in open.zip(ready).filter(|(_, ready)| *ready) {
        sink.read_chunk()?;
    }
    Ok(())
}

/// Names the limit behind a signal, if there is one.
fn with_cause(ending: Ending, stderr: &[u8]) -> Ending {
    match ending {
        Ending::Signalled(libc::SIGXCPU) => Ending::CpuExhausted,
        // Only the wording depends on this text, which the process could have written by itself.
        Ending::Signalled(libc::SIGABRT) if contains(stderr, b"memory allocation of") => {
            Ending::OutOfMemory
        }
        other => other,
    }
}

fn contains(text: &[u8], part: &[u8]) -> bool {
    text.windows(part.len()).any(|window| window == part)
}

/// One stream that a process writes to, and what is kept of it.
struct Sink {
    stream: Option<File>,
    /// The bytes that are kept, and for a while some that precede them.
    buffer: Vec<u8>,
    max_kept_bytes: usize,
    /// Whether to keep the last bytes of a long output instead of the first.
    keeps_the_end: bool,
    total_bytes: u64,
}

impl Sink {
    fn new(stream: Option<OwnedFd>, max_kept_bytes: usize) -> io::Result<Self> {
        if let Some(stream) = &stream {
            let flags = OFlag::from_bits_retain(fcntl(stream, FcntlArg::F_GETFL)?);
            fcntl(stream, FcntlArg::F_SETFL(flags | OFlag::O_NONBLOCK))?;
        }
        Ok(Self {
            stream: stream.map(File::from),
            buffer: Vec::new(),
            max_kept_bytes,
            keeps_the_end: false,
            total_bytes: 0,
        })
    }

    /// Reads one chunk, and returns false if none is available. Closes the stream at its end.
    fn read_chunk(&mut self) -> io::Result<bool> {
        let Some(stream) = &mut self.stream else {
            return Ok(false);
        };
        let mut chunk = [0; 64 * 1024];
        let count = match stream.read(&mut chunk) {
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
        // With a larger pipe, a process that prints a lot rarely has to wait for us.
        #[cfg(target_os = "linux")]
        if count == chunk.len() {
            let _ = fcntl(&*stream, FcntlArg::F_SETPIPE_SZ(MAX_PIPE_BYTES as i32));
        }
        self.total_bytes += count as u64;
        self.buffer.extend_from_slice(&chunk[..count]);
        if !self.keeps_the_end {
            self.buffer.truncate(self.max_kept_bytes);
        } else if self.buffer.len() > 2 * self.max_kept_bytes {
            self.buffer.drain(..self.buffer.len() - self.max_kept_bytes);
        }
        Ok(true)
    }

    fn kept(&self) -> &[u8] {
        &self.buffer[self.buffer.len().saturating_sub(self.max_kept_bytes)..]
    }

    fn captured(&self) -> Captured {
        Captured::new(self.kept(), self.total_bytes > self.kept().len() as u64)
    }
}
