//! Imitates a kernel that lacks some system calls.

use seccompiler::{BpfProgram, SeccompAction, SeccompFilter};

/// The calls that a kernel without Landlock and namespaces refuses.
pub const LANDLOCK_AND_NAMESPACES: &[i64] = &[libc::SYS_landlock_create_ruleset, libc::SYS_unshare];

/// The call with which a process becomes another user.
pub const SET_USER: i64 = libc::SYS_setresuid;

/// Runs `work` on a new thread. In that thread and the processes that it starts, and nowhere else,
/// the system `calls` fail with `ENOSYS`.
pub fn without<T: Send>(calls: &[i64], work: impl FnOnce() -> T + Send) -> T {
    let rules = calls.iter().map(|call| (*call, Vec::new())).collect();
    let missing = SeccompAction::Errno(libc::ENOSYS.unsigned_abs());
    let arch = std::env::consts::ARCH.try_into().unwrap();
    let filter = SeccompFilter::new(rules, SeccompAction::Allow, missing, arch).unwrap();
    let filter: BpfProgram = filter.try_into().unwrap();
    std::thread::scope(|scope| {
        let thread = scope.spawn(|| {
            seccompiler::apply_filter(&filter).unwrap();
            work()
        });
        thread.join().unwrap()
    })
}
