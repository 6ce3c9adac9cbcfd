//! Spans on their way to an exporter.

use std::sync::mpsc::{self, Receiver, Sender};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tonic::Status;

use crate::{
    BatchConfig, ExportError, ExportStats, RetryPolicy, Span, SpanExporter, TracerProvider, retry,
};

const LONG: Duration = Duration::from_secs(5);

/// Reports the size of each batch, and then hangs until the sender of `release` is dropped.
struct Exporter {
    sizes: Sender<usize>,
    release: Mutex<Receiver<()>>,
}

impl SpanExporter for Exporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let _ = self.sizes.send(spans.len());
        let _ = self.release.lock().unwrap().recv();
        Ok(())
    }
}

/// Creates an exporter, the receiver of its batch sizes, and a guard. The exporter is stuck while
/// the guard lives, so ignore the guard with `_` to get a healthy one.
fn exporter() -> (Exporter, Receiver<usize>, Sender<()>) {
    let (sizes, reported) = mpsc::channel();
    let (stuck, release) = mpsc::channel();
    let release = Mutex::new(release);
    (Exporter { sizes, release }, reported, stuck)
}

/// Like `exporter`, but puts it in a provider with room for 4 spans and batches of 2.
fn provider() -> (Arc<TracerProvider>, Receiver<usize>, Sender<()>) {
    let (exporter, sizes, stuck) = exporter();
    let config = BatchConfig {
        max_queue_size: 4,
        max_batch_size: 2,
        ..BatchConfig::default()
    };
    let builder = TracerProvider::builder().with_config(config);
    let provider = builder.with_exporter(exporter).build();
    (Arc::new(provider), sizes, stuck)
}

fn end_spans(provider: &TracerProvider, count: usize) {
    for _ in 0..count {
        provider.tracer("checkout").start("order").end();
    }
}

/// Runs something that should return at once, and fails with `expected` if it does not.
fn soon<T: Send + 'static>(expected: &str, action: impl FnOnce() -> T + Send + 'static) -> T {
    test_kit::watch_steps(LONG, || format!("\n{expected}"), action)
}

/// Section 1.6. A full batch leaves by itself, and a flush exports the rest.
#[test_kit::test]
fn spans_leave_in_batches() {
    let (provider, sizes, _) = provider();
    end_spans(&provider, 3);
    assert_eq!(
        sizes.recv_timeout(LONG),
        Ok(2),
        "expected a full batch without a flush"
    );

    assert!(
        provider.force_flush(LONG),
        "expected the flush to end in time"
    );
    assert_eq!(
        sizes.try_recv(),
        Ok(1),
        "expected the third span after the flush"
    );
}

/// Section 1.3, hint 1. `Tracer::start` looks for the current span too.
#[test_kit::test]
fn a_tracer_continues_the_current_trace() {
    let (provider, _, _) = provider();
    let order = provider.tracer("checkout").start("order");
    let _entered = order.enter();
    let payment = provider.tracer("payments").start("charge");
    assert_eq!(
        payment.parent_id.as_ref(),
        Some(&order.span_id),
        "expected the entered span as the parent"
    );
}

/// Section 1.7, hint 2.
/// While the exporter is stuck, spans beyond the queue's size are dropped and counted.
#[test_kit::test]
fn a_full_queue_drops_spans() {
    let (provider, sizes, _keep_stuck) = provider();
    end_spans(&provider, 2);
    assert_eq!(
        sizes.recv_timeout(LONG),
        Ok(2),
        "expected a full batch without a flush"
    );

    let shared = Arc::clone(&provider);
    soon(
        "expected spans to end without waiting for room in the queue",
        move || end_spans(&shared, 10),
    );
    let expected = ExportStats {
        pending: 6,
        dropped: 6,
        ..ExportStats::default()
    };
    assert_eq!(
        provider.stats(),
        [expected],
        "expected 2 spans in flight, 4 waiting and 6 dropped"
    );
}

