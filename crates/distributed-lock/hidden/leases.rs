//! Criterion "lengths of leases".

use super::model::{self, Feature};
use super::{Desk, check, ms, name};
use crate::{LockService, LockServiceConfig};

#[test]
fn no_lease_or_renewal_is_longer_than_the_maximum() {
    let mut desk = Desk::open();
    let token = desk.acquire("door", "alice", 300_000);
    let rule = "A request for a lease longer than `max_lease_duration` (here 300,000 ms) must be \
                refused with `LeaseTooLong`. (1.6)";
    let asked = desk.refusal("gate", "bob", 300_001);
    check(
        "bob asks for gate for 300,001 ms",
        asked,
        "LeaseTooLong",
        rule,
    );

    let renewed = desk.renew("door", "alice", token, Some(400_000));
    check(
        "alice renews door by 400,000 ms",
        renewed,
        "LeaseTooLong",
        "A renewal by more than `max_lease_duration` (here 300,000 ms) must be refused with \
         `LeaseTooLong`. (1.6)",
    );

    let guard = desk.try_guard("gate", "bob", 300_001);
    let refused = guard.err().map_or("a guard", |error| name(&error));
    check(
        "bob asks for a guard for 300,001 ms",
        refused,
        "LeaseTooLong",
        "`acquire_with_auto_renew` must refuse a lease longer than `max_lease_duration` (here \
         300,000 ms) with `LeaseTooLong`. (1.6)",
    );

    // This length looks like 1 ms if it is cut to 32 bits.
    let requested = (1 << 32) + 1;
    let refused = desk.service.try_acquire(
        "gate".to_owned(),
        "bob".to_owned(),
        Some(ms(requested)),
        Default::default(),
    );
    check(
        "bob asks for 2^32 + 1 ms",
        format!("{refused:?}"),
        format!("Err(LeaseTooLong {{ requested: {requested}, max: 300000 }})"),
        rule,
    );

    let config = LockServiceConfig {
        max_lease_duration: 1 << 33,
        ..LockServiceConfig::default()
    };
    desk.service = LockService::with_clock(config, desk.clock.clone());
    let (_, end) = desk.acquire_until("gate", "bob", requested);
    check(
        "expires_at in ms when bob asks for 2^32 + 1 ms, with a max_lease_duration of 2^33 ms",
        desk.at(end),
        requested,
        "A lease ends at the time of the grant plus the requested duration, however long that is. \
         (1.6)",
    );

    model::compare(Feature::Maximum);
}
