//! Exporters that are slow or fail (1.7).

use std::collections::HashSet;
use std::time::{Duration, Instant};

use testbed::MANY;

use super::fixture::{
    Fixture, NEVER_WAITS, Outcome, Probe, end_spans, export_stats, limits, names,
};
use super::otlp::check_silent_collector_is_given_up;
use super::waiting::{HOUR, eventually, eventually_lists, let_threads_run, wait_briefly};
use super::{check, check_eq};
use crate::{
    ExportStats, OpenTelemetryLayer, SpanContext, SpanStatus, TracerProvider, TracingSubscriber,
};

fn total(counts: &ExportStats) -> u64 {
    counts.pending + counts.exported + counts.failed + counts.dropped
}

/// Ends four sampled spans that a queue might treat specially.
fn end_unusual_spans(provider: &TracerProvider) {
    let tracer = provider.tracer("");
    let mut failed = tracer.start("");
    failed.set_status(SpanStatus::Error(String::new()));
    failed.end();

    let mut parent = SpanContext::from_span(&failed);
    parent.trace_flags = 0xff;
    let mut large = tracer.start_with_context("large", &parent);
    large.set_attribute("body", &"x".repeat(5 << 20));
    large.end();

    let layer = OpenTelemetryLayer::new("orders").with_provider(provider);
    let _subscriber = tracing::dispatcher::set_default(
        &TracingSubscriber::new().with_layer(layer).into_dispatch(),
    );
    drop(tracing::info_span!("never entered"));
    let _ = std::panic::catch_unwind(|| {
        let _entered = tracing::info_span!("crash").entered();
        std::panic::resume_unwind(Box::new("a bug in the program"))
    });
}

#[test]
fn ending_a_span_never_waits_for_an_exporter() {
    let fixture = Fixture::new(limits(64, 8), 1);
    let probe = &fixture.probes[0];
    probe.hold_after(0);
    let end = |count| {
        let ending = fixture.in_background(move |provider| end_spans(provider, 0..count));
        ending.must_return(&format!("ending {count} spans"), NEVER_WAITS);
    };

    // Spans keep ending until the exporter has been called, however the submission forms its
    // batches.
    let exporter_is_busy = || {
        end(64);
        let _ = fixture.in_background(|provider| provider.force_flush(Duration::ZERO));
        !probe.batch_sizes().is_empty()
    };
    let rule = "Spans that have ended must be passed to the exporter. (1.6)";
    eventually(
        "whether the exporter was called",
        exporter_is_busy,
        true,
        rule,
    );

    end(5000);
    let ending = fixture.in_background(end_unusual_spans);
    ending.must_return(
        "ending a failed span, a large one, one of `tracing` and one during a panic",
        NEVER_WAITS,
    );
}

#[test]
fn ending_a_span_does_not_wait_for_a_flush_or_a_shutdown() {
    let fixture = Fixture::new(limits(8, 8), 1);
    fixture.probes[0].hold_after(0);
    fixture.end_spans(0..2);
    let _flush = fixture.in_background(|provider| provider.force_flush(HOUR));
    // Only the flush makes this batch leave.
    wait_briefly(|| !fixture.probes[0].batch_sizes().is_empty());
    let_threads_run();

    let rule = "Ending a span must never wait for an exporter, even while another thread is \
        waiting for it in a flush or shutdown. (1.7)";
    fixture
        .in_background(|provider| end_spans(provider, 2..4))
        .must_return(
            "ending 2 spans during `force_flush`, with a stuck exporter",
            rule,
        );

    let _shutdown = fixture.in_background(|provider| provider.shutdown(HOUR));
    let_threads_run();
    fixture
        .in_background(|provider| end_spans(provider, 4..6))
        .must_return(
            "ending 2 spans during `shutdown`, with a stuck exporter",
            rule,
        );
}

/// It does not matter here whether a batch leaves because it is full or because it has waited, nor
/// which spans it has.
#[test]
fn exports_go_on_without_a_flush_after_a_slow_and_a_failed_one() {
    let mut config = limits(64, 8);
    config.scheduled_delay = Duration::from_millis(20);
    let fixture = Fixture::new(config, 1);
    let probe = &fixture.probes[0];
    probe.script([Outcome::Confirm, Outcome::Fail, Outcome::Panic]);
    let expect_calls = |calls: usize, situation: &str| {
        let count_calls = || {
            fixture.end_spans(0..8);
            probe.batch_sizes().len().min(calls)
        };
        eventually(
            &format!("the number of calls of the exporter while spans keep ending, {situation}"),
            count_calls,
            calls,
            "Spans must keep reaching the exporter without a flush or shutdown, even after a slow \
             or failed export. (1.6, 1.7)",
        );
    };

    // The queue overflows during the first export.
    probe.hold_after(0);
    expect_calls(1, "without a flush");
    fixture.end_spans(0..100);
    probe.release();
    expect_calls(
        5,
        "if the first is slow, the second fails and the third panics",
    );
    check_silent_collector_is_given_up();
}

