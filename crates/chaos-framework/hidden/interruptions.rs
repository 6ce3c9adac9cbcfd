//! Checks what a fault does to the calls and messages that are already in progress.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::lock;
use tokio::sync::oneshot;

use super::lab::Lab;
use super::{check, check_eq, fault, id, ms, on, quiet_network, scenario, untraced};
use crate::{
    ClockSimulator, FaultSpec, FaultTarget, FaultType, NetworkConfig, NetworkSimulator,
    ScenarioBuilder, SimNode,
};

const CALL_TIME: Duration = Duration::from_secs(10);
const FAULT_START: Duration = Duration::from_secs(2);
const FAULT_TIME: Duration = Duration::from_secs(20);
const TOLERANCE: Duration = Duration::from_millis(100);

#[derive(Debug, Clone, Copy, PartialEq)]
enum Call {
    Work,
    Run,
    Host,
    Read,
    Write,
    IncomingMessage,
}

/// How a call has ended, with the time since it began.
#[derive(Debug, Clone, Copy)]
enum Outcome {
    Succeeded(Duration),
    Failed(Duration),
    StillWaiting,
}

/// Hosts `process` until the first crash, and returns its output unless the crash has dropped it.
async fn host_once(
    node: &SimNode,
    process: impl Future<Output = Duration> + Send + 'static,
) -> Option<Duration> {
    let (sender, receiver) = oneshot::channel();
    let job = Mutex::new(Some((process, sender)));
    node.host(move || {
        let job = lock(&job).take();
        async move {
            if let Some((process, sender)) = job {
                let _ = sender.send(process.await);
            }
        }
    });
    receiver.await.ok()
}

async fn make_call(
    call: Call,
    node: SimNode,
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
) -> Outcome {
    let start = clock.now().await;
    // The process reads the time itself, which shows whether it was polled during a pause.
    let process_clock = Arc::clone(&clock);
    let process = async move {
        process_clock.sleep(CALL_TIME).await;
        process_clock.now().await
    };
    let end_if = async |succeeded: bool| succeeded.then_some(clock.now().await);
    let end = match call {
        Call::Run => node.run(process).await.ok(),
        Call::Host => host_once(&node, process).await,
        Call::Work => end_if(node.work(CALL_TIME).await.is_ok()).await,
        Call::Read => end_if(node.read("log").await.is_ok()).await,
        Call::Write => end_if(node.write("log", b"x").await.is_ok()).await,
        Call::IncomingMessage => end_if(network.send(&id("c"), node.id(), 1).await.is_ok()).await,
    };
    match end {
        Some(end) => Outcome::Succeeded(end - start),
        None => Outcome::Failed(clock.now().await - start),
    }
}

async fn slow_network() -> Lab {
    let config = NetworkConfig {
        base_latency: CALL_TIME,
        ..quiet_network()
    };
    Lab::with(untraced(42), config, 0.0, &["a", "b", "c"]).await
}

fn on_a(name: &str, kind: FaultType) -> FaultSpec {
    FaultSpec {
        duration: Some(FAULT_TIME),
        ..fault(name, kind, on("a"))
    }
}

/// Begins a call of `CALL_TIME` on a and on b, and runs `faults` after `FAULT_START`. Checks that b
/// is unaffected, and returns the outcome on a.
async fn interrupt(lab: &Lab, call: Call, faults: ScenarioBuilder) -> Outcome {
    let outcomes = Arc::new(Mutex::new([Outcome::StillWaiting; 2]));
    for (index, name) in ["a", "b"].into_iter().enumerate() {
        let shared = (
            lab.node(name).await,
            lab.network.clone(),
            lab.clock.clone(),
            outcomes.clone(),
        );
        lab.action_with(name, shared, move |(node, network, clock, outcomes)| {
            tokio::spawn(async move {
                let outcome = make_call(call, node, network, clock).await;
                lock(&outcomes)[index] = outcome;
            });
            async {}
        })
        .await;
    }

    let faults = faults.build();
    let action = format!("{call:?} of 10 s on b, with {:?} after 2 s", faults.steps);
    let slow_disks = fault("disk", FaultType::DiskSlow(CALL_TIME), FaultTarget::All);
    let steps = scenario()
        .inject(slow_disks)
        .action("a")
        .action("b")
        .wait(FAULT_START)
        .include(faults)
        .wait(3 * FAULT_TIME);
    lab.run(steps).await;

    let [target, bystander] = *lock(&outcomes);
    check(
        matches!(bystander, Outcome::Succeeded(took) if took < FAULT_START + FAULT_TIME),
        &action,
        &bystander,
        "success after 10 s, because a fault affects only its targets (1.9)",
    );
    target
}

