// Former names, which the grader adds to this module for older overlays.

pub(super) use super::key_nodes::catch_up;

#[track_caller]
pub(super) fn agree(test: &str, deletes: bool) {
    let workload = if deletes {
        Workload::WithDeletions
    } else {
        Workload::WithoutDeletions
    };
    compare_with_reference(test, workload);
}

#[track_caller]
pub(super) fn copies_catch_up(test: &str, checks_deleted: bool) {
    let guarantee = if checks_deleted {
        Guarantee::StaysDeleted
    } else {
        Guarantee::NothingSkipped
    };
    copies_keep(test, guarantee);
}
