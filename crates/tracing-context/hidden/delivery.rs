//! Every sampled span that has ended is exported, and none twice.

use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use testbed::{MANY, check, check_eq};

use super::accounting::{FOREVER, Shutdown, shut_down_after_outage};
use super::backend::{Backend, EXPORTED_OR_COUNTED, FLUSH, NO_DUPLICATES, accounted_for};
use super::driver::{self, Rule};
use super::exporting::{reference_side, submission_side, until_closed, with_outages};
use super::jaeger_losses;
use super::numbered_spans::{end_all, tracer};
use super::overlaps::{Overlap, Rival, Trigger};
use super::scheduling::{ROUNDS, join};
use crate::Tracer;

const EXPORTS_ALL: &str = "Flushing, shutting down or dropping the tracer must export every span \
    that has ended, as long as the buffer had room and the exporter works. (1.12)";
/// Long enough for a typical pause or timeout in a tracer to expire.
const OVER_A_SECOND: Duration = Duration::from_millis(1_100);
/// How many spans wait behind a slow export: none, part of a batch, or several batches. An empty
/// buffer is tried most often, since it tempts a call to return at once.
const LATER_SPANS: [usize; 4] = [0, 0, 1, 7];

#[test]
fn all_spans_are_exported_and_none_twice() {
    testbed::compare_bounds!("delivery", 22, until_closed, Service::default());
    Trigger::ALL.into_iter().for_each(a_backlog_is_exported);

    // These scenarios mostly sleep, so they run side by side.
    thread::scope(|scope| {
        let scenarios = Trigger::ALL.map(|trigger| {
            let overlap = Overlap::new(Rival::TracerThread, trigger).with_delay(OVER_A_SECOND);
            scope.spawn(|| overlap.check())
        });
        driver::check(Rule::Export, 0..17);
        scenarios.into_iter().for_each(join);
    });
}

/// Counts the exported spans right after `trigger`, while an open span and a builder keep the
/// tracer's shared state alive.
fn exported_after(trigger: Trigger, tracer: Tracer, backend: &Backend) -> usize {
    let _open = tracer.span("open").start();
    let _builder = tracer.span("not started");
    let _tracer = trigger.apply(Arc::new(tracer));
    backend.span_count()
}

fn a_backlog_is_exported(trigger: Trigger) {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(4, 2 * MANY);
    let stuck = backend.stick();
    end_all(&tracer, 0..MANY);
    drop(stuck);
    check_eq(
        &format!(
            "the number of exported spans after {trigger}, when {MANY} have ended and one is \
            still open"
        ),
        exported_after(trigger, tracer, &backend),
        MANY,
        EXPORTS_ALL,
    );
}

fn a_failed_batch_is_exported(trigger: Trigger) {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(4, 2 * MANY);
    end_all(&tracer, 0..3);
    backend.set_down(true);
    tracer.flush();
    backend.set_down(false);

    // Dropping a failed batch breaks a lesser rule, as long as the batch is counted.
    let dropped = tracer.dropped();
    check_eq(
        &format!(
            "exported spans plus dropped() after {trigger}, when a flush of 3 spans has \
            failed and one span is still open"
        ),
        accounted_for(exported_after(trigger, tracer, &backend), dropped, 3),
        3,
        EXPORTS_ALL,
    );
}

/// Gives the tracer's thread time to retry by itself, which must not lose or repeat a span.
fn a_flush_works_after_a_pause(spans: usize) {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(2, 10);
    backend.set_down(true);
    end_all(&tracer, 0..spans);
    tracer.flush();
    backend.set_down(false);

    thread::sleep(OVER_A_SECOND);
    end_all(&tracer, spans..spans + 1);
    tracer.flush();
    check_eq(
        &format!(
            "exported spans plus dropped(), after a failed flush of {spans} spans, a pause, \
            one more span and another flush"
        ),
        accounted_for(backend.span_count(), tracer.dropped(), spans + 1),
        spans + 1,
        FLUSH,
    );
}

#[test]
fn a_span_that_is_lost_is_never_reported_as_exported() {
    a_failed_shutdown_reports_its_losses();
    Trigger::ALL
        .into_iter()
        .for_each(a_failed_batch_is_exported);

    thread::scope(|scope| {
        // These two mostly sleep, so they run beside the others.
        let pauses = [1, 5].map(|spans| scope.spawn(move || a_flush_works_after_a_pause(spans)));
        let calls = || with_outages(false);
        testbed::compare_bounds!("delivery in outages", 23, calls, Service::default());
        a_batch_that_keeps_failing_does_not_vanish();
        jaeger_losses::check_all();
        pauses.into_iter().for_each(join);
    });
}

