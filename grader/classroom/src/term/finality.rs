//! Decides whether a student's points for an exercise can still change.

use gradebook::rules::{COURSE_MAXIMUM, Conditions, Counting};
use gradebook::standing::{Lateness, open_until};
use gradebook::{Directory, Rules, Student, StudentKey};
use grader::score::Points;
use jiff::Timestamp;
use platforms::person::IdKind;

use super::Topic;
use super::graded::{Download, Graded};
use super::late_days::{Counted, Work};

/// A reason why a student's points may still change.
pub(super) struct Doubt {
    pub(super) topic: Topic,
    /// The line for the instructor.
    pub(super) text: String,
    /// The remark in the student's explanation, if the doubt keeps the mark open.
    pub(super) remark: Option<String>,
}

/// The facts that apply to all students and exercises.
pub(super) struct Finality<'a> {
    rules: &'a Rules,
    now: Timestamp,
    /// Whether the class uses Moodle, the only platform whose files show extensions.
    is_on_moodle: bool,
    /// The names in the rules' extensions that belong to no student.
    extended_groups: Vec<&'a str>,
}

impl<'a> Finality<'a> {
    pub(super) fn new(rules: &'a Rules, students: &[Student], directory: &Directory<'_>) -> Self {
        let mut ids = students.iter().flat_map(Student::ids);
        let names = rules.students_with_extensions();
        Self {
            rules,
            now: Timestamp::now(),
            is_on_moodle: ids.any(|id| id.kind == IdKind::MoodleParticipant),
            extended_groups: names.filter(|name| directory.find(name).is_err()).collect(),
        }
    }

    /// Returns why the points that are `counted` for a student may not be final.
    pub(super) fn doubt(
        &self,
        graded: &Graded<'_>,
        student: StudentKey,
        counted: &Counted,
    ) -> Option<Doubt> {
        let conditions = &counted.conditions;
        let standing = counted.standing.as_ref();
        let points = standing.map(|standing| standing.points);
        let extension = graded.extended_until(student);
        let end = open_until(conditions, extension, points);
        if let Some(end) = end.filter(|end| *end > self.now) {
            return Some(self.still_open(graded, end));
        }

        let can_change =
            conditions.attempt == Counting::Last || counted.points < Points::from(COURSE_MAXIMUM);
        let is_late = standing.is_some_and(|standing| {
            let both = [standing.lateness, standing.latest_lateness];
            both.iter()
                .any(|lateness| matches!(lateness, Lateness::Late(..) | Lateness::Closed(_)))
        });
        let due = |conditions: &Conditions| conditions.due.as_ref().map(|due| due.timestamp());
        let deadline = due(conditions).max(extension);

        // The roster may show an extension that was granted after the exercise was graded.
        let new_extension = graded.shown.new_extensions.get(&student).copied();
        if let Some(time) = new_extension.filter(|time| Some(*time) > deadline) {
            let end = open_until(conditions, new_extension, points);
            if is_late || end > Some(self.complete_until(graded)) {
                let text = format!("extension until {}", self.format_time(time));
                return Some(Doubt::regrade(Topic::NewExtension, text));
            }
        }

        // Check that the last download is recent enough.
        let unrecorded = |text: &str| Some(Doubt::regrade(Topic::OldGradebook, text.to_owned()));
        let (last_submission, graded_at) = match graded.download {
            Download::SavedAt(time) => {
                let end = end.filter(|end| *end > time);
                return end.map(|end| self.still_open(graded, end));
            }
            Download::Incomplete
                if standing.is_some_and(|standing| standing.latest.late == Some(true)) =>
            {
                return unrecorded("the platform may have deducted a late penalty");
            }
            _ if !can_change => return None,
            Download::Incomplete => return unrecorded("a submission may have had no verdict"),
            Download::Undated {
                last_submission,
                graded_at,
            } => (last_submission, graded_at),
        };

        // What remains is format 3, which recorded extensions and groups only with a submission.
        let roster_group = graded.shown.groups.get(&student);
        if self.is_on_moodle && standing.is_none() && roster_group.is_none() {
            return unrecorded("the student may have an extension in Moodle");
        }
        let groups = match (
            standing.and_then(|standing| standing.latest.group.as_ref()),
            roster_group,
        ) {
            (Some(_), _) => Vec::new(),
            (None, Some(group)) => group.as_deref().into_iter().collect::<Vec<_>>(),
            (None, None) => self.extended_groups.clone(),
        };
        if due(&self.rules.conditions(graded.name, &groups)) > deadline {
            return unrecorded("the student may be in a group that has an extension");
        }
        let end = end.filter(|end| *end > last_submission)?;
        // A download is usually made right after the class's deadline, so it may well predate the
        // end of an extension.
        let is_extended = deadline > self.rules.due(graded.name).map(|due| due.timestamp());
        if is_extended || end > graded_at {
            let end = self.format_time(end);
            return unrecorded(&format!("open until {end}, and the download may be older"));
        }
        Some(Doubt {
            topic: Topic::UndatedDownload,
            text: format!("graded {}", self.format_time(graded_at)),
            remark: None,
        })
    }

    /// Returns the earliest time at which a submission could be absent from the gradebook, and the
    /// end of the period in which it could earn points if it got all of the student's late days.
    /// Returns `None` if that period is over by then.
    pub(super) fn period_with_all_late_days(
        &self,
        graded: &Graded<'_>,
        student: StudentKey,
        work: &Work<'_>,
    ) -> Option<(Timestamp, Timestamp)> {
        let start = match graded.download {
            Download::Undated { graded_at, .. } => graded_at,
            _ => self.complete_until(graded),
        };
        let end = open_until(&work.conditions, graded.extended_until(student), None)?;
        (end > start).then_some((start, end))
    }

    /// Describes points that a submission can change until `end`, which is after the last download.
    pub(super) fn still_open(&self, graded: &Graded<'_>, end: Timestamp) -> Doubt {
        let until = format!("until {}", self.format_time(end));
        match graded.download {
            _ if end > self.now => Doubt {
                topic: Topic::NotDue,
                remark: Some(format!("open {until}")),
                text: until,
            },
            Download::SavedAt(time) => Doubt {
                topic: Topic::OldDownload,
                text: format!("open {until}, downloaded {}", self.format_time(time)),
                remark: Some(format!("as of {}", self.format_time(time))),
            },
            _ => Doubt::regrade(Topic::OldGradebook, format!("open {until}")),
        }
    }

    /// Returns the time up to which the gradebook certainly has all submissions for an exercise.
    fn complete_until(&self, graded: &Graded<'_>) -> Timestamp {
        match graded.download {
            Download::SavedAt(time) => time.min(self.now),
            Download::Undated {
                last_submission, ..
            } => last_submission,
            Download::Incomplete => Timestamp::MIN,
        }
    }

    fn format_time(&self, time: Timestamp) -> String {
        let time = time.to_zoned(self.rules.zone());
        time.strftime("%Y-%m-%d %H:%M").to_string()
    }
}

impl Doubt {
    fn regrade(topic: Topic, text: String) -> Self {
        Self {
            topic,
            text,
            remark: Some("to be graded again".to_owned()),
        }
    }
}
