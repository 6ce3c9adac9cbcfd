// Included once for each side of the comparisons, which is `api` there.

use std::collections::HashSet;
use std::mem;
use std::sync::Arc;

use testbed::{Side, View};

use super::super::runs;
use super::Call;
use api::{AlwaysOnSampler, Tracer};
use doubles::Backend;

pub struct Service {
    tracer: Option<Tracer>,
    backend: Arc<Backend>,
    limits: (usize, usize),
    ended: usize,
    /// How many spans may be waiting, at most.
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
            limits: (512, 2048),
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
        // Its drop may wait for the pause after a failure.
        if self.has_failed {
            mem::forget(self.tracer.take());
        }
    }
}

impl Service {
    /// Ends spans that fit into the buffer.
    fn end(&mut self, spans: usize) {
        if self.waiting + spans > self.limits.1 {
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

    /// Spans end while the backend is in trouble. Afterwards it is up, and all that is left is flushed.
    fn outage(
        &mut self,
        (accepts, refuses): (usize, usize),
        spans: usize,
        flushes: usize,
        piles_up: bool,
    ) {
        self.flush();
        self.has_failed = true;
        if piles_up {
            self.backend.follow(0, usize::MAX);
            self.end_all(spans);
            self.flush();
        }
        self.backend.follow(accepts, refuses);
        if !piles_up {
            self.end_all(spans);
        }
        (0..flushes).for_each(|_| self.flush());
        self.backend.follow(0, 0);
        self.flush();
    }

    /// What the backend has, after a flush or a shutdown.
    fn show(&self, view: &mut View) {
        let state = self.backend.state();
        let names: Vec<String> = state.taken.iter().map(|span| span.name.clone()).collect();
        let known: HashSet<&String> = names.iter().chain(&state.refused).collect();
        let is_missing = |number: &usize| !known.contains(&number.to_string());
        if !self.has_overflowed && !self.is_closed {
            // What becomes of a batch that was refused is another rule.
            let missing = (0..self.ended).filter(is_missing).count();
            let rule = "Every sampled span that has ended must be exported by the next flush, shutdown or drop \
                        of the tracer. (1.12)";
            let name =
                "every span that has ended reached the exporter before the exporter's shutdown()";
            view.holds(name, missing == 0, rule);
        }
        let different: HashSet<&String> = names.iter().collect();
        let rule = "The tracer must never export a span twice. (1.12)";
        view.holds(
            "all exported spans are different",
            different.len() == names.len(),
            rule,
        );
        let rule = "A batch may hold at most `max_batch` spans. (1.11)";
        view.equal(
            "whether all batches are small enough",
            state.largest_batch <= self.limits.0,
            rule,
        );
        let rule = "The tracer must call the exporter's `shutdown` exactly once, when the tracer is first shut \
                    down or dropped. (1.12)";
        view.equal(
            "the number of calls of the exporter's shutdown()",
            state.shutdowns,
            rule,
        );
        if !self.has_overflowed {
            let rule = "A flush must export every span that has ended. If a batch fails, the tracer must keep it \
                        and retry it. (1.12, 1.13)";
            view.text(
                "the list of exported spans (numbered as they end)",
                runs(names.clone()),
                rule,
            );
        }
        if let Some(tracer) = &self.tracer {
            let rule = "Every sampled span that has ended must be either exported or counted in `dropped()`. (1.13)";
            let sum = names.len() as u64 + tracer.dropped();
            view.equal("the number of exported spans plus dropped()", sum, rule);
        }
    }
}

impl Side<Call> for Service {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::WithBatching(batch, buffer) => {
                self.limits = (batch, buffer);
                self.tracer = self
                    .tracer
                    .take()
                    .map(|tracer| tracer.with_batching(batch, buffer));
                return;
            }
            Call::EndSpans(spans) => {
                self.end(spans);
                if !self.is_closed {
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
            } => self.outage((first_accepts, then_refuses), spans, flushes, piles_up),
            Call::OutageAndTooManySpans(spans) => {
                self.flush();
                let before = self.backend.state().taken.len();
                self.has_overflowed = true;
                let (batch, buffer) = self.limits;
                self.outage((0, usize::MAX), buffer + spans, 1, false);
                let kept = self.backend.state().taken.len() - before;
                let (least, most) = (buffer - batch, buffer + batch);

                let rule = "While exports fail, the tracer must keep `max_buffer` spans, give or take one batch, \
                            and drop the rest. (1.13)";
                let shown = match (least..=most).contains(&kept) {
                    true => format!("{least} to {most}"),
                    false => kept.to_string(),
                };
                view.text("the number of these spans that are exported", shown, rule);
            }
            Call::Shutdown => {
                let Some(tracer) = &self.tracer else { return };
                let rule = "`shutdown` must return `Ok` if it has exported all remaining spans, or if the tracer was \
                     already shut down. (1.15)";
                view.equal("whether shutdown() is Ok", tracer.shutdown().is_ok(), rule);
            }
            Call::Drop => drop(self.tracer.take()),
        }
        self.show(view);
        self.is_closed |= matches!(call, Call::Shutdown | Call::Drop);
    }
}
