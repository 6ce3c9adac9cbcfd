//! Loads an exercise with its tests, mutants and variants, for `verify` and for grading students'
//! tests. The result contains no syntax trees, so threads can share it.

mod build;
mod options;
mod runnable;

use std::collections::{BTreeMap, BTreeSet};

use course::{Course, CourseError, Exercise, SyllabusVersion};
use formats::text::nearest;
use mutation::mutant::{self, Cost, DiesBy, Fit, Mutant, MutantError};
use source::{Files, SourceTree};
use starter::derive::{self, DeriveError, Kept, PublicTests};
use texts::handout::Handout;
use verdict::grade::{BuildContext, HIDDEN, Prepared, PreparedError, Stopped, admit};
use verdict::stage::{Names, Suite};

pub use build::{BuildError, build_as_submission, build_tests};
pub use options::Options;
pub use runnable::{Runnable, UNSWITCHED, for_each_mutant};

use crate::report::{Check, ExerciseReport};

/// The name of the suite of public tests.
pub const PUBLIC: &str = "public";
/// The name of the suite with the handout's example.
pub const HANDOUT: &str = "handout";

/// One exercise with its tests and mutants, ready to be built and run.
pub struct ExerciseUnderTest {
    pub kit: BuildContext,
    pub options: Options,
    /// Whether the public tests and stories must reject every mutant that gets a failing grade.
    pub is_strict: bool,
    /// The reference after the policy and contract checks, or the reason why they refused it.
    pub reference: Result<Files, Stopped>,
    /// The starter and the default-value stub.
    pub derived: Derived,
    /// The reference's sources without its unit tests. Mutants are applied to these.
    pub sources: Files,
    /// The reference combined with all mutants and variants that change only function bodies.
    pub folded: Files,
    /// The generated identifiers, including the selector that picks a version at run time.
    pub names: Names,
    pub public: Suite,
    /// The handout's usage example, unless it is missing or invalid.
    pub example: Option<Example>,
    /// The mutants that apply to the reference.
    pub mutants: Vec<PreparedMutant>,
    /// The correct variants of the reference, which must pass every test.
    pub variants: Vec<PreparedMutant>,
    /// The hidden tests in any `Killed by:` line, even of a mutant that does not apply.
    pub named: BTreeSet<String>,
}

/// The handout's usage example.
pub struct Example {
    pub suite: Suite,
    /// The handout's path, as reports show it.
    handout: String,
    /// The line of the handout on which the example starts.
    line: usize,
}

impl Example {
    /// Converts a line of the example, counted from 1, to `path:line` in the handout.
    pub fn place(&self, line: usize) -> String {
        format!("{}:{}", self.handout, self.line + line - 1)
    }
}

/// The two empty solutions that are derived from the reference. Both must score 0.
pub struct Derived {
    /// The name and checked sources of the starter and of the stub, if they could be derived.
    pub each: Vec<(&'static str, Result<Files, Stopped>)>,
    /// One crate with both solutions, if both are valid. An index into `each` selects one.
    pub both: Option<Files>,
    /// The starter's sources as students get them, if it can be derived.
    pub starter: Option<Files>,
}

/// A mutant, ready to be tried.
pub struct PreparedMutant {
    pub name: String,
    /// The path of its file, relative to the exercise's folder.
    pub file: String,
    /// The tests that must fail on it.
    pub killed_by: Vec<String>,
    pub dies_by: DiesBy,
    /// The `Costs:` line of its header, if there is one.
    pub costs: Option<Cost>,
    /// The `Breaks:` line of its header, if there is one.
    pub breaks: Option<String>,
    /// The mutated sources.
    pub files: Files,
    /// What it changes in [`ExerciseUnderTest::sources`].
    pub fit: Fit,
    /// The mutant's number in the folded sources, if they include it.
    pub number: Option<u32>,
}

impl PreparedMutant {
    /// Whether it shares a binary with the reference.
    pub fn is_folded(&self) -> bool {
        self.number.is_some()
    }

