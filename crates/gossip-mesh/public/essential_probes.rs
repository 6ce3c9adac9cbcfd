//! In random runs, silent members are declared dead, and members that answer are not.

use std::collections::BTreeMap;

use super::calls::{Call, Probe, Status, member_at, number_of};
use super::driver::{Driver, SMALL_CLUSTERS, for_seeds};
use crate::GossipMessage::{Ping, PingReq};
use crate::MemberState::{Alive, Dead, Suspect};

/// More milliseconds than any probe or suspicion lasts with the settings of these tests.
const PATIENCE: u64 = 8_000;

/// A status that `member` must reach or exceed, unless it answers `probe`.
struct Expectation {
    member: u16,
    status: Status,
    probe: Option<Probe>,
    since: u64,
}

impl Expectation {
    fn check_deadline(&self, driver: &Driver) {
        assert!(
            driver.now < self.since + PATIENCE,
            "node{} should be {:?}, but is {:?}: it has not answered the probe or suspicion that \
             began at {} ms (1.5, 1.6){}",
            self.member,
            self.status,
            driver.list[&self.member],
            self.since,
            driver.history(self.member)
        );
    }
}

/// Section 1.6.
#[test]
fn silence_leads_to_suspicion_and_then_to_death() {
    for_seeds(15, SMALL_CLUSTERS, |driver| {
        let mut expected = Vec::new();
        for _ in 0..200 {
            let step = driver.random_step();
            let mut expect = |member, state, probe| {
                if let Some(listed) = step.after.get(&member) {
                    let status = Status { state, ..*listed };
                    expected.push(Expectation {
                        member,
                        status,
                        probe,
                        since: driver.now,
                    });
                }
            };
            if let (Call::Tick, Some(probe)) = (&step.call, step.ping()) {
                expect(probe.target, Suspect, Some(probe));
            }
            for (member, status) in step.changes() {
                if status.state == Suspect {
                    expect(member, Dead, None);
                }
            }

            expected.retain(|it| it.probe.is_none() || it.probe != step.call.answered());
            expected.retain(|it| {
                let listed = step.after.get(&it.member);
                listed.is_some_and(|listed| !listed.is_at_least(it.status))
            });
            for expectation in &expected {
                expectation.check_deadline(driver);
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
                "node2 is Alive@{incarnation}, and should be pinged within 200 ticks: a death ends \
                 the open probe, and a member that comes back is probed again (1.4, 1.6){}",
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

/// Section 1.5, hint 2.
#[test]
fn a_member_that_answers_or_refutes_is_spared() {
    for_seeds(20, SMALL_CLUSTERS, |driver| {
        let mut unanswered = BTreeMap::new();
        for _ in 0..200 {
            let step = driver.random_step();
            let call = &step.call;
            if let (Call::Tick, Some(probe)) = (call, step.ping()) {
                unanswered.insert(probe.target, probe);
            }
            unanswered.retain(|_, probe| Some(*probe) != call.answered());
            if !call.claims().is_empty() {
                continue;
            }

            for (member, status) in step.changes() {
                let mut peers = step.before.range(2..);
                let has_helper = !driver.has_selector
                    && peers.any(|(&peer, it)| peer != member && it.state == Alive);
                let has_timed_out = call.is_timer("indirect_timeout", member)
                    || (call.is_timer("probe_timeout", member) && !has_helper);
                assert!(
                    status.state != Suspect || (has_timed_out && unanswered.contains_key(&member)),
                    "node{member} should not have become {status:?}: a probe fails only if no \
                     `Ack` has arrived, and any helpers have had their time (1.5){}",
                    driver.history(member)
                );
                let was_suspect = step
                    .before
                    .get(&member)
                    .is_some_and(|it| it.state == Suspect);
                assert!(
                    status.state != Dead || (was_suspect && call.is_timer("suspicion", member)),
                    "node{member} should not have become {status:?}: a member is declared dead \
                     only if it is still `Suspect` when its suspicion timer fires (1.6){}",
                    driver.history(member)
                );
            }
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
