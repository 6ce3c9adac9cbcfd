//! Criterion "lengths of leases".

use super::model::{self, Feature};
use super::{Desk, check, ms, name};
use crate::{LockService, LockServiceConfig};

const TOO_LONG: &str = "A request for a lease longer than `max_lease_duration` (here 300,000 ms) \
                        must be refused with `LeaseTooLong`. (1.6)";
/// This length looks like 1 ms if it is cut to 32 bits.
const BEYOND_32_BITS: u64 = (1 << 32) + 1;

#[test]
fn a_request_above_the_maximum_is_refused() {
    let actual = Desk::open().refusal("gate", "bob", 300_001);
    check("bob asks for 300,001 ms", actual, "LeaseTooLong", TOO_LONG);
}

#[test]
fn no_lease_or_renewal_is_longer_than_the_maximum() {
    let mut desk = Desk::open();
    let token = desk.acquire("door", "alice", 10_000);
    let renewed = desk.renew("door", "alice", token, Some(400_000));
    check(
        "alice renews door by 400,000 ms",
        renewed,
        "LeaseTooLong",
        "A renewal by more than `max_lease_duration` (here 300,000 ms) must be refused with \
         `LeaseTooLong`. (1.6)",
    );
    model::compare(Feature::Maximum);
}

#[test]
fn a_guard_above_the_maximum_is_refused() {
    let guard = Desk::open().try_guard("gate", "bob", 300_001);
    let refused = guard.err().map_or("a guard", |error| name(&error));
    check(
        "bob asks for a guard for 300,001 ms",
        refused,
        "LeaseTooLong",
        "`acquire_with_auto_renew` must refuse a lease longer than `max_lease_duration` (here \
         300,000 ms) with `LeaseTooLong`. (1.6)",
    );
}

#[test]
fn a_refusal_names_both_lengths() {
    let refused = Desk::open().service.try_acquire(
        "gate".to_owned(),
        "bob".to_owned(),
        Some(ms(BEYOND_32_BITS)),
        Default::default(),
    );
    check(
        "bob asks for 2^32 + 1 ms",
        format!("{refused:?}"),
        format!("Err(LeaseTooLong {{ requested: {BEYOND_32_BITS}, max: 300000 }})"),
        TOO_LONG,
    );
}

#[test]
fn a_lease_may_be_as_long_as_the_maximum() {
    let mut desk = Desk::open();
    check(
        "alice asks for exactly max_lease_duration",
        desk.refusal("door", "alice", 300_000),
        "Acquired",
        "Only a lease that is longer than `max_lease_duration` is refused. (1.6)",
    );

    let config = LockServiceConfig {
        max_lease_duration: 1 << 33,
        ..LockServiceConfig::default()
    };
    desk.service = LockService::with_clock(config, desk.clock.clone());
    let (_, end) = desk.acquire_until("gate", "bob", BEYOND_32_BITS);
    check(
        "expires_at in ms when bob asks for 2^32 + 1 ms, with a max_lease_duration of 2^33 ms",
        desk.at(end),
        BEYOND_32_BITS,
        "A lease ends at the time of the grant plus the requested duration, however long that is. \
         (1.6)",
    );
}
