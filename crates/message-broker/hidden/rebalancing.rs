//! Criterion "rebalancing": which member owns which partitions, and when that changes.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, subsequence, vec};
use testbed::{Side, View};

use super::Call::{
    Acknowledge, Commit, Create, Delete, Join, Leave, Nack, Poll, Publish, Rebalance, Seek,
};
use super::brokers::{Broker, Consumer, Place, Report, Target, both, with_setup};
use super::{Bench, WEEKS, config, topic};
use crate::{BrokerConfig, DeliverySemantics};

const NAMES: [&str; 5] = ["ann", "ben", "cat", "dan", "eve"];
const TOPICS: [(&str, u32); 4] = [("t", 3), ("u", 2), ("v", 4), ("w", 1)];
const SESSION_MS: u64 = 300;
const SETUP: &str = "session_timeout_ms is 300. Topic t has 3 partitions, u has 2, v has 4 and w has 1. ann has joined \
                     for all of them.";

/// How a member shows that it is alive.
#[derive(Debug, Clone, Copy)]
enum Sign {
    Poll,
    /// A poll for no messages.
    EmptyPoll,
    /// A report that names no partition.
    EmptyReport(Report),
    Report(Report),
    Seek(Target),
    /// For a topic that does not exist: it is refused.
    Join,
}

#[derive(Clone)]
enum Change {
    Join {
        name: &'static str,
        topics: Vec<&'static str>,
    },
    Leave(&'static str),
    Rebalance,
    /// Time passes, then these consumers call, or else `rebalance_group` is called.
    Pass {
        ms: u64,
        calls: Vec<(&'static str, Sign)>,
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
                calls.iter().try_for_each(|(name, sign)| match sign {
                    Sign::Poll => write!(f, "; {name}: poll()"),
                    Sign::Report(call) => write!(f, "; {name}: {call}() of an unknown partition"),
                    Sign::EmptyPoll => write!(f, "; {name}: poll(0)"),
                    Sign::EmptyReport(call) => write!(f, "; {name}: {call}() of no partition"),
                    Sign::Seek(to) => write!(f, "; {name}: {}", to.call_text(Place("t", 9))),
                    Sign::Join => write!(f, "; {name}: join_group() for an unknown topic"),
                })
            }
        }
    }
}

fn changes(signs: Vec<Sign>) -> BoxedStrategy<Vec<Change>> {
    let name = || select(NAMES.to_vec());
    let some = subsequence(TOPICS.map(|(topic, _)| topic).to_vec(), 0..=4);
    let all = select(vec![
        vec!["t", "u", "v", "w"],
        vec!["t", "v"],
        vec!["t", "v", "t"],
    ]);
    let topics = prop_oneof![some, all];
    let sign = select(signs);
    // No sum of these times is the session timeout: the exact millisecond is open.
    let ms = select(vec![40_u64, 200, 200, 200, 360, 3_600_000]);
    let change = prop_oneof![
        5 => (name(), topics).prop_map(|(name, topics)| Change::Join { name, topics }),
        1 => name().prop_map(Change::Leave),
        1 => select(vec![Change::Rebalance]),
        4 => (ms, vec((name(), sign), 0..5)).prop_map(|(ms, calls)| Change::Pass { ms, calls }),
    ];
    vec(change, 1..30)
}

struct World {
    broker: Box<dyn Broker>,
    now_ms: u64,
    /// The topics of each member, and when it last called.
    members: BTreeMap<&'static str, (Vec<&'static str>, u64)>,
    generation: u64,
}

fn consumer(name: &'static str) -> Consumer {
    Consumer { name, group: "g" }
}

impl World {
    fn new(mut broker: Box<dyn Broker>) -> Self {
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
        self.members.retain(|_, (_, called)| *called >= oldest);
        self.members.len() < count
    }

