//! Restricts file access with Landlock, independently of which files are mounted.

use std::path::Path;

use landlock::{
    ABI, Access as _, AccessFs, AccessNet, BitFlags, CompatLevel, Compatible, PathBeneath, PathFd,
    Ruleset, RulesetAttr, RulesetCreated, RulesetCreatedAttr, RulesetError, RulesetStatus, Scope,
};
use nix::errno::Errno;
use nix::libc;

use super::super::error::{During, Trouble};
use super::view::{Access, View};

/// The sets of rights that we ask for, in this order. Older kernels enforce those that they know,
/// but some report a version and then refuse one of its features.
const ABIS: [ABI; 6] = [ABI::V6, ABI::V5, ABI::V4, ABI::V3, ABI::V2, ABI::V1];

/// What a confined process may do with files, ports and signals.
pub(crate) struct Landlock {
    rules: RulesetCreated,
    abi: ABI,
}

fn trouble(error: impl std::fmt::Display) -> Trouble {
    Trouble::new(Trouble::LANDLOCK_STEP, error)
}

impl Landlock {
    /// Creates rules for the files of `view`, whose paths are opened immediately. Without
    /// `allow_execute`, only the dynamic loader may be executed.
    pub(crate) fn new(view: &View, allow_tcp: bool, allow_execute: bool) -> Result<Self, Trouble> {
        let mut landlock_rules = Self::empty(allow_tcp)?;
        let abi = landlock_rules.abi;
        for (path, access) in &view.mounts {
            let rights = match access {
                Access::Read if allow_execute || is_loader(path) => AccessFs::from_read(abi),
                Access::Read => AccessFs::from_read(abi) & !BitFlags::from(AccessFs::Execute),
                Access::Write => AccessFs::from_all(abi) & !BitFlags::from(AccessFs::Execute),
            };
            landlock_rules = landlock_rules.allow(path, rights)?;
        }
        Ok(landlock_rules)
    }

    /// Creates rules that allow nothing, with the newest set of rights that the kernel accepts.
    fn empty(allow_tcp: bool) -> Result<Self, Trouble> {
        reported_version()?;
        Self::first_accepted(|abi| create_ruleset(abi, allow_tcp))
    }

    fn first_accepted(
        create: impl Fn(ABI) -> Result<RulesetCreated, RulesetError>,
    ) -> Result<Self, Trouble> {
        let mut refusal = String::new();
        for abi in ABIS {
            match create(abi) {
                Ok(rules) => return Ok(Self { rules, abi }),
                Err(error) => {
                    refusal = error.to_string();
                    // A passing shortage must not weaken the rules.
                    let errno = *landlock::Errno::from(error);
                    if [libc::ENOMEM, libc::EMFILE, libc::ENFILE].contains(&errno) {
                        break;
                    }
                }
            }
        }
        Err(trouble(refusal))
    }

    /// Allows `rights` on `path` and below, if it exists.
    pub(crate) fn allow(
        mut self,
        path: &Path,
        rights: BitFlags<AccessFs>,
    ) -> Result<Self, Trouble> {
        let Ok(metadata) = path.metadata() else {
            return Ok(self);
        };
        let rights = if metadata.is_dir() {
            rights
        } else {
            rights & AccessFs::from_file(self.abi)
        };
        let folder = PathFd::new(path).map_err(trouble)?;
        self.rules = self
            .rules
            .add_rule(PathBeneath::new(folder, rights))
            .map_err(trouble)?;
        Ok(self)
    }

    /// Allows what any program may do: read the public devices and tables, write to /dev/null.
    pub(crate) fn allow_basics(mut self) -> Result<Self, Trouble> {
        let read = BitFlags::from(AccessFs::ReadFile);
        for path in [
            "/dev/zero",
            "/dev/urandom",
            "/etc/hosts",
            "/etc/nsswitch.conf",
        ] {
            self = self.allow(Path::new(path), read)?;
        }
        self.allow(
            Path::new("/dev/null"),
            AccessFs::ReadFile | AccessFs::WriteFile,
        )
    }

    /// Allows the temporary folder.
    pub(crate) fn allow_scratch(self) -> Result<Self, Trouble> {
        let rights = AccessFs::from_all(self.abi) & !BitFlags::from(AccessFs::Execute);
        self.allow(Path::new("/tmp"), rights)
    }

    /// Allows reading /proc.
    pub(crate) fn allow_proc(self) -> Result<Self, Trouble> {
        self.allow(Path::new("/proc"), AccessFs::ReadFile | AccessFs::ReadDir)
    }

    /// Enforces the rules on the calling process, irrevocably.
    pub(crate) fn enforce(&self) -> Result<(), Trouble> {
        let rules = self.rules.try_clone().map_err(trouble)?;
        let status = rules.restrict_self().map_err(trouble)?;
        if status.ruleset == RulesetStatus::NotEnforced {
            return Err(trouble("the kernel does not enforce it"));
        }
        Ok(())
    }
}

fn create_ruleset(abi: ABI, allow_tcp: bool) -> Result<RulesetCreated, RulesetError> {
    let mut rules = Ruleset::default()
        .set_compatibility(CompatLevel::HardRequirement)
        .handle_access(AccessFs::from_all(ABI::V1))?
        .set_compatibility(CompatLevel::BestEffort)
        .handle_access(AccessFs::from_all(abi))?;
    // An empty set of rights is an error.
    if abi >= ABI::V6 {
        rules = rules.scope(Scope::from_all(abi))?;
    }
    if abi >= ABI::V4 && !allow_tcp {
        rules = rules.handle_access(AccessNet::from_all(abi))?;
    }
    rules.create()
}

fn is_loader(path: &Path) -> bool {
    path.file_name()
        .and_then(|name| name.to_str())
        .is_some_and(|name| name.starts_with("ld"))
}

/// Returns the version of Landlock that the sandbox uses on this kernel.
pub(crate) fn version() -> Result<i32, Trouble> {
    Ok(reported_version()?.min(Landlock::empty(false)?.abi as i32))
}

fn reported_version() -> Result<i32, Trouble> {
    const VERSION: libc::c_uint = 1;
    let nothing: *const libc::c_void = std::ptr::null();
    // SAFETY: with this flag the call takes a null pointer and returns a number.
    #[allow(unsafe_code)]
    let version =
        unsafe { libc::syscall(libc::SYS_landlock_create_ruleset, nothing, 0_usize, VERSION) };
    let version = Errno::result(version).during(Trouble::LANDLOCK_STEP)?;
    Ok(i32::try_from(version).unwrap_or(i32::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_version_is_used_if_the_kernel_refuses_all_newer_ones() {
        for newest in ABIS {
            let rules = Landlock::first_accepted(|abi| match abi <= newest {
                true => create_ruleset(abi, false),
                // Rules that handle nothing are refused.
                false => Ruleset::default().create(),
            });
            let version = rules.and_then(Landlock::allow_scratch).map(|it| it.abi);
            assert_eq!(version.ok(), reported_version().ok().map(|_| newest));
        }
    }
}
