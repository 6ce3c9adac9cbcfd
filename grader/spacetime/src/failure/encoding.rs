//! Writes a [`Record`] into the message of a failed test, and reads it back in the grader.
//!
//! A test can fail only with a string, which hidden tests pass on and extend. The record therefore
//! travels inside the readable message: under a grader, each part is preceded by a *mark*, which
//! consists of a secret, `~mark~` and a letter. With the secret `51`, a stall begins like this:
//!
//! ```text
//! 51~mark~w51~mark~Sno progress: a leader is elected51~mark~n
//! ```
//!
//! Messages quote values from the submission, but these cannot forge a mark, because the policy
//! forbids reading the environment, where the secret is. Without a secret, no marks are written.

use std::fmt;
use std::sync::LazyLock;

use super::{Kind, Record};

/// The environment variable in which the grader passes a random secret to a test. If it is unset,
/// failure messages are plain text.
pub const SECRET_VARIABLE: &str = "SPLITBRAIN_MARK_SECRET";
const SEPARATOR: &str = "~mark~";

static SECRET: LazyLock<Option<String>> = LazyLock::new(|| std::env::var(SECRET_VARIABLE).ok());

/// A part of a message. It extends to the mark of the next part.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Part {
    /// Labels and indentation, which belong to no field.
    Layout,
    Call,
    What,
    Found,
    Expected,
    Rule,
    Note,
    /// The rest of the message, in which only the mark of a seed counts.
    Details,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mark {
    /// Sets the record's kind, without ending the current part.
    Kind(Kind),
    /// Makes the next word the record's seed, without ending the current part.
    Seed,
    Part(Part),
}

/// The letter of each mark. A wrong value is the default, and only the grader assigns
/// [`Kind::Other`], so those two have none.
const LETTERS: [(Mark, char); 15] = [
    (Mark::Kind(Kind::BrokenGuarantee), 'G'),
    (Mark::Kind(Kind::Setup), 'I'),
    (Mark::Kind(Kind::Stall), 'S'),
    (Mark::Kind(Kind::Unreached), 'U'),
    (Mark::Kind(Kind::Hang), 'H'),
    (Mark::Kind(Kind::Panic), 'P'),
    (Mark::Seed, 's'),
    (Mark::Part(Part::Layout), '-'),
    (Mark::Part(Part::Call), 'c'),
    (Mark::Part(Part::What), 'w'),
    (Mark::Part(Part::Found), 'f'),
    (Mark::Part(Part::Expected), 'e'),
    (Mark::Part(Part::Rule), 'r'),
    (Mark::Part(Part::Note), 'n'),
    (Mark::Part(Part::Details), 'd'),
];

impl Mark {
    fn encode(self, secret: Option<&str>) -> String {
        match (secret, LETTERS.iter().find(|(mark, _)| *mark == self)) {
            (Some(secret), Some((_, letter))) => format!("{secret}{SEPARATOR}{letter}"),
            _ => String::new(),
        }
    }

    fn decode(letter: char) -> Option<Self> {
        let (mark, _) = LETTERS.iter().find(|(_, known)| *known == letter)?;
        Some(*mark)
    }
}

impl Part {
    fn mark(self) -> String {
        Mark::Part(self).encode(SECRET.as_deref())
    }
}

/// Returns a mark that excludes the rest of a message from its record. Put it before details such
/// as a diagram or a seed.
#[must_use]
pub fn details_follow() -> String {
    Part::Details.mark()
}

/// Prefixes `seed` with the mark by which the grader finds it.
pub(crate) fn mark_seed(seed: impl fmt::Display) -> String {
    format!("{}{seed}", Mark::Seed.encode(SECRET.as_deref()))
}

impl Kind {
    /// Prefixes `text` with this kind's mark and label, unless it has them already. The grader
    /// recognises the result anywhere in a message, up to [`details_follow`].
    #[must_use]
    pub fn mark(self, text: impl fmt::Display) -> String {
        let text = text.to_string();
        self.prefix() + self.strip_mark(&text).unwrap_or(&text)
    }

    /// Returns the mark, without a label, that a test with this `secret` writes for this kind.
    #[must_use]
    pub fn mark_with(self, secret: Option<&str>) -> String {
        Mark::Kind(self).encode(secret)
    }

    /// Undoes [`Kind::mark`]. Returns `None` if `text` does not begin with this kind's prefix.
    #[must_use]
    pub fn strip_mark(self, text: &str) -> Option<&str> {
        text.strip_prefix(&self.prefix())
    }

