//! Tells the driver what this version of the exercise demands, and which sections say so.

use std::sync::Arc;
use std::time::Duration;

use crate::{Sampler, SpanExporter, Tracer};

pub(super) const VALID_HEADERS: &str = "1.2";
pub(super) const HOSTILE_HEADERS: &str = "1.2";
pub(super) const CHILDREN: &str = "1.3";
pub(super) const PROPAGATION: &str = "1.3";
pub(super) const EXPORT: &str = "1.6";

/// Whether a tracer may ask its sampler about a child, instead of following the parent.
pub(super) const MAY_SAMPLE_AGAIN: bool = true;
/// Whether a span must be exported because the sampler has chosen it, even if its flags disagree.
pub(super) const SAMPLER_DECIDES_EXPORT: bool = true;
/// Whether some histories have an export that fails.
pub(super) const HAS_OUTAGES: bool = true;
/// The sizes of a batch that a history can ask for. With `None`, the tracer chooses.
pub(super) const BATCHES: [Option<usize>; 1] = [None];

/// A tracer may take its time for each flush, so a test plays no step after this long.
pub(super) const MAX_TIME: Duration = Duration::from_secs(12);

pub(super) fn new_tracer(
    sampler: Arc<dyn Sampler>,
    exporter: Arc<dyn SpanExporter>,
    _max_batch: Option<usize>,
) -> Tracer {
    Tracer::new("shop", sampler, exporter)
}
