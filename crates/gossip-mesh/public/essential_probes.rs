//! In random runs, silent members are declared dead, and members that answer are not.

use std::collections::BTreeMap;

use super::calls::{Call, Probe, Status, member_at, number_of};
use super::driver::{Driver, SMALL_CLUSTERS, for_seeds};
use crate::GossipMessage::{Ping, PingReq};
use crate::MemberState::{Alive, Dead, Suspect};

/// Section 1.6.
#[test]
fn silence_leads_to_suspicion_and_then_to_death() {
    for_seeds(20, SMALL_CLUSTERS, |driver| {
        // The suspicion that each open probe must lead to, and when each suspicion must end.
        let mut expected = BTreeMap::new();
        let mut deadlines = BTreeMap::new();
        for _ in 0..200 {
            let step = driver.random_step();
            if let (Call::Tick, Some(probe)) = (&step.call, step.ping())
                && let Some(listed) = step.after.get(&probe.target)
            {
                expected.insert(probe.target, Status::new(Suspect, listed.incarnation));
            }
            if let Some(probe) = step.call.answered() {
                expected.remove(&probe.target);
            }
            expected.retain(|member, status| {
                step.after
                    .get(member)
                    .is_some_and(|it| !it.is_at_least(*status))
            });
            for (&member, status) in &expected {
                assert!(
                    driver.deadline("probe_timeout", member).is_some()
                        || driver.deadline("indirect_timeout", member).is_some(),
                    "node{member} should be {status:?}: it has not answered its probe, and no \
                     timer of that probe is left (1.5){}",
                    driver.history(member)
                );
            }

            for member in step.changes().into_keys() {
                deadlines.insert(member, driver.deadline("suspicion", member));
            }
            for (&member, status) in step.after.iter().filter(|(_, it)| it.state == Suspect) {
                let deadline = driver.deadline("suspicion", member);
                assert!(
                    deadline.is_some() && Some(&deadline) <= deadlines.get(&member),
                    "node{member} is {status:?}, so its suspicion timer should be set once, and \
                     should make it `Dead` when it fires (1.6){}",
                    driver.history(member)
                );
            }
        }
        crash_all_others(driver);
    });
}

/// Delivers no more messages, and waits until node1 has reported every other member as dead.
fn crash_all_others(driver: &mut Driver) {
    let start = driver.now;
    let mut calls = 0;
    while let Some((&member, status)) = driver.list.range(2..).find(|(_, it)| it.is_live()) {
        assert!(
            calls < 1_000,
            "node{member} should be `Dead`, but is {status:?}: all other members have been silent \
             since {start} ms (1.5, 1.6){}",
            driver.history(member)
        );
        let step = driver.advance();
        for (member, status) in step.changes() {
            assert!(
                member == 1 || step.reported.contains(&(member, status.state)),
                "a `MembershipChange` should report that node{member} is now {status:?} (1.2){}",
                driver.history(member)
            );
        }
        calls += 1;
    }
}

/// Section 1.6, hint 2.
#[test]
fn each_life_of_a_member_is_watched() {
    for_seeds(5, SMALL_CLUSTERS, |driver| {
        for incarnation in 1..=6 {
            driver.hear(2, Status::new(Alive, incarnation));
            let mut probes = (0..200).filter_map(|_| driver.quick_tick(Some(2)).ping());
            assert!(
                probes.any(|probe| probe.target == 2),
                "node2 is Alive@{incarnation}, and should be pinged within 200 ticks: a death \
                 ends the open probe, and a member that comes back is probed again (1.4, 1.6){}",
                driver.history(2)
            );
            if incarnation % 2 == 0 {
                crash_all_others(driver);
            } else {
                driver.hear(2, Status::new(Dead, incarnation));
            }
        }
    });
}

/// A probe that has not been answered.
struct OpenProbe {
    probe: Probe,
    /// The time before which the probe must not fail.
    earliest_failure: u64,
    has_skipped_helpers: bool,
}

/// Section 1.5, hint 2.
#[test]
fn a_member_that_answers_or_refutes_is_spared() {
    a_member_that_answers_is_not_suspected();
    a_member_gets_time_to_refute();
}

