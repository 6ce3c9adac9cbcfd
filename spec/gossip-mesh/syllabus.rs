//! Cluster membership by SWIM. `README.md` describes the task.

// starter: #[allow(unused_imports)]
use std::collections::{HashMap, HashSet, VecDeque};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct MemberId(pub String);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberState {
    Alive,
    Suspect,
    Dead,
    /// The member has left of its own accord.
    Left,
}

pub type Incarnation = u64;

#[derive(Debug, Clone)]
pub struct Member {
    pub id: MemberId,
    pub address: SocketAddr,
    pub state: MemberState,
    pub incarnation: Incarnation,
    pub metadata: HashMap<String, String>,
    pub last_update: Instant,
}

#[derive(Debug, Clone)]
pub struct GossipConfig {
    /// The time between two ticks, in milliseconds.
    pub probe_interval: u64,
    /// How long to wait for the answer to a `Ping`, in milliseconds.
    pub probe_timeout: u64,
    /// How many helpers are asked to ping a member that did not answer.
    pub indirect_probes: usize,
    /// Scales the time that a suspect has to refute the suspicion.
    pub suspicion_multiplier: u32,
    /// The maximum number of members to contact in a round.
    pub fanout: usize,
    /// The maximum number of updates that travel together.
    pub max_piggyback: usize,
    /// How long a dead member stays in the list, in milliseconds.
    pub dead_retention: u64,
}

// given
impl Default for GossipConfig {
    /// Returns the syllabus's settings.
    fn default() -> Self {
        Self {
            probe_interval: 1000,
            probe_timeout: 500,
            indirect_probes: 3,
            suspicion_multiplier: 5,
            fanout: 3,
            max_piggyback: 10,
            dead_retention: 30000,
        }
    }
}

#[derive(Debug, Clone)]
pub enum GossipMessage {
    Ping { seq: u64, from: MemberId },
    Ack { seq: u64, from: MemberId },
    /// Asks the receiver to ping `target` for the sender.
    PingReq { seq: u64, from: MemberId, target: MemberId },
    Gossip { updates: Vec<MemberUpdate> },
    /// Carries the sender's whole member list (anti-entropy).
    Sync { members: Vec<Member> },
    SyncRequest { from: MemberId },
}

#[derive(Debug, Clone)]
pub struct MemberUpdate {
    pub id: MemberId,
    pub state: MemberState,
    pub incarnation: Incarnation,
    pub address: Option<SocketAddr>,
    pub metadata: Option<HashMap<String, String>>,
}

#[derive(Debug)]
pub enum GossipAction {
    Send { to: SocketAddr, message: GossipMessage },
    ScheduleTimer { name: String, delay: Duration },
    MembershipChange { member: MemberId, old_state: MemberState, new_state: MemberState },
}

pub struct GossipProtocol {/* private fields of your choice */}

impl GossipProtocol {
    /// Creates a member that knows no other yet.
    pub fn new(self_id: MemberId, self_addr: SocketAddr, config: GossipConfig) -> Self;

    /// Joins a cluster by sending a `SyncRequest` to each of the `seeds`.
    pub fn bootstrap(&mut self, seeds: Vec<SocketAddr>) -> Vec<GossipAction>;

    /// Runs one round. The driver calls it every `probe_interval`.
    pub fn tick(&mut self) -> Vec<GossipAction>;

    /// Handles a message that has arrived from the address `from`.
    pub fn handle_message(
        &mut self,
        from: SocketAddr,
        message: GossipMessage,
    ) -> Vec<GossipAction>;

    /// Handles a timer that has fired. It may no longer apply, because timers cannot be cancelled.
    pub fn handle_timer(&mut self, timer_name: &str) -> Vec<GossipAction>;

    /// Sets one key of this member's metadata, and announces the change.
    pub fn update_metadata(&mut self, key: String, value: String) -> Vec<GossipAction>;

    /// Announces that this member has `Left`.
    pub fn leave(&mut self) -> Vec<GossipAction>;

    /// Returns the members that are alive.
    pub fn alive_members(&self) -> Vec<&Member>;

    /// Returns every known member, whatever its state.
    pub fn all_members(&self) -> Vec<&Member>;

    /// The number of members that are alive.
    pub fn cluster_size(&self) -> usize;

    /// Returns whether the member `id` is known and alive.
    pub fn is_alive(&self, id: &MemberId) -> bool;

    /// Returns the metadata of the member `id`, or `None` if it is unknown.
    pub fn get_metadata(&self, id: &MemberId) -> Option<&HashMap<String, String>>;
}

/// Chooses random members for the fanout.
pub trait MemberSelector {
    /// Returns up to `count` random members that are not in `exclude`.
    fn select_random(&self, exclude: &HashSet<MemberId>, count: usize) -> Vec<MemberId>;
}
