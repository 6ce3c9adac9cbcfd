//! Removes the imports that only the solution needed.

use std::collections::BTreeSet;

use source::lexed::{Lexed, TokenKind};
use source::{Edit, apply};
use syn::spanned::Spanned;
use syn::visit::Visit;

use super::comments::extend_to_lines;
use super::retention::RetentionPlan;

/// The width at which rustfmt breaks a line.
pub(super) const WIDTH: usize = 100;

/// Removes the imports whose names no longer occur in `text`. If a name did not occur in the
/// original file `before` either, it is a trait that was imported for its methods, and we keep it
/// as long as any original body remains.
pub(super) fn prune(text: &str, before: &str, keeps_bodies: bool, plan: &RetentionPlan) -> String {
    let ast = syn::parse_str::<syn::File>(text).expect("items were cut whole");
    let lexed = Lexed::new(text);
    // If no original body remains, nothing can call a trait's methods.
    let before = if keeps_bodies { before } else { "" };
    let pruner = Pruner {
        used: words_outside_imports(&ast, &lexed),
        used_before: syn::parse_str::<syn::File>(before).map_or_else(
            |_| BTreeSet::new(),
            |ast| words_outside_imports(&ast, &Lexed::new(before)),
        ),
        keeps_bodies,
        plan,
    };
    let edits = imports(&ast)
        .into_iter()
        .filter_map(|import| pruner.edit(import, &lexed));
    apply(text, edits.collect())
}

/// Returns all `use` items of a file, including those in inline modules and function bodies.
pub(super) fn imports(ast: &syn::File) -> Vec<&syn::ItemUse> {
    struct Finder<'a>(Vec<&'a syn::ItemUse>);
    impl<'a> Visit<'a> for Finder<'a> {
        fn visit_item_use(&mut self, import: &'a syn::ItemUse) {
            self.0.push(import);
        }
    }
    let mut finder = Finder(Vec::new());
    finder.visit_file(ast);
    finder.0
}

/// Whether a path that begins with `segment` always stays inside the crate.
pub(super) fn is_local_root(segment: &str) -> bool {
    matches!(segment, "crate" | "self" | "super")
}

fn words_outside_imports(ast: &syn::File, lexed: &Lexed<'_>) -> BTreeSet<String> {
    let imports: Vec<_> = imports(ast)
        .into_iter()
        .map(|import| import.span().byte_range())
        .collect();
    lexed
        .tokens()
        .iter()
        .filter(|token| token.kind == TokenKind::Word)
        .filter(|token| {
            !imports
                .iter()
                .any(|import| import.contains(&token.range.start))
        })
        .map(|token| lexed.text()[token.range.clone()].to_owned())
        .collect()
}

struct Pruner<'a> {
    used: BTreeSet<String>,
    used_before: BTreeSet<String>,
    keeps_bodies: bool,
    plan: &'a RetentionPlan,
}

impl Pruner<'_> {
    fn edit(&self, import: &syn::ItemUse, lexed: &Lexed<'_>) -> Option<Edit> {
        if matches!(import.vis, syn::Visibility::Public(_)) {
            return None;
        }
        let range = import.span().byte_range();
        let Some(tree) = self.prune_tree(&import.tree, &mut Vec::new()) else {
            let range = extend_to_lines(lexed, range, &[]);
            return Some(Edit::replace(range, ""));
        };
        if tree.name_count == source::imports(&import.tree).len() {
            return None;
        }
        let start = lexed.line_start(range.start);
        let indent = range.start - start;
        let head = &lexed.text()[range.start..import.tree.span().byte_range().start];
        Some(Edit::replace(range, tree.declaration(head, indent)))
    }

    /// Returns the used part of `tree`, or `None` if all of it is unused.
    fn prune_tree(&self, tree: &syn::UseTree, prefix: &mut Vec<String>) -> Option<Pruned> {
        match tree {
            syn::UseTree::Path(path) => {
                prefix.push(path.ident.to_string());
                let inner = self.prune_tree(&path.tree, prefix);
                prefix.pop();
                let mut inner = inner?;
                inner.path.insert(0, path.ident.to_string());
                Some(inner)
            }
            syn::UseTree::Group(group) => {
                let kept: Vec<Pruned> = group
                    .items
                    .iter()
                    .filter_map(|tree| self.prune_tree(tree, prefix))
                    .collect();
                match <[Pruned; 1]>::try_from(kept) {
                    Ok([mut one]) => {
                        // `a::{self}` is `a`.
                        if one.path == ["self"] {
                            one.path.clear();
                        }
                        Some(one)
                    }
                    Err(kept) if kept.is_empty() => None,
                    Err(kept) => Some(Pruned {
                        name_count: kept.iter().map(|tree| tree.name_count).sum(),
                        path: Vec::new(),
                        group: kept.iter().map(Pruned::one_line).collect(),
                    }),
                }
            }
            syn::UseTree::Glob(_) => Some(Pruned::leaf("*".to_owned())),
            syn::UseTree::Name(leaf) => {
                let name = leaf.ident.to_string();
                let named = if name == "self" {
                    prefix.last().cloned()?
                } else {
                    name.clone()
                };
                self.is_needed(prefix, &named, &named)
                    .then(|| Pruned::leaf(name))
            }
            syn::UseTree::Rename(leaf) => {
                let name = leaf.ident.to_string();
                let rename = leaf.rename.to_string();
                let stays = self.is_needed(prefix, &name, &rename);
                stays.then(|| Pruned::leaf(format!("{name} as {rename}")))
            }
        }
    }

    /// Whether the starter needs the import `prefix::original as name`.
    fn is_needed(&self, prefix: &[String], original: &str, name: &str) -> bool {
        let ours = prefix.first().is_some_and(|first| is_local_root(first));
        if ours && self.is_removed(original) {
            return false;
        }
        self.used.contains(name)
            || (self.keeps_bodies && (name == "_" || !self.used_before.contains(name)))
    }

    fn is_removed(&self, name: &str) -> bool {
        self.plan.removed_items.contains(name)
            || self.plan.removed_functions.contains(name)
            || self.plan.removed_modules.contains(name)
    }
}

