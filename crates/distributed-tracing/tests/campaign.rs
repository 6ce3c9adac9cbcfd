//! The fault campaign: a shop ends spans and counts orders, while its exporters and its collector
//! fail.

#[path = "../hidden/collector.rs"]
#[allow(dead_code, reason = "the hidden tests use more of it")]
mod collector;

use std::panic::resume_unwind;
use std::sync::{Arc, Condvar, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use distributed_tracing::{
    BatchConfig, ExportError, ExportStats, MeterProvider, OtlpExporter, RetryPolicy, Span,
    SpanContext, SpanExporter, SpanId, TraceId, TracerProvider,
};
use opentelemetry_proto::tonic::metrics::v1::metric::Data;
use opentelemetry_proto::tonic::metrics::v1::number_data_point::Value;
use testbed::campaign::{Campaign, Fault, Injector};
use testbed::{Random, lock, ms};
use tonic::Code;

use collector::{Answer, Collector};

/// A timeout that no correct run reaches.
const LONG: Duration = Duration::from_secs(30);

#[test]
fn the_providers_survive_their_faults() {
    Campaign::new(include_str!("../README.md"))
        .scenario("two queues", 150, |faults| watched(faults, queues))
        .scenario("spans to a collector", 12, |faults| watched(faults, spans))
        .scenario("totals to a collector", 6, |faults| watched(faults, totals))
        .run();
}

/// Runs a scenario on a thread of its own, so that a call which waits for an exporter is reported.
fn watched(faults: &Injector, scenario: fn(&Injector) -> Result<(), String>) -> Result<(), String> {
    let faults = faults.clone();
    test_kit::watch_steps(2 * LONG, String::new, move || scenario(&faults))
}

fn wait_until(expected: &str, holds: impl Fn() -> bool) -> Result<(), String> {
    let started = Instant::now();
    while !holds() {
        if started.elapsed() > LONG {
            return Err(format!("waited for {LONG:?} in vain, expected {expected}"));
        }
        thread::sleep(Duration::from_micros(300));
    }
    Ok(())
}

/// What an exporter has seen.
#[derive(Default)]
struct Probe {
    state: Mutex<Seen>,
    released: Condvar,
}

#[derive(Default)]
struct Seen {
    /// The numbers of the spans that the exporter was given.
    given: Vec<u64>,
    /// How many of those spans it has confirmed.
    confirmed: u64,
    batch_sizes: Vec<usize>,
    has_had_fault: bool,
    is_stuck: bool,
}

impl Probe {
    fn release(&self) {
        lock(&self.state).is_stuck = false;
        self.released.notify_all();
    }
}

/// An exporter that fails, panics or hangs when the campaign injects a fault.
struct Exporter {
    number: usize,
    probe: Arc<Probe>,
    faults: Injector,
}

impl SpanExporter for Exporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let Self {
            number,
            probe,
            faults,
        } = self;
        let mut seen = lock(&probe.state);
        seen.given
            .extend(spans.iter().map(|span| span.name.parse::<u64>().unwrap()));
        seen.batch_sizes.push(spans.len());

        let step = format!("exporter {number} gets a batch");
        if let Some(mut injection) = faults.at(step, &[Fault::Refusal, Fault::Delay]) {
            seen.has_had_fault = true;
            if injection.fault == Fault::Refusal {
                drop(seen);
                return match injection.below(2) {
                    0 => Err(ExportError("injected".to_owned())),
                    _ => resume_unwind(Box::new("injected")),
                };
            }
            seen.is_stuck = true;
            let time = injection.lasting(Duration::from_micros(100), ms(5));
            let time = time.unwrap_or(testbed::LONG);
            let waited = probe
                .released
                .wait_timeout_while(seen, time, |it| it.is_stuck);
            seen = waited.unwrap().0;
        }
        seen.confirmed += spans.len() as u64;
        Ok(())
    }
}

fn draw_config(random: &mut Random) -> BatchConfig {
    let mut config = BatchConfig::default();
    if random.below(4) > 0 {
        let limit = [4, 40][random.below(2)];
        config.max_queue_size = 1 + random.below(limit);
        config.max_batch_size = 1 + random.below(config.max_queue_size.min(6));
        let short = Duration::from_micros(random.below(2_000) as u64);
        config.scheduled_delay = [LONG, short][random.below(2)];
    }
    config
}

