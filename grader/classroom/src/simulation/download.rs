//! The hand-ins for one exercise, as the platform hands them out.

use std::path::Path;

use grader::course::Course;
use jiff::civil::DateTime;

use super::archive::Press;
use super::chance::Chance;
use super::error::SimulationError;
use super::expected::{ExerciseExpectations, ExpectedHandIn};
use super::hand_in::{HandIn, Stored};
use super::kind::Kind;
use super::packing::Packer;
use super::shelf::Shelf;
use super::student::Student;
use super::work::Workshop;
use super::{Download, Plan, Platform, calendar, canvas, deck, moodle};

/// Writes the download of `package` and the file of names and ids into the folder `to`.
pub(super) fn write(
    course: &Course,
    plan: &Plan,
    students: &[Student],
    package: &str,
    to: &Path,
) -> Result<(Download, ExerciseExpectations), SimulationError> {
    let place = course.entries().iter().position(|it| it.package == package);
    let due = calendar::due(place.unwrap_or(0));
    let workshop = Workshop::open(course, plan.seed, package)?;
    let mut counter = Counter::new(plan, package);
    let mut press = Press::default();
    let mut shelf = Shelf::open(to, package, plan.zip)?;
    let mut hand_ins = Vec::new();
    let mut times = Vec::new();
    for place in 0..students.len() {
        let (hand_in, copied_from) = hand_in(&workshop, plan, students, place);
        let chance = &mut Chance::new(plan.seed, &["packing", package, &place.to_string()]);
        let (time, late) = calendar::hand_in(due, chance);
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
                press: &mut press,
                chance,
            };
            let parcel = packer.pack(hand_in);
            expected.handed_in = Some(time.to_string());
            expected.late = late;
            expected.packing = Some(parcel.form);
            let files;
            (files, expected.places) =
                counter.named(student, &expected.platform_id, late, parcel.uploads);
            shelf.put(&files, time)?;
        }
        times.push(is_there.then_some(time));
        hand_ins.push(expected);
    }
    let roster_name = format!("{package}.csv");
    let roster = to.join(&roster_name);
    let text = match plan.platform {
        Platform::Moodle => worksheet(students, &hand_ins, &times, due),
        Platform::Canvas => canvas::gradebook(students, &workshop.title(), counter.assignment),
    };
    std::fs::write(&roster, text).map_err(|error| SimulationError::write(&roster, &error))?;
    let download = Download {
        exercise: package.to_owned(),
        folder: shelf.folder.clone(),
        zip: shelf.close()?,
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

/// What the student at `place` hands in, and whose it is if not the student's own.
fn hand_in(
    workshop: &Workshop<'_>,
    plan: &Plan,
    students: &[Student],
    place: usize,
) -> (HandIn, Option<String>) {
    match deck::copying_pair(plan.seed, students.len()) {
        Some((first, _)) if first == place => (workshop.copied(first), None),
        Some((first, second)) if second == place => {
            let number = students[first].student_number.clone();
            (workshop.copied(first), Some(number))
        }
        _ => (workshop.hand_in(place, &students[place]), None),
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

/// The numbers that a platform gives to what belongs to one assignment.
struct Counter {
    platform: Platform,
    chance: Chance,
    assignment: usize,
    participant: usize,
    attachment: usize,
}

impl Counter {
    fn new(plan: &Plan, package: &str) -> Self {
        let mut chance = Chance::new(plan.seed, &["numbers", package]);
        Self {
            platform: plan.platform,
            assignment: 5_000 + chance.below(4_000),
            participant: 20_000 + chance.below(60_000),
            attachment: 100_000 + chance.below(800_000),
            chance,
        }
    }

    /// Who the next student is in the download.
    fn platform_id(&mut self, student: &Student) -> String {
        self.participant += 1 + self.chance.below(3);
        match self.platform {
            Platform::Moodle => self.participant.to_string(),
            Platform::Canvas => student.canvas_user.clone(),
        }
    }

    /// What a student uploaded under its names in the download, and what to look for there.
    fn named(
        &mut self,
        student: &Student,
        id: &str,
        late: bool,
        uploads: Stored,
    ) -> (Stored, Vec<String>) {
        let folder = moodle::folder(student, id);
        let mut files = Stored::new();
        let is_second_try = self.chance.happens(15);
        for (path, bytes) in uploads {
            let name = match self.platform {
                Platform::Moodle => format!("{folder}/{path}"),
                Platform::Canvas => {
                    self.attachment += 1 + self.chance.below(5);
                    let name = match is_second_try {
                        true => canvas::again(&path),
                        false => path,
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
