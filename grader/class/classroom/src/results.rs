//! Turns the records and the rules into each student's points, with the doubts about them. Nothing
//! else decides a point: tables, uploads, feedback, the overview and final marks all display these.

mod case;
mod loss;
mod marking;
mod settings;
mod standings;
mod timing;

use std::collections::{BTreeMap, BTreeSet};

use gradebook::scheme::Weighting;
use gradebook::{Details, Directory, Gradebook, GradebookError, Reported, Student, StudentKey};

use self::case::Case;
pub(crate) use self::loss::Loss;
use self::settings::Settings;
pub use self::standings::{Closed, Entry, Standings, Totals};
use crate::assessments::Assessments;
use crate::deadlines::Deadlines;
use crate::doubt::{Doubts, Kind};
use crate::error::ClassError;
use crate::graded::Graded;
use crate::setup::Setup;

/// The results of a class in all of its exercises.
#[derive(Debug)]
pub struct Results {
    /// All students, including those who have left, sorted by name.
    pub students: Vec<Student>,
    /// The students whom the rules list under `left`.
    pub left: BTreeSet<StudentKey>,
    /// The exercises that have been graded or count for the final mark, in course order.
    pub exercises: Vec<Standings>,
    /// The free late days that each student has left, if the class has any.
    pub(crate) late_days_left: BTreeMap<StudentKey, u32>,
    /// The students, each with an exercise or column from which they are excused.
    pub(crate) excused: BTreeSet<(StudentKey, String)>,
    /// The doubts that need attention even if they reach no student, each with its exercise.
    pub(crate) general: Vec<(Kind, String, String)>,
    /// Descriptions of the settings that have no effect, and that change no student's points.
    pub(crate) redundant: Vec<String>,
    /// A mistake in the rules that could change any final mark.
    pub(crate) error_for_final_marks: Option<String>,
}

impl Results {
    /// Calculates all points without grading anything, and without changing the gradebook.
    pub fn calculate(
        gradebook: &Gradebook,
        setup: &Setup,
        assessments: &Assessments,
        details: Details,
    ) -> Result<Self, ClassError> {
        let rules = setup.rules();
        let course = setup.course();
        let mut students = gradebook.students()?;
        students.sort_by_cached_key(|student| student.person.name.to_lowercase());
        let directory = Directory::with_groups(&students, &gradebook.groups()?);
        let deadlines = Deadlines::new(rules, &directory);
        let settings = Settings::check(gradebook, setup, &directory)?;

        // An invalid scheme or an unknown id has no effect here, because `settings` reports it.
        let weighting = rules.scheme().and_then(|it| it.resolve(course).ok());
        let excused = weighting.as_ref().map(|it| excused(it, &directory));
        let excused = excused.unwrap_or_default();
        let left = rules.left().iter().flat_map(|id| directory.find(id));
        let left: BTreeSet<StudentKey> = left.map(|student| student.key).collect();

        let attempted = gradebook.exercises()?;
        let mut names = course.written();
        names.retain(|name| {
            attempted.iter().any(|known| known == name)
                || weighting.as_ref().is_some_and(|it| it.has_item(name))
        });

        // Free late days go to the earliest deadlines, so the exercises are visited in that order.
        let mut by_deadline = names.clone();
        by_deadline.sort_by_key(|name| deadlines.order(name));
        let mut late_days = BTreeMap::<StudentKey, LateDays<'_>>::new();
        let mut exercises = Vec::new();
        let mut general = Vec::new();
        for name in by_deadline {
            let graded = Graded::read(gradebook, setup, name, &students, assessments, details)?;
            let is_bonus = weighting.as_ref().is_some_and(|it| is_bonus(it, name));
            let stray_marks = graded.assessed.stray_marks(&graded.attempts);

            let mut entries = Vec::new();
            for student in &students {
                let days = late_days.entry(student.key).or_default();
                let used = if is_bonus { None } else { Some(days.used) };
                let case = Case::new(rules, &graded, student, &deadlines, used);

                let mut doubts = case.doubts();
                doubts.extend(settings.doubts(&case, &deadlines));
                let rows = stray_marks
                    .iter()
                    .filter(|(whose, _)| whose.contains(&student.key));
                doubts.extend(rows.map(|(_, row)| (Kind::UnknownRow, row.clone())));
                if let Some(earlier) = days.unsettled
                    && doubts.is_empty()
                    && case.needs_late_days()
                {
                    doubts.push((Kind::LateDays, format!("settle {earlier} first")));
                }

                let has_left = left.contains(&student.key);
                let is_excused = excused.contains(&(student.key, name.to_owned()));
                if !is_excused && !is_bonus {
                    days.used += case.calculation.late_days();
                    if doubts.iter().any(|(kind, _)| kind.can_change_lateness()) {
                        days.unsettled = days.unsettled.or(Some(name));
                    }
                }
                entries.push(case.into_entry(doubts, has_left, is_excused));
            }

            let strays = graded
                .strays
                .iter()
                .map(|it| (Kind::Unidentified, it.detail.clone()));
            let checks = rules.checks(name);
            let results = checks
                .iter()
                .flat_map(|it| graded.assessed.stray_results(it));
            let rows = stray_marks.iter().map(|(_, row)| row).chain(results);
            let rows = rows.map(|row| (Kind::UnknownRow, row.clone()));
            general.extend(
                strays
                    .chain(rows)
                    .map(|(kind, it)| (kind, name.to_owned(), it)),
            );
            let marks = graded.assessed.marks.as_ref();
            exercises.push(Standings {
                edits: marks.map(|it| it.edits().clone()).unwrap_or_default(),
                marks_files: marks.map(|it| it.files().clone()).unwrap_or_default(),
                is_graded: attempted.iter().any(|known| known == name),
                scale: graded.scale,
                due: rules.due(name),
                on_push: rules.git().map(|git| git.on_push).unwrap_or_default(),
                zone: rules.zone(),
                changes: Vec::new(),
                exercise: graded.exercise,
                entries,
            });
        }
        exercises.sort_by_key(|it| names.iter().position(|name| *name == it.exercise.name));

        let redundant = settings.finish(&exercises, &mut general);
        let allowed = rules.late_days();
        late_days.retain(|_, _| allowed > 0);
        let days_left = late_days
            .iter()
            .map(|(key, days)| (*key, allowed.saturating_sub(days.used)));
        Ok(Self {
            late_days_left: days_left.collect(),
            error_for_final_marks: settings.error_for_final_marks().map(str::to_owned),
            students,
            left,
            exercises,
            excused,
            general,
            redundant,
        })
    }

