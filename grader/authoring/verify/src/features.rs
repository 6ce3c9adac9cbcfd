//! Measures and checks `features.json`, so that a criterion which is called optional can really be
//! left out, and each step of the lesson earns its points. Plain `verify` checks the stored results,
//! and `--thorough` measures them again.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use builds::reach::{self, PROBED, Reach};
use builds::report::{Check, ExerciseReport};
use builds::under_test::{ExerciseUnderTest, Options, PreparedMutant, Runnable, for_each_mutant};
use course::{Course, Exercise, Feature, Features};
use mutation::mutant::{self, DiesBy, Fit};
use serde::Serialize;
use serde_json::json;
use source::SourceTree;
use verdict::grade::HIDDEN;
use verdict::score::{self, Points};

use super::steps;

pub(super) const FILE: &str = "features.json";

/// Checks the file, if the exercise has one.
pub(super) fn check(exercise: &ExerciseUnderTest, report: &mut ExerciseReport) {
    let features = match exercise.kit.exercise.features() {
        Ok(features) => features,
        Err(error) => return report.breach(Check::Features, FILE, error.to_string()),
    };
    let tree = SourceTree::parse(&exercise.sources).expect("it was parsed before");
    let solutions = described_solutions(exercise, &tree, &features);
    if let Err(problem) = solutions.and(steps::functions_to_write(exercise, &features.steps)) {
        report.breach(Check::Features, FILE, problem);
    }

    for problem in steps::check(&exercise.kit.exercise, &features.steps) {
        report.breach(Check::Steps, FILE, problem);
    }
    for (name, feature) in &features.criteria {
        if feature.optional && !feature.needed_by.is_empty() {
            let message = format!(
                "calls `{name}` optional, but a solution without it also loses points in `{}`; \
                 keep the feature out of those tests, or remove `optional`",
                feature.needed_by.join("`, `")
            );
            report.breach(Check::Features, FILE, message);
        }
    }
}

/// Describes each result that was `measured` to differ from the `recorded` one.
pub(super) fn differences(recorded: &Features, measured: &Features) -> Vec<(Check, String)> {
    fn compare<T: PartialEq + Serialize>(what: &str, recorded: T, measured: T) -> Option<String> {
        (recorded != measured).then(|| {
            let [recorded, measured] = [json!(recorded), json!(measured)];
            format!("has {recorded} as {what}, but {measured} was measured")
        })
    }

    let mut found = Vec::new();
    for ((name, old), new) in recorded.criteria.iter().zip(measured.criteria.values()) {
        let what = format!("`needed_by` of `{name}`");
        let difference = compare(&what, &old.needed_by, &new.needed_by);
        found.extend(difference.map(|it| (Check::Features, it)));
    }
    for ((old, new), number) in recorded.steps.iter().zip(&measured.steps).zip(1..) {
        let names: BTreeSet<_> = old.earned.keys().chain(new.earned.keys()).collect();
        for name in names {
            let what = format!("the share of `{name}` after step {number}");
            let difference = compare(&what, old.earned.get(name), new.earned.get(name));
            found.extend(difference.map(|it| (Check::Steps, it)));
        }
    }
    let [old, new] = [recorded, measured].map(|it| &it.needed_to_pass);
    found.extend(compare("`needed_to_pass`", old, new).map(|it| (Check::Steps, it)));
    found
}

/// What an unfinished solution lacks.
enum Lacks {
    /// The feature of the criterion with this name.
    Feature(String),
    /// The lesson's steps after the one with this index.
    StepsAfter(usize),
    /// Nothing, but each function of the starter has a probe, which shows the tests that call it.
    Nothing,
    /// One function of the starter, with the site of its probe if it has one.
    Function(String, Option<usize>),
}

