//! The failure of a test as data. Its sentences are made here, and the grader never reads them.
//!
//! A test can fail only with a text, and hidden tests pass these texts on and add to them. So a [`Record`] travels inside
//! its own sentences: under a grader, a mark precedes each of its parts. A mark begins with a random word from
//! [`SECRET_VARIABLE`]. The policy keeps a submission from reading its environment, so no value of it can hold a mark.

use std::fmt;
use std::sync::LazyLock;

/// The environment variable with the random word that begins each mark. Without it, messages have no marks.
pub const SECRET_VARIABLE: &str = "SPLITBRAIN_MARK_SECRET";
/// Follows the random word. The letter of a [`Kind`] or of a part comes next.
const MARK: &str = "~mark~";
/// A longer value loses what is far from its first difference: a message has 16 KiB.
const LONGEST_VALUE: usize = 2_000;

static SECRET: LazyLock<Option<String>> = LazyLock::new(|| std::env::var(SECRET_VARIABLE).ok());

/// What a test saw. Of two kinds in one message, the later one in this list counts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub enum Kind {
    /// A value is not what the handout says.
    #[default]
    WrongValue,
    /// An invariant of a simulated cluster was violated.
    BrokenGuarantee,
    /// A step failed that only prepares the situation which the test is about.
    Setup,
    /// Something that had to happen did not happen in time. No rule was seen broken.
    Stall,
    /// No run of a search reached the situation that the test is about.
    Unreached,
    /// A call did not return.
    Hang,
    /// The submission panicked.
    Panic,
    /// The test's process ended in another way.
    Other,
}

const KIND_LETTERS: [(Kind, char); 6] = [
    (Kind::BrokenGuarantee, 'G'),
    (Kind::Setup, 'I'),
    (Kind::Stall, 'S'),
    (Kind::Unreached, 'U'),
    (Kind::Hang, 'H'),
    (Kind::Panic, 'P'),
];

// The letters of a message's parts. Each part goes on to the next one.
const WORDING: char = '-';
const CALL: char = 'c';
const WHAT: char = 'w';
const FOUND: char = 'f';
const EXPECTED: char = 'e';
const RULE: char = 'r';
const NOTE: char = 'n';
const DETAILS: char = 'd';

fn mark(letter: char) -> String {
    let with_letter = |secret| format!("{secret}{MARK}{letter}");
    SECRET.as_ref().map(with_letter).unwrap_or_default()
}

/// Marks the rest of a message as details that a finding leaves out: a picture, the last events, a seed.
#[must_use]
pub fn details_follow() -> String {
    mark(DETAILS)
}

impl Kind {
    /// The words that begin a failure of this kind.
    #[must_use]
    pub fn label(self) -> &'static str {
        match self {
            Self::BrokenGuarantee => "broken: ",
            Self::Setup => "while the test was being set up: ",
            Self::Stall | Self::Unreached => "no progress: ",
            Self::Panic => "the submission panics: ",
            Self::WrongValue | Self::Hang | Self::Other => "",
        }
    }

    /// `text` with this kind's label. A message is of this kind if it has the result anywhere before its details.
    #[must_use]
    pub fn mark(self, text: impl fmt::Display) -> String {
        let start = self.mark_with(SECRET.as_deref()) + self.label();
        let text = text.to_string();
        format!("{start}{}", text.strip_prefix(&start).unwrap_or(&text))
    }

    /// The bare mark that a test with this `secret` writes.
    #[must_use]
    pub fn mark_with(self, secret: Option<&str>) -> String {
        match (secret, KIND_LETTERS.iter().find(|(kind, _)| *kind == self)) {
            (Some(secret), Some((_, letter))) => format!("{secret}{MARK}{letter}"),
            _ => String::new(),
        }
    }
}

/// How a test failed. `Display` makes its sentences.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Record {
    /// What the test saw.
    pub kind: Kind,
    /// The calls that led there, if the test lists them.
    pub calls: Vec<String>,
    /// What was looked at, or what happened. Of a plain `assert!` this is the whole message.
    pub what: String,
    /// The value that came.
    pub found: Option<String>,
    /// The value that had to come, or a description of those that would do.
    pub expected: Option<String>,
    /// What the handout says of it.
    pub rule: Option<String>,
    /// The message of the submission's panic.
    pub panic: Option<String>,
    /// What else the test has to say, such as the state of each node.
    pub note: String,
}

impl Record {
    /// A failure that compares no values.
    #[must_use]
    pub fn new(kind: Kind, what: impl fmt::Display) -> Self {
        Self {
            kind,
            what: kind.mark(what),
            ..Self::default()
        }
    }

    /// A value that is not the expected one. The `rule` may be empty.
    #[must_use]
    pub fn mismatch(what: &str, found: String, expected: String, rule: &str) -> Self {
        let mut record = Self::new(Kind::WrongValue, what);
        record.found = Some(found);
        record.expected = Some(expected);
        record.rule = (!rule.is_empty()).then(|| rule.to_owned());
        record.shorten_values(LONGEST_VALUE);
        record
    }

