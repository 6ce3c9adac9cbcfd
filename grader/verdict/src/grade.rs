//! One submission through the whole pipeline.
//!
//! Whatever happens on the way, a verdict comes out: a fault of ours is a verdict too, of its own
//! kind, and takes no point from anybody.

mod admission;
mod advice;
mod batch;
mod control;
mod examiner;
mod judge;
mod kit;
mod mishaps;
mod options;
mod pipeline;
mod precompiled;
mod prepared;
mod provenance;
mod reference_times;
mod stopped;
mod verdict;
mod wording;

pub use batch::{BatchFault, grade_all};
pub use examiner::{Examiner, digest_of};
pub use judge::{BuildFault, Built, HIDDEN, Order, Ready, build, run};
pub use kit::Kit;
pub use options::{Options, Step};
pub use pipeline::{admit, grade, grade_ours};
pub use prepared::{Prepared, PreparedFault};
pub use provenance::now as provenance;
pub use stopped::Stopped;
pub use verdict::{scored_anew, with_student_tests};

pub use crate::run::{Case, NegativeControls};

#[cfg(test)]
mod tests;
