//! Checks 9 and 15: a mistake costs what it would cost in production.
//!
//! Check 3 proves that a mutant fails every test that it names. Further failures can only lower its
//! score, so those tests give a lower bound on its cost without running anything again. Only
//! `verify --thorough` measures the upper bound.

use std::collections::BTreeMap;

use builds::report::{Check, ExerciseReport};
use builds::under_test::{ExerciseUnderTest, PreparedMutant};
use formats::spec::{EssentialRule, Spec};
use mutation::mutant::Cost;
use verdict::score::{self, Points, Status, TestResult};

/// The minimum number of points that a `serious` mistake costs.
const MIN_SERIOUS_COST: u32 = 10;
const MIN_QUOTED_WORDS: usize = 3;

/// Checks each mutant's cost, and that every essential rule is broken by some mutant.
pub(super) fn check(exercise: &ExerciseUnderTest, report: &mut ExerciseReport) {
    let spec = exercise.kit.spec();
    let spec_file = exercise.kit.exercise.spec_path().display().to_string();
    let mutants = exercise.mutants.iter();
    for mutant in mutants.filter(|mutant| !mutant.killed_by.is_empty()) {
        if let Some((check, message)) = problem_in_header(spec, &spec_file, mutant) {
            report.breach(check, &mutant.file, message);
        }
    }
    for rule in &spec.essential_rules {
        if mutants_of(exercise, rule).next().is_none() {
            let message = format!(
                "no mutant with `Costs: fails` breaks the essential rule \"{}\"; add such a \
                 mutant, and quote the rule in its `Breaks:` line",
                rule.rule
            );
            report.breach(Check::EssentialRules, &spec_file, message);
        }
    }
}

/// Says why the tests that a mutant names do not fit the cost that it states, if they do not.
pub(super) fn problem_in_header(
    spec: &Spec,
    spec_file: &str,
    mutant: &PreparedMutant,
) -> Option<(Check, String)> {
    if let Some(quote) = &mutant.breaks
        && let Err(message) = check_claim(spec, mutant, quote)
    {
        return Some((Check::EssentialRules, message));
    }
    let stated = mutant.costs?;
    let message = match cost_of(spec, &mutant.killed_by) {
        proven if proven == stated => return None,
        proven if proven < stated => {
            too_cheap(spec_file, stated, points_left(spec, &mutant.killed_by))
        }
        Cost::Fails => fails_without_a_rule(spec, &mutant.killed_by),
        proven => format!(
            "should say `Costs: {}`, judging by the tests that it names; `--update` corrects it",
            proven.word()
        ),
    };
    Some((Check::Costs, message))
}

/// Checks that the report on a mutant names the rule which its `Breaks:` line quotes.
fn check_claim(spec: &Spec, mutant: &PreparedMutant, quote: &str) -> Result<(), String> {
    let rule = quoted_rule(spec, quote).ok_or(format!(
        "says `Breaks: {quote}`; expected three or more words that occur in exactly one of the \
         spec's essential rules"
    ))?;
    if !names_test_of(&mutant.killed_by, rule) {
        return Err(format!(
            "breaks the essential rule \"{}\", but names none of its tests, so a report would not \
             name that rule; make one of them detect the mistake",
            rule.rule
        ));
    }
    if mutant.costs != Some(Cost::Fails) {
        return Err("breaks an essential rule, so it must say `Costs: fails`".to_owned());
    }
    Ok(())
}

/// Returns the only essential rule that contains the words of `quote`.
fn quoted_rule<'a>(spec: &'a Spec, quote: &str) -> Option<&'a EssentialRule> {
    let words = |text: &str| -> Vec<String> {
        let words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
        words
            .filter(|word| !word.is_empty())
            .map(str::to_lowercase)
            .collect()
    };
    let quote = words(quote);
    if quote.len() < MIN_QUOTED_WORDS {
        return None;
    }
    let has_quote =
        |rule: &&EssentialRule| words(&rule.rule).windows(quote.len()).any(|it| it == quote);
    let mut rules = spec.essential_rules.iter().filter(has_quote);
    let rule = rules.next()?;
    rules.next().is_none().then_some(rule)
}

