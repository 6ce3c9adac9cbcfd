//! When ended spans reach the exporters (1.6).

use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::{Duration, Instant};

use testbed::{MANY, block_on, ms};

use super::fixture::{
    FULL_BATCH_LEAVES, Fixture, Outcome, Probe, context_with_flags, end_spans, export_stats,
    limits, names, new_context,
};
use super::waiting::{GUARD, HOUR, eventually_lists, let_threads_run};
use super::{check, check_eq};
use crate::{
    BatchConfig, ExportError, OpenTelemetryLayer, Span, SpanContext, SpanExporter, TracerProvider,
    TracingSubscriber,
};

/// Creates a provider with one exporter, whose spans wait at most `scheduled_delay` for a batch.
fn with_delay(mut config: BatchConfig, scheduled_delay: Duration) -> Fixture {
    config.scheduled_delay = scheduled_delay;
    Fixture::new(config, 1)
}

/// The parts of an exported span that the provider must set or preserve.
#[derive(Debug, PartialEq)]
struct Exported<'a> {
    service: &'a str,
    tracer: &'a str,
    name: &'a str,
    user: Option<&'a str>,
    has_ended: bool,
}

impl<'a> From<&'a Span> for Exported<'a> {
    fn from(span: &'a Span) -> Self {
        Self {
            service: &span.service_name,
            tracer: &span.tracer_name,
            name: &span.name,
            user: span.attributes.get("user").map(String::as_str),
            has_ended: span.end_time.is_some(),
        }
    }
}

#[test]
fn each_exporter_gets_a_span_after_its_end_with_all_its_data() {
    let fixture = Fixture::new(limits(8, 8), 2);
    let remote = new_context();
    let mut order = fixture.provider.tracer("orders").start("order");
    let mut mail = fixture
        .provider
        .tracer("mailer")
        .start_with_context("mail", &remote);
    fixture.flush(HOUR);
    fixture.probes[0].expect_batches(
        &[],
        "The exporter must never be called with an empty batch, and no span has ended yet. (1.6)",
    );

    order.set_attribute("user", "ada");
    mail.end();
    order.end();
    // A second `end` must change nothing.
    order.end();
    fixture.flush(HOUR);

    let expected = |tracer, name, user| Exported {
        service: "shop",
        tracer,
        name,
        user,
        has_ended: true,
    };
    for probe in &fixture.probes {
        check_eq(
            "the spans that an exporter received",
            probe.spans().iter().map(Exported::from).collect(),
            vec![
                expected("mailer", "mail", None),
                expected("orders", "order", Some("ada")),
            ],
            "Each exporter must get each ended span exactly once, in the order in which the spans \
             ended. Each span must have its `service_name` and `tracer_name` set. (1.6)",
        );
    }
}

#[test]
fn unsampled_spans_are_neither_exported_nor_counted() {
    let fixture = Fixture::new(limits(8, 8), 1);
    let tracer = fixture.provider.tracer("checkout");
    for flags in 0..4 {
        let parent = context_with_flags(flags);
        tracer
            .start_with_context(&format!("flags {flags}"), &parent)
            .end();
    }
    fixture.flush(HOUR);
    check_eq(
        "the exported spans and the counts, after spans with the flags 0 to 3",
        (fixture.probes[0].names().join(", "), fixture.stats()),
        (
            "flags 1, flags 3".to_owned(),
            vec![export_stats!(exported = 2)],
        ),
        "A span is sampled exactly if bit 0x01 of its flags is set. Unsampled spans are neither \
         exported nor counted. (1.6)",
    );

    fixture.shutdown(HOUR);
    let parent = context_with_flags(0);
    tracer.start_with_context("late", &parent).end();
    check_eq(
        "the counts after a shutdown and another unsampled span",
        fixture.stats(),
        vec![export_stats!(exported = 2)],
        "An unsampled span must not be counted as dropped, even after a shutdown. (1.6)",
    );
}

#[test]
fn full_batches_leave_without_a_flush_and_the_rest_waits() {
    let fixture = Fixture::new(limits(2000, 100), 1);
    let probe = &fixture.probes[0];
    probe.hold_after(0);
    fixture.end_spans(0..1);
    let_threads_run();
    fixture.end_spans(1..100);
    probe.expect_batches(
        &[100],
        "A batch must wait until it has `max_batch_size` spans, here 100, and must then be \
         exported without a flush. (1.6)",
    );

    fixture.end_spans(100..1250);
    probe.release();
    let rule = "Full batches that pile up must be exported without a flush. The remaining spans \
        must wait until their batch is full. (1.6)";
    probe.expect_batches(&[100; 12], rule);
    let_threads_run();
    probe.expect_batches(&[100; 12], rule);
    check(
        probe.names() == names(0..1200),
        "the first three exported spans",
        &probe.names()[..3],
        "the spans 0 to 1199, in the order in which they ended (1.6)",
    );

    a_large_batch_is_not_split();
}

