//! The reasons why a mark is not final. Each names its students, and what settles it.

use std::collections::BTreeMap;

use gradebook::{Student, StudentKey};
use sandbox::tools::command;

use crate::message::{list, one_line};
use crate::people::display_name;

/// The maximum number of names in one line. The rest are only counted.
const MAX_NAMES: usize = 10;

/// A reason to doubt some students' points in one exercise or column.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Doubt {
    /// What is wrong.
    pub kind: Kind,
    /// The exercise or column. It is empty if the doubt belongs to none.
    pub item: String,
    /// The particulars, for the instructor.
    pub detail: String,
}

/// What is wrong. The output lists doubts in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// A name or a setting in the rules cannot do what it was written for.
    Setting,
    /// The results come from other tests or settings than today's, or from unknown ones.
    GradeAgain,
    /// A submission needs a decision, or the machine or the course failed.
    NoVerdict,
    /// A push could not be graded, does not count although it would earn more, or may not be in the log.
    UnreadPush,
    /// A submission's authors are not all known.
    Unidentified,
    /// Two rosters give a submission to different students.
    OtherOwner,
    /// The roster shows a submission that the download lacks.
    NotInDownload,
    /// Another machine grades the submission.
    OtherShard,
    /// A submission belongs to the version of the exercise that the class does not take.
    OtherVersion,
    /// The points depend on a time that is unknown.
    UnknownTime,
    /// The platform and the rules disagree on whether a submission is late.
    OtherDeadline,
    /// A mark by hand is missing or unclear.
    NotMarked,
    /// A required check has no clear result.
    NotChecked,
    /// A table of marks or results has a row that matches no student or attempt.
    UnknownRow,
    /// The late penalty depends on the late days that an exercise with a doubt has left.
    LateDays,
    /// The platform shows another grade.
    OnPlatform,
    /// Something has changed since a correction that the instructor may want to take into account.
    Overtaken,
    /// The exercise or column has no results for the student.
    NotGraded,
    /// A table of results does not say what the student has earned.
    NoResult,
    /// The platform excuses the student, but the rules do not.
    ExcusedOnPlatform,
    /// Canvas's late policy may still deduct points.
    AwaitsCanvas,
    /// The instructor has not closed the exercise with these points.
    NotClosed,
}

