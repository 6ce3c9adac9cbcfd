//! Criterion "faults": which nodes they hit, and for how long.

use std::time::Duration;

use testbed::{LONG, Random};

use super::fault_model::{KINDS, Plan, is_partition};
use super::fault_steps::{self, reference_side, submission_side};
use super::lab::{Lab, Nesting, check_notes};
use super::partitions::partition;
use super::symptoms::NODES;
use super::{
    PausedTime, check, check_eq, driver, drop_rule, fault, give_turns, id, if_implemented,
    interruptions, lasting, latency_rule, ms, on, quiet_network, real_time, scenario, unobserved,
};
use crate::{
    FaultSpec, FaultTarget, FaultType, LatencyConfig, PartitionType, ProcessState, ScenarioBuilder,
};

fn nodes(names: &[&str]) -> FaultTarget {
    FaultTarget::Nodes(names.iter().copied().map(id).collect())
}

#[test]
fn every_kind_of_fault_has_its_effect_on_each_target() {
    PausedTime::new().run(async {
        let mut random = Random::of("faults::effects");
        for (kind, nesting) in KINDS.iter().zip(Nesting::ALL.into_iter().cycle()) {
            only_targets_are_affected(kind, nesting).await;
            a_fault_lasts_until_its_own_end(kind).await;
            other_faults_and_calls_do_not_end_it(kind).await;
            random_faults_overlap(kind, &mut random).await;
        }
        targets_are_found_among_many_nodes().await;
        interruptions::a_throttle_acts_on_work_in_progress().await;
    });
    driver::faults::check(0..19);
}

async fn only_targets_are_affected(kind: &FaultType, nesting: Nesting) {
    let spec = |target| fault("f", kind.clone(), target);
    let mut plan = Plan::default();
    plan.inject(lasting(spec(nodes(&["n1", "n2", "n1"])), 1_500));
    // The fault expires between the second examination and the third.
    plan.examine().examine().examine();
    // Whichever nodes this draws, replacing the fault must release them.
    plan.inject(spec(FaultTarget::Random { count: 2 }));
    plan.inject(spec(on("n10"))).examine();

    for config in [unobserved(), real_time()] {
        let setting = format!("in {:?} mode", config.mode);
        let lab = Lab::with(config, quiet_network(), 1.0, &NODES).await;
        // The timer of an earlier run's fault must not end a later fault with the same id.
        let earlier = lasting(spec(on("n1")), 500);
        lab.run(scenario().inject(earlier)).await;
        plan.run(
            &lab,
            nesting,
            &format!("{setting}, after a run that injected f for 500 ms"),
        )
        .await;
    }
}

async fn a_fault_lasts_until_its_own_end(kind: &FaultType) {
    // Seven weeks, which become 10 ms if the milliseconds are truncated to a `u32`.
    const WEEKS: u64 = (1 << 32) + 10;
    let spec = |name, millis| lasting(fault(name, kind.clone(), on("n1")), millis);

    let lab = Lab::untraced(&NODES).await;
    for plan in [
        // Other faults expire before it.
        Plan::default()
            .inject(spec("f", 10))
            .inject(spec("f2", WEEKS))
            .inject(spec("", 10)),
        // It replaces a shorter fault.
        Plan::default()
            .inject(spec("f", 10))
            .inject(spec("f", WEEKS)),
        // Another fault is removed twice.
        Plan::default()
            .inject(spec("f2", WEEKS))
            .inject(spec("f", 10))
            .remove("f")
            .remove("f"),
        // It expires at once.
        Plan::default().inject(spec("f", 0)),
        // One removal ends it, although it was injected twice.
        Plan::default()
            .inject(spec("f", WEEKS))
            .inject(spec("f", WEEKS))
            .remove("f"),
    ] {
        plan.wait(LONG).examine();
        plan.run(&lab, Nesting::TopLevel, "on a reused runner")
            .await;
    }
}

