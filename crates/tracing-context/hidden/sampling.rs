//! Sampling: decided once, at the start of a trace, and inherited.

use std::fmt;
use std::sync::Arc;

use testbed::check_eq;
use testbed::strategy::{BoxedStrategy, Strategy, any, bool, prop_oneof, select, vec};

use super::backend::Backend;
use super::header_inputs::{context, parent_header, remote_context};
use super::if_implemented;
use super::lineage::for_each_child;
use crate::{AlwaysOffSampler, AlwaysOnSampler, Sampler, TraceFlags, Tracer};

const INHERITS: &str = "A child span must inherit its parent's sampling decision, whatever the \
    child's sampler would say, so that the trace has no gaps. (1.10)";

#[test]
fn a_child_is_sampled_exactly_if_its_parent_is() {
    the_flag_in_a_header_overrides_the_sampler();
    for_each_child(|origin, child, parent| {
        let flags = parent.flags.bits();
        check_eq(
            &format!("is_sampled() of {origin}, whose parent has the flags {flags:02x}"),
            child.flags.is_sampled(),
            flags & 0x01 != 0,
            INHERITS,
        );
    });
}

fn the_flag_in_a_header_overrides_the_sampler() {
    for (flags, sampled) in [
        ("01", true),
        ("00", false),
        ("03", true),
        ("02", false),
        ("09", true),
    ] {
        // The sampler always disagrees with the header.
        let sampler: Arc<dyn Sampler> = match sampled {
            true => Arc::new(AlwaysOffSampler),
            false => Arc::new(AlwaysOnSampler),
        };
        let backend = Backend::new();
        let tracer = Tracer::new("test", sampler, backend.clone());
        let parent = context(&parent_header(flags));
        let child = tracer.span_with_parent("0", &parent).start();
        let grandchild = tracer.span("1").with_parent(child.context()).start();
        check_eq(
            &format!("the trace of a grandchild of a parent with flags {flags}"),
            grandchild.context().trace_id,
            parent.trace_id,
            "A child must keep the trace id of its parent, whether or not the trace is sampled. \
             (1.10)",
        );
        check_eq(
            &format!("is_sampled() of child and grandchild of a parent with flags {flags}"),
            (
                child.context().flags.is_sampled(),
                grandchild.context().flags.is_sampled(),
            ),
            (sampled, sampled),
            INHERITS,
        );

        if sampled {
            grandchild.end();
            drop(child);
            tracer.flush();
            check_eq(
                &format!("the number of exported spans below a parent with flags {flags}"),
                backend.span_count(),
                2,
                INHERITS,
            );
        }
    }
}

