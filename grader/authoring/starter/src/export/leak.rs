//! Checks that an export reveals no part of a solution, a hidden test or a mutant.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::Path;

use formats::catalogue::{self, Catalogue};
use source::{Files, SourceTree};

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
    let solution = solution::classify_lines(&withheld.reference);
    let mut shown: BTreeSet<&str> = open.values().flat_map(|text| trimmed_lines(text)).collect();
    shown.extend(solution.open.iter().map(String::as_str));

    // A hidden line is secret only if students do not see it elsewhere anyway.
    let mut secret: BTreeMap<&str, String> = BTreeMap::new();
    for (path, text) in withheld.hidden.iter().chain(&withheld.mutants) {
        let what = if path.starts_with("mutants/") {
            "the mutant"
        } else {
            "the hidden tests"
        };
        for line in trimmed_lines(text) {
            secret
                .entry(line)
                .or_insert_with(|| format!("a line of {what} in {path}"));
        }
    }
    for (line, path) in &solution.secret {
        secret.insert(line, format!("a line of the reference's {path}"));
    }
    secret.retain(|line, _| line.chars().count() > MAX_HARMLESS_LEN && !shown.contains(line));

    for (path, text) in starter {
        for (number, line) in lines_without_imports(text) {
            if let Some(origin) = secret.get(line) {
                return Some(Leak {
                    exercise: exercise.to_owned(),
                    path: path.clone(),
                    line: number,
                    text: line.to_owned(),
                    origin: origin.clone(),
                });
            }
        }
    }

    let names = hidden_names(withheld);
    find_name(exercise, starter, &names).or_else(|| find_name(exercise, open, &names))
}

/// The files outside the exercises, which are searched for every exercise's hidden names.
pub(super) struct SharedFiles<'a> {
    files: &'a Files,
    /// The distinct words in `files` that contain a hyphen or a colon. Nearly all hidden names do,
    /// so this short list rules most of them out without a full search.
    compounds: String,
    /// The exercises in the catalogue, which lists their public tests.
    listed: Vec<catalogue::Exercise>,
}

impl<'a> SharedFiles<'a> {
    pub(super) fn new(files: &'a Files) -> Self {
        let words: BTreeSet<&str> = files.values().flat_map(|text| compounds(text)).collect();
        let compounds = words.into_iter().collect::<Vec<_>>().join(" ");
        let catalogue = files.get(catalogue::PATH);
        let catalogue = catalogue.and_then(|text| serde_json::from_str::<Catalogue>(text).ok());
        Self {
            files,
            compounds,
            listed: catalogue.map_or(Vec::new(), |it| it.exercises),
        }
    }

    /// The first line that names a hidden test or a mutant.
    pub(super) fn find_name(&self, exercise: &str, withheld: &Withheld) -> Option<Leak> {
        let mut names = hidden_names(withheld);
        names.retain(|name| compounds(&name.text).all(|word| self.compounds.contains(word)));
        // A public test of another exercise may happen to have the same name.
        let others = self.listed.iter().filter(|it| it.spec.package != exercise);
        let public = others.flat_map(|other| &other.public_tests);
        names.retain(|name| !public.clone().any(|test| test.name.contains(&name.text)));
        find_name(exercise, self.files, &names)
    }
}

fn compounds(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|letter| !matches!(letter, 'a'..='z' | '0'..='9' | '_' | '-' | ':'));
    words.filter(|word| !word.is_empty() && word.contains(['-', ':']))
}

fn find_name(exercise: &str, files: &Files, names: &[HiddenName]) -> Option<Leak> {
    files.iter().find_map(|(path, text)| {
        let (offset, name) = names
            .iter()
            .filter_map(|name| Some((text.find(&name.text)?, name)))
            .min_by_key(|(offset, _)| *offset)?;
        Some(Leak {
            exercise: exercise.to_owned(),
            path: path.clone(),
            line: text[..offset].matches('\n').count() + 1,
            text: name.text.clone(),
            origin: name.origin.to_owned(),
        })
    })
}

fn trimmed_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim)
}

/// Returns the trimmed lines outside `use` items, numbered from 1. Imports reveal nothing, and a
/// pruned one may match a line of a hidden test by chance.
fn lines_without_imports(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut is_inside_import = false;
    (1..).zip(trimmed_lines(text)).filter(move |(_, line)| {
        let is_import =
            is_inside_import || line.starts_with("use ") || line.starts_with("pub use ");
        is_inside_import = is_import && !line.contains(';');
        !is_import
    })
}

/// A name that no exported file may contain.
struct HiddenName {
    text: String,
    /// What it is the name of, such as "a mutant".
    origin: &'static str,
}

fn hidden_names(withheld: &Withheld) -> Vec<HiddenName> {
    let tests = withheld.tests.iter().map(|test| HiddenName {
        text: test.clone(),
        origin: "a hidden test",
    });
    let mutants = withheld.mutants.keys().filter_map(|path| {
        let name = Path::new(path).file_stem()?.to_str()?;
        Some(HiddenName {
            text: name.to_owned(),
            origin: "a mutant",
        })
    });
    tests.chain(mutants).collect()
}

#[cfg(test)]
mod tests;
