//! Planted bugs under random faults: found, and shrunk to what they need.

use super::election::{
    Bug, RULE, Voter, has_leader, one_leader_a_term, voters, voters_without_timers,
};
use super::toys::{Do, assert_has, count_events, diaries, plan};
use crate::faults::instance::FaultKind;
use crate::{
    Boot, Check, Cluster, Effects, Failure, Fault, Network, NodeId, Origin, Process, What, World,
    ms,
};

fn run_with_faults(w: &mut World<Voter>) -> Check {
    w.network(
        Network::new()
            .delay(ms(1), ms(30))
            .loss(0.1)
            .duplication(0.1),
    );
    plan(
        w,
        [1, 2, 3, 1, 2, 3].map(FaultKind::Crash),
        ms(3_000),
        ms(50),
    );
    let partitions = [1, 2].map(|alone| FaultKind::Partition(vec![alone]));
    plan(w, partitions, ms(3_000), ms(300));
    w.invariant(RULE, one_leader_a_term());
    w.run_for(ms(3_000))
}

#[test]
fn a_correct_election_survives_random_faults() {
    let explored = voters(3, Bug::None).explore("planted", 60, |w| {
        run_with_faults(w)?;
        w.calm()?;
        w.run_until("a leader at last", ms(20_000), has_leader)
    });
    assert_eq!(explored.runs, 60);
    assert!(
        explored.steps > 3_000 && explored.delivered > 1_500,
        "{explored:?}"
    );
}

/// Nodes 1 and 2 stand against each other, every 100 ms.
fn duels(w: &mut World<Voter>) -> Check {
    w.network(
        Network::new()
            .delay(ms(1), ms(20))
            .duplication(0.03)
            .stragglers(0.02, ms(200)),
    );
    let crashes = [1, 2, 3, 3, 3].map(FaultKind::Crash);
    let cuts = [(1, 2), (2, 1), (1, 3), (3, 2)].map(|(from, to)| FaultKind::Cut(from, to));
    plan(w, crashes.into_iter().chain(cuts), ms(2_000), ms(2));
    w.invariant(RULE, one_leader_a_term());
    for _ in 0..20 {
        for candidate in 1..=2 {
            if w.is_up(candidate) {
                w.call(candidate, |node, fx| node.stand(fx))?;
            }
        }
        w.run_for(ms(100))?;
    }
    Ok(())
}

fn found(nodes: u64, bug: Bug) -> Box<Failure> {
    let cluster = voters_without_timers(nodes, bug);
    let failure = cluster
        .try_explore("planted", 300, duels)
        .expect_err("a planted bug");
    assert_eq!(failure.rule, RULE, "{failure}");
    assert!(failure.repeatable && failure.message.contains("both led term"));
    assert!(failure.size_before > 20, "{failure}");
    let Origin::Seed(seed) = failure.origin else {
        panic!("{failure}")
    };
    let again = cluster
        .replay(seed, duels)
        .expect_err("the seed alone brings it back");
    assert_eq!(again, failure);
    failure
}

/// Counts the delays that a failure needs, and returns its other faults.
fn delays_and_others(failure: &Failure) -> (usize, Vec<&Fault>) {
    let is_delay = |fault: &&Fault| matches!(fault, Fault::Delayed { .. });
    let (delays, others): (Vec<_>, _) = failure.faults.iter().partition(is_delay);
    (delays.len(), others)
}

#[test]
fn competing_candidates_are_safe_with_correct_voters() {
    voters_without_timers(3, Bug::None).explore("planted", 300, duels);
    voters_without_timers(5, Bug::None).explore("planted", 100, duels);
}

#[test]
fn a_bug_that_needs_no_fault_is_shrunk_to_none() {
    assert!(found(3, Bug::VotesTwice).faults.is_empty());
}

#[test]
fn a_bug_that_needs_one_copy_is_shrunk_to_it() {
    let failure = found(5, Bug::CountsCopies);
    let (delays, others) = delays_and_others(&failure);
    let is_one_copy = matches!(others[..], [Fault::Duplicated { .. }]);
    assert!(is_one_copy && delays <= 3, "{failure}");
    assert!(count_events(&failure, |what| matches!(what, What::Duplicated { .. })) > 0);
}

#[test]
fn a_bug_that_needs_one_late_vote_is_shrunk_to_it() {
    let failure = found(3, Bug::CountsOldVotes);
    let (delays, others) = delays_and_others(&failure);
    assert!(others.is_empty() && delays <= 3, "{failure}");
    let late = |fault: &&Fault| matches!(fault, Fault::Delayed { by, .. } if *by > ms(60));
    assert_eq!(failure.faults.iter().filter(late).count(), 1, "{failure}");
}

