//! Shutdown and drop of a provider (1.8).

use std::collections::HashSet;
use std::mem::ManuallyDrop;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use testbed::MANY;

use super::check_eq;
use super::fixture::{
    FULL_BATCH_LEAVES, Fixture, NEVER_WAITS, Outcome, Probe, build_provider, end_spans,
    export_stats, limits, names,
};
use super::waiting::{Background, GUARD, HOUR, eventually, let_threads_run};
use crate::{
    BatchConfig, ExportError, OpenTelemetryLayer, Span, SpanExporter, TracerProvider,
    TracingSubscriber,
};

const SHORT: Duration = Duration::from_millis(20);

const THREAD_ENDS: &str = "After the provider is dropped, an exporter's thread must end and drop \
    its exporter as soon as no call of `export` is running. (1.8)";

/// The ways in which a provider can end.
#[derive(Clone, Copy)]
enum Ending {
    Shutdown,
    Drop,
    Panic,
}

#[test]
fn shutdown_delivers_the_spans_that_have_ended() {
    a_long_queue_is_delivered();
    the_last_span_is_delivered(Ending::Shutdown, "`shutdown`");
    the_last_span_is_delivered(Ending::Drop, "a drop");
    the_last_span_is_delivered(Ending::Panic, "a drop during a panic");
}

fn a_long_queue_is_delivered() {
    let fixture = Fixture::new(limits(MANY + 100, 4), 1);
    let probe = &fixture.probes[0];
    probe.hold_after(0);
    let shutdown = fixture.in_background(|provider| {
        end_spans(provider, 0..MANY + 1);
        provider.shutdown(GUARD * 3 / 4);
    });
    let_threads_run();
    probe.release();
    shutdown.result(
        "`shutdown(3 s)`",
        "`shutdown` must return by its timeout at the latest. (1.8)",
    );

    let arrived: HashSet<String> = probe.names().into_iter().collect();
    check_eq(
        "the number of spans that the exporter has when `shutdown` returns",
        arrived.len(),
        MANY + 1,
        "`shutdown` must export all the spans that had ended before it was called. (1.8)",
    );
}

fn the_last_span_is_delivered(ending: Ending, how: &str) {
    let answers = Arc::new(AtomicUsize::new(0));
    let config = BatchConfig {
        drop_timeout: GUARD / 2,
        ..limits(8, 8)
    };
    let provider = TracerProvider::builder()
        .with_config(config)
        .with_exporter(SlowExporter(Arc::clone(&answers)))
        .build();
    let _layer = OpenTelemetryLayer::new("orders").with_provider(&provider);
    let _open = provider.tracer("checkout").start("open");
    end_spans(&provider, 0..1);

    // The closure owns the provider, so a panic drops it.
    let _ = catch_unwind(AssertUnwindSafe(move || match ending {
        Ending::Shutdown => {
            // Never drop it, because that could make up for a shutdown that delivers nothing.
            ManuallyDrop::new(provider).shutdown(GUARD / 2);
        }
        Ending::Drop => drop(provider),
        Ending::Panic => resume_unwind(Box::new("a bug in the program")),
    }));
    check_eq(
        &format!(
            "the number of batches that an exporter which needs 20 ms has confirmed after {how}, \
             with a timeout of 2 s"
        ),
        answers.load(Ordering::Relaxed),
        1,
        "A shutdown must deliver the spans that have ended. Dropping the provider is a shutdown \
         too, even while a layer or an open span still exists. (1.8)",
    );
}

#[test]
fn shutdown_returns_although_the_exporter_never_does() {
    two_shutdowns_give_up_on_a_stuck_exporter();
    a_timeout_of_zero_waits_for_nothing();
}

fn shut_down(fixture: &Fixture, timeout: Duration) {
    let shutdown = fixture.in_background(move |provider| provider.shutdown(timeout));
    shutdown.must_return(
        &format!("`shutdown({timeout:?})`"),
        "`shutdown` must return by its timeout, even if an exporter never returns. (1.8)",
    );
}

fn two_shutdowns_give_up_on_a_stuck_exporter() {
    let fixture = Fixture::new(limits(100, 10), 1);
    fixture.probes[0].hold_after(0);
    fixture.end_spans(0..5);
    shut_down(&fixture, Duration::from_millis(200));

    let was_called = || !fixture.probes[0].batch_sizes().is_empty();
    // On a busy machine the timeout may pass before the exporter's thread runs.
    let was_counted = || fixture.stats().iter().any(|count| count.dropped > 0);
    let what = "whether the exporter was called, or the spans were counted as dropped";
    eventually(
        what,
        || was_called() || was_counted(),
        true,
        "A shutdown must either pass the waiting spans to the exporter or count them as \
         `dropped`. (1.8)",
    );
    shut_down(&fixture, SHORT);
}

