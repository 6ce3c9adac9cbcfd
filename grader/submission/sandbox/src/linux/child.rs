//! Starting a confined process from a worker.
//!
//! A worker has a single thread, so that the child of its `fork` may do anything before `execve`.

use std::ffi::CString;
use std::fs::{File, Permissions};
use std::io::{self, Read, Seek, Write};
use std::os::fd::{AsFd, AsRawFd, OwnedFd};
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::libc;
use nix::sys::resource::{Resource, setrlimit};
use nix::sys::signal::{Signal, kill};
use nix::sys::wait::{Id, WaitPidFlag, WaitStatus, waitid, waitpid};
use nix::unistd::{
    ForkResult, Pid, chdir, dup2_stderr, dup2_stdin, dup2_stdout, fork, pipe2, setsid,
};

use super::super::error::{During, Trouble};
use super::super::limits::{Limits, STACK_BYTES};
use super::super::outcome::Ending;
use super::super::supervise::{Process, open_pidfd};
use super::caps;
use super::inherited::{MIN_WORKERS, hard_limit, running_threads};
use super::landlock_rules::Landlock;
use super::seccomp::{Filters, PINNED_PATH};

/// What to execute.
pub(crate) enum Image {
    /// A sealed file in memory, which has no path.
    Sealed(OwnedFd),
    /// A program by its path.
    Path(CString),
}

/// The settings that all processes of a worker are started with.
pub(crate) struct Launch {
    pub(crate) image: Image,
    pub(crate) arguments: Vec<CString>,
    pub(crate) environment: Vec<CString>,
    pub(crate) folder: PathBuf,
    pub(crate) limits: Limits,
    /// How many threads and processes the process's user may have.
    pub(crate) threads: u64,
    pub(crate) landlock_rules: Option<Landlock>,
    pub(crate) filters: Filters,
}

/// A started process, with our ends of its outputs.
pub(crate) struct Child {
    pub(crate) process: Forked,
    pub(crate) stdout: OwnedFd,
    pub(crate) stderr: OwnedFd,
    pub(crate) exit: Option<OwnedFd>,
}

/// Starts a process whose descriptor 0 is `stdin`. `worker_is_init` says that the worker is the
/// first process of a namespace, so that everything else in it may be killed.
pub(crate) fn start(
    launch: &Launch,
    stdin: OwnedFd,
    worker_is_init: bool,
) -> Result<Child, Trouble> {
    let step = "making pipes";
    let (stdout, their_stdout) = pipe2(OFlag::O_CLOEXEC).during(step)?;
    let (stderr, their_stderr) = pipe2(OFlag::O_CLOEXEC).during(step)?;
    let (failure, their_failure) = pipe2(OFlag::O_CLOEXEC).during(step)?;
    let pointers = ExecPointers::new(launch);
    // SAFETY: the worker has no other thread that could hold a lock.
    #[allow(unsafe_code)]
    let forked = unsafe { fork() }.during("starting a process")?;
    let pid = match forked {
        ForkResult::Parent { child } => child,
        ForkResult::Child => {
            let trouble = match confine(launch, &stdin, &their_stdout, &their_stderr) {
                Ok(()) => execute(launch, &pointers),
                Err(trouble) => trouble,
            };
            // If the parent is gone, there is nowhere to report an error.
            let _ = serde_json::to_writer(File::from(their_failure), &trouble);
            // SAFETY: ends this process without running what belongs to the worker.
            #[allow(unsafe_code)]
            unsafe {
                libc::_exit(127)
            }
        }
    };
    drop((stdin, their_stdout, their_stderr, their_failure));
    let mut process = Forked {
        pid,
        worker_is_init,
    };
    // A successful `execve` closes this pipe, so an empty report means that the program started.
    let mut report = Vec::new();
    File::from(failure)
        .read_to_end(&mut report)
        .during("waiting for a process to start")?;
    if !report.is_empty() {
        process.kill_and_reap().during("removing a process")?;
        let unreadable = || Trouble::new("starting a process", "the reason was lost");
        return Err(serde_json::from_slice(&report).unwrap_or_else(|_| unreadable()));
    }
    let exit = open_pidfd(pid.as_raw());
    Ok(Child {
        process,
        stdout,
        stderr,
        exit,
    })
}

/// The arrays that `execve` takes, made before the fork.
struct ExecPointers {
    arguments: Vec<*const libc::c_char>,
    environment: Vec<*const libc::c_char>,
}

