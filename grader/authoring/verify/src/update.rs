//! Implements `verify --update`, which refreshes the files that are derived from an exercise.
//!
//! It runs tests only for the results that are missing, unless the options are thorough.

mod snapshot;

use std::error::Error;
use std::process::Command;

use builds::report::{Check, ExerciseReport, Report};
use builds::under_test::{ExerciseUnderTest, Options};
use course::{Course, CourseError, Exercise, SIMULATION};
use mutation::mutant::{self, Cost};
use snapshot::Snapshot;

use super::costs::cost_of;
use super::inspection::{Inspected, inspect};
use super::matrix::{self, Selection};
use super::opening::resolve_names;
use super::outcome::Observations;
use super::{features, proposal, render, steps, stories, syllabus_mutants};

/// The checks whose problems may go away once the results are refreshed.
const CHECKS_OF_RESULTS: [Check; 7] = [
    Check::Killers,
    Check::Costs,
    Check::EssentialRules,
    Check::Features,
    Check::Steps,
    Check::Versions,
    Check::Book,
];

/// Updates the exercises in `names`, or all if it is empty, and describes each step to `print`.
/// Returns the exit code, as [`Report::exit_code`] does.
///
/// # Errors
///
/// Fails if a name is unknown.
pub fn update(
    course: &Course,
    names: &[String],
    options: &Options,
    print: &dyn Fn(&str),
) -> Result<u8, CourseError> {
    let mut exit_code = 0;
    let mut failed = Vec::new();
    for name in &resolve_names(course, names)? {
        print(&format!("{name}\n"));
        let update = Update {
            course,
            name,
            options,
            print,
        };
        if let Err(failure) = update.run() {
            print(&format!("\n{}\n\n", failure.message.trim_end()));
            exit_code = exit_code.max(failure.exit_code);
            failed.push(name.clone());
        }
    }

    let command = |names: &[String]| {
        [&["cargo xtask verify".to_owned()], names]
            .concat()
            .join(" ")
    };
    let thorough = if options.is_thorough {
        " --thorough"
    } else {
        ""
    };
    print(&match failed[..] {
        [] => format!(
            "the files are up to date; `{}` runs the tests\n",
            command(names)
        ),
        _ => format!(
            "fix the problems above, then run `{}{thorough} --update`\n",
            command(&failed)
        ),
    });
    Ok(exit_code)
}

struct Failure {
    exit_code: u8,
    message: String,
}

impl Failure {
    /// Creates a failure that the exercise's author has to fix.
    fn finding(message: impl ToString) -> Self {
        Self {
            exit_code: 1,
            message: message.to_string(),
        }
    }
}

/// Any other error is a fault of the machine or the course.
impl<E: Error> From<E> for Failure {
    fn from(error: E) -> Self {
        Self {
            exit_code: 3,
            message: error.to_string(),
        }
    }
}

/// Fails with the `problems`, if there are any.
fn require_none(problems: &[String]) -> Result<(), Failure> {
    match problems {
        [] => Ok(()),
        _ => Err(Failure::finding(problems.join("\n"))),
    }
}

/// Fails with the problems in the `report`, if there are any.
fn require_sound(report: &Report) -> Result<(), Failure> {
    match report.exit_code() {
        0 => Ok(()),
        exit_code => Err(Failure {
            exit_code,
            message: render::render_problems(report),
        }),
    }
}

struct Update<'a> {
    course: &'a Course,
    name: &'a str,
    options: &'a Options,
    print: &'a dyn Fn(&str),
}

