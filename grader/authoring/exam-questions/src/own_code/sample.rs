//! Chooses which of the possible changes to compile.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use mutation::mutant::{Candidate, GeneratedMutant};
use source::Files;
use source::lexed::{Lexed, Token, TokenKind};

use super::QUESTIONS;
use super::check::stems;
use super::mistakes::{Mistake, Mistakes, Rank};

/// How many changes are compiled. Each adds a copy of its function to the build.
const MAX_CHANGES: usize = 64;
const MAX_CHANGES_PER_FUNCTION: usize = 10;
/// How many tokens on each side of a change belong to its [`shape`].
const CONTEXT_TOKENS: usize = 6;

/// A change that is compiled, and selected by its number.
pub(super) struct Change<'a> {
    pub(super) number: u32,
    pub(super) candidate: &'a Candidate,
    pub(super) shape: String,
    /// The essential rule of the mutant that is most like it.
    pub(super) guess: Option<Rank>,
    /// The essential rules that a first look has seen it break, once there was one.
    pub(super) seen: Option<Vec<Rank>>,
}

/// Draws changes from the `candidates`, and numbers them, best first.
/// The rules take turns, and each prefers the changes that are most like one of its mutants.
pub(super) fn draw<'a>(
    candidates: &'a [Candidate],
    files: &Files,
    mistakes: &Mistakes,
    seed: &str,
) -> Vec<Change<'a>> {
    let words: Vec<BTreeSet<String>> = candidates
        .iter()
        .map(|Candidate { mutant, .. }| {
            let line = files[&mutant.file].lines().nth(mutant.line - 1);
            let line = line.unwrap_or_default();
            stems(&format!("{} {line} {}", mutant.short_name, mutant.change))
        })
        .collect();
    let mut counts: BTreeMap<&String, f64> = BTreeMap::new();
    for word in words.iter().flatten() {
        *counts.entry(word).or_default() += 1.0;
    }

    // Find the mutant that shares the most words with each change. A common word says little.
    let mut scored = Vec::new();
    for (candidate, words) in candidates.iter().zip(&words) {
        let likeness = |mistake: &Mistake| {
            let shared = words.intersection(&mistake.stems);
            let shared: f64 = shared
                .map(|it| (candidates.len() as f64 / counts[it]).ln())
                .sum();
            let bonus = if mistake.is_near(&candidate.mutant) {
                2.0
            } else {
                1.0
            };
            bonus * (1.0 + shared) / ((words.len() + mistake.stems.len() + 1) as f64).sqrt()
        };
        let known = mistakes.known.iter().map(|it| (likeness(it), it.rule));
        let (likeness, rule) = known
            .max_by(|a, b| a.0.total_cmp(&b.0))
            .unwrap_or((1.0, None));
        let mut hasher = DefaultHasher::new();
        (seed, &candidate.name).hash(&mut hasher);
        let luck = 1.0 + hasher.finish() as f64 / u64::MAX as f64;
        let penalty = if candidate.mutant.is_blunt() {
            2.0
        } else {
            1.0
        };
        scored.push((likeness * luck / penalty, candidate, rule));
    }
    scored.sort_by(|a, b| b.0.total_cmp(&a.0));

    let mut last_turns: BTreeMap<Option<Rank>, usize> = BTreeMap::new();
    let mut turns = Vec::new();
    for (_, candidate, rule) in scored {
        // The rules that only stand in for others get fewer turns.
        let turn = last_turns.entry(rule).or_default();
        *turn += if rule.is_some_and(|it| it < QUESTIONS) {
            1
        } else {
            3
        };
        turns.push((*turn, candidate, rule));
    }
    turns.sort_by_key(|it| it.0);

    let mut by_function: BTreeMap<&str, usize> = BTreeMap::new();
    turns.retain(|(_, candidate, _)| {
        let count = by_function.entry(&candidate.mutant.function).or_default();
        *count += 1;
        *count <= MAX_CHANGES_PER_FUNCTION
    });
    let lexed: BTreeMap<_, _> = files
        .iter()
        .map(|(path, text)| (path, LazyCell::new(move || Lexed::new(text))))
        .collect();
    let drawn = (1..).zip(turns).take(MAX_CHANGES);
    let changes = drawn.map(|(number, (_, candidate, rule))| Change {
        number,
        candidate,
        shape: shape(&candidate.mutant, &lexed[&candidate.mutant.file]),
        guess: rule,
        seen: None,
    });
    changes.collect()
}

/// Describes a change by the tokens around it, without names, comments or formatting. The same
/// change to two copies of a solution therefore has the same shape.
fn shape(mutant: &GeneratedMutant, file: &Lexed<'_>) -> String {
    let [before, marked, after] = [
        mutant.item.start..mutant.edit.range.start,
        mutant.edit.range.clone(),
        mutant.edit.range.end..mutant.item.end,
    ]
    .map(|range| spell_all(file.tokens_in(&range), file.text()));
    format!(
        "{} ⟨{} → {}⟩ {}",
        before[before.len().saturating_sub(CONTEXT_TOKENS)..].concat(),
        marked.concat(),
        spell_all(Lexed::new(&mutant.edit.text).tokens(), &mutant.edit.text).concat(),
        after[..after.len().min(CONTEXT_TOKENS)].concat()
    )
}

fn spell_all<'a>(tokens: &[Token], text: &'a str) -> Vec<&'a str> {
    let spell = |token: &Token| match (token.kind, &text[token.range.clone()]) {
        // A formatter adds and removes commas and braces.
        (TokenKind::Doc, _) | (_, "," | "{" | "}") => None,
        (TokenKind::Word, _) => Some("_"),
        (_, text) => Some(text),
    };
    tokens.iter().filter_map(spell).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use mutation::mutant::generate_subtle;
    use source::lexed::Lexed;
    use test_support::fixtures::library;

    fn shapes(file: &str) -> BTreeSet<String> {
        let candidates = generate_subtle(&library(file), |_| true).candidates;
        let shape = |it: &super::Candidate| super::shape(&it.mutant, &Lexed::new(file));
        candidates.iter().map(shape).collect()
    }

    #[test]
    fn comments_names_and_formatting_do_not_change_a_shape() {
        let original = shapes("fn f(a: u8, b: u8) -> bool { g(a < b, b) || a.max(b) < 9 }");
        let copy = "/// Mine.\nfn mine(x: u8, y: u8) -> bool {\n    h(\n        x < y, // Less.\n \
                    y,\n    ) || x.max(y) < 9\n}";
        assert_eq!(shapes(copy), original);
        assert_eq!(original.iter().filter(|it| it.contains("<=")).count(), 2);
    }
}
