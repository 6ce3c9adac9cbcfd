//! Checks in random runs that silent members die, and that members which answer or refute do not.
//!
//! The exact delays of timers are not essential, so these checks accept any delay that is long
//! enough.

use std::collections::{BTreeMap, BTreeSet};

use super::actions::{SentAck, acks, pings, sends};
use super::driver::{RUN_LEN, Run, Runs, SMALL_CLUSTERS};
use super::events::{Entry, Event, Transition};
use super::names::{claim, id, number_of};
use super::random::Random;
use crate::MemberState::{Alive, Dead, Suspect};
use crate::{GossipAction, GossipMessage};

/// Far more ticks and timers than it takes to declare a small cluster dead.
const MAX_CALLS_UNTIL_DEATH: usize = 1_000;
/// The least time in milliseconds that helpers need to reach a member.
const MIN_HELPER_TIME: u64 = 100;
/// The least time in milliseconds that a suspect needs to refute the suspicion.
const MIN_SUSPICION: u64 = 500;

pub fn every_member_is_probed_while_news_arrives(runs: &Runs) {
    const SIZE: u16 = 20;
    const TICKS: u64 = 600;

    // In the first run only m2's incarnation changes. In the second it also dies and returns.
    let mut random = Random(runs.seed);
    for (mut run, states) in runs.take(2, &[SIZE]).zip([[Alive, Alive], [Alive, Dead]]) {
        let mut unprobed: BTreeSet<u16> = (3..=SIZE).collect();
        let mut ticks = 0;
        while let Some(n) = unprobed.first() {
            assert!(
                ticks < TICKS,
                "m1 has not pinged m{n} in {ticks} ticks, each of which followed a new claim \
                 about m2. If m{n} crashed, m1 would never suspect it. Every live member must get \
                 its turn, even while the list keeps changing. (1.4, 1.5){}",
                run.history(2)
            );
            ticks += 1;
            run.perform(Event::gossip(vec![claim(2, random.pick(&states), ticks)]));
            for (target, _) in pings(&run.tick_answered()) {
                unprobed.remove(&target);
            }
        }
    }
}

pub fn no_unanswered_probe_is_forgotten(runs: &Runs) {
    for mut run in runs.take(40, SMALL_CLUSTERS) {
        // The suspicion that each open probe must lead to.
        let mut expected = BTreeMap::new();
        for _ in 0..RUN_LEN {
            let step = run.random_step();
            for (n, _) in step.probes() {
                if let Some(entry) = step.after.get(&n) {
                    expected.insert(n, Entry::new(Suspect, entry.incarnation));
                }
            }
            if let Some((n, _)) = step.event.ack() {
                expected.remove(&n);
            }
            expected.retain(|n, suspicion| {
                step.after.get(n).is_some_and(|&it| suspicion.overrules(it))
            });

            for (&n, suspicion) in &expected {
                let is_waiting = run.deadline("probe_timeout", n).is_some()
                    || run.deadline("indirect_timeout", n).is_some();
                assert!(
                    is_waiting,
                    "m{n} is {:?}, expected {suspicion:?}. It has not answered its probe, and no \
                     timer of that probe is left. (1.5){}",
                    step.after[&n],
                    run.history(n)
                );
            }
        }
    }
}

pub fn every_unrefuted_suspicion_ends_in_death(runs: &Runs) {
    for mut run in runs.take(20, SMALL_CLUSTERS) {
        // When each suspicion was due to end at the time that it began.
        let mut deadlines = BTreeMap::new();
        for _ in 0..RUN_LEN {
            let step = run.random_step();
            for (&n, &before) in step.before.range(2..).filter(|(_, it)| it.state == Suspect) {
                let after = step.after.get(&n);
                assert!(
                    after.is_some_and(|&after| !before.overrules(after)),
                    "m1's record of m{n} went from {before:?} to {after:?}. A suspicion ends only \
                     with a greater claim or with death. (1.6){}",
                    run.history(n)
                );
            }

            deadlines.extend(
                step.changed_entries()
                    .map(|(n, _)| (n, run.deadline("suspicion", n))),
            );
            for (&n, entry) in step.after.range(2..).filter(|(_, it)| it.state == Suspect) {
                let deadline = run.deadline("suspicion", n);
                let first_deadline = deadlines.get(&n).copied().flatten();
                assert!(
                    deadline.is_some(),
                    "m{n} is {entry:?}, but suspicion_m{n} is not pending. Every suspicion must \
                     set that timer, which makes the suspect Dead. (1.6){}",
                    run.history(n)
                );
                assert!(
                    deadline <= first_deadline,
                    "m1 has restarted suspicion_m{n}, although m{n} is still {entry:?}. Repeating \
                     a suspicion must not postpone the death. (1.6){}",
                    run.history(n)
                );
            }
        }
        crash_all_others(&mut run);
    }
}

