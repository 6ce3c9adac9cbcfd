// Former names, which the grader adds to this module for older overlays.

pub(super) use self::{
    Case as Play, TransientViolation as Slip, cases as plays, compare_with_reference as agrees,
};
