//! Finds code in the starter that refers to a removed item.

use std::collections::BTreeSet;

use source::lexed::{Lexed, Token, TokenKind};
use source::{Edit, SourceFile};
use syn::spanned::Spanned;

use super::error::Problem;
use super::imports::{imports, is_local_root};
use super::retention::RetentionPlan;

/// Reports each reference to a removed item that would remain after the `edits`.
pub(super) fn check(
    file: &SourceFile,
    lexed: &Lexed<'_>,
    edits: &[Edit],
    plan: &RetentionPlan,
) -> Vec<Problem> {
    // Skip the imports too, because unused ones are pruned later.
    let mut cut: Vec<_> = edits.iter().map(|edit| edit.range.clone()).collect();
    cut.extend(
        imports(&file.ast)
            .into_iter()
            .map(|import| import.span().byte_range()),
    );
    let kept: Vec<&Token> = lexed
        .tokens()
        .iter()
        .filter(|token| token.kind != TokenKind::Doc)
        .filter(|token| !cut.iter().any(|range| range.contains(&token.range.start)))
        .collect();
    let text = |index: usize| {
        kept.get(index)
            .map_or("", |token| &file.text[token.range.clone()])
    };

    let scope = Scope::new(file, plan);
    let mut problems = Vec::new();
    for (index, token) in kept.iter().enumerate() {
        let word = text(index);
        let before = |n: usize| index.checked_sub(n).map_or("", text);
        let is_dangling = match token.kind {
            TokenKind::Word if before(1) == "fn" || before(1) == "." => false,
            TokenKind::Word => {
                let called = text(index + 1) == "(";
                let starts_path = text(index + 1) == ":" && text(index + 2) == ":";
                if before(1) == ":" && before(3) == "Self" {
                    called && plan.removed_methods.contains(word)
                } else {
                    let is_removed = plan.removed_items.contains(word)
                        || (called && plan.removed_functions.contains(word))
                        || (starts_path && plan.removed_modules.contains(word));
                    // Walk back to the path's first segment. Each `name::` is three tokens.
                    let mut head = 0;
                    while before(head + 1) == ":" && before(head + 2) == ":" {
                        head += 3;
                    }
                    is_removed && scope.is_ours(before(head), word)
                }
            }
            // Attributes can hold paths in strings, as in `#[serde(with = "wire")]`.
            TokenKind::Literal => before(1) == "=" && names_removed_item(word, plan),
            _ => false,
        };
        if is_dangling {
            problems.push(Problem {
                offset: token.range.start,
                message: format!(
                    "the starter still mentions `{}` here, although that item is removed from it",
                    word.trim_matches('"')
                ),
                remedy: "put the field or item that mentions it into a `// solution` region, or \
                         mark the mentioned item `// given`",
            });
        }
    }
    problems
}

/// The names in a file that refer to this crate's own items.
struct Scope<'a> {
    removed_here: Option<&'a BTreeSet<String>>,
    imported: BTreeSet<String>,
}

impl<'a> Scope<'a> {
    fn new(file: &SourceFile, plan: &'a RetentionPlan) -> Self {
        let mut imported = BTreeSet::new();
        for import in imports(&file.ast) {
            for leaf in source::imports(&import.tree) {
                if leaf
                    .path
                    .first()
                    .is_some_and(|first| is_local_root(&first.to_string()))
                {
                    imported.insert(leaf.label());
                }
            }
        }
        let removed_here = plan.removed_by_file.get(&file.path);
        Self {
            removed_here,
            imported,
        }
    }

    /// Whether `word` refers to an item of this crate. `head` is the first segment of its path, or
    /// `word` itself if it is unqualified.
    fn is_ours(&self, head: &str, word: &str) -> bool {
        let known = |name: &str| {
            self.removed_here
                .is_some_and(|removed_here| removed_here.contains(name))
                || self.imported.contains(name)
        };
        is_local_root(head) || known(head) || (head == word && self.imported.contains("*"))
    }
}

fn names_removed_item(literal: &str, plan: &RetentionPlan) -> bool {
    let Some(path) = literal
        .strip_prefix('"')
        .and_then(|path| path.strip_suffix('"'))
    else {
        return false;
    };
    let mut parts = path.split("::").collect::<Vec<&str>>();
    let last = parts.pop().unwrap_or_default();
    parts
        .iter()
        .any(|module| plan.removed_modules.contains(*module))
        || plan.removed_functions.contains(last)
        || plan.removed_modules.contains(last)
}
