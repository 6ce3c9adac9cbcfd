//! Names that exist only for programs written against an earlier release.

use crate::failure::Record;

impl Record {
    #[doc(hidden)]
    #[must_use]
    pub fn split_told(stderr: &str, secret: &str) -> (String, Option<String>) {
        Self::extract_grader_message(stderr, secret)
    }
}
