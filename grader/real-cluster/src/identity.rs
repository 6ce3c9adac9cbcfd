//! Keeps a node from taking part with any file but its own.
//!
//! The simulator never takes a node's records away, so no protocol is tested against that, and a
//! single node may hold the only copy of a record. Each file therefore has a random id, and a node
//! with a new file boots only once every other node has recorded that id. From then on, any one of
//! them can tell that the node has come back with another file.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, RandomState};
use std::io::{BufReader, Write};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use serde::{Deserialize, Serialize};
use testbed::sim::NodeId;

use crate::cut::name_nodes;
use crate::log::{Contents, Log};
use crate::network::{self, RECONNECT_PAUSE};
use crate::options::Options;
use crate::text;

const PATIENCE: Duration = Duration::from_secs(1);
/// What a node says when it is ready for its first boot. The supervisor of a test waits for this.
pub(crate) const FIRST_BOOT: &str = "has met all other nodes, and boots from a new file";
/// Begins the line with which a node asks for a peer's card.
const QUESTION: &str = "who ";
/// Begins the first line on a link, which names the sender of its messages.
const INTRODUCTION: &str = "from ";

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum Stage {
    /// The node has never booted from its file.
    New,
    /// The file is new, and the user wants it to replace a lost one.
    Replacement,
    Booted,
}

/// What a node shows to its peers.
#[derive(Clone, Serialize, Deserialize)]
struct Card {
    node: NodeId,
    stage: Stage,
    /// The id of each node's file, as far as this node knows.
    files: BTreeMap<NodeId, u64>,
    /// Whether the node booted before files had ids, and so may not know its peers' earlier ones.
    is_upgraded: bool,
}

impl Card {
    /// Whether this card has recorded the file of `other`.
    fn knows(&self, other: &Self) -> bool {
        self.files.get(&other.node) == other.files.get(&other.node)
    }

    /// Whether this card has recorded another file for the node of `other`, or cannot rule it out.
    fn objects_to(&self, other: &Self) -> bool {
        let may_have_had_one = self.is_upgraded && other.stage != Stage::Booted;
        !self.knows(other) && (self.files.contains_key(&other.node) || may_have_had_one)
    }

    fn should_record(&self, other: &Self) -> bool {
        match (self.stage, other.stage) {
            (_, Stage::Replacement) | (Stage::Replacement, Stage::Booted) => true,
            _ => !self.objects_to(other) && !other.objects_to(self),
        }
    }
}

/// A node's card, which the threads of its connections share.
pub(crate) struct Identity {
    card: Mutex<Card>,
    log: Arc<Log>,
    /// The peers that have been reported for linking to this node with the wrong file.
    strangers: Mutex<BTreeSet<NodeId>>,
}

/// What to do after [`Identity::receive`].
pub(crate) enum Reception {
    /// The line is an ordinary packet.
    Packet,
    Reply(Vec<u8>),
    Welcome,
    /// The connection must be closed. The first time, this names the node that has opened it.
    Stranger(Option<NodeId>),
}

impl Identity {
    /// Gives the file of `node` an id, unless it has one.
    pub(crate) fn new<R>(
        node: NodeId,
        log: Arc<Log>,
        contents: &Contents<R>,
        options: &Options,
    ) -> Result<Self> {
        let mut files = contents.files.clone();
        if let Entry::Vacant(entry) = files.entry(node) {
            let id = RandomState::new().hash_one(node);
            log.note_file(node, id)?;
            entry.insert(id);
        }
        let stage = match contents.earlier_boots {
            0 if options.accepts_loss => Stage::Replacement,
            0 => Stage::New,
            _ => Stage::Booted,
        };
        let card = Card {
            node,
            stage,
            files,
            is_upgraded: contents.is_upgraded,
        };
        Ok(Self {
            card: Mutex::new(card),
            log,
            strangers: Mutex::default(),
        })
    }

    fn card(&self) -> Card {
        self.card.lock().unwrap().clone()
    }

    fn line(&self, prefix: &str) -> Vec<u8> {
        let card = text::encode(&self.card()).expect("a card is plain data");
        format!("{prefix}{card}\n").into_bytes()
    }

    /// Returns the line with which this node opens a link.
    pub(crate) fn introduction(&self) -> Vec<u8> {
        self.line(INTRODUCTION)
    }

