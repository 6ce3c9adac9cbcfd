// Included once for the submission and once for the reference. `api` names the crate under test.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use testbed::{Side, View};
use tokio::sync::watch;

use super::super::{EQUAL_SHARES, SERVING, or_closed};
use super::{Call, NODES};
use api::{
    ClusterConfig, ClusterError, ClusterManager, HealthProbes, NodeId, NodeState, ShardMove,
};

const TEN_HOURS: Duration = Duration::from_secs(36_000);
/// After this many heartbeats, a detector has learned that a node is faster than configured.
const HEARTBEATS_TO_LEARN: u32 = 30;
/// After this many missed heartbeats, φ has reached every threshold that the calls use.
const HEARTBEATS_TO_SUSPECT: u32 = 6;

type Moves = Result<Vec<ShardMove>, ClusterError>;

/// What a node really does, whatever the manager believes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Activity {
    Live,
    Silent,
    Left,
}

pub struct Members {
    manager: ClusterManager,
    nodes: BTreeMap<u64, Activity>,
    shards: u32,
    /// The time between the heartbeats of a node.
    interval: Duration,
    is_fast: bool,
    /// Whether a node has joined or returned since the last heartbeats, so that its detector has
    /// measured no interval.
    has_new_detector: bool,
    now: Instant,
    subscriber: watch::Receiver<Vec<NodeId>>,
}

/// Subscribes and marks the first list as seen, since the handout does not say whether that counts
/// as a change.
fn subscriber_of(manager: &ClusterManager) -> watch::Receiver<Vec<NodeId>> {
    let mut subscriber = or_closed(|| manager.subscribe());
    subscriber.borrow_and_update();
    subscriber
}

/// The rule for what `members()` shows after this call.
fn rule_of_members(call: &Call) -> &'static str {
    match call {
        Call::New { .. } | Call::Subscribe => {
            "`members` lists exactly the nodes that have joined. (1.2)"
        }
        Call::Join(..) => {
            "`join` makes a node `Healthy`, with the given address and with both probes true. (1.6)"
        }
        Call::Leave(_) => "`leave` makes a member `Left`. The member stays in the list. (1.6)",
        Call::Heartbeat(_) => {
            "A heartbeat makes a `Suspected` member `Healthy` again. It changes nothing for a node \
             that has left or has never joined. (1.6)"
        }
        Call::Probes { .. } => {
            "`on_probes` records the member's probes, and changes nothing else. (1.6)"
        }
        Call::Heartbeats { .. } | Call::Silence { .. } => {
            "`check_members` makes a `Healthy` member `Suspected` if, and only if, its silence has \
             lasted so long that φ has reached the threshold. (1.6)"
        }
    }
}

impl Members {
    pub fn new(start: Instant) -> Self {
        Self::with(
            start,
            ClusterConfig {
                num_shards: 12,
                ..ClusterConfig::default()
            },
            false,
        )
    }

    fn with(now: Instant, config: ClusterConfig, is_fast: bool) -> Self {
        let shards = config.num_shards;
        let interval = config.heartbeat_interval;
        let manager = ClusterManager::new(config);
        Self {
            subscriber: subscriber_of(&manager),
            manager,
            nodes: BTreeMap::new(),
            shards,
            interval: if is_fast { interval / 2 } else { interval },
            is_fast,
            has_new_detector: false,
            now,
        }
    }

    fn live_nodes(&self) -> Vec<u64> {
        let live = self
            .nodes
            .iter()
            .filter(|(_, activity)| **activity == Activity::Live);
        live.map(|(id, _)| *id).collect()
    }

    fn silence(&mut self, nodes: &[u64]) {
        for id in self.live_nodes() {
            if nodes.contains(&id) {
                self.nodes.insert(id, Activity::Silent);
            }
        }
    }

    fn heartbeats(&mut self, count: u32, silent: &[u64]) -> Vec<ShardMove> {
        let count = if self.is_fast {
            HEARTBEATS_TO_LEARN
        } else if silent.is_empty() {
            count
        } else {
            HEARTBEATS_TO_SUSPECT
        };
        self.silence(silent);

        let mut moves = Vec::new();
        for _ in 0..count {
            self.now += self.interval;
            for id in self.live_nodes() {
                let moved = self.manager.on_heartbeat(NodeId(id), self.now);
                moves.extend(moved.unwrap_or_default());
            }
        }
        self.has_new_detector = false;
        moves.extend(self.manager.check_members(self.now));
        moves
    }

    /// Calls `check_members` when the next heartbeats are late, if the handout settles the result.
    fn check_when_late(&mut self, call: &Call, late_ms: u64, view: &mut View) {
        // A new detector does not know yet that a node is fast, and may assume any deviation.
        if self.is_fast && self.has_new_detector {
            return;
        }
        let late_ms = if self.has_new_detector { 0 } else { late_ms };

        self.now += self.interval + Duration::from_millis(late_ms);
        let moves = self.manager.check_members(self.now);
        let when = format!(" when the heartbeats are {late_ms} ms late");
        self.show(call, &when, &Ok(moves), view);
    }

    /// Reports all that can be observed after a call. `when` is appended to the name of each value.
    fn show(&mut self, call: &Call, when: &str, moves: &Moves, view: &mut View) {
        self.show_members(call, when, view);
        self.show_moves(call, when, moves, view);
        view.equal(format!("serving(){when}"), self.manager.serving(), SERVING);
        self.show_shares(when, view);
        self.show_subscribers(when, view);
    }

    fn show_members(&self, call: &Call, when: &str, view: &mut View) {
        let members = self.manager.members().into_iter().map(|member| {
            format!(
                "{} at {}: {:?}, liveness {}, readiness {}",
                member.id.0,
                member.addr,
                member.state,
                member.probes.liveness,
                member.probes.readiness
            )
        });
        let rule = rule_of_members(call);
        view.equal(
            format!("members(){when}"),
            members.collect::<Vec<_>>(),
            rule,
        );
    }

