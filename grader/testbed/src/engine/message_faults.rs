//! Applies the planned faults that strike messages.

use std::fmt::Debug;
use std::time::Duration;

use super::{Engine, Phase, PlanEntry, Sent};
use crate::faults::category;
use crate::faults::instance::{Fault, FaultKind};
use crate::faults::list::hash;
use crate::faults::messages::{Effect, kind_of};
use crate::network::cause::Cause;
use crate::network::fate::Fate;
use crate::process::{NO_NODE, NodeId};
use crate::random::draws::{Purpose, below, mix};
use crate::time::{Time, micros};

/// The messages of a burst arrive within this many microseconds.
const BURST_US: u64 = 4_000;

/// Identifies a message by when it is sent, and by how many were sent before it at that instant.
///
/// Beyond 4,096 messages at one instant, ids may repeat. Such messages can then share a random
/// draw, but the run stays deterministic.
fn message_id(sent_at: Time, earlier_sends: u64) -> u64 {
    sent_at.micros() << 12 | earlier_sends
}

/// Returns the key of the random draws with which a fault decides about the messages on `link`.
///
/// Keys are distinct for node ids below 65,536 and faults that begin within 2^32 microseconds, or
/// about 71 minutes. Beyond that, two faults or links may share their draws.
fn strike_key(fault_begins: Duration, link: (NodeId, NodeId)) -> u64 {
    let (from, to) = link;
    micros(fault_begins) << 32 | from << 16 | to
}

impl Engine {
    /// Applies the active message faults of the `allowed` kinds to a message, and returns what
    /// becomes of it.
    pub(crate) fn apply_message_faults(
        &mut self,
        link: (NodeId, NodeId),
        message: &dyn Debug,
        sent: Sent,
        allowed: &[category::Fault],
    ) -> Sent {
        let Sent::Underway {
            tag,
            mut at,
            mut copy_at,
        } = sent
        else {
            return sent;
        };

        // A message is identified by its time, so it keeps its fate when the shrinker removes
        // earlier requests.
        if self.last_sent_at == self.now {
            self.earlier_sends += 1;
        } else {
            self.last_sent_at = self.now;
            self.earlier_sends = 0;
        }
        let message_id = message_id(self.now, self.earlier_sends);

        let due = at;
        self.aim_faults(link);
        for index in 0..self.plan.len() {
            let entry = &mut self.plan[index];
            if entry.phase != Phase::Active {
                continue;
            }
            let planned = &mut entry.fault;
            let kind = category::Fault::from_kind(&planned.kind);
            let FaultKind::Messages(fault) = &mut planned.kind else {
                continue;
            };

            // Decide whether this fault affects the message.
            let key = strike_key(planned.begins, link);
            let bits = self.draws.at(Purpose::Strike, key, message_id);
            if !allowed.contains(&kind) || !fault.strikes(link, bits) {
                continue;
            }

            // Some faults end once they have affected enough messages.
            let effect = fault.effect;
            let sent_after = self.now.micros() - micros(planned.begins);
            let window = micros(planned.ends - planned.begins).max(1);
            if fault.count_strike() {
                entry.phase = Phase::Over;
            }
            self.record_strike(index as u32, message);

            match effect {
                Effect::Lose => {
                    let fate = Fate {
                        lost: true,
                        ..Fate::default()
                    };
                    self.record_fate(link, message, fate);
                    return self.lose(link.0, Cause::Planned);
                }
                Effect::Jitter(max) => {
                    at = at.max(self.now.after(below(mix(bits), micros(max) + 1)))
                }
                Effect::Echo { max_delay, .. } => {
                    let delay = below(mix(bits), micros(max_delay) + 1);
                    copy_at = copy_at.or(Some(at.max(self.now.after(delay))));
                    self.past_cuts.insert(tag.copy());
                }
                Effect::Burst {
                    at: burst,
                    is_copy,
                    is_shuffled,
                } => {
                    let offset = if is_shuffled {
                        below(mix(bits), BURST_US)
                    } else {
                        sent_after * BURST_US / window
                    };
                    let late = at.max(Time::from_micros(micros(burst) + offset));
                    if is_copy {
                        copy_at = Some(late);
                    } else {
                        at = late;
                    }
                    self.past_cuts
                        .insert(if is_copy { tag.copy() } else { tag });
                }
            }
        }

        if self.is_recorded_sim() {
            let soonest = self.now.after(self.network.delay_min_us);
            let lateness = |at: Time| at.micros().saturating_sub(soonest.micros());
            if at > due {
                let fate = Fate {
                    late_us: lateness(at),
                    passes_cuts: self.past_cuts.contains(&tag),
                    ..Fate::default()
                };
                self.record_fate(link, message, fate);
            }
            if copy_at.is_some() {
                let fate = Fate {
                    copy_late_us: copy_at.map(lateness),
                    copy_passes_cuts: true,
                    ..Fate::default()
                };
                self.record_fate(link, message, fate);
            }
        }
        let at = self.reserve_arrival(link.0, link.1, at);
        Sent::Underway { tag, at, copy_at }
    }

    /// Counts a message on `link` for each fault that is waiting for its target. If this message is
    /// the target, the fault begins now, and the trace is updated with its time and route.
    fn aim_faults(&mut self, link: (NodeId, NodeId)) {
        for PlanEntry {
            fault: planned,
            phase,
        } in &mut self.plan
        {
            if let (Phase::Active, FaultKind::Messages(fault)) = (phase, &mut planned.kind)
                && fault.take_aim(link)
            {
                planned.begins = self.now.since_start();
                for recorded in self.trace.iter_mut().flat_map(|trace| &mut trace.faults) {
                    if matches!(recorded, Fault::Planned(old) if old.index == planned.index) {
                        *recorded = Fault::Planned(planned.clone());
                    }
                }
            }
        }
    }

    /// Returns whether an active fault would drop a response that `node` sends to a client now.
    pub(crate) fn loses_responses(&self, node: NodeId) -> bool {
        self.plan
            .iter()
            .any(|entry| match (&entry.fault.kind, entry.phase) {
                (FaultKind::Messages(fault), Phase::Active) => {
                    fault.effect == Effect::Lose
                        && fault.strikes((node, NO_NODE), mix(self.now.micros()))
                }
                _ => false,
            })
    }

    /// Records what has happened to the latest message, so that a `Sim` can repeat it on its own.
    fn record_fate(&mut self, (from, to): (NodeId, NodeId), message: &dyn Debug, fate: Fate) {
        if let Some(trace) = &mut self.trace
            && trace.is_sim
        {
            let text = hash(&format!("{message:?}"));
            if let Some(nth) = self.occurrences.get(&(from, to, text)) {
                trace.strikes.push(((from, to, text, *nth), fate));
            }
        }
    }

    /// Adds the kind of `message` to those that a report lists for the planned fault `index`.
    fn record_strike(&mut self, index: u32, message: &dyn Debug) {
        for recorded in self.trace.iter_mut().flat_map(|trace| &mut trace.faults) {
            if let Fault::Planned(planned) = recorded
                && planned.index == index
                && let FaultKind::Messages(fault) = &mut planned.kind
            {
                let kind = kind_of(message);
                if !kind.is_empty() {
                    fault.struck.insert(kind);
                }
                return;
            }
        }
    }
}
