//! Compares a quotation in the manual with the text that it was taken from.

/// Asserts that `quotation` shows the `actual` text, and leaves something out only where it has `…`.
#[track_caller]
pub fn assert_quoted(quotation: &str, actual: &str) {
    let [quoted, lines] =
        [quotation, actual].map(|it| it.lines().map(str::trim_end).collect::<Vec<_>>());
    assert!(
        is_quoted(&quoted, &lines),
        "the manual shows\n{quotation}\n\nbut today's text is\n{actual}"
    );
}

/// Returns whether `actual` consists of the lines of `quotation`, in which a line `…` replaces any
/// number of lines, and a `…` at the end of a line replaces the rest of it.
fn is_quoted(quotation: &[&str], actual: &[&str]) -> bool {
    match quotation {
        [] => actual.is_empty(),
        [first, rest @ ..] if first.trim() == "…" => {
            (0..=actual.len()).any(|skipped| is_quoted(rest, &actual[skipped..]))
        }
        [first, rest @ ..] => {
            let matches = |line: &&str| {
                let is_cut = |start| line.starts_with(start);
                line == first || first.strip_suffix('…').is_some_and(is_cut)
            };
            actual.first().is_some_and(matches) && is_quoted(rest, &actual[1..])
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quotation_may_leave_out_lines_only_where_it_says_so() {
        assert!(is_quoted(&["…", "b", "…", "d"], &["a", "b", "c", "d"]));
        assert!(!is_quoted(&["…", "b", "d"], &["a", "b", "c", "d"]));
        assert!(!is_quoted(&["…", "c", "…", "b"], &["a", "b", "c", "d"]));
    }
}
