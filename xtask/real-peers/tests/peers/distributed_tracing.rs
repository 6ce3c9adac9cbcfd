//! `distributed-tracing` against Jaeger, and against Rotel, an OTLP collector.

mod double;
mod jaeger;
mod outage;
mod rotel;
mod sizes;
mod syllabus;

use std::collections::HashMap;
use std::time::Duration;

use distributed_tracing::{
    ExportStats, MeterProvider, OpenTelemetryLayer, SpanContext, SpanExporter,
    TraceContextPropagator, TracerProvider, TracingSubscriber,
};
use libtest_mimic::{Failed, Trial};
use real_peers::test;
use serde_json::{Value, json};

use crate::support::{TIMEOUT, eventually};
use jaeger::Jaeger;
use outage::{Backend, killed_under_load};
use rotel::Rotel;

pub fn tests() -> Vec<Trial> {
    let jaeger = &[jaeger::PROGRAM];
    let rotel = &[rotel::PROGRAM];
    vec![
        test(
            "Jaeger joins the spans of two services into one trace",
            jaeger,
            trace_in_jaeger,
        ),
        test(
            "Jaeger is killed under load, and no confirmed span is missing",
            jaeger,
            killed_under_load::<Jaeger>,
        ),
        test(
            "Rotel reads the spans of two services",
            rotel,
            trace_in_rotel,
        ),
        test(
            "Rotel is killed under load, and no confirmed span is missing",
            rotel,
            killed_under_load::<Rotel>,
        ),
        test(
            "Rotel gets the totals of metrics, also those of its outage",
            rotel,
            metrics_in_rotel,
        ),
        test(
            "Jaeger takes a batch of more than 4 MiB, without its oversized span",
            jaeger,
            sizes::large_batch::<Jaeger>,
        ),
        test(
            "Rotel takes a batch of more than 4 MiB, without its oversized span",
            rotel,
            sizes::large_batch::<Rotel>,
        ),
        test(
            "Rotel gets 128 events of a span that logs more",
            rotel,
            sizes::many_events,
        ),
        test(
            "the collector of the hidden tests answers as Rotel does",
            rotel,
            double::answers_as_rotel,
        ),
        test(syllabus::NAME, rotel, syllabus::global_setup),
    ]
}

/// A shop, instrumented with `tracing`, calls a bank that uses a tracer and refuses the payment.
/// Returns the trace id.
fn record_order<E: SpanExporter + 'static>(exporter: impl Fn() -> E) -> String {
    let [shop, bank] = ["shop", "bank"].map(|service| {
        TracerProvider::builder()
            .with_service_name(service)
            .with_exporter(exporter())
            .build()
    });
    let layer = OpenTelemetryLayer::new("checkout").with_provider(&shop);
    let dispatch = TracingSubscriber::new().with_layer(layer).into_dispatch();
    let propagator = TraceContextPropagator::new();

    let trace_id = tracing::dispatcher::with_default(&dispatch, || {
        let _order = tracing::info_span!("order", user = "ada").entered();
        let _charge = tracing::info_span!("charge").entered();
        let context = SpanContext::current().expect("a span is entered");
        let mut headers = HashMap::new();
        propagator.inject(&context, &mut headers);

        let caller = propagator.extract(&headers).expect("the headers are valid");
        let mut debit = bank.tracer("accounts").start_with_context("debit", &caller);
        std::thread::sleep(Duration::from_millis(5));
        debit.end();
        tracing::error!(balance = 3, "no funds");
        context.trace_id.0
    });

    for (provider, exported) in [(shop, 2), (bank, 1)] {
        let expected = ExportStats {
            exported,
            ..ExportStats::default()
        };
        assert_eq!(
            provider.shutdown(TIMEOUT),
            [expected],
            "expected all spans to be confirmed"
        );
    }
    trace_id
}