fn a_large_batch_is_not_split() {
    let fixture = Fixture::new(limits(MANY, MANY), 1);
    fixture.end_spans(0..MANY);
    fixture.probes[0].expect_batches(
        &[MANY],
        "A batch is full when it has `max_batch_size` spans, however large that number is. (1.6)",
    );
}

#[test]
fn a_lone_span_leaves_after_the_delay_each_time() {
    for (millis, rounds) in [(0, 1), (30, 3)] {
        let scheduled_delay = Duration::from_millis(millis);
        let fixture = with_delay(limits(8, 8), scheduled_delay);
        for round in 0..rounds {
            let mut span = fixture.provider.tracer("checkout").start("order");
            // The span lasts longer than the delay, which must count from its end.
            let_threads_run();
            let ended = Instant::now();
            span.end();

            let rule = format!(
                "A span that does not fill a batch must be exported `scheduled_delay` after its \
                 end, here {millis} ms. Batches are never empty. (1.6)"
            );
            fixture.probes[0].expect_batches(&vec![1; round + 1], &rule);
            let waited = ended.elapsed();
            check(
                waited >= scheduled_delay * 9 / 10,
                "how long a single span waited to be exported",
                &waited,
                &format!("a longer wait. {rule}"),
            );
        }
    }
}

#[test]
fn new_spans_do_not_postpone_the_export_of_the_oldest() {
    let scheduled_delay = Duration::from_millis(250);
    let fixture = with_delay(limits(5000, 5000), scheduled_delay);

    // If this thread stalls for a whole delay, even a wrong queue exports the spans so far. Only
    // the spans after the last such stall prove anything.
    let started = Instant::now();
    let mut previous_round = started;
    let mut ended = 0;
    let mut before_stall = 0;
    let mut exported = 0;
    while exported <= before_stall && started.elapsed() < GUARD {
        let round = Instant::now();
        end_spans(&fixture.provider, 0..1);
        ended += 1;
        std::thread::sleep(Duration::from_millis(2));
        exported = fixture.probes[0].batch_sizes().iter().sum();
        if previous_round.elapsed() >= scheduled_delay {
            before_stall = ended;
        }
        previous_round = round;
    }

    check(
        exported > before_stall,
        "the number of spans exported in 4 s, while a span ends every 2 ms and `scheduled_delay` \
         is 250 ms",
        &exported.saturating_sub(before_stall),
        "at least one. The delay is counted from the end of the oldest waiting span, so newer \
         spans must not postpone the export. (1.6)",
    );
}

/// Lets a span wait for `scheduled_delay` behind two full batches, and measures how much longer it
/// waits once the exporter is released.
fn wait_of_an_overdue_span(scheduled_delay: Duration) -> Duration {
    let fixture = with_delay(limits(8, 2), scheduled_delay);
    let probe = &fixture.probes[0];
    probe.hold_after(0);
    fixture.end_spans(0..5);
    std::thread::sleep(scheduled_delay);

    let released = Instant::now();
    probe.release();
    let rule = "A span must be exported once it has waited for `scheduled_delay` and the exporter \
        is free. (1.6)";
    eventually_lists("the exported spans", || probe.names(), names(0..5), rule);
    released.elapsed()
}

#[test]
fn the_delay_counts_while_a_span_waits_behind_other_batches() {
    // A queue that restarts the delay is late in every round. The longer rounds give a correct one
    // more time on a busy machine.
    let mut waits = Vec::new();
    for delay in [150, 600, 2000].map(ms) {
        let wait = wait_of_an_overdue_span(delay);
        waits.push((delay, wait));
        if wait < delay {
            break;
        }
    }
    check(
        waits.iter().any(|(delay, wait)| wait < delay),
        "`scheduled_delay`, and how long an overdue span still waited after the exporter became \
         free",
        &waits,
        "no further delay. The delay is counted from the end of the span, not from the previous \
         batch. (1.6)",
    );
}

#[test]
fn a_flush_waits_for_the_answer_to_its_last_batch_and_no_longer() {
    later_spans_do_not_prolong_a_flush();
    later_spans_do_not_cut_a_flush_short();
}

