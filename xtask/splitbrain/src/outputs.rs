//! The files that a class run writes besides the gradebook.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use classroom::similar::{self, Similarity};
use classroom::tables::GradesError;
use classroom::{Assessments, Reports, Review, Run, Standings, count, tables};
use commands::args::{ClassArgs, Decimal};
use commands::exit::Failure;
use commands::file_roles::FileRoles;
use gradebook::{Gradebook, Rules};
use platforms::grades::{Filled, Flavour, Note};
use verdict::output_file::Outlet;

use crate::class_files::column_files;

/// The requested output files, which have been checked to be writable.
pub struct Outputs<'a> {
    arguments: &'a ClassArgs,
    html: Option<OutputFile>,
    similar: Vec<Similarity>,
    csv: Option<OutputFile>,
    junit: Option<OutputFile>,
    graded: Option<OutputFile>,
}

pub struct OutputFile {
    /// The path as the user gave it, for messages.
    pub path: PathBuf,
    pub outlet: Outlet,
}

/// The data that goes into the output files.
pub struct Results<'a> {
    pub title: &'a str,
    pub run: &'a Run,
    pub review: &'a Review,
    /// The standings in the exercises that this run has graded.
    pub standings: &'a [Standings],
    /// The standings in every exercise of the gradebook.
    pub all: &'a [Standings],
    /// The standings in every exercise, without the students who have left.
    pub current: &'a [Standings],
    pub gradebook: &'a Gradebook,
    pub rules: &'a Rules,
    /// See [`crate::upload::fill`].
    pub upload: Option<&'a Result<Filled, GradesError>>,
}

impl<'a> Outputs<'a> {
    /// Checks that every requested file can be written, without changing any.
    pub fn open(arguments: &'a ClassArgs) -> Result<Self, Failure> {
        let similar = arguments.similar.as_deref().map(similar::read).transpose();
        Ok(Self {
            similar: similar.map_err(Failure::usage)?.unwrap_or_default(),
            arguments,
            html: open_optional(arguments.html.clone())?,
            csv: open_optional(arguments.csv.clone())?,
            junit: open_optional(arguments.junit.clone())?,
            graded: open_optional(arguments.grades.as_deref().map(graded_copy_path))?,
        })
    }

    /// Writes all files, and returns the text that tells the instructor about them.
    pub fn write(&self, results: &Results<'_>) -> Result<String, Failure> {
        let standings = results.standings;
        let gradebook = results.gradebook;
        let reports = Reports {
            gradebook,
            standings,
        };
        let mut message = String::new();

        if let Some(OutputFile { path, outlet }) = &self.html {
            let enrolled = Reports {
                gradebook,
                standings: results.current,
            };
            let overview = enrolled.overview(results.title);
            let mut overview = overview.map_err(Failure::setup)?;
            overview.without_names = self.arguments.without_names;
            overview.similar.clone_from(&self.similar);
            let students = gradebook.students().map_err(Failure::setup)?;
            overview.to_review =
                classroom::to_review(results.run, results.review, results.current, &students);
            outlet
                .write_with(|file| enrolled.write_page(&overview, file))
                .map_err(Failure::setup)?;
            report_file(&mut message, path, "an overview of the class", &[]);
        }

        if let Some(OutputFile { path, outlet }) = &self.csv {
            let flavour = flavour(self.arguments);
            let table = tables::csv(gradebook, results.all, flavour, &results.rules.zone());
            let table = table.map_err(Failure::setup)?;
            outlet.write_bytes(&table).map_err(Failure::setup)?;
            report_file(&mut message, path, "a table of all grades", &[]);
        }

        if let Some(OutputFile { path, outlet }) = &self.junit {
            outlet
                .write_with(|file| reports.write_junit(file))
                .map_err(Failure::setup)?;
            report_file(&mut message, path, "the test results of every student", &[]);
        }

        if let Some(folder) = &self.arguments.feedback {
            let rosters = self.arguments.roster.iter().chain(&self.arguments.grades);
            let rosters: Vec<&PathBuf> = rosters.collect();
            let notes = reports.write_feedback(results.run, &rosters, folder);
            let notes = notes.map_err(Failure::setup)?;
            report_file(&mut message, folder, "feedback for every student", &notes);
        }

        if let (Some(upload), Some(OutputFile { path, outlet })) = (results.upload, &self.graded) {
            let filled = upload.as_ref().map_err(Failure::usage)?;
            outlet.write_bytes(&filled.bytes).map_err(Failure::setup)?;
            let what = format!("{}, ready to upload", count(filled.filled, "grade"));
            report_file(&mut message, path, &what, &filled.notes);
        }
        Ok(message)
    }
}