fn a_failed_shutdown_reports_its_losses() {
    for (accepts, refuses) in [(0, FOREVER), (1, FOREVER), (2, FOREVER), (0, 1), (1, 1)] {
        let Shutdown {
            is_ok,
            lost,
            dropped,
        } = shut_down_after_outage(accepts, refuses);
        check(
            dropped >= lost && (lost == 0 || !is_ok),
            &format!("dropped(), and whether shutdown() is Ok, if it loses {lost} spans"),
            &(dropped, is_ok),
            "at least that many dropped spans, and false. A shutdown that loses spans must count \
             them and return `Err`. (1.13, 1.15)",
        );
    }
}

fn a_batch_that_keeps_failing_does_not_vanish() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone());
    end_all(&tracer, 0..3);
    let flushes = backend.fail_many_flushes(&tracer);
    tracer.flush();
    check_eq(
        &format!(
            "exported spans plus dropped(), after {flushes} flushes that failed and one that \
            succeeded"
        ),
        accounted_for(backend.span_count(), tracer.dropped(), 3),
        3,
        EXPORTED_OR_COUNTED,
    );
}

#[test]
fn tracers_shut_down_as_those_of_the_reference() {
    testbed::compare_sides!("closing", 22, until_closed, Service::default());
}

#[test]
fn a_shutdown_waits_for_the_batch_that_is_on_its_way() {
    for later_spans in LATER_SPANS.repeat(ROUNDS / 2) {
        for (rival, call) in [
            (Rival::TracerThread, Trigger::Shutdown),
            (Rival::TracerThread, Trigger::Drop),
            (Rival::Call(Trigger::Flush), Trigger::Shutdown),
        ] {
            Overlap::new(rival, call)
                .with_later_spans(later_spans)
                .check();
        }
    }
}

#[test]
fn a_flush_waits_for_spans_that_another_flush_exports() {
    for later_spans in LATER_SPANS.repeat(ROUNDS / 2) {
        for rival in [Rival::Call(Trigger::Flush), Rival::TracerThread] {
            Overlap::new(rival, Trigger::Flush)
                .with_later_spans(later_spans)
                .check();
        }
    }
    for _ in 0..ROUNDS {
        Overlap::new(Rival::Call(Trigger::Shutdown), Trigger::Flush).check();
    }
}

#[test]
fn concurrent_flushes_export_everything_once() {
    // Exports that yield let flushes overlap. Quick ones leave time for thousands of calls, which a
    // race between the end of a span and a flush needs.
    each_thread_finds_its_span_after_its_flush(4, 25);
    each_thread_finds_its_span_after_its_flush(0, 1_500);
    contention_loses_no_span();
}

fn each_thread_finds_its_span_after_its_flush(yields: usize, max_rounds: usize) {
    const MIN_ROUNDS: usize = 25;
    // A slow tracer gets fewer rounds.
    let deadline = Instant::now() + Duration::from_secs(1);
    let backend = Backend::new();
    backend.state().yields = yields;
    let tracer = tracer(backend.clone()).with_batching(3, 1_000);
    let missing = AtomicUsize::new(0);
    thread::scope(|scope| {
        for number in 0..8 {
            let (tracer, backend, missing) = (&tracer, &backend, &missing);
            scope.spawn(move || {
                for round in 0..max_rounds {
                    if round >= MIN_ROUNDS && Instant::now() > deadline {
                        break;
                    }
                    // A thread that wakes up interrupts another at any point, even on one core.
                    thread::sleep(Duration::from_micros(1));
                    let name = format!("{number}-{round}");
                    drop(tracer.span(name.as_str()).start());
                    tracer.flush();
                    let is_exported = backend.has_span(&name);
                    missing.fetch_add(usize::from(!is_exported), Ordering::SeqCst);
                }
            });
        }
    });

    let names = backend.names();
    let distinct: HashSet<&String> = names.iter().collect();
    let action =
        format!("after 8 threads have ended up to {max_rounds} spans each, and flushed after each");
    check_eq(
        &format!("the number of repeated exports of a span, {action}"),
        names.len() - distinct.len(),
        0,
        NO_DUPLICATES,
    );
    check_eq(
        &format!(
            "the number of spans that had not been exported when their flush returned, \
            {action}"
        ),
        missing.into_inner(),
        0,
        "When `flush` returns, every span that had ended must have been exported, even if another \
         thread was exporting it. (1.12)",
    );
}

fn contention_loses_no_span() {
    const SPANS_PER_THREAD: usize = MANY / 4;
    let backend = Backend::new();
    let tracer = &tracer(backend.clone()).with_batching(3, 2 * MANY);
    thread::scope(|scope| {
        for first in (0..MANY).step_by(SPANS_PER_THREAD) {
            scope.spawn(move || end_all(tracer, first..first + SPANS_PER_THREAD));
        }
    });
    tracer.flush();
    check_eq(
        "the number of exported spans, after 4 threads have ended spans at once and the tracer \
         was flushed",
        backend.span_count(),
        MANY,
        EXPORTS_ALL,
    );
}
