//! One node. Its service runs on the main thread, and other threads wait for the network and the
//! disk.

use std::collections::{BTreeMap, VecDeque};
use std::fmt::Display;
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Write};
use std::net::{TcpListener, TcpStream};
use std::process::ExitCode;
use std::sync::mpsc::{self, Receiver, Sender, SyncSender};
use std::sync::{Arc, Weak};
use std::thread;
use std::time::{Duration, Instant, UNIX_EPOCH};

use anyhow::{Context, Result, bail};
use testbed::sim::{Command, Io, NodeId, RequestId, Sim, Standalone};

use crate::log::{Entry, Log};
use crate::network::{self, Packet, PacketOf};
use crate::options::Options;
use crate::text::{self, Portable};

/// The connections are not read any further while this many events are waiting.
const MAX_WAITING_EVENTS: usize = 64;

enum Event {
    Line(Result<Vec<u8>>, Weak<TcpStream>),
    /// This many syncs have finished, or the disk has failed.
    Synced(io::Result<usize>),
}

struct Node<S: Portable> {
    id: NodeId,
    standalone: Standalone<S>,
    peers: BTreeMap<NodeId, SyncSender<String>>,
    own_messages: VecDeque<S::Message>,
    /// The clients that wait for a response.
    clients: Vec<(RequestId, Weak<TcpStream>)>,
    timers: BTreeMap<S::Timer, Instant>,
    /// The records since the last sync. They stay in memory, where `kill -9` loses them as a
    /// simulated crash would. In the file, they would survive anything but a power failure.
    unsynced: String,
    /// Takes the lines of one sync.
    disk: Sender<String>,
    /// The timers of the syncs that have not finished.
    syncs: VecDeque<S::Timer>,
    last_facts: Vec<(&'static str, String)>,
}

/// Runs the node `id` until its process ends.
pub fn run<S: Portable>(sim: &Sim<S>, id: NodeId, options: &Options) -> Result<ExitCode> {
    if options.is_supervised {
        thread::spawn(|| {
            let _ = io::copy(&mut io::stdin(), &mut io::sink());
            std::process::exit(0)
        });
    }
    let address = options.address(id);
    let listener = TcpListener::bind(address).with_context(|| {
        format!("node {id} cannot listen on {address} (see --port and --addresses)")
    })?;
    let path = options.data.join(format!("node-{id}.log"));
    let (log, contents) = Log::open(&path, id, sim.node_count())
        .with_context(|| format!("node {id} cannot use {}", path.display()))?;

    let (inbox, events) = mpsc::sync_channel(MAX_WAITING_EVENTS);
    let (disk, syncs) = mpsc::channel();
    let disk_inbox = inbox.clone();
    let delay = options.sync_delay.unwrap_or_default();
    thread::spawn(move || sync_forever(log, delay, &syncs, &disk_inbox));
    thread::spawn(move || {
        network::serve(&listener, move |line, stream| {
            let _ = inbox.send(Event::Line(line, Arc::downgrade(stream)));
        });
    });

    let records = contents.records.len();
    let seed = RandomState::new().hash_one(id);
    let peers = (1..=sim.node_count()).filter(|peer| *peer != id);
    let mut node = Node {
        id,
        standalone: sim.boot_standalone(id, seed, contents.earlier_boots, contents.records),
        peers: peers
            .map(|peer| (peer, network::link_to(options.address(peer))))
            .collect(),
        own_messages: VecDeque::new(),
        clients: Vec::new(),
        timers: BTreeMap::new(),
        unsynced: String::new(),
        disk,
        syncs: VecDeque::new(),
        last_facts: Vec::new(),
    };
    if contents.torn_bytes > 0 {
        node.say("removed the incomplete last line of its file, which a crash had cut short");
    }
    let process = std::process::id();
    let plural = if records == 1 { "" } else { "s" };
    node.say(format!(
        "process {process} listens on {address}, with {records} record{plural} from {}",
        path.display()
    ));
    node.serve(&events)
        .with_context(|| format!("node {id} has stopped"))
}

/// Carries out the syncs in order. Those that have queued up share one call of `fsync`.
fn sync_forever(
    mut log: Log,
    delay: Duration,
    syncs: &Receiver<String>,
    inbox: &SyncSender<Event>,
) {
    for first in syncs {
        let batch: Vec<String> = [first].into_iter().chain(syncs.try_iter()).collect();
        thread::sleep(delay);
        let result = log.append(&batch.concat()).map(|()| batch.len());
        // After a failure, the file may end in half a line, which only a restart removes.
        let has_failed = result.is_err();
        if inbox.send(Event::Synced(result)).is_err() || has_failed {
            return;
        }
    }
}

impl<S: Portable> Node<S> {
    fn serve(&mut self, events: &Receiver<Event>) -> Result<ExitCode> {
        self.step(S::on_start)?;
        // Each round handles at most one of everything, so that nothing starves the rest.
        loop {
            if let Some((timer, Duration::ZERO)) = self.next_timer() {
                self.timers.remove(&timer);
                self.step(|service, io| service.on_timer(timer, io))?;
            }
            if let Some(message) = self.own_messages.pop_front() {
                self.step(|service, io| service.on_message(io.id(), message, io))?;
            }

            let wait = match self.next_timer() {
                _ if !self.own_messages.is_empty() => Duration::ZERO,
                Some((_, remaining)) => remaining,
                None => Duration::MAX,
            };
            match events.recv_timeout(wait) {
                Ok(Event::Line(line, connection)) => match line.and_then(|it| self.parse(&it)) {
                    Ok(packet) => self.receive(packet, connection)?,
                    Err(error) => self.say(format!("ignored a packet: {:.200}", error.to_string())),
                },
                Ok(Event::Synced(count)) => {
                    let count = count.context("it cannot write its file; is the disk full?")?;
                    for timer in self.syncs.drain(..count).collect::<Vec<_>>() {
                        self.step(|service, io| service.on_timer(timer, io))?;
                    }
                }
                Err(_) => {}
            }
        }
    }

