//! Finds the downloads that a command is about, and grades them.

use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use classroom::exports::Export;
use classroom::{Class, ClassError, Intake, Order, Part, Progress, Run, Sandbox, Setup};
use commands::args::GradeArgs;
use commands::exit::Failure;
use commands::sandboxing::Confinement;
use commands::session::{Session, named_or_all};
use course::Exercise;
use gradebook::Gradebook;
use gradebook::rules::Inputs;
use verdict::grade::Options;

use crate::class_files::name_legacy_encodings;
use crate::term::{Location, Term};

/// The conventional exit code after Ctrl-C.
const INTERRUPTED: i32 = 130;

/// The hint that is added when a merge unexpectedly needs the sandbox.
const MISSING_RESULTS: &str = "\n\
    Some submissions have no result in the gradebooks of --results-of. Name the gradebooks of all \
    shards, and use the same download, options and versions of splitbrain and rustc as the shards \
    did.";

/// A download, with the exercises to look for in it.
pub struct Download {
    /// If this is empty, each submission's folders name its exercises.
    pub exercises: Vec<String>,
    pub inputs: Inputs,
}

impl Download {
    /// Returns the download that `--class` names, or else those that the rules name for the `exercises`.
    /// Exercises with the same inputs share one.
    pub fn all(
        location: &Location,
        setup: &Setup,
        exercises: &[String],
        rosters: &[PathBuf],
        prefix: Option<&str>,
    ) -> Result<Vec<Self>, Failure> {
        let course = setup.course();
        let named = exercises
            .iter()
            .map(|name| course.package_of(name).map(str::to_owned));
        let mut named: Vec<String> = named.collect::<Result<_, _>>()?;
        if let Some(download) = &location.download {
            let inputs = Inputs {
                download: download.clone(),
                rosters: rosters.to_vec(),
                prefix: prefix.map(str::to_owned),
            };
            return Ok(vec![Self {
                exercises: named,
                inputs,
            }]);
        }

        let rules = setup.rules();
        if !rosters.is_empty() || prefix.is_some() {
            return Err(Failure::usage(format!(
                "{} names the rosters and prefixes of a term, so write `roster = \"FILE\"` or \
                 `prefix = \"TEXT\"` there instead of passing the flag",
                rules.path().display()
            )));
        }
        if named.is_empty() {
            let listed = course
                .written()
                .into_iter()
                .filter(|name| rules.listed_exercises().any(|it| it == *name));
            named = listed
                .filter(|name| rules.inputs(name).is_some())
                .map(str::to_owned)
                .collect();
        }
        let lacks_download = |name: &str| {
            Failure::usage(format!(
                "{} does not say where the submissions are; write `download = \"FILE\"` and \
                 `roster = \"FILE\"` under [exercises.{name}]",
                rules.path().display()
            ))
        };
        if named.is_empty() {
            return Err(lacks_download(
                rules.listed_exercises().next().unwrap_or("NAME"),
            ));
        }

        let inputs = named.into_iter().map(|name| {
            let inputs = rules.inputs(&name).ok_or_else(|| lacks_download(&name))?;
            Ok((name, inputs))
        });
        Ok(Self::grouped(inputs.collect::<Result<Vec<_>, Failure>>()?))
    }

    /// Makes one download of the exercises that have the same inputs.
    pub fn grouped(exercises: impl IntoIterator<Item = (String, Inputs)>) -> Vec<Self> {
        let mut downloads: Vec<Self> = Vec::new();
        for (name, inputs) in exercises {
            match downloads.iter_mut().find(|it| it.inputs == inputs) {
                Some(same) => same.exercises.push(name),
                None => downloads.push(Self {
                    exercises: vec![name],
                    inputs,
                }),
            }
        }
        downloads
    }

    /// Works like [`all`](Self::all), for a command that reads only one download.
    pub fn only(
        location: &Location,
        setup: &Setup,
        exercises: &[String],
        rosters: &[PathBuf],
        prefix: Option<&str>,
    ) -> Result<Self, Failure> {
        let mut all = Self::all(location, setup, exercises, rosters, prefix)?;
        match all.pop() {
            Some(only) if all.is_empty() => Ok(only),
            _ => Err(Failure::usage(
                "the exercises have different downloads; name one exercise",
            )),
        }
    }

    pub fn class<'a>(&'a self, setup: &'a Setup) -> Class<'a> {
        Class {
            course: setup.course(),
            exercises: &self.exercises,
            path: &self.inputs.download,
            rosters: &self.inputs.rosters,
            rules: setup.rules(),
            prefix: self.inputs.prefix.as_deref(),
        }
    }

    /// Returns the packages of the exercises that may be in the download.
    pub fn possible_exercises<'a>(&self, setup: &'a Setup) -> Vec<&'a str> {
        named_or_all(setup.course(), &self.exercises)
    }

    /// Reads the download and the rosters, and checks that their references can be relied on.
    pub fn read(&self, setup: &Setup) -> Result<Intake, Failure> {
        name_legacy_encodings(&self.inputs.rosters)?;
        let intake = Intake::read(&self.class(setup))?;
        commands::edited_reference::refuse(setup.course(), &self.exercises)?;
        Ok(intake)
    }

    /// Returns the download's name without any extension.
    pub fn name(&self) -> String {
        let path = &self.inputs.download;
        let path = path.canonicalize().unwrap_or_else(|_| path.clone());
        let name = if path.is_dir() {
            path.file_name()
        } else {
            path.file_stem()
        };
        name.unwrap_or_default().to_string_lossy().into_owned()
    }
}

