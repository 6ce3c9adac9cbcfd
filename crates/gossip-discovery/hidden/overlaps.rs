//! Runs several calls at the same time, on one thread and in a repeatable order.
//!
//! The test holds some locks while the calls begin, so that they queue up. Tokio's locks are fair,
//! so another call then gets in wherever one releases a lock or waits for the next.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use testbed::{Random, check_eq, no_progress};
use tokio::sync::RwLock;
use tokio::task::yield_now;

use super::poll::now;
use super::rules::CALLS_RETURN;

/// Calls that have not returned after this many turns are taken to wait forever.
const MAX_TURNS: usize = 10_000;

#[derive(Clone, Copy)]
pub(super) enum Access {
    Read,
    Write,
}

impl Access {
    pub(super) const BOTH: [Self; 2] = [Self::Write, Self::Read];
}

/// The order in which the calls continue, once all have begun.
#[derive(Clone, Copy)]
pub(super) enum Schedule {
    RoundRobin,
    Random { seed: u64 },
}

type Task<'a> = Pin<Box<dyn Future<Output = ()> + 'a>>;

/// Calls that will overlap.
#[derive(Default)]
pub(super) struct Race<'a> {
    names: Vec<String>,
    tasks: Vec<Task<'a>>,
}

impl<'a> Race<'a> {
    pub(super) fn add(&mut self, name: impl Into<String>, call: impl Future + 'a) {
        self.names.push(name.into());
        self.tasks.push(Box::pin(async { drop(call.await) }));
    }

    /// Holds `lock` until all calls have begun.
    pub(super) fn hold<T>(&mut self, name: &str, lock: &'a RwLock<T>, access: Access) {
        match access {
            Access::Read => self.add(format!("{name}.read()"), release_later(now(lock.read()))),
            Access::Write => self.add(format!("{name}.write()"), release_later(now(lock.write()))),
        }
    }

    pub(super) fn describe(&self) -> String {
        self.names.join(", ")
    }

    pub(super) fn run(self, schedule: Schedule) -> Overlap {
        let calls = format!("the overlapping calls {}", self.describe());
        let mut tasks = self.tasks;
        // Begin each call in order, and keep those that have to wait.
        tasks.retain_mut(|task| poll_once(task).is_pending());

        let mut random = match schedule {
            Schedule::RoundRobin => None,
            Schedule::Random { seed } => Some(Random::from_seed(seed)),
        };
        for _ in 0..MAX_TURNS {
            if tasks.is_empty() {
                break;
            }
            let next = random
                .as_mut()
                .map_or(0, |random| random.below(tasks.len()));
            let mut task = tasks.remove(next);
            if poll_once(&mut task).is_pending() {
                tasks.push(task);
            }
        }

        Overlap {
            calls,
            all_returned: tasks.is_empty(),
        }
    }
}

/// A call that panics does not wait forever, so it counts as finished.
fn poll_once(task: &mut Task<'_>) -> Poll<()> {
    let mut context = Context::from_waker(Waker::noop());
    catch_unwind(AssertUnwindSafe(|| task.as_mut().poll(&mut context))).unwrap_or(Poll::Ready(()))
}

async fn release_later<Guard>(guard: Guard) {
    yield_now().await;
    drop(guard);
}

/// The result of a [`Race`].
pub(super) struct Overlap {
    /// Describes the calls for a failure message.
    pub(super) calls: String,
    pub(super) all_returned: bool,
}

impl Overlap {
    #[track_caller]
    pub(super) fn check_all_returned(&self) {
        let action = no_progress(format!("whether {} all return", self.calls));
        check_eq(&action, self.all_returned, true, CALLS_RETURN);
    }
}

/// Returns all ordered pairs of `items`, including those of an item with itself.
pub(super) fn pairs<T: Copy>(items: &[T]) -> impl Iterator<Item = [T; 2]> {
    items
        .iter()
        .flat_map(|&first| items.iter().map(move |&second| [first, second]))
}

/// Returns the number of calls for each of `count` random races. The small races come first, so
/// that the first failure is easy to follow.
pub(super) fn race_sizes(count: usize) -> impl Iterator<Item = usize> {
    const SIZES: [usize; 5] = [2, 3, 4, 5, 6];
    (0..count).map(move |race| SIZES[race * SIZES.len() / count])
}
