//! Random calls to the keys of a registry, and how a failing test prints them.

use std::fmt::{Debug, Formatter, Result};

use testbed::strategy::{
    BoxedStrategy, Just, Strategy, any, bool, edge, option::of, option::weighted, prop_oneof,
    select, vec,
};

/// A call that a transaction can contain.
#[derive(Clone)]
pub(crate) enum Op {
    Get {
        key: &'static str,
        prefix: bool,
        revision: Option<u64>,
        limit: Option<usize>,
        keys_only: bool,
        descend: bool,
    },
    Put {
        key: &'static str,
        value: &'static str,
        /// The lease, as its index in the order of the grants.
        lease: Option<usize>,
        prev_kv: bool,
        ignore_value: bool,
        ignore_lease: bool,
    },
    Delete {
        key: &'static str,
        prefix: bool,
    },
}

/// A property of a key, with the value to compare it with.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Target {
    Version(u64),
    CreateRevision(u64),
    ModRevision(u64),
    Value(&'static str),
    /// Compares with the lease of the first grant if `true`, and otherwise with 0 (no lease).
    Lease(bool),
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum Relation {
    Equal,
    Greater,
    Less,
    NotEqual,
}

/// A key, and the condition that a transaction sets for it.
pub(crate) type Comparison = (&'static str, Target, Relation);

#[derive(Clone)]
pub(crate) enum Call {
    Op(Op),
    Txn {
        compare: Vec<Comparison>,
        success: Vec<Op>,
        failure: Vec<Op>,
    },
    Compact(u64),
    Watch {
        key: &'static str,
        prefix: bool,
        start_revision: Option<u64>,
        prev_kv: bool,
        no_put: bool,
        no_delete: bool,
    },
    /// Grants a lease with this TTL, in seconds.
    Grant(u64),
    /// Revokes the lease with this index in the order of the grants.
    Revoke(usize),
    /// Renews the lease with this index in the order of the grants.
    KeepAlive(usize),
    /// Lets this many seconds pass.
    Pass(u64),
    /// Registers a service, always with the same id and namespace. This counts as a grant.
    Register {
        has_new_name: bool,
    },
    Deregister,
}

impl Call {
    /// The operations that the call runs if it succeeds.
    pub(crate) fn operations(&self) -> &[Op] {
        match self {
            Self::Op(op) => std::slice::from_ref(op),
            Self::Txn { success, .. } => success,
            _ => &[],
        }
    }

    /// Returns the call with no lease in its writes, or `None` if it is about a lease.
    pub(crate) fn without_leases(mut self) -> Option<Self> {
        let operations = match &mut self {
            Self::Op(op) => vec![op],
            Self::Txn {
                success, failure, ..
            } => success.iter_mut().chain(failure).collect(),
            Self::Compact(_) | Self::Watch { .. } | Self::Pass(_) => Vec::new(),
            _ => return None,
        };
        for operation in operations {
            if let Op::Put { lease, .. } = operation {
                *lease = None;
            }
        }
        Some(self)
    }
}

fn flag(is_set: bool, name: &str) -> Option<String> {
    is_set.then(|| name.to_owned())
}

/// Writes a call with its key, and those of its other arguments that are set.
fn write_call(
    f: &mut Formatter<'_>,
    name: &str,
    key: &str,
    arguments: &[Option<String>],
) -> Result {
    write!(f, "{name}({key:?}")?;
    for argument in arguments.iter().flatten() {
        write!(f, ", {argument}")?;
    }
    write!(f, ")")
}

impl Debug for Op {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match *self {
            Self::Get {
                key,
                prefix,
                revision,
                limit,
                keys_only,
                descend,
            } => {
                let arguments = [
                    flag(prefix, "prefix"),
                    revision.map(|revision| format!("revision {revision}")),
                    limit.map(|limit| format!("limit {limit}")),
                    flag(keys_only, "keys_only"),
                    flag(descend, "Descend"),
                ];
                write_call(f, "get", key, &arguments)
            }
            Self::Put {
                key,
                value,
                lease,
                prev_kv,
                ignore_value,
                ignore_lease,
            } => {
                let arguments = [
                    Some(format!("{value:?}")),
                    lease.map(|grant| format!("lease of grant {grant}")),
                    flag(prev_kv, "prev_kv"),
                    flag(ignore_value, "ignore_value"),
                    flag(ignore_lease, "ignore_lease"),
                ];
                write_call(f, "put", key, &arguments)
            }
            Self::Delete { key, prefix } => write_call(f, "delete", key, &[flag(prefix, "prefix")]),
        }
    }
}

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Op(op) => write!(f, "{op:?}"),
            Self::Txn {
                compare,
                success,
                failure,
            } => write!(f, "txn(if {compare:?} then {success:?} else {failure:?})"),
            Self::Compact(revision) => write!(f, "compact({revision})"),
            Self::Watch {
                key,
                prefix,
                start_revision,
                prev_kv,
                no_put,
                no_delete,
            } => {
                let arguments = [
                    flag(*prefix, "prefix"),
                    start_revision.map(|start| format!("start_revision {start}")),
                    flag(*prev_kv, "prev_kv"),
                    flag(*no_put, "NoPut"),
                    flag(*no_delete, "NoDelete"),
                ];
                write_call(f, "watch", key, &arguments)
            }
            Self::Grant(ttl) => write!(f, "lease_grant({ttl} s)"),
            Self::Revoke(grant) => write!(f, "lease_revoke(grant {grant})"),
            Self::KeepAlive(grant) => write!(f, "lease_keepalive(grant {grant})"),
            Self::Register { has_new_name: true } => {
                write!(f, "register_service(id 1, a new name)")
            }
            Self::Register { .. } => write!(f, "register_service(id 1, web)"),
            Self::Deregister => write!(f, "deregister_service(id 1)"),
            Self::Pass(seconds) => write!(f, "{seconds} s pass"),
        }
    }
}

