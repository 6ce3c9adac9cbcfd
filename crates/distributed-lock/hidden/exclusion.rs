//! Criterion "one holder at a time", on one thread.

use std::time::Duration;

use testbed::{MANY, in_setup};

use super::ledger::{Rule, check_random_requests};
use super::{
    Desk, LOCK_COUNT, NANOSECOND, check, check_histories, driver, is_written, ms, names, side_call,
};
use crate::{Clock, LockGuard};

#[test]
fn a_held_lock_is_refused_to_everybody() {
    let mut desk = Desk::open();
    desk.acquire("door", "alice", 10_000);
    desk.acquire("gate", "bob", 20_000);
    desk.pass(9_000);
    for (lock, client) in [
        ("door", "bob"),
        ("door", "alice"),
        ("gate", "alice"),
        ("gate", "bob"),
    ] {
        let granted = desk.ask(lock, client, 10_000).is_ok();
        check(
            &format!("whether {client} is granted {lock}; alice holds door, bob holds gate"),
            granted,
            false,
            "A lock that is held must not be granted to any client, not even to its holder, \
             because two threads of one client would then hold it at once. (1.3)",
        );
    }
    check_random_requests(Rule::OneHolder);
    check_histories(driver::Rule::OneHolder);
    many_locks_stay_held(&mut desk);
}

#[test]
fn no_renewal_or_clean_up_ends_a_lease_early() {
    let mut desk = Desk::open();
    let gate = desk.acquire("gate", "bob", 20_000);
    desk.pass(9_000);
    let promised = desk.try_renew("gate", "bob", gate, Some(60_000));
    if matches!(promised, Ok(69_000)) {
        desk.renew("gate", "bob", gate, Some(1_000));
        desk.pass(30_000);
        check(
            "whether alice is granted gate at 39,000 ms; bob has renewed it until 69,000 ms, and \
             then an older renewal of his by 1,000 ms has arrived",
            desk.ask("gate", "alice", 10_000).is_ok(),
            false,
            "A renewal must never make a lease end earlier, because the holder relies on the \
             `expires_at` that it was told. (1.3)",
        );
    }
    clean_ups_spare_a_renewed_lease();
}

fn many_locks_stay_held(desk: &mut Desk) {
    let mut locks = names(LOCK_COUNT);
    locks.retain(|lock| desk.ask(lock, "alice", 10_000).is_ok());
    if is_written(Desk::clean_up) && side_call(|| desk.clean_up()).is_none() {
        return;
    }
    locks.retain(|lock| desk.ask(lock, "bob", 10_000).is_ok());
    check(
        &format!("how many of alice's {LOCK_COUNT} locks bob is granted"),
        locks.len(),
        0,
        "A lock that is held must not be granted to any other client, however many locks are \
         held. (1.3)",
    );
}

fn clean_ups_spare_a_renewed_lease() {
    let mut desk = Desk::open();
    let door = desk.acquire("door", "alice", 10_000);
    for round in 1..MANY {
        let renewed = desk.try_renew("door", "alice", door, Some(10_000));
        desk.pass(1_000);
        let is_promised = renewed.is_ok_and(|end| end > desk.at(desk.clock.now()));
        if !is_promised || side_call(|| desk.clean_up()).is_none() {
            break;
        }
        check(
            &format!("whether bob is granted door 1 s after alice's renewal {round} by 10 s"),
            desk.ask("door", "bob", 1_000).is_ok(),
            false,
            "A clean-up must never end a lease that is still valid. (1.3)",
        );
    }
}

#[test]
fn a_guard_does_not_shorten_a_manual_renewal() {
    let mut desk = Desk::open();
    let guard = desk.guard("door", "alice", 10_000);
    let promised = desk.try_renew("door", "alice", guard.fencing_token().0, Some(60_000));
    if matches!(promised, Ok(60_000)) {
        desk.pass(9_000);
        desk.stall(30_000);
        check(
            "whether bob is granted door at 39,000 ms; alice got a guard for 10,000 ms, called \
             renew to hold the lock until 60,000 ms, and was paused from 9,000 ms on",
            desk.ask("door", "bob", 10_000).is_ok(),
            false,
            "A renewal must never make a lease end earlier, even if a guard makes it. (1.3)",
        );
    }
}

