//! The settings and the steps of a history, and how they are drawn.

use std::collections::VecDeque;

use test_kit::Run;

use super::rules::Rule;
use super::version::{SHORT_RETENTION_MS, SHORT_TIMEOUT_MS, default_config};
use crate::DeliverySemantics::{self, AtLeastOnce, AtMostOnce, ExactlyOnce};
use crate::{BrokerConfig, TopicConfig};

/// Some histories allow at most this many unacknowledged messages, so that polls reach the limit.
const LOW_LIMIT: usize = 6;

/// Plain names for the topics, groups and members, and names that are easily confused.
const TOPICS: [[&str; 3]; 2] = [["orders", "returns", "mail"], ["t", "t1", "t:1-é"]];
const GROUPS: [[&str; 3]; 2] = [["billing", "shipping", "audit"], ["g", "g:t", "G"]];
const MEMBERS: [[&str; 6]; 2] = [
    ["ann", "bob", "eve", "abe", "zoe", "kim"],
    ["c1", "c10", "C1", "c", "t:c1", "g"],
];

const EXPIRIES: [Expiry; 4] = [
    Expiry::All,
    Expiry::AllButWaiting,
    Expiry::AllButPolled,
    Expiry::AllButPolled,
];

#[derive(Debug)]
pub struct Settings {
    pub config: BrokerConfig,
    pub topics: Vec<TopicConfig>,
    pub groups: Vec<(&'static str, DeliverySemantics, Habit)>,
    pub members: [&'static str; 6],
}

impl Settings {
    pub fn retention_ms(&self, topic: &TopicConfig) -> u64 {
        topic.retention_ms.unwrap_or(self.config.retention_ms)
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Habit {
    AcknowledgesEachPoll,
    Erratic,
}

/// An action, with numbers that choose among the groups, members and topics that exist by then.
#[derive(Clone, Copy)]
pub struct Step {
    pub action: Action,
    pub group: usize,
    pub member: usize,
    pub topic: usize,
}

#[derive(Clone, Copy)]
pub enum Action {
    Publish(usize, Keys, Size),
    PublishBatch(usize, Keys, Size),
    Join,
    Leave,
    ReplaceAllMembers,
    Rebalance,
    Poll(usize),
    /// Every member of the group polls for this many messages.
    AllPoll(usize),
    /// The member polls twice for one message more than it may hold.
    PollBeyondLimit,
    /// Acknowledges this percentage of what the member holds.
    Acknowledge(usize),
    /// Nacks the message that lies at this percentage of what the member holds.
    Nack(usize),
    /// Does the same for each partition, in a single call.
    NackInEachPartition(usize),
    /// The member polls again and again, and each time nacks its last message or times out.
    KeepFailing {
        nacks: bool,
    },
    Commit,
    Seek(Seek),
    AwaitTimeout,
    /// Less time passes than a timeout needs.
    Pause,
    CleanUp(Expiry),
    CreateAgain {
        deletes_first: bool,
    },
    /// The group must get all that it is owed, before later steps can hide a loss.
    CatchUp,
}

/// What has happened to a topic with a short retention when a clean-up begins.
#[derive(Clone, Copy, PartialEq)]
pub enum Expiry {
    NotAwaited,
    /// All its messages have expired.
    All,
    /// A few new messages follow the expired ones.
    AllButWaiting,
    /// The members have also polled the new messages.
    AllButPolled,
}

#[derive(Debug, Clone, Copy)]
pub enum Keys {
    None,
    Same,
    Distinct,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Size {
    Empty,
    Small,
    Large,
    LastTooLarge,
}

#[derive(Debug, Clone, Copy)]
pub enum Seek {
    Beginning,
    /// To the offset 0, which retention may have removed.
    Zero,
    Back,
    End,
    BeyondEnd,
}

pub fn draw_settings(run: &Run, rule: Rule) -> Settings {
    let mut config = default_config();
    let mut partitions = vec![4];
    let mut retentions = vec![None];
    if !run.has_defaults() {
        config.max_message_size = run.pick(&[100_000, 1_000]);
        config.max_unacked_messages = run.pick(&[100, 40, 40, 10_000]);
        if !matches!(rule, Rule::AtLeastOnce | Rule::ExactlyOnce) && run.chance(25) {
            config.max_unacked_messages = run.number(2..=LOW_LIMIT);
        }
        config.default_partitions = run.setting(4) as u32;
        if run.chance(20) {
            config.retention_ms = SHORT_RETENTION_MS;
        }
        partitions = vec![1, 1, 2, 2, 3, 12];
        if config.max_unacked_messages > 1_000 {
            partitions.push(70);
        }
        retentions = vec![None, Some(3_600_000)];
    }

    // With a timeout that a test cannot wait for, the members must acknowledge all that they poll.
    let percent_short = match rule {
        Rule::ExactlyOnce => 0,
        _ if !run.has_defaults() => 90,
        Rule::AtLeastOnce => 75,
        _ => 25,
    };
    if run.chance(percent_short) {
        config.ack_timeout_ms = SHORT_TIMEOUT_MS;
    }

    // In these runs, most messages expire soon.
    if run.seed() % 3 == 2 && run.chance(90) {
        partitions = vec![1, 2];
        let short = Some(SHORT_RETENTION_MS);
        retentions = vec![short, short, Some(3_600_000)];
        config.retention_ms = run.pick(&[config.retention_ms, SHORT_RETENTION_MS]);
    }

    let names = run.number(0..=1);
    let topics = TOPICS[names][..run.number(1..=3)].iter();
    let topics = topics.map(|name| TopicConfig {
        name: name.to_string(),
        partitions: run.pick(&partitions),
        retention_ms: run.pick(&retentions),
        max_message_size: None,
    });
    let topics: Vec<_> = topics.collect();
    // Under a low limit, a small mistake in counting unacknowledged messages could starve a member.
    // It therefore acknowledges each poll, and has room for one more message in each partition.
    let may_starve = rule == Rule::EveryMessage && config.max_unacked_messages <= LOW_LIMIT;
    if may_starve {
        let counts = topics.iter().map(|it| it.partitions as usize);
        config.max_unacked_messages += counts.sum::<usize>();
    }
    let groups = GROUPS[names][..run.number(1..=3)].iter().enumerate();
    let groups = groups.map(|(index, name)| {
        let semantics = match (index, rule) {
            (0, Rule::AtLeastOnce) => AtLeastOnce,
            (0, Rule::AtMostOnce) => AtMostOnce,
            (0, Rule::ExactlyOnce) => ExactlyOnce,
            _ => run.pick(&[
                AtLeastOnce,
                AtLeastOnce,
                AtLeastOnce,
                AtMostOnce,
                ExactlyOnce,
            ]),
        };
        // It is open what `ExactlyOnce` does with unacknowledged messages.
        if semantics == ExactlyOnce || may_starve || run.chance(15) {
            (*name, semantics, Habit::AcknowledgesEachPoll)
        } else {
            (*name, semantics, Habit::Erratic)
        }
    });
    Settings {
        topics,
        groups: groups.collect(),
        members: MEMBERS[names],
        config,
    }
}

pub fn draw_steps(run: &Run, rule: Rule, settings: &Settings) -> Vec<Step> {
    let mut pending = VecDeque::new();
    let mut steps = run.history(30, || {
        if pending.is_empty() {
            let actions = if run.chance(25) {
                draw_episode(run)
            } else {
                vec![draw_action(run)]
            };
            pending.extend(place(run, actions));
        }
        pending.pop_front().expect("no episode is empty")
    });

    // Long pauses use up a history's time for waiting, so some begin with repeated timeouts.
    if rule == Rule::AtLeastOnce && run.seed() % 6 == 1 {
        let start = vec![
            Action::Join,
            Action::Publish(6, Keys::Distinct, Size::Small),
            Action::KeepFailing { nacks: false },
        ];
        steps.splice(..0, place(run, start));
    }
    // For the same reason, an episode with an expiry comes first.
    let is_short = |it: &TopicConfig| settings.retention_ms(it) == SHORT_RETENTION_MS;
    if let Some(topic) = settings.topics.iter().position(is_short) {
        let episode = place(run, draw_expiry_episode(run));
        steps.splice(..0, episode.into_iter().map(|step| Step { topic, ..step }));
    }
    // One history ends with a large backlog in a single partition.
    if rule == Rule::EveryMessage && run.seed() == 3 {
        let backlog = Action::Publish(6_000, Keys::Same, Size::Small);
        steps.extend(place(run, vec![backlog]));
    }
    steps
}

/// Lets all the `actions` concern one group and one topic. The first group has the semantics that
/// the rule is about, so it gets more than its share.
fn place(run: &Run, actions: Vec<Action>) -> Vec<Step> {
    let group = run.pick(&[0, 0, 0, 1, 1, 2]);
    let topic = run.number(0..=5);
    let to_step = |action| Step {
        action,
        group,
        member: run.number(0..=59),
        topic,
    };
    actions.into_iter().map(to_step).collect()
}

/// Draws actions that give the members messages to hold, disturb them, and look for losses.
fn draw_episode(run: &Run) -> Vec<Action> {
    let mut actions = draw_work(run);
    // Mistakes hide where only a part of the messages has been nacked or acknowledged.
    let mut count = run.number(1..=5);
    if run.chance(50) {
        let nack = Action::Nack(run.pick(&[100, 100, 60]));
        let acknowledge = Action::Acknowledge(run.pick(&[1, 30]));
        actions.push(run.pick(&[nack, nack, acknowledge]));
        count = run.number(1..=2);
    }
    actions.extend((0..count).map(|_| draw_disturbance(run)));
    actions.push(Action::CatchUp);
    actions
}

/// Draws an episode in which the messages expire, whether they are waiting, held or done.
fn draw_expiry_episode(run: &Run) -> Vec<Action> {
    let mut actions = draw_work(run);
    if run.chance(40) {
        actions.push(draw_disturbance(run));
    }
    actions.push(Action::CleanUp(run.pick(&EXPIRIES)));
    if run.chance(65) {
        let count = run.pick(&[2, 12]);
        actions.push(Action::Publish(count, Keys::Distinct, Size::Small));
    }
    match run.number(0..=3) {
        0 => {}
        1 => actions.push(Action::Seek(Seek::Zero)),
        _ => actions.push(draw_disturbance(run)),
    }
    actions.push(Action::CatchUp);
    actions
}

fn draw_work(run: &Run) -> Vec<Action> {
    let keys = run.pick(&[Keys::None, Keys::Same, Keys::Distinct]);
    vec![
        Action::Publish(run.number(2..=8), keys, Size::Small),
        Action::AllPoll(run.pick(&[2, 4, 30, 30])),
    ]
}

/// Draws an action that is likely to affect the messages that a member holds.
fn draw_disturbance(run: &Run) -> Action {
    let percent = run.pick(&[1, 30, 60, 100]);
    match run.number(0..=21) {
        0..=2 => Action::Acknowledge(percent.min(60)),
        3..=5 => Action::Nack(percent),
        6 => Action::NackInEachPartition(percent),
        7 | 8 => Action::Join,
        9 | 10 => Action::Leave,
        11 => Action::Rebalance,
        12 | 13 => Action::AwaitTimeout,
        14 => Action::Pause,
        15..=17 => Action::AllPoll(run.pick(&[1, 1, 2, 30])),
        18 => Action::Publish(2, Keys::Distinct, Size::Small),
        _ => draw_action(run),
    }
}

fn draw_action(run: &Run) -> Action {
    let keys = run.pick(&[Keys::None, Keys::Same, Keys::Distinct, Keys::Distinct]);
    let (count, size) = match run.number(0..=19) {
        0 => (1, Size::Large),
        1 => (2, Size::LastTooLarge),
        2 => (3, Size::Empty),
        3 => (60, Size::Small),
        _ => (run.number(1..=8), Size::Small),
    };
    let percent = run.pick(&[1, 30, 60, 100, 100]);
    let flag = run.chance(50);
    match run.number(0..=39) {
        0..=6 => Action::Publish(count, keys, size),
        7..=9 => Action::PublishBatch(count, keys, size),
        10..=12 => Action::Join,
        13 | 14 => Action::Leave,
        15 => Action::ReplaceAllMembers,
        16 => Action::Rebalance,
        17 | 18 => Action::PollBeyondLimit,
        19..=25 => Action::Poll(run.pick(&[0, 1, 1, 2, 3, 5, 10, 40, 2_000])),
        26..=28 => Action::Acknowledge(percent),
        29..=31 => Action::Nack(percent),
        32 | 33 => Action::KeepFailing {
            nacks: flag || percent == 100,
        },
        34 => Action::Commit,
        35 => Action::Seek(run.pick(&[Seek::Beginning, Seek::Back, Seek::End, Seek::BeyondEnd])),
        36 => Action::AwaitTimeout,
        37 | 38 => Action::CleanUp(if flag {
            run.pick(&EXPIRIES)
        } else {
            Expiry::NotAwaited
        }),
        _ => Action::CreateAgain {
            deletes_first: flag,
        },
    }
}