/// Draws from a few keys, some of which are prefixes of others.
pub(crate) fn keys() -> BoxedStrategy<&'static str> {
    let ordinary = select(vec!["a", "a", "a/x", "a/y", "ab", "b", "b"]);
    edge::or(ordinary, vec!["A", "a/", "a ", "aé", "a\u{10ffff}x"])
}

/// Draws a value for [`bytes`], which turns the last two into invalid UTF-8.
pub(crate) fn values() -> BoxedStrategy<&'static str> {
    edge::or(select(vec!["1", "2"]), vec!["", "", "10", "þ", "ÿ"])
}

/// Encodes a value as Latin-1, with one byte for each character.
pub(crate) fn bytes(value: &str) -> Vec<u8> {
    value.chars().map(|character| character as u8).collect()
}

/// Draws the `key` and `prefix` arguments of a call.
pub(crate) fn ranges() -> BoxedStrategy<(&'static str, bool)> {
    prop_oneof![
        2 => keys().prop_map(|key| (key, false)),
        1 => select(vec!["a", "a/", ""]).prop_map(|key| (key, true)),
    ]
}

/// Draws a read. If `with_revisions` is set, most reads name a revision.
pub(crate) fn gets(with_revisions: bool) -> BoxedStrategy<Op> {
    let revision = if with_revisions {
        weighted(0.8, edge::number(0..12_u64, u64::MAX)).boxed()
    } else {
        Just(None).boxed()
    };
    let limit = edge::or(1..3_usize, vec![0, usize::MAX]);
    let options = (
        weighted(0.3, limit),
        bool::weighted(0.1),
        bool::weighted(0.2),
    );
    let get = (ranges(), revision, options);
    get.prop_map(
        |((key, prefix), revision, (limit, keys_only, descend))| Op::Get {
            key,
            prefix,
            revision,
            limit,
            keys_only,
            descend,
        },
    )
}

/// Draws a write with random options, which may name one of the first `leases` grants.
pub(crate) fn puts(leases: usize) -> BoxedStrategy<Op> {
    let lease = match leases {
        0 => Just(None).boxed(),
        leases => of(0..leases).boxed(),
    };
    let rare = || bool::weighted(0.15);
    let put = (keys(), values(), lease, any::<bool>(), rare(), rare());
    put.prop_map(
        |(key, value, lease, prev_kv, ignore_value, ignore_lease)| Op::Put {
            key,
            value,
            lease,
            prev_kv,
            ignore_value,
            ignore_lease,
        },
    )
}

/// Draws a write without options.
pub(crate) fn plain_puts() -> BoxedStrategy<Op> {
    let put = (keys(), values());
    put.prop_map(|(key, value)| plain_put(key, value, None))
}

pub(crate) fn plain_put(key: &'static str, value: &'static str, lease: Option<usize>) -> Op {
    Op::Put {
        key,
        value,
        lease,
        prev_kv: false,
        ignore_value: false,
        ignore_lease: false,
    }
}

pub(crate) fn deletes() -> BoxedStrategy<Op> {
    ranges().prop_map(|(key, prefix)| Op::Delete { key, prefix })
}

/// Draws a transaction without comparisons.
pub(crate) fn batches(op: BoxedStrategy<Op>) -> BoxedStrategy<Call> {
    vec(op, 1..4).prop_map(|success| Call::Txn {
        compare: Vec::new(),
        success,
        failure: Vec::new(),
    })
}

/// Draws a list of at least one call and fewer than `limit`.
pub(crate) fn lists(call: impl Strategy<Value = Call>, limit: usize) -> BoxedStrategy<Vec<Call>> {
    vec(call, 1..limit)
}
