//! Checks the essential rules on random requests. Instead of comparing with the reference, it holds
//! the service to what it has told its clients.

use test_kit::{Run, for_histories};

use super::requests::Kind::{
    Acquire, CleanUp, DropGuard, EndSession, Guard, NextAlarm, NextExpiry, Pass, Pause, Release,
    Renew, Tick,
};
use super::requests::{Step, Wrong, draw_history, written_kinds};
use super::{Desk, NANOSECOND, is_written, ms, side_call};
use crate::{Clock, LockGuard};

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Rule {
    OneHolder,
    LeasesEnd,
    OnlyTheHolder,
    TokensRise,
}

/// Time jumps to the end of a lease only if that is this near, since guards renew all the way.
const MAX_JUMP_MS: u128 = 100;

/// Why a history ends before its last step.
enum Stop {
    Breach(String),
    /// The history cannot be judged, as after a panic in a call that no essential rule needs.
    GivenUp,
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

struct Ledger<'a> {
    rule: Rule,
    desk: Desk,
    grants: Vec<Grant>,
    run: &'a Run,
}

impl Ledger<'_> {
    /// Fails unless `holds`, but only if `rule` is the one under test.
    fn check(&self, rule: Rule, holds: bool, breach: &str) -> Result<(), Stop> {
        if holds || rule != self.rule {
            return Ok(());
        }
        Err(Stop::Breach(format!("{breach}, after these calls")))
    }

    /// Returns the index of a recent grant, if there is any.
    fn recent(&self, age: usize) -> Option<usize> {
        Some(self.grants.len().checked_sub(1)?.saturating_sub(age))
    }

    fn now(&self) -> u128 {
        self.desk.at(self.desk.clock.now())
    }

    fn acquire(&mut self, step: &Step) -> Result<(), Stop> {
        let (lock, client) = match self.recent(step.age) {
            Some(index) if step.repeats_grant => {
                (self.grants[index].lock, self.grants[index].client)
            }
            _ => (step.lock, step.client),
        };
        let lease = step.length;
        let (token, end, guard, method);
        if step.kind == Guard {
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
        self.run.step(format!(
            "{method}({lock:?}, {client:?}, {lease} ms): token {token:?}"
        ));
        let Some(token) = token else {
            // That asking again does not extend the holder's lease is an ordinary rule (1.6).
            for old in &mut self.grants {
                if old.lock == lock && old.client == client {
                    old.latest_end = u128::MAX;
                }
            }
            return Ok(());
        };

        for old in &self.grants {
            self.check(
                Rule::OneHolder,
                old.lock != lock || old.end <= self.now(),
                "a lock was granted although its previous lease had not ended (1.3)",
            )?;
            self.check(
                Rule::TokensRise,
                old.token < token,
                "the token of the last grant is not greater than all earlier tokens (1.4)",
            )?;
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
        Ok(())
    }

    /// Releases or renews a recent grant, drops its guard, or ends its client's session. The grant
    /// may be stale, and the request sometimes names the wrong lock, client or token.
    fn request(&mut self, step: &Step) -> Result<(), Stop> {
        let Step { kind, length, .. } = *step;
        let Some(index) = self.recent(step.age) else {
            return Ok(());
        };
        let Grant {
            mut lock,
            mut client,
            mut token,
            ..
        } = self.grants[index];
        match step.wrong {
            _ if kind == DropGuard => {}
            Some(Wrong::Lock) => lock = step.lock,
            Some(Wrong::Client) => client = step.client,
            Some(Wrong::TokenOfZero) => token = 0,
            Some(Wrong::TokenPlus(offset)) => token += offset,
            None => {}
        }

        let arguments = format!("{lock:?}, {client:?}, token {token}");
        let mut is_released = false;
        let mut renewed_until = None;
        let line = match kind {
            DropGuard if self.grants[index].guard.take().is_none() => return Ok(()),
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
                let released = side_call(|| self.desk.end_session(client)).ok_or(Stop::GivenUp)?;
                format!("end_session({client:?}): [{released}]")
            }
        };
        self.run.step(line);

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
            )?;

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
        Ok(())
    }

    /// Lets time pass until `end`, if there is one. All calls are made at whole milliseconds.
    fn pass_until(&self, end: Option<u128>) {
        if let Some(end) = end {
            let length = end.saturating_sub(self.now()) as u64;
            self.run.step(format!("{length} ms pass"));
            self.desk.pass(length);
        }
    }

    fn take(&mut self, step: &Step) -> Result<(), Stop> {
        let now = self.now();
        match step.kind {
            DropGuard | Release | Renew | EndSession => self.request(step)?,
            Acquire | Guard => self.acquire(step)?,
            CleanUp => {
                side_call(|| self.desk.clean_up()).ok_or(Stop::GivenUp)?;
                self.run.step("cleanup_expired()");
            }
            Tick => {
                side_call(|| self.desk.tick()).ok_or(Stop::GivenUp)?;
                self.run.step("tick()");
            }
            Pause => {
                self.desk.clock.pause(ms(step.length));
                let text = format!("{} ms pass, and no alarm runs yet", step.length);
                self.run.step(text);
            }
            Pass => self.pass_until(Some(now + 5)),
            NextAlarm => {
                let alarm = self.desk.clock.next_alarm();
                self.pass_until(alarm.map(|alarm| self.desk.at(alarm + ms(1) - NANOSECOND)));
            }
            NextExpiry => {
                let ends = self.grants.iter().map(|grant| grant.end);
                self.pass_until(
                    ends.filter(|&end| now < end && end <= now + MAX_JUMP_MS)
                        .min(),
                );
            }
        }

        // Grants with the same lock and token cannot be told apart, and `TokensRise` reports them.
        if let [earlier @ .., last] = &self.grants[..]
            && earlier
                .iter()
                .any(|old| (old.lock, old.token) == (last.lock, last.token))
        {
            return Err(Stop::GivenUp);
        }
        Ok(())
    }

    /// Checks that no lease is valid after its end, and records the renewals that guards have made.
    fn check_leases(&mut self) -> Result<(), Stop> {
        for index in 0..self.grants.len() {
            let grant = &self.grants[index];
            let token = grant.token;
            let is_valid = self.desk.valid(grant.lock, token);
            self.check(
                Rule::LeasesEnd,
                !is_valid || (!grant.was_seen_invalid && self.now() < grant.latest_end),
                &format!("token {token} is valid, though its lease has ended (1.3)"),
            )?;

            let grant = &mut self.grants[index];
            grant.was_seen_invalid |= !is_valid;
            if is_valid && let Some(handle) = grant.guard.as_ref().and_then(LockGuard::handle) {
                grant.end = grant.end.max(self.desk.at(handle.expires_at));
            }
        }
        Ok(())
    }
}

/// Checks `rule` on all kinds of calls that the submission has written. Scripted tests need the rest.
pub(super) fn check_random_requests(rule: Rule) {
    let written = written_kinds();
    let can_check_leases = is_written(|desk| desk.valid("door", 1));

    let draw = |run: &Run| draw_history(run, &written);
    for_histories(200, draw, |settings, steps, run| {
        let mut ledger = Ledger {
            rule,
            desk: Desk::with_margin(settings.renewal_margin),
            grants: Vec::new(),
            run,
        };
        let outcome = steps.iter().try_for_each(|step| {
            ledger.take(step)?;
            if can_check_leases {
                ledger.check_leases()?;
            }
            Ok(())
        });
        match outcome {
            Ok(()) => Ok(()),
            Err(Stop::Breach(breach)) => Err(breach),
            Err(Stop::GivenUp) => {
                // A guard's drop might panic too, on a poisoned mutex.
                std::mem::forget(ledger);
                Ok(())
            }
        }
    });
}
