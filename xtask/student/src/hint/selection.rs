//! Reads from a public test's doc comment which of its section's hints fit it.
//!
//! The comment begins like `Section 1.5, hint 2.`, `Section 1.5, hints 1 and 3.` or
//! `Section 1.5, no hint.` After a plain `Section 1.5.`, all hints fit.

use rules::catalogue::selected_hints;
use rules::source::Files;

/// Returns the numbers of the hints that the test selects, or `None` if it makes no selection.
/// `files` are the exercise's files, and `test` is a name like `file::function`.
pub fn hint_numbers(files: &Files, test: &str) -> Option<Vec<usize>> {
    let (module, function) = test.rsplit_once("::")?;
    let source = files.get(&format!("public/{}.rs", module.replace("::", "/")))?;
    let (before, _) = source.split_once(&format!("fn {function}("))?;
    let (_, comment) = before.rsplit_once("/// Section ")?;
    selected_hints(comment.lines().next()?)
}

#[cfg(test)]
mod tests {
    use super::selected_hints as parse;

    #[test]
    fn only_the_first_sentence_selects_hints() {
        assert_eq!(parse("1.5, hint 2. Node 3 votes."), Some(vec![2]));
        assert_eq!(parse("1.12, hints 1, 2 and 4."), Some(vec![1, 2, 4]));
        assert_eq!(parse("1.5, no hint."), Some(Vec::new()));
        assert_eq!(parse("1.7. hints wait for node 2."), None);
        assert_eq!(parse("1.7, with 3 nodes."), None);
    }
}
