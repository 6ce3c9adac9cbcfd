//! What an acceptor has done so far, for its picture.

use std::collections::BTreeMap;

use paxos_engine::{Acceptor, ProposalNumber, Value};

/// Each number that an acceptor has ever promised, with the value that it has accepted under it.
/// The game remembers this across a crash; the acceptor does not.
#[derive(Default)]
pub(crate) struct Past(pub(super) BTreeMap<ProposalNumber, Option<Value>>);

impl Past {
    pub(super) fn note(&mut self, acceptor: &Acceptor) {
        if let Some(number) = acceptor.promised() {
            self.0.entry(number).or_default();
        }
        if let Some((number, value)) = acceptor.accepted() {
            self.0.insert(number, Some(value));
        }
    }
}