/// Checks that `is_held` is true a nanosecond before the end of alice's lease, and false at the end.
fn check_end_of_lease(what: &str, is_held: fn(&mut Desk, &str, u64) -> bool) {
    let mut desk = Desk::open();
    // Start between two milliseconds, to catch a submission that rounds times.
    desk.clock.pass(NANOSECOND * 400_000);
    for (lock, lease) in [("door", 10_000), ("gate", 7_000)] {
        let (token, end) = desk.acquire_until(lock, "alice", lease);
        desk.pass_until(end - NANOSECOND);
        check(
            &format!("{what} a nanosecond before alice's lease of {lock} ends"),
            is_held(&mut desk, lock, token),
            true,
            "A lease is valid, and its lock is held, as long as the time is before \
             `expires_at`. (1.3)",
        );
        desk.clock.pass(NANOSECOND);
        check(
            &format!("{what} at expires_at of alice's lease of {lock}"),
            is_held(&mut desk, lock, token),
            false,
            "A lease has expired as soon as the time reaches `expires_at`, whether or not a \
             clean-up has run. The next client must then get the lock. (1.3)",
        );
    }
}

#[test]
fn a_lease_ends_at_expires_at_and_needs_nobody_for_that() {
    check_end_of_lease("whether bob is refused", |desk, lock, _| {
        desk.ask(lock, "bob", 1_000).is_err()
    });
}

#[test]
fn a_token_is_valid_until_expires_at() {
    check_end_of_lease("is_valid of alice's token", |desk, lock, token| {
        desk.valid(lock, token)
    });
}

#[test]
fn a_lease_that_has_ended_is_never_renewed() {
    let rule = "A lease that has expired or was released must never become valid again, and \
                renewing it must not affect the next holder. (1.3)";
    for (is_released, late) in [(false, 0), (false, 60_000), (true, 0)] {
        let ended = if is_released { "released" } else { "expired" };
        let mut desk = Desk::open();
        let (token, end) = desk.acquire_until("door", "alice", 10_000);
        if is_released {
            check(
                &in_setup("alice releases her lock"),
                desk.release("door", "alice", token),
                "ok",
                "The holder can release its lock with the token of its grant. (1.7)",
            );
        } else {
            desk.pass_until(end + ms(late));
        }
        let done = format!("alice's lease {ended} {late} ms ago, and she renews it");
        let renewed = desk.try_renew("door", "alice", token, Some(50_000));
        check(
            &format!("whether it is renewed when {done}"),
            renewed.is_ok(),
            false,
            rule,
        );
        check(
            &format!("is_valid when {done}"),
            desk.valid("door", token),
            false,
            rule,
        );
        let (next, end) = desk.acquire_until("door", "bob", 10_000);
        desk.renew("door", "alice", token, Some(50_000));
        check(
            &format!("is_valid of bob's token when {done} again"),
            desk.valid("door", next),
            true,
            rule,
        );
        desk.pass_until(end);
        check(
            &format!("is_valid of bob's token at the end of his lease; {done}"),
            desk.valid("door", next),
            false,
            rule,
        );
    }
    check_random_requests(Rule::LeasesEnd);
    check_histories(driver::Rule::Expiry);
}

#[test]
fn only_the_holder_with_the_token_of_its_own_grant_ends_a_lease() {
    let mut desk = Desk::open();
    let rule = "Only the holder can release or renew a lock, and only with the token of its \
                current grant. Any other request must change nothing. (1.3)";
    let first = desk.acquire("door", "alice", 10_000);
    desk.release("door", "bob", first);
    check(
        "is_valid after a release by bob",
        desk.valid("door", first),
        true,
        rule,
    );

    desk.release("door", "alice", first);
    let (second, end) = desk.acquire_until("door", "bob", 10_000);
    desk.release("door", "alice", first);
    let done = "is_valid of bob's token, when alice's release of her grant arrives twice";
    check(done, desk.valid("door", second), true, rule);

    desk.pass_until(end);
    let (third, end) = desk.acquire_until("door", "alice", 10_000);
    desk.release("door", "alice", first);
    desk.release("door", "bob", second);
    let done = "is_valid of alice's second token, when releases of two earlier grants arrive late";
    check(done, desk.valid("door", third), true, rule);

    desk.renew("door", "alice", first, Some(90_000));
    desk.renew("door", "bob", third, Some(90_000));
    desk.pass_until(end);
    let done = "is_valid at the original end of a lease, after attempts to renew it with an \
                old token and by another client";
    check(done, desk.valid("door", third), false, rule);
    check_random_requests(Rule::OnlyTheHolder);
    check_histories(driver::Rule::OnlyTheHolder);
}

