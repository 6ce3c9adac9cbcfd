//! Calls to the other nodes, and what their responses prove. `nextIndex` and `matchIndex` are not here, but in the member.

mod backoff;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use http::{Request, header};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::{Duration, Instant, timeout};

use crate::catalogue::Catalogue;
use crate::restartable_raft::{
    AppendRequest, AppendResponse, Command, Id, Index, RestartableRaft, Term, VoteRequest,
    VoteResponse,
};
use crate::shared::{Input, Shared};
use crate::wire::{APPEND, PRE_VOTE, To, VOTE};

pub(super) struct Links {
    shared: Arc<Shared>,
    links: BTreeMap<Id, Link>,
    /// The number of the next AppendEntries, to any node. It only grows, so numbers give the order of sending.
    next_call: u64,
    /// Dropping it cancels the calls that are still open.
    calls: JoinSet<()>,
}

/// What this node knows of one other node.
struct Link {
    address: String,
    /// The unanswered call that carries entries. While there is one, this follower gets only heartbeats.
    in_flight: Option<u64>,
    /// Until then a later answer does not mean that a snapshot is lost: it may still be on its way.
    snapshot_until: Option<Instant>,
    /// How often a snapshot was sent without an answer.
    snapshots_sent: u32,
    /// A linearizable read needs this follower's next reply.
    heartbeat_due: bool,
    sent_at: Option<Instant>,
    /// Any sign of life, in any term.
    heard_at: Option<Instant>,
    /// The highest call that it has answered in this term. So it was still in this term after that call was sent.
    acked_call: Option<u64>,
    /// When it last answered this node as its leader, or when this node became the leader.
    acked_at: Option<Instant>,
    /// The `leaderCommit` of the last call.
    sent_commit: Index,
}

impl Links {
    pub(super) fn new(shared: &Arc<Shared>) -> Self {
        let link = |address: &String| Link {
            address: address.clone(),
            in_flight: None,
            snapshot_until: None,
            snapshots_sent: 0,
            heartbeat_due: false,
            sent_at: None,
            heard_at: None,
            acked_call: None,
            acked_at: None,
            sent_commit: 0,
        };
        let nodes = (1..).zip(&shared.config.cluster_nodes);
        let others = nodes.filter(|(id, _)| *id != Id::from(shared.config.node_id));
        Self {
            links: others.map(|(id, address)| (id, link(address))).collect(),
            shared: shared.clone(),
            next_call: 0,
            calls: JoinSet::new(),
        }
    }

    pub(super) fn next_call(&self) -> u64 {
        self.next_call
    }

    /// Forgets the responses of earlier terms, which prove nothing about the new one.
    pub(super) fn start_leadership(&mut self) {
        for link in self.links.values_mut() {
            link.in_flight = None;
            link.snapshot_until = None;
            link.snapshots_sent = 0;
            link.acked_call = None;
            link.acked_at = Some(Instant::now());
            link.sent_commit = 0;
        }
    }

    /// Lets the next round go to every follower, even if there is no news for it.
    pub(super) fn force_heartbeat(&mut self) {
        self.links
            .values_mut()
            .for_each(|link| link.heartbeat_due = true);
    }

    pub(super) fn note_contact(&mut self, from: Id) {
        if let Some(link) = self.links.get_mut(&from) {
            link.heard_at = Some(Instant::now());
        }
    }

    /// Records the outcome of an AppendEntries, and returns the response. `None` is a call that has failed or timed out.
    pub(super) fn note_response(
        &mut self,
        from: Id,
        call: u64,
        response: Option<AppendResponse>,
        term: Term,
    ) -> Option<AppendResponse> {
        let link = self.links.get_mut(&from)?;
        if response.is_none() {
            // The backoff is for slow transfers. A node that was unreachable must not wait for it.
            link.snapshots_sent = 0;
        }
        // A response to a later call means that the earlier one is probably lost, so its entries may be sent again.
        // Only a snapshot is slow enough to be overtaken.
        let is_overtaken = link
            .snapshot_until
            .is_some_and(|until| Instant::now() < until);
        if link.in_flight.is_some_and(|in_flight| in_flight <= call)
            && !(is_overtaken && link.in_flight != Some(call))
        {
            link.in_flight = None;
        }
        let response = response?;
        self.note_contact(from);
        if response.term == term
            && let Some(link) = self.links.get_mut(&from)
        {
            link.acked_call = link.acked_call.max(Some(call));
            link.acked_at = Some(Instant::now());
        }
        Some(response)
    }

    /// Whether a majority, this node included, has lately been heard.
    pub(super) fn has_heard_majority(&self) -> bool {
        let window = self.majority_timeout();
        self.is_majority(|link| link.heard_within(window))
    }

    /// Check-quorum: whether a majority, this node included, has lately answered this leader in its term.
    pub(super) fn has_quorum(&self) -> bool {
        let window = self.majority_timeout();
        self.is_majority(|link| link.acked_at.is_some_and(|at| at.elapsed() <= window))
    }

    /// A majority that has been silent for longer has another leader, or needs one.
    fn majority_timeout(&self) -> Duration {
        Duration::from_millis(self.shared.config.election_timeout_ms * 2)
    }

    /// Whether these other nodes and this one are a majority.
    pub(super) fn are_majority(&self, others: &BTreeSet<Id>) -> bool {
        let others = self.links.keys().filter(|id| others.contains(id)).count();
        (1 + others) * 2 > self.nodes()
    }

