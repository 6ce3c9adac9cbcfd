//! Chooses which of the possible changes to compile.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use mutation::mutant::{Candidate, GeneratedMutant, is_step};
use source::Files;
use source::lexed::{Lexed, Token, TokenKind};

/// How many changes are compiled. Each adds a copy of its function to the build.
const MAX_CHANGES: usize = 120;
/// How many tokens on each side of a change belong to its [`shape`].
const CONTEXT_TOKENS: usize = 6;

/// A change that is compiled, and selected by its number.
pub(super) struct Change<'a> {
    pub(super) number: u32,
    pub(super) candidate: &'a Candidate,
    pub(super) shape: String,
    /// Whether it leaves out some work. A weaker check is more likely to need a particular situation.
    pub(super) removes_step: bool,
}

/// Draws changes from the `candidates` at random, and numbers them. Weaker checks come first.
pub(super) fn draw<'a>(candidates: &'a [Candidate], files: &Files, seed: &str) -> Vec<Change<'a>> {
    let hasher = BuildHasherDefault::<DefaultHasher>::new();
    let mut shuffled: Vec<&Candidate> = candidates.iter().collect();
    let removes_step = |Candidate { mutant, .. }: &Candidate| {
        is_step(&files[&mutant.file][mutant.edit.range.clone()])
    };
    shuffled.sort_by_cached_key(|it| (removes_step(it), hasher.hash_one((seed, &it.name))));

    let lexed: BTreeMap<_, _> = files
        .iter()
        .map(|(path, text)| (path, LazyCell::new(move || Lexed::new(text))))
        .collect();
    let drawn = (1..).zip(shuffled).take(MAX_CHANGES);
    let changes = drawn.map(|(number, candidate)| Change {
        number,
        candidate,
        shape: shape(&candidate.mutant, &lexed[&candidate.mutant.file]),
        removes_step: removes_step(candidate),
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
