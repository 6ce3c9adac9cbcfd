//! Fills in a platform's file repeatedly, replacing only what earlier runs have written.
//!
//! For each student, a [`Record`] compares the downloaded row with what we wrote before, and makes
//! a plan. `Form` applies the plans to the file, and `messages` explains them to the instructor.

mod form;
mod key;
mod messages;
mod policy;
mod record;
mod sent;
mod shown;

use std::collections::BTreeMap;

use jiff::Timestamp;

use self::form::Form;
pub use self::key::canvas_user;
use self::messages::{describe, explain, repeated_download};
pub use self::policy::Timing;
use self::record::{Change, Plan, Remark, Wanted};
pub use self::record::{Kept, Record, Sent};
pub use self::sent::{note_first_scores, note_scores};
use self::shown::Shown;
use super::matching::{Rows, Unmatched};
use super::{Assignment, FillError, Filled, Grade, number};
use crate::note::{Namesakes, Note};
use crate::table::Table;

/// The upload records of one exercise. Each key identifies a platform, an assignment and a student.
pub type Records = BTreeMap<String, Record>;

/// Works like [`fill`](super::fill), but preserves and reports any grade or comment that `records`
/// does not show to be ours. Everything written is added to `records`, which the caller must store
/// before saving the file.
///
/// A grade without points withdraws the student's earlier grade. If `overwrite` returns true for a
/// grade's index, its row is replaced whatever it holds. `saved_at` is when the file was
/// downloaded, and `maximum` is the grade for full points.
pub fn update(
    table: Table,
    column: Option<&Assignment>,
    saved_at: Timestamp,
    grades: &[Grade],
    maximum: f64,
    overwrite: &dyn Fn(usize) -> bool,
    records: &mut Records,
) -> Result<Filled, FillError> {
    let mut form = Form::read(table, column)?;
    let students = 0..form.people.len();
    let shown: Vec<Shown> = students
        .map(|student| form.shown(student, saved_at))
        .collect();
    let (grade_of_student, mut to_fill) = match_rows(&form, grades);

    let mut is_repeated = false;
    let mut changed = 0;
    let mut remarks: BTreeMap<Remark, Vec<String>> = BTreeMap::new();
    let namesakes = Namesakes::among(grades.iter().map(|grade| &grade.person));
    for (student, shown) in shown.iter().enumerate() {
        let Some(&index) = grade_of_student.get(&student) else {
            skip_row(&mut form, student, records);
            continue;
        };

        if grades[index].is_open {
            form.leave_out(student);
            let person = grades[index].person.clone();
            remarks
                .entry(Remark::Open)
                .or_default()
                .push(namesakes.display_name(&person));
            to_fill.push(Grade {
                person,
                ..Grade::default()
            });
            continue;
        }

        // Decide what to do with the row, and record the decision for the next run.
        let grade = Grade {
            points: grades[index].points.map(number::rounded),
            ..grades[index].clone()
        };
        let wanted = Wanted {
            points: grade.points,
            comment: if form.has_comments() {
                grade.comment.as_deref()
            } else {
                None
            },
            overwrite: overwrite(index),
        };
        let record = records.entry(form.key(student)).or_default();
        let plan = plan_row(&form, record, shown, &wanted, maximum);
        if plan.remark != Some(Remark::Outdated) {
            let differs =
                plan.grade == Change::Keep && !form.conventions.shows(shown, grade.points);
            record.kept = match shown.points() {
                Some(points) if differs => Some(Kept {
                    person: grade.person.clone(),
                    percent: Some(points * 100.0 / maximum),
                }),
                _ => None,
            };
        }

        // Collect what the instructor needs to know about it.
        let row_remarks = if form.conventions.has_policies {
            policy::remarks(&plan, shown, grade.points, grade.timing)
        } else {
            plan.remark.into_iter().collect()
        };
        for remark in row_remarks {
            let name = namesakes.display_name(&grade.person);
            let line = describe(remark, &name, shown, grade.points);
            remarks.entry(remark).or_default().push(line);
        }
        is_repeated |= plan.is_repeated;
        let is_change = |change| matches!(change, Change::Write | Change::Clear);
        changed += usize::from(is_change(plan.grade) || is_change(plan.comment));

        to_fill.extend(apply_plan(&mut form, student, shown, &plan, grade));
    }

    // Write the file, and turn the remarks into notes.
    let platform = form.platform().name();
    let is_worksheet = form.conventions.is_worksheet;
    let mut filled = form.fill(&to_fill)?;
    filled.changed = changed;
    if is_repeated {
        let warning = repeated_download(platform, is_worksheet);
        filled.notes.push(Note::on_file(warning));
    }
    for (remark, people) in remarks {
        Note::add(&mut filled.notes, explain(remark, platform), people);
    }
    Ok(filled)
}

