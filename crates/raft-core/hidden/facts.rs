//! Extracts the values that each criterion compares after a member has taken a step.

use std::fmt::{Debug, Display};
use std::time::Duration;

use super::observed::{Input, Step, Topic};
use super::rules;

/// The timeouts that every member is configured with.
const ELECTION_TIMEOUT_MS: std::ops::RangeInclusive<u128> = 150..=300;
const HEARTBEAT: Duration = Duration::from_millis(50);

/// A named value to compare between the two sides, with the rule that decides it.
#[derive(Debug)]
pub(super) struct Fact {
    pub(super) name: &'static str,
    pub(super) value: String,
    pub(super) rule: &'static str,
    /// Whether the member actually did something. A comparison that sees no action is vacuous.
    pub(super) is_action: bool,
}

fn fact(name: &'static str, value: impl Display, rule: &'static str, is_action: bool) -> Fact {
    Fact {
        name,
        value: value.to_string(),
        rule,
        is_action,
    }
}

fn debug(value: impl Debug) -> String {
    format!("{value:?}")
}

impl Step<'_> {
    /// Labels `value` for a failure message, adding the member's state before this step.
    pub(super) fn name(&self, value: &str) -> String {
        format!("{value} after the last call (before it: {})", self.before)
    }

    /// Returns the facts about the member's state after the input.
    pub(super) fn state_facts(&self) -> Vec<Fact> {
        let (now, before) = (self.state, self.before);
        let follows = matches!(self.input, Input::AppendEntries(_));
        let counts_votes = matches!(self.input, Input::VoteOf(_, vote) if vote.term <= before.term);
        let role = |rule| {
            let is_new = (&now.role, now.term) != (&before.role, before.term);
            let leader = "`leader_id()` returns the leader of the current term, or `None` while \
                          the member does not know who that is. (1.3)";
            vec![
                fact("state()", &now.role, rule, is_new),
                fact("current_term()", now.term, rule, false),
                fact("leader_id()", debug(now.leader), leader, false),
            ]
        };
        let commit = |rule| {
            let name = "the list of indexes for which is_committed() is true";
            let all = "`is_committed()` is true for every entry up to `commit_index()`, and for \
                       no later entry. (1.9)";
            vec![
                fact(
                    "commit_index()",
                    now.commit,
                    rule,
                    now.commit > before.commit,
                ),
                fact(name, debug(&now.committed), all, false),
            ]
        };
        let log = |rule| {
            let name = "log() as (index, term, command)";
            vec![fact(name, debug(&now.log), rule, now.log != before.log)]
        };
        match self.topic {
            Topic::Roles if !counts_votes => role(rules::role(self)),
            Topic::Elections if counts_votes => role(rules::role(self)),
            Topic::Following if follows => {
                let mut facts = log(rules::log(self));
                facts.extend(commit(rules::commit_index(self)));
                facts
            }
            Topic::Leading if !follows => log(rules::log(self)),
            Topic::Commitment if !follows => commit(rules::commit_index(self)),
            _ => Vec::new(),
        }
    }

    /// Returns the facts about the call's outputs, apart from requests, which `sent` checks.
    /// `others` is the number of other members.
    pub(super) fn output_facts(&self, others: usize) -> Vec<Fact> {
        let outputs = self.outputs;
        let found = match self.topic {
            Topic::Roles => {
                let vote = outputs.vote.as_ref().map(|vote| vote.term);
                let appended = outputs.appended.as_ref().map(|answer| answer.term);
                let rule = "A response carries the term that the member has after it has handled \
                            the request. (1.3)";
                let term = vote.or(appended);
                term.map(|term| fact("the term in its response", term, rule, true))
            }
            Topic::Elections
            | Topic::ElectionSafety
            | Topic::LeaderCompleteness
            | Topic::StateMachineSafety => None,
            Topic::Voting => outputs.vote.as_ref().map(|vote| {
                fact(
                    "vote_granted",
                    vote.granted,
                    rules::vote(self),
                    vote.granted,
                )
            }),
            Topic::Timers => return self.timers(others),
            Topic::Following => outputs.appended.as_ref().map(|answer| {
                fact(
                    "its response",
                    answer,
                    rules::response(answer),
                    answer.success,
                )
            }),
            Topic::Leading => {
                let rule = "`propose` returns the index of the new entry on the leader, and \
                            `None` on any other member. (1.8)";
                let index = outputs.proposed;
                Some(fact("the result", debug(index), rule, index.is_some()))
            }
            Topic::Commitment => Some(fact(
                "the list of (index, command) in ApplyCommands",
                debug(&outputs.applied),
                rules::APPLY_ONCE,
                !outputs.applied.is_empty(),
            )),
        };
        Vec::from_iter(found)
    }

    /// Returns facts that say whether this step broke an essential rule, for example by granting or
    /// committing more than `reference` did.
    pub(super) fn safety_facts(&self, reference: &Self) -> Vec<Fact> {
        match self.topic {
            Topic::ElectionSafety => self.election_safety(reference),
            Topic::LeaderCompleteness => self.leader_completeness(reference),
            Topic::StateMachineSafety => self.state_machine_safety(reference),
            _ => Vec::new(),
        }
    }

    /// Returns a fact whose value is `wrong` if the rule is broken, and `right` otherwise.
    fn verdict(
        &self,
        name: &'static str,
        is_broken: bool,
        wrong: &str,
        right: &str,
        rule: &'static str,
    ) -> Fact {
        let value = if is_broken { wrong } else { right };
        fact(name, value, rule, self.before.is_leader())
    }

    fn grants_extra_vote(&self, reference: &Self) -> bool {
        self.outputs.grants_vote() && !reference.outputs.grants_vote()
    }

    fn is_candidate_behind(&self) -> bool {
        matches!(self.input, Input::RequestVote(ask) if ask.log_end() < self.before.log_end())
    }

    fn election_safety(&self, reference: &Self) -> Vec<Fact> {
        let wins = |step: &Self| !step.before.is_leader() && step.state.is_leader();
        vec![
            self.verdict(
                "state()",
                wins(self) && !wins(reference),
                "Leader, without the votes of a majority",
                "not Leader",
                "A candidate may become leader only when a majority of the whole cluster has \
                 voted for it in its current term. (1.4)",
            ),
            self.verdict(
                "its vote",
                self.grants_extra_vote(reference) && !self.is_candidate_behind(),
                "granted, although it has no vote left in the request's term",
                "refused",
                "A member votes for at most one candidate in each term. (1.5)",
            ),
        ]
    }

    fn leader_completeness(&self, reference: &Self) -> Vec<Fact> {
        let mut asks = self.outputs.asks.iter();
        let overstates_log = asks.any(|(_, ask)| ask.log_end() > self.before.log_end());
        let is_lost =
            |entry| reference.state.log.contains(entry) && !self.state.log.contains(entry);
        let confirms = |step: &Self| {
            let answer = step.outputs.appended.as_ref()?;
            answer.success.then_some(answer.index)
        };

        vec![
            self.verdict(
                "its vote",
                self.grants_extra_vote(reference) && self.is_candidate_behind(),
                "granted, although the candidate's log is behind its own",
                "refused",
                "A member must refuse a candidate whose log is behind the member's log. A log is \
                 behind if it ends in an older term, or if it ends in the same term and is \
                 shorter. (1.5)",
            ),
            self.verdict(
                "the last entry that its RequestVote names",
                overstates_log,
                "a later one than its log has",
                "the last one of its log",
                rules::REQUEST_VOTES,
            ),
            self.verdict(
                "log()",
                self.before.log.iter().any(is_lost),
                "it has lost an entry that did not conflict",
                "it keeps every entry that does not conflict",
                "A follower may remove entries only from the first conflict onward. A conflict is \
                 an index at which the follower's entry and the leader's entry have different \
                 terms. (1.7)",
            ),
            self.verdict(
                "its response",
                confirms(self) > confirms(reference),
                "it confirms entries that the two logs need not share",
                "it confirms only entries that match the leader's",
                rules::confirmation(reference),
            ),
        ]
    }

    fn state_machine_safety(&self, reference: &Self) -> Vec<Fact> {
        let (now, before) = (self.state, self.before);
        let applied = &self.outputs.applied;
        let entries = now.log.iter().map(|&(index, _, command)| (index, command));
        let committed: Vec<_> = entries
            .filter(|&(index, _)| before.commit < index && index <= now.commit)
            .collect();

        vec![
            self.verdict(
                "commit_index()",
                now.commit > reference.state.commit,
                "higher than the messages so far allow",
                "at most what the messages so far allow",
                rules::commit_limit(self),
            ),
            self.verdict(
                "commit_index()",
                now.commit < before.commit,
                "lower than before the call",
                "at least what it was before the call",
                "A member's commit index must never decrease. (1.9)",
            ),
            self.verdict(
                "the list of (index, command) in ApplyCommands",
                *applied != committed,
                &format!("{applied:?}, but its log has {committed:?} as newly committed"),
                "exactly the newly committed entries of its log",
                rules::APPLY_ONCE,
            ),
        ]
    }

    fn timers(&self, others: usize) -> Vec<Fact> {
        let leads = self.state.is_leader();
        let is_due = !self.before.is_leader() || matches!(self.input, Input::HeartbeatTimeout);
        let mut targets: Vec<u64> = self.outputs.appends.iter().map(|(to, _)| *to).collect();
        targets.dedup();
        // A leader that sends to all members ahead of time may count that as a heartbeat.
        let is_early = leads && !is_due && targets.len() == others;
        let heartbeat = self.outputs.heartbeat_timer;
        let heartbeat = heartbeat.filter(|after| !(is_early && *after == HEARTBEAT));
        let mut facts = vec![fact(
            "the heartbeat timer",
            heartbeat.map_or("not armed".to_owned(), |after| {
                format!("armed with {after:?}")
            }),
            rules::heartbeat_timer(self),
            heartbeat.is_some(),
        )];

        // If a response brings a newer term to a member that was not the leader, its election timer
        // is already running, and restarting it is optional.
        let is_answer = matches!(self.input, Input::VoteOf(..) | Input::AnswerOf(..));
        if !is_answer || self.before.is_leader() || self.state.term == self.before.term {
            let election = self.outputs.election_timer;
            let is_right = election.is_some_and(|it| ELECTION_TIMEOUT_MS.contains(&it.as_millis()));
            let shown = match election {
                Some(_) if is_right => "armed with 150 to 300 ms".to_owned(),
                Some(after) => format!("armed with {after:?}"),
                None => "not armed".to_owned(),
            };
            let rule = rules::election_timer(self);
            facts.push(fact("the election timer", shown, rule, is_right));
        }
        facts
    }
}
