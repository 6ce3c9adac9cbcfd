//! Finds similar submissions with copydetect, and saves the result for the class page.

mod corpus;
mod detector;
mod result;

use std::collections::btree_map::{BTreeMap, Entry};
use std::path::{Path, PathBuf};

use course::{Exercise, WhoseFault};
use gradebook::Rules;
use platforms::download::HandIn;
use platforms::roster::attribute;
use source::Files;
use source::deep_stack::on_a_deep_stack;
use starter::export::ExportError;

pub use result::{Pair, Similarity, Work, read, summary};

use crate::error::ClassError;
use crate::opened::Opened;
use crate::order::Class;
use corpus::Corpus;

/// Why a class was not compared.
#[derive(Debug, thiserror::Error)]
pub enum SimilarError {
    /// The class cannot be read.
    #[error(transparent)]
    Class(#[from] ClassError),
    /// The starter cannot be derived.
    #[error(transparent)]
    Starter(#[from] ExportError),
    /// The output folder contains unrelated files.
    #[error(
        "{} holds files that `similar` has not written; name another folder with `--to`",
        .0.display()
    )]
    Occupied(PathBuf),
    /// A file cannot be written.
    #[error("{} cannot be written: {error}", path.display())]
    Write {
        /// The file or folder.
        path: PathBuf,
        /// The underlying error.
        error: std::io::Error,
    },
    /// The detector is missing, or has failed.
    #[error(
        "the class is prepared in {}, but copydetect did not compare it: {cause}\n\
         install it with `pipx install copydetect`, and run the command again",
        folder.display()
    )]
    Detector {
        /// Where the prepared files are.
        folder: PathBuf,
        /// Python's error message.
        cause: String,
    },
    /// An earlier result cannot be read.
    #[error(
        "{} is not a result of `similar` ({cause}); run `similar` first, and name the folder \
         that it writes",
        path.display()
    )]
    NoResult {
        /// The file or folder.
        path: PathBuf,
        /// Why it cannot be read.
        cause: String,
    },
}

impl WhoseFault for SimilarError {
    fn is_usage(&self) -> bool {
        match self {
            Self::Class(error) => error.is_usage(),
            Self::Occupied(_) | Self::NoResult { .. } => true,
            _ => false,
        }
    }
}

/// The result of comparing a class.
#[derive(Debug)]
pub struct Compared {
    /// The result for each exercise that has submissions.
    pub exercises: Vec<Similarity>,
    /// The submissions that were not compared, each with the reason.
    pub left_out: Vec<String>,
}

/// What the submissions of a class are compared with, besides each other.
#[derive(Debug, Clone, Default)]
pub struct OtherWork {
    /// The downloads of earlier classes: folders or zips.
    pub earlier_terms: Vec<PathBuf>,
    /// Whether to compare with the reference solution.
    pub reference: bool,
}

/// Compares the submissions of each exercise with each other and with `others`. The first submission
/// of every pair is from `class`. Writes the sources and the result to a folder for each exercise in
/// `to`.
///
/// Fails if the class or the starter cannot be read, if the output folder holds unrelated files or
/// cannot be written, or if the detector is missing or fails. Unreadable submissions are listed in
/// [`Compared::left_out`] instead.
pub fn compare_among(
    class: &Class<'_>,
    others: &OtherWork,
    to: &Path,
) -> Result<Compared, SimilarError> {
    let prepared = on_a_deep_stack(|| prepare(class, others, to));
    let (corpora, left_out) =
        prepared.map_err(|error| ClassError::Scratch(std::io::Error::other(error)))??;
    let mut exercises = Vec::new();
    for corpus in corpora {
        let similarity = detector::compare(&corpus)?;
        result::write(&corpus.folder, &similarity)?;
        exercises.push(similarity);
    }
    Ok(Compared {
        exercises,
        left_out,
    })
}

fn prepare(
    class: &Class<'_>,
    others: &OtherWork,
    to: &Path,
) -> Result<(Vec<Corpus>, Vec<String>), SimilarError> {
    let exercises = class.named_exercises()?;
    let mut corpora = BTreeMap::new();
    let mut left_out = read_class(class, &exercises, &mut |exercise, owners, files| {
        let corpus = match corpora.entry(exercise.name.clone()) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => new.insert(Corpus::create(exercise, to)?),
        };
        corpus.add_submission(owners, files)
    })?;
    if corpora.is_empty() && class.exercises.is_empty() {
        return Err(ClassError::WhichExercise.into());
    }

    for path in &others.earlier_terms {
        // This term's rosters and rules do not apply to an earlier class.
        let earlier = Class {
            path,
            rosters: &[],
            rules: &Rules::default(),
            ..*class
        };
        let term = path.display();
        let mut added = 0;
        let unread = read_class(&earlier, &exercises, &mut |exercise, owners, files| {
            let Some(corpus) = corpora.get_mut(&exercise.name) else {
                return Ok(());
            };
            added += 1;
            corpus.add_other(format!("{owners} in {term}"), files)
        })?;
        left_out.extend(unread.iter().map(|reason| format!("{term}: {reason}")));
        if added == 0 {
            left_out.push(format!(
                "{term}: has no submission for the exercises of this class"
            ));
        }
    }

    for exercise in &exercises {
        if others.reference
            && let Some(corpus) = corpora.get_mut(&exercise.name)
        {
            let reference = exercise.reference().map_err(ClassError::from)?;
            corpus.add_other("the reference solution".to_owned(), &reference.texts())?;
        }
    }
    let corpora: Vec<Corpus> = corpora.into_values().collect();
    corpora.iter().try_for_each(Corpus::write_key)?;
    Ok((corpora, left_out))
}

type AddSubmission<'a> = dyn FnMut(&Exercise, String, &Files) -> Result<(), SimilarError> + 'a;

/// Calls `add` with each submission and the names of its students. Returns the submissions that
/// cannot be read, with the reasons.
fn read_class(
    class: &Class<'_>,
    exercises: &[Exercise],
    add: &mut AddSubmission<'_>,
) -> Result<Vec<String>, SimilarError> {
    let (roster, download) = class.open()?;
    let found = attribute(download, roster.as_ref());
    let unclear = found.unclear.iter().map(|unclear| &unclear.hand_in);
    let scratch = verdict::private::temp_dir().map_err(ClassError::Scratch)?;
    let mut left_out = Vec::new();
    for upload in found.hand_ins.iter().chain(unclear) {
        let opened = Opened::new(class, exercises, upload, scratch.path());
        let mut reasons = opened.problems();
        for (exercise, submission) in &opened.submissions {
            match submission {
                Ok(submission) => add(exercise, owners(upload), &submission.files)?,
                Err(_) => reasons.push(format!("has no readable sources of {}", exercise.name)),
            }
        }
        left_out.extend(
            reasons
                .iter()
                .map(|reason| format!("{}: {reason}", upload.label)),
        );
    }
    Ok(left_out)
}

fn owners(upload: &HandIn) -> String {
    let names = upload.members.iter().map(|member| member.name.as_str());
    let names: Vec<&str> = names.filter(|name| !name.is_empty()).collect();
    if names.is_empty() {
        upload.label.clone()
    } else {
        names.join(", ")
    }
}
