//! Measures and checks `features.json`, so that a criterion which is called optional can really be
//! left out, and each step of the lesson earns its points. As with `costs.json`, the measurement is
//! stored, and `verify` checks that it is current.

use std::collections::BTreeMap;
use std::io;

use builds::report::{Check, ExerciseReport};
use builds::under_test::{ExerciseUnderTest, Options, PreparedMutant, Runnable, for_each_mutant};
use course::{Course, Exercise, Feature, Features};
use mutation::mutant::{self, DiesBy, Fit};
use source::{Files, SourceTree};
use verdict::grade::{HIDDEN, digest_of};

use super::digest::current_digest;
use super::opening::open;
use super::reach::{self, PROBED, Reach};
use super::steps;

const FILE: &str = "features.json";

/// Checks the file, if the exercise has one.
pub(super) fn check(exercise: &Exercise, report: &mut ExerciseReport) {
    for problem in problems(exercise) {
        report.breach(Check::Costs, FILE, problem);
    }
}

/// Describes what is wrong with the file. Each message follows its name.
fn problems(exercise: &Exercise) -> Vec<String> {
    let features = match exercise.features() {
        Ok(features) => features,
        Err(error) => return vec![error.to_string()],
    };
    if reason_to_skip(exercise).is_none() {
        let name = &exercise.name;
        return vec![format!(
            "has no measurements for the current code; run `cargo xtask verify {name} --update`"
        )];
    }
    let mut problems = steps::check(exercise, &features.steps);
    for (name, feature) in &features.criteria {
        if feature.optional && !feature.needed_by.is_empty() {
            problems.push(format!(
                "calls `{name}` optional, but a solution without it also loses points in `{}`; \
                 keep the feature out of those tests, or remove `optional`",
                feature.needed_by.join("`, `")
            ));
        }
    }
    problems
}

/// Returns the file's problems as complete sentences.
pub(super) fn describe_problems(exercise: &Exercise) -> Vec<String> {
    let problems = problems(exercise).into_iter();
    problems
        .map(|problem| format!("{FILE} {problem}"))
        .collect()
}

/// Says why the features need not be measured, or returns `None` if they do.
pub(super) fn reason_to_skip(exercise: &Exercise) -> Option<&'static str> {
    let features = exercise.features().ok()?;
    if features.criteria.is_empty() && features.steps.is_empty() {
        return Some("the exercise has no features.json");
    }
    (features.made_from == digest(exercise, &features)).then_some("features.json is up to date")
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

/// Runs the hidden tests on each unfinished solution that the file describes, and stores the
/// results, unless it is up to date. Returns the problems that kept it from doing so.
///
/// Fails if the file is invalid, or cannot be written.
pub fn update_features(
    course: &Course,
    exercise: &Exercise,
    options: &Options,
) -> io::Result<Vec<String>> {
    if reason_to_skip(exercise).is_some() {
        return Ok(Vec::new());
    }
    let mut report = ExerciseReport::new(&exercise.name);
    let Some(mut under_test) = open(course, &exercise.name, options, &mut report) else {
        let breaches = report.breaches.into_iter().map(|breach| breach.message);
        return Ok(breaches.chain(report.fault).collect());
    };
    let mut features = exercise.features().map_err(io::Error::other)?;
    let tree = SourceTree::parse(&under_test.sources).expect("it was parsed before");
    let solutions = match unfinished_solutions(&under_test, &tree, &features) {
        Ok(solutions) => solutions,
        Err(problem) => return Ok(vec![format!("{FILE} {problem}")]),
    };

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

    features.needed_to_pass.clear();
    for feature in features.criteria.values_mut() {
        feature.needed_by.clear();
    }
    let mut reach = None;
    let suites = [(HIDDEN, &under_test.kit.hidden)];
    let problems = for_each_mutant(&under_test, &suites, |runnable, solution| {
        let lacks = &lacks_by_name[&solution.name];
        measure(runnable, lacks, &mut reach, &mut features)
    });

    if problems.is_empty() {
        features.made_from = digest(exercise, &features);
        let text = serde_json::to_string_pretty(&features)? + "\n";
        std::fs::write(exercise.features_path(), text)?;
    }
    Ok(problems.iter().map(|it| format!("{FILE}: {it}")).collect())
}

fn unfinished_solutions(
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

/// Tests one `solution`, and adds the result to `features`.
fn measure(
    solution: &Runnable<'_>,
    lacks: &Lacks,
    reach: &mut Option<Reach>,
    features: &mut Features,
) -> Result<(), String> {
    let exercise = &solution.exercise.kit.exercise;
    match lacks {
        Lacks::Feature(name) => {
            let results = steps::results_of(solution)?;
            let feature = features.criteria.get_mut(name).expect("it is a key");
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
            steps::record(exercise, &results, &mut features.steps[*index]);
        }
        Lacks::Nothing => *reach = Some(Reach::measure(solution)?),
        Lacks::Function(name, site) => {
            let callers = reach
                .as_ref()
                .zip(*site)
                .map(|(reach, site)| reach.tests_at(site));
            if let Some(test) = steps::test_that_needs(solution, callers)? {
                features.needed_to_pass.insert(name.clone(), test);
            }
        }
    }
    Ok(())
}

/// Hashes the code, the tests of each criterion, and the entries, so that editing one is noticed too.
fn digest(exercise: &Exercise, features: &Features) -> String {
    let criteria = exercise.spec.criteria.iter();
    let mut inputs: Files = criteria
        .map(|criterion| (criterion.name.clone(), criterion.tests.join(" ")))
        .collect();
    let entries = serde_json::to_string(&features.criteria).expect("it was read from JSON");
    inputs.insert(FILE.to_owned(), entries);
    inputs.insert(
        "src/".to_owned(),
        current_digest(exercise).unwrap_or_default(),
    );
    if !features.steps.is_empty() {
        inputs.extend(steps::inputs(exercise, features));
    }
    digest_of(&inputs)
}
