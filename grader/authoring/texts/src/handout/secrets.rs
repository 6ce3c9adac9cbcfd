//! Checks that a handout does not reveal the names of hidden tests or mutants.

use std::collections::BTreeSet;
use std::path::Path;

use formats::spec::Spec;
use starter::handout::{Handout, HandoutBreach};

use super::words::line_of_word;

pub(super) fn check(
    handout: &Handout,
    spec: &Spec,
    contract_text: &str,
    folder: &Path,
) -> Vec<HandoutBreach> {
    let found = named(&handout.text, spec, contract_text, folder);
    let breach = |(line, what)| {
        HandoutBreach::at(
            line,
            format!("the handout names {what}"),
            "state the rule instead",
        )
    };
    found.into_iter().map(breach).collect()
}

/// Lists the hidden tests and mutants that `text` names, with line numbers. A function name that
/// also appears in `public` is not secret.
pub(crate) fn named(text: &str, spec: &Spec, public: &str, folder: &Path) -> Vec<(usize, String)> {
    let mut found = Vec::new();
    for test in spec.tests() {
        let sentence = test
            .rsplit("::")
            .next()
            .filter(|name| is_sentence(name, public));
        let line =
            line_of_word(text, test).or_else(|| sentence.and_then(|name| line_of_word(text, name)));
        if let Some(line) = line {
            found.push((line, format!("the hidden test `{test}`")));
        }
    }
    for mutant in mutant_names(folder) {
        if let Some(line) = line_of_word(text, &mutant) {
            found.push((line, format!("the mutant `{mutant}`")));
        }
    }
    found
}

/// Whether a name is distinctive enough to be the test's. Two words could also name a rule or item.
fn is_sentence(name: &str, contract_text: &str) -> bool {
    name.matches('_').count() >= 2 && !contract_text.contains(name)
}

/// The names of the mutants, as far as the folder can be read.
fn mutant_names(folder: &Path) -> BTreeSet<String> {
    let entries = std::fs::read_dir(folder.join("mutants")).into_iter();
    let name = |entry: std::fs::DirEntry| {
        let file = entry.file_name().into_string().ok()?;
        file.strip_suffix(".patch").map(str::to_owned)
    };
    entries.flatten().flatten().filter_map(name).collect()
}
