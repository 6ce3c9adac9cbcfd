//! Explains common typing mistakes in `class.toml`.
//!
//! The TOML parser reports where it got stuck, which is often not the cause: it takes `20.12.2026`
//! for a malformed float, for example. This module looks at the rejected line again.

use std::fmt;

use toml::value::Datetime;
use verdict::report::sanitize::is_treacherous;

/// The likely reason why a line was rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Typo {
    NotPlainText,
    CarriageReturns,
    CurlyQuotes,
    Dash,
    Invisible(char),
    Comment,
    MissingEquals,
    Backslash,
    SingleBrackets,
    UnquotedKey,
    KeySpelling,
    MisplacedKey,
    Rubric,
    Date,
    Duration,
    DecimalComma,
    Number,
    WholeNumber,
    Boolean,
    UnquotedText,
}

impl Typo {
    /// Looks for a known mistake in a `line` that the parser rejected with `message`.
    pub(super) fn find(line: &str, message: &str) -> Option<Self> {
        if ["{\\rtf", "PK\u{3}\u{4}", "%PDF"]
            .iter()
            .any(|magic| line.starts_with(magic))
        {
            return Some(Self::NotPlainText);
        }
        if line.trim_end().contains('\r') {
            return Some(Self::CarriageReturns);
        }
        if let Some(rest) = message.strip_prefix("unknown field `") {
            let (key, expected) = rest.split_once('`')?;
            return Self::in_unknown_key(key, expected);
        }
        if line.contains('\\') && (message.contains("escape") || message.contains("unicode")) {
            return Some(Self::Backslash);
        }

        let syntax = without_strings_and_comment(line);
        syntax
            .chars()
            .find_map(Self::in_character)
            .or_else(|| Self::in_syntax(syntax.trim()))
    }

    fn in_unknown_key(key: &str, expected: &str) -> Option<Self> {
        let respelled = key.to_lowercase().replace('_', "-");
        if expected.contains(&format!("`{respelled}`")) {
            return Some(Self::KeySpelling);
        }
        let rubric = [
            "spec",
            "specs",
            "rubric",
            "weights",
            "criteria",
            "pass-mark",
            "passing-score",
            "essential-cap",
        ];
        if rubric.contains(&respelled.as_str()) {
            return Some(Self::Rubric);
        }
        let top_level = [
            "time-zone",
            "due",
            "attempt",
            "maximum",
            "step",
            "late-days",
            "assume-on-time",
            "due-on-platform",
            "syllabus",
        ];
        top_level.contains(&key).then_some(Self::MisplacedKey)
    }

    fn in_character(character: char) -> Option<Self> {
        match character {
            '\u{2018}'..='\u{201f}' | '«' | '»' => Some(Self::CurlyQuotes),
            '\u{2010}'..='\u{2015}' | '\u{2212}' => Some(Self::Dash),
            ' ' | '\t' | '\r' => None,
            _ if character.is_whitespace() || is_treacherous(character) => {
                Some(Self::Invisible(character))
            }
            _ => None,
        }
    }

    fn in_syntax(syntax: &str) -> Option<Self> {
        if syntax.starts_with(';') || syntax.contains("//") {
            return Some(Self::Comment);
        }
        if ["[extensions]", "[final.groups]", "[final.excused]"].contains(&syntax) {
            return Some(Self::SingleBrackets);
        }
        if syntax.contains(':') && !syntax.contains('=') {
            return Some(Self::MissingEquals);
        }

        // An inline table has several assignments on one line.
        let pieces: Vec<&str> = syntax.split('=').collect();
        pieces.array_windows().find_map(|[before, rest]| {
            let key = before.rsplit(['{', ',', '.']).next()?;
            Self::in_assignment(key.trim(), rest.trim())
        })
    }

    /// Checks one assignment. `rest` starts with the value, and may continue up to the next key.
    fn in_assignment(key: &str, rest: &str) -> Option<Self> {
        let (value, after) = rest.split_once([',', '}']).unwrap_or((rest, ""));
        let has_decimal_comma =
            value.parse::<u32>().is_ok() && after.starts_with(|c: char| c.is_ascii_digit());
        let value = value.trim();
        let is_quoted = value.starts_with(['"', '\'']);
        match key {
            "due" => value.parse::<Datetime>().is_err().then_some(Self::Date),
            "grace" | "closes-after" => (!is_quoted).then_some(Self::Duration),
            "late-days" | "best" | "drop-lowest" | "cap" => {
                (has_decimal_comma || value.parse::<u32>().is_err()).then_some(Self::WholeNumber)
            }
            _ if has_decimal_comma => Some(Self::DecimalComma),
            _ if value.ends_with('%') => Some(Self::Number),
            "maximum" | "step" | "per-day" | "at-most" | "weight" | "at-least" | "bonus-needs"
            | "bonus-points" => value.parse::<f64>().is_err().then_some(Self::Number),
            "of-earned" | "bonus" | "blank-is-missing" | "syllabus" | "assume-on-time"
            | "due-on-platform" => value.parse::<bool>().is_err().then_some(Self::Boolean),
            "time-zone" | "attempt" | "student" | "exercise" | "reason" | "rounding" | "name"
            | "plan" | "file" | "header" | "pushes" | "branch" | "on-push" => {
                (!is_quoted).then_some(Self::UnquotedText)
            }
            "spec" => (!is_quoted).then_some(Self::Rubric),
            _ => (key.contains([' ', '+', '@']) || !key.is_ascii()).then_some(Self::UnquotedKey),
        }
    }
}

