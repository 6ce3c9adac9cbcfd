//! Criterion "guards": locks that renew and release themselves.

use super::model::{self, Feature};
use super::{Desk, check, check_histories, driver, ms, name, names, side_call};
use crate::LockGuard;

const LATE_ALARM: &str = "An alarm that runs late must still renew the lease, as long as the \
                          lease has not expired. (1.5)";

/// How many of the guards hold their locks.
fn count_valid(desk: &Desk, guards: &[LockGuard]) -> usize {
    let is_valid = |guard: &&LockGuard| desk.valid(guard.lock_id(), guard.fencing_token().0);
    guards.iter().filter(is_valid).count()
}

#[test]
fn guards_keep_their_locks_for_as_long_as_they_live() {
    let mut desk = Desk::open();
    let guards = [("door", 10_000), ("gate", 1_000), ("attic", 100_000)]
        .map(|(lock, lease)| desk.guard(lock, "alice", lease));
    let rule = "Each guard must keep renewing its lease until it is dropped, without needing a \
                tick or any other call. (1.5)";
    for minute in 1..=60 {
        desk.pass(60_000);
        for guard in &guards {
            let lock = guard.lock_id();
            let done = format!("is_valid of the guard's token of {lock} after {minute} minutes");
            check(&done, desk.valid(lock, guard.fencing_token().0), true, rule);
            let granted = desk.ask(lock, "bob", 1_000).is_ok();
            check(
                &format!("whether bob is granted {lock}"),
                granted,
                false,
                rule,
            );
        }
    }
}

#[test]
fn a_dropped_guard_releases_its_own_lock_and_no_other() {
    let mut desk = Desk::open();
    let door = desk.guard("door", "alice", 10_000);
    let gate = desk.guard("gate", "alice", 10_000);
    let tokens = [&door, &gate].map(|guard| guard.fencing_token().0);
    desk.pass(7_000);
    drop(door);
    let rule = "Dropping a guard must release its own lock, and no other. (1.5)";
    for (lock, token, is_held) in [("door", tokens[0], false), ("gate", tokens[1], true)] {
        let done = format!("is_valid of {lock} after alice drops her guard of door");
        check(&done, desk.valid(lock, token), is_held, rule);
    }

    let (token, end) = desk.acquire_until("door", "bob", 4_000);
    desk.pass_until(end);
    check(
        "is_valid at the end of the next lease of door, which bob holds without a guard",
        desk.valid("door", token),
        false,
        "Only a guard renews a lease automatically. A dropped guard must not renew the lease of \
         the next holder. (1.5)",
    );
}

#[test]
fn a_late_alarm_renews_what_is_still_valid() {
    let mut desk = Desk::open();
    let guards = ["door", "gate"].map(|lock| desk.guard(lock, "alice", 10_000));
    for pause in 1..=3 {
        desk.stall(6_000);
        desk.pass(7_000);
        check(
            &format!("how many guards for 10,000 ms are valid after pause {pause} of 6,000 ms"),
            count_valid(&desk, &guards),
            guards.len(),
            LATE_ALARM,
        );
    }
    drop(guards);

    let guards: Vec<_> = names(300)
        .iter()
        .map(|lock| desk.guard(lock, "alice", 10_000))
        .collect();
    desk.stall(9_999);
    desk.pass(2);
    check(
        "how many of 300 guards still hold their locks after their alarms ran 1 ms before the \
         leases would have ended",
        count_valid(&desk, &guards),
        guards.len(),
        LATE_ALARM,
    );
}

fn drop_in_a_panic(guard: LockGuard) {
    let worker = std::thread::spawn(move || {
        let _guard = guard;
        // Unlike `panic!`, this unwinds without printing a message.
        std::panic::resume_unwind(Box::new(()));
    });
    assert!(worker.join().is_err(), "the worker must unwind");
}

