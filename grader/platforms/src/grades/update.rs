//! Fills a platform's file in round after round, and replaces only what earlier rounds have written.

mod form;
mod policy;
mod record;
mod sent;
mod shown;

use std::collections::BTreeMap;

use jiff::Timestamp;

use self::form::Form;
pub use self::policy::Timing;
use self::record::{Change, Plan, Remark, Wanted};
pub use self::record::{Kept, Record, Sent};
pub use self::sent::note_scores;
use self::shown::Shown;
use super::matching::{Rows, Unmatched};
use super::{Assignment, FillError, Filled, Grade, moodle, number};
use crate::note::{Namesakes, Note};
use crate::table::Table;

/// The records of one exercise, by a key for the platform's assignment and student.
pub type Records = BTreeMap<String, Record>;

/// A platform's file with the grades that may go into it.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Updated {
    /// The file.
    pub filled: Filled,
    /// The platform's name.
    pub platform: &'static str,
    /// The points that the platform keeps in place of a grade, by that grade's index.
    pub kept: BTreeMap<usize, f64>,
}

/// As [`fill`](super::fill), but a grade or comment that is not in `records` stays, and a note names it. What is written
/// is added to `records`; store them before the file.
///
/// A grade without points says that the student has none, so that an earlier one is withdrawn. For a grade whose index
/// `overwrite` accepts, the row is replaced whatever it holds. `saved_at` is when the file was downloaded.
///
/// # Errors
///
/// As for [`fill`](super::fill).
pub fn update(
    table: Table,
    column: Option<&Assignment>,
    saved_at: Timestamp,
    grades: &[Grade],
    overwrite: &dyn Fn(usize) -> bool,
    records: &mut Records,
) -> Result<Updated, FillError> {
    update_timed(table, column, saved_at, grades, &[], overwrite, records)
}

