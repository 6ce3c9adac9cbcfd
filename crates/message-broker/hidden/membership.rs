//! Random joins, leaves and deaths in one group, for the comparisons in `rebalancing`.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, subsequence, vec};
use testbed::{Side, View};

use super::brokers::{Broker, Consumer, Place, Report, Target};
use super::model::client::if_implemented;
use super::topic;
use crate::{DeliverySemantics, PartitionId, TopicId};

const NAMES: [&str; 5] = ["ann", "ben", "cat", "dan", "eve"];
const TOPICS: [(&str, u32); 4] = [("t", 3), ("u", 2), ("v", 4), ("w", 1)];
const UNKNOWN_PLACE: Place = Place("t", 9);
pub(super) const SESSION_MS: u64 = 300;
pub(super) const SETUP: &str = "session_timeout_ms is 300. Topic t has 3 partitions, u has 2, v \
    has 4 and w has 1. ann has joined for all of them.";

/// How a member shows that it is alive.
#[derive(Debug, Clone, Copy)]
pub(super) enum Heartbeat {
    Poll,
    /// A poll for no messages.
    EmptyPoll,
    /// A report that names no partition.
    EmptyReport(Report),
    Report(Report),
    Seek(Target),
    /// A join that is refused, because its topic does not exist.
    Join,
}

impl fmt::Display for Heartbeat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Poll => f.write_str("poll()"),
            Self::EmptyPoll => f.write_str("poll(0)"),
            Self::EmptyReport(call) => write!(f, "{call}() of no partition"),
            Self::Report(call) => write!(f, "{call}() of an unknown partition"),
            Self::Seek(to) => f.write_str(&to.call_text(UNKNOWN_PLACE)),
            Self::Join => f.write_str("join_group() for an unknown topic"),
        }
    }
}

#[derive(Clone)]
pub(super) enum Change {
    Join {
        name: &'static str,
        topics: Vec<&'static str>,
    },
    Leave(&'static str),
    Rebalance,
    /// Time passes, then these consumers call, or else `rebalance_group` is called.
    Pass {
        ms: u64,
        calls: Vec<(&'static str, Heartbeat)>,
    },
}

impl fmt::Debug for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Change::Join { name, topics } => {
                write!(f, "{name}: join_group([{}])", topics.join(", "))
            }
            Change::Leave(name) => write!(f, "{name}: leave_group()"),
            Change::Rebalance => f.write_str("rebalance_group()"),
            Change::Pass { ms, calls } if calls.is_empty() => {
                write!(f, "{ms} ms pass; rebalance_group()")
            }
            Change::Pass { ms, calls } => {
                write!(f, "{ms} ms pass")?;
                for (name, heartbeat) in calls {
                    write!(f, "; {name}: {heartbeat}")?;
                }
                Ok(())
            }
        }
    }
}

pub(super) fn changes(heartbeats: Vec<Heartbeat>) -> BoxedStrategy<Vec<Change>> {
    let name = || select(NAMES.to_vec());
    let some = subsequence(TOPICS.map(|(topic, _)| topic).to_vec(), 0..=4);
    // These are drawn often, so that several members have the same topics.
    let common = select(vec![
        vec!["t", "u", "v", "w"],
        vec!["t", "v"],
        vec!["t", "v", "t"],
    ]);
    let topics = prop_oneof![some, common];
    let calls = vec((name(), select(heartbeats)), 0..5);
    // These pauses never add up to exactly the session timeout, where brokers may differ.
    let ms = select(vec![40_u64, 200, 200, 200, 360, 3_600_000]);
    let change = prop_oneof![
        5 => (name(), topics).prop_map(|(name, topics)| Change::Join { name, topics }),
        1 => name().prop_map(Change::Leave),
        1 => select(vec![Change::Rebalance]),
        4 => (ms, calls).prop_map(|(ms, calls)| Change::Pass { ms, calls }),
    ];
    vec(change, 1..30)
}

type Assignments = BTreeMap<&'static str, Vec<(TopicId, PartitionId)>>;

struct Member {
    topics: Vec<&'static str>,
    last_call_ms: u64,
}

pub(super) struct World {
    broker: Box<dyn Broker>,
    now_ms: u64,
    /// The consumers that must be members by now.
    members: BTreeMap<&'static str, Member>,
    generation: u64,
}

fn consumer(name: &'static str) -> Consumer {
    Consumer { name, group: "g" }
}

impl World {
    pub(super) fn new(mut broker: Box<dyn Broker>) -> Self {
        for (name, partitions) in TOPICS {
            let _ = broker.create(topic(name, partitions));
        }
        let mut world = Self {
            broker,
            now_ms: 0,
            members: BTreeMap::new(),
            generation: 0,
        };
        world.join("ann", &["t", "u", "v", "w"]);
        world
    }

    /// Returns whether any member is removed.
    fn remove_dead(&mut self) -> bool {
        let count = self.members.len();
        let oldest = self.now_ms.saturating_sub(SESSION_MS);
        self.members
            .retain(|_, member| member.last_call_ms >= oldest);
        self.members.len() < count
    }

