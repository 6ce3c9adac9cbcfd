//! The hidden tests. Each criterion has a file of its own name. Where the handout fixes every
//! result, a `_side.rs` file makes the same random calls on the submission and the reference.
//! Lookups may choose the order of their requests, so those tests check a record of the requests.
//!
//! The other files are helpers:
//!
//! - `world` is a transport whose nodes answer by a script, in simulated time.
//! - `peers` builds the ids and answers of those nodes.
//! - `random_lookups` checks the rules of a lookup in small random networks.
//! - `storage` is a network whose nodes store values, and `survival` uses it to check that a value
//!   outlives k - 1 failures.

// generated: modules
mod answers;
mod buckets;
mod content;
mod fingers;
mod joining;
mod lookups;
mod peers;
mod random_lookups;
mod storage;
mod survival;
mod tables;
mod values;
mod world;
// end generated

use std::panic::{AssertUnwindSafe, catch_unwind};

use ::dht_kademlia as reference;
use testbed::strategy::{BoxedStrategy, subsequence};

/// An id or a key, by the positions of its bits that are 1.
pub(crate) type Bits = Vec<usize>;

/// An id as messages show it: `id{0, 255}` has the bits 0 and 255 set.
pub(crate) fn id_text(bits: &[usize]) -> String {
    let bits: Vec<String> = bits.iter().map(usize::to_string).collect();
    format!("id{{{}}}", bits.join(", "))
}

/// Explains the format of [`id_text`] in a failure message.
pub(crate) const NOTATION: &str = "an id is shown by its 1 bits, so id{0, 8} has bits 0 and 8 set";

pub(crate) fn ids_text(ids: impl IntoIterator<Item = Bits>) -> String {
    let ids: Vec<String> = ids.into_iter().map(|bits| id_text(&bits)).collect();
    format!("[{}]", ids.join(", "))
}

/// The bytes in which exactly these bits are 1.
pub(crate) fn bytes(bits: &[usize]) -> [u8; 32] {
    let mut bytes = [0; 32];
    for bit in bits {
        bytes[bit / 8] |= 0x80 >> (bit % 8);
    }
    bytes
}

/// The positions of the bits that are 1.
pub(crate) fn bits(bytes: &[u8; 32]) -> Bits {
    let is_set = |bit: &usize| bytes[bit / 8] & (0x80 >> (bit % 8)) != 0;
    (0..256).filter(is_set).collect()
}

/// Ids that share few or many leading bits.
pub(crate) fn ids() -> BoxedStrategy<Bits> {
    subsequence(
        vec![0, 1, 2, 7, 8, 9, 63, 64, 127, 128, 160, 254, 255],
        0..6,
    )
}

/// Runs a test's future. Time is simulated: it passes only when everything waits.
pub(crate) fn run<F: Future>(future: F) -> F::Output {
    testbed::paused_runtime!().block_on(future)
}

/// Runs a periodic task that no essential rule needs, so that it may be unfinished and panic.
pub(crate) fn run_if_finished(task: impl Future) {
    _ = catch_unwind(AssertUnwindSafe(|| run(task)));
}