    /// Returns the number that runs this mutant: in the shared binary if it is folded, and
    /// otherwise in its own.
    pub fn selector(&self) -> u32 {
        self.number.unwrap_or(UNSWITCHED)
    }
}

/// Applies all mutants and correct variants of an exercise, and fails if one of them is unusable.
pub fn fit_patches(exercise: &Exercise) -> Result<Vec<(Mutant, Fit)>, CourseError> {
    let reference = exercise.reference()?;
    let fit = |folder| mutant::fit_folder(&exercise.folder.join(folder), &reference);
    Ok([fit("mutants")?, fit("honest")?].concat())
}

/// Returns the path of a mutant's file, relative to the exercise's folder.
fn file_of(mutant: &Mutant) -> String {
    let name = mutant.path.file_name().unwrap_or_default();
    let folder = if mutant.is_right() {
        "honest"
    } else {
        "mutants"
    };
    format!("{folder}/{}", name.to_string_lossy())
}

impl ExerciseUnderTest {
    /// Loads the exercise called `name`, and adds the problems in its tests and mutants to
    /// `report`. Returns `None` if they are so serious that nothing can be run.
    pub fn open(
        course: &Course,
        name: &str,
        options: &Options,
        report: &mut ExerciseReport,
    ) -> Option<Self> {
        let exercise = match course.exercise(name) {
            Ok(exercise) => exercise,
            Err(error) => {
                report.breach(Check::Agreement, "its spec", error.to_string());
                return None;
            }
        };

        options.grading.report_step(name, "preparing");
        let mut prepared = match Prepared::of(course, &exercise) {
            Ok(prepared) => prepared,
            Err(PreparedError::Compile(error)) => {
                report.fault = Some(error.to_string());
                return None;
            }
            Err(error) => {
                report.breach(Check::Agreement, name, error.to_string());
                return None;
            }
        };
        if options.grading.jobs == 1 {
            prepared.kit.recipe = prepared.kit.recipe.on_one_processor();
        }

        let mut places = course.outline().exercises.iter();
        let is_strict = places.any(|place| place.package == name && (place.core || place.strict));
        Self::from_prepared(prepared, is_strict, options, report)
    }

    fn from_prepared(
        prepared: Prepared,
        is_strict: bool,
        options: &Options,
        report: &mut ExerciseReport,
    ) -> Option<Self> {
        let complete = match prepared.kit.exercise.reference() {
            Ok(reference) => reference,
            Err(error) => {
                report.breach(Check::Reference, "src", error.to_string());
                return None;
            }
        };
        let tree = complete.without_tests();
        let public = load_public_suite(&prepared, report)?;
        let example = load_example(&prepared, report);
        let names = Names::fresh();
        let mut named = BTreeSet::new();
        let mut numbers = 1..;
        let mutants = match prepared.kit.exercise.syllabus_version() {
            Some(version) => {
                load_listed_mutants(&prepared, &complete, version, &mut numbers, report)
            }
            None => {
                let applicable = load_mutants(&prepared, &complete, &mut named, report);
                prepare_mutants(&tree, applicable, &mut numbers)
            }
        };
        let starter_source = match starter::export::starter_source(&prepared.kit.exercise) {
            Ok(source) => source.without_tests(),
            Err(error) => {
                report.breach(Check::Nothing, "the starter", error.to_string());
                return None;
            }
        };
        let variants = prepare_mutants(
            &tree,
            load_variants(&prepared, &complete, report),
            &mut numbers,
        );
        report.counts.hidden_tests = prepared.kit.hidden.tests.len();
        report.counts.public_tests = public.tests.len();
        Some(Self {
            reference: admit(&prepared, &tree.texts(), &options.grading),
            derived: derive_empty_solutions(&prepared, &starter_source, &names, options, report),
            kit: prepared.kit,
            options: options.clone(),
            is_strict,
            sources: tree.texts(),
            folded: fold(
                &tree,
                mutants.iter().chain(&variants),
                &names.mutant_selector(),
            ),
            names,
            public,
            example,
            mutants,
            variants,
            named,
        })
    }

    /// Replaces the few mutants that a syllabus version lists by those with these `names`.
    pub fn load_mutants(&mut self, names: &[String]) -> Result<(), CourseError> {
        let exercise = &self.kit.exercise;
        let reference = exercise.reference()?;
        let mut applicable = mutant::fit_folder(&exercise.folder.join("mutants"), &reference)?;
        applicable.retain(|(mutant, _)| names.contains(&mutant.name));
        self.mutants = prepare_mutants(&reference.without_tests(), applicable, &mut (1..));
        self.folded = self.fold(self.mutants.iter());
        Ok(())
    }

    /// The suites that run on mutants.
    pub fn suites(&self) -> [(&'static str, &Suite); 2] {
        [(HIDDEN, &self.kit.hidden), (PUBLIC, &self.public)]
    }

    pub fn name(&self) -> &str {
        &self.kit.exercise.name
    }

    /// Combines the reference with just these mutants.
    pub fn fold<'a>(&self, mutants: impl Iterator<Item = &'a PreparedMutant>) -> Files {
        let tree = SourceTree::parse(&self.sources).expect("it was parsed before");
        fold(&tree, mutants, &self.names.mutant_selector())
    }

