//! Metrics for Prometheus.

use std::time::Duration;

use prometheus::{
    Encoder, Gauge, Histogram, HistogramOpts, IntCounter, IntGauge, Opts, Registry, TextEncoder,
};

#[derive(Debug)]
pub(crate) struct Metrics {
    registry: Registry,
    changes_applied: IntCounter,
    sync_errors: IntCounter,
    sync_duration: Histogram,
    batch_size: Histogram,
    lag: Gauge,
    connected: IntGauge,
    last_sync: IntGauge,
    pending: IntGauge,
    active: IntGauge,
}

/// The current values of the gauges, which the node computes for each scrape.
pub(crate) struct GaugeValues {
    pub(crate) lag: f64,
    pub(crate) connected: bool,
    pub(crate) last_sync: i64,
    pub(crate) pending: u64,
    pub(crate) active: usize,
}

impl Metrics {
    pub(crate) fn new(node_id: &str, is_leader: bool) -> Self {
        let registry = Registry::new();
        let name = |name: &str| format!("prkdb_replication_{name}");
        let options =
            |short: &str, help: &str| Opts::new(name(short), help).const_label("node_id", node_id);
        let buckets = |short: &str, help: &str, buckets: &[f64]| {
            HistogramOpts::from(options(short, help)).buckets(buckets.to_vec())
        };
        let valid = "names and labels are valid";

        let metrics = Self {
            changes_applied: IntCounter::with_opts(options(
                "changes_applied_total",
                "Changes applied.",
            ))
            .expect(valid),
            sync_errors: IntCounter::with_opts(options("sync_errors_total", "Syncs that failed."))
                .expect(valid),
            sync_duration: Histogram::with_opts(buckets(
                "sync_duration_seconds",
                "How long a sync took.",
                &[0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10.0],
            ))
            .expect(valid),
            batch_size: Histogram::with_opts(buckets(
                "batch_size",
                "Changes in a sync.",
                &[1.0, 5.0, 10.0, 25.0, 50.0, 100.0],
            ))
            .expect(valid),
            lag: Gauge::with_opts(options(
                "lag_seconds",
                "Age of the oldest change that may be missing.",
            ))
            .expect(valid),
            connected: IntGauge::with_opts(options(
                "follower_connected",
                "1 if the leader answers.",
            ))
            .expect(valid),
            last_sync: IntGauge::with_opts(options(
                "last_sync_timestamp_seconds",
                "When the last sync succeeded.",
            ))
            .expect(valid),
            pending: IntGauge::with_opts(options(
                "changes_pending",
                "Changes that the slowest follower lacks.",
            ))
            .expect(valid),
            active: IntGauge::with_opts(options(
                "active_followers",
                "Followers that asked lately.",
            ))
            .expect(valid),
            registry,
        };
        metrics.register(is_leader);
        metrics
    }

    fn register(&self, is_leader: bool) {
        let collectors: Vec<Box<dyn prometheus::core::Collector>> = if is_leader {
            vec![
                Box::new(self.pending.clone()),
                Box::new(self.active.clone()),
            ]
        } else {
            vec![
                Box::new(self.changes_applied.clone()),
                Box::new(self.sync_errors.clone()),
                Box::new(self.sync_duration.clone()),
                Box::new(self.batch_size.clone()),
                Box::new(self.lag.clone()),
                Box::new(self.connected.clone()),
                Box::new(self.last_sync.clone()),
            ]
        };
        for collector in collectors {
            let registered = self.registry.register(collector);
            registered.expect("each name is used once");
        }
    }

    pub(crate) fn record_batch(&self, changes: usize) {
        self.changes_applied.inc_by(changes as u64);
        self.batch_size.observe(changes as f64);
    }

    pub(crate) fn record_sync(&self, took: Duration, succeeded: bool) {
        self.sync_duration.observe(took.as_secs_f64());
        if !succeeded {
            self.sync_errors.inc();
        }
    }

    /// All metrics in the text format of Prometheus.
    pub(crate) fn render(&self, values: &GaugeValues) -> String {
        self.lag.set(values.lag);
        self.connected.set(i64::from(values.connected));
        self.last_sync.set(values.last_sync);
        self.pending.set(values.pending as i64);
        self.active.set(values.active as i64);
        let mut text = Vec::new();
        let encoded = TextEncoder::new().encode(&self.registry.gather(), &mut text);
        encoded.expect("memory takes whatever is written");
        String::from_utf8_lossy(&text).into_owned()
    }
}