/// Delivers no more messages, and waits until m1 has declared all live members dead.
pub fn crash_all_others(run: &mut Run) {
    let mut calls = 0;
    while let Some((&n, entry)) = run.list.range(2..).find(|(_, it)| it.is_live()) {
        assert!(
            calls < MAX_CALLS_UNTIL_DEATH,
            "m{n} is {entry:?} after {calls} ticks and timers without any message, expected Dead. \
             A member that stops answering must be suspected and then declared dead. (1.5, 1.6){}",
            run.history(n)
        );
        run.advance();
        calls += 1;
    }
}

/// A probe of m1 that has not been answered.
struct OpenProbe {
    started: u64,
    /// The `seq`s of its `Ping` and its `PingReq`s. An `Ack` with any of them answers the probe.
    seqs: Vec<u64>,
    could_ask_helper: bool,
    has_asked_helper: bool,
}

impl OpenProbe {
    fn new(started: u64, seq: u64) -> Self {
        Self {
            started,
            seqs: vec![seq],
            could_ask_helper: false,
            has_asked_helper: false,
        }
    }

    /// Records whether m1 asked for help when its `Ping` to member `n` timed out.
    fn note_timeout(&mut self, n: u16, step: &Transition, run: &Run) {
        self.could_ask_helper = step
            .before
            .range(2..)
            .any(|(&peer, it)| peer != n && it.state == Alive);
        for (to, message) in sends(&step.actions) {
            if let GossipMessage::PingReq { seq, target, .. } = message
                && number_of(target) == n
            {
                let is_live = step.before.get(&to).is_some_and(|it| it.is_live());
                // If the only helper that m1 may ask is the target, that was an unlucky draw.
                let is_helper = to != 1 && (to != n || run.config.indirect_probes == 1);
                self.has_asked_helper |= is_live && is_helper;
                self.seqs.push(*seq);
            }
        }
    }

    /// Checks that member `n`, which m1 suspects `now`, has had every chance to answer.
    fn check_failure(&self, n: u16, now: u64, run: &Run) {
        // A selector may have proposed only unsuitable helpers.
        assert!(
            self.has_asked_helper || !self.could_ask_helper || run.has_selector,
            "m1 suspects m{n} without having sent a PingReq about it to another live member. A \
             member must get the chance to answer through a helper. (1.5){}",
            run.history(n)
        );

        let mut min_wait = run.config.probe_timeout;
        if self.has_asked_helper {
            min_wait = (min_wait + MIN_HELPER_TIME).min(run.config.probe_interval);
        }
        let waited = now - self.started;
        assert!(
            waited >= min_wait,
            "m1 suspects m{n} only {waited} ms after its Ping. A member must get probe_timeout \
             to answer, and then some time to answer through a helper. (1.5, 1.13){}",
            run.history(n)
        );
    }
}

pub fn only_a_failed_probe_raises_a_suspicion(runs: &Runs) {
    for mut run in runs.take(40, SMALL_CLUSTERS) {
        let mut open = BTreeMap::new();
        for _ in 0..RUN_LEN {
            let step = run.random_step();
            for (n, seq) in step.probes() {
                open.insert(n, OpenProbe::new(step.time, seq));
            }
            if let Some((n, seq)) = step.event.ack() {
                open.retain(|&target, probe| target != n || !probe.seqs.contains(&seq));
            }
            if let Some(n) = step.event.timed_out_target()
                && let Some(probe) = open.get_mut(&n)
            {
                probe.note_timeout(n, &step, &run);
            }
            if !step.event.claims().is_empty() {
                continue;
            }

            for (n, _) in step.changed_entries().filter(|(_, it)| it.state == Suspect) {
                let Some(probe) = open.remove(&n) else {
                    panic!(
                        "m1 suspects m{n}, which has no unanswered probe. A member that answers \
                         in time must not be suspected. (1.5){}",
                        run.history(n)
                    );
                };
                probe.check_failure(n, step.time, &run);
            }
        }
    }
}