#[test]
fn who_renews_in_time_keeps_the_lock() {
    let mut desk = Desk::open();
    let leases = [("door", "alice"), ("gate", "bob")];
    let tokens = leases.map(|(lock, client)| desk.acquire(lock, client, 10_000));
    let rule = "A renewal that arrives in time extends the lease, and the token stays the same. A \
                clean-up must not end the lease before its new `expires_at`. (1.3)";
    let clean_up = |desk: &mut Desk| (desk.clean_up(), desk.tick());
    let can_clean_up = is_written(clean_up);
    for round in 1..=5 {
        desk.pass(9_000);
        for ((lock, client), token) in leases.into_iter().zip(tokens) {
            desk.renew(lock, client, token, Some(10_000));
        }
        desk.pass(2_000);
        if can_clean_up && side_call(|| clean_up(&mut desk)).is_none() {
            return;
        }
        for ((lock, client), token) in leases.into_iter().zip(tokens) {
            let done = format!("is_valid of {client}'s token of {lock}, renewed {round} times");
            check(&done, desk.valid(lock, token), true, rule);
            let granted = desk.ask(lock, "carol", 10_000).is_ok();
            check(
                &format!("whether carol is granted {lock}"),
                granted,
                false,
                rule,
            );
            desk.renew(lock, client, token, Some(10_000));
        }
    }
}

/// How long the guard says that its lease lasts, by the greater of its two answers.
fn lease_of(guard: &LockGuard, desk: &Desk) -> Duration {
    let by_handle = guard.handle().map(|it| it.expires_at - desk.clock.now());
    guard.time_remaining().max(by_handle.unwrap_or_default())
}

#[test]
fn a_guard_does_not_bring_back_a_lease_that_expired_while_the_process_stood_still() {
    for late in [0, 100_000] {
        let mut desk = Desk::open();
        let guard = desk.guard("door", "alice", 10_000);
        let token = guard.fencing_token().0;
        desk.clock.stall(lease_of(&guard, &desk) + ms(late));
        let done = format!("when the process resumes {late} ms after the end of its guard's lease");
        let rule = "A guard must not renew a lease that has expired. Its lock is then lost for \
                    good. (1.3, 1.5)";
        check(
            &format!("is_valid {done}"),
            desk.valid("door", token),
            false,
            rule,
        );
        desk.pass(6_000);
        check(
            &format!("is_valid later {done}"),
            desk.valid("door", token),
            false,
            rule,
        );
        desk.acquire("door", "bob", 10_000);
    }
}

#[test]
fn a_guard_that_lost_its_lock_leaves_the_next_holder_alone() {
    let rule = "A guard that has lost its lock must not renew or release a later lease of that \
                lock, even if the same client holds the later lease. (1.5)";
    for next in ["bob", "alice"] {
        let mut desk = Desk::open();
        let guard = desk.guard("door", "alice", 10_000);
        // The next client acquires the lock before the guard's late alarm runs.
        desk.clock.pause(lease_of(&guard, &desk));
        check_loss_is_reported(&guard, "when the lease of alice's guard has expired");
        let (token, end) = desk.acquire_until("door", next, 10_000);
        desk.pass_until(end - ms(1_000));
        check_loss_is_reported(&guard, &format!("when alice has lost the lock to {next}"));

        drop(guard);
        let done = format!("of {next} after the guard that had lost the lock is dropped");
        check(
            &format!("is_valid of the token {done}"),
            desk.valid("door", token),
            true,
            rule,
        );
        desk.pass(1_000);
        check(
            &format!("is_valid at the end of the lease {done}"),
            desk.valid("door", token),
            false,
            rule,
        );

        for loss in [Loss::Expiry, Loss::Release, Loss::Drop] {
            old_alarms_do_not_extend_the_next_lease(loss, next);
            the_next_guard_keeps_renewing(loss, next);
        }
    }
}