/// A pruned `use` tree, such as `a::b` or `a::{B, C}`.
struct Pruned {
    name_count: usize,
    path: Vec<String>,
    group: Vec<String>,
}

impl Pruned {
    fn leaf(name: String) -> Self {
        Self {
            name_count: 1,
            path: vec![name],
            group: Vec::new(),
        }
    }

    fn one_line(&self) -> String {
        let path = self.path.join("::");
        if self.group.is_empty() {
            return path;
        }
        let separator = if path.is_empty() { "" } else { "::" };
        format!("{path}{separator}{{{}}}", self.group.join(", "))
    }

    /// Formats the `use` item as rustfmt would.
    fn declaration(&self, head: &str, indent: usize) -> String {
        let line = format!("{head}{};", self.one_line());
        if indent + line.len() <= WIDTH || self.group.is_empty() {
            return line;
        }
        let margin = " ".repeat(indent);
        // Each name brings its own space, which completes the indentation of four.
        let mut text = format!("{head}{}::{{\n{margin}   ", self.path.join("::"));
        let mut column = indent + 3;
        for (place, name) in (1..).zip(&self.group) {
            // rustfmt uses the last column only for the comma after the final name.
            let width = WIDTH - usize::from(place < self.group.len());
            if column + name.len() + 2 > width {
                text.push_str(&format!("\n{margin}   "));
                column = indent + 3;
            }
            text.push_str(&format!(" {name},"));
            column += name.len() + 2;
        }
        format!("{text}\n{margin}}};")
    }
}

#[cfg(test)]
mod tests {
    use super::prune;
    use crate::derive::retention::RetentionPlan;

    fn check(text: &str, keeps_bodies: bool, expect: &str) {
        assert_eq!(
            prune(text, text, keeps_bodies, &RetentionPlan::default()),
            expect
        );
    }

    #[test]
    fn unused_names_and_redundant_braces_are_removed() {
        for (import, fields, left) in [
            ("a::{B, C}", "B", "a::B"),
            ("a::{self, C}", "a::B", "a"),
            ("a::{b::{C, D}, E}", "D, E", "a::{b::D, E}"),
            ("a::B as C;\nuse a::D", "C, B", "a::B as C"),
        ] {
            let text = |import| format!("use {import};\nstruct S({fields});\n");
            check(&text(import), false, &text(left));
        }
    }

    #[test]
    fn a_comment_above_an_import_goes_with_it() {
        check(
            "// Why B.\nuse a::B;\nuse a::C;\nstruct S(C);\n",
            false,
            "use a::C;\nstruct S(C);\n",
        );
    }

    #[test]
    fn public_and_used_imports_stay_as_they_are() {
        let text = "pub use a::{B,C};\nuse a::{D,E};\nstruct S(D, E);\n";
        check(text, false, text);
    }

    #[test]
    fn a_doc_comment_is_not_a_use_and_a_derive_is() {
        check(
            "use a::B;\n/// [`B`]\nstruct S;\n",
            false,
            "/// [`B`]\nstruct S;\n",
        );
        let text = "use a::B;\n#[derive(B)]\nstruct S;\n";
        check(text, false, text);
    }

    #[test]
    fn a_trait_used_by_its_methods_stays_while_bodies_stay() {
        check(
            "use a::Write;\nfn f() { x.write(); }\n",
            true,
            "use a::Write;\nfn f() { x.write(); }\n",
        );
        check("use a::Write;\nfn f() {}\n", false, "fn f() {}\n");
    }

    #[test]
    fn a_long_list_is_broken_as_rustfmt_does() {
        let names: Vec<String> = (0..12).map(|n| format!("LongName{n:02}")).collect();
        let text = format!(
            "use a::{{Gone, {}}};\nstruct S({});\n",
            names.join(", "),
            names.join(", ")
        );
        let expect = format!(
            "use a::{{\n    {},\n    LongName08, LongName09, LongName10, LongName11,\n}};\n\
             struct S({});\n",
            names[..8].join(", "),
            names.join(", ")
        );
        check(&text, false, &expect);
    }
}
