//! Scenarios for a `Receiver`, which the tests in `calls` run.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use testbed::{check, in_setup};

/// Requests to a [`Receiver`](crate::Receiver).
#[derive(Clone)]
enum Requests {
    One {
        key: u64,
        body_len: u64,
    },
    /// One request for each of `count` consecutive keys.
    Many {
        first_key: u64,
        count: u64,
    },
}

impl fmt::Debug for Requests {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::One { key, body_len } => write!(f, "handle() of key {key} with body {body_len}"),
            Self::Many { first_key, count } => write!(
                f,
                "handle() of each key from {first_key} to {}",
                first_key + count - 1
            ),
        }
    }
}

testbed::sides!("receivers_side.rs");

/// Generates requests for many keys. Some keys are repeated, possibly with a different body.
fn requests() -> BoxedStrategy<Vec<Requests>> {
    // Some of these keys differ only in their high bits.
    let key = select(vec![
        0,
        1,
        2,
        3,
        1 << 32,
        (1 << 32) + 1,
        1 << 62,
        (1 << 62) + 1,
    ]);
    let one = (key, 0..3_u64).prop_map(|(key, body_len)| Requests::One { key, body_len });
    let count = prop_oneof![4 => 1..100_u64, 1 => Just(1_100)];
    let many = (select(vec![0, 10, 1 << 32]), count)
        .prop_map(|(first_key, count)| Requests::Many { first_key, count });
    vec(prop_oneof![6 => one, 1 => many], 1..24)
}

pub(super) fn carry_out_their_first_request() {
    let carried_out = submission_side::first_request_is_carried_out();
    check(
        carried_out == reference_side::first_request_is_carried_out(),
        &in_setup("whether a new receiver carries out its first request"),
        &carried_out,
        "true, because the receiver must carry out a request whose key is new (1.5)",
    );
}

pub(super) fn carry_out_each_key_once() {
    testbed::compare_bounds!(
        "receivers' effects",
        40,
        requests,
        Service::checking_effects()
    );
}

/// Repeats requests after enough others to evict them from a small cache. It repeats only some,
/// because a receiver may search all its keys for each request.
pub(super) fn never_forget_a_key() {
    let requests = || {
        let first = Requests::One {
            key: 1,
            body_len: 1,
        };
        let many = |first_key, count| Requests::Many { first_key, count };
        let reworded = Requests::One {
            key: 1,
            body_len: 2,
        };
        let mut requests = vec![first.clone()];
        requests.extend((0..17).map(|batch| many(10 + batch * 1_000, 1_000)));
        requests.extend([first, reworded]);
        requests.extend((0..=17).map(|batch| many(batch * 1_000, 20)));
        Just(requests).boxed()
    };
    testbed::compare_bounds!(
        "receivers' memory",
        1,
        requests,
        Service::checking_effects()
    );
}

pub(super) fn agree_on_random_requests() {
    testbed::compare_sides!("receivers", 60, requests, Service::comparing_responses());
}

pub(super) fn agree_on_keys(keys: &[u64]) {
    let requests: Vec<_> = keys
        .iter()
        .map(|&key| Requests::One { key, body_len: 1 })
        .collect();
    let requests = move || Just(requests).boxed();
    testbed::compare_sides!("last keys", 1, requests, Service::comparing_responses());
}
