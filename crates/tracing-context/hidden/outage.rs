//! A backend that is down: which spans are kept, which are dropped, and how that is reported.

use testbed::{check, check_eq};

use super::accounting::{FOREVER, Shutdown, shut_down_after_outage};
use super::backend::{Backend, FULL_BATCH, SHORTEST_PAUSE};
use super::exporting::{reference_side, submission_side, with_outages};
use super::numbered_spans::{describe_range, end_all, tracer};
use super::scheduling::let_other_threads_run;

/// A few immediate retries are tolerated. A tracer that never pauses makes hundreds.
const MAX_HASTY_RETRIES: usize = 20;

#[test]
fn outages_pass_as_with_the_reference_and_failed_batches_are_kept() {
    let calls = || with_outages(true);
    testbed::compare_sides!("outages", 30, calls, Service::default());
    a_batch_survives_many_failures();
}

fn a_batch_survives_many_failures() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(8, 8);
    end_all(&tracer, 0..3);
    let flushes = backend.fail_many_flushes(&tracer);
    tracer.flush();
    check_eq(
        &format!("exported spans after {flushes} flushes that failed and one that succeeded"),
        backend.taken(),
        describe_range(0..3),
        "The tracer must keep a failed batch, however often it fails, and retry it at the next \
         flush. (1.13)",
    );
}

#[test]
fn a_backend_that_is_down_is_not_called_all_the_time() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(2, 100);
    for outage in 0..2 {
        backend.set_down(true);
        let before = backend.state().calls;
        backend.state().hasty_retries = 0;
        end_all(&tracer, 4 * outage..4 * outage + 4);
        backend.await_calls(before + 1, FULL_BATCH);

        // No more spans end. A tracer that retries without a pause has time for many calls.
        for _ in 0..1_000 {
            if backend.state().hasty_retries > MAX_HASTY_RETRIES {
                break;
            }
            let_other_threads_run(1);
        }
        let hasty_retries = backend.state().hasty_retries;
        backend.set_down(false);
        check(
            hasty_retries <= MAX_HASTY_RETRIES,
            &format!(
                "the number of calls of export() less than {SHORTEST_PAUSE:?} after a failed one, \
                 in outage {} and without a flush",
                outage + 1
            ),
            &hasty_retries,
            &format!(
                "at most {MAX_HASTY_RETRIES}. After a failed export, the tracer must pause \
                before its next automatic attempt. (1.13)"
            ),
        );
        tracer.flush();
    }

    check_eq(
        "exported spans, after two outages and a flush",
        backend.taken(),
        describe_range(0..8),
        "The tracer must keep a failed batch, and retry it at the next flush. (1.13)",
    );
}

#[test]
fn a_shutdown_without_a_backend_says_what_it_loses() {
    every_export_of_a_shutdown_fails();
    some_exports_of_a_shutdown_fail();
}

fn every_export_of_a_shutdown_fails() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone()).with_batching(4, 100);
    backend.set_down(true);
    end_all(&tracer, 0..7);

    let outcome = tracer.shutdown();
    let action = "while the backend is down and 7 spans wait, with `max_batch` 4";
    check(
        outcome.is_err(),
        &format!("shutdown() {action}"),
        &outcome,
        "Err, because the last attempt to export has failed (1.15)",
    );
    check_eq(
        &format!("dropped() after a shutdown {action}"),
        tracer.dropped(),
        7,
        "When the last attempt of a shutdown fails, `dropped()` must count all the spans that are \
         left. (1.13)",
    );
    let shutdowns = backend.state().shutdowns;
    check_eq(
        "the number of calls of the exporter's shutdown()",
        shutdowns,
        1,
        "The tracer must call the exporter's `shutdown` exactly once, even if the last export \
         fails. (1.12)",
    );

    backend.set_down(false);
    tracer.flush();
    check_eq(
        "the spans that a flush after the shutdown exports, and dropped()",
        (backend.taken(), tracer.dropped()),
        ("none".to_string(), 7),
        "After a shutdown, the tracer must export nothing more, and `dropped()` must keep \
         counting the spans that were lost. (1.12, 1.13)",
    );
    check_eq(
        "whether a second shutdown() is Ok, and dropped()",
        (tracer.shutdown().is_ok(), tracer.dropped()),
        (true, 7),
        "Shutting down a tracer that is already shut down must return `Ok` and change nothing. \
         (1.15)",
    );
}

fn some_exports_of_a_shutdown_fail() {
    for (accepts, refuses) in [(1, FOREVER), (2, FOREVER), (0, 1), (1, 1), (4, 0)] {
        let Shutdown {
            is_ok,
            lost,
            dropped,
        } = shut_down_after_outage(accepts, refuses);
        check_eq(
            &format!("dropped(), and whether shutdown() is Ok, if it loses {lost} spans"),
            (dropped, is_ok),
            (lost, lost == 0),
            "`shutdown` must count the spans that it could not export in `dropped()`, and return \
             `Ok` only if there are none. (1.13, 1.15)",
        );
    }
}