    /// Handles `line` if it holds a peer's card.
    pub(crate) fn receive(&self, line: &[u8]) -> Reception {
        let card_after = |prefix: &str| text::decode(line.strip_prefix(prefix.as_bytes())?).ok();
        if let Some(other) = card_after(QUESTION) {
            self.meet(&other);
            return Reception::Reply(self.line(""));
        }
        let Some(other) = card_after(INTRODUCTION) else {
            return Reception::Packet;
        };
        let own = self.meet(&other);
        // A node that has not booted reads no messages, and may yet be told the right files.
        if own.stage != Stage::Booted || !(own.objects_to(&other) || other.objects_to(&own)) {
            return Reception::Welcome;
        }
        let is_news = self.strangers.lock().unwrap().insert(other.node);
        Reception::Stranger(is_news.then_some(other.node))
    }

    /// Records the file of `other` if that is safe, and returns this node's card.
    fn meet(&self, other: &Card) -> Card {
        let mut own = self.card.lock().unwrap();
        if let Some(&id) = other.files.get(&other.node)
            && other.node != own.node
            && !own.knows(other)
            && own.should_record(other)
            && self.log.note_file(other.node, id).is_ok()
        {
            own.files.insert(other.node, id);
        }
        own.clone()
    }

    /// Returns once the node may boot, and fails if it has the wrong file. If it has to wait for
    /// other nodes, it tells the user through `say`.
    pub(crate) fn confirm(&self, options: &Options, say: impl Fn(String)) -> Result<()> {
        let node = self.card().node;
        let peers = (1..).zip(options.addresses.iter().copied());
        let peers: BTreeMap<_, _> = peers.filter(|(peer, _)| *peer != node).collect();
        if self.card().stage == Stage::Booted {
            return self.check_peers(&peers);
        }

        let began = Instant::now();
        let mut reported = Vec::new();
        loop {
            let cards = self.ask_all(&peers);
            let own = self.card();
            if own.stage == Stage::New
                && let Some(peer) = cards.iter().find(|peer| peer.objects_to(&own))
            {
                bail!(
                    "the file is new, but node {} has run with an earlier one. Check --data, and \
                     the directory from which you have started the node. For a new cluster, move \
                     the files of all nodes aside. If the earlier file is lost, --accept-loss boots \
                     the node without its records, which can lose anything that it has acknowledged",
                    peer.node
                );
            }

            let has_met = |peer: &Card| peer.knows(&own) && own.knows(peer);
            let is_missing = |id: &NodeId| !cards.iter().any(|it| it.node == *id && has_met(it));
            let missing: Vec<_> = peers.keys().copied().filter(is_missing).collect();
            if missing.is_empty() {
                self.card.lock().unwrap().stage = Stage::Booted;
                say(FIRST_BOOT.to_owned());
                return Ok(());
            }
            if missing != reported && began.elapsed() > PATIENCE {
                let nodes = name_nodes(&missing);
                say(format!(
                    "has a new file, and waits until it has met {nodes}"
                ));
                reported = missing;
            }
            thread::sleep(RECONNECT_PAUSE);
        }
    }

    /// Fails if some of the `peers` are running, but all of those know this node by another file.
    fn check_peers(&self, peers: &BTreeMap<NodeId, SocketAddr>) -> Result<()> {
        let mut cards = self.ask_all(peers);
        cards.retain(|peer| peer.stage == Stage::Booted);
        let own = self.card();
        if !cards.is_empty() && cards.iter().all(|peer| peer.objects_to(&own)) {
            let ids: Vec<_> = cards.iter().map(|peer| peer.node).collect();
            bail!(
                "this node is known by another file at {}. Check --data on all nodes, and keep \
                 every file, since any of them may hold the last copy of its records",
                name_nodes(&ids)
            );
        }
        Ok(())
    }

    /// Returns the cards of those `peers` that answer.
    fn ask_all(&self, peers: &BTreeMap<NodeId, SocketAddr>) -> Vec<Card> {
        let question = self.line(QUESTION);
        let ask = |address| {
            let mut stream = network::connect(address).ok()?;
            stream.set_read_timeout(Some(PATIENCE)).ok()?;
            stream.write_all(&question).ok()?;
            let card =
                text::decode(&network::read_line(&mut BufReader::new(stream)).ok()??).ok()?;
            self.meet(&card);
            Some(card)
        };
        thread::scope(|scope| {
            let addresses = peers.values().copied();
            let threads: Vec<_> = addresses.map(|it| scope.spawn(move || ask(it))).collect();
            let cards = threads.into_iter().map(|thread| thread.join().unwrap());
            cards.flatten().collect()
        })
    }
}
