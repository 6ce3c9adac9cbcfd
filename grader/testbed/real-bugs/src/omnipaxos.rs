//! A replicated log on the `omnipaxos` crate. The feature `omnipaxos-0-2-0` selects the API of that
//! version.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::fmt;
use std::rc::Rc;

use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::Message;
use omnipaxos::storage::{self, NoSnapshot, StopSign, Storage, StorageResult};
use omnipaxos::{ClusterConfig, OmniPaxos, OmniPaxosConfig, ServerConfig};
use testbed::sim::{Boot, Io, NodeId, RequestId, Service, Sim, View, ms};

pub const AGREEMENT: &str = "all nodes decide the same entries";
pub const FINAL_DECISIONS: &str = "a node never takes back a decision";

/// Describes the cluster and its clients, with the guarantee of agreement.
pub fn sim() -> Sim<Server> {
    Sim::new(3, Server::boot)
        .request(|_, id| Append(id))
        .invariant(AGREEMENT, agreement())
        // The library expects TCP connections.
        .in_order()
}

/// Adds the guarantee that a node's decided index only grows while the node is up.
pub fn with_final_decisions(sim: Sim<Server>) -> Sim<Server> {
    sim.invariant(FINAL_DECISIONS, |view| match view.last_stepped() {
        Some((id, server)) if server.paxos.get_decided_idx() < server.max_decided => Err(format!(
            "the decided index of node {id} went from {} back to {}",
            server.max_decided,
            server.paxos.get_decided_idx()
        )),
        _ => Ok(()),
    })
}

fn agreement() -> impl FnMut(&View<'_, Server>) -> Result<(), String> + Clone {
    let mut chosen = Vec::new();
    move |view| {
        let Some((id, server)) = view.last_stepped() else {
            return Ok(());
        };
        let state = server.store.0.borrow();
        for (index, entry) in (0..state.decided).zip(&state.log) {
            match chosen.get(to_usize(index)) {
                None => chosen.push(*entry),
                Some(first) if first == entry => {}
                Some(first) => {
                    return Err(format!(
                        "{first:?} was decided at index {index}, \
                         but node {id} has decided {entry:?} there"
                    ));
                }
            }
        }
        Ok(())
    }
}

/// A client's request, and the entry that it adds to the log.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Append(u64);

impl storage::Entry for Append {
    type Snapshot = NoSnapshot;
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    Tick,
    Synced,
}

/// A message of the library, which reports show without its envelope.
#[derive(Clone)]
pub struct Packet(Message<Append>);

impl fmt::Debug for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Message::SequencePaxos(envelope) => envelope.msg.fmt(f),
            Message::BLE(envelope) => envelope.msg.fmt(f),
        }
    }
}

pub struct Server {
    paxos: OmniPaxos<Append, Store>,
    store: Store,
    /// The state that was last written to the disk.
    written: State,
    /// For each sync in progress, the messages that may be sent after it.
    unsynced: VecDeque<Vec<Message<Append>>>,
    /// The highest decided index since the node last started.
    max_decided: Index,
}

impl Server {
    fn boot(mut boot: Boot<Vec<State>>) -> Self {
        let written = boot.durable.pop().unwrap_or_default();
        let store = Store(Rc::new(RefCell::new(written.clone())));
        let config = OmniPaxosConfig {
            cluster_config: ClusterConfig {
                configuration_id: 1,
                nodes: (1..=boot.nodes).collect(),
                flexible_quorum: None,
            },
            server_config: ServerConfig {
                pid: boot.id,
                election_tick_timeout: 1,
                resend_message_tick_timeout: 2,
                // The default allocates room for 100,000 messages.
                buffer_size: 16,
                ..ServerConfig::default()
            },
        };
        Self {
            paxos: config.build(store.clone()).unwrap(),
            store,
            written,
            unsynced: VecDeque::new(),
            max_decided: 0,
        }
    }

    /// Sends the library's messages. The library assumes that its writes are already durable, so
    /// the messages wait for the sync.
    fn flush(&mut self, io: &mut Io<'_, Self>) {
        self.max_decided = self.max_decided.max(self.paxos.get_decided_idx());

        let mut messages = Vec::new();
        #[cfg(feature = "omnipaxos-0-2-0")]
        messages.extend(self.paxos.outgoing_messages());
        #[cfg(not(feature = "omnipaxos-0-2-0"))]
        self.paxos.take_outgoing_messages(&mut messages);

        let state = self.store.0.borrow();
        if *state != self.written {
            self.written = state.clone();
            io.write(state.clone());
            io.sync(Timer::Synced);
            self.unsynced.push_back(Vec::new());
        }
        match self.unsynced.back_mut() {
            Some(waiting) => waiting.extend(messages),
            None => send(messages, io),
        }
    }
}

fn send(messages: Vec<Message<Append>>, io: &mut Io<'_, Server>) {
    for message in messages {
        io.send(message.get_receiver(), Packet(message));
    }
}

impl Service for Server {
    type Message = Packet;
    type Timer = Timer;
    type Request = Append;
    type Response = ();
    type Record = State;

    fn on_start(&mut self, io: &mut Io<'_, Self>) {
        let phase = ms(1 + io.random() % 100);
        io.set_timer(Timer::Tick, phase);
        self.flush(io);
    }