/// As [`update()`], with the `timings` of the hand-ins in the order of `grades`. They tell the scores of Canvas's late and
/// missing policies from the instructor's.
///
/// # Errors
///
/// As for [`fill`](super::fill).
pub fn update_timed(
    table: Table,
    column: Option<&Assignment>,
    saved_at: Timestamp,
    grades: &[Grade],
    timings: &[Timing],
    overwrite: &dyn Fn(usize) -> bool,
    records: &mut Records,
) -> Result<Updated, FillError> {
    let maximum = super::maximum(&table, column)?.filter(|maximum| *maximum > 0.0);
    let mut form = Form::read(table, column)?;
    let students = 0..form.people.len();
    let shown: Vec<Shown> = students
        .map(|student| form.shown(student, saved_at))
        .collect();
    let (owners, mut to_fill) = match_rows(&form, grades);
    let has_policies = form.conventions.has_policies;
    let ungraded = owners
        .iter()
        .filter(|&(_, &index)| grades[index].points.is_none());
    let ungraded: Vec<&Shown> = ungraded.map(|(&student, _)| &shown[student]).collect();
    let missing_score = policy::missing_score(&ungraded);
    let (mut kept, mut is_repeated) = (BTreeMap::new(), false);
    let mut remarks: BTreeMap<Remark, Vec<String>> = BTreeMap::new();
    let namesakes = Namesakes::among(grades.iter().map(|grade| &grade.person));
    for (student, shown) in shown.iter().enumerate() {
        let Some(&index) = owners.get(&student) else {
            if form.refuses(student) {
                let person = form.people[student].clone();
                records.entry(form.key(student)).or_default().kept = Some(Kept {
                    person,
                    percent: None,
                });
            }
            form.prepare(student, &Plan::default(), &Grade::default());
            continue;
        };
        let mut grade = Grade {
            points: grades[index].points.map(number::rounded),
            previous: Vec::new(),
            ..grades[index].clone()
        };
        let timing = timings.get(index).copied().unwrap_or_default();
        let wanted = Wanted {
            points: grade.points,
            comment: grade.comment.as_deref().filter(|_| form.has_comments()),
            overwrite: overwrite(index),
            is_late: timing != Timing::NotLate,
            missing_score,
        };
        let record = records.entry(form.key(student)).or_default();
        if has_policies {
            record.note_score(shown, form.maximum());
        }
        let plan = record.plan(shown, &wanted, form.conventions);
        if has_policies {
            record.note_sent(&plan, shown, grade.points, form.maximum());
        }
        if plan.remark != Some(Remark::Outdated) {
            let differs =
                plan.grade == Change::Keep && !form.conventions.shows(shown, grade.points);
            record.kept = shown.points().filter(|_| differs).map(|points| Kept {
                person: grade.person.clone(),
                percent: Some(points * 100.0 / maximum.unwrap_or(100.0)),
            });
        }
        form.prepare(student, &plan, &grade);
        // A gradebook's empty cell could remove a grade that was entered since.
        let is_blank = plan.remark == Some(Remark::RemovedGrade) && !form.conventions.is_worksheet;
        if is_blank || plan.remark == Some(Remark::Outdated) {
            form.leave_out(student);
        }
        let (remark, warning) = match has_policies {
            true => (
                policy::remark(plan.remark, shown, grade.points, timing),
                (timing == Timing::Penalized && plan.grade == Change::Write)
                    .then_some(Remark::MayBePenalizedTwice),
            ),
            false => (plan.remark, None),
        };
        for remark in remark.into_iter().chain(warning) {
            let line = describe(
                remark,
                &namesakes.called(&grade.person),
                shown,
                grade.points,
            );
            remarks.entry(remark).or_default().push(line);
        }
        kept.extend(plan.kept.map(|points| (index, points)));
        is_repeated |= plan.is_repeated;
        if grade.points.is_some() || plan.remark.is_some() || plan.grade == Change::Clear {
            grade.points = grade.points.filter(|_| plan.grade != Change::Keep);
            let is_sent =
                plan.comment != Change::Keep || !form.has_comments() && grade.points.is_some();
            grade.comment = grade.comment.filter(|_| is_sent);
            to_fill.push(grade);
        }
    }
    let (platform, is_worksheet) = (form.platform(), form.conventions.is_worksheet);
    let mut filled = form.fill(&to_fill)?;
    if filled.notes.iter().any(|note| note.text == moodle::STALE) {
        filled.notes.push(Note::on_file(
            "If you tick that box, the upload replaces everything that was entered since the download, and your \
             comments lose their formatting; you do not need the box if you download the worksheet in English",
        ));
    }
    if is_repeated {
        filled
            .notes
            .push(Note::on_file(repeated(platform, is_worksheet)));
    }
    for (remark, people) in remarks {
        Note::add(&mut filled.notes, explain(remark, platform), people);
    }
    Ok(Updated {
        filled,
        platform,
        kept,
    })
}

/// The index of each student's grade, and the grades that have no row which takes them: filling them in names the cause.
fn match_rows(form: &Form, grades: &[Grade]) -> (BTreeMap<usize, usize>, Vec<Grade>) {
    let rows = Rows::new(&form.people, "");
    let mut by_row: BTreeMap<Option<usize>, Vec<usize>> = BTreeMap::new();
    for (index, grade) in grades.iter().enumerate() {
        let row = rows.find(&grade.person, &mut Unmatched::default());
        let row = row.filter(|&row| !form.refuses(row));
        by_row.entry(row).or_default().push(index);
    }
    let (mut owners, mut others) = (BTreeMap::new(), Vec::new());
    for (row, indices) in by_row {
        let graded = indices
            .iter()
            .filter(|&&index| grades[index].points.is_some());
        let graded: Vec<usize> = graded.copied().collect();
        match row {
            Some(row) if graded.len() <= 1 => {
                owners.insert(row, *graded.first().unwrap_or(&indices[0]));
            }
            _ => others.extend(graded.into_iter().map(|index| grades[index].clone())),
        }
    }
    (owners, others)
}

