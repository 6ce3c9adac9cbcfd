// Former names, which the grader adds to this module for older overlays.

#[track_caller]
pub(super) fn agree(test: &str, states: bool) {
    let scope = if states {
        Scope::FailureDetection
    } else {
        Scope::Records
    };
    compare_with_reference(test, scope);
}
