//! A scenario of `exactly_once` in which two threads write while a third requests snapshots.

use std::ops::Range;
use std::sync::Arc;
use std::thread;

use node_kit::Machine;
use testbed::{check, check_eq};
use tokio::time::{Duration, sleep};

use super::Run as _;
use super::nodes::{LEADER, Node, PATIENCE, address, snapshot_position, split_id};
use super::stores::Write::Put;
use super::stores::{Hook, LONG_OUTBOX, boot, never_fails, two_machines};

/// Each of the two threads puts half of this many orders.
const ORDERS: u64 = 24;
/// A pause in real time, which lets the other threads run.
const PAUSE: Duration = Duration::from_micros(300);

struct Snapshot {
    /// The number of the last change that the snapshot claims to include.
    position: usize,
    records: usize,
}

pub(super) fn replicate_from_two_threads(outbox_limit: u64) {
    let slow_store: Hook = Arc::new(|| {
        thread::sleep(PAUSE);
        false
    });
    let runtime = testbed::paused_runtime!();
    let [mut leader_machine, mut follower_machine] = two_machines();
    let leader = runtime.run(boot(&mut leader_machine, None, outbox_limit, &slow_store));

    let mut snapshots = Vec::new();
    let mut take_snapshot = || snapshots.extend(runtime.run(request_snapshot(&follower_machine)));
    thread::scope(|scope| {
        let first = scope.spawn(|| put_orders(&leader, 0..ORDERS / 2));
        let second = scope.spawn(|| put_orders(&leader, ORDERS / 2..ORDERS));
        while !first.is_finished() || !second.is_finished() {
            take_snapshot();
            thread::sleep(PAUSE);
        }
    });
    // On a loaded machine, the writers may finish before the first request.
    take_snapshot();
    check_snapshots(&snapshots);

    runtime.run(a_new_follower_gets_all_orders(&mut follower_machine));
}

/// Blocks the calling thread until it has put the orders.
fn put_orders(leader: &Node, ids: Range<u64>) {
    testbed::paused_runtime!().run(async {
        for id in ids {
            leader.perform(Put(id)).await;
        }
    });
}

/// Returns `None` for an error or an incomplete snapshot, after which a follower would try again.
async fn request_snapshot(from: &Machine) -> Option<Snapshot> {
    let request = http::Request::get("/replication/copy")
        .body(Default::default())
        .expect("it is a path");
    let answer = from.peers().call(&address(LEADER), request).await.ok()?;

    let text = String::from_utf8_lossy(answer.body());
    let (_, position) = split_id(&snapshot_position(&text))?;
    let records = text.lines().count() - 1;
    Some(Snapshot { position, records })
}

/// Checks the snapshots of a leader whose changes have each added one record.
fn check_snapshots(snapshots: &[Snapshot]) {
    check(
        !snapshots.is_empty(),
        &testbed::never_reached("the number of complete snapshots during and after the puts"),
        &snapshots.len(),
        "at least 1, because `GET /replication/copy` answers with a snapshot whose last line is \
         its position (1.7)",
    );
    for &Snapshot { position, records } in snapshots {
        check(
            position <= records,
            "(position, records) of a snapshot of a leader at which two threads put new orders",
            &(position, records),
            "at least as many records as the position says, because a snapshot must include every \
             change up to its position (1.4)",
        );
    }
}

async fn a_new_follower_gets_all_orders(machine: &mut Machine) {
    let follower = boot(machine, Some(LEADER), LONG_OUTBOX, &never_fails()).await;
    sleep(PATIENCE).await;
    check_eq(
        &format!("the follower's orders after two threads have put {ORDERS} in total"),
        follower.ids(ORDERS).await,
        (0..ORDERS).collect(),
        "The leader must store each record and its change in one commit, even when several threads \
         write at once. The follower must receive every record. (1.3)",
    );
}