/// Empties the strings in `line` and removes its comment, since both may contain any character.
/// An unterminated string is kept, because it may end in a curly quote.
fn without_strings_and_comment(mut line: &str) -> String {
    let mut syntax = String::new();
    while let Some(start) = line.find(['"', '\'', '#']) {
        let (before, rest) = line.split_at(start);
        let (delimiter, rest) = rest.split_at(1);
        if delimiter == "#" {
            return syntax + before;
        }
        let Some((_, after)) = rest.split_once(delimiter) else {
            break;
        };
        syntax.extend([before, delimiter, delimiter]);
        line = after;
    }
    syntax + line
}

impl fmt::Display for Typo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let advice = match self {
            Self::NotPlainText => "this is a formatted document; save it as plain text",
            Self::CarriageReturns => "the lines end in CR alone; save the file with LF or CRLF",
            Self::CurlyQuotes => "this line has curly quotes; replace them with straight ones (\")",
            Self::Dash => "this line has a typographic dash; replace it with a hyphen (-)",
            Self::Invisible(character) => &format!(
                "this line has a non-breaking space or another invisible character (U+{:04X}); \
                 type the line again",
                u32::from(*character)
            ),
            Self::Comment => "start a comment with #",
            Self::MissingEquals => "put = between a setting and its value, not a colon",
            Self::Backslash => "a backslash starts an escape sequence; write paths with /",
            Self::SingleBrackets => "this table can be repeated, so it needs [[double brackets]]",
            Self::UnquotedKey => "put a name with spaces or symbols in quotes, as in \"B+\" = 85",
            Self::KeySpelling => "write settings in lower case and with hyphens, as in per-day",
            Self::Rubric => {
                "put the weights and the pass mark into a JSON file, and name it with \
                 `spec = \"FILE.json\"` under [exercises.NAME]"
            }
            Self::MisplacedKey => {
                "a setting belongs to the [table] above it; move this one to the top of the file"
            }
            Self::Date => {
                "write a valid date as year-month-day without quotes, such as 2026-10-05 or \
                 2026-10-05T23:59:00"
            }
            Self::Duration => "write a time span with a unit and in quotes, such as \"7d\"",
            Self::DecimalComma => "write decimals with a point instead of a comma, as in 7.5",
            Self::Number => "write a plain number such as 10 or 7.5, without quotes, % or a unit",
            Self::WholeNumber => "write a whole number of 0 or more, without quotes or a unit",
            Self::Boolean => "write true or false, in lower case and without quotes",
            Self::UnquotedText => "put this value in quotes, even if it is a student number",
        };
        f.write_str(advice)
    }
}

#[cfg(test)]
mod tests {
    use super::Typo;
    use crate::Rules;
    use crate::tests::refusal;

    #[test]
    fn a_refusal_names_the_typing_mistake() {
        for (text, typo) in [
            ("{\\rtf1\\ansi\nstep = 1\\\n}", Typo::NotPlainText),
            ("# Rules\rstep = 1\rmaximum = 2\r", Typo::CarriageReturns),
            ("attempt = “last”", Typo::CurlyQuotes),
            ("attempt = \"last”\nstep = 1", Typo::CurlyQuotes),
            ("due = 2026–10–05", Typo::Dash),
            ("step\u{a0}= 1", Typo::Invisible('\u{a0}')),
            ("[late]\n\u{200b}\n", Typo::Invisible('\u{200b}')),
            ("// Rules", Typo::Comment),
            ("step: 1", Typo::MissingEquals),
            ("choose.ada = \"C:\\Users\"", Typo::Backslash),
            ("choose.ada = \"v2\\src\"", Typo::Backslash),
            ("[extensions]\nstudent = 'ada'", Typo::SingleBrackets),
            ("final.letters = { A = 90, B+ = 85 }", Typo::UnquotedKey),
            ("late.per_day = 10", Typo::KeySpelling),
            ("[late]\nlate-days = 2", Typo::MisplacedKey),
            ("[late]\nassume-on-time = true", Typo::MisplacedKey),
            ("due = 20.12.2026", Typo::Date),
            ("due = 12/20/2026", Typo::Date),
            ("due = Dec 20, 2026", Typo::Date),
            ("due = 2026-1-8", Typo::Date),
            ("due = 2026-02-30", Typo::Date),
            ("due = 2026-12-20 11:59 PM", Typo::Date),
            (
                "extensions = [{ student = 'O’Tarn', due = '2026-12-20' }]",
                Typo::Date,
            ),
            ("late.grace = 10m", Typo::Duration),
            ("step = 0,5 # “half”\r\n", Typo::DecimalComma),
            ("late = { per-day = 7,5, at-most = 30 }", Typo::DecimalComma),
            ("late.per-day = 10%", Typo::Number),
            ("maximum = '20'", Typo::Number),
            ("late-days = 1.5", Typo::WholeNumber),
            ("late.of-earned = yes", Typo::Boolean),
            ("[[extensions]]\nstudent = 00815", Typo::UnquotedText),
        ] {
            let message = refusal(text);
            assert!(message.contains(&typo.to_string()), "{typo:?}: {message}");
        }
    }

    #[test]
    fn other_errors_get_no_advice() {
        for text in ["step = 1\nstep = 2", "attempt = 'first'", "deadline = 1"] {
            assert!(!refusal(text).contains("help:"), "{text}");
        }
    }

    #[test]
    fn the_encodings_of_windows_are_accepted() {
        let text = "\u{feff}maximum = 20\r\n";
        let file = tempfile::NamedTempFile::new().unwrap();
        for bytes in [
            text.as_bytes().to_vec(),
            text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            b"maximum = 20 # Pr\xfcfung".to_vec(),
        ] {
            std::fs::write(&file, bytes).unwrap();
            assert_eq!(Rules::read(file.path()).unwrap().scale("a").maximum, 20.0);
        }
    }
}
