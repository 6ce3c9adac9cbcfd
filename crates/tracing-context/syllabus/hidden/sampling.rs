use std::sync::{Arc, Mutex};

use testbed::{check, check_eq};

use super::public::{batches, names};
use crate::{AlwaysOffSampler, RatioSampler, Sampler, TraceContext};

#[test]
fn only_sampled_spans_are_exported() {
    let batches = batches(Arc::new(AlwaysOffSampler), |tracer| {
        let root = tracer.span("root").start();
        let child = tracer.span_with_parent("child", root.context()).start();
        child.end();
    });
    let spans = batches.concat();
    let action = "the spans exported with AlwaysOffSampler, after a child ends and its root drops";
    check(spans.is_empty(), action, &names(&spans), "no spans (1.5)");
}

/// Samples only the spans with one name, which a test can change.
struct OnlyName(Mutex<&'static str>);

impl Sampler for OnlyName {
    fn should_sample(&self, _: &TraceContext, name: &str) -> bool {
        name == *self.0.lock().unwrap()
    }
}

#[test]
fn the_decision_is_made_at_the_start() {
    let sampler = Arc::new(OnlyName(Mutex::new("a")));
    let mut flags = [false; 2];
    let batches = batches(sampler.clone(), |tracer| {
        let spans = ["a", "b"].map(|name| tracer.span(name).start());
        flags = spans.each_ref().map(|it| it.context().flags.is_sampled());
        *sampler.0.lock().unwrap() = "b";
    });
    let action = "the sampled flags of the spans a and b, if the sampler accepts only a";
    let rule = "The sampler decides when a span starts, and the flag shows its decision. (1.5)";
    check_eq(action, flags, [true, false], rule);
    let action = "the exported spans, if the sampler accepts a at their start and b at their end";
    check_eq(action, names(&batches.concat()), vec!["a"], rule);
}

#[test]
fn a_ratio_is_the_share_of_sampled_traces() {
    let sampler = RatioSampler::new(0.25);
    let roots = (0..4000).map(|_| TraceContext::new_root());
    let count = roots.filter(|it| sampler.should_sample(it, "a")).count();
    let holds = (800..=1200).contains(&count);
    let action = "how many of 4,000 new traces are sampled at a ratio of 0.25";
    check(holds, action, &count, "800 to 1,200 (1.5)");
}
