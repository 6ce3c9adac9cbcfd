//! Applies mutants in the `.rs` format of release 0.1.0. Such a file repeats whole items of the
//! reference, and marks each changed line with `// MUTANT`.

mod compare;
mod lines;
mod matching;
mod removal;

pub(super) use lines::{CodeLine, code_lines, is_marker};
pub(super) use matching::match_up;