/// A student in the note for `remark`.
fn describe(remark: Remark, name: &str, shown: &Shown, wanted: Option<f64>) -> String {
    let there = shown.points();
    let there = there.map_or_else(|| shown.grade.clone(), |points| number::points(points, '.'));
    match (remark, wanted.map(|points| number::points(points, '.'))) {
        (
            Remark::ForeignGrade
            | Remark::Superseded
            | Remark::DoubtfulZero
            | Remark::Lowered
            | Remark::PenalizedTwice,
            Some(wanted),
        ) => {
            format!("{name} ({there} instead of {wanted})")
        }
        (Remark::Overwritten | Remark::MissingScore, Some(wanted))
            if !there.is_empty() && there != wanted =>
        {
            format!("{name} ({there} becomes {wanted})")
        }
        (Remark::Withdrawn, _) => format!("{name} ({there})"),
        _ => name.to_owned(),
    }
}

fn explain(remark: Remark, platform: &str) -> String {
    let flag = "add `--overwrite STUDENT`";
    let all = "or `--overwrite-all` if you have entered nothing by hand";
    match remark {
        Remark::Outdated => format!(
            "These students were left out, because their rows changed in {platform} after this file was \
             downloaded; download it again and repeat the command"
        ),
        Remark::ForeignGrade => format!(
            "These grades were left as they are, because they were entered by hand in {platform} or the \
             gradebook has no record of them; to replace one, {flag}, {all}"
        ),
        Remark::MissingScore => format!(
            "{platform} still has the score for missing work, which the new grade will replace; to keep that \
             score, enter it with `correct` and repeat the command before you upload"
        ),
        Remark::DoubtfulZero => format!(
            "Check these zeros, which were left as they are: {platform}'s missing or late policy may have \
             entered them, although the students have earned points; to replace one, {flag}"
        ),
        Remark::Lowered => format!(
            "These grades for late work were lowered in {platform}, by its late policy or by hand, so they were \
             left as they are; to upload a new grade, which the policy will lower again, {flag}"
        ),
        Remark::PenalizedTwice => format!(
            "These students seem to have been penalized twice for late work: class.toml has deducted points, and \
             {platform} shows even fewer; turn off {platform}'s late policy or remove [late] from class.toml, \
             and {flag}"
        ),
        Remark::MayBePenalizedTwice => format!(
            "class.toml has deducted points for lateness, and {platform}'s late policy would deduct them again; \
             before you upload, check that the policy is off (under Late Policies in the gradebook's settings)"
        ),
        Remark::Superseded => format!(
            "{platform} has an earlier grade for these students, which was left as it is: either it was restored \
             by hand, or the last file was not uploaded; to replace it, {flag}"
        ),
        Remark::RemovedGrade => {
            format!(
                "These grades were removed in {platform}, so they were left empty; to fill one in again, {flag}"
            )
        }
        Remark::ForeignComment => {
            format!(
                "These students' comments were edited in {platform}, so they were left as they are; to replace one, {flag}"
            )
        }
        Remark::UnrecordedComment => format!(
            "The gradebook has no record of these students' comments, so they were left as they are: either you \
             wrote them in {platform}, or an earlier version of Splitbrain did; to replace one, {flag}, {all}"
        ),
        Remark::FlattenedComment => format!(
            "These students get a new grade, and their comments were edited in {platform}; the upload keeps the \
             text of the comments, but not their formatting, links or images"
        ),
        Remark::Overwritten => format!(
            "As you asked, the upload will replace what was entered in {platform} for these students"
        ),
        Remark::Withdrawn => format!(
            "{platform} still has a grade that was withdrawn, which this upload cannot remove; remove it and its feedback \
             files in {platform}"
        ),
        Remark::Reopened => format!(
            "These students have a reopened attempt that is not submitted yet, so their grades were left empty; \
             to fill in the earlier grade, {flag}"
        ),
    }
}

/// The note on a download that an earlier run has filled in too.
fn repeated(platform: &str, is_worksheet: bool) -> String {
    let consequence = match is_worksheet {
        true => {
            "Moodle will skip the grades. Do not tick \"Allow updating records that have been modified more \
             recently\": the upload would replace all grades and comments that were entered since the download"
        }
        false => "the upload would replace all grades that were entered since the download",
    };
    format!(
        "An earlier run has already filled in this download. If you have uploaded that run's file or graded in \
         {platform} since then, download again and repeat the command, or {consequence}"
    )
}
