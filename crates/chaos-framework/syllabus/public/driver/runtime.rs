//! Runs histories on a paused clock.

use std::fmt::Debug;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::Pin;

use test_kit::Run;

/// A history that is being played. It is boxed so that the runtime's code is compiled only once.
pub(super) type Play<'a> = Pin<Box<dyn Future<Output = Result<(), String>> + 'a>>;

fn paused_runtime() -> tokio::runtime::Runtime {
    let mut builder = tokio::runtime::Builder::new_current_thread();
    let runtime = builder.enable_time().start_paused(true).build();
    runtime.expect("a runtime without sockets can always be built")
}

/// Plays the simplest `history` of a rule, all of whose calls must be written.
#[track_caller]
pub(super) fn require(history: impl AsyncFn(&Run) -> Result<(), String>) {
    test_kit::for_seeds(1, |run| {
        let history: Play<'_> = Box::pin(history(run));
        if let Err(problem) = paused_runtime().block_on(history) {
            panic!("{problem}{run}");
        }
    });
}

/// Plays the random histories with these `seeds`. One that reaches a `todo!()` ends without a
/// failure, because a solution need not have written every call in order to pass.
#[track_caller]
pub(super) fn for_histories<S: Debug, T: Clone>(
    seeds: Range<u64>,
    draw: impl Fn(&Run) -> (S, Vec<T>),
    play: impl AsyncFn(&S, &[T], &Run) -> Result<(), String>,
) {
    test_kit::for_histories(seeds.end, draw, |settings, steps, run| {
        if run.seed() < seeds.start {
            return Ok(());
        }
        if_written(Box::pin(play(settings, steps, run))).unwrap_or(Ok(()))
    });
}

/// Returns the result of the `calls`, unless they reach a `todo!()`.
pub(super) fn if_written(calls: Play<'_>) -> Option<Result<(), String>> {
    let runtime = paused_runtime();
    let cause = match catch_unwind(AssertUnwindSafe(|| runtime.block_on(calls))) {
        Ok(result) => return Some(result),
        Err(cause) => cause,
    };
    let literal = cause.downcast_ref::<&str>().copied();
    let message = literal.or(cause.downcast_ref::<String>().map(String::as_str));
    let stubs = ["not yet implemented", "not implemented"];
    if !message.is_some_and(|it| stubs.iter().any(|stub| it.contains(stub))) {
        resume_unwind(cause);
    }
    None
}

/// Awaits calls whose mistakes only cost points. A panic gives `None`.
pub(super) async fn unless_it_panics<T: 'static>(
    calls: impl Future<Output = T> + 'static,
) -> Option<T> {
    let tasks = tokio::task::LocalSet::new();
    tasks.run_until(tasks.spawn_local(calls)).await.ok()
}
