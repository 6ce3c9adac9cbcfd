//! The worker: the grader's own binary, started again to become a sandbox.
//!
//! ```text
//! grader ──socket──┐
//!   └─ worker      │  gives up the superuser, creates the namespaces, waits
//!        └─ init ──┘  process 1 of the new namespace: builds the root, answers
//!             └─ test  one at a time; nothing of it is left when the next one starts
//! ```
//!
//! A worker has one thread, so it may fork. Its socket ends when the grader does, however that
//! dies; then `init` exits, and the kernel kills everything in its namespace with it.

use std::io::Cursor;
use std::os::fd::{FromRawFd, OwnedFd};
use std::os::unix::net::UnixStream;

use super::super::error::{During, Trouble};
use super::super::wire::{self, Job, Reply};
use super::enclosure::{Shutdown, enclose, send_reply};
use super::root::RootMounts;
use super::view::View;
use super::{child, closed, landlock_rules, namespace, run_command, seccomp, test_worker};

/// Runs a worker, which receives its socket as standard input.
pub(crate) fn run() -> ! {
    // SAFETY: a worker is started with its socket as descriptor 0, which nothing else has taken.
    #[allow(unsafe_code)]
    let grader = unsafe { OwnedFd::from_raw_fd(0) };
    let mut grader = UnixStream::from(grader);
    // A grader that is gone needs no answer.
    let _ = serve(&mut grader);
    std::process::exit(0);
}

fn serve(grader: &mut UnixStream) -> Result<(), Shutdown> {
    let job: Job = wire::receive(grader).map_err(|_| Shutdown)?;
    match job {
        Job::Probe => probe(grader),
        Job::Tests(tests) => test_worker::serve(grader, tests),
        Job::Command(profile, command) => run_command::serve(grader, profile, &command),
    }
}

fn probe(grader: &mut UnixStream) -> Result<(), Shutdown> {
    let sealed = child::seal(Cursor::new("any bytes")).during(Trouble::SEALING_STEP);
    let _ = namespace::drop_superuser();
    let host = Reply::Host {
        landlock: landlock_rules::version(),
        seccomp: seccomp::available(),
        sealing_error: sealed.err(),
        containment_error: closed::prove().err(),
    };
    send_reply(grader, &host)?;
    let mounts = RootMounts {
        scratch_mib: 1,
        proc: true,
    };
    let proc = enclose(grader, &View::default(), mounts, true)?;
    send_reply(grader, &Reply::Ready { private_proc: proc })
}
