//! The OTLP exporter and a collector on loopback (1.9).

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use opentelemetry_proto::tonic::trace::v1::{self as wire, status::StatusCode};
use tonic::Code;

use super::collector::{Answer, Collector, REJECTED_SILENTLY, Received, text_of};
use super::fixture::{end_spans, names};
use super::waiting::{Background, GUARD, HOUR, eventually, let_threads_run};
use super::{check, check_eq};
use crate::{OtlpExporter, RetryPolicy, Span, SpanExporter, SpanStatus, TraceId, TracerProvider};

const RETURNS: &str = "`export` must return as soon as either the collector gives a final answer \
    or the timeout expires. (1.9)";
const SENDS_BATCH: &str = "`export` must send the batch in one request, as built by `encode`, and \
    return `Ok` once the collector has confirmed it. (1.9)";

/// Creates an exporter that retries quickly until `timeout`.
fn exporter(endpoint: &str, timeout: Duration) -> Arc<OtlpExporter> {
    let policy = RetryPolicy {
        initial_backoff: Duration::from_millis(5),
        max_backoff: Duration::from_millis(20),
        timeout,
    };
    Arc::new(OtlpExporter::new(endpoint).with_retry(policy))
}

/// Exports a batch of spans with these names on another thread.
fn start_export(
    exporter: &Arc<OtlpExporter>,
    names: Vec<String>,
) -> Background<Result<(), String>> {
    let ended = |name: String| {
        let mut span = Span::new(&name, TraceId::generate(), None);
        span.end();
        span
    };
    let exporter = Arc::clone(exporter);
    let spans = names.into_iter().map(ended).collect();
    Background::start(move || exporter.export(spans).map_err(|error| error.0))
}

#[track_caller]
fn export(exporter: &Arc<OtlpExporter>, names: Vec<String>) -> Result<(), String> {
    start_export(exporter, names).result("`export`", RETURNS)
}

#[tokio::test]
async fn the_collector_has_the_spans_when_export_returns_even_in_async_code() {
    let collector = Collector::started();
    collector.script([Answer::AcceptLate]);
    let parent = Span::new("order", TraceId::generate(), None);
    let mut span = Span::new(
        "payment",
        parent.trace_id.clone(),
        Some(parent.span_id.clone()),
    );
    span.service_name = "shop".into();
    span.tracer_name = "checkout".into();
    span.set_attribute("user", "ada");
    span.add_event("refused");
    span.set_status(SpanStatus::Error("no funds".to_owned()));
    span.end();
    let ids = [&span.trace_id.0, &span.span_id.0, &parent.span_id.0].map(String::clone);

    let result = exporter(&collector.endpoint, Duration::from_secs(8)).export(vec![span]);
    let spans = collector.spans();
    let what = "the result of `export`, and the number of spans at the collector";
    check_eq(
        what,
        (result.map_err(|error| error.0), spans.len()),
        (Ok(()), 1),
        SENDS_BATCH,
    );
    check_ids(&spans[0].item, ids);
    check_payment_data(&spans[0]);
    check_times(&spans[0].item);
}

fn check_ids(span: &wire::Span, expected: [String; 3]) {
    let hex = |bytes: &Vec<u8>| {
        bytes
            .iter()
            .map(|byte| format!("{byte:02x}"))
            .collect::<String>()
    };
    let found = [&span.trace_id, &span.span_id, &span.parent_span_id].map(hex);
    check_eq(
        "the trace id, span id and parent id at the collector",
        found,
        expected,
        SENDS_BATCH,
    );
}

