// This file is compiled twice, with `api` as the reference and as the submission.

use std::collections::HashSet;
use std::sync::Arc;
use std::thread;

use testbed::{Side, View};

use super::super::backend::{EXPORTED_OR_COUNTED, NO_DUPLICATES};
use super::super::numbered_spans::describe_names;
use super::Call;
use api::{AlwaysOnSampler, Tracer};
use doubles::Backend;

pub struct Service {
    /// `None` once the tracer has been dropped.
    tracer: Option<Tracer>,
    backend: Arc<Backend>,
    max_batch: usize,
    max_buffer: usize,
    ended: usize,
    /// The number of spans that have ended since the last flush.
    waiting: usize,
    is_closed: bool,
    has_failed: bool,
    has_overflowed: bool,
}

impl Default for Service {
    fn default() -> Self {
        let backend = Arc::<Backend>::default();
        Self {
            tracer: Some(Tracer::new(
                "test",
                Arc::new(AlwaysOnSampler),
                backend.clone(),
            )),
            backend,
            max_batch: 512,
            max_buffer: 2048,
            ended: 0,
            waiting: 0,
            is_closed: false,
            has_failed: false,
            has_overflowed: false,
        }
    }
}

impl Drop for Service {
    fn drop(&mut self) {
        // Dropping the tracer might wait out the pause after a failure, and leaking it would leak
        // its thread, so another thread drops it. That one has our name, because a panic on any
        // other thread would be reported as the cause of a failure.
        if self.has_failed {
            let tracer = self.tracer.take();
            let name = thread::current().name().unwrap_or_default().to_owned();
            let _ = thread::Builder::new().name(name).spawn(|| drop(tracer));
        }
    }
}

impl Service {
    /// Ends spans, after a flush if they might not fit into the buffer otherwise.
    fn end_without_overflow(&mut self, spans: usize) {
        if self.waiting + spans > self.max_buffer {
            self.flush();
        }
        self.end_all(spans);
    }

    fn end_all(&mut self, spans: usize) {
        let Some(tracer) = &self.tracer else { return };
        for name in self.ended..self.ended + spans {
            drop(tracer.span(name.to_string()).start());
        }
        self.ended += spans;
        self.waiting += spans;
    }

    fn flush(&mut self) {
        self.waiting = 0;
        if let Some(tracer) = &self.tracer {
            tracer.flush();
        }
    }

    /// Empties the buffer. Then `accepts` exports succeed, and `refuses` fail.
    fn begin_outage(&mut self, accepts: usize, refuses: usize) {
        self.flush();
        self.has_failed = true;
        self.backend.follow(accepts, refuses);
    }

    fn recover(&mut self) {
        self.backend.follow(0, 0);
        self.flush();
    }

    /// Ends `excess` more spans than the buffer holds, while the backend is down.
    fn overflow(&mut self, excess: usize, view: &mut View) {
        self.flush();
        let exported_before = self.backend.state().taken.len();
        self.has_overflowed = true;
        self.begin_outage(0, usize::MAX);
        self.end_all(self.max_buffer + excess);
        self.flush();
        self.recover();

        // All allowed counts have the same text, so that the two sides agree on them.
        let kept = self.backend.state().taken.len() - exported_before;
        let allowed = self.max_buffer - self.max_batch..=self.max_buffer + self.max_batch;
        let text = if allowed.contains(&kept) {
            format!("{} to {}", allowed.start(), allowed.end())
        } else {
            kept.to_string()
        };
        view.text(
            "the number of these spans that are exported",
            text,
            "While exports fail, the tracer must keep `max_buffer` spans, give or take one batch, \
             and drop the rest. (1.13)",
        );
    }

    /// Returns `dropped()` once there has been an outage, so that other runs do not need it. Call
    /// this before locking the backend, which the tracer's thread may be waiting for.
    fn dropped_in_outages(&self) -> Option<u64> {
        let tracer = self.tracer.as_ref()?;
        self.has_failed.then(|| tracer.dropped())
    }

