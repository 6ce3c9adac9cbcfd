//! An in-memory network with faulty links, and the client through which a node uses it.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard};

use testbed::lock;
use tokio::time::sleep;

use super::journal::{Event, Journal};
use super::{LATE, LATENCY, heartbeat_from, try_call};
use crate::{
    AppendReply, AppendRequest, BallotReply, BallotRequest, HeartbeatReply, HeartbeatRequest,
    HeartbeatResponse, LogEntry, Lsn, NodeId, NodeRole, ReplicationClient, ReplicationError,
    ReplicationManager, WalRecord,
};

/// A fault of the link from a caller to a receiver.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Link {
    /// The call fails.
    Cut,
    /// The call never ends.
    Silent,
    /// The request arrives, but the call fails.
    LosesAnswers,
    /// The request arrives, and its answer is delayed by `LATE`.
    AnswersLate,
}

/// A kind of call, to which a fault can be limited.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Message {
    Heartbeat,
    /// An append without entries.
    Probe,
    /// An append with entries.
    Records,
    Ballot,
    Nomination,
}

/// A ballot that was granted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Vote {
    pub(super) epoch: u64,
    pub(super) voter: u64,
    pub(super) candidate: u64,
}

/// The network, which connects the nodes' calls like a switchboard.
#[derive(Default)]
pub(crate) struct Board {
    pub(super) nodes: Mutex<BTreeMap<u64, Arc<ReplicationManager>>>,
    pub(super) links: Mutex<HashMap<(u64, u64), Link>>,
    /// Faults that affect one kind of call to one receiver.
    message_faults: Mutex<HashMap<(Message, u64), Link>>,
    votes: Mutex<Vec<Vote>>,
    /// The LSN of every record that was carried, by sender and receiver.
    carried: Mutex<HashMap<(u64, u64), Vec<u64>>>,
    /// The most record data, in bytes, that one append has carried.
    largest_append: Mutex<usize>,
    pub(super) journal: Journal,
}

impl Board {
    pub(super) fn with_journal(journal: Journal) -> Self {
        Self {
            journal,
            ..Self::default()
        }
    }

    pub(super) fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
        lock(mutex)
    }

    /// Sets the link from `from` to `to`, one way.
    pub(crate) fn set(&self, from: u64, to: u64, link: Link) {
        lock(&self.links).insert((from, to), link);
    }

    /// Gives every link between the two groups this fault, in both directions.
    pub(crate) fn part(&self, left: &[u64], right: &[u64], link: Link) {
        for &l in left {
            for &r in right {
                self.set(l, r, link);
                self.set(r, l, link);
            }
        }
    }

    /// Gives one kind of call to the `receivers` this fault, whichever node makes it.
    pub(super) fn set_for(&self, message: Message, receivers: &[u64], link: Link) {
        for &to in receivers {
            lock(&self.message_faults).insert((message, to), link);
        }
    }

    /// Restores every link.
    pub(crate) fn heal(&self) {
        lock(&self.links).clear();
        lock(&self.message_faults).clear();
    }

    pub(super) fn record_vote(&self, vote: Vote) {
        lock(&self.votes).push(vote);
    }

    pub(super) fn votes(&self) -> Vec<Vote> {
        lock(&self.votes).clone()
    }

    /// The LSNs of the records carried from `from` to `to` since the last `forget_traffic`.
    pub(crate) fn carried(&self, from: u64, to: u64) -> Vec<u64> {
        let carried = lock(&self.carried);
        carried.get(&(from, to)).cloned().unwrap_or_default()
    }

    pub(crate) fn forget_traffic(&self) {
        lock(&self.carried).clear();
    }

    pub(crate) fn largest_append(&self) -> usize {
        *lock(&self.largest_append)
    }

    fn record_traffic(&self, from: u64, to: u64, entries: &[LogEntry]) {
        let bytes = entries.iter().map(|entry| entry.record.data.len()).sum();
        let largest = self.largest_append().max(bytes);
        *lock(&self.largest_append) = largest;
        let lsns = entries.iter().map(|entry| entry.record.lsn.0);
        lock(&self.carried)
            .entry((from, to))
            .or_default()
            .extend(lsns);
    }
}

/// The client of one node on the board.
pub(super) struct Line {
    pub(super) from: u64,
    pub(super) board: Arc<Board>,
}

impl Line {
    fn fault(&self, message: Message, to: NodeId) -> Option<Link> {
        let of_link = lock(&self.board.links).get(&(self.from, to.0)).copied();
        let message_faults = lock(&self.board.message_faults);
        of_link.or(message_faults.get(&(message, to.0)).copied())
    }

