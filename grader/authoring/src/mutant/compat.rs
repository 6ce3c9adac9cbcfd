//! Applies mutants in the `.rs` format of release 0.1.0. Such a file repeats whole items of the
//! reference, and marks each changed line with `// MUTANT`.
//!
//! The module `released` applies patches that were written for an earlier reference.

mod compare;
mod lines;
mod matching;
pub(super) mod released;
mod removal;

pub(super) use lines::{CodeLine, code_lines, is_marker};
pub(super) use matching::match_up;
