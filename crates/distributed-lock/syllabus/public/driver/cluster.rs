//! Plays the steps of a history on a service, and lets the `Model` check each answer.

use std::collections::{BTreeSet, VecDeque};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use test_kit::Run;

use super::rules::{Breach, Guarded, Model, ROUNDING, Rule, Stop, breach};
use super::service::{Grant, Service, ms};
use super::steps::{Guards, LONG, PAST_SHORT, Request, SHORT, Settings, Step};
use super::version::{self, EXPIRY, GUARDS, HOLDER_IS_OBEYED, MAX_RELEASE_MS, MAX_WAIT_MS};
use crate::{AcquireResult, LockClient, LockGuard, LockService};

const MAX_GUARDS: usize = 6;
const MAX_LOCKS: usize = 500;
/// The driver remembers this many grants, for late requests.
const MAX_GRANTS: usize = 12;
/// A history skips its remaining steps once the drops of its guards have taken this long.
const MAX_DROP_TIME: Duration = Duration::from_secs(1);
/// The milliseconds between two ticks, while a history waits with ticks.
const TICK_MS: u64 = 2;
/// The lock of a dropped guard has this many ticks in which to become free.
const RELEASE_TICKS: u64 = 1_000;

/// What the histories of one test learn about a solution.
#[derive(Default)]
pub(super) struct Shared {
    /// The time that slow guards have cost.
    pub slow_time: Mutex<Duration>,
    /// The optional methods that have panicked, and so are no longer called.
    unwritten: Mutex<BTreeSet<&'static str>>,
}

/// Plays a history in which most guards ask for the `guard_lease`, and returns its first breach.
pub(super) fn play(
    settings: &Settings,
    steps: &[Step],
    use_of_guards: Guards,
    guard_lease: u64,
    run: &Run,
    shared: &Shared,
) -> Option<Breach> {
    let mut cluster = Cluster {
        guards: Vec::new(),
        service: Service::with_config(settings.config.clone()),
        model: Model::default(),
        settings,
        grants: VecDeque::new(),
        use_of_guards,
        guard_lease,
        new_locks: Vec::new(),
        waited: 0,
        drop_time: Duration::ZERO,
        run,
        shared,
    };
    cluster.model.guards_must_last = use_of_guards == Guards::Lasting;
    match cluster.play(steps) {
        Ok(()) => None,
        Err(Stop::Breach(breach)) => Some(breach),
        Err(Stop::GivenUp) => {
            // A guard's drop might panic, on a poisoned mutex.
            std::mem::forget(cluster.guards);
            None
        }
    }
}

/// Attributes a lease that has ended early to the request or the drop that has just happened.
fn blame_request(mut stop: Stop) -> Stop {
    if let Stop::Breach(breach) = &mut stop
        && breach.rule == Rule::OneHolder
    {
        breach.rule = Rule::OnlyTheHolder;
    }
    stop
}

struct Cluster<'a> {
    guards: Vec<(LockGuard, Grant)>,
    service: Service,
    model: Model,
    settings: &'a Settings,
    /// The most recent grants, the newest first.
    grants: VecDeque<Grant>,
    use_of_guards: Guards,
    guard_lease: u64,
    new_locks: Vec<String>,
    waited: u64,
    drop_time: Duration,
    run: &'a Run,
    shared: &'a Shared,
}

