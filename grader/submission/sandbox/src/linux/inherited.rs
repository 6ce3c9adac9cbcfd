//! Copes with the resource limits that the grader has inherited, as set by `ulimit`.
//!
//! We raise a soft limit that is too low, but cannot raise a hard one. A process then gets less
//! than its [`Limits`] promise, which is usually enough. If it fails in a way that the lower limit
//! could explain, the run is an error of the machine.

use std::fs;
use std::os::unix::fs::MetadataExt;

use nix::libc::{SIGABRT, SIGKILL, SIGSEGV, SIGXFSZ};
use nix::sys::resource::{Resource, getrlimit, setrlimit};

use super::super::ask::RunnerSpec;
use super::super::error::SandboxError;
use super::super::limits::{Limits, STACK_BYTES};
use super::super::outcome::{Ending, Observation, Output};

const KIB: u64 = 1024;
const MIB: u64 = 1024 * KIB;
/// The fewest workers that are assumed to run side by side.
pub(crate) const MIN_WORKERS: u64 = 4;

/// The system's message for a thread or process that cannot be started.
const NO_THREAD: &str = "Resource temporarily unavailable";

/// A resource of which the machine may allow too little.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Limit {
    AddressSpace,
    Data,
    Stack,
    ProcessorTime,
    FileSize,
    OpenFiles,
    Threads,
}

impl Limit {
    const ALL: [Self; 7] = [
        Self::AddressSpace,
        Self::Data,
        Self::Stack,
        Self::ProcessorTime,
        Self::FileSize,
        Self::OpenFiles,
        Self::Threads,
    ];

    fn resource(self) -> Resource {
        match self {
            Self::AddressSpace => Resource::RLIMIT_AS,
            Self::Data => Resource::RLIMIT_DATA,
            Self::Stack => Resource::RLIMIT_STACK,
            Self::ProcessorTime => Resource::RLIMIT_CPU,
            Self::FileSize => Resource::RLIMIT_FSIZE,
            Self::OpenFiles => Resource::RLIMIT_NOFILE,
            Self::Threads => Resource::RLIMIT_NPROC,
        }
    }

    /// Returns the value that this limit needs for a process to get all of its `limits`.
    fn needed(self, limits: &Limits) -> u64 {
        match self {
            Self::AddressSpace | Self::Data => limits.memory_mib.saturating_mul(MIB),
            Self::Stack => STACK_BYTES,
            // The sandbox warns a process one second before it kills it.
            Self::ProcessorTime => limits.cpu_seconds.saturating_add(1),
            Self::FileSize => limits.file_mib.saturating_mul(MIB),
            Self::OpenFiles => limits.open_files,
            // The inherited limit counts all of the user's threads, also across namespaces.
            Self::Threads => {
                let processors = std::thread::available_parallelism().map_or(1, usize::from);
                running_threads() + limits.threads * MIN_WORKERS.max(processors as u64)
            }
        }
    }

    /// Describes the hard limit, if it is too low for `limits`.
    fn shortage(self, limits: &Limits) -> Option<String> {
        let allowed = hard_limit(self.resource());
        let needed = self.needed(limits);
        if allowed >= needed {
            return None;
        }
        let (flag, unit, what) = match self {
            Self::AddressSpace => ('v', KIB, "KiB of address space"),
            Self::Data => ('d', KIB, "KiB of data"),
            Self::Stack => ('s', KIB, "KiB of stack"),
            Self::ProcessorTime => ('t', 1, "s of processor time"),
            Self::FileSize => ('f', KIB, "KiB in a file"),
            Self::OpenFiles => ('n', 1, "open files"),
            Self::Threads => ('u', 1, "processes and threads"),
        };
        Some(format!(
            "`ulimit -{flag}` allows {} {what} instead of {}",
            allowed / unit,
            needed / unit
        ))
    }

