// Former names, which the grader adds to this module for older overlays.

pub(super) use super::member_nodes::record;
