//! Functions that only programs written for an earlier release call.

use rules::source::Files;

use super::suite::{Author, Suite, SuiteError};

impl Suite {
    /// Parses tests that a student has written. They may use glob imports, because they run against
    /// the course's own code.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Suite::read`], except for glob imports.
    pub fn of_student(files: &Files, folder: &std::path::Path) -> Result<Self, Vec<SuiteError>> {
        Self::read_by(Author::Student, files, folder)
    }
}
