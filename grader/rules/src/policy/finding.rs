//! The result type that the policy's checks share.

use super::rule::Rule;
use super::tokens::Place;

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
