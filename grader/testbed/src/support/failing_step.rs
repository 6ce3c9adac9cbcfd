//! Tests error paths by running a scenario repeatedly, with a different step failing each time.

use std::fmt;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::task::Poll;

/// Counts the steps of one run, of which exactly one fails. Clones share the count. It is displayed
/// as `step 3`.
#[derive(Debug, Clone)]
pub struct FailingStep {
    /// The number of the step that fails, counted from 1.
    number: usize,
    taken: Arc<AtomicUsize>,
}

/// Yields a run in which the first step fails, then one in which the second fails, and so on, up to
/// `max_runs`. It stops after a run that never reaches its failing step, so a test need not know
/// how many steps a solution takes.
///
/// ```
/// let written = |step: testbed::FailingStep| (0..3).take_while(|_| !step.fails()).count();
/// let runs: Vec<usize> = testbed::failing_steps(100).map(written).collect();
/// assert_eq!(runs, [0, 1, 2, 3]);
/// ```
pub fn failing_steps(max_runs: usize) -> impl Iterator<Item = FailingStep> {
    let mut last: Option<FailingStep> = None;
    (1..=max_runs).map_while(move |number| {
        if last.as_ref().is_some_and(|last| !last.has_failed()) {
            return None;
        }
        let taken = Arc::default();
        Some(last.insert(FailingStep { number, taken }).clone())
    })
}

impl FailingStep {
    /// Counts a step, and returns whether it is the one to fail. A test's disk, transport or
    /// handler calls this.
    #[must_use]
    pub fn fails(&self) -> bool {
        self.taken.fetch_add(1, SeqCst) + 1 == self.number
    }

    /// Whether the run has reached its failing step.
    #[must_use]
    pub fn has_failed(&self) -> bool {
        self.taken.load(SeqCst) >= self.number
    }

    /// Awaits `future`, and counts a step each time that it has to wait. At the failing step the
    /// future is dropped, as a timeout would drop it, and the result is `None`.
    pub async fn cancel<T>(&self, future: impl Future<Output = T>) -> Option<T> {
        let mut future = pin!(future);
        poll_fn(|context| match future.as_mut().poll(context) {
            Poll::Pending if self.fails() => Poll::Ready(None),
            poll => poll.map(Some),
        })
        .await
    }
}

impl fmt::Display for FailingStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "step {}", self.number)
    }
}
