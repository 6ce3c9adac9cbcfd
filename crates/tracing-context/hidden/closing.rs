//! A span that ends during or after a shutdown must be either exported or counted.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Barrier};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use testbed::check_eq;

use super::accounting;
use super::backend::{
    Backend, EXPORTED_OR_COUNTED, FAILED_SHUTDOWN, FLUSH, FULL_BATCH, accounted_for,
};
use super::if_implemented;
use super::numbered_spans::{end_all, tracer};
use super::scheduling::{ROUNDS, begin_call, give_way, join};
use crate::{ActiveSpan, AlwaysOnSampler, Clock, Tracer};

const DURING_SHUTDOWN: &str =
    "A span that ends during a shutdown must be either exported or counted in `dropped()`. (1.13)";

#[test]
fn what_ends_after_the_shutdown_is_counted() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone());
    let open = tracer.span("open").start();
    let _ = tracer.shutdown();

    drop(open);
    end_all(&tracer, 0..2);
    tracer.flush();
    check_eq(
        "the number of exported spans and dropped(), after shutdown(), the end of 3 sampled spans \
         and flush()",
        (backend.span_count(), tracer.dropped()),
        (0, 3),
        "A sampled span that ends after the shutdown must be counted in `dropped()`, and must not \
         be exported. (1.13)",
    );

    concurrent_late_spans_are_all_counted(Arc::new(tracer));
}

fn concurrent_late_spans_are_all_counted(tracer: Arc<Tracer>) {
    let before = tracer.dropped() as usize;
    let shared = Arc::clone(&tracer);
    let rule = "`dropped()` must count every sampled span that ends after the shutdown, even when \
        several threads end spans at once. (1.13)";
    let rounds = testbed::race("ending spans", 2_000, rule, move |_, _| {
        end_all(&shared, 0..1)
    });
    check_eq(
        &format!("dropped() after two threads have ended {rounds:?} more spans"),
        tracer.dropped() as usize,
        before + rounds[0] + rounds[1],
        rule,
    );
}

/// Busy-waits, in order to react within nanoseconds, but now and then gives way to other threads.
fn spin_until(is_set: impl Fn() -> bool) {
    const SPINS_PER_TURN: usize = 10_000;
    for spins in 1.. {
        if is_set() {
            return;
        }
        match spins % SPINS_PER_TURN {
            0 => give_way(spins / SPINS_PER_TURN),
            _ => std::hint::spin_loop(),
        }
    }
}

/// A clock that holds up an ending span until the shutdown is over. It gives up after a while,
/// because a correct shutdown may be waiting for that span.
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
            spin_until(|| self.is_shut_down.load(Ordering::SeqCst) || Instant::now() > end);
        }
        SystemTime::UNIX_EPOCH
    }
}

#[test]
fn a_span_that_ends_as_slowly_as_a_shutdown_is_exported_or_counted() {
    shut_down_while_a_span_ends(drop);
    shut_down_while_a_span_ends(|span| drop(span.end()));
}

fn shut_down_while_a_span_ends(end_span: fn(ActiveSpan)) {
    let backend = Backend::new();
    let clock = Arc::new(SlowClock::default());
    let always = Arc::new(AlwaysOnSampler);
    let tracer = Tracer::with_clock("test", always, backend.clone(), clock.clone());
    let span = tracer.span("x").start();

    clock.is_slow.store(true, Ordering::SeqCst);
    thread::scope(|scope| {
        let end = scope.spawn(|| end_span(span));
        spin_until(|| clock.is_asked.load(Ordering::SeqCst) || end.is_finished());
        let _ = tracer.shutdown();
        clock.is_shut_down.store(true, Ordering::SeqCst);
    });

    let sum = accounted_for(backend.span_count(), tracer.dropped(), 1);
    let action = "exported spans plus dropped(), after a shutdown that ran while the only span \
        was reading the clock for its end time";
    check_eq(action, sum, 1, DURING_SHUTDOWN);
}

#[test]
fn what_ends_around_a_shutdown_is_exported_or_counted() {
    an_open_span_is_counted_when_it_ends();
    accounting::check_random_runs();
    spans_race_with_a_shutdown();
}

fn an_open_span_is_counted_when_it_ends() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone());
    let [ended, dropped] = ["ended", "dropped"].map(|name| tracer.span(name).start());
    let _ = tracer.shutdown();
    ended.end();
    drop(dropped);
    check_eq(
        "exported spans plus dropped(), when 2 spans start before a shutdown and end after it",
        accounted_for(backend.span_count(), tracer.dropped(), 2),
        2,
        EXPORTED_OR_COUNTED,
    );
}

