//! Batches: their size, when they are exported, and on which thread.

use std::thread;

use testbed::{MANY, check, check_eq};

use super::backend::{Backend, FLUSH, FULL_BATCH};
use super::numbered_spans::{describe_range, end_all, tracer};
use super::scheduling::{begin_call, drop_in_a_panic, let_other_threads_run};
use crate::Tracer;

#[test]
fn ending_a_span_never_waits_for_the_exporter() {
    spans_end_during_an_export();
    spans_end_during_a_flush();
    spans_end_during_a_shutdown();
}

fn spans_end_during_an_export() {
    let backend = Backend::new();
    let small_batches = tracer(backend.clone()).with_batching(2, 100);
    let stuck = backend.stick();
    // The exporter does not return. If the end of a span waits for it, the test ends at its
    // deadline.
    println!(
        "More spans than the buffer holds now end while the exporter is stuck. Ending them \
        must not wait. (1.11)"
    );
    end_all(&small_batches, 0..MANY);
    let mut failed = small_batches.span("failed").start();
    failed.set_error("broken");
    failed.end();
    drop_in_a_panic(small_batches.span("crash").start());
    let held = backend.state().held_the_test;
    drop(stuck);
    check_eq(
        "whether the exporter was called on the thread that ends spans",
        held,
        false,
        "Ending a span must never call the exporter or wait for it, because a slow backend must \
         not slow down requests. (1.11)",
    );
}

fn spans_end_during_a_flush() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone());
    thread::scope(|scope| {
        let stuck = backend.stick();
        end_all(&tracer, 0..1);
        scope.spawn(|| tracer.flush());
        backend.await_calls(1, FLUSH);
        println!(
            "Spans now end while another thread's flush waits for the exporter. Ending them \
            must not wait. (1.11)"
        );
        end_all(&tracer, 1..50);
        drop(stuck);
    });
}

fn spans_end_during_a_shutdown() {
    // A shutdown waits in export() if there is a span, and else in the exporter's shutdown().
    for spans in [0, 1, 0, 1] {
        let backend = Backend::new();
        let tracer = tracer(backend.clone());
        thread::scope(|scope| {
            let _stuck = backend.stick();
            end_all(&tracer, 0..spans);
            begin_call(scope, || tracer.shutdown());
            println!(
                "Spans now end while a shutdown waits for the exporter. Ending them must not \
                wait. (1.11)"
            );
            end_all(&tracer, 1..3);
        });
    }
}

#[test]
fn full_batches_are_exported_without_a_flush() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(4, 100);
    let stuck = backend.stick();
    end_all(&tracer, 0..4);
    backend.await_calls(1, FULL_BATCH);

    // Three batches and one more span pile up behind the first export.
    end_all(&tracer, 4..17);
    drop(stuck);
    let rule = "Full batches that pile up during a slow export must also be exported without a \
        flush. (1.11)";
    backend.await_spans(16, rule);
    let_other_threads_run(16);
    check_eq(
        "the number of exported spans, when 17 have ended and a batch holds 4",
        backend.span_count(),
        16,
        "Spans that do not fill a batch must wait in the buffer until the batch is full or the \
         tracer is flushed. (1.11)",
    );
    check_eq(
        "the number of spans in the largest batch",
        backend.largest_batch(),
        4,
        "A batch may hold at most `max_batch` spans, here 4. (1.11)",
    );

    tracer.flush();
    check_eq(
        "exported spans, after spans 0 to 16 have ended and a flush",
        backend.taken(),
        describe_range(0..17),
        FLUSH,
    );

    // The tracer's thread has been idle for a while, so the next full batch has to wake it.
    end_all(&tracer, 17..21);
    let rule = "The tracer must export a full batch without a flush, even after its thread has \
        been idle for a while. (1.11)";
    backend.await_spans(21, rule);
}

