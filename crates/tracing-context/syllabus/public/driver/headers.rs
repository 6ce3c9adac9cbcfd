//! Random headers of other libraries, both valid and damaged.

use std::collections::BTreeMap;
use std::ops::Range;
use std::panic::catch_unwind;

use test_kit::{Run, for_histories};

use super::version::{HOSTILE_HEADERS, VALID_HEADERS};
use crate::{Carrier, Propagator, TraceContext, W3CTraceContextPropagator};

#[derive(Debug, Default)]
pub struct Headers(BTreeMap<String, String>);

impl Carrier for Headers {
    fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str)
    }

    fn set(&mut self, key: &str, value: String) {
        self.0.insert(key.to_owned(), value);
    }

    fn keys(&self) -> Vec<&str> {
        self.0.keys().map(String::as_str).collect()
    }
}

/// What another library sends.
#[derive(Debug, Clone)]
pub struct Foreign {
    pub trace_id: u128,
    pub span_id: u64,
    pub flags: u8,
    pub state: String,
}

impl Foreign {
    pub fn draw(run: &Run) -> Self {
        let half = || {
            let random = run.draw(1..=u64::MAX);
            run.pick(&[random, random, (random >> 20) | 1, 1, 1 << 63, u64::MAX])
        };
        let [high, low] = [half(), half()].map(u128::from);
        let many: Vec<_> = (0..32).map(|it| format!("vendor{it}=v{it}")).collect();
        let long = format!("shop={}", "x".repeat(256));
        let states = ["", "", "shop=1", "b=T61rc,a=0:f;x", "me@shop=two words"];
        Self {
            trace_id: run.pick(&[high << 64 | low, high << 64 | low, high << 64, low]),
            span_id: half(),
            flags: run.pick(&[0, 1, 1, 2, 3, run.draw(0..=255) as u8]),
            state: run
                .pick(&[run.pick(&states), run.pick(&states), &many.join(","), &long])
                .into(),
        }
    }

    pub fn traceparent(&self) -> String {
        format!(
            "00-{:032x}-{:016x}-{:02x}",
            self.trace_id, self.span_id, self.flags
        )
    }

    pub fn is_sampled(&self) -> bool {
        self.flags & 1 == 1
    }
}

/// Returns the headers of a request, with a `tracestate` unless the `state` is empty.
pub fn request(traceparent: &str, state: &str) -> Headers {
    let mut headers = Headers::default();
    headers.set("traceparent", traceparent.to_owned());
    if !state.is_empty() {
        headers.set("tracestate", state.to_owned());
    }
    headers
}

/// Cuts the ASCII `text`, or replaces a part of it, often without changing its length.
fn damage(run: &Run, text: &str) -> String {
    let long = "f".repeat(600);
    let new = run.pick(&[
        "", "-", "--", "é", "€", "😀", "g", "+", " ", "0", "=", ",", "\0", &long,
    ]);
    let anywhere = run.number(0..=text.len());
    let near_a_dash = run
        .pick(&[0, 2, 35, 52, 55_usize])
        .saturating_sub(run.number(0..=2));
    let (start, rest) = text.split_at(run.pick(&[anywhere, near_a_dash]).min(text.len()));
    let removed = run.pick(&[0, 1, new.len(), new.len(), rest.len()]);
    format!("{start}{new}{}", &rest[removed.min(rest.len())..])
}

/// Checks that the ids and the sampled flag of a valid `traceparent` are read.
#[track_caller]
pub fn check_valid_headers(seeds: Range<u64>) {
    for_each_request(seeds, Foreign::draw, |sent| {
        let valid = sent.traceparent();
        let read = TraceContext::from_traceparent(&valid);
        let actual = read.map(|it| (it.trace_id.0, it.span_id.0, it.flags.is_sampled()));
        let expected = Some((sent.trace_id, sent.span_id, sent.is_sampled()));
        if actual != expected {
            return Err(format!(
                "from_traceparent read the ids and the sampled flag of {valid} as {actual:x?}, \
                 expected {expected:x?} ({VALID_HEADERS})"
            ));
        }
        Ok(())
    });
}

/// Checks that a damaged `traceparent` or `tracestate` causes no panic.
#[track_caller]
pub fn check_damaged_headers(seeds: Range<u64>) {
    let draw = |run: &Run| {
        let sent = Foreign::draw(run);
        let valid = sent.traceparent();
        let bad_state = damage(run, &sent.state);
        [(damage(run, &valid), sent.state), (valid, bad_state)]
    };
    for_each_request(seeds, draw, |requests| {
        requests.iter().try_for_each(|(parent, state)| {
            let headers = request(parent, state);
            let result = catch_unwind(|| {
                TraceContext::from_traceparent(parent);
                W3CTraceContextPropagator.extract(&headers);
            });
            result.map_err(|_| {
                format!(
                    "reading {headers:?} panicked, but no header may cause a panic \
                     ({HOSTILE_HEADERS})"
                )
            })
        })
    });
}

#[track_caller]
fn for_each_request<T: Clone>(
    seeds: Range<u64>,
    draw_request: impl Fn(&Run) -> T,
    check: impl Fn(&T) -> Result<(), String>,
) {
    let draw = |run: &Run| {
        let mut requests = Vec::new();
        if seeds.contains(&run.seed()) {
            requests = run.history(30, || draw_request(run));
        }
        ("headers from other libraries", requests)
    };
    for_histories(seeds.end, draw, |_, requests, _| {
        requests.iter().try_for_each(&check)
    });
}
