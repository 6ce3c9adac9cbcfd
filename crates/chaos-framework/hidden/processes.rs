//! Criterion "processes": crashed and paused nodes.

use std::sync::Arc;

use super::machines::{self, Topic};
use super::{
    Lab, Noted, act, add, check, check_notes, fault, give_turns, lasting, ms, on, said, scenario,
};
use crate::{FaultSpec, FaultType, SimNode};

fn crash(node: &str, millis: u64) -> FaultSpec {
    lasting(fault("crash", FaultType::ProcessCrash, on(node)), millis)
}

/// Tries everything that needs the process of a node.
async fn tried(node: &SimNode) -> String {
    let results = [
        said(node.work(ms(0)).await),
        said(node.write("file", b"new").await),
        said(node.read("file").await),
        said(node.allocate(1)),
        said(node.run(async {}).await),
    ];
    results.join(", ")
}

#[tokio::test]
async fn a_crashed_node_does_nothing() {
    let lab = Lab::new(&["a", "b"]).await;
    for name in ["a", "b"] {
        let node = lab.node(name).await;
        lab.probe(name, move || {
            let node = node.clone();
            Box::pin(async move { tried(&node).await })
        })
        .await;
    }
    let run = scenario().inject(crash("a", 100)).action("a").action("b");
    lab.run(run.wait(ms(100)).action("a")).await;
    let came = lab.probe_results();
    let down = "Node crashed, Node crashed, Node crashed, Node crashed, Node crashed";
    let up = "ok, ok, ok, ok, ok";
    check_notes(
        "the results of work, write, read, allocate and run: on a during its crash, on b at the same time, and \
         on a after its crash",
        &came,
        &[down, up, up],
        "All operations of a crashed node must fail, and must succeed again once the crash is over. Other nodes \
         are not affected. (1.7)",
    );
    let node = lab.node("a").await;
    let _ = node.write("file", b"kept").await;
    let _ = node.allocate(10);
    lab.run(scenario().inject(crash("a", 100)).wait(ms(200)))
        .await;
    testbed::check_eq(
        "memory_used() and the file of a node that has allocated 10 bytes, written `kept` and crashed",
        (node.memory_used(), node.read("file").await.ok().flatten()),
        (0, Some(b"kept".to_vec())),
        "A crash frees the node's memory, but keeps its files. (1.7)",
    );
}

#[tokio::test]
async fn every_crash_ends_what_is_under_way() {
    let lab = Lab::new(&["a", "b"]).await;
    for name in ["a", "b"] {
        let (node, clock) = (lab.node(name).await, Arc::clone(&lab.clock));
        lab.probe(name, move || {
            let (node, clock) = (node.clone(), Arc::clone(&clock));
            Box::pin(async move {
                let process = async move { clock.sleep(ms(500)).await };
                let (worked, ran) = tokio::join!(node.work(ms(500)), node.run(process));
                format!("worked {}, ran {}", said(worked), said(ran))
            })
        })
        .await;
    }
    let fall = scenario()
        .wait(ms(200))
        .inject(crash("a", 100))
        .wait(ms(800));
    let round = vec![vec![act("a")], vec![act("b")], fall.build().steps];
    lab.run(scenario().repeat(2, |twice| twice.parallel(round)))
        .await;
    let (dead, alive) = ("worked Node crashed, ran Node crashed", "worked ok, ran ok");
    let want = [
        format!("200 ms: {dead}"),
        format!("500 ms: {alive}"),
        format!("1200 ms: {dead}"),
        format!("1500 ms: {alive}"),
    ];
    check_notes(
        "work and processes of 500 ms on a and b from 0 and from 1,000 ms; a crashes at 200 and at 1,200 \
         ms for 100 ms",
        &lab.notes(),
        &want.each_ref().map(String::as_str),
        "Every crash must immediately end the node's `work` calls and processes. They must not continue once the \
         crash is over. (1.7)",
    );
}

#[tokio::test]
async fn a_crashed_node_neither_sends_nor_receives() {
    let lab = Lab::new(&["a", "b", "c"]).await;
    for (way, from, to) in [("ab", "a", "b"), ("ba", "b", "a"), ("cb", "c", "b")] {
        lab.probe_way(way, from, to).await;
    }
    let all = |builder: crate::ScenarioBuilder| builder.action("ab").action("ba").action("cb");
    // The crash outlasts the messages, however long they take to fail.
    let down = fault("crash", FaultType::ProcessCrash, on("a"));
    let run = all(scenario().inject(down)).remove_fault("crash");
    lab.run(all(run)).await;
    let came = lab.arrivals();
    check(
        came == [false, false, true, true, true, true],
        "whether messages arrive from a, to a, and between others: during a crash of a, and after it",
        &came,
        "false for the first two and true for the others, because a node neither sends nor receives while it is down (1.6)",
    );
}

