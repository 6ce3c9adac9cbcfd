// Former names, which the grader adds to this module for older overlays.

pub(super) use self::expect_ok as story;
