//! Measures and checks the `steps` of `features.json`, so that a student who has finished a step of
//! the lesson gets its points, and gets none for the steps that are still to come.
//!
//! A *checkpoint* is the reference without the steps after a given one.

use std::collections::{BTreeMap, BTreeSet};

use builds::under_test::{ExerciseUnderTest, Runnable};
use course::{Exercise, Share, Step};
use formats::spec::{Credit, Spec};
use mutation::mutant::{self, Fit};
use source::SourceTree;
use verdict::score::{self, Points, TestResult};

/// The folder of an exercise with the patches that remove a step.
pub(super) const FOLDER: &str = "steps";
/// The share of its points that a criterion must earn once its steps are finished.
const MIN_PERCENT: u32 = 80;

/// Describes what is wrong with the recorded points. Each message follows the file's name.
pub(super) fn check(exercise: &Exercise, steps: &[Step]) -> Vec<String> {
    let mut problems = Vec::new();
    if steps.is_empty() {
        return problems;
    }
    let in_lesson = exercise.step_titles().len();
    if steps.len() != in_lesson {
        let listed = steps.len();
        problems.push(format!(
            "has {listed} `steps`, but the lesson has {in_lesson}; write one entry for each"
        ));
    }

    if are_unmeasured(steps) {
        let name = &exercise.name;
        problems.push(format!(
            "has no `earned` points in its `steps`; if they have not been measured yet, run \
             `cargo xtask verify {name} --update`"
        ));
    }

    for criterion in &exercise.spec.criteria {
        let name = &criterion.name;
        let works_on_it = |step: &Step| step.criteria.contains(name);
        let Some((first, last)) =
            (steps.iter().position(works_on_it)).zip(steps.iter().rposition(works_on_it))
        else {
            problems.push(format!("lists the criterion `{name}` under no step"));
            continue;
        };
        for (index, step) in checkpoints(steps).iter().enumerate() {
            let points_of = |it: &Share| Points::share(criterion.points, it.part, it.whole);
            let earned = step.earned.get(name).map_or(Points::ZERO, points_of);
            let result = format!(
                "says that `{name}` earns {earned} of {} points after step {}",
                criterion.points,
                index + 1
            );
            if index < first && earned > Points::ZERO {
                problems.push(format!(
                    "{result}, before its first step; make its tests need the code that they grade"
                ));
            } else if index >= last && earned < Points::whole(criterion.points).percent(MIN_PERCENT)
            {
                problems.push(format!(
                    "{result}, although its steps are finished; keep the later steps out of \
                     {MIN_PERCENT}% of its tests"
                ));
            }
        }
    }
    problems
}

/// Returns whether the `steps` have checkpoints, but no points for any of them.
pub(super) fn are_unmeasured(steps: &[Step]) -> bool {
    steps.len() > 1 && steps.iter().all(|step| step.earned.is_empty())
}

/// Reports the steps that lower the grade, given the `grades` of the checkpoints by their index.
pub(super) fn check_grades(grades: &BTreeMap<usize, Points>) -> Vec<String> {
    let mut problems = Vec::new();
    for ((_, before), (index, after)) in grades.iter().zip(grades.iter().skip(1)) {
        if after < before {
            problems.push(format!(
                "step {} lowers the grade from {before} to {after} points; following the lesson \
                 must never cost points",
                index + 1
            ));
        }
    }
    problems
}

/// Returns the steps that have a checkpoint. The last one ends with the reference itself.
fn checkpoints(steps: &[Step]) -> &[Step] {
    &steps[..steps.len().saturating_sub(1)]
}

/// Returns the checkpoint after each step but the last.
pub(super) fn checkpoint_fits(
    exercise: &ExerciseUnderTest,
    reference: &SourceTree,
    steps: &[Step],
) -> Result<Vec<Fit>, String> {
    let source = &exercise.kit.exercise;
    let own_patches = source
        .reference()
        .and_then(|complete| mutant::fit_folder(&source.folder.join(FOLDER), &complete))
        .map_err(|error| format!("cannot be measured: {error}"))?;
    let find_patch = |name: &String| {
        let own = own_patches.iter().map(|(_, fit)| fit);
        let mut fits = own.chain(exercise.mutants.iter().map(|mutant| &mutant.fit));
        fits.find(|fit| fit.name() == name).ok_or(format!(
            "names the patch `{name}`, which is in neither {FOLDER}/ nor mutants/"
        ))
    };

    let without = |later: &[Step]| {
        let functions: Vec<String> = later.iter().flat_map(|it| it.functions.clone()).collect();
        let patches = later.iter().flat_map(|step| &step.patches).map(find_patch);
        let patches: Vec<&Fit> = patches.collect::<Result<_, _>>()?;
        mutant::leave_unfinished(reference, &functions, &patches)
    };
    (1..steps.len())
        .map(|done| without(&steps[done..]))
        .collect()
}

/// Returns the functions that the starter leaves to the student, if each belongs to a step.
pub(super) fn functions_to_write(
    exercise: &ExerciseUnderTest,
    steps: &[Step],
) -> Result<Vec<String>, String> {
    let Some(starter) = exercise
        .derived
        .starter
        .as_ref()
        .filter(|_| !steps.is_empty())
    else {
        return Ok(Vec::new());
    };
    let starter = SourceTree::parse(starter).expect("it was parsed before");
    let unwritten = starter.unwritten_functions().into_iter();
    let mut names: Vec<String> = unwritten.map(|function| function.name).collect();
    names.sort();
    names.dedup();

    let mut missing = names.clone();
    missing.retain(|name| !steps.iter().any(|step| step.functions.contains(name)));
    if !missing.is_empty() {
        return Err(format!(
            "lists these functions of the starter under no step: `{}`",
            missing.join("`, `")
        ));
    }
    Ok(names)
}

/// Runs all hidden tests on a solution.
pub(super) fn results_of(solution: &Runnable<'_>) -> Result<BTreeMap<String, TestResult>, String> {
    let cases = solution.cases(|_| true);
    let results = solution.run_in_parallel(&cases)?.into_iter();
    Ok(results.map(|it| (it.name.clone(), it)).collect())
}

/// Returns the share of each criterion that the `results` of a checkpoint earn, if they earn any.
pub(super) fn earned(
    spec: &Spec,
    results: &BTreeMap<String, TestResult>,
) -> BTreeMap<String, Share> {
    let mut earned = BTreeMap::new();
    for row in score::rows(spec, results) {
        let part = row.tests.iter().filter(|test| test.passed()).count();
        let whole = row.tests.len();
        if part > 0 && (part == whole || row.credit == Credit::Proportional) {
            earned.insert(row.name, Share { part, whole });
        }
    }
    earned
}

/// Returns a test of an essential rule that fails on a `solution` which lacks one function. If it
/// is known which tests call that function, `callers` has their indices, and only those run. The
/// `recorded` test runs first, so that a new test does not change the result.
pub(super) fn test_that_needs(
    solution: &Runnable<'_>,
    callers: Option<BTreeSet<usize>>,
    recorded: Option<&String>,
) -> Result<Option<String>, String> {
    let rules = &solution.exercise.kit.spec().essential_rules;
    let mut tests: Vec<_> = solution.binary.tests.iter().enumerate().collect();
    tests.sort_by_key(|(_, test)| Some(&test.name) != recorded);
    for (index, test) in tests {
        if rules.iter().any(|rule| rule.tests.contains(&test.name))
            && callers.as_ref().is_none_or(|it| it.contains(&index))
            && !solution.run_case(solution.case(test))?.passed()
        {
            return Ok(Some(test.name.clone()));
        }
    }
    Ok(None)
}
