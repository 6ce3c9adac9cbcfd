//! The inputs, outputs and member list of m1. The reference and the submission each have their own
//! API types, so both are converted to these.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// What is added to a member's port when it moves to another address.
pub(super) const MOVE_OFFSET: u16 = 100;

/// The name of the member at a port. Some ids are awkward on purpose: they differ only in case,
/// contain separators, or begin like the name of a timer.
pub(super) fn name_at(port: u16) -> String {
    match port % MOVE_OFFSET {
        3 => "M2".to_owned(),
        4 => "node_4".to_owned(),
        6 => " é:6".to_owned(),
        5 => "suspicion_5".to_owned(),
        n => format!("m{n}"),
    }
}

/// A `MemberState`, ordered by precedence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Liveness {
    Alive,
    Suspect,
    Dead,
    Left,
}

impl Liveness {
    pub(super) fn is_live(self) -> bool {
        self <= Self::Suspect
    }
}

/// A claim in a `Gossip`, an entry of a list, or a record of m1.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Claim {
    pub(super) id: String,
    pub(super) state: Liveness,
    pub(super) incarnation: u64,
    pub(super) port: Option<u16>,
    pub(super) metadata: Option<BTreeMap<String, String>>,
}

impl Claim {
    /// Whether neither claim counts more than the other.
    pub(super) fn has_rank_of(&self, other: &Claim) -> bool {
        (self.incarnation, self.state) == (other.incarnation, other.state)
    }

    /// Whether this update passes on `record`. A `Dead` may be sent as `Suspect`.
    pub(super) fn passes_on(&self, record: &Claim) -> bool {
        let is_weakened = (self.state, record.state) == (Liveness::Suspect, Liveness::Dead);
        self.has_rank_of(record) || is_weakened && self.incarnation == record.incarnation
    }
}

impl fmt::Debug for Claim {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} {:?}@{}", self.id, self.state, self.incarnation)?;
        if let Some(port) = self.port {
            write!(out, " at port {port}")?;
        }
        match &self.metadata {
            Some(metadata) => write!(out, " with {metadata:?}"),
            None => Ok(()),
        }
    }
}

/// The configuration of m1.
#[derive(Debug, Clone, Default)]
pub(super) struct Settings {
    /// The members that m1 knows at the beginning, itself included.
    pub(super) size: u16,
    pub(super) probe_interval: u64,
    pub(super) probe_timeout: u64,
    pub(super) indirect_probes: usize,
    pub(super) suspicion_multiplier: u32,
    pub(super) fanout: usize,
    pub(super) max_piggyback: usize,
    pub(super) dead_retention: u64,
}

/// An input of m1. Each message has the port that it comes from.
#[derive(Clone)]
pub(super) enum Input {
    Bootstrap(Vec<u16>),
    Tick,
    Timer(String),
    Metadata(String, String),
    Leave,
    Gossip {
        from: u16,
        claims: Vec<Claim>,
    },
    Sync {
        from: u16,
        claims: Vec<Claim>,
    },
    SyncRequest {
        port: u16,
        from: String,
    },
    Ping {
        port: u16,
        from: String,
        seq: u64,
    },
    PingReq {
        port: u16,
        from: String,
        seq: u64,
        target: String,
    },
    Ack {
        port: u16,
        from: String,
        to: PingRef,
    },
}

impl fmt::Display for Input {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (port, message) = match self {
            Input::Bootstrap(seeds) => return write!(out, "bootstrap with the ports {seeds:?}"),
            Input::Tick => return out.write_str("tick()"),
            Input::Timer(name) => return write!(out, "handle_timer({name:?})"),
            Input::Metadata(key, value) => {
                return write!(out, "update_metadata({key:?}, {value:?})");
            }
            Input::Leave => return out.write_str("leave()"),
            Input::Gossip { from, claims } => (from, format!("Gossip {claims:?}")),
            Input::Sync { from, claims } => (from, format!("Sync {claims:?}")),
            Input::SyncRequest { port, from } => (port, format!("SyncRequest from {from}")),
            Input::Ping { port, from, seq } => (port, format!("Ping {seq} from {from}")),
            Input::PingReq {
                port,
                from,
                seq,
                target,
            } => (port, format!("PingReq {seq} from {from} about {target}")),
            Input::Ack { port, from, to } => {
                let ping = match to {
                    PingRef::Probe { target, back: 0 } => format!("last probe of {target}"),
                    PingRef::Probe { target, .. } => {
                        format!("second to last probe of {target}, if there is one")
                    }
                    PingRef::Relayed(number) => format!("Ping for request number {}", number + 1),
                };
                (port, format!("Ack from {from} with the seq of m1's {ping}"))
            }
        };
        write!(out, "from port {port}: {message}")
    }
}

