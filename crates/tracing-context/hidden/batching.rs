//! Batches: their size, when they are exported, and on which thread.

use std::panic::resume_unwind;
use std::sync::Arc;
use std::{mem, thread};

use testbed::{MANY, check, check_eq, ms, no_progress};

use super::backend::{Backend, FLUSH, FULL_BATCH, Stuck};
use super::if_implemented;
use super::numbered_spans::{describe_range, end_all, end_varied, tracer};
use super::overlaps::Trigger;
use super::scheduling::{PATIENCE, begin_call, drop_in_a_panic, join, let_other_threads_run, poll};
use super::silence;
use crate::Tracer;

const NEVER_WAITS: &str = "Ending a span must never call the exporter or wait for it, because a \
    slow backend must not slow down requests. (1.11)";
const KEEPS_EXPORTING: &str = "The tracer must keep exporting without a flush, even after a slow \
    or failed export. (1.11)";

#[test]
fn ending_a_span_never_waits_for_the_exporter() {
    spans_end_during_an_export();
    spans_end_during_a_retry();
    for trigger in [Trigger::Flush, Trigger::Shutdown, Trigger::Drop] {
        // With nothing to export, a shutdown gets stuck in the exporter's shutdown() instead.
        // The spans may end before the call gets that far, so each case runs twice.
        for waiting in [0, 1].repeat(2) {
            spans_end_during(trigger, waiting);
        }
    }
}

/// Checks that `end_spans` returns while the exporter is stuck, and gives the guard back. A failure
/// drops the guard, which lets the blocked thread finish.
fn check_returns<'a>(
    stuck: Stuck<'a>,
    situation: &str,
    end_spans: impl FnOnce() + Send,
) -> Stuck<'a> {
    thread::scope(move |scope| {
        let request = scope.spawn(end_spans);
        let has_returned = poll(PATIENCE, || request.is_finished());
        check_eq(
            &format!("whether spans can end while the exporter is stuck {situation}"),
            has_returned,
            true,
            NEVER_WAITS,
        );
        join(request);
        stuck
    })
}

fn spans_end_during_an_export() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(2, 100);
    let stuck = backend.stick();
    end_all(&tracer, 0..2);
    let was_called_here = backend.state().held_the_test;
    check_eq(
        "whether the exporter was called on the thread that filled a batch",
        was_called_here,
        false,
        NEVER_WAITS,
    );

    backend.begins_call_soon(1);
    let mut stuck = check_returns(stuck, "and their thread panics", || {
        drop_in_a_panic(tracer.span("crash").start());
    });

    // Each check does little work, so that a busy machine does not look like a blocked thread.
    const SPANS_PER_CHECK: usize = 200;
    for first in (2..MANY).step_by(SPANS_PER_CHECK) {
        stuck = check_returns(stuck, "and the buffer overflows", || {
            end_varied(&tracer, first..first + SPANS_PER_CHECK);
        });
    }
}

fn spans_end_during_a_retry() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(2, 100);
    backend.set_down(true);
    end_all(&tracer, 0..2);
    tracer.flush();
    check_returns(backend.stick(), "after a failed export", || {
        end_varied(&tracer, 2..200)
    });

    tracer.flush();
    backend.set_down(false);
    thread::scope(|scope| {
        let stuck = backend.stick();
        begin_call(scope, || tracer.flush());
        check_returns(stuck, "in a flush that retries a batch", || {
            end_varied(&tracer, 200..210)
        });
    });
    // Leak the tracer, because dropping it might wait out the pause after the failure.
    mem::forget(tracer);
}

fn spans_end_during(trigger: Trigger, waiting: usize) {
    let backend = Backend::new();
    let tracer = Arc::new(tracer(backend.clone()).with_batching(10, 20));
    let open = tracer.span("open").start();
    end_all(&tracer, 0..waiting);
    // A second handle would prevent the drop.
    let handle = (!matches!(trigger, Trigger::Drop)).then(|| tracer.clone());

    thread::scope(|scope| {
        let stuck = backend.stick();
        begin_call(scope, || drop(trigger.apply(tracer)));
        backend.begins_call_soon(waiting);
        check_returns(stuck, &format!("during {trigger}"), || {
            drop(open);
            if let Some(tracer) = &handle {
                end_varied(tracer, 1..50);
            }
        });
    });
}

#[test]
fn the_tracer_keeps_exporting_by_itself() {
    // This scenario mostly sleeps, so it runs beside the others.
    let recovery = thread::spawn(exports_resume_after_one_failure);
    exports_go_on_after_delays_and_outages();
    silence::check_every_export_returns();
    recovery.join().unwrap_or_else(|panic| resume_unwind(panic));
}

/// No flush helps here. There are several tracers, because a span that ends just as the export
/// fails could hide a mistake in one of them.
fn exports_resume_after_one_failure() {
    /// The twenty seconds that the handout allows, and two more.
    const POLLS: usize = 2_200;

    let mut services = Vec::new();
    for max_batch in [2, 3, 4] {
        let backend = Backend::new();
        backend.state().fails_once = true;
        let tracer = tracer(backend.clone()).with_batching(max_batch, 10);
        services.push((tracer, backend));
    }
    let has_resumed = (0..POLLS).any(|_| {
        services
            .iter()
            .for_each(|(tracer, _)| end_all(tracer, 0..1));
        thread::sleep(ms(10));
        services
            .iter()
            .all(|(_, backend)| backend.state().calls > 1)
    });
    // Leak the tracers, because dropping one might wait out its pause.
    mem::forget(services);
    check_eq(
        &no_progress(
            "whether export() is called again within twenty seconds of a single failed export, \
             while spans keep ending and nothing is flushed",
        ),
        has_resumed,
        true,
        KEEPS_EXPORTING,
    );
}

fn exports_go_on_after_delays_and_outages() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(2, 10);
    // Any export will do, however late it is and whichever spans it has.
    let check_exports = |situation: &str| {
        let calls_before = backend.state().calls;
        let has_exported = poll(5 * PATIENCE, || {
            end_all(&tracer, 0..1);
            backend.state().calls > calls_before
        });
        check_eq(
            &no_progress(format!(
                "whether export() is called within ten seconds {situation}, while spans keep ending"
            )),
            has_exported,
            true,
            KEEPS_EXPORTING,
        );
    };

    let stuck = backend.stick();
    check_exports("of with_batching(2, 10)");
    end_all(&tracer, 0..7);
    drop(stuck);
    check_exports("of a slow export, behind which 7 spans have piled up");

    for outage in 1..=2 {
        backend.set_down(true);
        check_exports(&format!("of the start of outage {outage}"));
        backend.set_down(false);
        // The first flush may do no more than wait for the export that fails.
        tracer.flush();
        tracer.flush();
        check_exports(&format!("of the flush that follows outage {outage}"));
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
            if_implemented(|| tracer.dropped()).unwrap_or(0),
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
    a_flush_frees_the_whole_buffer();
}

fn a_flush_frees_the_whole_buffer() {
    let tracer = tracer(Backend::new()).with_batching(4, 4);
    end_all(&tracer, 0..1);
    tracer.flush();

    end_all(&tracer, 1..5);
    check_eq(
        "dropped(), when 4 spans end after a flush, with `max_buffer` 4",
        tracer.dropped(),
        0,
        "Spans that have been exported no longer take up room in the buffer. (1.13)",
    );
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
