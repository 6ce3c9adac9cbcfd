//! Parses the JSON files that people type, and explains the usual typing mistakes.
//!
//! `serde_json` says what it expected, which for a comment is just "expected value". This module
//! looks at the text where the parser stopped, and says what is there instead.

use std::io;

use serde::de::DeserializeOwned;

const CURLY_DOUBLE_QUOTES: [char; 3] = ['“', '”', '„'];

/// Works like [`serde_json::from_str`], but with clearer messages for syntax errors. It also
/// accepts `35.0` for a whole number, which is how scripts and spreadsheets often write one.
///
/// Fails if `text` is not JSON, or does not describe a `T`. The error's kind is `UnexpectedEof` if
/// the text ends too early, and `InvalidData` otherwise.
pub fn from_str<T: DeserializeOwned>(text: &str) -> io::Result<T> {
    serde_json::from_str(&without_zero_fractions(text)).map_err(|error| {
        match explain(text, &error) {
            Some(explanation) => io::Error::new(io::Error::from(error).kind(), explanation),
            None => error.into(),
        }
    })
}

/// Replaces the `.0` of each whole number with spaces, so that errors keep their positions.
fn without_zero_fractions(text: &str) -> String {
    let mut result = text.to_owned();
    let mut is_in_string = false;
    let mut characters = text.char_indices();
    while let Some((offset, character)) = characters.next() {
        match character {
            '\\' => _ = characters.next(),
            '"' => is_in_string = !is_in_string,
            '.' if !is_in_string && text[..offset].ends_with(|c: char| c.is_ascii_digit()) => {
                let rest = text[offset + 1..].trim_start_matches('0');
                let end = text.len() - rest.len();
                if end > offset + 1 && !rest.starts_with(|c: char| c.is_alphanumeric()) {
                    result.replace_range(offset..end, &" ".repeat(end - offset));
                }
            }
            _ => {}
        }
    }
    result
}

fn explain(text: &str, error: &serde_json::Error) -> Option<String> {
    if text.trim().is_empty() {
        return Some("the file is empty".to_owned());
    }
    if error.is_eof() {
        return Some("the file ends too early; look for a missing `}`, `]` or `\"`".to_owned());
    }
    if !error.is_syntax() {
        return None;
    }

    // The parser counts columns in bytes, from 1. Column 0 is the previous line's line break.
    let earlier_lines = text
        .split_inclusive('\n')
        .take(error.line().checked_sub(1)?);
    let line_start: usize = earlier_lines.map(str::len).sum();
    let offset = (line_start + error.column()).checked_sub(1)?;
    let (mut before, rest) = text.split_at_checked(offset)?;
    let mistake = Mistake::identify(before, rest.chars().next()?)?;

    // Point at the comma rather than at the bracket, which is usually on the next line.
    if mistake == Mistake::TrailingComma {
        before = before.trim_end().strip_suffix(',')?;
    }
    let line = before.split('\n').count();
    let column = before.rsplit('\n').next()?.chars().count() + 1;
    Some(format!("line {line}, column {column}: {mistake}"))
}

#[derive(Debug, PartialEq, thiserror::Error)]
enum Mistake {
    #[error("the file starts with a byte order mark; save it as UTF-8 without a BOM")]
    ByteOrderMark,
    #[error("JSON does not allow comments; remove this one")]
    Comment,
    #[error("backticks belong to Markdown, not to JSON; remove the code fence")]
    CodeFence,
    #[error("JSON does not allow a trailing comma; remove it")]
    TrailingComma,
    #[error("a comma or a colon is missing before this")]
    MissingSeparator,
    #[error("a string cannot start or end with a curly (smart) quote; use a straight `\"`")]
    CurlyQuote,
    #[error("JSON does not allow single quotes; use `\"`")]
    SingleQuote,
    #[error("the `\"` before this ends the string; to include it in the string, write `\\\"`")]
    UnescapedQuote,
    #[error("text needs double quotes, except for `true`, `false` and `null` in lower case")]
    UnquotedText,
    #[error("a string must end on the same line; add the closing `\"`, or write `\\n`")]
    LineBreakInString,
    #[error("a string cannot contain a tab; write `\\t`")]
    TabInString,
    #[error("a backslash starts an escape sequence; write `\\\\` for the backslash itself")]
    UnescapedBackslash,
    #[error("JSON does not allow a comma in a number; write `1.5` or `1000`")]
    CommaInNumber,
    #[error("this is the invisible character U+{0:04X}; replace it with an ordinary space")]
    InvisibleCharacter(u32),
}

