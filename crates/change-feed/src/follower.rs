//! The follower's polling loop: it requests changes or a snapshot, applies them, and backs off
//! after failures.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use http::{Request, Response, StatusCode};
use node_kit::Peers;
use tokio::time::{Instant, sleep, timeout};

use crate::metrics::Metrics;
use crate::progress::Progress;
use crate::wire::{
    CHANGES_PATH, Change, Changes, MAX_CHANGES, Record, SNAPSHOT_PATH, SnapshotLine, percent_encode,
};
use crate::{PrkDb, ReplicationConfig};

/// Why a sync failed. Each text begins with the handout's name for that kind of error.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Failure {
    #[error("connection_error: {0}")]
    Connection(String),
    #[error("sync_failed: {0}")]
    Sync(String),
    #[error("apply_failed: {0}")]
    Apply(String),
}

/// The results of the follower's requests, for health and metrics. They are not stored.
#[derive(Debug)]
pub(crate) struct Status {
    pub(crate) connected: bool,
    pub(crate) last_sync: i64,
    pub(crate) error_count: u64,
    pub(crate) last_error: Option<String>,
    pub(crate) healthy: bool,
    /// The age of the oldest change that may be missing, and when it had that age; `None` if the
    /// follower is up to date.
    oldest_missing: Option<(Duration, Instant)>,
    last_answer: Instant,
}

impl Status {
    pub(crate) fn new() -> Self {
        Self {
            connected: false,
            last_sync: 0,
            error_count: 0,
            last_error: None,
            healthy: false,
            oldest_missing: None,
            last_answer: Instant::now(),
        }
    }

    pub(crate) fn lag(&self) -> Duration {
        let oldest_missing = self.oldest_missing;
        oldest_missing.map_or(Duration::ZERO, |(age, at)| age + at.elapsed())
    }
}

pub(crate) struct Follower {
    pub(crate) leader: String,
    pub(crate) db: Arc<PrkDb>,
    pub(crate) config: ReplicationConfig,
    pub(crate) peers: Arc<dyn Peers>,
    pub(crate) metrics: Arc<Metrics>,
    pub(crate) status: Arc<Mutex<Status>>,
}

