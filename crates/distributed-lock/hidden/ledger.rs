//! Checks the essential rules on random requests. Instead of comparing with the reference, it holds
//! the service to what it has told its clients.

use self::Kind::{
    Acquire, CleanUp, DropGuard, EndSession, Guard, Pass, Pause, Release, Renew, Tick,
};
use super::{Desk, Random, has_guards, is_written, ms, side_call};
use crate::{Clock, LockGuard};

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Rule {
    OneHolder,
    LeasesEnd,
    OnlyTheHolder,
    TokensRise,
}

const LOCKS: [&str; 2] = ["door", ""];
const CLIENTS: [&str; 3] = ["alice", "Alice", ""];

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    DropGuard,
    Release,
    Renew,
    EndSession,
    Acquire,
    Guard,
    CleanUp,
    Tick,
    Pause,
    Pass,
}

impl Kind {
    fn is_written(self) -> bool {
        match self {
            Release => is_written(|desk| desk.release("door", "alice", 1)),
            Renew => is_written(|desk| desk.renew("door", "alice", 1, None)),
            EndSession => is_written(|desk| desk.end_session("alice")),
            CleanUp => is_written(Desk::clean_up),
            Tick => is_written(Desk::tick),
            Guard | DropGuard => has_guards(),
            Acquire | Pause | Pass => true,
        }
    }
}

struct Grant {
    lock: &'static str,
    client: &'static str,
    token: u64,
    /// Until when the holder was promised the lock, in milliseconds, or 0 once it has given it up.
    end: u128,
    /// When the lease must be over, however generously the service has renewed it.
    latest_end: u128,
    was_seen_invalid: bool,
    guard: Option<LockGuard>,
}

struct Ledger {
    rule: Rule,
    desk: Desk,
    grants: Vec<Grant>,
    log: Vec<String>,
}

impl Ledger {
    /// Fails unless `holds`, but only if `rule` is the one under test.
    fn check(&self, rule: Rule, holds: bool, breach: &str) {
        assert!(
            holds || rule != self.rule,
            "{breach}, after these calls:\n  {}",
            self.log.join("\n  ")
        );
    }

    fn now(&self) -> u128 {
        self.desk.at(self.desk.clock.now())
    }

    fn acquire(&mut self, lock: &'static str, client: &'static str, lease: u64, has_alarms: bool) {
        let (token, end, guard, method);
        if has_alarms {
            guard = self.desk.try_guard(lock, client, lease).ok();
            token = guard.as_ref().map(|guard| guard.fencing_token().0);
            end = None;
            method = "acquire_with_auto_renew";
        } else {
            guard = None;
            let grant = self.desk.request(lock, client, Some(ms(lease)), &[]);
            (token, end) = grant.ok().unzip();
            method = "try_acquire";
        }
        self.log.push(format!(
            "{method}({lock:?}, {client:?}, {lease} ms): token {token:?}"
        ));
        let Some(token) = token else {
            // That asking again does not extend the holder's lease is an ordinary rule (1.6).
            for old in &mut self.grants {
                if old.lock == lock && old.client == client {
                    old.latest_end = u128::MAX;
                }
            }
            return;
        };

        for old in &self.grants {
            self.check(
                Rule::OneHolder,
                old.lock != lock || old.end <= self.now(),
                "a lock was granted although its previous lease had not ended (1.3)",
            );
            self.check(
                Rule::TokensRise,
                old.token < token,
                "the token of the last grant is not greater than all earlier tokens (1.4)",
            );
        }

        let end = end.map(|end| self.desk.at(end));
        self.grants.push(Grant {
            lock,
            client,
            token,
            end: end.unwrap_or(0),
            latest_end: end.unwrap_or(u128::MAX),
            was_seen_invalid: false,
            guard,
        });
    }

