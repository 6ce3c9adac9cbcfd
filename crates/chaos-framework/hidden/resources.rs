//! Criterion "resources": disk, memory, processor and clock of a node.

use super::lab::{Lab, check_notes};
use super::machines::{self, Topic};
use super::{check, check_eq, describe, fault, lasting, ms, on, scenario};
use crate::{FaultSpec, FaultType, NodeSpec, SimNode};

const GIB: u64 = 1 << 30;

fn fault_on_a(name: &str, kind: FaultType) -> FaultSpec {
    fault(name, kind, on("a"))
}

#[tokio::test(start_paused = true)]
async fn memory_pressure_leaves_less() {
    let lab = Lab::untraced(&[]).await;
    pressures_add_up(&lab).await;

    let node = lab.node("b").await;
    the_default_limits_are_one_gib(&node);
    clones_share_their_memory_across_threads(&node);
}

async fn pressures_add_up(lab: &Lab) {
    let small = NodeSpec {
        disk_capacity: 8,
        memory_limit: 100,
    };
    let node = lab.runner.register_node("a", small).await;
    let _ = node.allocate(20);
    lab.probe("probe", move || {
        let results = [20, 40, 60].map(|bytes| {
            let result = node.allocate(bytes);
            if result.is_ok() {
                node.free(bytes);
            }
            describe(result)
        });
        Box::pin(async move { results.join(", ") })
    })
    .await;

    let pressure = |name, bytes| fault_on_a(name, FaultType::MemoryPressure(bytes));
    let run = scenario()
        .inject(pressure("one", 30))
        .action("probe")
        .inject(pressure("two", 20))
        .action("probe");
    lab.run(run.remove_fault("one").remove_fault("two").action("probe"))
        .await;
    check_notes(
        "the results of allocating 20, 40 or 60 bytes when 20 of 100 bytes are in use, while \
         faults take 30, then 50, then 0 bytes",
        &lab.notes(),
        &[
            "0 ms: ok, ok, Out of memory",
            "0 ms: ok, Out of memory, Out of memory",
            "0 ms: ok, ok, ok",
        ],
        "`allocate` succeeds only if the new bytes, the bytes already in use and the bytes that \
         `MemoryPressure` faults take all fit within the memory limit together. (1.7, 1.9)",
    );
}

fn the_default_limits_are_one_gib(node: &SimNode) {
    let results = [GIB, 1].map(|bytes| node.allocate(bytes).is_ok());
    check_eq(
        "whether a default node can allocate 1 GiB and then 1 byte, and its disk capacity",
        (results, NodeSpec::default().disk_capacity),
        ([true, false], GIB),
        "By default, a node has 1 GiB of memory and 1 GiB of disk space. (1.2)",
    );

    node.free(GIB);
}

fn clones_share_their_memory_across_threads(node: &SimNode) {
    let shared = node.clone();
    let rule = "Clones of a `SimNode` are handles to the same machine, so they must share one \
                count of its memory across threads. (1.2)";
    let rounds = testbed::race("allocate(2) and free(1)", 4_000, rule, move |_, _| {
        let _ = shared.allocate(2);
        shared.free(1);
    });
    check_eq(
        &format!("memory_used() after two threads did allocate(2) and free(1) {rounds:?} times"),
        node.memory_used() as usize,
        rounds[0] + rounds[1],
        rule,
    );
}

#[tokio::test(start_paused = true)]
async fn a_throttled_processor_is_slower() {
    let lab = Lab::untraced(&["a"]).await;
    shares_multiply_and_change_during_work(&lab).await;
    tiny_shares_are_exact(&lab).await;
    a_throttle_does_not_slow_the_disk(&lab).await;
}

fn throttle(name: &str, share: f64) -> FaultSpec {
    fault_on_a(name, FaultType::CpuThrottle(share))
}

async fn shares_multiply_and_change_during_work(lab: &Lab) {
    let node = lab.node("a").await;
    lab.spawn(Box::pin(async move {
        format!("worked {}", describe(node.work(ms(100)).await))
    }));

    let run = scenario()
        .inject(throttle("half", 0.5))
        .wait(ms(100))
        .inject(throttle("quarter", 0.25))
        .wait(ms(80))
        .remove_fault("half")
        .wait(ms(80))
        .remove_fault("quarter");
    lab.run(run.wait(ms(500))).await;
    check_notes(
        "100 ms of work: with 1/2 of the processor, from 100 ms on with 1/2 of 1/4, from 180 ms \
         on with 1/4, from 260 ms on with all of it",
        &lab.notes(),
        &["280 ms: worked ok"],
        "The speed of `work` is the product of the shares of all active `CpuThrottle` faults. \
         Here the four periods complete 50, 10, 20 and 20 ms of the work. (1.7, 1.9)",
    );
}

async fn tiny_shares_are_exact(lab: &Lab) {
    lab.probe_with("work", lab.node("a").await, |node| async move {
        describe(node.work(ms(10)).await)
    })
    .await;

    // Without any share, the work begins only when the fault ends.
    for (share, millis) in [(0.0, 100_000 + 10), (1.0 / 4_096.0, 10 * 4_096)] {
        let steps = scenario().inject(lasting(throttle("slow", share), 100_000));
        let took = lab.run(steps.action("work")).await.duration;
        check(
            took.abs_diff(ms(millis)) <= ms(1),
            &format!("10 ms of work with a share of {share} for 100 s"),
            &took,
            &format!(
                "{millis} ms, because work proceeds at the share of the processor that \
                 `CpuThrottle` leaves, for as long as that fault lasts (1.9)"
            ),
        );
    }
}

async fn a_throttle_does_not_slow_the_disk(lab: &Lab) {
    lab.probe_with("read", lab.node("a").await, |node| async move {
        describe(node.read("file").await)
    })
    .await;

    let run = scenario()
        .inject(throttle("half", 0.5))
        .inject(fault_on_a("disk", FaultType::DiskSlow(ms(50))));
    let took = lab.run(run.action("read")).await.duration;
    check(
        took.abs_diff(ms(50)) <= ms(1),
        "a read under DiskSlow(50 ms), with half of the processor",
        &took,
        "50 ms, because throttling the processor does not affect the disk (1.9)",
    );
}

#[test]
fn disks_and_memory_agree_with_the_reference() {
    machines::compare_with_reference("resources::storage", 30, Topic::Storage);
}

#[test]
fn slow_disks_and_processors_and_skewed_clocks_agree_with_the_reference() {
    machines::compare_with_reference("resources::speed", 23, Topic::Speed);
}
