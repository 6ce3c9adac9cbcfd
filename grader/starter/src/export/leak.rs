//! Checks that an export reveals no part of a solution, a hidden test or a mutant.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::Path;

use rules::source::{Files, SourceTree};

mod solution;

/// Lines up to this length, such as `Ok(())`, are too common to count as a leak.
const MAX_HARMLESS_LEN: usize = 20;

/// The parts of an exercise that students must not see.
pub(super) struct Withheld {
    pub(super) reference: SourceTree,
    /// The hidden tests' files, keyed by their paths inside the exercise's folder.
    pub(super) hidden: Files,
    pub(super) mutants: Files,
    /// The names of the hidden tests, as `file::test`.
    pub(super) tests: Vec<String>,
}

/// A piece of hidden material that was found in a file for students.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Leak {
    /// The exercise.
    pub exercise: String,
    /// The path of the leaking file, inside the exercise's folder.
    pub path: String,
    /// The line, counted from 1.
    pub line: usize,
    /// The leaked text.
    pub text: String,
    /// A description of the text's source, such as "a hidden test".
    pub origin: String,
}

impl fmt::Display for Leak {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "line {} of {} of `{}` would contain `{}`, which is {}",
            self.line, self.path, self.exercise, self.text, self.origin
        )
    }
}

/// Returns the first leak in an exercise's files. The `starter` must not contain any secret line.
/// Neither it nor the `open` files, which the author wrote for students, may name a hidden test or
/// a mutant.
pub(super) fn find(
    exercise: &str,
    starter: &Files,
    open: &Files,
    withheld: &Withheld,
) -> Option<Leak> {
    let solution = solution::of(&withheld.reference);
    let mut shown: BTreeSet<&str> = open.values().flat_map(|text| lines(text)).collect();
    shown.extend(solution.open.iter().map(String::as_str));

    // A hidden line is secret only if students do not see it elsewhere anyway.
    let mut secret: BTreeMap<&str, String> = BTreeMap::new();
    for (path, text) in withheld.hidden.iter().chain(&withheld.mutants) {
        let what = if path.starts_with("mutants/") {
            "the mutant"
        } else {
            "the hidden tests"
        };
        for line in lines(text) {
            secret
                .entry(line)
                .or_insert_with(|| format!("a line of {what} in {path}"));
        }
    }
    for (line, path) in &solution.secret {
        secret.insert(line, format!("a line of the reference's {path}"));
    }
    secret.retain(|line, _| line.chars().count() > MAX_HARMLESS_LEN && !shown.contains(line));

    let leak = |path: &str, index: usize, text: &str, origin: String| Leak {
        exercise: exercise.to_owned(),
        path: path.to_owned(),
        line: index + 1,
        text: text.to_owned(),
        origin,
    };
    let by_line = without_imports(numbered(starter)).find_map(|(path, index, line)| {
        secret
            .get(line)
            .map(|origin| leak(path, index, line, origin.clone()))
    });
    by_line
        .or_else(|| find_name(exercise, starter, &hidden_names(withheld)))
        .or_else(|| find_name(exercise, open, &hidden_names(withheld)))
}

/// The files outside the exercises, which are searched for every exercise's hidden names.
pub(super) struct SharedFiles<'a> {
    files: &'a Files,
    /// The distinct words in `files` that contain a hyphen or a colon. Nearly all hidden names do,
    /// so this short list rules most of them out without a full search.
    compounds: String,
}

impl<'a> SharedFiles<'a> {
    pub(super) fn new(files: &'a Files) -> Self {
        let words: BTreeSet<&str> = files.values().flat_map(|text| compounds(text)).collect();
        let compounds = words.into_iter().collect::<Vec<_>>().join(" ");
        Self { files, compounds }
    }

    /// The first line that names a hidden test or a mutant.
    pub(super) fn find_name(&self, exercise: &str, withheld: &Withheld) -> Option<Leak> {
        let mut names = hidden_names(withheld);
        names.retain(|(name, _)| compounds(name).all(|word| self.compounds.contains(word)));
        find_name(exercise, self.files, &names)
    }
}

fn compounds(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|it| !matches!(it, 'a'..='z' | '0'..='9' | '_' | '-' | ':'));
    words.filter(|word| !word.is_empty() && word.contains(['-', ':']))
}

fn find_name(exercise: &str, files: &Files, names: &[(String, String)]) -> Option<Leak> {
    files.iter().find_map(|(path, text)| {
        let found = names
            .iter()
            .filter_map(|named| Some((text.find(&named.0)?, named)));
        let (offset, (name, origin)) = found.min_by_key(|(offset, _)| *offset)?;
        Some(Leak {
            exercise: exercise.to_owned(),
            path: path.clone(),
            line: text[..offset].matches('\n').count() + 1,
            text: name.clone(),
            origin: origin.clone(),
        })
    })
}

fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim)
}

fn numbered(files: &Files) -> impl Iterator<Item = (&str, usize, &str)> {
    files.iter().flat_map(|(path, text)| {
        lines(text)
            .enumerate()
            .map(move |(index, line)| (path.as_str(), index, line))
    })
}

/// Skips `use` items, including multi-line ones. They reveal nothing, and a pruned import may match
/// a line of a hidden test by chance.
fn without_imports<'a>(
    lines: impl Iterator<Item = (&'a str, usize, &'a str)>,
) -> impl Iterator<Item = (&'a str, usize, &'a str)> {
    let mut is_open = false;
    lines.filter(move |(_, _, line)| {
        let is_import = is_open || line.starts_with("use ") || line.starts_with("pub use ");
        is_open = is_import && !line.contains(';');
        !is_import
    })
}

/// Returns the names that no exported file may contain, each with a description of what it names.
fn hidden_names(withheld: &Withheld) -> Vec<(String, String)> {
    let tests = withheld
        .tests
        .iter()
        .map(|test| (test.clone(), "a hidden test".to_owned()));
    let mutants = withheld.mutants.keys().filter_map(|path| {
        let name = Path::new(path).file_stem()?.to_str()?;
        Some((name.to_owned(), "a mutant".to_owned()))
    });
    tests.chain(mutants).collect()
}

#[cfg(test)]
mod tests;
