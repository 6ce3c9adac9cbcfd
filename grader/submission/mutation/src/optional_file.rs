//! Reads the files that a course may leave out.

use std::io::ErrorKind;
use std::path::Path;

use course::CourseError;

/// Returns the text of a file, or `None` if it does not exist.
pub fn read(path: &Path) -> Result<Option<String>, CourseError> {
    match formats::text::read(path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(CourseError::Unreadable {
            path: path.to_owned(),
            fault: format!("cannot be read: {error}"),
        }),
    }
}
