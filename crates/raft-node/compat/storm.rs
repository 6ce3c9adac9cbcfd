//! The former names of `random_faults`, for older overlays.

pub(crate) use super::random_faults::{Run as After, run_with_random_faults as storm};
