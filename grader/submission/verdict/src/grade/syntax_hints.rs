//! Recognises syntax errors that were introduced by editors, word processors or version control.
//! The parser's own message for these, "cannot parse string into token stream", would not help a
//! student.

/// An explanation for stray text in a source file, such as a merge conflict marker.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SyntaxHint {
    /// The line, counted from 1.
    pub(super) line: usize,
    /// The column, counted from 1.
    pub(super) column: usize,
    /// A description of the stray text.
    pub(super) message: String,
    /// Instructions for fixing it.
    pub(super) remedy: &'static str,
}

/// Explains the syntax error at `line` and `column` of `text`, if it has a known cause.
pub(super) fn explain(text: &str, line: usize, column: usize) -> Option<SyntaxHint> {
    merge_conflict(text).or_else(|| foreign_character(text, line, column))
}

fn merge_conflict(text: &str) -> Option<SyntaxHint> {
    let mut lines = text.lines().enumerate();
    let (index, line) = lines.find(|(_, line)| line.starts_with("<<<<<<< "))?;
    lines.find(|(_, line)| line.starts_with(">>>>>>> "))?;
    Some(SyntaxHint {
        line: index + 1,
        column: 1,
        message: format!("an unresolved merge conflict begins here (`{line}`)"),
        remedy: "keep the version that you want, and delete the lines that begin with <<<<<<<, \
                 ======= and >>>>>>>",
    })
}

fn foreign_character(text: &str, line: usize, column: usize) -> Option<SyntaxHint> {
    let row = text.lines().nth(line.checked_sub(1)?)?;
    let found = row.chars().nth(column.checked_sub(1)?)?;
    let (name, remedy) = match found {
        '\u{201c}' | '\u{201d}' | '\u{201e}' | '\u{ab}' | '\u{bb}' => (
            "a typographic quotation mark",
            "replace it with \", and use a code editor: word processors and chat programs \
             change quotation marks",
        ),
        '\u{2018}' | '\u{2019}' | '\u{201a}' | '\u{b4}' => (
            "a typographic apostrophe",
            "replace it with ', and use a code editor: word processors and chat programs change \
             apostrophes",
        ),
        '\u{2010}'..='\u{2015}' | '\u{2212}' => ("a typographic dash", "replace it with -"),
        '\u{1b}' => (
            "a terminal colour code",
            "copy the text from the editor, not from a terminal",
        ),
        '\u{2026}' => ("an ellipsis", "replace it with .. or ..."),
        '\u{a0}' | '\u{2000}'..='\u{200d}' | '\u{202f}' | '\u{2060}' | '\u{feff}' => (
            "an invisible character that is not a space",
            "delete it, and type a space if one belongs there",
        ),
        _ => return None,
    };
    Some(SyntaxHint {
        line,
        column,
        message: format!("{name} (U+{:04X}) is not valid Rust here", found as u32),
        remedy,
    })
}

#[cfg(test)]
mod tests {
    use source::{Files, SourceTree};

    use super::{SyntaxHint, explain};

    /// The hint for the first syntax error of `text`.
    fn found(text: &str) -> Option<SyntaxHint> {
        let files = Files::from([("src/lib.rs".to_owned(), text.to_owned())]);
        let error = SourceTree::parse(&files).unwrap_err().remove(0);
        explain(text, error.line, error.column)
    }

    #[test]
    fn characters_of_a_word_processor_are_named_where_they_stand() {
        for (text, name, column) in [
            (
                "const A: &str = \u{201c}x\u{201d};",
                "quotation mark (U+201C)",
                17,
            ),
            (
                "const A: char = \u{2018}x\u{2019};",
                "apostrophe (U+2018)",
                17,
            ),
            ("const A: i64 = \u{2013}1;", "dash (U+2013)", 16),
            (
                "const\u{1b}[0m A: i64 = 1;",
                "terminal colour code (U+001B)",
                6,
            ),
            (
                "const\u{200b}A: i64 = 1;",
                "invisible character that is not a space (U+200B)",
                6,
            ),
        ] {
            let hint = found(text).unwrap_or_else(|| panic!("nothing is said of {text}"));
            assert!(hint.message.contains(name), "{}", hint.message);
            assert_eq!((hint.line, hint.column), (1, column), "{text}");
        }
    }

    #[test]
    fn an_open_merge_conflict_is_named_with_its_first_line() {
        let text = "fn a() {}\n<<<<<<< HEAD\nfn b() {}\n=======\nfn c() {}\n>>>>>>> theirs\n";
        let hint = found(text).unwrap();
        assert_eq!(hint.line, 2);
        assert!(hint.message.contains("merge conflict"), "{}", hint.message);
    }

    #[test]
    fn an_ordinary_error_is_none() {
        assert_eq!(found("fn a( {}"), None);
    }
}
