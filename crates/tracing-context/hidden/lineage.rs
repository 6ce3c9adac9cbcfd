//! Builds trees of spans, for the tests of what a child inherits from its parent.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use testbed::{Random, check_eq, check_text};

use super::backend::Backend;
use super::header_inputs::{ALL_FLAGS, remote_context};
use super::if_implemented;
use super::numbered_spans::{ALL_KINDS, HAS_DETAILS};
use super::otlp_json::{id, spans};
use super::receiver::{OK, REPEATS, receiver};
use crate::{
    AlwaysOffSampler, AlwaysOnSampler, JaegerExporter, Sampler, Span, SpanBuilder, SpanExporter,
    TraceContext, TraceFlags, Tracer,
};

const SPANS_PER_TREE: usize = 200;

/// Checks a child's context against its parent's. `origin` says how the child was made.
type Check = fn(origin: &str, child: &TraceContext, parent: &TraceContext);

#[derive(Clone, Copy, PartialEq)]
enum Situation {
    Healthy,
    Overflowing,
    ShutDown,
}

/// Calls `check` for many children, on tracers that are healthy, overloaded or shut down.
pub(super) fn for_each_child(check: Check) {
    let samplers: [Arc<dyn Sampler>; 2] = [Arc::new(AlwaysOnSampler), Arc::new(AlwaysOffSampler)];
    let mut random = Random::of("lineage");
    for sampler in samplers {
        let backend = Backend::new();
        // The lesson's first tracer has neither batches nor a shutdown.
        let new_tracer = || Tracer::new("test", sampler.clone(), backend.clone());
        let tracer = if_implemented(|| new_tracer().with_batching(4, 8)).unwrap_or_else(new_tracer);
        let mut tree = Tree {
            tracer: &tracer,
            random: &mut random,
            check,
        };

        let children = tree.grow(Situation::Healthy);
        check_exported(&backend.spans(), &children, check);

        let stuck = backend.stick();
        tree.grow(Situation::Overflowing);
        drop(stuck);

        if if_implemented(|| tracer.shutdown()).is_some() {
            tree.grow(Situation::ShutDown);
        }
    }
}

/// Checks the children that were exported. A span that is missing breaks another rule.
fn check_exported(exported: &[Span], children: &HashMap<String, Child>, check: Check) {
    for span in exported {
        let Some(child) = children.get(&span.name) else {
            continue;
        };
        let origin = format!("the exported form of {}", child.origin);
        check(&origin, &span.context, &child.parent);
        check_eq(
            &format!("the span id of {origin}"),
            span.context.span_id,
            child.context.span_id,
            "A span must be exported with the id that its children have as their parent. (1.4)",
        );
    }
}

struct Child {
    origin: String,
    context: TraceContext,
    parent: TraceContext,
}

struct Tree<'a> {
    tracer: &'a Tracer,
    random: &'a mut Random,
    check: Check,
}

impl Tree<'_> {
    /// Adds spans below a local root, and below remote parents with each combination of flags.
    /// Returns them by name.
    fn grow(&mut self, situation: Situation) -> HashMap<String, Child> {
        let root = self.tracer.span("root").start();
        let mut branches = ALL_FLAGS.map(|flags| vec![remote_context(flags)]).to_vec();
        branches.push(vec![root.context().clone()]);
        let mut ids: HashSet<_> = branches.iter().map(|branch| branch[0].span_id).collect();

        let mut children = HashMap::new();
        for number in 0..SPANS_PER_TREE {
            let branch = number % branches.len();
            let parent = self.random.pick(&branches[branch]);
            let child = self.add_child(number.to_string(), parent, situation);
            let is_new = ids.insert(child.context.span_id);
            check_eq(
                &format!("whether {} has a new span id", child.origin),
                is_new,
                true,
                "A child must get a span id that neither its parent nor any other span has. (1.4)",
            );

            branches[branch].push(child.context.clone());
            children.insert(number.to_string(), child);
            if situation == Situation::Healthy {
                self.tracer.flush();
            }
        }
        children
    }

    /// Starts and ends a child with random settings, and checks its context along the way.
    fn add_child(&mut self, name: String, parent: TraceContext, situation: Situation) -> Child {
        (self.check)("the result of child()", &parent.child(), &parent);

        let other = remote_context(self.random.pick(&[0, TraceFlags::SAMPLED]));
        let (call, mut builder) = match self.random.below(3) {
            0 => (
                "span_with_parent(parent)",
                self.tracer.span_with_parent(name, &parent),
            ),
            1 if *HAS_DETAILS => (
                "SpanBuilder::new().with_parent(parent)",
                SpanBuilder::new(name).with_parent(&parent),
            ),
            _ => (
                "span().with_parent(parent)",
                self.tracer.span(name).with_parent(&parent),
            ),
        };

        let mut origin = format!("the span from {call}");
        if *HAS_DETAILS {
            let kind = self.random.pick(&ALL_KINDS);
            origin += &format!(".with_kind({kind:?})");
            builder = builder.with_kind(kind);
        }
        if *HAS_DETAILS && self.random.pick(&[false, true]) {
            origin += ".with_link(other).with_attribute(..)";
            builder = builder.with_link(other).with_attribute("items", 3);
        }
        origin += match situation {
            Situation::Healthy => "",
            Situation::Overflowing => " while the buffer overflows",
            Situation::ShutDown => " after a shutdown",
        };

        let mut span = builder.start();
        let context = span.context().clone();
        (self.check)(&origin, &context, &parent);
        if *HAS_DETAILS && self.random.pick(&[false, true]) {
            span.set_error("broken");
            let origin = format!("{origin}, after set_error() and end()");
            (self.check)(&origin, &span.end().context, &parent);
        }
        Child {
            origin,
            context,
            parent,
        }
    }
}

/// Compares the ids in the request only with each other, since their format is a lesser rule.
pub(super) fn check_parents_reach_jaeger() {
    let mut chain = Vec::new();
    let mut context = remote_context(TraceFlags::SAMPLED);
    for (depth, kind) in ALL_KINDS.repeat(2).into_iter().enumerate() {
        let span = SpanBuilder::new(depth.to_string()).start().end();
        chain.push(Span {
            kind,
            context: context.clone(),
            ..span
        });
        context = context.child();
    }

    let (endpoint, requests) = receiver(&[OK; REPEATS]);
    let _ = JaegerExporter::new(endpoint).export(chain);

    let mut arrived: Vec<_> = requests
        .try_iter()
        .flat_map(|request| spans(&request))
        .collect();
    // Each name is a single digit, so this restores the order of the chain.
    arrived.sort_by_key(|span| span["name"].to_string());
    for (parent, child) in arrived.iter().zip(arrived.iter().skip(1)) {
        check_text(
            "`traceId` and `parentSpanId` of a child in a request to Jaeger",
            format!("{} {}", id(&child["traceId"]), id(&child["parentSpanId"])),
            format!("{} {}", id(&parent["traceId"]), id(&parent["spanId"])),
            "The backend finds a span's parent by these fields, so they must equal the parent's \
             `traceId` and `spanId`. (1.4, 1.14)",
        );
    }
}
