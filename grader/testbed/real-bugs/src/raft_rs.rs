//! A replicated register on TiKV's `raft` crate, which shows how to wrap a library for the
//! simulator.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;

use raft::eraftpb::{Entry, HardState, Message, MessageType};
use raft::storage::MemStorage;
use raft::{Config, RawNode, ReadOnlyOption, StateRole};
use testbed::sim::Fault::{Crash, Delay, Duplication, Loss, Partition};
use testbed::sim::{Boot, Io, NodeId, RequestId, Service, Sim, View, ms};

const NODES: u64 = 3;
const ELECTION_TICKS: usize = 5;

/// The features of the library that the register uses.
#[derive(Clone, Copy, Default)]
pub struct Features {
    /// Followers serve reads too, by forwarding a ReadIndex request to the leader.
    pub follower_reads: bool,
    /// The leader serves reads under a lease, without asking the followers.
    pub lease_reads: bool,
    /// An operator sometimes asks the leader to hand over to another node.
    pub transfers: bool,
    pub pre_vote: bool,
    /// Nodes with a higher id are preferred in elections.
    pub priorities: bool,
    /// A node ignores a ReadIndex request that it has seen before. This avoids a stale read.
    pub ignore_repeated_reads: bool,
    /// A new node starts in term 1 instead of term 0. This avoids a panic when there are
    /// priorities.
    pub start_in_term_1: bool,
}

#[derive(Clone, Debug)]
pub enum Request {
    Read,
    Write(u64),
    TransferTo(NodeId),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Response {
    Value(u64),
    Done,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    Tick,
    Synced,
}

/// A message of the library, whose own `Debug` form is too long for a report.
#[derive(Clone)]
pub struct Packet(Message);

impl fmt::Debug for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Message {
            msg_type,
            term,
            index,
            ..
        } = &self.0;
        write!(f, "{msg_type:?} {{ term {term}, index {index} }}")
    }
}

/// What one `Ready` asks the node to store.
type Record = (Option<HardState>, Vec<Entry>);

pub struct Server {
    raft: RawNode<MemStorage>,
    features: Features,
    /// The current election timeout, which replaces the library's own random one.
    election_ticks: usize,
    /// The `Ready`s that wait for a sync, each with the messages that may be sent after it.
    unsynced: VecDeque<(u64, Vec<Message>)>,
    applied: Vec<Entry>,
    value: u64,
    /// The writes that have been applied, so that a repeated proposal has no effect.
    written: BTreeSet<RequestId>,
    /// The pending reads, each with the index that must be applied before it is answered.
    reads: BTreeMap<RequestId, u64>,
    /// The contexts of the ReadIndex requests that other nodes have forwarded.
    forwarded_reads: BTreeSet<Vec<u8>>,
}

/// Describes the cluster, its clients and its guarantees.
pub fn sim(features: Features) -> Sim<Server> {
    let mut sim = Sim::new(NODES, move |boot| Server::boot(boot, features))
        .request(|_, _| Request::Read)
        .request(|_, id| Request::Write(id))
        .invariant("a term has at most one leader", one_leader_per_term())
        .invariant("all nodes apply the same entries", same_entries())
        .linearizable(0, |value, request| match request {
            Request::Read => Response::Value(*value),
            Request::Write(new) => {
                *value = *new;
                Response::Done
            }
            Request::TransferTo(_) => Response::Done,
        });

    if features.lease_reads {
        // Leases assume that no process is paused.
        sim = sim.faults([Loss, Delay, Duplication, Partition, Crash]);
    }
    if features.transfers {
        sim = sim.request(|random, _| Request::TransferTo(1 + random.next() % NODES));
    }
    sim
}

fn one_leader_per_term() -> impl FnMut(&View<'_, Server>) -> Result<(), String> + Clone {
    let mut leaders = BTreeMap::new();
    move |view| {
        for (id, server) in view.nodes().filter(|(_, server)| server.is_leader()) {
            let term = server.raft.raft.term;
            let first = *leaders.entry(term).or_insert(id);
            if first != id {
                return Err(format!("nodes {first} and {id} both lead term {term}"));
            }
        }
        Ok(())
    }
}

fn same_entries() -> impl FnMut(&View<'_, Server>) -> Result<(), String> + Clone {
    let mut terms = BTreeMap::new();
    move |view| {
        // Two entries with the same index and term have the same entries before them, so the last
        // one is enough.
        for (id, server) in view.nodes() {
            let Some(entry) = server.applied.last() else {
                continue;
            };
            let Entry { index, term, .. } = *entry;
            let first = *terms.entry(index).or_insert(term);
            if first != term {
                return Err(format!(
                    "entry {index} had term {first}, but node {id} applied one of term {term}"
                ));
            }
        }
        Ok(())
    }
}

fn decode_u64(bytes: &[u8]) -> Option<u64> {
    bytes.try_into().ok().map(u64::from_le_bytes)
}

fn send(messages: Vec<Message>, io: &mut Io<'_, Server>) {
    for message in messages {
        io.send(message.to, Packet(message));
    }
}

