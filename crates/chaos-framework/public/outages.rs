//! What crashes and pauses do to a node's memory, its files, and the calls that are in progress.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::sync::oneshot;

use super::cases::{pick, simulate};
use super::rig::{Rig, SECOND, in_time, one_second_fault};
use crate::{
    ChaosStep, ClockSimulator, FaultSpec, FaultType, NodeError, ProcessState, ScenarioBuilder,
    SimNode,
};

const SEEDS_PER_CALL: usize = 4;
const RUNS_PER_SEED: usize = 6;
const CALL_TIME: Duration = Duration::from_secs(10);
const OUTAGE_START: Duration = Duration::from_secs(2);
const OUTAGE_TIME: Duration = Duration::from_secs(20);

#[derive(Debug, Clone, Copy)]
enum Call {
    Work,
    Run,
    Host,
    Read,
    Write,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Outage {
    Crash,
    CrashRemovedAtOnce,
    CrashDuringPause,
    Pause,
}

/// Makes a call that takes `CALL_TIME`, given the slow disk of `scenario`.
async fn make_call(call: Call, node: SimNode, clock: Arc<ClockSimulator>) -> Result<(), NodeError> {
    let process = async move { clock.sleep(CALL_TIME).await };
    match call {
        Call::Work => node.work(CALL_TIME).await,
        Call::Run => node.run(process).await,
        Call::Read => node.read("log").await.map(drop),
        Call::Write => node.write("log", b"x").await,
        Call::Host => {
            // Only the first process has work to do. If a crash ends it, the channel closes.
            let (done, is_done) = oneshot::channel();
            let job = Mutex::new(Some((process, done)));
            node.host(move || {
                let job = job.lock().expect("the lock is not poisoned").take();
                async move {
                    if let Some((process, done)) = job {
                        process.await;
                        let _ = done.send(());
                    }
                }
            });
            is_done.await.map_err(|_| NodeError::Crashed)
        }
    }
}

fn scenario(outage: Outage) -> ScenarioBuilder {
    let on_a = |id: &str, kind| FaultSpec {
        id: id.to_owned(),
        duration: Some(OUTAGE_TIME),
        ..one_second_fault(kind, &["a"])
    };
    let crash = on_a("crash", FaultType::ProcessCrash);
    let pause = on_a("pause", FaultType::ProcessPause);
    let steps = ScenarioBuilder::new("outage").wait(OUTAGE_START);
    let steps = match outage {
        Outage::Crash => steps.inject(crash),
        Outage::CrashRemovedAtOnce => steps.inject(crash).remove_fault("crash"),
        Outage::CrashDuringPause => steps.inject(pause).wait(SECOND / 2).inject(crash),
        Outage::Pause => steps.inject(pause),
    };
    let call = vec![ChaosStep::Action("probe".to_owned())];
    ScenarioBuilder::new("interrupted call")
        .inject(on_a("disk", FaultType::DiskSlow(CALL_TIME)))
        .parallel(vec![call, steps.build().steps])
}

fn check_call(outage: Outage, result: Result<(), NodeError>, took: Duration, trace: &str) {
    if outage == Outage::Pause {
        assert!(
            result.is_ok() && took >= OUTAGE_START + OUTAGE_TIME,
            "got {result:?} after {took:?}; expected `Ok`, but only after the pause of \
             {OUTAGE_TIME:?}, which makes the node's work wait (1.7).\n{trace}"
        );
    } else {
        assert!(
            result == Err(NodeError::Crashed) && took < OUTAGE_START + SECOND,
            "got {result:?} after {took:?}; expected `Crashed` at the time of the crash, because \
             every crash immediately ends the node's work (1.7).\n{trace}"
        );
    }
}

async fn check_node(node: &SimNode, outage: Outage, allocated: u64, trace: &str) {
    // The run's cleanup may happen in another task.
    tokio::time::sleep(SECOND).await;
    assert_eq!(
        node.state(),
        ProcessState::Running,
        "every fault should end with its run (1.9).\n{trace}"
    );
    let expected = if outage == Outage::Pause {
        allocated
    } else {
        0
    };
    assert_eq!(
        node.memory_used(),
        expected,
        "a crash should free the node's memory, and a pause should keep it (1.7).\n{trace}"
    );
    assert_eq!(
        in_time(node.read("data")).await,
        Ok(Some(b"kept".to_vec())),
        "a file should survive crashes and pauses (1.7).\n{trace}"
    );
}

/// Section 1.7, hints 1 and 2.
#[test_kit::test]
fn a_crash_spares_only_files_and_a_pause_spares_everything() {
    let calls = [Call::Work, Call::Run, Call::Host, Call::Read, Call::Write];
    simulate(calls.repeat(SEEDS_PER_CALL), async |call, rng| {
        let mut outages = vec![
            Outage::Crash,
            Outage::CrashRemovedAtOnce,
            Outage::CrashDuringPause,
        ];
        // A disk may finish what it began before the pause.
        if !matches!(call, Call::Read | Call::Write) {
            outages.push(Outage::Pause);
        }

        let rig = Rig::new().await;
        let clock = Arc::clone(&rig.clock);
        let results = rig
            .probe(move |[a, ..], _| make_call(call, a, Arc::clone(&clock)))
            .await;
        let node = &rig.nodes[0];
        in_time(node.write("data", b"kept"))
            .await
            .expect("the disk should have room");

        let mut trace = "The runs so far:".to_owned();
        for _ in 0..RUNS_PER_SEED {
            let outage = pick(rng, &outages);
            trace += &format!("\n  {call:?} of {CALL_TIME:?}, {outage:?} after {OUTAGE_START:?}");
            assert_eq!(
                node.allocate(100),
                Ok(()),
                "the node should work between two runs (1.9).\n{trace}"
            );
            let allocated = node.memory_used();
            let report = rig.run(scenario(outage)).await;

            let result = results.take().pop().expect("the action should have run");
            check_call(outage, result, report.duration, &trace);
            check_node(node, outage, allocated, &trace).await;
        }
    });
}
