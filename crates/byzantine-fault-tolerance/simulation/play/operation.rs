//! The requests of a game. Each is one letter, so that a digest can be shown as its request.

use std::fmt;

use byzantine_fault_tolerance::{PbftMessage, digest};

#[derive(Debug, Clone, Copy)]
pub(crate) struct Operation(u8);

impl Operation {
    pub(super) fn parse(word: &str) -> Result<Self, String> {
        match word.as_bytes() {
            [letter @ b'a'..=b'z'] => Ok(Self(*letter)),
            _ => Err(format!(
                "a request is one letter from a to z, found `{word}`"
            )),
        }
    }

    /// Each letter has a client of its own, so giving a letter again is a retry.
    pub(super) fn request(self) -> PbftMessage {
        PbftMessage::Request {
            client_id: self.0.into(),
            operation: vec![self.0],
            timestamp: 1,
        }
    }

    pub(super) fn bytes(self) -> Vec<u8> {
        self.request().request_bytes().expect("it is a request")
    }
}

/// A request at its sequence number. Tables and messages show it as `1:x`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Entry {
    pub(super) seq: u64,
    pub(super) request: String,
}

impl Entry {
    /// Looks up the request that has this digest.
    pub(super) fn new(seq: u64, wanted: [u8; 32]) -> Self {
        let letter = (b'a'..=b'z').rfind(|&letter| digest(&Operation(letter).bytes()) == wanted);
        let request = match letter {
            Some(letter) => char::from(letter).to_string(),
            None if wanted == digest(&[]) => "null".to_owned(),
            None => "unknown".to_owned(),
        };
        Self { seq, request }
    }

    pub(super) fn describe(&self) -> String {
        format!("request {} at position {}", self.request, self.seq)
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.seq, self.request)
    }
}
