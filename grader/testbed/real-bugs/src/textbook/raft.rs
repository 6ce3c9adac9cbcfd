//! Raft with a fixed membership. Reads go through the log, and any node forwards requests.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use testbed::sim::{Boot, Io, NodeId, RequestId, Service, ms};

use super::{QUORUM, Request, apply};

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Mistake {
    ForgetsVote,
    CountsOldVotes,
    ComparesOnlyLogLengths,
    AlwaysTruncates,
    CommitsOldTerms,
    ReadsLocally,
    SendsBeforeSync,
}

pub const MISTAKES: &[Mistake] = &[
    Mistake::ForgetsVote,
    Mistake::CountsOldVotes,
    Mistake::ComparesOnlyLogLengths,
    Mistake::AlwaysTruncates,
    Mistake::CommitsOldTerms,
    Mistake::ReadsLocally,
    Mistake::SendsBeforeSync,
];

type Term = u64;

#[derive(Debug, Clone, Copy)]
pub struct Entry {
    term: Term,
    id: RequestId,
    request: Request,
}

#[derive(Debug, Clone)]
pub enum Message {
    Forward(RequestId, Request),
    AskVote {
        term: Term,
        /// The term of the candidate's last entry, and the length of its log.
        last: (Term, usize),
    },
    Vote {
        term: Term,
    },
    Append {
        term: Term,
        /// The term and the index, counted from 1, of the entry that precedes `entries`.
        previous: (Term, usize),
        entries: Vec<Entry>,
        commit: usize,
    },
    Appended {
        term: Term,
        length: usize,
    },
    Refused {
        term: Term,
        commit: usize,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    Election,
    Heartbeat,
    Synced,
}

#[derive(Clone, Default)]
pub struct Durable {
    term: Term,
    vote: Option<NodeId>,
    log: Vec<Entry>,
}

#[derive(Default)]
pub struct Node {
    mistake: Option<Mistake>,
    durable: Durable,
    /// Whether `flush` has to write `durable` to the disk.
    is_dirty: bool,
    leader: Option<NodeId>,
    /// The votes for this node, while it is a candidate.
    votes: BTreeSet<NodeId>,
    /// For each follower, the number of log entries that precede the next `Append`.
    next: BTreeMap<NodeId, usize>,
    /// The number of log entries that have been committed and applied to `value`.
    commit: usize,
    value: u64,
    outbox: Vec<(NodeId, Message)>,
    /// For each pending sync, the messages to send after it.
    unsynced: VecDeque<Vec<(NodeId, Message)>>,
}

impl Node {
    pub fn boot(mut boot: Boot<Vec<Durable>>, mistake: Option<Mistake>) -> Self {
        let mut durable = boot.durable.pop().unwrap_or_default();
        if mistake == Some(Mistake::ForgetsVote) {
            durable.vote = None;
        }
        Self {
            mistake,
            durable,
            ..Self::default()
        }
    }

    fn makes(&self, mistake: Mistake) -> bool {
        self.mistake == Some(mistake)
    }

    /// Returns the term of the entry at `index`, or `None` if the log is too short. As in the
    /// paper, the first entry has index 1, and index 0 has term 0.
    fn term_at(&self, index: usize) -> Option<Term> {
        let prefix = self.durable.log.get(..index)?;
        Some(prefix.last().map_or(0, |entry| entry.term))
    }

    fn last_term_and_length(&self) -> (Term, usize) {
        let length = self.durable.log.len();
        (self.term_at(length).unwrap_or(0), length)
    }

    fn enter_term(&mut self, term: Term) {
        self.durable.term = term;
        self.durable.vote = None;
        self.is_dirty = true;
        self.leader = None;
        self.votes.clear();
        self.next.clear();
    }

    fn start_election(&mut self, io: &mut Io<'_, Self>) {
        self.enter_term(self.durable.term + 1);
        self.durable.vote = Some(io.id());
        self.votes.insert(io.id());

        let request = Message::AskVote {
            term: self.durable.term,
            last: self.last_term_and_length(),
        };
        for node in others(io) {
            self.outbox.push((node, request.clone()));
        }
        restart_election_timer(io);
    }

    fn become_leader(&mut self, io: &mut Io<'_, Self>) {
        self.votes.clear();
        self.leader = Some(io.id());
        let length = self.durable.log.len();
        self.next = others(io).map(|node| (node, length)).collect();
        self.replicate(io);
    }

    fn replicate(&mut self, io: &mut Io<'_, Self>) {
        for (&follower, &next) in &self.next {
            let next = next.min(self.durable.log.len());
            let append = Message::Append {
                term: self.durable.term,
                previous: (self.term_at(next).unwrap_or(0), next),
                entries: self.durable.log[next..].to_vec(),
                commit: self.commit,
            };
            self.outbox.push((follower, append));
            io.set_timer(Timer::Heartbeat, ms(30));
        }
    }

    fn propose(&mut self, id: RequestId, request: Request, io: &mut Io<'_, Self>) {
        let has_committed_in_term = self.term_at(self.commit) == Some(self.durable.term);
        if request == Request::Read && has_committed_in_term && self.makes(Mistake::ReadsLocally) {
            io.respond(id, self.value);
        } else if self.durable.log.iter().all(|entry| entry.id != id) {
            self.durable.log.push(Entry {
                term: self.durable.term,
                id,
                request,
            });
            self.is_dirty = true;
            self.replicate(io);
        }
    }

