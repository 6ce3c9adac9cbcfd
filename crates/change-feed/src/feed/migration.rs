//! Beyond the handout: continues from the stores of version 0.1.0 of this reference.

use super::Header;

/// Whether `last`, the number of the last change in the outbox, is also the last number that this
/// feed has given.
///
/// With a limit of 0, version 0.1.0 kept no change at all. Such a feed must not count from 1 again,
/// so the node begins another one, and its followers request a snapshot.
pub(super) fn can_continue(header: &Header, last: u64) -> bool {
    header.keeps_last || last > 0
}
