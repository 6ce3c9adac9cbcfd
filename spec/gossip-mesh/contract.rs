use std::collections::{HashMap, HashSet, VecDeque};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

/// The name of a member. It is unique in the cluster, and stays the same after a restart.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct MemberId(pub String);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberState {
    Alive,
    Suspect,
    Dead,
    /// The member announced that it was leaving.
    Left,
}

/// The version of what a member says about itself. Only that member raises it.
pub type Incarnation = u64;

#[derive(Debug, Clone)]
pub struct Member {
    pub id: MemberId,
    pub address: SocketAddr,
    pub state: MemberState,
    pub incarnation: Incarnation,
    pub metadata: HashMap<String, String>,
    /// When this entry last changed. This is only for information; no decision depends on it.
    pub last_update: Instant,
}

/// The settings of the protocol. All times are in milliseconds.
#[derive(Debug, Clone)]
pub struct GossipConfig {
    /// The time between two ticks.
    pub probe_interval: u64,
    /// How long to wait for the answer to a `Ping`.
    pub probe_timeout: u64,
    /// How many helpers are asked to ping a member that did not answer.
    pub indirect_probes: usize,
    /// How many probe intervals a suspicion lasts, per decimal digit of the cluster's size.
    pub suspicion_multiplier: u32,
    /// The maximum number of members that a tick contacts.
    pub fanout: usize,
    /// The maximum number of updates in a `Gossip`.
    pub max_piggyback: usize,
    /// How long `Dead` and `Left` members stay in the list.
    pub dead_retention: u64,
}

/// The defaults, in the order of the fields, are 1000, 500, 3, 5, 3, 10 and 30000.
impl Default for GossipConfig {
    fn default() -> Self;
}

#[derive(Debug, Clone)]
pub enum GossipMessage {
    Ping { seq: u64, from: MemberId },
    /// Says that the member `from` has answered.
    Ack { seq: u64, from: MemberId },
    /// Asks the receiver to ping `target` for the sender.
    PingReq { seq: u64, from: MemberId, target: MemberId },
    Gossip { updates: Vec<MemberUpdate> },
    /// Carries the sender's whole member list.
    Sync { members: Vec<Member> },
    /// Asks the receiver for a `Sync`.
    SyncRequest { from: MemberId },
}

#[derive(Debug, Clone)]
pub struct MemberUpdate {
    pub id: MemberId,
    pub state: MemberState,
    pub incarnation: Incarnation,
    /// The member's address, or `None` if the update does not state it.
    pub address: Option<SocketAddr>,
    /// All of the member's metadata, or `None` if the update does not state it.
    pub metadata: Option<HashMap<String, String>>,
}

/// What the driver has to do.
#[derive(Debug)]
pub enum GossipAction {
    Send { to: SocketAddr, message: GossipMessage },
    /// Call `handle_timer(name)` after `delay`. This replaces a pending timer of the same name.
    ScheduleTimer { name: String, delay: Duration },
    /// Report a change of state to the application.
    MembershipChange { member: MemberId, old_state: MemberState, new_state: MemberState },
}

pub struct GossipProtocol { /* private */ }

impl GossipProtocol {
    pub fn new(self_id: MemberId, self_addr: SocketAddr, config: GossipConfig) -> Self;

    /// Like `new`, but `selector` proposes the gossip targets and the helpers.
    pub fn with_selector(
        self_id: MemberId,
        self_addr: SocketAddr,
        config: GossipConfig,
        selector: Box<dyn MemberSelector + Send>,
    ) -> Self;

    pub fn bootstrap(&mut self, seeds: Vec<SocketAddr>) -> Vec<GossipAction>;

    /// Runs one round of the protocol. The driver calls it every `probe_interval`.
    pub fn tick(&mut self) -> Vec<GossipAction>;

    pub fn handle_message(
        &mut self,
        from: SocketAddr,
        message: GossipMessage,
    ) -> Vec<GossipAction>;

    pub fn handle_timer(&mut self, timer_name: &str) -> Vec<GossipAction>;

    pub fn update_metadata(&mut self, key: String, value: String) -> Vec<GossipAction>;

    pub fn leave(&mut self) -> Vec<GossipAction>;

    /// The members that are `Alive` or `Suspect`, including this one.
    pub fn alive_members(&self) -> Vec<&Member>;

    /// All members in the list, whatever their state.
    pub fn all_members(&self) -> Vec<&Member>;

    /// The number of `alive_members`.
    pub fn cluster_size(&self) -> usize;

    pub fn is_alive(&self, id: &MemberId) -> bool;

    pub fn get_metadata(&self, id: &MemberId) -> Option<&HashMap<String, String>>;
}

pub trait MemberSelector {
    fn select_random(&self, exclude: &HashSet<MemberId>, count: usize) -> Vec<MemberId>;
}
