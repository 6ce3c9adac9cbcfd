//! Runs a cluster in which every member exists twice, as the reference and as the submission.
//!
//! Both copies get the same inputs, but only the reference's messages are delivered. After each
//! input, the copies are compared on whatever the criterion under test covers.

use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use testbed::strategy::{BoxedStrategy, Strategy, edge, prop_oneof, subsequence, vec};
use testbed::{BrokenRule, Difference, Step as Lockstep};

use super::facts::Fact;
use super::observed::{Input, Known, Member, Outputs, State, Step, Topic};
use super::sent;

testbed::sides!("members_side.rs");

/// Ids that catch a submission which uses 0 for "none", or expects ids to be small or sorted.
const UNUSUAL_IDS: Ids = &[7, 0, 99, 71, 1 << 32];
/// The ids that a report uses instead, if the failure also occurs with them.
const PLAIN_IDS: Ids = &[1, 2, 3, 4, 5];
/// How many histories are tried with commands, and how many without.
const SEQUENCES: u32 = 225;
const SEQUENCES_WITHOUT_COMMANDS: u32 = 75;
/// How many messages may still arrive late.
const RECENT: usize = 24;
/// The limit on messages in one call, beyond which the members are assumed to loop forever.
const MAX_MESSAGES: usize = 400;

type Ids = &'static [u64];

/// An event in the cluster. Members are given as indices into `ids`.
#[derive(Clone)]
enum Call {
    /// Creates a cluster of these members. Every sequence starts with this call.
    New(Ids),
    /// A member's election timer fires, and it exchanges messages with `voters`. The call then
    /// continues like `Heartbeat`.
    Election {
        ids: Ids,
        member: usize,
        voters: Vec<usize>,
        commands: usize,
        followers: Vec<usize>,
    },
    /// A member is given `commands` proposals. Then its heartbeat timer fires, and it exchanges
    /// messages with `followers`.
    Heartbeat {
        ids: Ids,
        member: usize,
        commands: usize,
        followers: Vec<usize>,
    },
    /// Delivers a recent message, where 0 is the latest, whether or not it has arrived before.
    Late(usize),
}

/// This text appears in a report only if a call does not return. Otherwise, the report lists the
/// inputs of the member that failed.
impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let others = |ids: Ids, member: usize, places: &[usize]| -> Vec<u64> {
            let others = places.iter().filter(|&&place| place != member);
            others.map(|&place| ids[place]).collect()
        };
        let (ids, member, commands, followers) = match self {
            Self::New(ids) => return write!(f, "a cluster of the members {ids:?}"),
            Self::Late(back) => {
                return write!(
                    f,
                    "message {} from the end arrives, late or again",
                    back + 1
                );
            }
            Self::Election {
                ids,
                member,
                voters,
                commands,
                followers,
            } => {
                let voters = others(ids, *member, voters);
                write!(
                    f,
                    "member {} has an election timeout and reaches {voters:?}, then",
                    ids[*member]
                )?;
                (ids, member, commands, followers)
            }
            Self::Heartbeat {
                ids,
                member,
                commands,
                followers,
            } => {
                write!(f, "member {}", ids[*member])?;
                (ids, member, commands, followers)
            }
        };
        if *commands > 0 {
            write!(f, " gets {commands} × propose,")?;
        }
        write!(
            f,
            " has a heartbeat timeout and reaches {:?}",
            others(ids, *member, followers)
        )
    }
}

/// Generates histories in which each call proposes at most `max_commands` commands.
fn calls(max_commands: usize) -> BoxedStrategy<Vec<Call>> {
    let of = |ids: Ids| calls_of(ids, max_commands);
    let of_any_size = |ids: Ids| prop_oneof![of(&ids[..3]), of(&ids[..4]), of(ids)];
    let plainer = vec![of(&PLAIN_IDS[..3]), of_any_size(PLAIN_IDS)];
    edge::with_plainer(of_any_size(UNUSUAL_IDS), plainer)
}

