//! The files that a class run writes besides the gradebook.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use classroom::similar::{self, Similarity};
use classroom::{Assessments, Reports, Results, Run, Setup, tables};
use commands::args::{ClassArgs, Decimal};
use commands::exit::Failure;
use commands::file_roles::FileRoles;
use platforms::download::Platform;
use platforms::grades::{Flavour, Note};
use verdict::output_file::Outlet;

use crate::class_files::column_files;
use crate::downloads::Download;
use crate::term::{Location, RESULTS, Term};

const OVERVIEW: &str = "overview.html";
const TABLE: &str = "grades.csv";
pub const MARKS: &str = "marks.csv";

/// The requested output files, which have been checked to be writable.
pub struct Outputs<'a> {
    arguments: &'a ClassArgs,
    html: Option<OutputFile>,
    similar: Vec<Similarity>,
    csv: Option<OutputFile>,
    junit: Option<OutputFile>,
    /// The folder for the feedback on each download, unless a flag names its place.
    folder: Option<PathBuf>,
}

pub struct OutputFile {
    /// The path as the user gave it, for messages.
    pub path: PathBuf,
    pub outlet: Outlet,
}

impl OutputFile {
    pub fn open(path: PathBuf) -> Result<Self, Failure> {
        let outlet = Outlet::open(&path).map_err(Failure::usage)?;
        Ok(Self { path, outlet })
    }

    /// Opens a file in the term's folder of results, which is created if necessary.
    pub fn in_results(setup: &Setup, name: &str) -> Result<Self, Failure> {
        let folder = setup.rules().beside(RESULTS);
        verdict::private::create_dir_all(&folder).map_err(|error| {
            Failure::setup(format!("cannot create {}: {error}", folder.display()))
        })?;
        Self::open(folder.join(name))
    }
}

impl<'a> Outputs<'a> {
    /// Checks that every requested file can be written, without changing any.
    pub fn open(arguments: &'a ClassArgs) -> Result<Self, Failure> {
        let similar = arguments.similar.as_deref().map(similar::read).transpose();
        open_optional(arguments.grades.as_deref().map(graded_copy_path))?;
        Ok(Self {
            similar: similar.map_err(Failure::usage)?.unwrap_or_default(),
            arguments,
            html: open_optional(arguments.html.clone())?,
            csv: open_optional(arguments.csv.clone())?,
            junit: open_optional(arguments.junit.clone())?,
            folder: None,
        })
    }

    /// Adds the overview, the table and the feedback in the term's folder of results.
    pub fn add_defaults(&mut self, setup: &Setup) -> Result<(), Failure> {
        for (file, name) in [(&mut self.html, OVERVIEW), (&mut self.csv, TABLE)] {
            if file.is_none() {
                *file = Some(OutputFile::in_results(setup, name)?);
            }
        }
        self.folder = Some(setup.rules().beside(RESULTS));
        Ok(())
    }

    /// Writes all files, and returns the text that tells the instructor about them. Each of the
    /// `downloads` has one of the `runs`.
    pub fn write(
        &self,
        term: &Term,
        downloads: &[Download],
        runs: &[Run],
        results: &Results,
    ) -> Result<String, Failure> {
        let reports = Reports {
            gradebook: &term.gradebook,
            results,
        };
        let mut message = String::new();

        if let Some(OutputFile { path, outlet }) = &self.html {
            let course = term.setup.course().title();
            let title = match downloads {
                [download] if self.folder.is_none() => format!("{course}: {}", download.name()),
                _ => course.to_owned(),
            };
            let mut overview = reports.overview(&title).map_err(Failure::setup)?;
            overview.without_names = self.arguments.without_names;
            overview.similar.clone_from(&self.similar);
            overview.to_review = classroom::to_review(runs, results);
            outlet
                .write_with(|file| reports.write_page(&overview, file))
                .map_err(Failure::setup)?;
            report_file(&mut message, path, "an overview of the class", &[]);
        }

        if let Some(OutputFile { path, outlet }) = &self.csv {
            let table = tables::csv(results, flavour(self.arguments));
            outlet.write_bytes(&table).map_err(Failure::setup)?;
            report_file(&mut message, path, "a table of all grades", &[]);
        }

        if let Some(OutputFile { path, outlet }) = &self.junit {
            outlet
                .write_with(|file| reports.write_junit(runs, file))
                .map_err(Failure::setup)?;
            report_file(&mut message, path, "the test results of every student", &[]);
        }

        for (download, run) in downloads.iter().zip(runs) {
            let Some(path) = self.feedback_path(download, downloads, run) else {
                continue;
            };
            let rosters = download.inputs.rosters.iter().chain(&self.arguments.grades);
            let rosters: Vec<&PathBuf> = rosters.collect();
            let notes = reports
                .write_feedback(run, &rosters, &path)
                .map_err(Failure::setup)?;
            report_file(&mut message, &path, "feedback for every student", &notes);
        }
        Ok(message)
    }

    fn feedback_path(&self, download: &Download, all: &[Download], run: &Run) -> Option<PathBuf> {
        let Some(folder) = &self.folder else {
            return self.arguments.feedback.clone();
        };
        // Repositories serve a whole term, and their feedback must not move when an exercise is added.
        let has_same_submissions = |other: &&Download| {
            (&other.inputs.download, &other.inputs.prefix)
                == (&download.inputs.download, &download.inputs.prefix)
        };
        let is_first = all
            .iter()
            .find(has_same_submissions)
            .is_some_and(|it| it.inputs == download.inputs);
        let name = match &download.exercises[..] {
            [first, ..] if !is_first => first.clone(),
            [only] if run.platform != Platform::Checkouts => only.clone(),
            _ => download.name(),
        };
        Some(folder.join(match run.platform {
            Platform::Moodle | Platform::Canvas | Platform::Ilias => format!("{name}-feedback.zip"),
            _ => format!("{name}-feedback"),
        }))
    }
}

/// Opens an output file, if one was requested.
pub fn open_optional(path: Option<PathBuf>) -> Result<Option<OutputFile>, Failure> {
    path.map(OutputFile::open).transpose()
}

/// Lists the inputs and outputs of a command.
pub fn file_roles(
    arguments: &ClassArgs,
    location: &Location,
    setup: &Setup,
    downloads: &[Download],
) -> FileRoles {
    let rules = setup.rules();
    let mut files = FileRoles::default();
    for download in downloads {
        files.reads_sources("--class", Some(&download.inputs.download));
        files.reads("--roster", &download.inputs.rosters);
    }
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
    files.reads("--gradebook", [&location.gradebook]);
    files.reads("--rules", [&location.rules]);
    files.reads("--seed", [setup.seeds_path()]);
    files.reads("the log of pushes", rules.git().map(|git| &git.pushes));
    files.reads_course(setup.course());
    files.reads("a column of the final marks", column_files(rules));
    files.reads(
        "a table of marks by hand or of a check",
        Assessments::files(rules),
    );

    let in_results = |name| rules.beside(RESULTS).join(name);
    let is_whole_term = location.download.is_none() && arguments.final_marks.is_none();
    let or_default =
        |path: &Option<PathBuf>, name| path.clone().or(is_whole_term.then(|| in_results(name)));
    let marks = arguments.final_marks.clone();
    files.writes(
        "--grades",
        arguments.grades.as_deref().map(graded_copy_path),
    );
    files.writes(
        "--final",
        marks.map(|path| path.unwrap_or_else(|| in_results(MARKS))),
    );
    files.writes("--html", or_default(&arguments.html, OVERVIEW));
    files.writes("--csv", or_default(&arguments.csv, TABLE));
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
