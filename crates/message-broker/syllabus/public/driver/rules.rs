//! What the broker owes each group, and which deliveries break a rule. Messages are numbered in the
//! order of publication.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::{Duration, Instant};

use super::version::{GUARANTEES, NEW_OWNER_SKIPS_DONE, ONE_MEMBER, POLLING};
use crate::{DeliverySemantics, Offset, PartitionId, TopicId};

pub type Partition = (TopicId, PartitionId);

/// The essential rules, and the ordinary one about `ExactlyOnce`.
#[derive(Clone, Copy, PartialEq)]
pub enum Rule {
    OneMember,
    EveryMessage,
    Order,
    AtLeastOnce,
    AtMostOnce,
    ExactlyOnce,
}

#[derive(Clone)]
pub struct Delivery {
    pub number: usize,
    pub partition: Partition,
    pub offset: Offset,
    pub member: &'static str,
    /// When the poll began.
    pub time: Instant,
    /// The group's [`epoch`](Group::epoch) at that time.
    pub epoch: u32,
}

pub struct Member {
    pub topics: Vec<TopicId>,
    /// The messages that this member has polled and not yet acknowledged.
    pub held: BTreeMap<usize, Delivery>,
}

pub struct Group {
    pub name: &'static str,
    pub semantics: DeliverySemantics,
    /// Whether the members acknowledge each poll at once, and never nack, commit or seek.
    pub is_careful: bool,
    pub members: BTreeMap<&'static str, Member>,
    /// The topics for which a member has ever joined.
    pub topics: BTreeSet<TopicId>,
    /// Counts the calls after which a message may go to another member.
    pub epoch: u32,
    /// Messages below this number may be repeated, after a seek or since the group was empty.
    pub replayable: usize,
    /// The messages that the group has yet to get for the first time.
    pub missing: BTreeSet<usize>,
    /// The messages that the group has got, but no member has acknowledged.
    pub unacknowledged: BTreeSet<usize>,
    latest: HashMap<usize, Delivery>,
    /// The greatest number that each partition has delivered.
    newest: HashMap<Partition, usize>,
}

impl Group {
    pub fn new(name: &'static str, semantics: DeliverySemantics, is_careful: bool) -> Self {
        Self {
            name,
            semantics,
            is_careful,
            members: BTreeMap::new(),
            topics: BTreeSet::new(),
            epoch: 0,
            replayable: 0,
            missing: BTreeSet::new(),
            unacknowledged: BTreeSet::new(),
            latest: HashMap::new(),
            newest: HashMap::new(),
        }
    }

    pub fn member(&mut self, name: &str) -> &mut Member {
        self.members.get_mut(name).expect("only members call")
    }

    /// Stops expecting the messages whose numbers match.
    pub fn waive(&mut self, matches: impl Fn(usize) -> bool) {
        self.missing.retain(|number| !matches(*number));
        self.unacknowledged.retain(|number| !matches(*number));
    }

    /// Says who has last got a message, and under which offset.
    pub fn describe_latest(&self, number: usize) -> String {
        let Delivery {
            member,
            partition,
            offset,
            ..
        } = &self.latest[&number];
        format!("{member} has last got it, as offset {offset} of {partition:?}")
    }

    /// Records a delivery by a poll that has ended `now`, and fails if it breaks the `rule`.
    pub fn record(
        &mut self,
        new: Delivery,
        rule: Rule,
        now: Instant,
        timeout: Duration,
    ) -> Result<(), String> {
        let number = new.number;
        let is_first = self.missing.remove(&number);
        let newest = self.newest.entry(new.partition.clone()).or_default();
        if is_first {
            self.unacknowledged.insert(number);
            *newest = number.max(*newest);
        }
        let newest = *newest;
        self.member(new.member).held.insert(number, new.clone());
        let earlier = self.latest.insert(number, new.clone());

        let event = || format!("{} of {} got message {number}", new.member, self.name);
        if rule == Rule::Order && is_first && number < newest {
            return Err(format!(
                "{} for the first time after message {newest}, but partition {:?} must be \
                 delivered in the order of publication ({POLLING})",
                event(),
                new.partition
            ));
        }
        let Some(earlier) = earlier.filter(|_| number >= self.replayable) else {
            return Ok(());
        };

        let is_in_time = now - earlier.time < timeout;
        let (broken, section) = match (rule, self.semantics) {
            (Rule::AtMostOnce, DeliverySemantics::AtMostOnce) => {
                ("`AtMostOnce` must repeat no message", GUARANTEES)
            }
            (Rule::ExactlyOnce, DeliverySemantics::ExactlyOnce) if is_in_time => (
                "`ExactlyOnce` must repeat no acknowledged message",
                GUARANTEES,
            ),
            (Rule::OneMember, _) if is_in_time && earlier.member != new.member => {
                // Repeating only a partition's last acknowledged message just costs points.
                let is_done = NEW_OWNER_SKIPS_DONE && self.is_careful && number < newest;
                if earlier.epoch != new.epoch && !is_done {
                    return Ok(());
                }
                (
                    "a message may go to a second member only if it is due for redelivery",
                    ONE_MEMBER,
                )
            }
            _ => return Ok(()),
        };
        let first = earlier.member;
        Err(format!(
            "{}, which {first} had got before, but {broken} ({section})",
            event()
        ))
    }
}