fn calls_of(ids: Ids, max_commands: usize) -> BoxedStrategy<Vec<Call>> {
    let commands = || 0..max_commands + 1;
    let size = ids.len();
    let some = || subsequence(Vec::from_iter(0..size), 0..=size);
    let election = (0..size, some(), commands(), some()).prop_map(
        move |(member, voters, commands, followers)| Call::Election {
            ids,
            member,
            voters,
            commands,
            followers,
        },
    );
    let heartbeat = (0..size, commands(), some()).prop_map(move |(member, commands, followers)| {
        Call::Heartbeat {
            ids,
            member,
            commands,
            followers,
        }
    });
    let late = (0..RECENT).prop_map(Call::Late);
    vec(prop_oneof![2 => election, 1 => heartbeat, 2 => late], 1..14)
        .prop_map(move |calls| [vec![Call::New(ids)], calls].concat())
}

/// The reference's and the submission's copy of one member.
struct Pair {
    reference: reference_side::Core,
    submission: submission_side::Core,
    /// The observable state, on which both copies agree.
    state: State,
    known: BTreeMap<u64, Known>,
    /// The first answer to each candidate, by term and candidate.
    votes: BTreeMap<(u64, u64), bool>,
}

struct Network {
    ids: Ids,
    members: Vec<Pair>,
    /// All messages, with their receivers.
    sent: Vec<(usize, Input)>,
    proposed: u32,
}

/// What ends a call before all of its messages have arrived.
enum End {
    Difference(BrokenRule),
    /// The sides differ in a way that the handout allows, or that another criterion grades.
    Open,
}

impl Network {
    fn new(ids: Ids) -> Self {
        let pair = |&id: &u64| {
            testbed::before_isolated_call(
                format_args!("member {id}"),
                format_args!(
                    "let mut raft = RaftCore::new(RaftConfig {{ node_id: {id}, cluster: \
                     vec!{ids:?}, .. }})"
                ),
            );
            let reference: reference_side::Core = Member::new(id, ids);
            Pair {
                state: reference.shows(),
                reference,
                submission: Member::new(id, ids),
                known: BTreeMap::new(),
                votes: BTreeMap::new(),
            }
        };
        Self {
            members: ids.iter().map(pair).collect(),
            ids,
            sent: Vec::new(),
            proposed: 0,
        }
    }

    fn call(&mut self, call: &Call, topic: Topic, seen: &AtomicUsize) -> Result<(), End> {
        let (member, commands, followers) = match call {
            Call::New(ids) => {
                *self = Self::new(ids);
                return Ok(());
            }
            Call::Election {
                member,
                voters,
                commands,
                followers,
                ..
            } => {
                self.deliver(*member, Input::ElectionTimeout, voters, topic, seen)?;
                (*member, commands, followers)
            }
            Call::Heartbeat {
                member,
                commands,
                followers,
                ..
            } => (*member, commands, followers),
            Call::Late(message) => {
                let late = self.sent.iter().rev().nth(*message).cloned();
                return late.map_or(Ok(()), |(to, message)| {
                    self.deliver(to, message, &[], topic, seen)
                });
            }
        };
        for _ in 0..*commands {
            // Clients may send equal commands.
            self.proposed += 1;
            self.step(member, &Input::Propose(self.proposed / 2 % 3), topic, seen)?;
        }
        self.deliver(member, Input::HeartbeatTimeout, followers, topic, seen)
    }

    /// Gives the input to a member, and carries messages between it and the members in `reached`.
    fn deliver(
        &mut self,
        member: usize,
        input: Input,
        reached: &[usize],
        topic: Topic,
        seen: &AtomicUsize,
    ) -> Result<(), End> {
        let mut pending = VecDeque::from([(member, input)]);
        for _ in 0..MAX_MESSAGES {
            let Some((at, input)) = pending.pop_front() else {
                return Ok(());
            };
            for (to, message) in self.step(at, &input, topic, seen)? {
                self.sent.push((to, message.clone()));
                let other = if at == member { to } else { at };
                if reached.contains(&other) {
                    pending.push_back((to, message));
                }
            }
        }
        panic!("the members of the reference never agree");
    }

