// Former names, which the grader adds to this module for older overlays.

pub(super) fn word(verdict: &Verdict) -> String {
    kind_of(verdict).to_string()
}
