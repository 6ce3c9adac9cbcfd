//! Ties a data folder to the node that it belongs to.
//!
//! The owner is recorded in a JSON file beside the data, such as `raft.owner` for `raft.redb`. A
//! server first checks that file, then opens and locks its data, and only then writes the file. So
//! a refused start changes nothing, and an owner without data always means that data was lost.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::{fmt, fs};

use serde::{Deserialize, Serialize};

use crate::storage::{self, KEEP_FOLDER};

const RAFT_FILE: &str = "raft.redb";
const ORDERS_FILE: &str = "orders.wal";
const FEED_FILE: &str = "feed.redb";

const RECLAIM: &str = "\
The data beside this file may be intact, and the last copy, so keep it. Make sure that the flags
are those that this folder was used with. Then delete only this file, and start the node again.";

/// The node that a folder belongs to. Its peers' addresses are left out, since they may change.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "server", rename_all = "snake_case")]
pub(crate) enum Owner {
    Raft { id: usize, nodes: usize },
    Orders { id: usize, nodes: usize },
    Feed { id: String, port: u16 },
}

impl Owner {
    fn data_file(&self) -> &'static str {
        match self {
            Self::Raft { .. } => RAFT_FILE,
            Self::Orders { .. } => ORDERS_FILE,
            Self::Feed { .. } => FEED_FILE,
        }
    }

    /// Returns the advice for the operator if `node` must not use this owner's folder.
    fn objection_to(&self, node: &Self) -> Option<&'static str> {
        const OTHER_NODE: &str = "Check --node-id and --data-dir. Each node needs its own folder.";
        const RESIZED: &str = "\
Start it with its original --peers. Adding or removing nodes can lose acknowledged writes,
so for another size, start a new cluster and copy the data to it over HTTP.";
        const OTHER_FEED_NODE: &str = "\
Check --id and --data-dir. Each node needs its own folder.
If this is the same node, change only one of --id and --port at a time.";

        match (self, node) {
            _ if self == node => None,
            (Self::Raft { nodes: old, .. }, Self::Raft { nodes, .. })
            | (Self::Orders { nodes: old, .. }, Self::Orders { nodes, .. })
                if old != nodes =>
            {
                Some(RESIZED)
            }
            // A promoted follower may get a new name, and any node may move.
            (Self::Feed { id: old, .. }, Self::Feed { id, .. }) if old == id => None,
            (Self::Feed { port: old, .. }, Self::Feed { port, .. }) if old == port => None,
            (_, Self::Feed { .. }) => Some(OTHER_FEED_NODE),
            _ => Some(OTHER_NODE),
        }
    }
}

impl fmt::Display for Owner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Raft { id, nodes } => write!(f, "raft_node {id} of {nodes}"),
            Self::Orders { id, nodes } => write!(f, "order_node {id} of {nodes}"),
            Self::Feed { id, port } => write!(f, "feed_node {id} on port {port}"),
        }
    }
}

/// A data folder that a node may use.
pub(crate) struct Folder {
    data_file: PathBuf,
    owner_file: PathBuf,
    node: Owner,
    recorded: Option<Owner>,
    had_data: bool,
}

impl Folder {
    /// Creates the folder if necessary, and checks that `node` may use it. The advice on `recovery`
    /// is added to the error if the data is missing.
    pub(crate) fn check(folder: &Path, node: Owner, recovery: &str) -> Result<Self, String> {
        fs::create_dir_all(folder).map_err(|error| {
            let folder = folder.display();
            format!("cannot make the folder {folder}: {error}; choose another with --data-dir")
        })?;
        let data_file = folder.join(node.data_file());
        let owner_file = data_file.with_extension("owner");
        let had_data = data_file.exists();
        let damaged = |file: &Path, why: &str| {
            let advice = if had_data {
                RECLAIM
            } else {
                &format!("{KEEP_FOLDER}\n{recovery}")
            };
            format!(
                "{}: what is stored is damaged: {why}\n{advice}",
                file.display()
            )
        };
        let recorded: Option<Owner> = match fs::read(&owner_file) {
            Ok(bytes) => serde_json::from_slice(&bytes)
                .map(Some)
                .map_err(|error| damaged(&owner_file, &error.to_string()))?,
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(error) => return Err(format!("{}: {error}", owner_file.display())),
        };

        if let Some(owner) = &recorded {
            if let Some(advice) = owner.objection_to(&node) {
                let folder = folder.display();
                return Err(format!(
                    "{folder} belongs to {owner}, but this is {node}\n{advice}"
                ));
            }
            if !had_data {
                return Err(damaged(&data_file, "the file is missing"));
            }
        }

        // Servers of different kinds that already share a folder may go on doing so.
        let files = [RAFT_FILE, ORDERS_FILE, FEED_FILE];
        if !had_data && let Some(file) = files.iter().find(|it| folder.join(it).exists()) {
            return Err(format!(
                "{} belongs to another kind of server, since it holds {file}; choose another \
                 folder with --data-dir",
                folder.display()
            ));
        }
        Ok(Self {
            data_file,
            owner_file,
            node,
            recorded,
            had_data,
        })
    }

    pub(crate) fn data_file(&self) -> &Path {
        &self.data_file
    }

    pub(crate) fn had_data(&self) -> bool {
        self.had_data
    }

    pub(crate) fn has_owner(&self) -> bool {
        self.recorded.is_some()
    }

    /// Records the node as the owner. Call this once the data is open, but before the node runs.
    pub(crate) fn claim(self) -> Result<(), String> {
        if self.recorded.as_ref() == Some(&self.node) {
            return Ok(());
        }
        let file = self.owner_file.display();
        let json = serde_json::to_string(&self.node).expect("an owner is plain data") + "\n";
        storage::write_atomically(&self.owner_file, json.as_bytes())
            .map_err(|error| format!("cannot write {file}: {error}"))?;
        if self.had_data && !self.has_owner() {
            eprintln!(
                "note: the data had no recorded owner, so {file} now assigns it to {}",
                self.node
            );
        }
        Ok(())
    }
}