    /// Combines the reference with all mutants and variants, using a custom `selector` expression.
    pub fn fold_with_selector(&self, selector: &str) -> Files {
        let tree = SourceTree::parse(&self.sources).expect("it was parsed before");
        fold(&tree, self.mutants.iter().chain(&self.variants), selector)
    }
}

fn fold<'a>(
    tree: &SourceTree,
    mutants: impl Iterator<Item = &'a PreparedMutant>,
    selector: &str,
) -> Files {
    let fits: Vec<(u32, &Fit)> = mutants
        .filter_map(|mutant| Some((mutant.number?, &mutant.fit)))
        .collect();
    mutant::fold(tree, &fits, selector)
}

fn derive_empty_solutions(
    prepared: &Prepared,
    tree: &SourceTree,
    names: &Names,
    options: &Options,
    report: &mut ExerciseReport,
) -> Derived {
    let kept = Kept::of(&prepared.contract);
    let derivations: [(&'static str, Result<Files, Vec<DeriveError>>); 2] = [
        (
            "the starter",
            derive::starter(tree, &kept, PublicTests::Removed),
        ),
        (
            "the default-value stub",
            derive::default_stub(tree, &kept, PublicTests::Removed),
        ),
    ];
    let starter = derivations[0].1.clone().ok();
    let mut each = Vec::new();
    let mut errors: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for (name, files) in derivations {
        match files {
            Ok(files) => each.push((name, admit(prepared, &files, &options.grading))),
            Err(found) => {
                for error in found {
                    errors.entry(error.to_string()).or_default().push(name);
                }
            }
        }
    }
    for (error, names) in errors {
        let message = format!("cannot be derived: {error}");
        report.breach(Check::Nothing, &names.join(" and "), message);
    }
    let are_valid = each.len() == 2 && each.iter().all(|(_, admitted)| admitted.is_ok());
    let both = are_valid.then(|| derive::starter_and_stub(tree, &kept, &names.mutant_selector()));
    Derived {
        each,
        both: both.and_then(Result::ok),
        starter,
    }
}

fn load_public_suite(prepared: &Prepared, report: &mut ExerciseReport) -> Option<Suite> {
    let exercise = &prepared.kit.exercise;
    let files = match exercise.public_files() {
        Ok(files) => files,
        Err(error) => {
            report.breach(Check::Agreement, PUBLIC, error.to_string());
            return None;
        }
    };
    match Suite::read(&files, &exercise.version_folder().join(PUBLIC)) {
        Ok(suite) => Some(suite),
        Err(errors) => {
            for error in errors {
                report.breach(Check::Agreement, PUBLIC, error.to_string());
            }
            None
        }
    }
}

/// Loads the mutants, reports faulty ones, and returns those that apply to the `reference`. The
/// tests that they name are added to `named`.
fn load_mutants(
    prepared: &Prepared,
    reference: &SourceTree,
    named: &mut BTreeSet<String>,
    report: &mut ExerciseReport,
) -> Vec<(Mutant, Fit)> {
    let hidden = &prepared.kit.hidden;
    let (mutants, errors) = mutant::load_folder(&prepared.kit.exercise.folder.join("mutants"));
    report.counts.mutants = mutants.len() + errors.len();
    for error in &errors {
        report.breach(Check::Mutants, "mutants", error.to_string());
        named.extend(tests_named_in(error, hidden));
    }
    for mutant in &mutants {
        let culprit = file_of(mutant);
        named.extend(mutant.kills_by().iter().cloned());
        let known = |test: &&String| hidden.names().any(|name| name == test.as_str());
        if let Some(test) = mutant.kills_by().iter().find(|test| !known(test)) {
            let meant = nearest(test, hidden.names());
            named.extend(meant.map(str::to_owned));
            report.breach(Check::Killers, &culprit, unknown_test(test, meant));
        }
        if mutant.kills_by().is_empty() {
            // The mutant could be meant for any test, so report none of them as idle.
            named.extend(hidden.names().map(str::to_owned));
        }
    }
    fit_all(mutants, reference, Check::Mutants, report)
}

/// Loads the mutants that a syllabus `version` lists, each with the test that it names there.
fn load_listed_mutants(
    prepared: &Prepared,
    reference: &SourceTree,
    version: &SyllabusVersion,
    numbers: &mut impl Iterator<Item = u32>,
    report: &mut ExerciseReport,
) -> Vec<PreparedMutant> {
    // The checks of the full exercise report faulty files.
    let (mut mutants, _) = mutant::load_folder(&prepared.kit.exercise.folder.join("mutants"));
    mutants.retain(|mutant| version.mutants.contains_key(&mutant.name));
    report.counts.mutants = version.mutants.len();
    for (name, test) in &version.mutants {
        let has_test = prepared.kit.hidden.names().any(|known| known == test);
        if !has_test || mutants.iter().all(|mutant| mutant.name != *name) {
            let message = format!("lists `{name}` with `{test}`; expected a mutant and a test");
            report.breach(Check::Agreement, "syllabus.json", message);
        }
    }

    let applicable = fit_all(mutants, reference, Check::Mutants, report);
    let mut mutants = prepare_mutants(&reference.without_tests(), applicable, numbers);
    for mutant in &mut mutants {
        mutant.killed_by = vec![version.mutants[&mutant.name].clone()];
        mutant.costs = None;
        mutant.breaks = None;
    }
    mutants
}

/// Returns the mutants that apply to the reference, and reports the others under `check`.
fn fit_all(
    mutants: Vec<Mutant>,
    reference: &SourceTree,
    check: Check,
    report: &mut ExerciseReport,
) -> Vec<(Mutant, Fit)> {
    let fits = mutant::fit_all(&mutants, reference);
    let mut applicable = Vec::new();
    for (mutant, fit) in mutants.into_iter().zip(fits) {
        match fit {
            Ok(fit) => applicable.push((mutant, fit)),
            Err(misfits) => {
                for misfit in misfits {
                    report.breach(
                        check,
                        &file_of(&mutant),
                        format!("does not apply to the reference: {misfit}"),
                    );
                }
            }
        }
    }
    applicable
}

/// Guesses which hidden tests a malformed mutant was meant for, so that they are not also reported
/// as idle. An unreadable file could be meant for any of them.
fn tests_named_in(error: &MutantError, hidden: &Suite) -> Vec<String> {
    let text = std::fs::read_to_string(error.path()).ok();
    let is_mentioned = |name: &&str| text.as_ref().is_none_or(|text| text.contains(name));
    hidden
        .names()
        .filter(is_mentioned)
        .map(str::to_owned)
        .collect()
}

fn unknown_test(test: &str, meant: Option<&str>) -> String {
    let remedy = match meant {
        Some(near) => format!("did you mean `{near}`?"),
        None => "name one of the tests in hidden/".to_owned(),
    };
    format!("`Killed by:` names `{test}`, which is not a hidden test; {remedy}")
}

/// Loads the correct variants, reports faulty ones, and returns those that apply.
fn load_variants(
    prepared: &Prepared,
    reference: &SourceTree,
    report: &mut ExerciseReport,
) -> Vec<(Mutant, Fit)> {
    let folder = prepared.kit.exercise.folder.join("honest");
    if !folder.is_dir() {
        return Vec::new();
    }
    let (variants, errors) = mutant::load_folder(&folder);
    for error in errors {
        report.breach(Check::Variants, "honest", error.to_string());
    }
    for variant in variants.iter().filter(|it| !it.is_right()) {
        let message = "does not say `Why it is right: …` in its header";
        report.breach(Check::Variants, &file_of(variant), message);
    }
    fit_all(variants, reference, Check::Variants, report)
}

/// Applies each mutant, and numbers those that can share a binary.
fn prepare_mutants(
    tree: &SourceTree,
    applicable: Vec<(Mutant, Fit)>,
    numbers: &mut impl Iterator<Item = u32>,
) -> Vec<PreparedMutant> {
    applicable
        .into_iter()
        .map(|(mutant, fit)| PreparedMutant {
            name: mutant.name.clone(),
            file: file_of(&mutant),
            killed_by: mutant.kills_by().to_vec(),
            dies_by: mutant.dies_by,
            costs: mutant.costs,
            breaks: mutant.breaks().map(str::to_owned),
            files: mutant::splice(tree, &fit),
            number: if fit.is_body_only() {
                numbers.next()
            } else {
                None
            },
            fit,
        })
        .collect()
}

fn load_example(prepared: &Prepared, report: &mut ExerciseReport) -> Option<Example> {
    let exercise = &prepared.kit.exercise;
    let path = exercise.handout_path();
    // What is wrong with the handout itself is reported by the static checks.
    let example = Handout::read(&path).ok()?.usage_example().ok()?;
    let handout = format!("crates/{}/README.md", exercise.name);
    match Suite::of_example(&example.code, &path) {
        Ok(suite) => Some(Example {
            suite,
            handout,
            line: example.line,
        }),
        Err(error) => {
            let line = example.line + error.line - 1;
            report.breach(Check::Handout, &format!("{handout}:{line}"), error.fault);
            None
        }
    }
}