fn later_spans_do_not_cut_a_flush_short() {
    let fixture = Fixture::new(limits(100, 10), 1);
    let probe = &fixture.probes[0];
    probe.hold_after(0);
    fixture.end_spans(0..20);
    let flush = fixture.in_background(|provider| provider.force_flush(HOUR));
    let_threads_run();

    // The first of the flush's two batches is confirmed after more spans have ended.
    fixture.end_spans(20..40);
    probe.hold_after(1);
    probe.expect_batches(&[10, 10], FULL_BATCH_LEAVES);
    let_threads_run();
    check_eq(
        "whether a flush of 20 spans has returned, when 10 are confirmed and 20 more have ended",
        flush.has_returned(),
        false,
        "`force_flush` must wait for all spans that ended before it was called, however many end \
         later. (1.6)",
    );
}

fn later_spans_do_not_prolong_a_flush() {
    let fixture = Fixture::new(limits(100, 10), 2);
    let probe = &fixture.probes[1];
    probe.hold_after(2);
    fixture.end_spans(0..25);
    let flush = fixture.in_background(|provider| provider.force_flush(HOUR));
    probe.expect_batches(
        &[10, 10, 5],
        "A flush must export all spans that ended before it, even if the last batch is not \
         full. (1.6)",
    );
    let_threads_run();
    let what = "whether the flush has returned while the second exporter is still working on its \
        last batch";
    check_eq(
        what,
        flush.has_returned(),
        false,
        "`force_flush` must wait until every exporter has returned from its last batch. (1.6)",
    );

    fixture.end_spans(25..35);
    probe.hold_after(3);
    let rule = "`force_flush` must not wait for spans that end after it was called. (1.6)";
    let what = "`force_flush` while the exporter holds a later batch";
    check_eq(what, flush.result(what, rule), true, rule);
}

#[test]
fn a_flush_that_times_out_says_so_and_loses_nothing() {
    let fixture = Fixture::new(limits(100, 10), 1);
    let probe = &fixture.probes[0];
    probe.hold_after(0);
    fixture.end_spans(0..15);
    let what = "`force_flush(20 ms)` while the exporter does not answer";
    check_eq(
        what,
        fixture.flush(Duration::from_millis(20)),
        false,
        "`force_flush` must return `false` if earlier spans are still pending when its timeout \
         expires. (1.6)",
    );

    probe.release();
    let what = "the next flush, after the exporter has answered";
    check_eq(
        what,
        fixture.flush(HOUR),
        true,
        "`force_flush` must return `true` once no earlier span is pending. (1.6)",
    );
    check_eq(
        "the exported spans",
        probe.names(),
        names(0..15),
        "A flush that times out must not drop any spans. (1.6)",
    );

    all_flushes_that_wait_for_one_batch_return(&fixture);
}

/// Continues with a `fixture` that has exported two batches.
fn all_flushes_that_wait_for_one_batch_return(fixture: &Fixture) {
    let probe = &fixture.probes[0];
    probe.hold_after(2);
    fixture.end_spans(15..16);
    let flush = || fixture.in_background(|provider| provider.force_flush(HOUR));
    let flushes = [flush(), flush(), flush()];
    let_threads_run();
    probe.release();
    for flush in flushes {
        flush.result(
            "one of three flushes that wait for the same batch",
            "Every waiting flush must return once the exporter has answered for its spans. (1.6)",
        );
    }
}

#[test]
fn batches_fill_again_after_a_flush_even_if_it_failed() {
    let fixture = Fixture::new(limits(100, 10), 1);
    let probe = &fixture.probes[0];
    probe.script([Outcome::Fail]);
    fixture.end_spans(0..3);
    let what = "`force_flush` of a batch that fails";
    check_eq(
        what,
        fixture.flush(HOUR),
        true,
        "`force_flush` returns `true` once the earlier spans are no longer pending, even if their \
         export failed. (1.6)",
    );

    fixture.end_spans(3..4);
    let_threads_run();
    fixture.end_spans(4..13);
    probe.expect_batches(
        &[3, 10],
        "A flush exports only the spans that ended before it was called, here 3. Spans that end \
         later must wait for a full batch, even if the export of the flushed spans failed. (1.6)",
    );
}

/// An exporter whose client library is instrumented, with both kinds of spans.
struct Instrumented<E> {
    /// The provider that owns this exporter, once it has been built.
    provider: Arc<OnceLock<Weak<TracerProvider>>>,
    inner: E,
    /// Spans that were started on another thread.
    open: Arc<Mutex<Vec<Span>>>,
}

impl<E: SpanExporter> SpanExporter for Instrumented<E> {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        if let Some(provider) = self.provider.get().and_then(Weak::upgrade) {
            let mut connect = provider.tracer("client").start("connect");
            let entered = connect.enter();
            provider.tracer("client").start("resolve").end();
            drop(entered);
            connect.end();

