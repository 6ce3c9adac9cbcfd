//! Wrappers for a node's store and network, which inject faults and record what is stored and sent.

use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Condvar, Mutex};
use std::thread::{self, ThreadId};
use std::time::Duration;

use bytes::Bytes;
use http::Request;
use node_kit::{Bounds, MemoryStore, Pairs, Peers, Reply, Store, StoreError, Writes};
use testbed::lock;

/// The injected faults and the recorded activity, shared by all nodes of a cluster.
#[derive(Debug, Default)]
pub(crate) struct Probe {
    reads_fail: AtomicBool,
    /// While this is set, the commits of all other threads wait.
    only_thread: Mutex<Option<ThreadId>>,
    resumed: Condvar,
    commits: Mutex<Vec<(usize, Writes)>>,
    failing_sync: Mutex<Option<FailingSync>>,
    bodies: Mutex<Vec<Bytes>>,
}

/// A future commit that will take effect but return an error.
#[derive(Debug)]
struct FailingSync {
    node: usize,
    /// Each commit of the node counts down, and the one that reaches 0 fails.
    countdown: u32,
}

impl Probe {
    pub(crate) fn fail_reads(&self, fail: bool) {
        self.reads_fail.store(fail, SeqCst);
    }

    /// Makes one of the node's future commits take effect but return an error. `nth` is 1 for the
    /// next commit.
    pub(crate) fn fail_after_storing(&self, node: usize, nth: u32) {
        *lock(&self.failing_sync) = Some(FailingSync {
            node,
            countdown: nth,
        });
    }

    fn confirm_commit(&self, node: usize) -> Result<(), StoreError> {
        let mut planned = lock(&self.failing_sync);
        if let Some(failure) = planned.as_mut()
            && failure.node == node
        {
            failure.countdown -= 1;
            if failure.countdown == 0 {
                *planned = None;
                return Err(StoreError::Disk(std::io::Error::other("a sync has failed")));
            }
        }
        Ok(())
    }

    /// Starts or stops holding up the commits of all threads but the caller's.
    pub(crate) fn stall_background_commits(&self, stall: bool) {
        *lock(&self.only_thread) = stall.then(|| thread::current().id());
        self.resumed.notify_all();
    }

    /// Blocks a background thread while commits are stalled. The stall ends by itself after a
    /// second, since a node may block the test's thread until its commit returns.
    fn wait_while_stalled(&self) {
        let only = lock(&self.only_thread);
        let waited = self
            .resumed
            .wait_timeout_while(only, Duration::from_secs(1), |only| {
                only.is_some_and(|only| only != thread::current().id())
            });
        let (mut only, wait) = waited.expect("no node panics");
        if wait.timed_out() {
            *only = None;
        }
    }

    /// The successful commits so far, each with its node.
    pub(crate) fn commits(&self) -> Vec<(usize, Writes)> {
        lock(&self.commits).clone()
    }

    /// The bodies of the requests between nodes since the last call.
    pub(crate) fn take_bodies(&self) -> Vec<Bytes> {
        std::mem::take(&mut lock(&self.bodies))
    }
}

/// A node's connections, which record each request in the probe.
pub(crate) struct WatchedPeers(pub(crate) Arc<dyn Peers>, pub(crate) Arc<Probe>);

impl Peers for WatchedPeers {
    fn call(&self, to: &str, request: Request<Bytes>) -> Reply {
        let Self(peers, probe) = self;
        lock(&probe.bodies).push(request.body().clone());
        peers.call(to, request)
    }
}

/// A node's store, which records its commits in the probe and fails as the probe says.
#[derive(Debug)]
pub(crate) struct WatchedStore {
    pub(crate) store: MemoryStore,
    pub(crate) node: usize,
    pub(crate) probe: Arc<Probe>,
}

impl Store for WatchedStore {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        fail_read_if(self.probe.reads_fail.load(SeqCst))?;
        self.store.range(table, range)
    }

    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        if writes.is_empty() {
            return self.store.commit(writes);
        }
        self.probe.wait_while_stalled();
        let mut commits = lock(&self.probe.commits);
        self.store.commit(writes.clone())?;
        commits.push((self.node, writes));
        self.probe.confirm_commit(self.node)
    }
}

fn fail_read_if(fails: bool) -> Result<(), StoreError> {
    if fails {
        return Err(StoreError::Disk(std::io::Error::other("a read has failed")));
    }
    Ok(())
}

/// A store that asks `fails` before each read whether to return an error.
pub(crate) struct FailingReads {
    pub(crate) store: MemoryStore,
    pub(crate) fails: Box<dyn Fn() -> bool + Send + Sync>,
}

impl fmt::Debug for FailingReads {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.store.fmt(f)
    }
}

impl Store for FailingReads {
    fn range(&self, table: &str, range: Bounds) -> Result<Pairs, StoreError> {
        fail_read_if((self.fails)())?;
        self.store.range(table, range)
    }

    fn commit(&self, writes: Writes) -> Result<(), StoreError> {
        self.store.commit(writes)
    }
}
