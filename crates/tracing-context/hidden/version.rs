//! Tells the driver what the full exercise demands, and which sections of the handout say so.

use std::sync::Arc;
use std::time::Duration;

use crate::{Sampler, SpanExporter, Tracer};

pub(super) const VALID_HEADERS: &str = "1.4";
pub(super) const HOSTILE_HEADERS: &str = "1.8";
pub(super) const CHILDREN: &str = "1.4";
pub(super) const PROPAGATION: &str = "1.6";
pub(super) const EXPORT: &str = "1.12";

/// A child is sampled exactly if its parent is.
pub(super) const MAY_SAMPLE_AGAIN: bool = false;
/// That a root's flag follows the sampler is an ordinary rule.
pub(super) const SAMPLER_DECIDES_EXPORT: bool = false;
/// The pause after a failed export may outlast a history, so `delivery` has tests of its own for it.
pub(super) const HAS_OUTAGES: bool = false;
pub(super) const BATCHES: [Option<usize>; 4] = [Some(512), Some(64), Some(10), Some(1)];

/// This leaves time for the other scenarios of the same test.
pub(super) const MAX_TIME: Duration = Duration::from_secs(2);

/// The default size of the buffer. That a tracer has it without being told is an ordinary rule.
const MAX_BUFFER: usize = 2_048;

pub(super) fn new_tracer(
    sampler: Arc<dyn Sampler>,
    exporter: Arc<dyn SpanExporter>,
    max_batch: Option<usize>,
) -> Tracer {
    let tracer = Tracer::new("shop", sampler, exporter);
    match max_batch {
        Some(max_batch) => tracer.with_batching(max_batch, MAX_BUFFER),
        None => tracer,
    }
}
