// Former names, which the grader adds to this module for older overlays.

pub(super) use super::otlp_json::span_names as names;
