// Former names, which the grader adds to this module for older overlays.

pub(crate) use super::checks::check_kept;
pub(crate) use super::repeated_requests::create_while_leader_dies;
