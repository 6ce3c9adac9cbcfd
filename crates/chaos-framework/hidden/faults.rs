//! Criterion "faults": which nodes they hit, and for how long.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{LONG, lock};

use super::fault_steps::{self, reference_side, submission_side};
use super::lab::{Lab, check_notes};
use super::partitions::partition;
use super::{
    act, check, check_eq, describe, fault, give_turns, id, lasting, ms, on, quiet_network,
    scenario, unobserved,
};
use crate::{
    ClockSimulator, FaultSpec, FaultTarget, FaultType, LatencyConfig, NetworkSimulator,
    PartitionType, ProcessState, ScenarioBuilder, SimNode,
};

fn nodes(names: &[&str]) -> FaultTarget {
    FaultTarget::Nodes(names.iter().copied().map(id).collect())
}

/// A part of a node that a fault can affect.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Part {
    Clock,
    Network,
    Processor,
    Disk,
    Memory,
}

/// Uses every part of a node, and returns those that fail or are slow.
async fn affected_parts(
    node: &SimNode,
    network: &NetworkSimulator,
    clock: &ClockSimulator,
) -> Vec<Part> {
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
        let lab = Lab::new(&["a", "b", "c", "d"]).await;
        let findings = register_examinations(&lab).await;
        only_targets_are_affected(&lab, &findings, &kind, part).await;
        a_fault_lasts_until_its_own_end(&lab, &findings, &kind, part).await;
    }
    targets_are_found_among_many_nodes().await;
    a_slow_disk_delays_reads_and_writes().await;
}

/// The affected parts of each node, once for each time that it was examined.
type Findings = Arc<Mutex<BTreeMap<&'static str, Vec<Vec<Part>>>>>;

/// Registers the actions `a`, `b` and `c`, which examine the node of that name.
async fn register_examinations(lab: &Lab) -> Findings {
    let findings = Findings::default();
    for name in ["a", "b", "c"] {
        let shared = (
            lab.node(name).await,
            lab.network.clone(),
            lab.clock.clone(),
            findings.clone(),
        );
        lab.probe_with(
            name,
            shared,
            move |(node, network, clock, findings)| async move {
                let parts = affected_parts(&node, &network, &clock).await;
                lock(&findings).entry(name).or_default().push(parts);
                String::new()
            },
        )
        .await;
    }
    findings
}

fn pop_finding(findings: &Findings, node: &str) -> Vec<Part> {
    lock(findings)
        .get_mut(node)
        .and_then(Vec::pop)
        .expect("the action should have run")
}

async fn only_targets_are_affected(lab: &Lab, findings: &Findings, kind: &FaultType, part: Part) {
    let examine = || vec![vec![act("a")], vec![act("b")], vec![act("c")]];
    let spec = lasting(fault("fault", kind.clone(), nodes(&["a", "b"])), 1_000);
    lab.run(
        scenario()
            .inject(spec)
            .parallel(examine())
            .wait(ms(2_000))
            .parallel(examine()),
    )
    .await;

    let later = ["a", "b", "c"].map(|node| pop_finding(findings, node));
    let [a, b, c] = ["a", "b", "c"].map(|node| pop_finding(findings, node));
    check(
        a.contains(&part) && b.contains(&part) && c.is_empty(),
        &format!("the affected parts of a, b and c under {kind:?} on a and b"),
        &[a, b, c],
        &format!("{part:?} on a and b, and nothing on c (1.9)"),
    );
    check(
        later.iter().all(Vec::is_empty),
        &format!("the affected parts of a, b and c after the end of {kind:?}"),
        &later,
        "none (1.9)",
    );
}

async fn a_fault_lasts_until_its_own_end(
    lab: &Lab,
    findings: &Findings,
    kind: &FaultType,
    part: Part,
) {
    // Seven weeks, which become 10 ms if the milliseconds are truncated to a `u32`.
    const WEEKS: u64 = (1 << 32) + 10;
    let on_a = |name, millis| lasting(fault(name, kind.clone(), on("a")), millis);
    let start = |name, millis| scenario().inject(on_a(name, millis));
    let never = FaultSpec {
        probability: 0.0,
        ..on_a("one", WEEKS)
    };
    for (after, steps, is_active) in [
        (
            "an overlapping fault has ended",
            start("one", 10)
                .inject(on_a("one 2", WEEKS))
                .inject(on_a("", 10)),
            true,
        ),
        (
            "the duration of a replaced fault",
            start("one", 10).inject(on_a("one", WEEKS)),
            true,
        ),
        (
            "another fault was removed twice",
            start("one 2", WEEKS)
                .inject(on_a("one", 10))
                .remove_fault("one")
                .remove_fault("one"),
            true,
        ),
        ("its duration of 0", start("one", 0), false),
        (
            "its removal",
            start("one", WEEKS)
                .inject(on_a("one", WEEKS))
                .remove_fault("one"),
            false,
        ),
        (
            "an injection of its id with probability 0",
            start("one", WEEKS).inject(never),
            false,
        ),
    ] {
        lab.run(steps.wait(LONG).action("a")).await;
        check_eq(
            &format!("whether {kind:?} affects its target an hour after {after}"),
            pop_finding(findings, "a").contains(&part),
            is_active,
            "A fault lasts until it is removed, its duration is over, or a fault with the same id \
             is injected. Faults with other ids do not end it. (1.9)",
        );
    }
}

