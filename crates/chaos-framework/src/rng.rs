//! A counter-based random generator. Each number is a hash of its address, such as "seed 42, the
//! link from a to b, message 2", so no choice depends on how many others were made before it.

/// 2^64 divided by the golden ratio: an odd number with well-mixed bits.
const GOLDEN: u64 = 0x9E37_79B9_7F4A_7C15;

/// The hash of a path of names and numbers that begins with the seed. Drawing twice from one
/// address gives the same number, so each choice extends the path with `named` or `child`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Address(u64);

impl Address {
    pub(crate) fn new(seed: u64) -> Self {
        Address(mix(seed))
    }

    pub(crate) fn named(self, name: &str) -> Self {
        self.child(hash_text(name))
    }

    pub(crate) fn child(self, number: u64) -> Self {
        Address(mix(combine(self.0, number)))
    }

    /// A number that identifies this address.
    pub(crate) fn key(self) -> u64 {
        self.0
    }

    /// Draws a number uniformly from `[0, 1)`.
    pub(crate) fn unit(self) -> f64 {
        (mix(self.0) >> 11) as f64 / (1_u64 << 53) as f64
    }

    /// Returns true with this probability: never for 0 or less, and always for 1 or more.
    pub(crate) fn happens(self, probability: f64) -> bool {
        self.unit() < probability
    }

    /// Draws a number uniformly from `0..bound`, or returns 0 if `bound` is 0.
    pub(crate) fn below(self, bound: usize) -> usize {
        let wide = u128::from(mix(self.0)) * bound as u128;
        (wide >> 64) as usize
    }
}

/// The finaliser of SplitMix64 (Steele, Lea, Flood 2014).
fn mix(value: u64) -> u64 {
    let value = value.wrapping_add(GOLDEN);
    let value = (value ^ (value >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    value ^ (value >> 31)
}

/// Adds a word to a hash. The result is only weakly mixed, so it goes through [`mix`] before it is
/// used.
fn combine(hash: u64, word: u64) -> u64 {
    (hash.rotate_left(23) ^ word).wrapping_mul(GOLDEN)
}

/// Hashes a name. The standard library's hasher may change between releases of Rust, and with it
/// the run of each seed.
fn hash_text(text: &str) -> u64 {
    let (words, rest) = text.as_bytes().as_chunks::<8>();
    let mut last = [0; 8];
    last[..rest.len()].copy_from_slice(rest);
    // The length tells "a" from "a\0".
    let length = text.len() as u64;
    let words = words.iter().chain([&last]);
    words.fold(length, |hash, word| {
        combine(hash, u64::from_le_bytes(*word))
    })
}
