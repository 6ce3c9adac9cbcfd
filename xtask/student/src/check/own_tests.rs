//! Checks the tests that the student has written or edited. They get a separate build, like that of
//! `cargo test`, so that an error in them never counts against the solution.

use formats::catalogue::Exercise;
use processes::rerun::IsObsolete;
use source::Files;

use super::outcome::FailedTest;
use super::test_process::{self, TestBinary};
use crate::cargo::{self, Build, Diagnostic};
use crate::exit::Failure;
use crate::sources;
use crate::terminal::wrap;
use crate::workspace::Workspace;

/// The starter's declaration of the public tests, with all whitespace removed.
const MOUNT: &str = "#[cfg(test)]#[path=\"../public/mod.rs\"]modpublic;";

pub struct OwnTests<'a> {
    pub workspace: &'a Workspace,
    pub exercise: &'a Exercise,
    /// The exercise's files as they were given.
    pub given: &'a Files,
    pub library: &'a Files,
    /// The library with its tests blanked.
    pub solution: &'a Files,
}

impl OwnTests<'_> {
    /// Builds the student's tests, and returns notes about them. If the public tests were edited,
    /// the first failure is rerun, so that its line numbers and output match the student's version.
    pub fn check(
        &self,
        failed: &mut [FailedTest],
        is_obsolete: IsObsolete<'_>,
    ) -> Result<Vec<String>, Failure> {
        let package = &self.exercise.spec.package;
        let folder = self.workspace.folder(self.exercise);
        let edited: Vec<&str> = sources::edited(&folder, self.given)
            .filter(|path| path.starts_with("public/"))
            .collect();
        let has_tests_folder = !sources::all_files(&folder.join("tests")).is_empty();
        let mut notes = Vec::new();
        if !edited.is_empty() {
            let files = edited.join(", ");
            notes.push(format!(
                "You have changed {files}. This check uses the original public tests for its \
                 result."
            ));
        } else if !has_tests_folder && !self.has_tests_in_library() {
            return Ok(notes);
        }

        match cargo::build_tests(self.workspace.root(), package, has_tests_folder) {
            Ok(Build::Errors(errors)) => notes.extend(self.note_on(&errors)),
            Ok(Build::Binary(binary)) if !edited.is_empty() => {
                let tests = TestBinary {
                    program: test_process::program(&binary, self.workspace, self.exercise),
                    module: "public",
                };
                if let Some(first) = failed.first_mut()
                    && let Some(again) = tests.run(&first.test, is_obsolete)?
                {
                    first.cause = again.cause;
                    first.printed = again.printed;
                }
            }
            Ok(Build::Binary(_)) => {}
            Err(failure) => notes.push(format!(
                "Your own tests were not built: {}",
                failure.message
            )),
        }
        Ok(notes)
    }

    /// Whether blanking the tests has removed anything but the declaration of the public tests.
    fn has_tests_in_library(&self) -> bool {
        let dense = |text: &str| text.split_whitespace().collect::<String>();
        let mut pairs = self.library.values().zip(self.solution.values());
        pairs.any(|(all, solution)| dense(all).replace(MOUNT, "") != dense(solution))
    }

    /// Returns a note that quotes the first error in the student's tests, if there is one.
    fn note_on(&self, errors: &[Diagnostic]) -> Option<String> {
        let package = &self.exercise.spec.package;
        let first = errors.iter().find(|error| self.is_in_tests(error))?;
        let effect = match self.exercise.spec.student_tests_percent {
            Some(_) => {
                "Your solution keeps its points, but your tests are graded too, and tests that do \
                 not compile earn nothing."
            }
            None => "The grader ignores your tests, so this does not affect your grade.",
        };
        let text = format!(
            "Your own tests do not compile, but your solution does. {effect} `cargo test -p \
             {package}` shows all errors."
        );
        Some(format!("{}{}", wrap(&text, ""), first.rendered))
    }

    /// Whether the error is on a line of this exercise that is not part of the solution.
    fn is_in_tests(&self, error: &Diagnostic) -> bool {
        let folder = format!("crates/{}/", self.exercise.spec.package);
        let Some(path) = error.file.strip_prefix(&folder) else {
            return false;
        };
        let blanked = line_at(self.solution, path, error.line);
        blanked.is_none() || blanked != line_at(self.library, path, error.line)
    }
}

/// Returns a line of the file at `path`, counting from 1.
fn line_at<'a>(files: &'a Files, path: &str, number: usize) -> Option<&'a str> {
    files.get(path)?.lines().nth(number.checked_sub(1)?)
}
