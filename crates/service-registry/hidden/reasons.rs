//! Chooses the rule that a report quotes when a call's result differs from the reference's.

use super::calls::{Call, Op};

/// How a comparison shows the error of a transaction. Several errors may apply, so it names none.
pub(crate) const REFUSED: &str = "refused";

/// The rule for the branch that a transaction takes. `outcome` is the reference's.
pub(crate) fn for_outcome(outcome: &str) -> &'static str {
    match outcome {
        REFUSED => {
            "A transaction is refused if its branch writes a key twice, or has an operation that \
             would be refused on its own. (1.5)"
        }
        _ => {
            "A transaction succeeds if all of its comparisons hold. An absent key has version, \
             revisions and lease 0, and no comparison with its value holds. (1.5)"
        }
    }
}

/// The rule for the result of a call. `result` is the reference's, as the report prints it.
pub(crate) fn for_result(call: &Call, result: &str) -> &'static str {
    match (result, call) {
        ("KeyNotFound", _) => "`get` of a key that does not exist fails with `KeyNotFound`. (1.3)",
        ("Internal", _) => "A revision that does not exist yet is refused with `Internal`. (1.4)",
        ("LeaseNotFound", _) => {
            "A lease that was never granted is refused with `LeaseNotFound`. (1.7)"
        }
        ("LeaseExpired", _) => {
            "A lease that has expired or was revoked is refused with `LeaseExpired`. (1.7)"
        }
        _ if result.starts_with("RevisionCompacted") => {
            "After `compact(r)`, any revision before r is refused with `RevisionCompacted`. (1.4)"
        }
        (_, Call::Op(op)) => for_operation(op),
        (_, Call::Txn { .. }) => {
            "The operations of a transaction run in order, and each sees the writes before it. All \
             of these writes share one new revision. (1.5)"
        }
        (_, Call::Compact(_)) => {
            "`compact` accepts any revision from that of the last compaction up to the current \
             one. (1.4)"
        }
        (_, Call::Watch { .. }) => {
            "A watch may start at the revision of the last compaction or at any later one, even in \
             the future. (1.4, 1.6)"
        }
        (_, Call::Grant(_)) => "`lease_grant` returns a new id that is greater than 0. (1.2)",
        (_, Call::KeepAlive(_)) => {
            "`lease_keepalive` gives a live lease its whole `granted_ttl` again, and returns its \
             `LeaseInfo`. (1.7)"
        }
        _ => "A call may use a lease from its grant until it expires or is revoked. (1.7)",
    }
}

/// The rule for the responses that watchers get after a call.
pub(crate) fn for_events(call: &Call) -> &'static str {
    match call {
        Call::Watch { .. } => {
            "A new watcher first gets the past changes of its keys from `start_revision` on, with \
             one response for each revision. (1.6)"
        }
        _ => {
            "From `start_revision` on, a watcher gets each change of its keys once, unless a \
             filter leaves it out. Each revision is one response, in the order of its writes. (1.6)"
        }
    }
}

/// The rule for which keys exist after a call, and which leases they have.
pub(crate) fn for_leased_keys(call: &Call) -> &'static str {
    match call {
        Call::Revoke(_) | Call::Pass(_) => {
            "When a lease ends, the registry deletes exactly the keys whose last `put` named that \
             lease. (1.7)"
        }
        _ => {
            "A key has the lease that its last `put` named, or none if that `put` named no lease. \
             (1.7)"
        }
    }
}

/// The rule for the current revision after a call.
pub(crate) fn for_revision(call: &Call) -> &'static str {
    match call {
        Call::Revoke(_) | Call::Pass(_) => {
            "When a lease ends, all of its keys are deleted in one revision. A lease without keys \
             takes none. (1.7)"
        }
        _ => {
            "A call raises the revision by one if it changes keys, and otherwise not at all. (1.3)"
        }
    }
}

fn for_operation(op: &Op) -> &'static str {
    match op {
        Op::Get {
            revision: Some(_), ..
        } => {
            "`get` at revision r returns the keys as they were right after r, even those that were \
             changed or deleted later. (1.4)"
        }
        Op::Get { limit: Some(_), .. } => {
            "`get` sorts the matching keys, and then returns the first `limit` of them. `count` \
             counts all matching keys. (1.2)"
        }
        Op::Get { .. } => {
            "`get` returns the matching keys as they were last written. A key's `version` counts \
             its writes since it was last created. (1.2, 1.3)"
        }
        Op::Put {
            ignore_value: true, ..
        } => {
            "With `ignore_value`, a `put` writes nothing if the key already has that value. Only a \
             `put` that writes raises the revision. (1.3)"
        }
        Op::Put {
            ignore_lease: true, ..
        } => {
            "With `ignore_lease`, a `put` writes nothing if the key exists with another lease. \
             Only a `put` that writes raises the revision. (1.3)"
        }
        Op::Put { .. } => {
            "A `put` raises the revision by one, and returns the new revision. With `prev_kv`, it \
             also returns what the key had before. (1.3)"
        }
        Op::Delete { .. } => {
            "A `delete` returns the keys that it removes. It raises the revision by one, unless it \
             finds no key. (1.3)"
        }
    }
}
