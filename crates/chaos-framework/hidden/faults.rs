//! Criterion "faults": which nodes they hit, and for how long.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::lock;
use testbed::strategy::{
    BoxedStrategy, Just, Strategy, option, prop_oneof, select, subsequence, vec,
};
use tokio::sync::Notify;

use super::{
    Lab, act, check, check_notes, fault, give_turns, id, lasting, ms, on, quiet_network, said,
    scenario, unobserved,
};
use crate::{
    ClockSimulator, FaultSpec, FaultTarget, FaultType, LatencyConfig, NetworkSimulator,
    PartitionType, ProcessState, SimNode,
};

fn nodes(names: &[&str]) -> FaultTarget {
    FaultTarget::Nodes(names.iter().copied().map(id).collect())
}

/// A part of a node that a fault can affect.
#[derive(Clone, Copy, PartialEq)]
enum Part {
    Clock,
    Network,
    Processor,
    Disk,
    Memory,
}

impl Part {
    fn name(self) -> &'static str {
        match self {
            Self::Clock => "clock",
            Self::Network => "network",
            Self::Processor => "processor",
            Self::Disk => "disk",
            Self::Memory => "memory",
        }
    }
}

/// One line for each node and its affected parts, sorted by node.
fn describe(findings: &[(&str, Vec<Part>)]) -> Vec<String> {
    let mut lines = Vec::new();
    for (node, parts) in findings {
        let parts: Vec<_> = parts.iter().copied().map(Part::name).collect();
        lines.push(format!("{node} {}", parts.join(" ")));
    }
    lines.sort();
    lines
}

/// The parts of a node that a fault affects: it tries all of them.
async fn ailments(node: &SimNode, network: &NetworkSimulator, clock: &ClockSimulator) -> Vec<Part> {
    let mut found = Vec::new();
    let skew = node.now().await.abs_diff(clock.now().await);
    if skew > ms(1_000) {
        found.push(Part::Clock);
    }
    let start = clock.now().await;
    let sent = network.send(node.id(), &id("d"), 1).await.is_ok();
    let after_send = clock.now().await;
    if !sent || after_send - start > ms(20) {
        found.push(Part::Network);
    }
    let worked = node.work(ms(10)).await.is_ok();
    let after_work = clock.now().await;
    if !worked || after_work - after_send > ms(20) {
        found.push(Part::Processor);
    }
    let wrote = node.write(&format!("{start:?}"), b"data").await.is_ok();
    if !wrote || clock.now().await - after_work > ms(20) {
        found.push(Part::Disk);
    }
    match node.allocate(1) {
        Ok(()) => node.free(1),
        Err(_) => found.push(Part::Memory),
    }
    found
}

