//! Finds the doubts that the instructor's own settings cause: mistyped names, and settings or specs
//! without an effect.

use std::collections::BTreeSet;

use course::Course;
use gradebook::rules::end_of_minute;
use gradebook::{Attempt, Directory, Gradebook, GradebookError, Reach, Rules, Ungraded};
use jiff::ZonedDateTime;

use super::Standings;
use super::case::Case;
use crate::deadlines::Deadlines;
use crate::doubt::Kind;
use crate::message::truncate;
use crate::setup::Setup;

/// Everything that looks wrong in the settings of a class.
#[derive(Default)]
pub(crate) struct Settings {
    concerns: Vec<Concern>,
}

struct Concern {
    /// Whether this is a name that matches nothing, which needs attention even if it reaches no
    /// student.
    is_unknown_name: bool,
    detail: String,
    reach: Reach,
}

impl Settings {
    pub(super) fn check(
        gradebook: &Gradebook,
        setup: &Setup,
        directory: &Directory<'_>,
    ) -> Result<Self, GradebookError> {
        let rules = setup.rules();
        let course = setup.course();
        let mut settings = Self::default();
        let graded = gradebook.exercises()?;
        for name in &graded {
            let problems = [unused_spec(setup, name), forgotten_version(course, name)];
            for detail in problems.into_iter().flatten() {
                settings.add(detail, Reach::AllWork(Some(name.clone())));
            }
        }
        for id in rules.left() {
            if let Err(error) = directory.find(id) {
                settings.add(format!("`left`: {error}"), Reach::Nothing);
            }
        }
        settings.check_extensions(rules, directory, &graded);
        settings.check_extended_teams(gradebook, rules, directory, &graded)?;
        settings.check_choices(gradebook, rules, &graded)?;
        settings.check_effects(gradebook, rules, course)?;
        Ok(settings)
    }

    fn add(&mut self, detail: String, reach: Reach) {
        self.concerns.push(Concern {
            is_unknown_name: false,
            detail,
            reach,
        });
    }

    fn add_unknown_name(&mut self, detail: String, reach: Reach) {
        self.concerns.push(Concern {
            is_unknown_name: true,
            detail,
            reach,
        });
    }

    /// Finds the names in extensions that match neither a group nor exactly one student.
    fn check_extensions(&mut self, rules: &Rules, directory: &Directory<'_>, graded: &[String]) {
        let names: BTreeSet<&str> = rules.students_with_extensions().collect();
        for name in names.into_iter().filter(|name| !directory.is_group(name)) {
            let Err(error) = directory.find(name) else {
                continue;
            };
            let detail = format!("[[extensions]]: {error}");
            let extended: Vec<_> = graded
                .iter()
                .filter(|it| rules.is_extended(name, it))
                .collect();
            if extended.is_empty() {
                // The name may be that of a group in a later exercise.
                self.add(detail, Reach::Nothing);
                continue;
            }
            for exercise in extended {
                let reach = Reach::LateWork(Some(exercise.clone()));
                self.add_unknown_name(detail.clone(), reach);
            }
            // The late days that the extension would save could go to any later exercise.
            self.add_unknown_name(detail, Reach::LateDays);
        }
    }

    /// Finds the names in extensions that several teams have in the same exercise.
    fn check_extended_teams(
        &mut self,
        gradebook: &Gradebook,
        rules: &Rules,
        directory: &Directory<'_>,
        graded: &[String],
    ) -> Result<(), GradebookError> {
        let names: BTreeSet<&str> = rules.students_with_extensions().collect();
        for name in names.into_iter().filter(|name| directory.is_group(name)) {
            for exercise in graded.iter().filter(|it| rules.is_extended(name, it)) {
                if gradebook.has_several_teams(exercise, name)? {
                    let detail = format!(
                        "[[extensions]]: several teams are called `{}` in `{exercise}`; give each \
                         member an extension instead",
                        truncate(name)
                    );
                    let reach = Reach::Holder {
                        name: name.to_owned(),
                        exercise: Some(exercise.clone()),
                    };
                    self.add(detail, reach);
                }
            }
        }
        Ok(())
    }

    fn check_choices(
        &mut self,
        gradebook: &Gradebook,
        rules: &Rules,
        graded: &[String],
    ) -> Result<(), GradebookError> {
        // A shard lacks the submissions that other machines grade.
        for exercise in graded {
            let mut pending = gradebook.ungraded(exercise)?.into_values().flatten();
            if pending.any(|it| it.reason == Ungraded::OtherShard) {
                return Ok(());
            }
        }
        for name in rules.submissions_with_choices() {
            if !gradebook.has_submission(name)? {
                let detail = format!(
                    "[choose]: no graded submission is called `{}`; use its exact name in the \
                     download",
                    truncate(name)
                );
                self.add_unknown_name(detail, Reach::Nothing);
            }
        }
        Ok(())
    }