    fn join(&mut self, name: &'static str, topics: &[&'static str]) {
        let semantics = DeliverySemantics::AtLeastOnce;
        let _ = self.broker.join(consumer(name), topics, semantics);
        let mut topics = topics.to_vec();
        topics.sort_unstable();
        topics.dedup();
        self.members.insert(name, (topics, self.now_ms));
    }

    /// Returns whether a new generation has begun.
    fn call(&mut self, name: &'static str, sign: Sign) -> bool {
        let by = consumer(name);
        // No message was ever published, and there is no partition 9.
        let _ = match sign {
            Sign::Poll => self.broker.poll(by, 1).map(|_| ()),
            Sign::Report(call) => self.broker.report(by, call, &[(Place("t", 9), 3)]),
            Sign::EmptyPoll => self.broker.poll(by, 0).map(|_| ()),
            Sign::EmptyReport(call) => self.broker.report(by, call, &[]),
            Sign::Seek(to) => self.broker.seek(by, Place("t", 9), to),
            Sign::Join => {
                let semantics = DeliverySemantics::AtLeastOnce;
                self.broker.join(by, &["unknown"], semantics)
            }
        };
        let has_died = self.remove_dead();
        if let Some((_, called)) = self.members.get_mut(name) {
            *called = self.now_ms;
        }
        has_died
    }

    fn show(&mut self, is_new: bool, view: &mut View) {
        let mut owners: BTreeMap<(String, u32), Vec<&str>> = BTreeMap::new();
        let mut shares = Vec::new();
        for name in NAMES {
            let assigned = self.broker.assignment(consumer(name));
            let rule = "A consumer is a member until it leaves or makes no call for `session_timeout_ms`, here \
                        300. Even a refused call counts as a call. (1.6)";
            view.equal(
                format!("whether assignment() knows {name} as a member"),
                assigned.is_ok(),
                rule,
            );
            let assigned = assigned.unwrap_or_default();
            if let Some((topics, _)) = self.members.get(name) {
                shares.push((name, topics, assigned.len()));
            }
            for place in assigned {
                owners.entry(place).or_default().push(name);
            }
        }
        for (topic, partitions) in TOPICS {
            let mut members = self.members.values();
            let has_members = members.any(|(topics, _)| topics.contains(&topic));
            for partition in 0..partitions {
                let owners = owners.get(&(topic.to_owned(), partition));
                let owners = owners.map_or(&[][..], Vec::as_slice);
                if has_members {
                    let is_alive = |owner: &&str| self.members.contains_key(owner);
                    view.holds(
                        format!("{topic}:{partition} is in the assignment() of exactly one member, who is alive"),
                        owners.len() == 1 && owners.iter().all(is_alive),
                        "Each partition must have exactly one live owner. When a member leaves or makes no call \
                         for `session_timeout_ms`, all partitions are reassigned. (1.6)",
                    );
                }
                let is_stranger = |owner: &&&str| {
                    let member = self.members.get(**owner);
                    !member.is_some_and(|(topics, _)| topics.contains(&topic))
                };
                let strangers: Vec<_> = owners.iter().filter(is_stranger).collect();
                view.equal(
                    format!(
                        "the list of owners of {topic}:{partition} that have not joined for {topic}"
                    ),
                    strangers,
                    "A member may own only partitions of the topics that it named in its latest join. (1.6)",
                );
            }
        }
        let uneven = shares.iter().find_map(|(name, topics, share)| {
            let mut alike = shares.iter().filter(|(_, others, _)| others == topics);
            let (other, _, fewer) = alike.find(|(.., fewer)| *share > fewer + 1)?;
            Some(format!(
                "{name} with {share} partitions and {other} with {fewer}"
            ))
        });
        view.text(
            "the pair of members with the same topics and uneven shares",
            uneven.unwrap_or_else(|| "none".to_owned()),
            "Members that joined for the same topics must own the same number of partitions, give or take one, \
             counted over all topics. (1.6)",
        );
        let generation = self.broker.generation("g").unwrap_or(0);
        if is_new {
            view.equal(
                "whether generation() has grown",
                generation > self.generation,
                "The group's generation must increase whenever a member joins, leaves or dies. It must also \
                 increase with every call of `rebalance_group`. (1.6)",
            );
        }
        self.generation = generation;
    }
}

