//! The released form of a mutant: the replaced items of the reference as a whole, each changed line
//! marked `// MUTANT`.

mod compare;
mod lines;
mod matching;
mod removal;

pub(super) use lines::{CodeLine, code_lines, is_marker};
pub(super) use matching::match_up;
