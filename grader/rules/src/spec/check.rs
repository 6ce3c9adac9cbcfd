//! Checks the rules for a spec that its JSON format cannot express.

use std::collections::{BTreeMap, BTreeSet};

use super::model::Spec;

/// The points that a spec's criteria must sum to.
const TOTAL_POINTS: u32 = 100;

/// Describes each rule that `spec` breaks. Each message completes a sentence that starts with the
/// file's name.
pub(super) fn problems(spec: &Spec) -> Vec<String> {
    let mut problems = points(spec);
    problems.extend(tests(spec));
    problems.extend(criteria(spec));
    problems.extend(essential_rules(spec));
    problems.extend(quiz(spec));
    problems.extend(fixed_values(spec));
    problems
}

fn points(spec: &Spec) -> Vec<String> {
    let mut problems = Vec::new();
    let sum: u32 = spec.criteria.iter().map(|row| row.points).sum();
    if sum != TOTAL_POINTS {
        problems.push(format!(
            "gives {sum} points in total; the `points` of the criteria must sum to {TOTAL_POINTS}"
        ));
    }
    for row in spec.criteria.iter().filter(|row| row.points == 0) {
        problems.push(format!(
            "gives criterion `{}` no points; give it at least one, or remove it",
            row.name
        ));
    }
    if let Some(percent) = spec
        .student_tests_percent
        .filter(|percent| *percent > TOTAL_POINTS)
    {
        problems.push(format!(
            "has a `student_tests_percent` of {percent}; it must be between 0 and {TOTAL_POINTS}"
        ));
    }
    if spec.passing_score == 0 || spec.passing_score > TOTAL_POINTS {
        problems.push(format!(
            "has a `passing_score` of {}; it must be between 1 and {TOTAL_POINTS}",
            spec.passing_score
        ));
    }
    problems
}

fn tests(spec: &Spec) -> Vec<String> {
    let mut problems = Vec::new();
    let mut owner = BTreeMap::new();
    for row in &spec.criteria {
        for test in &row.tests {
            if let Some(other) = owner.insert(test, &row.name) {
                problems.push(format!(
                    "lists test `{test}` in `{other}` and in `{}`; a test may belong to only one \
                     criterion",
                    row.name
                ));
            }
        }
    }
    problems
}

fn criteria(spec: &Spec) -> Vec<String> {
    let mut problems = Vec::new();
    let mut names = BTreeSet::new();
    for row in &spec.criteria {
        if !names.insert(&row.name) {
            problems.push(format!(
                "has two criteria called `{}`; rename one",
                row.name
            ));
        }
        for (field, text) in [
            ("given", &row.given),
            ("expect", &row.expect),
            ("passage", &row.passage),
        ] {
            if text.trim().is_empty() {
                problems.push(format!(
                    "leaves `{field}` of criterion `{}` empty",
                    row.name
                ));
            }
        }
        if row.hints.iter().all(|hint| hint.trim().is_empty()) {
            problems.push(format!(
                "gives criterion `{}` no hint; write at least one",
                row.name
            ));
        }
    }
    problems
}

fn essential_rules(spec: &Spec) -> Vec<String> {
    let mut problems = Vec::new();
    for rule in &spec.essential_rules {
        if rule.rule.trim().is_empty() {
            problems.push(
                "has an essential rule with an empty `rule`; write what must hold".to_owned(),
            );
        }
        if rule.tests.is_empty() {
            problems.push(format!(
                "names no test for the essential rule {:?}; list the tests that fail when it is \
                 broken",
                rule.rule
            ));
        }
    }
    problems
}

fn quiz(spec: &Spec) -> Vec<String> {
    let wrong = spec
        .quiz
        .iter()
        .filter(|question| question.answer >= question.choices.len());
    let mut problems: Vec<String> = wrong
        .map(|question| {
            format!(
                "answers the quiz question {:?} with choice {}, but it has only {} choices, which \
                 are numbered from 0",
                question.question,
                question.answer,
                question.choices.len()
            )
        })
        .collect();
    if spec.quiz.is_empty() {
        problems.push("has no `quiz`; ask at least one question".to_owned());
    }
    problems
}

fn fixed_values(spec: &Spec) -> Vec<String> {
    let mut problems = Vec::new();
    for (field, value, must) in [
        ("language", &spec.language, "rust"),
        ("type", &spec.kind, "code"),
    ] {
        if value != must {
            problems.push(format!("has `{field}` {value:?}; it must be {must:?}"));
        }
    }
    if !(1..=3).contains(&spec.tier) {
        problems.push(format!(
            "has a `tier` of {}; it must be between 1 and 3",
            spec.tier
        ));
    }
    if !(1..=10).contains(&spec.difficulty) {
        problems.push(format!(
            "has a `difficulty` of {}; it must be between 1 and 10",
            spec.difficulty
        ));
    }
    let limits = spec.limits;
    if limits.memory_mib < 64 || limits.cpu_seconds == 0 || limits.test_timeout_ms < 100 {
        problems.push(
            "has `limits` that are too low for any test; give at least 64 MiB, 1 s of processor \
             time and 100 ms"
                .to_owned(),
        );
    }
    problems
}
