//! The policy settings of one exercise.

use std::collections::BTreeSet;

use formats::spec::{Permission, Spec};
use serde::Serialize;

/// The crates and features that an exercise permits.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Rules {
    /// The crates that a submission may use, by their names in Rust (`serde_json`).
    pub dependencies: BTreeSet<String>,
    /// The features that the policy normally refuses, but permits in this exercise.
    pub permissions: BTreeSet<Permission>,
    /// The crates that are available to the compiler, but that only the tests may use.
    pub foreign_crates: BTreeSet<String>,
    /// Whether `static` is refused.
    pub shared_nothing: bool,
    /// Whether code may read the name of its thread.
    pub thread_names: bool,
}

impl Rules {
    /// Builds the rules from `spec`. Any of the `foreign_crates` that the spec does not list is
    /// reserved for the tests.
    pub fn new<'a>(spec: &Spec, foreign_crates: impl IntoIterator<Item = &'a str>) -> Self {
        let dependencies: BTreeSet<String> = spec
            .dependencies
            .iter()
            .map(|name| crate_name_of(name))
            .collect();
        let foreign_crates = foreign_crates
            .into_iter()
            .map(crate_name_of)
            .filter(|name| !dependencies.contains(name))
            .collect();
        let permissions = spec
            .policy_exceptions
            .iter()
            .map(|exception| exception.allow)
            .collect();
        Self {
            dependencies,
            permissions,
            foreign_crates,
            shared_nothing: spec.shared_nothing,
            thread_names: spec.thread_names,
        }
    }

    pub(super) fn permits(&self, permission: Permission) -> bool {
        self.permissions.contains(&permission)
    }
}

/// Returns the advice that tells a student which crates an exercise with these dependencies may
/// use.
pub fn may_use(dependencies: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let names: Vec<String> = dependencies
        .into_iter()
        .map(|name| format!("`{}`", crate_name_of(name.as_ref())))
        .collect();
    match names.as_slice() {
        [] => "this exercise may use the standard library and no other crate".to_owned(),
        names => format!(
            "besides the standard library, this exercise may use {}",
            names.join(", ")
        ),
    }
}

/// Converts a package name to the crate name used in Rust code.
fn crate_name_of(name: &str) -> String {
    name.replace('-', "_")
}
