//! What the learning platform showed for one exercise in its last download.

use std::collections::{BTreeMap, HashMap};

use gradebook::scheme::Score;
use gradebook::{Gradebook, GradebookError, Rules, Student, StudentKey};
use grader::score::Points;
use platforms::grades::{Kept, Record};
use platforms::person::{Id, IdKind};

use super::canvas::{self, Penalty};

/// The platform's grades, by the students' ids.
pub(super) struct OnPlatform {
    kept: HashMap<Id, Kept>,
    canvas: HashMap<String, Record>,
    /// All points that earlier runs have reported for each student.
    reported: BTreeMap<StudentKey, Vec<Points>>,
}

impl OnPlatform {
    pub(super) fn read(gradebook: &Gradebook, exercise: &str) -> Result<Self, GradebookError> {
        let records = gradebook.upload_records(exercise)?;
        let mut by_id = HashMap::new();
        for kept in records.values().filter_map(Record::kept) {
            for id in kept.person.lasting_ids() {
                by_id.entry(id.clone()).or_insert_with(|| kept.clone());
            }
        }
        let canvas = canvas::by_user(&records);
        let canvas = canvas.map(|(user, record)| (user.to_owned(), record.clone()));
        Ok(Self {
            kept: by_id,
            canvas: canvas.collect(),
            reported: gradebook.told_points(exercise)?,
        })
    }

    /// Returns what Canvas has made of a late submission with these `points`, or `None` if no grade
    /// was written for Canvas.
    pub(super) fn penalty(
        &self,
        student: &Student,
        points: Points,
        rules: &Rules,
        exercise: &str,
    ) -> Option<Penalty> {
        let user = student.person.id(IdKind::CanvasUser)?;
        let record = self.canvas.get(&user.text)?;
        if let Some(sent) = record.sent() {
            return Some(Penalty::infer(sent, points, rules, exercise));
        }
        // A record of format 3 has only the score that differed from the grade, and does not say
        // which grade that was.
        let percent = record.kept().and_then(|kept| kept.percent);
        let mut reported = self.reported.get(&student.key).into_iter().flatten();
        Some(match percent.map(Points::from) {
            Some(Points::ZERO) => Penalty::Zero,
            Some(_) if reported.any(|earlier| *earlier != points) => Penalty::Outdated,
            Some(there) if there < points => Penalty::Leaves(there),
            Some(_) => Penalty::None,
            None => Penalty::Unseen,
        })
    }

    /// Describes the student's grade on the platform, if that differs from `score`.
    pub(super) fn difference(&self, student: &Student, score: &Score) -> Option<String> {
        let kept = student.ids().find_map(|id| self.kept.get(id))?;
        let here = match score {
            Score::Earned(percent) | Score::Provisional(percent) => Points::from(percent.to_f64()),
            Score::Missing => Points::ZERO,
            _ => return None,
        };
        match kept.percent.map(Points::from) {
            Some(there) if there == here => None,
            Some(there) => Some(format!(
                "{there} of 100 on the platform, {here} in the gradebook"
            )),
            None => Some(format!(
                "excused on the platform, {here} of 100 in the gradebook"
            )),
        }
    }
}
