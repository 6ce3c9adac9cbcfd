//! Implements `verify --update`, which refreshes everything that is derived from an exercise, and
//! then runs the checks of CI on it.
//!
//! The cheap steps come first, and the first failure ends an exercise's update, so that no mutant
//! is measured on code that has to change again.

mod inputs;

use std::error::Error;
use std::path::Path;
use std::process::Command;
use std::time::Instant;

use builds::report::ExerciseReport;
use builds::under_test::Options;
use course::{Course, CourseError, Exercise, SIMULATION};
use inputs::Snapshot;
use mutation::mutant;
use verdict::cache::Cache;

use super::opening::resolve_names;
use super::{
    course_files, features, generated, matrix, measured_costs, proposal, render, static_checks,
    steps, syllabus_mutants,
};

/// This repository's tests of what a released exercise must keep, such as its helpers' names.
const CHECKOUT_TESTS: &str = "grader/tests/checkout";

/// Updates and checks the exercises in `names`, or all if it is empty, and describes each step to
/// `print`. Returns the exit code, as [`super::Report::exit_code`] does.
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
    print(&match failed.join(" ").as_str() {
        "" => "everything is up to date, and all checks passed\n".to_owned(),
        names => format!("fix the problems above, then run `{}`\n", command(names)),
    });
    Ok(exit_code)
}

fn command(names: &str) -> String {
    format!("cargo xtask verify {names} --update")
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

/// What a step has to say besides its success.
type StepResult = Result<String, Failure>;

struct Update<'a> {
    course: &'a Course,
    name: &'a str,
    options: &'a Options,
    print: &'a dyn Fn(&str),
}

