//! Generates the platform's download for one exercise.

use std::path::Path;

use course::Course;

use crate::error::SimulationError;
use crate::expected::{ExerciseExpectations, ExpectedHandIn};
use crate::kind::Kind;
use crate::packing::Packer;
use crate::random::Random;
use crate::student::Student;
use crate::submission::{RawFiles, Submission};
use crate::work::Generator;
use crate::writer::DownloadWriter;
use crate::{Download, Plan, Platform, calendar, canvas, deck, moodle};

/// The share of students who upload a second time, which makes Canvas rename their files.
const REUPLOAD_PERCENT: usize = 15;

/// Writes the download and the roster for `package` into the folder `to`.
pub(crate) fn write(
    course: &Course,
    plan: &Plan,
    students: &[Student],
    package: &str,
    to: &Path,
) -> Result<(Download, ExerciseExpectations), SimulationError> {
    let exercise_index = course
        .entries()
        .iter()
        .position(|entry| entry.package == package);
    let due = calendar::due(exercise_index.unwrap_or(0));
    let generator = Generator::open(course, plan.seed, package)?;
    let mut ids = PlatformIds::new(plan, package);
    let mut writer = DownloadWriter::open(to, package, plan.zip)?;

    // Generate and pack each student's submission.
    let mut submissions = Vec::new();
    let mut worksheet_rows = Vec::new();
    for (index, student) in students.iter().enumerate() {
        let (submission, copied_from) = own_or_copied(&generator, plan, students, index);
        let random = &mut Random::new(plan.seed, &["packing", package, &index.to_string()]);
        let time = calendar::draw_submission_time(due, random);
        let late = time > due;
        let mut expected = ExpectedHandIn {
            student: student.student_number.clone(),
            platform_id: ids.next_id(student),
            places: Vec::new(),
            handed_in: None,
            late: false,
            kind: submission.kind,
            detail: submission.detail.clone(),
            packing: None,
            copied_from,
            answer: submission.answer.clone(),
        };
        let has_submitted = submission.kind != Kind::Nothing;
        if has_submitted {
            let mut packer = Packer {
                platform: plan.platform,
                time,
                random,
            };
            let upload = packer.pack(submission);
            expected.handed_in = Some(time.to_string());
            expected.late = late;
            expected.packing = Some(upload.form);
            let (files, places) =
                ids.rename_uploads(student, &expected.platform_id, late, upload.uploads);
            expected.places = places;
            writer.put(&files, time)?;
        }
        worksheet_rows.push(moodle::Row {
            student,
            participant: expected.platform_id.clone(),
            submitted_at: has_submitted.then_some(time),
        });
        submissions.push(expected);
    }

    // Write the roster.
    let roster_name = format!("{package}.csv");
    let roster = to.join(&roster_name);
    let text = match plan.platform {
        Platform::Moodle => moodle::worksheet(worksheet_rows, due),
        Platform::Canvas => canvas::gradebook(students, &generator.title(), ids.assignment),
    };
    fs_err::write(&roster, text)?;

    let download = Download {
        exercise: package.to_owned(),
        folder: writer.folder.clone(),
        zip: writer.close()?,
        roster,
        handed_in: submissions
            .iter()
            .filter(|submission| submission.handed_in.is_some())
            .count(),
        late: submissions
            .iter()
            .filter(|submission| submission.late)
            .count(),
    };
    let expectations = ExerciseExpectations {
        exercise: package.to_owned(),
        folder: package.to_owned(),
        roster: roster_name,
        due: due.to_string(),
        hand_ins: submissions,
    };
    Ok((download, expectations))
}

/// Returns the submission of the student at `index`, and the author's student number if it is
/// a copy.
fn own_or_copied(
    generator: &Generator<'_>,
    plan: &Plan,
    students: &[Student],
    index: usize,
) -> (Submission, Option<String>) {
    match deck::copying_pair(plan.seed, students.len()) {
        Some((author, _)) if author == index => (generator.copied(author), None),
        Some((author, copier)) if copier == index => {
            let number = students[author].student_number.clone();
            (generator.copied(author), Some(number))
        }
        _ => (generator.submission(index, &students[index]), None),
    }
}

/// Generates the ids that a platform assigns within one assignment.
struct PlatformIds {
    platform: Platform,
    random: Random,
    assignment: usize,
    participant: usize,
    attachment: usize,
}

impl PlatformIds {
    fn new(plan: &Plan, package: &str) -> Self {
        let mut random = Random::new(plan.seed, &["numbers", package]);
        Self {
            platform: plan.platform,
            assignment: 5_000 + random.below(4_000),
            participant: 20_000 + random.below(60_000),
            attachment: 100_000 + random.below(800_000),
            random,
        }
    }

    /// Returns the next student's id in the download.
    fn next_id(&mut self, student: &Student) -> String {
        self.participant += 1 + self.random.below(3);
        match self.platform {
            Platform::Moodle => self.participant.to_string(),
            Platform::Canvas => student.canvas_user.clone(),
        }
    }

    /// Renames a student's uploads as the platform does. Also returns their top-level entries in
    /// the download.
    fn rename_uploads(
        &mut self,
        student: &Student,
        id: &str,
        late: bool,
        uploads: RawFiles,
    ) -> (RawFiles, Vec<String>) {
        let folder = moodle::folder(student, id);
        let mut files = RawFiles::new();
        let is_reupload = self.random.happens(REUPLOAD_PERCENT);
        for (path, bytes) in uploads {
            let name = match self.platform {
                Platform::Moodle => format!("{folder}/{path}"),
                Platform::Canvas => {
                    self.attachment += 1 + self.random.below(5);
                    let name = if is_reupload {
                        canvas::with_reupload_suffix(&path)
                    } else {
                        path
                    };
                    canvas::file(student, late, self.attachment, &name)
                }
            };
            files.insert(name, bytes);
        }
        let places = match self.platform {
            Platform::Moodle => vec![folder],
            Platform::Canvas => files.keys().cloned().collect(),
        };
        (files, places)
    }
}
