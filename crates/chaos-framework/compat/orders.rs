// Former names, which the grader adds to this module for older overlays.

pub(super) use self::check_against_brute_force as agrees;
