//! Tells the documents that a student has written from the other files in an exercise's folder.

use super::is_supplied;

/// The maximum size of a document, in bytes.
pub const LARGEST_DOCUMENT: u64 = 32 << 20;

/// How the names of code, settings, archives, backups and the files of tools end.
const OTHER_ENDINGS: &str = ".rs .toml .lock .zip .tar .tgz .gz .7z .rar .xz .bz2 .zst ~ # .bak \
    .bk .old .orig .rej .swp .tmp .log .aux .iml .profraw .proptest-regressions thumbs.db desktop.ini";
const OTHER_FOLDERS: [&str; 3] = ["feedback", "proptest-regressions", "target"];

/// Returns whether `path`, relative to an exercise's folder, is a file for markers to read besides the
/// code. Any format counts, so that no work is lost, but the course's files and feedback do not.
pub fn is_document(path: &str) -> bool {
    let lower = path.to_lowercase();
    let mut parts = lower.split('/');
    let name = parts.next_back().unwrap_or_default();
    let is_feedback =
        name.contains("feedback") && (name.ends_with(".md") || name.ends_with(".html"));
    !(is_supplied(path)
        || is_feedback
        || name.starts_with(['.', '~'])
        || OTHER_ENDINGS
            .split(' ')
            .any(|ending| name.ends_with(ending))
        || parts.any(|folder| folder.starts_with('.') || OTHER_FOLDERS.contains(&folder)))
}

#[cfg(test)]
mod tests {
    use super::is_document;

    #[test]
    fn only_what_the_student_wrote_for_readers_is_a_document() {
        for path in [
            "DESIGN.md",
            "DESIGN",
            "docs/README.md",
            "docs/Bild 1.PNG",
            "model.tla",
        ] {
            assert!(is_document(path), "{path}");
        }
        for path in [
            "README.md",
            "stories/split.story",
            "tests/mine.rs",
            "FEEDBACK.md",
            "ada_1_901_feedback.html",
            "feedback/points.txt",
            "DESIGN.md~",
            "~$design.docx",
            ".idea/workspace.xml",
            "Thumbs.db",
            "quorum.zip",
        ] {
            assert!(!is_document(path), "{path}");
        }
    }
}
