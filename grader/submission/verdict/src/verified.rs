//! Knows which reference solutions have passed `verify`, either at a release or on this machine.
//!
//! A reference is identified by a digest of its code. The released ones are listed in the course,
//! and each of the others has an empty file in the work folder.

use std::fs::{self, File};
use std::io;
use std::path::PathBuf;

use course::{Course, CourseError};
use proc_macro2::{Delimiter, Spacing, TokenStream, TokenTree};

use crate::grade::digest_of;
use crate::private;

/// The list of the released references, relative to the course's root.
pub const RELEASED: &str = "spec/verified.txt";

/// An exercise's reference solution, as it was when it was read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reference {
    exercise: String,
    digest: String,
}

impl Reference {
    /// Reads the reference of the exercise whose package is `exercise`.
    ///
    /// Fails if one of its files cannot be read.
    pub fn read(course: &Course, exercise: &str) -> Result<Self, CourseError> {
        let files = course.reference_files(exercise)?.into_iter();
        let code = files.map(|(path, text)| (path, code_of(&text)));
        Ok(Self {
            exercise: exercise.to_owned(),
            digest: digest_of(&code.collect()),
        })
    }

    /// Returns the package of the reference's exercise.
    pub fn exercise(&self) -> &str {
        &self.exercise
    }

    /// Whether this code has passed `verify`. If a record cannot be read, it has not.
    pub fn is_verified(&self, course: &Course) -> bool {
        let released = fs::read_to_string(course.root().join(RELEASED)).unwrap_or_default();
        released.split_whitespace().any(|word| word == self.digest)
            || folder(course).join(&self.digest).is_file()
    }

    /// Records on this machine that this code has passed `verify`.
    ///
    /// Fails if the work folder cannot be written.
    pub fn remember(&self, course: &Course) -> io::Result<()> {
        private::create_dir_all(&folder(course))?;
        private::write(&folder(course).join(&self.digest), "")
    }

    /// Waits until no other process is verifying this exercise. Closing the file lets the next in.
    ///
    /// Fails if the work folder cannot be written.
    pub fn lock(&self, course: &Course) -> io::Result<File> {
        private::create_dir_all(&folder(course))?;
        let path = folder(course).join(format!("{}.lock", self.exercise));
        private::lock(&path, &format!("verifying `{}`", self.exercise))
    }
}

/// Returns the text of a [`RELEASED`] with those of the `exercises` whose references are verified.
///
/// Fails if a reference cannot be read.
pub fn list(course: &Course, exercises: &[&str]) -> Result<String, CourseError> {
    let mut text =
        "# These references have passed `verify`. Only a release rewrites this file.\n".to_owned();
    for exercise in exercises {
        let reference = Reference::read(course, exercise)?;
        if reference.is_verified(course) {
            text += &format!("{}  {exercise}\n", reference.digest);
        }
    }
    Ok(text)
}

fn folder(course: &Course) -> PathBuf {
    course.work_folder().join("verified")
}

/// Returns the code of a file without its layout and comments, or all of it if it is not Rust.
fn code_of(text: &str) -> String {
    let text = text.replace("\r\n", "\n");
    let Ok(tokens) = text.parse() else {
        return text;
    };
    let mut code = String::new();
    write_tokens(tokens, &mut code);
    code
}

fn write_tokens(tokens: TokenStream, code: &mut String) {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    let mut rest = tokens.as_slice();
    while let [token, others @ ..] = without_doc_comments(rest) {
        match token {
            TokenTree::Group(group) => {
                let (open, close) = match group.delimiter() {
                    Delimiter::Parenthesis => ('(', ')'),
                    Delimiter::Bracket => ('[', ']'),
                    Delimiter::Brace | Delimiter::None => ('{', '}'),
                };
                code.push(open);
                write_tokens(group.stream(), code);
                code.push(close);
            }
            TokenTree::Punct(punct) if punct.spacing() == Spacing::Joint => {
                code.push(punct.as_char());
            }
            _ => *code += &format!("{token} "),
        }
        rest = others;
    }
}

/// Skips the doc comments at the start of `tokens`. The lexer has turned them into attributes.
fn without_doc_comments(mut tokens: &[TokenTree]) -> &[TokenTree] {
    use TokenTree::{Group, Ident, Punct};

    while let [Punct(hash), Group(attribute), rest @ ..]
    | [Punct(hash), Punct(_), Group(attribute), rest @ ..] = tokens
        && hash.as_char() == '#'
        && matches!(attribute.stream().into_iter().next(), Some(Ident(name)) if name == "doc")
    {
        tokens = rest;
    }
    tokens
}

#[cfg(test)]
mod tests {
    use std::fs;

    use course::Course;
    use test_support::files::Folder;

    use super::{RELEASED, Reference, code_of, list};

    const NODES: &str = "crates/quorum/src/nodes.rs";

    #[test]
    fn layout_and_comments_are_not_code() {
        let commented =
            "//! Votes.\r\n/// Half.\r\nfn half() {\r\n    // Round down.\r\n    n/2\r\n}";
        assert_eq!(code_of(commented), code_of("fn half() { n / 2 }"));
        for (one, other) in [
            ("n / 2", "n / 3"),
            ("(a + b) * c", "a + (b * c)"),
            ("a && b", "a & &b"),
            ("\"a b\"", "\"a  b\""),
            ("#[cfg(test)] fn f() {}", "fn f() {}"),
            ("fn f() { 1", "fn f() { 2"),
        ] {
            assert_ne!(code_of(one), code_of(other));
        }
    }

    #[test]
    fn a_changed_reference_is_listed_only_once_it_has_been_verified() {
        let folder = Folder::tiny_course();
        let course = Course::find(folder.path()).unwrap();
        let reference = || Reference::read(&course, "quorum").unwrap();
        let is_listed = || list(&course, &["quorum"]).unwrap().contains("  quorum\n");
        assert!(is_listed(), "{RELEASED} lacks {:?}", reference());

        folder.write("crates/quorum/src/added.rs", "fn added() {}");
        assert!(!is_listed(), "a file was added");
        fs::remove_file(folder.join("crates/quorum/src/added.rs")).unwrap();

        folder.change(NODES, "nodes / 2 + 1", "1 + nodes / 2");
        assert!(!is_listed(), "a file was changed");
        reference().remember(&course).unwrap();
        assert!(is_listed());

        folder.change(NODES, "1 + nodes / 2", "nodes / 2");
        assert!(!is_listed(), "it was changed again");
    }
}