fn a_timeout_of_zero_waits_for_nothing() {
    // The queue is full, and another thread waits in a flush.
    let config = BatchConfig {
        drop_timeout: HOUR,
        ..limits(4, 2)
    };
    let fixture = Fixture::new(config, 1);
    fixture.probes[0].hold_after(0);
    fixture.end_spans(0..2);
    let _flush = fixture.in_background(|provider| provider.force_flush(HOUR));
    let_threads_run();
    fixture.end_spans(2..9);
    shut_down(&fixture, Duration::ZERO);

    let provider = build_provider(limits(4, 2), &fixture.probes);
    Background::start(move || {
        end_spans(&provider, 0..2);
        let_threads_run();
        drop(provider);
    })
    .must_return(
        "a drop with a stuck exporter",
        "Dropping the provider is a shutdown with `drop_timeout`, here 0, so it must not wait for \
         a stuck exporter. (1.8)",
    );
}

#[test]
fn shutdown_delivers_the_spans_behind_a_failed_batch_and_beside_a_stuck_exporter() {
    let fixture = Fixture::new(limits(1000, 2), 3);
    fixture.hold_all();
    let probe = &fixture.probes[1];
    probe.script([Outcome::Fail, Outcome::Panic].repeat(150));
    fixture.end_spans(0..625);

    let _shutdown = fixture.in_background(|provider| provider.shutdown(HOUR));
    let_threads_run();
    probe.release();
    eventually(
        "the number of spans given to an exporter whose first 300 calls fail or panic, while two \
         others are stuck",
        || probe.names().into_iter().collect::<HashSet<_>>().len(),
        625,
        "A shutdown must give each exporter all the spans that had ended, even after failed \
         batches and while other exporters are stuck. (1.8)",
    );
}

/// Confirms each batch after 20 ms, and counts them.
struct SlowExporter(Arc<AtomicUsize>);

impl SpanExporter for SlowExporter {
    fn export(&self, _: Vec<Span>) -> Result<(), ExportError> {
        std::thread::sleep(SHORT);
        self.0.fetch_add(1, Ordering::Relaxed);
        Ok(())
    }
}

#[test]
fn shutdown_returns_although_slow_exporters_keep_answering() {
    // If the machine stalls for a whole timeout, even a shutdown that restarts its timeout returns.
    // Such a round proves nothing, and is repeated.
    for _ in 0..3 {
        let answers = Arc::new(AtomicUsize::new(0));
        let mut builder = TracerProvider::builder().with_config(limits(500, 1));
        for _ in 0..20 {
            builder = builder.with_exporter(SlowExporter(Arc::clone(&answers)));
        }
        let fixture = Fixture {
            provider: Arc::new(builder.build()),
            probes: Vec::new(),
        };
        fixture.end_spans(0..500);

        let started = Instant::now();
        let before = answers.load(Ordering::Relaxed);
        fixture
            .in_background(|provider| provider.shutdown(Duration::from_millis(250)))
            .must_return(
                "`shutdown(250 ms)` with 20 exporters that each need 10 s for their batches",
                "The timeout of `shutdown` starts with the call and covers all exporters. It must \
                 not restart after an answer or for the next exporter. (1.8)",
            );

        let kept_answering = answers.load(Ordering::Relaxed) - before >= 100;
        if kept_answering && started.elapsed() < Duration::from_millis(350) {
            break;
        }
    }
}

#[test]
fn shutdown_says_what_it_lost_and_a_late_answer_changes_nothing() {
    for late_answer in [Outcome::Confirm, Outcome::Fail] {
        let fixture = Fixture::new(limits(100, 10), 1);
        let probe = &fixture.probes[0];
        probe.script([Outcome::Confirm, late_answer]);
        probe.hold_after(1);
        fixture.end_spans(0..45);
        probe.expect_batches(&[10, 10], FULL_BATCH_LEAVES);

        let expected = vec![export_stats!(exported = 10, failed = 10, dropped = 25)];
        check_eq(
            "`shutdown(20 ms)` with 10 spans confirmed, 10 in flight and 25 waiting",
            fixture.shutdown(SHORT),
            expected.clone(),
            "When a shutdown times out, the batch in flight must be counted as `failed`, and the \
             waiting spans as `dropped`. (1.8)",
        );

        let rule = "After a shutdown nothing is pending, so a second shutdown must return the same \
            counts at once. (1.8)";
        check_eq(
            "a second shutdown",
            fixture.shutdown(HOUR),
            expected.clone(),
            rule,
        );

        probe.release();
        eventually(
            "whether the exporter has answered twice",
            || probe.answers() >= 2,
            true,
            "The test has released the exporter, so its call of `export` should now return.",
        );
        let_threads_run();
        let rule = "After a shutdown has timed out, a late answer must not change any count, and \
            no further batch may be exported. (1.8)";
        check_eq(
            "the counts after the exporter's late answer",
            fixture.stats(),
            expected,
            rule,
        );
        probe.expect_batches(&[10, 10], rule);
    }
}