/// Section 1.7, hint 1.
/// The flush waits for the stuck exporter, and other threads do not wait for the flush.
#[test_kit::test]
fn a_waiting_flush_holds_up_no_request() {
    let (provider, sizes, _keep_stuck) = provider();
    end_spans(&provider, 1);
    let flushing = Arc::clone(&provider);
    std::thread::spawn(move || flushing.force_flush(LONG * 2));
    assert_eq!(
        sizes.recv_timeout(LONG),
        Ok(1),
        "expected the flush to export the span"
    );

    soon("expected a span to end during the flush", move || {
        end_spans(&provider, 1)
    });
}

/// Refuses each batch that has a span named "bad".
struct Picky;

impl SpanExporter for Picky {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        if spans.iter().any(|span| span.name == "bad") {
            return Err(ExportError("refused".to_owned()));
        }
        Ok(())
    }
}

/// Section 1.7. The first exporter hangs, and its queue of 1 overflows.
#[test_kit::test]
fn a_healthy_exporter_gets_what_a_stuck_one_loses() {
    let (stuck, _, _keep_stuck) = exporter();
    let (healthy, sizes, _) = exporter();
    let config = BatchConfig {
        max_queue_size: 1,
        max_batch_size: 1,
        drop_timeout: Duration::ZERO,
        ..BatchConfig::default()
    };
    let builder = TracerProvider::builder().with_config(config);
    let provider = Arc::new(builder.with_exporter(stuck).with_exporter(healthy).build());

    for number in 1..=4 {
        let provider = Arc::clone(&provider);
        soon("expected the span to end without waiting", move || {
            end_spans(&provider, 1)
        });
        assert_eq!(
            sizes.recv_timeout(LONG),
            Ok(1),
            "expected span {number} at the healthy exporter"
        );
    }
}

/// Section 1.8. The first batch fails, and the last one is not full.
#[test_kit::test]
fn the_last_span_leaves_with_the_shutdown() {
    let config = BatchConfig {
        max_batch_size: 2,
        scheduled_delay: Duration::from_secs(3_600),
        ..BatchConfig::default()
    };
    let builder = TracerProvider::builder().with_config(config);
    let provider = builder.with_exporter(Picky).build();
    for name in ["bad", "order", "last"] {
        provider.tracer("checkout").start(name).end();
    }

    let expected = ExportStats {
        exported: 1,
        failed: 2,
        ..ExportStats::default()
    };
    let shutdown = move || provider.shutdown(LONG * 2);
    assert_eq!(
        soon(
            "expected the shutdown to return once nothing is pending",
            shutdown
        ),
        [expected],
        "expected the first batch to be counted as failed, and the last span as exported"
    );
}

/// Section 1.8. A shutdown gives up on a stuck exporter, and says what it lost.
#[test_kit::test]
fn a_shutdown_ends_in_time() {
    let (provider, sizes, _keep_stuck) = provider();
    end_spans(&provider, 3);
    assert_eq!(
        sizes.recv_timeout(LONG),
        Ok(2),
        "expected a full batch without a flush"
    );

    let expected = ExportStats {
        failed: 2,
        dropped: 1,
        ..ExportStats::default()
    };
    let shutdown = move || provider.shutdown(Duration::from_millis(20));
    assert_eq!(
        soon("expected the shutdown to return after 20 ms", shutdown),
        [expected],
        "expected the batch in flight to be counted as failed, and the waiting span as dropped"
    );
}

/// Section 1.9, no hint. `Unavailable` is retried, and `InvalidArgument` is not.
#[test_kit::test(start_paused = true)]
async fn only_temporary_failures_are_retried() {
    let mut answers = [
        Err(Status::unavailable("down")),
        Err(Status::invalid_argument("bad span")),
        Ok(()),
    ]
    .into_iter();
    let result = retry(RetryPolicy::default(), || {
        std::future::ready(answers.next().unwrap())
    })
    .await;
    assert!(
        matches!(&result, Err(ExportError(text)) if text.contains("bad span")),
        "expected the error of the second attempt, got {result:?}"
    );
}
