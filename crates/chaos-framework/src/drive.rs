//! The driver of a simulation: it waits for quiescence, and then moves the time to the next
//! deadline.

use std::future::{Future, poll_fn};
use std::pin::{Pin, pin};
use std::task::Poll;

use crate::ClockSimulator;
use crate::clock::TURNS;
use crate::sync::InProgress;

/// After this many turns at one instant, new sleeps no longer count as progress. Otherwise a busy
/// server that restarts its timeout for each request would stop the time for good.
const MAX_BUSY_TURNS: u32 = 1_000;

/// Polls `work` to its end. `busy` counts the steps that must be complete before the time moves.
pub(crate) async fn drive<T>(
    busy: &InProgress,
    clock: &ClockSimulator,
    work: impl Future<Output = T>,
) -> T {
    let mut work = pin!(work);
    loop {
        if let Some(output) = run_until_quiescent(busy, clock, work.as_mut()).await {
            return output;
        }
        match clock.next_deadline() {
            Some(instant) => clock.move_to(instant),
            // The scenario waits for something other than the clock.
            None => tokio::select! {
                biased;
                output = &mut work => return output,
                () = clock.sleeper_added.notified() => {}
            },
        }
    }
}

/// Lets all tasks run until nothing has happened for [`TURNS`] turns. Returns the output of `work`
/// if it ends before that.
async fn run_until_quiescent<T>(
    busy: &InProgress,
    clock: &ClockSimulator,
    mut work: Pin<&mut impl Future<Output = T>>,
) -> Option<T> {
    // A step can begin and end within one poll, so only its count shows that it happened.
    let progress = |turns| {
        let sleeps = (turns < MAX_BUSY_TURNS).then(|| clock.sleeps_begun());
        (busy.begun(), sleeps)
    };
    let mut turns = 0;
    let mut last_progress = progress(turns);
    let mut quiet = 0;
    while quiet < TURNS {
        if let Poll::Ready(output) = poll_fn(|cx| Poll::Ready(work.as_mut().poll(cx))).await {
            return Some(output);
        }
        if busy.any() || clock.barrier.is_check_due() {
            // A step or a check is in progress, and wakes this task when it can continue.
            quiet = 0;
            next_wake().await;
        } else {
            turns += 1;
            // A call of `advance` moves the time itself, so its turns do not count as quiet.
            let is_active = clock.advances.any() || progress(turns) != last_progress;
            last_progress = progress(turns);
            quiet = if is_active { 0 } else { quiet + 1 };
            tokio::task::yield_now().await;
        }
    }
    None
}

/// Returns when the task is polled the next time.
async fn next_wake() {
    let mut waited = false;
    poll_fn(|_| {
        if std::mem::replace(&mut waited, true) {
            Poll::Ready(())
        } else {
            Poll::Pending
        }
    })
    .await;
}