    /// Whether reaching this limit could make a process end like this, after printing `output`.
    fn could_explain(self, ending: Ending, output: &str) -> bool {
        let crashed = matches!(ending, Ending::Signalled(SIGABRT | SIGSEGV));
        let mentions = |phrases: &[&str]| phrases.iter().any(|phrase| output.contains(phrase));
        match self {
            Self::AddressSpace | Self::Data => {
                crashed
                    || ending == Ending::OutOfMemory
                    || mentions(&["Cannot allocate memory", "out of memory", "OutOfMemory"])
                    // A thread also fails to start if there is no room for its stack.
                    || mentions(&["bad_alloc", "failed to map segment", NO_THREAD])
            }
            Self::Stack => crashed,
            Self::ProcessorTime => {
                matches!(ending, Ending::CpuExhausted | Ending::Signalled(SIGKILL))
                    || mentions(&["CPU time limit exceeded"])
            }
            Self::FileSize => {
                ending == Ending::Signalled(SIGXFSZ)
                    || mentions(&["File size limit exceeded", "File too large"])
            }
            Self::OpenFiles => mentions(&["Too many open files"]),
            Self::Threads => mentions(&[NO_THREAD]),
        }
    }
}

/// Returns the value to which this process can raise the limit on `resource`.
pub(crate) fn hard_limit(resource: Resource) -> u64 {
    getrlimit(resource).map_or(u64::MAX, |(_, hard)| hard)
}

/// Counts the threads of all processes of this user.
pub(crate) fn running_threads() -> u64 {
    let user = nix::unistd::getuid().as_raw();
    let processes = fs::read_dir("/proc").into_iter().flatten().flatten();
    processes
        .filter(|entry| entry.metadata().is_ok_and(|process| process.uid() == user))
        .filter_map(|process| fs::read_dir(process.path().join("task")).ok())
        .map(|threads| threads.count() as u64)
        .sum()
}

/// Raises this process's soft limits as far as its children need for their `limits`.
pub(crate) fn raise_soft_limits(limits: &Limits) {
    for limit in Limit::ALL {
        if let Ok((soft, hard)) = getrlimit(limit.resource())
            && soft < hard
        {
            let raised = limit.needed(limits).clamp(soft, hard);
            // Any value up to the hard limit is allowed.
            let _ = setrlimit(limit.resource(), raised, hard);
        }
    }
}

/// Describes each hard limit that is too low for `limits`.
pub(crate) fn shortages(limits: &Limits) -> Vec<String> {
    let all = Limit::ALL.into_iter();
    all.filter_map(|limit| limit.shortage(limits)).collect()
}

/// Fails if a hard limit may be the reason why a command failed.
pub(crate) fn check_command(limits: &Limits, output: &Output) -> Result<(), SandboxError> {
    if output.success() {
        return Ok(());
    }
    check(limits, |limit| {
        limit.could_explain(output.ending, &output.stderr.text)
    })
}

/// Fails if a hard limit may be the reason why a test failed.
pub(crate) fn check_test(spec: &RunnerSpec, seen: &Observation) -> Result<(), SandboxError> {
    if seen.ending == Ending::Exited(0) || seen.control_ended {
        return Ok(());
    }
    let mut output = format!("{}\n{}", seen.stdout.text, seen.stderr.text);
    output.extend(seen.panics.iter().map(|panic| panic.message.as_str()));
    // Network code handles a socket that cannot be opened, so that error may leave no trace.
    let may_lack_sockets = spec.loopback && !output.contains("not yet implemented");
    check(&spec.limits, |limit| {
        limit.could_explain(seen.ending, &output) || (limit == Limit::OpenFiles && may_lack_sockets)
    })
}

fn check(limits: &Limits, is_suspect: impl Fn(Limit) -> bool) -> Result<(), SandboxError> {
    let suspects = Limit::ALL.into_iter().filter(|limit| is_suspect(*limit));
    let shortages: Vec<String> = suspects
        .filter_map(|limit| limit.shortage(limits))
        .collect();
    if shortages.is_empty() {
        return Ok(());
    }
    Err(SandboxError::limited(&shortages))
}
