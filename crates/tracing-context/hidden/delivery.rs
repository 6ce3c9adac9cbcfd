//! Every sampled span that has ended is exported, and none twice.

use std::collections::HashSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Instant;

use testbed::strategy::prop_oneof;
use testbed::{MANY, check, check_eq};

use super::backend::{Backend, FLUSH, NO_DUPLICATES};
use super::doubles::submission_side::Backend as ScriptedBackend;
use super::exporting::{reference_side, submission_side, until_closed, with_outages};
use super::numbered_spans::{describe_range, end_all, tracer};
use super::receiver::receiver;
use super::scheduling::{ROUNDS, begin_call, drop_in_a_panic, let_other_threads_run};
use crate::{JaegerExporter, SpanBuilder, SpanExporter};

/// Something that makes a tracer export all spans that have ended.
#[derive(Clone, Copy)]
enum Trigger {
    Flush,
    Shutdown,
    Drop,
    Panic,
}

#[test]
fn all_spans_are_exported_and_none_twice() {
    let calls = || prop_oneof![until_closed(), with_outages(false)];
    testbed::compare_bounds!("delivery", 45, calls, Service::default());
    each_trigger_exports_what_has_ended();
    a_flush_works_after_a_pause();
}

fn each_trigger_exports_what_has_ended() {
    for (trigger, how) in [
        (Trigger::Flush, "flush()"),
        (Trigger::Shutdown, "shutdown()"),
        (Trigger::Drop, "a drop"),
        (Trigger::Panic, "a drop during a panic"),
    ] {
        for (spans, has_failed) in [(MANY, false), (3, true)] {
            let backend = Backend::new();
            let tracer = tracer(backend.clone()).with_batching(4, MANY);
            let _open = (tracer.span("open").start(), tracer.span("not started"));
            let stuck = backend.stick();
            end_all(&tracer, 0..spans);
            drop(stuck);
            let mut counted = 0;
            if has_failed {
                backend.set_down(true);
                tracer.flush();
                backend.set_down(false);
                // Whether a failed batch may be dropped is another rule. Here it must not vanish.
                counted = tracer.dropped() as usize;
            }
            let mut tracer = Some(tracer);
            match (trigger, &tracer) {
                (Trigger::Flush, Some(tracer)) => tracer.flush(),
                (Trigger::Shutdown, Some(tracer)) => drop(tracer.shutdown()),
                (Trigger::Drop, _) => drop(tracer.take()),
                _ => drop_in_a_panic(tracer.take()),
            }
            let before = if has_failed {
                " and a flush has failed"
            } else {
                ""
            };
            check_eq(
                &format!(
                    "the number of exported spans after {how}, when {spans} spans have \
                    ended{before}, and one is still open"
                ),
                backend.span_count(),
                spans.saturating_sub(counted),
                "Flushing, shutting down or dropping the tracer must export every span that has \
                 ended, as long as the buffer had room and the exporter works. (1.12)",
            );
        }
    }
}

fn a_flush_works_after_a_pause() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(2, 10);
    end_all(&tracer, 0..1);
    backend.set_down(true);
    tracer.flush();
    backend.set_down(false);
    // The length of a pause is open. One of up to a second expires here.
    let started = Instant::now();
    while backend.names().is_empty() && started.elapsed() < testbed::ms(1_100) {
        thread::sleep(testbed::ms(5));
    }
    println!("A flush now follows about a second after one that failed. It must return. (1.12)");
    end_all(&tracer, 1..2);
    tracer.flush();
    check_eq(
        "exported spans plus dropped(), after 2 spans have ended with a failed flush, a pause and \
         another flush",
        backend.span_count() as u64 + tracer.dropped(),
        2,
        FLUSH,
    );
}

#[test]
fn a_span_that_is_lost_is_never_reported_as_exported() {
    a_failed_shutdown_reports_its_losses();
    jaeger_reports_failures();
}

fn a_failed_shutdown_reports_its_losses() {
    for (accepts, refuses) in [(0, usize::MAX), (1, usize::MAX), (2, usize::MAX), (1, 1)] {
        let backend = Arc::<ScriptedBackend>::default();
        let tracer = tracer(backend.clone()).with_batching(2, 100);
        backend.follow(0, usize::MAX);
        end_all(&tracer, 0..7);
        tracer.flush();

        backend.follow(accepts, refuses);
        let is_ok = tracer.shutdown().is_ok();
        let lost = 7_u64.saturating_sub(backend.state().taken.len() as u64);
        check(
            tracer.dropped() >= lost && (lost == 0 || !is_ok),
            &format!(
                "dropped(), and whether shutdown() is Ok, if {lost} of 7 spans are not \
                exported after an outage"
            ),
            &(tracer.dropped(), is_ok),
            "at least that many dropped spans, and false. A shutdown that loses spans must count \
             them and return `Err`. (1.13, 1.15)",
        );
    }
}