    /// Whether `text` contains a result of [`Kind::mark`] for this kind.
    #[must_use]
    pub fn is_marked_in(self, text: &str) -> bool {
        text.contains(&self.prefix())
    }

    fn prefix(self) -> String {
        self.mark_with(SECRET.as_deref()) + self.label()
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let layout = Part::Layout.mark();
        if !self.calls.is_empty() {
            write!(f, "{layout}after these calls:")?;
            for call in &self.calls {
                write!(f, "{layout}\n  {}{call}", Part::Call.mark())?;
            }
            writeln!(f, "{layout}")?;
        }

        let kind = self.kind.mark_with(SECRET.as_deref());
        write!(f, "{}{kind}{}", Part::What.mark(), self.what)?;
        for (label, part, value) in [
            ("got:     ", Part::Found, &self.found),
            ("expected:", Part::Expected, &self.expected),
            ("why:     ", Part::Rule, &self.rule),
        ] {
            if let Some(value) = value {
                write!(f, "{layout}\n  {label} {}{value}", part.mark())?;
            }
        }
        write!(f, "{}{}", Part::Note.mark(), self.note)
    }
}

impl Record {
    /// Decodes the `message` of a test that was given this `secret`. Returns the record, and the
    /// message without its marks.
    #[must_use]
    pub fn read(message: &str, secret: &str) -> (Self, String) {
        let separator = format!("{secret}{SEPARATOR}");
        let mut pieces = message.split(&separator);

        // Text before the first mark, such as the message of an `assert!`, says what happened.
        let mut plain = pieces.next().unwrap_or_default().to_owned();
        let mut record = Self {
            what: plain.clone(),
            ..Self::default()
        };
        let mut part = Part::What;

        for piece in pieces {
            let mut chars = piece.chars();
            let mark = chars.next().and_then(Mark::decode);
            let text = chars.as_str();
            plain += text;
            match mark {
                Some(Mark::Seed) if record.seed.is_none() => {
                    record.seed = text.split_whitespace().next().map(str::to_owned);
                }
                Some(Mark::Seed) => {}
                _ if part == Part::Details => {}
                Some(Mark::Kind(kind)) => record.kind = record.kind.max(kind),
                Some(Mark::Part(next)) => {
                    part = next;
                    if part == Part::Call {
                        record.calls.push(String::new());
                    }
                }
                // A message may have been cut off in the middle of a mark.
                None => part = Part::Layout,
            }
            if let Some(field) = record.field_mut(part) {
                *field += text;
            }
        }

        record.what.truncate(record.what.trim_end().len());
        record.note.truncate(record.note.trim_end().len());
        (record, plain)
    }

    /// Sends the record to the grader, if there is one, as a line on standard error. Use it when
    /// the test may be killed before it can fail. A record of any kind but [`Kind::Hang`] and
    /// [`Kind::Stall`] withdraws the previous one.
    pub fn tell_grader(&self) {
        if SECRET.is_some() {
            eprintln!("{}", self.to_string().replace('\n', "\0"));
        }
    }

    /// Removes the messages of [`Record::tell_grader`] from a test's standard error. Returns the
    /// remaining output, and the last such message.
    #[must_use]
    pub fn extract_grader_message(stderr: &str, secret: &str) -> (String, Option<String>) {
        let mut printed = String::new();
        let mut last_message = None;
        for line in stderr.split_inclusive('\n') {
            let (output, message) = line.split_at(line.find(secret).unwrap_or(line.len()));
            printed += output;
            if !message.is_empty() {
                last_message = Some(message.trim_end().replace('\0', "\n"));
            }
        }
        (printed, last_message)
    }

    fn field_mut(&mut self, part: Part) -> Option<&mut String> {
        match part {
            Part::Call => self.calls.last_mut(),
            Part::What => Some(&mut self.what),
            Part::Found => Some(self.found.get_or_insert_default()),
            Part::Expected => Some(self.expected.get_or_insert_default()),
            Part::Rule => Some(self.rule.get_or_insert_default()),
            Part::Note => Some(&mut self.note),
            Part::Layout | Part::Details => None,
        }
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
    fn the_last_message_for_the_grader_is_separated_from_other_output() {
        let stderr = "one\n51~mark~wold\ntwo51~mark~wnew\0line\n";
        let (printed, message) = Record::extract_grader_message(stderr, "51");
        assert_eq!(printed, "one\ntwo");
        assert_eq!(message.as_deref(), Some("51~mark~wnew\nline"));
    }
}
