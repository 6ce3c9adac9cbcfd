//! Runs a process with time and memory limits, so that a deadlock or a runaway loop cannot go on
//! forever.

use std::io::{self, BufRead, BufReader, Read};
use std::process::{Command, ExitStatus, Stdio};
use std::sync::{Mutex, PoisonError, mpsc};
use std::time::Duration;

use super::{Program, kill};
use crate::time_limit::{self, End, INTERVAL, Timer};

/// A callback that returns true once the result is no longer needed.
pub type IsObsolete<'a> = &'a (dyn Fn() -> bool + Sync);

/// Whether this platform can limit a test's memory. macOS does not enforce a limit on the address
/// space, and Windows has no `ulimit`.
pub const CAN_LIMIT_MEMORY: bool = cfg!(target_os = "linux");

/// At least this many bytes are kept from the end of the output.
const KEPT_BYTES: usize = 4 << 20;
/// At most this many bytes are kept of one line.
const MAX_LINE_BYTES: usize = 256 << 10;
const PANIC_EXIT_CODE: i32 = 101;
/// How long to wait for the remaining output after killing a process.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

/// A process that has ended or was killed.
#[derive(Debug)]
pub struct Finished {
    /// The last part of standard output and standard error, interleaved.
    pub output: String,
    /// The process's exit status.
    pub status: ExitStatus,
    /// Whether the process ended by itself, rather than being killed by us.
    pub has_ended: bool,
}

impl Finished {
    /// Whether the process ended by itself with status 0.
    pub fn has_passed(&self) -> bool {
        self.has_ended && self.status.success()
    }

    /// Returns the cause if the process crashed because it ran out of stack or memory.
    pub fn crash_kind(&self) -> Option<Crash> {
        // Rust's runtime aborts in both cases, so only its message tells them apart.
        if self.output.contains("has overflowed its stack") {
            Some(Crash::StackOverflow)
        } else if self.output.contains("memory allocation of ")
            && self.status.code() != Some(PANIC_EXIT_CODE)
        {
            Some(Crash::OutOfMemory)
        } else {
            None
        }
    }
}

/// The reason why Rust's runtime aborted a process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Crash {
    /// A thread ran out of stack.
    StackOverflow,
    /// An allocation failed.
    OutOfMemory,
}

impl Crash {
    /// Says what happened and what to look for, mentioning the memory limit if one is given.
    pub fn explain(self, memory_mib: Option<u64>) -> String {
        match self {
            Self::StackOverflow => {
                "the stack overflowed: look for a function that calls itself endlessly".to_owned()
            }
            Self::OutOfMemory => {
                let limit = memory_mib.map(|mib| format!(" (the grader allows {mib} MiB)"));
                format!(
                    "the test ran out of memory{}: something grows without bound, or far beyond \
                     what the task needs",
                    limit.unwrap_or_default()
                )
            }
        }
    }
}

impl Program {
    /// Runs the program within its limits, and kills it early if `is_obsolete` returns true. If
    /// it fails after waiting long for a processor, it is repeated.
    ///
    /// Fails if the program cannot be started, or the machine is too busy to judge it.
    pub fn execute(&self, is_obsolete: IsObsolete<'_>) -> io::Result<Finished> {
        run(&mut self.command(), self.limit, is_obsolete, End::Failed)
    }

    /// Like [`execute`](Self::execute), for a run that only illustrates a known failure.
    pub(super) fn execute_once(&self, is_obsolete: IsObsolete<'_>) -> io::Result<Finished> {
        supervise(&mut self.command(), self.limit, is_obsolete)
    }

    fn command(&self) -> Command {
        let mut command = Command::new(&self.path);
        if CAN_LIMIT_MEMORY {
            command = Command::new("/bin/sh");
            command
                .args(["-c", &self.limiting_script()])
                .arg(&self.path);
        }
        self.prepare(&mut command).args(&self.arguments);
        command
    }

    /// Returns a shell script that runs its arguments under the memory limit. An error from
    /// `ulimit` is ignored, because it means that a lower limit already applies.
    pub(super) fn limiting_script(&self) -> String {
        let kib = self.memory_mib * 1024;
        format!("ulimit -c 0; ulimit -v {kib} 2>/dev/null; exec \"$0\" \"$@\"")
    }

    /// Sets the program's working folder and environment on `command`, which runs either the
    /// program itself or a debugger.
    pub fn prepare<'a>(&self, command: &'a mut Command) -> &'a mut Command {
        command
            .current_dir(&self.folder)
            .env_remove("RUST_MIN_STACK");
        // Limit the allocator's arenas as the grader does, since each one reserves 64 MiB of
        // address space.
        command.envs([("RUST_BACKTRACE", "0"), ("MALLOC_ARENA_MAX", "2")]);
        command.envs(self.environment.iter().cloned())
    }
}

