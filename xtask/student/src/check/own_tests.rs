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
    /// Reruns a `failed` test if the public tests were edited, so that its line numbers and output
    /// match the student's version.
    pub fn rerun_if_edited(
        &self,
        failed: &mut FailedTest,
        is_obsolete: IsObsolete<'_>,
    ) -> Result<(), Failure> {
        if !self.edited_public_tests().is_empty()
            && let Ok(Build::Binary(binary)) = self.build()
        {
            let tests = TestBinary {
                program: test_process::program(&binary, self.workspace, self.exercise),
                module: "public",
            };
            if let Some(again) = tests.run(&failed.test, is_obsolete)? {
                failed.cause = again.cause;
                failed.printed = again.printed;
            }
        }
        Ok(())
    }

    /// Builds the student's tests, and returns notes about them.
    pub fn check(&self) -> Vec<String> {
        let edited = self.edited_public_tests();
        let mut notes = Vec::new();
        if !edited.is_empty() {
            let files = edited.join(", ");
            notes.push(format!(
                "You have changed {files}. This check uses the original public tests for its \
                 result."
            ));
        } else if !self.has_tests_folder() && !self.has_tests_in_library() {
            return notes;
        }

        match self.build() {
            Ok(Build::Errors(errors)) => notes.extend(self.note_on(&errors)),
            Ok(Build::Binary(_)) => {}
            Err(failure) => notes.push(format!(
                "Your own tests were not built: {}",
                failure.message
            )),
        }
        notes
    }

    fn build(&self) -> Result<Build, Failure> {
        let package = &self.exercise.spec.package;
        cargo::build_tests(self.workspace.root(), package, self.has_tests_folder())
    }

    fn edited_public_tests(&self) -> Vec<&str> {
        sources::edited(&self.workspace.folder(self.exercise), self.given)
            .filter(|path| path.starts_with("public/"))
            .collect()
    }

    fn has_tests_folder(&self) -> bool {
        let folder = self.workspace.folder(self.exercise).join("tests");
        !sources::all_files(&folder).is_empty()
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
