//! Criterion "processes": crashed and paused nodes.

use std::sync::Arc;
use std::time::Duration;

use testbed::{LONG, lock};

use super::lab::{Boxed, Lab, Noted, check_notes, push_note};
use super::machines::{self, Topic};
use super::{
    check, check_eq, describe, fault, give_turns, interruptions, lasting, ms, on, scenario,
};
use crate::{FaultSpec, FaultType, ScenarioBuilder, SimNode};

fn crash(node: &str, millis: u64) -> FaultSpec {
    lasting(fault("crash", FaultType::ProcessCrash, on(node)), millis)
}

/// Makes every call that a crash must refuse, and returns which of them succeed.
async fn try_every_call(node: SimNode) -> String {
    let results = [
        node.work(ms(0)).await.is_ok(),
        node.write("file", b"new").await.is_ok(),
        node.read("file").await.is_ok(),
        node.allocate(1).is_ok(),
        node.run(async {}).await.is_ok(),
    ];
    let words = results.map(|is_ok| if is_ok { "ok" } else { "error" });
    words.join(", ")
}

#[tokio::test(start_paused = true)]
async fn a_crashed_node_does_nothing() {
    let lab = Lab::untraced(&["a", "b"]).await;
    calls_fail_only_during_the_crash(&lab).await;
    a_crash_frees_memory_and_keeps_files(&lab).await;
}

async fn calls_fail_only_during_the_crash(lab: &Lab) {
    for name in ["a", "b"] {
        lab.probe_with(name, lab.node(name).await, try_every_call)
            .await;
    }
    let run = scenario().inject(crash("a", 100)).action("a").action("b");
    lab.run(run.wait(ms(101)).action("a")).await;

    let actual = lab.probe_results();
    let down = "error, error, error, error, error";
    let up = "ok, ok, ok, ok, ok";
    check_notes(
        "the results of work, write, read, allocate and run: on a during its crash, on b at the \
         same time, and on a after its crash",
        &actual,
        &[down, up, up],
        "All operations of a crashed node must fail, and must succeed again once the crash is \
         over. Other nodes are not affected. (1.7)",
    );
}

async fn a_crash_frees_memory_and_keeps_files(lab: &Lab) {
    let node = lab.node("a").await;
    check_eq(
        &testbed::in_setup("a write on a node without faults"),
        node.write("file", b"kept").await,
        Ok(()),
        "A write succeeds if the disk has room for it. (1.7)",
    );
    let _ = node.allocate(10);
    let pause = fault("pause", FaultType::ProcessPause, on("a"));
    lab.run(
        scenario()
            .inject(pause)
            .inject(crash("a", 100))
            .wait(ms(200)),
    )
    .await;
    check_eq(
        "memory_used() and the file of a node that has allocated 10 bytes, written `kept` and \
         crashed",
        (node.memory_used(), node.read("file").await.ok().flatten()),
        (0, Some(b"kept".to_vec())),
        "A crash frees the node's memory, but keeps its files. (1.7)",
    );
}

#[tokio::test(start_paused = true)]
async fn every_crash_ends_what_is_under_way() {
    interruptions::every_crash_ends_calls_and_frees_memory().await;
}

#[tokio::test(start_paused = true)]
async fn a_crashed_node_neither_sends_nor_receives() {
    let lab = Lab::untraced(&["a", "b", "c"]).await;
    for (link, from, to) in [("ab", "a", "b"), ("ba", "b", "a"), ("cb", "c", "b")] {
        lab.probe_link(link, from, to).await;
    }
    let send_all = |builder: ScenarioBuilder| builder.action("ab").action("ba").action("cb");
    // The crash outlasts the messages, however long they take to fail.
    let down = fault("crash", FaultType::ProcessCrash, on("a"));
    let run = send_all(scenario().inject(down)).remove_fault("crash");
    lab.run(send_all(run)).await;

    let actual = lab.arrivals();
    check(
        actual == [false, false, true, true, true, true],
        "whether messages arrive from a, to a, and between others: during a crash of a, and after \
         it",
        &actual,
        "false for the first two and true for the others, because a node neither sends nor \
         receives while it is down (1.6)",
    );

    interruptions::a_message_in_flight_does_not_reach_a_stopped_node().await;
}

