//! The machine's settings that keep a user from making namespaces.

use std::fs;

/// Each setting's name, the value that forbids namespaces, and the value that allows them.
const SETTINGS: [(&str, &str, &str); 3] = [
    ("kernel.apparmor_restrict_unprivileged_userns", "1", "0"),
    ("kernel.unprivileged_userns_clone", "0", "1"),
    ("user.max_user_namespaces", "0", "10000"),
];

/// Returns a command to change each setting that currently forbids namespaces.
pub(crate) fn sysctl_fixes() -> Vec<String> {
    sysctl_fixes_with(|name| {
        let path = format!("/proc/sys/{}", name.replace('.', "/"));
        fs::read_to_string(path).ok()
    })
}

fn sysctl_fixes_with(value: impl Fn(&str) -> Option<String>) -> Vec<String> {
    SETTINGS
        .into_iter()
        .filter(|(name, refuses, _)| value(name).is_some_and(|value| value.trim() == *refuses))
        .map(|(name, _, allows)| format!("sysctl -w {name}={allows}"))
        .collect()
}

/// Whether this is a container of Docker, Podman or Kubernetes.
pub(crate) fn in_container() -> bool {
    ["/.dockerenv", "/run/.containerenv"]
        .iter()
        .any(|mark| fs::exists(mark).unwrap_or(false))
        || std::env::var_os("KUBERNETES_SERVICE_HOST").is_some()
}

#[cfg(test)]
mod tests {
    use super::sysctl_fixes_with;

    #[test]
    fn only_a_setting_that_refuses_is_named() {
        let ubuntu = |name: &str| match name {
            "kernel.apparmor_restrict_unprivileged_userns" => Some("1\n".to_owned()),
            "user.max_user_namespaces" => Some("95000\n".to_owned()),
            _ => None,
        };
        assert_eq!(
            sysctl_fixes_with(ubuntu),
            ["sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"]
        );
        assert!(sysctl_fixes_with(|_| None).is_empty());
        assert_eq!(sysctl_fixes_with(|_| Some("0".to_owned())).len(), 2);
    }
}