    /// Finds the settings that have no effect, and the mistakes in the marking scheme.
    fn check_effects(
        &mut self,
        gradebook: &Gradebook,
        rules: &Rules,
        course: &Course,
    ) -> Result<(), GradebookError> {
        // Without a scheme that lists its exercises, a class may go on to any exercise of the course.
        let weighting = rules.scheme().map(|scheme| scheme.resolve(course));
        let mut planned = course.written();
        if let Some(Ok(weighting)) = &weighting {
            let is_listed = |name: &&str| weighting.items().any(|item| item.name == *name);
            if planned.iter().any(is_listed) {
                planned.retain(is_listed);
            }
        }
        let mut ineffective = rules.ineffective_settings(&planned, gradebook)?;

        // The scheme changes an exercise's points only through the late days that an excuse saves.
        let has_excuses = rules.scheme().is_some_and(|it| !it.excused.is_empty());
        let reach = if has_excuses {
            Reach::LateDays
        } else {
            Reach::FinalMarks
        };
        match weighting {
            None => {}
            Some(Err(error)) => self.add(format!("[final]: {error}"), reach),
            Some(Ok(weighting)) => {
                let students = gradebook.students()?;
                let directory = Directory::new(&students);
                ineffective.extend(weighting.ineffective_settings(&directory));
                for excuse in &weighting.scheme.excused {
                    if let Err(error) = directory.find(&excuse.student) {
                        let detail = format!("[[final.excused]]: {error}");
                        self.add_unknown_name(detail, reach.clone());
                    }
                }
            }
        }
        for setting in ineffective {
            self.add(setting.to_string(), setting.reach());
        }
        Ok(())
    }

    /// Describes a mistake that could change any final mark, if there is one. An extension for an
    /// unknown student is one, because that student may still submit.
    pub(crate) fn error_for_final_marks(&self) -> Option<&str> {
        let concern = self.concerns.iter().find(|concern| match concern.reach {
            Reach::FinalMarks => true,
            Reach::LateDays => concern.is_unknown_name,
            _ => false,
        })?;
        Some(&concern.detail)
    }

    /// Returns the kind and the detail of each doubt that the settings cause in a `case`.
    pub(super) fn doubts(&self, case: &Case<'_>, deadlines: &Deadlines<'_>) -> Vec<(Kind, String)> {
        if case.correction.is_some() {
            return Vec::new();
        }
        let name = case.graded.name();
        let attempts = &case.attempts;
        let covers = |exercise: &Option<String>| exercise.as_ref().is_none_or(|it| it == name);
        let is_reached = |reach: &Reach| match reach {
            Reach::Nothing | Reach::FinalMarks => false,
            Reach::LateDays => {
                case.has_fewer_late_days && has_work_after(case, case.conditions.due.as_ref())
            }
            Reach::AllWork(exercise) => covers(exercise) && !attempts.is_empty(),
            Reach::LateWork(exercise) => {
                covers(exercise) && has_work_after(case, case.conditions.due.as_ref())
            }
            Reach::Holder {
                name: holder,
                exercise,
            } => {
                let enrolment = case.graded.enrolments.get(&case.student.key);
                let names = deadlines.names(case.student, enrolment, attempts);
                let holder = holder.trim().to_lowercase();
                let due = deadlines.of_class(name).or(case.conditions.due.clone());
                covers(exercise)
                    && names.iter().any(|it| it.trim().to_lowercase() == holder)
                    && (attempts.is_empty() || has_work_after(case, due.as_ref()))
            }
        };
        let reached = self.concerns.iter().filter(|it| is_reached(&it.reach));
        let mut doubts: Vec<_> = reached
            .map(|it| (Kind::Setting, it.detail.clone()))
            .collect();
        doubts.dedup();
        doubts
    }

    /// Handles the concerns that have reached no student. A name that matches nothing is added to
    /// the `general` doubts all the same, and the other settings are returned as redundant.
    pub(super) fn finish(
        &self,
        exercises: &[Standings],
        general: &mut Vec<(Kind, String, String)>,
    ) -> Vec<String> {
        let entries = exercises.iter().flat_map(|it| &it.entries);
        let doubts = entries.flat_map(|entry| &entry.doubts);
        let mut reported: BTreeSet<&String> = doubts.map(|(_, detail)| detail).collect();
        let mut redundant = Vec::new();
        for concern in self
            .concerns
            .iter()
            .filter(|it| reported.insert(&it.detail))
        {
            if concern.is_unknown_name {
                general.push((Kind::Setting, String::new(), concern.detail.clone()));
            } else {
                redundant.push(concern.detail.clone());
            }
        }
        redundant
    }
}

/// Returns whether a submission after `due` counts, or could count under other rules.
fn has_work_after(case: &Case<'_>, due: Option<&ZonedDateTime>) -> bool {
    let (Some(due), Some(standing)) = (due, case.standing()) else {
        return false;
    };
    let due = Some(end_of_minute(due).timestamp());
    let due = due.max(case.graded.extended_until(case.student.key));
    let is_after = |attempt: &Attempt| attempt.handed_in_at > due;
    is_after(&standing.attempt) || case.can_change() && case.attempts.iter().any(is_after)
}

/// Describes a spec beside the rules that is meant for the exercise `name`, but that they do not name.
fn unused_spec(setup: &Setup, name: &str) -> Option<String> {
    let rules = setup.rules();
    let folder = rules.beside("");
    let file = setup.course().unused_spec_in(&folder, name)?;
    Some(format!(
        "`{name}` is graded with the course's spec, and not with {}. To use that file, add \
         `spec = {:?}` under [exercises.{name}] in {}, and grade `{name}` again. Otherwise, move \
         it to another folder.",
        file.display(),
        file.trim_prefix(&folder),
        rules.path().display()
    ))
}

/// Describes an exercise for which no version was chosen, although another takes the syllabus's.
fn forgotten_version(course: &Course, name: &str) -> Option<String> {
    if course.version_of(name).is_none() || course.chosen_version(name).is_some() {
        return None;
    }
    let other = course
        .written()
        .into_iter()
        .find(|it| course.uses_syllabus(it))?;
    Some(format!(
        "`{name}` is graded as the full exercise, but `{other}` as the syllabus prints it. To use \
         the syllabus for the whole class, write `syllabus = true` at the top of class.toml, and \
         grade `{name}` again. Otherwise, write `syllabus = false` under [exercises.{name}]."
    ))
}