fn check_payment_data(received: &Received<wire::Span>) {
    let what = "the service and tracer at the collector";
    let origin = (received.service.as_str(), received.scope.as_str());
    check_eq(what, origin, ("shop", "checkout"), SENDS_BATCH);

    let span = &received.item;
    let what = "the attribute `user` at the collector";
    let user = text_of(&span.attributes, "user");
    check_eq(what, user.as_deref(), Some("ada"), SENDS_BATCH);

    let what = "the events at the collector";
    let events = span.events.iter().map(|event| &*event.name).collect();
    check_eq(what, events, vec!["refused"], SENDS_BATCH);

    let status = span.status.clone().unwrap_or_default();
    check_eq(
        "the status at the collector",
        (status.code(), status.message.as_str()),
        (StatusCode::Error, "no funds"),
        SENDS_BATCH,
    );
}

fn check_times(span: &wire::Span) {
    let now = UNIX_EPOCH.elapsed().unwrap();
    let times = [span.start_time_unix_nano, span.end_time_unix_nano];
    let near = times
        .iter()
        .all(|time| Duration::from_nanos(*time).abs_diff(now) < HOUR);
    check(
        near,
        "the start and end times at the collector",
        &times,
        "the current time in nanoseconds since 1970 (1.9)",
    );
}

#[test]
fn the_same_batch_is_sent_again_after_unavailable_but_not_after_a_refusal() {
    let collector = Collector::started();
    let exporter = exporter(&collector.endpoint, HOUR);
    collector.script([Answer::Refuse(Code::Unavailable); 2]);
    // Sending so many spans three times takes seconds on a busy machine.
    let large = start_export(&exporter, names(0..testbed::MANY)).with_limit(2 * GUARD);
    let result = large.result("`export`", RETURNS);
    check_eq(
        "the result of `export` and the number of calls, if the collector answers `Unavailable` \
         twice",
        (result, collector.calls()),
        (Ok(()), 3),
        "`Unavailable` is a temporary failure, so the exporter must send the batch again. (1.9)",
    );

    collector.script([Answer::Refuse(Code::InvalidArgument)]);
    let result = export(&exporter, names(0..1));
    check_eq(
        "whether the next export fails, and the total number of calls, if the collector answers \
         `InvalidArgument`",
        (result.is_err(), collector.calls()),
        (true, 4),
        "`InvalidArgument` is a final refusal, so `export` must fail without retrying. (1.9)",
    );

    let arrived = collector.span_names();
    let what = "the number of spans at the collector";
    check(
        arrived == names(0..testbed::MANY),
        what,
        &arrived.len(),
        "every span of the first batch, exactly once (1.9)",
    );
}

#[test]
fn a_span_counts_as_exported_only_if_the_collector_has_it() {
    let answers = [
        Answer::Refuse(Code::InvalidArgument),
        Answer::Refuse(Code::Unavailable),
        Answer::Never,
    ];
    for answer in answers {
        let collector = Collector::started();
        collector.always(answer);
        let how = match answer {
            Answer::Refuse(code) => format!("always answers `{code:?}`"),
            _ => "never answers".to_owned(),
        };
        check_nothing_is_exported(&collector, &how);
    }
    check_nothing_is_exported(&Collector::not_started(), "does not listen");
}

fn check_nothing_is_exported(collector: &Collector, how: &str) {
    let exporter = OtlpExporter::new(&collector.endpoint).with_retry(RetryPolicy {
        timeout: Duration::from_millis(50),
        ..RetryPolicy::default()
    });
    let provider = TracerProvider::builder().with_exporter(exporter).build();
    end_spans(&provider, 0..2);

    let rule = "`export` may return `Ok` only if the collector has confirmed the batch. Otherwise, \
        lost spans would be counted as exported. (1.7, 1.9)";
    let counts = Background::start(move || provider.shutdown(Duration::from_millis(500)));
    let counts = counts.result(
        "`shutdown`",
        "`shutdown` must return by its timeout, even if an exporter never returns. (1.8)",
    );
    check_eq(
        &format!(
            "`exported` after a shutdown, if 2 spans went to an `OtlpExporter` whose collector \
             {how}"
        ),
        counts.first().map(|stats| stats.exported),
        Some(0),
        rule,
    );
}

