//! Most hidden tests send scripted requests to a `Desk`, which is a service on the test clock of
//! `clock`. The tests of essential rules also send random `requests` through `ledger`, which
//! holds the service to what it has told its clients. They also run the `driver` of the syllabus
//! version, which has longer histories and draws all settings. `version` gives it the test clock.
//!
//! Each of the other modules tests one criterion, except that `exclusion`, `threads` and `delays`
//! share "one holder at a time", and that most tests which need a guard count for "guards". `model`
//! compares the service with the reference. The essential tests take the end of a lease from the
//! service, since its length is an ordinary rule.
//!
//! A test needs only the lesson's steps up to its own. It mixes in the calls of later steps only if
//! the submission has written them.
//!
//! Results are compared as text, so that failures are easy to read. Times are in milliseconds since
//! the fixture was created. The tests use whichever tokens the service issued, because the handout
//! fixes only the first one.

// generated: modules
mod acquiring;
mod clock;
mod delays;
mod events;
mod exclusion;
mod fencing;
mod guards;
mod inspection;
mod leases;
mod ledger;
mod model;
mod releasing;
mod renewing;
mod requests;
mod sessions;
mod threads;
mod version;
// end generated

#[allow(
    dead_code,
    unused_imports,
    reason = "the syllabus version uses more of its driver"
)]
#[path = "../syllabus/public/driver/mod.rs"]
mod driver;

use std::collections::HashMap;
use std::mem::ManuallyDrop;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::{Duration, Instant};

use testbed::strategy::edge;
use testbed::{Random, check_text as check, in_setup, ms};

use ::distributed_lock as reference;

use self::clock::TestClock;
use crate::{
    AcquireResult, Clock, FencingToken, LockClient, LockError, LockGuard, LockInfo, LockService,
    LockServiceConfig, LockServiceEvent,
};

/// A service on a clock that the test controls.
struct Desk {
    clock: Arc<TestClock>,
    opened: Instant,
    service: LockService,
}

impl Desk {
    /// Creates a service that cleans up on every tick. Leases last 30 s by default and 300 s at
    /// most.
    fn open() -> Desk {
        Desk::with_margin(LockServiceConfig::default().renewal_margin)
    }

    /// Like `open`, but with the given `renewal_margin`.
    fn with_margin(renewal_margin: f64) -> Desk {
        let clock = Arc::new(TestClock::new());
        let opened = clock.now();
        let config = LockServiceConfig {
            cleanup_interval: 1,
            renewal_margin,
            ..LockServiceConfig::default()
        };
        Desk {
            service: LockService::with_clock(config, clock.clone()),
            clock,
            opened,
        }
    }

    /// Advances the clock, running each alarm when it is due.
    fn pass(&self, milliseconds: u64) {
        self.clock.pass(ms(milliseconds));
    }

    /// Simulates a process pause, after which the overdue alarms run.
    fn stall(&self, milliseconds: u64) {
        self.clock.stall(ms(milliseconds));
    }

    /// Advances the clock to `instant`, running each alarm when it is due.
    fn pass_until(&self, instant: Instant) {
        self.clock.pass(instant - self.clock.now());
    }

    /// The milliseconds from the creation of the fixture to `instant`.
    fn at(&self, instant: Instant) -> u128 {
        instant.saturating_duration_since(self.opened).as_millis()
    }

    /// Requests a lock. Returns the token if it is granted, and otherwise the refusal as text.
    fn ask(&mut self, lock: &str, client: &str, lease: u64) -> Result<u64, String> {
        self.ask_with(lock, client, Some(ms(lease)), &[])
    }

    /// Makes a request that should be refused, and returns the answer as text.
    fn refusal(&mut self, lock: &str, client: &str, lease: u64) -> String {
        let refusal = self.ask(lock, client, lease).err();
        refusal.unwrap_or_else(|| "Acquired".to_string())
    }

    fn ask_with(
        &mut self,
        lock: &str,
        client: &str,
        lease: Option<Duration>,
        metadata: &[(&str, &str)],
    ) -> Result<u64, String> {
        Ok(self.request(lock, client, lease, metadata)?.0)
    }