impl Mistake {
    /// Identifies the mistake from the text that the parser accepted and the character that it
    /// refused.
    fn identify(accepted: &str, refused: char) -> Option<Self> {
        let string = LastString::find(accepted);
        // A curly quote does not close a string, so the parser notices it only further on.
        let has_unpaired_curly_quote = string.text.matches(CURLY_DOUBLE_QUOTES).count() % 2 == 1;
        if string.is_open {
            return match refused {
                '\n' | '\r' if has_unpaired_curly_quote => Some(Self::CurlyQuote),
                '\n' | '\r' => Some(Self::LineBreakInString),
                '\t' => Some(Self::TabInString),
                _ if accepted.ends_with('\\') => Some(Self::UnescapedBackslash),
                _ => None,
            };
        }

        let previous = accepted.trim_end().chars().next_back();
        let follows_value = previous.is_some_and(|c| c.is_alphanumeric() || "\"]}".contains(c));
        let touches_string = accepted.ends_with('"') && refused.is_alphanumeric();
        let follows_digit_and_comma = accepted
            .strip_suffix(',')
            .is_some_and(|text| text.ends_with(|c: char| c.is_ascii_digit()));
        Some(match refused {
            '\u{feff}' if accepted.is_empty() => Self::ByteOrderMark,
            '\u{feff}' | '\u{a0}' | '\u{2000}'..='\u{200f}' | '\u{202f}' | '\u{3000}' => {
                Self::InvisibleCharacter(refused.into())
            }
            '/' | '#' => Self::Comment,
            '`' => Self::CodeFence,
            '\'' => Self::SingleQuote,
            '“' | '”' | '„' | '‘' | '’' | '«' | '»' => Self::CurlyQuote,
            ']' | '}' if previous == Some(',') => Self::TrailingComma,
            '"' | '[' | '{' if follows_value => Self::MissingSeparator,
            '0'..='9' if follows_digit_and_comma => Self::CommaInNumber,
            _ if touches_string && has_unpaired_curly_quote => Self::CurlyQuote,
            _ if touches_string => Self::UnescapedQuote,
            _ if refused.is_alphabetic() && previous != Some('"') => Self::UnquotedText,
            _ => return None,
        })
    }
}

/// The last string that starts in a piece of JSON.
#[derive(Default)]
struct LastString<'a> {
    /// Everything from the opening quote onwards.
    text: &'a str,
    /// Whether the piece ends before the closing quote.
    is_open: bool,
}

impl<'a> LastString<'a> {
    fn find(json: &'a str) -> Self {
        let mut last = Self::default();
        let mut characters = json.char_indices();
        while let Some((offset, character)) = characters.next() {
            match character {
                '\\' => _ = characters.next(),
                '"' if last.is_open => last.is_open = false,
                '"' => {
                    last.text = &json[offset..];
                    last.is_open = true;
                }
                _ => {}
            }
        }
        last
    }
}

#[cfg(test)]
mod tests {
    use std::io::ErrorKind;

    use serde_json::Value;

    use super::{Mistake, from_str};

    fn message(text: &str) -> String {
        from_str::<Value>(text).unwrap_err().to_string()
    }

    #[test]
    fn typing_mistakes_are_named() {
        for (text, mistake) in [
            ("\u{feff}{}", Mistake::ByteOrderMark),
            ("// ours\n{}", Mistake::Comment),
            ("{\"a\": 1 /* was 2 */}", Mistake::Comment),
            ("```json\n{}\n```", Mistake::CodeFence),
            ("{}\n# end", Mistake::Comment),
            (r#"["it's \" // “text”",]"#, Mistake::TrailingComma),
            ("{\"a\": 1\n \"b\": 2}", Mistake::MissingSeparator),
            ("{“a”: 1}", Mistake::CurlyQuote),
            ("{\"a\": \"b”\n}", Mistake::CurlyQuote),
            ("{\"a”: \"b\"}", Mistake::CurlyQuote),
            ("{'a': 1}", Mistake::SingleQuote),
            (r#"["a "real" leader"]"#, Mistake::UnescapedQuote),
            ("{a: 1}", Mistake::UnquotedText),
            ("[True]", Mistake::UnquotedText),
            ("[ticks]", Mistake::UnquotedText),
            ("[\"“a”\nb\"]", Mistake::LineBreakInString),
            ("[\"a\tb\"]", Mistake::TabInString),
            (r#"["C:\Users"]"#, Mistake::UnescapedBackslash),
            ("{\"a\": 1,5}", Mistake::CommaInNumber),
            ("[\u{a0}1]", Mistake::InvisibleCharacter(0xa0)),
        ] {
            let actual = message(text);
            assert!(actual.ends_with(&mistake.to_string()), "{text}: {actual}");
        }
    }

    #[test]
    fn the_position_is_the_one_that_an_editor_shows() {
        assert!(message("{\n\"é\": 1,\n}").starts_with("line 2, column 7: "));
        assert!(message("[\"a\n]").starts_with("line 1, column 4: "));
    }

    #[test]
    fn a_whole_number_may_have_a_decimal_point() {
        let text = r#"[35.0, 7.00, 1.05, 2.0e1, "\" 3.0"]"#;
        let actual: (u8, u8, f64, f64, String) = from_str(text).unwrap();
        assert_eq!(actual, (35, 7, 1.05, 20.0, "\" 3.0".to_owned()));
        assert!(from_str::<u8>("35.5").is_err() && from_str::<u8>("35.").is_err());
    }

    #[test]
    fn an_incomplete_file_is_reported() {
        assert_eq!(message("\n"), "the file is empty");
        assert!(message("{\"a\": [1").starts_with("the file ends too early"));
    }

    #[test]
    fn an_explained_error_keeps_its_kind() {
        let kind = |text| from_str::<Value>(text).unwrap_err().kind();
        assert_eq!(kind(""), ErrorKind::UnexpectedEof);
        assert_eq!(kind("[1"), ErrorKind::UnexpectedEof);
        assert_eq!(kind("[1,]"), ErrorKind::InvalidData);
    }

    #[test]
    fn other_errors_keep_the_message_of_the_parser() {
        for text in ["[true]", "[1}", "[01]"] {
            let expected = serde_json::from_str::<Vec<u8>>(text).unwrap_err();
            let actual = from_str::<Vec<u8>>(text).unwrap_err();
            assert_eq!(actual.to_string(), expected.to_string());
        }
    }
}
