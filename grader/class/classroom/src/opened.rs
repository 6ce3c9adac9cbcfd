//! Unpacks a student's upload, and finds the submission for each exercise in it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use course::Exercise;
use formats::version::Versions;
use gradebook::content;
use platforms::download::{DownloadError, HandIn};
use sha2::{Digest, Sha256};
use source::Files;
use verdict::grade::digest_of;
use verdict::submission::{self, Documents, Submission, SubmissionError};

use crate::order::Class;

/// The question about a submission whose exercise cannot be inferred.
pub(crate) const NO_EXERCISE: &str =
    "no folder in the submission is named after an exercise; name the exercise in the command";

/// The contents of one upload. Any unpacked files are removed on drop.
pub(crate) struct Opened<'a> {
    pub(crate) path: PathBuf,
    pub(crate) submissions: Vec<(&'a Exercise, Result<Submission, SubmissionError>)>,
    /// The student's own tests, for each exercise that grades them.
    pub(crate) test_files: BTreeMap<String, Files>,
    /// The student's documents, for each exercise with criteria that are marked by hand.
    pub(crate) documents: BTreeMap<String, Documents>,
    /// The versions that the submissions say they were written for.
    pub(crate) stated_versions: Versions,
    /// Problems that need the instructor's decision.
    pub(crate) questions: Vec<String>,
    /// Why this machine could not unpack the upload.
    pub(crate) fault: Option<String>,
    is_unpacked: bool,
}

impl<'a> Opened<'a> {
    /// Unpacks `upload` into `scratch` if necessary, and looks for the `exercises` in it.
    pub(crate) fn new(
        class: &Class<'_>,
        exercises: &'a [Exercise],
        upload: &HandIn,
        scratch: &Path,
    ) -> Self {
        Self::at(class, exercises, upload, None, scratch)
    }

    /// Works like [`new`](Self::new), but can open one `commit` of a repository's history.
    pub(crate) fn at(
        class: &Class<'_>,
        exercises: &'a [Exercise],
        upload: &HandIn,
        commit: Option<&str>,
        scratch: &Path,
    ) -> Self {
        let mut opened = Self {
            path: PathBuf::new(),
            submissions: Vec::new(),
            test_files: BTreeMap::new(),
            documents: BTreeMap::new(),
            stated_versions: Versions::new(),
            questions: Vec::new(),
            fault: None,
            is_unpacked: false,
        };
        match upload.lay_out(commit, scratch) {
            Ok(path) => {
                opened.is_unpacked = path.starts_with(scratch);
                opened.path = path;
                opened.read(class, exercises, &upload.label, commit.is_some());
            }
            Err(error @ DownloadError::Unwritable { .. }) => opened.fault = Some(error.to_string()),
            Err(error) => opened.questions.push(error.to_string()),
        }
        opened
    }

    /// Returns the questions and the fault, for a command that need not tell them apart.
    pub(crate) fn problems(&self) -> Vec<String> {
        self.questions.iter().chain(&self.fault).cloned().collect()
    }

    /// Returns the digest that identifies a `submission` as an attempt. An unreadable one has no
    /// files to hash, so its error message identifies it.
    pub(crate) fn digest(
        &self,
        exercise: &Exercise,
        submission: &Result<Submission, SubmissionError>,
        label: &str,
    ) -> String {
        let code = match submission {
            Ok(sources) => {
                let with_tests = self.test_files.get(&exercise.name);
                digest_of(with_tests.unwrap_or(&sources.files))
            }
            Err(error) => {
                let why = replace_path(&error.to_string(), &self.path, label);
                digest_of(&Files::from([(exercise.name.clone(), why)]))
            }
        };
        match self.documents.get(&exercise.name) {
            Some(documents) => content::join(&code, &digest_of_documents(documents)),
            None => code,
        }
    }