/// Ends spans in five bursts, and checks the counts after each. Returns the number of sampled
/// spans.
fn end_bursts(
    provider: &TracerProvider,
    config: BatchConfig,
    random: &mut Random,
) -> Result<u64, String> {
    let mut ended = 0;
    for _ in 0..5 {
        for _ in 0..random.below(6) {
            provider.tracer("checkout").start(&ended.to_string()).end();
            ended += 1;
        }
        let mut unsampled = SpanContext::new(TraceId::generate(), SpanId::generate());
        unsampled.trace_flags = 0;
        // This one must be neither exported nor counted.
        provider
            .tracer("checkout")
            .start_with_context(&u64::MAX.to_string(), &unsampled)
            .end();

        let mut max_pending = (config.max_queue_size + config.max_batch_size) as u64;
        if random.below(2) == 0 {
            let is_flushed = provider.force_flush(ms(1));
            if is_flushed {
                max_pending = 0;
            }
        }
        for stats in provider.stats() {
            let sum = stats.pending + stats.exported + stats.failed + stats.dropped;
            if sum != ended || stats.pending > max_pending {
                return Err(format!(
                    "{stats:?}, expected each of {ended} spans in one count, and at most \
                     {max_pending} pending (1.6, 1.7)"
                ));
            }
        }
    }
    Ok(ended)
}

/// Sends spans to two faulty exporters, and shuts down either after the faults or during them.
fn queues(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let config = draw_config(&mut random);
    let probes: [Arc<Probe>; 2] = Default::default();
    let mut builder = TracerProvider::builder().with_config(config);
    for (number, probe) in probes.iter().enumerate() {
        builder = builder.with_exporter(Exporter {
            number,
            probe: Arc::clone(probe),
            faults: faults.clone(),
        });
    }
    let provider = builder.build();
    let ended = end_bursts(&provider, config, &mut random)?;

    let recover = || {
        faults.stop();
        for probe in &probes {
            probe.release();
        }
    };
    let has_recovered = random.below(2) == 0;
    if has_recovered {
        recover();
    }
    let before = provider.stats();
    let counts = provider.shutdown(if has_recovered { LONG } else { ms(2) });

    recover();
    // Late answers may arrive now.
    thread::sleep(Duration::from_micros(300));
    let later = provider.stats();
    drop(provider);
    let has_ended = || probes.iter().all(|probe| Arc::strong_count(probe) == 1);
    wait_until("the threads to drop their exporters (1.8)", has_ended)?;

    for (number, stats) in counts.iter().enumerate() {
        let seen = lock(&probes[number].state);
        let require = |holds: bool, expected: &str| {
            if holds {
                return Ok(());
            }
            Err(format!(
                "of {ended} spans, exporter {number} got {:?} and confirmed {}, and the shutdown \
                 returned {stats:?}; expected {expected}",
                seen.given, seen.confirmed
            ))
        };

        let given = stats.exported + stats.failed;
        require(
            stats.pending == 0 && given + stats.dropped == ended,
            "each span in one count, and none pending (1.7, 1.8)",
        )?;
        require(
            later[number] == *stats,
            "no change after the shutdown (1.8)",
        )?;
        let sizes = 1..=config.max_batch_size;
        require(
            seen.batch_sizes.iter().all(|size| sizes.contains(size)),
            "batches of 1 to `max_batch_size` spans (1.6)",
        )?;
        require(
            seen.given.is_sorted_by(|one, next| one < next),
            "each span once, in the order of their ends (1.6)",
        )?;
        require(
            stats.exported <= seen.confirmed && given == seen.given.len() as u64,
            "`exported` and `failed` to be what the exporter has got (1.7)",
        )?;
        if has_recovered {
            require(
                stats.exported == seen.confirmed && stats.dropped == before[number].dropped,
                "a shutdown with time to spare to deliver all pending spans (1.8)",
            )?;
            let may_lose = seen.has_had_fault || ended > config.max_queue_size as u64;
            require(
                may_lose || stats.exported == ended,
                "no loss at a healthy exporter (1.7)",
            )?;
        }
    }
    Ok(())
}

