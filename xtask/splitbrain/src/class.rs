//! `splitbrain grade --class`: from the command line to `classroom`.

use std::borrow::Cow;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use classroom::{
    Class, ClassError, Intake, Order, OverlayError, Overlays, Part, Progress, Run, Sandbox,
    Standings, without_leavers,
};
use commands::args::{ClassArgs, GradeArgs};
use commands::confinement::Confinement;
use commands::exit::{FINDINGS, Failure, SETUP_FAULT, SUCCESS};
use commands::host::Host;
use commands::output;
use commands::session::Session;
use gradebook::{Gradebook, Rules};
use grader::course::Exercise;
use grader::grade::Options;

use crate::outputs::{Outputs, Results, refuse_overwriting};
use crate::upload;

/// The exit code of a program that Ctrl-C has ended, as shells have it.
const INTERRUPTED: i32 = 130;

/// Why a merge has anything to run.
const MISSING_RESULTS: &str = "\nSome submissions have no result in the gradebooks of --results-of. Name the gradebooks \
    of all shards, and use the same download, options and versions of splitbrain and rustc as the shards did.";

/// Why a run has entered nothing.
struct Stop(Failure);

impl From<ClassError> for Stop {
    fn from(error: ClassError) -> Self {
        Self(failure(error))
    }
}

struct Machine(Confinement);

impl Sandbox for Machine {
    fn permits(&self, exercise: &Exercise) -> bool {
        self.0.permits(&exercise.spec)
    }

    fn before_running(&self) {
        self.0.note_if_weaker();
    }
}

/// Grades the class that the arguments name.
pub fn grade(arguments: &GradeArgs, host: &dyn Host) -> Result<u8, Failure> {
    let whole = &arguments.whole_class;
    let class = whole
        .class
        .as_deref()
        .ok_or_else(|| Failure::usage("name the class with `--class DIR|ZIP`"))?;
    let rules = rules(whole.rules.as_deref(), class)?;
    let book = whole.gradebook.clone();
    let book = book.unwrap_or_else(|| beside(class, "gradebook.db"));

    // Check the output files first, so that a bad path fails before the slow work starts.
    refuse_overwriting(
        whole,
        &book,
        &rules_path(whole.rules.as_deref(), class),
        &rules,
    )?;
    let outputs = Outputs::open(whole)?;
    let maximum = maximum_of_grades(whole)?;
    let session = Session::new(host)?.with_diagnosis(!arguments.no_diagnosis);
    let (exercises, named) = (&arguments.exercises, arguments.overlay.as_deref());
    let intake = Intake::read(&Class {
        course: session.course(),
        exercises,
        path: class,
        rosters: &whole.roster,
        rules: &rules,
        prefix: whole.prefix.as_deref(),
    });
    let intake = intake.map_err(failure)?;
    let parts = whole.results_of.iter().map(|path| open_part(path));
    let parts: Vec<Gradebook> = parts.collect::<Result<_, _>>()?;
    let mut gradebook = Gradebook::open(&book).map_err(Failure::usage)?;
    let overlays = Overlays::choose(session.course(), exercises, named, &gradebook, &parts);
    let mut overlays = overlays.map_err(overlay_failure)?;
    let course = overlays.course().map_err(overlay_failure)?;
    for part in parts {
        gradebook.take_results_of(&part).map_err(Failure::usage)?;
    }
    let machine = Machine(Confinement::new(arguments.sandbox)?);
    say_goodbye_when_interrupted();
    let began = Instant::now();

    let gradebook = Mutex::new(gradebook);
    let run = session
        .with_progress(arguments.jobs, |options| {
            let order = Order {
                course: &course,
                exercises,
                class,
                rosters: &whole.roster,
                trust_rosters: whole.trust_roster,
                rules: &rules,
                prefix: whole.prefix.as_deref(),
                part: whole.shard.map_or(Part::ALL, |shard| Part {
                    number: shard.part,
                    of: shard.of,
                }),
                limit: whole.limit.map(Duration::from_secs),
                options: Options {
                    profile: machine.0.profile(),
                    seed: arguments.seed.clone().unwrap_or(options.seed),
                    progress: None,
                    ..options
                },
            };
            let progress = crate::progress::Line::new();
            let show = |at: Progress| progress.show(at);
            let check = |run: &Run, gradebook: &Gradebook| {
                upload::check(whole, run, gradebook).map_err(Stop)
            };
            classroom::run_checked(&machine, &order, intake, &gradebook, &show, check)
        })
        .map_err(|Stop(failure)| failure)?
        .map_err(|refused| {
            let mut failure = machine.0.refusal(&refused.exercises);
            if !whole.results_of.is_empty() {
                failure.message += MISSING_RESULTS;
            }
            failure
        })?;

    let mut gradebook = gradebook
        .into_inner()
        .unwrap_or_else(PoisonError::into_inner);
    let rules = match (maximum, run.exercises.as_slice()) {
        (Some(maximum), [exercise]) => rules.with_maximum(&exercise.name, maximum),
        _ => rules,
    };
    let (course, overlay_notes) = overlays
        .remember(&run, &mut gradebook)
        .map_err(overlay_failure)?;
    let all =
        classroom::all_standings_with(&mut gradebook, &rules, &course, classroom::Detail::Points);
    let all = all.map_err(failure)?;
    let is_of_run = |one: &&Standings| {
        let mut exercises = run.exercises.iter();
        exercises.any(|exercise| exercise.name == one.exercise.name)
    };
    let standings: Cow<'_, [Standings]> = if all.iter().all(|one| is_of_run(&one)) {
        Cow::Borrowed(&all)
    } else {
        all.iter().filter(is_of_run).cloned().collect()
    };
    let left = gradebook.leavers().map_err(Failure::setup)?;
    let (of_run, current) = (
        without_leavers(&standings, &left),
        without_leavers(&all, &left),
    );
    let ineffective = classroom::ineffective_settings(&gradebook, &rules, &course);
    output::print(&classroom::summary_with_settings(
        &run,
        &of_run,
        &current,
        began.elapsed(),
        ineffective.map_err(Failure::setup)?,
    ))?;
    output::print(&classroom::note_on_leavers(&gradebook).map_err(Failure::setup)?)?;
    for note in overlay_notes {
        output::print(&format!("\n{note}\n"))?;
    }
    let overwrite = upload::students(whole, &gradebook)?;
    let upload = upload::prepare(whole, &standings, &rules, &overwrite, &mut gradebook)?;
    let notes = outputs.write(&Results {
        upload: upload.as_ref(),
        title: &format!("{}: {}", session.course().title(), name_of(class)),
        run: &run,
        standings: &standings,
        all: &all,
        current: &current,
        gradebook: &gradebook,
        rules: &rules,
    })?;
    output::print(&notes)?;
    Ok(exit_code(&run))
}

