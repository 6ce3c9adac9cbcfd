//! Reads the files that a course may leave out.

use std::io::ErrorKind;
use std::path::Path;

use verdict::course::CourseError;

/// Returns the text of a file, or `None` if it does not exist.
pub(crate) fn read(path: &Path) -> Result<Option<String>, CourseError> {
    match rules::text::read(path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(CourseError::Unreadable {
            path: path.to_owned(),
            fault: format!("cannot be read: {error}"),
        }),
    }
}
