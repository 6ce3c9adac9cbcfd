//! Random headers of other libraries, both valid and damaged.

use std::panic::catch_unwind;

use test_kit::{Run, for_histories};

use super::Headers;
use crate::{Carrier, Propagator, TraceContext, W3CTraceContextPropagator};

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

/// Checks that valid headers are read and that no header causes a panic.
#[track_caller]
pub fn check(runs: u64) {
    let draw = |run: &Run| {
        let requests = run.history(30, || {
            let sent = Foreign::draw(run);
            let damaged = [sent.traceparent(), sent.state.clone()].map(|it| damage(run, &it));
            (sent, damaged)
        });
        ("headers from other libraries", requests)
    };
    for_histories(runs, draw, |_, requests, _| {
        for (sent, [bad_parent, bad_state]) in requests {
            let valid = sent.traceparent();
            let read = TraceContext::from_traceparent(&valid);
            let actual = read.map(|it| (it.trace_id.0, it.span_id.0, it.flags.is_sampled()));
            let expected = Some((sent.trace_id, sent.span_id, sent.is_sampled()));
            if actual != expected {
                return Err(format!(
                    "from_traceparent read the ids and the sampled flag of {valid} as \
                     {actual:x?}, expected {expected:x?} (1.2)"
                ));
            }

            for (parent, state) in [(bad_parent, &sent.state), (&valid, bad_state)] {
                let headers = request(parent, state);
                let result = catch_unwind(|| {
                    TraceContext::from_traceparent(parent);
                    W3CTraceContextPropagator.extract(&headers);
                });
                if result.is_err() {
                    return Err(format!(
                        "reading {headers:?} panicked, but no header may cause a panic (1.2)"
                    ));
                }
            }
        }
        Ok(())
    });
}