fn spans_race_with_a_shutdown() {
    // A large attribute widens the race in solutions that copy a span when it ends.
    let large = vec!["x".to_string(); 4000];
    for round in 0..40 {
        // The rounds cover both ways of ending, with one or two spans ahead of the shutdown.
        let ends_by_drop = round % 4 < 2;
        let spans_ahead = 1 + round % 2;

        let backend = Backend::new();
        let tracer = tracer(backend.clone());
        let mut spans = [(); 4].map(|()| tracer.span("x").start());
        for span in &mut spans {
            if_implemented(|| span.set_attribute("a", large.clone()));
        }
        let together = &Barrier::new(spans.len() + 1);
        let about_to_end = &AtomicUsize::new(0);

        thread::scope(|scope| {
            for span in spans {
                scope.spawn(move || {
                    together.wait();
                    about_to_end.fetch_add(1, Ordering::SeqCst);
                    if ends_by_drop {
                        drop(span);
                    } else {
                        span.end();
                    }
                });
            }
            together.wait();
            spin_until(|| about_to_end.load(Ordering::SeqCst) >= spans_ahead);
            // Shut down a little later in each round, to hit each step of ending a span.
            (0..40 * round).for_each(|_| std::hint::spin_loop());
            let _ = tracer.shutdown();
        });

        let sum = accounted_for(backend.span_count(), tracer.dropped(), 4);
        let action = "exported spans plus dropped(), after 4 threads ended a span each while a \
            fifth called shutdown()";
        check_eq(action, sum, 4, DURING_SHUTDOWN);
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
                begin_call(scope, || tracer.shutdown());
            }
            drop(stuck);
        });
        drop(tracer);

        let shutdowns = backend.state().shutdowns;
        check_eq(
            "the number of calls of the exporter's shutdown(), after two threads called \
             shutdown() during an export",
            shutdowns,
            1,
            "The tracer must call the exporter's `shutdown` exactly once, however often it is \
             shut down or dropped. (1.12)",
        );
    }
}

#[test]
fn a_batch_that_fails_during_a_shutdown_is_exported_or_counted() {
    for spans in [ONE_BATCH, OVERFLOW].repeat(ROUNDS / 2) {
        shut_down_behind_an_export(spans, Outage::FirstExport);
        shut_down_behind_an_export(spans, Outage::None);
    }
    for spans in [ONE_BATCH, OVERFLOW] {
        shut_down_behind_an_export(spans, Outage::AllExports);
    }
}

const ONE_BATCH: usize = 2;
const MAX_BUFFER: usize = 2 * ONE_BATCH;
/// Too many spans for the buffer, even if the batch in flight does not count.
const OVERFLOW: usize = 2 * MAX_BUFFER + 1;

/// Which exports fail.
#[derive(Clone, Copy, PartialEq)]
enum Outage {
    None,
    FirstExport,
    AllExports,
}

/// Ends `spans` spans while the first batch is stuck, and one more while a shutdown waits for it.
fn shut_down_behind_an_export(spans: usize, outage: Outage) {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(ONE_BATCH, MAX_BUFFER);
    let result = thread::scope(|scope| {
        let stuck = backend.stick();
        backend.set_down(outage != Outage::None);
        end_all(&tracer, 0..ONE_BATCH);
        if !backend.begins_call_soon(1) {
            // A tracer without automatic exports needs a flush to get stuck.
            scope.spawn(|| tracer.flush());
            backend.await_calls(1, FLUSH);
        }

        backend.set_down(outage == Outage::AllExports);
        end_all(&tracer, ONE_BATCH..spans);
        let shutdown = begin_call(scope, || tracer.shutdown());
        end_all(&tracer, spans..spans + 1);
        drop(stuck);
        join(shutdown)
    });

    let outcome = match outage {
        Outage::None => "succeeds",
        Outage::FirstExport => "fails",
        Outage::AllExports => "fails, like all later ones",
    };
    let situation = format!(
        "with room for {MAX_BUFFER} spans, when {} end and a shutdown begins during a slow export \
         that {outcome}",
        spans + 1
    );
    check_eq(
        &format!("exported spans plus dropped(), {situation}"),
        accounted_for(backend.span_count(), tracer.dropped(), spans + 1),
        spans + 1,
        EXPORTED_OR_COUNTED,
    );
    // If spans were waiting behind the first batch, the shutdown itself has failed to export them.
    if outage == Outage::AllExports && spans > ONE_BATCH {
        check_eq(
            &format!("whether shutdown() is Ok, {situation}"),
            result.is_ok(),
            false,
            FAILED_SHUTDOWN,
        );
    }
}
