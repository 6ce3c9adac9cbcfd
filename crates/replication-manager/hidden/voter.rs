//! Scenarios in which one voter must keep its vote and its log through any two events (1.4, 1.7).

use std::sync::Arc;

use testbed::check_eq;
use tokio::time::{sleep, timeout};

use super::board::{Board, Message};
use super::cluster::ElectionCall;
use super::{
    Cluster, ELECTION, EMPTY_LOG, LATENCY, Link, THREE_VOTERS, append, ballot, heartbeat_from,
    log_entry, record, texts, try_call,
};
use crate::{Lsn, NodeId, NodeRole, ReplicationManager, ReplicationMode};

/// The epoch and LSN at which the voter's log ends.
const LOG_END: (u64, u64) = (1, 2);
/// The end of a log that is ahead of the voter's, even after the voter's own writes.
const LONGER_LOG: (u64, u64) = (1, 9);
/// The epoch in which the voter uses its vote.
const EPOCH: u64 = 2;

/// A way to use up the vote of an epoch (1.14).
#[derive(Debug, Clone, Copy)]
enum VoteUse {
    OnBallot,
    Vote,
    PrimaryHeartbeat,
    PrimaryAppend,
    LostElection,
    WonElection,
}

/// The ways in which a node really votes, for another node or for itself.
const VOTES: [VoteUse; 4] = [
    VoteUse::OnBallot,
    VoteUse::Vote,
    VoteUse::LostElection,
    VoteUse::WonElection,
];

/// Something that happens to the voter while no other node answers it.
#[derive(Debug, Clone, Copy)]
enum Event {
    Start,
    Demote,
    PromoteAndWrite,
    StartElection,
    Follow,
    ReplicaHeartbeat,
    OldHeartbeat,
    OldBallot,
    DuplicateApply,
}

fn event_pairs() -> impl Iterator<Item = [Event; 2]> {
    let events = [
        Event::Start,
        Event::Demote,
        Event::PromoteAndWrite,
        Event::StartElection,
        Event::Follow,
        Event::ReplicaHeartbeat,
        Event::OldHeartbeat,
        Event::OldBallot,
        Event::DuplicateApply,
    ];
    let pairs = events
        .into_iter()
        .flat_map(move |first| events.map(|second| [first, second]));
    // The handout does not specify a second `start`.
    pairs.filter(|pair| !matches!(pair, [Event::Start, Event::Start]))
}

/// Node 2 of three, which holds "a" and "b" from epoch 1, and has lost its primary.
struct Voter {
    node: Arc<ReplicationManager>,
    cluster: Cluster,
}

impl Voter {
    async fn new() -> Self {
        let cluster = Cluster::of(&THREE_VOTERS, ReplicationMode::Asynchronous).await;
        cluster.board.part(&[2], &[1, 3], Link::Cut);
        let node = cluster.node(2);
        let entries = vec![log_entry(1, 1, "a"), log_entry(1, 2, "b")];
        node.on_append(append((1, 1), EMPTY_LOG, entries)).await;
        cluster.follow_once(3).await;
        Self { node, cluster }
    }

    /// Returns whether the node has used its vote in `EPOCH`. A refusal breaks no essential rule.
    async fn use_vote(&self, how: VoteUse) -> bool {
        let node = &self.node;
        match how {
            VoteUse::OnBallot => node.on_ballot(ballot(1, EPOCH, LOG_END)).await.granted,
            VoteUse::Vote => try_call(node.vote(NodeId(1), Lsn(2))).await == Some(true),
            VoteUse::PrimaryHeartbeat => {
                self.hear(NodeRole::Primary, EPOCH).await;
                true
            }
            VoteUse::PrimaryAppend => self.send_probe(EPOCH).await,
            VoteUse::LostElection => self.stand(&[1, 3]).await,
            VoteUse::WonElection => self.stand(&[1]).await,
        }
    }

    /// Stands for election, without reaching the `missed` voters with its ballots. Returns whether
    /// the node has stood in `EPOCH`.
    async fn stand(&self, missed: &[u64]) -> bool {
        let board = &self.cluster.board;
        board.heal();
        board.set_for(Message::Ballot, missed, Link::Cut);
        ElectionCall::StartElection.make(&self.node).await;
        board.part(&[2], &[1, 3], Link::Cut);
        self.node.epoch().await.0 == EPOCH
    }