#[tokio::test]
async fn every_kind_of_fault_has_its_effect_on_each_target() {
    let slow = LatencyConfig::Fixed(ms(50));
    let kinds = [
        (
            FaultType::NetworkPartition(PartitionType::Bidirectional),
            Part::Network,
        ),
        (FaultType::NetworkLatency(slow), Part::Network),
        (FaultType::NetworkDrop(1.0), Part::Network),
        (FaultType::ProcessCrash, Part::Processor),
        (FaultType::ProcessPause, Part::Network),
        (FaultType::DiskFull, Part::Disk),
        (FaultType::DiskSlow(ms(50)), Part::Disk),
        (FaultType::MemoryPressure(1 << 30), Part::Memory),
        (FaultType::CpuThrottle(0.1), Part::Processor),
        (FaultType::ClockSkew(5_000), Part::Clock),
    ];
    for (kind, part) in kinds {
        let effect = part.name();
        let lab = Lab::new(&["a", "b", "c", "d"]).await;
        let findings = Arc::new(Mutex::new(Vec::new()));
        for name in ["a", "b", "c"] {
            let node = lab.node(name).await;
            let (network, clock) = (Arc::clone(&lab.network), Arc::clone(&lab.clock));
            let findings = Arc::clone(&findings);
            let look = move || {
                let (node, network) = (node.clone(), Arc::clone(&network));
                let clock = Arc::clone(&clock);
                let findings = Arc::clone(&findings);
                async move {
                    let found = ailments(&node, &network, &clock).await;
                    lock(&findings).push((name, found));
                    Ok(())
                }
            };
            lab.runner.register_action(name, look).await;
        }
        let looks = || vec![vec![act("a")], vec![act("b")], vec![act("c")]];
        let done = format!("{kind:?} on a and b");
        let spec = lasting(fault("fault", kind.clone(), nodes(&["a", "b"])), 1_000);
        let run = scenario().inject(spec).parallel(looks()).wait(ms(2_000));
        lab.run(run.parallel(looks())).await;
        let mut during = lock(&findings).clone();
        let later = during.split_off(during.len().min(3));
        let hit = |name: &str| {
            during
                .iter()
                .any(|(node, parts)| *node == name && parts.contains(&part))
        };
        let rule = format!("an effect on the {effect} of a and of b, and no effect on c (1.9)");
        let right = hit("a") && hit("b") && during.contains(&("c", Vec::new()));
        check(
            right,
            &format!("what is affected on each node under {done}"),
            &describe(&during),
            &rule,
        );
        let done = format!("what is affected on each node a second after the end of {done}");
        check_notes(
            &done,
            &describe(&later),
            &["a ", "b ", "c "],
            "A fault must have no effect once its duration has ended. (1.9)",
        );
        let of = |name, millis| lasting(fault(name, kind.clone(), on("a")), millis);
        let weeks = (1 << 32) + 10;
        for (after, steps, acts) in [
            (
                "an overlapping fault has ended",
                scenario()
                    .inject(of("one", 10))
                    .inject(of("one 2", weeks))
                    .inject(of("", 10)),
                true,
            ),
            (
                "the duration of a replaced fault",
                scenario().inject(of("one", 10)).inject(of("one", weeks)),
                true,
            ),
            (
                "another fault was removed twice",
                scenario()
                    .inject(of("one 2", weeks))
                    .inject(of("one", 10))
                    .remove_fault("one")
                    .remove_fault("one"),
                true,
            ),
            ("its duration of 0", scenario().inject(of("one", 0)), false),
            (
                "its removal",
                scenario()
                    .inject(of("one", weeks))
                    .inject(of("one", weeks))
                    .remove_fault("one"),
                false,
            ),
            (
                "an injection of its id with probability 0",
                scenario().inject(of("one", weeks)).inject(FaultSpec {
                    probability: 0.0,
                    ..of("one", weeks)
                }),
                false,
            ),
        ] {
            lab.run(steps.wait(testbed::LONG).action("a")).await;
            let (_, found) = lock(&findings).last().cloned().unwrap_or_default();
            testbed::check_eq(
                &format!(
                    "whether {kind:?} affects the {effect} of its target an hour after {after}"
                ),
                found.contains(&part),
                acts,
                "A fault lasts until it is removed, its duration is over, or a fault with the same id is \
                 injected. Faults with other ids do not end it. (1.9)",
            );
        }
    }
    check_targets_among_many_nodes().await;
    check_delay_of_slow_disk().await;
}

async fn check_targets_among_many_nodes() {
    let lab = Lab::new(&[]).await;
    let mut all = Vec::new();
    for number in 0..70 {
        all.push(lab.node(&number.to_string()).await);
    }
    lab.probe("count", move || {
        let down = all
            .iter()
            .filter(|node| node.state() == ProcessState::Crashed)
            .count();
        Box::pin(async move { down.to_string() })
    })
    .await;
    let crash = |name: &str, target| fault(name, FaultType::ProcessCrash, target);
    for target in [
        FaultTarget::All,
        FaultTarget::Random { count: 70 },
        FaultTarget::Random { count: 1 },
        nodes(&["1", "1"]),
    ] {
        lab.run(scenario().inject(crash("crash", target)).action("count"))
            .await;
    }
    let each = (0..70)
        .map(|number: u32| number.to_string())
        .fold(scenario(), |steps, name| {
            steps.inject(lasting(crash(&name, on(&name)), 1))
        });
    lab.run(each.action("count").wait(ms(2)).action("count"))
        .await;
    check_notes(
        "the number of crashed nodes out of 70 with these targets: `All`; `Random` with a count of 70; `Random` \
         with a count of 1; one node named twice; a fault of 1 ms on each node; and 2 ms later",
        &lab.notes(),
        &[
            "0 ms: 70", "0 ms: 70", "0 ms: 1", "0 ms: 1", "0 ms: 70", "2 ms: 0",
        ],
        "A fault must affect all of its targets, and no other node. (1.9)",
    );
}

