//! Recognises the feedback of version 0.1.0 by its wording, because it has no stamp.

/// Whether a Markdown file of version 0.1.0 is about this exercise. A correction without a
/// submission names none.
pub(super) fn is_report_on(exercise: &str, markdown: &str) -> bool {
    let origin = format!("{exercise} from ");
    let mut lines = markdown.lines();
    lines.any(|line| line.replace('\\', "").starts_with(&origin))
}

/// Whether files without a stamp begin and end as version 0.1.0 wrote them.
pub(super) fn looks_unchanged(markdown: &str, page: &str) -> bool {
    let beginnings = ["**Your grade: ", "## Test results of your group"];
    beginnings.iter().any(|start| markdown.starts_with(start))
        && markdown.ends_with("</sub>\n")
        && page.starts_with("<!DOCTYPE html>")
        && page.ends_with("</main></body></html>")
}