/// Allocates memory on a and on b, and returns how much each of them then uses.
async fn allocate(lab: &Lab, bytes: u64) -> [u64; 2] {
    for node in lab.nodes(&["a", "b"]).await {
        let _ = node.allocate(bytes);
    }
    memory_used(lab).await
}

async fn memory_used(lab: &Lab) -> [u64; 2] {
    [lab.node("a").await, lab.node("b").await].map(|node| node.memory_used())
}

pub(super) async fn every_crash_ends_calls_and_frees_memory() {
    let lab = slow_network().await;
    let crash = || on_a("crash", FaultType::ProcessCrash);
    let pause = || on_a("pause", FaultType::ProcessPause);
    for call in [Call::Work, Call::Run, Call::Host, Call::Read, Call::Write] {
        for (outage, faults) in [
            ("a crash", scenario().inject(crash())),
            (
                "a crash that the next step removes",
                scenario().inject(crash()).remove_fault("crash"),
            ),
            (
                "a crash during a pause",
                scenario().inject(pause()).wait(ms(1)).inject(crash()),
            ),
        ] {
            let [_, on_b] = allocate(&lab, 100).await;
            let actual = interrupt(&lab, call, faults).await;
            check(
                matches!(actual, Outcome::Failed(took) if took < FAULT_START + TOLERANCE),
                &format!("{call:?} of 10 s, with {outage} after 2 s, in a series of crashes"),
                &actual,
                "a failure after 2 s, because every crash immediately ends the node's work (1.7)",
            );
            check_eq(
                &format!("memory_used() of a and of b after {outage} on a, in a series of crashes"),
                memory_used(&lab).await,
                [0, on_b],
                "Every crash frees the memory of its node, and of no other. (1.7)",
            );
        }
    }
}

pub(super) async fn a_pause_suspends_calls_and_keeps_memory() {
    let lab = slow_network().await;
    let allocated = allocate(&lab, 100).await;
    // The sleep of a process goes on during a pause, but work does not.
    for (call, earliest) in [
        (Call::Work, CALL_TIME + FAULT_TIME),
        (Call::Run, FAULT_START + FAULT_TIME),
        (Call::Host, FAULT_START + FAULT_TIME),
    ] {
        let pause = scenario().inject(on_a("pause", FaultType::ProcessPause));
        let actual = interrupt(&lab, call, pause).await;
        check(
            matches!(actual, Outcome::Succeeded(took) if took + TOLERANCE >= earliest),
            &format!("{call:?} of 10 s, with a pause of 20 s after 2 s"),
            &actual,
            &format!("success after {earliest:?}, because a pause suspends the node's work (1.7)"),
        );
    }
    check_eq(
        "memory_used() of a and of b after pauses of a",
        memory_used(&lab).await,
        allocated,
        "A pause only suspends a node, and frees nothing. (1.7)",
    );
}

pub(super) async fn a_message_in_flight_does_not_reach_a_stopped_node() {
    for kind in [FaultType::ProcessCrash, FaultType::ProcessPause] {
        let faults = scenario().inject(on_a("stop", kind.clone()));
        let actual = interrupt(&slow_network().await, Call::IncomingMessage, faults).await;
        check(
            !matches!(actual, Outcome::Succeeded(took) if took < FAULT_TIME),
            &format!("a message that takes 10 s, whose receiver has a {kind:?} from 2 s to 22 s"),
            &actual,
            "no arrival during the fault, because a stopped node receives nothing (1.6)",
        );
    }
}

pub(super) async fn a_throttle_acts_on_work_in_progress() {
    let faults = scenario().inject(on_a("throttle", FaultType::CpuThrottle(0.05)));
    let actual = interrupt(&slow_network().await, Call::Work, faults).await;
    check(
        matches!(actual, Outcome::Succeeded(took) if took > CALL_TIME + TOLERANCE),
        "work of 10 s, with CpuThrottle(0.05) from 2 s to 22 s",
        &actual,
        "success after about 30 s, because a throttle slows work exactly as long as it lasts \
         (1.7, 1.9)",
    );
}