async fn check_delay_of_slow_disk() {
    let lab = Lab::new(&["a"]).await;
    for (call, writes) in [("write", true), ("read", false)] {
        let node = lab.node("a").await;
        lab.probe(call, move || {
            let node = node.clone();
            Box::pin(async move {
                if writes {
                    said(node.write("file", b"data").await)
                } else {
                    said(node.read("file").await)
                }
            })
        })
        .await;
        let usual = lab.run(scenario().action(call)).await.duration;
        let slow = scenario().inject(fault("disk", FaultType::DiskSlow(ms(50)), on("a")));
        let took = lab.run(slow.action(call)).await.duration;
        check(
            took.abs_diff(usual + ms(50)) <= ms(10),
            &format!("the time of a {call} under DiskSlow(50 ms)"),
            &took,
            &format!("50 ms more than the usual {usual:?} (1.9)"),
        );
    }
}

#[tokio::test]
async fn losses_and_delays_are_around_their_targets() {
    let lab = Lab::new(&["a", "b", "c"]).await;
    for (way, from, to) in [("ab", "a", "b"), ("ba", "b", "a"), ("bc", "b", "c")] {
        lab.probe_way(way, from, to).await;
    }
    let delay = |name| {
        fault(
            name,
            FaultType::NetworkLatency(LatencyConfig::Fixed(ms(9))),
            on("a"),
        )
    };
    let all = |builder: crate::ScenarioBuilder| builder.action("ab").action("ba").action("bc");
    let run = all(scenario().inject(delay("one")).inject(delay("two")));
    lab.run(run.remove_fault("one").action("ab")).await;
    check_notes(
        "the arrival times of messages from a to b, b to a and b to c with two latency faults of 9 ms on a, and \
         then from a to b with only one (the base latency is 1 ms)",
        &lab.notes(),
        &["19 ms: ok", "38 ms: ok", "39 ms: ok", "49 ms: ok"],
        "A latency fault delays messages both from and to its target, and the delays of several faults add up. \
         These messages should therefore take 19, 19, 1 and 10 ms. (1.9)",
    );
    let losing = |name, rate| fault(name, FaultType::NetworkDrop(rate), on("a"));
    let run = scenario()
        .inject(losing("one", 0.0))
        .inject(losing("two", 1.0));
    lab.run(all(run.inject(losing("three", 0.0)))).await;
    let came = lab.arrivals().split_off(4);
    check(
        came == [false, false, true],
        "whether messages from a to b, b to a and b to c arrive while three faults on a have the drop rates 0, 1 and 0",
        &came,
        "false, false, true, because each fault independently drops messages from and to its target (1.9)",
    );
    let before = lab.arrivals().len();
    let run = scenario()
        .inject(losing("one", 0.5))
        .inject(losing("two", 0.5));
    lab.run(run.repeat(300, |round| round.action("ab"))).await;
    let arrived = lab.arrivals()[before..]
        .iter()
        .filter(|has_arrived| **has_arrived)
        .count();
    check(
        (35..=115).contains(&arrived),
        "how many of 300 messages arrive under two faults that each drop half of them",
        &arrived,
        "about 75, because each fault draws its losses independently (1.9)",
    );
}

