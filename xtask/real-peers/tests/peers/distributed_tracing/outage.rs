//! A server is killed and restarted while a program keeps ending spans.

use std::collections::BTreeSet;
use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use distributed_tracing::{BatchConfig, ExportError, Span, SpanExporter, TracerProvider};
use libtest_mimic::Failed;

use crate::support::{TIMEOUT, eventually};

/// The service name of the spans that the test generates.
pub const SERVICE: &str = "load";
const MAX_SPANS: u64 = 1_000_000;

/// A tracing server that can be asked which spans it has received.
pub trait Backend: Sized {
    fn start() -> io::Result<Self>;

    fn exporter(&self) -> impl SpanExporter + use<Self>;

    /// The ids of the spans of [`SERVICE`] that the server has.
    fn span_ids(&self) -> BTreeSet<String>;

    fn kill(&mut self) -> io::Result<()>;

    fn restart(&mut self) -> io::Result<()>;
}

/// Records the ids of confirmed spans. A test that holds the lock keeps the next export from
/// starting.
struct RecordingExporter<E> {
    exporter: E,
    confirmed: Arc<Mutex<BTreeSet<String>>>,
}

impl<E: SpanExporter> SpanExporter for RecordingExporter<E> {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let ids: Vec<String> = spans.iter().map(|span| span.span_id.0.clone()).collect();
        let mut confirmed = self.confirmed.lock().unwrap();
        self.exporter.export(spans)?;
        confirmed.extend(ids);
        Ok(())
    }
}

struct StopOnDrop<'a>(&'a AtomicBool);

impl Drop for StopOnDrop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// Checks that every confirmed span reaches the server.
///
/// Both servers keep spans only in memory, so the test checks twice: just before the kill, which
/// falls between two batches, and at the end, for the spans confirmed since the restart.
pub fn killed_under_load<B: Backend + 'static>() -> Result<(), Failed> {
    let mut backend = B::start()?;
    let confirmed = Arc::new(Mutex::new(BTreeSet::new()));
    let config = BatchConfig {
        max_queue_size: 200,
        max_batch_size: 50,
        ..BatchConfig::default()
    };
    let provider = TracerProvider::builder()
        .with_service_name(SERVICE)
        .with_config(config)
        .with_exporter(RecordingExporter {
            exporter: backend.exporter(),
            confirmed: Arc::clone(&confirmed),
        })
        .build();
    let stats = || provider.stats()[0];
    let all_arrive = |backend: &B, ids: &BTreeSet<String>| {
        let what = format!("all {} confirmed spans at the server", ids.len());
        eventually(&what, || ids.is_subset(&backend.span_ids()))
    };

    let stop = AtomicBool::new(false);
    let (ended, confirmed_before) = thread::scope(|scope| {
        let stop_load = StopOnDrop(&stop);
        let load = scope.spawn(|| {
            let tracer = provider.tracer("load");
            let mut ended = 0;
            while ended < MAX_SPANS && !stop.load(Ordering::Relaxed) {
                for _ in 0..10 {
                    tracer.start("request").end();
                }
                ended += 10;
                thread::sleep(Duration::from_millis(5));
            }
            ended
        });

        eventually("500 exported spans", || stats().exported >= 500)?;
        let mut paused = confirmed.lock().unwrap();
        let before = std::mem::take(&mut *paused);
        all_arrive(&backend, &before)?;
        backend.kill()?;
        drop(paused);

        let dropped = stats().dropped;
        let overflows = || stats().dropped >= dropped + 300;
        eventually("the program to go on, and spans to be dropped", overflows)?;
        backend.restart()?;
        let recovered = || stats().exported >= before.len() as u64 + 500;
        eventually("500 exported spans after the restart", recovered)?;
        drop(stop_load);
        Ok::<_, Failed>((load.join().unwrap(), before.len()))
    })?;

    let stats = provider.shutdown(TIMEOUT)[0];
    let confirmed = confirmed.lock().unwrap();
    all_arrive(&backend, &confirmed)?;
    println!("{ended} spans ended: {stats:?}");
    let exported = (confirmed_before + confirmed.len()) as u64;
    assert_eq!(
        (stats.pending, stats.exported, stats.failed + stats.dropped),
        (0, exported, ended - exported),
        "expected each span to be confirmed or counted as lost"
    );
    Ok(())
}
