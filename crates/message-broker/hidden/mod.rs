//! The hidden tests. Each criterion has a file of its own name, except that `flow` is "flow
//! control", and that `losses` belongs to "promises". The other files support three kinds of test:
//!
//! - A scenario makes a fixed list of calls (`call`) on a `bench`, which prints them if it fails.
//! - A comparison makes the same random calls on the submission and the reference (`brokers`).
//!   Most criteria use the one in `progress`, with a `scene` and a mix of `random_calls`. There,
//!   `progress_side` makes the calls, `reading` knows which of them the handout leaves open, and
//!   `reasons` chooses the rule that a failure quotes. `membership` is the comparison for
//!   "rebalancing".
//! - A `history` lets consumers work, crash and retry, and checks the delivery guarantees. The
//!   consumers in `effects` do so for exactly-once processing.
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
mod reading;
mod reasons;
mod rebalancing;
mod redelivery;
mod retention;
mod scene;
mod seeking;
mod topics;
// end generated

use std::collections::HashMap;
use std::time::Instant;

use ::message_broker as reference;

use crate::{BrokerConfig, Message, TopicConfig};
use bench::Bench;
use call::Call;

/// A timeout that no random run reaches.
const NEVER_MS: u64 = 1_000_000_000;
/// Seven weeks in milliseconds. A broker that truncates this to 32 bits sees only 100 ms.
const WEEKS: u64 = (1 << 32) + 100;

fn id(name: &str) -> String {
    name.to_string()
}

/// A message without a key, of which only the id matters.
fn message(name: &str) -> Message {
    Message {
        id: id(name),
        key: None,
        payload: name.as_bytes().to_vec(),
        headers: HashMap::new(),
        timestamp: Instant::now(),
    }
}

fn topic(name: &str, partitions: u32) -> TopicConfig {
    TopicConfig {
        name: id(name),
        partitions,
        retention_ms: None,
        max_message_size: None,
    }
}

/// Settings without dead letters, session timeouts or flow control, so that a test can turn on just
/// the feature that it is about. They do not depend on the submission's defaults.
fn config() -> BrokerConfig {
    BrokerConfig {
        default_partitions: 4,
        retention_ms: 86_400_000,
        max_message_size: 1_048_576,
        ack_timeout_ms: 30_000,
        max_unacked_messages: 1_000_000,
        session_timeout_ms: 10_000_000_000,
        max_delivery_attempts: 0,
        dead_letter_suffix: id(".dlq"),
    }
}
