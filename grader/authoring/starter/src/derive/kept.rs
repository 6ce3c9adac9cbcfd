//! The caller's choices about what the starter keeps.

use std::collections::BTreeSet;

use source_checks::contract::Contract;

/// The private items that the starter keeps because the contract names them. Public items are
/// always kept.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Kept {
    /// Paths such as `Type`, `Type::method`, `function` or `impl Drop for Type`.
    pub names: BTreeSet<String>,
}

impl Kept {
    /// Collects the items that `contract` names.
    pub fn of(contract: &Contract) -> Self {
        Self {
            names: contract.paths().into_iter().collect(),
        }
    }

    /// Whether the contract names this item or one of its members.
    pub(super) fn has(&self, name: &str) -> bool {
        self.names
            .iter()
            .any(|kept| kept.split("::").next() == Some(name))
    }

    /// Whether the contract names `type_name::member`.
    pub(super) fn has_member(&self, type_name: &str, member: &str) -> bool {
        self.names.contains(&format!("{type_name}::{member}"))
    }

    /// Whether the contract requires the type to implement `Drop`.
    pub(super) fn has_drop(&self, type_name: &str) -> bool {
        self.names.contains(&format!("impl Drop for {type_name}"))
            || self.has_member(type_name, "drop")
    }
}

/// Whether the starter declares the module of the public tests. It never declares the hidden ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PublicTests {
    /// Keep the declaration, for a starter that students will receive.
    Mounted,
    /// Remove the declaration, for a starter that will be graded.
    Removed,
}