impl Follower {
    fn status(&self) -> MutexGuard<'_, Status> {
        self.status.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) async fn run(self) {
        let timing = &self.config.timing;
        let mut backoff = timing.backoff_base;
        loop {
            let start = Instant::now();
            let result = self.sync().await;
            self.metrics.record_sync(start.elapsed(), result.is_ok());
            match result {
                Ok(more) => {
                    backoff = timing.backoff_base;
                    if !more {
                        sleep(timing.follower_poll_interval).await;
                    }
                }
                Err(failure) => {
                    self.record_failure(&failure);
                    sleep(backoff).await;
                    backoff = (backoff * 2).min(timing.backoff_max);
                }
            }
        }
    }

    fn record_failure(&self, failure: &Failure) {
        let mut status = self.status();
        status.connected = !matches!(failure, Failure::Connection(_));
        status.healthy = false;
        status.error_count += 1;
        status.last_error = Some(failure.to_string());
        let since_last_answer = (Duration::ZERO, status.last_answer);
        status.oldest_missing.get_or_insert(since_last_answer);
    }

    /// Requests the next changes and applies them. Returns whether the leader may have more.
    async fn sync(&self) -> Result<bool, Failure> {
        let apply = |error: crate::PrkDbError| Failure::Apply(error.to_string());
        let mut progress = self.db.tables.progress().await.map_err(apply)?;
        let mut path = format!(
            "{CHANGES_PATH}?limit={MAX_CHANGES}&follower={}",
            percent_encode(&self.config.self_node.id)
        );
        if let Some(after) = &progress.last_change_id {
            path = format!("{path}&after={}", percent_encode(after));
        }
        let timing = &self.config.timing;
        let answer = self.get(&path, timing.request_timeout).await?;

        if answer.status() == StatusCode::GONE {
            self.fetch_snapshot(progress).await?;
            self.record_success(None);
            return Ok(true);
        }
        let Changes { changes, more } =
            serde_json::from_slice(success_body(&answer)?).map_err(|error| {
                Failure::Sync(format!("the answer is not a list of changes: {error}"))
            })?;

        // Apply the changes up to the first whose collection is not registered.
        let registered = changes
            .iter()
            .take_while(|it| self.db.tables.is_registered(&it.record.collection));
        let registered = registered.count();
        self.apply(&changes[..registered], &mut progress)?;
        if let Some(unregistered) = changes.get(registered) {
            let name = &unregistered.record.collection;
            let reason = format!("the collection `{name}` is not registered here");
            return Err(Failure::Apply(reason));
        }

        self.record_success(changes.last().filter(|_| more));
        Ok(more)
    }

    fn apply(&self, changes: &[Change], progress: &mut Progress) -> Result<(), Failure> {
        let Some(last) = changes.last() else {
            return Ok(());
        };
        progress.last_change_id = Some(last.id.clone());
        progress.changes_applied += changes.len() as u64;
        let records: Vec<Record> = changes.iter().map(|it| it.record.clone()).collect();
        let applied = self.db.tables.apply(&records, progress);
        applied.map_err(|error| Failure::Apply(error.to_string()))?;
        self.metrics.record_batch(changes.len());
        Ok(())
    }

    /// Requests a snapshot, and replaces all records by it if it is complete.
    async fn fetch_snapshot(&self, mut progress: Progress) -> Result<(), Failure> {
        // A snapshot may be large, so it gets a longer timeout.
        let timing = &self.config.timing;
        let limit = timing.request_timeout.max(timing.backoff_max);
        let answer = self.get(SNAPSHOT_PATH, limit).await?;

        let lines = success_body(&answer)?.split(|&byte| byte == b'\n');
        let lines = lines.filter(|line| !line.is_empty());
        let lines: Result<Vec<SnapshotLine>, _> = lines.map(serde_json::from_slice).collect();
        let mut lines = lines
            .map_err(|error| Failure::Sync(format!("the snapshot cannot be parsed: {error}")))?;
        let Some(SnapshotLine::Position { position }) = lines.pop() else {
            return Err(Failure::Sync(
                "the snapshot does not end with a position".to_owned(),
            ));
        };
        let records: Vec<Record> = lines
            .into_iter()
            .filter_map(|line| match line {
                SnapshotLine::Record(record) => Some(record),
                SnapshotLine::Position { .. } => None,
            })
            .collect();
        if let Some(unregistered) = records
            .iter()
            .find(|it| !self.db.tables.is_registered(&it.collection))
        {
            let name = &unregistered.collection;
            let reason = format!("the collection `{name}` is not registered here");
            return Err(Failure::Apply(reason));
        }

        progress.last_change_id = Some(position);
        let installed = self.db.tables.install_snapshot(&records, &progress);
        installed.map_err(|error| Failure::Apply(error.to_string()))
    }

    /// Records that an answer was applied. If the leader has more changes, `last` is the last one
    /// received, whose age bounds the lag.
    fn record_success(&self, last: Option<&Change>) {
        let now = Instant::now();
        let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
        let mut status = self.status();
        status.connected = true;
        status.healthy = true;
        status.last_answer = now;
        status.last_sync = since.map_or(0, |since| since.as_secs() as i64);
        status.oldest_missing = last.map(|last| (Duration::from_millis(last.age_ms), now));
    }

    async fn get(&self, path: &str, limit: Duration) -> Result<Response<Bytes>, Failure> {
        let request = Request::get(path).body(Bytes::new());
        let request = request.map_err(|error| Failure::Sync(error.to_string()))?;
        let answer = self.peers.call(&self.leader, request);
        match timeout(limit, answer).await {
            Ok(Ok(answer)) => Ok(answer),
            Ok(Err(error)) => Err(Failure::Connection(error.to_string())),
            Err(_) => {
                let reason = format!("{} does not answer", self.leader);
                Err(Failure::Connection(reason))
            }
        }
    }
}

fn success_body(answer: &Response<Bytes>) -> Result<&[u8], Failure> {
    if answer.status() != StatusCode::OK {
        let text = String::from_utf8_lossy(answer.body());
        let reason = format!("the leader answered {}: {text}", answer.status());
        return Err(Failure::Sync(reason));
    }
    Ok(answer.body())
}