    /// Cuts both values down to `most` characters around their first difference.
    pub fn shorten_values(&mut self, most: usize) {
        let (Some(found), Some(expected)) = (&mut self.found, &mut self.expected) else {
            return;
        };
        let pairs = found.chars().zip(expected.chars());
        let common = pairs.take_while(|(one, other)| one == other).count();
        for value in [found, expected] {
            let length = value.chars().count();
            if length > most {
                let start = common.saturating_sub(most / 2).min(length - most);
                let kept: String = value.chars().skip(start).take(most).collect();
                let before = if start > 0 { "…" } else { "" };
                let after = if start + most < length { "…" } else { "" };
                *value = format!("{before}{kept}{after}");
            }
        }
    }

    /// The record in the `message` of a test that was given this `secret`, and the message without its marks.
    #[must_use]
    pub fn read(message: &str, secret: &str) -> (Self, String) {
        let separator = format!("{secret}{MARK}");
        let mut pieces = message.split(&separator);
        let mut plain = pieces.next().unwrap_or_default().to_owned();
        let mut record = Self {
            what: plain.clone(),
            ..Self::default()
        };
        let mut part = WHAT;
        for piece in pieces {
            let mut letters = piece.chars();
            let letter = letters.next().unwrap_or(WORDING);
            plain += letters.as_str();
            if part == DETAILS {
                continue;
            }
            match KIND_LETTERS.iter().find(|(_, other)| *other == letter) {
                Some((kind, _)) => record.kind = record.kind.max(*kind),
                None => part = letter,
            }
            if letter == CALL {
                record.calls.push(String::new());
            }
            if let Some(text) = record.part(part) {
                *text += letters.as_str();
            }
        }
        record.what.truncate(record.what.trim_end().len());
        record.note.truncate(record.note.trim_end().len());
        (record, plain)
    }

    /// Writes the record to standard error if a grader listens, for a test that may be stopped before it can fail. A
    /// record that is neither a [`Kind::Hang`] nor a [`Kind::Stall`] takes an earlier one back.
    pub fn tell_grader(&self) {
        if SECRET.is_some() {
            eprintln!("{}", self.to_string().replace('\n', "\0"));
        }
    }

    /// A test's standard error without what it has [told the grader](Self::tell_grader), and the last of these messages.
    #[must_use]
    pub fn split_told(stderr: &str, secret: &str) -> (String, Option<String>) {
        let mut printed = String::new();
        let mut told = None;
        for line in stderr.split_inclusive('\n') {
            let (own, message) = line.split_at(line.find(secret).unwrap_or(line.len()));
            printed += own;
            if !message.is_empty() {
                told = Some(message.trim_end().replace('\0', "\n"));
            }
        }
        (printed, told)
    }

    fn part(&mut self, letter: char) -> Option<&mut String> {
        match letter {
            CALL => self.calls.last_mut(),
            WHAT => Some(&mut self.what),
            FOUND => Some(self.found.get_or_insert_default()),
            EXPECTED => Some(self.expected.get_or_insert_default()),
            RULE => Some(self.rule.get_or_insert_default()),
            NOTE => Some(&mut self.note),
            _ => None,
        }
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let wording = mark(WORDING);
        if !self.calls.is_empty() {
            write!(f, "{wording}after these calls:")?;
            for call in &self.calls {
                write!(f, "{wording}\n  {}{call}", mark(CALL))?;
            }
            writeln!(f, "{wording}")?;
        }
        write!(f, "{}{}", mark(WHAT), self.what)?;
        for (label, letter, value) in [
            ("got:     ", FOUND, &self.found),
            ("expected:", EXPECTED, &self.expected),
            ("why:     ", RULE, &self.rule),
        ] {
            if let Some(value) = value {
                write!(f, "{wording}\n  {label} {}{value}", mark(letter))?;
            }
        }
        write!(f, "{}{}", mark(NOTE), self.note)
    }
}

#[cfg(test)]
mod tests {
    use super::{Kind, Record};

    #[test]
    fn only_marks_with_the_secret_count_and_none_among_the_details() {
        let read = |message: &str| Record::read(message, "51").0.kind;
        assert_eq!(read("no progress: ~mark~S 52~mark~S"), Kind::WrongValue);
        assert_eq!(read("51~mark~G 51~mark~S 51~mark~I"), Kind::Stall);
        assert_eq!(read("51~mark~G 51~mark~d 51~mark~S"), Kind::BrokenGuarantee);
        assert_eq!(read("cut short 51~mark~"), Kind::WrongValue);
    }

    #[test]
    fn long_values_keep_their_first_difference() {
        let value = |middle| format!("{0}{middle}{0}", "é".repeat(50));
        let mut record = Record::mismatch("the log", value(1), value(2), "");
        record.shorten_values(4);
        let expected = "the log\n  got:      …éé1é…\n  expected: …éé2é…";
        assert_eq!(record.to_string(), expected);
    }
}