/// Handles a row that gets no grade from us, and records whether its student is excused.
fn skip_row(form: &mut Form, student: usize, records: &mut Records) {
    if form.refuses(student) {
        records.entry(form.key(student)).or_default().kept = Some(Kept {
            person: form.people[student].clone(),
            percent: None,
        });
    }
    form.prepare(student, &Plan::default(), &Grade::default());
}

/// Plans the changes to a row. For Canvas, this also tracks what becomes of each uploaded grade.
fn plan_row(
    form: &Form,
    record: &mut Record,
    shown: &Shown,
    wanted: &Wanted<'_>,
    maximum: f64,
) -> Plan {
    if !form.conventions.has_policies {
        return record.plan(shown, wanted, form.conventions);
    }
    record.note_score(shown, Some(maximum));
    let plan = record.plan(shown, wanted, form.conventions);
    record.note_sent(&plan, shown, wanted.points, maximum);
    plan
}

/// Prepares a row according to `plan`, and returns the parts of `grade` that are to be filled in.
fn apply_plan(
    form: &mut Form,
    student: usize,
    shown: &Shown,
    plan: &Plan,
    mut grade: Grade,
) -> Option<Grade> {
    form.prepare(student, plan, &grade);

    let is_instructors =
        !shown.grade.is_empty() && plan.grade == Change::Keep && plan.comment == Change::Keep;
    if is_instructors || plan.remark == Some(Remark::Outdated) {
        form.leave_out(student);
    }

    if grade.points.is_none() && plan.remark.is_none() && plan.grade != Change::Clear {
        return None;
    }
    if plan.grade == Change::Keep {
        grade.points = None;
    }
    // If the file has no column for comments, passing the comment on produces a note about that.
    let needs_note = !form.has_comments() && grade.points.is_some();
    if plan.comment == Change::Keep && !needs_note {
        grade.comment = None;
    }
    Some(grade)
}

/// Maps each student in `form` to the index of their grade. Also returns the grades without a
/// usable row, which must still be passed to [`Form::fill`] so that it reports them.
fn match_rows(form: &Form, grades: &[Grade]) -> (BTreeMap<usize, usize>, Vec<Grade>) {
    let rows = Rows::new(&form.people, "");
    let mut by_row: BTreeMap<Option<usize>, Vec<usize>> = BTreeMap::new();
    for (index, grade) in grades.iter().enumerate() {
        let row = rows.find(&grade.person, &mut Unmatched::default());
        let row = row.filter(|&row| !form.refuses(row));
        by_row.entry(row).or_default().push(index);
    }

    let mut grade_of_student = BTreeMap::new();
    let mut others = Vec::new();
    for (row, indices) in by_row {
        let graded = indices
            .iter()
            .filter(|&&index| grades[index].points.is_some());
        let graded: Vec<usize> = graded.copied().collect();
        match row {
            Some(row) if graded.len() <= 1 => {
                grade_of_student.insert(row, *graded.first().unwrap_or(&indices[0]));
            }
            _ => others.extend(graded.into_iter().map(|index| grades[index].clone())),
        }
    }
    (grade_of_student, others)
}