            block_on(
                SpanContext::from_span(&connect)
                    .instrument(async { provider.tracer("client").start("call").end() }),
            );
            self.open.lock().unwrap().iter_mut().for_each(Span::end);

            let layer = OpenTelemetryLayer::new("client").with_provider(&provider);
            let dispatch = TracingSubscriber::new().with_layer(layer).into_dispatch();
            tracing::dispatcher::with_default(&dispatch, || {
                tracing::info_span!("send").in_scope(|| drop(tracing::info_span!("write")));
            });
        }
        self.inner.export(spans)
    }
}

#[test]
fn the_spans_of_an_exporter_itself_are_not_exported() {
    let probe = Probe::default();
    let handle = Arc::new(OnceLock::new());
    let open = Arc::new(Mutex::new(Vec::new()));
    let exporter = Instrumented {
        open: Arc::clone(&open),
        provider: Arc::clone(&handle),
        inner: probe.exporter(),
    };
    let builder = TracerProvider::builder().with_config(limits(8, 8));
    let fixture = Fixture {
        provider: Arc::new(builder.with_exporter(exporter).build()),
        probes: vec![probe],
    };
    handle.get_or_init(|| Arc::downgrade(&fixture.provider));

    let other = Fixture::new(limits(8, 8), 1);
    open.lock()
        .unwrap()
        .push(other.provider.tracer("client").start("session"));

    fixture.probes[0].script([Outcome::Panic]);
    for round in 0..2 {
        fixture.end_spans(round..round + 1);
        fixture.flush(HOUR);
    }

    check_eq(
        "the exported spans and the counts, with an exporter that ends nested spans in each call, \
         and panics in the first",
        (fixture.probes[0].names(), fixture.stats()),
        (names(0..2), vec![export_stats!(exported = 1, failed = 1)]),
        "A span that ends on an exporter's thread must be neither exported nor counted, even if \
         that thread has entered another span or an earlier export has panicked. (1.6)",
    );
    check_eq(
        "the counts of another provider, whose span has ended inside that exporter",
        other.stats(),
        vec![export_stats!()],
        "A span that ends on an exporter's thread is ignored, wherever it started and whichever \
         provider it belongs to. (1.6)",
    );
}

#[test]
fn a_flush_without_time_still_makes_the_batches_of_all_exporters_leave() {
    let fixture = Fixture::new(limits(8, 2), 2);
    let rule = "Even with a timeout of 0, `force_flush` must start the export of all earlier \
        spans. It returns `true` only if none of them is pending. (1.6)";
    check_eq(
        "`force_flush(0 s)` without spans",
        fixture.flush(Duration::ZERO),
        true,
        rule,
    );

    fixture.hold_all();
    fixture.end_spans(0..3);
    check_eq(
        "`force_flush(0 s)` of 3 spans with stuck exporters",
        fixture.flush(Duration::ZERO),
        false,
        rule,
    );

    for probe in fixture.probes.iter().rev() {
        probe.release();
        probe.expect_batches(&[2, 1], rule);
    }
}

#[test]
fn each_of_several_flushes_returns_when_its_own_spans_are_no_longer_pending() {
    let fixture = Fixture::new(limits(8, 8), 1);
    let probe = &fixture.probes[0];
    let flush = || fixture.in_background(|provider| provider.force_flush(HOUR));
    let rule = "`force_flush` must return `true` as soon as none of the spans that ended before \
        the call is pending. If its timeout expires first, it must return `false`. (1.6)";

    probe.hold_after(0);
    fixture.end_spans(0..2);
    let first = flush();
    probe.expect_batches(&[2], rule);
    check_eq(
        "a second flush, of 1 ms, while the only batch is in flight",
        fixture.flush(Duration::from_millis(1)),
        false,
        rule,
    );

    fixture.end_spans(2..40);
    let later = [flush(), flush(), flush()];
    let_threads_run();
    probe.hold_after(1);
    let what = "a flush whose batch is confirmed, while later flushes wait";
    check_eq(what, first.result(what, rule), true, rule);
    let_threads_run();
    check_eq(
        "the counts, and whether one of the later flushes has returned",
        (fixture.stats(), later.iter().any(|it| it.has_returned())),
        (
            vec![export_stats!(pending = 8, exported = 2, dropped = 30)],
            false,
        ),
        rule,
    );

    fixture.shutdown(Duration::ZERO);
    for flush in later.into_iter().chain([flush()]) {
        let what = "a flush whose spans were abandoned by a shutdown";
        check_eq(what, flush.result(what, rule), true, rule);
    }
}
