//! Metrics at a collector on loopback (1.11).

use std::sync::Arc;
use std::time::Duration;

use opentelemetry_proto::tonic::metrics::v1::metric::Data;
use opentelemetry_proto::tonic::metrics::v1::number_data_point::Value;
use tonic::Code;

use super::collector::{Answer, Collector};
use super::waiting::{Background, HOUR, eventually, in_step};
use super::{check, check_eq};
use crate::{Meter, MeterProvider};

const SHORT_INTERVAL: Duration = Duration::from_millis(20);

/// The smallest positive integer that an `f64` cannot hold.
const BEYOND_F64: i64 = (1 << 53) + 1;

const UNTIDY_BOUNDS: [f64; 5] = [100.0, f64::INFINITY, 10.0, f64::NAN, 100.0];

/// The number of bounds that the SDK gives a histogram by default.
const DEFAULT_BOUND_COUNT: usize = 15;

const SAME_METER: &str = "Calls of `meter` with equal names must return the same meter, even on \
    different threads. (1.11)";

#[track_caller]
fn provider(collector: &Collector, interval: Duration) -> Arc<MeterProvider> {
    match MeterProvider::new("shop", &collector.endpoint, interval) {
        Ok(provider) => Arc::new(provider),
        Err(error) => panic!("`MeterProvider::new`: got {error:?}, expected a provider (1.11)"),
    }
}

#[track_caller]
fn shutdown(provider: &Arc<MeterProvider>, timeout: Duration) -> Result<(), String> {
    let provider = Arc::clone(provider);
    Background::start(move || provider.shutdown(timeout).map_err(|error| error.0)).result(
        &format!("`shutdown({timeout:?})`"),
        "`shutdown` must return as soon as either the collector answers or the timeout \
         expires. (1.11)",
    )
}

/// The latest value of a counter: a monotonic sum of integers.
fn total(collector: &Collector, meter: &str, name: &str) -> Option<i64> {
    match collector.metric(meter, name)?.item {
        Data::Sum(sum) if sum.is_monotonic => match sum.data_points.first()?.value? {
            Value::AsInt(total) => Some(total),
            Value::AsDouble(_) => None,
        },
        _ => None,
    }
}

#[derive(Clone, Debug, PartialEq)]
struct Buckets {
    bounds: Vec<f64>,
    counts: Vec<u64>,
    sum: f64,
}

/// Returns the latest export of a histogram of the meter `checkout`.
fn buckets(collector: &Collector, name: &str) -> Option<Buckets> {
    let Data::Histogram(mut histogram) = collector.metric("checkout", name)?.item else {
        return None;
    };
    let point = histogram.data_points.pop()?;
    Some(Buckets {
        bounds: point.explicit_bounds,
        counts: point.bucket_counts,
        sum: point.sum?,
    })
}

#[tokio::test]
async fn shutdown_delivers_the_totals_of_each_meter() {
    let collector = Collector::started();
    let provider = provider(&collector, HOUR);
    for (meter, value) in [
        ("checkout", 2),
        ("stock", BEYOND_F64),
        ("checkout", -1),
        ("checkout", 3),
    ] {
        provider.meter(meter).counter("calls").add(value).await;
    }
    check_eq(
        "`get` after 2, -1 and 3 were added through three calls of `meter(\"checkout\")`",
        provider.meter("checkout").counter("calls").get().await,
        5,
        SAME_METER,
    );
    two_threads_get_the_same_meter(&provider).await;

    let rule =
        "`shutdown` must return `Ok` once the collector has confirmed the last export. (1.11)";
    check_eq("`shutdown`", shutdown(&provider, HOUR), Ok(()), rule);
    let totals = ["checkout", "stock"].map(|meter| total(&collector, meter, "calls"));
    check_eq(
        "the totals of two meters at the collector",
        totals,
        [Some(5), Some(BEYOND_F64)],
        "`shutdown` must export each counter's exact total as a monotonic sum, under the name of \
         the counter's meter. (1.11)",
    );
    let service = collector
        .metric("stock", "calls")
        .map(|metric| metric.service);
    check_eq(
        "the service name at the collector",
        service.as_deref(),
        Some("shop"),
        "Every export of metrics must carry the name of the service. (1.11)",
    );

    a_second_shutdown_exports_nothing(&provider, &collector).await;
}