#[test]
fn rejected_spans_are_an_error_and_a_mere_warning_is_not() {
    let collector = Collector::started();
    let exporter = exporter(&collector.endpoint, HOUR);
    collector.script([Answer::Reject(1), Answer::Reject(0)]);
    let result = export(&exporter, names(0..3));
    check_eq(
        "whether `export` fails, and the number of calls, if `partial_success` rejects 1 of 3 \
         spans",
        (result.is_err(), collector.calls()),
        (true, 1),
        "If the collector rejects some spans, `export` must fail without retrying, because a retry \
         would duplicate the other spans. (1.9)",
    );

    check_eq(
        "`export`, if `partial_success` has a message and rejects no span",
        export(&exporter, names(0..3)),
        Ok(()),
        "A `partial_success` that rejects no spans is only a warning, so `export` must return \
         `Ok`. (1.9)",
    );

    collector.script([Answer::Reject(REJECTED_SILENTLY)]);
    let result = export(&exporter, names(0..REJECTED_SILENTLY as usize));
    check_eq(
        "whether a third `export` fails, and the total number of calls, if `partial_success` \
         rejects all spans without a message",
        (result.is_err(), collector.calls()),
        (true, 3),
        "If `partial_success` rejects any spans, `export` must fail without retrying, even if \
         there is no message. (1.9)",
    );
}

#[test]
fn a_batch_survives_a_late_start_and_a_crash_of_the_collector() {
    let mut collector = Collector::not_started();
    let exporter = exporter(&collector.endpoint, HOUR);
    let rule = "If the collector is unreachable or the connection breaks, the exporter must retry \
        the batch until it is confirmed or the timeout expires. (1.9)";
    let early = start_export(&exporter, names(0..2));
    let_threads_run();
    collector.start();
    let what = "an export that began before the collector listened";
    check_eq(what, early.result(what, rule), Ok(()), rule);

    collector.script([Answer::Never]);
    let interrupted = start_export(&exporter, names(2..4));
    eventually(
        "the number of calls at the collector",
        || collector.calls(),
        2,
        rule,
    );
    collector.crash_and_restart();
    let what = "an export during which the collector crashed";
    check_eq(what, interrupted.result(what, rule), Ok(()), rule);
    check_eq(
        "the spans at the collector",
        collector.span_names(),
        names(0..4),
        rule,
    );
}

#[test]
fn an_export_fails_in_time_if_the_collector_is_missing_or_silent_or_the_endpoint_invalid() {
    let missing = Collector::not_started();
    let silent = Collector::started();
    silent.always(Answer::Never);
    for (collector, how) in [(&missing, "does not listen"), (&silent, "never answers")] {
        let result = export(
            &exporter(&collector.endpoint, Duration::from_millis(100)),
            names(0..1),
        );
        let what = format!("`export` with a timeout of 100 ms, to a collector that {how}");
        check(result.is_err(), &what, &result, "an error (1.9)");
    }

    let result = export(&exporter("no endpoint", HOUR), names(0..1));
    check(
        matches!(&result, Err(text) if text.contains("no endpoint")),
        "`export` to \"no endpoint\"",
        &result,
        "the error of `Connection::new`, which names the endpoint (1.9)",
    );
}

/// Checks the essential part of the timeout. An `export` that is not written yet passes.
pub(super) fn check_silent_collector_is_given_up() {
    let collector = Collector::started();
    collector.script([Answer::Never]);
    let exporter = exporter(&collector.endpoint, Duration::from_millis(200));
    let mut span = Span::new("order", TraceId::generate(), None);
    span.end();
    let export = Background::start(move || {
        let _ = catch_unwind(AssertUnwindSafe(|| exporter.export(vec![span])));
    });

    // An exporter that keeps to the default policy instead of this one is only slow.
    export
        .with_limit(2 * RetryPolicy::default().timeout)
        .must_return(
            "`OtlpExporter::export` with a timeout of 200 ms, whose first request gets no answer",
            "An export must not wait forever for an answer, or no later span reaches the \
             collector. (1.7, 1.9)",
        );
}