    /// Returns the receiver after the latency, if the request gets through.
    async fn reach(
        &self,
        message: Message,
        to: NodeId,
    ) -> Result<Arc<ReplicationManager>, ReplicationError> {
        sleep(LATENCY).await;
        match self.fault(message, to) {
            Some(Link::Cut) => return Err(ReplicationError::NodeUnreachable(to)),
            Some(Link::Silent) => std::future::pending::<()>().await,
            Some(Link::LosesAnswers | Link::AnswersLate) | None => {}
        }
        let node = lock(&self.board.nodes).get(&to.0).cloned();
        node.ok_or(ReplicationError::NodeUnreachable(to))
    }

    /// Returns the receiver's answer, unless the link loses it.
    async fn deliver_answer<T>(
        &self,
        message: Message,
        to: NodeId,
        answer: T,
    ) -> Result<T, ReplicationError> {
        match self.fault(message, to) {
            None => Ok(answer),
            Some(Link::AnswersLate) => {
                sleep(LATE).await;
                Ok(answer)
            }
            Some(_) => Err(ReplicationError::NodeUnreachable(to)),
        }
    }
}

#[async_trait::async_trait]
impl ReplicationClient for Line {
    async fn send_record(&self, node: NodeId, record: &WalRecord) -> Result<(), ReplicationError> {
        let other = self.reach(Message::Records, node).await?;
        let answer = other.apply(record.clone()).await;
        self.deliver_answer(Message::Records, node, answer).await?
    }

    async fn send_heartbeat(&self, node: NodeId) -> Result<HeartbeatResponse, ReplicationError> {
        let other = self.reach(Message::Heartbeat, node).await?;
        let request = heartbeat_from(self.from, NodeRole::Replica, 0);
        let answer = other.on_heartbeat(request).await.response;
        self.deliver_answer(Message::Heartbeat, node, answer).await
    }

    async fn request_vote(
        &self,
        node: NodeId,
        candidate: NodeId,
        lsn: Lsn,
    ) -> Result<bool, ReplicationError> {
        let other = self.reach(Message::Ballot, node).await?;
        let answer = other.vote(candidate, lsn).await;
        self.deliver_answer(Message::Ballot, node, answer).await
    }

    async fn append(
        &self,
        node: NodeId,
        request: AppendRequest,
    ) -> Result<AppendReply, ReplicationError> {
        let message = if request.entries.is_empty() {
            Message::Probe
        } else {
            Message::Records
        };
        let other = self.reach(message, node).await?;
        self.board
            .record_traffic(self.from, node.0, &request.entries);

        let (from, to) = (self.from, node.0);
        let epoch = request.epoch.0;
        let journal = &self.board.journal;
        let writes = journal.writes(&request.entries);
        let answer = other.on_append(request).await;
        let accepted = answer.accepted;
        journal.add(|| Event::Append {
            from,
            to,
            epoch,
            writes,
            accepted,
        });
        self.deliver_answer(message, node, answer).await
    }

    async fn heartbeat(
        &self,
        node: NodeId,
        request: HeartbeatRequest,
    ) -> Result<HeartbeatReply, ReplicationError> {
        let other = self.reach(Message::Heartbeat, node).await?;
        let answer = other.on_heartbeat(request).await;
        self.deliver_answer(Message::Heartbeat, node, answer).await
    }

    async fn ballot(
        &self,
        node: NodeId,
        request: BallotRequest,
    ) -> Result<BallotReply, ReplicationError> {
        let other = self.reach(Message::Ballot, node).await?;
        let (from, to) = (self.from, node.0);
        let epoch = request.epoch.0;
        let last_lsn = request.last_lsn.0;
        let journal = &self.board.journal;

        let answer = other.on_ballot(request).await;
        let granted = answer.granted;
        if granted {
            self.board.record_vote(Vote {
                epoch,
                voter: to,
                candidate: from,
            });
        }
        journal.add(|| Event::Ballot {
            from,
            to,
            epoch,
            last_lsn,
            granted,
        });

        let answer = self.deliver_answer(Message::Ballot, node, answer).await?;
        if granted {
            journal.add(|| Event::Vote {
                from: to,
                to: from,
                epoch,
            });
        }
        Ok(answer)
    }

    async fn nominate(&self, node: NodeId) -> Result<Option<NodeId>, ReplicationError> {
        let other = self.reach(Message::Nomination, node).await?;
        let answer = try_call(other.on_nominate()).await.flatten();
        self.deliver_answer(Message::Nomination, node, answer).await
    }
}