async fn two_threads_get_the_same_meter(provider: &MeterProvider) {
    let counter = |number| provider.meter(&format!("meter{number}")).counter("calls");
    in_step(300, |number| testbed::block_on(counter(number).add(1)));
    for number in 0..300 {
        check_eq(
            "`get` after two threads have each asked for the same new meter and added 1",
            counter(number).get().await,
            2,
            SAME_METER,
        );
    }
}

async fn a_second_shutdown_exports_nothing(provider: &Arc<MeterProvider>, collector: &Collector) {
    provider.meter("checkout").counter("calls").add(1).await;
    let _ = shutdown(provider, HOUR);
    let what = "the total at the collector after another addition and a second shutdown";
    check_eq(
        what,
        total(collector, "checkout", "calls"),
        Some(5),
        "A second `shutdown` must not export anything. (1.11)",
    );
}

#[tokio::test]
async fn histograms_arrive_with_their_buckets_and_all_values() {
    let collector = Collector::started();
    let provider = provider(&collector, HOUR);
    let meter = provider.meter("checkout");
    record_latencies(&meter).await;
    record_with_unusual_bounds(&meter).await;

    let _ = shutdown(&provider, HOUR);
    check_unusual_bounds(&collector);
    check_latencies(&collector);
}

async fn record_with_unusual_bounds(meter: &Meter) {
    // These bounds are closer together than `f64::EPSILON`, but only -0 is a duplicate.
    let mut bounds: Vec<f64> = (-150..150).map(|step| f64::from(step) / 1e18).collect();
    bounds.extend([-0.0, f64::NEG_INFINITY]);
    let signed = meter.histogram_with_bounds("signed", &bounds);
    signed.record(-1.0).await;
    signed.record(0.0).await;

    meter.histogram_with_bounds("none", &[]).record(1.0).await;
}

fn check_unusual_bounds(collector: &Collector) {
    check_eq(
        "the number of bounds, the number of values and their sum, after -1 and 0 were recorded \
         with 300 tiny bounds around 0, plus -0 and minus infinity",
        buckets(collector, "signed")
            .map(|found| (found.bounds.len(), found.counts.iter().sum(), found.sum)),
        Some((300, 2_u64, -1.0)),
        "Only duplicate and non-finite bounds may be removed from a histogram's bounds. (1.11)",
    );
    check_eq(
        "the bounds of a histogram whose first call gave an empty list",
        buckets(collector, "none").map(|found| found.bounds),
        Some(Vec::new()),
        "The first call for a histogram decides its bounds, even if it gives an empty list. (1.11)",
    );
}

/// Records the same values in three histograms: with tidy bounds, untidy ones, and the default.
async fn record_latencies(meter: &Meter) {
    meter.histogram_with_bounds("latency", &[10.0, 100.0]);
    meter.histogram_with_bounds("untidy", &UNTIDY_BOUNDS);
    for name in ["latency", "untidy", "plain"] {
        let histogram = meter.histogram(name);
        for value in [10.0; 2000]
            .into_iter()
            .chain([50.0, f64::NAN, 500.0, f64::INFINITY])
        {
            histogram.record(value).await;
        }
    }

    // These bounds come too late, and must be ignored.
    meter
        .histogram_with_bounds("plain", &[1.0])
        .record(0.0)
        .await;
    meter.histogram_with_bounds("latency", &[1.0]);
}

fn check_latencies(collector: &Collector) {
    let sum = 2000.0 * 10.0 + 50.0 + 500.0;
    let expected = Some(Buckets {
        bounds: vec![10.0, 100.0],
        counts: vec![2000, 1, 1],
        sum,
    });
    check_eq(
        "the bounds, counts and sum at the collector, after recording 10 (2,000 times), 50, NaN, \
         500 and infinity",
        buckets(collector, "latency"),
        expected.clone(),
        "A histogram keeps the bounds of the first call for its name, and must export every finite \
         value that was recorded. (1.11)",
    );

    let rule = "A histogram's bounds must be sorted, and duplicate and non-finite bounds must be \
        removed. (1.11)";
    check_eq(
        &format!(
            "the bounds, counts and sum at the collector, for a histogram created with the bounds \
             {UNTIDY_BOUNDS:?}"
        ),
        buckets(collector, "untidy"),
        expected,
        rule,
    );

    let plain = buckets(collector, "plain").map(|found| (found.bounds.len(), found.sum));
    let what = "the number of bounds and the sum of a histogram without bounds of its own";
    check_eq(
        what,
        plain,
        Some((DEFAULT_BOUND_COUNT, sum)),
        "A histogram that was first created without bounds must keep the SDK's default \
         buckets. (1.11)",
    );
}