    async fn hear(&self, role: NodeRole, epoch: u64) {
        self.node.on_heartbeat(heartbeat_from(1, role, epoch)).await;
    }

    /// Sends a probe that matches the log, and returns whether it is accepted.
    async fn send_probe(&self, epoch: u64) -> bool {
        let probe = append((1, epoch), LOG_END, Vec::new());
        self.node.on_append(probe).await.accepted
    }

    async fn undergo(&self, events: [Event; 2]) {
        let node = &self.node;
        for event in events {
            match event {
                Event::Start => drop(try_call(node.start()).await),
                Event::Demote => drop(try_call(node.demote()).await),
                Event::PromoteAndWrite => {
                    ElectionCall::Promote.make(node).await;
                    let lsn = node.current_lsn().await.0 + 1;
                    let write = try_call(node.replicate(record(lsn, "own")));
                    let _ = timeout(LATENCY, write).await;
                }
                Event::StartElection => ElectionCall::StartElection.make(node).await,
                Event::Follow => {
                    self.hear(NodeRole::Primary, EPOCH).await;
                    self.send_probe(EPOCH).await;
                }
                Event::ReplicaHeartbeat => self.hear(NodeRole::Replica, EPOCH).await,
                Event::OldHeartbeat => self.hear(NodeRole::Primary, 1).await,
                Event::OldBallot => {
                    node.on_ballot(ballot(3, 1, EMPTY_LOG)).await;
                }
                Event::DuplicateApply => drop(try_call(node.apply(record(1, "a"))).await),
            }
            // Let any living primary expire, so that it is not the reason for a refusal.
            sleep(ELECTION * 3 / 2).await;
        }
    }

    /// Ends the node's tasks, which would otherwise keep running during all later scenarios.
    /// Either a shutdown or dropping the node may do that, so the board must release it too.
    async fn stop(self) {
        try_call(self.node.shutdown()).await;
        Board::locked(&self.cluster.board.nodes).clear();
    }
}

pub(super) async fn no_event_allows_a_forbidden_vote() {
    for how in VOTES {
        for events in event_pairs() {
            let voter = Voter::new().await;
            let has_voted = voter.use_vote(how).await;
            if !has_voted {
                continue;
            }
            voter.undergo(events).await;
            let history = format!(
                "a voter with 2 records, after it used its vote in epoch {EPOCH} ({how:?}), and \
                 after the events {events:?}"
            );

            let reply = voter.node.on_ballot(ballot(3, EPOCH, LONGER_LOG)).await;
            let action = format!("`granted` for another ballot of that epoch, at {history}");
            let rule = "Only a newer epoch gives a voter another vote. (1.7, 1.14)";
            check_eq(&action, reply.granted, false, rule);

            let granted = try_call(voter.node.vote(NodeId(3), Lsn(1))).await == Some(true);
            let action = format!("vote(NodeId(3), Lsn(1)) at {history}");
            let rule = "A voter refuses a candidate whose log is behind its own. (1.7)";
            check_eq(&action, granted, false, rule);
            voter.stop().await;
        }
    }
}

pub(super) async fn a_vote_fences_off_the_old_primary() {
    let following = [VoteUse::PrimaryHeartbeat, VoteUse::PrimaryAppend];
    for how in VOTES.into_iter().chain(following) {
        let voter = Voter::new().await;
        let has_voted = voter.use_vote(how).await;
        if has_voted {
            let action = format!(
                "`accepted` for an append of epoch 1, at a node that has used its vote in epoch \
                 {EPOCH} ({how:?})"
            );
            let rule = "A node refuses an append from an older epoch. (1.4)";
            check_eq(&action, voter.send_probe(1).await, false, rule);
        }
    }
}

pub(super) async fn only_unelected_writes_are_dropped() {
    for events in event_pairs() {
        for epochs_ahead in [0, 1] {
            let voter = Voter::new().await;
            voter.undergo(events).await;
            let epoch = voter.node.epoch().await.0 + epochs_ahead;
            voter.send_probe(epoch).await;

            let action = format!(
                "the log of an isolated replica after the events {events:?}, and a matching probe \
                 of epoch {epoch}"
            );
            let rule = "A node keeps the records that a primary has sent it, and drops those that \
                        it wrote without being elected. (1.4)";
            let expected = vec!["a".to_owned(), "b".to_owned()];
            check_eq(&action, texts(&voter.node).await, expected, rule);
            voter.stop().await;
        }
    }
}
