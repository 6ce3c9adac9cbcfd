//! Separates the reference's secret lines from those that students may see.

use std::collections::BTreeSet;

use source::{SourceFile, SourceTree};
use syn::spanned::Spanned;
use syn::visit::Visit;

use crate::derive::Marker;

/// The lines of a reference, trimmed.
#[derive(Default)]
pub(super) struct Solution {
    /// The lines that are outside function bodies, or marked as given.
    pub(super) open: BTreeSet<String>,
    /// The lines inside function bodies and solution regions, each with its file's path.
    pub(super) secret: Vec<(String, String)>,
}

pub(super) fn classify_lines(reference: &SourceTree) -> Solution {
    let given_files = given_modules(reference);
    let mut solution = Solution::default();
    for file in reference.files() {
        let given = given_files
            .iter()
            .any(|module| file.module.starts_with(module));
        let secret = if given {
            BTreeSet::new()
        } else {
            secret_lines(file)
        };
        for (index, line) in file.text.lines().enumerate() {
            let line = line.trim();
            if let Some(Marker::Starter(starter)) = Marker::parse(line) {
                solution.open.insert(starter.trim().to_owned());
            } else if secret.contains(&(index + 1)) {
                solution.secret.push((line.to_owned(), file.path.clone()));
            } else {
                solution.open.insert(line.to_owned());
            }
        }
    }
    solution
}

/// Returns the modules that have `// given` above their `mod` declaration.
fn given_modules(reference: &SourceTree) -> Vec<Vec<String>> {
    let mut found = Vec::new();
    for file in reference.files() {
        let lines: Vec<&str> = file.text.lines().collect();
        for item in &file.ast.items {
            if let syn::Item::Mod(item) = item
                && item.content.is_none()
                && is_given(&lines, item, item.mod_token.span.start().line)
            {
                let name = std::iter::once(item.ident.to_string());
                found.push(file.module.iter().cloned().chain(name).collect());
            }
        }
    }
    found
}

/// The numbers of the lines that are the solution.
fn secret_lines(file: &SourceFile) -> BTreeSet<usize> {
    let lines: Vec<&str> = file.text.lines().collect();
    let mut bodies = Bodies {
        lines: &lines,
        found: lines_in_regions(&lines),
    };
    bodies.visit_file(&file.ast);
    bodies.found
}

/// The lines between `// solution` and `// end solution`.
fn lines_in_regions(lines: &[&str]) -> BTreeSet<usize> {
    let mut inside = false;
    let mut found = BTreeSet::new();
    for (index, line) in lines.iter().enumerate() {
        match Marker::parse(line) {
            Some(Marker::Solution) => inside = true,
            Some(Marker::End) => inside = false,
            _ if inside => drop(found.insert(index + 1)),
            _ => {}
        }
    }
    found
}

/// Whether `// given` appears above `item`, or between its attributes and `keyword_line`.
fn is_given(lines: &[&str], item: &impl Spanned, keyword_line: usize) -> bool {
    let start = item.span().start().line;
    let above = lines[..start - 1].iter().rev().map(|line| line.trim());
    let above = above.take_while(|line| line.is_empty() || line.starts_with("//"));
    let within = lines[start - 1..keyword_line]
        .iter()
        .map(|line| line.trim());
    above
        .chain(within)
        .any(|line| Marker::parse(line) == Some(Marker::Given))
}

struct Bodies<'a> {
    lines: &'a [&'a str],
    found: BTreeSet<usize>,
}

impl Bodies<'_> {
    fn add_body(&mut self, block: &syn::Block) {
        let open = block.span().start().line;
        let close = block.span().end().line;
        // In a multi-line body, the opening brace is on the signature's line, which is public.
        let from = if open == close { open } else { open + 1 };
        self.found.extend(from..=close);
    }
}

impl<'ast> Visit<'ast> for Bodies<'_> {
    fn visit_item_fn(&mut self, item: &'ast syn::ItemFn) {
        if !is_given(self.lines, item, item.sig.fn_token.span.start().line) {
            self.add_body(&item.block);
        }
    }

    fn visit_impl_item_fn(&mut self, item: &'ast syn::ImplItemFn) {
        if !is_given(self.lines, item, item.sig.fn_token.span.start().line) {
            self.add_body(&item.block);
        }
    }

    fn visit_trait_item_fn(&mut self, item: &'ast syn::TraitItemFn) {
        if let Some(block) = &item.default
            && !is_given(self.lines, item, item.sig.fn_token.span.start().line)
        {
            self.add_body(block);
        }
    }

    fn visit_item_impl(&mut self, item: &'ast syn::ItemImpl) {
        if !is_given(self.lines, item, item.impl_token.span.start().line) {
            syn::visit::visit_item_impl(self, item);
        }
    }

    fn visit_item_trait(&mut self, item: &'ast syn::ItemTrait) {
        if !is_given(self.lines, item, item.trait_token.span.start().line) {
            syn::visit::visit_item_trait(self, item);
        }
    }

    fn visit_item_mod(&mut self, item: &'ast syn::ItemMod) {
        if !is_given(self.lines, item, item.mod_token.span.start().line) {
            syn::visit::visit_item_mod(self, item);
        }
    }
}

#[cfg(test)]
mod tests {
    use test_support::fixtures::library;

    use super::classify_lines;

    #[test]
    fn the_spaces_in_a_marker_do_not_change_which_lines_are_secret() {
        let reference = "\
// solution
const SECRET: u8 = 1;
// starter: const YOURS: u8 = 0;
// end solution
// given
fn helper() -> u8 {
    2
}
";
        for slashes in ["// ", "//", "  //\t "] {
            let solution = classify_lines(&library(&reference.replace("// ", slashes)));
            let secret: Vec<_> = solution.secret.iter().map(|(line, _)| line).collect();
            assert_eq!(secret, ["const SECRET: u8 = 1;"], "with {slashes:?}");
        }
    }
}