impl Update<'_> {
    fn run(&self) -> Result<(), Failure> {
        let root = self.course.root();
        let load = || self.course.exercise(self.name).map_err(Failure::finding);

        // Rewrite what follows from the sources alone.
        self.step("generated texts", None, || {
            // The course's own pages describe the full exercises, even with `--syllabus`.
            generate::generated::write(&Course::find(root)?).map_err(Failure::finding)?;
            Ok(String::new())
        })?;
        let no_style = !root.join("rustfmt.toml").exists();
        let skip = no_style.then_some("the course has no rustfmt.toml");
        self.step("formatting", skip, || self.format())?;
        self.step("patches", None, || refresh_patches(&load()?))?;
        if self.course.uses_syllabus(self.name) {
            self.update_syllabus_version()?;
            return self.step("verify", None, || self.verify());
        }

        // Run Cargo's checks, none of which reads the mutants.
        let code = inputs::of_code(self.course, self.name);
        if formats::text::read(&root.join("Cargo.toml"))?.contains("[workspace.lints") {
            let mut clippy = self.cargo("clippy");
            clippy.args(["--all-targets", "--", "--deny", "warnings"]);
            self.check("clippy", &code, || run(&mut clippy))?;
            let mut doc = self.cargo("doc");
            doc.arg("--no-deps").env("RUSTDOCFLAGS", "--deny warnings");
            self.check("rustdoc", &code, || run(&mut doc))?;
        } else {
            (self.print)("  clippy, rustdoc    skipped: the workspace sets no lints\n");
        }
        self.check("cargo test", &code, || run(&mut self.cargo("test")))?;

        // Measure the unfinished solutions and the mutants.
        let exercise = load()?;
        let skip = features::reason_to_skip(&exercise);
        self.step("features", skip, || self.measure_features(&exercise))?;
        let is_required = self.course.outline().is_complete(self.name);
        let skip = measured_costs::reason_to_skip(&exercise, is_required);
        self.step("mutants' costs", skip, || {
            self.measure_costs(&exercise, is_required)
        })?;
        let skip = generated::record::reason_to_skip(&exercise, is_required);
        self.step("generated mutants", skip, || self.try_generated())?;
        self.update_syllabus_version()?;

        // Check the result.
        let all = inputs::of_exercise(self.course, self.name);
        if root.join(CHECKOUT_TESTS).exists() {
            let mut tests = cargo(root);
            tests.args("test -p grader-tests --test checkout -- --skip modules::".split(' '));
            tests.env("SPLITBRAIN_EXERCISE", self.name);
            self.check("checkout tests", &all, || run(&mut tests))?;
        }
        // The texts may link to any page of the course, so their checks count as an input.
        let mut texts = ExerciseReport::new(self.name);
        static_checks::check(self.course, self.name, &mut texts);
        super::requirements::check(self.course, self.name, &mut texts);
        texts.breaches.extend(course_files::check(self.course));
        let all = format!("{all} {} {}", self.options.variants, texts.breaches.len());
        self.check("verify", &all, || self.verify())
    }

    /// Runs `work` unless there is a reason to `skip` it, and prints the outcome with the files
    /// that it has changed.
    fn step(
        &self,
        title: &str,
        skip: Option<&str>,
        work: impl FnOnce() -> StepResult,
    ) -> Result<(), Failure> {
        (self.print)(&format!("  {title:18} "));
        if let Some(reason) = skip {
            (self.print)(&format!("skipped: {reason}\n"));
            return Ok(());
        }
        let began = Instant::now();
        let before = Snapshot::take(self.course);
        let result = work();
        let outcome = if result.is_ok() { "ok" } else { "FAILED" };
        (self.print)(&format!("{outcome} ({} s)\n", began.elapsed().as_secs()));
        for path in Snapshot::take(self.course).changed_since(&before) {
            (self.print)(&format!("    wrote {path}\n"));
        }
        for line in result?.lines() {
            (self.print)(&format!("    {line}\n"));
        }
        Ok(())
    }

    /// Runs `work` as a step, unless it has already passed with the same digest of its `inputs`.
    fn check(
        &self,
        title: &str,
        inputs: &str,
        work: impl FnOnce() -> StepResult,
    ) -> Result<(), Failure> {
        let cache = Cache::new(&self.course.work_folder(), "passed");
        let key = format!("{}.{title}", self.name);
        let passed = cache.get::<()>(&key, inputs);
        let skip = passed.map(|()| "it has passed on the same files");
        self.step(title, skip, work)?;
        Ok(cache.put(&key, inputs, ())?)
    }

    /// Returns a Cargo command for the exercise's package, and for its simulation if it has one.
    fn cargo(&self, subcommand: &str) -> Command {
        let mut cargo = cargo(self.course.root());
        cargo.args([subcommand, "-p", self.name]);
        let simulation = self.course.folder_of(self.name).join(SIMULATION);
        if simulation.join("Cargo.toml").exists() {
            cargo.args(["-p", &format!("{}-{SIMULATION}", self.name)]);
        }
        cargo
    }

    /// Formats the exercise. Cargo does not see a syllabus version, nor the hidden files that a
    /// macro includes, so these are listed.
    fn format(&self) -> StepResult {
        let folder = self.course.folder_of(self.name);
        let tests = ["hidden", "syllabus"].map(|it| walkdir::WalkDir::new(folder.join(it)));
        let files = tests
            .into_iter()
            .flatten()
            .flatten()
            .map(|entry| entry.into_path());
        let sources = files.filter(|path| path.extension().is_some_and(|end| end == "rs"));
        run(self.cargo("fmt").arg("--").args(sources))
    }

    fn measure_costs(&self, exercise: &Exercise, needs_record: bool) -> StepResult {
        let record = self.course.folder_of(self.name).join(measured_costs::FILE);
        if needs_record && !record.exists() {
            std::fs::write(record, "")?;
        }
        let names = [self.name.to_owned()];
        let matrix = matrix::matrix_for_headers(self.course, &names, self.options)?.remove(0);
        proposal::write_proposals(self.course, &matrix)?;
        let undecided = proposal::undecided_failures(&matrix, &exercise.spec);
        if !undecided.is_empty() {
            return Err(Failure::finding(undecided.join("\n")));
        }
        // `verify` reports whatever kept a mutant from running.
        Ok(format!("measured {} mutants", matrix.rows.len()))
    }

    /// Measures the mutants with the tests of the syllabus version, if the exercise has one.
    fn update_syllabus_version(&self) -> Result<(), Failure> {
        let version = self.course.syllabus_version(self.name);
        if version.map_err(Failure::finding)?.is_none() {
            return Ok(());
        }
        let course = self.course.clone().with_syllabus(&[self.name.to_owned()])?;
        let exercise = course.exercise(self.name).map_err(Failure::finding)?;
        let skip = syllabus_mutants::is_measured(&exercise).then_some("its record is up to date");
        self.step("syllabus version", skip, || {
            syllabus_mutants::measure(&course, self.name, self.options)
                .map_err(Failure::finding)?;
            Ok(String::new())
        })
    }

    fn measure_features(&self, exercise: &Exercise) -> StepResult {
        let mut problems = features::update_features(self.course, exercise, self.options)?;
        if problems.is_empty() {
            problems = features::describe_problems(exercise);
        }
        if !problems.is_empty() {
            return Err(Failure::finding(problems.join("\n")));
        }
        // The handout's table of points depends on the result.
        generate::generated::write(self.course).map_err(Failure::finding)?;
        Ok(String::new())
    }

    fn try_generated(&self) -> StepResult {
        let survivors = generated::Survivors::KeepHarmless;
        let result = generated::try_exercise(self.course, self.name, self.options, survivors);
        generated::write_record(self.course, &result)?;
        if !result.is_enough() {
            return Err(Failure::finding(result.render()));
        }
        Ok(result.render())
    }

    fn verify(&self) -> StepResult {
        let names = [self.name.to_owned()];
        let write = !self.course.uses_syllabus(self.name);
        let report = super::run_both_versions(self.course, &names, self.options, write)?;
        let message = render::render(&report);
        match report.exit_code() {
            0 => Ok(render::render_counts(&report.exercises[0].counts)),
            exit_code => Err(Failure { exit_code, message }),
        }
    }
}

/// Moves the patches to their current lines, and fails if any does not apply.
fn refresh_patches(exercise: &Exercise) -> StepResult {
    let reference = exercise.reference().map_err(Failure::finding)?;
    let mut problems = Vec::new();
    for folder in ["mutants", "honest", steps::FOLDER].map(|name| exercise.folder.join(name)) {
        mutant::reanchor(&folder, &reference)?;
        let (mutants, errors) = mutant::load_folder(&folder);
        if folder.exists() {
            problems.extend(errors.iter().map(ToString::to_string));
        }
        let fits = mutant::fit_all(&mutants, &reference).into_iter();
        let misfits = fits.filter_map(Result::err).flatten();
        problems.extend(misfits.map(|misfit| misfit.to_string()));
    }
    if !problems.is_empty() {
        return Err(Failure::finding(problems.join("\n")));
    }
    Ok(String::new())
}

fn cargo(root: &Path) -> Command {
    let mut cargo = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.current_dir(root).env("CARGO_TERM_QUIET", "true");
    cargo
}

/// Runs a command, and keeps its output only if it fails.
fn run(command: &mut Command) -> StepResult {
    let output = command.output()?;
    if !output.status.success() {
        let text = [output.stdout, output.stderr].concat();
        return Err(Failure::finding(String::from_utf8_lossy(&text)));
    }
    Ok(String::new())
}