    /// Gives the input to both sides, and returns the messages of the reference with their
    /// receivers.
    fn step(
        &mut self,
        member: usize,
        input: &Input,
        topic: Topic,
        seen: &AtomicUsize,
    ) -> Result<Vec<(usize, Input)>, End> {
        let id = self.ids[member];
        let pair = &mut self.members[member];
        testbed::before_isolated_call(format_args!("member {id}"), input);
        let (right, found) = (pair.reference.take(input), pair.submission.take(input));
        let state = pair.reference.shows_for(topic);
        let found_state = pair.submission.shows_for(topic);
        if pair.is_other_choice(input, &right, &found, &found_state) {
            return Err(End::Open);
        }

        let step = |state, outputs| Step {
            topic,
            id,
            input,
            before: &pair.state,
            state,
            outputs,
            known: &pair.known,
        };
        let (expected, shown) = (step(&state, &right), step(&found_state, &found));
        compare(&shown, expected.state_facts(), shown.state_facts(), seen)?;
        let safety = compare(
            &shown,
            expected.safety_facts(&expected),
            shown.safety_facts(&expected),
            seen,
        );
        if let Err(End::Difference(mut broken)) = safety {
            // The safety facts do not show the states, so add both to the message.
            for (side, state) in [("your member", &found_state), ("the reference", &state)] {
                broken.what += &format!("\n  {side} is now {state}, commit_index {}", state.commit);
            }
            return Err(End::Difference(broken));
        }

        // Stop if the sides have diverged. `State` does not include the vote, so compare that
        // separately.
        if state.has_diverged_from(&found_state) || topic.is_safety() && right.vote != found.vote {
            return Err(End::Open);
        }

        let others: Vec<u64> = self.ids.iter().copied().filter(|&to| to != id).collect();
        let facts = |step: &Step<'_>| step.output_facts(others.len());
        compare(&shown, facts(&expected), facts(&shown), seen)?;
        for &to in &others {
            sent::check(&shown, to).map_err(End::Difference)?;
        }

        pair.learn(input, state, &found, &others);
        Ok(self.route(id, input, right))
    }

    /// Turns the requests and the response of member `from` into inputs for their receivers.
    fn route(&self, from: u64, input: &Input, outputs: Outputs) -> Vec<(usize, Input)> {
        let mut messages = Vec::new();
        let mut send = |to: u64, message| {
            let receiver = self.ids.iter().position(|&id| id == to);
            messages.push((receiver.expect("the receiver is a member"), message));
        };
        for (to, ask) in outputs.asks {
            send(to, Input::RequestVote(ask));
        }
        for (to, append) in outputs.appends {
            send(to, Input::AppendEntries(append));
        }
        if let (Input::RequestVote(ask), Some(vote)) = (input, outputs.vote) {
            send(ask.candidate, Input::VoteOf(from, vote));
        }
        if let (Input::AppendEntries(append), Some(answer)) = (input, outputs.appended) {
            send(append.leader, Input::AnswerOf(from, answer));
        }
        messages
    }
}

impl Pair {
    /// Whether the submission differs from the reference in a way that the handout allows.
    fn is_other_choice(
        &mut self,
        input: &Input,
        right: &Outputs,
        found: &Outputs,
        now: &State,
    ) -> bool {
        match (input, &right.vote, &right.appended) {
            // If the voter's log has changed, it may either repeat its answer or compare the logs
            // again (1.5).
            (Input::RequestVote(ask), Some(vote), _) if ask.term == vote.term => {
                let first = self.votes.entry((ask.term, ask.candidate));
                *first.or_insert(vote.granted) != vote.granted && found.vote != right.vote
            }
            // The entry at `prev_log_index` conflicts, so a follower may remove it as it refuses
            // (1.7).
            (Input::AppendEntries(append), _, Some(answer)) if answer.conflict_term.is_some() => {
                found.appended == right.appended
                    && now.log == self.state.log[..append.prev_index() as usize - 1]
            }
            _ => false,
        }
    }

