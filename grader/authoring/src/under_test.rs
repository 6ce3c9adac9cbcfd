//! What checking an exercise's tests and mutants needs: everything read, matched and spliced, as
//! plain data that several threads can work on.

mod build;
mod options;

use std::collections::{BTreeMap, BTreeSet};

use crate::derive::{self, DeriveError, Kept, PublicTests};
use crate::handout::Handout;
use crate::modules;
use crate::mutant::{self, Cost, DiesBy, Fit, Mutant, MutantError};
use crate::report::{ExerciseReport, Law};
use rules::source::{Files, ROOT_FILE, SourceTree};
use rules::text::nearest;
use verdict::course::Course;
use verdict::grade::{
    self, BuildContext, Case, HIDDEN, NegativeControls, Prepared, PreparedError, Stopped,
    TestBinary, admit,
};
use verdict::score::TestResult;
use verdict::stage::{Names, StagedTest, Suite};

pub(crate) use build::{Unbuilt, built, built_with};
pub use options::Options;

/// The name of the suite of public tests.
pub(crate) const PUBLIC: &str = "public";
/// The name of the suite with the handout's example.
pub(crate) const HANDOUT: &str = "handout";

/// One exercise with its tests and mutants, ready to be built and run.
pub(crate) struct ExerciseUnderTest {
    pub(crate) kit: BuildContext,
    pub(crate) options: Options,
    /// Whether the exercise belongs to the core of the course.
    pub(crate) is_core: bool,
    /// The reference as the compiler gets it.
    pub(crate) reference: Result<Files, Stopped>,
    /// The starter and the default-value stub.
    pub(crate) derived: Derived,
    /// The reference's sources without its tests, which the mutants fit.
    pub(crate) sources: Files,
    /// The reference with every mutant in it that replaces bodies alone.
    pub(crate) folded: Files,
    /// The names that [`ExerciseUnderTest::folded`] chooses a mutant by, and [`Derived::both`] which of the
    /// two it is.
    pub(crate) names: Names,
    pub(crate) public: Suite,
    /// The handout's usage example, if it has a sound one.
    pub(crate) example: Option<Example>,
    /// The mutants that fit the reference.
    pub(crate) mutants: Vec<PreparedMutant>,
    /// The correct variants of the reference, which must pass every test.
    pub(crate) variants: Vec<PreparedMutant>,
    /// The hidden tests that mutants name, whether they fit or not.
    pub(crate) named: BTreeSet<String>,
}

/// The handout's usage example.
pub(crate) struct Example {
    pub(crate) suite: Suite,
    /// The handout, as it is told.
    handout: String,
    /// The handout's line that its first line is.
    line: usize,
}

impl Example {
    /// Where its line `line`, counted from 1, stands in the handout.
    pub(crate) fn place(&self, line: usize) -> String {
        format!("{}:{}", self.handout, self.line + line - 1)
    }
}