impl ExecPointers {
    fn new(launch: &Launch) -> Self {
        let null_terminated = |texts: &[CString]| {
            texts
                .iter()
                .map(|text| text.as_ptr())
                .chain([std::ptr::null()])
                .collect()
        };
        Self {
            arguments: null_terminated(&launch.arguments),
            environment: null_terminated(&launch.environment),
        }
    }
}

/// Connects the standard streams of the forked child, and applies all restrictions to it.
fn confine(
    launch: &Launch,
    stdin: &OwnedFd,
    stdout: &OwnedFd,
    stderr: &OwnedFd,
) -> Result<(), Trouble> {
    let step = "connecting a process";
    dup2_stdin(stdin.as_fd()).during(step)?;
    dup2_stdout(stdout.as_fd()).during(step)?;
    dup2_stderr(stderr.as_fd()).during(step)?;
    close_others_on_exec().during("closing descriptors")?;
    setsid().during("leaving the worker's session")?;
    chdir(&launch.folder).during("entering the working folder")?;
    set_limits(&launch.limits, launch.threads).during("setting limits")?;
    caps::drop_all()?;
    if let Some(rules) = &launch.landlock_rules {
        rules.enforce()?;
    }
    launch.filters.install()
}

/// Replaces this process with the program. Returns only if that fails.
#[allow(unsafe_code)]
fn execute(launch: &Launch, pointers: &ExecPointers) -> Trouble {
    let arguments = pointers.arguments.as_ptr();
    let environment = pointers.environment.as_ptr();
    // SAFETY: the arrays end with null, and they and their strings live in `launch`, which outlives
    // the call; the pinned path is mapped before any process is started from a descriptor.
    unsafe {
        match &launch.image {
            Image::Path(path) => libc::execve(path.as_ptr(), arguments, environment),
            Image::Sealed(file) => i32::try_from(libc::syscall(
                libc::SYS_execveat,
                file.as_raw_fd(),
                PINNED_PATH,
                arguments,
                environment,
                libc::AT_EMPTY_PATH,
            ))
            .unwrap_or(-1),
        };
    }
    Err::<(), _>(Errno::last())
        .during("executing the program")
        .expect_err("it is an error")
}

#[allow(unsafe_code)]
fn close_others_on_exec() -> io::Result<()> {
    // SAFETY: a call without pointers; it marks descriptors and closes none now.
    let result = unsafe {
        libc::syscall(
            libc::SYS_close_range,
            3,
            libc::c_uint::MAX,
            libc::CLOSE_RANGE_CLOEXEC,
        )
    };
    if result == 0 {
        return Ok(());
    }
    // The profile `unprivileged` also serves kernels before 5.11, which lack that call.
    for entry in std::fs::read_dir("/proc/self/fd")? {
        if let Ok(descriptor @ 3..) = entry?.file_name().to_string_lossy().parse() {
            // SAFETY: a call without pointers, which only marks the descriptor.
            Errno::result(unsafe { libc::fcntl(descriptor, libc::F_SETFD, libc::FD_CLOEXEC) })?;
        }
    }
    Ok(())
}

/// Applies `limits`, as far as the inherited hard limits allow.
fn set_limits(limits: &Limits, threads: u64) -> nix::Result<()> {
    const MIB: u64 = 1024 * 1024;
    let set_soft_and_hard = |resource, value: u64| {
        let value = value.min(hard_limit(resource));
        setrlimit(resource, value, value)
    };
    set_soft_and_hard(Resource::RLIMIT_CORE, 0)?;
    set_soft_and_hard(Resource::RLIMIT_FSIZE, limits.file_mib * MIB)?;
    set_soft_and_hard(Resource::RLIMIT_STACK, STACK_BYTES)?;
    set_soft_and_hard(Resource::RLIMIT_NOFILE, limits.open_files)?;
    set_soft_and_hard(Resource::RLIMIT_MEMLOCK, 0)?;
    // The soft limit sends `SIGXCPU`, which tells us the cause. The hard limit cannot be caught.
    let seconds = hard_limit(Resource::RLIMIT_CPU).min(limits.cpu_seconds + 1);
    setrlimit(Resource::RLIMIT_CPU, seconds.saturating_sub(1), seconds)?;
    set_soft_and_hard(Resource::RLIMIT_NPROC, threads)?;
    set_soft_and_hard(Resource::RLIMIT_DATA, limits.memory_mib * MIB)?;
    set_soft_and_hard(Resource::RLIMIT_AS, limits.memory_mib * MIB)
}

