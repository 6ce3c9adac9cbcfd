//! Puts the hints for a failure in order: those that its author has selected for it, and then
//! the rest of its section.

use std::path::Path;

use formats::catalogue::{self, Exercise, HintsByTest, selected_hints};
use formats::citation::cited_sections;
use source::Files;

use super::list::{Hint, all_hints, section_hints};
use crate::check::{FailedRun, FailedTest};
use crate::course::LastGrade;
use crate::input;

/// Returns the hints for a public test. `files` are the exercise's files.
pub fn for_public_test<'a>(
    exercise: &'a Exercise,
    files: &Files,
    failed: &FailedTest,
) -> Vec<Hint<'a>> {
    let section = failed.section(exercise);
    let mut hints = section_hints(&exercise.spec, section.unwrap_or_default());
    // A test selects only among the hints of its own section.
    if section == failed.test.section.as_deref()
        && let Some(numbers) = hint_numbers(files, &failed.test.name)
    {
        hints.sort_by_key(|hint| !numbers.contains(&hint.number));
    }
    hints
}

/// Reads the numbers from a test's doc comment like `Section 1.5, hints 1 and 3.`
fn hint_numbers(files: &Files, test: &str) -> Option<Vec<usize>> {
    let (module, function) = test.rsplit_once("::")?;
    let source = files.get(&format!("public/{}.rs", module.replace("::", "/")))?;
    let (before, _) = source.split_once(&format!("fn {function}("))?;
    let (_, comment) = before.rsplit_once("/// Section ")?;
    selected_hints(comment.lines().next()?)
}

/// Returns the hints for a hidden test. `table` is the exercise's `hints.json`.
pub fn for_hidden_test<'a>(
    exercise: &'a Exercise,
    table: &HintsByTest,
    grade: &LastGrade,
    test: &str,
) -> Option<Vec<Hint<'a>>> {
    let (criterion, failure) = grade.criteria.iter().find_map(|criterion| {
        let result = criterion.tests.iter().find(|result| result.name == test)?;
        Some((criterion, result))
    })?;
    let cited = cited_sections(failure.message.as_deref().unwrap_or_default());
    let ids = table.get(&catalogue::test_key(test));
    let position = |hint: &Hint<'_>| ids?.iter().position(|id| *id == hint.id());

    let selected = all_hints(&exercise.spec)
        .filter(|hint| position(hint).is_some() || hint.criterion.name == criterion.name);
    let sections: Vec<&str> = selected.map(|hint| hint.section()).collect();
    let mut hints: Vec<Hint<'_>> = all_hints(&exercise.spec)
        .filter(|hint| sections.contains(&hint.section()) || cited.contains(&hint.section()))
        .collect();
    // One test may catch many mistakes, so the section that its failure cites comes first.
    hints.sort_by_key(|hint| {
        let place = position(hint).unwrap_or(usize::MAX);
        (!cited.contains(&hint.section()), place)
    });
    Some(hints)
}

/// Returns the hints for a failed run of the simulation of the exercise in `folder`: those for the
/// sections of its story, or of the stories that break the same guarantee. If there are none, any
/// hint may apply.
pub fn for_run<'a>(exercise: &'a Exercise, folder: &Path, run: &FailedRun) -> Vec<Hint<'a>> {
    let stories = match run {
        FailedRun::Story(name) => name.iter().cloned().collect(),
        FailedRun::Random(report) => stories_like(report, folder),
    };
    let mut sections: Vec<String> = Vec::new();
    for story in stories {
        let path = folder.join(format!("stories/{story}.story"));
        let text = input::read_optional(&path).unwrap_or_default();
        let lists = text
            .lines()
            .filter_map(|line| line.trim().strip_prefix("sections:"));
        for section in lists.flat_map(str::split_whitespace).map(str::to_owned) {
            if !sections.contains(&section) {
                sections.push(section);
            }
        }
    }
    let hints: Vec<Hint<'a>> = sections
        .iter()
        .flat_map(|section| section_hints(&exercise.spec, section))
        .collect();
    if hints.is_empty() {
        all_hints(&exercise.spec).collect()
    } else {
        hints
    }
}

/// Names the stories whose recording breaks the guarantee that the `report` of a run names.
fn stories_like(report: &str, folder: &Path) -> Vec<String> {
    let unwrapped = report.split_whitespace().collect::<Vec<_>>().join(" ");
    let Some((_, rest)) = unwrapped.split_once("Broken guarantee: ") else {
        return Vec::new();
    };
    let guarantee = rest.split('.').next().unwrap_or(rest);
    let recordings = std::fs::read_dir(folder.join("stories/recorded"));
    let mut names: Vec<String> = recordings
        .into_iter()
        .flatten()
        .filter_map(|entry| Some(entry.ok()?.path()))
        .filter(|path| input::read_optional(path).is_some_and(|text| text.contains(guarantee)))
        .filter_map(|path| Some(path.file_stem()?.to_str()?.to_owned()))
        .collect();
    names.sort();
    names
}

#[cfg(test)]
mod tests {
    use super::selected_hints as parse;

    #[test]
    fn only_the_first_sentence_selects_hints() {
        assert_eq!(parse("1.5, hint 2. Node 3 votes."), Some(vec![2]));
        assert_eq!(parse("1.12, hints 1, 2 and 4."), Some(vec![1, 2, 4]));
        assert_eq!(parse("1.5, no hint."), Some(Vec::new()));
        assert_eq!(parse("1.7. hints wait for node 2."), None);
        assert_eq!(parse("1.7, with 3 nodes."), None);
    }
}
