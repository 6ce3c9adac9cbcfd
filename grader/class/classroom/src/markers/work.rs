//! Writes a folder with the code and the documents of each attempt that the markers have to read.
//!
//! It has no manifest, build script or hidden file, so an editor that opens it runs nothing.

use std::collections::HashMap;
use std::io::{self, ErrorKind};
use std::path::{Component, Path};

use gradebook::Attempt;
use platforms::download::HandIn;
use verdict::private;
use verdict::submission::Documents;

use crate::assessments::marks::{code_of, submission_of};
use crate::opened::{Opened, replace_path};
use crate::order::Class;
use crate::results::Standings;
use crate::run::Run;

/// Returns the path of an attempt's folder, starting from the folder of the rules.
pub(super) fn folder(exercise: &str, attempt: &Attempt) -> String {
    let name = submission_of(attempt).chars().take(40);
    let name: String = name
        .map(|it| if it.is_alphanumeric() { it } else { '-' })
        .collect();
    format!("marking/{exercise}/{name}-{}", code_of(attempt))
}

/// Writes the missing folders for the submissions of a `run`, and never changes an existing one. Returns
/// a description of each that could not be written.
pub fn write_work(class: &Class<'_>, run: &Run, standings: &Standings) -> Vec<String> {
    let uploads: HashMap<&str, &HandIn> = run
        .hand_ins
        .iter()
        .map(|it| (it.label.as_str(), it))
        .collect();
    let mut problems = Vec::new();
    for attempt in standings.current().flat_map(|entry| &entry.marking.work) {
        let to = class
            .rules
            .beside(folder(&standings.exercise.name, attempt));
        if !to.exists()
            && let Some(upload) = uploads.get(attempt.verdict.submission.as_str())
            && let Err(error) =
                read(class, standings, upload, attempt).and_then(|files| write(&to, &files))
        {
            problems.push(format!("{} could not be written: {error}", to.display()));
        }
    }
    problems.dedup();
    problems
}

/// Reads the files of an `attempt` from the `upload`.
fn read(
    class: &Class<'_>,
    standings: &Standings,
    upload: &HandIn,
    attempt: &Attempt,
) -> io::Result<Documents> {
    let scratch = private::temp_dir()?;
    let exercises = std::slice::from_ref(&standings.exercise);
    let commit = upload.history.as_ref().and(attempt.commit.as_deref());
    let mut opened = Opened::at(class, exercises, upload, commit, scratch.path());
    let found = opened.submissions.pop().filter(|(exercise, submission)| {
        opened.digest(exercise, submission, &upload.label) == attempt.content
    });
    let Some((exercise, submission)) = found else {
        return Err(io::Error::other(
            "grade the download that has this attempt again",
        ));
    };

    let mut files = opened.documents.remove(&exercise.name).unwrap_or_default();
    match submission {
        Ok(submission) => {
            let sources = opened
                .test_files
                .remove(&exercise.name)
                .unwrap_or(submission.files);
            files.extend(sources.into_iter().map(|(path, text)| (path, text.into())));
        }
        Err(error) => {
            let why = replace_path(&error.to_string(), &opened.path, &upload.label);
            files.insert(
                "no code was found.txt".to_owned(),
                format!("{why}\n").into(),
            );
        }
    }
    Ok(files)
}

/// Writes the `files` into the new folder `to`, which appears only once it is complete.
fn write(to: &Path, files: &Documents) -> io::Result<()> {
    let partial = to.with_extension(format!("{}.tmp", std::process::id()));
    let written = files.iter().try_for_each(|(name, bytes)| {
        if !Path::new(name)
            .components()
            .all(|it| matches!(it, Component::Normal(_)))
        {
            return Err(io::Error::from(ErrorKind::InvalidFilename));
        }
        let path = partial.join(name);
        private::create_dir_all(&path.with_file_name(""))?;
        private::write(&path, bytes)
    });
    written
        .and_then(|()| std::fs::rename(&partial, to))
        .inspect_err(|_| {
            // The first error is the one to report.
            let _ = std::fs::remove_dir_all(&partial);
        })
}
