//! Sampling: decided once, at the start of a trace, and inherited.

use std::fmt;
use std::sync::Arc;

use testbed::check_eq;
use testbed::strategy::{BoxedStrategy, Strategy, any, bool, prop_oneof, select, vec};

use super::backend::Backend;
use super::{context, parent_header};
use crate::{AlwaysOffSampler, AlwaysOnSampler, Sampler, Tracer};

#[test]
fn a_child_is_sampled_exactly_if_its_parent_is() {
    for (flags, sampled) in [
        ("01", true),
        ("00", false),
        ("03", true),
        ("02", false),
        ("09", true),
    ] {
        let sampler: Arc<dyn Sampler> = match sampled {
            true => Arc::new(AlwaysOffSampler),
            false => Arc::new(AlwaysOnSampler),
        };
        let tracer = Tracer::new("test", sampler, Backend::new());
        let parent = context(&parent_header(flags));
        let child = tracer.span_with_parent("0", &parent).start();
        let grandchild = tracer.span("1").with_parent(child.context()).start();
        check_eq(
            &format!("the trace of a grandchild of a parent with flags {flags}"),
            grandchild.context().trace_id,
            parent.trace_id,
            "A child must keep the trace id of its parent, whether or not the trace is sampled. (1.10)",
        );
        check_eq(
            &format!("is_sampled() of child and grandchild of a parent with flags {flags}"),
            (
                child.context().flags.is_sampled(),
                grandchild.context().flags.is_sampled(),
            ),
            (sampled, sampled),
            "A child span must inherit its parent's sampling decision, whatever the child's sampler would say, \
             so that the trace has no gaps. (1.10)",
        );
    }
}

#[derive(Clone)]
enum Call {
    /// The sampler says yes to one name only.
    Root { name: &'static str },
    /// Below the span of this number, if there are so many.
    Child { of: usize, name: &'static str },
    /// Below a span of another service.
    Received { flags: u8, name: &'static str },
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Shown {
    Decisions,
    Exports,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Root { name } | Self::Child { name, .. } | Self::Received { name, .. }) = self;
        write!(f, "a span {name:?} (the sampler would say {name})")?;
        match self {
            Self::Root { .. } => write!(f, " without a parent"),
            Self::Child { of, .. } => write!(
                f,
                " below span {of}, or else the last span, if there is one"
            ),
            Self::Received { flags, .. } => write!(f, " below a parent with the flags {flags:02x}"),
        }
    }
}

testbed::sides!("sampling_side.rs", with doubles);

fn calls() -> BoxedStrategy<Vec<Call>> {
    let name = || select(vec!["yes", "no"]);
    let call = prop_oneof![
        name().prop_map(|name| Call::Root { name }),
        (0..9_usize, name()).prop_map(|(of, name)| Call::Child { of, name }),
        (0..4_u8, name()).prop_map(|(flags, name)| Call::Received { flags, name }),
    ];
    vec(call, 1..10)
}

fn agree_with_the_reference(name: &str, shown: Shown) {
    testbed::compare_sides!(name, 60, calls, Service::new(shown));
}

#[test]
fn traces_are_sampled_as_by_the_reference_and_links_do_not_override_the_sampler() {
    agree_with_the_reference("sampling", Shown::Decisions);
    let tracer = Tracer::new("test", Arc::new(AlwaysOffSampler), Backend::new());
    let root = tracer
        .span("root")
        .with_link(context(&parent_header("01")))
        .start();
    check_eq(
        "is_sampled() of a root with a link to a sampled span, under `AlwaysOffSampler`",
        root.context().flags.is_sampled(),
        false,
        "Only the sampler decides whether a root span is sampled. A link to a sampled span makes no difference. (1.10)",
    );
}

#[test]
fn what_is_not_sampled_is_neither_exported_nor_lost() {
    agree_with_the_reference("what is not sampled", Shown::Exports);
}

/// A trace id, and a ratio.
#[derive(Clone)]
struct Decision {
    ratio: f64,
    trace_id: u128,
}

impl fmt::Debug for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "RatioSampler::new({:?}) and the trace id {:032x}",
            self.ratio, self.trace_id
        )
    }
}

/// Ids near the threshold and far from it. Arithmetic with `f64` may shift it by a few ids, except for
/// ratios that it writes exactly: their first id comes, too.
fn decisions() -> BoxedStrategy<Vec<Decision>> {
    let ratio = select(vec![
        0.0, 1e-12, 0.001, 0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.999, 1.0,
    ]);
    let distance = (any::<bool>(), 10..56_u32, any::<u64>());
    let is_first = bool::weighted(0.2);
    let id = (any::<u128>(), ratio, distance, any::<bool>(), is_first);
    let decision = id.prop_map(|(high, ratio, (above, bits, more), is_near, is_first)| {
        const IDS: f64 = (1_u64 << 56) as f64;
        let threshold = ((1.0 - ratio) * IDS) as u64;
        let distance = 1_000 + (more & ((1 << bits) - 1));
        let low = match (is_near, above) {
            (true, true) => threshold + distance,
            (true, false) => threshold.saturating_sub(distance),
            (false, _) => more >> 8,
        };
        // Outside the range of ids: any other one, at a distance from both ends.
        let low = if low >> 56 > 0 || low.abs_diff(threshold) < 1_000 {
            threshold / 2 + 2_000
        } else {
            low
        };
        let low = match is_first && [0.25, 0.5, 0.75, 1.0].contains(&ratio) {
            true => threshold,
            false => low,
        };
        let trace_id = (high << 56) | u128::from(low);
        Decision { ratio, trace_id }
    });
    vec(decision, 1..16)
}

#[test]
fn all_services_choose_the_same_traces() {
    testbed::compare_sides!("ratios", 150, decisions, Ratios);
}
