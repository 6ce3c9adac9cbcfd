//! Moves a worker into its own namespaces.

use std::fs;

use nix::sched::{CloneFlags, unshare};
use nix::sys::prctl;
use nix::unistd::{Gid, Uid, getgid, gettid, getuid, setgroups, setresgid, setresuid};

use super::super::error::{During, Trouble};

/// The user and group ID that a confined process sees as its own.
const NOBODY: u32 = 65534;

/// The first user ID for workers, far above those that a system assigns.
const UID_BASE: u32 = 0x7000_0000;

/// Returns the users that a confined process could run as: one that belongs to the calling thread,
/// and the one that is shared if a container does not map the first.
pub(crate) fn spare_users() -> [u32; 2] {
    [UID_BASE + gettid().as_raw().unsigned_abs(), NOBODY]
}

/// Switches to the user and the group `id`, for good.
pub(crate) fn become_user(id: u32) -> nix::Result<()> {
    let (uid, gid) = (Uid::from_raw(id), Gid::from_raw(id));
    setgroups(&[])?;
    setresgid(gid, gid, gid)?;
    setresuid(uid, uid, uid)
}

/// Switches from root to a user that owns nothing, and returns whether this process now has a user
/// to itself. It does nothing unless the process runs as root.
///
/// Root is exempt from process limits, and separate IDs keep workers away from each other's
/// processes. If a container does not map the ID, we try `nobody`, which all workers share, and
/// failing that stay root.
pub(crate) fn drop_superuser() -> Result<bool, Trouble> {
    if !getuid().is_root() {
        return Ok(false);
    }
    let group = getgid();
    let [own, shared] = spare_users();
    let has_own_user = become_user(own).is_ok();
    if !has_own_user
        && let Err(error) = become_user(shared)
        && getgid() != group
    {
        // The system has the ID, since it let us take the group, but keeps us from using it.
        return Err(error).during(Trouble::USER_STEP);
    }
    // Changing the user made root the owner of our entries in /proc.
    prctl::set_dumpable(true).during("owning the worker's /proc entries again")?;
    Ok(has_own_user)
}

/// Moves the calling process into new namespaces; its next child is the first process of the new
/// process namespace. Must be called while there is a single thread.
pub(crate) fn enter() -> Result<(), Trouble> {
    let (uid, gid) = (getuid(), getgid());
    unshare(
        CloneFlags::CLONE_NEWUSER
            | CloneFlags::CLONE_NEWNS
            | CloneFlags::CLONE_NEWPID
            | CloneFlags::CLONE_NEWNET
            | CloneFlags::CLONE_NEWIPC
            | CloneFlags::CLONE_NEWUTS
            | CloneFlags::CLONE_NEWCGROUP,
    )
    .during("creating namespaces")?;
    fs::write("/proc/self/setgroups", "deny").during("denying changes of groups")?;
    fs::write("/proc/self/uid_map", format!("{NOBODY} {uid} 1")).during("mapping the user")?;
    fs::write("/proc/self/gid_map", format!("{NOBODY} {gid} 1")).during("mapping the group")
}

/// Brings up the loopback interface, the only one in a new network namespace.
pub(crate) fn raise_loopback() -> Result<(), Trouble> {
    use std::os::fd::AsRawFd;

    use nix::libc;
    use nix::sys::socket::{AddressFamily, SockFlag, SockType, socket};

    let step = "bringing the loopback interface up";
    let socket = socket(
        AddressFamily::Inet,
        SockType::Datagram,
        SockFlag::SOCK_CLOEXEC,
        None,
    )
    .during(step)?;
    // Signed on x86-64, unsigned on ARM64.
    let mut name: [libc::c_char; libc::IFNAMSIZ] = [0; libc::IFNAMSIZ];
    name[0] = b'l' as libc::c_char;
    name[1] = b'o' as libc::c_char;
    let flags = i16::try_from(libc::IFF_UP | libc::IFF_RUNNING).expect("two small flags");
    let request = libc::ifreq {
        ifr_name: name,
        ifr_ifru: libc::__c_anonymous_ifr_ifru { ifru_flags: flags },
    };
    // SAFETY: the request is a whole `ifreq` that outlives the call, which only reads it.
    #[allow(unsafe_code)]
    let result = unsafe { libc::ioctl(socket.as_raw_fd(), libc::SIOCSIFFLAGS as _, &request) };
    nix::errno::Errno::result(result).map(drop).during(step)
}
