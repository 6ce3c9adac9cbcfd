//! A lock that is renewed and released automatically.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::thread;
use std::time::{Duration, Instant};

use crate::{Clock, LockClient, LockError, LockGuard, LockService, LockServiceConfig, ManualClock};

/// Section 1.5.
#[test_kit::test]
fn a_guard_holds_the_lock_until_it_is_dropped() {
    let clock = Arc::new(ManualClock::new());
    let mut service = LockService::with_clock(LockServiceConfig::default(), clock.clone());
    let (alice, bob) = (
        LockClient::new("alice".to_string()),
        LockClient::new("bob".to_string()),
    );
    let (door, lease) = ("door".to_string(), Duration::from_secs(10));
    let guard = alice
        .acquire_with_auto_renew(&mut service, door.clone(), lease)
        .expect("alice should get a guard for the free lock");
    clock.advance(Duration::from_secs(60));
    let refused = bob.acquire_with_auto_renew(&mut service, door.clone(), lease);
    assert!(
        matches!(&refused, Err(LockError::Timeout)),
        "bob asks for the lock after 60 s: expected `Timeout`, since alice's guard renews its \
         lease; got {:?}",
        refused.as_ref().map(|_| "a guard")
    );
    drop(guard);
    let granted = bob.acquire_with_auto_renew(&mut service, door, lease);
    assert!(
        granted.is_ok(),
        "bob asks for the lock again: expected a guard, since alice's guard was dropped; got {:?}",
        granted.as_ref().err()
    );
}

/// Section 1.5, hint 3.
#[test_kit::test]
fn a_guard_that_wakes_too_late_has_lost_its_lock() {
    let clock = Arc::new(ManualClock::new());
    let mut service = LockService::with_clock(LockServiceConfig::default(), clock.clone());
    let (door, lease) = ("door".to_string(), Duration::from_secs(10));
    let alice = LockClient::new("alice".to_string())
        .acquire_with_auto_renew(&mut service, door.clone(), lease)
        .expect("alice should get a guard for the free lock");
    clock.jump(Duration::from_secs(60));
    let bob = LockClient::new("bob".to_string())
        .acquire_with_auto_renew(&mut service, door.clone(), lease)
        .expect("bob should get the lock: alice's lease of 10 s ended during a pause of 60 s");
    assert!(
        alice.handle().is_none(),
        "alice's guard has lost its lock, and should have no handle"
    );
    assert_eq!(
        alice.time_remaining(),
        Duration::ZERO,
        "alice's guard should have no time left: the current lease is bob's"
    );
    drop(alice);
    clock.advance(2 * lease);
    assert!(
        service
            .is_valid(&door, bob.fencing_token())
            .unwrap_or(false),
        "bob's guard should still hold the lock 20 s after alice's lost guard is dropped"
    );
}

/// Section 1.5, hint 9.
#[test_kit::test]
fn a_guard_renews_when_its_margin_is_left() {
    for (renewal_margin, renews_at) in [(0.5, 5), (0.2, 8)] {
        let clock = Arc::new(ManualClock::new());
        let config = LockServiceConfig {
            renewal_margin,
            ..Default::default()
        };
        let mut service = LockService::with_clock(config, clock.clone());
        let guard = LockClient::new("alice".to_string())
            .acquire_with_auto_renew(&mut service, "door".to_string(), Duration::from_secs(10))
            .expect("alice should get a guard for the free lock");
        let seconds_left = [renews_at - 1, 2].map(|seconds| {
            clock.advance(Duration::from_secs(seconds));
            guard.time_remaining().as_secs_f64().round() as u64
        });
        assert_eq!(
            seconds_left,
            [11 - renews_at, 9],
            "the seconds left one second before and after {renews_at} s: with a margin of \
             {renewal_margin}, that is when a guard should renew its lease of 10 s"
        );
    }
}

/// Section 1.5, hint 7.
#[test_kit::test]
fn a_panic_releases_the_lock() {
    let (service, _clock, guard) = paused_guard(0);
    let token = guard.fencing_token();
    let worker = thread::spawn(move || {
        let _guard = guard;
        // Unlike `panic!`, this unwinds without printing a message.
        std::panic::resume_unwind(Box::new(()));
    });
    let _ = worker.join();
    assert!(
        !service
            .is_valid(&"door".to_string(), token)
            .unwrap_or(false),
        "a guard should release its lock even if it is dropped while its thread panics"
    );
}

/// Section 1.5.
#[test_kit::test]
fn a_guard_is_released_while_another_thread_uses_the_service() {
    let (mut service, clock, guard) = paused_guard(0);
    let token = guard.fencing_token();
    clock.delays_next_reading.store(true, SeqCst);
    thread::scope(|scope| {
        let request = scope.spawn(|| {
            let _ = service.try_acquire("gate".into(), "bob".into(), None, HashMap::new());
        });
        while clock.paused.load(SeqCst) == 0 && !request.is_finished() {
            thread::sleep(Duration::from_millis(1));
        }
        drop(guard);
    });
    assert!(
        !service
            .is_valid(&"door".to_string(), token)
            .unwrap_or(false),
        "alice's guard was dropped during bob's request on another thread. It should wait for the \
         service, and then release its lock"
    );
}

/// A clock on which time can pass without any alarm running.
#[derive(Default)]
struct PausingClock {
    alarms: ManualClock,
    /// The seconds that have passed in pauses; alarms run this much later.
    paused: AtomicU64,
    /// Whether a second passes after the next reading, before its thread goes on.
    delays_next_reading: AtomicBool,
}