#[test]
fn shutdown_waits_for_the_last_answer_and_goes_on_after_a_failed_batch() {
    let fixture = Fixture::new(limits(100, 10), 1);
    let probe = &fixture.probes[0];
    probe.script([Outcome::Confirm, Outcome::Fail]);
    probe.hold_after(0);
    fixture.end_spans(0..25);

    let shutdown = fixture.in_background(|provider| provider.shutdown(HOUR));
    let_threads_run();
    probe.hold_after(2);
    let rule = "A shutdown must keep exporting until no span is pending, even after a failed \
        batch, and must then return. (1.8)";
    probe.expect_batches(&[10, 10, 5], rule);
    let_threads_run();

    probe.release();
    let what = "`shutdown(1 h)` with three batches, of which the second fails";
    check_eq(
        what,
        shutdown.result(what, rule),
        vec![export_stats!(exported = 15, failed = 10)],
        rule,
    );
}

#[test]
fn one_timeout_covers_all_exporters() {
    let fixture = Fixture::new(limits(8, 1), 20);
    fixture.hold_all();
    fixture.end_spans(0..1);
    for probe in &fixture.probes {
        probe.expect_batches(&[1], FULL_BATCH_LEAVES);
    }

    // Twenty such timeouts in a row would take longer than `GUARD`.
    let timeout = Duration::from_millis(250);
    let rule = "A flush or shutdown has one timeout, which starts with the call and is shared by \
        all exporters. (1.8)";
    let what = "`force_flush(250 ms)` with 20 stuck exporters";
    let flush = fixture.in_background(move |provider| provider.force_flush(timeout));
    check_eq(what, flush.result(what, rule), false, rule);

    let what = "`shutdown(250 ms)` with 20 stuck exporters";
    let shutdown = fixture.in_background(move |provider| provider.shutdown(timeout));
    check_eq(
        what,
        shutdown.result(what, rule),
        vec![export_stats!(failed = 1); 20],
        rule,
    );
}

#[test]
fn a_stuck_exporter_does_not_use_up_the_time_of_the_others() {
    let fixture = Fixture::new(limits(8, 8), 3);
    fixture.hold_all();
    fixture.end_spans(0..3);
    let shutdown = fixture.in_background(|provider| provider.shutdown(HOUR));
    let rule = "During a shutdown, all exporters must get their remaining spans at the same time, \
        not one after another. (1.8)";
    for probe in &fixture.probes {
        probe.expect_batches(&[3], rule);
    }

    fixture.probes.iter().for_each(Probe::release);
    let what = "`shutdown(1 h)` of three exporters";
    check_eq(
        what,
        shutdown.result(what, rule),
        vec![export_stats!(exported = 3); 3],
        rule,
    );
}

#[test]
fn spans_that_end_after_the_call_of_shutdown_are_dropped() {
    let fixture = Fixture::new(limits(8, 8), 1);
    let probe = &fixture.probes[0];
    probe.hold_after(0);
    let mut open = fixture.provider.tracer("checkout").start("open");
    fixture.end_spans(0..2);
    let shutdown = fixture.in_background(|provider| provider.shutdown(HOUR));
    probe.expect_batches(
        &[2],
        "A shutdown must export the waiting spans, even if they do not fill a batch. (1.8)",
    );

    fixture.end_spans(2..3);
    // `stats` must not wait for the shutdown either.
    fixture.stats();
    probe.release();
    let rule = "Every span that ends after `shutdown` was called must be counted as `dropped`, and \
        must not be exported. (1.8)";
    let what = "a shutdown during which one span has ended";
    check_eq(
        what,
        shutdown.result(what, rule),
        vec![export_stats!(exported = 2, dropped = 1)],
        rule,
    );

    open.end();
    fixture.end_spans(3..13);
    let what = "a second shutdown, after 11 more spans";
    check_eq(
        what,
        fixture.shutdown(HOUR),
        vec![export_stats!(exported = 2, dropped = 12)],
        rule,
    );
    check_eq("the exported spans", probe.names(), names(0..2), rule);
}

