//! A tracer with a backend that counts what arrives, and the threads that share it.

use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize};
use std::sync::{Arc, Barrier, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use super::rules::Exports;
use super::steps::UNSAMPLED;
use super::version::new_tracer;
use crate::{ExportError, Sampler, Span, SpanExporter, TraceContext, Tracer};

/// A tracer may limit its buffer to this many spans.
pub const MAX_WAITING: usize = 1_000;

/// Samples by a span's name. It refuses everything while it `is_too_late`, because the decision at
/// a span's start is final.
#[derive(Default)]
pub struct ByName {
    pub is_too_late: AtomicBool,
}

impl Sampler for ByName {
    fn should_sample(&self, _: &TraceContext, name: &str) -> bool {
        name != UNSAMPLED && !self.is_too_late.load(SeqCst)
    }
}

#[derive(Default)]
pub struct Backend {
    /// How many milliseconds the next export takes.
    pub delay_ms: AtomicU64,
    pub fails_next: AtomicBool,
    /// The spans that have arrived since the last check.
    arrived: Mutex<Vec<TraceContext>>,
    total: AtomicUsize,
}

impl SpanExporter for Backend {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        if self.fails_next.swap(false, SeqCst) {
            return Err(ExportError::Failed("the backend is down".to_owned()));
        }
        thread::sleep(Duration::from_millis(self.delay_ms.swap(0, SeqCst)));
        let count = spans.len();
        self.arrived
            .lock()
            .unwrap()
            .extend(spans.into_iter().map(|it| it.context));
        self.total.fetch_add(count, SeqCst);
        Ok(())
    }
}

pub struct Service {
    pub tracer: Tracer,
    pub backend: Arc<Backend>,
    pub exports: Exports,
}

impl Service {
    pub fn new(sampler: Arc<dyn Sampler>, max_batch: Option<usize>) -> Self {
        let backend = Arc::new(Backend::default());
        Self {
            tracer: new_tracer(sampler, backend.clone(), max_batch),
            backend,
            exports: Exports::default(),
        }
    }

    /// Returns the spans that have arrived since the last call.
    pub fn take_arrived(&self) -> Vec<TraceContext> {
        std::mem::take(&mut *self.backend.arrived.lock().unwrap())
    }

    /// Lets three threads end spans, while `flushers` more threads flush again and again. They keep
    /// going until they have often interrupted each other, which takes longer on a busy machine.
    pub fn race(&mut self, flushers: usize) {
        const WORKERS: usize = 3;
        let deadline = Instant::now() + Duration::from_millis(1_500);
        let start = Barrier::new(WORKERS + flushers);
        let [last_thread, switches, ended] = [(); 3].map(|()| AtomicUsize::new(0));
        let exported_before = self.backend.total.load(SeqCst);
        let (tracer, backend) = (&self.tracer, &self.backend);

        let work = |index: usize| {
            let mut ids = Vec::new();
            start.wait();
            while Instant::now() < deadline
                && (switches.load(SeqCst) < 150 || ended.load(SeqCst) < 4_000)
            {
                if last_thread.swap(index, SeqCst) != index {
                    switches.fetch_add(1, SeqCst);
                }
                let exported = backend.total.load(SeqCst) - exported_before;
                let has_room = ended.load(SeqCst) + 2 * WORKERS < exported + MAX_WAITING;
                if index < WORKERS && has_room {
                    ended.fetch_add(1, SeqCst);
                    ids.push(tracer.span("order").start().context().span_id);
                } else {
                    (0..8).for_each(|_| tracer.flush());
                }
            }
            ids
        };
        let ids: Vec<_> = thread::scope(|scope| {
            let spawn = |index| scope.spawn(move || work(index));
            let threads: Vec<_> = (0..WORKERS + flushers).map(spawn).collect();
            let results = threads.into_iter().map(|it| it.join());
            results
                .flat_map(|it| it.expect("a thread panicked"))
                .collect()
        });
        ids.into_iter()
            .for_each(|id| self.exports.note_end(id, true));
    }
}
