//! Ids of nodes and keys of values: points of one space.

use sha2::{Digest, Sha256};

/// The id of a node: a number, whose first byte is the most significant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(pub [u8; 32]);

impl NodeId {
    // given
    /// A random id.
    pub fn random() -> Self {
        Self(rand::random())
    }

    /// The SHA-256 hash of a public key.
    pub fn from_public_key(key: &[u8]) -> Self {
        Self(Sha256::digest(key).into())
    }

    /// The distance to another id.
    pub fn xor_distance(&self, other: &NodeId) -> NodeId {
        NodeId(std::array::from_fn(|byte| self.0[byte] ^ other.0[byte]))
    }

    /// The bit at position `pos`. Position 0 is the most significant bit.
    pub fn bit_at(&self, pos: usize) -> bool {
        let byte = self.0.get(pos / 8).copied().unwrap_or(0);
        byte >> (7 - pos % 8) & 1 == 1
    }

    /// The number of leading bits that both ids share.
    pub fn common_prefix_length(&self, other: &NodeId) -> usize {
        let distance = self.xor_distance(other);
        let zeros = distance.0.iter().take_while(|byte| **byte == 0).count();
        let rest = distance.0.get(zeros).map_or(0, |byte| byte.leading_zeros());
        8 * zeros + rest as usize
    }
}

/// The key of a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Key(pub [u8; 32]);

impl Key {
    // given
    /// The SHA-256 hash of these bytes.
    pub fn from_bytes(data: &[u8]) -> Self {
        Key(Sha256::digest(data).into())
    }

    // given
    /// The position of this key in the space of node ids.
    pub fn to_node_id(&self) -> NodeId {
        NodeId(self.0)
    }
}