/// Starts and ends a span. The sampler accepts the name "yes", and rejects "no".
#[derive(Clone)]
enum Call {
    /// A span without a parent.
    Root { name: &'static str },
    /// A child of the span with this index, or of the latest span if the index is too large.
    Child { parent: usize, name: &'static str },
    /// A child of a span in another service.
    Received { flags: u8, name: &'static str },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Root { name } | Self::Child { name, .. } | Self::Received { name, .. }) = self;
        write!(f, "a span {name:?} (the sampler would say {name})")?;
        match self {
            Self::Root { .. } => write!(f, " without a parent"),
            Self::Child { parent, .. } => write!(
                f,
                " below span {parent}, or else the last span, if there is one"
            ),
            Self::Received { flags, .. } => write!(f, " below a parent with the flags {flags:02x}"),
        }
    }
}

/// The results that a comparison looks at.
#[derive(Clone, Copy)]
enum Focus {
    Decisions,
    Exports,
}

testbed::sides!("sampling_calls_side.rs", with doubles);

fn calls() -> BoxedStrategy<Vec<Call>> {
    let name = || select(vec!["yes", "no"]);
    let call = prop_oneof![
        name().prop_map(|name| Call::Root { name }),
        (0..9_usize, name()).prop_map(|(parent, name)| Call::Child { parent, name }),
        (0..4_u8, name()).prop_map(|(flags, name)| Call::Received { flags, name }),
    ];
    vec(call, 1..10)
}

fn agree_with_the_reference(name: &str, focus: Focus) {
    testbed::compare_sides!(name, 60, calls, Service::new(focus));
}

#[test]
fn traces_are_sampled_as_by_the_reference_and_links_do_not_override_the_sampler() {
    agree_with_the_reference("sampling", Focus::Decisions);
    if_implemented(a_link_does_not_override_the_sampler);
}

fn a_link_does_not_override_the_sampler() {
    let tracer = Tracer::new("test", Arc::new(AlwaysOffSampler), Backend::new());
    let root = tracer
        .span("root")
        .with_link(remote_context(TraceFlags::SAMPLED))
        .start();
    check_eq(
        "is_sampled() of a root with a link to a sampled span, under `AlwaysOffSampler`",
        root.context().flags.is_sampled(),
        false,
        "Only the sampler decides whether a root span is sampled. A link to a sampled span makes \
         no difference. (1.10)",
    );
}

#[test]
fn what_is_not_sampled_is_neither_exported_nor_lost() {
    agree_with_the_reference("what is not sampled", Focus::Exports);
    if_implemented(a_late_span_is_counted_only_if_it_is_sampled);
}

fn a_late_span_is_counted_only_if_it_is_sampled() {
    let tracer = Tracer::new("test", Arc::new(AlwaysOnSampler), Backend::new());
    let _ = tracer.shutdown();
    drop(tracer.span_with_parent("late", &remote_context(0)).start());
    check_eq(
        "dropped(), after shutdown() and the end of a span that is not sampled",
        tracer.dropped(),
        0,
        "`dropped()` counts only sampled spans. (1.10, 1.13)",
    );
}

/// The inputs of one decision of a `RatioSampler`.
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

/// The number of low bits of a trace id that `RatioSampler` reads.
const RANDOM_BITS: u32 = 56;
/// Ids keep this distance from the threshold, because rounding in `f64` may shift it slightly.
const MARGIN: u64 = 1_000;
/// These ratios need no rounding, so the threshold itself can be tested.
const EXACT_RATIOS: [f64; 4] = [0.25, 0.5, 0.75, 1.0];

/// The random choices that place an id relative to the threshold.
#[derive(Debug, Clone)]
struct Offset {
    is_above: bool,
    /// The distance from the threshold has at most this many bits, apart from the margin.
    bits: u32,
    random: u64,
}

impl Offset {
    /// Chooses the low bits of an id, either near the threshold or anywhere.
    fn low_bits(&self, threshold: u64, is_near: bool) -> u64 {
        let distance = MARGIN + self.random % (1 << self.bits);
        let low = if !is_near {
            self.random >> (u64::BITS - RANDOM_BITS)
        } else if self.is_above {
            threshold + distance
        } else {
            threshold.saturating_sub(distance)
        };

        let is_usable = low < (1 << RANDOM_BITS) && low.abs_diff(threshold) >= MARGIN;
        if is_usable {
            low
        } else {
            // This is in range and clear of every threshold that is tested, including 0.
            threshold / 2 + 2 * MARGIN
        }
    }
}

fn decisions() -> BoxedStrategy<Vec<Decision>> {
    let ratio = select(vec![
        0.0, 1e-12, 0.001, 0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.999, 1.0,
    ]);
    let offset =
        (any::<bool>(), 10..RANDOM_BITS, any::<u64>()).prop_map(|(is_above, bits, random)| {
            Offset {
                is_above,
                bits,
                random,
            }
        });
    let choices = (
        any::<u128>(),
        ratio,
        offset,
        any::<bool>(),
        bool::weighted(0.2),
    );
    let decision = choices.prop_map(|(high, ratio, offset, is_near, is_at_threshold)| {
        let threshold = ((1.0 - ratio) * (1_u64 << RANDOM_BITS) as f64) as u64;
        let low = if is_at_threshold && EXACT_RATIOS.contains(&ratio) {
            threshold
        } else {
            offset.low_bits(threshold, is_near)
        };
        let trace_id = (high << RANDOM_BITS) | u128::from(low);
        Decision { ratio, trace_id }
    });
    vec(decision, 1..16)
}

#[test]
fn all_services_choose_the_same_traces() {
    testbed::compare_sides!("ratios", 150, decisions, Ratios);
}
