//! The rules that a comparison checks for m1's member list and the timers of its records.

use std::collections::BTreeSet;

use super::calls::Topic;
use super::observed::{Input, Liveness, Outputs, Snapshot};
use super::step::{Outcome, Step, ensure, join_distinct};

const NEWCOMER_RULE: &str = "An Alive claim with an address adds a new member, and no other claim \
    does. The change is reported as Left -> Alive. (1.3)";

impl Step<'_> {
    /// Compares the records that belong to the topic, and their reported changes, with the
    /// reference's.
    pub(super) fn check_records(&self) -> Outcome {
        if self.past.has_left {
            let own = self.state.get("m1").map(|member| member.state);
            ensure!(
                self.topic != Topic::Leaving || own != Some(Liveness::Alive),
                "m1 is Alive again in its own list, but a member that has left must not refute \
                 anything (1.10)"
            );
            return Ok(false);
        }

        let states = [self.before, self.state, self.reference_state];
        let members = states.into_iter().flat_map(|state| &state.members);
        let ids: BTreeSet<&String> = members.map(|member| &member.id).collect();
        let mut is_changed = false;
        for id in ids {
            let is_same = states
                .iter()
                .all(|state| state.get(id) == self.before.get(id));
            if is_same || self.topic_of(id) != self.topic {
                continue;
            }
            let actual = self.describe_record(id, self.state, self.outputs);
            let expected = self.describe_record(id, self.reference_state, self.reference_outputs);
            let rule = self.rule_of_record(id);
            ensure!(
                actual == expected,
                "m1's record of {id} is `{actual}`, expected `{expected}`. {rule}"
            );
            is_changed = true;
        }

        if self.topic == Topic::Joining {
            self.check_live_members()?;
        }
        Ok(is_changed)
    }

    fn check_live_members(&self) -> Result<(), String> {
        let live = self
            .state
            .members
            .iter()
            .filter(|member| member.state.is_live());
        let live: Vec<String> = live.map(|member| member.id.clone()).collect();
        let Snapshot { alive, size, .. } = self.state;
        ensure!(
            *alive == live && *size == live.len(),
            "alive_members() is {alive:?} and cluster_size() is {size}, expected {live:?} and {}. \
             Both must cover all members that are Alive or Suspect, including m1. (1.2)",
            live.len()
        );
        Ok(())
    }

    /// Describes a member's record, and each `MembershipChange` about it.
    fn describe_record(&self, id: &str, state: &Snapshot, outputs: &Outputs) -> String {
        let Some(record) = state.get(id) else {
            return "not in the list".to_owned();
        };
        // It is unspecified whether a change to the same state is reported, and whether `leave`
        // raises the incarnation.
        let changes = outputs.changes.iter();
        let changes = changes.filter(|(of, old, new)| of == id && old != new);
        let changes = changes.map(|(_, old, new)| format!(", reported as {old:?} -> {new:?}"));
        let changes: String = changes.collect();
        match self.input {
            Input::Leave => format!("{:?}{changes}", record.state),
            _ => format!("{record:?}{changes}"),
        }
    }

    /// The criterion that a change of this member's record belongs to.
    fn topic_of(&self, id: &str) -> Topic {
        match self.input {
            Input::Gossip { claims, .. } | Input::Sync { claims, .. } => {
                let heard = claims.iter().find(|claim| claim.id == id);
                let in_a_list = matches!(self.input, Input::Sync { .. });
                let is_death = heard.is_some_and(|claim| claim.state == Liveness::Dead);
                // A member that only takes newcomers from a list has finished joining. Ignoring
                // any other claim counts against the criterion that adds its kind of message.
                let is_ignored = self.state.get(id) == self.before.get(id);
                match self.before.get(id) {
                    _ if id == "m1" => Topic::Refutation,
                    None if in_a_list || !is_ignored => Topic::Joining,
                    Some(_) if in_a_list && (is_death || is_ignored) => Topic::AntiEntropy,
                    _ => Topic::Precedence,
                }
            }
            Input::Timer(name) if name.contains("_timeout_") => {
                let probe = self.past.silent.get(id);
                let incarnation = self.before.get(id).map(|member| member.incarnation);
                match probe {
                    Some(probe) if probe.has_wrong_answer => Topic::Probes,
                    Some(probe) if Some(probe.incarnation) != incarnation => Topic::Suspicion,
                    _ => Topic::IndirectProbes,
                }
            }
            Input::Metadata(..) | Input::Leave => Topic::Leaving,
            _ => Topic::Suspicion,
        }
    }

    fn rule_of_record(&self, id: &str) -> &'static str {
        match (self.topic, self.input) {
            (Topic::Joining, _) => NEWCOMER_RULE,
            (Topic::Precedence, _) if self.before.get(id).is_none() => NEWCOMER_RULE,
            (Topic::Probes, _) => {
                "An Ack ends a probe only if it has the seq of the Ping and is from the member \
                 that was pinged. (1.4)"
            }
            (Topic::IndirectProbes, Input::Timer(name)) if name.starts_with("probe_timeout_") => {
                "When probe_timeout_<id> fires, a member that has not answered becomes Suspect at \
                 once if, and only if, m1 has no other Alive member to ask for help. (1.5)"
            }
            (Topic::IndirectProbes, _) => {
                "When indirect_timeout_<id> fires, the pinged member becomes Suspect if, and only \
                 if, m1 has asked helpers about it and no Ack has arrived. (1.5)"
            }
            (Topic::Suspicion, Input::Timer(name)) if name.starts_with("reap_") => {
                "When reap_<id> fires, the member is removed if, and only if, it is still Dead or \
                 Left. (1.6)"
            }
            (Topic::Suspicion, Input::Timer(name)) if name.starts_with("suspicion_") => {
                "When suspicion_<id> fires, the member becomes Dead if, and only if, it is still \
                 Suspect. (1.6)"
            }
            (Topic::Suspicion, Input::Timer(_)) => {
                "A failed probe makes its target Suspect, at the incarnation that was pinged. If \
                 the target has announced a newer incarnation since the Ping, nothing happens. \
                 (1.6)"
            }
            (Topic::Suspicion | Topic::News, _) => {
                "Only claims and timers change a record. An Ack ends a probe, but never a \
                 suspicion. (1.6)"
            }
            (Topic::Precedence, _) => {
                "The claim with the greater incarnation wins, and Alive < Suspect < Dead < Left \
                 breaks a tie. Any address or metadata in the winning claim replaces the old \
                 value. (1.7)"
            }
            (Topic::Refutation, _) => {
                "When m1 hears a claim about itself that it did not make, m1 must set its \
                 incarnation to the claim's incarnation + 1. A claim with a smaller incarnation \
                 than m1's changes nothing. (1.8)"
            }
            (Topic::Leaving, Input::Leave) => {
                "`leave` must make m1 Left in its own list, and report that change. (1.10)"
            }
            (Topic::Leaving, _) => {
                "`update_metadata` must store the entry and raise m1's own incarnation by one. \
                 (1.10)"
            }
            (Topic::AntiEntropy, _) => {
                "The entries of a received list count like the claims in a Gossip, except that a \
                 Dead counts only as Suspect. (1.7, 1.11)"
            }
        }
    }

    /// Whether the cluster's size may have gained or lost a digit during this step. The handout
    /// does not say which size then decides the length of a suspicion.
    fn may_size_change_digits(&self) -> bool {
        let live_only_in = |one: &Snapshot, other: &Snapshot| {
            one.live_others()
                .filter(|it| !other.is_live(&it.id))
                .count()
        };
        let min = self.before.size - live_only_in(self.before, self.state);
        let max = self.before.size + live_only_in(self.state, self.before);
        min.max(1).ilog10() != max.max(1).ilog10()
    }

    /// Compares the `suspicion_<id>` and `reap_<id>` timers with the reference's.
    pub(super) fn check_timers(&self) -> Outcome {
        let is_state_timer =
            |name: &str| name.starts_with("suspicion_") || name.starts_with("reap_");
        let [actual, expected] = [self.outputs, self.reference_outputs].map(|outputs| {
            let timers = outputs
                .timers
                .iter()
                .filter(|(name, _)| is_state_timer(name));
            let described = timers.map(|(name, delay)| {
                if name.starts_with("suspicion_") && self.may_size_change_digits() {
                    name.clone()
                } else {
                    format!("{name} after {delay} ms")
                }
            });
            join_distinct(described, "no timer")
        });

        let names = |outputs: &Outputs| -> Vec<String> {
            let names = outputs.timers.keys();
            names
                .filter(|name| !name.contains("_timeout_"))
                .cloned()
                .collect()
        };
        ensure!(
            actual == expected,
            "for suspicions and removals, m1 sets {actual}, expected {expected}. {}",
            if names(self.outputs) == names(self.reference_outputs) {
                "A suspicion lasts suspicion_multiplier probe intervals for each digit of \
                 cluster_size(). A Dead or Left member is kept for dead_retention. (1.6)"
            } else {
                "Each change of state or incarnation sets the timer for the new state, but a \
                 repeated claim does not. (1.6)"
            }
        );
        Ok(self.outputs.timers.keys().any(|name| is_state_timer(name)))
    }
}