/// What full marks are worth in the file that the grades go into. A file that takes none is refused
/// before anything is graded.
fn maximum_of_grades(whole: &ClassArgs) -> Result<Option<f64>, Failure> {
    let Some(file) = &whole.grades else {
        return Ok(None);
    };
    classroom::tables::maximum_in(file, whole.column.as_deref()).map_err(Failure::usage)
}

/// Ctrl-C ends the run at once, and tells that nothing is lost. Without the words it ends all the
/// same.
fn say_goodbye_when_interrupted() {
    let _ = ctrlc::set_handler(|| {
        eprintln!("\nstopped; run the same command again to continue: finished results are kept");
        std::process::exit(INTERRUPTED);
    });
}

/// A gradebook of `--results-of`.
fn open_part(path: &Path) -> Result<Gradebook, Failure> {
    // Opening would make one.
    if !path.is_file() {
        return Err(Failure::usage(format!(
            "there is no gradebook {}; correct the path",
            path.display()
        )));
    }
    Gradebook::open(path).map_err(Failure::usage)
}

/// 0 once every hand-in has a verdict, whatever that says.
fn exit_code(run: &Run) -> u8 {
    if !run.faults.is_empty() {
        SETUP_FAULT
    } else if !run.questions.is_empty() {
        FINDINGS
    } else {
        SUCCESS
    }
}

/// The rules in the file that is named, else those beside the class.
pub fn rules(named: Option<&Path>, class: &Path) -> Result<Rules, Failure> {
    let path = rules_path(named, class);
    if named.is_none() && !path.is_file() {
        return Ok(Rules::default());
    }
    Rules::read(&path).map_err(Failure::usage)
}

fn rules_path(named: Option<&Path>, class: &Path) -> PathBuf {
    named.map_or_else(|| beside(class, "class.toml"), Path::to_owned)
}

pub fn failure(error: ClassError) -> Failure {
    usage_or_setup(error.is_usage(), error)
}

pub fn overlay_failure(error: OverlayError) -> Failure {
    usage_or_setup(error.is_usage(), error)
}

pub fn usage_or_setup(is_usage: bool, error: impl std::fmt::Display) -> Failure {
    if is_usage {
        Failure::usage(error)
    } else {
        Failure::setup(error)
    }
}

/// What the class is called: as its folder or zip is.
fn name_of(class: &Path) -> String {
    let path = class.canonicalize().unwrap_or_else(|_| class.to_owned());
    let name = if path.is_dir() {
        path.file_name()
    } else {
        path.file_stem()
    };
    name.unwrap_or_default().to_string_lossy().into_owned()
}

/// The path of a file that lies in the same folder as the class.
pub fn beside(class: &Path, name: &str) -> PathBuf {
    if class.file_name().is_some() {
        return class.with_file_name(name);
    }
    // What `.` and `..` are called, only the system knows.
    let named = class.canonicalize().unwrap_or_else(|_| class.to_owned());
    named.with_file_name(name)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::beside;

    #[test]
    fn the_gradebook_lies_in_the_folder_around_the_class_however_that_is_named() {
        let name = "gradebook.db";
        for (class, expected) in [
            ("hw1", "gradebook.db"),
            ("hw1/", "gradebook.db"),
            ("../hw1.zip", "../gradebook.db"),
            ("/course/hw1", "/course/gradebook.db"),
        ] {
            assert_eq!(beside(Path::new(class), name), Path::new(expected));
        }
        let here = std::env::current_dir().unwrap();
        assert_eq!(beside(Path::new("."), name), here.with_file_name(name));
    }
}
