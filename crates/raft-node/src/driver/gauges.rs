//! The measurements behind [`RaftMetrics`].

use tokio::time::{Duration, Instant};

use super::links::Links;
use crate::RaftMetrics;
use crate::catalogue::Catalogue;
use crate::restartable_raft::{Id, RestartableRaft, Term};

/// How much the latest commit counts in the average.
const LATEST: f64 = 0.1;
/// Over how long the throughput is measured.
const WINDOW: Duration = Duration::from_secs(1);

pub(super) struct Gauges {
    commit_latency: Option<Duration>,
    /// Entries applied since the window began, and in the one before.
    window: (Instant, usize),
    throughput: f64,
    elections: u64,
    /// Since when there is no leader, and how long that took the last time.
    leaderless_since: Option<Instant>,
    last_election: Duration,
    led: Option<(Term, Id)>,
    /// When all healthy followers last had all entries.
    complete_at: Instant,
}

impl Gauges {
    pub(super) fn new() -> Self {
        let now = Instant::now();
        Self {
            commit_latency: None,
            window: (now, 0),
            throughput: 0.0,
            elections: 0,
            leaderless_since: Some(now),
            last_election: Duration::ZERO,
            led: None,
            complete_at: now,
        }
    }

    pub(super) fn stood_for_election(&mut self) {
        self.elections += 1;
    }

    pub(super) fn committed(&mut self, took: Duration) {
        let before = self.commit_latency.unwrap_or(took);
        self.commit_latency = Some(before.mul_f64(1.0 - LATEST) + took.mul_f64(LATEST));
    }

    pub(super) fn applied(&mut self, entries: usize) {
        self.window.1 += entries;
    }

    pub(super) fn read(&mut self, raft: &RestartableRaft<Catalogue>, links: &Links) -> RaftMetrics {
        self.follow_elections(raft);
        let open = self.window.0.elapsed();
        if open >= WINDOW {
            self.throughput = self.window.1 as f64 / open.as_secs_f64();
            self.window = (Instant::now(), 0);
        }
        let lag = if raft.leads() && !links.all_caught_up(raft) {
            self.complete_at.elapsed()
        } else {
            self.complete_at = Instant::now();
            Duration::ZERO
        };
        let count = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
        RaftMetrics {
            current_term: raft.term(),
            current_leader: raft.leader().and_then(|id| u32::try_from(id).ok()),
            cluster_size: count(links.nodes()),
            healthy_nodes: count(links.healthy()),
            commit_latency_ms: self.commit_latency.unwrap_or_default().as_secs_f64() * 1_000.0,
            replication_lag_ms: lag.as_secs_f64() * 1_000.0,
            throughput_ops_per_sec: self.throughput,
            election_count: self.elections,
            last_election_duration_ms: u64::try_from(self.last_election.as_millis())
                .unwrap_or(u64::MAX),
            log_size_entries: raft.last_index() + 1 - raft.first_index(),
            last_applied_index: 0,
            commit_index: raft.commit_index(),
        }
    }

    fn follow_elections(&mut self, raft: &RestartableRaft<Catalogue>) {
        let leads = raft.leader().map(|leader| (raft.term(), leader));
        if leads == self.led {
            return;
        }
        self.led = leads;
        if leads.is_none() {
            self.leaderless_since.get_or_insert(Instant::now());
        } else if let Some(since) = self.leaderless_since.take() {
            self.last_election = since.elapsed();
        }
    }
}
