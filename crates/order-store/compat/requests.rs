// Former names, which the grader adds to this module for older overlays.

pub(crate) use super::request_calls::{UNKNOWN, Which, some_nodes, with_faults};
