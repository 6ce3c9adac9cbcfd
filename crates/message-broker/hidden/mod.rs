//! The hidden tests. Each criterion has a file of its own name, except that `flow` is "flow
//! control", and that `losses` belongs to "promises". The other files support five kinds of test:
//!
//! - A scenario makes a fixed list of calls (`call`) on a `bench`, which prints them if it fails.
//! - A comparison makes the same random calls on the submission and the reference (`brokers`).
//!   Most criteria use the one in `progress`, with a `scene` and a mix of `random_calls`. There,
//!   `progress_side` makes the calls, `reading` knows which of them the handout leaves open, and
//!   `reasons` chooses the rule that a failure quotes. `membership` is the comparison for
//!   "rebalancing", and `random_publishes` for "publishing".
//! - A `history` lets consumers work, crash and retry, and checks the delivery guarantees. The
//!   consumers in `effects` do so for exactly-once processing.
//! - The `model` checks the essential rules on runs that mix all features. It is shared with the
//!   public tests, in `public/model`.
//! - The `driver` of the syllabus version checks the essential rules that both versions have, with
//!   several groups and random names and settings. `version` lets it run in simulated time.
//!
//! The tests of a criterion need no later step of the lesson than its own, with at most one
//! exception. Until step 5, a group has one member, so they use a solo `scene`.
//!
//! In all messages, `t:0 [3, 4]` means the offsets 3 and 4 of partition 0 of topic t.

// generated: modules
mod bench;
mod brokers;
mod call;
mod dead_letters;
mod effects;
mod fencing;
mod flow;
mod history;
mod losses;
mod membership;
mod offsets;
mod order;
mod progress;
mod progress_side;
mod promises;
mod publishing;
mod random_calls;
mod random_publishes;
mod reading;
mod reasons;
mod rebalancing;
mod redelivery;
mod retention;
mod scene;
mod seeking;
mod topics;
mod version;
// end generated

#[allow(
    dead_code,
    reason = "two of its rules are essential only in the syllabus version"
)]
#[path = "../syllabus/public/driver/mod.rs"]
mod driver;
#[allow(
    clippy::duplicate_mod,
    reason = "each suite must also compile without the other"
)]
#[path = "../public/model/mod.rs"]
mod model;

use ::message_broker as reference;

use bench::Bench;
use call::Call;
use model::client::{config, id, message, topic};
use model::search::{Rule, search};
use model::trace::Trace;

/// A timeout that no random run reaches.
const NEVER_MS: u64 = 1_000_000_000;
/// Seven weeks in milliseconds. A broker that truncates this to 32 bits sees only 100 ms.
const WEEKS: u64 = (1 << 32) + 100;

/// Checks an essential rule on the same random runs as the public tests. Their seeds are fixed, so
/// that a rare mistake always gets the same grade.
#[track_caller]
fn check_rule(rule: &Rule) {
    require(search(rule, &Trace::default()));
}

#[track_caller]
fn require(verdict: Result<(), String>) {
    if let Err(failure) = verdict {
        panic!("{failure}");
    }
}