/// Scripts the collector's next answer, and returns it. After `Never`, the caller crashes the
/// collector.
fn script_fault(faults: &Injector, collector: &Collector) -> Option<Answer> {
    let possible = [Fault::Refusal, Fault::Crash, Fault::Delay];
    let mut injection = faults.at("the collector answers", &possible)?;
    let refusals = [
        Answer::Refuse(Code::Unavailable),
        Answer::Refuse(Code::InvalidArgument),
        Answer::Reject(1),
    ];
    let answer = match injection.fault {
        Fault::Refusal => refusals[injection.below(3)],
        Fault::Crash => Answer::Never,
        _ => Answer::AcceptLate,
    };
    collector.script([answer]);
    Some(answer)
}

/// Exports four spans one by one to a faulty collector, which has recovered before the last.
fn spans(faults: &Injector) -> Result<(), String> {
    let mut collector = Collector::started();
    let exporter = OtlpExporter::new(&collector.endpoint).with_retry(RetryPolicy {
        initial_backoff: ms(1),
        max_backoff: ms(10),
        timeout: LONG,
    });
    let provider = TracerProvider::builder().with_exporter(exporter).build();
    let mut stored = Vec::new();
    let mut expected = ExportStats::default();

    for number in 0..4 {
        if number == 3 {
            faults.stop();
        }
        let calls = collector.calls();
        let answer = script_fault(faults, &collector);
        provider.tracer("checkout").start(&number.to_string()).end();
        if let Some(Answer::Never) = answer {
            provider.force_flush(Duration::ZERO);
            wait_until("a flush to begin an export (1.6)", || {
                collector.calls() > calls
            })?;
            collector.crash_and_restart();
        }

        match answer {
            Some(Answer::Refuse(Code::InvalidArgument)) => expected.failed += 1,
            // The test's collector stores even the spans that it reports as rejected.
            Some(Answer::Reject(_)) => {
                stored.push(number.to_string());
                expected.failed += 1;
            }
            _ => {
                stored.push(number.to_string());
                expected.exported += 1;
            }
        }
        let is_flushed = provider.force_flush(LONG);
        let found = (is_flushed, provider.stats()[0], collector.span_names());
        let expected = (true, expected, stored.clone());
        if found != expected {
            return Err(format!(
                "the flush, the counts and the collector's spans after the answer {answer:?}: \
                 {found:?}, expected {expected:?} (1.9)"
            ));
        }
    }
    Ok(())
}

/// Counts orders while the collector fails, and checks that each total arrives in the end.
fn totals(faults: &Injector) -> Result<(), String> {
    let mut collector = Collector::started();
    let provider = MeterProvider::new("shop", &collector.endpoint, ms(5)).map_err(|it| it.0)?;
    let orders = provider.meter("checkout").counter("orders");
    let total = |collector: &Collector| match collector.metric("checkout", "orders")?.item {
        Data::Sum(sum) => sum.data_points.first()?.value,
        _ => None,
    };

    for sum in 1..=3 {
        let answer = script_fault(faults, &collector);
        let calls = collector.calls();
        testbed::block_on(orders.add(1));
        wait_until("an export in each interval (1.11)", || {
            collector.calls() > calls
        })?;
        if let Some(Answer::Never) = answer {
            collector.crash_and_restart();
        }
        let expected =
            format!("the total {sum} at the collector after the answer {answer:?} (1.11)");
        wait_until(&expected, || total(&collector) == Some(Value::AsInt(sum)))?;
    }

    script_fault(faults, &collector);
    testbed::block_on(orders.add(1));
    // On a busy machine it may fail, but it must not succeed without the last total.
    let is_ok = provider.shutdown(LONG).is_ok();
    match total(&collector) {
        found if is_ok && found != Some(Value::AsInt(4)) => Err(format!(
            "after a shutdown that is Ok, the collector has {found:?}, expected 4 (1.11)"
        )),
        _ => Ok(()),
    }
}
