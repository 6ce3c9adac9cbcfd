//! Finds and opens a term: its `class.toml`, and its gradebook. All commands for a class do that in
//! the same way.

use std::path::{Path, PathBuf};

use classroom::setup::Flags;
use classroom::{Assessments, Results, Setup};
use commands::args::{ClassArgs, TermArgs};
use commands::exit::Failure;
use commands::output;
use course::Course;
use gradebook::{Details, Gradebook};

use crate::class_files::{beside, name_legacy_encodings};
use crate::rules_file;

pub const GRADEBOOK: &str = "gradebook.db";

/// The folder beside `class.toml` for the files that are written without being named by a flag.
pub const RESULTS: &str = "results";

/// Where the files of a term are.
pub struct Location {
    pub rules: PathBuf,
    pub gradebook: PathBuf,
    /// The download, if `--class` names one instead of the rules.
    pub download: Option<PathBuf>,
}

impl Location {
    /// Interprets `--class`, `--rules` and `--gradebook`. Whichever are missing lie beside the others, or
    /// else in the current folder.
    pub fn new(
        class: Option<&Path>,
        rules: Option<&Path>,
        gradebook: Option<&Path>,
    ) -> Result<Self, Failure> {
        let is_rules = |path: &&Path| {
            !path.is_dir()
                && path
                    .extension()
                    .is_some_and(|it| it.eq_ignore_ascii_case("toml"))
        };
        let download = class.filter(|path| !is_rules(path));
        let named = match (class.filter(is_rules), rules) {
            (Some(one), Some(other)) if one != other => {
                return Err(Failure::usage(
                    "--class and --rules both name the rules; leave out --rules",
                ));
            }
            (one, other) => one.or(other),
        };
        let rules = match named {
            Some(path) if path.symlink_metadata().is_err() => {
                rules_file::refuse_misnamed(path)?;
                return Err(Failure::usage(format!(
                    "the rules in {} cannot be read: there is no such file; correct the path",
                    path.display()
                )));
            }
            Some(path) => path.to_owned(),
            None => find_rules(download, gradebook)?,
        };
        let gradebook = gradebook.map_or_else(
            || beside(download.unwrap_or(&rules), GRADEBOOK),
            Path::to_owned,
        );
        Ok(Self {
            rules,
            gradebook,
            download: download.map(Path::to_owned),
        })
    }

    pub fn of_class(flags: &ClassArgs) -> Result<Self, Failure> {
        Self::new(
            flags.class.as_deref(),
            flags.rules.as_deref(),
            flags.gradebook.as_deref(),
        )
    }

    pub fn of_term(flags: &TermArgs) -> Result<Self, Failure> {
        // `--rules` is another name for this flag, and its file need not end in `.toml`.
        let rules = flags
            .class
            .as_deref()
            .filter(|path| path.is_file() && !is_archive(path));
        let class = flags.class.as_deref().filter(|_| rules.is_none());
        Self::new(class, rules, flags.gradebook.as_deref())
    }

    /// Reads the settings, with the versions that an older gradebook remembers, and applies the `flags`.
    /// This is for commands that write neither the settings nor the gradebook.
    pub fn read_only(&self, course: &Course, flags: &Flags<'_>) -> Result<Setup, Failure> {
        let mut setup = self.read(course)?;
        if self.gradebook.is_file() {
            setup.recall(&open_gradebook(&self.gradebook)?)?;
        }
        setup.apply(flags, &[])?;
        Ok(setup)
    }

    fn read(&self, course: &Course) -> Result<Setup, Failure> {
        name_legacy_encodings([&self.rules])?;
        Setup::read(course, &self.rules).map_err(Failure::from)
    }

    /// Reads the settings, and opens the gradebook if it exists. An older one is converted, which fails if
    /// that needs to write settings and the command `may_write` none.
    pub fn open(
        &self,
        course: &Course,
        may_write: bool,
    ) -> Result<(Setup, Option<Gradebook>), Failure> {
        let mut setup = self.read(course)?;
        if !self.gradebook.exists() {
            return Ok((setup, None));
        }
        let mut gradebook = open_gradebook(&self.gradebook)?;
        // An earlier release allowed a class's only gradebook to have any name.
        let is_only = setup.owns(&self.gradebook) || !setup.gradebook_path().exists();
        let lines = setup.convert(&mut gradebook, may_write && is_only)?;
        setup.check_zone(&gradebook)?;
        // A push shows its output to a student.
        if may_write {
            print_lines(&lines)?;
        }
        Ok((setup, Some(gradebook)))
    }

    /// Opens a term that has been graded before.
    pub fn open_existing(&self, course: &Course) -> Result<Term, Failure> {
        let (setup, gradebook) = self.open(course, true)?;
        let gradebook = gradebook.ok_or_else(|| {
            Failure::usage(format!(
                "there is no gradebook {}; grade the class first, or name its class.toml with --class",
                self.gradebook.display()
            ))
        })?;
        Ok(Term { setup, gradebook })
    }
}

pub fn is_archive(path: &Path) -> bool {
    path.extension()
        .is_some_and(|it| it.eq_ignore_ascii_case("zip"))
}

/// Returns the path of the `class.toml` beside the `download` or the `gradebook`, which need not exist.
fn find_rules(download: Option<&Path>, gradebook: Option<&Path>) -> Result<PathBuf, Failure> {
    let path = beside(
        download.or(gradebook).unwrap_or(Path::new(GRADEBOOK)),
        rules_file::NAME,
    );
    rules_file::refuse_misnamed(&path)?;
    match download.map(|folder| folder.join(rules_file::NAME)) {
        Some(inside) if inside.is_file() => Err(Failure::usage(format!(
            "{0} is among the submissions, but the rules are read only from {1}; move its settings \
             there, and remove it. If this is the folder of the whole term, pass `--class {0}`",
            inside.display(),
            path.display()
        ))),
        _ => Ok(path),
    }
}

/// The settings and the records of a term.
pub struct Term {
    pub setup: Setup,
    pub gradebook: Gradebook,
}

impl Term {
    /// Reads the tables of marks by hand and of checks.
    pub fn assessments(setup: &Setup) -> Result<Assessments, Failure> {
        name_legacy_encodings(Assessments::files(setup.rules()))?;
        Assessments::read(setup.rules()).map_err(Failure::usage)
    }

    /// Calculates all points.
    pub fn calculate(
        &mut self,
        assessments: &Assessments,
        details: Details,
    ) -> Result<Results, Failure> {
        if self.setup.rules().names_zone() {
            self.gradebook.read_times_in(&self.setup.rules().zone())?;
        }
        Results::calculate(&self.gradebook, &self.setup, assessments, details)
            .map_err(Failure::from)
    }
}

/// Opens the gradebook at `path`, or creates it.
pub fn open_gradebook(path: &Path) -> Result<Gradebook, Failure> {
    // SQLite cannot open a file in a folder that does not exist, which is the command's mistake.
    let has_folder = path.with_file_name(".").is_dir() && !path.is_dir();
    Gradebook::open(path).map_err(|error| {
        if has_folder {
            error.into()
        } else {
            Failure::usage(error)
        }
    })
}

/// Prints a paragraph, if there are any `lines`.
pub fn print_lines(lines: &[String]) -> Result<(), Failure> {
    if lines.is_empty() {
        return Ok(());
    }
    let lines: Vec<String> = lines.iter().map(|line| classroom::one_line(line)).collect();
    output::print(&format!("{}\n\n", lines.join("\n")))
}
