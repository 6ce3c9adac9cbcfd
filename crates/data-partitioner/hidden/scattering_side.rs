// Makes the calls of `scattering.rs` on one implementation, `api`.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::future::pending;
use std::time::Duration;

use testbed::{Side, View};
use tokio::runtime::Runtime;
use tokio::time::{Instant, sleep};

use super::Call;
use api::ScatterGather;

pub struct Query {
    /// A runtime with a paused clock, so that durations are exact.
    runtime: Runtime,
    /// Each answer is its partition and the number of the call that asked for it.
    query: ScatterGather<(u32, usize)>,
    calls: usize,
}

impl Default for Query {
    fn default() -> Self {
        Self {
            runtime: testbed::paused_runtime!(),
            query: ScatterGather::new(),
            calls: 0,
        }
    }
}

impl Side<Call> for Query {
    fn apply(&mut self, call: &Call, view: &mut View) {
        self.calls += 1;
        let number = self.calls;
        let ids: Vec<u32> = call.partitions.iter().map(|&(id, _)| id).collect();
        let delays: BTreeMap<u32, Option<u64>> = call.partitions.iter().copied().collect();
        let asked = RefCell::new(Vec::new());
        let ask = |partition: u32| {
            asked.borrow_mut().push(partition);
            let delay = delays[&partition];
            async move {
                match delay {
                    Some(delay) => sleep(Duration::from_millis(delay)).await,
                    None => pending().await,
                }
                (partition, number)
            }
        };

        let query = &mut self.query;
        let took = self.runtime.block_on(async {
            let start = Instant::now();
            match call.deadline {
                Some(deadline) => {
                    let deadline = sleep(Duration::from_millis(deadline));
                    query.scatter_until(&ids, ask, deadline).await;
                }
                None => query.scatter(&ids, ask).await,
            }
            start.elapsed().as_millis()
        });

        let mut asked = asked.into_inner();
        asked.sort_unstable();
        view.equal(
            "the sorted list of the partitions that were asked",
            asked,
            "Each call must ask every listed partition exactly once, even if it is listed twice. \
             (1.8)",
        );
        let rule = "All partitions are asked at the same time. A call returns as soon as either \
            the slowest partition has answered or the deadline has passed. (1.8)";
        view.equal("its duration in milliseconds", took, rule);
        let rule = "`missing` must list the partitions that were asked and have never answered, in \
            ascending order. (1.8)";
        view.equal("missing()", self.query.missing(), rule);

        if call.gather {
            #[allow(clippy::mem_replace_with_default, reason = "`Default` is optional")]
            let query = std::mem::replace(&mut self.query, ScatterGather::new());
            let rule = "`gather` must return the last answer of each partition, in ascending order \
                of partition. (1.8)";
            view.equal(
                "gather(), where an answer is (partition, number of the call),",
                query.gather(),
                rule,
            );
        }
    }
}
