//! What tells a student's attempts apart: the digest of the code and, where people mark the work, that
//! of its documents.
//!
//! The content is `CODE` if nobody has looked for documents, `CODE+` if there were none, and otherwise
//! `CODE+DOCUMENTS`.

/// Joins the digests of the code and of the documents. The latter is empty if there are none.
pub fn join(code: &str, documents: &str) -> String {
    format!("{code}+{documents}")
}

/// Returns the digests of the code and of the documents. The latter is empty if none are known.
pub fn split(content: &str) -> (&str, &str) {
    content.split_once('+').unwrap_or((content, ""))
}
