//! Plays random histories of the framework's parts, and checks one essential rule on each.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use test_kit::Run;

pub(crate) mod failpoints;
pub(crate) mod links;
pub(crate) mod runs;

/// Plays the simplest `history` of a rule, all of whose calls must be written.
#[track_caller]
fn require(history: impl AsyncFn(&Run) -> Result<(), String>) {
    test_kit::for_seeds(1, |run| {
        if let Err(problem) = super::paused_runtime().block_on(history(run)) {
            panic!("{problem}{run}");
        }
    });
}

/// Plays a `history` on a paused clock. It ends without a failure if it reaches a `todo!()`,
/// because a solution need not have written every call in order to pass.
fn play(history: impl Future<Output = Result<(), String>>) -> Result<(), String> {
    let runtime = super::paused_runtime();
    catch_unwind(AssertUnwindSafe(|| runtime.block_on(history))).unwrap_or_else(|cause| {
        let literal = cause.downcast_ref::<&str>().copied();
        let message = literal.or(cause.downcast_ref::<String>().map(String::as_str));
        let stubs = ["not yet implemented", "not implemented"];
        if !message.is_some_and(|it| stubs.iter().any(|stub| it.contains(stub))) {
            resume_unwind(cause);
        }
        Ok(())
    })
}

/// Awaits calls whose mistakes only cost points. A panic gives `None`.
async fn unless_it_panics<T: 'static>(calls: impl Future<Output = T> + 'static) -> Option<T> {
    let tasks = tokio::task::LocalSet::new();
    tasks.run_until(tasks.spawn_local(calls)).await.ok()
}
