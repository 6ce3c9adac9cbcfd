//! What each student has in an exercise of the scheme.

use std::collections::{BTreeMap, HashMap};

use gradebook::scheme::Score;
use gradebook::standing::{Lateness, open_until};
use gradebook::{Directory, Gradebook, GradebookFault, Rules, Student, StudentKey, Ungraded};
use grader::score::Points;
use jiff::Timestamp;
use platforms::grades::{Kept, Record, Records};
use platforms::person::{Id, IdKind};

use super::canvas::{self, Penalty};
use super::{Cell, Notes, Sources, Topic};
use crate::deadlines::Deadlines;
use crate::standings::{Entry, Standings};
use crate::summary::called;

pub(super) struct Exercises<'a> {
    gradebook: &'a Gradebook,
    sources: &'a Sources<'a>,
    graded: BTreeMap<&'a str, Graded<'a>>,
    now: Timestamp,
}

/// An exercise that the gradebook has.
#[derive(Default)]
struct Graded<'a> {
    entries: BTreeMap<StudentKey, &'a Entry>,
    /// Until when a hand-in can change each student's points.
    open_until: BTreeMap<StudentKey, Timestamp>,
}

/// What the platform had in its last download, by the students' ids.
struct OnPlatform<'a> {
    kept: HashMap<&'a Id, &'a Kept>,
    canvas: HashMap<&'a str, &'a Record>,
}

/// One student in one exercise, and what the instructor has to know about that.
struct Case<'a> {
    exercise: &'a str,
    student: &'a Student,
    notes: &'a mut Notes,
}

impl Case<'_> {
    fn note(&mut self, topic: Topic, text: &str) {
        let name = called(&self.student.person);
        self.notes
            .add(topic, format!("{name}, {}: {text}", self.exercise));
    }
}

impl<'a> Exercises<'a> {
    pub(super) fn new(
        gradebook: &'a Gradebook,
        standings: &'a [Standings],
        sources: &'a Sources<'a>,
        directory: &Directory<'_>,
    ) -> Result<Self, GradebookFault> {
        let mut deadlines = Deadlines::new(sources.rules, directory);
        let mut standings: Vec<&Standings> = standings.iter().collect();
        standings.sort_by_key(|one| deadlines.order(&one.exercise.name));
        let mut all = BTreeMap::new();
        for one in standings {
            let exercise = one.exercise.name.as_str();
            let enrolments = gradebook.enrolments(exercise)?;
            let mut graded = Graded::default();
            graded
                .entries
                .extend(one.entries.iter().map(|entry| (entry.student.key, entry)));
            for student in sources.concerned(exercise) {
                let standing = graded
                    .entries
                    .get(&student.key)
                    .map(|entry| &entry.standing);
                let enrolment = enrolments.get(&student.key);
                let group = standing.and_then(|standing| standing.latest.group.as_deref());
                let conditions = deadlines.conditions(exercise, student, enrolment, group);
                let extended_until = enrolment
                    .and_then(|enrolment| enrolment.extended_until)
                    .max(standing.and_then(|standing| standing.latest.extended_until));
                let points = standing.map(|standing| standing.points);
                if let Some(end) = open_until(&conditions, extended_until, points) {
                    graded.open_until.insert(student.key, end);
                }
                deadlines.take_late_days(
                    student.key,
                    standing.map_or(0, |standing| standing.late_days),
                );
            }
            all.insert(exercise, graded);
        }
        Ok(Self {
            gradebook,
            sources,
            graded: all,
            now: Timestamp::now(),
        })
    }

    /// The cells of the students who are not excused from `exercise`.
    pub(super) fn cells(
        &self,
        exercise: &str,
        notes: &mut Notes,
    ) -> Result<BTreeMap<StudentKey, Cell>, GradebookFault> {
        let nothing = Graded::default();
        let graded = self.graded.get(exercise).unwrap_or(&nothing);
        let corrections = self.gradebook.corrections(exercise)?;
        let ungraded = self.gradebook.ungraded(exercise)?;
        let records = self.gradebook.upload_records(exercise)?;
        let platform = OnPlatform::of(&records);
        // An exercise that was last graded in format 3 has no such time.
        let downloaded_at = self.gradebook.downloaded_at(exercise)?.unwrap_or(self.now);
        let mut cells = BTreeMap::new();
        let mut is_awaited = false;
        for student in self.sources.concerned(exercise) {
            let key = student.key;
            let mut case = Case {
                exercise,
                student,
                notes,
            };
            let mut cell = match (
                corrections.get(&key),
                ungraded.get(&key),
                graded.entries.get(&key),
            ) {
                (Some(correction), ..) => {
                    Cell::earned(correction.points, Some("corrected".to_owned()))
                }
                (_, Some(reason), _) if *reason != Ungraded::LeftAside => {
                    let why = reason.outcome();
                    case.note(
                        Topic::Open,
                        &format!("{why}; grade it again, or use `correct`"),
                    );
                    Score::Open.into()
                }
                (.., Some(entry)) => self.of_hand_in(entry, &platform, &mut case),
                _ if graded.entries.is_empty() => {
                    is_awaited = true;
                    Score::Open.into()
                }
                (_, reason, _) => Cell {
                    remark: reason.map(|reason| reason.outcome().to_owned()),
                    ..Score::Missing.into()
                },
            };
            let end = graded.open_until.get(&key);
            if let Some(&end) = end.filter(|end| **end > downloaded_at.min(self.now))
                && cell.score != Score::Open
                && !corrections.contains_key(&key)
            {
                self.keep_open(&mut cell, end, downloaded_at, &mut case);
            }
            if let Some(line) = platform.difference(student, &cell.score) {
                case.note(Topic::OtherOnPlatform, &line);
            }
            cells.insert(key, cell);
        }
        if is_awaited {
            let line = format!(
                "{exercise}: grade it, or remove it from the scheme if no student has submitted it"
            );
            notes.add(Topic::NotGraded, line);
        }
        Ok(cells)
    }

