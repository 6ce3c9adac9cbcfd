//! Chooses the partition of a message: by the hash of its key, or round-robin if it has no key.

use crate::PartitionId;

#[derive(Default)]
pub(crate) struct Partitioner {
    /// The partition of the next message without a key.
    next: usize,
}

impl Partitioner {
    pub(crate) fn choose(&mut self, key: Option<&[u8]>, partitions: usize) -> PartitionId {
        if let Some(key) = key {
            return (fnv1a(key) % partitions as u64) as PartitionId;
        }
        let partition = self.next;
        self.next = (self.next + 1) % partitions;
        partition as PartitionId
    }
}

/// FNV-1a with 64 bits gives the same hash on every machine and in every release. The hasher of the
/// standard library promises neither.
///
/// Source: G. Fowler, L. C. Noll, K.-P. Vo, D. Eastlake, "The FNV Non-Cryptographic Hash
/// Algorithm".
fn fnv1a(bytes: &[u8]) -> u64 {
    let mut hash: u64 = 0xcbf2_9ce4_8422_2325;
    for &byte in bytes {
        hash ^= u64::from(byte);
        hash = hash.wrapping_mul(0x0000_0100_0000_01b3);
    }
    hash
}
