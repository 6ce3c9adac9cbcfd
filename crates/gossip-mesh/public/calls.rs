//! The calls that the random tests make, and what they observe. Member `n` is `node<n>`, and
//! listens at port 8000 + `n`.

use std::collections::BTreeMap;
use std::fmt;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use super::address;
use crate::GossipMessage::{Ack, Gossip, Ping, PingReq, Sync};
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{GossipMessage, Member, MemberId, MemberState, MemberUpdate};

pub fn id_of(member: u16) -> MemberId {
    MemberId(format!("node{member}"))
}

pub fn address_of(member: u16) -> SocketAddr {
    address(8000 + member)
}

pub fn number_of(id: &MemberId) -> u16 {
    let number = id.0.trim_start_matches("node").parse();
    number.expect("every id should be one that the test has used")
}

pub fn member_at(address: SocketAddr) -> u16 {
    address.port().wrapping_sub(8000)
}

/// What a claim or a list says about a member, such as `Suspect@4`.
#[derive(Clone, Copy, PartialEq)]
pub struct Status {
    pub state: MemberState,
    pub incarnation: u64,
}

impl Status {
    pub fn new(state: MemberState, incarnation: u64) -> Self {
        Self { state, incarnation }
    }

    pub fn of(update: &MemberUpdate) -> Self {
        Self::new(update.state, update.incarnation)
    }

    pub fn is_live(self) -> bool {
        matches!(self.state, Alive | Suspect)
    }

    pub fn is_at_least(self, other: Self) -> bool {
        if self.incarnation != other.incarnation {
            return self.incarnation > other.incarnation;
        }
        let states = [Alive, Suspect, Dead, Left].into_iter();
        states
            .skip_while(|&state| state != other.state)
            .any(|state| state == self.state)
    }

    pub fn claim_about(self, member: u16) -> MemberUpdate {
        MemberUpdate {
            id: id_of(member),
            state: self.state,
            incarnation: self.incarnation,
            address: (self.state == Alive).then(|| address_of(member)),
            metadata: (self.state == Alive).then(Default::default),
        }
    }
}

impl fmt::Debug for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}@{}", self.state, self.incarnation)
    }
}

/// Builds a `Sync` with one entry for each claim.
pub fn list_of(claims: impl IntoIterator<Item = MemberUpdate>) -> GossipMessage {
    // The sender's clock is behind, which must not matter.
    let now = Instant::now();
    let last_update = now.checked_sub(Duration::from_secs(60)).unwrap_or(now);
    let members = claims.into_iter().map(|claim| Member {
        address: claim.address.unwrap_or(address_of(number_of(&claim.id))),
        id: claim.id,
        state: claim.state,
        incarnation: claim.incarnation,
        metadata: claim.metadata.unwrap_or_default(),
        last_update,
    });
    Sync {
        members: members.collect(),
    }
}

#[derive(Clone)]
pub enum Call {
    Tick,
    Timer(String),
    Message(SocketAddr, GossipMessage),
    SetRole(String),
    Bootstrap(SocketAddr),
}

impl Call {
    /// The claims that arrive with this call, in a `Gossip` or a `Sync`.
    pub fn claims(&self) -> Vec<MemberUpdate> {
        let to_claim = |entry: &Member| MemberUpdate {
            address: Some(entry.address),
            metadata: Some(entry.metadata.clone()),
            ..Status::new(entry.state, entry.incarnation).claim_about(number_of(&entry.id))
        };
        match self {
            Self::Message(_, Gossip { updates }) => updates.clone(),
            Self::Message(_, Sync { members }) => members.iter().map(to_claim).collect(),
            _ => Vec::new(),
        }
    }

    pub fn is_sync(&self) -> bool {
        matches!(self, Self::Message(_, Sync { .. }))
    }

    pub fn is_timer(&self, kind: &str, member: u16) -> bool {
        matches!(self, Self::Timer(name) if *name == format!("{kind}_node{member}"))
    }

    /// The probe that this call answers, if it delivers an `Ack`.
    pub fn answered(&self) -> Option<Probe> {
        let Self::Message(_, Ack { seq, from }) = self else {
            return None;
        };
        Some(Probe {
            target: number_of(from),
            seq: *seq,
        })
    }
}

impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Tick => write!(f, "tick"),
            Self::Timer(name) => write!(f, "{name} fires"),
            Self::SetRole(role) => write!(f, "update_metadata(\"role\", {role:?})"),
            Self::Bootstrap(seed) => write!(f, "bootstrap([{seed}])"),
            Self::Message(from, Gossip { .. } | Sync { .. }) => {
                let kind = if self.is_sync() { "Sync" } else { "Gossip" };
                write!(f, "port {} sends a {kind}:", from.port())?;
                let claims = self.claims();
                if claims.len() > 8 {
                    return write!(f, " {} claims", claims.len());
                }
                claims
                    .iter()
                    .try_for_each(|claim| write!(f, " [{} {:?}]", claim.id.0, Status::of(claim)))
            }
            Self::Message(from, message) => write!(f, "port {} sends {message:?}", from.port()),
        }
    }
}

/// Identifies a `Ping` and its `Ack`.
#[derive(Clone, Copy, PartialEq)]
pub struct Probe {
    pub target: u16,
    pub seq: u64,
}

pub type List = BTreeMap<u16, Status>;

/// One call, the member list before and after it, and its actions.
pub struct Step {
    pub call: Call,
    pub before: List,
    pub after: List,
    pub sent: Vec<(SocketAddr, GossipMessage)>,
    /// The member and the new state of each `MembershipChange`.
    pub reported: Vec<(u16, MemberState)>,
}

impl Step {
    /// The entries that this call has added or changed.
    pub fn changes(&self) -> List {
        let entries = self.after.iter().map(|(&member, &status)| (member, status));
        entries
            .filter(|(member, status)| self.before.get(member) != Some(status))
            .collect()
    }

    pub fn ping(&self) -> Option<Probe> {
        self.sent.iter().find_map(|(to, message)| match *message {
            Ping { seq, .. } => Some(Probe {
                target: member_at(*to),
                seq,
            }),
            _ => None,
        })
    }

    /// Whether a `PingReq` for `probe` was sent to a live member other than its target.
    pub fn asks_helper(&self, probe: Probe) -> bool {
        self.sent.iter().any(|(to, message)| {
            let PingReq { seq, target, .. } = message else {
                return false;
            };
            let helper = member_at(*to);
            let is_live = self.before.get(&helper).is_some_and(|it| it.is_live());
            is_live
                && ![1, probe.target].contains(&helper)
                && *seq == probe.seq
                && number_of(target) == probe.target
        })
    }

    /// Each `Ack` that was sent, with its receiver.
    pub fn acks(&self) -> impl Iterator<Item = (u16, Probe)> {
        self.sent.iter().filter_map(|(to, message)| match message {
            Ack { seq, from } => Some((
                member_at(*to),
                Probe {
                    target: number_of(from),
                    seq: *seq,
                },
            )),
            _ => None,
        })
    }

    /// Each update that was sent, with its receiver.
    pub fn updates(&self) -> Vec<(u16, &MemberUpdate)> {
        let mut all = Vec::new();
        for (to, message) in &self.sent {
            if let Gossip { updates } = message {
                all.extend(updates.iter().map(|update| (member_at(*to), update)));
            }
        }
        all
    }
}
