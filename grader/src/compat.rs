//! The names that programs written for earlier releases use.

pub use ::authoring as author;
pub use ::verdict::output_file as outlet;

pub(crate) mod run {
    pub use rules::source::Place;
    pub use verdict::run::{
        ReferenceTimes as Paces, ShortenedBecause as Haste, Status as TestOutcome,
        TestDeadlines as Patience, TestResult as TestRun,
    };

    /// Returns whether a test's message says that the time for the whole submission ran out. New
    /// code should read [`verdict::run::TestResult::shortened`] instead.
    #[must_use]
    pub fn ended_with_all(message: &str) -> bool {
        message.contains("because the time for the whole submission was used up")
    }
}