/// Ends up to 2,000 spans until `stop` is set, and returns their number.
fn end_spans_until(provider: &TracerProvider, stop: &AtomicBool) -> u64 {
    let mut ended = 0;
    while ended < 2000 && !stop.load(Ordering::Relaxed) {
        end_spans(provider, 0..1);
        ended += 1;
    }
    ended
}

#[test]
fn no_span_vanishes_while_threads_race_with_a_shutdown() {
    for _ in 0..20 {
        let fixture = Fixture::new(limits(64, 16), 1);
        let stop = Arc::new(AtomicBool::new(false));
        let start_thread = || {
            let stop = Arc::clone(&stop);
            fixture.in_background(move |provider| end_spans_until(provider, &stop))
        };
        let threads = [start_thread(), start_thread()];
        std::thread::sleep(Duration::from_millis(1));
        fixture.shutdown(HOUR);

        // At least one span ends after the shutdown, however the race went.
        fixture.end_spans(0..1);
        let mut ended = 1;
        stop.store(true, Ordering::Relaxed);
        for thread in threads {
            ended += thread.result("ending spans", NEVER_WAITS);
        }

        let arrived = fixture.probes[0].spans().len() as u64;
        check_eq(
            &format!(
                "`exported` and `failed + dropped` after {ended} spans that raced with a shutdown"
            ),
            fixture
                .stats()
                .iter()
                .map(|it| (it.exported, it.failed + it.dropped))
                .collect(),
            vec![(arrived, ended.saturating_sub(arrived))],
            "Every span must be either exported or counted as lost, even if it ends at the same \
             moment as a shutdown. (1.7, 1.8)",
        );
    }
}

#[test]
fn dropping_the_provider_delivers_its_spans_and_ends_its_threads() {
    let probes = [Probe::default(), Probe::default()];
    let provider = build_provider(
        BatchConfig {
            drop_timeout: HOUR,
            ..limits(8, 8)
        },
        &probes,
    );
    let layer = OpenTelemetryLayer::new("orders").with_provider(&provider);
    let subscriber = TracingSubscriber::new().with_layer(layer);
    end_spans(&provider, 0..3);
    probes[1].hold_after(0);

    let rule = "Dropping the provider shuts it down, even while a layer still exists. The drop \
        must export the waiting spans, and wait up to `drop_timeout` for the exporters to \
        answer. (1.8)";
    let dropping = Background::start(move || drop(provider));
    for probe in &probes {
        probe.expect_batches(&[3], rule);
    }
    let_threads_run();
    let what = "whether the drop has returned before an exporter's answer";
    check_eq(what, dropping.has_returned(), false, rule);

    probes[1].release();
    dropping.result("dropping the provider", rule);
    drop(subscriber);
    eventually(
        "whether the exporters were dropped after the provider and its layer",
        || probes.each_ref().map(Probe::exporter_was_dropped),
        [true; 2],
        "After the provider is dropped, each exporter's thread must end and drop its \
         exporter. (1.8)",
    );

    an_idle_thread_ends_too();
}

fn an_idle_thread_ends_too() {
    let idle = [Probe::default()];
    let provider = build_provider(limits(8, 8), &idle);
    let_threads_run();
    drop(provider);
    eventually(
        "whether an exporter that never got a span was dropped",
        || idle[0].exporter_was_dropped(),
        true,
        THREAD_ENDS,
    );
}

#[test]
fn dropping_the_provider_waits_for_a_stuck_exporter_only_until_the_timeout() {
    for (drop_timeout, shut_down_before) in [(SHORT, false), (HOUR, true)] {
        let probes = [Probe::default()];
        probes[0].hold_after(0);
        let provider = build_provider(
            BatchConfig {
                drop_timeout,
                ..limits(8, 1)
            },
            &probes,
        );

        let probe = probes[0].clone();
        let dropping = Background::start(move || {
            end_spans(&provider, 0..1);
            probe.expect_batches(&[1], FULL_BATCH_LEAVES);
            if shut_down_before {
                provider.shutdown(SHORT);
            }
            drop(provider);
        });
        dropping.result(
            &format!(
                "a drop with a `drop_timeout` of {drop_timeout:?}; shut down before: \
                 {shut_down_before}"
            ),
            "Dropping the provider may wait for at most `drop_timeout`, and must not wait at all \
             if it was already shut down. (1.8)",
        );

        probes[0].release();
        eventually(
            "whether the exporter was dropped after its late answer",
            || probes[0].exporter_was_dropped(),
            true,
            THREAD_ENDS,
        );
    }
}
