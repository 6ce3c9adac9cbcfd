//! A trace stays in one piece, from parent to child and from service to service.

use std::collections::HashMap;
use std::sync::Arc;

use test_kit::Run;

use super::backend::Backend;
use super::runs::for_each_seed;
use crate::{
    ActiveSpan, AlwaysOffSampler, AlwaysOnSampler, Carrier, CompositePropagator, Propagator,
    Sampler, SpanBuilder, SpanId, SpanKind, TraceContext, TraceFlags, TraceId, Tracer,
    W3CTraceContextPropagator,
};

/// What all the spans of a trace have in common.
#[derive(Debug, PartialEq)]
struct Trace {
    id: TraceId,
    is_sampled: bool,
    is_random: bool,
    state: String,
}

fn trace_of(context: &TraceContext) -> Trace {
    Trace {
        id: context.trace_id,
        is_sampled: context.flags.is_sampled(),
        is_random: context.flags.bits() & TraceFlags::RANDOM != 0,
        // W3C allows a space between members.
        state: context.trace_state.replace(", ", ","),
    }
}

/// A valid context with up to 32 members in its state. Its ids often begin or end with zeros.
fn random_context(run: &Run) -> TraceContext {
    let members: Vec<String> = (0..run.pick(&[0, 1, 2, 3, 32]))
        .map(|index| {
            let key = run.pick(&["z", "shop@eu", "b_-*/"]);
            let value = run.pick(&["1", "Tea", "x y", "%41", ":;~"]);
            format!("{key}{index}={value}")
        })
        .collect();
    TraceContext {
        trace_id: TraceId(run.pick(&[1, 0xabc, u128::MAX]) << run.pick(&[0, 30, 64, 116])),
        span_id: SpanId(run.pick(&[1, 0xdef, u64::MAX]) << run.pick(&[0, 32, 52])),
        parent_span_id: run.pick(&[None, Some(SpanId(5))]),
        flags: TraceFlags::from_bits(run.pick(&[0, 1, 2, 3])),
        trace_state: members.join(","),
    }
}

/// A propagator for headers that these services do not use.
struct OtherFormat;

impl Propagator for OtherFormat {
    fn inject(&self, _: &TraceContext, _: &mut dyn Carrier) {}

    fn extract(&self, _: &dyn Carrier) -> Option<TraceContext> {
        None
    }
}

/// Section 1.6, hint 3. The carrier is used twice, as it is when a request is retried.
#[test_kit::test]
fn any_context_reaches_the_next_service_unchanged() {
    for_each_seed(80, |run| {
        let w3c: Arc<dyn Propagator> = Arc::new(W3CTraceContextPropagator);
        let composite = Arc::new(CompositePropagator::new(vec![
            Arc::new(OtherFormat),
            w3c.clone(),
            Arc::new(OtherFormat),
        ]));
        let (name, propagator) = run.pick(&[("W3C", w3c), ("composite", composite)]);

        let mut headers = HashMap::from([("host".to_string(), "bank".to_string())]);
        let first = random_context(run);
        let retry = TraceContext {
            span_id: SpanId(9),
            trace_state: "retry=1".to_string(),
            ..first.clone()
        };

        for sent in [first, retry] {
            run.step(format!(
                "the {name} propagator injects and extracts {sent:?}"
            ));
            propagator.inject(&sent, &mut headers);
            let received = propagator.extract(&headers);
            assert_eq!(
                received.map(|context| (context.span_id, trace_of(&context))),
                Some((sent.span_id, trace_of(&sent))),
                "`extract` should return the injected context (1.6); the headers are {headers:?}"
            );
        }
    });
}

fn start_child(run: &Run, tracer: &Tracer, name: &str, parent: &TraceContext) -> ActiveSpan {
    let (method, builder) = if run.chance(50) {
        ("span_with_parent", tracer.span_with_parent(name, parent))
    } else {
        ("with_parent", tracer.span(name).with_parent(parent))
    };
    let kind = run.pick(&[
        SpanKind::Internal,
        SpanKind::Server,
        SpanKind::Client,
        SpanKind::Producer,
        SpanKind::Consumer,
    ]);
    run.step(format!(
        "{kind:?} span {name} starts below {:?} by `{method}`, and has a link",
        parent.span_id
    ));
    builder
        .with_kind(kind)
        .with_link(random_context(run))
        .start()
}

/// Section 1.10, hint 1. Each span's parent is a caller's span, or any earlier span below it.
#[test_kit::test]
fn every_span_of_a_tree_follows_its_own_parent() {
    for_each_seed(40, |run| {
        let backend = Arc::new(Backend::default());
        let mut tree = vec![random_context(run)];
        let contrary: Arc<dyn Sampler> = if tree[0].flags.is_sampled() {
            Arc::new(AlwaysOffSampler)
        } else {
            Arc::new(AlwaysOnSampler)
        };
        let tracer = Tracer::new("bank", contrary, backend.clone());
        run.step(format!("a caller sends {:?}", tree[0]));

        for name in ["a", "b", "c", "d"] {
            let parent = run.pick(&tree);
            let span = start_child(run, &tracer, name, &parent);
            let child = span.context().clone();
            assert_eq!(
                (child.parent_span_id, trace_of(&child)),
                (Some(parent.span_id), trace_of(&parent)),
                "a child should be directly below its parent, with its flags and state (1.4, 1.10)"
            );
            assert!(
                tree.iter().all(|other| other.span_id != child.span_id),
                "a child should get a new span id (1.4); got {child:?}"
            );

            run.step(format!("span {name} is dropped, and the tracer is flushed"));
            drop(span);
            tracer.flush();
            if parent.flags.bits() & TraceFlags::SAMPLED != 0 {
                let ids = |it: &TraceContext| (it.trace_id, it.span_id, it.parent_span_id);
                assert_eq!(
                    backend.spans().last().map(|span| ids(&span.context)),
                    Some(ids(&child)),
                    "the child of a sampled parent should be exported with its ids (1.4, 1.10)"
                );
            }
            tree.push(child);
        }
    });
}

/// Section 1.4, hint 5.
#[test_kit::test]
fn a_span_without_a_tracer_follows_its_parent() {
    for_each_seed(20, |run| {
        let parent = random_context(run);
        let span = SpanBuilder::new("charge").with_parent(&parent).start();
        assert_eq!(
            (span.context().parent_span_id, trace_of(span.context())),
            (Some(parent.span_id), trace_of(&parent)),
            "a span without a tracer should follow its parent too (1.4)"
        );
    });
}
