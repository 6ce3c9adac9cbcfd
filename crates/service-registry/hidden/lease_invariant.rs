//! Checks that keys live as long as their lease, and no longer.

use std::collections::BTreeMap;

use tokio::time::{Duration, Instant};

use super::calls::{Call, Op};
use super::sides::submission_side::Caller;
use super::snapshots::{Change, Outcome, Step};

/// How long after its deadline a lease may still exist (1.7).
const GRACE: Duration = Duration::from_secs(1);

struct Lease {
    ttl: Duration,
    /// The earliest time at which the lease may expire.
    deadline: Instant,
    /// Whether the lease has certainly ended, so that its keys must be gone.
    has_ended: bool,
}

/// The leases and their keys, as they follow from the calls so far.
#[derive(Default)]
pub(crate) struct LeaseModel {
    /// The leases in the order of their grants.
    leases: Vec<Lease>,
    /// The grant that each key was last written with, if any.
    owners: BTreeMap<String, Option<usize>>,
}

impl LeaseModel {
    pub(crate) async fn update_and_check(
        &mut self,
        caller: &Caller,
        step: Step<'_>,
    ) -> Result<(), String> {
        let now = Instant::now();
        self.update_leases(caller, step, now).await;

        for Change { key, value } in step.after.changes_since(step.before) {
            if value.is_some() {
                let lease = step.after.keys[&key].lease;
                let reported = caller.leases.iter().position(|id| Some(*id) == lease);
                let owner = self.new_owner(step.call, &key, reported);
                self.owners.insert(key, owner);
            } else if !may_delete(step.call, &key) && !self.may_have_expired(&key, now) {
                return Err(format!(
                    "{key:?} is gone, but it should still exist, because its last `put` named \
                     either no lease or a lease that is still alive (1.7)"
                ));
            }
        }

        for key in step.after.keys.keys() {
            if let Some(grant) = self.owners[key]
                && self.leases.get(grant).is_none_or(|lease| lease.has_ended)
            {
                return Err(format!(
                    "{key:?} still exists, but it should have been deleted, because the lease of \
                     grant {grant} is not alive (1.7)"
                ));
            }
        }
        Ok(())
    }

    async fn update_leases(&mut self, caller: &Caller, step: Step<'_>, now: Instant) {
        for (grant, id) in caller.leases.iter().enumerate() {
            // Only the leases of services need `lease_info`, since their TTL is not essential.
            let info = async || caller.registry.lease_info(*id).await;
            if grant == self.leases.len() {
                let ttl = match *step.call {
                    Call::Grant(ttl) => Duration::from_secs(ttl),
                    _ => info().await.map_or(Duration::ZERO, |info| info.granted_ttl),
                };
                self.leases.push(Lease {
                    ttl,
                    deadline: now + ttl,
                    has_ended: false,
                });
            }

            let lease = &mut self.leases[grant];
            if now > lease.deadline + GRACE {
                lease.has_ended = true;
            }
            // During the grace period, the registry may either accept or refuse a call.
            let is_in_time = now < lease.deadline;
            let is_accepted = step.outcome == Outcome::Succeeded;
            match *step.call {
                Call::Revoke(named) if named == grant && is_in_time => lease.has_ended = true,
                Call::KeepAlive(named) if named == grant && (is_in_time || is_accepted) => {
                    lease.deadline = now + lease.ttl;
                }
                // Other tests check which lease these calls end.
                Call::Register { .. } | Call::Deregister if is_in_time && info().await.is_err() => {
                    lease.has_ended = true;
                }
                _ => {}
            }
        }
    }

    /// Returns the grant that `call` has written `key` with, if any. What `ignore_lease` does is
    /// not essential, so with that option the grant that the registry has `reported` counts.
    fn new_owner(&self, call: &Call, key: &str, reported: Option<usize>) -> Option<usize> {
        for operation in call.operations().iter().rev() {
            if let Op::Put {
                key: named,
                lease,
                ignore_lease,
                ..
            } = *operation
                && named == key
            {
                return if ignore_lease { reported } else { lease };
            }
        }
        // The call is a registration, which has granted the latest lease.
        self.leases.len().checked_sub(1)
    }

    fn may_have_expired(&self, key: &str, now: Instant) -> bool {
        let Some(grant) = self.owners[key] else {
            return false;
        };
        let lease = self.leases.get(grant);
        lease.is_none_or(|lease| lease.has_ended || now >= lease.deadline)
    }
}

/// Whether `call` itself may have deleted `key`. Any `delete` counts, since one that removes the
/// wrong keys breaks no rule of leases.
fn may_delete(call: &Call, key: &str) -> bool {
    match call {
        Call::Register { .. } | Call::Deregister => key.starts_with("/services/"),
        _ => call
            .operations()
            .iter()
            .any(|op| matches!(op, Op::Delete { .. })),
    }
}
