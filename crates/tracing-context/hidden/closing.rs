//! Spans that end while the tracer shuts down, or after it: exported or counted.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Barrier};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use testbed::check_eq;

use super::backend::{Backend, FULL_BATCH};
use super::{ROUNDS, begin, context, end_all, parent_header, tracer};
use crate::{AlwaysOnSampler, Clock, Tracer};

const RULE: &str =
    "A span that ends during a shutdown must be either exported or counted in `dropped()`. (1.13)";

#[test]
fn what_ends_after_the_shutdown_is_counted() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone());
    let lasting = tracer.span("lasting").start();
    let _ = tracer.shutdown();
    drop(lasting);
    drop(
        tracer
            .span_with_parent("not sampled", &context(&parent_header("00")))
            .start(),
    );
    end_all(&tracer, 0..2);
    tracer.flush();
    check_eq(
        "the number of exported spans and dropped(), after shutdown(), the end of 3 sampled spans and an unsampled one, and flush()",
        (backend.names().len(), tracer.dropped()),
        (0, 3),
        "A sampled span that ends after the shutdown must be counted in `dropped()`, and must not be exported. (1.13)",
    );
    let tracer = Arc::new(tracer);
    let (shared, rule) = (
        Arc::clone(&tracer),
        "`dropped()` must count every sampled span that ends after the shutdown, even when several threads end \
         spans at once. (1.13)",
    );
    let rounds = testbed::race("ending spans", 2_000, rule, move |_, _| {
        end_all(&shared, 0..1)
    });
    check_eq(
        &format!("dropped() after two threads have ended {rounds:?} more spans"),
        tracer.dropped() as usize,
        3 + rounds[0] + rounds[1],
        rule,
    );
}

/// Waits for a flag in a loop, and yields now and then to the threads that it depends on.
fn await_flag(is_set: impl Fn() -> bool) {
    for look in 1.. {
        if is_set() {
            return;
        }
        match look % 10_000 {
            0 => thread::yield_now(),
            _ => std::hint::spin_loop(),
        }
    }
}

/// A clock that, once it is slow, returns when the shutdown is over, or after a limited time: the
/// shutdown may be waiting for the thread that reads the clock.
#[derive(Default)]
struct SlowClock {
    is_slow: AtomicBool,
    is_asked: AtomicBool,
    is_shut_down: AtomicBool,
}

impl Clock for SlowClock {
    fn now(&self) -> SystemTime {
        if self.is_slow.load(Ordering::SeqCst) {
            self.is_asked.store(true, Ordering::SeqCst);
            let end = Instant::now() + Duration::from_millis(800);
            await_flag(|| self.is_shut_down.load(Ordering::SeqCst) || Instant::now() > end);
        }
        SystemTime::UNIX_EPOCH
    }
}

#[test]
fn a_span_that_ends_as_slowly_as_a_shutdown_is_exported_or_counted() {
    let (backend, clock) = (Backend::new(), Arc::new(SlowClock::default()));
    let always = Arc::new(AlwaysOnSampler);
    let tracer = Tracer::with_clock("test", always, backend.clone(), clock.clone());
    let span = tracer.span("x").start();
    clock.is_slow.store(true, Ordering::SeqCst);
    thread::scope(|scope| {
        let end = scope.spawn(|| drop(span));
        await_flag(|| clock.is_asked.load(Ordering::SeqCst) || end.is_finished());
        let _ = tracer.shutdown();
        clock.is_shut_down.store(true, Ordering::SeqCst);
    });
    let sum = backend.names().len() as u64 + tracer.dropped();
    let action = "exported spans plus dropped(), after a shutdown that ran while the only span was reading the \
                  clock for its end time";
    check_eq(action, sum, 1, RULE);
}

#[test]
fn what_ends_around_a_shutdown_is_exported_or_counted() {
    // Spans that take a while to copy or to inspect, for solutions that do so.
    let much = vec!["x".to_string(); 4000];
    for round in 0..40 {
        let backend = Backend::new();
        let tracer = tracer(backend.clone());
        let spans = [0; 4].map(|_| tracer.span("x").with_attribute("a", much.clone()).start());
        let (together, about_to_end) = (Barrier::new(5), AtomicUsize::new(0));
        thread::scope(|scope| {
            for span in spans {
                let (together, about_to_end) = (&together, &about_to_end);
                scope.spawn(move || {
                    together.wait();
                    about_to_end.fetch_add(1, Ordering::SeqCst);
                    drop(span);
                });
            }
            together.wait();
            await_flag(|| about_to_end.load(Ordering::SeqCst) > round % 2);
            // A little later in every round: how long a span takes to reach the queue is unknown.
            (0..40 * round).for_each(|_| std::hint::spin_loop());
            let _ = tracer.shutdown();
        });
        let sum = backend.names().len() as u64 + tracer.dropped();
        let action = "exported spans plus dropped(), after 4 threads ended a span each while a fifth called shutdown()";
        check_eq(action, sum, 4, RULE);
    }
}

#[test]
fn two_shutdowns_at_a_time_end_the_exporter_once() {
    for _ in 0..ROUNDS {
        let backend = Backend::new();
        let tracer = tracer(backend.clone()).with_batching(2, 10);
        thread::scope(|scope| {
            let stuck = backend.stick();
            end_all(&tracer, 0..2);
            backend.await_calls(1, FULL_BATCH);
            for _ in 0..2 {
                begin(scope, || tracer.shutdown());
            }
            drop(stuck);
        });
        drop(tracer);
        let shutdowns = backend.state().shutdowns;
        check_eq(
            "the number of calls of the exporter's shutdown(), after two threads called shutdown() during an export",
            shutdowns,
            1,
            "The tracer must call the exporter's `shutdown` exactly once, however often it is shut down or dropped. (1.12)",
        );
    }
}

#[test]
fn a_batch_that_fails_during_a_shutdown_is_exported_or_counted() {
    for spans in [2, 9].repeat(ROUNDS / 2) {
        let backend = Backend::new();
        let tracer = tracer(backend.clone()).with_batching(2, 4);
        thread::scope(|scope| {
            let _stuck = backend.stick();
            backend.set_down(true);
            end_all(&tracer, 0..2);
            backend.await_calls(1, FULL_BATCH);
            backend.set_down(false);
            end_all(&tracer, 2..spans);
            begin(scope, || tracer.shutdown());
            end_all(&tracer, spans..spans + 1);
        });
        check_eq(
            "exported spans plus dropped(), if a batch fails and a span ends while a shutdown waits",
            backend.names().len() + tracer.dropped() as usize,
            spans + 1,
            "Every sampled span that has ended must be either exported or counted in `dropped()`. (1.13)",
        );
    }
}
