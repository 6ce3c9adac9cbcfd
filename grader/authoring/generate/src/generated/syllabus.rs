//! Generates the tables that relate the course to its syllabus: all exercises, those that have a
//! syllabus version, and the errata in readable form.
//!
//! Each table is optional. A course gets it by putting its marker on a page.

use course::{Course, CourseError, Exercise};
use formats::outline::Hours;
use serde::Deserialize;
use starter::marked;
use texts::errata::{self, Errata, ErrataError, Erratum};

pub(super) const TABLE_PAGE: &str = "crates/README.md";

/// An entry of `spec/syllabus.json`, which lists the exercises in the order of the syllabus.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Listing {
    #[serde(rename = "crate")]
    package: String,
    /// The exercise's heading in the syllabus, if it comes from there.
    title: Option<String>,
    /// What the student builds.
    builds: String,
}

struct Row<'a> {
    exercise: &'a Exercise,
    listing: Option<&'a Listing>,
    errata: Vec<Erratum>,
    /// The working time of the exercise's syllabus version, if it has one.
    syllabus_hours: Option<Hours>,
}

/// Fills in those of the tables that `page` has a marker for.
pub(super) fn fill(
    course: &Course,
    exercises: &[Exercise],
    mut page: String,
) -> Result<String, CourseError> {
    type Render = fn(&[Row<'_>]) -> String;
    let tables: [(&str, Render); 3] = [
        ("syllabus", table),
        ("versions", versions_table),
        ("errata", corrections),
    ];
    for (marker, render) in tables {
        if marked::is_generated(&page, marker) {
            let listings = read_listings(course)?;
            let rows = rows(course, exercises, &listings)?;
            page = marked::fill(&page, |kind| (kind == marker).then(|| render(&rows)));
        }
    }
    Ok(page)
}

fn read_listings(course: &Course) -> Result<Vec<Listing>, CourseError> {
    let path = course.spec_folder().join("syllabus.json");
    if !path.exists() {
        return Ok(Vec::new());
    }
    let unreadable = |fault| CourseError::Unreadable {
        path: path.clone(),
        fault,
    };
    let text = formats::text::read(&path)
        .map_err(|error| unreadable(format!("cannot be read: {error}")))?;
    formats::json::from_str(&text)
        .map_err(|error| unreadable(format!("is not a valid list of exercises: {error}")))
}

/// Returns the listed exercises in the order of the syllabus, followed by all others.
fn rows<'a>(
    course: &Course,
    exercises: &'a [Exercise],
    listings: &'a [Listing],
) -> Result<Vec<Row<'a>>, CourseError> {
    let position = |exercise: &Exercise| listings.iter().position(|it| it.package == exercise.name);
    let mut rows = Vec::new();
    for exercise in exercises {
        let errata = Errata::of_exercise(course, &exercise.name)
            .map_err(|ErrataError { path, fault }| CourseError::Unreadable { path, fault })?;
        let listing = position(exercise).map(|index| &listings[index]);
        rows.push(Row {
            exercise,
            listing,
            errata,
            syllabus_hours: course.syllabus_version(&exercise.name)?.map(|it| it.hours),
        });
    }
    rows.sort_by_key(|row| position(row.exercise).unwrap_or(usize::MAX));
    Ok(rows)
}

impl Row<'_> {
    fn title(&self) -> Option<String> {
        self.listing?.title.as_deref().map(escape)
    }

    fn builds(&self) -> String {
        let title = &self.exercise.spec.title;
        escape(self.listing.map_or(title, |it| &it.builds))
    }
}

/// Lists the exercises that have a syllabus version, for the README in the course's root.
fn versions_table(rows: &[Row<'_>]) -> String {
    let mut text = String::from("| Exercise | What you build | Versions |\n|---|---|---|\n");
    for row in rows.iter().filter(|row| row.syllabus_hours.is_some()) {
        let name = &row.exercise.name;
        text += &format!(
            "| [{name}](crates/{name}/) | {} | [full](crates/{name}/README.md), \
             [syllabus](crates/{name}/syllabus/README.md) |\n",
            row.builds(),
        );
    }
    text
}

fn table(rows: &[Row<'_>]) -> String {
    let has_versions = rows.iter().any(|row| row.syllabus_hours.is_some());
    let (last_title, last_rule) = match has_versions {
        true => (" Syllabus version |", "---|"),
        false => ("", ""),
    };
    let mut text = format!(
        "| No. | Title in the syllabus | Crate | What the student builds \
         | Corrections |{last_title}\n|---|---|---|---|--:|{last_rule}\n",
    );
    for row in rows {
        let Exercise { name, spec, .. } = row.exercise;
        let mut cells = vec![
            spec.id.clone(),
            row.title()
                .unwrap_or_else(|| "(not in the syllabus)".to_owned()),
            format!("[{name}]({name}/)"),
            row.builds(),
            match row.errata.len() {
                0 => "none".to_owned(),
                1 => format!("[1 correction](../{}#{name})", errata::PAGE),
                count => format!("[{count} corrections](../{}#{name})", errata::PAGE),
            },
        ];
        if has_versions {
            cells.push(match row.syllabus_hours {
                Some(hours) => format!("[{hours}]({name}/syllabus/README.md)"),
                None => "none".to_owned(),
            });
        }
        text += &format!("| {} |\n", cells.join(" | "));
    }
    text
}

fn corrections(rows: &[Row<'_>]) -> String {
    let mut text = String::new();
    for row in rows.iter().filter(|row| !row.errata.is_empty()) {
        let Exercise { name, spec, .. } = row.exercise;
        let title = row.title().unwrap_or_else(|| escape(&spec.title));
        text += &format!(
            "## {name}\n\n{} · {title} · [handout](../crates/{name}/README.md)\n\n\
             | In the syllabus | The problem | In the course |\n|---|---|---|\n",
            spec.id
        );
        for erratum in &row.errata {
            let cells = [&erratum.syllabus, &erratum.why, &erratum.correction];
            text += &format!("| {} |\n", cells.map(|cell| escape(cell)).join(" | "));
        }
        text.push('\n');
    }
    text
}

/// Prepares text for a cell of a Markdown table. Backticks still mark code, but everything else is
/// shown literally, so that `Box<dyn Clock>` does not turn into an HTML tag.
fn escape(text: &str) -> String {
    let mut escaped = String::new();
    let mut in_code = false;
    for letter in text.chars() {
        let is_markup = match letter {
            '|' => true,
            '\\' | '<' | '*' | '[' | '~' | '$' => !in_code,
            // An underscore inside a word cannot start emphasis.
            '_' => !in_code && !escaped.ends_with(char::is_alphanumeric),
            _ => false,
        };
        if is_markup {
            escaped.push('\\');
        }
        escaped.push(if letter == '\n' { ' ' } else { letter });
        in_code ^= letter == '`';
    }
    escaped
}

#[cfg(test)]
mod tests;
