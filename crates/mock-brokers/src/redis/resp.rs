//! Parses commands and encodes replies in RESP2, the protocol of Redis.

use std::fmt::Display;
use std::str::FromStr;

use crate::server::first_line;

/// The name of a command, then its arguments.
pub(super) type Command = Vec<Vec<u8>>;
/// An encoded reply.
pub(super) type Reply = Vec<u8>;
/// A reply, or the text of an error.
pub(super) type Outcome<T = Reply> = Result<T, String>;

pub(super) const NIL: &[u8] = b"$-1\r\n";
pub(super) const NIL_ARRAY: &[u8] = b"*-1\r\n";
pub(super) const SYNTAX_ERROR: &str = "ERR syntax error";

pub(super) fn ok() -> Outcome {
    Ok(b"+OK\r\n".into())
}

pub(super) fn integer(value: impl Display) -> Reply {
    format!(":{value}\r\n").into()
}

pub(super) fn bulk(value: impl AsRef<[u8]>) -> Reply {
    let value = value.as_ref();
    [format!("${}\r\n", value.len()).as_bytes(), value, b"\r\n"].concat()
}

pub(super) fn array(items: impl IntoIterator<Item = Reply>) -> Reply {
    let items: Vec<Reply> = items.into_iter().collect();
    [format!("*{}\r\n", items.len()).into_bytes(), items.concat()].concat()
}

/// Encodes a map as an array of alternating names and values.
pub(super) fn map<const N: usize>(fields: [(&str, Reply); N]) -> Reply {
    array(
        fields
            .into_iter()
            .flat_map(|(name, value)| [bulk(name), value]),
    )
}

pub(super) fn encode(outcome: Outcome) -> Reply {
    outcome.unwrap_or_else(|error| format!("-{}\r\n", error.replace(['\r', '\n'], " ")).into())
}

/// The error for a command or an option that only the real server has.
pub(super) fn lacks(command: &str) -> String {
    format!("ERR {}", crate::lacking::lacks(command))
}

pub(super) fn number<T: FromStr>(word: &str) -> Outcome<T> {
    word.parse()
        .map_err(|_| "ERR value is not an integer or out of range".to_owned())
}

/// The remaining arguments of a command.
pub(super) struct Args<'a>(&'a [Vec<u8>]);

impl<'a> Args<'a> {
    /// Splits `command` into its name, in upper case, and its arguments.
    pub(super) fn split(command: &'a Command) -> (String, Self) {
        let mut args = Self(command);
        (args.keyword().unwrap_or_default(), args)
    }

    pub(super) fn remaining(&self) -> &'a [Vec<u8>] {
        self.0
    }

    /// Returns the next argument without consuming it.
    pub(super) fn peek(&self) -> Outcome<String> {
        Self(self.0).text()
    }

    pub(super) fn bytes(&mut self) -> Outcome<&'a [u8]> {
        let (first, rest) = self.0.split_first().ok_or(SYNTAX_ERROR)?;
        self.0 = rest;
        Ok(first)
    }

    pub(super) fn text(&mut self) -> Outcome<String> {
        Ok(String::from_utf8_lossy(self.bytes()?).into())
    }

    /// Reads all remaining arguments.
    pub(super) fn texts(&mut self) -> Vec<String> {
        std::iter::from_fn(|| self.text().ok()).collect()
    }

    pub(super) fn number<T: FromStr>(&mut self) -> Outcome<T> {
        number(&self.text()?)
    }

    /// Reads the next argument in upper case, since Redis ignores the case of commands and options.
    pub(super) fn keyword(&mut self) -> Outcome<String> {
        Ok(self.text()?.to_uppercase())
    }

    /// Reads the next argument if it is `keyword`.
    pub(super) fn accept(&mut self, keyword: &str) -> bool {
        match self.0.split_first() {
            Some((first, rest)) if first.eq_ignore_ascii_case(keyword.as_bytes()) => {
                self.0 = rest;
                true
            }
            _ => false,
        }
    }

    /// Fails if an argument is left.
    pub(super) fn end(&self) -> Outcome<()> {
        if !self.0.is_empty() {
            return Err(SYNTAX_ERROR.into());
        }
        Ok(())
    }
}

/// Parses the first command in `input`, and also returns its length in bytes.
pub(super) fn parse(input: &[u8]) -> Option<(Command, usize)> {
    let (head, mut length) = first_line(input)?;
    let count: i32 = head.strip_prefix('*')?.parse().ok()?;
    let mut words = Vec::new();
    for _ in 0..count {
        let (head, skipped) = first_line(input.get(length..)?)?;
        let start = length + skipped;
        let end = start + head.strip_prefix('$')?.parse::<usize>().ok()?;
        words.push(input.get(start..end)?.to_vec());
        length = end + 2;
    }
    (length <= input.len()).then_some((words, length))
}
