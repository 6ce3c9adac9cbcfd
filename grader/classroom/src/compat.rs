//! Items that Splitbrain no longer uses, kept for programs written against earlier releases.

use std::path::Path;
use std::time::Duration;

use grader::authoring::exam::Scope;
use grader::course::{Course, Exercise};
use platforms::feedback::FeedbackError;
use platforms::note::Note;

use crate::exam::{Exam, Papers, Printed};
use crate::feedback::write;
use crate::run::Run;
use crate::standings::Standings;
use crate::summary::{Concerns, summary_with_concerns};

/// Formats the summary of a run. `standings` covers the run's exercises. `all` covers the whole
/// gradebook, because new rules can change the points in any exercise.
#[must_use]
pub fn summary(run: &Run, standings: &[Standings], all: &[Standings], took: Duration) -> String {
    summary_with_concerns(run, standings, all, took, Concerns::default())
}

/// Writes all feedback to a folder or zip in the layout that the platform imports. If one of the
/// `lists` is Moodle's worksheet, it supplies the folder names. In a folder, the students' earlier
/// feedback on the same exercises is replaced, even if its name has changed.
///
/// # Errors
///
/// A file cannot be written.
pub fn write_feedback(
    run: &Run,
    standings: &[Standings],
    lists: &[impl AsRef<Path>],
    to: &Path,
) -> Result<Vec<Note>, FeedbackError> {
    write(run, standings, &|_, entry| Ok(entry.clone()), lists, to)
}

impl Exam {
    /// Draws the sheets from the `seed` and the students' ids, for a class that knows the
    /// exercise's prerequisites.
    ///
    /// # Errors
    ///
    /// The simulation does not build, or its stories yield too few questions.
    pub fn papers(
        &self,
        course: &Course,
        exercise: &Exercise,
        seed: &str,
    ) -> Result<Papers, String> {
        let scope = Scope::of_exercise(course.outline(), &exercise.name);
        let papers = self.papers_after(&Printed::default(), course, exercise, seed, &scope);
        papers.map_err(|error| error.to_string())
    }
}