    /// Whether a majority has answered `call` or a later one in this term. If so, no later leader was elected before `call`.
    pub(super) fn is_confirmed_since(&self, call: u64) -> bool {
        self.is_majority(|link| link.acked_call.is_some_and(|acked_call| acked_call >= call))
    }

    pub(super) fn nodes(&self) -> usize {
        1 + self.links.len()
    }

    /// How many nodes were heard lately, this one included.
    pub(super) fn healthy(&self) -> usize {
        1 + self
            .links
            .values()
            .filter(|link| self.is_healthy(link))
            .count()
    }

    /// Whether all healthy followers have all entries.
    pub(super) fn all_caught_up(&self, raft: &RestartableRaft<Catalogue>) -> bool {
        let healthy = self.links.iter().filter(|(_, link)| self.is_healthy(link));
        healthy
            .into_iter()
            .all(|(&id, _)| raft.confirmed_by(id) == raft.last_index())
    }

    fn is_healthy(&self, link: &Link) -> bool {
        let window = self.shared.config.node_reconnect_timeout_ms;
        link.heard_within(Duration::from_millis(window))
    }

    fn is_majority(&self, counts: impl Fn(&Link) -> bool) -> bool {
        let others = self.links.values().filter(|link| counts(link)).count();
        (1 + others) * 2 > 1 + self.links.len()
    }

    /// Asks all others whether they would vote for this node.
    pub(super) fn request_pre_votes(&mut self, request: &VoteRequest) {
        let others: Vec<Id> = self.links.keys().copied().collect();
        for to in others {
            let term = request.term;
            self.send_vote_request(to, PRE_VOTE, request.clone(), move |response| {
                Input::PreVoteResponse(to, term, response)
            });
        }
    }

    pub(super) fn request_vote(&mut self, to: Id, request: VoteRequest) {
        self.send_vote_request(to, VOTE, request, move |response| {
            Input::VoteResponse(to, response)
        });
    }

    fn send_vote_request(
        &mut self,
        to: Id,
        path: &'static str,
        message: VoteRequest,
        input: impl FnOnce(VoteResponse) -> Input + Send + 'static,
    ) {
        let Some(link) = self.links.get(&to) else {
            return;
        };
        let limit = Duration::from_millis(self.shared.config.election_timeout_ms);
        let address = link.address.clone();
        let call = call_peer(
            self.shared.clone(),
            address,
            path,
            To { to, message },
            false,
        );
        let shared = self.shared.clone();
        self.spawn_call(async move {
            if let Ok(Some(response)) = timeout(limit, call).await {
                shared.send_input(input(response));
            }
        });
    }

    /// Sends entries if the last ones were answered, and a heartbeat if it is time for one.
    pub(super) fn send_append_entries(&mut self, to: Id, mut request: AppendRequest<Catalogue>) {
        let Some(link) = self.links.get_mut(&to) else {
            return;
        };
        let config = &self.shared.config;
        let interval = Duration::from_millis(config.heartbeat_interval_ms);
        if link.in_flight.is_some() {
            request.entries.clear();
        }
        let now = Instant::now();
        let due = link.sent_at.is_none_or(|sent| now - sent >= interval);
        let news = !request.entries.is_empty() || request.commit > link.sent_commit;
        if !(due || news || link.heartbeat_due) {
            return;
        }
        let call = self.next_call;
        self.next_call += 1;
        link.heartbeat_due = false;
        link.sent_at = Some(now);
        link.sent_commit = request.commit;
        let snapshot = request.entries.first().map(|entry| &*entry.command);
        let snapshot = match snapshot {
            Some(Command::Snapshot(state)) => Some(state.size()),
            _ => None,
        };
        if !request.entries.is_empty() {
            link.in_flight = Some(call);
            link.snapshot_until =
                snapshot.map(|size| now + backoff::snapshot_time(size, link.snapshots_sent));
            link.snapshots_sent = snapshot.map_or(0, |_| link.snapshots_sent + 1);
        }
        let limit = if snapshot.is_some() {
            config.snapshot_recovery_timeout_ms
        } else {
            config.request_timeout_ms
        };
        let rpc = call_peer(
            self.shared.clone(),
            link.address.clone(),
            APPEND,
            To {
                to,
                message: request,
            },
            snapshot.is_some(),
        );
        let shared = self.shared.clone();
        self.spawn_call(async move {
            let response = timeout(Duration::from_millis(limit), rpc).await;
            shared.send_input(Input::AppendResponse(to, call, response.ok().flatten()));
        });
    }

    fn spawn_call(&mut self, call: impl Future<Output = ()> + Send + 'static) {
        while self.calls.try_join_next().is_some() {}
        self.calls.spawn(call);
    }
}

impl Link {
    fn heard_within(&self, time: Duration) -> bool {
        self.heard_at.is_some_and(|heard| heard.elapsed() <= time)
    }
}

/// `None` if the call fails or the response cannot be parsed.
async fn call_peer<Q: Serialize + Send + 'static, A: DeserializeOwned>(
    shared: Arc<Shared>,
    address: String,
    path: &str,
    message: To<Q>,
    is_large: bool,
) -> Option<A> {
    let write = move || serde_json::to_vec(&message);
    let body = if is_large {
        // The loop would wait for it otherwise.
        spawn_blocking(write).await.ok()?
    } else {
        write()
    };
    let body = body.ok()?;
    let request = Request::post(path)
        .header(header::CONTENT_TYPE, "application/json")
        .body(Bytes::from(body))
        .ok()?;
    let answer = shared.peers.call(&address, request).await.ok()?;
    serde_json::from_slice(answer.body()).ok()
}
