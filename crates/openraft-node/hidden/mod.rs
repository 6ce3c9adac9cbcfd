//! The hidden tests. Each criterion has a file of its own name, and the other files are helpers.
//!
//! `log_and_vote` and `state_machine` call the storage directly, on a disk that can crash or fill
//! up (`disk_side`). They also make the same random `calls` on the submission and the reference,
//! through `log_side` and `state_side`. `side` bundles these three files, and `sides` compiles
//! them once for each implementation.
//!
//! The other criteria run whole nodes on Tokio's paused clock. A `cluster` starts and kills them,
//! and its `links` delay their messages or cut them off.

// generated: modules
mod calls;
mod cluster;
mod failures;
mod links;
mod log_and_vote;
mod membership;
mod metrics_and_shutdown;
mod network;
mod reads_and_writes;
mod sides;
mod state_machine;
// end generated

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::task::Poll;

use ::openraft_node as reference;

/// Whether a call returns `Ok`. One that panics has reported nothing as stored.
async fn succeeds<T, E>(call: impl Future<Output = Result<T, E>>) -> bool {
    let mut call = Box::pin(call);
    std::future::poll_fn(|context| {
        let poll = catch_unwind(AssertUnwindSafe(|| call.as_mut().poll(context)));
        poll.map_or(Poll::Ready(false), |poll| poll.map(|result| result.is_ok()))
    })
    .await
}

/// Returns the result of a call, or `None` if it ends at a `todo!()` or an `unimplemented!()`.
async fn if_written<T>(call: impl Future<Output = T>) -> Option<T> {
    let mut call = Box::pin(call);
    std::future::poll_fn(|context| {
        let panic = match catch_unwind(AssertUnwindSafe(|| call.as_mut().poll(context))) {
            Ok(poll) => return poll.map(Some),
            Err(panic) => panic,
        };
        let formatted = panic.downcast_ref::<String>().map(String::as_str);
        let message = formatted.or(panic.downcast_ref::<&str>().copied());
        let is_placeholder =
            |it: &str| it.starts_with("not yet implemented") || it.starts_with("not implemented");
        if !message.is_some_and(is_placeholder) {
            resume_unwind(panic);
        }
        Poll::Ready(None)
    })
    .await
}
