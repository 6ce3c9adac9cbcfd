//! Checks the rules for a spec that its JSON format cannot express.

use std::collections::{BTreeMap, BTreeSet};

use super::model::Spec;

/// The points that a spec's criteria must sum to.
const TOTAL_POINTS: u32 = 100;

/// Describes each rule that `spec` breaks. Each message completes a sentence that starts with the
/// file's name.
pub(super) fn problems(spec: &Spec) -> Vec<String> {
    let mut problems = Vec::new();
    check_points(spec, &mut problems);
    check_tests(spec, &mut problems);
    check_criteria(spec, &mut problems);
    check_essential_rules(spec, &mut problems);
    check_quiz(spec, &mut problems);
    check_settings(spec, &mut problems);
    problems
}

fn check_points(spec: &Spec, problems: &mut Vec<String>) {
    let criteria = spec.criteria.iter();
    let sum: u64 = criteria.clone().map(|row| u64::from(row.points)).sum();
    if sum != u64::from(TOTAL_POINTS) {
        let points: Vec<String> = criteria
            .map(|row| format!("{:?}: {}", row.name, row.points))
            .collect();
        problems.push(format!(
            "gives {sum} points in total; the `points` of the criteria must sum to \
             {TOTAL_POINTS}, so adjust some of these: {}",
            points.join(", ")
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
    if let Some(cap) = spec.essential_cap.filter(|cap| *cap >= spec.passing_score) {
        problems.push(format!(
            "has an `essential_cap` of {cap}; it must be below the `passing_score` of {}, because \
             a submission that breaks an essential rule does not pass",
            spec.passing_score
        ));
    }
}

fn check_tests(spec: &Spec, problems: &mut Vec<String>) {
    let mut owner = BTreeMap::new();
    for criterion in &spec.criteria {
        for test in &criterion.tests {
            if let Some(other) = owner.insert(test, &criterion.name) {
                problems.push(format!(
                    "lists test `{test}` in `{other}` and in `{}`; a test may belong to only one \
                     criterion",
                    criterion.name
                ));
            }
        }
    }
}

fn check_criteria(spec: &Spec, problems: &mut Vec<String>) {
    let mut names = BTreeSet::new();
    for criterion in &spec.criteria {
        if !names.insert(&criterion.name) {
            problems.push(format!(
                "has two criteria called `{}`; rename one",
                criterion.name
            ));
        }
        for (field, text) in [
            ("given", &criterion.given),
            ("expect", &criterion.expect),
            ("passage", &criterion.passage),
        ] {
            if text.trim().is_empty() {
                problems.push(format!(
                    "leaves `{field}` of criterion `{}` empty",
                    criterion.name
                ));
            }
        }
        if criterion.hints.iter().all(|hint| hint.trim().is_empty()) {
            problems.push(format!(
                "gives criterion `{}` no hint; write at least one",
                criterion.name
            ));
        }
    }
}

fn check_essential_rules(spec: &Spec, problems: &mut Vec<String>) {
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
}

fn check_quiz(spec: &Spec, problems: &mut Vec<String>) {
    for question in &spec.quiz {
        if question.answer >= question.choices.len() {
            problems.push(format!(
                "answers the quiz question {:?} with choice {}, but it has only {} choices, which \
                 are numbered from 0",
                question.question,
                question.answer,
                question.choices.len()
            ));
        }
    }
}

fn check_settings(spec: &Spec, problems: &mut Vec<String>) {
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
}