#[test]
fn each_span_is_exported_once_or_counted_as_lost() {
    let fixture = Fixture::new(limits(32, 1), 1);
    let probe = &fixture.probes[0];
    let outcome = |call: usize| match call {
        7 => Outcome::Panic,
        _ if call % 3 == 1 => Outcome::Fail,
        _ => Outcome::Confirm,
    };
    probe.script((0..4000).map(outcome));
    let end_on_four_threads = |first: usize| {
        let ranges = [0, 500, 1000, 1500].map(|offset| first + offset..first + offset + 500);
        ranges.map(|range| fixture.in_background(|provider| end_spans(provider, range)))
    };

    // The first 2,000 spans overflow the queue while the exporter is held. The others race with it.
    probe.hold_after(5);
    let early = end_on_four_threads(0);
    wait_briefly(|| early.iter().all(|thread| thread.has_returned()));
    probe.release();
    let late = end_on_four_threads(2000);
    for thread in early.into_iter().chain(late) {
        thread.result(
            "ending 500 spans",
            "Ending a span must never wait, even when several threads end spans at once. (1.7)",
        );
    }
    let counts = fixture.shutdown(HOUR);

    let sizes = probe.batch_sizes().into_iter().enumerate();
    let calls = sizes.flat_map(|(call, size)| std::iter::repeat_n(call, size));
    let confirmed: Vec<_> = calls
        .zip(probe.names())
        .filter(|(call, _)| matches!(outcome(*call), Outcome::Confirm))
        .map(|(_, name)| name)
        .collect();
    let distinct = confirmed.iter().collect::<HashSet<_>>().len();
    let what = "the number of spans that the exporter has confirmed";
    check_eq(
        what,
        confirmed.len(),
        distinct,
        "A span must never be exported twice. (1.7)",
    );

    let confirmed = distinct as u64;
    check_eq(
        "`exported` and `failed + dropped` after 4,000 spans on several threads and a shutdown",
        counts
            .iter()
            .map(|count| (count.exported, count.failed + count.dropped))
            .collect(),
        vec![(confirmed, 4000 - confirmed)],
        "`exported` must count exactly the spans that the exporter has confirmed. Every other span \
         must be counted as `failed` or `dropped`. (1.7)",
    );
}

#[test]
fn each_exporter_has_each_span_in_exactly_one_count() {
    counts_add_up_before_and_after_a_shutdown();
    counts_add_up_at_every_moment();
}

fn counts_add_up_before_and_after_a_shutdown() {
    let fixture = Fixture::new(limits(8, 1), 4);
    let late_answers = [Outcome::Confirm, Outcome::Fail, Outcome::Panic];
    for (probe, answer) in fixture.probes.iter().zip(late_answers) {
        probe.script([answer]);
        probe.hold_after(0);
    }
    let expect_sums = |when: &str, ended: u64| {
        let counts = fixture.stats();
        check_eq(
            &format!("the sum of the counts of each of four exporters {when}, in {counts:?}"),
            counts.iter().map(total).collect(),
            vec![ended; 4],
            "For each exporter, every sampled span that has ended must be counted in exactly one \
             of `pending`, `exported`, `failed` and `dropped`. This includes spans that are large, \
             have extra flags, were never entered, or ended in a panic. (1.7)",
        );
    };
    let end_unusual = || {
        fixture
            .in_background(end_unusual_spans)
            .result("ending 4 spans", NEVER_WAITS)
    };

    fixture.end_spans(0..26);
    end_unusual();
    let_threads_run();
    expect_sums("while the first three are stuck", 30);

    fixture.shutdown(Duration::from_millis(20));
    expect_sums("after a shutdown has timed out", 30);

    fixture.probes.iter().for_each(Probe::release);
    let_threads_run();
    expect_sums("after their late answers", 30);

    fixture.end_spans(30..31);
    end_unusual();
    expect_sums("after 5 more spans", 35);

    fixture.shutdown(Duration::ZERO);
    expect_sums("after a second shutdown", 35);
}

/// Looks for a moment at which a span has left one count and not yet entered another. That moment
/// is brief, so the test watches many changes of the counts, as far as its time allows.
fn counts_add_up_at_every_moment() {
    let deadline = Instant::now() + Duration::from_millis(1_500);
    let mut changes = 0;
    while changes < 1_000 && Instant::now() < deadline {
        changes += watch_a_backlog(deadline);
    }
}

