// Former names, which the grader adds to this module for older overlays.

pub(crate) use super::observed::{Observed as Made, Outcome, Replicas, State};
