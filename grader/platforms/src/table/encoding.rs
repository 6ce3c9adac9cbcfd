//! Detects, decodes and encodes the character encodings that tables are saved in.

use encoding_rs::{UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

use super::TableError;

/// How the text of a file is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Encoding {
    /// UTF-8 without a byte order mark.
    Utf8,
    /// UTF-8 with a byte order mark, which Excel calls "CSV UTF-8".
    Utf8Marked,
    /// Little-endian UTF-16, which Excel calls "Unicode text".
    Utf16Le {
        /// Whether the file begins with a byte order mark.
        marked: bool,
    },
    /// Big-endian UTF-16.
    Utf16Be {
        /// Whether the file begins with a byte order mark.
        marked: bool,
    },
    /// The encoding of older Excel versions in western Europe and the Americas, and our fallback
    /// for invalid UTF-8. Names in another code page will look wrong, but are written back
    /// unchanged.
    Windows1252,
}

const UTF_8_MARK: &[u8] = b"\xEF\xBB\xBF";
const UTF_16LE_MARK: &[u8] = b"\xFF\xFE";
const UTF_16BE_MARK: &[u8] = b"\xFE\xFF";

impl Encoding {
    fn detect(bytes: &[u8]) -> Self {
        match bytes {
            [0xEF, 0xBB, 0xBF, ..] => Self::Utf8Marked,
            [0xFF, 0xFE, ..] => Self::Utf16Le { marked: true },
            [0xFE, 0xFF, ..] => Self::Utf16Be { marked: true },
            [1..=255, 0, 1..=255, 0, ..] => Self::Utf16Le { marked: false },
            [0, 1..=255, 0, 1..=255, ..] => Self::Utf16Be { marked: false },
            _ if std::str::from_utf8(bytes).is_ok() => Self::Utf8,
            _ => Self::Windows1252,
        }
    }

    fn mark(self) -> &'static [u8] {
        match self {
            Self::Utf8Marked => UTF_8_MARK,
            Self::Utf16Le { marked: true } => UTF_16LE_MARK,
            Self::Utf16Be { marked: true } => UTF_16BE_MARK,
            _ => b"",
        }
    }

    /// Checks for UTF-8, the only encoding that every platform accepts by default.
    #[must_use]
    pub fn is_utf8(self) -> bool {
        matches!(self, Self::Utf8 | Self::Utf8Marked)
    }
}

/// Detects the encoding, and decodes the text after the byte order mark.
pub(super) fn decode(bytes: &[u8]) -> Result<(String, Encoding), TableError> {
    let encoding = Encoding::detect(bytes);
    let codec = match encoding {
        Encoding::Utf8 | Encoding::Utf8Marked => UTF_8,
        Encoding::Utf16Le { .. } => UTF_16LE,
        Encoding::Utf16Be { .. } => UTF_16BE,
        Encoding::Windows1252 => WINDOWS_1252,
    };
    let body = &bytes[encoding.mark().len()..];
    // Replacement characters would corrupt the file when it is written back.
    codec
        .decode_without_bom_handling_and_without_replacement(body)
        .map(|text| (text.into_owned(), encoding))
        .ok_or(TableError::Damaged {
            encoding: codec.name(),
        })
}

/// Decodes a file in any [`Encoding`], dropping the byte order mark and replacing invalid bytes.
#[must_use]
pub fn text_of(bytes: &[u8]) -> String {
    decode(bytes).map_or_else(|_| UTF_8.decode(bytes).0.into_owned(), |(text, _)| text)
}

/// Encodes `text`. If Windows-1252 cannot represent it, UTF-8 with a byte order mark is used.
pub(super) fn encode(text: &str, encoding: Encoding) -> Vec<u8> {
    let mut bytes = encoding.mark().to_vec();
    match encoding {
        Encoding::Utf8 | Encoding::Utf8Marked => bytes.extend_from_slice(text.as_bytes()),
        Encoding::Utf16Le { .. } => bytes.extend(text.encode_utf16().flat_map(u16::to_le_bytes)),
        Encoding::Utf16Be { .. } => bytes.extend(text.encode_utf16().flat_map(u16::to_be_bytes)),
        Encoding::Windows1252 => match WINDOWS_1252.encode(text) {
            (encoded, _, false) => bytes.extend_from_slice(&encoded),
            _ => return encode(text, Encoding::Utf8Marked),
        },
    }
    bytes
}