impl Clock for PausingClock {
    fn now(&self) -> Instant {
        let now = self.alarms.now() + Duration::from_secs(self.paused.load(SeqCst));
        if self.delays_next_reading.swap(false, SeqCst) {
            self.paused.fetch_add(1, SeqCst);
            thread::sleep(Duration::from_millis(100));
        }
        now
    }

    fn call_at(&self, deadline: Instant, action: Box<dyn FnOnce() + Send>) {
        self.alarms.call_at(deadline, action);
    }
}

/// Alice gets a guard of the door for 10 s, and then her process is paused.
fn paused_guard(seconds: u64) -> (LockService, Arc<PausingClock>, LockGuard) {
    let clock = Arc::new(PausingClock::default());
    let mut service = LockService::with_clock(LockServiceConfig::default(), clock.clone());
    let guard = LockClient::new("alice".to_string())
        .acquire_with_auto_renew(&mut service, "door".to_string(), Duration::from_secs(10))
        .expect("alice should get a guard for the free lock");
    clock.paused.store(seconds, SeqCst);
    (service, clock, guard)
}

/// Section 1.5, hint 3.
#[test_kit::test]
fn a_lost_guard_neither_extends_nor_ends_the_next_lease() {
    for next in ["bob", "alice"] {
        let (mut service, clock, guard) = paused_guard(10);
        let (door, lease) = ("door".to_string(), Some(Duration::from_secs(10)));
        let _ = service.try_acquire(door.clone(), next.to_string(), lease, HashMap::new());
        clock.alarms.advance(Duration::from_secs(9));
        assert_eq!(
            (guard.handle().is_some(), guard.time_remaining()),
            (false, Duration::ZERO),
            "alice's guard has lost the lock to a new grant of {next}: expected no handle, and no time left"
        );
        drop(guard);
        let is_held = [0, 1].map(|seconds| {
            clock.alarms.advance(Duration::from_secs(seconds));
            service.get_lock_info(&door).is_some()
        });
        assert_eq!(
            is_held,
            [true, false],
            "whether the lock is held 9 s and 10 s into {next}'s lease of 10 s: neither the late \
             alarm nor the drop of the lost guard should change that lease"
        );
    }
    a_dropped_guard_does_not_renew_the_next_lease();
    an_old_alarm_does_not_stop_the_next_guard();
}

fn a_dropped_guard_does_not_renew_the_next_lease() {
    let (mut service, clock, guard) = paused_guard(0);
    drop(guard);
    let (door, lease) = ("door".to_string(), Duration::from_secs(8));
    let _ = service.try_acquire(door.clone(), "alice".into(), Some(lease), HashMap::new());
    clock.alarms.advance(lease);
    assert!(
        service.get_lock_info(&door).is_none(),
        "alice dropped her guard, and then got a lease of 8 s without one. That lease should end \
         after 8 s: the old guard must not renew it"
    );
}

fn an_old_alarm_does_not_stop_the_next_guard() {
    let (mut service, clock, lost) = paused_guard(0);
    let door = "door".to_string();
    let _ = service.release(&door, &"alice".into(), lost.fencing_token());
    clock.alarms.advance(Duration::from_secs(1));
    let guard = LockClient::new("bob".to_string())
        .acquire_with_auto_renew(&mut service, door, Duration::from_secs(10))
        .expect("bob should get a guard for the lock that alice has released");
    clock.alarms.advance(Duration::from_secs(12));
    assert!(
        guard.handle().is_some(),
        "bob's guard should have renewed its lease of 10 s. The last alarm of alice's guard ran in \
         between, and must not stop that"
    );
}

/// Section 1.3, hint 5.
#[test_kit::test]
fn a_guard_does_not_shorten_a_manual_renewal() {
    let (mut service, clock, guard) = paused_guard(0);
    let minute = Some(Duration::from_secs(60));
    service
        .renew(
            guard.lock_id(),
            &"alice".into(),
            guard.fencing_token(),
            minute,
        )
        .expect("the holder should be able to renew");
    clock.alarms.advance(Duration::from_secs(9));
    let left = guard.time_remaining();
    assert!(
        left >= Duration::from_secs(51),
        "9 s after a renewal by 60 s, at least 51 s should be left, since not even a guard's own \
         renewal may shorten a lease; got {left:?}"
    );
}

/// Section 1.3, hint 3.
#[test_kit::test]
fn a_delayed_thread_does_not_revive_a_lease() {
    for (late, paused) in [("the guard's alarm", 4), ("`renew`", 9)] {
        let (mut service, clock, guard) = paused_guard(paused);
        let (door, alice) = ("door".to_string(), "alice".to_string());
        let token = guard.fencing_token();
        clock.delays_next_reading.store(true, SeqCst);
        let seen = thread::scope(|scope| {
            let renewal = scope.spawn(|| match late {
                "`renew`" => drop(service.renew(&door, &alice, token, None)),
                _ => clock.alarms.advance(Duration::from_secs(5)),
            });
            while clock.paused.load(SeqCst) == paused && !renewal.is_finished() {
                thread::sleep(Duration::from_millis(1));
            }
            guard.time_remaining()
        });
        let later = guard.time_remaining();
        assert!(
            !seen.is_zero() || later.is_zero(),
            "{late} read the clock at 9 s and was delayed. At 10 s another thread saw that the lease \
             had ended, but now it has {later:?} left: lock the state first, then read the clock"
        );
    }
}