impl Side<Change> for World {
    fn apply(&mut self, change: &Change, view: &mut View) {
        let mut is_new = true;
        match change {
            Change::Join { name, topics } => {
                self.remove_dead();
                self.join(name, topics);
            }
            Change::Leave(name) => {
                let _ = self.broker.leave(consumer(name));
                let has_died = self.remove_dead();
                is_new = self.members.remove(name).is_some() || has_died;
            }
            Change::Rebalance => {
                let _ = self.broker.rebalance("g");
                self.remove_dead();
            }
            Change::Pass { ms, calls } => {
                self.broker.pass(Duration::from_millis(*ms));
                self.now_ms += ms;
                is_new = false;
                for (name, sign) in calls {
                    is_new |= self.call(name, *sign);
                }
                if calls.is_empty() {
                    let _ = self.broker.rebalance("g");
                    self.remove_dead();
                    is_new = true;
                }
            }
        }
        self.show(is_new, view);
    }
}

fn settings() -> BrokerConfig {
    BrokerConfig {
        session_timeout_ms: SESSION_MS,
        ..config()
    }
}

#[test]
fn each_partition_has_exactly_one_owner() {
    let name = "rebalancing::each_partition_has_exactly_one_owner";
    let changes = || changes(vec![Sign::Poll]);
    testbed::compare(name, 60, changes, |changes| {
        let (mut reference, mut submission) = both(&settings(), World::new);
        with_setup(
            testbed::lockstep_bounds(changes, &mut reference, &mut submission),
            SETUP,
        )
    });
    let mut bench = Bench::with(settings(), 300, &[]);
    let names: Vec<String> = (0..70).map(|length| "c".repeat(length)).collect();
    for name in &names {
        bench.run(Join(name, &["t"]));
    }
    let mut all: Vec<String> = (0..300).map(|partition| format!("t:{partition}")).collect();
    all.sort_unstable();
    let mut owned: Vec<String> = names.iter().flat_map(|name| bench.owned(name)).collect();
    owned.sort_unstable();
    let rule = "Each partition must be owned by exactly one live member of the group. (1.6)";
    testbed::check_items("the assignments of 70 members", &owned, &all, rule);
    bench.pass(2 * SESSION_MS);
    bench.run(Join("z", &["t"]));
    testbed::check_items(
        "the assignment of a member that joins when 70 others are dead",
        &bench.owned("z"),
        &all,
        rule,
    );
}

#[test]
fn members_shares_and_generations_are_as_for_the_reference() {
    let name = "rebalancing::members_shares_and_generations_are_as_for_the_reference";
    let changes = || {
        changes(vec![
            Sign::Poll,
            Sign::Report(Report::Acknowledge),
            Sign::Report(Report::Commit),
            Sign::Report(Report::Nack),
            Sign::EmptyPoll,
            Sign::EmptyReport(Report::Acknowledge),
            Sign::EmptyReport(Report::Commit),
            Sign::EmptyReport(Report::Nack),
            Sign::Seek(Target::End),
            Sign::Seek(Target::Beginning),
            Sign::Seek(Target::Offset(0)),
            Sign::Join,
        ])
    };
    testbed::compare(name, 150, changes, |changes| {
        let (mut reference, mut submission) = both(&settings(), World::new);
        with_setup(
            testbed::lockstep(changes, &mut reference, &mut submission),
            SETUP,
        )
    });
}

