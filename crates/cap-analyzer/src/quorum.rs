//! Quorum sizes.

/// The number of nodes that a write and a read wait for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct QuorumConfig {
    /// The number of nodes.
    pub n: u32,
    /// The number of nodes that a write waits for.
    pub w: u32,
    /// The number of nodes that a read waits for.
    pub r: u32,
}

impl QuorumConfig {
    /// Whether every read quorum shares a node with every write quorum. Returns `false` if `r` or
    /// `w` is outside `1..=n`.
    pub fn is_strongly_consistent(&self) -> bool {
        let makes_sense = |nodes| (1..=self.n).contains(&nodes);
        makes_sense(self.r) && makes_sense(self.w) && self.r > self.n - self.w
    }

    /// The smallest quorums of equal size that overlap.
    pub fn strong(n: u32) -> Self {
        let majority = n / 2 + 1;
        Self {
            n,
            w: majority,
            r: majority,
        }
    }

    /// Reads and writes wait for one node.
    pub fn available(n: u32) -> Self {
        Self { n, w: 1, r: 1 }
    }
}
