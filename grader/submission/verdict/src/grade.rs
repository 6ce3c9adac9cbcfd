//! Takes a submission through the whole pipeline.
//!
//! Grading always produces a verdict. If the course, the machine or the grader fails, the verdict
//! says so, and the student loses no points.
//!
//! The hidden tests are compiled together with the submission. Before a submission is blamed for a
//! failure that might not be its own, the grader tries the same step on the reference solution. We
//! call that a *control*, as in an experiment.

mod admission;
mod advice;
mod batch;
mod build_context;
mod control;
mod debug_build;
mod examiner;
mod failure_findings;
mod incremental;
mod instances;
mod judge;
mod lesson;
mod options;
mod overlay_control;
mod own_code;
mod pipeline;
mod prepared;
mod printing;
mod provenance;
mod reference_times;
mod stopped;
mod syllabus_notes;
mod syntax_hints;
mod unfinished;
mod verdict;
mod wording;

pub use batch::{BatchError, grade_all};
pub use build_context::BuildContext;
pub use debug_build::{DebugBuild, ReplayError};
pub use examiner::{Examiner, digest_of};
pub use instances::notes;
pub use judge::{BuildError, BuildRequest, Built, HIDDEN, TestBinary, build, run, runner_spec};
pub use options::{Options, Step};
pub use own_code::add_backtraces_and_commands;
pub use pipeline::{admit, grade, grade_ours};
pub use prepared::{Prepared, PreparedError};
pub use provenance::now as provenance;
pub use stopped::Stopped;
pub use syllabus_notes::note_other_version;
pub use verdict::{scored_anew, with_student_tests};

pub use crate::run::{Case, NegativeControls};

#[cfg(test)]
mod tests;
