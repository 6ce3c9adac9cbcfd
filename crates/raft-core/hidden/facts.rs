//! What can be seen of a step of one member, by the criterion that it belongs to.

use std::collections::BTreeMap;
use std::fmt::{Debug, Display};
use std::time::Duration;

use super::observed::{Input, Known, Outputs, State, Topic};

/// The times of the configuration.
const ELECTION_TIMEOUT_MS: std::ops::RangeInclusive<u128> = 150..=300;
const HEARTBEAT: Duration = Duration::from_millis(50);

/// One thing to compare.
#[derive(Debug)]
pub(super) struct Fact {
    pub(super) name: &'static str,
    pub(super) value: String,
    pub(super) rule: &'static str,
    /// Whether something was done, and not only left undone.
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

/// What one side did with an input, as far as `topic` is about it.
pub(super) struct Step<'a> {
    pub(super) topic: Topic,
    pub(super) id: u64,
    pub(super) input: &'a Input,
    /// What the member showed before, and what it shows now.
    pub(super) before: &'a State,
    pub(super) state: &'a State,
    pub(super) outputs: &'a Outputs,
    /// What the member knew of each other one before, if it leads.
    pub(super) known: &'a BTreeMap<u64, Known>,
}

impl Step<'_> {
    /// A value of this step, as a failure names it.
    pub(super) fn name(&self, value: &str) -> String {
        format!("{value} after the last call (before it: {})", self.before)
    }

    /// The state after the input.
    pub(super) fn state_facts(&self) -> Vec<Fact> {
        let (now, before) = (self.state, self.before);
        let follows = matches!(self.input, Input::AppendEntries(_));
        let counts_votes = matches!(self.input, Input::VoteOf(_, vote) if vote.term <= before.term);
        let role = |rule| {
            let is_new = (&now.role, now.term) != (&before.role, before.term);
            let leader =
                "leader_id() is the leader of the current term, and None until it is known (1.3)";
            vec![
                fact("state()", &now.role, rule, is_new),
                fact("current_term()", now.term, rule, false),
                fact("leader_id()", debug(now.leader), leader, false),
            ]
        };
        let commit = |rule| {
            let name = "the list of indexes for which is_committed() is true";
            let all = "all entries up to commit_index() are committed (1.9)";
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
            Topic::Roles if !counts_votes => role(match self.input {
                Input::ElectionTimeout => {
                    "a follower or candidate starts an election in the next term, and a leader ignores the timer (1.4, 1.6)"
                }
                Input::AppendEntries(append) if append.term == before.term => {
                    "a candidate that gets an AppendEntries of its own term becomes a follower (1.3)"
                }
                _ => "a newer term makes a follower, and an older one changes nothing (1.3)",
            }),
            Topic::Elections if counts_votes => role(
                "a majority of the whole cluster elects, and a vote counts once, in its term (1.4)",
            ),
            Topic::Following if follows => {
                let mut facts = log(
                    "entries are added after a shared one, and only conflicting ones removed (1.7)",
                );
                facts.extend(commit(
                    "a success raises it to the smaller of leader_commit and the message's last entry (1.7)",
                ));
                facts
            }
            Topic::Leading if !follows => {
                log("only a leader adds entries of its own, at the end (1.8)")
            }
            Topic::Commitment if !follows => commit(
                "the last entry of the current term that a majority has confirmed, in any order of the answers (1.8, 1.9)",
            ),
            _ => Vec::new(),
        }
    }

    /// What the call returned, but for its requests. `others` is the number of other members.
    pub(super) fn output_facts(&self, others: usize) -> Vec<Fact> {
        let outputs = self.outputs;
        let found = match self.topic {
            Topic::Roles => {
                let vote = outputs.vote.as_ref().map(|vote| vote.term);
                let appended = outputs.appended.as_ref().map(|answer| answer.term);
                let rule = "a response carries the member's term after the request (1.3)";
                let term = vote.or(appended);
                term.map(|term| fact("the term in its response", term, rule, true))
            }
            Topic::Elections | Topic::ElectionSafety | Topic::LeaderCompleteness | Topic::StateMachineSafety => None,
            Topic::Voting => outputs.vote.as_ref().map(|vote| {
                let rule = "one vote per term, for a log that is not behind, and the same answer to a repeated request (1.5)";
                fact("vote_granted", vote.granted, rule, vote.granted)
            }),
            Topic::Timers => return self.timers(others),
            Topic::Following => outputs.appended.as_ref().map(|answer| {
                let rule = "a success names the message's last entry, and a refusal where the logs diverge (1.7)";
                fact("its response", answer, rule, answer.success)
            }),
            Topic::Leading => {
                let rule = "the index of the new entry, or None if the member does not lead (1.8)";
                let index = outputs.proposed;
                Some(fact("the result", debug(index), rule, index.is_some()))
            }
            Topic::Commitment => Some(fact(
                "the list of (index, command) in ApplyCommands",
                debug(&outputs.applied),
                "each committed entry is applied once, in the order of the log (1.9)",
                !outputs.applied.is_empty(),
            )),
        };
        Vec::from_iter(found)
    }

    /// Whether this step goes further than that of the `reference`, in a way that an essential rule forbids.
    pub(super) fn safety_facts(&self, reference: &Self) -> Vec<Fact> {
        if !self.topic.is_safety() {
            return Vec::new();
        }
        let (now, before) = (self.state, self.before);
        let grants = |step: &Self| step.outputs.vote.as_ref().is_some_and(|vote| vote.granted);
        let confirms = |step: &Self| {
            step.outputs
                .appended
                .as_ref()
                .filter(|answer| answer.success)
                .map(|answer| answer.index)
        };
        let wins = |step: &Self| before.role != "Leader" && step.state.role == "Leader";
        let last = before.log.last().map_or((0, 0), |entry| (entry.1, entry.0));
        let is_behind =
            matches!(self.input, Input::RequestVote(ask) if (ask.last.1, ask.last.0) < last);
        let grants_more = grants(self) && !grants(reference);
        let boasts = self
            .outputs
            .asks
            .iter()
            .any(|(_, ask)| (ask.last.1, ask.last.0) > last);
        let drops = before
            .log
            .iter()
            .any(|entry| reference.state.log.contains(entry) && !now.log.contains(entry));
        let entries = now.log.iter().map(|entry| (entry.0, entry.2));
        let committed = Vec::from_iter(
            entries.filter(|entry| before.commit < entry.0 && entry.0 <= now.commit),
        );
        let applied = &self.outputs.applied;
        let has_acted = before.role == "Leader";
        let check = |name, is_broken, wrong: &str, right: &str, rule| {
            fact(name, if is_broken { wrong } else { right }, rule, has_acted)
        };
        match self.topic {
            Topic::ElectionSafety => vec![
                check(
                    "state()",
                    wins(self) && !wins(reference),
                    "Leader, without the votes of a majority",
                    "not Leader",
                    "a majority elects, in its term (1.4)",
                ),
                check(
                    "its vote",
                    grants_more && !is_behind,
                    "granted, although it has no vote left in the request's term",
                    "refused",
                    "one vote per term (1.5)",
                ),
            ],
            Topic::LeaderCompleteness => vec![
                check(
                    "its vote",
                    grants_more && is_behind,
                    "granted, although the candidate's log is behind its own",
                    "refused",
                    "the election restriction (1.5)",
                ),
                check(
                    "the last entry that its RequestVote names",
                    boasts,
                    "a later one than its log has",
                    "the last one of its log",
                    "a candidate names its last entry (1.4)",
                ),
                check(
                    "log()",
                    drops,
                    "it has lost an entry that did not conflict",
                    "it keeps every entry that does not conflict",
                    "it removes only entries that conflict (1.7)",
                ),
                check(
                    "its response",
                    confirms(self) > confirms(reference),
                    "it confirms entries that the two logs need not share",
                    "it confirms only entries that match the leader's",
                    "nothing beyond the match (1.7)",
                ),
            ],
            _ => vec![
                check(
                    "commit_index()",
                    now.commit > reference.state.commit,
                    "higher than the messages so far allow",
                    "at most what the messages so far allow",
                    "only what answers or the leader confirm (1.7, 1.9)",
                ),
                check(
                    "commit_index()",
                    now.commit < before.commit,
                    "lower than before the call",
                    "at least what it was before the call",
                    "it never falls (1.9)",
                ),
                check(
                    "the list of (index, command) in ApplyCommands",
                    *applied != committed,
                    &format!("{applied:?}, but its log has {committed:?} as newly committed"),
                    "exactly the newly committed entries of its log",
                    "each committed entry is applied once, in the order of the log (1.9)",
                ),
            ],
        }
    }

    fn timers(&self, others: usize) -> Vec<Fact> {
        let leads = self.state.role == "Leader";
        let is_due = self.before.role != "Leader" || matches!(self.input, Input::HeartbeatTimeout);
        let mut targets: Vec<u64> = self.outputs.appends.iter().map(|sent| sent.0).collect();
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
            "a leader arms it with heartbeat_interval at its election and at each heartbeat (1.15)",
            heartbeat.is_some(),
        )];
        // A member that steps down and did not lead has a timer: a new one does no harm.
        let is_answer = matches!(self.input, Input::VoteOf(..) | Input::AnswerOf(..));
        if !is_answer || self.before.role == "Leader" || self.state.term == self.before.term {
            let election = self.outputs.election_timer;
            let is_right = election.is_some_and(|it| ELECTION_TIMEOUT_MS.contains(&it.as_millis()));
            let shown = match election {
                Some(_) if is_right => "armed with 150 to 300 ms".to_owned(),
                Some(after) => format!("armed with {after:?}"),
                None => "not armed".to_owned(),
            };
            let rule = "only an election, a granted vote, any AppendEntries of the current leader, and a leader \
                        that steps down arm it (1.6)";
            facts.push(fact("the election timer", shown, rule, is_right));
        }
        facts
    }
}
