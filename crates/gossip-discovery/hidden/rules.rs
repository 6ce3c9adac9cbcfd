//! The rules that several checks quote in their failure messages.

pub(super) const NOTHING_SKIPPED: &str = "A copy must not skip any change. Once it has caught up, \
                                          it must have all of the owner's keys and values. (1.3)";

pub(super) const STAYS_DELETED: &str = "A key that its owner has deleted must disappear from \
                                        every copy that catches up, and must not come back. (1.4)";

pub(super) const CALLS_RETURN: &str = "Every call must return, even if it overlaps with other \
                                       calls. This includes two nodes that call each other at the \
                                       same time, and a node that calls itself. (1.5)";

pub(super) const SAME_SEED: &str =
    "Two nodes with the same seed and the same calls must make the same random choices. (1.5)";
