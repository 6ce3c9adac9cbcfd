//! Wrappers for a node's store and network, which inject faults and record what is stored and sent.

use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Condvar, Mutex};
use std::thread::{self, ThreadId};
use std::time::Duration;

use bytes::Bytes;
use http::Request;
use node_kit::{Bounds, MemoryStore, Pairs, Peers, Reply, Store, StoreError, Writes};

/// The injected faults and the recorded activity, shared by all nodes of a cluster.
#[derive(Debug, Default)]
pub(crate) struct Probe {
    reads_fail: AtomicBool,
    /// While this is set, the commits of all other threads wait.
    only_thread: Mutex<Option<ThreadId>>,
    resumed: Condvar,
    commits: Mutex<Vec<(usize, Writes)>>,
    /// A node, and a countdown to its commit that will take effect but return an error.
    false_failure: Mutex<Option<(usize, u32)>>,
    bodies: Mutex<Vec<Bytes>>,
}

impl Probe {
    pub(crate) fn fail_reads(&self, fail: bool) {
        self.reads_fail.store(fail, SeqCst);
    }

    /// Makes one of the node's future commits take effect but return an error. `nth` is 1 for the
    /// next commit.
    pub(crate) fn fail_after_storing(&self, node: usize, nth: u32) {
        *self.false_failure.lock().expect("no node panics") = Some((node, nth));
    }

    fn confirm_commit(&self, node: usize) -> Result<(), StoreError> {
        let mut planned = self.false_failure.lock().expect("no node panics");
        let is_due = |(failing, left): &mut (usize, u32)| {
            *left -= u32::from(*failing == node);
            *left == 0
        };
        match planned.take_if(is_due) {
            Some(_) => Err(StoreError::Disk(std::io::Error::other("a sync has failed"))),
            None => Ok(()),
        }
    }

    pub(crate) fn stall_background_commits(&self, stall: bool) {
        *self.only_thread.lock().expect("no node panics") = stall.then(|| thread::current().id());
        self.resumed.notify_all();
    }

    /// Blocks a background thread while commits are stalled. The stall ends by itself after a
    /// second, since a node may block the test's thread until its commit returns.
    fn wait_while_stalled(&self) {
        let only = self.only_thread.lock().expect("no node panics");
        let waited = self
            .resumed
            .wait_timeout_while(only, Duration::from_secs(1), |only| {
                only.is_some_and(|only| only != thread::current().id())
            });
        let (mut only, wait) = waited.expect("no node panics");
        only.take_if(|_| wait.timed_out());
    }

    /// The successful commits so far, each with its node.
    pub(crate) fn commits(&self) -> Vec<(usize, Writes)> {
        self.commits.lock().expect("no node panics").clone()
    }

    /// The bodies of the requests between nodes since the last call.
    pub(crate) fn take_bodies(&self) -> Vec<Bytes> {
        std::mem::take(&mut self.bodies.lock().expect("no node panics"))
    }
}

pub(crate) struct WatchedPeers(pub(crate) Arc<dyn Peers>, pub(crate) Arc<Probe>);

impl Peers for WatchedPeers {
    fn call(&self, to: &str, request: Request<Bytes>) -> Reply {
        let body = request.body().clone();
        self.1.bodies.lock().expect("no node panics").push(body);
        self.0.call(to, request)
    }
}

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
        let mut commits = self.probe.commits.lock().expect("no node panics");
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
