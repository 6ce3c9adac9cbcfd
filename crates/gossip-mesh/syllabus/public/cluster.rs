//! A simulated cluster. It delivers messages at once, and fires every timer, whatever its name.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use super::{address, id, listed, sync};
use crate::GossipAction::{self, MembershipChange, ScheduleTimer, Send};
use crate::{GossipConfig, GossipProtocol, MemberId, MemberState};

/// A cluster with this `probe_interval` runs in real time, for solutions that read the clock.
pub(crate) const REAL_TIME: u64 = 5;

#[derive(Default)]
pub(crate) struct Cluster {
    /// The running members. Removing one crashes it.
    pub nodes: BTreeMap<u16, GossipProtocol>,
    /// Two members, the lower number first, between which no message arrives.
    pub broken_link: Option<(u16, u16)>,
    /// Whether a timer cancels its owner's earlier timers of the same name.
    pub replaces_timers: bool,
    /// The member, the old state and the new state of each `MembershipChange`.
    pub reported_changes: Vec<(MemberId, MemberState, MemberState)>,
    interval: u64,
    now: Duration,
    timers: BTreeSet<(Duration, u16, String)>,
}

impl Cluster {
    /// Starts the members 1 to `size`, and gives each a `Sync` that lists the others.
    pub fn new(size: u16, config: GossipConfig) -> Self {
        let mut cluster = Self::default();
        for n in 1..=size {
            let node = GossipProtocol::new(id(n), address(n), config.clone());
            cluster.nodes.insert(n, node);
            cluster.call(n, |node| node.bootstrap(Vec::new()));
            let others = sync((n + 1..=size).chain(1..n), 0);
            cluster.call(n, |node| node.handle_message(address(n % size + 1), others));
        }
        listed(&cluster.nodes[&1], size).expect("node1 must add the members that a Sync lists");
        cluster.interval = config.probe_interval;
        cluster
    }

    /// Makes a call on member `n`, and carries out all actions that follow from it.
    pub fn call(&mut self, n: u16, call: impl FnOnce(&mut GossipProtocol) -> Vec<GossipAction>) {
        let actions = self.nodes.get_mut(&n).map(call).unwrap_or_default();
        let mut pending: VecDeque<_> = actions.into_iter().map(|it| (n, it)).collect();
        for _ in 0..50_000 {
            let Some((from, action)) = pending.pop_front() else {
                return;
            };
            match action {
                Send { to, message } => {
                    let to = to.port().wrapping_sub(8000);
                    let is_lost = self.broken_link == Some((from.min(to), from.max(to)));
                    if !is_lost && let Some(node) = self.nodes.get_mut(&to) {
                        let actions = node.handle_message(address(from), message);
                        pending.extend(actions.into_iter().map(|it| (to, it)));
                    }
                }
                ScheduleTimer { name, delay } => {
                    if self.replaces_timers {
                        self.timers.retain(|(_, n, it)| (*n, it) != (from, &name));
                    }
                    self.timers.insert((self.now + delay, from, name));
                }
                MembershipChange {
                    member,
                    old_state,
                    new_state,
                } => self.reported_changes.push((member, old_state, new_state)),
            }
        }
        panic!("after one call on node{n}, the members answer each other without end");
    }

    /// Runs until the `goal` is reached, for at most this many `rounds`. Returns whether it was.
    pub fn run_until(&mut self, rounds: u32, goal: impl Fn(&Self) -> bool) -> bool {
        (0..rounds).any(|_| {
            for n in self.nodes.keys().copied().collect::<Vec<_>>() {
                self.call(n, GossipProtocol::tick);
            }
            let end = self.now + Duration::from_millis(self.interval);
            // A timer that belongs to no member takes the clock to the end of the round.
            self.timers.insert((end, 0, String::new()));
            while self.timers.first().is_some_and(|(due, ..)| *due <= end) {
                let (due, owner, name) = self.timers.pop_first().unwrap();
                if self.interval == REAL_TIME {
                    std::thread::sleep(due - self.now);
                }
                self.now = due;
                self.call(owner, |node| node.handle_timer(&name));
            }
            goal(self)
        })
    }

    /// Returns the state in which each of the other running members lists member `n`.
    pub fn views_of(&self, n: u16) -> Vec<Option<MemberState>> {
        let others = self.nodes.iter().filter(|(other, _)| **other != n);
        others.map(|(_, node)| Some(listed(node, n)?.0)).collect()
    }

    pub fn has_death(&self) -> bool {
        let mut members = self.nodes.values().flat_map(|node| node.all_members());
        members.any(|member| member.state == MemberState::Dead)
    }
}
