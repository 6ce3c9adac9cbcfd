//! How strictly code is confined.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// How strictly code is confined.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Profile {
    /// Runs plain processes without confinement, on any system. Use it only for trusted code.
    Off,
    /// Uses another user, resource limits and, if the kernel has it, seccomp. It needs root, and
    /// protects only the files whose permissions exclude other users, so it is never chosen
    /// automatically.
    Unprivileged,
    /// Uses Landlock, seccomp, resource limits and one process per test. It works where namespaces
    /// are unavailable, as in most containers.
    Contained,
    /// Adds to [`Profile::Contained`] the Linux namespaces for users, mounts, processes, network,
    /// IPC, host name and control groups. Use it for untrusted code.
    Full,
}

impl Profile {
    /// All profiles, the strictest first.
    pub const ALL: [Self; 4] = [Self::Full, Self::Contained, Self::Unprivileged, Self::Off];

    /// Whether untrusted code may run under this profile.
    pub fn confines(self) -> bool {
        self != Self::Off
    }
}

impl fmt::Display for Profile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Full => "full",
            Self::Contained => "contained",
            Self::Unprivileged => "unprivileged",
            Self::Off => "off",
        })
    }
}

/// The error for an unknown profile name.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("unknown sandbox profile `{0}`; expected `full`, `contained`, `unprivileged` or `off`")]
pub struct UnknownProfile(String);

impl FromStr for Profile {
    type Err = UnknownProfile;

    fn from_str(name: &str) -> Result<Self, UnknownProfile> {
        Self::ALL
            .into_iter()
            .find(|profile| profile.to_string() == name)
            .ok_or_else(|| UnknownProfile(name.to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_profile_is_read_back_from_its_name() {
        for profile in Profile::ALL {
            assert_eq!(profile.to_string().parse(), Ok(profile));
            let json = serde_json::to_string(&profile).unwrap();
            assert_eq!(json, format!("\"{profile}\""));
        }
    }

    #[test]
    fn another_name_is_refused_with_the_names_there_are() {
        let refusal = "none".parse::<Profile>().unwrap_err().to_string();
        assert!(
            refusal.contains("`none`") && refusal.contains("`contained`"),
            "{refusal}"
        );
    }

    #[test]
    fn only_off_does_not_confine() {
        assert!(Profile::Full.confines() && Profile::Contained.confines());
        assert!(!Profile::Off.confines());
    }
}