/// Measures the file again, and stores the results if they differ. Returns the problems that kept it
/// from doing so.
///
/// # Errors
///
/// Fails if the file is invalid, or cannot be written.
pub fn update_features(
    course: &Course,
    exercise: &Exercise,
    options: &Options,
) -> io::Result<Vec<String>> {
    let recorded = exercise.features().map_err(io::Error::other)?;
    match measure(course, &exercise.name, &recorded, options) {
        Ok(measured) if measured == recorded => {}
        Ok(measured) => {
            let text = serde_json::to_string_pretty(&measured)? + "\n";
            std::fs::write(exercise.features_path(), text)?;
        }
        Err(problems) => return Ok(problems.iter().map(|it| format!("{FILE}: {it}")).collect()),
    }
    Ok(Vec::new())
}

/// Runs the hidden tests on each unfinished solution that the `recorded` file describes, and returns
/// that file with the new results.
pub(super) fn measure(
    course: &Course,
    name: &str,
    recorded: &Features,
    options: &Options,
) -> Result<Features, Vec<String>> {
    if *recorded == Features::default() {
        return Ok(Features::default());
    }
    let mut report = ExerciseReport::new(name);
    let Some(mut under_test) = ExerciseUnderTest::open(course, name, options, &mut report) else {
        let breaches = report.breaches.into_iter().map(|breach| breach.message);
        return Err(breaches.chain(report.fault).collect());
    };
    let tree = SourceTree::parse(&under_test.sources).expect("it was parsed before");
    let solutions = unfinished_solutions(&under_test, &tree, recorded).map_err(|it| vec![it])?;

    // The solutions take the mutants' place, so that most of them share one binary.
    under_test.mutants.clear();
    let mut lacks_by_name = BTreeMap::new();
    for ((lacks, fit), mut number) in solutions.into_iter().zip(1..) {
        let name = match &lacks {
            Lacks::Feature(name) => format!("the solution without `{name}` ({})", fit.name()),
            Lacks::StepsAfter(index) => format!("the solution after step {}", index + 1),
            Lacks::Function(name, _) => format!("the solution without `{name}`"),
            Lacks::Nothing => {
                number = PROBED;
                "the reference with probes".to_owned()
            }
        };
        lacks_by_name.insert(name.clone(), lacks);
        under_test.mutants.push(PreparedMutant {
            name,
            file: FILE.to_owned(),
            killed_by: Vec::new(),
            dies_by: DiesBy::default(),
            costs: None,
            breaks: None,
            files: mutant::splice(&tree, &fit),
            number: fit.is_body_only().then_some(number),
            fit,
        });
    }
    under_test.folded = under_test.fold(under_test.mutants.iter());
    reach::add_probe(&mut under_test.folded, under_test.mutants.len());

    let mut measurement = Measurement {
        features: recorded.clone(),
        grades: BTreeMap::new(),
        reach: None,
        recorded,
    };
    measurement.features.needed_to_pass.clear();
    for feature in measurement.features.criteria.values_mut() {
        feature.needed_by.clear();
    }
    let suites = [(HIDDEN, &under_test.kit.hidden)];
    let mut problems = for_each_mutant(&under_test, &suites, |runnable, solution| {
        measurement.add(runnable, &lacks_by_name[&solution.name])
    });
    problems.extend(steps::check_grades(&measurement.grades));
    if problems.is_empty() {
        Ok(measurement.features)
    } else {
        Err(problems)
    }
}

/// Returns the solutions without each feature, and those after each step.
fn described_solutions(
    exercise: &ExerciseUnderTest,
    reference: &SourceTree,
    features: &Features,
) -> Result<Vec<(Lacks, Fit)>, String> {
    let criteria = &exercise.kit.spec().criteria;
    let in_steps = features.steps.iter().flat_map(|step| &step.criteria);
    let mut names = features.criteria.keys().chain(in_steps);
    if let Some(name) = names.find(|name| !criteria.iter().any(|it| it.name == **name)) {
        return Err(format!(
            "names `{name}`, which is not a criterion of the spec"
        ));
    }

    let mut solutions = Vec::new();
    for (name, feature) in &features.criteria {
        for fit in fits_without(exercise, reference, name, feature)? {
            solutions.push((Lacks::Feature(name.clone()), fit));
        }
    }
    let checkpoints = steps::checkpoint_fits(exercise, reference, &features.steps)?;
    solutions.extend((0..).map(Lacks::StepsAfter).zip(checkpoints));
    Ok(solutions)
}

