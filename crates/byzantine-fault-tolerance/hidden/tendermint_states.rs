//! All states of three correct replicas of Tendermint and a faulty replica that makes each
//! proposal, with two values at one height.

use testbed::Steps;

use super::cast::{CORRECT, Cast, Table};
use crate::{TendermintPhase, TendermintReplica, TendermintVote};

/// What a vote can be for. In this file, a value is an index of this list.
pub(super) const VALUES: [&str; 3] = ["x", "y", "nil"];
const NIL: usize = 2;
const MAX_ROUNDS: usize = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Action {
    Prevotes { round: usize, value: usize },
    Precommits { round: usize, value: usize },
    Advances,
}

/// The votes of the faulty replica and of `count` other correct ones.
#[derive(Debug, Clone, Copy)]
struct Votes {
    round: usize,
    value: usize,
    count: usize,
}

#[derive(Debug, Clone, Copy)]
enum Input {
    /// A proposal of this value, without a `valid_round`.
    Proposal(usize),
    /// These prevotes, and then a proposal of their value with their round as `valid_round`.
    Reproposal(Votes),
    Prevotes(Votes),
    Timeout,
}

/// The members that have voted, as bits, by round and value.
type Voters = [[u8; VALUES.len()]; MAX_ROUNDS];

#[derive(Debug, Clone, Copy, Hash)]
pub(super) struct State {
    members: [usize; CORRECT],
    /// The value that a correct replica has decided.
    decided: Option<usize>,
}

pub(super) struct Tendermint {
    rounds: usize,
    is_symmetric: bool,
    cast: Cast<TendermintReplica, Action>,
    decisions: Table<Option<usize>>,
}

impl Tendermint {
    /// Prepares a search of the first `rounds` rounds. With `is_symmetric`, states that differ only
    /// by swapping replicas, or by swapping x and y, count as one.
    pub(super) fn new(rounds: usize, is_symmetric: bool) -> (Self, State) {
        let tendermint = Self {
            rounds,
            is_symmetric,
            cast: Cast::new(TendermintReplica::new(1)),
            decisions: Table::default(),
        };
        let start = State {
            members: [0; CORRECT],
            decided: None,
        };
        (tendermint, start)
    }

    /// The values that correct replicas have decided, or can decide now.
    pub(super) fn decided(&mut self, state: &State) -> Vec<usize> {
        let mut decided = Vec::from_iter(state.decided);
        let precommits = self.voters(state, |action| match action {
            Action::Precommits { round, value } => Some((round, value)),
            _ => None,
        });
        for (at, &member) in state.members.iter().enumerate() {
            for round in 0..self.rounds {
                for value in 0..NIL {
                    let votes = others(&precommits, at, round, value);
                    let found = self.decision(member, votes);
                    decided.extend(found.filter(|found| !decided.contains(found)));
                }
            }
        }
        decided
    }

    /// The value that a member decides once these precommits have arrived.
    fn decision(&mut self, member: usize, precommits: Votes) -> Option<usize> {
        self.decisions.get(member, precommits.number(), || {
            let mut replica = self.cast.replica(member).clone();
            deliver(&mut replica, TendermintPhase::Precommit, precommits);
            let decided = replica.decided();
            (0..NIL).find(|&value| decided == bytes(value))
        })
    }

    /// Adds all possible next steps. `decided` is what `decided` returns for this state.
    pub(super) fn next(&mut self, state: &State, decided: Option<usize>, steps: &mut Steps<State>) {
        let state = State { decided, ..*state };
        let prevotes = self.voters(&state, |action| match action {
            Action::Prevotes { round, value } => Some((round, value)),
            _ => None,
        });
        // Before the first vote, the two values are interchangeable.
        let is_first = self.is_symmetric && prevotes == Voters::default();
        let values = if is_first { 1 } else { VALUES.len() };

        for at in 0..CORRECT {
            for value in 0..values {
                if value != NIL {
                    self.step(&state, at, Input::Proposal(value), steps);
                }
                for round in 0..self.rounds {
                    let votes = others(&prevotes, at, round, value);
                    self.step(&state, at, Input::Prevotes(votes), steps);
                    if value != NIL {
                        self.step(&state, at, Input::Reproposal(votes), steps);
                    }
                }
            }

            let actions = self.cast.past(state.members[at]).iter();
            let round = actions
                .filter(|&&action| action == Action::Advances)
                .count();
            if round + 1 < self.rounds {
                self.step(&state, at, Input::Timeout, steps);
            }
        }
    }