#[tokio::test]
async fn totals_arrive_in_each_interval_and_an_outage_loses_no_count() {
    let collector = Collector::started();
    let provider = provider(&collector, SHORT_INTERVAL);
    let orders = provider.meter("checkout").counter("orders");
    let latest = || total(&collector, "checkout", "orders");
    orders.add(1).await;
    let what = "the total at the collector, without a shutdown";
    eventually(
        what,
        latest,
        Some(1),
        "The provider must export the totals once in each `interval`. (1.11)",
    );

    collector.always(Answer::Refuse(Code::Internal));
    orders.add(10).await;
    let calls = collector.calls();
    let rule = "Periodic exports must continue after one has failed. (1.11)";
    eventually(
        "whether two more exports were tried",
        || collector.calls() >= calls + 2,
        true,
        rule,
    );

    collector.always(Answer::Accept);
    orders.add(100).await;
    let what = "the total at the collector after adding 1, then 10 during an outage, then 100";
    eventually(
        what,
        latest,
        Some(111),
        "Each export must contain the total since the start, so that an outage loses no \
         count. (1.11)",
    );
}

#[tokio::test]
async fn exports_go_on_after_a_call_that_is_never_answered() {
    let collector = Collector::started();
    collector.script([Answer::Never]);
    let provider = provider(&collector, SHORT_INTERVAL);
    provider.meter("checkout").counter("orders").add(1).await;
    eventually(
        "the total at a collector that never answers its first call",
        || total(&collector, "checkout", "orders"),
        Some(1),
        "An export that gets no answer must time out, here after 1 s, so that later exports can go \
         on. (1.11)",
    );
}

#[tokio::test]
async fn a_call_may_take_longer_than_a_short_interval() {
    let collector = Collector::started();
    collector.always(Answer::AcceptLate);
    let provider = provider(&collector, SHORT_INTERVAL);
    provider.meter("checkout").counter("orders").add(1).await;
    eventually(
        "the total at a collector that needs 200 ms for each call",
        || total(&collector, "checkout", "orders"),
        Some(1),
        "The call timeout must be at least 1 s, even if `interval` is only 20 ms. (1.11)",
    );
}

#[tokio::test]
async fn shutdown_reports_in_time_that_the_totals_were_not_confirmed() {
    let short = Duration::from_millis(100);
    for (answer, timeout, how) in [
        (Answer::Never, short, "never answers"),
        (Answer::Never, Duration::ZERO, "never answers"),
        (Answer::Refuse(Code::Internal), HOUR, "answers `Internal`"),
    ] {
        let collector = Collector::started();
        collector.always(answer);
        let provider = provider(&collector, HOUR);
        provider.meter("checkout").counter("orders").add(1).await;
        let result = shutdown(&provider, timeout);
        let what = format!("`shutdown({timeout:?})` if the collector {how}");
        check(result.is_err(), &what, &result, "an error (1.11)");
        // A drop may wait for the export that the shutdown has given up.
        Background::start(move || drop(provider));
    }
}

#[tokio::test]
async fn a_provider_needs_a_valid_endpoint_but_no_collector_and_exports_when_dropped() {
    let invalid = MeterProvider::new("shop", "no endpoint", HOUR).is_err();
    let what = "whether `MeterProvider::new` fails for \"no endpoint\"";
    check_eq(
        what,
        invalid,
        true,
        "`MeterProvider::new` must fail if the endpoint is invalid. (1.11)",
    );

    let mut collector = Collector::not_started();
    let provider = provider(&collector, HOUR);
    let orders = provider.meter("checkout").counter("orders");
    orders.add(3).await;
    collector.start();
    drop(provider);
    check_eq(
        "the total at a collector that started late, after the provider was dropped",
        total(&collector, "checkout", "orders"),
        Some(3),
        "Dropping the provider must export the totals one last time, so the `Connection` must \
         still exist at that point. (1.11)",
    );
}
