//! What the table shows about a node.

use std::fmt;

use replication_manager::{Epoch, Lsn, NodeRole, ReplicationError, ReplicationManager, WalRecord};

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Role {
    Primary,
    /// A primary before its election.
    Unelected,
    Candidate,
    Replica,
}

pub(super) struct Status {
    pub(super) role: Role,
    pub(super) epoch: Epoch,
    pub(super) log: Vec<String>,
}

impl Status {
    pub(super) async fn of(manager: &ReplicationManager) -> Self {
        let role = match manager.role().await {
            NodeRole::Primary if manager.is_confirmed().await => Role::Primary,
            NodeRole::Primary => Role::Unelected,
            NodeRole::Candidate => Role::Candidate,
            _ => Role::Replica,
        };
        let records = manager.records_from(Lsn(1)).await;
        Self {
            role,
            epoch: manager.epoch().await,
            log: records.iter().map(value_of).collect(),
        }
    }
}

pub(super) fn value_of(record: &WalRecord) -> String {
    String::from_utf8_lossy(&record.data).into_owned()
}

/// The result of a write or a promotion.
#[derive(Default)]
pub(super) enum Answer {
    #[default]
    NotAsked,
    Waiting,
    Saved(String),
    Promoted,
    Failed(ReplicationError),
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Primary => "primary",
            Self::Unelected => "unelected",
            Self::Candidate => "candidate",
            Self::Replica => "replica",
        })
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotAsked => f.write_str("-"),
            Self::Waiting => f.write_str("waiting"),
            Self::Saved(value) => write!(f, "saved {value}"),
            Self::Promoted => f.write_str("promoted"),
            Self::Failed(ReplicationError::NotPrimary(_)) => f.write_str("NotPrimary"),
            Self::Failed(error) => write!(f, "{error:?}"),
        }
    }
}
