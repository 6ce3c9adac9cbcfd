//! The fault campaign: a service ends spans and flushes, while its backend is slow or down.

#[path = "../../hidden/receiver.rs"]
#[allow(dead_code, reason = "the hidden tests use more of it")]
mod receiver;

mod jaeger;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::thread;
use std::time::{Duration, SystemTime};

use testbed::campaign::{Campaign, Fault, Injector};
use testbed::{Random, lock, ms};
use tracing_context::*;

/// A call that is still waiting after this many slow exports has starved. The buffer holds at most
/// 16 batches.
const STARVED: usize = 1_000;

#[test]
fn a_tracer_survives_its_faults() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("a service", 150, |faults| watched(faults, service))
        .scenario("Jaeger", 30, |faults| watched(faults, jaeger::run))
        .run();
}

/// Runs a scenario on a thread of its own, so that a deadlock is reported.
fn watched(faults: &Injector, scenario: fn(&Injector) -> Result<(), String>) -> Result<(), String> {
    let faults = faults.clone();
    test_kit::watch_steps(Duration::from_secs(60), String::new, move || {
        scenario(&faults)
    })
}

#[derive(Debug, Default)]
struct Headers(BTreeMap<String, String>);

impl Carrier for Headers {
    fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str)
    }

    fn set(&mut self, key: &str, value: String) {
        self.0.insert(key.to_string(), value);
    }

    fn keys(&self) -> Vec<&str> {
        self.0.keys().map(String::as_str).collect()
    }
}

/// The exporter and the clock of a tracer.
struct World {
    faults: Injector,
    tracer: OnceLock<Weak<Tracer>>,
    max_batch: usize,
    max_buffer: usize,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    ended: Vec<SpanId>,
    exported: BTreeSet<u64>,
    /// The peak number of spans that had ended and were not exported.
    peak_held: usize,
    /// How many of the next exports fail, and how many are slow.
    failing: usize,
    slow: usize,
    failures: usize,
    slow_exports_during_call: usize,
    shutdowns: usize,
    /// The clock's time, which advances whenever it is read.
    seconds: u64,
    /// A broken rule that the exporter has noticed, to be reported after the shutdown.
    violation: Option<String>,
}

fn service(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    // One run in eight has the default limits. The others have small ones, which overflow.
    let (max_batch, max_buffer) = if random.below(8) == 0 {
        (512, 2_048)
    } else {
        let max_batch = 1 + random.below(6);
        (max_batch, max_batch + random.below(15 * max_batch + 1))
    };
    let world = Arc::new(World {
        faults: faults.clone(),
        tracer: OnceLock::new(),
        max_batch,
        max_buffer,
        state: Mutex::default(),
    });
    let tracer = Tracer::with_clock(
        "shop",
        Arc::new(AlwaysOnSampler),
        world.clone(),
        world.clone(),
    );
    let tracer = Arc::new(tracer.with_batching(max_batch, max_buffer));
    world.tracer.get_or_init(|| Arc::downgrade(&tracer));

    for _ in 0..6 {
        for _ in 0..random.below(5) {
            let is_sampled = random.below(5) > 0;
            world.handle_request(&tracer, is_sampled)?;
        }
        if random.below(2) == 0 {
            world.check_flush(&tracer)?;
        }
        // The tracer's thread may begin an export.
        thread::sleep(Duration::from_micros(100));
    }

    let has_recovered = random.below(2) == 0;
    if has_recovered {
        faults.stop();
        let mut state = lock(&world.state);
        state.failing = 0;
        state.slow = 0;
        drop(state);
        world.check_flush(&tracer)?;
    }
    check_shutdown(&world, &tracer, has_recovered)
}

