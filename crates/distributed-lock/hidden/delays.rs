//! Criterion "one holder at a time": a thread that is delayed after it has read the clock.
//!
//! Each test has two threads. The late thread is held up inside `Clock::now`, while time passes and
//! the other thread sends a request. If the submission locks its state before reading the clock,
//! the other thread has to wait, and all is well. If it locks afterwards, the late thread acts on a
//! stale time.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use super::clock::TestClock;
use super::{check, in_setup, ms};
use crate::{Clock, FencingToken, LockClient, LockGuard, LockService, LockServiceConfig};

/// How often each test runs its scenario. A submission that reads the clock too early survives a
/// round only if the other thread is descheduled mid-request for all of `PATIENCE_MS`.
const ROUNDS: u32 = 5;
/// How long to wait for the other thread before assuming that the late thread is blocking it.
const PATIENCE_MS: u32 = 8;
const POLL_INTERVAL: Duration = Duration::from_micros(100);

/// A clock that can hold up one call of `now` after the time has been read.
struct Delayed {
    clock: TestClock,
    /// Whether the next call of `now` will be held up.
    armed: AtomicBool,
    /// Whether the late thread has entered that call of `now`.
    inside: AtomicBool,
    /// The other thread has started its request.
    asking: AtomicBool,
    /// The other thread has its result.
    answered: AtomicBool,
}

impl Delayed {
    /// Waits until the other thread has finished, or appears to be blocked by this one.
    fn linger(&self) {
        self.inside.store(true, Ordering::SeqCst);
        while !self.asking.load(Ordering::SeqCst) {
            thread::sleep(POLL_INTERVAL);
        }
        for _ in 0..PATIENCE_MS {
            if self.answered.load(Ordering::SeqCst) {
                return;
            }
            // Unlike yielding, sleeping lets the other thread run even on a busy machine.
            thread::sleep(ms(1));
        }
    }
}

impl Clock for Delayed {
    fn now(&self) -> Instant {
        let now = self.clock.now();
        if self.armed.swap(false, Ordering::SeqCst) {
            self.linger();
        }
        now
    }

    fn call_at(&self, deadline: Instant, action: Box<dyn FnOnce() + Send>) {
        self.clock.call_at(deadline, action);
    }
}

/// Alice's guard for "door" is 9,000 ms into a lease of 10,000 ms, and its alarm is overdue.
struct Scene {
    clock: Arc<Delayed>,
    service: LockService,
    guard: LockGuard,
}

impl Scene {
    fn new() -> Scene {
        let clock = Arc::new(Delayed {
            clock: TestClock::new(),
            armed: AtomicBool::new(false),
            inside: AtomicBool::new(false),
            asking: AtomicBool::new(false),
            answered: AtomicBool::new(false),
        });
        let mut service = LockService::with_clock(LockServiceConfig::default(), clock.clone());
        let alice = LockClient::new("alice".to_string());
        let guard = alice.acquire_with_auto_renew(&mut service, "door".to_string(), ms(10_000));
        let guard = guard.unwrap_or_else(|error| {
            panic!(
                "{}: got {error:?}, expected a guard",
                in_setup("alice asks for a free lock")
            )
        });
        clock.clock.pause(ms(9_000));
        check(
            &in_setup("is_valid of a guard for 10,000 ms, 9,000 ms later"),
            valid(&service, guard.fencing_token()),
            true,
            "A lease is valid until its `expires_at`, even if the guard's alarm is late. (1.3)",
        );
        Scene {
            clock,
            service,
            guard,
        }
    }
}

/// Runs `late` on a new thread. While that thread is held up reading the clock, advances the time
/// by `passed`, runs `other`, and returns its result.
fn overtake<T>(
    clock: &Delayed,
    passed: Duration,
    late: &mut (dyn FnMut() + Send),
    other: &mut dyn FnMut() -> T,
) -> T {
    clock.armed.store(true, Ordering::SeqCst);
    thread::scope(|scope| {
        let late = scope.spawn(late);
        while !clock.inside.load(Ordering::SeqCst) && !late.is_finished() {
            thread::sleep(POLL_INTERVAL);
        }
        clock.clock.pause(passed);
        clock.asking.store(true, Ordering::SeqCst);
        let result = other();
        clock.answered.store(true, Ordering::SeqCst);
        result
    })
}

