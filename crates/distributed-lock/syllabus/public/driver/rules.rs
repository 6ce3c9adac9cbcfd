//! What the holders of a service's locks may rely on, and the checks that follow from it.
//!
//! The service may read the real clock, so each check reads the time before and after the call. If a
//! lease may have ended in between, either answer is right, so a busy machine causes no failure.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use super::service::{Grant, Service};
use super::version::{EXPIRY, GUARDS, ONE_HOLDER, RENEWAL_MAY_SHORTEN, RENEWING, TOKENS};
use crate::FencingToken;

/// A service may round its times by this much.
pub(super) const ROUNDING: Duration = Duration::from_millis(2);

/// The parts of the essential rules that a history can tell apart.
#[derive(Clone, Copy, PartialEq)]
pub enum Rule {
    /// A held lock is not granted again, and its lease does not end early.
    OneHolder,
    /// A request or a guard affects only the grant that it belongs to.
    OnlyTheHolder,
    Tokens,
    /// A lease that has ended stays invalid, and the next client gets the lock.
    Expiry,
    /// The lock of a dropped guard becomes free.
    DroppedGuard,
    LiveGuard,
}

pub(super) struct Breach {
    pub rule: Rule,
    pub text: String,
}

/// Why a history ends before its last step.
pub(super) enum Stop {
    Breach(Breach),
    /// The service has broken an ordinary rule, after which the history cannot be judged.
    GivenUp,
}

pub(super) fn breach(rule: Rule, text: String) -> Result<(), Stop> {
    Err(Stop::Breach(Breach { rule, text }))
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Guarded {
    No,
    /// The guard renews the lease by this many milliseconds.
    Yes(u64),
    Dropped,
}

/// The latest grant of a lock. It is forgotten once it is known to have ended.
pub(super) struct Lease {
    pub grant: Grant,
    pub guarded: Guarded,
    /// When the lease must be over, unless it has a guard.
    pub latest_end: Instant,
}

impl Lease {
    fn is_surely_held(&self, now: Instant) -> bool {
        self.guarded != Guarded::Dropped && now + ROUNDING < self.grant.expires_at
    }

    fn is_surely_over(&self, now: Instant) -> bool {
        self.guarded == Guarded::No && now > self.latest_end + ROUNDING
    }

    pub fn belongs_to(&self, request: &Grant) -> bool {
        self.grant.client == request.client && self.grant.token == request.token
    }
}

#[derive(Default)]
pub(super) struct Model {
    pub leases: BTreeMap<String, Lease>,
    /// Whether the service is ticked so often that no guard may lose its lock.
    pub guards_must_last: bool,
    last_token: Option<FencingToken>,
}

impl Model {
    /// Forgets the lease of the `lock` if it has expired, and returns whether the lock is free.
    pub fn is_free(&mut self, lock: &str, now: Instant) -> bool {
        if self
            .leases
            .get(lock)
            .is_some_and(|it| it.is_surely_over(now))
        {
            self.leases.remove(lock);
        }
        !self.leases.contains_key(lock)
    }

    /// Records a `grant` whose call has returned `now`.
    pub fn record_grant(
        &mut self,
        grant: Grant,
        guarded: Guarded,
        now: Instant,
    ) -> Result<(), Stop> {
        let Grant { lock, token, .. } = grant.clone();
        if let Some(old) = self.leases.get(&lock) {
            self.check_may_have_ended(old, &format!("{} was granted {lock:?}", grant.client), now)?;
        }
        if let Some(last) = self.last_token.filter(|last| *last >= token) {
            let text = format!("{lock:?} was granted with {token:?}, after a grant with {last:?}");
            return breach(
                Rule::Tokens,
                format!("{text}; each token must be greater ({TOKENS})"),
            );
        }
        self.last_token = Some(token);
        let latest_end = grant.expires_at;
        self.leases.insert(
            lock,
            Lease {
                grant,
                guarded,
                latest_end,
            },
        );
        Ok(())
    }

    /// Checks that the `lease` may be over, as the `observation` shows it to be.
    fn check_may_have_ended(
        &self,
        lease: &Lease,
        observation: &str,
        now: Instant,
    ) -> Result<(), Stop> {
        let holder = &lease.grant.client;
        if lease.is_surely_held(now) {
            let left = (lease.grant.expires_at - now).as_millis();
            let text =
                format!("{observation}, but {holder}'s lease has {left} ms left ({ONE_HOLDER})");
            return breach(Rule::OneHolder, text);
        }
        if let Guarded::Yes(length) = lease.guarded
            && self.guards_must_last
        {
            let text = format!(
                "{observation}, but {holder}'s guard for {length} ms is alive, and must keep \
                 renewing its lease ({GUARDS})"
            );
            return breach(Rule::LiveGuard, text);
        }
        Ok(())
    }

    /// Checks what `is_valid` says about a `grant`, which may be a current or a former one.
    pub fn check_validity(&mut self, service: &Service, grant: &Grant) -> Result<(), Stop> {
        let Grant { lock, token, .. } = grant;
        self.is_free(lock, service.now());
        let is_valid = service.is_valid(grant);
        match self.leases.get(lock).filter(|it| it.grant.token == *token) {
            Some(lease) if !is_valid => {
                let observation = format!("is_valid rejects {token:?} of {lock:?}");
                self.check_may_have_ended(lease, &observation, service.now())?;
                self.leases.remove(lock);
                Ok(())
            }
            None if is_valid => {
                let text = format!(
                    "is_valid accepts {token:?} of {lock:?}, whose lease has expired or been \
                     released ({EXPIRY})"
                );
                breach(Rule::Expiry, text)
            }
            _ => Ok(()),
        }
    }

    /// Records that `renew` has accepted a `request`, and has promised this `end`.
    pub fn record_renewal(&mut self, request: &Grant, end: Instant) -> Result<(), Stop> {
        let Grant {
            lock,
            client,
            token,
            ..
        } = request;
        let accepted = format!("renew accepted {token:?} of {lock:?} from {client}");
        match self.leases.get_mut(lock) {
            None => breach(
                Rule::Expiry,
                format!("{accepted}, but that lease has ended ({EXPIRY})"),
            ),
            Some(lease) if !lease.belongs_to(request) => {
                let Grant { client, token, .. } = &lease.grant;
                let text =
                    format!("{accepted}, but the holder is {client}, with {token:?} ({RENEWING})");
                breach(Rule::OnlyTheHolder, text)
            }
            Some(lease) => {
                // A guard's next renewal may count from its own time, and so shorten the lease.
                lease.grant.expires_at = match lease.guarded {
                    Guarded::No => end,
                    _ => end.min(lease.grant.expires_at),
                };
                if RENEWAL_MAY_SHORTEN || end > lease.latest_end {
                    lease.latest_end = end;
                }
                Ok(())
            }
        }
    }
}