/// Identifies a `Ping` of m1 without its `seq`, which each implementation chooses itself.
#[derive(Debug, Clone)]
pub(super) enum PingRef {
    /// A tick's `Ping` to `target`. `back` is 0 for the latest, and 1 for the one before.
    Probe { target: String, back: usize },
    /// The `Ping` for the `PingReq` with this index.
    Relayed(usize),
}

/// A message of m1.
#[derive(Debug, Clone)]
pub(super) enum Message {
    Ping {
        from: String,
        has_new_seq: bool,
    },
    Ack {
        seq: u64,
        from: String,
    },
    PingReq {
        from: String,
        target: String,
        has_seq_of_ping: bool,
    },
    Gossip(Vec<Claim>),
    Sync(Vec<Claim>),
    SyncRequest,
}

/// The actions that one call returns.
#[derive(Debug, Default)]
pub(super) struct Outputs {
    /// The member, old state and new state of each `MembershipChange`.
    pub(super) changes: Vec<(String, Liveness, Liveness)>,
    /// The delay of each timer, in milliseconds.
    pub(super) timers: BTreeMap<String, u128>,
    /// Each message with the port of its receiver.
    pub(super) sent: Vec<(u16, Message)>,
}

impl Outputs {
    /// The claims in each `Gossip`, with the port of its receiver.
    pub(super) fn gossips(&self) -> impl Iterator<Item = (u16, &Vec<Claim>)> {
        self.sent.iter().filter_map(|(to, message)| match message {
            Message::Gossip(claims) => Some((*to, claims)),
            _ => None,
        })
    }

    /// The claims in all `Gossip` messages.
    pub(super) fn updates(&self) -> impl Iterator<Item = &Claim> {
        self.gossips().flat_map(|(_, claims)| claims)
    }

    /// The ports that get a `Ping`.
    pub(super) fn pinged(&self) -> impl Iterator<Item = u16> {
        let pings = |message: &Message| matches!(message, Message::Ping { .. });
        let pings = self.sent.iter().filter(move |(_, message)| pings(message));
        pings.map(|(to, _)| *to)
    }

    /// The ports that get a `SyncRequest`.
    pub(super) fn asked_for_list(&self) -> BTreeSet<u16> {
        let asked = self
            .sent
            .iter()
            .filter(|(_, message)| matches!(message, Message::SyncRequest));
        asked.map(|(to, _)| *to).collect()
    }

    /// What m1 tells the member at a port.
    pub(super) fn told(&self, port: u16) -> impl Iterator<Item = &Claim> {
        let gossips = self.gossips().filter(move |(to, _)| *to == port);
        gossips.flat_map(|(_, claims)| claims)
    }
}

/// The results of `all_members`, `alive_members` and `cluster_size`.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Snapshot {
    /// All records, sorted by id.
    pub(super) members: Vec<Claim>,
    pub(super) alive: Vec<String>,
    pub(super) size: usize,
}

impl Snapshot {
    pub(super) fn get(&self, id: &str) -> Option<&Claim> {
        self.members.iter().find(|member| member.id == id)
    }

    pub(super) fn is_live(&self, id: &str) -> bool {
        self.get(id).is_some_and(|member| member.state.is_live())
    }

    /// The live members other than m1.
    pub(super) fn live_others(&self) -> impl Iterator<Item = &Claim> {
        let members = self.members.iter();
        members.filter(|member| member.state.is_live() && member.id != "m1")
    }
}

/// The reference's or the submission's m1.
pub(super) trait Implementation {
    fn with_settings(settings: &Settings) -> Self
    where
        Self: Sized;
    fn handle(&mut self, input: &Input) -> Outputs;
    fn members(&self) -> Vec<Claim>;
    fn snapshot(&self) -> Snapshot;
    fn is_alive(&self, id: &str) -> bool;
    fn metadata(&self, id: &str) -> Option<BTreeMap<String, String>>;
}
