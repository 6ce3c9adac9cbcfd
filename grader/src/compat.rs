//! The names that programs written for earlier releases use.

pub use ::authoring as author;
pub use ::verdict::output_file as outlet;

pub(crate) mod run {
    pub use rules::source::Place;
    pub use verdict::run::{
        ReferenceTimes as Paces, ShortenedBecause as Haste, Status as TestOutcome,
        TestDeadlines as Patience, TestResult as TestRun,
    };
}