    /// Returns the timer that is due first, and how long that will take.
    fn next_timer(&self) -> Option<(S::Timer, Duration)> {
        let (timer, due) = self.timers.iter().min_by_key(|(_, due)| **due)?;
        Some((timer.clone(), due.saturating_duration_since(Instant::now())))
    }

    fn parse(&self, line: &[u8]) -> Result<PacketOf<S>> {
        match text::decode(line)? {
            Packet::Message { from, to, .. }
                if to != self.id || !self.peers.contains_key(&from) =>
            {
                bail!("it goes from node {from} to node {to}; give all nodes the same addresses")
            }
            packet => Ok(packet),
        }
    }

    fn receive(&mut self, packet: PacketOf<S>, connection: Weak<TcpStream>) -> Result<()> {
        match packet {
            Packet::Message { from, message, .. } => {
                self.step(|service, io| service.on_message(from, message, io))
            }
            Packet::Request(id, request) => {
                self.clients.retain(|(_, client)| client.strong_count() > 0);
                self.clients.push((id, connection));
                self.step(|service, io| service.on_request(id, request, io))
            }
            Packet::Response(id, _) => {
                if let Some(line) = self.encode(&packet) {
                    self.answer_clients(id, &line);
                }
                Ok(())
            }
        }
    }

    /// Lets `handler` call the service, and carries out what it asks for.
    fn step(&mut self, handler: impl FnOnce(&mut S, &mut Io<'_, S>)) -> Result<()> {
        let now = UNIX_EPOCH.elapsed().unwrap_or_default();
        for command in self.standalone.step(now, handler) {
            self.carry_out(command)?;
        }

        let facts = self.standalone.service.facts();
        if facts != self.last_facts {
            let texts = facts.iter().map(|(name, value)| format!("{name} {value}"));
            self.say(texts.collect::<Vec<_>>().join(", "));
            self.last_facts = facts;
        }
        Ok(())
    }

    fn carry_out(&mut self, command: Command<S>) -> Result<()> {
        match command {
            Command::Send(to, message) if to == self.id => self.own_messages.push_back(message),
            Command::Send(to, message) => {
                let from = self.id;
                if let Some(line) = self.encode(&Packet::Message { from, to, message }) {
                    self.send(to, line);
                }
            }
            Command::Respond(id, response) => {
                // Any node may respond, so the client may be waiting at another one.
                if let Some(line) = self.encode(&Packet::Response(id, response))
                    && !self.answer_clients(id, &line)
                {
                    for peer in self.peers.keys() {
                        self.send(*peer, line.clone());
                    }
                }
            }
            Command::SetTimer(timer, after) => {
                // A time that is too distant to represent never comes.
                match Instant::now().checked_add(after) {
                    Some(due) => self.timers.insert(timer, due),
                    None => self.timers.remove(&timer),
                };
            }
            Command::CancelTimer(timer) => {
                self.timers.remove(&timer);
            }
            Command::Write(record) => self.unsynced += &Entry::Record(record).to_line()?,
            Command::Sync(timer) => {
                self.syncs.push_back(timer);
                // If the disk's thread has ended, its error is among the waiting events.
                let _ = self.disk.send(std::mem::take(&mut self.unsynced));
            }
        }
        Ok(())
    }

    fn encode(&self, packet: &PacketOf<S>) -> Option<String> {
        let report = |error: &_| self.say(format!("cannot send a packet: {error:#}"));
        packet.to_line().inspect_err(report).ok()
    }

    /// Queues a line for a peer. It is lost if there is no such node, or if its queue is full.
    fn send(&self, to: NodeId, line: String) {
        if let Some(queue) = self.peers.get(&to) {
            let _ = queue.try_send(line);
        }
    }

    /// Sends a response to the clients that wait for it here, and returns whether there were any.
    fn answer_clients(&mut self, id: RequestId, line: &str) -> bool {
        let mut is_answered = false;
        for (_, client) in self.clients.extract_if(.., |(awaited, _)| *awaited == id) {
            if let Some(stream) = client.upgrade() {
                is_answered |= (&*stream).write_all(line.as_bytes()).is_ok();
            }
        }
        is_answered
    }

    /// Prints a line. Unlike `println!`, this does not panic if the output has been closed.
    fn say(&self, text: impl Display) {
        let _ = writeln!(io::stdout(), "node {}: {text}", self.id);
    }
}
