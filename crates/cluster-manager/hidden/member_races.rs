//! Scenarios in which several threads change the members of one `ClusterManager`.

use std::pin::pin;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex};
use std::task::{Context, Wake, Waker};
use std::time::{Duration, Instant};

use super::{at_once, ids, manager_with_shards, or_closed};
use crate::{ClusterManager, NodeId};

/// Enough shards that other calls arrive during a rebalance.
pub(super) const SHARDS: u32 = 512;
/// A silence after which any detector suspects a node.
pub(super) const LONG_SILENCE: Duration = Duration::from_secs(60);

/// Checks a manager, given the members that should be healthy and a description of the scenario.
type Check = fn(&ClusterManager, &[NodeId], &str);

/// Runs each scenario, and calls `check` once its threads have finished.
pub(super) fn change_on_threads(check: Check) {
    join_during_each_notification(check);
    // A single attempt may go well by chance.
    for _ in 0..12 {
        join_and_leave_at_once(check);
    }
}

/// Each of these cases ends with nodes 0 and 1 as the healthy members.
fn join_during_each_notification(check: Check) {
    let now = Instant::now();
    let later = now + LONG_SILENCE;
    let check_after = |manager: &ClusterManager, call: &str| {
        let scenario = format!(
            "after node 1 joined on another thread while `{call}` notified the subscribers"
        );
        check(manager, &ids(0..2), &scenario);
    };
    let with_silent_node_2 = || {
        let manager = manager_with_shards(SHARDS);
        manager.join(NodeId(2), "", now);
        manager.join(NodeId(0), "", later);
        manager
    };

    for _ in 0..2 {
        let manager = manager_with_shards(SHARDS);
        join_during(&manager, later, || manager.join(NodeId(0), "", later));
        check_after(&manager, "join");
    }

    let manager = with_silent_node_2();
    join_during(&manager, later, || manager.leave(NodeId(2)));
    check_after(&manager, "leave");

    let manager = with_silent_node_2();
    join_during(&manager, later, || manager.check_members(later));
    check_after(&manager, "check_members");

    let manager = manager_with_shards(SHARDS);
    manager.join(NodeId(0), "", now);
    manager.check_members(later);
    join_during(&manager, later, || manager.on_heartbeat(NodeId(0), later));
    check_after(&manager, "on_heartbeat");
}

fn join_and_leave_at_once(check: Check) {
    let now = Instant::now();
    let manager = manager_with_shards(SHARDS);
    let join = |id| drop(manager.join(NodeId(id), "", now));
    at_once(8, |thread| join(thread as u64));
    check(
        &manager,
        &ids(0..8),
        "after nodes 0 to 7 joined at the same time, on eight threads",
    );

    at_once(8, |thread| match thread as u64 {
        id @ 0..4 => drop(manager.leave(NodeId(id))),
        id => join(id + 4),
    });
    check(
        &manager,
        &ids(4..12),
        "after nodes 0 to 3 left and nodes 8 to 11 joined at the same time, on eight threads",
    );
}

/// A subscriber's waker, which runs inside the call that changes the members. The first time, it
/// starts a call on another thread, and gives that call time to end.
struct Interruption(Mutex<Option<OtherCall>>);

struct OtherCall {
    start: Sender<()>,
    ended: Receiver<()>,
}

impl Wake for Interruption {
    fn wake(self: Arc<Self>) {
        let channels = testbed::lock(&self.0).take();
        if let Some(OtherCall { start, ended }) = channels {
            let _ = start.send(());
            // The other call may wait for this one, so it need not end.
            let _ = ended.recv_timeout(Duration::from_millis(40));
        }
    }
}

/// Node 1 joins on another thread at the moment at which `change` notifies the subscribers.
fn join_during<T>(manager: &ClusterManager, now: Instant, change: impl FnOnce() -> T) {
    let (start, started) = channel();
    let (end, ended) = channel();
    let other_call = OtherCall {
        start: start.clone(),
        ended,
    };
    let interruption = Arc::new(Interruption(Mutex::new(Some(other_call))));

    // Polling once registers the waker.
    let mut subscriber = or_closed(|| manager.subscribe());
    subscriber.borrow_and_update();
    let mut changed = pin!(subscriber.changed());
    let _ = changed
        .as_mut()
        .poll(&mut Context::from_waker(&Waker::from(interruption)));

    std::thread::scope(|scope| {
        scope.spawn(move || {
            // The timeout ends this thread if `change` panics.
            let _ = started.recv_timeout(Duration::from_secs(1));
            manager.join(NodeId(1), "", now);
            let _ = end.send(());
        });
        change();
        // Node 1 must join even if `change` has notified no subscriber.
        let _ = start.send(());
    });
}
