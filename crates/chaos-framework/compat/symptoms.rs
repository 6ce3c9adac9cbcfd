// Former names, which the grader adds to this module for older overlays.

pub(super) use super::model::symptoms::{Call, Finding};
