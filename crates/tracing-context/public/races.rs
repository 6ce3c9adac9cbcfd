//! Spans, exports, flushes and shutdowns that overlap. The sleeps only give a bug time to
//! show: a correct tracer passes however its threads are scheduled.

use std::panic::resume_unwind;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Barrier};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant, SystemTime};

use test_kit::Run;

use super::backend::{Backend, ENDLESS, Hang, end_spans};
use super::runs::{for_each_seed, join, run_once};
use crate::{AlwaysOnSampler, Clock, Tracer};

const MAX_BATCH: usize = 3;
/// How long the tracer's thread gets to pick up a full batch.
const HEAD_START: Duration = Duration::from_millis(20);
const THREADS: usize = 3;
const SPANS_PER_THREAD: usize = 10;

#[derive(Debug, Clone, Copy, PartialEq)]
enum Call {
    Flush,
    Shutdown,
    Drop,
}

/// A call on another thread, which returns how many spans were exported when the call returned.
struct Pending {
    call: Call,
    /// The number of spans that had ended before both this call and any shutdown.
    due: usize,
    thread: JoinHandle<usize>,
}

impl Pending {
    /// For a `Drop`, `tracer` must be the only handle.
    fn start(call: Call, due: usize, tracer: Arc<Tracer>, backend: Arc<Backend>) -> Self {
        let thread = thread::spawn(move || {
            match call {
                Call::Flush => tracer.flush(),
                Call::Shutdown => drop(tracer.shutdown()),
                Call::Drop => drop(tracer),
            }
            backend.exported().len()
        });
        Self { call, due, thread }
    }

    /// Waits for the call, and checks that it did not return too early.
    fn check(self) {
        let Self { call, due, thread } = self;
        let exported = join(thread);
        assert!(
            exported >= due,
            "when the {call:?} returns, the {due} spans that had ended before it should be \
             exported (1.12); got {exported}"
        );
    }
}

/// A tracer whose first export hangs.
struct Stalled {
    /// This field comes first, so that the hang is over before the tracer is dropped.
    hang: Hang,
    backend: Arc<Backend>,
    tracer: Arc<Tracer>,
    ended: usize,
    calls: Vec<Pending>,
}

impl Stalled {
    fn after_random_steps(run: &Run, max_buffer: usize) -> Self {
        let backend = Arc::new(Backend::default());
        let mut stalled = Self {
            tracer: Arc::new(backend.tracer(run, MAX_BATCH, max_buffer)),
            hang: backend.hang(),
            backend,
            ended: 0,
            calls: Vec::new(),
        };

        // A full batch starts the first export by itself. Otherwise, a flush or shutdown does.
        let count = run.number(MAX_BATCH - 1..=MAX_BATCH);
        stalled.end_spans(run, count);
        let is_exporting = count == MAX_BATCH && stalled.backend.begins_export_within(HEAD_START);
        if !is_exporting {
            stalled.start_call(run);
        }
        run.step("the tracer should now call `export` (1.11, 1.12), which will hang");
        stalled.backend.wait_for_first_export();

        for _ in 0..run.number(1..=3) {
            if run.chance(50) {
                stalled.start_call(run);
            } else {
                let count = run.number(1..=3 * MAX_BATCH);
                stalled.end_spans(run, count);
            }
        }
        stalled
    }

    fn end_spans(&mut self, run: &Run, count: usize) {
        let numbers = self.ended..self.ended + count;
        run.step(format!(
            "spans {numbers:?} end, which should never wait for the exporter (1.11)"
        ));
        end_spans(&self.tracer, numbers);
        self.ended += count;
    }

    /// Begins a flush or a shutdown on another thread. A run has at most one such shutdown.
    fn start_call(&mut self, run: &Run) {
        let (call, due) = match self.calls.iter().find(|it| it.call == Call::Shutdown) {
            Some(shutdown) => (Call::Flush, shutdown.due),
            None => (run.pick(&[Call::Flush, Call::Shutdown]), self.ended),
        };
        run.step(format!("another thread begins a {call:?}"));
        let tracer = self.tracer.clone();
        let backend = self.backend.clone();
        self.calls.push(Pending::start(call, due, tracer, backend));
        thread::sleep(Duration::from_millis(1));
    }
}