    /// Adds the step in which the member at index `at` gets an input, unless it ignores that.
    fn step(&mut self, state: &State, at: usize, input: Input, steps: &mut Steps<State>) {
        let before = state.members[at];
        let react = |replica: &TendermintReplica| react(replica, input);
        let after = self.cast.react(before, input.number(), react);
        if after == before {
            return;
        }

        let mut next = *state;
        next.members[at] = after;
        if self.is_symmetric {
            next.members.sort_unstable();
        }
        steps.add(next, || {
            let past = self.cast.past(before);
            let actions = texts(&self.cast.past(after)[past.len()..]);
            let proof = match input {
                Input::Reproposal(Votes { round, .. }) => {
                    format!(", since the proposal names the prevotes of round {round}")
                }
                _ => String::new(),
            };
            format!("a replica that has done [{}] {actions}{proof}", texts(past))
        });
    }

    fn voters(&self, state: &State, vote: impl Fn(Action) -> Option<(usize, usize)>) -> Voters {
        let mut voters = Voters::default();
        for (at, &member) in state.members.iter().enumerate() {
            for (round, value) in self
                .cast
                .past(member)
                .iter()
                .filter_map(|&action| vote(action))
            {
                voters[round][value] |= 1 << at;
            }
        }
        voters
    }
}

/// The votes of all members except the one at index `but`.
fn others(voters: &Voters, but: usize, round: usize, value: usize) -> Votes {
    let count = (voters[round][value] & !(1 << but)).count_ones() as usize;
    Votes {
        round,
        value,
        count,
    }
}

impl Votes {
    fn number(self) -> usize {
        (self.round * VALUES.len() + self.value) * CORRECT + self.count
    }
}

impl Input {
    /// A small number that differs for each input, as the key of the cache.
    fn number(self) -> usize {
        match self {
            Self::Timeout => 0,
            Self::Proposal(value) => 1 + value,
            Self::Reproposal(votes) => 3 + 2 * votes.number(),
            Self::Prevotes(votes) => 4 + 2 * votes.number(),
        }
    }
}

/// Gives a copy of the replica an input. Returns the copy and its actions, or `None` if it takes
/// none.
fn react(replica: &TendermintReplica, input: Input) -> Option<(TendermintReplica, Vec<Action>)> {
    let mut after = replica.clone();
    let vote = match input {
        Input::Proposal(value) => after.on_proposal(bytes(value)?, None)?,
        Input::Reproposal(votes) => {
            deliver(&mut after, TendermintPhase::Prevote, votes);
            after.on_proposal(bytes(votes.value)?, Some(votes.round as u32))?
        }
        Input::Prevotes(votes) => deliver(&mut after, TendermintPhase::Prevote, votes)?,
        Input::Timeout => {
            after.advance_round();
            return (after.round > replica.round).then(|| (after, vec![Action::Advances]));
        }
    };

    // The replica receives its own votes too.
    let mut actions = Vec::new();
    let mut next = Some(vote);
    while let Some(vote) = next {
        let round = vote.round as usize;
        let value = (0..VALUES.len()).find(|&at| bytes(at) == vote.value)?;
        actions.push(match vote.phase {
            TendermintPhase::Prevote => Action::Prevotes { round, value },
            _ => Action::Precommits { round, value },
        });
        next = after.on_vote(&vote);
    }
    Some((after, actions))
}

/// Delivers the votes, and returns the replica's first answer.
fn deliver(
    replica: &mut TendermintReplica,
    phase: TendermintPhase,
    votes: Votes,
) -> Option<TendermintVote> {
    let mut first = None;
    for replica_id in [0, 2, 3].into_iter().take(1 + votes.count) {
        let answer = replica.on_vote(&TendermintVote {
            height: 0,
            round: votes.round as u32,
            phase,
            value: bytes(votes.value),
            replica_id,
        });
        first = first.or(answer);
    }
    first
}

/// The value of a vote.
fn bytes(value: usize) -> Option<Vec<u8>> {
    (value != NIL).then(|| VALUES[value].into())
}

fn texts(actions: &[Action]) -> String {
    let text = |action: &Action| match *action {
        Action::Prevotes { round, value } => format!("prevotes {} in round {round}", VALUES[value]),
        Action::Precommits { round, value } => {
            format!("precommits {} in round {round}", VALUES[value])
        }
        Action::Advances => "goes to the next round".to_owned(),
    };
    actions.iter().map(text).collect::<Vec<_>>().join(", ")
}
