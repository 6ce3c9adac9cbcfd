//! Advice for users whose machine cannot run the sandbox.

#[cfg(not(target_os = "linux"))]
use super::error::SandboxError;
use super::error::Trouble;
#[cfg(target_os = "linux")]
use super::linux::settings;
#[cfg(not(target_os = "linux"))]
use super::profile::Profile;

/// Returns advice for a step that the system refused.
#[cfg(target_os = "linux")]
pub(super) fn remedy(trouble: &Trouble) -> String {
    match trouble.step.as_str() {
        Trouble::LANDLOCK_STEP if trouble.errno == Some(nix::libc::EOPNOTSUPP) => {
            "enable Landlock, by adding `landlock` to `lsm=` on the kernel's command line"
        }
        Trouble::LANDLOCK_STEP => {
            "use a kernel that was built with Landlock (Linux 5.13 or newer), and a container, if \
             any, that allows its system calls"
        }
        Trouble::USER_STEP => "run the grader as root, on a system that has other user IDs",
        Trouble::COPYING_STEP => "set TMPDIR to a folder with free space that all users can enter",
        Trouble::SECCOMP_STEP => "use a kernel with seccomp filters, on x86-64 or ARM64",
        Trouble::SEALING_STEP => "allow executable memory files (`sysctl vm.memfd_noexec=0`)",
        // Some systems let a user make a namespace and then refuse every use of it.
        _ => return allow_namespaces(&settings::sysctl_fixes(), settings::in_container()),
    }
    .to_owned()
}

/// Explains which system settings or container options would allow namespaces.
#[cfg(target_os = "linux")]
fn allow_namespaces(settings: &[String], in_container: bool) -> String {
    // Docker's default filter refuses `unshare`, its AppArmor profile `mount`.
    const OPTIONS: &str = "start the container with `--security-opt seccomp=unconfined \
                           --security-opt apparmor=unconfined`";
    let commands = settings.join("`, `");
    match (settings, in_container) {
        ([], true) => OPTIONS.to_owned(),
        (_, true) => format!("{OPTIONS}, and run `{commands}` on its host"),
        ([], false) => format!(
            "use Linux 5.13 or newer, and allow this user to create namespaces; if this is a \
             container, {OPTIONS}"
        ),
        (_, false) => format!("run `{commands}` as the superuser"),
    }
}

/// The advice for systems other than Linux.
#[cfg(not(target_os = "linux"))]
pub(super) const LINUX_ONLY: &str =
    "grade untrusted code on Linux (a virtual machine or WSL 2 will do)";

/// Returns the error for an operating system that has no sandbox.
#[cfg(not(target_os = "linux"))]
pub(super) fn not_here(profile: Profile) -> SandboxError {
    let trouble = Trouble::new(
        "looking for a sandbox",
        format!("none on {}", std::env::consts::OS),
    );
    SandboxError::Unsupported {
        profile,
        trouble,
        remedy: LINUX_ONLY.to_owned(),
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::{Trouble, allow_namespaces, remedy};

    #[test]
    fn only_processors_that_can_grade_are_recommended() {
        let refused = Trouble::new(Trouble::SECCOMP_STEP, "not supported");
        assert_eq!(
            remedy(&refused),
            "use a kernel with seccomp filters, on x86-64 or ARM64"
        );
    }

    #[test]
    fn refused_namespaces_are_allowed_where_they_are_refused() {
        let setting = ["sysctl -w user.max_user_namespaces=10000".to_owned()];
        let options = "seccomp=unconfined --security-opt apparmor=unconfined";
        assert_eq!(
            allow_namespaces(&setting, false),
            "run `sysctl -w user.max_user_namespaces=10000` as the superuser"
        );
        assert!(allow_namespaces(&[], true).ends_with(&format!("{options}`")));
        let both = allow_namespaces(&setting, true);
        assert!(
            both.contains(options) && both.contains(&setting[0]),
            "{both}"
        );
        assert!(allow_namespaces(&[], false).contains(options));
    }
}
