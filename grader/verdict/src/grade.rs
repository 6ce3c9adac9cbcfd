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
mod instances;
mod judge;
mod options;
mod overlay_control;
mod own_code;
mod pipeline;
mod prepared;
mod provenance;
mod reference_times;
mod stopped;
mod syntax_hints;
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
pub use verdict::{scored_anew, with_student_tests};

pub use crate::run::{Case, NegativeControls};

/// The name of [`BuildContext`] in version 0.1.0.
pub use build_context::BuildContext as Kit;
/// The name of [`BuildRequest`] in version 0.1.0.
pub use judge::BuildRequest as Order;
/// The name of [`TestBinary`] in version 0.1.0.
pub use judge::TestBinary as Ready;

#[doc(hidden)]
pub use BatchError as BatchFault;
#[doc(hidden)]
pub use BuildError as BuildFault;
#[doc(hidden)]
pub use PreparedError as PreparedFault;
#[doc(hidden)]
pub use ReplayError as ReplayFault;

#[cfg(test)]
mod tests;
