//! Removes the traces of tests and authoring markers from the course's sources.

use source::Files;
use starter::derive::is_marker;

/// Tidies all `files`, whose tests must already be blanked out.
pub(crate) fn tidy_all(files: &Files) -> Files {
    files
        .iter()
        .map(|(path, text)| (path.clone(), tidy(text)))
        .collect()
}

/// Removes blanked lines, starter markers and the comments of mutants.
pub(crate) fn tidy(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut is_gap = false;
    for whole in text.lines() {
        let line = whole
            .find("// MUTANT")
            .map_or(whole, |at| whole[..at].trim_end());
        let bare = line.trim();
        if bare.is_empty() && !whole.is_empty() || is_marker(bare) {
            is_gap = true;
            continue;
        }
        // A removal must not leave two blank lines in a row, or one at the start of the file.
        if is_gap && bare.is_empty() && (out.is_empty() || out.ends_with("\n\n")) {
            continue;
        }
        is_gap &= bare.is_empty();
        out.push_str(line);
        out.push('\n');
    }
    out.truncate(out.trim_end().len());
    out.push('\n');
    out
}

#[cfg(test)]
mod tests {
    use super::tidy;

    #[test]
    fn removed_tests_and_markers_leave_no_trace() {
        let text = "//! Who.\n\n            \n    \n\n      \nmod a;\n\n// given\nfn b() {\n    \
                    // solution\n    c(); // MUTANT: why\n    // MUTANT: gone\n}\n\n  \n";
        assert_eq!(tidy(text), "//! Who.\n\nmod a;\n\nfn b() {\n    c();\n}\n");
    }
}
