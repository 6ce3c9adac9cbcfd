//! Tracers, and the provider that hands their ended spans to the queues of its exporters.

use std::marker::PhantomData;
use std::sync::Arc;
use std::time::{Duration, Instant};

use opentelemetry::Context;

use crate::SpanExporter;
use crate::config::{BatchConfig, ExportStats};
use crate::context::{SAMPLED, SpanContext};
use crate::queue::ExportQueue;
use crate::span::{Sink, Span};

/// Collects the settings of a [`TracerProvider`].
// given
pub struct TracerProviderBuilder {
    service_name: Arc<str>,
    config: BatchConfig,
    exporters: Vec<Box<dyn SpanExporter>>,
}

impl TracerProviderBuilder {
    /// Sets the name of the service. The default is `unknown_service`.
    // given
    pub fn with_service_name(mut self, name: &str) -> Self {
        self.service_name = name.into();
        self
    }

    /// Sets the limits for each exporter. `max_batch_size` is lowered to `max_queue_size`, and both
    /// are at least 1.
    // given
    pub fn with_config(mut self, config: BatchConfig) -> Self {
        self.config = config.normalized();
        self
    }

    /// Adds an exporter. Each exporter gets every span.
    // given
    pub fn with_exporter(mut self, exporter: impl SpanExporter + 'static) -> Self {
        self.exporters.push(Box::new(exporter));
        self
    }

    /// Starts a thread for each exporter.
    pub fn build(self) -> TracerProvider {
        let start = |exporter| ExportQueue::start(exporter, self.config);
        TracerProvider {
            queues: self.exporters.into_iter().map(start).collect(),
            service_name: self.service_name,
            drop_timeout: self.config.drop_timeout,
        }
    }
}

/// Exports the spans of its tracers in the background. Dropping it shuts it down.
// solution
pub struct TracerProvider {
    queues: Arc<[Arc<ExportQueue>]>,
    service_name: Arc<str>,
    drop_timeout: Duration,
}
// starter: pub struct TracerProvider {
// starter:     // Your private fields.
// starter: }
// end solution

impl TracerProvider {
    /// A builder without exporters.
    // given
    pub fn builder() -> TracerProviderBuilder {
        TracerProviderBuilder {
            service_name: "unknown_service".into(),
            config: BatchConfig::default(),
            exporters: Vec::new(),
        }
    }

    /// A tracer for the library or module `name`.
    pub fn tracer(&self, name: &str) -> Tracer<'_> {
        let sink = self.sink();
        let name = Arc::<str>::from(name);
        Tracer {
            sink: Arc::new(move |mut span: Span| {
                span.tracer_name = Arc::clone(&name);
                sink(span);
            }),
            provider: PhantomData,
        }
    }

    /// The counts of each exporter, in the order of `with_exporter`.
    pub fn stats(&self) -> Vec<ExportStats> {
        self.queues.iter().map(|queue| queue.stats()).collect()
    }

    /// Exports the spans that have ended. Returns false if some of them are still pending after
    /// `timeout`.
    pub fn force_flush(&self, timeout: Duration) -> bool {
        let last_spans = self.queues.iter().map(|queue| queue.start_flush());
        self.wait_for(last_spans.collect(), timeout)
    }

    /// Exports the spans that have ended, gives up after `timeout`, and returns the counts of each
    /// exporter.
    pub fn shutdown(&self, timeout: Duration) -> Vec<ExportStats> {
        // All queues start flushing before the wait begins, so that they work in parallel.
        let last_spans = self.queues.iter().map(|queue| queue.close());
        self.wait_for(last_spans.collect(), timeout);
        self.queues.iter().for_each(|queue| queue.abandon());
        self.stats()
    }

    /// Waits for the span with the given number in each queue, with one deadline for all.
    fn wait_for(&self, last_spans: Vec<u64>, timeout: Duration) -> bool {
        let started = Instant::now();
        let mut queues = self.queues.iter().zip(last_spans);
        queues.all(|(queue, last)| queue.wait_for(last, timeout.saturating_sub(started.elapsed())))
    }

    /// Returns a sink that queues spans for all exporters. The caller sets each span's
    /// `tracer_name`. The sink may outlive the provider.
    pub(crate) fn sink(&self) -> Sink {
        let queues = Arc::clone(&self.queues);
        let service_name = Arc::clone(&self.service_name);
        Arc::new(move |mut span: Span| {
            if span.trace_flags & SAMPLED == 0 || Context::is_current_telemetry_suppressed() {
                return;
            }
            span.service_name = Arc::clone(&service_name);
            if let Some((last, others)) = queues.split_last() {
                others.iter().for_each(|queue| queue.push(span.clone()));
                last.push(span);
            }
        })
    }
}

// solution
impl Drop for TracerProvider {
    fn drop(&mut self) {
        self.shutdown(self.drop_timeout);
    }
}
// end solution

/// Starts spans that are exported when they end.
// solution
pub struct Tracer<'a> {
    sink: Sink,
    provider: PhantomData<&'a TracerProvider>,
}
// starter: pub struct Tracer<'a> {
// starter:     provider: &'a TracerProvider,
// starter:     // Your other private fields.
// starter: }
// end solution

impl<'a> Tracer<'a> {
    /// A child of the current span, or the root of a new trace.
    pub fn start(&self, name: &str) -> Span {
        Span::with_parent(name, SpanContext::current().as_ref()).with_sink(Arc::clone(&self.sink))
    }

    /// A child of `ctx`, whichever span is current.
    pub fn start_with_context(&self, name: &str, ctx: &SpanContext) -> Span {
        Span::with_parent(name, Some(ctx)).with_sink(Arc::clone(&self.sink))
    }
}
