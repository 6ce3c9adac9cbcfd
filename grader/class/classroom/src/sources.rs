//! Reads each student's sources from a download, without grading them.

use std::collections::HashMap;
use std::path::Path;

use course::Exercise;
use gradebook::Attempt;
use platforms::download::HandIn;
use platforms::person::{Id, Person};
use platforms::roster::attribute;
use source::Files;

use crate::error::ClassError;
use crate::opened::{Opened, replace_path};
use crate::order::Class;
use crate::results::Standings;

/// What some students have submitted for one exercise.
pub struct Sources {
    /// Each student's sources, or the reason why there are none.
    pub submissions: Vec<Result<Files, String>>,
    /// The submissions whose authors are unclear, one line each.
    pub unclear: Vec<String>,
}

impl Sources {
    /// Reads the submissions of the `students`, in order, for the one exercise that `class` names.
    /// If a student has an attempt that counts in the `standings`, only its code will do.
    ///
    /// Fails if the download cannot be read, but not if a single submission cannot.
    pub fn read(
        class: &Class<'_>,
        students: &[Person],
        standings: Option<&Standings>,
    ) -> Result<Self, ClassError> {
        let exercises = class.named_exercises()?;
        let (roster, download) = class.open()?;
        let found = attribute(download, roster.as_ref());
        let unclear = found
            .unclear
            .iter()
            .map(|unclear| format!("{}: {}", unclear.hand_in.label, unclear.why))
            .collect();

        let scratch = verdict::private::temp_dir().map_err(ClassError::Scratch)?;
        let mut by_id: HashMap<&Id, Vec<&HandIn>> = HashMap::new();
        for upload in &found.hand_ins {
            for id in upload.counts_for().flat_map(|member| &member.ids) {
                by_id.entry(id).or_default().push(upload);
            }
        }

        let mut submissions = Vec::new();
        for student in students {
            let is_student = |person: &Person| student.ids.iter().all(|id| person.ids.contains(id));
            let candidates = student.ids.first().and_then(|id| by_id.get(id));
            let mut candidates = candidates.into_iter().flatten();
            let upload = candidates.find(|upload| upload.counts_for().any(is_student));
            let mut graded = standings.into_iter().flat_map(Standings::submitted);
            let is_known_as = |ids: &[Id]| student.lasting_ids().any(|id| ids.contains(id));
            let counting = graded.find(|(entry, _)| is_known_as(&entry.student.person.ids));
            let counting = counting.map(|(_, standing)| &standing.attempt);
            submissions.push(match upload {
                Some(upload) => read_sources(class, &exercises, upload, counting, scratch.path()),
                None => Err("no submission was found".to_owned()),
            });
        }
        Ok(Self {
            submissions,
            unclear,
        })
    }
}

/// Returns the sources that `upload` has for the exercise, or the reason why it has none.
fn read_sources(
    class: &Class<'_>,
    exercises: &[Exercise],
    upload: &HandIn,
    counting: Option<&Attempt>,
    scratch: &Path,
) -> Result<Files, String> {
    let commit = counting.and_then(|attempt| attempt.commit.as_deref());
    let mut opened = Opened::at(class, exercises, upload, commit, scratch);
    let found = opened.submissions.pop();
    if let (Some(attempt), Some((exercise, submission))) = (counting, &found)
        && opened.digest(exercise, submission, &upload.label) != attempt.content
    {
        return Err(format!(
            "attempt {} counts, but this download has other code; grade the download if it is new, \
             or else pass the one with that attempt",
            attempt.number
        ));
    }
    match found {
        Some((_, Ok(submission))) => Ok(submission.files),
        Some((_, Err(error))) => Err(replace_path(
            &error.to_string(),
            &opened.path,
            &upload.label,
        )),
        None => Err(opened.problems().join("; ")),
    }
}
