//! Identifies the code on which a stored result was measured.

use course::Exercise;
use source::Files;
use source::lexed::{Lexed, TokenKind};
use verdict::grade::digest_of;
use verdict::stage::Suite;

/// Hashes the tokens of the reference and the hidden tests, ignoring comments and white space.
pub(super) fn digest(reference: &Files, hidden: &Suite) -> String {
    let hidden = hidden.files.iter();
    let hidden = hidden.map(|(path, text)| (format!("hidden/{path}"), without_comments(text)));
    let sources = reference.iter();
    let sources = sources.map(|(path, text)| (path.clone(), without_comments(text)));
    let files: Files = sources.chain(hidden).collect();
    digest_of(&files)
}

/// Computes the [`digest`] from the exercise's files, or returns `None` if they cannot be read.
pub(super) fn current_digest(exercise: &Exercise) -> Option<String> {
    let reference = exercise.reference().ok()?.without_tests();
    let files = exercise.hidden_files().ok()?;
    let hidden = Suite::read(&files, &exercise.folder.join("hidden")).ok()?;
    Some(digest(&reference.texts(), &hidden))
}

fn without_comments(text: &str) -> String {
    let lexed = Lexed::new(text);
    let tokens = lexed.tokens().iter();
    let tokens = tokens.filter(|token| token.kind != TokenKind::Doc);
    let words: Vec<&str> = tokens.map(|token| &text[token.range.clone()]).collect();
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use test_support::fixtures::{files, library};

    use super::{Suite, digest_of};

    /// In both texts, `@` marks the places where the tests insert a comment.
    const REFERENCE: &str = "@pub struct A { @a: u8 } @#[cfg(test)] mod tests {}";
    const HIDDEN_TEST: &str = "@#[test] @fn t() { @check!(@\"// kept\"); }";

    fn digest(reference: &str, test: &str, comment: &str) -> String {
        let reference = library(&reference.replace('@', comment));
        let test = test.replace('@', comment);
        let hidden = files(&[("mod.rs", "mod a;"), ("a.rs", &test)]);
        let hidden = Suite::read(&hidden, "hidden".as_ref()).unwrap();
        super::digest(&reference.without_tests().texts(), &hidden)
    }

    #[test]
    fn editing_a_comment_does_not_outdate_the_record() {
        let recorded = digest(REFERENCE, HIDDEN_TEST, "");
        for comment in [
            "// a\n",
            "/// é \"b\"\n///\n",
            "/// c\r\n",
            "/* /* d */ */",
            "/** e */",
        ] {
            assert_eq!(
                digest(REFERENCE, HIDDEN_TEST, comment),
                recorded,
                "{comment}"
            );
        }
        for header in ["//! a\n//! é\n", "/*! b */"] {
            let reference = format!("{header}{REFERENCE}");
            let test = format!("{header}{HIDDEN_TEST}");
            assert_eq!(digest(&reference, &test, ""), recorded, "{header}");
        }
    }

    #[test]
    fn editing_code_or_a_string_outdates_the_record() {
        let recorded = digest(REFERENCE, HIDDEN_TEST, "");
        let reference = REFERENCE.replace("u8", "u16");
        assert_ne!(digest(&reference, HIDDEN_TEST, ""), recorded);
        let test = HIDDEN_TEST.replace("kept", "changed");
        assert_ne!(digest(REFERENCE, &test, ""), recorded);
    }

    /// Hashing anything else would outdate the records in every existing course.
    #[test]
    fn the_digest_covers_the_same_text_as_in_stored_records() {
        let hashed = files(&[
            ("src/lib.rs", "pub struct A { a : u8 }"),
            ("hidden/mod.rs", "mod a ;"),
            (
                "hidden/a.rs",
                "pub ( crate ) fn t ( ) { check ! ( \"// kept\" ) ; }",
            ),
        ]);
        assert_eq!(digest(REFERENCE, HIDDEN_TEST, ""), digest_of(&hashed));
    }
}