async fn targets_are_found_among_many_nodes() {
    let lab = Lab::new(&[]).await;
    let mut all = Vec::new();
    for number in 0..70 {
        all.push(lab.node(&number.to_string()).await);
    }
    lab.probe_with("count", all.clone(), |mut nodes| async move {
        nodes.retain(|node| node.state() == ProcessState::Crashed);
        nodes.len().to_string()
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
    let mut steps = scenario();
    for node in &all {
        steps = steps.inject(lasting(crash(node.id(), on(node.id())), 1));
    }
    lab.run(steps.action("count").wait(ms(2)).action("count"))
        .await;

    check_notes(
        "the number of crashed nodes out of 70 with these targets: `All`; `Random` with a count \
         of 70; `Random` with a count of 1; one node named twice; a fault of 1 ms on each node; \
         and 2 ms later",
        &lab.notes(),
        &[
            "0 ms: 70", "0 ms: 70", "0 ms: 1", "0 ms: 1", "0 ms: 70", "2 ms: 0",
        ],
        "A fault must affect all of its targets, and no other node. (1.9)",
    );
}

async fn a_slow_disk_delays_reads_and_writes() {
    let lab = Lab::new(&["a"]).await;
    for (call, writes) in [("write", true), ("read", false)] {
        let node = lab.node("a").await;
        lab.probe(call, move || {
            let node = node.clone();
            Box::pin(async move {
                if writes {
                    describe(node.write("file", b"data").await)
                } else {
                    describe(node.read("file").await)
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
    for (link, from, to) in [("ab", "a", "b"), ("ba", "b", "a"), ("bc", "b", "c")] {
        lab.probe_link(link, from, to).await;
    }
    delays_apply_in_both_directions_and_add_up(&lab).await;
    losses_apply_in_both_directions(&lab).await;
    each_fault_draws_its_own_losses(&lab).await;
}

fn send_on_three_links(steps: ScenarioBuilder) -> ScenarioBuilder {
    steps.action("ab").action("ba").action("bc")
}

async fn delays_apply_in_both_directions_and_add_up(lab: &Lab) {
    let latency = FaultType::NetworkLatency(LatencyConfig::Fixed(ms(9)));
    let delay = |name| fault(name, latency.clone(), on("a"));
    let steps = send_on_three_links(scenario().inject(delay("one")).inject(delay("two")));
    lab.run(steps.remove_fault("one").action("ab")).await;
    check_notes(
        "the arrival times of messages from a to b, b to a and b to c with two latency faults of \
         9 ms on a, and then from a to b with only one (the base latency is 1 ms)",
        &lab.notes(),
        &["19 ms: ok", "38 ms: ok", "39 ms: ok", "49 ms: ok"],
        "A latency fault delays messages both from and to its target, and the delays of several \
         faults add up. These messages should therefore take 19, 19, 1 and 10 ms. (1.9)",
    );
}

fn loss_on_a(name: &str, rate: f64) -> FaultSpec {
    fault(name, FaultType::NetworkDrop(rate), on("a"))
}

async fn losses_apply_in_both_directions(lab: &Lab) {
    let earlier = lab.arrivals().len();
    let steps = scenario()
        .inject(loss_on_a("one", 0.0))
        .inject(loss_on_a("two", 1.0))
        .inject(loss_on_a("three", 0.0));
    lab.run(send_on_three_links(steps)).await;

    let actual = lab.arrivals().split_off(earlier);
    check(
        actual == [false, false, true],
        "whether messages from a to b, b to a and b to c arrive while three faults on a have the \
         drop rates 0, 1 and 0",
        &actual,
        "false, false, true, because each fault independently drops messages from and to its \
         target (1.9)",
    );
}

async fn each_fault_draws_its_own_losses(lab: &Lab) {
    let earlier = lab.arrivals().len();
    let run = scenario()
        .inject(loss_on_a("one", 0.5))
        .inject(loss_on_a("two", 0.5));
    lab.run(run.repeat(300, |round| round.action("ab"))).await;

    let arrived = lab.arrivals()[earlier..]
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
    for (probability, min, max) in [(0.5, 60, 140), (1.0, 200, 200)] {
        let lab = Lab::new(&names).await;
        lab.probe_crashed("look", &names).await;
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

        let mut hits = lab.probe_results();
        hits.retain(|crashed| !crashed.is_empty());
        let action =
            format!("how often a fault of probability {probability} happens in 200 injections");
        let rule = format!(
            "between {min} and {max}, because each injection draws again whether the fault \
             happens (1.9)"
        );
        check(
            (min..=max).contains(&hits.len()),
            &action,
            &hits.len(),
            &rule,
        );

        let two_each = hits.iter().all(|crashed| crashed.len() == 2);
        let counts = names.map(|name| hits.iter().filter(|crashed| crashed.contains(name)).count());
        let is_fair = counts
            .iter()
            .all(|count| (hits.len() / 4..=hits.len() * 3 / 4).contains(count));
        check(
            two_each && is_fair,
            "whether a random fault hits two nodes each time; how often each of four nodes is hit",
            &(two_each, counts),
            "true, and each node in about half of the cases",
        );
    }
}

/// Crashes a, cuts it off and skews its clock.
fn three_faults() -> ScenarioBuilder {
    let cut = FaultType::NetworkPartition(PartitionType::Bidirectional);
    scenario()
        .inject(fault("crash", FaultType::ProcessCrash, on("a")))
        .inject(lasting(fault("cut", cut, on("a")), 1_000))
        .inject(fault("skew", FaultType::ClockSkew(500), on("a")))
}

#[tokio::test]
async fn a_run_leaves_nothing_behind_however_it_ends() {
    let lab = Lab::with(unobserved(), quiet_network(), 0.0, &["a", "b"]).await;
    lab.run(three_faults()).await;
    check_no_fault_is_left(&lab, "with success").await;

    lab.register_failure().await;
    let _ = lab.try_run(three_faults().action("fail")).await;
    check_no_fault_is_left(&lab, "with an error").await;

    let _ = lab
        .try_run(three_faults().repeat(100_001, |round| round))
        .await;
    check_no_fault_is_left(&lab, "with Timeout").await;

    lab.run_and_cancel(three_faults()).await;
    check_no_fault_is_left(&lab, "when its future was dropped").await;

    direct_settings_outlast_a_run(&lab).await;
}

async fn check_no_fault_is_left(lab: &Lab, ending: &str) {
    // A destructor cannot wait for a lock, so it may leave the work to a task.
    give_turns().await;
    let node = lab.node("a").await;
    let reaches_b = lab.network.can_communicate(&id("a"), &id("b")).await;
    let skew = node.now().await.abs_diff(lab.clock.now().await);
    check_eq(
        &format!(
            "the state of a, whether a reaches b, the skew of a, and the result of a write on a, \
             after a run with three faults that ended {ending}"
        ),
        (
            node.state(),
            reaches_b,
            skew,
            node.write("file", b"x").await,
        ),
        (ProcessState::Running, true, Duration::ZERO, Ok(())),
        "All faults end with the run, however it ends. (1.9)",
    );
}

async fn direct_settings_outlast_a_run(lab: &Lab) {
    lab.clock.set_clock_skew(&id("a"), 7).await;
    let cut = partition(&["a"], &["b"], PartitionType::Bidirectional);
    lab.network.partition(cut).await;
    lab.run(three_faults()).await;

    let reaches_b = lab.network.can_communicate(&id("a"), &id("b")).await;
    let time_on_a = lab.clock.now_for_node(&id("a")).await;
    check_eq(
        "whether a reaches b, and its skew, after `partition`, `set_clock_skew` of 7 ms, and a \
         run with faults on a",
        (reaches_b, time_on_a.abs_diff(lab.clock.now().await)),
        (false, ms(7)),
        "The end of a fault must not undo a direct call of `partition` or `set_clock_skew`. (1.9)",
    );
}

#[test]
fn faults_agree_with_the_reference() {
    testbed::compare("faults", 50, fault_steps::steps, |steps| {
        // All steps form one call, because faults end with their run.
        let mut reference = reference_side::Machines;
        testbed::lockstep(
            &[steps.to_vec()],
            &mut reference,
            &mut submission_side::Machines,
        )
    });
}