impl Cluster<'_> {
    fn play(&mut self, steps: &[Step]) -> Result<(), Stop> {
        for &step in steps {
            if self.drop_time > MAX_DROP_TIME {
                break;
            }
            if self.model.guards_must_last {
                self.tick()?;
            }
            self.take(step)?;
            match step {
                Step::Vacate(_) | Step::Release(_) | Step::Renew(..) | Step::DropGuard { .. } => {
                    self.check_grants().map_err(blame_request)?;
                }
                _ => self.check_grants()?,
            }
        }
        if self.model.guards_must_last {
            self.keep_guards()
        } else {
            self.hand_over()
        }
    }

    fn take(&mut self, step: Step) -> Result<(), Stop> {
        let Settings { locks, clients, .. } = *self.settings;
        match step {
            Step::Acquire {
                lock,
                client,
                lease,
            } => self.acquire(locks[lock], clients[client], lease),
            Step::AcquireNew { client, lease } if self.new_locks.len() < MAX_LOCKS => {
                let lock = format!("job-{}", self.new_locks.len());
                self.new_locks.push(lock.clone());
                self.acquire(&lock, clients[client], Some(lease))
            }
            Step::Guard {
                lock,
                client,
                is_short,
            } => self.guard(locks[lock], clients[client], is_short),
            Step::DropGuard { age, in_panic } if !self.guards.is_empty() => {
                let count = self.guards.len();
                self.drop_guard(count - 1 - age % count, in_panic);
                Ok(())
            }
            Step::Vacate(lock) if !self.is_free(locks[lock]) => {
                let grant = self.model.leases[locks[lock]].grant.clone();
                self.release(&grant)
            }
            Step::Release(request) if !self.grants.is_empty() => {
                self.release(&self.complete(&request))
            }
            Step::Renew(request, by) if !self.grants.is_empty() => {
                self.renew(&self.complete(&request), by)
            }
            Step::Wait { millis, has_ticks } => self.wait(millis, has_ticks),
            Step::Stall { client } if self.may_wait(2 * PAST_SHORT) => {
                self.wait(PAST_SHORT, false)?;
                for lock in locks {
                    self.acquire(lock, clients[client], Some(SHORT))?;
                }
                self.wait(PAST_SHORT, true)
            }
            Step::Tick => {
                self.run.step("tick()");
                self.tick()
            }
            Step::CleanUp => {
                self.run.step("cleanup_expired()");
                self.do_chore("cleanup_expired", |service| drop(service.cleanup_expired()))
            }
            _ => Ok(()),
        }
    }

    /// Calls a `method` that a solution may not need in order to pass.
    fn do_chore(&mut self, method: &'static str, call: fn(&mut LockService)) -> Result<(), Stop> {
        let service = &mut self.service.inner;
        let unwritten = &self.shared.unwritten;
        if version::NEEDS_CLEAN_UPS {
            call(service);
        } else if !unwritten.lock().unwrap().contains(method)
            && catch_unwind(AssertUnwindSafe(|| call(service))).is_err()
        {
            unwritten.lock().unwrap().insert(method);
            return Err(Stop::GivenUp);
        }
        Ok(())
    }

    fn tick(&mut self) -> Result<(), Stop> {
        self.do_chore("tick", |service| drop(service.tick()))
    }

    fn tick_after(&mut self, millis: u64) -> Result<(), Stop> {
        self.service.time.pass(ms(millis));
        self.tick()
    }

    fn may_wait(&self, millis: u64) -> bool {
        self.waited + millis <= MAX_WAIT_MS
    }

    fn wait(&mut self, millis: u64, has_ticks: bool) -> Result<(), Stop> {
        if !self.may_wait(millis) {
            return Ok(());
        }
        self.waited += millis;
        if !has_ticks && !self.model.guards_must_last {
            self.run.step(format!("{millis} ms pass in a pause"));
            self.service.time.pause(ms(millis));
            return Ok(());
        }
        self.run.step(format!("{millis} ms pass, with ticks"));
        let end = self.service.now() + ms(millis);
        while self.service.now() < end {
            self.tick_after(TICK_MS)?;
        }
        Ok(())
    }

    /// Checks the recent grants, and the current leases of the named locks.
    fn check_grants(&mut self) -> Result<(), Stop> {
        let leases = self
            .settings
            .locks
            .iter()
            .filter_map(|lock| self.model.leases.get(*lock));
        let current: Vec<Grant> = leases.map(|lease| lease.grant.clone()).collect();
        let mut grants = self.grants.iter().chain(&current);
        grants.try_for_each(|grant| self.model.check_validity(&self.service, grant))
    }

    fn is_free(&mut self, lock: &str) -> bool {
        self.model.is_free(lock, self.service.now())
    }

    /// Whether the `client` has a lease of the `lock` that is not known to have ended.
    fn may_hold(&mut self, lock: &str, client: &str) -> bool {
        !self.is_free(lock) && self.model.leases[lock].grant.client == client
    }

    fn acquire(&mut self, lock: &str, client: &str, lease: Option<u64>) -> Result<(), Stop> {
        if self.may_hold(lock, client) {
            return lease.map_or(Ok(()), |lease| self.ask_again(lock, client, lease));
        }
        let is_due = self.is_free(lock) && lease < Some(self.settings.config.max_lease_duration);
        let grant = self.service.try_grant(lock, client, lease);
        let call = format!("try_acquire({lock:?}, {client:?}, {:?})", lease.map(ms));
        self.record(&call, grant, is_due, Guarded::No)
    }

    /// Lets a holder ask for a longer `lease`. Any answer is allowed, but the service must keep the
    /// end that it names.
    fn ask_again(&mut self, lock: &str, client: &str, lease: u64) -> Result<(), Stop> {
        let Some(held) = self.model.leases.get_mut(lock) else {
            return Ok(());
        };
        let is_longer = self.service.now() + ms(lease) >= held.grant.expires_at;
        if !version::HOLDER_MAY_ASK_AGAIN || held.guarded != Guarded::No || !is_longer {
            return Ok(());
        }
        let call = format!("try_acquire({lock:?}, {client:?}, {:?})", ms(lease));
        match self.service.ask(lock, client, Some(lease)) {
            Ok(AcquireResult::Acquired {
                fencing_token: token,
                expires_at,
            }) if token != held.grant.token => {
                let grant = Grant {
                    token,
                    expires_at,
                    ..held.grant.clone()
                };
                self.model.leases.remove(lock);
                return self.record(&call, Some(grant), false, Guarded::No);
            }
            Ok(
                AcquireResult::Acquired { expires_at, .. }
                | AcquireResult::AlreadyHeld { expires_at, .. },
            ) => {
                let left = expires_at.saturating_duration_since(self.service.now());
                self.run
                    .step(format!("{call} says that the lease has {left:?} left"));
                held.grant.expires_at = expires_at;
                held.latest_end = expires_at;
            }
            _ => self.run.step(format!("{call} is refused")),
        }
        Ok(())
    }

    fn guard(&mut self, lock: &str, client: &str, is_short: bool) -> Result<(), Stop> {
        let lease = if is_short { self.guard_lease } else { LONG };
        if self.use_of_guards == Guards::None {
            return self.acquire(lock, client, Some(lease));
        }
        if self.may_hold(lock, client) || self.guards.len() == MAX_GUARDS {
            return Ok(());
        }
        let is_due = self.is_free(lock) && lease < self.settings.config.max_lease_duration;
        let start = self.service.now();
        let owner = LockClient::new(client.into());
        let guard = owner.acquire_with_auto_renew(&mut self.service.inner, lock.into(), ms(lease));
        let grant = guard.ok().map(|guard| {
            // The length of a lease is an ordinary rule. If a guard gets a short default lease
            // instead of its long one, a busy machine may let that run out.
            let mut length = ms(lease);
            if version::NEEDS_TIME_REMAINING {
                length = length.min(guard.time_remaining());
            } else if !self.model.guards_must_last {
                length = length.min(ms(self.settings.config.default_lease_duration));
            }
            let grant = Grant {
                lock: lock.into(),
                client: client.into(),
                token: guard.fencing_token(),
                expires_at: start + length,
            };
            self.guards.push((guard, grant.clone()));
            grant
        });
        let call = format!("{client}'s acquire_with_auto_renew({lock:?}, {lease}ms)");
        self.record(&call, grant, is_due, Guarded::Yes(lease))
    }

    /// Records the result of a `call` that asked for a lock, which it must get if that `is_due`.
    fn record(
        &mut self,
        call: &str,
        grant: Option<Grant>,
        is_due: bool,
        guarded: Guarded,
    ) -> Result<(), Stop> {
        let Some(grant) = grant else {
            self.run.step(format!("{call} is refused"));
            if is_due {
                let text = format!("{call} was refused, but no client holds that lock ({EXPIRY})");
                return breach(Rule::Expiry, text);
            }
            return Ok(());
        };
        self.run.step(format!("{call} gets {:?}", grant.token));
        self.grants.push_front(grant.clone());
        self.grants.truncate(MAX_GRANTS);
        self.model.record_grant(grant, guarded, self.service.now())
    }

    fn complete(&self, request: &Request) -> Grant {
        let mut grant = self.grants[request.age % self.grants.len()].clone();
        if let Some(client) = request.other_client {
            grant.client = self.settings.clients[client].into();
        }
        if let Some(lock) = request.other_lock {
            grant.lock = self.settings.locks[lock].into();
        }
        grant.token.0 = grant.token.0.saturating_add_signed(request.token_offset);
        grant
    }

    fn release(&mut self, request: &Grant) -> Result<(), Stop> {
        let Grant {
            lock,
            client,
            token,
            ..
        } = request;
        let result = self.service.release(request);
        self.run.step(format!(
            "release({lock:?}, {client:?}, {token:?}) gives {result:?}"
        ));
        if self
            .model
            .leases
            .get(lock)
            .is_some_and(|it| it.belongs_to(request))
        {
            if !HOLDER_IS_OBEYED && result.is_err() && self.service.is_valid(request) {
                return Err(Stop::GivenUp);
            }
            self.model.leases.remove(lock);
        }
        Ok(())
    }

    fn renew(&mut self, request: &Grant, mut by: Option<u64>) -> Result<(), Stop> {
        let Grant {
            lock,
            client,
            token,
            ..
        } = request;
        if self.may_hold(lock, client) {
            let lease = &self.model.leases[lock];
            // Whether a token greater than the holder's is accepted is open. The lease of a dropped
            // guard may be left to run out, which a renewal would put off.
            let is_dropped = lease.guarded == Guarded::Dropped && lease.belongs_to(request);
            if *token > lease.grant.token || is_dropped {
                return Ok(());
            }
            // A shorter extension could end the lease before its guard is due to renew it.
            if let Guarded::Yes(length) = lease.guarded {
                by = Some(length);
            }
        }
        let result = self.service.renew(request, by);
        let now = self.service.now();
        let outcome = match &result {
            Ok(end) => format!(
                "an end in {} ms",
                end.saturating_duration_since(now).as_millis()
            ),
            Err(error) => format!("Err({error:?})"),
        };
        let call = format!("renew({lock:?}, {client:?}, {token:?}, {:?})", by.map(ms));
        self.run.step(format!("{call} gives {outcome}"));
        let Ok(end) = result else {
            return Ok(());
        };
        self.model.record_renewal(request, end)?;
        if !HOLDER_IS_OBEYED && !self.service.is_valid(request) {
            return Err(Stop::GivenUp);
        }
        Ok(())
    }

    fn drop_guard(&mut self, index: usize, in_panic: bool) {
        let (guard, grant) = self.guards.remove(index);
        let how = if in_panic { " by a panic" } else { "" };
        self.run
            .step(format!("the guard with {:?} is dropped{how}", grant.token));
        let start = Instant::now();
        let _ = catch_unwind(AssertUnwindSafe(move || {
            let _guard = guard;
            if in_panic {
                resume_unwind(Box::new(()));
            }
        }));
        // A guard may wait for its thread, but must not use up the test's time that way.
        let elapsed = start.elapsed();
        self.drop_time += elapsed;
        *self.shared.slow_time.lock().unwrap() += elapsed;
        if let Some(lease) = self.model.leases.get_mut(&grant.lock)
            && lease.belongs_to(&grant)
        {
            lease.guarded = Guarded::Dropped;
        }
    }

    /// Drops the guards that have lost their locks, and watches the others for over two leases.
    fn keep_guards(&mut self) -> Result<(), Stop> {
        for lock in self.settings.locks {
            self.guard(lock, "eve", true)?;
        }
        for index in (0..self.guards.len()).rev() {
            let grant = &self.guards[index].1;
            if !self
                .model
                .leases
                .get(&grant.lock)
                .is_some_and(|it| it.belongs_to(grant))
            {
                self.drop_guard(index, false);
            }
        }
        let millis = self.guard_lease * 22 / 10;
        self.run.step(format!(
            "up to {millis} ms pass, with a tick every {TICK_MS} ms"
        ));
        let end = self.service.now() + ms(millis);
        while self.service.now() < end {
            self.tick_after(TICK_MS)?;
            self.check_grants()?;
        }
        while !self.guards.is_empty() {
            self.drop_guard(0, false);
        }
        Ok(())
    }

    /// Ends every lease, and requires that a new client then gets every lock.
    fn hand_over(&mut self) -> Result<(), Stop> {
        while !self.guards.is_empty() {
            self.drop_guard(0, false);
            self.check_grants().map_err(blame_request)?;
        }
        let mut locks = std::mem::take(&mut self.new_locks);
        locks.extend(self.settings.locks.map(String::from));
        for lock in &locks {
            if let Some(lease) = self.model.leases.get(lock) {
                self.end_lease(&lease.grant.clone(), lease.guarded)?;
            }
            self.acquire(lock, "eve", Some(LONG))?;
        }
        self.take(Step::CleanUp)?;
        self.take(Step::Tick)?;
        self.check_grants()
    }

    fn end_lease(&mut self, grant: &Grant, guarded: Guarded) -> Result<(), Stop> {
        self.model.check_validity(&self.service, grant)?;
        if guarded == Guarded::Dropped {
            self.run
                .step(format!("ticks follow until {:?} is invalid", grant.token));
            for _ in 0..RELEASE_TICKS {
                if self.is_free(&grant.lock) {
                    return Ok(());
                }
                self.tick_after(MAX_RELEASE_MS / RELEASE_TICKS)?;
                self.model.check_validity(&self.service, grant)?;
            }
            let text = format!(
                "{:?} is still held {MAX_RELEASE_MS} ms after its guard was dropped ({GUARDS})",
                grant.lock
            );
            return breach(Rule::DroppedGuard, text);
        }

        let left = (grant.expires_at + ROUNDING).saturating_duration_since(self.service.now());
        if left < ms(15) {
            self.run
                .step(format!("the lease with {:?} runs out", grant.token));
            self.service.time.pause(left);
        } else {
            self.release(grant)?;
        }
        self.model.check_validity(&self.service, grant)
    }
}