const RULE: &str = "A lease that has ended must never become valid again. Lock the state before \
                    you read the clock, because time may pass while a thread waits for the mutex. \
                    (1.3)";

fn valid(service: &LockService, token: FencingToken) -> bool {
    let valid = service.is_valid(&"door".to_string(), token);
    valid.is_ok_and(|valid| valid)
}

#[test]
fn a_delayed_alarm_does_not_bring_back_a_lease_that_was_seen_to_be_over() {
    for _ in 0..ROUNDS {
        let scene = Scene::new();
        let (clock, service) = (&*scene.clock, &scene.service);
        let token = scene.guard.fencing_token();
        let mut ring = || clock.clock.pass(Duration::ZERO);
        let seen = overtake(clock, ms(1_000), &mut ring, &mut || valid(service, token));
        let later = valid(service, token);
        check(
            &format!(
                "whether an ended lease became valid again (a guard's alarm read the clock at \
                 9,000 ms and was delayed; the lease ended at 10,000 ms; is_valid was {seen}, \
                 then {later} after the alarm finished)"
            ),
            !seen && later,
            false,
            RULE,
        );
    }
}

#[test]
fn a_delayed_renewal_does_not_bring_back_a_lease_that_was_seen_to_be_over() {
    for _ in 0..ROUNDS {
        let mut scene = Scene::new();
        let (clock, service, guard) = (&*scene.clock, &mut scene.service, &scene.guard);
        let mut renew = || {
            let (door, alice) = ("door".to_string(), "alice".to_string());
            let _ = service.renew(&door, &alice, guard.fencing_token(), Some(ms(10_000)));
        };
        let left = || guard.time_remaining().as_millis();
        let seen = overtake(clock, ms(1_000), &mut renew, &mut || left());
        let later = left();
        check(
            &format!(
                "whether an ended lease became valid again (renew read the clock at 9,000 ms and \
                 was delayed; the lease ended at 10,000 ms; time_remaining was {seen} ms then, \
                 and {later} ms after renew finished)"
            ),
            seen == 0 && later != 0,
            false,
            RULE,
        );
    }
}

/// Drops a guard during another thread's request. The lock may stay held until its lease ends.
pub(super) fn check_drop_during_a_request() {
    for _ in 0..ROUNDS {
        let Scene {
            clock,
            mut service,
            guard,
        } = Scene::new();
        let (token, mut guard) = (guard.fencing_token(), Some(guard));
        let mut request = || {
            let _ = service.try_acquire("gate".into(), "bob".into(), None, Default::default());
        };
        overtake(&clock, Duration::ZERO, &mut request, &mut || guard = None);
        clock.clock.pass(ms(3_600_000));
        check(
            "is_valid an hour after its guard was dropped during a request on another thread",
            valid(&service, token),
            false,
            "Once its guard has been dropped, a lock must not stay held forever. (1.5)",
        );
    }
}

#[test]
fn a_guard_waits_for_a_busy_service() {
    for is_dropped in [false, true].repeat(ROUNDS as usize) {
        let Scene {
            clock,
            service,
            guard,
        } = Scene::new();
        let (token, mut guard, mut service) = (guard.fencing_token(), Some(guard), service);
        let mut request = || {
            let _ = service.try_acquire("gate".into(), "bob".into(), None, Default::default());
        };
        overtake(&clock, Duration::ZERO, &mut request, &mut || {
            if is_dropped {
                guard = None;
            } else {
                clock.clock.pass(Duration::ZERO);
            }
        });
        clock.clock.pass(ms(if is_dropped { 0 } else { 2_000 }));
        let what = if is_dropped {
            "its guard was dropped"
        } else {
            "the guard's first lease would have ended, when its alarm ran"
        };
        check(
            &format!("is_valid after {what} during a request on another thread"),
            valid(&service, token),
            !is_dropped,
            "Even while another thread is using the service, dropping a guard must release its \
             lock, and a guard's alarm must renew its lease. (1.3, 1.5)",
        );
    }
}