    /// Updates `known` with the answer that a leader received and the entries that the submission
    /// sent.
    fn learn(&mut self, input: &Input, state: State, found: &Outputs, others: &[u64]) {
        if self.state.role != state.role {
            let unknown = Known {
                next: state.log.len() as u64 + 1,
                ..Known::default()
            };
            self.known = others.iter().map(|&id| (id, unknown)).collect();
        }
        for (id, known) in &mut self.known {
            if let Input::AnswerOf(from, answer) = input
                && (from, answer.term) == (id, state.term)
            {
                if let Some(next) = sent::next_after_refusal(answer, &state.log, *known) {
                    // A leader may answer a late refusal or ignore it.
                    let is_late = known.first_sent.is_some_and(|first| first <= next);
                    known.next = if is_late { known.next.max(next) } else { next };
                } else if answer.success {
                    known.matched = known.matched.max(answer.index.unwrap_or_default());
                    known.next = known.next.max(known.matched + 1);
                }
            }
            for append in found.appends_to(*id) {
                let first = append.prev_index().saturating_add(1);
                known.first_sent = Some(known.first_sent.map_or(first, |old| old.min(first)));
                // A leader may advance *next* as soon as it sends an entry, and rely on a refusal
                // to correct it.
                known.next = known.next.max(append.end().saturating_add(1));
            }
        }
        self.state = state;
    }
}

/// Fails at the first fact that differs. Adds the matching facts that are actions to `seen`.
fn compare(
    step: &Step<'_>,
    right: Vec<Fact>,
    found: Vec<Fact>,
    seen: &AtomicUsize,
) -> Result<(), End> {
    for (right, found) in right.into_iter().zip(found) {
        if right.value != found.value {
            return Err(End::Difference(BrokenRule {
                what: step.name(right.name),
                found: found.value,
                expected: right.value,
                rule: right.rule,
            }));
        }
        seen.fetch_add(usize::from(right.is_action), Ordering::Relaxed);
    }
    Ok(())
}

/// Compares the submission with the reference on `topic`, in random histories of 3, 4 and 5
/// members. Also fails if no history gets far enough to exercise the topic.
#[track_caller]
pub(super) fn agree(name: &str, topic: Topic) {
    agree_in(name, topic, SEQUENCES, 3);
}

/// Like [`agree`], but all logs stay empty, so that the submission needs no replication yet.
#[track_caller]
pub(super) fn agree_without_commands(name: &str, topic: Topic) {
    agree_in(name, topic, SEQUENCES_WITHOUT_COMMANDS, 0);
}

#[track_caller]
fn agree_in(name: &str, topic: Topic, sequences: u32, max_commands: usize) {
    let calls = move || calls(max_commands);
    let seen = Arc::new(AtomicUsize::new(0));
    let count = Arc::clone(&seen);
    testbed::compare(name, sequences, calls, move |calls| {
        differs(calls, topic, &count)
    });
    let seen = seen.load(Ordering::Relaxed);
    testbed::check(
        seen > 0,
        &testbed::never_reached(
            "the number of steps in random histories in which a member did what this criterion is \
             about",
        ),
        &seen,
        "more than 0: members must first elect a leader and follow it (1.4 to 1.9)",
    );
}

fn differs(calls: &[Call], topic: Topic, seen: &AtomicUsize) -> Result<(), Difference> {
    let mut network = Network::new(&[]);
    testbed::lockstep_with(calls, |call, right, found| {
        match network.call(call, topic, seen) {
            Ok(()) => Lockstep::Compare,
            Err(End::Open) => Lockstep::Open,
            Err(End::Difference(broken)) => {
                right.text(&broken.what, broken.expected, broken.rule);
                found.text(&broken.what, broken.found, broken.rule);
                Lockstep::Compare
            }
        }
    })
}
