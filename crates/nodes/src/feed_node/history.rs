//! Records which changes a node's data consists of.
//!
//! A position does not show that, because a leader that starts from an older copy of its folder
//! gives the same numbers to other changes. So a leader begins a new *branch* with a random id at
//! each start, and a change is identified by its branch and its number.

use std::time::UNIX_EPOCH;

use node_kit::{Store, StoreError, Writes};
use serde::{Deserialize, Serialize};

/// The [`History`] of each feed, by the feed's name. The library stores the node's position in a
/// commit of its own, and that position always selects the right entry.
const HISTORIES: &str = "splitbrain/histories";
/// The key of the history that a node had before it last started as the leader.
const BEFORE_LEADING: &str = "";
/// The Unix time in milliseconds at which the node joined each feed, by the feed's name.
const JOINED: &str = "splitbrain/joined";

/// The id of a change, which the handout writes as `FEED-NUMBER`.
#[derive(Debug, Clone)]
pub(super) struct Position {
    pub(super) feed: String,
    pub(super) number: u64,
}

impl Position {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let (feed, number) = text.rsplit_once('-')?;
        Some(Self {
            feed: feed.to_owned(),
            number: number.parse().ok()?,
        })
    }
}

/// The changes that a leader has made between two of its starts.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Branch {
    id: String,
    feed: String,
    first: u64,
    /// `u64::MAX` while the leader may still add changes.
    last: u64,
}

/// The branches that lead to a node's data, oldest first.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct History(Vec<Branch>);

impl History {
    /// Reads the history of the data in `store`, which is at `position`, or empty without one.
    pub(super) fn read(store: &dyn Store, position: Option<&Position>) -> Result<Self, StoreError> {
        let Some(position) = position else {
            return Ok(Self::default());
        };
        let get = |key: &str| {
            let bytes = store.get(HISTORIES, key.as_bytes())?;
            let history = bytes.map(|bytes| serde_json::from_slice::<Self>(&bytes));
            let damaged = |error| StoreError::Damaged(format!("its history is invalid: {error}"));
            history.transpose().map_err(damaged)
        };
        if let Some(history) = get(&position.feed)? {
            return Ok(history.up_to(position));
        }
        // The library has begun a new feed, which is not recorded yet.
        Ok(get(BEFORE_LEADING)?.unwrap_or_else(|| Self::unrecorded(position)))
    }

    /// The history of data for which none is stored. It takes the whole feed for one branch, which
    /// also stands for any orders that are older than the feed's first change.
    fn unrecorded(position: &Position) -> Self {
        Self(vec![Branch {
            id: position.feed.clone(),
            feed: position.feed.clone(),
            first: 0,
            last: position.number,
        }])
    }

    /// Cuts the history after `position`, and drops the branches without changes.
    fn up_to(mut self, position: &Position) -> Self {
        for branch in self.0.iter_mut().filter(|it| it.feed == position.feed) {
            branch.last = branch.last.min(position.number);
        }
        self.0.retain(|branch| branch.first <= branch.last);
        self
    }

    /// Begins the branch of a leader that starts at `position`.
    pub(super) fn branch(&mut self, position: Position) {
        self.0.push(Branch {
            id: format!("{:016x}", rand::random::<u64>()),
            feed: position.feed,
            first: position.number + 1,
            last: u64::MAX,
        });
    }

    /// The id of the newest branch.
    pub(super) fn head(&self) -> Option<&str> {
        self.0.last().map(|branch| branch.id.as_str())
    }

    /// Whether this history has every change of `other`.
    pub(super) fn continues(&self, other: &Self) -> bool {
        other.0.last().is_none_or(|theirs| {
            let mut ours = self.0.iter();
            ours.any(|ours| ours.id == theirs.id && ours.last >= theirs.last)
        })
    }

    /// Stores a leader's history, before the node makes or applies any change of its newest branch.
    pub(super) fn save(&self, store: &dyn Store) -> Result<(), StoreError> {
        let Some(Branch { feed, .. }) = self.0.last() else {
            return Ok(());
        };
        let mut writes = self.put(feed);
        if store.get(JOINED, feed.as_bytes())?.is_none() {
            let now = UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64;
            writes.put(JOINED, feed, now.to_be_bytes());
        }
        store.commit(writes)
    }

    /// Stores a node's history before the library can replace its position with a new feed.
    pub(super) fn save_before_leading(&self, store: &dyn Store) -> Result<(), StoreError> {
        store.commit(self.put(BEFORE_LEADING))
    }

    fn put(&self, key: &str) -> Writes {
        let json = serde_json::to_vec(self).expect("a history is plain data");
        let mut writes = Writes::new();
        writes.put(HISTORIES, key, json);
        writes
    }
}

/// When the node joined `feed`, or 0 if that is unknown. A feed's name does not show its age.
pub(super) fn joined_ms(store: &dyn Store, feed: &str) -> Result<u64, StoreError> {
    let bytes = store.get(JOINED, feed.as_bytes())?.unwrap_or_default();
    Ok(bytes.try_into().map_or(0, u64::from_be_bytes))
}
