//! The rules that several checks share.

use super::explore::Keys;

pub(super) const NOTHING_SKIPPED: &str = "A copy must not skip any change. Once it has caught up, \
                                          it must have all of the owner's keys and values. (1.3)";

pub(super) const STAYS_DELETED: &str = "A key that its owner has deleted must disappear from \
                                        every copy that catches up, and must not come back. (1.4)";

pub(super) const CALLS_RETURN: &str = "Every call must return, even if it overlaps with other \
                                       calls. This includes two nodes that call each other at the \
                                       same time, and a node that calls itself. (1.5)";

pub(super) const SAME_SEED: &str =
    "Two nodes with the same seed and the same calls must make the same random choices. (1.5)";

/// One of the two essential rules about a copy's keys. Each test checks only one of them, so that a
/// report names the rule that was really broken.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Guarantee {
    NothingSkipped,
    StaysDeleted,
}

impl Guarantee {
    /// Whether the guarantee holds for a copy that has caught up with its owner.
    pub(super) fn holds(self, owner: &Keys, copy: &Keys) -> bool {
        match self {
            Self::NothingSkipped => owner
                .iter()
                .all(|(key, value)| copy.get(key) == Some(value)),
            Self::StaysDeleted => copy.keys().all(|key| owner.contains_key(key)),
        }
    }

    pub(super) fn rule(self) -> &'static str {
        match self {
            Self::NothingSkipped => NOTHING_SKIPPED,
            Self::StaysDeleted => STAYS_DELETED,
        }
    }
}