#[test]
fn a_bug_that_needs_one_crash_is_shrunk_to_it() {
    let failure = found(3, Bug::ForgetsItsVote);
    let (delays, others) = delays_and_others(&failure);
    let is_one_crash = matches!(others[..], [Fault::Planned(it)] if it.kind == FaultKind::Crash(3));
    assert!(is_one_crash && delays <= 2, "{failure}");
    assert!(count_events(&failure, |what| *what == What::Crashed) > 0);
}

/// Sends each number to node 2, which adds it up, and retries until it is acknowledged.
struct Adder {
    sum: u64,
    acked: bool,
}

#[derive(Debug, Clone)]
enum Sum {
    Add(u64),
    Added,
}

impl Process for Adder {
    type Message = Sum;
    type Timer = &'static str;
    type Input = u64;
    type Durable = ();

    fn on_message(&mut self, from: NodeId, message: Sum, fx: &mut Effects<Self>) {
        match message {
            Sum::Add(amount) => {
                self.sum += amount; // the planted bug: it does not ask whether this is a retry
                fx.send(from, Sum::Added);
            }
            Sum::Added => self.acked = true,
        }
    }

    fn on_input(&mut self, amount: u64, fx: &mut Effects<Self>) {
        self.acked = false;
        fx.send(2, Sum::Add(amount));
        fx.set_timer("retry", ms(50));
    }

    fn on_timer(&mut self, _: &'static str, fx: &mut Effects<Self>) {
        if !self.acked {
            self.on_input(1, fx);
        }
    }
}

#[test]
fn a_bug_that_needs_one_loss_is_shrunk_to_that_very_loss() {
    let cluster = Cluster::new(2, |_: Boot<()>| Adder {
        sum: 0,
        acked: true,
    });
    let failure = cluster
        .try_explore("adders", 50, |w| {
            w.network(Network::new().loss(0.05));
            for round in 1..=20 {
                w.input(1, 1)?;
                w.run_for(ms(200))?;
                w.expect("added once each", |w| w.node(2).sum <= round)?;
            }
            Ok(())
        })
        .expect_err("an acknowledgement is lost sooner or later");
    assert_eq!(failure.faults.len(), 1, "{failure}");
    let report = format!("{failure:#}");
    assert_has(&report, "  - Added from 2 to 1 is lost (such message no. ");
    assert_has(&report, "node 2: loses Added to 1: by the network");
    assert_has(&report, "broken: added once each\n");
    assert_has(&report, "faults that this failure needs (1 of ");
    assert!(failure.size_before > 1 && failure.reruns > 1);
}

#[test]
fn a_bug_that_needs_one_order_is_shrunk_to_one_delay() {
    let failure = diaries(2)
        .try_explore("one_order", 50, |w| {
            for _ in 0..20 {
                w.input(1, Do::Send(2, "first"))?;
                w.run_for(ms(8))?;
                w.input(1, Do::Send(2, "second"))?;
                w.run_for(ms(20))?;
                w.expect("in order", |w| {
                    w.node(2).words().ends_with(&["1: first", "1: second"])
                })?;
            }
            Ok(())
        })
        .expect_err("some first message is late");
    let [fault @ Fault::Delayed { by, .. }] = &failure.faults[..] else {
        panic!("{failure}")
    };
    assert_has(&fault.to_string(), "\"first\" from 1 to 2 is late by ");
    assert!(*by >= ms(8), "by more than the time between them");
}

#[test]
fn a_bug_that_needs_no_fault_at_all_says_so() {
    let failure = diaries(2)
        .try_explore("no_fault", 5, |w| {
            w.network(Network::new().loss(0.5));
            w.input(1, Do::Broadcast("x"))?;
            w.run_for(ms(20))?;
            w.expect("pigs fly", |_| false)
        })
        .expect_err("they do not");
    assert!(failure.faults.is_empty());
    let report = failure.to_string();
    assert_has(&report, "no fault is needed to cause this failure\n");
}

#[test]
#[should_panic(expected = "broken: pigs fly")]
fn explore_panics_with_the_report() {
    diaries(1).explore("pigs", 3, |w| w.expect("pigs fly", |_| false));
}

#[test]
fn exploration_derives_its_seeds_from_the_name() {
    let seeds = |name: &str| {
        let seeds = std::cell::RefCell::new(Vec::new());
        diaries(1).explore(name, 4, |w| {
            seeds.borrow_mut().push(w.seed());
            Ok(())
        });
        seeds.take()
    };
    assert_eq!(seeds("a"), seeds("a"));
    let mut all = [seeds("a"), seeds("b")].concat();
    all.sort_unstable();
    all.dedup();
    assert_eq!(all.len(), 8);
}
