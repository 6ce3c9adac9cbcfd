//! Sends the same requests to five nodes of the submission and five of the reference, under the
//! same faults.

use testbed::strategy::BoxedStrategy;
use testbed::{Difference, Step};
use tokio::time::sleep;

use super::client::{Client, INTERVAL, SETTLED, TIMEOUT};
use super::cluster::ThreeRegions;
pub(crate) use super::request_calls::Call;
use super::shrinking::Shortened;

/// Compares the two clusters on `sequences` random lists of calls.
#[track_caller]
pub(crate) fn compare(
    name: &str,
    sequences: u32,
    calls: impl FnOnce() -> BoxedStrategy<Vec<Call>> + Send + 'static,
) {
    testbed::compare(name, sequences, || Shortened(calls()), run_both);
}

fn run_both(calls: &[Call]) -> Result<(), Difference> {
    let runtime = testbed::paused_runtime!();
    let (mut reference, mut submission) = runtime.block_on(async {
        let reference = Client::new(ThreeRegions::of_the_reference(INTERVAL, TIMEOUT));
        let submission = Client::new(ThreeRegions::with_intervals(INTERVAL, TIMEOUT));
        // New disks wait for all other nodes.
        sleep(SETTLED).await;
        (reference, submission)
    });

    testbed::lockstep_with(calls, |call, expected, actual| {
        runtime.block_on(async {
            tokio::join!(
                reference.apply(call, expected),
                submission.apply(call, actual)
            )
        });
        Step::Compare
    })
}
