//! Tests that a run depends only on its seed.

use std::cell::Cell;
use std::collections::BTreeSet;

use super::toys::{Diary, Do, assert_has, diaries, one_of_each_kind, plan, script};
use crate::engine::Settings;
use crate::{Boot, Check, Cluster, Effects, Network, NodeId, Process, World, ms};

fn lossy(w: &mut World<Diary>) -> Check {
    w.network(
        Network::new()
            .loss(0.2)
            .duplication(0.2)
            .stragglers(0.1, ms(90)),
    );
    plan(w, one_of_each_kind(), ms(400), ms(200));
    for _ in 0..40 {
        for id in w.ids() {
            w.input(id, Do::Broadcast("gossip"))?;
            w.input(id, Do::Draw)?;
        }
        w.run_for(ms(10))?;
    }
    Ok(())
}

fn lossy_run(seed: u64, recorded: bool) -> World<Diary> {
    let mut world = diaries(5).world(Settings::drawn(seed, recorded));
    lossy(&mut world).unwrap();
    world
}

#[test]
fn equal_seeds_give_equal_runs_and_others_do_not() {
    let events = |seed| lossy_run(seed, true).engine.trace.unwrap().events;
    let first = events(5);
    assert!(first.len() > 1_000);
    assert_eq!(first, events(5));
    assert_ne!(first, events(6));
}

#[test]
fn recording_changes_nothing() {
    let lines = |recorded| {
        let world = lossy_run(9, recorded);
        let lines: Vec<_> = world.nodes().map(|(_, node)| node.lines.clone()).collect();
        (lines, world.steps(), world.total_traffic())
    };
    assert_eq!(lines(true), lines(false));
}

#[test]
fn every_node_and_boot_has_a_stream_of_its_own() {
    script(3, |w| {
        let mut seen = BTreeSet::new();
        for id in w.ids() {
            w.input(id, Do::Draw)?;
            w.input(id, Do::Draw)?;
            w.crash(id);
            seen.extend(w.durable(id).unwrap()[1..].to_vec());
            w.restart(id)?;
            w.input(id, Do::Draw)?;
            seen.insert(w.node(id).words()[1].to_string());
            seen.insert(w.node(id).seed.to_string());
        }
        assert_eq!(seen.len(), 12, "no number twice: {seen:?}");
        Ok(())
    });
}

#[test]
fn the_order_of_sends_to_different_peers_changes_nothing() {
    /// Sends to all others, in a given order, and notes what it hears.
    struct Peer {
        backwards: bool,
        heard: Vec<(NodeId, std::time::Duration)>,
    }
    impl Process for Peer {
        type Message = u8;
        type Timer = ();
        type Input = ();
        type Durable = ();
        fn on_start(&mut self, fx: &mut Effects<Self>) {
            let mut peers: Vec<NodeId> = (1..=fx.nodes()).filter(|id| *id != fx.id()).collect();
            if self.backwards {
                peers.reverse();
            }
            peers.iter().for_each(|peer| fx.send(*peer, 5));
        }
        fn on_message(&mut self, from: NodeId, left: u8, fx: &mut Effects<Self>) {
            self.heard.push((from, fx.now()));
            if left > 0 {
                self.on_start(fx);
                fx.send(from, left - 1);
            }
        }
    }
    let run = |backwards| {
        let cluster = Cluster::new(4, move |_: Boot<()>| Peer {
            backwards,
            heard: Vec::new(),
        });
        let mut world = cluster.steer(3);
        world.network(Network::new().loss(0.4).delay(ms(1), ms(1)));
        world.run_for(ms(6)).unwrap();
        [1, 2, 3, 4].map(|id| world.node(id).heard.clone())
    };
    assert!(run(true).iter().all(|heard| heard.len() > 10));
    assert_eq!(run(true), run(false));
}

#[test]
fn a_nondeterministic_process_is_reported() {
    let calls = Cell::new(0);
    let failure = diaries(1)
        .replay(1, |w| {
            calls.set(calls.get() + 1);
            w.run_for(ms(1))?;
            let call = calls.get();
            w.expect("the first run", |_| call > 1)
        })
        .expect_err("the first run fails");
    assert!(!failure.repeatable);
    let report = failure.to_string();
    assert_has(&report, "depends on a clock, on global randomness");
    assert!(failure.schedule.is_empty());
}

/// Fails by `rule` after `steps` steps, with other words in every run.
fn failing_with(rule: &dyn Fn(u32) -> &'static str, steps: fn(u32) -> u32) -> bool {
    let calls = Cell::new(0);
    let outcome = diaries(1).replay(1, |w| {
        calls.set(calls.get() + 1);
        for _ in 0..steps(calls.get()) {
            w.input(1, Do::Draw)?;
        }
        let call = calls.get();
        w.invariant(rule(call), move |_| Err(format!("run {call}")));
        w.run_for(ms(1))
    });
    outcome.expect_err("it always fails").repeatable
}

#[test]
fn a_run_is_repeatable_if_the_same_rule_breaks_at_the_same_step() {
    assert!(failing_with(&|_| "a rule", |_| 3), "the words may differ");
    assert!(!failing_with(&|_| "a rule", |call| call));
    assert!(!failing_with(
        &|call| if call == 1 { "a rule" } else { "another" },
        |_| 3
    ));
}