/// Returns the value for `RLIMIT_NPROC`, which counts all threads of a user. Unless the worker is
/// `counted_apart`, in a user namespace or as its own user, the limit must also leave room for
/// running threads and for other workers.
pub(crate) fn thread_limit(limits: &Limits, counted_apart: bool) -> u64 {
    if counted_apart {
        return limits.threads;
    }
    running_threads() + limits.threads * MIN_WORKERS
}

/// A process that a worker started.
pub(crate) struct Forked {
    pid: Pid,
    worker_is_init: bool,
}

impl Process for Forked {
    fn try_wait(&mut self) -> io::Result<Option<Ending>> {
        // Do not reap the process yet, or its ID could be reused before we kill its group.
        let flags = WaitPidFlag::WNOHANG | WaitPidFlag::WEXITED | WaitPidFlag::WNOWAIT;
        Ok(match waitid(Id::Pid(self.pid), flags)? {
            WaitStatus::Exited(_, status) => Some(Ending::Exited(status)),
            WaitStatus::Signaled(_, signal, _) => Some(Ending::Signalled(signal as i32)),
            _ => None,
        })
    }

    fn kill_and_reap(&mut self) -> io::Result<()> {
        if self.worker_is_init {
            // Kill everything in the namespace except its first process, which is the worker.
            let _ = kill(Pid::from_raw(-1), Signal::SIGKILL);
        } else {
            let _ = kill(Pid::from_raw(-self.pid.as_raw()), Signal::SIGKILL);
            let _ = kill(self.pid, Signal::SIGKILL);
            waitpid(self.pid, None)?;
        }
        // Reap the orphans that the worker has adopted.
        loop {
            let flags = if self.worker_is_init {
                WaitPidFlag::empty()
            } else {
                WaitPidFlag::WNOHANG
            };
            match waitpid(None, Some(flags)) {
                Ok(WaitStatus::StillAlive) | Err(Errno::ECHILD) => return Ok(()),
                Ok(_) | Err(Errno::EINTR) => {}
                Err(error) => return Err(error.into()),
            }
        }
    }
}

/// The maximum number of attempts to copy a file into memory and seal it.
const MAX_SEAL_ATTEMPTS: u32 = 8;

/// Copies a file into memory, where it can be executed and nobody can change it.
pub(crate) fn seal(mut source: impl Read + Seek) -> io::Result<OwnedFd> {
    let mut attempts = 0;
    loop {
        source.rewind()?;
        attempts += 1;
        match sealed_copy(&mut source) {
            // The kernel has pinned one of the pages, for example to move it. It has already waited
            // for that to end, so try a new copy, which has different pages.
            Err(error)
                if error.raw_os_error() == Some(libc::EBUSY) && attempts < MAX_SEAL_ATTEMPTS => {}
            done => return done,
        }
    }
}

fn sealed_copy(source: &mut impl Read) -> io::Result<OwnedFd> {
    use nix::fcntl::{FcntlArg, SealFlag, fcntl};
    use nix::sys::memfd::{MFdFlags, memfd_create};

    let flags = MFdFlags::MFD_CLOEXEC | MFdFlags::MFD_ALLOW_SEALING;
    // Newer kernels need this flag for an executable file, but older ones reject it.
    const MFD_EXEC: libc::c_uint = 0x10;
    let with_exec = MFdFlags::from_bits_retain(flags.bits() | MFD_EXEC);
    let memory = match memfd_create(c"test", with_exec) {
        Err(Errno::EINVAL) => memfd_create(c"test", flags)?,
        other => other?,
    };
    let mut memory = File::from(memory);
    io::copy(source, &mut memory)?;
    memory.flush()?;
    let seals = SealFlag::F_SEAL_WRITE
        | SealFlag::F_SEAL_GROW
        | SealFlag::F_SEAL_SHRINK
        | SealFlag::F_SEAL_SEAL;
    fcntl(&memory, FcntlArg::F_ADD_SEALS(seals))?;
    // The program may find this file through /proc, so make it unreadable.
    memory.set_permissions(Permissions::from_mode(0o111))?;
    Ok(memory.into())
}
