//! The marks as a table, in a platform's file, and as a summary for the instructor.

use std::path::Path;

use gradebook::scheme::{Exact, Score};
use platforms::grades::{self, Assignment, Filled, Flavour, Grade, Records, Value};
use platforms::table::Table;

use super::explanation::{explain, word};
use super::{Row, Term, TermFault, Topic};
use crate::page::stats::median;
use crate::summary::{Group, attention};
use crate::tables::{IDS, whose};
use crate::upload::{Overwrite, saved_at};

impl Row {
    fn final_mark(&self) -> Option<f64> {
        self.mark
            .rounded
            .as_ref()
            .filter(|_| self.mark.is_final)
            .map(Exact::to_f64)
    }
}

impl Term<'_> {
    /// The name under which the gradebook keeps the [`Records`] of [`fill`](Self::fill). No package can have it.
    pub const RECORDS: &'static str = "final mark";

    /// A row for each student. Moodle's grade import takes it as it is.
    #[must_use]
    pub fn csv(&self, flavour: Flavour) -> Vec<u8> {
        let (weighting, scheme) = (&self.weighting, self.weighting.scheme);
        let (has_letters, is_open) = (!scheme.letters.is_empty(), !self.is_complete());
        let fixed = ["name"]
            .into_iter()
            .chain(IDS.map(|(name, _)| name))
            .chain(["mark"]);
        let fixed = fixed
            .chain(has_letters.then_some("letter"))
            .chain(is_open.then_some("so far"));
        let mut columns: Vec<String> = fixed.chain(["explanation"]).map(str::to_owned).collect();
        for group in &weighting.groups {
            columns.push(format!("{} (%)", group.name));
            columns.extend(group.items.iter().map(|item| {
                let maximum = scheme.columns.get(&item.name).map(|it| it.maximum.clone());
                format!(
                    "{} (of {})",
                    item.name,
                    maximum.unwrap_or_else(Exact::hundred)
                )
            }));
        }
        let number = |number: Option<&Exact>| Value::from(number.map(Exact::to_f64));
        let rows = self.rows.iter().map(|row| {
            let mut values = whose(&row.student.person);
            values.push(row.final_mark().into());
            values.extend(has_letters.then(|| row.mark.letter.clone().into()));
            values.extend(is_open.then(|| number(row.mark.rounded.as_ref())));
            values.push(explain(row, weighting).into());
            for (group, result) in weighting.groups.iter().zip(&row.mark.groups) {
                values.push(number(result.percent.as_ref()));
                values.extend(group.items.iter().map(|item| {
                    let cell = &row.cells[&item.name];
                    match &cell.score {
                        Score::Earned(percent) => number(cell.points.as_ref().or(Some(percent))),
                        score => word(score).into(),
                    }
                }));
            }
            values
        });
        grades::csv(&columns, rows, flavour)
    }

    /// Fills the final marks into one assignment of a platform's file, as [`Upload`](crate::Upload) does with grades.
    ///
    /// # Errors
    ///
    /// The file takes no grades, or has another maximum than the scheme: scaling the marks would round them twice.
    pub fn fill(
        &self,
        file: &Path,
        column: Option<&str>,
        overwrite: &Overwrite,
        records: &mut Records,
    ) -> Result<Filled, TermFault> {
        let in_file = |fault: grades::FillFault| TermFault::input(file, fault.to_string());
        let table = Table::read(file)?;
        let (column, ours) = (column.map(Assignment::new), &self.weighting.scheme.maximum);
        let theirs = grades::maximum(&table, column.as_ref()).map_err(in_file)?;
        if let Some(theirs) = theirs.filter(|theirs| *theirs != ours.to_f64()) {
            return Err(TermFault::input(
                file,
                format!(
                    "the assignment has {theirs} points, but the marks go up to {ours}; change its points, or `maximum` in [final]"
                ),
            ));
        }
        let grades = self.rows.iter().map(|row| Grade {
            person: row.student.person.clone(),
            points: row.final_mark(),
            previous: Vec::new(),
            comment: None,
        });
        let grades: Vec<Grade> = grades.collect();
        let is_overwritten = |index: usize| overwrite.includes(self.rows[index].student.key);
        let updated = grades::update(
            table,
            column.as_ref(),
            saved_at(file),
            &grades,
            &is_overwritten,
            records,
        );
        Ok(updated.map_err(in_file)?.filled)
    }

    /// The figures of the class, then what needs a look.
    #[must_use]
    pub fn summary(&self) -> String {
        let scheme = self.weighting.scheme;
        let marks: Vec<f64> = self.rows.iter().filter_map(Row::final_mark).collect();
        let mut text = format!(
            "{} of {} students have a final mark",
            marks.len(),
            self.rows.len()
        );
        if let Some(median) = median(marks) {
            let median = (median * 1000.0).round() / 1000.0;
            text += &format!("; median {median} of {}", scheme.maximum);
        }
        let mut letters: Vec<_> = scheme.letters.iter().collect();
        letters.sort_by(|one, other| other.1.cmp(one.1));
        let counts = letters.iter().map(|(letter, _)| {
            let rows = self
                .rows
                .iter()
                .filter(|row| row.mark.letter.as_ref() == Some(letter));
            format!("  {letter}: {}", rows.count())
        });
        if self.rows.iter().any(|row| row.mark.letter.is_some()) {
            text += &format!("\n\n{}", counts.collect::<String>());
        }
        let groups = self.notes.0.iter().map(|(topic, lines)| Group {
            what: topic.heading(),
            lines: lines.clone(),
        });
        format!("{text}\n\n{}", attention(groups.collect()))
    }
}

impl Topic {
    fn heading(self) -> &'static str {
        match self {
            Self::NotGraded => "no final marks: not graded yet",
            Self::Open => "no final mark: your decision is needed",
            Self::OtherOnPlatform => {
                "the platform has another grade, which does not count here; to count it, use `correct` or [[final.excused]]"
            }
            Self::UnknownIds => "results whose id matches no student, so they do not count",
            Self::Missing => "missing work that counts as 0",
            Self::BelowMinimum => "below `at-least`, so they get the lowest letter",
            Self::Left => {
                "not on the last roster, so left out; if one is in the course, give today's list with --roster"
            }
            Self::NotInScheme => "graded, but in no group of the scheme",
        }
    }
}