#[tokio::test]
async fn probability_and_random_targets_are_drawn_each_time() {
    let names = ["a", "b", "c", "d"];
    for (probability, least, most) in [(0.5, 60, 140), (1.0, 200, 200)] {
        let lab = Lab::new(&names).await;
        let mut all = Vec::new();
        for name in names {
            all.push(lab.node(name).await);
        }
        let notes = Arc::clone(&lab.notes);
        let look = move || {
            let down = all
                .iter()
                .filter(|node| node.state() == ProcessState::Crashed);
            let down: String = down.map(|node| node.id().as_str()).collect();
            super::add(&notes, down);
            async { Ok(()) }
        };
        lab.runner.register_action("look", look).await;
        let crash = fault(
            "crash",
            FaultType::ProcessCrash,
            FaultTarget::Random { count: 2 },
        );
        let spec = FaultSpec {
            probability,
            ..lasting(crash, 5)
        };
        let run = scenario().repeat(200, |round| round.inject(spec).action("look").wait(ms(10)));
        lab.run(run).await;
        let hits: Vec<String> = lab
            .notes()
            .into_iter()
            .filter(|down| !down.is_empty())
            .collect();
        let done =
            format!("how often a fault of probability {probability} happens in 200 injections");
        let rule = format!(
            "between {least} and {most}, because each injection draws again whether the fault happens (1.9)"
        );
        check(
            (least..=most).contains(&hits.len()),
            &done,
            &hits.len(),
            &rule,
        );
        let two_each = hits.iter().all(|down| down.len() == 2);
        let counts = names.map(|name| hits.iter().filter(|down| down.contains(name)).count());
        let fair = counts
            .iter()
            .all(|count| (hits.len() / 4..=hits.len() * 3 / 4).contains(count));
        check(
            two_each && fair,
            "whether a random fault hits two nodes each time; how often each of four nodes is hit",
            &(two_each, counts),
            "true, and each node in about half of the cases",
        );
    }
}

/// How a run ends.
enum Ending {
    Success,
    Error,
    Timeout,
    Dropped,
}

/// Crashes a, cuts it off and skews its clock.
fn three_faults() -> crate::ScenarioBuilder {
    let cut = FaultType::NetworkPartition(PartitionType::Bidirectional);
    scenario()
        .inject(fault("crash", FaultType::ProcessCrash, on("a")))
        .inject(lasting(fault("cut", cut, on("a")), 1_000))
        .inject(fault("skew", FaultType::ClockSkew(500), on("a")))
}

#[tokio::test]
async fn a_run_leaves_nothing_behind_however_it_ends() {
    let lab = Lab::with(unobserved(), quiet_network(), 0.0, &["a", "b"]).await;
    let reached = Arc::new(Notify::new());
    let there = Arc::clone(&reached);
    lab.probe("hang", move || {
        there.notify_one();
        Box::pin(std::future::pending())
    })
    .await;
    lab.runner
        .register_action("fail", || async { Err("no".to_string()) })
        .await;
    for (ending, end) in [
        (Ending::Success, "with success"),
        (Ending::Error, "with an error"),
        (Ending::Timeout, "with Timeout"),
        (Ending::Dropped, "when its future is dropped"),
    ] {
        match ending {
            Ending::Success => drop(lab.run(three_faults()).await),
            Ending::Error => drop(lab.runner.run(three_faults().action("fail").build()).await),
            Ending::Timeout => drop(
                lab.runner
                    .run(three_faults().repeat(100_001, |round| round).build())
                    .await,
            ),
            Ending::Dropped => tokio::select! {
                _ = lab.runner.run(three_faults().action("hang").build()) => {}
                () = reached.notified() => {}
            },
        }
        // A destructor cannot wait for a lock, so it may leave the work to a task.
        give_turns().await;
        let node = lab.node("a").await;
        let came = (
            node.state(),
            lab.network.can_communicate(&id("a"), &id("b")).await,
            node.now().await.abs_diff(lab.clock.now().await),
            said(node.write("file", b"x").await),
        );
        check(
            came == (
                ProcessState::Running,
                true,
                Duration::ZERO,
                "ok".to_string(),
            ),
            &format!(
                "the state of a, whether a reaches b, the skew of a, and the result of a write on a, after a run \
                 with three faults that ended {end}"
            ),
            &came,
            "Running, true, 0 and ok, because all faults end with the run, however it ends (1.9)",
        );
    }
    // What was set by hand is no fault, and stays.
    lab.clock.set_clock_skew(&id("a"), 7).await;
    lab.network
        .partition(super::partitions::partition(
            &["a"],
            &["b"],
            PartitionType::Bidirectional,
        ))
        .await;
    lab.run(three_faults()).await;
    let came = (
        lab.network.can_communicate(&id("a"), &id("b")).await,
        lab.clock
            .now_for_node(&id("a"))
            .await
            .abs_diff(lab.clock.now().await),
    );
    check(
        came == (false, ms(7)),
        "whether a reaches b, and its skew, after `partition`, `set_clock_skew` of 7 ms, and the same run",
        &came,
        "false and 7 ms, because the end of a fault must not undo a direct call of `partition` or `set_clock_skew` (1.9)",
    );
}