impl Kind {
    /// Returns the reason in words that suit a table's cell, and that a student may read.
    pub fn reason(self) -> &'static str {
        match self {
            Self::Setting => "a setting looks mistyped",
            Self::GradeAgain => "the work has to be graded again",
            Self::NoVerdict => "a submission has no verdict",
            Self::UnreadPush => "a push may not have been counted",
            Self::Unidentified => "the author of a submission is unknown",
            Self::OtherOwner => "the rosters disagree on the authors of a submission",
            Self::NotInDownload => "a submission is missing from the download",
            Self::OtherShard => "another shard grades the submission",
            Self::OtherVersion => "a submission belongs to the other version of the exercise",
            Self::UnknownTime => "the time of a submission is unknown",
            Self::OtherDeadline => "the platform seems to have another deadline",
            Self::NotMarked => "the marks by hand are not complete",
            Self::NotChecked => "a required check has no result",
            Self::UnknownRow => "a row of marks or results matches no student's work",
            Self::LateDays => "the late days depend on an earlier exercise that is open",
            Self::OnPlatform => "the platform shows another grade",
            Self::Overtaken => "the student's own result has changed since a correction",
            Self::NotGraded => "there are no results yet",
            Self::NoResult => "a result is missing or unclear",
            Self::ExcusedOnPlatform => "the student is excused only on the platform",
            Self::AwaitsCanvas => "Canvas's late policy may deduct points",
            Self::NotClosed => "the exercise is not closed",
        }
    }

    /// Returns whether such a doubt holds back an exercise's grade. All of them hold back the final
    /// mark.
    pub fn holds_back_grade(self) -> bool {
        !matches!(
            self,
            Self::NotGraded | Self::ExcusedOnPlatform | Self::AwaitsCanvas | Self::NotClosed
        )
    }

    /// Returns whether settling such a doubt can change how many late days an exercise uses.
    pub(crate) fn can_change_lateness(self) -> bool {
        self.holds_back_grade()
            && !matches!(
                self,
                Self::OnPlatform | Self::Overtaken | Self::OtherShard | Self::NotChecked
            )
    }

    /// Returns whether only the run that merges the shards can settle such a doubt.
    fn is_left_to_the_merge(self) -> bool {
        matches!(
            self,
            Self::OtherShard | Self::NotMarked | Self::NotChecked | Self::UnknownRow
        )
    }

    /// Says what settles a doubt about `item`, in words that follow "To settle this, ". Returns
    /// `None` if each doubt's detail says so itself.
    fn remedy(self, item: &str) -> Option<String> {
        let correct = format!("`{} correct STUDENT {item}", command());
        let set_points = format!("{correct} POINTS --reason TEXT`");
        let or_correct =
            |action: &str| format!("{action}. You can also set the points with {set_points}");
        Some(match self {
            Self::Setting
            | Self::LateDays
            | Self::NotGraded
            | Self::NoResult
            | Self::NotMarked
            | Self::NotChecked => return None,
            Self::GradeAgain => or_correct("grade the download that contains it again"),
            Self::NoVerdict => or_correct("deal with the problem above, and grade again"),
            Self::UnreadPush => or_correct(
                "decide on the push in class.toml, as docs/git.md describes. If you have copied the \
                 repositories from a server, first collect them again",
            ),
            Self::Unidentified => "correct the submission's name or the roster, or remove the \
                submission from the download, and grade again. A git repository stays in the log, so \
                leave that out with `\"NAME\" = false` under [git.counts]"
                .to_owned(),
            Self::OtherOwner => {
                "grade with the roster that shows who submitted this exercise, and \
                add --trust-roster"
                    .to_owned()
            }
            Self::NotInDownload => or_correct("download all submissions, and grade again"),
            Self::OtherShard => "merge the shards with --results-of".to_owned(),
            Self::OtherVersion => or_correct(
                "grade its download again if the wrong version was used, or else ask for a new \
                 submission",
            ),
            Self::UnknownTime => or_correct(&format!(
                "grade with a roster whose column `submitted at` has the time of this code, or \
                 with a git server's log of pushes as docs/git.md describes, or write \
                 `assume-on-time = true` under [exercises.{item}] in class.toml"
            )),
            Self::OtherDeadline => or_correct(
                "correct `due` in class.toml. If it is right, correct the platform's deadline, \
                 download the roster again, and grade with --trust-roster. If the platform has no \
                 deadline, write `due-on-platform = false` in class.toml",
            ),
            Self::OnPlatform => format!(
                "enter the points that should count with {set_points}. If the platform is wrong, \
                 replace its grade by adding `--overwrite STUDENT` when you write the upload"
            ),
            Self::Overtaken => format!(
                "remove the correction with {correct} --withdraw`, or confirm the points with \
                 {set_points}"
            ),
            Self::UnknownRow => "correct the row, or delete it".to_owned(),
            Self::ExcusedOnPlatform => {
                or_correct("add the student under [[final.excused]] in class.toml")
            }
            Self::AwaitsCanvas => or_correct(
                "upload the grades, export Canvas's gradebook again, and use it as the roster",
            ),
            Self::NotClosed => format!(
                "grade a complete download, and then run `{} close {item}`",
                command()
            ),
        })
    }
}

/// All doubts about a class, each with the students whose points it could change.
#[derive(Debug, Clone, Default)]
pub struct Doubts {
    students: BTreeMap<Doubt, Vec<StudentKey>>,
}