#[test]
fn a_lock_whose_guard_is_gone_becomes_free() {
    for how in ["normally", "by a panic"] {
        let mut desk = Desk::open();
        let guard = desk.guard("door", "alice", 10_000);
        desk.pass(7_000);
        match how {
            "normally" => drop(guard),
            _ => drop_in_a_panic(guard),
        }
        desk.pass(3_600_000);
        check(
            &format!(
                "whether bob gets door an hour after alice's guard for 10,000 ms was dropped \
                 {how}, at 7,000 ms"
            ),
            desk.ask("door", "bob", 10_000).is_ok(),
            true,
            "Once its guard has been dropped, a lock must not stay held forever. (1.5)",
        );
    }
    super::delays::check_drop_during_a_request();
    check_histories(driver::Rule::DroppedGuard);
}

#[test]
fn a_panic_gives_the_lock_back() {
    let mut desk = Desk::open();
    drop_in_a_panic(desk.guard("door", "alice", 10_000));
    check(
        "whether bob gets door after the thread with alice's guard has panicked",
        desk.ask("door", "bob", 10_000).is_ok(),
        true,
        "A guard must release its lock when it is dropped, even while its thread is unwinding \
         from a panic. (1.5)",
    );
}

#[test]
fn a_guard_renews_by_its_own_lease() {
    let mut desk = Desk::open();
    let guard = desk.guard("door", "alice", 1_000);
    for _ in 0..20 {
        desk.pass(330);
        let left = guard.time_remaining();
        check(
            &format!("whether time_remaining is from 1 to 1,000 ms; it is {left:?}"),
            left > ms(0) && left <= ms(1_000),
            true,
            "A guard renews its lease by its own `lease_duration` (here 1,000 ms), so that other \
             clients wait no longer than that if its process crashes. (1.5)",
        );
    }

    let handle = guard
        .handle()
        .expect("the guard should have a handle, because it holds the lock");
    let shown = (
        handle.lock_id,
        handle.fencing_token,
        desk.at(handle.expires_at),
    );
    let end = 20 * 330 + guard.time_remaining().as_millis();
    let known = ("door", guard.fencing_token(), end);
    let rule = "A guard's handle contains the lock's id, the token of the grant, and the current \
                end of the lease. (1.5)";
    check("handle()", format!("{shown:?}"), format!("{known:?}"), rule);
}

#[test]
fn nobody_waits_for_a_guard() {
    let mut desk = Desk::open();
    let guard = desk.guard("door", "alice", 10_000);
    for client in ["bob", "alice"] {
        let refused = desk.try_guard("door", client, 10_000).err();
        let refused = refused.map_or("a guard", |error| name(&error));
        let done = format!("acquire_with_auto_renew by {client} of a lock that alice holds");
        check(
            &done,
            refused,
            "Timeout",
            "If any client holds the lock, `acquire_with_auto_renew` must return `Timeout` at \
             once. (1.5)",
        );
    }
    check(
        "is_valid of alice's token after that",
        desk.valid("door", guard.fencing_token().0),
        true,
        "A request that is refused must not change any lease. (1.6)",
    );
    drop(guard);
}

#[test]
fn when_the_last_guard_is_gone_no_alarm_sets_another() {
    let mut desk = Desk::open();
    for _ in 0..1_000 {
        drop(desk.guard("door", "alice", 10_000));
    }
    desk.pass(20_000);
    let set = desk.clock.set();
    desk.pass(3_600_000);
    check(
        "the number of alarms set in an hour without guards",
        desk.clock.set() - set,
        0,
        "Once all guards have been dropped, an alarm that is still pending must not set a new \
         alarm. This keeps timers from accumulating. (1.5)",
    );
    let guard = desk.guard("door", "alice", 10_000);
    desk.pass(60_000);
    let held = desk.valid("door", guard.fencing_token().0);
    check(
        "is_valid of a later guard after 60,000 ms",
        held,
        true,
        "A new guard must renew its lease, even if all earlier guards were dropped and their \
         alarms have stopped. (1.5)",
    );
}

