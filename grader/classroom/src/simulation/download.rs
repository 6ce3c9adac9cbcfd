//! Generates the platform's download for one exercise.

use std::path::Path;

use grader::course::Course;
use jiff::civil::DateTime;

use super::archive::ZipCache;
use super::error::SimulationError;
use super::expected::{ExerciseExpectations, ExpectedHandIn};
use super::hand_in::{HandIn, RawFiles};
use super::kind::Kind;
use super::packing::Packer;
use super::random::Random;
use super::student::Student;
use super::work::Generator;
use super::writer::DownloadWriter;
use super::{Download, Plan, Platform, calendar, canvas, deck, moodle};

/// Writes the download and the roster for `package` into the folder `to`.
pub(super) fn write(
    course: &Course,
    plan: &Plan,
    students: &[Student],
    package: &str,
    to: &Path,
) -> Result<(Download, ExerciseExpectations), SimulationError> {
    let place = course
        .entries()
        .iter()
        .position(|entry| entry.package == package);
    let due = calendar::due(place.unwrap_or(0));
    let generator = Generator::open(course, plan.seed, package)?;
    let mut counter = PlatformIds::new(plan, package);
    let mut zip_cache = ZipCache::default();
    let mut writer = DownloadWriter::open(to, package, plan.zip)?;

    // Generate and pack each student's submission.
    let mut hand_ins = Vec::new();
    let mut times = Vec::new();
    for place in 0..students.len() {
        let (hand_in, copied_from) = hand_in(&generator, plan, students, place);
        let random = &mut Random::new(plan.seed, &["packing", package, &place.to_string()]);
        let (time, late) = calendar::hand_in(due, random);
        let student = &students[place];
        let mut expected = ExpectedHandIn {
            student: student.student_number.clone(),
            platform_id: counter.platform_id(student),
            places: Vec::new(),
            handed_in: None,
            late: false,
            kind: hand_in.kind,
            detail: hand_in.detail.clone(),
            packing: None,
            copied_from,
            answer: hand_in.answer.clone(),
        };
        let is_there = hand_in.kind != Kind::Nothing;
        if is_there {
            let mut packer = Packer {
                platform: plan.platform,
                time,
                zip_cache: &mut zip_cache,
                random,
            };
            let upload = packer.pack(hand_in);
            expected.handed_in = Some(time.to_string());
            expected.late = late;
            expected.packing = Some(upload.form);
            let files;
            (files, expected.places) =
                counter.named(student, &expected.platform_id, late, upload.uploads);
            writer.put(&files, time)?;
        }
        times.push(is_there.then_some(time));
        hand_ins.push(expected);
    }

    // Write the roster.
    let roster_name = format!("{package}.csv");
    let roster = to.join(&roster_name);
    let text = match plan.platform {
        Platform::Moodle => worksheet(students, &hand_ins, &times, due),
        Platform::Canvas => canvas::gradebook(students, &generator.title(), counter.assignment),
    };
    std::fs::write(&roster, text).map_err(|error| SimulationError::write(&roster, &error))?;

    let download = Download {
        exercise: package.to_owned(),
        folder: writer.folder.clone(),
        zip: writer.close()?,
        roster,
        handed_in: times.iter().flatten().count(),
        late: hand_ins.iter().filter(|hand_in| hand_in.late).count(),
    };
    let expectations = ExerciseExpectations {
        exercise: package.to_owned(),
        folder: package.to_owned(),
        roster: roster_name,
        due: due.to_string(),
        hand_ins,
    };
    Ok((download, expectations))
}

/// Returns the submission of the student at index `place`, and the author's student number if it is
/// a copy.
fn hand_in(
    generator: &Generator<'_>,
    plan: &Plan,
    students: &[Student],
    place: usize,
) -> (HandIn, Option<String>) {
    match deck::copying_pair(plan.seed, students.len()) {
        Some((first, _)) if first == place => (generator.copied(first), None),
        Some((first, second)) if second == place => {
            let number = students[first].student_number.clone();
            (generator.copied(first), Some(number))
        }
        _ => (generator.hand_in(place, &students[place]), None),
    }
}

fn worksheet(
    students: &[Student],
    hand_ins: &[ExpectedHandIn],
    times: &[Option<DateTime>],
    due: DateTime,
) -> String {
    let rows = students.iter().zip(hand_ins).zip(times);
    let rows: Vec<moodle::Row<'_>> = rows
        .map(|((student, hand_in), time)| (student, &*hand_in.platform_id, *time))
        .collect();
    moodle::worksheet(&rows, due)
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
    fn platform_id(&mut self, student: &Student) -> String {
        self.participant += 1 + self.random.below(3);
        match self.platform {
            Platform::Moodle => self.participant.to_string(),
            Platform::Canvas => student.canvas_user.clone(),
        }
    }

    /// Renames a student's uploads as the platform does. Also returns their top-level entries in
    /// the download.
    fn named(
        &mut self,
        student: &Student,
        id: &str,
        late: bool,
        uploads: RawFiles,
    ) -> (RawFiles, Vec<String>) {
        let folder = moodle::folder(student, id);
        let mut files = RawFiles::new();
        let is_second_try = self.random.happens(15);
        for (path, bytes) in uploads {
            let name = match self.platform {
                Platform::Moodle => format!("{folder}/{path}"),
                Platform::Canvas => {
                    self.attachment += 1 + self.random.below(5);
                    let name = if is_second_try {
                        canvas::again(&path)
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
