//! Advice that accompanies the points, such as where to start when nothing is implemented yet.

use std::collections::BTreeSet;
use std::path::Path;

use course::Course;
use source::{Enclosing, Files, SourceTree};
use source_checks::contract::{Contract, Item};

use crate::run::is_todo;
use crate::score::{Finding, FindingKind, Outcome, Place, Points, TestResult, Verdict};

/// Detects a solution that was submitted for the wrong exercise, and returns the exercise that it
/// solves. This is the case if `files` declare none of the types of `exercise`, but most of the
/// types of another exercise.
pub(super) fn other_exercise(course: &Course, exercise: &str, files: &Files) -> Option<String> {
    let declared = declared_types(files)?;
    let required_types = |name: &str| {
        let contract = Contract::load(&course.contract_path_of(name)).ok()?;
        Some(types_of(&contract))
    };
    if !required_types(exercise)?.is_disjoint(&declared) {
        return None;
    }
    for name in course.written() {
        let Some(required) = required_types(name) else {
            continue;
        };
        let shared = required.intersection(&declared).count();
        // A single shared name may be a coincidence.
        if shared > 1 && shared * 2 > required.len() {
            return Some(name.to_owned());
        }
    }
    None
}

fn declared_types(files: &Files) -> Option<BTreeSet<String>> {
    let tree = SourceTree::parse(files).ok()?;
    let mut names = BTreeSet::new();
    let mut pending: Vec<&syn::Item> = tree.files().flat_map(|file| &file.ast.items).collect();
    while let Some(item) = pending.pop() {
        match item {
            syn::Item::Struct(item) => drop(names.insert(item.ident.to_string())),
            syn::Item::Enum(item) => drop(names.insert(item.ident.to_string())),
            syn::Item::Mod(item) => {
                pending.extend(item.content.iter().flat_map(|(_, items)| items))
            }
            _ => {}
        }
    }
    Some(names)
}

fn types_of(contract: &Contract) -> BTreeSet<String> {
    contract
        .items
        .iter()
        .filter_map(|item| match item {
            Item::Data(data) => Some(data.ast.ident.to_string()),
            _ => None,
        })
        .collect()
}

/// Tells the student where to start if every test ended at a `todo!()`, which means that the
/// submission is still the starter code.
pub(super) fn starter_advice(verdict: &Verdict, files: &Files) -> Option<Finding> {
    let mut tests = verdict.graded_tests();
    let untouched = verdict.outcome == Outcome::Graded
        && verdict.points == Some(Points::ZERO)
        && tests.all(|test| test.message.as_deref().is_some_and(is_todo));
    if !untouched {
        return None;
    }

    let next_step = verdict.next_step();
    let is_next = |test: &&TestResult| test.awaited_step() == next_step;
    let mut rows = verdict.graded_criteria();
    let passage = &rows
        .find(|row| row.tests.iter().any(|test| is_next(&test)))?
        .passage;
    // Try every test, because a comparison with the reference may not know where the panic was.
    let mut tests = verdict.graded_tests().filter(is_next);
    let message = "nothing is implemented yet: every test ended at a `todo!()`";
    let remedy = format!("start with section \"{passage}\" of the handout");
    let mut finding = Finding::new("starter", message, Some(&remedy));
    if let Some((function, place, line)) = tests.find_map(|test| start_of_function(files, test)) {
        finding.remedy = Some(format!(
            "start with `{function}`, shown here; section \"{passage}\" of the handout says \
             what it must do"
        ));
        finding.place = Some(place);
        finding.source_line = Some(line);
    }
    Some(finding)
}

/// Suggests the `why` command if an essential rule is broken and the exercise in `folder` has
/// stories.
pub(super) fn stories_of_broken_rules(verdict: &Verdict, folder: &Path) -> Option<Finding> {
    if verdict.broken_rules.is_empty() || verdict.points == Some(Points::ZERO) {
        return None;
    }
    let failed = verdict.broken_rules.iter().flat_map(|rule| &rule.tests);
    let rows = failed.filter_map(|name| {
        let mut rows = verdict.criteria.iter();
        rows.find(|row| row.tests.iter().any(|test| test.name == *name))
    });
    let headings = rows.map(|row| row.passage.as_str());
    let command = formats::stories::why_command(&verdict.exercise, folder, headings)?;
    let message = "this command shows what goes wrong without the rule, and then runs the same \
         story on your code";
    Some(Finding {
        kind: FindingKind::EssentialRule,
        ..Finding::new("essential rule", message, None).with_command(command)
    })
}

/// Finds the function in which `test` ended, and returns its name, its position and its first line.
fn start_of_function(files: &Files, test: &TestResult) -> Option<(String, Place, String)> {
    let end = test.place.as_ref()?;
    let text = files.get(&end.file)?;
    let (name, place) = Enclosing::of(text, end).function?;
    let line = text.lines().nth(place.line as usize - 1)?.to_owned();
    Some((name, place, line))
}