async fn other_faults_and_calls_do_not_end_it(kind: &FaultType) {
    const NO_OPS: &str = "heal_expired, and add a latency, a drop rate and a skew of 0";
    let lab = Lab::untraced(&NODES).await;
    let shared = (lab.network.clone(), lab.clock.clone());
    lab.action_with(NO_OPS, shared, |(network, clock)| async move {
        if_implemented(network.heal_expired()).await;
        let no_delay = latency_rule(None, None, LatencyConfig::Fixed(ms(0)));
        if_implemented(network.add_latency(no_delay)).await;
        if_implemented(network.add_drop_rule(drop_rule(None, 0.0, 0.0))).await;
        if_implemented(clock.set_clock_skew(&id("n1"), 0)).await;
    })
    .await;
    lab.action_with("heal_all", lab.network.clone(), |network| async move {
        if_implemented(network.heal_all()).await;
    })
    .await;

    let mut plan = Plan::default();
    plan.examine().action(NO_OPS);
    plan.inject(fault("f", kind.clone(), on("n1")))
        .action(NO_OPS);
    if !is_partition(kind) {
        plan.action("heal_all");
    }
    plan.inject(fault("other", kind.clone(), on("n2")))
        .examine();
    plan.inject(fault("other", FaultType::ProcessPause, on("n1")))
        .examine();

    // Every kind of fault comes and goes on the same node.
    for other in KINDS {
        plan.inject(fault("other", other, on("n1")));
    }
    plan.remove("other").examine();

    // A fault that begins during a crash must still be there afterwards.
    plan.inject(fault("other", FaultType::ProcessCrash, on("n2")));
    plan.inject(fault("f", kind.clone(), on("n2")));
    plan.remove("other").examine();
    plan.run(&lab, Nesting::TopLevel, "on a new runner").await;
}

/// Injects random faults, most of which are of the `usual` kind.
async fn random_faults_overlap(usual: &FaultType, random: &mut Random) {
    let mut plan = Plan::default();
    for _ in 0..8 {
        let other = random.pick(&KINDS);
        let kind = random.pick(&[usual, usual, &other]).clone();
        let pair = [random.pick(&NODES), random.pick(&NODES)];
        let mut targets = vec![on(pair[0]), nodes(&pair)];
        // A partition with all nodes on one side is unspecified.
        if !is_partition(&kind) {
            targets.push(FaultTarget::All);
        }
        plan.inject(FaultSpec {
            duration: random
                .pick(&[None, Some(500), Some(1_500), Some(3_500)])
                .map(ms),
            ..fault(random.pick(&["f", "f1", "f2"]), kind, random.pick(&targets))
        })
        .examine();
    }
    let lab = Lab::untraced(&NODES).await;
    plan.run(&lab, random.pick(&Nesting::ALL), "on a new runner")
        .await;
}

async fn targets_are_found_among_many_nodes() {
    let lab = Lab::untraced(&[]).await;
    let mut all = Vec::new();
    // These are more nodes than fit in a `u64` that is used as a set.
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
         of 1; one node named twice; a fault of 1 ms on each node; and 2 ms later",
        &lab.probe_results(),
        &["70", "1", "1", "70", "0"],
        "A fault must affect all of its targets, and no other node. (1.9)",
    );
}

#[tokio::test(start_paused = true)]
async fn losses_and_delays_are_around_their_targets() {
    let lab = Lab::untraced(&["a", "b", "c"]).await;
    for (link, from, to) in [("ab", "a", "b"), ("ba", "b", "a"), ("bc", "b", "c")] {
        lab.probe_link(link, from, to).await;
    }
    delays_apply_in_both_directions_and_add_up(&lab).await;
    each_fault_draws_its_own_losses(&lab).await;
}