impl Update<'_> {
    fn run(&self) -> Result<(), Failure> {
        // Rewrite what follows from the sources alone.
        self.step("generated texts", || self.generate())?;
        if self.course.root().join("rustfmt.toml").exists() {
            self.step("formatting", || self.format())?;
        }
        self.step("patches", || self.refresh_patches())?;

        // Measure nothing on files that have to change again.
        let inspected = self.inspect()?;
        let report = &inspected.report;
        let mut breaches = report.exercises.iter().flat_map(|it| &it.breaches);
        if breaches.any(|breach| !CHECKS_OF_RESULTS.contains(&breach.check))
            || inspected.exercises.len() < report.exercises.len()
        {
            return require_sound(report);
        }

        let before = Snapshot::take(self.course);
        for (_, exercise) in &inspected.exercises {
            if exercise.kit.exercise.is_of_syllabus() {
                self.step("syllabus version", || {
                    self.measure_syllabus_version(&exercise.kit.exercise)
                })?;
            } else {
                self.refresh_results(exercise)?;
            }
        }
        if Snapshot::take(self.course) == before {
            return require_sound(report);
        }

        // The handout's table of points and the slides' previews depend on the results.
        self.step("generated texts", || self.generate())?;
        require_sound(&self.inspect()?.report)
    }

    fn refresh_results(&self, exercise: &ExerciseUnderTest) -> Result<(), Failure> {
        self.step("stories", || record_stories(exercise))?;
        self.step("mutants' headers", || self.complete_headers(exercise))?;
        let exercise = &exercise.kit.exercise;
        let recorded = exercise.features().map_err(Failure::finding)?;
        if self.options.is_thorough || steps::are_unmeasured(&recorded.steps) {
            self.step("features", || {
                require_none(&features::update_features(
                    self.course,
                    exercise,
                    self.options,
                )?)
            })?;
        }
        Ok(())
    }

    /// Runs `work`, and prints the outcome with the files that it has changed.
    fn step(&self, title: &str, work: impl FnOnce() -> Result<(), Failure>) -> Result<(), Failure> {
        (self.print)(&format!("  {title:18} "));
        let before = Snapshot::take(self.course);
        let result = work();
        (self.print)(if result.is_ok() { "ok\n" } else { "FAILED\n" });
        for path in Snapshot::take(self.course).changed_since(&before) {
            (self.print)(&format!("    wrote {}\n", path.display()));
        }
        result
    }

    fn inspect(&self) -> Result<Inspected, Failure> {
        inspect(self.course, &[self.name.to_owned()], self.options).map_err(Failure::finding)
    }

    fn generate(&self) -> Result<(), Failure> {
        // The course's own pages describe the full exercises, even with `--syllabus`.
        let course = Course::find(self.course.root())?;
        generate::generated::write(&course).map_err(Failure::finding)?;
        Ok(())
    }

    /// Formats the exercise and its simulation. Cargo does not see a syllabus version, nor the hidden
    /// files that a macro includes, so these are listed.
    fn format(&self) -> Result<(), Failure> {
        let folder = self.course.folder_of(self.name);
        let mut cargo = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        cargo.current_dir(self.course.root());
        cargo.args(["fmt", "-p", self.name]);
        if folder.join(SIMULATION).join("Cargo.toml").exists() {
            cargo.args(["-p", &format!("{}-{SIMULATION}", self.name)]);
        }
        let tests = ["hidden", "syllabus"].map(|it| walkdir::WalkDir::new(folder.join(it)));
        let files = tests.into_iter().flatten().flatten();
        let files = files.map(walkdir::DirEntry::into_path);
        let sources = files.filter(|path| path.extension().is_some_and(|end| end == "rs"));

        let output = cargo.arg("--").args(sources).output()?;
        if !output.status.success() {
            return Err(Failure::finding(String::from_utf8_lossy(&output.stderr)));
        }
        Ok(())
    }

    /// Moves the patches to their current lines. The checks report those that do not apply.
    fn refresh_patches(&self) -> Result<(), Failure> {
        let exercise = self.course.exercise(self.name).map_err(Failure::finding)?;
        let reference = exercise.reference().map_err(Failure::finding)?;
        for folder in ["mutants", "honest", steps::FOLDER] {
            mutant::reanchor(&exercise.folder.join(folder), &reference)?;
        }
        Ok(())
    }

    /// Corrects the mutants' headers, with as few tests as possible unless the options are thorough.
    fn complete_headers(&self, exercise: &ExerciseUnderTest) -> Result<(), Failure> {
        if self.options.is_thorough {
            return self.write_headers(Selection::Headers);
        }
        let spec = exercise.kit.spec();
        let mut needs_tests = false;
        for mutant in &exercise.mutants {
            let proven = cost_of(spec, &mutant.killed_by);
            if mutant.costs == Some(Cost::Slight) && proven == Cost::Serious {
                // Points have moved to the tests that it names.
                let path = exercise.kit.exercise.folder.join(&mutant.file);
                let text = formats::text::read(&path)?;
                let text = mutant::with_fields(&text, &mutant.killed_by, mutant.dies_by, proven);
                std::fs::write(path, text)?;
            } else {
                needs_tests |= matrix::has_faulty_header(exercise, mutant);
            }
        }
        if needs_tests {
            self.write_headers(Selection::FaultyHeaders)?;
        }

        let (mutants, _) = mutant::load_folder(&exercise.kit.exercise.folder.join("mutants"));
        let is_named = |test: &str| {
            mutants
                .iter()
                .flat_map(|it| it.kills_by())
                .any(|it| it == test)
        };
        if !exercise.kit.hidden.names().all(is_named) {
            self.write_headers(Selection::IdleTests)?;
        }
        Ok(())
    }

    fn write_headers(&self, selection: Selection<'_>) -> Result<(), Failure> {
        let matrix = matrix::compute(self.course, self.name, selection, self.options);
        proposal::write_proposals(self.course, &matrix)?;
        let exercise = self.course.exercise(self.name).map_err(Failure::finding)?;
        let mut problems = proposal::undecided_failures(&matrix, &exercise.spec);
        let alive = matrix.alive();
        problems.extend(alive.map(|name| format!("no test that ran fails on the mutant `{name}`")));
        problems.extend(matrix.troubles);
        require_none(&problems)
    }

    fn measure_syllabus_version(&self, exercise: &Exercise) -> Result<(), Failure> {
        let course = self.course.clone().with_syllabus(&[self.name.to_owned()])?;
        syllabus_mutants::update(&course, exercise, self.options).map_err(Failure::finding)
    }
}

fn record_stories(exercise: &ExerciseUnderTest) -> Result<(), Failure> {
    let mut report = ExerciseReport::new(exercise.name());
    stories::record(exercise).add_to(&mut report, &mut Observations::default());
    report.breaches.sort();
    require_sound(&Report {
        exercises: vec![report],
        ..Report::default()
    })
}
