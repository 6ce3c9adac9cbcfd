// Former names, which the grader adds to this module for older overlays.

pub(super) use self::{Case as Play, compare_with_reference as agree};
