//! The handlers for incoming appends, heartbeats and ballots.

use tokio::time::Instant;

use crate::error::ReplicationError;
use crate::member::{NodeId, NodeRole};
use crate::message::{
    AppendReply, AppendRequest, BallotReply, BallotRequest, HeartbeatReply, HeartbeatRequest,
    HeartbeatResponse,
};
use crate::node::Node;
use crate::record::{Epoch, LogEntry, Lsn, WalRecord};
use crate::state::{State, Tenure};

impl Node {
    /// Handles an append. Unless its epoch is stale, this node follows the sender, and stores the
    /// entries if the logs match.
    pub(crate) async fn on_append(&self, request: AppendRequest) -> AppendReply {
        let mut state = self.state.lock().await;
        let stale = request.epoch < state.epoch || !self.config.is_voter(request.primary);
        if stale
            || !self
                .follow_primary(&mut state, request.primary, request.epoch)
                .await
        {
            let lsn = state.log.last_lsn();
            return AppendReply {
                epoch: state.epoch,
                accepted: false,
                lsn,
            };
        }

        let primary = request.primary;
        let prev = request.prev_lsn;
        let reply = state.accept(request);

        // The primary's log reaches at least as far as this append.
        let seen = prev.max(reply.lsn);
        let role = Some(NodeRole::Primary);
        self.record_contact(&state, primary, role, seen).await;
        reply
    }

    /// Handles a heartbeat, and replies with this node's resulting state.
    pub(crate) async fn on_heartbeat(&self, request: HeartbeatRequest) -> HeartbeatReply {
        let mut state = self.state.lock().await;
        if self.config.knows(request.node_id) {
            self.record_heartbeat(&mut state, &request).await;
        }
        HeartbeatReply {
            response: self.heartbeat_response(&state).await,
            epoch: state.epoch,
            last_epoch: state.last_position().epoch,
            primary: state.living_primary(Instant::now(), self.config.election_timeout),
        }
    }

    /// Updates the epoch, the known primary and the sender's state from a heartbeat.
    async fn record_heartbeat(&self, state: &mut State, request: &HeartbeatRequest) {
        let sender = request.node_id;
        if request.role == NodeRole::Primary && request.epoch >= state.epoch {
            self.follow_primary(state, sender, request.epoch).await;
        } else {
            self.see_epoch(state, request.epoch).await;
        }
        if request.role != NodeRole::Primary && state.primary == Some(sender) {
            // The primary has stepped down, so there is no need to wait for its timeout.
            state.primary = None;
        }

        // An acknowledgement may have overtaken this heartbeat.
        let applied = state
            .matched(sender)
            .map_or(request.applied_lsn, |held| held.max(request.applied_lsn));
        let role = Some(request.role);
        self.record_contact(state, sender, role, applied).await;
    }

    /// Follows the primary of `epoch`, which must not be stale. Returns false if this node was
    /// elected in the same epoch.
    async fn follow_primary(&self, state: &mut State, primary: NodeId, epoch: Epoch) -> bool {
        self.see_epoch(state, epoch).await;
        self.meet_primary(state, primary).await.is_ok()
    }

    async fn heartbeat_response(&self, state: &State) -> HeartbeatResponse {
        HeartbeatResponse {
            node_id: self.config.node_id,
            role: *self.role.read().await,
            applied_lsn: state.last_position().lsn,
            timestamp: u64::try_from(self.created_at.elapsed().as_millis()).unwrap_or(u64::MAX),
        }
    }

    /// Handles a ballot. A node that knows a living primary does not even adopt the epoch, so that
    /// a partitioned candidate cannot depose that primary (Raft thesis §4.2.3).
    pub(crate) async fn on_ballot(&self, request: BallotRequest) -> BallotReply {
        let mut state = self.state.lock().await;
        let now = Instant::now();
        let voters = [request.candidate, self.config.node_id];
        let may_vote = voters.iter().all(|&node| self.config.is_voter(node));
        let living = state.living_primary(now, self.config.election_timeout);
        if !may_vote || living.is_some() {
            return BallotReply {
                epoch: state.epoch,
                granted: false,
            };
        }

        self.see_epoch(&mut state, request.epoch).await;
        let granted = state.grant(&request, now);
        BallotReply {
            epoch: state.epoch,
            granted,
        }
    }

    /// Handles a vote request without epochs, by treating it as a ballot for the next epoch.
    pub(crate) async fn vote(&self, candidate: NodeId, candidate_lsn: Lsn) -> bool {
        let request = {
            let state = self.state.lock().await;
            BallotRequest {
                candidate,
                epoch: state.epoch.next(),
                last_epoch: state.last_position().epoch,
                last_lsn: candidate_lsn,
            }
        };
        self.on_ballot(request).await.granted
    }

    /// Appends one record to a replica's log, and ignores a duplicate.
    pub(crate) async fn apply(&self, record: WalRecord) -> Result<(), ReplicationError> {
        let mut state = self.state.lock().await;
        if state.tenure != Tenure::Follower {
            return Err(ReplicationError::SplitBrain);
        }

        let lsn = record.lsn;
        let next = state.log.last_lsn().next();
        if let Some(held) = state.log.get(lsn) {
            return same_record(&held.record, &record);
        }
        if lsn != next {
            let why = format!("record {} does not follow: the next is {}", lsn.0, next.0);
            return Err(ReplicationError::Wal(why));
        }

        let epoch = state.epoch;
        state.log.push(LogEntry { epoch, record });
        self.notify();
        Ok(())
    }
}

/// Checks that `record` is a duplicate of the record that the log holds at its LSN.
fn same_record(held: &WalRecord, record: &WalRecord) -> Result<(), ReplicationError> {
    if held.data == record.data && held.timestamp == record.timestamp {
        return Ok(());
    }
    Err(ReplicationError::Wal(format!(
        "another record is already at {}",
        held.lsn.0
    )))
}