fn a_member_that_answers_is_not_suspected() {
    for_seeds(40, SMALL_CLUSTERS, |driver| {
        let min_wait = driver.config.probe_timeout;
        let mut open = BTreeMap::new();
        for _ in 0..200 {
            let step = driver.random_step();
            if let (Call::Tick, Some(probe)) = (&step.call, step.ping()) {
                let started = OpenProbe {
                    probe,
                    earliest_failure: driver.now + min_wait,
                    has_skipped_helpers: false,
                };
                open.insert(probe.target, started);
            }
            open.retain(|_, it| Some(it.probe) != step.call.answered());
            for (&member, pending) in &mut open {
                if step.asks_helper(pending.probe) {
                    pending.earliest_failure += min_wait;
                } else if step.call.is_timer("probe_timeout", member) && !driver.has_selector {
                    let mut peers = step.before.range(2..);
                    pending.has_skipped_helpers =
                        peers.any(|(&peer, it)| peer != member && it.state == Alive);
                }
            }

            for (member, status) in step.changes() {
                let has_failed = open
                    .get(&member)
                    .is_some_and(|it| driver.now >= it.earliest_failure && !it.has_skipped_helpers);
                assert!(
                    status.state != Suspect || has_failed || !step.call.claims().is_empty(),
                    "node{member} should not have become {status:?}: a probe fails only if no \
                     `Ack` has arrived, and any helpers have got a `PingReq` with its `seq` and \
                     have had their time (1.5, 1.13){}",
                    driver.history(member)
                );
            }
        }
    });
}

fn a_member_gets_time_to_refute() {
    for_seeds(20, SMALL_CLUSTERS, |driver| {
        let min_age = u64::from(driver.config.suspicion_multiplier) * driver.config.probe_interval;
        let mut changed_at = BTreeMap::new();
        for _ in 0..200 {
            let step = driver.random_step();
            for (&member, before) in step.before.iter().filter(|(_, it)| it.is_live()) {
                let after = step.after.get(&member);
                let age = driver.now - changed_at.get(&member).unwrap_or(&0);
                let may_die =
                    (before.state == Suspect && age >= min_age) || !step.call.claims().is_empty();
                assert!(
                    after.is_some_and(|it| it.is_live() || may_die),
                    "node{member} had been {before:?} for {age} ms, and should not be {after:?} \
                     now: a live member stays in the list, and dies only after a whole suspicion \
                     (1.6){}",
                    driver.history(member)
                );
            }
            changed_at.extend(
                step.changes()
                    .into_keys()
                    .map(|member| (member, driver.now)),
            );
        }
    });
}

/// A `Ping` or `PingReq` for which node1 owes `requester` an `Ack`.
struct Request {
    requester: u16,
    probe: Probe,
    /// The `Ping` that node1 has sent as a helper. Without one, there is no answer to wait for.
    relayed: Option<Probe>,
    ticks: u32,
}

impl Request {
    fn from_call(call: &Call, ping: Option<Probe>) -> Option<Self> {
        let (from, seq, target, relayed) = match call {
            Call::Message(from, Ping { seq, .. }) => (from, *seq, 1, None),
            Call::Message(from, PingReq { seq, target, .. }) => {
                (from, *seq, number_of(target), ping)
            }
            _ => return None,
        };
        Some(Self {
            requester: member_at(*from),
            probe: Probe { target, seq },
            relayed,
            ticks: 0,
        })
    }
}

/// Section 1.5, hint 1.
#[test]
fn every_answer_is_reported_and_none_is_invented() {
    for_seeds(20, SMALL_CLUSTERS, |driver| {
        let mut requests: Vec<Request> = Vec::new();
        for _ in 0..200 {
            let step = driver.random_step();
            let answered = step.call.answered();
            requests.extend(Request::from_call(&step.call, step.ping()));
            for (receiver, probe @ Probe { target, .. }) in step.acks() {
                assert!(
                    target == 1 || answered.is_some_and(|it| it.target == target),
                    "node1 should not have sent an `Ack` for node{target} after \"{}\": a helper \
                     reports only an answer that it has received (1.5){}",
                    step.call,
                    driver.history(target)
                );
                requests.retain(|it| it.requester != receiver || it.probe != probe);
            }

            requests.retain_mut(|request| {
                request.ticks += u32::from(matches!(step.call, Call::Tick));
                let target = step.after.get(&request.probe.target);
                request.ticks <= 1 && target.is_some_and(|status| status.is_live())
            });
            for request in &requests {
                let Probe { target, seq } = request.probe;
                assert!(
                    request.relayed.is_some() && request.relayed != answered,
                    "node{} should get `Ack` {seq} of node{target}: a member answers each `Ping`, \
                     and a helper pings the target and reports its answer, even a tick later \
                     (1.4, 1.5){}",
                    request.requester,
                    driver.history(target)
                );
            }
        }
    });
}