    /// Checks the essential rule: no span is left behind or exported twice.
    fn observe_delivery(&self, view: &mut View) {
        let dropped = self.dropped_in_outages().unwrap_or(0) as usize;
        let state = self.backend.state();
        let exported: HashSet<&String> = state.taken.iter().map(|span| &span.name).collect();
        if !self.has_overflowed && !self.is_closed {
            // Keeping spans during an outage is a separate rule.
            let was_offered = |name| exported.contains(&name) || state.refused.contains(&name);
            let is_counted = self.has_failed && exported.len() + dropped >= self.ended;
            view.holds(
                "every span that has ended reached the exporter before the exporter's shutdown()",
                is_counted || (0..self.ended).all(|number| was_offered(number.to_string())),
                "Every sampled span that has ended must be exported by the next flush, shutdown \
                 or drop of the tracer. (1.12)",
            );
        }
        view.holds(
            "all exported spans are different",
            exported.len() == state.taken.len(),
            NO_DUPLICATES,
        );
    }

    /// Records the results that must equal the reference's.
    fn observe_backend(&self, view: &mut View) {
        let dropped = self.dropped_in_outages();
        let state = self.backend.state();
        view.equal(
            "whether all batches are small enough",
            state.largest_batch <= self.max_batch,
            "A batch may hold at most `max_batch` spans. (1.11)",
        );
        view.equal(
            "the number of calls of the exporter's shutdown()",
            state.shutdowns,
            "The tracer must call the exporter's `shutdown` exactly once, when the tracer is \
             first shut down or dropped. (1.12)",
        );

        if !self.has_overflowed {
            let rule = if self.is_closed {
                "The tracer must export nothing more after its shutdown. (1.12)"
            } else if self.has_failed {
                "If a batch fails, the tracer must keep it, and retry it at the next flush. (1.13)"
            } else {
                "A flush, shutdown or drop must export every span that has ended. (1.12)"
            };
            view.text(
                "the list of exported spans (numbered as they end)",
                describe_names(state.taken.iter().map(|span| span.name.clone()).collect()),
                rule,
            );
        }
        if let Some(dropped) = dropped {
            view.equal(
                "the number of exported spans plus dropped()",
                state.taken.len() as u64 + dropped,
                EXPORTED_OR_COUNTED,
            );
        }
    }
}

impl Side<Call> for Service {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::WithBatching(batch, buffer) => {
                self.max_batch = batch;
                self.max_buffer = buffer;
                let tracer = self.tracer.take();
                self.tracer = tracer.map(|tracer| tracer.with_batching(batch, buffer));
                return;
            }
            Call::EndSpans(spans) => {
                self.end_without_overflow(spans);
                if !self.is_closed {
                    // Until the next flush, the result depends on the tracer's thread.
                    return;
                }
            }
            Call::Flush => self.flush(),
            Call::Outage {
                first_accepts,
                then_refuses,
                spans,
                flushes,
                piles_up,
            } => {
                if piles_up {
                    self.begin_outage(0, usize::MAX);
                    self.end_all(spans);
                    self.flush();
                    self.backend.follow(first_accepts, then_refuses);
                } else {
                    self.begin_outage(first_accepts, then_refuses);
                    self.end_all(spans);
                }
                (0..flushes).for_each(|_| self.flush());
                self.recover();
            }
            Call::OutageAndTooManySpans(excess) => self.overflow(excess, view),
            Call::Shutdown => {
                let Some(tracer) = &self.tracer else { return };
                view.equal(
                    "whether shutdown() is Ok",
                    tracer.shutdown().is_ok(),
                    "`shutdown` must return `Ok` if it has exported all remaining spans, or if \
                     the tracer was already shut down. (1.15)",
                );
            }
            Call::Drop => drop(self.tracer.take()),
        }

        self.observe_delivery(view);
        self.observe_backend(view);
        self.is_closed |= matches!(call, Call::Shutdown | Call::Drop);
    }
}
