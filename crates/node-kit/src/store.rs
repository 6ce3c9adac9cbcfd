//! The interface to a transactional key-value store.

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};
use std::sync::Arc;

/// Keys with their values, in the order of the keys.
pub type Pairs = Vec<(Vec<u8>, Vec<u8>)>;

/// The two ends of a range of keys.
pub type Bounds = (Bound<Vec<u8>>, Bound<Vec<u8>>);

/// A durable key-value store with named tables. Keys and values are bytes.
///
/// Keys are sorted bytewise, so encode unsigned numbers with `to_be_bytes` to keep their order.
pub trait Store: Debug + Send + Sync {
    /// Returns the value of a key, or `None` if the table does not contain it.
    ///
    /// # Errors
    ///
    /// Returns an error if the disk fails or the data is damaged.
    fn get(&self, table: &str, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        let range = bounds(key..=key);
        Ok(self.range(table, range)?.pop().map(|(_, value)| value))
    }

    /// Returns all pairs in a range of keys. Build the range with [`bounds`]; for example,
    /// `bounds::<&[u8]>(..)` is the whole table. A table that was never written to is empty.
    ///
    /// # Errors
    ///
    /// Returns an error if the disk fails or the data is damaged.
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError>;

    /// Applies all changes atomically, and returns once they are durable.
    ///
    /// # Errors
    ///
    /// Returns an error if the disk fails or is full. The changes may have been applied anyway, so
    /// read the store again before you continue. A successful read shows all of them or none:
    ///
    /// - If it shows them, they are durable. A node may therefore acknowledge what it reads.
    /// - If it does not, they may still appear after a crash, as if they had been committed just
    ///   before it. The next successful commit that is not empty rules this out.
    fn commit(&self, writes: Writes) -> Result<(), StoreError>;
}

impl<S: Store + ?Sized> Store for Arc<S> {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        (**self).range(table, range)
    }

    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        (**self).commit(writes)
    }
}

/// Converts a range of keys into the form that [`Store::range`] takes.
pub fn bounds<K: AsRef<[u8]>>(range: impl RangeBounds<K>) -> Bounds {
    let own = |bound: Bound<&K>| bound.map(|key| key.as_ref().to_vec());
    (own(range.start_bound()), own(range.end_bound()))
}

/// Why a store cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    /// The disk fails or is full. Once it works again, so does the store.
    #[error("the disk fails: {0}")]
    Disk(io::Error),
    /// The data on the disk is corrupt, or was not written by a store.
    #[error("what is stored is damaged: {0}")]
    Damaged(String),
}

/// A batch of changes, which a commit applies atomically and in order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Writes {
    pub(crate) changes: Vec<(String, Change)>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Change {
    Put(Vec<u8>, Vec<u8>),
    Remove(Bounds),
}

impl Writes {
    /// Creates an empty batch.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the value of a key.
    pub fn put(&mut self, table: &str, key: impl AsRef<[u8]>, value: impl Into<Vec<u8>>) {
        let put = Change::Put(key.as_ref().to_vec(), value.into());
        self.changes.push((table.to_owned(), put));
    }

    /// Removes a key, if it is there.
    pub fn remove(&mut self, table: &str, key: impl AsRef<[u8]>) {
        let key = key.as_ref();
        self.remove_range(table, key..=key);
    }

    /// Removes all keys in a range.
    pub fn remove_range<K: AsRef<[u8]>>(&mut self, table: &str, range: impl RangeBounds<K>) {
        let remove = Change::Remove(bounds(range));
        self.changes.push((table.to_owned(), remove));
    }

    /// Whether there is nothing to change.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.changes.is_empty()
    }
}