fn jaeger_reports_failures() {
    let partial = r#"{"partialSuccess":{"rejectedSpans":"1"}}"#;
    for (status, body, is_stored) in [
        ("200 OK", partial, true),
        ("300 Multiple Choices", "", false),
        ("400 Bad Request", "", false),
        ("429 Too Many Requests", "", false),
        ("500 Internal Server Error", "", false),
        ("503 Service Unavailable", "", false),
        ("", "", false),
    ] {
        let (endpoint, arrivals) = receiver(&[(status, body); 20]);
        let spans = ["a", "b"].map(|name| SpanBuilder::new(name).start().end());
        // An exporter that panics or sends nothing loses its points in other tests.
        let export = AssertUnwindSafe(|| JaegerExporter::new(endpoint).export(spans.into()));
        let Ok(result) = catch_unwind(export) else {
            continue;
        };
        let answer = if status.is_empty() {
            "closes the connection".to_string()
        } else {
            format!("answers {status} with {body:?}")
        };
        check_eq(
            &format!("whether export() of `JaegerExporter` is Ok, if the receiver {answer}"),
            result.is_ok(),
            is_stored && arrivals.try_recv().is_ok(),
            "`export` must return `Ok` if the receiver has answered 2xx, and `Err` otherwise. The \
             tracer forgets the spans after `Ok`, and sends them again after `Err`. (1.14)",
        );
    }
}

#[test]
fn tracers_shut_down_as_those_of_the_reference() {
    testbed::compare_sides!("closing", 22, until_closed, Service::default());
}

#[test]
fn a_shutdown_waits_for_the_batch_that_is_on_its_way() {
    // A full batch is exported by the tracer's thread, and a smaller one by the flush.
    for batch in [2, 3].repeat(ROUNDS) {
        let backend = Backend::new();
        let tracer = tracer(backend.clone()).with_batching(batch, 10);
        thread::scope(|scope| {
            let stuck = backend.stick();
            end_all(&tracer, 0..2);
            scope.spawn(|| tracer.flush());
            backend.await_calls(1, FLUSH);
            begin_call(scope, || tracer.shutdown());
            drop(stuck);
        });
        let cut_off = backend.state().was_cut_off;
        let rule = "`shutdown` must export all spans that have ended, and call the exporter's \
            `shutdown` only after the last export has returned. (1.12)";
        check_eq(
            "whether the exporter's shutdown() was called while its export() was running",
            cut_off,
            false,
            rule,
        );
        check_eq(
            "exported spans, after a shutdown during the export of spans 0 and 1",
            backend.taken(),
            describe_range(0..2),
            rule,
        );
    }
}

/// What is already exporting the spans when a flush begins.
#[derive(Clone, Copy, PartialEq)]
enum Rival {
    Flush,
    Shutdown,
    Thread,
}

#[test]
fn a_flush_waits_for_spans_that_another_flush_exports() {
    for (rival, other) in [
        (Rival::Flush, "another flush"),
        (Rival::Shutdown, "a shutdown"),
        (Rival::Thread, "the tracer's thread"),
    ]
    .repeat(ROUNDS)
    {
        let backend = Backend::new();
        let batch = if rival == Rival::Thread { 3 } else { 10 };
        let tracer = tracer(backend.clone()).with_batching(batch, 10);
        let exported = thread::scope(|scope| {
            let stuck = backend.stick();
            end_all(&tracer, 0..3);
            match rival {
                Rival::Flush => {
                    scope.spawn(|| tracer.flush());
                    backend.await_calls(1, FLUSH);
                }
                Rival::Shutdown => drop(begin_call(scope, || tracer.shutdown())),
                Rival::Thread => let_other_threads_run(8),
            }
            let second = begin_call(scope, || {
                tracer.flush();
                backend.taken()
            });
            drop(stuck);
            second.join().expect("the flush should not panic")
        });
        check_eq(
            &format!(
                "the spans exported by the time a flush returned, when it began during an \
                export by {other}"
            ),
            exported,
            describe_range(0..3),
            "When `flush` returns, every span that had ended must have been exported once, even \
             if another thread was exporting it. (1.12)",
        );
    }
}

#[test]
fn concurrent_flushes_export_everything_once() {
    let backend = Backend::new();
    backend.state().yields = 4;
    let tracer = tracer(backend.clone()).with_batching(3, 1_000);
    let missing = AtomicUsize::new(0);
    thread::scope(|scope| {
        for number in 0..8 {
            let (tracer, backend, missing) = (&tracer, &backend, &missing);
            scope.spawn(move || {
                for round in 0..25 {
                    let name = format!("{number}-{round}");
                    drop(tracer.span(name.as_str()).start());
                    tracer.flush();
                    let is_exported = backend.names().contains(&name);
                    missing.fetch_add(usize::from(!is_exported), Ordering::SeqCst);
                }
            });
        }
    });

    let names = backend.names();
    let distinct: HashSet<&String> = names.iter().collect();
    let action = "after 8 threads have ended 25 spans each, with a flush after every span";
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