#[test]
fn a_batch_is_full_by_what_waits() {
    for flushed in 1..4 {
        let backend = Backend::new();
        let tracer = tracer(backend.clone()).with_batching(4, 6);
        end_all(&tracer, 0..flushed);
        tracer.flush();

        end_all(&tracer, flushed..flushed + 3);
        // A thread that looks for full batches finds none, and waits: the next span has to wake it.
        let_other_threads_run(8);
        end_all(&tracer, flushed + 3..flushed + 4);
        check_eq(
            &format!("dropped(), after a flush of {flushed} spans and 4 more, with room for 6"),
            tracer.dropped(),
            0,
            "The tracer may drop a span only if the buffer is full. Spans that have been exported \
             no longer take up room. (1.13)",
        );

        let rule = "After a flush of a partial batch, the next 4 spans form a full batch, which \
            must be exported without another flush. (1.11)";
        backend.await_spans(flushed + 4, rule);
        check_eq(
            &format!("exported spans, after a flush of {flushed} and a batch of 4"),
            backend.taken(),
            describe_range(0..flushed + 4),
            FULL_BATCH,
        );
    }
}

#[test]
fn full_batches_are_exported_again_after_every_outage() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(2, 100);
    for ended in [0, 8, 16] {
        backend.set_down(true);
        let calls = backend.state().calls;
        end_all(&tracer, ended..ended + 6);
        backend.await_calls(calls + 1, FULL_BATCH);

        backend.set_down(false);
        tracer.flush();
        end_all(&tracer, ended + 6..ended + 8);
        let rule = "The tracer must keep failed batches, and must export full batches \
            automatically again once the outage is over. (1.13)";
        backend.await_spans(ended + 8, rule);
    }

    check_eq(
        "exported spans, after three outages",
        backend.taken(),
        describe_range(0..24),
        "The tracer must keep and retry failed batches, and must not export any span twice. \
         (1.12, 1.13)",
    );
    check_eq(
        "the number of spans in the largest batch, after three outages",
        backend.largest_batch(),
        2,
        "A batch may hold at most `max_batch` spans, even if more have piled up. (1.11)",
    );
}

#[test]
fn the_limits_are_the_given_ones_or_the_defaults() {
    let backend = Backend::new();
    check_limits(&backend, tracer(backend.clone()), 512, 2048);

    for (batch, buffer) in [(1, 1), (1, 300), (MANY, MANY)] {
        let backend = Backend::new();
        // The second call must replace the limits of the first.
        let tracer = tracer(backend.clone())
            .with_batching(7, 9)
            .with_batching(batch, buffer);
        check_limits(&backend, tracer, batch, buffer);
    }
}

/// Fills the buffer while the exporter is stuck, makes it overflow, and then lets it drain.
fn check_limits(backend: &Backend, tracer: Tracer, batch: usize, buffer: usize) {
    let with = format!("with `max_batch` {batch} and `max_buffer` {buffer}");
    let stuck = backend.stick();
    end_all(&tracer, 0..buffer);
    check_eq(
        &format!("dropped() after {buffer} spans, {with}"),
        tracer.dropped(),
        0,
        "The buffer holds `max_buffer` spans, so the tracer must not drop any of these. (1.13)",
    );

    backend.await_calls(1, FULL_BATCH);
    end_all(&tracer, buffer..buffer + batch + 1);
    let dropped = tracer.dropped() as usize;
    check(
        (1..=batch + 1).contains(&dropped),
        &format!(
            "dropped() after {} more spans than the buffer holds have ended while the exporter is \
             stuck, {with}",
            batch + 1
        ),
        &dropped,
        "the number of spans that did not fit. The batch that is being exported may or may not \
         count towards `max_buffer`. (1.13)",
    );

    drop(stuck);
    backend.await_spans(buffer, FULL_BATCH);
    let is_ok = tracer.shutdown().is_ok();
    check_eq(
        &format!(
            "the size of the largest batch, the number of exported spans, and whether \
            shutdown() is Ok, {with}"
        ),
        (backend.largest_batch(), backend.span_count(), is_ok),
        (batch, buffer + batch + 1 - dropped, true),
        "Every span that fit into the buffer must be exported, in batches of up to `max_batch`. \
         `shutdown` returns `Ok`, since no export has failed. (1.11, 1.15)",
    );
}
