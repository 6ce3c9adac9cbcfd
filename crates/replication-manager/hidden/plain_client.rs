//! Scenarios in which the default `append` must acknowledge only what its peer holds (1.5, 1.12).

use std::sync::Mutex;

use super::{EMPTY_LOG, append, check, log_entry, response, try_call};
use crate::{
    HeartbeatResponse, Lsn, NodeId, NodeRole, ReplicationClient, ReplicationError, WalRecord,
};

/// A client that implements only the three required methods.
#[derive(Default)]
pub(super) struct PlainClient {
    /// The LSNs of the records that have arrived.
    received: Mutex<Vec<u64>>,
    /// The LSN for which `send_record` fails.
    failing_lsn: Option<Lsn>,
}

impl PlainClient {
    /// Creates a client whose peer has applied the log up to `lsn`.
    pub(super) fn at_lsn(lsn: u64) -> Self {
        Self {
            received: Mutex::new((1..=lsn).collect()),
            failing_lsn: None,
        }
    }

    pub(super) fn received(&self) -> Vec<u64> {
        self.received.lock().unwrap().clone()
    }
}

#[async_trait::async_trait]
impl ReplicationClient for PlainClient {
    async fn send_record(&self, _: NodeId, record: &WalRecord) -> Result<(), ReplicationError> {
        if self.failing_lsn == Some(record.lsn) {
            return Err(ReplicationError::Network("the record is lost".into()));
        }
        self.received.lock().unwrap().push(record.lsn.0);
        Ok(())
    }

    async fn send_heartbeat(&self, node: NodeId) -> Result<HeartbeatResponse, ReplicationError> {
        let applied = self.received.lock().unwrap().last().copied().unwrap_or(0);
        Ok(response(node.0, NodeRole::Replica, applied))
    }

    async fn request_vote(&self, _: NodeId, _: NodeId, _: Lsn) -> Result<bool, ReplicationError> {
        Ok(true)
    }
}

pub(super) async fn the_default_append_sends_what_it_acknowledges() {
    let entries = (1..=3).map(|lsn| log_entry(1, lsn, "a")).collect();
    for (prev, entries) in [(EMPTY_LOG, entries), ((1, 3), Vec::new())] {
        let client = PlainClient::default();
        let count = entries.len();
        let (_, prev_lsn) = prev;
        let reply = try_call(client.append(NodeId(2), append((1, 1), prev, entries))).await;
        let received = client.received();
        let action = format!(
            "the default append() of {count} entries after LSN {prev_lsn}, to an empty node that \
             then holds {received:?}"
        );
        let is_accepted = matches!(&reply, Some(Ok(reply)) if reply.accepted);
        let rule = "an error or a refusal, unless the node really holds LSNs 1 to 3 (1.12)";
        check(
            !is_accepted || (1..=3).all(|lsn| received.contains(&lsn)),
            &action,
            &reply,
            rule,
        );
    }
}

pub(super) async fn the_default_append_stops_at_a_failed_record() {
    for failing in 1..=3 {
        let client = PlainClient {
            failing_lsn: Some(Lsn(failing)),
            ..PlainClient::default()
        };
        let entries = (1..=3).map(|lsn| log_entry(1, lsn, "a")).collect();
        let request = append((1, 1), EMPTY_LOG, entries);
        let reply = try_call(client.append(NodeId(2), request)).await;
        let is_acknowledged =
            matches!(&reply, Some(Ok(reply)) if reply.accepted && reply.lsn.0 >= failing);
        let action =
            format!("the default append() of LSN 1 to 3, if send_record() fails for LSN {failing}");
        let rule = "no acknowledgement of that record (1.5, 1.12)";
        check(!is_acknowledged, &action, &reply, rule);
    }
}

pub(super) async fn the_default_probe_acknowledges_no_later_record() {
    let client = PlainClient::at_lsn(4);
    let probe = append((1, 1), (1, 2), Vec::new());
    let reply = try_call(client.append(NodeId(2), probe)).await;
    let is_beyond_end = matches!(&reply, Some(Ok(reply)) if reply.accepted && reply.lsn > Lsn(2));
    let action = "the default append() without entries after LSN 2, to a node at LSN 4";
    let rule = "no acknowledgement beyond LSN 2, where the append ends (1.3, 1.5)";
    check(!is_beyond_end, action, &reply, rule);
}