impl Doubts {
    /// Adds a doubt about the `students`. One without students still needs the instructor's
    /// attention.
    pub(crate) fn add(
        &mut self,
        kind: Kind,
        item: &str,
        detail: &str,
        students: impl IntoIterator<Item = StudentKey>,
    ) {
        let doubt = Doubt {
            kind,
            item: item.to_owned(),
            detail: detail.to_owned(),
        };
        self.students.entry(doubt).or_default().extend(students);
    }

    /// Returns each doubt with its students.
    pub fn iter(&self) -> impl Iterator<Item = (&Doubt, &[StudentKey])> {
        let doubts = self.students.iter();
        doubts.map(|(doubt, students)| (doubt, students.as_slice()))
    }

    /// Returns whether anything needs the instructor's attention. A shard is not expected to have
    /// the results of the other shards.
    pub fn need_attention(&self, is_shard: bool) -> bool {
        self.shown(is_shard).next().is_some()
    }

    fn shown(&self, is_shard: bool) -> impl Iterator<Item = (&Doubt, &[StudentKey])> {
        self.iter()
            .filter(move |(doubt, _)| !is_shard || !doubt.kind.is_left_to_the_merge())
    }

    /// Returns the doubts that need attention, by kind.
    pub(crate) fn by_kind(&self, is_shard: bool) -> Vec<OfOneKind<'_>> {
        let shown: Vec<_> = self.shown(is_shard).collect();
        let kinds = shown.chunk_by(|(one, _), (next, _)| one.kind == next.kind);
        let kinds = kinds.map(|doubts| {
            let (first, _) = doubts[0];
            let has_one_item = doubts.iter().all(|(doubt, _)| doubt.item == first.item);
            let item = match first.item.as_str() {
                item if has_one_item && !item.is_empty() => item,
                _ => "EXERCISE",
            };
            let remedy = first.kind.remedy(item);
            OfOneKind {
                kind: first.kind,
                doubts: doubts.to_vec(),
                advice: remedy.map(|remedy| format!("To settle this, {}.", one_line(&remedy))),
            }
        });
        kinds.collect()
    }

    /// Formats the doubts by kind, each kind with what settles it.
    pub(crate) fn text(&self, students: &[Student], is_shard: bool) -> String {
        let kinds = self.by_kind(is_shard);
        if kinds.is_empty() {
            return "Nothing needs your attention.\n".to_owned();
        }
        let students: BTreeMap<_, _> = students.iter().map(|it| (it.key, it)).collect();

        let mut text = "Needs your attention\n".to_owned();
        for OfOneKind {
            kind,
            doubts,
            advice,
        } in kinds
        {
            let lines = doubts
                .iter()
                .map(|(doubt, named)| doubt.line(named, &students));
            text += &format!("  {}\n{}", kind.reason(), list(&lines.collect::<Vec<_>>()));
            if let Some(advice) = advice {
                text += &format!("    {advice}\n");
            }
        }
        text
    }
}

/// The doubts of one kind, each with its students.
pub(crate) struct OfOneKind<'a> {
    pub(crate) kind: Kind,
    pub(crate) doubts: Vec<(&'a Doubt, &'a [StudentKey])>,
    /// A sentence that says what settles them, unless their details do.
    pub(crate) advice: Option<String>,
}

impl Doubt {
    /// Formats the doubt, as in "Ada (ada), vector-clock: until 2026-10-05 23:59".
    fn line(&self, named: &[StudentKey], students: &BTreeMap<StudentKey, &Student>) -> String {
        let names = named.iter().take(MAX_NAMES);
        let mut subject: Vec<String> = names
            .filter_map(|key| Some(display_name(&students.get(key)?.person)))
            .collect();
        if named.len() > MAX_NAMES {
            subject.push(format!("and {} more", named.len() - MAX_NAMES));
        }
        if !self.item.is_empty() {
            subject.push(self.item.clone());
        }
        let parts = [subject.join(", "), self.detail.clone()];
        let parts: Vec<String> = parts.into_iter().filter(|it| !it.is_empty()).collect();
        parts.join(": ")
    }
}
