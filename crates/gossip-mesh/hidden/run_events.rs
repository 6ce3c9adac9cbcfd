//! The calls that a random run makes on m1, and what it observes after each one.

use std::collections::BTreeMap;
use std::fmt;
use std::rc::Rc;

use super::sent_actions::pings;
use super::simulation::names::{address, short, show, word};
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{
    GossipAction, GossipMessage, GossipProtocol, Member, MemberId, MemberState, MemberUpdate,
};

/// The number of the member with this id, or 0 for an id that no test has used.
pub(super) fn number_of(id: &MemberId) -> u16 {
    id.0.trim_start_matches('m').parse().unwrap_or(0)
}

/// What a claim or a record says about a member, such as `Suspect@4`.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Entry {
    pub(super) state: MemberState,
    pub(super) incarnation: u64,
}

impl Entry {
    pub(super) fn new(state: MemberState, incarnation: u64) -> Self {
        Self { state, incarnation }
    }

    pub(super) fn is_live(self) -> bool {
        matches!(self.state, Alive | Suspect)
    }

    /// The order of claims in section 1.7 of the handout.
    pub(super) fn overrules(self, other: Self) -> bool {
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
        write!(out, "{}@{}", word(self.state), self.incarnation)
    }
}

/// A member list, by member number.
pub(super) type List = BTreeMap<u16, Entry>;

pub(super) fn read_list(node: &GossipProtocol) -> List {
    node.all_members()
        .into_iter()
        .map(|it| (number_of(&it.id), Entry::new(it.state, it.incarnation)))
        .collect()
}

#[derive(Clone)]
pub(super) enum Event {
    Tick,
    Timer(String),
    Message(u16, GossipMessage),
    SetRole(String),
    Bootstrap(u16),
}

impl Event {
    pub(super) fn apply_to(self, node: &mut GossipProtocol) -> Vec<GossipAction> {
        match self {
            Self::Tick => node.tick(),
            Self::Timer(name) => node.handle_timer(&name),
            Self::Message(sender, message) => node.handle_message(address(sender), message),
            Self::SetRole(role) => node.update_metadata("role".to_owned(), role),
            Self::Bootstrap(seed) => node.bootstrap(vec![address(seed)]),
        }
    }

    /// The claims that arrive in a `Gossip` or a `Sync`.
    pub(super) fn claims(&self) -> Vec<MemberUpdate> {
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

    pub(super) fn is_sync(&self) -> bool {
        matches!(self, Self::Message(_, GossipMessage::Sync { .. }))
    }

    /// The member that has answered and the `seq`, if this event delivers an `Ack`.
    pub(super) fn ack(&self) -> Option<(u16, u64)> {
        match self {
            Self::Message(_, GossipMessage::Ack { seq, from }) => Some((number_of(from), *seq)),
            _ => None,
        }
    }

    /// The target of the probe, if this event fires a `probe_timeout_<id>`.
    pub(super) fn timed_out_target(&self) -> Option<u16> {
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
            Self::Message(sender, _) if self.is_sync() => {
                let entries: Vec<String> = self.claims().iter().map(show).collect();
                write!(out, "m{sender} sends Sync [{}]", entries.join(", "))
            }
            Self::Message(sender, message) => write!(out, "m{sender} sends {}", short(message)),
            Self::SetRole(role) => write!(out, "update_metadata(\"role\", {role:?})"),
            Self::Bootstrap(seed) => write!(out, "bootstrap with the seed m{seed}"),
        }
    }
}

/// One event, the actions that it caused, and m1's list before and after it.
pub(super) struct Transition {
    pub(super) time: u64,
    pub(super) event: Event,
    pub(super) actions: Vec<GossipAction>,
    pub(super) before: Rc<List>,
    pub(super) after: Rc<List>,
}

impl Transition {
    /// The entries that the event has added or changed.
    pub(super) fn changed_entries(&self) -> impl Iterator<Item = (u16, Entry)> {
        self.after
            .iter()
            .filter(|&(n, entry)| self.before.get(n) != Some(entry))
            .map(|(&n, &entry)| (n, entry))
    }

    /// The target and `seq` of each probe that the event has started.
    pub(super) fn probes(&self) -> Vec<(u16, u64)> {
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
        for (n, entry) in self.changed_entries() {
            write!(out, "; m{n} is now {entry:?}")?;
        }
        Ok(())
    }
}