    /// Releases or renews a recent grant, drops its guard, or ends its client's session. The grant
    /// may be stale, and the request sometimes names the wrong lock, client or token.
    fn request(&mut self, kind: Kind, length: u64, random: &mut Random) -> Option<()> {
        let index = self.grants.len().saturating_sub(1 + random.below(3));
        let Some(&Grant {
            mut lock,
            mut client,
            mut token,
            ..
        }) = self.grants.get(index)
        else {
            return Some(());
        };
        match random.below(8) {
            _ if kind == DropGuard => {}
            0 => lock = LOCKS[random.below(2)],
            1 => client = CLIENTS[random.below(3)],
            2 => token = [0, token + 1, token + (1 << 32)][random.below(3)],
            _ => {}
        }

        let arguments = format!("{lock:?}, {client:?}, token {token}");
        let mut is_released = false;
        let mut renewed_until = None;
        let line = match kind {
            DropGuard if self.grants[index].guard.take().is_none() => return Some(()),
            DropGuard => format!("the guard with token {token} is dropped"),
            Release => {
                let result = self.desk.release(lock, client, token);
                is_released = result == "ok";
                format!("release({arguments}): {result}")
            }
            Renew => {
                renewed_until = self.desk.try_renew(lock, client, token, Some(length)).ok();
                format!("renew({arguments}, {length} ms): until {renewed_until:?} ms")
            }
            _ => {
                let released = side_call(|| self.desk.end_session(client))?;
                format!("end_session({client:?}): [{released}]")
            }
        };
        self.log.push(line);

        // Only the leases that the request belongs to may have changed.
        for index in 0..self.grants.len() {
            let grant = &self.grants[index];
            let is_own = grant.client == client
                && (kind == EndSession || (grant.lock, grant.token) == (lock, token));
            let is_valid = self.desk.valid(grant.lock, grant.token);
            let is_renewed = grant.lock == lock && renewed_until.is_some();
            self.check(
                Rule::OnlyTheHolder,
                is_own || grant.was_seen_invalid || (is_valid && !is_renewed),
                "the last call changed the lease of a grant that it does not belong to (1.3)",
            );

            let grant = &mut self.grants[index];
            if kind != Renew && (is_own || !is_valid) {
                grant.end = 0;
            }
            if is_own && is_released {
                grant.latest_end = 0;
            } else if kind == Renew && (is_own || is_renewed) {
                let told = renewed_until.unwrap_or(0);
                grant.latest_end = grant.latest_end.saturating_add(length.into()).max(told);
                if is_own && is_valid {
                    grant.end = grant.end.max(told);
                }
            }
        }
        Some(())
    }

    /// Returns `None` if the run cannot go on, as after a panic in a call that no essential rule
    /// needs.
    fn step(&mut self, kind: Kind, random: &mut Random) -> Option<()> {
        let length = [10, 10, 20, 60, 300_001][random.below(5)];
        match kind {
            DropGuard | Release | Renew | EndSession => self.request(kind, length, random)?,
            Acquire | Guard => self.acquire(
                LOCKS[random.below(2)],
                CLIENTS[random.below(3)],
                length,
                kind == Guard,
            ),
            CleanUp => {
                side_call(|| self.desk.clean_up())?;
                self.log.push("cleanup_expired()".to_owned());
            }
            Tick => {
                side_call(|| self.desk.tick())?;
                self.log.push("tick()".to_owned());
            }
            Pause => {
                self.desk.clock.pause(ms(length));
                self.log
                    .push(format!("{length} ms pass, and no alarm runs yet"));
            }
            Pass => {
                self.desk.pass(5);
                self.log.push("5 ms pass".to_owned());
            }
        }

        // Grants with the same lock and token cannot be told apart, and `TokensRise` reports them.
        if let [earlier @ .., last] = &self.grants[..]
            && earlier
                .iter()
                .any(|old| (old.lock, old.token) == (last.lock, last.token))
        {
            return None;
        }
        Some(())
    }

    /// Checks that no lease is valid after its end, and records the renewals that guards have made.
    fn check_leases(&mut self) {
        for index in 0..self.grants.len() {
            let grant = &self.grants[index];
            let token = grant.token;
            let is_valid = self.desk.valid(grant.lock, token);
            self.check(
                Rule::LeasesEnd,
                !is_valid || (!grant.was_seen_invalid && self.now() < grant.latest_end),
                &format!("token {token} is valid, though its lease has ended (1.3)"),
            );

            let grant = &mut self.grants[index];
            grant.was_seen_invalid |= !is_valid;
            if is_valid && let Some(handle) = grant.guard.as_ref().and_then(LockGuard::handle) {
                grant.end = grant.end.max(self.desk.at(handle.expires_at));
            }
        }
    }
}

/// Checks `rule` on all kinds of calls that the submission has written. Scripted tests need the rest.
pub(super) fn check_random_requests(rule: Rule) {
    let mut written = vec![
        DropGuard, Release, Renew, EndSession, Acquire, Guard, CleanUp, Tick, Pause, Pass,
    ];
    written.retain(|kind| kind.is_written());
    let can_check_leases = is_written(|desk| desk.valid("door", 1));

    let mut random = Random::of("ledger");
    for _ in 0..150 {
        // Each run leaves out some kinds of calls, but never `try_acquire`.
        let mut kinds = written.clone();
        kinds.retain(|_| random.below(3) > 0);
        kinds.push(Acquire);
        let mut ledger = Ledger {
            rule,
            desk: Desk::open(),
            grants: Vec::new(),
            log: Vec::new(),
        };
        for _ in 0..25 {
            let kind = kinds[random.below(kinds.len())];
            if ledger.step(kind, &mut random).is_none() {
                // A guard's drop might panic too, on a poisoned mutex.
                std::mem::forget(ledger);
                break;
            }
            if can_check_leases {
                ledger.check_leases();
            }
        }
    }
}