/// Section 1.12, hints 1 and 2.
#[test_kit::test]
fn flushes_and_shutdowns_wait_for_a_slow_export() {
    for_each_seed(50, |run| {
        let max_buffer = 100;
        let stalled = Stalled::after_random_steps(run, max_buffer);
        run.step("the export succeeds, and all calls should return");
        drop(stalled.hang);
        stalled.calls.into_iter().for_each(Pending::check);
    });
}

/// Section 1.12, hints 1 and 3.
#[test_kit::test]
fn no_call_gives_up_on_a_slow_export() {
    const EXPORT_TIME: Duration = Duration::from_millis(1_100);
    run_once(|run| {
        // Each call has its own tracer, so that all three can wait at the same time.
        let mut waiting = Vec::new();
        for call in [Call::Flush, Call::Shutdown, Call::Drop] {
            let backend = Arc::new(Backend::default());
            let tracer = Arc::new(backend.tracer(run, MAX_BATCH, 10));
            let hang = backend.hang();
            run.step(format!(
                "a {call:?} begins while an export takes {EXPORT_TIME:?}"
            ));
            end_spans(&tracer, 0..MAX_BATCH);
            backend.begins_export_within(HEAD_START);
            waiting.push((hang, Pending::start(call, MAX_BATCH, tracer, backend)));
        }

        thread::sleep(EXPORT_TIME);
        for (hang, pending) in waiting {
            drop(hang);
            pending.check();
        }
    });
}

/// Section 1.11, hint 3. With nothing to export, the call that hangs is the exporter's `shutdown`.
#[test_kit::test]
fn closing_the_tracer_delays_no_span() {
    run_once(|run| {
        for call in [Call::Shutdown, Call::Drop] {
            for ended in [0, 1] {
                run.case(format!("a {call:?} begins after {ended} spans have ended"));
                let backend = Arc::new(Backend::default());
                let tracer = Arc::new(backend.tracer(run, MAX_BATCH, 10));
                let open = tracer.span("open").start();
                end_spans(&tracer, 0..ended);

                run.step("the tracer should call `export` or `shutdown` (1.12), which will hang");
                let hang = backend.hang();
                let pending = Pending::start(call, ended, tracer, backend.clone());
                backend.wait_for_first_call();

                run.step("a span ends, which should never wait for the exporter (1.11)");
                drop(open);

                run.step("the hang ends, and the call should return");
                drop(hang);
                pending.check();
            }
        }
    });
}

/// Section 1.13, hint 4.
#[test_kit::test]
fn the_retry_of_a_failed_batch_delays_no_span() {
    run_once(|run| {
        let backend = Arc::new(Backend::default());
        let tracer = backend.tracer(run, MAX_BATCH, 10);
        run.step("a span ends, and a flush fails");
        backend.plan_outage(0, 1);
        end_spans(&tracer, 0..1);
        tracer.flush();

        run.step("the backend hangs, and 20 spans end, which should never wait for it (1.11)");
        let _hang = backend.hang();
        end_spans(&tracer, 1..21);
    });
}

/// Section 1.13, hints 3 and 4.
#[test_kit::test]
fn an_overflow_behind_a_slow_export_is_counted_and_delays_no_span() {
    for_each_seed(50, |run| {
        let max_buffer = run.number(MAX_BATCH..=2 * MAX_BATCH);
        let stalled = Stalled::after_random_steps(run, max_buffer);
        let failures = run.pick(&[0, 1, 1, ENDLESS]);
        run.step(format!(
            "the hang ends, {failures} exports fail, and all calls should return"
        ));
        stalled.backend.plan_outage(0, failures);
        drop(stalled.hang);
        for pending in stalled.calls {
            join(pending.thread);
        }

        run.step("shutdown()");
        let _ = stalled.tracer.shutdown();
        let dropped = stalled.tracer.dropped();
        stalled.backend.check_total(dropped, stalled.ended);
    });
}

