//! Transactions: comparisons, and the operations that depend on them.

use crate::{
    DeleteResponse, GetOptions, GetResponse, KeyValue, LeaseId, PutOptions, PutResponse, Revision,
};

/// Runs `success` if all comparisons hold, and otherwise `failure`.
#[derive(Debug, Default)]
pub struct Transaction {
    /// The comparisons that decide which branch runs.
    pub compare: Vec<Compare>,
    /// The operations to run if all comparisons hold.
    pub success: Vec<TxnOp>,
    /// The operations to run if any comparison does not hold.
    pub failure: Vec<TxnOp>,
}

/// Compares a property of a key with the value in `target`. For example, `Greater` holds if the
/// key's property is the greater of the two.
#[derive(Debug, Clone)]
pub struct Compare {
    /// The key.
    pub key: String,
    /// The property, and the value to compare it with.
    pub target: CompareTarget,
    /// How they must relate.
    pub result: CompareResult,
}

/// A property of a key, and a value to compare it with.
#[derive(Debug, Clone)]
pub enum CompareTarget {
    /// The version; 0 for a key that does not exist.
    Version(u64),
    /// The revision that created the key, or 0.
    CreateRevision(Revision),
    /// The revision that wrote it last, or 0.
    ModRevision(Revision),
    /// The value.
    Value(Vec<u8>),
    /// The lease, or 0.
    Lease(LeaseId),
}

/// How two values must relate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CompareResult {
    /// They are equal.
    Equal,
    /// The key's property is greater than the given value.
    Greater,
    /// The key's property is less than the given value.
    Less,
    /// They differ.
    NotEqual,
}

/// An operation of a transaction.
#[derive(Debug, Clone)]
pub enum TxnOp {
    /// As `get`, but an absent key gives an empty response.
    Get {
        /// The key.
        key: String,
        /// What to return.
        options: GetOptions,
    },
    /// As `put`.
    Put {
        /// The key.
        key: String,
        /// Its value.
        value: Vec<u8>,
        /// How to write.
        options: PutOptions,
    },
    /// As `delete`.
    Delete {
        /// The key.
        key: String,
        /// Whether to delete all keys that begin with it.
        prefix: bool,
    },
}

/// The result of a transaction.
#[derive(Debug)]
pub struct TxnResponse {
    /// Whether all comparisons held.
    pub succeeded: bool,
    /// The revision after the transaction.
    pub revision: Revision,
    /// One response for each operation that ran.
    pub responses: Vec<TxnOpResponse>,
}

/// The result of an operation.
#[derive(Debug)]
pub enum TxnOpResponse {
    /// The result of a `Get`.
    Get(GetResponse),
    /// The result of a `Put`.
    Put(PutResponse),
    /// The result of a `Delete`.
    Delete(DeleteResponse),
}

// solution
impl Compare {
    /// Evaluates the comparison on the key's current state, which is `None` if it does not exist.
    pub(crate) fn holds(&self, kv: Option<&KeyValue>) -> bool {
        let version = kv.map_or(0, |kv| kv.version);
        let created = kv.map_or(0, |kv| kv.create_revision);
        let modified = kv.map_or(0, |kv| kv.mod_revision);
        let lease = kv.and_then(|kv| kv.lease).unwrap_or(0);

        let order = match &self.target {
            CompareTarget::Version(other) => version.cmp(other),
            CompareTarget::CreateRevision(other) => created.cmp(other),
            CompareTarget::ModRevision(other) => modified.cmp(other),
            CompareTarget::Lease(other) => lease.cmp(other),
            // As in etcd, no comparison with the value of an absent key holds.
            CompareTarget::Value(other) => match kv {
                Some(kv) => kv.value.cmp(other),
                None => return false,
            },
        };
        match self.result {
            CompareResult::Equal => order.is_eq(),
            CompareResult::Greater => order.is_gt(),
            CompareResult::Less => order.is_lt(),
            CompareResult::NotEqual => order.is_ne(),
        }
    }
}
// end solution
