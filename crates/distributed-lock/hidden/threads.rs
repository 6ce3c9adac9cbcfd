//! Criterion "one holder at a time", on many threads.

use std::panic::resume_unwind;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;

use testbed::{in_setup, lock, no_progress, race};

use super::clock::TestClock;
use super::{Desk, check, is_written, ms};
use crate::{AcquireResult, FencingToken, LockClient, LockGuard, LockService, LockServiceConfig};

type Shared = Arc<Mutex<LockService>>;

fn shared() -> (Shared, Arc<TestClock>) {
    let clock = Arc::new(TestClock::new());
    let service = LockService::with_clock(LockServiceConfig::default(), clock.clone());
    (Arc::new(Mutex::new(service)), clock)
}

/// Requests "door", and returns the client and its token if the lock is granted.
fn granted(service: &Shared, client: String) -> Option<(String, FencingToken)> {
    let door = "door".to_string();
    match lock(service).try_acquire(door, client.clone(), None, Default::default()) {
        Ok(AcquireResult::Acquired { fencing_token, .. }) => Some((client, fencing_token)),
        _ => None,
    }
}

#[test]
fn of_many_threads_that_ask_at_once_one_gets_the_lock() {
    for round in 0..20 {
        let (service, _clock) = shared();
        let winners: Vec<(String, FencingToken)> = thread::scope(|scope| {
            let asking: Vec<_> = (0..8)
                // In even rounds, all threads belong to the same client.
                .map(|thread| format!("client {}", thread * (round % 2)))
                .map(|client| {
                    scope.spawn({
                        let service = &service;
                        move || granted(service, client)
                    })
                })
                .collect();
            let answers = asking
                .into_iter()
                .filter_map(|thread| thread.join().unwrap_or_else(|panic| resume_unwind(panic)));
            answers.collect()
        });
        let done = format!("how many of 8 threads that ask at once get the lock, round {round}");
        check(
            &if winners.is_empty() {
                no_progress(done)
            } else {
                done
            },
            winners.len(),
            1,
            "When several threads ask for a free lock at once, exactly one must get it, even if \
             they all belong to the same client. (1.3)",
        );
    }
}

/// The state shared by threads that compete for a guard. It counts how often two guards overlap.
struct Bench {
    service: Shared,
    clock: Arc<TestClock>,
    inside: AtomicBool,
    overlaps: AtomicU64,
}

impl Bench {
    /// Acquires a guard if the lock is free. The guard is then used without the service's mutex.
    fn guard(&self, client: u64) -> Option<LockGuard> {
        let client = LockClient::new(format!("client {client}"));
        let mut service = lock(&self.service);
        let guard = client.acquire_with_auto_renew(&mut service, "door".to_string(), ms(10_000));
        let guard = guard.ok()?;
        if self.inside.swap(true, Ordering::SeqCst) {
            self.overlaps.fetch_add(1, Ordering::SeqCst);
        }
        Some(guard)
    }

    #[track_caller]
    fn first_guard(&self) -> LockGuard {
        let refusal =
            in_setup("acquire_with_auto_renew of a free lock: got an error, expected a guard");
        self.guard(0).expect(&refusal)
    }

    fn leave(&self, guard: LockGuard) {
        self.inside.store(false, Ordering::SeqCst);
        drop(guard);
    }

    /// Runs six threads for three clients. Each thread requests the lock `attempts` times.
    fn run(&self, attempts: u64) {
        thread::scope(|scope| {
            for thread in 0..6 {
                scope.spawn(move || {
                    for _ in 0..attempts {
                        if let Some(guard) = self.guard(thread % 3) {
                            // This is long enough for the guard to renew its lease.
                            self.clock.pass(ms(6_000));
                            self.leave(guard);
                        }
                        thread::yield_now();
                    }
                });
            }
        });
    }
}

#[test]
fn guards_on_many_threads_never_overlap() {
    let (service, clock) = shared();
    let bench = Bench {
        service,
        clock,
        inside: AtomicBool::new(false),
        overlaps: AtomicU64::new(0),
    };
    let guard = bench.first_guard();
    bench.run(1);
    bench.leave(guard);
    bench.run(40);
    check(
        "how often two guards were held at once",
        bench.overlaps.load(Ordering::SeqCst),
        0,
        "At most one guard may hold a lock at any instant. (1.3)",
    );

    // A guard's alarms and methods bypass the outer mutex, so they can race with requests.
    let (service, clock) = shared();
    let bench = Bench {
        service,
        clock,
        ..bench
    };
    let can_tick = is_written(Desk::tick);
    let guard = bench.first_guard();
    race(
        "running a guard's alarms and methods while the service handles requests",
        100,
        "Guards and alarms must work on any thread, even while another thread is using the \
         service. (1.3)",
        move |thread, round| {
            if thread == 0 {
                bench.clock.pass(ms(5_000));
                let _ = (guard.time_remaining(), guard.handle());
            } else {
                let mut service = lock(&bench.service);
                // Each guard may leave an alarm, and many alarms slow down the clock.
                let other = (round < 200).then(|| {
                    LockClient::new("bob".to_owned()).acquire_with_auto_renew(
                        &mut service,
                        "gate".to_owned(),
                        ms(10_000),
                    )
                });
                if can_tick {
                    service.tick();
                }
                drop(other);
            }
        },
    );
}