/// What does nothing, and so must earn nothing.
pub(crate) struct Derived {
    /// The starter and the default-value stub as the compiler gets them, as far as they can be
    /// derived.
    pub(crate) each: Vec<(&'static str, Result<Files, Stopped>)>,
    /// Both in one crate, if both can be derived and may be compiled: chosen by their places in
    /// `each`.
    pub(crate) both: Option<Files>,
    /// The starter's sources as students get them, if it can be derived.
    pub(crate) starter: Option<Files>,
}

/// A mutant, ready to be tried.
pub(crate) struct PreparedMutant {
    pub(crate) name: String,
    /// Its file, from the exercise's folder.
    pub(crate) file: String,
    /// The tests that must fail on it.
    pub(crate) killed_by: Vec<String>,
    pub(crate) dies_by: DiesBy,
    /// None if its header does not say.
    pub(crate) costs: Option<Cost>,
    /// The mutated sources.
    pub(crate) files: Files,
    /// What it changes in [`ExerciseUnderTest::sources`].
    pub(crate) fit: Fit,
    /// Its number in the folded sources, if it is in them.
    pub(crate) number: Option<u32>,
}

/// The file of a mutant, from the exercise's folder.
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
    /// A run of each of the `tests` on the mutant with this `number`; 0 is the reference.
    pub(crate) fn cases<'a>(
        &self,
        tests: impl IntoIterator<Item = &'a StagedTest>,
        number: u32,
    ) -> Vec<Case> {
        let case = |test| self.kit.case(test, number);
        tests.into_iter().map(case).collect()
    }

    /// Runs cases without negative controls: the code is the course's own. The error is the sandbox's.
    pub(crate) fn run(
        &self,
        ready: &TestBinary,
        cases: &[Case],
        options: &grade::Options,
    ) -> Result<Vec<TestResult>, String> {
        grade::run(&self.kit, ready, cases, NegativeControls::None, options)
            .map_err(|fault| fault.to_string())
    }

    /// Loads the exercise called `name`, and adds the problems in its tests and mutants to
    /// `report`. Returns `None` if they are so serious that nothing can be run.
    pub(crate) fn open(
        course: &Course,
        name: &str,
        options: &Options,
        report: &mut ExerciseReport,
    ) -> Option<Self> {
        let exercise = match course.exercise(name) {
            Ok(exercise) => exercise,
            Err(fault) => {
                report.breach(Law::Agreement, "its spec", fault.to_string());
                return None;
            }
        };

        options.grading.report_step(name, "preparing");
        let mut prepared = match Prepared::of(course, &exercise) {
            Ok(prepared) => prepared,
            Err(PreparedError::Compile(fault)) => {
                report.fault = Some(fault.to_string());
                return None;
            }
            Err(fault) => {
                report.breach(Law::Agreement, name, fault.to_string());
                return None;
            }
        };
        if options.grading.jobs == 1 {
            prepared.kit.recipe = prepared.kit.recipe.on_one_processor();
        }

        let mut places = course.outline().exercises.iter();
        let is_core = places.any(|place| place.package == name && place.core);
        Self::from_prepared(prepared, is_core, options, report)
    }

    fn from_prepared(
        prepared: Prepared,
        is_core: bool,
        options: &Options,
        report: &mut ExerciseReport,
    ) -> Option<Self> {
        let complete = match prepared.kit.exercise.reference() {
            Ok(reference) => reference,
            Err(fault) => {
                report.breach(Law::Reference, "src", fault.to_string());
                return None;
            }
        };
        let tree = complete.without_tests();
        let public = public_suite(&prepared, report)?;
        let example = example(&prepared, report);
        let names = Names::fresh();
        no_circles(&tree, report);
        let mut named = BTreeSet::new();
        let fitting = fitting(&prepared, &complete, &mut named, report);
        let mut numbers = 1..;
        let mutants = prepared_mutants(&tree, fitting, &mut numbers);
        let variants =
            prepared_mutants(&tree, variants(&prepared, &complete, report), &mut numbers);
        report.counts.hidden_tests = prepared.kit.hidden.tests.len();
        report.counts.public_tests = public.tests.len();
        Some(Self {
            reference: admit(&prepared, &tree.texts(), &options.grading),
            derived: derived(&prepared, &tree, &names, options, report),
            kit: prepared.kit,
            options: options.clone(),
            is_core,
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

    /// The suites that run on mutants.
    pub(crate) fn suites(&self) -> [(&'static str, &Suite); 2] {
        [(HIDDEN, &self.kit.hidden), (PUBLIC, &self.public)]
    }

    pub(crate) fn name(&self) -> &str {
        &self.kit.exercise.name
    }

    /// [`ExerciseUnderTest::folded`] with only these mutants in it.
    pub(crate) fn fold<'a>(&self, mutants: impl Iterator<Item = &'a PreparedMutant>) -> Files {
        let tree = SourceTree::parse(&self.sources).expect("it was parsed before");
        fold(&tree, mutants, &self.names.mutant_selector())
    }

    /// [`ExerciseUnderTest::folded`], with another expression for the number of the mutant.
    pub(crate) fn fold_with_selector(&self, selector: &str) -> Files {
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

fn no_circles(tree: &SourceTree, report: &mut ExerciseReport) {
    for circle in modules::circles(tree, ROOT_FILE) {
        report.breach(Law::Handout, "the reference", circle.to_string());
    }
}

fn derived(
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
    let mut faults: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for (name, files) in derivations {
        match files {
            Ok(files) => each.push((name, admit(prepared, &files, &options.grading))),
            Err(found) => {
                for fault in found {
                    faults.entry(fault.to_string()).or_default().push(name);
                }
            }
        }
    }
    for (fault, names) in faults {
        let message = format!("cannot be derived: {fault}");
        report.breach(Law::Nothing, &names.join(" and "), message);
    }
    let sound = each.len() == 2 && each.iter().all(|(_, one)| one.is_ok());
    let both = sound.then(|| derive::starter_and_stub(tree, &kept, &names.mutant_selector()));
    Derived {
        each,
        both: both.and_then(Result::ok),
        starter,
    }
}

fn public_suite(prepared: &Prepared, report: &mut ExerciseReport) -> Option<Suite> {
    let exercise = &prepared.kit.exercise;
    let mut tell = |fault: &dyn ToString| report.breach(Law::Agreement, PUBLIC, fault.to_string());
    let files = exercise.public_files().map_err(|fault| tell(&fault)).ok()?;
    let suite = Suite::read(&files, &exercise.folder.join(PUBLIC));
    suite
        .map_err(|faults| faults.iter().for_each(|fault| tell(fault)))
        .ok()
}

/// The mutants that can be read, name tests that exist, and fit the `reference`. `named` gets the
/// tests that any of them is meant for.
fn fitting(
    prepared: &Prepared,
    reference: &SourceTree,
    named: &mut BTreeSet<String>,
    report: &mut ExerciseReport,
) -> Vec<(Mutant, Fit)> {
    let hidden = &prepared.kit.hidden;
    let (mutants, faults) = mutant::load_folder(&prepared.kit.exercise.folder.join("mutants"));
    report.counts.mutants = mutants.len();
    for fault in &faults {
        report.breach(Law::Mutants, "mutants", fault.to_string());
        report.counts.mutants += usize::from(!matches!(fault, MutantError::Letter { .. }));
        named.extend(named_in(fault, hidden));
    }
    for mutant in &mutants {
        let culprit = file_of(mutant);
        named.extend(mutant.kills_by().iter().cloned());
        let known = |test: &&String| hidden.names().any(|name| name == test.as_str());
        if let Some(test) = mutant.kills_by().iter().find(|test| !known(test)) {
            let meant = nearest(test, hidden.names());
            named.extend(meant.map(str::to_owned));
            report.breach(Law::Agreement, &culprit, unknown_test(test, meant));
        }
        if mutant.kills_by().is_empty() {
            // It may be meant for any of them.
            named.extend(hidden.names().map(str::to_owned));
        }
    }
    fit_all(mutants, reference, Law::Mutants, report)
}

/// Those that fit the reference. Each of the others is a breach of `law`.
fn fit_all(
    mutants: Vec<Mutant>,
    reference: &SourceTree,
    law: Law,
    report: &mut ExerciseReport,
) -> Vec<(Mutant, Fit)> {
    let fits = mutant::fit_all(&mutants, reference);
    let mut fitting = Vec::new();
    for (mutant, fit) in mutants.into_iter().zip(fits) {
        match fit {
            Ok(fit) => fitting.push((mutant, fit)),
            Err(misfits) => {
                for misfit in misfits {
                    report.breach(
                        law,
                        &file_of(&mutant),
                        format!("does not apply to the reference: {misfit}"),
                    );
                }
            }
        }
    }
    fitting
}

/// The hidden tests that a file which is no mutant may be meant for: those whose names stand in it,
/// or all if it cannot even be read.
fn named_in(fault: &MutantError, hidden: &Suite) -> Vec<String> {
    let text = std::fs::read_to_string(fault.path()).ok();
    let stands = |name: &&str| text.as_ref().is_none_or(|text| text.contains(name));
    hidden.names().filter(stands).map(str::to_owned).collect()
}

fn unknown_test(test: &str, meant: Option<&str>) -> String {
    let remedy = match meant {
        Some(near) => format!("did you mean `{near}`?"),
        None => "name one of the tests in hidden/".to_owned(),
    };
    format!("`Killed by:` names `{test}`, which is not a hidden test; {remedy}")
}

/// The correct variants that can be read and fit the `reference`.
fn variants(
    prepared: &Prepared,
    reference: &SourceTree,
    report: &mut ExerciseReport,
) -> Vec<(Mutant, Fit)> {
    let folder = prepared.kit.exercise.folder.join("honest");
    if !folder.is_dir() {
        return Vec::new();
    }
    let (variants, faults) = mutant::load_folder(&folder);
    for fault in faults {
        report.breach(Law::Variants, "honest", fault.to_string());
    }
    for variant in variants.iter().filter(|it| !it.is_right()) {
        let message = "does not say `Why it is right: …` in its header";
        report.breach(Law::Variants, &file_of(variant), message);
    }
    fit_all(variants, reference, Law::Variants, report)
}

/// Each mutant for itself, with a number if it can share a binary.
fn prepared_mutants(
    tree: &SourceTree,
    fitting: Vec<(Mutant, Fit)>,
    numbers: &mut impl Iterator<Item = u32>,
) -> Vec<PreparedMutant> {
    fitting
        .into_iter()
        .map(|(mutant, fit)| PreparedMutant {
            name: mutant.name.clone(),
            file: file_of(&mutant),
            killed_by: mutant.kills_by().to_vec(),
            dies_by: mutant.dies_by,
            costs: mutant.costs,
            files: mutant::splice(tree, &fit),
            number: fit.is_body_only().then(|| numbers.next()).flatten(),
            fit,
        })
        .collect()
}

fn example(prepared: &Prepared, report: &mut ExerciseReport) -> Option<Example> {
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
        Err(fault) => {
            let line = example.line + fault.line - 1;
            report.breach(Law::Handout, &format!("{handout}:{line}"), fault.fault);
            None
        }
    }
}
