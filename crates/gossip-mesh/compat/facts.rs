// The former name of `step`, which the grader adds for older overlays.

pub(super) use super::step::{Outcome, Step};
