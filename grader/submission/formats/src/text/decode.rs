//! Decodes the bytes of a source file.

/// The reason why a source file could not be decoded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Undecodable {
    /// The file is saved as UTF-16.
    Utf16,
    /// The file has a byte that UTF-8 does not allow.
    NotUtf8 {
        /// The line of this byte, counted from 1.
        line: usize,
        /// The byte's offset in the file.
        offset: usize,
    },
}

/// Decodes a source file as UTF-8, removes a byte order mark, and converts line endings to `\n`.
///
/// Fails if the bytes are not UTF-8.
pub fn decode(bytes: &[u8]) -> Result<String, Undecodable> {
    if is_utf_16(bytes) {
        return Err(Undecodable::Utf16);
    }
    let text = std::str::from_utf8(bytes).map_err(|error| {
        let valid = &bytes[..error.valid_up_to()];
        Undecodable::NotUtf8 {
            line: valid.iter().filter(|byte| **byte == b'\n').count() + 1,
            offset: error.valid_up_to(),
        }
    })?;
    let text = text.trim_prefix('\u{feff}');
    // Rustc converts line endings too, so this keeps our byte positions equal to those in its
    // diagnostics.
    let text = text.replace("\r\n", "\n");
    // Some editors can still save with the `\r` line endings of old Macs. Unless we convert them,
    // the first `//` comment would swallow the rest of the file.
    if text.contains('\n') {
        Ok(text)
    } else {
        Ok(text.replace('\r', "\n"))
    }
}

/// Whether the bytes start with a UTF-16 byte order mark, or every second byte at the start is
/// zero.
fn is_utf_16(bytes: &[u8]) -> bool {
    // Look at up to 64 bytes, rounded down to whole UTF-16 code units.
    let start = &bytes[..bytes.len().min(64) & !1];
    let every_second_is_zero =
        |offset: usize| start.iter().skip(offset).step_by(2).all(|byte| *byte == 0);
    matches!(bytes, [0xff, 0xfe, ..] | [0xfe, 0xff, ..])
        || start.len() >= 4 && (every_second_is_zero(0) || every_second_is_zero(1))
}

#[cfg(test)]
mod tests {
    use super::{Undecodable, decode};

    #[test]
    fn what_editors_of_windows_add_is_dropped() {
        let text = decode(b"\xef\xbb\xbffn a() {}\r\nfn b() {}\r\n");
        assert_eq!(text.as_deref(), Ok("fn a() {}\nfn b() {}\n"));
        let text = decode(b"// one\rfn b() {}\r");
        assert_eq!(text.as_deref(), Ok("// one\nfn b() {}\n"));
    }

    #[test]
    fn utf_16_is_named_with_and_without_its_mark() {
        let utf_16 =
            |text: &str| -> Vec<u8> { text.encode_utf16().flat_map(u16::to_le_bytes).collect() };
        for text in ["\u{feff}fn a() {}", "fn a() {}"] {
            assert_eq!(decode(&utf_16(text)), Err(Undecodable::Utf16));
        }
    }

    #[test]
    fn the_offset_of_a_bad_byte_includes_the_byte_order_mark() {
        let expected = Undecodable::NotUtf8 { line: 1, offset: 7 };
        assert_eq!(decode(b"\xef\xbb\xbf// f\xfcr\n"), Err(expected));
    }

    #[test]
    fn a_byte_of_an_old_encoding_is_named_with_its_line() {
        assert_eq!(
            decode(b"// one\n// f\xfcr\n"),
            Err(Undecodable::NotUtf8 {
                line: 2,
                offset: 11
            })
        );
    }
}