/// Polls the counts while an exporter works through a backlog. Returns how many changes it saw.
fn watch_a_backlog(deadline: Instant) -> usize {
    let fixture = Fixture::new(limits(MANY, 1), 1);
    let probe = &fixture.probes[0];
    probe.hold_after(0);
    probe.script([Outcome::Confirm, Outcome::Fail].repeat(MANY / 2));
    fixture.end_spans(0..MANY);
    probe.release();

    let mut pending = MANY as u64;
    let mut changes = 0;
    let mut unchanged_polls = 0;
    while pending > 0 && Instant::now() < deadline {
        let count = fixture.provider.stats().pop().unwrap_or_default();
        check(
            total(&count) == MANY as u64,
            "the counts while the exporter works through 4,200 spans",
            &count,
            "counts that add up to 4,200. At every moment, each span must be in exactly one \
             count. (1.7)",
        );

        if count.pending == pending {
            unchanged_polls += 1;
        } else {
            changes += 1;
            unchanged_polls = 0;
        }
        pending = count.pending;
        // On a single core, let the exporter's thread run. Waking up interrupts it at some point.
        if unchanged_polls > 10 {
            std::thread::sleep(Duration::from_micros(1));
        }
    }
    changes
}

#[test]
fn a_full_queue_drops_new_spans_and_takes_spans_again_when_it_has_room() {
    let fixture = Fixture::new(limits(1100, 100), 1);
    let probe = &fixture.probes[0];
    probe.hold_after(0);
    fixture.end_spans(0..100);
    let in_flight = probe.first_batch();
    fixture.end_spans(100..1500);
    let kept = 1100 + in_flight;
    let pending = kept as u64;
    let dropped = 1500 - kept as u64;
    check_eq(
        &format!("the counts after 1,500 spans, with room for 1,100 and {in_flight} in flight"),
        fixture.stats(),
        vec![export_stats!(pending = pending, dropped = dropped)],
        "At most `max_queue_size` spans may wait, besides the batch in flight. Further spans must \
         be counted as `dropped`. (1.7)",
    );

    probe.release();
    fixture.flush(HOUR);
    fixture.end_spans(1500..1510);
    fixture.flush(HOUR);
    let what = "the counts after the exporter has caught up, and 10 more spans";
    let expected = vec![export_stats!(exported = pending + 10, dropped = dropped)];
    check_eq(
        what,
        fixture.stats(),
        expected,
        "A queue that was full must accept new spans again as soon as it has room. (1.7)",
    );
    check(
        probe.names() == [names(0..kept), names(1500..1510)].concat(),
        "the span that was exported after the first batch",
        &probe.names().get(in_flight),
        &format!(
            "\"{in_flight}\", with all spans exported except {kept} to 1499. A full queue must \
             drop the new span, not an older one. (1.7)"
        ),
    );
}

#[test]
fn a_batch_that_fails_or_panics_is_counted_and_the_next_one_is_exported() {
    for (outcome, how) in [(Outcome::Fail, "failed"), (Outcome::Panic, "panicked")] {
        let fixture = Fixture::new(limits(100, 10), 1);
        let probe = &fixture.probes[0];
        probe.script([outcome, Outcome::Confirm, outcome]);
        fixture.end_spans(0..40);
        eventually_lists(
            &format!(
                "the spans that the exporter was called with, if its first and third call {how}"
            ),
            || probe.names(),
            names(0..40),
            "After an export fails or panics, the queue must go on with the next batch. It must \
             never repeat a batch. (1.7)",
        );

        let sizes = probe.batch_sizes();
        let failed = sizes.iter().take(3).step_by(2).sum::<usize>() as u64;
        eventually_lists(
            &format!("the counts after the batches {sizes:?}, of which the first and third {how}"),
            || fixture.stats(),
            vec![export_stats!(exported = 40 - failed, failed = failed)],
            "The spans of a batch whose export returns `Err` or panics must be counted as \
             `failed`. (1.7)",
        );
    }
}

#[test]
fn a_stuck_exporter_costs_the_others_nothing() {
    for (stuck, healthy) in [(0, 1), (1, 0)] {
        let fixture = Fixture::new(limits(10, 1), 2);
        fixture.probes[stuck].hold_after(0);
        let rule = "Each exporter must have its own queue, thread and counts, so that a stuck \
            exporter does not affect the others. (1.7)";
        for round in 1..=5 {
            fixture.end_spans(0..10);
            fixture.probes[healthy].expect_batches(&vec![1; round * 10], rule);
            fixture.probes[stuck].expect_batches(&[1], rule);
        }

        // The stuck exporter has 1 span in flight, and 10 in its queue.
        let mut expected = vec![export_stats!(exported = 50); 2];
        expected[stuck] = export_stats!(pending = 11, dropped = 39);
        let what = format!("the counts of two exporters, of which number {stuck} is stuck");
        eventually_lists(&what, || fixture.stats(), expected, rule);
    }
}
