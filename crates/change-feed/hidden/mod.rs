//! The hidden tests. Their nodes run in memory, on paused time. Each criterion has a file of its
//! own name: `exactly_once`, `gaps`, `asking`, `lag`, `roles` and `metrics`. The other files
//! support three kinds of test:
//!
//! - A scenario runs the submission as both leader and follower (`nodes`), perhaps on stores that
//!   fail at a chosen operation (`stores`). `failovers` changes the leader at random.
//! - `following` runs one follower against a scripted leader (`script`), and `follower_reports`
//!   says what is compared with the reference.
//! - `leading` sends the same requests to a leader of the submission and one of the reference.
//!
//! The comparisons reach both implementations through the trait in `sides`.
//!
//! The longer scenarios of `exactly_once` are in `failed_writes` and `threaded_writes`. Those of
//! `gaps` are in `gaps_leader` and `gaps_follower`, and its fake servers in `fake_leaders`.

// generated: modules
mod asking;
mod exactly_once;
mod failed_writes;
mod failovers;
mod fake_leaders;
mod follower_reports;
mod following;
mod gaps;
mod gaps_follower;
mod gaps_leader;
mod lag;
mod leading;
mod metrics;
mod nodes;
mod roles;
mod script;
mod sides;
mod stores;
mod threaded_writes;
// end generated

use ::change_feed as reference;
pub(crate) use testbed::{BrokenRule, check, until_broken};

/// A step of a random run.
enum Step<'a, C> {
    Call(&'a C),
    /// All faults end, and the nodes get time to catch up.
    Recover,
}

fn then_recovery<C>(calls: &[C]) -> Vec<Step<'_, C>> {
    calls
        .iter()
        .map(Step::Call)
        .chain([Step::Recover])
        .collect()
}

trait Run {
    /// Like `block_on`, but compiled only once for all futures, which speeds up grading.
    fn run<T>(&self, work: impl Future<Output = T>) -> T;
}

impl Run for tokio::runtime::Runtime {
    fn run<T>(&self, work: impl Future<Output = T>) -> T {
        testbed::output_of(work, |work| self.block_on(work))
    }
}