    /// Like `ask_with`, but also returns the `expires_at` of a grant.
    fn request(
        &mut self,
        lock: &str,
        client: &str,
        lease: Option<Duration>,
        metadata: &[(&str, &str)],
    ) -> Result<(u64, Instant), String> {
        let metadata: HashMap<String, String> = metadata
            .iter()
            .map(|(key, value)| (key.to_string(), value.to_string()))
            .collect();
        let (lock, client) = (lock.to_string(), client.to_string());
        match self.service.try_acquire(lock, client, lease, metadata) {
            Ok(AcquireResult::Acquired {
                fencing_token,
                expires_at,
            }) => Ok((fencing_token.0, expires_at)),
            Ok(AcquireResult::AlreadyHeld { holder, expires_at }) => Err(format!(
                "AlreadyHeld by {holder} until {} ms",
                self.at(expires_at)
            )),
            Ok(AcquireResult::Waiting { .. }) => Err("Waiting, which is reserved".to_string()),
            Err(error) => Err(name(&error).to_string()),
        }
    }

    /// Acquires a lock that should be free, and returns the token. Fails the test if it is refused.
    #[track_caller]
    fn acquire(&mut self, lock: &str, client: &str, lease: u64) -> u64 {
        self.acquire_until(lock, client, lease).0
    }

    /// Like `acquire`, but also returns the `expires_at` of the grant.
    #[track_caller]
    fn acquire_until(&mut self, lock: &str, client: &str, lease: u64) -> (u64, Instant) {
        let now = self.at(Clock::now(&*self.clock));
        match self.request(lock, client, Some(ms(lease)), &[]) {
            Ok(grant) => grant,
            Err(answer) => panic!(
                "{}: got [{answer}], expected a grant: a lock that was released or has expired is \
                 free at once",
                in_setup(format!(
                    "{client} asks for the free lock {lock} at {now} ms"
                ))
            ),
        }
    }

    /// Releases a lock, and returns "ok" or the name of the error.
    fn release(&mut self, lock: &str, client: &str, token: u64) -> &'static str {
        let (lock, client) = (lock.to_string(), client.to_string());
        let result = self.service.release(&lock, &client, FencingToken(token));
        result.map_or_else(|error| name(&error), |()| "ok")
    }

    /// Renews a lease, and returns its new end as "until N ms", or the name of the error.
    fn renew(&mut self, lock: &str, client: &str, token: u64, by: Option<u64>) -> String {
        match self.try_renew(lock, client, token, by) {
            Ok(end) => format!("until {end} ms"),
            Err(error) => name(&error).to_string(),
        }
    }

    /// Renews a lease, and returns its new end in milliseconds since the desk was opened.
    fn try_renew(
        &mut self,
        lock: &str,
        client: &str,
        token: u64,
        by: Option<u64>,
    ) -> Result<u128, LockError> {
        let (lock, client) = (lock.to_string(), client.to_string());
        let token = FencingToken(token);
        let expires_at = self.service.renew(&lock, &client, token, by.map(ms))?;
        Ok(self.at(expires_at))
    }

    /// Whether the token is valid. Errors count as false, since an unknown lock may give either.
    fn valid(&self, lock: &str, token: u64) -> bool {
        let answer = self
            .service
            .is_valid(&lock.to_string(), FencingToken(token));
        answer.unwrap_or(false)
    }

    fn info(&self, lock: &str) -> String {
        let info = self.service.get_lock_info(&lock.to_string());
        info.map_or("nothing".to_string(), |info| self.line(&info))
    }

    fn line(&self, info: &LockInfo) -> String {
        let mut metadata: Vec<String> = info
            .metadata
            .iter()
            .map(|(key, value)| format!(" {key}={value}"))
            .collect();
        metadata.sort_unstable();
        format!(
            "{}: {} from {} ms until {} ms{}",
            info.lock_id,
            info.holder,
            self.at(info.acquired_at),
            self.at(info.expires_at),
            metadata.concat()
        )
    }

    /// The locks that are held, as "lock of client".
    fn held(&self) -> String {
        let locks = self.service.list_locks();
        sorted(locks.iter().map(|info| (&info.lock_id, &info.holder)))
    }

    fn held_by(&self, client: &str) -> String {
        let locks = self.service.list_client_locks(&client.to_string());
        sorted(locks.iter().map(|info| (&info.lock_id, &info.holder)))
    }

    fn clean_up(&mut self) -> String {
        in_order(self.service.cleanup_expired())
    }

    fn end_session(&mut self, client: &str) -> String {
        in_order(self.service.end_session(&client.to_string()))
    }

    /// Calls `tick`, and returns its events as a sorted list.
    fn tick(&mut self) -> String {
        let events = self.service.tick().into_iter().map(|event| match event {
            LockServiceEvent::LockExpired { lock_id, holder } => {
                format!("{lock_id} of {holder} expired")
            }
            LockServiceEvent::LockExpiringSoon {
                lock_id,
                holder,
                remaining,
            } => format!("{lock_id} of {holder} has {} ms", remaining.as_millis()),
        });
        in_order(events.collect())
    }

    /// Acquires a guard for a lock that should be free. Fails the test if it is refused.
    #[track_caller]
    fn guard(&mut self, lock: &str, client: &str, lease: u64) -> LockGuard {
        match self.try_guard(lock, client, lease) {
            Ok(guard) => guard,
            Err(error) => panic!(
                "{} of the free lock {lock} by {client} for {lease} ms: got [{error:?}], expected \
                 a guard",
                in_setup("acquire_with_auto_renew")
            ),
        }
    }

    fn try_guard(&mut self, lock: &str, client: &str, lease: u64) -> Result<LockGuard, LockError> {
        let client = LockClient::new(client.to_string());
        client.acquire_with_auto_renew(&mut self.service, lock.to_string(), ms(lease))
    }
}

