//! Hashes several inputs into one fingerprint.

use hmac_sha256::Hash as Sha256;
use source::Files;

/// A hash of a sequence of parts, which changes if any part does.
#[derive(Default)]
pub(crate) struct Digest(Sha256);

impl Digest {
    pub(crate) fn add(&mut self, part: impl AsRef<[u8]>) {
        let part = part.as_ref();
        // Include the length, so that different lists of parts never produce the same bytes.
        self.0.update((part.len() as u64).to_le_bytes());
        self.0.update(part);
    }

    /// Adds the path and the text of each file.
    pub(crate) fn add_files(&mut self, files: &Files) {
        for (path, text) in files {
            self.add(path);
            self.add(text);
        }
    }

    /// Returns the digest in hexadecimal.
    pub(crate) fn text(self) -> String {
        let bytes = self.0.finalize();
        bytes.iter().map(|byte| format!("{byte:02x}")).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::Digest;

    /// Gradebooks store digests, so they must never change.
    #[test]
    fn a_digest_is_the_sha_256_of_the_parts_behind_their_lengths() {
        let mut digest = Digest::default();
        digest.add("abc");
        digest.add([7; 100]);
        let expected = "34fdb3b17f84ce88b19e5cf9bcc7d7b84f0a102d30f8a27ca471cb90604921b7";
        assert_eq!(digest.text(), expected);
    }
}
