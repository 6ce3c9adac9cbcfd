//! Checks the essential rules on random requests. Instead of comparing with the reference, it holds
//! the service to what it has told its clients.

use self::Kind::{
    Acquire, CleanUp, DropGuard, EndSession, Guard, Pass, Pause, Release, Renew, Tick,
};
use super::{Desk, Random, ms};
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

struct Grant {
    lock: &'static str,
    client: &'static str,
    token: u64,
    /// When the lease ends in milliseconds, as last reported by the service, or 0 once the client
    /// has given up the lock.
    end: u128,
    was_seen_invalid: bool,
    has_alarms: bool,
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

    /// The token and the end of the current lease.
    fn lease(&self, lock: &str) -> Option<(u64, u128)> {
        let info = self.desk.service.get_lock_info(&lock.to_owned())?;
        Some((info.fencing_token.0, self.desk.at(info.expires_at)))
    }

    fn acquire(&mut self, lock: &'static str, client: &'static str, lease: u64, has_alarms: bool) {
        let (token, guard, method) = if has_alarms {
            let guard = self.desk.try_guard(lock, client, lease).ok();
            (
                guard.as_ref().map(|guard| guard.fencing_token().0),
                guard,
                "acquire_with_auto_renew",
            )
        } else {
            (self.desk.ask(lock, client, lease).ok(), None, "try_acquire")
        };
        self.log.push(format!(
            "{method}({lock:?}, {client:?}, {lease} ms): token {token:?}"
        ));
        let Some(token) = token else { return };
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
        let end = self
            .lease(lock)
            .map_or(self.now() + u128::from(lease), |(_, end)| end);
        self.grants.push(Grant {
            lock,
            client,
            token,
            end,
            was_seen_invalid: false,
            has_alarms,
            guard,
        });
    }

    /// Releases or renews a recent grant, drops its guard, or ends its client's session. The grant
    /// may be stale, and the request sometimes names the wrong lock, client or token.
    fn request(&mut self, kind: Kind, length: u64, random: &mut Random) {
        let index = self.grants.len().saturating_sub(1 + random.below(3));
        let Some(&Grant {
            mut lock,
            mut client,
            mut token,
            ..
        }) = self.grants.get(index)
        else {
            return;
        };
        match random.below(8) {
            _ if kind == DropGuard => {}
            0 => lock = LOCKS[random.below(2)],
            1 => client = CLIENTS[random.below(3)],
            2 => token = [0, token + 1, token + (1 << 32)][random.below(3)],
            _ => {}
        }

        let before = LOCKS.map(|lock| self.lease(lock));
        let arguments = format!("{lock:?}, {client:?}, token {token}");
        let line = match kind {
            DropGuard if self.grants[index].guard.take().is_none() => return,
            DropGuard => format!("the guard with token {token} is dropped"),
            Release => format!(
                "release({arguments}): {}",
                self.desk.release(lock, client, token)
            ),
            Renew => format!(
                "renew({arguments}, {length} ms): {}",
                self.desk.renew(lock, client, token, Some(length))
            ),
            _ => format!(
                "end_session({client:?}): [{}]",
                self.desk.end_session(client)
            ),
        };
        self.log.push(line);

        // Only the leases that the request belongs to may have changed.
        for index in 0..self.grants.len() {
            let grant = &self.grants[index];
            let is_own = grant.client == client
                && (kind == EndSession || (grant.lock, grant.token) == (lock, token));
            let before = before[usize::from(grant.lock == LOCKS[1])];
            if grant.end <= self.now() || before.is_none_or(|(held, _)| held != grant.token) {
                continue;
            }
            let after = self.lease(grant.lock);
            self.check(
                Rule::OnlyTheHolder,
                is_own || after == before,
                "the last call changed the lease of a grant that it does not belong to (1.3)",
            );
            if is_own {
                let unlisted = if kind == Renew { grant.end } else { 0 };
                self.grants[index].end = after.map_or(unlisted, |(_, end)| end);
            }
        }
    }

    fn step(&mut self, kind: Kind, random: &mut Random) {
        let length = [10, 10, 20, 60, 300_001][random.below(5)];
        match kind {
            DropGuard | Release | Renew | EndSession => self.request(kind, length, random),
            Acquire | Guard => self.acquire(
                LOCKS[random.below(2)],
                CLIENTS[random.below(3)],
                length,
                kind == Guard,
            ),
            CleanUp => {
                self.desk.clean_up();
                self.log.push("cleanup_expired()".to_owned());
            }
            Tick => {
                self.desk.tick();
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
        self.check_leases();
    }

    /// Checks that no lease is valid after its end, and records the renewals that guards have made.
    fn check_leases(&mut self) {
        for index in 0..self.grants.len() {
            let grant = &self.grants[index];
            let end = match self.lease(grant.lock) {
                Some((token, end)) if grant.has_alarms && token == grant.token => end,
                _ => grant.end,
            };
            let is_valid = self.desk.valid(grant.lock, grant.token);
            if is_valid && (grant.was_seen_invalid || end <= self.now()) {
                self.check(
                    Rule::LeasesEnd,
                    false,
                    &format!(
                        "token {} is valid, though its lease has ended (1.3)",
                        grant.token
                    ),
                );
            }
            self.grants[index].end = end;
            self.grants[index].was_seen_invalid |= !is_valid;
        }
    }
}

pub(super) fn check_random_requests(rule: Rule) {
    let mut random = Random::of("ledger");
    for _ in 0..150 {
        // Each run leaves out some kinds of calls, but never `try_acquire`.
        let mut kinds = vec![
            DropGuard, Release, Renew, EndSession, Acquire, Guard, CleanUp, Tick, Pause, Pass,
        ];
        kinds.retain(|_| random.below(3) > 0);
        kinds.push(Acquire);
        let mut ledger = Ledger {
            rule,
            desk: Desk::open(),
            grants: Vec::new(),
            log: Vec::new(),
        };
        for _ in 0..25 {
            ledger.step(kinds[random.below(kinds.len())], &mut random);
        }
    }
}