#[tokio::test(start_paused = true)]
async fn a_host_starts_anew_after_each_crash_and_finds_its_disk() {
    let lab = Lab::untraced(&["a"]).await;
    let node = lab.node("a").await;
    let shared = (node.clone(), Arc::clone(&lab.clock), Arc::clone(&lab.notes));
    node.host(move || {
        let (node, clock, notes) = shared.clone();
        async move {
            let mut lives = node.read("lives").await.ok().flatten().unwrap_or_default();
            lives.push(b'x');
            let _ = node.write("lives", &lives).await;
            push_note(&notes, format!("life {}", lives.len()));
            clock.sleep(ms(1_000_000)).await;
        }
    });

    let run = scenario().repeat(3, |round| round.wait(ms(100)).inject(crash("a", 50)));
    lab.run(run.wait(ms(100))).await;
    check_notes(
        "a hosted process that counts its starts in a file, with three crashes",
        &lab.notes(),
        &["life 1", "life 2", "life 3", "life 4"],
        "A hosted process must start again after each crash, and must find the files that it \
         wrote before. (1.7)",
    );

    // These are more crashes than a `u8` can count.
    let run = scenario().repeat(300, |round| round.inject(crash("a", 1)).wait(ms(2)));
    lab.run(run).await;
    check_eq(
        "the number of starts of the hosted process after 300 more crashes",
        lab.notes().len(),
        4 + 300,
        "A hosted process must start again after each crash, however many there are. (1.7)",
    );
}

#[test]
fn work_under_crashes_and_pauses_agrees_with_the_reference() {
    machines::compare_with_reference("processes", 30, Topic::Processes);
}

#[tokio::test(start_paused = true)]
async fn a_pause_holds_everything_and_the_briefest_crash_ends_it() {
    for outage in [Outage::Pause, Outage::CrashDuringPause, Outage::Crash] {
        an_outage_reaches_hundreds_of_calls(outage).await;
    }
    interruptions::a_pause_suspends_calls_and_keeps_memory().await;
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Outage {
    Pause,
    CrashDuringPause,
    Crash,
}

const CALLS: usize = 300;

/// Spawns `CALLS` calls on node a. `work` and `run` begin after 5 ms, and `read` and `write` after
/// `disk_start`.
async fn spawn_calls(lab: &Lab, disk_start: Duration) {
    let node = lab.node("a").await;
    let spawn_after = |delay, call: Boxed| {
        let clock = lab.clock.clone();
        lab.spawn(Box::pin(async move {
            clock.sleep(delay).await;
            call.await
        }));
    };
    for _ in 0..CALLS / 4 {
        let [worker, host, reader, writer] = std::array::from_fn(|_| node.clone());
        let clock = lab.clock.clone();
        let work = async move { describe(worker.work(ms(50)).await) };
        let run = async move { describe(host.run(clock.sleep(ms(50))).await) };
        let read = async move { describe(reader.read("file").await) };
        let write = async move { describe(writer.write("file", b"x").await) };
        spawn_after(ms(5), Box::pin(work));
        spawn_after(ms(5), Box::pin(run));
        spawn_after(disk_start, Box::pin(read));
        spawn_after(disk_start, Box::pin(write));
    }
    give_turns().await;
}

async fn an_outage_reaches_hundreds_of_calls(outage: Outage) {
    let pauses = outage != Outage::Crash;
    let crashes = outage != Outage::Pause;
    let lab = Lab::with_actions().await;
    // A disk may finish what it began before a pause, so its calls begin during the pause.
    spawn_calls(&lab, if pauses { ms(15) } else { ms(5) }).await;

    let mut steps = scenario()
        .inject(fault("slow", FaultType::DiskSlow(ms(50)), on("a")))
        .wait(ms(10));
    if pauses {
        steps = steps
            .inject(fault("pause", FaultType::ProcessPause, on("a")))
            .wait(LONG);
    }
    if crashes {
        steps = steps.inject(crash("a", 100)).remove_fault("crash");
    }
    lab.run(steps.wait(ms(1)).action("one")).await;

    // Only the calls that ended before the last action count, since the pause ends with the run.
    let results = lock(&lab.results).clone();
    let ended: Vec<String> = results
        .into_iter()
        .map_while(|noted| match noted {
            Noted::Aside(result) => Some(result),
            Noted::Probe(_) => None,
        })
        .collect();
    let failed = ended.iter().filter(|result| *result != "ok");
    let expected = if crashes { CALLS } else { 0 };
    check_eq(
        &format!(
            "how many of {CALLS} calls of work, run, read and write that take 50 ms have ended, \
             and how many have failed, after a {outage:?} (a pause lasts an hour, and a crash is \
             removed by the next step)"
        ),
        (ended.len(), failed.count()),
        (expected, expected),
        "A pause makes `work`, `run`, `read` and `write` wait. Every crash ends them with an \
         error, however short it is. (1.7)",
    );
}
