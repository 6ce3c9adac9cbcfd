//! The calls that a random run makes on m1, and what it observes after each one.

use std::collections::BTreeMap;
use std::fmt;
use std::net::SocketAddr;
use std::rc::Rc;

use super::actions::pings;
use super::names::{address, number_of, show};
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{GossipAction, GossipMessage, GossipProtocol, Member, MemberState, MemberUpdate};

const MAX_SHOWN_CLAIMS: usize = 12;

/// What a claim or a record says about a member, such as `Suspect@4`.
#[derive(Clone, Copy, PartialEq)]
pub struct Entry {
    pub state: MemberState,
    pub incarnation: u64,
}

impl Entry {
    pub fn new(state: MemberState, incarnation: u64) -> Self {
        Self { state, incarnation }
    }

    pub fn is_live(self) -> bool {
        matches!(self.state, Alive | Suspect)
    }

    /// The order of claims in section 1.7 of the handout.
    pub fn overrules(self, other: Self) -> bool {
        let rank = |state| {
            [Alive, Suspect, Dead, Left]
                .iter()
                .position(|&it| it == state)
        };
        (self.incarnation, rank(self.state)) > (other.incarnation, rank(other.state))
    }
}

impl fmt::Debug for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:?}@{}", self.state, self.incarnation)
    }
}

/// A member list, by member number.
pub type List = BTreeMap<u16, Entry>;

pub fn read_list(node: &GossipProtocol) -> List {
    node.all_members()
        .into_iter()
        .map(|it| (number_of(&it.id), Entry::new(it.state, it.incarnation)))
        .collect()
}

/// A call on m1.
#[derive(Clone)]
pub enum Event {
    Tick,
    Timer(String),
    Message(SocketAddr, GossipMessage),
    SetRole(String),
    Bootstrap(u16),
}

impl Event {
    /// A message from the usual address of member `sender`.
    pub fn message(sender: u16, message: GossipMessage) -> Self {
        Self::Message(address(sender), message)
    }

    /// A `Gossip` from m2.
    pub fn gossip(updates: Vec<MemberUpdate>) -> Self {
        Self::message(2, GossipMessage::Gossip { updates })
    }

    pub fn apply_to(self, node: &mut GossipProtocol) -> Vec<GossipAction> {
        match self {
            Self::Tick => node.tick(),
            Self::Timer(name) => node.handle_timer(&name),
            Self::Message(sender, message) => node.handle_message(sender, message),
            Self::SetRole(role) => node.update_metadata("role".to_owned(), role),
            Self::Bootstrap(seed) => node.bootstrap(vec![address(seed)]),
        }
    }

    /// The claims that arrive in a `Gossip` or a `Sync`.
    pub fn claims(&self) -> Vec<MemberUpdate> {
        let to_claim = |entry: &Member| MemberUpdate {
            id: entry.id.clone(),
            state: entry.state,
            incarnation: entry.incarnation,
            address: Some(entry.address),
            metadata: Some(entry.metadata.clone()),
        };
        match self {
            Self::Message(_, GossipMessage::Gossip { updates }) => updates.clone(),
            Self::Message(_, GossipMessage::Sync { members }) => {
                members.iter().map(to_claim).collect()
            }
            _ => Vec::new(),
        }
    }

    pub fn is_sync(&self) -> bool {
        matches!(self, Self::Message(_, GossipMessage::Sync { .. }))
    }

    /// The member that has answered and the `seq`, if this event delivers an `Ack`.
    pub fn ack(&self) -> Option<(u16, u64)> {
        match self {
            Self::Message(_, GossipMessage::Ack { seq, from }) => Some((number_of(from), *seq)),
            _ => None,
        }
    }

    /// The target of the probe, if this event fires a `probe_timeout_<id>`.
    pub fn timed_out_target(&self) -> Option<u16> {
        match self {
            Self::Timer(name) => name.strip_prefix("probe_timeout_m")?.parse().ok(),
            _ => None,
        }
    }
}

impl fmt::Display for Event {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Tick => write!(out, "tick()"),
            Self::Timer(name) => write!(out, "{name} fires"),
            Self::Message(sender, message) => {
                write!(out, "m{} sends ", sender.port())?;
                match message {
                    GossipMessage::Ping { seq, .. } => write!(out, "Ping {seq}"),
                    GossipMessage::Ack { seq, from } => write!(out, "Ack {seq} of {}", from.0),
                    GossipMessage::PingReq { seq, target, .. } => {
                        write!(out, "PingReq {seq} for {}", target.0)
                    }
                    GossipMessage::Gossip { updates } => {
                        write!(out, "Gossip [{}]", show_all(updates))
                    }
                    GossipMessage::Sync { .. } => {
                        write!(out, "Sync [{}]", show_all(&self.claims()))
                    }
                    GossipMessage::SyncRequest { .. } => write!(out, "SyncRequest"),
                }
            }
            Self::SetRole(role) => write!(out, "update_metadata(\"role\", {role:?})"),
            Self::Bootstrap(seed) => write!(out, "bootstrap with the seed m{seed}"),
        }
    }
}

fn show_all(claims: &[MemberUpdate]) -> String {
    if claims.len() > MAX_SHOWN_CLAIMS {
        return format!("{} claims", claims.len());
    }
    claims.iter().map(show).collect::<Vec<_>>().join(", ")
}

/// One event, the actions that it caused, and m1's list before and after it.
pub struct Transition {
    pub time: u64,
    pub event: Event,
    pub actions: Vec<GossipAction>,
    pub before: Rc<List>,
    pub after: Rc<List>,
}

impl Transition {
    /// The entries that the event has added or changed.
    pub fn changed_entries(&self) -> impl Iterator<Item = (u16, Entry)> {
        self.after
            .iter()
            .filter(|&(n, entry)| self.before.get(n) != Some(entry))
            .map(|(&n, &entry)| (n, entry))
    }

    /// The target and `seq` of each probe that the event has started.
    pub fn probes(&self) -> Vec<(u16, u64)> {
        match self.event {
            Event::Tick => pings(&self.actions),
            _ => Vec::new(),
        }
    }
}

impl fmt::Display for Transition {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:>7} ms  {}", self.time, self.event)?;
        for (target, seq) in pings(&self.actions) {
            write!(out, "; m1 sends Ping {seq} to m{target}")?;
        }
        for (n, entry) in self.changed_entries().take(MAX_SHOWN_CLAIMS) {
            write!(out, "; m{n} is now {entry:?}")?;
        }
        Ok(())
    }
}