/// Opens an output file, if one was requested.
pub fn open_optional(path: Option<PathBuf>) -> Result<Option<OutputFile>, Failure> {
    let Some(path) = path else {
        return Ok(None);
    };
    let outlet = Outlet::open(&path).map_err(Failure::usage)?;
    Ok(Some(OutputFile { path, outlet }))
}

/// Lists the inputs and outputs of a run, except for the course and its overlays.
pub fn file_roles(
    arguments: &ClassArgs,
    gradebook: &Path,
    rules_path: &Path,
    rules: &Rules,
) -> FileRoles {
    let mut files = FileRoles::default();
    files.reads_sources("--class", arguments.class.as_deref());
    files.reads("--roster", &arguments.roster);
    files.reads("--grades", &arguments.grades);
    files.reads("--results-of", &arguments.results_of);
    files.reads(
        "--similar",
        arguments
            .similar
            .as_ref()
            .map(|folder| folder.join("pairs.json")),
    );
    files.reads("--gradebook", [gradebook]);
    files.reads("--rules", [rules_path]);
    files.reads("the log of pushes", rules.git().map(|git| &git.pushes));
    files.reads("a spec in the rules", rules.specs(rules_path).into_values());
    files.reads(
        "a column of the final marks",
        column_files(rules, rules_path),
    );
    files.reads(
        "a table of marks by hand or of a check",
        Assessments::files(rules, rules_path),
    );

    files.writes(
        "--grades",
        arguments.grades.as_deref().map(graded_copy_path),
    );
    files.writes("--final", arguments.final_marks.as_ref());
    files.writes("--html", arguments.html.as_ref());
    files.writes("--csv", arguments.csv.as_ref());
    files.writes("--junit", arguments.junit.as_ref());
    files.writes("--feedback", arguments.feedback.as_ref());
    files
}

/// Returns the CSV flavour that `--excel` selects.
pub fn flavour(arguments: &ClassArgs) -> Flavour {
    match arguments.excel {
        None => Flavour::Plain,
        Some(Decimal::Comma) => Flavour::Excel,
        Some(Decimal::Point) => Flavour::ExcelInEnglish,
    }
}

/// Appends a line about a written file to `message`, followed by one line for each note.
pub fn report_file(message: &mut String, path: &Path, what: &str, notes: &[Note]) {
    let path = path.display();
    writeln!(message, "\nWrote {path}: {what}").expect("writing to a String cannot fail");
    for note in notes {
        writeln!(message, "  {note}").expect("writing to a String cannot fail");
    }
}

/// Returns the path for the filled-in copy of a downloaded file.
pub fn graded_copy_path(file: &Path) -> PathBuf {
    let stem = file.file_stem().unwrap_or_default().to_string_lossy();
    file.with_file_name(format!("{stem}-graded.csv"))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::graded_copy_path;

    #[test]
    fn the_downloaded_file_is_never_overwritten() {
        let path = graded_copy_path(Path::new("in/Grades-HW1.csv"));
        assert_eq!(path, Path::new("in/Grades-HW1-graded.csv"));
        assert_eq!(
            graded_copy_path(Path::new("grades.xls")),
            Path::new("grades-graded.csv")
        );
    }
}