fn check_shutdown(world: &World, tracer: &Tracer, has_recovered: bool) -> Result<(), String> {
    let ended_before = lock(&world.state).ended.len();
    world.begin_call("shutdown()");
    let is_ok = tracer.shutdown().is_ok();

    let dropped = tracer.dropped() as usize;
    let mut state = lock(&world.state);
    let ended = state.ended.len();
    let exported = state.exported.len();
    let has_had_room = state.peak_held + world.max_batch <= world.max_buffer;
    let expected = if exported + dropped != ended {
        "each sampled span, and no other, to be exported or counted (1.10, 1.13)"
    } else if state.shutdowns != 1 {
        "one call of the exporter's shutdown() (1.12)"
    } else if !is_ok && (has_recovered || dropped == 0) {
        "Ok, since the last attempt did not fail (1.15)"
    } else if is_ok && has_had_room && dropped > ended - ended_before {
        "no loss before the shutdown, since the buffer always had room (1.13)"
    } else {
        return state.violation.take().map_or(Ok(()), Err);
    };
    Err(format!(
        "shutdown() is Ok: {is_ok}; of {ended} spans, {exported} are exported and {dropped} \
         dropped; expected {expected}"
    ))
}

fn check_forwarding(incoming: &Headers, context: &TraceContext) -> Result<(), String> {
    let mut sent = Headers::default();
    W3CTraceContextPropagator.inject(context, &mut sent);
    BaggagePropagator.inject(&BaggagePropagator.extract(incoming), &mut sent);

    let is_printable = |value: &String| value.bytes().all(|byte| matches!(byte, b' '..=b'~'));
    if sent.0.values().all(is_printable) {
        return Ok(());
    }
    Err(format!(
        "{incoming:?} is passed on as {sent:?}, expected only printable ASCII (1.8)"
    ))
}

impl World {
    fn handle_request(&self, tracer: &Tracer, is_sampled: bool) -> Result<(), String> {
        let mut caller = TraceContext::new_root();
        caller.flags = TraceFlags::with_sampled(is_sampled);
        caller.trace_state = "rojo=1,congo=2".to_string();
        let headers = self.incoming_headers(&caller);

        let parent = W3CTraceContextPropagator.extract(&headers);
        let is_intact = headers.get("traceparent") == Some(&caller.to_traceparent());
        let expected = is_intact.then_some(caller.span_id);
        let span = match &parent {
            Some(parent) => tracer.span_with_parent("request", parent),
            None => tracer.span("request"),
        };
        let span = span.start();
        let jump = self.faults.at("a request is handled", &[Fault::ClockJump]);
        if jump.is_some() {
            lock(&self.state).seconds /= 2;
        }
        let span = span.end();

        // Without a valid parent the span is a root, which this tracer samples.
        if is_sampled || !is_intact {
            self.note_end(span.context.span_id);
        }
        if span.context.parent_span_id != expected || span.end_time < Some(span.start_time) {
            return Err(format!(
                "{headers:?} gave {span:?}, expected the parent {expected:?} (1.4), and no end \
                 before the start (1.9)"
            ));
        }
        check_forwarding(&headers, &span.context)?;
        self.check_held(tracer)
    }

    /// The headers of a request from `caller`, one of which may be forged.
    fn incoming_headers(&self, caller: &TraceContext) -> Headers {
        let mut headers = Headers::default();
        W3CTraceContextPropagator.inject(caller, &mut headers);
        headers.set("baggage", "user=alice;ttl=60,city=New%20York".to_string());
        if let Some(mut forgery) = self.faults.at("a request arrives", &[Fault::Forgery]) {
            let name = ["traceparent", "tracestate", "baggage"][forgery.below(3)];
            let header = headers.0.get_mut(name).expect("all three headers are set");
            let at = forgery.below(header.len());
            header.replace_range(at..=at, ["é", "\r\n", "--", "+", "%", ""][forgery.below(6)]);
        }
        headers
    }