/// Calls `work` with `SPANS_PER_THREAD` different numbers on each of several threads. Returns as
/// soon as they have all started.
fn start_threads(work: impl Fn(usize) + Clone + Send + 'static) -> Vec<JoinHandle<()>> {
    let start = Arc::new(Barrier::new(THREADS + 1));
    let mut threads = Vec::new();
    for index in 0..THREADS {
        let start = start.clone();
        let work = work.clone();
        threads.push(thread::spawn(move || {
            start.wait();
            let first = index * SPANS_PER_THREAD;
            (first..first + SPANS_PER_THREAD).for_each(work);
        }));
    }
    start.wait();
    threads
}

/// Section 1.12, hints 1 and 2.
#[test_kit::test]
fn each_thread_finds_its_span_after_its_own_flush() {
    for_each_seed(10, |run| {
        let backend = Arc::new(Backend::default());
        let max_batch = run.number(1..=MAX_BATCH);
        let tracer = Arc::new(backend.tracer(run, max_batch, 100));
        run.step(format!("{THREADS} threads end spans, and flush after each"));
        let threads = start_threads(move |number| {
            end_spans(&tracer, number..number + 1);
            tracer.flush();
            assert!(
                backend.exported().contains(&number.to_string()),
                "span {number} should be exported when its thread's flush returns (1.12)"
            );
        });
        threads.into_iter().for_each(join);
    });
    run_once(many_flushes_find_their_spans);
}

/// Some races show only once in thousands of calls.
fn many_flushes_find_their_spans(run: &Run) {
    let backend = Arc::new(Backend::default());
    let tracer = backend.tracer(run, MAX_BATCH, 100);
    run.step("8 threads end spans for up to a second, and flush after each");
    let deadline = Instant::now() + Duration::from_secs(1);
    let next_number = AtomicUsize::new(0);
    let work = || {
        while Instant::now() < deadline
            && let number @ ..10_000 = next_number.fetch_add(1, Ordering::Relaxed)
        {
            // A thread that wakes up interrupts another at any point, even on one core.
            thread::sleep(Duration::from_micros(1));
            end_spans(&tracer, number..number + 1);
            tracer.flush();
            assert!(
                backend.has_span(&number.to_string()),
                "span {number} should be exported when its thread's flush returns (1.12)"
            );
        }
    };
    thread::scope(|scope| {
        for thread in [work; 8].map(|work| scope.spawn(work)) {
            thread.join().unwrap_or_else(|panic| resume_unwind(panic));
        }
    });
}

/// A clock that takes this long to read.
struct DelayedClock(Duration);

impl Clock for DelayedClock {
    fn now(&self) -> SystemTime {
        thread::sleep(self.0);
        SystemTime::UNIX_EPOCH
    }
}

/// Section 1.13, hint 2. Large spans and a slow clock make it likely that the shutdown happens
/// while a span is halfway through ending.
#[test_kit::test]
fn no_span_slips_past_a_shutdown() {
    for_each_seed(30, |run| {
        let backend = Arc::new(Backend::default());
        let delay = Duration::from_micros(run.pick(&[0, 100]));
        run.step(format!(
            "{THREADS} threads end spans, and the clock takes {delay:?} to read"
        ));
        let clock = Arc::new(DelayedClock(delay));
        let tracer = Tracer::with_clock("test", Arc::new(AlwaysOnSampler), backend.clone(), clock);
        let tracer = Arc::new(tracer);
        let shared = tracer.clone();
        let end_by_call = run.chance(50);
        let threads = start_threads(move |number| {
            let mut span = shared.span(number.to_string()).start();
            span.set_attribute("items", vec![0_i64; 1_000]);
            if end_by_call {
                span.end();
            }
        });

        run.step("meanwhile, another thread calls shutdown()");
        thread::sleep(Duration::from_micros(run.pick(&[0, 50, 300, 1_000])));
        let _ = tracer.shutdown();
        threads.into_iter().for_each(join);
        backend.check_total(tracer.dropped(), THREADS * SPANS_PER_THREAD);
    });
}