fn trace_in_jaeger() -> Result<(), Failed> {
    let jaeger = Jaeger::start()?;
    let trace_id = record_order(|| jaeger.exporter());
    let mut trace = Value::Null;
    eventually("three spans in Jaeger's trace", || {
        trace = jaeger.trace(&trace_id).unwrap_or_default();
        trace["spans"].as_array().map(Vec::len) == Some(3)
    })?;

    let spans = trace["spans"].as_array().ok_or("the trace has no spans")?;
    let [order, charge, debit] = ["order", "charge", "debit"].map(|name| {
        let span = spans.iter().find(|span| span["operationName"] == name);
        span.unwrap_or_else(|| panic!("expected a span `{name}` in {trace}"))
    });
    let service = |span: &Value| {
        trace["processes"][span["processID"].as_str().unwrap_or_default()]["serviceName"].clone()
    };
    let value = |pairs: &Value, key: &str| {
        let pair = pairs.as_array()?.iter().find(|pair| pair["key"] == key)?;
        Some(pair["value"].clone())
    };

    assert_eq!(
        [order, charge, debit].map(service),
        ["shop", "shop", "bank"],
        "the services"
    );
    assert_eq!(
        order["references"],
        json!([]),
        "expected `order` to be the root"
    );
    for (child, parent) in [(charge, order), (debit, charge)] {
        let expected = json!([{
            "refType": "CHILD_OF",
            "traceID": parent["traceID"],
            "spanID": parent["spanID"],
        }]);
        assert_eq!(
            child["references"], expected,
            "the parent of {}",
            child["operationName"]
        );
    }

    assert_eq!(
        value(&order["tags"], "user"),
        Some(json!("ada")),
        "the attribute"
    );
    assert_eq!(
        value(&charge["tags"], "error"),
        Some(json!(true)),
        "the status"
    );
    let event = ["event", "balance"].map(|key| value(&charge["logs"][0]["fields"], key));
    assert_eq!(
        event,
        [Some(json!("no funds")), Some(json!("3"))],
        "the event"
    );
    let micros = debit["duration"].as_u64();
    assert!(
        micros >= Some(5000),
        "expected `debit` to take at least 5 ms, got {micros:?} µs"
    );
    Ok(())
}

fn trace_in_rotel() -> Result<(), Failed> {
    let rotel = Rotel::start()?;
    let trace_id = record_order(|| rotel.exporter());
    eventually("three spans in Rotel's output", || {
        rotel.values("Status message").len() == 3
    })?;

    let ids = rotel.values("ID");
    for (label, expected) in [
        ("-> service.name", &["Str(shop)", "Str(bank)"][..]),
        ("Name", &["charge", "order", "debit"]),
        ("Trace ID", &[&*trace_id; 3]),
        ("Parent ID", &[&ids[1], "", &ids[0]]),
        ("Status message", &["no funds", "", ""]),
        // These are the attributes of a span and of an event.
        ("-> user", &["Str(ada)"]),
        ("-> balance", &["Str(3)"]),
    ] {
        assert_eq!(rotel.values(label), expected, "the values of `{label}`");
    }
    Ok(())
}

fn metrics_in_rotel() -> Result<(), Failed> {
    let mut rotel = Rotel::start()?;
    let provider = MeterProvider::new("shop", &rotel.endpoint, Duration::from_millis(50));
    let provider = provider.map_err(|error| error.0)?;
    let meter = provider.meter("checkout");
    let runtime = tokio::runtime::Builder::new_current_thread().build()?;
    let order = |items: i64, millis: f64| {
        runtime.block_on(async {
            meter.counter("items").add(items).await;
            meter
                .histogram_with_bounds("latency", &[10.0, 100.0])
                .record(millis)
                .await;
        });
    };
    // Waits for the counter, the histogram's sum and its three buckets to have these values.
    let wait_for_metrics = |rotel: &Rotel, expected: [&str; 5]| {
        let labels = [
            "Value",
            "Sum",
            "Buckets #0, Count",
            "Buckets #1, Count",
            "Buckets #2, Count",
        ];
        eventually(&format!("{labels:?} to be {expected:?}"), || {
            labels.map(|label| rotel.values(label).pop().unwrap_or_default()) == expected
        })
    };

    order(1, 5.0);
    wait_for_metrics(&rotel, ["1", "5", "1", "0", "0"])?;

    // Orders during an outage appear in the totals afterwards.
    rotel.kill()?;
    for _ in 0..20 {
        order(1, 50.0);
        std::thread::sleep(Duration::from_millis(10));
    }
    rotel.restart()?;
    wait_for_metrics(&rotel, ["21", "1005", "1", "20", "0"])?;

    // Shutting down exports the last order.
    order(300, 500.0);
    provider.shutdown(TIMEOUT).map_err(|error| error.0)?;
    wait_for_metrics(&rotel, ["321", "1505", "1", "20", "1"])
}