const NODES: [&str; 3] = ["a", "b", "c"];

#[derive(Debug, Clone)]
enum Step {
    InjectFault {
        id: &'static str,
        fault_type: Kind,
        target: Vec<&'static str>,
        duration: Option<Duration>,
    },
    RemoveFault(&'static str),
    Wait(Duration),
    /// An action that notes what each node can do.
    Look,
}

#[derive(Debug, Clone, Copy)]
enum Kind {
    Bidirectional,
    AsymmetricAtoB,
    AsymmetricBtoA,
    NetworkLatency(Duration),
    ProcessCrash,
    ProcessPause,
    DiskFull,
    MemoryPressure { mib: u64 },
    ClockSkew(i64),
}

testbed::sides!("faults_side.rs");

/// Steps come at multiples of 10 ms, and faults end between them.
fn steps() -> BoxedStrategy<Vec<Step>> {
    let kind = prop_oneof![
        Just(Kind::Bidirectional),
        Just(Kind::AsymmetricAtoB),
        Just(Kind::AsymmetricBtoA),
        select(vec![ms(10), ms(30)]).prop_map(Kind::NetworkLatency),
        Just(Kind::ProcessCrash),
        Just(Kind::ProcessPause),
        Just(Kind::DiskFull),
        select(vec![300, 600]).prop_map(|mib| Kind::MemoryPressure { mib }),
        select(vec![7_000, -2_000]).prop_map(Kind::ClockSkew),
    ];
    let id = || select(vec!["one", "two", "three"]);
    let duration = option::of(select(vec![5, 15, 35, 105, 86_400_005]));
    let nodes = subsequence(NODES.to_vec(), 1..=NODES.len());
    let inject = (id(), kind, nodes, duration);
    let inject = inject.prop_map(|(id, kind, mut nodes, duration_ms)| {
        // What a partition with all nodes on one side does is open, and whether a fault delays a message
        // between two of its targets twice.
        nodes.truncate(match kind {
            Kind::NetworkLatency(_) => 1,
            Kind::Bidirectional | Kind::AsymmetricAtoB | Kind::AsymmetricBtoA => 2,
            _ => 3,
        });
        Step::InjectFault {
            id,
            fault_type: kind,
            target: nodes,
            duration: duration_ms.map(ms),
        }
    });
    let step = prop_oneof![
        4 => inject,
        1 => id().prop_map(Step::RemoveFault),
        2 => select(vec![10, 20, 100, 86_400_000]).prop_map(|time| Step::Wait(ms(time))),
        4 => Just(Step::Look),
    ];
    vec(step, 1..20)
}

#[test]
fn faults_agree_with_the_reference() {
    testbed::compare("faults", 50, steps, |steps| {
        // One call: faults end with their run.
        let mut reference = reference_side::Machines;
        testbed::lockstep(
            &[steps.to_vec()],
            &mut reference,
            &mut submission_side::Machines,
        )
    });
}
