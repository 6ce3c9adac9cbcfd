//! Heartbeats, failure detection, and the background task that reacts to failures.

use std::sync::Arc;

use tokio::time::{Duration, Instant, MissedTickBehavior, interval};

use crate::cluster::{NodeHealth, ReplicaState};
use crate::error::ReplicationError;
use crate::member::{NodeId, NodeRole};
use crate::message::{HeartbeatReply, HeartbeatRequest};
use crate::node::Node;
use crate::record::Lsn;
use crate::state::Tenure;

impl Node {
    /// Sends one heartbeat to `peer`, and processes the reply.
    pub(crate) async fn exchange(&self, peer: NodeId) -> Result<HeartbeatReply, ReplicationError> {
        let (request, acknowledged) = self.heartbeat_to(peer).await;
        let call = self.client.heartbeat(peer, request);
        let reply = self.call(peer, self.rpc_timeout(), call).await?;
        self.on_heartbeat_reply(peer, &reply, acknowledged).await?;
        Ok(reply)
    }

    /// Builds a heartbeat, and also returns the LSN that `peer` has acknowledged so far.
    async fn heartbeat_to(&self, peer: NodeId) -> (HeartbeatRequest, Option<Lsn>) {
        let state = self.state.lock().await;
        let role = match *self.role.read().await {
            NodeRole::Primary if state.tenure != Tenure::Elected => NodeRole::Candidate,
            role => role,
        };
        let last = state.last_position();
        let request = HeartbeatRequest {
            node_id: self.config.node_id,
            role,
            epoch: state.epoch,
            last_epoch: last.epoch,
            applied_lsn: last.lsn,
        };
        (request, state.matched(peer))
    }

    /// Processes a heartbeat reply. `acknowledged` is the LSN that `peer` had acknowledged when the
    /// heartbeat was sent, so the reply should report at least that much.
    async fn on_heartbeat_reply(
        &self,
        peer: NodeId,
        reply: &HeartbeatReply,
        acknowledged: Option<Lsn>,
    ) -> Result<(), ReplicationError> {
        let mut state = self.state.lock().await;
        self.see_epoch(&mut state, reply.epoch).await;
        let mut verdict = Ok(());
        if reply.primary == Some(peer) && reply.epoch == state.epoch {
            verdict = self.meet_primary(&mut state, peer).await;
        }

        let mut applied = reply.response.applied_lsn;
        // A restarted peer reports less than it acknowledged. If a delayed append has refilled its
        // log with old records, its last entry differs from ours instead.
        let differs = state.log.epoch_at(applied) != Some(reply.last_epoch);
        if acknowledged.is_some_and(|held| applied < held || differs) {
            state.forget_progress(peer);
            self.notify();
        } else {
            // An acknowledgement may have overtaken this answer.
            applied = state
                .matched(peer)
                .map_or(applied, |held| held.max(applied));
        }

        let role = Some(reply.response.role);
        self.record_contact(&state, peer, role, applied).await;
        verdict
    }

    /// Exchanges one heartbeat with every other node.
    pub(crate) async fn send_heartbeat(self: &Arc<Self>) -> Result<(), ReplicationError> {
        let led = self.state.lock().await.tenure == Tenure::Elected;
        self.survey().await;
        if led && self.state.lock().await.tenure != Tenure::Elected {
            return Err(ReplicationError::SplitBrain);
        }
        Ok(())
    }

    /// Sends heartbeats to `peer` for as long as the node runs.
    pub(crate) async fn heartbeat_loop(self: Arc<Self>, peer: NodeId) {
        let mut ticks = every(self.config.heartbeat_interval);
        loop {
            ticks.tick().await;
            // If the call fails, it has already marked the peer as unreachable.
            let _ = self.exchange(peer).await;
        }
    }

    /// Updates the health of all peers, and returns the failed one that has been silent longest.
    /// The lowest id breaks a tie.
    pub(crate) async fn failure_detection(&self) -> Option<NodeId> {
        let now = Instant::now().into_std();
        let mut replicas = self.replicas.write().await;
        let mut failed: Vec<(std::time::Instant, NodeId)> = Vec::new();
        for replica in replicas.values_mut() {
            let silence = now.saturating_duration_since(replica.last_heartbeat);
            replica.health = self.health_after(silence, replica);
            if replica.health == NodeHealth::Failed {
                failed.push((replica.last_heartbeat, replica.node_id));
            }
        }
        failed.into_iter().min().map(|(_, node)| node)
    }

    fn health_after(&self, silence: Duration, replica: &ReplicaState) -> NodeHealth {
        let lags = replica.lag_bytes > self.config.max_lag_bytes;
        if silence >= self.config.election_timeout {
            NodeHealth::Failed
        } else if replica.health == NodeHealth::Unreachable {
            NodeHealth::Unreachable
        } else if lags || silence > self.config.heartbeat_interval * 2 {
            NodeHealth::Degraded
        } else {
            NodeHealth::Healthy
        }
    }

    /// Periodically detects failures. An elected primary then checks its quorum, an appointed one
    /// tries to get elected, and a follower starts a failover if one is due.
    pub(crate) async fn monitor_loop(self: Arc<Self>) {
        let mut ticks = every(self.config.heartbeat_interval / 2);
        let mut not_before = Instant::now();
        loop {
            ticks.tick().await;
            self.failure_detection().await;
            let tenure = self.state.lock().await.tenure;
            match tenure {
                Tenure::Elected => self.check_quorum().await,
                Tenure::Appointed { .. } => drop(self.start_election().await),
                Tenure::Follower | Tenure::Candidate if self.should_fail_over(not_before).await => {
                    let _ = self.auto_failover().await;
                    not_before = Instant::now() + self.failover_delay();
                }
                Tenure::Follower | Tenure::Candidate => {}
            }
        }
    }

    /// Steps down once a majority has been silent for the election timeout: it may have elected
    /// another primary by then.
    async fn check_quorum(&self) {
        let mut state = self.state.lock().await;
        let reached = {
            let replicas = self.replicas.read().await;
            let heard = |id: &&NodeId| {
                replicas
                    .get(*id)
                    .is_some_and(|replica| replica.health != NodeHealth::Failed)
            };
            self.voting_peers().iter().filter(heard).count()
        };
        if !self.has_quorum(1 + reached) && state.tenure == Tenure::Elected {
            self.resign(&mut state).await;
        }
    }

    /// Whether this node has been without a primary for long enough to start a failover.
    /// `not_before` is the end of the backoff after its previous attempt.
    async fn should_fail_over(&self, not_before: Instant) -> bool {
        if !self.config.is_voter(self.config.node_id) {
            return false;
        }
        let wait = self.config.election_timeout + self.failover_delay();
        let waiting_since = self.state.lock().await.waiting_since;
        Instant::now() >= not_before && waiting_since.elapsed() >= wait
    }

    /// The head start of the voters with higher priorities, which makes split votes rare.
    fn failover_delay(&self) -> Duration {
        self.config.heartbeat_interval * self.config.rank(self.config.node_id)
    }
}

/// Creates a timer that does not fire in a burst after it has missed ticks.
fn every(period: Duration) -> tokio::time::Interval {
    let mut ticks = interval(period.max(Duration::from_millis(1)));
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    ticks
}