#[test]
fn a_guard_is_renewed_when_its_margin_is_left() {
    for (margin, times) in [
        (0.2, [(7_000, 3_000), (9_000, 9_000)]),
        (0.9, [(900, 9_100), (1_100, 9_900)]),
        (0.8, [(1_000, 9_000), (3_000, 9_000)]),
    ] {
        let mut desk = Desk::with_margin(margin);
        let guard = desk.guard("door", "alice", 10_000);
        let mut passed = 0;
        for (at, left) in times {
            desk.pass(at - passed);
            passed = at;
            let found = guard.time_remaining();
            let done = format!(
                "time_remaining of a guard for 10,000 ms after {at} ms, with a margin of {margin}"
            );
            let rule = "A guard renews its lease as soon as the fraction of the lease that is \
                        left falls to `renewal_margin`. The lease then ends at now + \
                        `lease_duration`. (1.5)";
            // The result may be slightly off because of rounding.
            let found = found.as_secs_f64().mul_add(1_000.0, 0.5) as u64;
            check(&done, found, left, rule);
        }
    }
}

#[test]
fn a_guard_goes_on_whatever_else_happens_to_its_lock() {
    let mut desk = Desk::open();
    let token = desk.acquire("door", "alice", 10_000);
    desk.release("door", "alice", token);
    let guard = desk.guard("door", "bob", 7_000);
    // Neither the repeat nor the refused release may stop bob's renewals.
    desk.release("door", "alice", token);
    desk.release("door", "carol", token);
    let token = guard.fencing_token().0;
    desk.pass(7_000);
    desk.renew("door", "bob", token, Some(60_000));
    for minute in 1..=60 {
        desk.pass(60_000);
        side_call(|| desk.clean_up());
        check(
            &format!("is_valid of bob's guard {minute} minutes after he called renew once"),
            desk.valid("door", token),
            true,
            "A guard must keep renewing its lease, even after a manual `renew`, and even if \
             other clients release an earlier grant of the lock. (1.5)",
        );
    }
    model::compare(Feature::Guards);
}

#[test]
fn a_guard_that_has_lost_its_lock_sets_no_alarms() {
    let mut desk = Desk::open();
    let guard = desk.guard("door", "alice", 10_000);
    let token = guard.fencing_token().0;
    desk.pass(10_000);
    let done = "is_valid of a guard for 10,000 ms after 10,000 ms";
    check(
        done,
        desk.valid("door", token),
        true,
        "A guard must renew its lease before the lease expires. (1.5)",
    );
    desk.stall(60_000);
    desk.pass(20_000);
    let set = desk.clock.set();
    desk.pass(3_600_000);
    check(
        "the number of alarms set in an hour by a guard whose lease has expired",
        desk.clock.set() - set,
        0,
        "A guard that has lost its lock must not set any more alarms. (1.5, 1.11)",
    );
}

#[test]
fn dropped_guards_leave_no_alarms_beside_those_of_others() {
    let alarms = |dropped: u32| {
        let mut desk = Desk::open();
        let guard = desk.guard("door", "alice", 10_000);
        for _ in 0..dropped {
            drop(desk.guard("gate", "alice", 10_000));
        }
        desk.pass(20_000);
        let set = desk.clock.set();
        desk.pass(100_000);
        drop(guard);
        desk.clock.set() - set
    };
    let (alone, after_others) = (alarms(0), alarms(100));
    check(
        &format!(
            "whether one guard sets at most twice as many alarms in 100 s after 100 other guards \
             were dropped ({alone} without them, {after_others} after them)"
        ),
        alone > 0 && after_others <= 2 * alone,
        true,
        "A dropped guard must stop setting alarms, even while other guards exist. This keeps \
         timers from accumulating. (1.5, 1.11)",
    );
}