/// Runs submissions on this machine, as the flags say.
pub struct Grader<'a> {
    pub confinement: Confinement,
    arguments: &'a GradeArgs,
    session: &'a Session,
}

impl Sandbox for Grader<'_> {
    fn permits(&self, exercise: &Exercise) -> bool {
        self.confinement.permits(&exercise.spec)
    }

    fn before_running(&self) {
        self.confinement.note_if_weaker();
    }
}

impl<'a> Grader<'a> {
    pub fn new(arguments: &'a GradeArgs, session: &'a Session) -> Result<Self, Failure> {
        Ok(Self {
            confinement: Confinement::new(arguments.sandbox)?,
            arguments,
            session,
        })
    }

    /// Grades a download while showing progress, and records what it and its rosters show. If `check`
    /// fails, only the test results are kept.
    pub fn grade(
        &self,
        term: Term,
        download: &Download,
        intake: Intake,
        check: impl FnOnce(&Run, &Setup, &Gradebook) -> Result<(), Failure>,
    ) -> Result<(Term, Run), Failure> {
        let Term { setup, gradebook } = term;
        let gradebook = Mutex::new(gradebook);
        let outcome = self.session.with_progress(self.arguments.jobs, |options| {
            let order = self.order(&setup, download, options);
            let line = crate::progress::Line::new("graded");
            let show = |progress: Progress| line.show(progress);
            let check = |run: &Run, book: &Gradebook| check(run, &setup, book);
            classroom::run(self, &order, intake, &gradebook, &show, check)
        });
        let run = outcome?.map_err(|refused| {
            let mut failure = self.confinement.refusal(&refused.exercises);
            if !self.arguments.whole_class.results_of.is_empty() {
                failure.message += MISSING_RESULTS;
            }
            failure
        })?;

        let gradebook = gradebook
            .into_inner()
            .unwrap_or_else(PoisonError::into_inner);
        let mut term = Term { setup, gradebook };
        record_settings(&mut term, &run)?;
        note_rosters(&mut term, &run, &download.inputs.rosters)?;
        Ok((term, run))
    }

    /// Translates the flags into an order for `classroom`.
    pub fn order<'o>(
        &self,
        setup: &'o Setup,
        download: &'o Download,
        defaults: Options,
    ) -> Order<'o> {
        let flags = &self.arguments.whole_class;
        Order {
            course: setup.course(),
            exercises: &download.exercises,
            class: &download.inputs.download,
            rosters: &download.inputs.rosters,
            trust_rosters: flags.trust_roster,
            rules: setup.rules(),
            prefix: download.inputs.prefix.as_deref(),
            part: flags.shard.map_or(Part::ALL, |shard| Part {
                number: shard.part,
                of: shard.of,
            }),
            limit: flags.limit.map(Duration::from_secs),
            options: Options {
                profile: self.confinement.profile(),
                progress: None,
                ..defaults
            },
        }
    }
}

/// Records which settings the results of a `run` come from.
fn record_settings(term: &mut Term, run: &Run) -> Result<(), ClassError> {
    let earlier = term.gradebook.graded_with()?;
    for name in run.exercises.iter().map(|exercise| &exercise.name) {
        // A run without any verdict has brought no earlier result up to date.
        if run.verdicts > 0 || !earlier.contains_key(name) {
            term.gradebook
                .keep_graded_with(name, &term.setup.graded_with(name)?)?;
        }
    }
    Ok(())
}

/// Records the grades that the platform shows in the `rosters` of a `run`.
fn note_rosters(term: &mut Term, run: &Run, rosters: &[PathBuf]) -> Result<(), ClassError> {
    let Term { setup, gradebook } = term;
    for export in Export::among(rosters, gradebook)? {
        export.note_known_rows(setup, gradebook)?;
        let is_shared = run.exercises.len() > 1 || is_shared(&export.path, setup);
        for name in run.exercises.iter().map(|exercise| &exercise.name) {
            if let Some(column) = export.column_of(name, is_shared, setup, gradebook)? {
                export.note_assignment(name, column.as_deref(), gradebook)?;
            }
        }
    }
    Ok(())
}

/// Returns whether the rules name this `roster` for several exercises.
pub fn is_shared(roster: &Path, setup: &Setup) -> bool {
    let rules = setup.rules();
    let users = rules
        .listed_exercises()
        .filter(|name| rules.rosters(name).iter().any(|it| it == roster));
    users.count() > 1
}

/// Makes Ctrl-C explain how to resume before it exits. If the handler cannot be installed, only
/// that message is lost.
pub fn install_interrupt_handler() {
    let _ = ctrlc::set_handler(|| {
        eprintln!("\nstopped; run the same command again to continue: finished results are kept");
        std::process::exit(INTERRUPTED);
    });
}
