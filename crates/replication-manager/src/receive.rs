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
use crate::state::State;

impl Node {
    /// Handles an append. If the sender is the current primary, this node follows it, and stores
    /// the entries if the logs match.
    pub(crate) async fn on_append(&self, request: AppendRequest) -> AppendReply {
        let mut state = self.state.lock().await;
        let primary = request.primary;

        // The sender has been replaced, which the epoch in the refusal tells it.
        if request.epoch < state.epoch {
            return refusal(&state);
        }
        // Only a voter can have been elected, so no other node may change the log.
        if !self.config.is_voter(primary) {
            return refusal(&state);
        }
        // If both nodes were elected in this epoch, log matching cannot tell their entries apart.
        let followed = self
            .follow_primary(&mut state, primary, request.epoch)
            .await;
        if followed.is_err() {
            return refusal(&state);
        }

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
            self.process_heartbeat(&mut state, &request).await;
        }
        HeartbeatReply {
            response: self.heartbeat_response(&state).await,
            epoch: state.epoch,
            last_epoch: state.last_position().epoch,
            primary: state.living_primary(Instant::now(), self.config.election_timeout),
        }
    }

    /// Updates the epoch, the known primary and the sender's state from a heartbeat. A newer
    /// epoch or another primary makes this node step down. The sender's role is taken on trust,
    /// since an observer never reports `Primary`.
    async fn process_heartbeat(&self, state: &mut State, request: &HeartbeatRequest) {
        let sender = request.node_id;
        if request.role == NodeRole::Primary && request.epoch >= state.epoch {
            // After a `SplitBrain` this node has stepped down, and its reply shows that.
            let _ = self.follow_primary(state, sender, request.epoch).await;
        } else {
            self.see_epoch(state, request.epoch).await;
        }

        // A primary that reports another role has stepped down, so there is no need to wait for its
        // timeout. This ignores the epoch, because a restarted primary reports epoch 0. A heartbeat
        // from before its election looks the same, but can at worst allow a needless election.
        if request.role != NodeRole::Primary && state.primary == Some(sender) {
            state.primary = None;
        }

        // An acknowledgement may have overtaken this heartbeat.
        let applied = state
            .matched(sender)
            .map_or(request.applied_lsn, |held| held.max(request.applied_lsn));
        let role = Some(request.role);
        self.record_contact(state, sender, role, applied).await;
    }

    /// Follows the primary of `epoch`, which must not be stale. If this node was elected in the
    /// same epoch, it only steps down, and returns `SplitBrain`.
    async fn follow_primary(
        &self,
        state: &mut State,
        primary: NodeId,
        epoch: Epoch,
    ) -> Result<(), ReplicationError> {
        self.see_epoch(state, epoch).await;
        self.meet_primary(state, primary).await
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
        let parties = [request.candidate, self.config.node_id];
        let may_vote = parties.iter().all(|&node| self.config.is_voter(node));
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

    /// Appends one record to a replica's log, and ignores a duplicate. Fails with `SplitBrain` on a
    /// primary, and with `Wal` if the record leaves a gap or its LSN holds a different record.
    pub(crate) async fn apply(&self, record: WalRecord) -> Result<(), ReplicationError> {
        let mut state = self.state.lock().await;
        if state.tenure.is_primary() {
            return Err(ReplicationError::SplitBrain);
        }

        let lsn = record.lsn;
        let next = state.log.last_lsn().next();
        if let Some(held) = state.log.get(lsn) {
            return check_duplicate(&held.record, &record);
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

/// The reply to an append whose sender this node does not follow.
fn refusal(state: &State) -> AppendReply {
    AppendReply {
        epoch: state.epoch,
        accepted: false,
        lsn: state.log.last_lsn(),
    }
}

/// Checks that `record` is a duplicate of the record that the log holds at its LSN.
fn check_duplicate(held: &WalRecord, record: &WalRecord) -> Result<(), ReplicationError> {
    if held.data == record.data && held.timestamp == record.timestamp {
        return Ok(());
    }
    Err(ReplicationError::Wal(format!(
        "another record is already at {}",
        held.lsn.0
    )))
}