#[tokio::test]
async fn a_host_starts_anew_after_each_crash_and_finds_its_disk() {
    let lab = Lab::new(&["a"]).await;
    let node = lab.node("a").await;
    let (host, clock, notes) = (node.clone(), Arc::clone(&lab.clock), Arc::clone(&lab.notes));
    node.host(move || {
        let (node, clock, notes) = (host.clone(), Arc::clone(&clock), Arc::clone(&notes));
        async move {
            let mut lives = node.read("lives").await.ok().flatten().unwrap_or_default();
            lives.push(b'x');
            let _ = node.write("lives", &lives).await;
            add(&notes, format!("life {}", lives.len()));
            clock.sleep(ms(1_000_000)).await;
        }
    });
    let run = scenario().repeat(3, |round| round.wait(ms(100)).inject(crash("a", 50)));
    lab.run(run.wait(ms(100))).await;
    check_notes(
        "a hosted process that counts its starts in a file, with three crashes",
        &lab.notes(),
        &["life 1", "life 2", "life 3", "life 4"],
        "A hosted process must start again after each crash, and must find the files that it wrote before. (1.7)",
    );
    let run = scenario().repeat(300, |round| round.inject(crash("a", 1)).wait(ms(2)));
    lab.run(run).await;
    testbed::check_eq(
        "the number of starts of the hosted process after 300 more crashes",
        lab.notes().len(),
        304,
        "A hosted process must start again after each crash, however many there are. (1.7)",
    );
}

#[test]
fn work_under_crashes_and_pauses_agrees_with_the_reference() {
    machines::agree("processes", 30, Topic::Processes);
}

#[tokio::test]
async fn a_pause_holds_everything_and_the_briefest_crash_ends_it() {
    let of_a = |name, kind| fault(name, kind, on("a"));
    for (pauses, crashes) in [(true, false), (true, true), (false, true)] {
        let lab = Lab::new(&["a"]).await;
        let node = lab.node("a").await;
        for number in 0..300 {
            let (node, clock) = (node.clone(), Arc::clone(&lab.clock));
            lab.aside(Box::pin(async move {
                // In a pause, reads and writes begin after it has begun.
                clock
                    .sleep(ms(if pauses && number % 4 > 1 { 15 } else { 5 }))
                    .await;
                match number % 4 {
                    0 => said(node.work(ms(50)).await),
                    1 => said(node.run(clock.sleep(ms(50))).await),
                    2 => said(node.read("file").await),
                    _ => said(node.write("file", b"x").await),
                }
            }));
        }
        give_turns().await;
        let mut run = scenario()
            .inject(of_a("slow", FaultType::DiskSlow(ms(50))))
            .wait(ms(10));
        if pauses {
            run = run
                .inject(of_a("pause", FaultType::ProcessPause))
                .wait(testbed::LONG);
        }
        if crashes {
            run = run.inject(crash("a", 100)).remove_fault("crash");
        }
        lab.probe("end", || Box::pin(async { "end".to_string() }))
            .await;
        lab.run(run.wait(ms(1)).action("end")).await;
        let results = testbed::lock(&lab.results).clone();
        let ended: Vec<String> = results
            .into_iter()
            .map_while(|noted| match noted {
                Noted::Aside(result) => Some(result),
                Noted::Probe(_) => None,
            })
            .collect();
        let failed = ended
            .iter()
            .filter(|result| result.ends_with("Node crashed"))
            .count();
        let expected = if crashes { 300 } else { 0 };
        testbed::check_eq(
            &format!(
                "how many of 300 calls of work, run, read and write that take 50 ms have ended, and how many \
                 have failed (with a pause of an hour: {pauses}; then with a crash that the next step removes: \
                 {crashes})"
            ),
            (ended.len(), failed),
            (expected, expected),
            "A pause makes `work`, `run`, `read` and `write` wait. Every crash ends them with an error, however \
             short it is. (1.7)",
        );
    }
}
