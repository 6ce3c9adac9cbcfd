//! The collector of the hidden tests and Rotel get the same requests, and must give the same
//! answers.

/// The hidden tests' collector, of which this comparison uses only a part.
#[allow(dead_code)]
#[path = "../../../../../crates/distributed-tracing/hidden/collector.rs"]
mod collector;

use std::fmt::Debug;

use libtest_mimic::Failed;
use opentelemetry_proto::tonic::collector::metrics::v1::ExportMetricsServiceRequest;
use opentelemetry_proto::tonic::collector::metrics::v1::metrics_service_client::MetricsServiceClient;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::collector::trace::v1::trace_service_client::TraceServiceClient;
use opentelemetry_proto::tonic::metrics::v1::metric::Data;
use opentelemetry_proto::tonic::metrics::v1::number_data_point::Value;
use opentelemetry_proto::tonic::metrics::v1::{
    AggregationTemporality, Gauge, Histogram, HistogramDataPoint, Metric, NumberDataPoint,
    ResourceMetrics, ScopeMetrics, Sum,
};
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span};
use tonic::transport::Endpoint;
use tonic::{Request, Response, Status};

use super::outage::Backend;
use super::rotel::Rotel;
use crate::support::TIMEOUT;
use crate::transcript::Transcript;

pub fn answers_as_rotel() -> Result<(), Failed> {
    let double = collector::Collector::started();
    let rotel = Rotel::start()?;
    let runtime = tokio::runtime::Runtime::new()?;
    let real = runtime.block_on(answers(format!("http://{}", rotel.endpoint)))?;
    runtime
        .block_on(answers(double.endpoint.clone()))?
        .compare_with(real)
}

async fn answers(endpoint: String) -> Result<Transcript, Failed> {
    let channel = Endpoint::new(endpoint)?.timeout(TIMEOUT).connect().await?;
    let mut transcript = Transcript::default();

    let mut client = TraceServiceClient::new(channel.clone());
    let named = |bytes| Span {
        name: "x".repeat(bytes),
        ..span(1)
    };
    let unended = Span {
        end_time_unix_nano: 0,
        ..span(1)
    };
    for (step, request) in [
        ("a span", batch(vec![span(1)])),
        ("the same span again", batch(vec![span(1)])),
        ("512 spans", batch((1..=512).map(span).collect())),
        ("an empty request for spans", Default::default()),
        ("a scope without spans", batch(vec![])),
        ("a span without an end", batch(vec![unended])),
        ("a span without a name", batch(vec![named(0)])),
        ("just below 4 MiB", batch(vec![named((4 << 20) - 100)])),
        ("just above 4 MiB", batch(vec![named(4 << 20)])),
    ] {
        transcript.record(step, text(client.export(request).await));
    }
    let mut request = Request::new(batch(vec![span(2)]));
    request.set_timeout(TIMEOUT);
    request.metadata_mut().insert("tenant", "shop".parse()?);
    transcript.record(
        "a deadline and a header",
        text(client.export(request).await),
    );

    let mut client = MetricsServiceClient::new(channel);
    let gauge = Data::Gauge(Gauge {
        data_points: vec![point()],
    });
    for (step, request) in [
        ("a total", metric(sum(AggregationTemporality::Cumulative))),
        ("an increase", metric(sum(AggregationTemporality::Delta))),
        ("a gauge", metric(gauge)),
        ("a histogram", metric(histogram(vec![1.0, 10.0]))),
        ("a histogram without bounds", metric(histogram(vec![]))),
        ("an empty request for metrics", Default::default()),
    ] {
        transcript.record(step, text(client.export(request).await));
    }
    Ok(transcript)
}

/// Formats the response, or the status code of an error.
fn text(answer: Result<Response<impl Debug>, Status>) -> String {
    match answer {
        Ok(response) => format!("{:?}", response.get_ref()),
        Err(status) => format!("{:?}", status.code()),
    }
}

fn span(id: u64) -> Span {
    Span {
        trace_id: vec![1; 16],
        span_id: id.to_be_bytes().to_vec(),
        name: "order".to_owned(),
        start_time_unix_nano: 1,
        end_time_unix_nano: 2,
        ..Default::default()
    }
}

fn batch(spans: Vec<Span>) -> ExportTraceServiceRequest {
    let scope_spans = vec![ScopeSpans {
        spans,
        ..Default::default()
    }];
    let resource_spans = vec![ResourceSpans {
        scope_spans,
        ..Default::default()
    }];
    ExportTraceServiceRequest { resource_spans }
}

fn point() -> NumberDataPoint {
    NumberDataPoint {
        value: Some(Value::AsInt(3)),
        ..Default::default()
    }
}

fn sum(temporality: AggregationTemporality) -> Data {
    Data::Sum(Sum {
        data_points: vec![point()],
        aggregation_temporality: temporality.into(),
        is_monotonic: true,
    })
}

fn histogram(explicit_bounds: Vec<f64>) -> Data {
    let bucket_counts = vec![1; explicit_bounds.len() + 1];
    let point = HistogramDataPoint {
        count: bucket_counts.iter().sum(),
        bucket_counts,
        explicit_bounds,
        ..Default::default()
    };
    Data::Histogram(Histogram {
        data_points: vec![point],
        aggregation_temporality: AggregationTemporality::Cumulative.into(),
    })
}

fn metric(data: Data) -> ExportMetricsServiceRequest {
    let metrics = vec![Metric {
        name: "items".to_owned(),
        data: Some(data),
        ..Default::default()
    }];
    let scope_metrics = vec![ScopeMetrics {
        metrics,
        ..Default::default()
    }];
    let resource_metrics = vec![ResourceMetrics {
        scope_metrics,
        ..Default::default()
    }];
    ExportMetricsServiceRequest { resource_metrics }
}
