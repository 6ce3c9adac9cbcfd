//! Outages, overflows and flushes that end with a shutdown, after which every span must be either
//! exported once or counted.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use testbed::{Random, check_eq};

use super::backend::{EXPORTED_OR_COUNTED, NO_DUPLICATES, accounted_for};
use super::doubles::submission_side::Backend;
use super::numbered_spans::{end_all, end_varied, tracer};
use crate::Tracer;

const RUNS: usize = 300;
/// A tracer that waits out its pause when it shuts down gets fewer runs, rather than a timeout.
const TIME_BUDGET: Duration = Duration::from_secs(2);
/// As a number of refused batches, this means that the backend stays down.
pub(super) const FOREVER: usize = usize::MAX;

/// The result of a shutdown that began with several batches in the buffer.
pub(super) struct Shutdown {
    pub(super) is_ok: bool,
    /// The number of spans that the backend never accepted.
    pub(super) lost: u64,
    pub(super) dropped: u64,
}

/// Lets four batches pile up in an outage, and shuts the tracer down. From then on, the backend
/// accepts `accepts` batches and then refuses `refuses`.
pub(super) fn shut_down_after_outage(accepts: usize, refuses: usize) -> Shutdown {
    const SPANS: usize = 7;
    let backend = Arc::<Backend>::default();
    let tracer = tracer(backend.clone()).with_batching(2, 100);
    backend.follow(0, FOREVER);
    end_all(&tracer, 0..SPANS);
    tracer.flush();

    backend.follow(accepts, refuses);
    let is_ok = tracer.shutdown().is_ok();
    let exported = backend.state().taken.len();
    Shutdown {
        is_ok,
        lost: SPANS.saturating_sub(exported) as u64,
        dropped: tracer.dropped(),
    }
}

pub(super) fn check_random_runs() {
    let mut seeds = Random::of("accounting");
    let started = Instant::now();
    for _ in 0..RUNS {
        if started.elapsed() > TIME_BUDGET {
            break;
        }
        check_run(seeds.next());
    }
}

fn check_run(seed: u64) {
    let mut random = Random::from_seed(seed);
    let max_batch = random.pick(&[1, 2, 2, 3, 4, 20]);
    let max_buffer = max_batch + random.below(4 * max_batch + 1);
    let mut service = Service::new(seed, max_batch, max_buffer);

    for _ in 0..=random.below(4) {
        let accepts = random.pick(&[0, 0, 1, 2]);
        let refuses = random.pick(&[0, 0, 1, 2, FOREVER]);
        service.plan_outage(accepts, refuses);

        let some = random.below(max_buffer);
        service.end_spans(random.pick(&[some, some, max_buffer, 2 * max_buffer + 1]));
        match random.below(3) {
            0 => service.recover(),
            1 => service.flush(),
            _ => {}
        }
    }

    service.shut_down();
    service.end_spans(2);
    service.check_totals();
}

/// What has happened since the buffer was last known to be empty.
#[derive(Default)]
struct Backlog {
    spans: usize,
    has_outage: bool,
    dropped_before: u64,
}

/// A tracer and its backend, with a log of the steps for failure messages.
struct Service {
    tracer: Tracer,
    backend: Arc<Backend>,
    /// This many spans must fit into the buffer. It leaves one batch to spare, because the exact
    /// capacity is a lesser rule.
    room: usize,
    ended: usize,
    backlog: Backlog,
    seed: u64,
    steps: Vec<String>,
}

impl Service {
    fn new(seed: u64, max_batch: usize, max_buffer: usize) -> Self {
        let backend = Arc::<Backend>::default();
        Self {
            tracer: tracer(backend.clone()).with_batching(max_batch, max_buffer),
            backend,
            room: max_buffer - max_batch,
            ended: 0,
            backlog: Backlog::default(),
            seed,
            steps: vec![format!("with_batching({max_batch}, {max_buffer})")],
        }
    }

    fn plan_outage(&mut self, accepts: usize, refuses: usize) {
        self.steps.push(match refuses {
            0 => "the backend is up".to_string(),
            FOREVER => format!("the backend goes down after {accepts} batches"),
            _ => format!("the backend accepts {accepts} batches and then refuses {refuses}"),
        });
        self.backend.follow(accepts, refuses);
        self.backlog.has_outage |= refuses > 0;
    }

    fn end_spans(&mut self, count: usize) {
        self.steps.push(format!("{count} spans end"));
        end_varied(&self.tracer, self.ended..self.ended + count);
        self.ended += count;
        self.backlog.spans += count;
    }

    fn flush(&mut self) {
        self.steps.push("flush()".to_string());
        self.tracer.flush();
    }

    /// Ends any outage, and empties the buffer.
    fn recover(&mut self) {
        if self.backlog.has_outage {
            // This flush may do no more than wait for an export that has already failed.
            self.plan_outage(0, 0);
            self.flush();
        }
        self.flush();
        self.check_totals();

        let dropped = self.tracer.dropped();
        if self.backlog.spans <= self.room && !self.backlog.has_outage {
            check_eq(
                &self.describe("dropped()"),
                dropped,
                self.backlog.dropped_before,
                "While the buffer has room and the exporter works, no span may be dropped. \
                 Exported spans no longer take up room. (1.12, 1.13)",
            );
        }
        self.backlog = Backlog {
            dropped_before: dropped,
            ..Backlog::default()
        };
    }

    fn shut_down(&mut self) {
        self.steps.push("shutdown()".to_string());
        let _ = self.tracer.shutdown();
        self.check_totals();
    }

    fn check_totals(&self) {
        let exported = self.backend.state().taken.clone();
        let distinct: HashSet<&String> = exported.iter().map(|span| &span.name).collect();
        check_eq(
            &self.describe("the number of repeated exports of a span"),
            exported.len() - distinct.len(),
            0,
            NO_DUPLICATES,
        );
        check_eq(
            &self.describe("exported spans plus dropped()"),
            accounted_for(exported.len(), self.tracer.dropped(), self.ended),
            self.ended,
            EXPORTED_OR_COUNTED,
        );
    }

    fn describe(&self, value: &str) -> String {
        let steps = self.steps.join("; ");
        format!("{value}, after {steps} (seed {:#x})", self.seed)
    }
}
