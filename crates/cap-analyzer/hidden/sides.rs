//! Compiles the adapter in `system_side.rs` for the reference and for the submission.

use super::calls::{Call, KEYS};
use super::observed::{Outcome, State};
use super::reference;

testbed::sides!(pub(crate) "system_side.rs");
