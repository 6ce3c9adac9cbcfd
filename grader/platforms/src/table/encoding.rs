//! Bytes to text and back, in the encodings that people's tables have.

use encoding_rs::{UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

use super::TableError;

/// How the text of a file is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Encoding {
    /// What platforms write.
    Utf8,
    /// What Excel calls "CSV UTF-8": with a byte order mark.
    Utf8Marked,
    /// What Excel calls "Unicode text".
    Utf16Le {
        /// Whether the file begins with a byte order mark.
        marked: bool,
    },
    /// The same in the other byte order.
    Utf16Be {
        /// Whether the file begins with a byte order mark.
        marked: bool,
    },
    /// What an older Excel writes in western Europe and the Americas. Every file that is no valid UTF-8
    /// is read as this, so names in another code page look wrong, and are still written back unchanged.
    Windows1252,
}

const UTF_8_MARK: &[u8] = b"\xEF\xBB\xBF";
const UTF_16LE_MARK: &[u8] = b"\xFF\xFE";
const UTF_16BE_MARK: &[u8] = b"\xFE\xFF";

impl Encoding {
    fn of(bytes: &[u8]) -> Self {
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

    /// Whether this is UTF-8, the one encoding that every platform takes without being asked.
    #[must_use]
    pub fn is_utf8(self) -> bool {
        matches!(self, Self::Utf8 | Self::Utf8Marked)
    }
}

/// The text of a file without its byte order mark, and how it was stored.
pub(super) fn decode(bytes: &[u8]) -> Result<(String, Encoding), TableError> {
    let encoding = Encoding::of(bytes);
    let codec = match encoding {
        Encoding::Utf8 | Encoding::Utf8Marked => UTF_8,
        Encoding::Utf16Le { .. } => UTF_16LE,
        Encoding::Utf16Be { .. } => UTF_16BE,
        Encoding::Windows1252 => WINDOWS_1252,
    };
    let body = &bytes[encoding.mark().len()..];
    // Without replacement characters: they would overwrite what the file really says.
    codec
        .decode_without_bom_handling_and_without_replacement(body)
        .map(|text| (text.into_owned(), encoding))
        .ok_or(TableError::Damaged {
            encoding: codec.name(),
        })
}

/// The text of a file in any [`Encoding`], without its byte order mark. Damaged letters are replaced.
#[must_use]
pub fn text_of(bytes: &[u8]) -> String {
    decode(bytes).map_or_else(|_| UTF_8.decode(bytes).0.into_owned(), |(text, _)| text)
}

/// The bytes of a text. What Windows-1252 has no room for makes the file UTF-8 with a byte order mark.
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