/// Returns the [`described_solutions`], and one without each function of the starter.
fn unfinished_solutions(
    exercise: &ExerciseUnderTest,
    reference: &SourceTree,
    features: &Features,
) -> Result<Vec<(Lacks, Fit)>, String> {
    let mut solutions = described_solutions(exercise, reference, features)?;

    // The probes come first, and have to be in the shared binary.
    let functions = steps::functions_to_write(exercise, &features.steps)?;
    let mut probed = Vec::new();
    for name in &functions {
        let fit = mutant::leave_unfinished(reference, std::slice::from_ref(name), &[])?;
        let site = fit.is_body_only().then_some(probed.len());
        probed.extend(site.map(|_| name));
        solutions.push((Lacks::Function(name.clone(), site), fit));
    }
    if !probed.is_empty() {
        solutions.insert(
            0,
            (Lacks::Nothing, mutant::probe_functions(reference, &probed)?),
        );
    }
    Ok(solutions)
}

/// Returns the solutions that lack the feature of the criterion called `name`.
fn fits_without(
    exercise: &ExerciseUnderTest,
    reference: &SourceTree,
    name: &str,
    feature: &Feature,
) -> Result<Vec<Fit>, String> {
    let mut fits = Vec::new();
    if !feature.functions.is_empty() {
        fits.push(mutant::leave_unfinished(
            reference,
            &feature.functions,
            &[],
        )?);
    }
    for wanted in &feature.mutants {
        let mutant = exercise.mutants.iter().find(|it| it.name == *wanted);
        let mutant = mutant.ok_or(format!("names `{wanted}`, which is not a mutant"))?;
        fits.push(mutant.fit.clone());
    }
    if fits.is_empty() {
        return Err(format!("needs `functions` or `mutants` for `{name}`"));
    }
    Ok(fits)
}

/// The results of the unfinished solutions that have been tested so far.
struct Measurement<'a> {
    features: Features,
    /// The grade after each step, by the step's index.
    grades: BTreeMap<usize, Points>,
    reach: Option<Reach>,
    /// The results of the last measurement.
    recorded: &'a Features,
}

impl Measurement<'_> {
    /// Tests one `solution`, and adds its result.
    fn add(&mut self, solution: &Runnable<'_>, lacks: &Lacks) -> Result<(), String> {
        let exercise = &solution.exercise.kit.exercise;
        match lacks {
            Lacks::Feature(name) => {
                let results = steps::results_of(solution)?;
                let feature = self.features.criteria.get_mut(name).expect("it is a key");
                let earlier = std::mem::take(&mut feature.needed_by);
                for criterion in &exercise.spec.criteria {
                    let passes = criterion.tests.iter().all(|test| results[test].passed());
                    if criterion.name == *name {
                        if passes {
                            return Err("it passes all tests of that criterion".to_owned());
                        }
                    } else if !passes || earlier.contains(&criterion.name) {
                        feature.needed_by.push(criterion.name.clone());
                    }
                }
            }
            Lacks::StepsAfter(index) => {
                let results = steps::results_of(solution)?;
                self.features.steps[*index].earned = steps::earned(&exercise.spec, &results);
                self.grades
                    .insert(*index, score::points_of(&exercise.spec, &results));
            }
            Lacks::Nothing => self.reach = Some(solution.reach()?),
            Lacks::Function(name, site) => {
                let callers = self
                    .reach
                    .as_ref()
                    .zip(*site)
                    .map(|(reach, site)| reach.tests_at(site));
                let recorded = self.recorded.needed_to_pass.get(name);
                if let Some(test) = steps::test_that_needs(solution, callers, recorded)? {
                    self.features.needed_to_pass.insert(name.clone(), test);
                }
            }
        }
        Ok(())
    }
}
