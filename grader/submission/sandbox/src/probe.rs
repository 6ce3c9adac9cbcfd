//! Detects which sandbox features this machine supports.

use serde::Serialize;

use super::error::SandboxError;
#[cfg(target_os = "linux")]
use super::error::Trouble;
use super::profile::Profile;

/// The sandbox features that this machine supports.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Capabilities {
    /// The profiles that work here, the strictest first. [`Profile::Unprivileged`] is not tried.
    pub profiles: Vec<Profile>,
    /// The version of Landlock's interface that the sandbox uses; 0 is none.
    pub landlock_abi: i32,
    /// Whether a confined compiler has a `/proc` of its own. Where the kernel refuses one, the
    /// compiler must be told where its parts are.
    pub private_proc: bool,
    /// What is missing for the strictest profile.
    pub missing: Vec<Missing>,
}

/// Something that the machine lacks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Missing {
    /// What is missing.
    pub feature: String,
    /// The profiles that need it.
    pub needed_by: Vec<Profile>,
    /// The step that failed, with the system's reason.
    pub reason: String,
    /// What to do about it.
    pub remedy: String,
}

impl Capabilities {
    /// Whether a profile works here.
    pub fn supports(&self, profile: Profile) -> bool {
        self.profiles.contains(&profile)
    }

    /// The strictest profile that works here.
    pub fn strictest(&self) -> Profile {
        self.profiles.first().copied().unwrap_or(Profile::Off)
    }
}

/// Describes each of this machine's hard limits that is lower than the compiler's own.
pub fn low_limits() -> Vec<String> {
    #[cfg(target_os = "linux")]
    return super::linux::inherited::shortages(&super::limits::Limits::for_compiler());
    #[cfg(not(target_os = "linux"))]
    Vec::new()
}

/// Finds out what this machine can do, by trying. Takes a few milliseconds.
///
/// Fails if the worker cannot be started, or with [`SandboxError::NotPrepared`] if this program did
/// not call `become_worker_if_asked`.
#[cfg(target_os = "linux")]
pub fn probe() -> Result<Capabilities, SandboxError> {
    use super::wire::{Job, Reply};
    use super::worker_link::{Worker, unexpected};

    let mut worker = Worker::start(Profile::Full, &Job::Probe)?;
    let Reply::Host {
        landlock,
        seccomp,
        sealing_error,
        containment_error,
    } = worker.first_reply()?
    else {
        return Err(SandboxError::Lost("it did not describe the machine".into()));
    };
    let mut missing = Vec::new();
    let both = [Profile::Full, Profile::Contained];
    let landlock_abi = landlock.unwrap_or_else(|trouble| {
        missing.push(lacking("Landlock", &both, &trouble));
        0
    });
    if !seccomp {
        let trouble = Trouble::new(Trouble::SECCOMP_STEP, "the kernel does not offer it");
        missing.push(lacking("seccomp filters", &both, &trouble));
    }
    if let Some(trouble) = sealing_error {
        missing.push(lacking("executable sealed memory", &both, &trouble));
    }
    // If Landlock or seccomp is missing, that already explains this failure.
    if missing.is_empty()
        && let Some(trouble) = containment_error
    {
        let proof = "proof that access to files and sockets is blocked without namespaces";
        // A kernel may offer a feature, and then refuse to apply it.
        missing.push(match trouble.step.as_str() {
            Trouble::LANDLOCK_STEP => lacking("Landlock", &both, &trouble),
            Trouble::SECCOMP_STEP => lacking("seccomp filters", &both, &trouble),
            _ => lacking(proof, &[Profile::Contained], &trouble),
        });
    }
    let private_proc = match worker.first_reply() {
        Ok(Reply::Ready { private_proc }) => private_proc,
        Err(SandboxError::Unsupported { trouble, .. }) => {
            missing.push(lacking("namespaces", &[Profile::Full], &trouble));
            false
        }
        Ok(other) => return Err(unexpected(&other)),
        Err(error) => return Err(error),
    };
    let lacks = |profile| {
        missing
            .iter()
            .any(|lack: &Missing| lack.needed_by.contains(&profile))
    };
    let profiles = [Profile::Full, Profile::Contained, Profile::Off]
        .into_iter()
        .filter(|profile| !lacks(*profile))
        .collect();
    Ok(Capabilities {
        profiles,
        landlock_abi,
        private_proc,
        missing,
    })
}

#[cfg(target_os = "linux")]
fn lacking(feature: &str, needed_by: &[Profile], trouble: &Trouble) -> Missing {
    Missing {
        feature: feature.to_owned(),
        needed_by: needed_by.to_vec(),
        reason: trouble.to_string(),
        remedy: super::remedy::remedy(trouble),
    }
}

/// Reports that this system can run only trusted code.
#[cfg(not(target_os = "linux"))]
pub fn probe() -> Result<Capabilities, SandboxError> {
    let linux = Missing {
        feature: "Linux".to_owned(),
        needed_by: vec![Profile::Full, Profile::Contained],
        reason: format!("this is {}", std::env::consts::OS),
        remedy: super::remedy::LINUX_ONLY.to_owned(),
    };
    Ok(Capabilities {
        profiles: vec![Profile::Off],
        landlock_abi: 0,
        private_proc: false,
        missing: vec![linux],
    })
}