pub fn only_an_expired_suspicion_ends_a_life(runs: &Runs) {
    for mut run in runs.take(20, SMALL_CLUSTERS) {
        let mut min_suspicion =
            u64::from(run.config.suspicion_multiplier) * run.config.probe_interval;
        let mut changed_at = BTreeMap::new();
        for _ in 0..RUN_LEN {
            let step = run.random_step();
            // If m1's suspicions are shorter than they should be, its own delays count.
            for action in &step.actions {
                if let GossipAction::ScheduleTimer { name, delay } = action
                    && name.starts_with("suspicion_")
                {
                    min_suspicion = (delay.as_millis() as u64).clamp(MIN_SUSPICION, min_suspicion);
                }
            }

            let has_claims = !step.event.claims().is_empty();
            for (&n, before) in step.before.iter().filter(|(_, it)| it.is_live()) {
                let after = step.after.get(&n);
                if has_claims || after.is_some_and(|it| it.is_live()) {
                    continue;
                }
                let age = step.time - changed_at.get(&n).unwrap_or(&0);
                assert!(
                    before.state == Suspect && age >= min_suspicion,
                    "m1 has {} m{n}, which had been {before:?} for {age} ms. A live member must \
                     first be Suspect at its current incarnation for at least {min_suspicion} ms, \
                     so that it can refute that. (1.6){}",
                    if after.is_some() {
                        "declared the death of"
                    } else {
                        "removed"
                    },
                    run.history(n)
                );
            }
            changed_at.extend(step.changed_entries().map(|(n, _)| (n, step.time)));
        }
    }
}

/// A `Ping` or `PingReq` for which m1 owes an `Ack`.
struct Request {
    ack: SentAck,
    target: u16,
    /// The receiver and `seq` of the `Ping` that m1 has sent as a helper.
    relayed: Option<(u16, u64)>,
    /// The number of ticks since the request arrived.
    ticks: u32,
}

impl Request {
    fn received_in(step: &Transition) -> Option<Self> {
        let (to, seq, from) = match &step.event {
            Event::Message(sender, GossipMessage::Ping { seq, .. }) => (sender.port(), *seq, id(1)),
            Event::Message(sender, GossipMessage::PingReq { seq, target, .. }) => {
                (sender.port(), *seq, target.clone())
            }
            _ => return None,
        };
        let target = number_of(&from);
        Some(Self {
            ack: SentAck {
                to,
                seq,
                from: from.0,
            },
            target,
            relayed: pings(&step.actions)
                .into_iter()
                .find(|&(to, _)| to == target),
            ticks: 0,
        })
    }
}

pub fn every_request_gets_its_answer(runs: &Runs) {
    for mut run in runs.take(20, SMALL_CLUSTERS) {
        let mut requests = Vec::new();
        for _ in 0..RUN_LEN {
            let step = run.random_step();
            let sent = acks(&step.actions);
            requests.extend(Request::received_in(&step));
            if matches!(step.event, Event::Tick) {
                for request in &mut requests {
                    request.ticks += 1;
                }
            }

            // An answer is essential only for one tick, and while requester and target are live.
            let is_live = |n| step.after.get(&n).is_some_and(|it| it.is_live());
            requests.retain(|request| {
                let is_due = is_live(request.ack.to) && is_live(request.target);
                is_due && request.ticks <= 1 && !sent.contains(&request.ack)
            });

            for request in &requests {
                let SentAck { to, seq, from } = &request.ack;
                let is_waiting = request.relayed.is_some() && request.relayed != step.event.ack();
                assert!(
                    is_waiting,
                    "m1 has not sent m{to} the Ack {seq} of {from}. A member must answer every \
                     Ping, and a helper must ping the target and pass its answer on. (1.4, 1.5){}",
                    run.history(request.target)
                );
            }
        }
    }
}

pub fn no_answer_is_invented(runs: &Runs) {
    for mut run in runs.take(15, SMALL_CLUSTERS) {
        for _ in 0..RUN_LEN {
            let step = run.random_step();
            let answerer = step.event.ack().map(|(n, _)| id(n).0);
            for SentAck { to, from, .. } in acks(&step.actions) {
                assert!(
                    from == "m1" || Some(&from) == answerer.as_ref(),
                    "m1 sends m{to} an Ack of {from}, although the last event is no answer of \
                     {from}. A helper may report only an answer that it has received. (1.5){}",
                    run.history(1)
                );
            }
        }
    }
}
