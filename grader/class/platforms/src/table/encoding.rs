//! Decodes a file in whatever encoding it was saved, and encodes it in the same way again.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{UTF_8, UTF_16BE, UTF_16LE};

use super::TableError;

/// How the text of a file is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Encoding {
    codec: &'static encoding_rs::Encoding,
    /// Whether the file begins with a byte order mark.
    is_marked: bool,
}

impl Encoding {
    /// UTF-8 without a byte order mark, which every platform accepts.
    pub(super) const UTF_8: Self = Self {
        codec: UTF_8,
        is_marked: false,
    };

    /// Finds the encoding of a file's content.
    pub fn of(bytes: &[u8]) -> Self {
        let marked = encoding_rs::Encoding::for_bom(bytes).map(|(codec, _)| codec);
        Self {
            is_marked: marked.is_some(),
            codec: marked.unwrap_or_else(|| {
                let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
                detector.feed(bytes, true);
                detector.guess(None, Utf8Detection::Allow)
            }),
        }
    }

    /// Returns the encoding's name if it is not Unicode. A file does not state such an encoding, so
    /// it was inferred from the text, and may be wrong.
    pub fn legacy_name(self) -> Option<&'static str> {
        (!self.is_marked && !self.is_utf8()).then(|| self.codec.name())
    }

    pub(super) fn is_utf8(self) -> bool {
        self.codec == UTF_8
    }

    /// Decodes the text after the byte order mark.
    ///
    /// Fails if some of the bytes are invalid. Replacing them would corrupt a file that is written
    /// back.
    pub fn decode(self, bytes: &[u8]) -> Result<String, TableError> {
        match self.codec.decode_with_bom_removal(bytes) {
            (text, false) => Ok(text.into_owned()),
            (_, true) => Err(TableError::Damaged {
                encoding: self.codec.name(),
            }),
        }
    }

    /// Encodes `text`. If this encoding cannot represent it, UTF-8 with a byte order mark is used.
    pub(super) fn encode(self, text: &str) -> Vec<u8> {
        let marked = || format!("\u{feff}{text}");
        // `encoding_rs` reads UTF-16, but does not write it.
        if self.codec == UTF_16LE {
            return marked().encode_utf16().flat_map(u16::to_le_bytes).collect();
        }
        if self.codec == UTF_16BE {
            return marked().encode_utf16().flat_map(u16::to_be_bytes).collect();
        }
        match self.codec.encode(text) {
            (bytes, _, false) if !self.is_marked => bytes.into_owned(),
            _ => marked().into_bytes(),
        }
    }
}

/// Decodes a file in any [`Encoding`], dropping the byte order mark and replacing invalid bytes.
pub fn text_of(bytes: &[u8]) -> String {
    Encoding::of(bytes).codec.decode(bytes).0.into_owned()
}
