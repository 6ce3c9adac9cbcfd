//! What a tracer and its spans share.

use std::sync::Arc;

use crate::pipeline::Pipeline;
use crate::{Clock, Sampler};

/// The parts of a tracer that its spans need. A span may outlive the tracer, so it holds an `Arc`
/// of them.
pub(crate) struct Core {
    pub(crate) sampler: Arc<dyn Sampler>,
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) pipeline: Arc<Pipeline>,
}
