//! Beyond the handout, which calls it optional: PreVote. A solution may start an election as soon as its timer fires.

use tokio::time::{Duration, Instant};

use super::{Driver, Outbox};
use crate::restartable_raft::{Id, Term, VoteRequest, VoteResponse};

impl Driver {
    /// Asks who would vote for this node in the next term, without entering that term.
    pub(super) fn start_pre_vote(&mut self, now: Instant) {
        self.election_deadline = now + self.raft.first_timeout();
        self.pre_votes.clear();
        self.links.request_pre_votes(&VoteRequest {
            term: self.raft.term() + 1,
            candidate: Id::from(self.shared.config.node_id),
            last_index: self.raft.last_index(),
            last_term: self.raft.last_term(),
        });
    }

    /// Whether this node would vote for the candidate. It would not as long as it hears a leader: a node
    /// that is cut off from the leader alone must not depose it (PreVote, Ongaro 2014, section 9.6).
    pub(super) fn pre_vote(&self, request: &VoteRequest) -> VoteResponse {
        let term = self.raft.term();
        let min_silence = Duration::from_millis(self.shared.config.election_timeout_ms / 2);
        let has_leader = self.raft.leads()
            || self
                .leader_heard_at
                .is_some_and(|at| at.elapsed() < min_silence);
        let vote = self.raft.vote();
        let has_vote = request.term > term
            || request.term == term && vote.is_none_or(|id| id == request.candidate);
        // The election restriction (§5.4.1).
        let own_log = (self.raft.last_term(), self.raft.last_index());
        let is_up_to_date = (request.last_term, request.last_index) >= own_log;
        VoteResponse {
            term,
            granted: !has_leader && has_vote && is_up_to_date,
        }
    }

    /// Starts an election once a majority would vote for this node. A node that hears no answers never
    /// does, and so deposes no leader.
    pub(super) fn count_pre_vote(
        &mut self,
        from: Id,
        term: Term,
        response: VoteResponse,
        outbox: &mut Outbox,
    ) {
        if response.granted && term == self.raft.term() + 1 && !self.raft.leads() {
            self.pre_votes.insert(from);
            if self.links.are_majority(&self.pre_votes) {
                self.pre_votes.clear();
                outbox.effects.extend(self.raft.on_election_timeout());
                self.gauges.stood_for_election();
            }
        } else if response.term > self.raft.term() {
            let refusal = VoteResponse {
                granted: false,
                ..response
            };
            outbox
                .effects
                .extend(self.raft.on_vote_response(from, refusal));
        }
    }
}
