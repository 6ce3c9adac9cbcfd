//! A shared text on the `yrs` crate, which implements the CRDT of Yjs. The parent module chooses
//! the version.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use testbed::sim::Fault::{Delay, Duplication, Loss, Partition, Pause};
use testbed::sim::{Io, NodeId, RequestId, Service, Sim, View};

use super::yrs_crate::updates::decoder::Decode;
use super::yrs_crate::{self as yrs, Doc, GetString, ReadTxn, Text, TextRef, Transact};

/// Each request inserts its own letter, so that a letter shows where it came from.
const LETTERS: &[u8] = b"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

/// Describes the replicas, their clients and their guarantees.
pub fn sim() -> Sim<Replica> {
    Sim::new(3, |boot| Replica::new(boot.id))
        .request(|random, _| Edit::Insert {
            at: random.below(100),
        })
        .request(|random, _| Edit::Delete {
            at: random.below(100),
            len: 1 + random.below(3),
        })
        .invariant("deleted text stays deleted", |view| {
            view.last_stepped()
                .map_or(Ok(()), |(_, replica)| replica.check_deletions())
        })
        .invariant("the same updates give the same text", convergence())
        // These replicas have no disk.
        .faults([Loss, Delay, Duplication, Partition, Pause])
}

fn convergence() -> impl FnMut(&View<'_, Replica>) -> Result<(), String> + Clone {
    let mut texts = BTreeMap::new();
    move |view| {
        let Some((id, replica)) = view.last_stepped() else {
            return Ok(());
        };
        if replica.is_waiting() {
            return Ok(());
        }

        let text = replica.text();
        let first = texts.entry(replica.updates.clone()).or_insert(text.clone());
        if *first != text {
            return Err(format!(
                "node {id} shows {text:?}, but the same updates gave {first:?} before"
            ));
        }
        Ok(())
    }
}

/// A client's request. Its position wraps around at the end of the text.
#[derive(Clone, Debug, PartialEq)]
pub enum Edit {
    Insert { at: usize },
    Delete { at: usize, len: usize },
}

/// An update of the library, with a description of its edit for reports and invariants.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Update {
    bytes: Vec<u8>,
    id: RequestId,
    is_deletion: bool,
    letters: String,
}

impl fmt::Debug for Update {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = if self.is_deletion {
            "Deleted"
        } else {
            "Inserted"
        };
        write!(f, "{kind}({:?})", self.letters)
    }
}

pub struct Replica {
    doc: Doc,
    text: TextRef,
    /// The updates that this replica has made or received.
    updates: BTreeSet<RequestId>,
    /// The letters that this replica's updates delete.
    deleted: String,
}

impl Replica {
    pub fn new(id: NodeId) -> Self {
        let doc = Doc::with_client_id(id);
        Self {
            text: doc.get_or_insert_text("text"),
            doc,
            updates: BTreeSet::new(),
            deleted: String::new(),
        }
    }

    pub fn text(&self) -> String {
        self.text.get_string(&self.doc.transact())
    }

    /// Edits the text, and returns the update for the other replicas. There is none if there is
    /// nothing to delete.
    pub fn edit(&mut self, id: RequestId, edit: &Edit) -> Option<Update> {
        let before = self.text();
        let mut transaction = self.doc.transact_mut();
        let letters = match *edit {
            Edit::Insert { at } => {
                let letter = char::from(LETTERS[id as usize - 1]).to_string();
                let at = at % (before.len() + 1);
                self.text.insert(&mut transaction, at as u32, &letter);
                letter
            }
            Edit::Delete { at, len } => {
                if before.is_empty() {
                    return None;
                }
                let at = at % before.len();
                let len = len.min(before.len() - at);
                self.text
                    .remove_range(&mut transaction, at as u32, len as u32);
                before[at..at + len].to_owned()
            }
        };
        transaction.commit();

        let update = Update {
            bytes: transaction.encode_update_v1(),
            id,
            is_deletion: matches!(edit, Edit::Delete { .. }),
            letters,
        };
        drop(transaction);
        self.record(&update);
        Some(update)
    }

    pub fn apply(&mut self, update: &Update) {
        let decoded = yrs::Update::decode_v1(&update.bytes).unwrap();
        self.doc.transact_mut().apply_update(decoded).unwrap();
        self.record(update);
    }

    fn record(&mut self, update: &Update) {
        if self.updates.insert(update.id) && update.is_deletion {
            self.deleted += &update.letters;
        }
    }

    /// Whether the library holds back an update until an earlier one arrives. It promises nothing
    /// about the text until then.
    fn is_waiting(&self) -> bool {
        self.doc.transact().store().pending_update().is_some()
    }

    /// Checks that the text shows no deleted letter, unless the replica is waiting for an update.
    pub fn check_deletions(&self) -> Result<(), String> {
        let text = self.text();
        match text.chars().find(|letter| self.deleted.contains(*letter)) {
            Some(letter) if !self.is_waiting() => Err(format!(
                "the text is {text:?}, although the replica has received the deletion of {letter:?}"
            )),
            _ => Ok(()),
        }
    }
}

impl Service for Replica {
    type Message = Update;
    type Timer = ();
    type Request = Edit;
    type Response = ();
    type Record = ();

    fn on_request(&mut self, id: RequestId, edit: Edit, io: &mut Io<'_, Self>) {
        if let Some(update) = self.edit(id, &edit) {
            io.broadcast(update);
        }
        io.respond(id, ());
    }

    fn on_message(&mut self, _: NodeId, update: Update, _: &mut Io<'_, Self>) {
        self.apply(&update);
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        vec![("text", format!("{:?}", self.text()))]
    }
}
