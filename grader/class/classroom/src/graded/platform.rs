//! What the learning platform showed for one exercise in its last download.

use std::collections::{BTreeMap, HashMap};

use gradebook::rules::COURSE_MAXIMUM;
use gradebook::{Gradebook, GradebookError, PlatformGrade, Rules, Student, StudentKey};
use platforms::grades::{Kept, Record, Sent, canvas_user};
use platforms::person::{Id, IdKind};
use verdict::score::Points;

/// What Canvas's late policy has done to a late submission. It deducts points only after our
/// upload, so the penalty is known only from a later export.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Penalty {
    /// Canvas has the grade, or a higher one.
    None,
    /// Canvas has reduced the grade to these points out of 100.
    Leaves(Points),
    /// No export has shown the grade yet.
    Unseen,
    /// The grade has changed since it was written for Canvas.
    Outdated,
    /// Canvas has 0, which its policy for missing work may have entered.
    Zero,
}

impl Penalty {
    /// Infers the penalty by comparing Canvas's score with the grade that was `sent` for these
    /// `points`.
    fn infer(sent: Sent, points: Points, rules: &Rules, exercise: &str) -> Self {
        let mut scale = rules.scale(exercise);
        if !rules.has_maximum(exercise) {
            scale.maximum = sent.maximum;
        }
        let grade = scale.of(f64::from(points));
        // Canvas keeps two decimals, so a difference of up to half a hundredth is only rounding.
        let is_below = |one: f64, other: f64| one < other - 0.0051;
        match sent.score {
            _ if is_below(sent.points, grade) || is_below(grade, sent.points) => Self::Outdated,
            None => Self::Unseen,
            Some(score) if !is_below(score, sent.points) => Self::None,
            Some(score) if score <= 0.0 => Self::Zero,
            Some(score) => Self::Leaves(Points::from(score / scale.maximum * COURSE_MAXIMUM)),
        }
    }
}

/// The platform's grades, by the students' ids.
pub(crate) struct OnPlatform {
    has_records: bool,
    kept: HashMap<Id, Kept>,
    canvas: HashMap<String, Record>,
    /// All points that earlier runs have reported for each student.
    reported: BTreeMap<StudentKey, Vec<Points>>,
}

impl OnPlatform {
    pub(crate) fn read(gradebook: &Gradebook, exercise: &str) -> Result<Self, GradebookError> {
        let records = gradebook.upload_records(exercise)?;
        let mut by_id = HashMap::new();
        for kept in records.values().filter_map(Record::kept) {
            for id in kept.person.best_ids() {
                by_id.entry(id.clone()).or_insert_with(|| kept.clone());
            }
        }
        let canvas = records
            .iter()
            .filter_map(|(key, record)| Some((canvas_user(key)?.to_owned(), record.clone())));
        Ok(Self {
            has_records: !records.is_empty(),
            kept: by_id,
            canvas: canvas.collect(),
            reported: gradebook.told_points(exercise)?,
        })
    }

    /// Returns what Canvas has made of a late submission with these `points`, or `None` if no grade
    /// was written for Canvas.
    pub(crate) fn penalty(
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
        if !record.is_written() {
            return None;
        }
        // Only a score that differed from the grade is known, but not which grade that was.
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

    /// Returns whether the exercise's assignment on the platform is known.
    pub(crate) fn is_known(&self) -> bool {
        self.has_records
    }

    /// Returns what the platform shows for the student instead of our grade, if anything.
    pub(crate) fn shown(&self, student: &Student) -> Option<PlatformGrade> {
        let kept = student.ids().find_map(|id| self.kept.get(id))?;
        Some(match kept.percent {
            Some(percent) => PlatformGrade::Points(percent.into()),
            None => PlatformGrade::Excused,
        })
    }
}