    fn check_held(&self, tracer: &Tracer) -> Result<(), String> {
        let state = lock(&self.state);
        let settled = state.exported.len() + tracer.dropped() as usize;
        let held = state.ended.len().saturating_sub(settled);
        if held > self.max_buffer + self.max_batch {
            return Err(format!(
                "the tracer holds {held} spans, expected at most {} and one batch (1.13)",
                self.max_buffer
            ));
        }
        Ok(())
    }

    fn note_end(&self, span: SpanId) {
        let mut state = lock(&self.state);
        state.ended.push(span);
        let held = state.ended.len().saturating_sub(state.exported.len());
        state.peak_held = state.peak_held.max(held);
    }

    fn check_flush(&self, tracer: &Tracer) -> Result<(), String> {
        let state = lock(&self.state);
        let ended = state.ended.clone();
        let failures = state.failures;
        drop(state);
        self.begin_call("flush()");
        tracer.flush();

        let dropped = tracer.dropped() as usize;
        let state = lock(&self.state);
        let missing = ended.iter().filter(|id| !state.exported.contains(&id.0));
        let missing = missing.count();
        if state.failures == failures && missing > dropped {
            return Err(format!(
                "after a flush() without a failure, {missing} spans are not exported, expected at \
                 most the {dropped} dropped ones (1.12)"
            ));
        }
        Ok(())
    }

    fn begin_call(&self, name: &str) {
        self.faults.note(name);
        lock(&self.state).slow_exports_during_call = 0;
    }

    /// Injects faults, and decides what happens to the export that is beginning.
    fn begin_export(&self) -> Export {
        let mut state = lock(&self.state);
        let possible = [Fault::Refusal, Fault::Delay];
        if let Some(mut injection) = self.faults.at("a batch is exported", &possible) {
            // A millisecond stands for one export.
            let exports = injection.lasting(ms(1), ms(8));
            let exports = exports.map_or(usize::MAX, |it| it.as_millis() as usize);
            match injection.fault {
                Fault::Refusal => state.failing = exports,
                _ => state.slow = exports,
            }
        }

        let fails = state.failing > 0;
        let is_slow = state.slow > 0;
        state.failing -= usize::from(fails);
        state.slow -= usize::from(is_slow);
        state.slow_exports_during_call += usize::from(is_slow);
        if state.slow_exports_during_call > STARVED {
            state.slow = 0;
            state.violation = Some(format!(
                "a flush or shutdown still waits after {STARVED} slow exports, expected it to \
                 export the spans that had ended before it, and to return (1.12)"
            ));
        }
        Export { fails, is_slow }
    }
}

struct Export {
    fails: bool,
    is_slow: bool,
}

impl SpanExporter for World {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let Export { fails, is_slow } = self.begin_export();
        if is_slow && let Some(tracer) = self.tracer.get().and_then(Weak::upgrade) {
            // Meanwhile, the service ends another batch of spans.
            for _ in 0..self.max_batch.min(4) {
                self.note_end(tracer.span("meanwhile").start().end().context.span_id);
            }
            thread::sleep(ms(1));
        }

        let mut state = lock(&self.state);
        if fails {
            state.failures += 1;
            return Err(ExportError::Failed("injected".to_string()));
        }

        let exported_before = state.exported.len();
        let ids = spans.iter().map(|span| span.context.span_id.0);
        state.exported.extend(ids);
        let are_new = state.exported.len() == exported_before + spans.len();
        if !are_new || spans.len() > self.max_batch || state.shutdowns > 0 {
            state.violation = Some(format!(
                "export() got {} spans, expected at most {} that are new, before its shutdown() \
                 (1.11, 1.12)",
                spans.len(),
                self.max_batch
            ));
        }
        Ok(())
    }

    fn shutdown(&self) {
        lock(&self.state).shutdowns += 1;
    }
}

impl Clock for World {
    fn now(&self) -> SystemTime {
        let mut state = lock(&self.state);
        state.seconds += 1;
        SystemTime::UNIX_EPOCH + Duration::from_secs(state.seconds)
    }
}