impl Server {
    fn boot(boot: Boot<Vec<Record>>, features: Features) -> Self {
        // Rebuild the library's storage from the records on the disk.
        let voters: Vec<NodeId> = (1..=NODES).collect();
        let store = MemStorage::new_with_conf_state((voters, vec![]));
        store.wl().mut_hard_state().term = if features.start_in_term_1 { 1 } else { 0 };
        for (hard_state, entries) in boot.durable {
            store.wl().append(&entries).unwrap();
            if let Some(hard_state) = hard_state {
                store.wl().set_hardstate(hard_state);
            }
        }

        let config = Config {
            id: boot.id,
            election_tick: ELECTION_TICKS,
            heartbeat_tick: 1,
            max_size_per_msg: 1 << 20,
            pre_vote: features.pre_vote,
            check_quorum: features.lease_reads,
            priority: if features.priorities {
                boot.id as i64
            } else {
                0
            },
            read_only_option: if features.lease_reads {
                ReadOnlyOption::LeaseBased
            } else {
                ReadOnlyOption::Safe
            },
            ..Config::default()
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());

        Self {
            raft: RawNode::new(&config, store, &logger).unwrap(),
            features,
            election_ticks: ELECTION_TICKS + boot.seed as usize % ELECTION_TICKS,
            unsynced: VecDeque::new(),
            applied: Vec::new(),
            value: 0,
            written: BTreeSet::new(),
            reads: BTreeMap::new(),
            forwarded_reads: BTreeSet::new(),
        }
    }

    fn is_leader(&self) -> bool {
        self.raft.raft.state == StateRole::Leader
    }

    /// Does what the library asks for, following the asynchronous `Ready` loop in its
    /// documentation.
    fn handle_ready(&mut self, io: &mut Io<'_, Self>) {
        while self.raft.has_ready() {
            let mut ready = self.raft.ready();

            // Start with the work that does not have to wait for the disk.
            send(ready.take_messages(), io);
            for entry in ready.take_committed_entries() {
                self.apply(entry, io);
            }
            for read in ready.take_read_states() {
                let id = decode_u64(&read.request_ctx).unwrap();
                self.reads.insert(id, read.index);
            }

            // Write the new state, and hold back the messages that depend on it.
            self.raft.store().wl().append(ready.entries()).unwrap();
            if ready.hs().is_some() || !ready.entries().is_empty() {
                io.write((ready.hs().cloned(), ready.take_entries()));
            }
            self.unsynced
                .push_back((ready.number(), ready.take_persisted_messages()));

            // A `Ready` that needs no sync still has to wait for the earlier ones.
            let must_wait = ready.must_sync() || self.unsynced.len() > 1;
            self.raft.advance_append_async(ready);
            if must_wait {
                io.sync(Timer::Synced);
            } else {
                self.on_synced(io);
            }
            self.raft.advance_apply();
        }

        // Answer the reads whose index has been applied, and keep the others.
        self.reads.retain(|id, index| {
            let must_wait = *index > self.applied.len() as u64;
            if !must_wait {
                io.respond(*id, Response::Value(self.value));
            }
            must_wait
        });
    }

    fn on_synced(&mut self, io: &mut Io<'_, Self>) {
        let (number, messages) = self.unsynced.pop_front().unwrap();
        send(messages, io);
        self.raft.on_persist_ready(number);
    }

    fn apply(&mut self, entry: Entry, io: &mut Io<'_, Self>) {
        // The empty entry that a new leader appends has neither an id nor a value.
        if let (Some(id), Some(value)) = (decode_u64(&entry.context), decode_u64(&entry.data)) {
            if self.written.insert(id) {
                self.value = value;
            }
            io.respond(id, Response::Done);
        }
        self.applied.push(entry);
    }
}

impl Service for Server {
    type Message = Packet;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;
    type Record = Record;

    fn on_start(&mut self, io: &mut Io<'_, Self>) {
        let phase = ms(1 + io.random() % 30);
        io.set_timer(Timer::Tick, phase);
    }

    fn on_request(&mut self, id: RequestId, request: Request, io: &mut Io<'_, Self>) {
        let context = id.to_le_bytes().to_vec();
        match request {
            // A node that knows no leader refuses the proposal, and the client gets no response.
            Request::Write(value) => {
                let _ = self.raft.propose(context, value.to_le_bytes().into());
            }
            // A leader that is handing over cannot trust its lease.
            Request::Read
                if self.features.lease_reads && self.raft.raft.lead_transferee.is_some() => {}
            Request::Read if self.is_leader() || self.features.follower_reads => {
                self.raft.read_index(context)
            }
            Request::Read => {}
            Request::TransferTo(node) => {
                self.raft.transfer_leader(node);
                io.respond(id, Response::Done);
            }
        }
        self.handle_ready(io);
    }

    fn on_message(&mut self, _: NodeId, Packet(message): Packet, io: &mut Io<'_, Self>) {
        if self.features.ignore_repeated_reads
            && message.msg_type == MessageType::MsgReadIndex
            && !self
                .forwarded_reads
                .insert(message.entries[0].data.to_vec())
        {
            return;
        }
        // The library returns an error for a message that it ignores.
        let _ = self.raft.step(message);
        self.handle_ready(io);
    }

    fn on_timer(&mut self, timer: Timer, io: &mut Io<'_, Self>) {
        match timer {
            Timer::Synced => self.on_synced(io),
            Timer::Tick => {
                // The library draws its timeouts from a global generator. Overriding them makes a
                // run repeatable.
                self.raft
                    .raft
                    .set_randomized_election_timeout(self.election_ticks);
                self.raft.tick();

                // Draw a new timeout if this tick has restarted the election timer.
                if self.raft.raft.election_elapsed == 0 {
                    self.election_ticks = ELECTION_TICKS + io.random() as usize % ELECTION_TICKS;
                }
                io.set_timer(Timer::Tick, ms(30));
            }
        }
        self.handle_ready(io);
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        vec![
            ("role", format!("{:?}", self.raft.raft.state)),
            ("term", self.raft.raft.term.to_string()),
            ("value", self.value.to_string()),
        ]
    }
}
