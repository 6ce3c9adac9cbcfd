//! Turns an ordinary process into the first process of a sandbox.

use std::os::unix::net::UnixStream;

use nix::libc;
use nix::sys::prctl;
use nix::sys::signal::Signal;
use nix::sys::wait::waitpid;
use nix::unistd::{ForkResult, fork, sethostname};

use super::super::error::{During, Trouble};
use super::super::wire::{self, Reply};
use super::namespace;
use super::root::{self, RootMounts};
use super::view::View;

/// Signals that the worker should exit. Any error has already been sent to the grader, if it is
/// still listening.
pub(crate) struct Shutdown;

/// Sends a reply to the grader.
pub(crate) fn send_reply(grader: &mut UnixStream, reply: &Reply) -> Result<(), Shutdown> {
    wire::send(grader, reply).map_err(|_| Shutdown)
}

/// Returns the value in `result`, or sends its error to the grader as a refusal.
pub(crate) fn or_refuse<T>(
    grader: &mut UnixStream,
    result: Result<T, Trouble>,
) -> Result<T, Shutdown> {
    result.or_else(|trouble| {
        send_reply(grader, &Reply::Refused(trouble))?;
        Err(Shutdown)
    })
}

/// Enters new namespaces and a root that shows only `view`, and returns whether it has a private
/// /proc. This forks, and returns only in the child, `init`. The parent exits when `init` does.
pub(crate) fn enclose(
    grader: &mut UnixStream,
    view: &View,
    mounts: RootMounts,
    loopback: bool,
) -> Result<bool, Shutdown> {
    let entered = namespace::enter();
    or_refuse(grader, entered)?;
    // SAFETY: the worker has one thread.
    #[allow(unsafe_code)]
    let forked = unsafe { fork() }.during("starting the first process of the sandbox");
    if let ForkResult::Parent { child } = or_refuse(grader, forked)? {
        // Close our copy of the socket, so that the grader sees it close as soon as `init` exits.
        // SAFETY: this process never uses the descriptor again.
        #[allow(unsafe_code)]
        unsafe {
            libc::close(0)
        };
        let _ = waitpid(child, None);
        // SAFETY: ends this process; `grader`, whose descriptor is closed already, is not dropped.
        #[allow(unsafe_code)]
        unsafe {
            libc::_exit(0)
        }
    }
    or_refuse(grader, set_up_init(view, mounts, loopback))
}

/// Sets the new namespaces up from inside, and returns whether there is a private /proc.
fn set_up_init(view: &View, mounts: RootMounts, loopback: bool) -> Result<bool, Trouble> {
    prctl::set_pdeathsig(Signal::SIGKILL).during("tying the sandbox to the worker")?;
    prctl::set_dumpable(false).during("hiding the sandbox's first process")?;
    sethostname("sandbox").during("naming the sandbox")?;
    if loopback {
        namespace::raise_loopback()?;
    }
    root::build(view, mounts)
}

/// Gives the worker the role of `init` where there are no namespaces: it adopts orphans, and its
/// children cannot inspect it.
pub(crate) fn become_reaper() -> Result<(), Trouble> {
    prctl::set_child_subreaper(true).during("adopting orphans")?;
    prctl::set_dumpable(false).during("hiding the worker")
}