    fn on_request(&mut self, _: RequestId, entry: Append, io: &mut Io<'_, Self>) {
        self.paxos.append(entry).unwrap();
        self.flush(io);
    }

    fn on_message(&mut self, _: NodeId, Packet(message): Packet, io: &mut Io<'_, Self>) {
        self.paxos.handle_incoming(message);
        self.flush(io);
    }

    fn on_timer(&mut self, timer: Timer, io: &mut Io<'_, Self>) {
        match timer {
            Timer::Synced => send(self.unsynced.pop_front().unwrap(), io),
            Timer::Tick => {
                self.paxos.tick();
                self.flush(io);
                io.set_timer(Timer::Tick, ms(100));
            }
        }
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        let state = self.store.0.borrow();
        let leader = state.promise.map_or(0, |ballot| ballot.pid);
        vec![
            ("leader", leader.to_string()),
            ("entries", state.log.len().to_string()),
            ("decided", state.decided.to_string()),
        ]
    }
}

#[cfg(feature = "omnipaxos-0-2-0")]
type Index = u64;
#[cfg(not(feature = "omnipaxos-0-2-0"))]
type Index = usize;

/// What the library gets back from an append.
#[cfg(feature = "omnipaxos-0-2-0")]
type Appended = Index;
#[cfg(not(feature = "omnipaxos-0-2-0"))]
type Appended = ();

#[allow(clippy::unnecessary_cast, reason = "the type depends on the version")]
fn to_usize(index: Index) -> usize {
    index as usize
}

/// Everything that a node stores.
#[derive(Clone, Default, PartialEq)]
pub struct State {
    log: Vec<Append>,
    promise: Option<Ballot>,
    accepted_round: Option<Ballot>,
    decided: Index,
}

/// The library's storage. This log has no snapshots, is never trimmed and is never reconfigured.
#[derive(Clone)]
struct Store(Rc<RefCell<State>>);

impl Storage<Append> for Store {
    #[cfg(not(feature = "omnipaxos-0-2-0"))]
    fn write_atomically(
        &mut self,
        operations: Vec<storage::StorageOp<Append>>,
    ) -> StorageResult<()> {
        use storage::StorageOp;
        operations
            .into_iter()
            .try_for_each(|operation| match operation {
                StorageOp::AppendEntry(entry) => self.append_entry(entry),
                StorageOp::AppendEntries(entries) => self.append_entries(entries),
                StorageOp::AppendOnPrefix(from, entries) => self.append_on_prefix(from, entries),
                StorageOp::SetPromise(ballot) => self.set_promise(ballot),
                StorageOp::SetDecidedIndex(index) => self.set_decided_idx(index),
                StorageOp::SetAcceptedRound(ballot) => self.set_accepted_round(ballot),
                _ => Ok(()),
            })
    }

    fn append_entry(&mut self, entry: Append) -> StorageResult<Appended> {
        self.append_entries(vec![entry])
    }

    fn append_entries(&mut self, entries: Vec<Append>) -> StorageResult<Appended> {
        self.0.borrow_mut().log.extend(entries);
        #[cfg(feature = "omnipaxos-0-2-0")]
        return self.get_log_len();
        #[cfg(not(feature = "omnipaxos-0-2-0"))]
        Ok(())
    }

    fn append_on_prefix(&mut self, from: Index, entries: Vec<Append>) -> StorageResult<Appended> {
        self.0.borrow_mut().log.truncate(to_usize(from));
        self.append_entries(entries)
    }

    fn get_entries(&self, from: Index, to: Index) -> StorageResult<Vec<Append>> {
        let log = &self.0.borrow().log;
        let entries = log.get(to_usize(from)..to_usize(to)).unwrap_or_default();
        Ok(entries.to_vec())
    }

    fn get_suffix(&self, from: Index) -> StorageResult<Vec<Append>> {
        self.get_entries(from, self.get_log_len()?)
    }

    fn get_log_len(&self) -> StorageResult<Index> {
        Ok(self.0.borrow().log.len() as Index)
    }

    fn set_promise(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.0.borrow_mut().promise = Some(ballot);
        Ok(())
    }

    fn get_promise(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.0.borrow().promise)
    }

    fn set_accepted_round(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.0.borrow_mut().accepted_round = Some(ballot);
        Ok(())
    }

    fn get_accepted_round(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.0.borrow().accepted_round)
    }

    fn set_decided_idx(&mut self, index: Index) -> StorageResult<()> {
        self.0.borrow_mut().decided = index;
        Ok(())
    }

    fn get_decided_idx(&self) -> StorageResult<Index> {
        Ok(self.0.borrow().decided)
    }

    fn set_stopsign(&mut self, _: Option<StopSign>) -> StorageResult<()> {
        Ok(())
    }

    fn get_stopsign(&self) -> StorageResult<Option<StopSign>> {
        Ok(None)
    }

    fn trim(&mut self, _: Index) -> StorageResult<()> {
        Ok(())
    }

    fn set_compacted_idx(&mut self, _: Index) -> StorageResult<()> {
        Ok(())
    }

    fn get_compacted_idx(&self) -> StorageResult<Index> {
        Ok(0)
    }

    fn set_snapshot(&mut self, _: Option<NoSnapshot>) -> StorageResult<()> {
        Ok(())
    }

    fn get_snapshot(&self) -> StorageResult<Option<NoSnapshot>> {
        Ok(None)
    }
}