    /// Returns the exercises that have been graded, or have a correction.
    pub fn graded(&self) -> impl Iterator<Item = &Standings> {
        self.exercises.iter().filter(|it| it.is_graded)
    }

    /// Returns the results in one exercise, if it has been graded.
    pub fn of(&self, exercise: &str) -> Option<&Standings> {
        self.graded().find(|it| it.exercise.name == exercise)
    }

    /// Returns the doubts that hold back grades.
    pub fn doubts(&self) -> Doubts {
        self.doubts_where(|kind, _| kind.holds_back_grade())
    }

    /// Returns the doubts for whose kind and exercise `is_wanted` is true.
    pub(crate) fn doubts_where(&self, is_wanted: impl Fn(Kind, &str) -> bool) -> Doubts {
        let mut doubts = Doubts::default();
        for standings in &self.exercises {
            let name = &standings.exercise.name;
            for entry in standings.entries.iter().filter(|it| it.is_expected()) {
                for (kind, detail) in entry.doubts.iter().filter(|it| is_wanted(it.0, name)) {
                    doubts.add(*kind, name, detail, [entry.student.key]);
                }
            }
        }
        for (kind, name, detail) in &self.general {
            if name.is_empty() || is_wanted(*kind, name) {
                doubts.add(*kind, name, detail, []);
            }
        }
        doubts
    }

    /// Stores what later commands compare with: the points from which `correct` starts, the markers'
    /// cells, and the marks that have been filled in since closing. Also fills in which points have changed.
    pub fn store(&mut self, gradebook: &mut Gradebook) -> Result<(), GradebookError> {
        gradebook.all_or_nothing(|gradebook| {
            for standings in self.exercises.iter_mut().filter(|it| it.is_graded) {
                standings.store_reported(gradebook)?;
                let name = &standings.exercise.name;
                gradebook.keep_mark_cells(name, &standings.edits.new, &standings.edits.replaced)?;
                let mut closings = BTreeMap::new();
                let mut points = BTreeMap::new();
                for entry in &standings.entries {
                    let key = entry.student.key;
                    if let Closed::Completed(closing) = &entry.closed {
                        closings.insert(key, closing.clone());
                    }
                    // Entering the first marks completes a grade, and does not change one.
                    if !entry.lacks_assessment() {
                        points.extend(entry.calculation.result().map(|it| (key, it)));
                    }
                }
                gradebook.keep_closings(name, &closings)?;
                standings.changes = gradebook.tell_points(name, &points)?;
            }
            Ok(())
        })?
    }
}

impl Standings {
    /// Stores the points from which `correct` starts.
    pub(crate) fn store_reported(&self, gradebook: &mut Gradebook) -> Result<(), GradebookError> {
        let before = gradebook.reported(&self.exercise.name)?;
        let now = self.entries.iter().map(|entry| {
            let reported = Reported {
                points: if entry.is_open() {
                    None
                } else {
                    entry.calculation.result()
                },
                cap: entry.calculation.cap(),
                basis: entry.basis.clone(),
            };
            (entry.student.key, reported)
        });
        let changed = now.filter(|(student, now)| before.get(student) != Some(now));
        gradebook.keep_reported(&self.exercise.name, &changed.collect())
    }
}

/// One student's use of free late days in the exercises so far.
#[derive(Default)]
struct LateDays<'a> {
    used: u32,
    /// The first exercise whose use of them is in doubt.
    unsettled: Option<&'a str>,
}

fn excused(weighting: &Weighting<'_>, directory: &Directory<'_>) -> BTreeSet<(StudentKey, String)> {
    let mut excused = BTreeSet::new();
    for excuse in &weighting.scheme.excused {
        if let Ok(student) = directory.find(&excuse.student) {
            let items = weighting.excused_by(excuse);
            excused.extend(items.map(|item| (student.key, item.to_owned())));
        }
    }
    excused
}

fn is_bonus(weighting: &Weighting<'_>, exercise: &str) -> bool {
    let bonuses = weighting.groups.iter().filter(|group| group.is_bonus);
    bonuses
        .flat_map(|group| &group.items)
        .any(|item| item.name == exercise)
}
