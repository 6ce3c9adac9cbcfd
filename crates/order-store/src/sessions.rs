//! Fences off the messages of a disk that was replaced.
//!
//! A receiver gives the disk of each other node a random token, and takes items only from batches
//! that carry it. It draws a new token as soon as it hears of another disk at that node. A dead
//! disk never learns the new token, so its late batches are refused. Tokens need not be stored: a
//! restart makes all of them invalid.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Where a batch comes from.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Sender {
    #[serde(rename = "from")]
    pub(crate) node: usize,
    /// `None` from a node whose version has no sessions. Its batches are always taken.
    pub(crate) disk: Option<Uuid>,
    /// The token in the receiver's last acknowledgement.
    pub(crate) token: Option<Uuid>,
}

struct Session {
    disk: Uuid,
    token: Uuid,
}

#[derive(Default)]
pub(crate) struct Sessions {
    by_node: BTreeMap<usize, Session>,
}

impl Sessions {
    /// Begins a session with this disk of a node, unless there is one. Returns whether that ends
    /// the session of another disk.
    pub(crate) fn begin(&mut self, node: usize, disk: Uuid) -> bool {
        if self.by_node.get(&node).is_some_and(|it| it.disk == disk) {
            return false;
        }
        let token = Uuid::new_v4();
        self.by_node.insert(node, Session { disk, token }).is_some()
    }

    pub(crate) fn token(&self, node: usize) -> Option<Uuid> {
        self.by_node.get(&node).map(|session| session.token)
    }

    pub(crate) fn is_current(&self, sender: Sender) -> bool {
        sender.disk.is_none() || sender.token == self.token(sender.node)
    }
}
