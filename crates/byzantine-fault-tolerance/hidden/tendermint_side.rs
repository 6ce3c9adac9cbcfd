// One side of the comparison of Tendermint replicas: `api` is the reference or the submission.

use std::collections::BTreeMap;

use api::{TendermintPhase, TendermintReplica, TendermintVote};
use testbed::{Side, View};

use super::super::tendermint_calls::OWN_ID;
use super::{Call, Value, text};

/// A vote of the replica: its round, its value, and whether it is a precommit.
type Sent = (u32, Value, bool);

/// An occasion on which a correct replica votes at most once.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct VoteKey {
    height: u64,
    round: u32,
    is_precommit: bool,
    sender: u64,
}

pub(super) struct OneReplica {
    replica: TendermintReplica,
    /// The first vote on each occasion, including the replica's own.
    votes: BTreeMap<VoteKey, Value>,
}

impl Default for OneReplica {
    fn default() -> Self {
        Self {
            replica: TendermintReplica::new(OWN_ID),
            votes: BTreeMap::new(),
        }
    }
}

impl OneReplica {
    /// Value and round of the last precommit at this height.
    pub(super) fn lock(&self) -> Option<(u8, u32)> {
        let is_own_precommit = |key: &VoteKey| {
            key.height == self.replica.height && key.is_precommit && key.sender == OWN_ID
        };
        let own = self.votes.iter().filter(|(key, _)| is_own_precommit(key));
        own.rev()
            .find_map(|(key, &value)| Some((value?, key.round)))
    }

    /// Whether three of the replicas 0 to 3 have prevoted a value in a round.
    pub(super) fn has_prevotes(&self, round: u32, value: u8) -> bool {
        let votes = (0..4).filter(|&sender| {
            let key = VoteKey {
                height: self.replica.height,
                round,
                is_precommit: false,
                sender,
            };
            self.votes.get(&key) == Some(&Some(value))
        });
        votes.count() >= 3
    }

    /// Makes a call, and returns the votes that it causes.
    pub(super) fn call(&mut self, call: &Call) -> Vec<Sent> {
        match *call {
            Call::Proposal(value, valid_round) => {
                let vote = self.replica.on_proposal(vec![value], valid_round);
                self.send(vote)
            }
            Call::Votes {
                rounds_ago,
                is_precommit,
                value,
                ref from,
            } => {
                let Some(round) = self.replica.round.checked_add_signed(-rounds_ago) else {
                    return Vec::new();
                };
                let mut answers = Vec::new();
                for &sender in from {
                    let key = VoteKey {
                        height: self.replica.height,
                        round,
                        is_precommit,
                        sender,
                    };
                    answers.extend(self.deliver(key, value));
                }
                answers
            }
            Call::AdvanceRound => {
                self.replica.advance_round();
                Vec::new()
            }
            Call::Commit => {
                let value = self.replica.decided().unwrap_or_default();
                self.replica.commit(value);
                Vec::new()
            }
        }
    }

    /// Delivers another replica's vote. A conflicting second vote is withheld, because the handout
    /// does not say which of the two counts.
    fn deliver(&mut self, key: VoteKey, value: Value) -> Vec<Sent> {
        if self.votes.get(&key).is_some_and(|first| *first != value) {
            return Vec::new();
        }
        let answer = self.replica.on_vote(&TendermintVote {
            height: key.height,
            round: key.round,
            phase: if key.is_precommit {
                TendermintPhase::Precommit
            } else {
                TendermintPhase::Prevote
            },
            value: value.map(|value| vec![value]),
            replica_id: key.sender,
        });
        self.votes.insert(key, value);
        self.send(answer)
    }

    /// Delivers the replica's vote to itself. Returns that vote, and those that follow from it.
    fn send(&mut self, vote: Option<TendermintVote>) -> Vec<Sent> {
        let mut sent = Vec::new();
        let mut next = vote;
        while let Some(vote) = next {
            let value = vote
                .value
                .as_ref()
                .map(|value| value.first().copied().unwrap_or(0));
            let is_precommit = vote.phase == TendermintPhase::Precommit;
            let key = VoteKey {
                height: vote.height,
                round: vote.round,
                is_precommit,
                sender: vote.replica_id,
            };
            self.votes.entry(key).or_insert(value);
            sent.push((vote.round, value, is_precommit));
            next = self.replica.on_vote(&vote);
        }
        sent
    }

    /// The rule that decides how the replica must react to this call.
    fn rule(&self, call: &Call) -> &'static str {
        match call {
            Call::Proposal(..) if self.replica.phase != TendermintPhase::Propose => {
                "A replica prevotes only in phase `Propose`, and so only once in each round. (1.7)"
            }
            Call::Proposal(value, Some(round))
                if *round >= self.replica.round || !self.has_prevotes(*round, *value) =>
            {
                "A proposal with a `valid_round` gets no prevote unless that is an earlier round, \
                 in which the replica has seen a quorum prevote the value. (1.7)"
            }
            Call::Proposal(value, _) if self.lock().is_some_and(|(locked, _)| locked != *value) => {
                "A locked replica prevotes another value only if the proposal has a `valid_round` \
                 that is not before the round of the lock. Otherwise it prevotes nil. (1.7)"
            }
            Call::Proposal(..) => {
                "A replica prevotes the proposed value unless it is locked on another one. It then \
                 precommits whatever a quorum has prevoted in this round. (1.7)"
            }
            Call::Votes {
                is_precommit: false,
                ..
            } => {
                "After its own prevote, a replica precommits once, as soon as a quorum has \
                 prevoted the same value (or nil) in the current round. (1.7)"
            }
            Call::Votes { .. } => {
                "The phase becomes `Commit` once a quorum has precommitted one value in the same \
                 round. That round need not be the current one. (1.7)"
            }
            Call::AdvanceRound => {
                "`advance_round` starts the next round in phase `Propose`, unless a value has been \
                 decided. (1.7)"
            }
            Call::Commit => {
                "`commit` starts the next height in round 0, with no lock and no votes. (1.7)"
            }
        }
    }
}

impl Side<Call> for OneReplica {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let rule = self.rule(call);
        // A replica that has decided may still precommit for the others.
        let is_open = self.replica.phase == TendermintPhase::Commit;
        let votes = self.call(call).into_iter();
        let votes = votes.filter(|&(_, _, is_precommit)| !(is_open && is_precommit));
        let votes = votes.map(|(round, value, is_precommit)| {
            let kind = if is_precommit { "precommit" } else { "prevote" };
            format!("a {kind} for {} in round {round}", text(value))
        });
        let votes = votes.reduce(|all, vote| format!("{all} and {vote}"));
        view.text(
            "what replica 3 of 4 sends",
            votes.unwrap_or("nothing".to_owned()),
            rule,
        );

        let replica = &self.replica;
        let place = (replica.height, replica.round, replica.phase);
        view.equal("(height, round, phase)", place, rule);

        let name = "(locked_value, locked_round)";
        let lock = (&replica.locked_value, replica.locked_round);
        match call {
            Call::Commit => view.equal(name, lock, rule),
            _ if is_open => view.open(name),
            _ => view.equal(
                name,
                lock,
                "A replica locks the value that it precommits, and records that round. A \
                 precommit for nil leaves the lock unchanged. (1.7)",
            ),
        }
        view.equal(
            "`decided()`",
            replica.decided(),
            "`decided()` returns a value once a quorum has precommitted it in one round of the \
             current height, and `None` until then. (1.7)",
        );
    }
}