#[test]
fn who_and_what_is_unknown_is_refused() {
    let mut bench = Bench::with(config(), 1, &["a"]);
    bench.expect(
        Join("b", &["t", "x"]),
        "TopicNotFound",
        "The broker must refuse a join that names an unknown topic. (1.15)",
    );
    bench.expect(Poll("b", 1), "ConsumerNotRegistered", "The broker must refuse a poll from b, which is not a member because its join was refused. (1.15)");
    bench.run(Leave("a"));
    bench.expect(
        Poll("a", 1),
        "ConsumerNotRegistered",
        "The broker must refuse a poll from a consumer that has left the group. (1.15)",
    );
    bench.group = "h";
    let rule = "A group exists only from its first join on. No consumer has joined group h, so calls that name \
                it must be refused. (1.15)";
    bench.expect(Rebalance, "GroupNotFound", rule);
    bench.expect_one_of(
        Poll("a", 1),
        &["GroupNotFound", "ConsumerNotRegistered"],
        rule,
    );
    let unknown = bench
        .broker
        .generation(&super::id("h"))
        .map_err(|error| error.to_string());
    testbed::check_eq(
        "generation(h)",
        unknown,
        Err(super::id("Consumer group not found: h")),
        rule,
    );
}

#[test]
fn the_first_to_join_decides_what_the_group_is_promised() {
    let mut bench = Bench::new(config());
    bench.run(Create("t", 2));
    bench.semantics = DeliverySemantics::AtMostOnce;
    bench.run(Join("a", &["t"]));
    bench.semantics = DeliverySemantics::AtLeastOnce;
    bench.run(Join("b", &["t"]));
    bench.run(Publish("t", 2));
    bench.run(Poll("a", 10));
    bench.run(Poll("b", 10));
    bench.check(
        "the committed offsets of t:0 and t:1",
        format!("{}, {}", bench.committed(0), bench.committed(1)),
        "1, 1",
        "The first member sets the semantics of the whole group. Member a joined with `AtMostOnce`, so the polls \
         of b commit too. (1.6)",
    );
    for call in [
        Leave("a"),
        Join("b", &["t"]),
        Publish("t", 2),
        Poll("b", 10),
    ] {
        bench.run(call);
    }
    bench.check(
        "the committed offset of t:0",
        bench.committed(0),
        2,
        "A group keeps the semantics of its first member, here `AtMostOnce`, even after that member has left. (1.6)",
    );
}

#[test]
fn a_refused_call_renews_the_session_and_changes_nothing_else() {
    let settings = BrokerConfig {
        session_timeout_ms: WEEKS,
        ack_timeout_ms: 20 * WEEKS,
        max_unacked_messages: 2,
        max_delivery_attempts: 1,
        ..config()
    };
    let mut bench = Bench::with(settings, 1, &["a"]);
    for _ in 0..300 {
        let before = bench.generation();
        bench.run(Rebalance);
        bench.check(
            "whether generation() has grown",
            bench.generation() > before,
            true,
            "Every call of `rebalance_group` must increase the group's generation. (1.6)",
        );
    }
    bench.run(Publish("t", 3));
    bench.run(Poll("a", 2));
    let generation = bench.generation();
    let offsets = [("t:0", 1), ("x:0", 0)];
    for call in [
        Poll("a", 1),
        Join("a", &["t", "x"]),
        Acknowledge("a", &offsets),
        Commit("a", &offsets),
        Nack("a", &offsets),
        Seek("a", "t:0", 9),
        Poll("a", 1),
    ] {
        bench.pass(WEEKS - 50);
        for refused in [call, Leave("b"), Create("t", 2), Delete("x")] {
            // Whether a poll is refused is checked after the loop.
            let is_ok = bench.try_call(refused).is_ok() && !matches!(refused, Poll(..));
            bench.check(
                "whether the last call succeeded, then the generation and the committed offset",
                format!("{is_ok}, {}, {}", bench.generation(), bench.committed(0)),
                format!("false, {generation}, 0"),
                &format!(
                    "A refused call must renew the caller's session, here {WEEKS} ms long, and change nothing else. (1.6, 1.15)"
                )
            );
        }
    }
    bench.expect(
        Poll("a", 1),
        "TooManyUnacked",
        "Refused calls change nothing, so offsets 0 and 1 are still in flight, and the consumer is at its limit of 2. (1.15)",
    );
}