    fn commit_up_to(&mut self, length: usize, io: &mut Io<'_, Self>) {
        for entry in self.durable.log.iter().take(length).skip(self.commit) {
            io.respond(entry.id, apply(&mut self.value, &entry.request));
            self.commit += 1;
        }
    }

    /// Stores `entries` after the first `after` entries of the log, and drops a conflicting suffix.
    fn store_entries(&mut self, after: usize, entries: &[Entry]) {
        if self.makes(Mistake::AlwaysTruncates) {
            self.durable.log.truncate(after);
        }
        for (index, entry) in (after..).zip(entries) {
            if self.term_at(index + 1) != Some(entry.term) {
                self.durable.log.truncate(index);
                self.durable.log.push(*entry);
                self.is_dirty = true;
            }
        }
    }

    /// Handles a message whose term is at most the node's own.
    fn handle(&mut self, from: NodeId, message: Message, io: &mut Io<'_, Self>) {
        let own_term = self.durable.term;
        let is_leader = self.leader == Some(io.id());
        let is_candidate = !self.votes.is_empty();

        match message {
            Message::Forward(id, request) if is_leader => self.propose(id, request, io),
            Message::AskVote { term, last } if term == own_term => {
                let own_last = self.last_term_and_length();
                let is_up_to_date = if self.makes(Mistake::ComparesOnlyLogLengths) {
                    last.1 >= own_last.1
                } else {
                    last >= own_last
                };
                if is_up_to_date && self.durable.vote.is_none_or(|vote| vote == from) {
                    self.durable.vote = Some(from);
                    self.is_dirty = true;
                    self.outbox.push((from, Message::Vote { term }));
                    restart_election_timer(io);
                }
            }
            Message::Vote { term } if is_candidate => {
                if term == own_term || self.makes(Mistake::CountsOldVotes) {
                    self.votes.insert(from);
                }
                if self.votes.len() >= QUORUM {
                    self.become_leader(io);
                }
            }
            Message::Append {
                term,
                previous: (previous_term, after),
                entries,
                commit,
            } => {
                if term == own_term {
                    self.leader = Some(from);
                    self.votes.clear();
                    self.next.clear();
                    restart_election_timer(io);
                }

                // Accept only the current leader's entries, and only if the logs match up to them.
                let reply = if term == own_term && self.term_at(after) == Some(previous_term) {
                    let length = after + entries.len();
                    self.store_entries(after, &entries);
                    self.commit_up_to(commit.min(length), io);
                    Message::Appended { term, length }
                } else {
                    Message::Refused {
                        term: own_term,
                        commit: self.commit,
                    }
                };
                self.outbox.push((from, reply));
            }
            // The leader and any one follower are a majority.
            Message::Appended { term, length } if is_leader && term == own_term => {
                self.next.insert(from, length);
                if self.term_at(length) == Some(term) || self.makes(Mistake::CommitsOldTerms) {
                    self.commit_up_to(length, io);
                }
            }
            Message::Refused { term, commit } if is_leader && term == own_term => {
                self.next.insert(from, commit);
            }
            _ => {}
        }
    }

    /// Sends the step's messages as soon as the state that they depend on is durable.
    fn flush(&mut self, io: &mut Io<'_, Self>) {
        if std::mem::take(&mut self.is_dirty) {
            io.write(self.durable.clone());
            io.sync(Timer::Synced);
            self.unsynced.push_back(Vec::new());
        }

        // Even a step that wrote nothing may depend on an earlier write, so its messages wait for
        // the latest pending sync.
        if !self.makes(Mistake::SendsBeforeSync)
            && let Some(waiting) = self.unsynced.back_mut()
        {
            waiting.append(&mut self.outbox);
        }
        for (to, message) in self.outbox.drain(..) {
            io.send(to, message);
        }
    }
}

fn others(io: &Io<'_, Node>) -> impl Iterator<Item = NodeId> {
    (1..=io.nodes()).filter(|node| *node != io.id())
}

fn restart_election_timer(io: &mut Io<'_, Node>) {
    let timeout = ms(100 + io.random() % 100);
    io.set_timer(Timer::Election, timeout);
}

impl Service for Node {
    type Request = Request;
    type Response = u64;
    type Message = Message;
    type Timer = Timer;
    type Record = Durable;

    fn on_start(&mut self, io: &mut Io<'_, Self>) {
        restart_election_timer(io);
    }

    fn on_request(&mut self, id: RequestId, request: Request, io: &mut Io<'_, Self>) {
        if let Some(leader) = self.leader {
            io.send(leader, Message::Forward(id, request));
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, io: &mut Io<'_, Self>) {
        if let Message::AskVote { term, .. }
        | Message::Append { term, .. }
        | Message::Refused { term, .. } = message
            && term > self.durable.term
        {
            self.enter_term(term);
        }
        self.handle(from, message, io);
        self.flush(io);
    }

    fn on_timer(&mut self, timer: Timer, io: &mut Io<'_, Self>) {
        match timer {
            Timer::Heartbeat => self.replicate(io),
            Timer::Election if self.leader == Some(io.id()) => restart_election_timer(io),
            Timer::Election => self.start_election(io),
            Timer::Synced => {
                for (to, message) in self.unsynced.pop_front().unwrap_or_default() {
                    io.send(to, message);
                }
            }
        }
        self.flush(io);
    }
}
