//! The export of spans that have ended.

use std::sync::Arc;
use std::thread;
use std::time::Duration;

use super::backend::{Backend, ENDLESS, end_spans};
use super::runs::{LONG, run_once};

/// Section 1.11. The second half checks that a failed batch is kept (1.13).
#[test_kit::test]
fn a_full_batch_goes_out_by_itself_and_a_failed_one_is_kept() {
    test_kit::for_seeds(1, |run| {
        let backend = Arc::new(Backend::default());
        let tracer = backend.tracer(run, 2, 10);
        backend.plan_outage(1, 1);
        end_spans(&tracer, 0..2);
        assert!(
            backend.begins_export_within(LONG),
            "a full batch of two spans should be exported without a flush"
        );

        run.step("a third span ends, one flush fails, and another succeeds");
        end_spans(&tracer, 2..3);
        tracer.flush();
        tracer.flush();
        assert_eq!(
            backend.batch_sizes(),
            [2, 1],
            "the batch that failed should be kept, and retried by the next flush"
        );
    });
}

/// Section 1.11, hints 4 and 5.
#[test_kit::test]
fn the_tracer_keeps_exporting_by_itself() {
    run_once(|run| {
        let backend = Arc::new(Backend::default());
        let tracer = backend.tracer(run, 2, 10);
        let await_export = || {
            run.step("spans keep ending, so the tracer should call `export` without a flush");
            let before = backend.begun_exports();
            while backend.begun_exports() == before {
                end_spans(&tracer, 0..1);
                thread::sleep(Duration::from_millis(1));
            }
        };

        let hang = backend.hang();
        await_export();
        run.step("7 spans pile up behind that export, which is slow");
        end_spans(&tracer, 0..7);
        drop(hang);
        await_export();

        for _ in 0..2 {
            run.step("the tracer is flushed, and the backend goes down");
            tracer.flush();
            backend.plan_outage(0, ENDLESS);
            await_export();
            // This flush waits for the export, so that it fails before the backend recovers.
            tracer.flush();

            run.step("the backend recovers, and the tracer is flushed");
            backend.plan_outage(0, 0);
            tracer.flush();
            await_export();
        }
    });
    exports_resume_after_one_failure();
}

fn exports_resume_after_one_failure() {
    test_kit::for_seeds(1, |run| {
        let backend = Arc::new(Backend::default());
        let tracer = backend.tracer(run, 2, 10);
        run.step("the first export fails, and spans keep ending");
        backend.plan_outage(0, 1);
        let has_resumed = (0..400).any(|_| {
            end_spans(&tracer, 0..1);
            thread::sleep(Duration::from_millis(20));
            backend.begun_exports() > 1
        });
        assert!(
            has_resumed,
            "the tracer should call `export` again without a flush, but has not done so in 8 s"
        );
    });
}

/// Section 1.13. There is room for 10 spans, and 100 end while the backend is down.
#[test_kit::test]
fn an_outage_costs_spans_and_not_memory() {
    run_once(|run| {
        let backend = Arc::new(Backend::default());
        let tracer = backend.tracer(run, 2, 10);
        run.step("100 spans end and are flushed while the backend is down");
        backend.plan_outage(0, ENDLESS);
        end_spans(&tracer, 0..100);
        tracer.flush();
        run.step("the backend recovers, and the tracer is flushed again");
        backend.plan_outage(0, 0);
        tracer.flush();

        let exported = backend.spans().len();
        assert!(
            (10..=12).contains(&exported),
            "the flush should export the 10 spans that fit, and at most one batch more; got \
             {exported}"
        );
        backend.check_total(tracer.dropped(), 100);
    });
}

/// Section 1.11, hint 1. The export that hangs is first that of a full batch, then that of a flush.
#[test_kit::test]
fn requests_go_on_while_the_backend_hangs() {
    run_once(|run| {
        for flush in [false, true] {
            let backend = Arc::new(Backend::default());
            let tracer = Arc::new(backend.tracer(run, 2, 10));
            let _hang = backend.hang();
            if flush {
                run.case("another thread flushes, which should export a batch that is not full");
                let tracer = Arc::clone(&tracer);
                thread::spawn(move || {
                    end_spans(&tracer, 5..6);
                    tracer.flush();
                });
                backend.wait_for_first_export();
            }
            run.step("the backend hangs, and 5 spans end, which should not wait for it");
            end_spans(&tracer, 0..5);
        }
    });
}

/// Section 1.12.
#[test_kit::test]
fn the_exporter_closes_after_the_last_batch() {
    run_once(|run| {
        let backend = Arc::new(Backend::default());
        let tracer = backend.tracer(run, 2, 10);
        run.step("a span ends, and shutdown() is called");
        end_spans(&tracer, 0..1);
        let outcome = tracer.shutdown();
        assert_eq!(
            (backend.batch_sizes(), backend.shutdowns()),
            (vec![1], 1),
            "`shutdown` should export the last span, and only then shut the exporter down, once"
        );
        outcome.expect("`shutdown` should succeed, because the exporter accepts all spans");
    });
}