async fn delays_apply_in_both_directions_and_add_up(lab: &Lab) {
    let latency = FaultType::NetworkLatency(LatencyConfig::Fixed(ms(9)));
    let delay = |name| fault(name, latency.clone(), on("a"));
    let steps = scenario()
        .inject(delay("one"))
        .inject(delay("two"))
        .action("ab")
        .action("ba")
        .action("bc");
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

#[tokio::test(start_paused = true)]
async fn probability_and_random_targets_are_drawn_each_time() {
    let names = ["a", "b", "c", "d"];
    for (probability, min, max) in [(0.5, 60, 140), (1.0, 200, 200)] {
        let lab = Lab::untraced(&names).await;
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
    an_injection_that_does_not_happen_still_ends_the_old_fault().await;
}

async fn an_injection_that_does_not_happen_still_ends_the_old_fault() {
    let mut crash = fault("f", FaultType::ProcessCrash, on("n1"));
    let mut plan = Plan::default();
    plan.inject(crash.clone());
    crash.probability = 0.0;
    plan.inject(crash).examine();
    let lab = Lab::untraced(&NODES).await;
    plan.run(&lab, Nesting::TopLevel, "on a new runner").await;
}

/// Injects every kind of fault on n1, once with a duration and once without.
fn all_faults() -> ScenarioBuilder {
    let mut steps = scenario();
    for kind in KINDS {
        let endless = fault(&format!("{kind:?}"), kind.clone(), on("n1"));
        let timed = fault(&format!("timed {kind:?}"), kind, on("n1"));
        steps = steps.inject(endless).inject(lasting(timed, 100_000));
    }
    steps
}

#[tokio::test(start_paused = true)]
async fn a_run_leaves_nothing_behind_however_it_ends() {
    let lab = Lab::with(unobserved(), quiet_network(), 0.0, &NODES).await;
    lab.run(all_faults()).await;
    check_no_fault_is_left(&lab, "with success").await;

    lab.register_failure().await;
    let _ = lab.try_run(all_faults().action("fail")).await;
    check_no_fault_is_left(&lab, "with an error").await;

    let _ = lab
        .try_run(all_faults().repeat(100_001, |round| round))
        .await;
    check_no_fault_is_left(&lab, "with Timeout").await;

    lab.run_and_cancel(all_faults()).await;
    check_no_fault_is_left(&lab, "when its future was dropped").await;
}

async fn check_no_fault_is_left(lab: &Lab, ending: &str) {
    // A destructor cannot wait for a lock, so it may leave the work to a task.
    give_turns().await;
    let node = lab.node("n1").await;
    let skew = node.now().await.abs_diff(lab.clock.now().await);
    let setting = format!("after a run with every kind of fault on n1 that ended {ending}");
    check_eq(
        &format!("the state of n1 and its skew, {setting}"),
        (node.state(), skew),
        (ProcessState::Running, Duration::ZERO),
        "All faults end with the run, however it ends. (1.9)",
    );
    Plan::default()
        .examine()
        .run(lab, Nesting::TopLevel, &setting)
        .await;
}

#[tokio::test(start_paused = true)]
async fn direct_settings_outlast_a_run() {
    let lab = Lab::untraced(&NODES).await;
    lab.clock.set_clock_skew(&id("n1"), 7).await;
    let cut = partition(&["n1"], &["n2"], PartitionType::Bidirectional);
    lab.network.partition(cut).await;
    lab.network.add_drop_rule(drop_rule(None, 1.0, 0.0)).await;
    lab.run(all_faults()).await;

    let reaches_n2 = lab.network.can_communicate(&id("n1"), &id("n2")).await;
    let time_on_n1 = lab.clock.now_for_node(&id("n1")).await;
    check_eq(
        "whether n1 reaches n2, and its skew, after `partition`, `set_clock_skew` of 7 ms, and a \
         run with faults on n1",
        (reaches_n2, time_on_n1.abs_diff(lab.clock.now().await)),
        (false, ms(7)),
        "The end of a fault must not undo a direct call of `partition` or `set_clock_skew`. (1.9)",
    );

    lab.probe_link("send", "n1", "n10").await;
    lab.run(scenario().action("send")).await;
    check_eq(
        "whether a message arrives after `add_drop_rule` with a rate of 1, and a run with faults",
        lab.arrivals(),
        vec![false],
        "The end of a fault must not remove a rule that was added directly. (1.9)",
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