    fn of_hand_in(&self, entry: &Entry, platform: &OnPlatform<'_>, case: &mut Case<'_>) -> Cell {
        let standing = &entry.standing;
        let remark = match standing.lateness {
            Lateness::Late(_, cost) if cost > Points::ZERO => {
                format!("after a late penalty of {cost}")
            }
            Lateness::Closed(_) => "handed in after closing".to_owned(),
            _ if standing.latest.late == Some(true) && standing.points > Points::ZERO => {
                return self.of_late_hand_in(entry, platform, case);
            }
            _ => return Cell::earned(standing.points, None),
        };
        Cell::earned(standing.points, Some(remark))
    }

    /// The platform calls the hand-in late, and the rules have deducted nothing.
    fn of_late_hand_in(
        &self,
        entry: &Entry,
        platform: &OnPlatform<'_>,
        case: &mut Case<'_>,
    ) -> Cell {
        let points = entry.standing.points;
        let rules = self.sources.rules;
        let has_own_rules = rules.conditions(case.exercise, &[]).late.is_some();
        // The rules know when it came: in time, in an extension, or on a late day.
        let is_judged = matches!(
            entry.standing.lateness,
            Lateness::InTime | Lateness::Late(..)
        );
        if is_judged && has_own_rules {
            return Cell::earned(points, None);
        }
        let penalty = platform.penalty(entry, rules, case.exercise);
        let (topic, what_to_do) = match penalty {
            Some(Penalty::Leaves(left)) => {
                let cost = Points::from(f64::from(points) - f64::from(left));
                return Cell::earned(
                    left,
                    Some(format!("after a late penalty of {cost} in Canvas")),
                );
            }
            Some(Penalty::Zero) => (
                Topic::Open,
                "the submission was late, and Canvas shows 0 points; use `correct` to enter the points that should count",
            ),
            Some(Penalty::Unseen) if !has_own_rules => {
                (Topic::AwaitsCanvas, "no export has shown the grade yet")
            }
            Some(Penalty::Outdated) if !has_own_rules => (
                Topic::AwaitsCanvas,
                "the grade has changed; write it again with --grades and --overwrite",
            ),
            _ => {
                if !is_judged && penalty != Some(Penalty::None) {
                    case.note(Topic::LateWithoutPenalty, &format!("{points} of 100"));
                }
                return Cell::earned(points, None);
            }
        };
        case.note(topic, what_to_do);
        Cell {
            remark: Some("before any late penalty".to_owned()),
            ..Score::Provisional(points.into()).into()
        }
    }

    /// For a student whose points a hand-in can change until `end`, which is after the last download.
    fn keep_open(
        &self,
        cell: &mut Cell,
        end: Timestamp,
        downloaded_at: Timestamp,
        case: &mut Case<'_>,
    ) {
        let zone = self.sources.rules.zone();
        let shown = |time: Timestamp| {
            time.to_zoned(zone.clone())
                .strftime("%Y-%m-%d %H:%M")
                .to_string()
        };
        let remark = if end > self.now {
            case.note(Topic::NotDue, &format!("until {}", shown(end)));
            format!("open until {}", shown(end))
        } else {
            let text = format!(
                "open until {}, downloaded {}",
                shown(end),
                shown(downloaded_at)
            );
            case.note(Topic::OldDownload, &text);
            format!("as of {}", shown(downloaded_at))
        };
        cell.score = match cell.score.clone() {
            Score::Earned(percent) | Score::Provisional(percent) => Score::Provisional(percent),
            _ => Score::Open,
        };
        cell.remark = Some(match cell.remark.take() {
            Some(earlier) => format!("{earlier}; {remark}"),
            None => remark,
        });
    }
}

impl Cell {
    fn earned(points: Points, remark: Option<String>) -> Self {
        Self {
            remark,
            ..Score::Earned(points.into()).into()
        }
    }
}

impl<'a> OnPlatform<'a> {
    fn of(records: &'a Records) -> Self {
        let mut by_id = HashMap::new();
        for kept in records.values().filter_map(Record::kept) {
            let ids = kept.person.ids.iter();
            for id in ids.filter(|id| !id.kind.belongs_to_one_assignment()) {
                by_id.entry(id).or_insert(kept);
            }
        }
        Self {
            kept: by_id,
            canvas: canvas::by_user(records).collect(),
        }
    }

    fn kept(&self, student: &Student) -> Option<&Kept> {
        student.ids().find_map(|id| self.kept.get(id).copied())
    }

    /// Nothing if the grade was never written for Canvas.
    fn penalty(&self, entry: &Entry, rules: &Rules, exercise: &str) -> Option<Penalty> {
        let user = entry.student.person.id(IdKind::CanvasUser)?;
        let record = self.canvas.get(user.text.as_str())?;
        let points = entry.standing.points;
        if let Some(sent) = record.sent() {
            return Some(Penalty::of(sent, points, rules, exercise));
        }
        // A record of format 3 has only the score that differed from the grade.
        let percent = record.kept().and_then(|kept| kept.percent);
        Some(match percent.map(Points::from) {
            Some(Points::ZERO) => Penalty::Zero,
            Some(there) if there < points => Penalty::Leaves(there),
            Some(_) => Penalty::None,
            None => Penalty::Unseen,
        })
    }

    /// What the platform showed in its last download, if that is not `score`.
    fn difference(&self, student: &Student, score: &Score) -> Option<String> {
        let kept = self.kept(student)?;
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