/// Makes a call that belongs to another criterion, and returns `None` if it panics, as a `todo!()`
/// does. The scenario should then end, because the service's mutex may be poisoned.
fn side_call<T>(call: impl FnOnce() -> T) -> Option<T> {
    catch_unwind(AssertUnwindSafe(call)).ok()
}

/// Whether `call` returns on a new service, and is therefore not a `todo!()`.
fn is_written<T>(call: impl FnOnce(&mut Desk) -> T) -> bool {
    side_call(|| drop(call(&mut Desk::open()))).is_some()
}

fn has_guards() -> bool {
    is_written(|desk| {
        // If a method panics, dropping the guard could panic too, and abort the process.
        let guard = ManuallyDrop::new(desk.try_guard("door", "alice", 10_000).ok()?);
        let answers = (
            guard.fencing_token(),
            guard.time_remaining(),
            guard.handle(),
        );
        Some((answers, ManuallyDrop::into_inner(guard)))
    })
}

/// Checks a `rule` with the syllabus version's driver, if the submission has the calls that it needs.
#[track_caller]
fn check_histories(rule: driver::Rule) {
    let has_calls = is_written(|desk| {
        desk.release("door", "alice", 1);
        desk.renew("door", "alice", 1, None);
        desk.valid("door", 1)
    });
    if !has_calls {
        return;
    }
    let guards = if has_guards() {
        driver::Guards::Many
    } else {
        driver::Guards::None
    };
    driver::check(&[rule], guards, 0..79);
}

/// Returns `count` distinct lock names, starting with the edge cases.
fn names(count: usize) -> Vec<String> {
    let mut names = edge::TEXTS.map(str::to_owned).to_vec();
    names.extend((names.len()..count).map(|number| format!("lock {number}")));
    names
}

/// The number of locks in the large tests. It is below `MANY` because a submission may scan all
/// locks on every request.
const LOCK_COUNT: usize = 1_100;

const NANOSECOND: Duration = Duration::from_nanos(1);

fn in_order(mut items: Vec<String>) -> String {
    items.sort_unstable();
    items.join(", ")
}

fn sorted<'a>(held: impl Iterator<Item = (&'a String, &'a String)>) -> String {
    in_order(
        held.map(|(lock, client)| format!("{lock} of {client}"))
            .collect(),
    )
}

fn name(error: &LockError) -> &'static str {
    match error {
        LockError::NotFound(_) => "NotFound",
        LockError::NotHolder(_) => "NotHolder",
        LockError::Expired => "Expired",
        LockError::InvalidFencingToken { .. } => "InvalidFencingToken",
        LockError::LeaseTooLong { .. } => "LeaseTooLong",
        LockError::Timeout => "Timeout",
    }
}
