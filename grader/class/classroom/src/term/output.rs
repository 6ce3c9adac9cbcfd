//! Writes the final marks as a table, into a platform's file, and as a summary for the instructor.

use gradebook::scheme::{self, Exact, Item, Score, Weighting};
use platforms::grades::{self, Assignment, Filled, Flavour, Grade, Note, Records, Value};
use platforms::person::IdKind;

use super::explanation::{explain, word};
use super::{Row, Term, TermError, Topic};
use crate::exports::Export;
use crate::message::{Group, count, information};
use crate::people::IDS;
use crate::people::display_name;
use crate::stats::median;
use crate::summary::{CHANGED, REDUNDANT};
use crate::tables::Overwrite;

const PLATFORM_MARK: &str = "platform mark";

impl Row {
    fn final_mark(&self) -> Option<f64> {
        if !self.mark.is_final {
            return None;
        }
        self.mark.rounded.as_ref().map(Exact::to_f64)
    }

    fn platform_mark(&self) -> Option<f64> {
        self.mark.for_platform.as_ref().map(Exact::to_f64)
    }
}

/// A column of the table of final marks.
enum Column<'a> {
    Name,
    Id {
        header: &'static str,
        kind: IdKind,
    },
    Mark,
    Letter,
    MarkSoFar,
    Explanation,
    /// The percentage in the group that has this index in [`Weighting::groups`].
    Group(usize),
    Item(&'a scheme::Group, &'a Item),
    PlatformMark,
}

impl Column<'_> {
    fn header(&self, weighting: &Weighting<'_>) -> String {
        match *self {
            Self::Name => "name".to_owned(),
            Self::Id { header, .. } => header.to_owned(),
            Self::Mark => "mark".to_owned(),
            Self::Letter => "letter".to_owned(),
            Self::MarkSoFar => "so far".to_owned(),
            Self::Explanation => "explanation".to_owned(),
            Self::Group(index) => format!("{} (%)", weighting.groups[index].name),
            Self::Item(_, item) => {
                let column = weighting.scheme.columns.get(&item.name);
                let maximum = column.map_or_else(Exact::hundred, |column| column.maximum.clone());
                format!("{} (of {maximum})", item.name)
            }
            Self::PlatformMark => PLATFORM_MARK.to_owned(),
        }
    }

    fn value(&self, row: &Row, weighting: &Weighting<'_>) -> Value {
        let person = &row.student.person;
        match *self {
            Self::Name => person.name.as_str().into(),
            Self::Id { kind, .. } => person.id(kind).map(|id| id.text.clone()).into(),
            Self::Mark => row.final_mark().into(),
            Self::Letter => row.mark.letter.clone().into(),
            Self::MarkSoFar => row.mark.rounded.as_ref().map(Exact::to_f64).into(),
            Self::Explanation => explain(row, weighting).into(),
            Self::Group(index) => {
                let group = &weighting.groups[index];
                let percent = row.mark.groups[index].percent.as_ref();
                percent.map(|percent| number_in(group, percent)).into()
            }
            Self::Item(group, item) => {
                let cell = &row.cells[&item.name];
                match &cell.score {
                    Score::Earned(percent) | Score::Provisional(percent) => {
                        number_in(group, cell.points.as_ref().unwrap_or(percent)).into()
                    }
                    score => word(score).into(),
                }
            }
            Self::PlatformMark => row.platform_mark().into(),
        }
    }
}

/// Converts a result in `group` to the number that the table shows.
fn number_in(group: &scheme::Group, result: &Exact) -> f64 {
    match group.at_least {
        // Rounded to the nearest, a result below the hurdle could be shown as reaching it.
        Some(_) => result.to_hundredths().to_f64(),
        None => result.to_f64(),
    }
}