fn names_test_of(killed_by: &[String], rule: &EssentialRule) -> bool {
    killed_by.iter().any(|test| rule.tests.contains(test))
}

/// Returns the spec under which a header has to prove its cost. If it quotes a rule, nothing but a
/// test of that rule proves a failing grade.
pub(super) fn spec_for_header(spec: &Spec, breaks: Option<&str>) -> Spec {
    let mut narrowed = spec.clone();
    if let Some(rule) = breaks.and_then(|quote| quoted_rule(spec, quote)) {
        narrowed.essential_rules = vec![rule.clone()];
        narrowed.passing_score = 1;
    }
    narrowed
}

/// Returns the mutants with `Costs: fails` that name a test of this `rule`.
pub(super) fn mutants_of<'a>(
    exercise: &'a ExerciseUnderTest,
    rule: &'a EssentialRule,
) -> impl Iterator<Item = &'a PreparedMutant> {
    let mutants = exercise.mutants.iter();
    mutants.filter(|it| it.costs == Some(Cost::Fails) && names_test_of(&it.killed_by, rule))
}

/// Tells the author what to do about a mutant that fails the exercise without saying so.
pub(super) fn fails_without_a_rule(spec: &Spec, killed_by: &[String]) -> String {
    let rules = spec.essential_rules.iter();
    let mut tests = rules.flat_map(|rule| rule.tests.iter().map(move |test| (rule, test)));
    match tests.find(|(_, test)| killed_by.contains(test)) {
        Some((rule, test)) => format!(
            "fails the exercise, because `{test}` tests the essential rule \"{}\" If the mistake \
             breaks that rule, quote a few of its words in a line `Breaks: …`. If not, change the \
             test so that it needs only essential rules",
            rule.rule
        ),
        None if spec.essential_rules.is_empty() => {
            "loses so many points that it fails the exercise. If that is fair, write `Costs: \
             fails`. If not, keep it from failing so many tests"
                .to_owned()
        }
        None => "loses so many points that it fails the exercise. If the mistake breaks an \
                 essential rule, quote a few of its words in a line `Breaks: …`. If not, keep it \
                 from failing the tests of other criteria"
            .to_owned(),
    }
}

/// Whether a score of `left` is low enough for a mistake with these `costs`.
fn costs_enough(spec: &Spec, costs: Cost, left: Points) -> bool {
    match costs {
        Cost::Slight => true,
        Cost::Serious => left <= Points::whole(100 - MIN_SERIOUS_COST),
        Cost::Fails => !left.reaches(spec.passing_score),
    }
}

/// The cost of a mistake that fails the tests in `failed` and nothing else.
pub(super) fn cost_of(spec: &Spec, failed: &[String]) -> Cost {
    let left = points_left(spec, failed);
    let is_reached = |cost: &Cost| costs_enough(spec, *cost, left);
    Cost::ALL.into_iter().rfind(is_reached).unwrap_or_default()
}

/// The points of a submission that fails `failed` and nothing else.
pub(super) fn points_left(spec: &Spec, failed: &[String]) -> Points {
    let mut results = BTreeMap::new();
    // A test without a result earns nothing.
    for test in spec.tests() {
        if !failed.iter().any(|name| name == test) {
            let mut passed = TestResult::not_run(test);
            passed.status = Status::Passed;
            results.insert(test.to_owned(), passed);
        }
    }
    score::points_of(spec, &results)
}

fn too_cheap(spec_file: &str, costs: Cost, left: Points) -> String {
    let says = costs.word();
    let remedy = match costs {
        Cost::Fails => format!(
            "name a test of an essential rule in `Killed by:`, or make the rule that it breaks \
             essential in {spec_file}"
        ),
        _ => "name more of the tests that it fails, or give their criterion more points".to_owned(),
    };
    format!(
        "says `Costs: {says}`, but a submission that fails the tests it names keeps {left} points; \
         {remedy}"
    )
}
