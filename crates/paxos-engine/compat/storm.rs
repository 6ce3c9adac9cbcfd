//! The former name of `random_runs`, for older overlays.

pub(super) use super::random_runs::RandomRun as Storm;