    fn join(&mut self, name: &'static str, topics: &[&'static str]) {
        let semantics = DeliverySemantics::AtLeastOnce;
        let _ = self.broker.join(consumer(name), topics, semantics);
        let mut topics = topics.to_vec();
        topics.sort_unstable();
        topics.dedup();
        self.members.insert(
            name,
            Member {
                topics,
                last_call_ms: self.now_ms,
            },
        );
    }

    fn send_heartbeat(&mut self, name: &'static str, heartbeat: Heartbeat) {
        let by = consumer(name);
        let _ = match heartbeat {
            Heartbeat::Poll => self.broker.poll(by, 1).map(|_| ()),
            Heartbeat::Report(call) => self.broker.report(by, call, &[(UNKNOWN_PLACE, 3)]),
            Heartbeat::EmptyPoll => self.broker.poll(by, 0).map(|_| ()),
            Heartbeat::EmptyReport(call) => self.broker.report(by, call, &[]),
            Heartbeat::Seek(to) => if_implemented(|| self.broker.seek(by, UNKNOWN_PLACE, to))
                .unwrap_or_else(|| self.broker.poll(by, 1).map(|_| ())),
            Heartbeat::Join => {
                let semantics = DeliverySemantics::AtLeastOnce;
                self.broker.join(by, &["unknown"], semantics)
            }
        };
        if let Some(member) = self.members.get_mut(name) {
            member.last_call_ms = self.now_ms;
        }
    }

    /// Shows which consumers the broker regards as members, and returns their partitions.
    fn show_members(&self, view: &mut View) -> Assignments {
        let mut assignments = Assignments::new();
        for name in NAMES {
            let assigned = self.broker.assignment(consumer(name));
            view.equal(
                format!("whether assignment() knows {name} as a member"),
                assigned.is_ok(),
                "A consumer is a member until it leaves or makes no call for `session_timeout_ms`, \
                 here 300. Even a refused call counts as a call. (1.6)",
            );
            assignments.insert(name, assigned.unwrap_or_default());
        }
        assignments
    }

    fn show_owners(&self, place: Place, assignments: &Assignments, view: &mut View) {
        let key = place.to_key();
        let mut owners = Vec::new();
        for (&name, assigned) in assignments {
            owners.extend(assigned.iter().filter(|it| **it == key).map(|_| name));
        }

        let topic = place.topic();
        let is_subscribed = |member: &Member| member.topics.contains(&topic);
        if self.members.values().any(is_subscribed) {
            view.holds(
                format!("{place:?} is in the assignment() of exactly one member, who is alive"),
                matches!(owners[..], [owner] if self.members.contains_key(owner)),
                "Each partition must have exactly one live owner. When a member leaves or makes no \
                 call for `session_timeout_ms`, all partitions are reassigned. (1.6)",
            );
        }

        owners.retain(|owner| !self.members.get(owner).is_some_and(is_subscribed));
        view.equal(
            format!("the list of owners of {place:?} that have not joined for {topic}"),
            owners,
            "A member may own only partitions of the topics that it named in its latest join. \
             (1.6)",
        );
    }

    /// Describes two members with the same topics whose shares differ by more than one.
    fn find_uneven_pair(&self, assignments: &Assignments) -> Option<String> {
        for (name, member) in &self.members {
            for (other_name, other) in &self.members {
                let share = assignments[name].len();
                let other_share = assignments[other_name].len();
                if member.topics == other.topics && share > other_share + 1 {
                    return Some(format!(
                        "{name} with {share} partitions and {other_name} with {other_share}"
                    ));
                }
            }
        }
        None
    }

    fn show(&mut self, is_new_generation: bool, view: &mut View) {
        let assignments = self.show_members(view);
        for (topic, partitions) in TOPICS {
            for partition in 0..partitions {
                self.show_owners(Place(topic, partition), &assignments, view);
            }
        }
        view.text(
            "the pair of members with the same topics and uneven shares",
            self.find_uneven_pair(&assignments)
                .unwrap_or_else(|| "none".to_owned()),
            "Members that joined for the same topics must own the same number of partitions, give \
             or take one, counted over all topics. (1.6)",
        );

        let generation = self.broker.generation("g").unwrap_or(0);
        if is_new_generation {
            view.equal(
                "whether generation() has grown",
                generation > self.generation,
                "The group's generation must increase whenever a member joins, leaves or dies. It \
                 must also increase with every call of `rebalance_group`. (1.6)",
            );
        }
        self.generation = generation;
    }
}

impl Side<Change> for World {
    fn apply(&mut self, change: &Change, view: &mut View) {
        let is_new_generation = match change {
            Change::Join { name, topics } => {
                self.join(name, topics);
                true
            }
            Change::Leave(name) => {
                let _ = self.broker.leave(consumer(name));
                self.members.remove(name).is_some()
            }
            Change::Rebalance => {
                let _ = self.broker.rebalance("g");
                true
            }
            Change::Pass { ms, calls } => {
                self.broker.pass(Duration::from_millis(*ms));
                self.now_ms += ms;
                let has_died = self.remove_dead();

                // The broker notices deaths only in a call, so there must be at least one.
                for (name, heartbeat) in calls {
                    self.send_heartbeat(name, *heartbeat);
                }
                if calls.is_empty() {
                    let _ = self.broker.rebalance("g");
                }
                has_died || calls.is_empty()
            }
        };
        self.show(is_new_generation, view);
    }
}