/// Runs `command` and collects its output. Kills it after `limit`, or as soon as `is_obsolete`
/// returns true. Time in which this program is suspended, or the command waits for a processor,
/// does not count.
///
/// Fails if the command cannot be started, and with `ResourceBusy` if the machine is too busy.
pub fn supervise(
    command: &mut Command,
    limit: Duration,
    is_obsolete: IsObsolete<'_>,
) -> io::Result<Finished> {
    run(command, limit, is_obsolete, End::Final)
}

/// Like [`supervise`], but a failure of the command counts as `on_failure`.
fn run(
    command: &mut Command,
    limit: Duration,
    is_obsolete: IsObsolete<'_>,
    on_failure: End,
) -> io::Result<Finished> {
    let attempt = |timer: &mut Timer| {
        let mut run_once = |timer: &mut Timer| {
            run_until(command, |id| {
                timer.inspect(Some(id)).is_zero() || is_obsolete()
            })
        };
        let mut finished = run_once(timer)?;
        // A test may have deadlines of its own, which ran out while it was suspended.
        if finished.has_ended && !finished.has_passed() && timer.restart_if_suspended() {
            finished = run_once(timer)?;
        }
        let end = if finished.has_passed() {
            End::Passed
        } else if finished.has_ended {
            on_failure
        } else {
            End::Final
        };
        Ok::<_, io::Error>((finished, end))
    };
    time_limit::run(limit, attempt)?
        .map_err(|busy| io::Error::new(io::ErrorKind::ResourceBusy, busy))
}

fn run_until(
    command: &mut Command,
    mut should_stop: impl FnMut(u32) -> bool,
) -> io::Result<Finished> {
    // macOS sets close-on-exec on a new pipe in a separate step. A test that started in between
    // would inherit this pipe and keep it open.
    static STARTING: Mutex<()> = Mutex::new(());
    let starting = STARTING.lock().unwrap_or_else(PoisonError::into_inner);
    // Sharing one pipe keeps standard output and standard error in order.
    let (reader, writer) = io::pipe()?;
    command.stdin(Stdio::null());
    let mut child = command.stdout(writer.try_clone()?).stderr(writer).spawn()?;
    // `command` holds our copies of the pipe's write end. The reader sees the end of the output
    // only once all copies are closed.
    command.stdout(Stdio::null()).stderr(Stdio::null());
    drop(starting);
    let (sender, receiver) = mpsc::channel();
    std::thread::spawn(move || sender.send(read_tail(reader)));
    let (output, has_ended) = loop {
        match receiver.recv_timeout(INTERVAL) {
            Ok(output) => break (output, true),
            Err(_) if should_stop(child.id()) => {
                kill::with_descendants(&mut child);
                break (
                    receiver.recv_timeout(DRAIN_TIMEOUT).unwrap_or_default(),
                    false,
                );
            }
            Err(_) => {}
        }
    };
    Ok(Finished {
        output,
        status: child.wait()?,
        has_ended,
    })
}

/// Reads the pipe to its end but keeps only the last part, because a loop may print forever. A huge
/// line is cut, so that it cannot displace the line before it, which may say where the code
/// panicked.
fn read_tail(pipe: impl Read) -> String {
    let mut pipe = BufReader::new(pipe);
    let mut bytes = Vec::new();
    while let Ok(count @ 1..) = (&mut pipe)
        .take(MAX_LINE_BYTES as u64)
        .read_until(b'\n', &mut bytes)
    {
        if count == MAX_LINE_BYTES && !bytes.ends_with(b"\n") {
            bytes.extend(" …\n".as_bytes());
            let _ = pipe.skip_until(b'\n');
        }
        if bytes.len() > 2 * KEPT_BYTES {
            bytes.drain(..bytes.len() - KEPT_BYTES);
        }
    }
    String::from_utf8_lossy_owned(bytes)
}

#[cfg(test)]
mod tests {
    use super::{KEPT_BYTES, read_tail};

    #[test]
    fn a_huge_line_does_not_displace_the_lines_around_it() {
        let output = format!("panicked\n{}\nfailed", "x".repeat(3 * KEPT_BYTES));
        let kept = read_tail(output.as_bytes());
        assert!(kept.starts_with("panicked\nxxx"), "{kept:.20}");
        assert!(kept.ends_with("x …\nfailed"));
    }

    #[test]
    fn of_very_many_lines_the_last_are_kept() {
        let line = "x".repeat(1023) + "\n";
        let output = line.repeat(3 * KEPT_BYTES / line.len()) + "failed";
        let kept = read_tail(output.as_bytes());
        assert!((KEPT_BYTES..=2 * KEPT_BYTES).contains(&kept.len()));
        assert!(kept.ends_with("x\nfailed"));
    }
}