impl Term<'_> {
    /// The name under which the gradebook keeps the [`Records`] of [`fill`](Self::fill). No package
    /// can have it.
    pub const RECORDS: &'static str = "final mark";

    /// Returns a table with a row for each student, in a form that Moodle's grade import accepts.
    pub fn csv(&self, flavour: Flavour) -> Vec<u8> {
        let weighting = &self.weighting;
        let columns = self.table_columns();
        let headers: Vec<String> = columns
            .iter()
            .map(|column| column.header(weighting))
            .collect();
        let rows = self
            .rows
            .iter()
            .map(|row| columns.iter().map(|column| column.value(row, weighting)));
        grades::csv(&headers, rows, flavour)
    }

    fn table_columns(&self) -> Vec<Column<'_>> {
        let mut columns = vec![Column::Name];
        columns.extend(IDS.map(|(header, kind)| Column::Id { header, kind }));
        columns.push(Column::Mark);
        if !self.weighting.scheme.letters.is_empty() {
            columns.push(Column::Letter);
        }
        if !self.is_complete() {
            columns.push(Column::MarkSoFar);
        }
        columns.push(Column::Explanation);

        let groups = &self.weighting.groups;
        for (index, group) in groups.iter().enumerate() {
            columns.push(Column::Group(index));
            columns.extend(group.items.iter().map(|item| Column::Item(group, item)));
        }
        if groups.iter().any(|group| group.at_least.is_some()) {
            columns.push(Column::PlatformMark);
        }
        columns
    }

    /// Returns warnings about importing the [table](Self::csv) into a platform.
    pub fn notes_on_table(&self) -> Vec<Note> {
        let mut notes = Vec::new();
        if self.rows.iter().any(|row| row.lowered_mark().is_some()) {
            notes.push(Note::on_file(format!(
                "Import the column `{PLATFORM_MARK}`. If you imported `mark`, students who \
                 missed an `at-least` requirement would appear to have passed"
            )));
        }

        let people = || self.rows.iter().map(|row| &row.student.person);
        let has_any = |kind| people().any(|person| person.id(kind).is_some());
        let lacking = people().filter(|person| person.id(IdKind::Email).is_none());
        let lacking: Vec<String> = lacking.map(display_name).collect();
        if !lacking.is_empty() && (has_any(IdKind::Email) || has_any(IdKind::MoodleParticipant)) {
            let mut others = IDS.iter().filter(|(_, kind)| *kind != IdKind::GitLogin);
            let remedy = match others
                .find(|(_, kind)| people().all(|person| person.id(*kind).is_some()))
            {
                Some((column, _)) => format!("map from `{column}` instead"),
                None => "pass a --roster that has their addresses, or remove their rows".to_owned(),
            };
            notes.push(Note {
                text: format!(
                    "These students have no email address, so Moodle cannot import the table by \
                     `email`; {remedy}"
                ),
                people: lacking,
            });
        }
        notes
    }

    /// Fills the final marks into one assignment of a platform's file, as
    /// [`fill_grades`](crate::fill_grades) does with grades.
    ///
    /// Fails if the file does not accept grades, or its maximum differs from the scheme's. Marks
    /// are never rescaled, since that would round them twice.
    pub fn fill(
        &self,
        export: &Export,
        column: Option<&str>,
        overwrite: &Overwrite,
        records: &mut Records,
    ) -> Result<Filled, TermError> {
        let file = &export.path;
        let in_file = |error: grades::FillError| TermError::input(file, error.to_string());
        let table = export.table.clone();
        let column = column.map(Assignment::new);
        let ours = &self.weighting.scheme.maximum;
        let theirs = grades::maximum(&table, column.as_ref()).map_err(in_file)?;
        let theirs = theirs.ok_or_else(|| in_file(grades::FillError::NoMaximum))?;
        if theirs != ours.to_f64() {
            return Err(TermError::input(
                file,
                format!(
                    "the assignment has {theirs} points, but the marks go up to {ours}; change \
                     the assignment's points, or change `maximum` in [final]"
                ),
            ));
        }

        let grades = self.rows.iter().map(|row| Grade {
            person: row.student.person.clone(),
            points: row.platform_mark(),
            is_open: !row.mark.is_final,
            ..Grade::default()
        });
        let grades: Vec<Grade> = grades.collect();
        let is_overwritten = |index: usize| overwrite.includes(self.rows[index].student.key);
        let updated = grades::update(
            table,
            column.as_ref(),
            export.first_read,
            &grades,
            theirs,
            &is_overwritten,
            records,
        );
        updated.map_err(in_file)
    }

    /// Returns the statistics of the class, followed by the doubts and plain information.
    pub fn summary(&self) -> String {
        let scheme = self.weighting.scheme;
        let marks: Vec<f64> = self.rows.iter().filter_map(Row::final_mark).collect();
        let mut text = format!(
            "{} of {} {} a final mark",
            marks.len(),
            count(self.rows.len(), "student"),
            if self.rows.len() == 1 { "has" } else { "have" }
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

        let students: Vec<_> = self.rows.iter().map(|row| row.student.clone()).collect();
        let doubts = self.notes.doubts.text(&students, false);
        let groups = self.notes.information.iter().map(|(topic, lines)| Group {
            heading: topic.heading(),
            lines: lines.clone(),
        });
        format!("{text}\n\n{doubts}{}", information(groups))
    }
}

impl Topic {
    fn heading(self) -> &'static str {
        match self {
            Self::Changed => CHANGED,
            Self::Redundant => REDUNDANT,
            Self::UnknownIds => {
                "results whose id matches no student, although every student has one"
            }
            Self::Missing => "missing work that counts as 0",
            Self::BelowMinimum => {
                "these students are below a group's `at-least`, so they get the lowest letter"
            }
            Self::Left => "these students have left, and get no mark",
            Self::NotInScheme => {
                "these exercises are graded, but do not count because they are in no group of \
                 the scheme"
            }
        }
    }
}
