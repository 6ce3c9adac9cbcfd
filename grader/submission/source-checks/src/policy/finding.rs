//! The result types that the policy's checks share.

use super::rule::Rule;
use super::tokens::{Place, TokenList};

/// A violation in one file, before it is turned into a `Refusal` for the student.
#[derive(Debug, Clone)]
pub(super) struct Finding {
    pub(super) place: Place,
    pub(super) rule: &'static Rule,
    pub(super) found: String,
}

impl Finding {
    pub(super) fn new(place: Place, rule: &'static Rule, found: impl Into<String>) -> Self {
        Self {
            place,
            rule,
            found: found.into(),
        }
    }
}

impl TokenList {
    /// Returns a finding at the token with this `index`.
    pub(super) fn finding(&self, index: usize, rule: &'static Rule, found: &str) -> Finding {
        Finding::new(self.place(index), rule, found)
    }
}

/// Code that is allowed in itself, but keeps the policy from accepting other code.
#[derive(Debug, Clone)]
pub(super) struct Doubt {
    pub(super) path: String,
    pub(super) place: Place,
    pub(super) found: String,
    pub(super) why: &'static str,
}

impl Doubt {
    pub(super) fn new(
        path: &str,
        place: Place,
        found: impl Into<String>,
        why: &'static str,
    ) -> Self {
        Self {
            path: path.to_owned(),
            place,
            found: found.into(),
            why,
        }
    }
}