    fn show_moves(&self, call: &Call, when: &str, moves: &Moves, view: &mut View) {
        let rule = match *call {
            Call::Leave(id) | Call::Heartbeat(id) | Call::Probes { node: id, .. }
                if !self.nodes.contains_key(&id) =>
            {
                "A call about a node that has never joined must fail with `NodeNotFound`. (1.7)"
            }
            _ => {
                "A call must return the fewest moves that give all healthy members equal shares of \
                 the shards. (1.6)"
            }
        };
        view.text(format!("the result{when}"), summarize(moves), rule);

        let members = self.manager.members();
        let is_gone = |id: NodeId| {
            members.iter().any(|member| {
                member.id == id && matches!(member.state, NodeState::Suspected | NodeState::Left)
            })
        };
        let lost = moves
            .iter()
            .flatten()
            .filter(|moved| is_gone(moved.to))
            .count();
        view.at_most(
            format!("number of returned moves to a member that is suspected or has left{when}"),
            lost as f64,
            "Shards may move only to healthy members, even if one call suspects several members. \
             (1.6)",
        );
    }

    fn show_shares(&self, when: &str, view: &mut View) {
        let rule = if self.live_nodes().is_empty() {
            "If no member is healthy, the shards keep their owners. (1.6)"
        } else {
            EQUAL_SHARES
        };
        for id in NODES {
            let count = self.manager.shards_of(NodeId(id)).len();
            view.equal(format!("shards_of({id}).len(){when}"), count, rule);
        }

        let healthy = self
            .manager
            .members()
            .into_iter()
            .filter(|member| member.state == NodeState::Healthy);
        let counts: Vec<usize> = healthy
            .map(|member| self.manager.shards_of(member.id).len())
            .collect();
        let uneven = counts
            .iter()
            .filter(|count| **count * counts.len() != self.shards as usize);
        view.at_most(
            format!(
                "number of `Healthy` members that own more or fewer shards than their share{when}"
            ),
            uneven.count() as f64,
            EQUAL_SHARES,
        );
    }

    fn show_subscribers(&mut self, when: &str, view: &mut View) {
        let changed = self.subscriber.has_changed();
        let changed = changed.map_or("an error".to_owned(), |changed| changed.to_string());
        let rule = "A subscriber must be notified if, and only if, the set of healthy members has \
                    changed. (1.6)";
        view.text(
            format!("has_changed() of a subscriber{when}"),
            changed,
            rule,
        );

        let seen = self.subscriber.borrow_and_update().clone();
        view.equal(
            format!("list that a subscriber sees{when}"),
            seen,
            "A subscriber sees the current healthy members, sorted by id. (1.6)",
        );

        let seen = subscriber_of(&self.manager).borrow().clone();
        let rule = "A new subscriber must see the current healthy members at once, without \
                    waiting for a change. (1.6)";
        view.equal(format!("list that a new subscriber sees{when}"), seen, rule);
    }
}

/// Counts the moves by their old and by their new owner. Which shards move is left open.
fn summarize(moves: &Moves) -> String {
    let moves = match moves {
        Ok(moves) if moves.is_empty() => return "no moves".to_owned(),
        Ok(moves) => moves,
        Err(error) => return format!("the error \"{error}\""),
    };
    let mut from = BTreeMap::new();
    let mut to = BTreeMap::new();
    for moved in moves {
        *from.entry(moved.from).or_insert(0) += 1;
        *to.entry(moved.to).or_insert(0) += 1;
    }
    let count = moves.len();
    format!("{count} moves, counted by old owner {from:?} and by new owner {to:?}")
}

impl Side<Call> for Members {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let moves = match *call {
            Call::New {
                interval_ms,
                is_fast,
                threshold,
                shards,
            } => {
                let config = ClusterConfig {
                    heartbeat_interval: Duration::from_millis(interval_ms),
                    phi_threshold: threshold,
                    num_shards: shards,
                };
                *self = Self::with(self.now, config, is_fast);
                Ok(Vec::new())
            }
            Call::Join(id, addr) => {
                self.nodes.insert(id, Activity::Live);
                self.has_new_detector = true;
                Ok(self.manager.join(NodeId(id), addr, self.now))
            }
            Call::Leave(id) => {
                self.nodes
                    .entry(id)
                    .and_modify(|activity| *activity = Activity::Left);
                self.manager.leave(NodeId(id))
            }
            Call::Heartbeat(id) if self.nodes.get(&id) == Some(&Activity::Live) => Ok(Vec::new()),
            Call::Heartbeat(id) => {
                self.has_new_detector = true;
                if self.nodes.get(&id) == Some(&Activity::Silent) {
                    self.nodes.insert(id, Activity::Live);
                }
                self.manager.on_heartbeat(NodeId(id), self.now)
            }
            Call::Probes {
                node,
                liveness,
                readiness,
            } => {
                let probes = HealthProbes {
                    liveness,
                    readiness,
                };
                self.manager
                    .on_probes(NodeId(node), probes)
                    .map(|()| Vec::new())
            }
            Call::Heartbeats { count, ref silent } => Ok(self.heartbeats(count, silent)),
            Call::Silence { late_ms } => {
                self.check_when_late(call, late_ms, view);
                self.now += TEN_HOURS;
                self.silence(&NODES);
                Ok(self.manager.check_members(self.now))
            }
            Call::Subscribe => {
                self.subscriber = subscriber_of(&self.manager);
                Ok(Vec::new())
            }
        };
        self.show(call, "", &moves, view);
    }
}
