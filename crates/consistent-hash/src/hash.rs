//! The positions of keys and virtual nodes on the circle.
//!
//! They come from SHA-256, because all nodes and clients must agree on them, across processes,
//! versions and languages, for as long as there is data; and because an attacker cannot choose ids or
//! keys that gather at one position.

use sha2::{Digest, Sha256};

/// The position of a key: the first eight bytes of the SHA-256 digest of its UTF-8 text, read
/// big-endian.
///
/// ```
/// // sha256("abc") = ba7816bf 8f01cfea 414140de ... (FIPS 180-4)
/// assert_eq!(consistent_hash::hash_key("abc"), 0xba78_16bf_8f01_cfea);
/// ```
pub fn hash_key(key: &str) -> u64 {
    let digest = Sha256::digest(key);
    let first_eight = digest.first_chunk().expect("a digest has 32 bytes");
    u64::from_be_bytes(*first_eight)
}

/// The position of virtual node `vnode_index` of a node: [`hash_key`] of the text
/// `{node_id}#{vnode_index}`, with the index in decimal.
///
/// An index contains no `#`, so the last `#` in the text is the separator. Two different pairs of id
/// and index never have the same text, not even ("a#1", 2) and ("a", 12).
///
/// ```
/// use consistent_hash::{hash_key, hash_vnode};
///
/// assert_eq!(hash_vnode("node-1", 12), hash_key("node-1#12"));
/// assert_ne!(hash_vnode("node-1", 12), hash_vnode("node-11", 2));
/// ```
pub fn hash_vnode(node_id: &str, vnode_index: usize) -> u64 {
    hash_key(&format!("{node_id}#{vnode_index}"))
}