    /// Finds the `exercises`. If this `is_commit` of a history, it may be from before the student
    /// had an exercise or the chosen folder, so that neither needs to be there.
    fn read(&mut self, class: &Class<'_>, exercises: &'a [Exercise], label: &str, is_commit: bool) {
        let known = class.course.entries();
        let choice = class.rules.choice(label);
        let mut path = match choice {
            Some(inner) => self.path.join(inner),
            None => self.path.clone(),
        };
        let is_marked = |exercise: &Exercise| !class.rules.by_hand(&exercise.name).is_empty();
        let open = if exercises.iter().any(is_marked) {
            submission::HandIn::open_with_documents
        } else {
            submission::HandIn::open
        };
        let mut listed = open(&path);
        if is_commit && matches!(listed, Err(SubmissionError::NoSuchPath(_))) {
            path.clone_from(&self.path);
            listed = open(&path);
        }
        if let Err(SubmissionError::NoSuchPath(_)) = &listed {
            let mut folder = PathBuf::from(label);
            folder.extend(choice);
            return self.questions.push(format!(
                "the rules choose the folder `{}`, which this submission does not have; correct \
                 the entry under [choose]",
                folder.display()
            ));
        }

        let named_in = |listed: &submission::HandIn| {
            let named = listed.exercises(known);
            let wanted = exercises.iter().filter(|it| named.contains(&it.name));
            wanted.collect()
        };
        let wanted: Vec<&Exercise> = match &listed {
            // A commit with only other exercises is from before this one was handed out.
            Ok(listed) if is_commit && !listed.exercises(known).is_empty() => named_in(listed),
            // If the command names a single exercise, the upload need not name it.
            _ if class.exercises.len() == 1 => exercises.iter().collect(),
            Ok(listed) => named_in(listed),
            Err(_) => Vec::new(),
        };
        if wanted.is_empty() && !(is_commit && listed.is_ok()) {
            self.questions.push(match &listed {
                Ok(_) => NO_EXERCISE.to_owned(),
                Err(error) => replace_path(&error.to_string(), &self.path, label),
            });
        }

        for exercise in wanted {
            let mut submission = match &listed {
                Ok(listed) => listed
                    .submission(&exercise.name, known)
                    .and_then(|submission| {
                        if exercise.spec.student_tests_percent.is_some() {
                            self.test_files.insert(
                                exercise.name.clone(),
                                listed.test_files(&exercise.name, known)?,
                            );
                        }
                        if let Some(version) = listed.stated_version(&submission) {
                            self.stated_versions.insert(exercise.name.clone(), version);
                        }
                        Ok(submission)
                    }),
                Err(error) => Err(error.clone()),
            };
            if is_marked(exercise) {
                // A commit without the exercise's folder has the documents of other exercises.
                let documents = match &listed {
                    Ok(listed) if submission.is_ok() || !is_commit => {
                        listed.documents(submission.as_ref().ok())
                    }
                    _ => Ok(Documents::new()),
                };
                match documents {
                    Ok(documents) => {
                        if let Ok(Submission { ignored, .. }) = &mut submission {
                            ignored.retain(|it| !documents.keys().any(|path| path.starts_with(it)));
                        }
                        self.documents.insert(exercise.name.clone(), documents);
                    }
                    Err(error) => {
                        self.fault = Some(replace_path(&error.to_string(), &self.path, label));
                        continue;
                    }
                }
            }
            match &submission {
                Err(SubmissionError::Ambiguous { candidates, .. }) => self
                    .questions
                    .push(ask_which_folder(exercise, candidates, &path)),
                _ => self.submissions.push((exercise, submission)),
            }
        }
    }
}

impl Drop for Opened<'_> {
    fn drop(&mut self) {
        if self.is_unpacked {
            // If this fails, the files are removed later with the scratch folder.
            let _ =
                std::fs::remove_dir_all(&self.path).or_else(|_| std::fs::remove_file(&self.path));
        }
    }
}

/// Hashes the `documents`, or returns an empty text if there are none. Their names and line endings are
/// left out, because platforms and git change those.
fn digest_of_documents(documents: &Documents) -> String {
    if documents.is_empty() {
        return String::new();
    }
    let digests = documents.values().map(|bytes| {
        let text = formats::text::decode(bytes);
        let digest = Sha256::digest(text.as_ref().map_or(&bytes[..], |text| text.as_bytes()));
        (BASE64_STANDARD.encode(digest), String::new())
    });
    digest_of(&digests.collect())
}

/// Asks the instructor which of several folders to grade.
fn ask_which_folder(exercise: &Exercise, candidates: &[PathBuf], path: &Path) -> String {
    let inner = candidates.iter().map(|candidate| {
        let inner = candidate.trim_prefix(path);
        format!("`{}`", inner.display())
    });
    format!(
        "{} folders could be the solution of `{}`, and their sources differ: {}; name the one to \
         grade under [choose] in class.toml",
        candidates.len(),
        exercise.name,
        inner.collect::<Vec<_>>().join(", ")
    )
}

/// Replaces the temporary `path` in a message with the submission's name in the download.
pub(crate) fn replace_path(text: &str, path: &Path, label: &str) -> String {
    text.replace(&*path.to_string_lossy(), label)
}