/// How the lease of a guard ends.
#[derive(Clone, Copy)]
enum Loss {
    /// The process is paused, so the guard's alarm is overdue.
    Expiry,
    Release,
    Drop,
}

impl Loss {
    /// Lets alice's guard of "door" lose its lock, and returns the guard unless it was dropped.
    fn happen(self, desk: &mut Desk) -> Option<LockGuard> {
        let guard = desk.guard("door", "alice", 10_000);
        match self {
            Loss::Expiry => desk.clock.pause(lease_of(&guard, desk)),
            Loss::Release => _ = desk.release("door", "alice", guard.fencing_token().0),
            Loss::Drop => return None,
        }
        Some(guard)
    }

    fn describe(self) -> &'static str {
        match self {
            Loss::Expiry => "the lease of alice's guard has expired in a pause",
            Loss::Release => "alice has released the lock of her guard by hand",
            Loss::Drop => "alice has dropped her guard",
        }
    }
}

/// The old guard's alarm runs at each second of the next lease in turn.
fn old_alarms_do_not_extend_the_next_lease(loss: Loss, next: &str) {
    for pause in (0..10).map(|seconds| seconds * 1_000) {
        let mut desk = Desk::open();
        let _guard = loss.happen(&mut desk);
        // That a release frees the lock at once is an ordinary rule.
        let Ok((token, end)) = desk.request("door", next, Some(ms(10_000)), &[]) else {
            return;
        };
        desk.stall(pause);
        desk.pass_until(end);
        check(
            &format!(
                "is_valid at the end of a lease of 10,000 ms, which {next} got after {}, and in \
                 which no alarm ran for the first {pause} ms",
                loss.describe()
            ),
            desk.valid("door", token),
            false,
            "The alarm of a guard must not renew a later lease of its lock, even if the same \
             client holds that lease. (1.3, 1.5)",
        );
    }
}

/// How long a guard keeps renewing is an ordinary rule, so this only compares two runs.
fn the_next_guard_keeps_renewing(loss: Loss, next: &str) {
    let mut alone = Desk::open();
    let guard = alone.guard("door", next, 10_000);
    let undisturbed = seconds_held(&alone, &guard);

    for is_dropped in [true, false] {
        let mut desk = Desk::open();
        let mut lost = loss.happen(&mut desk);
        // The old alarm is now due before the new guard's.
        desk.clock.pause(ms(1_000));
        let Ok(guard) = desk.try_guard("door", next, 10_000) else {
            return;
        };
        if is_dropped {
            drop(lost.take());
        }
        check(
            &format!(
                "for how many of the next {undisturbed} s a guard of {next} holds door, which it \
                 got after {}",
                loss.describe()
            ),
            seconds_held(&desk, &guard).min(undisturbed),
            undisturbed,
            "Neither the drop nor the last alarm of a guard that has lost its lock may stop the \
             renewals of the next guard. (1.5)",
        );
    }
}

fn check_loss_is_reported(guard: &LockGuard, situation: &str) {
    check(
        &format!("time_remaining() and handle().is_some() of the guard {situation}"),
        format!("{:?}, {}", guard.time_remaining(), guard.handle().is_some()),
        "0ns, false",
        "Once a guard has lost its lock, `time_remaining` must be 0 and `handle` must return \
         `None`, even if the lock has been granted again. (1.5)",
    );
}

/// Returns for how much of the next minute the `guard` holds "door".
fn seconds_held(desk: &Desk, guard: &LockGuard) -> usize {
    let seconds = (0..60).take_while(|_| {
        desk.pass(1_000);
        desk.valid("door", guard.fencing_token().0)
    });
    seconds.count()
}
