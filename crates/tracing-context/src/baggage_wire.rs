//! Parses and formats the `baggage` header (W3C Baggage, section 3.3).

use crate::header::trim_ows;
use crate::id::parse_hex;

/// The maximum length of an outgoing header.
const BYTES_MAX: usize = 8192;
/// The maximum number of entries in such a header, since the shortest entry is `a=,`.
pub(crate) const ENTRIES_MAX: usize = BYTES_MAX / 3;

/// A member of the list. All keys are tokens, and values are stored decoded.
#[derive(Debug, Clone)]
pub(crate) struct Entry {
    pub(crate) key: String,
    pub(crate) value: String,
    pub(crate) properties: Vec<(String, Option<String>)>,
}

/// Whether `text` is a token (RFC 9110, section 5.6.2).
pub(crate) fn is_token(text: &str) -> bool {
    let is_tchar = |byte: u8| byte.is_ascii_alphanumeric() || b"!#$%&'*+-.^_`|~".contains(&byte);
    !text.is_empty() && text.bytes().all(is_tchar)
}

/// Whether a value may contain `byte` unencoded: printable ASCII except `"` `,` `;` `\` and the
/// space.
fn is_baggage_octet(byte: u8) -> bool {
    matches!(byte, b'!'..=b'~') && !b"\",;\\".contains(&byte)
}

/// Parses `key=value;property;…`. Returns `None` if any part is malformed.
pub(crate) fn parse_member(member: &str) -> Option<Entry> {
    let mut parts = member.split(';');
    let (key, value) = parse_pair(parts.next()?)?;
    let properties = parts.map(parse_pair).collect::<Option<_>>()?;
    Some(Entry {
        key,
        value: value?,
        properties,
    })
}

/// Parses `key=value`, or a key alone.
fn parse_pair(text: &str) -> Option<(String, Option<String>)> {
    let (key, value) = match text.split_once('=') {
        Some((key, value)) => (key, Some(percent_decode(trim_ows(value))?)),
        None => (text, None),
    };
    let key = trim_ows(key);
    is_token(key).then(|| (key.to_owned(), value))
}

/// Invalid UTF-8 becomes U+FFFD, and a `%` without two digits stands for itself. Returns `None` if
/// `value` contains a byte that should have been encoded.
fn percent_decode(value: &str) -> Option<String> {
    if !value.bytes().all(is_baggage_octet) {
        return None;
    }
    // The value is ASCII from here on, so no slice can split a character.
    let mut bytes = Vec::new();
    let mut rest = value;
    while let Some(first) = rest.bytes().next() {
        let (byte, length) = match parse_escape(rest) {
            Some(byte) => (byte, 3),
            None => (first, 1),
        };
        bytes.push(byte);
        rest = &rest[length..];
    }
    Some(String::from_utf8_lossy(&bytes).into_owned())
}

/// The encoded byte, if `text` begins with an escape such as `%2C`.
fn parse_escape(text: &str) -> Option<u8> {
    let digits = text.strip_prefix('%')?.get(..2)?;
    Some(parse_hex(&digits.to_ascii_lowercase(), 2)? as u8)
}

/// The header for these entries, without those that do not fit.
pub(crate) fn format_list(entries: &[Entry]) -> String {
    let mut header = String::new();
    for entry in entries {
        let separator = if header.is_empty() { "" } else { "," };
        let member = format!("{separator}{}", format_member(entry));
        if header.len() + member.len() <= BYTES_MAX {
            header.push_str(&member);
        }
    }
    header
}

fn format_member(entry: &Entry) -> String {
    let mut parts = vec![format!("{}={}", entry.key, percent_encode(&entry.value))];
    for (key, value) in &entry.properties {
        parts.push(match value {
            Some(value) => format!("{key}={}", percent_encode(value)),
            None => key.clone(),
        });
    }
    parts.join(";")
}

/// Encodes the bytes that a value must not contain, and the `%` itself.
fn percent_encode(value: &str) -> String {
    let mut encoded = String::new();
    for byte in value.bytes() {
        if is_baggage_octet(byte) && byte != b'%' {
            encoded.push(char::from(byte));
        } else {
            encoded.push_str(&format!("%{byte:02X}"));
        }
    }
    encoded
}
