//! Collects the dependencies between modules from the paths in their code.

use source::imports;
use syn::ext::IdentExt as _;
use syn::parse::{ParseStream, Parser as _};
use syn::visit::{self, Visit};

use super::map::{Map, Module, ModulePath, plain};

/// A dependency between two sibling modules.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Edge {
    pub(super) parent: ModulePath,
    pub(super) from: String,
    pub(super) to: String,
    /// The file with the first path that causes the dependency.
    pub(super) file: String,
    pub(super) line: usize,
}

/// All dependencies between siblings, each once.
pub(super) fn collect(map: &Map<'_>) -> Vec<Edge> {
    let mut edges = Vec::new();
    for (path, module) in &map.modules {
        let mut reader = Reader {
            map,
            path,
            module,
            edges: &mut edges,
        };
        for item in module.items {
            reader.visit_item(item);
        }
    }
    edges.sort();
    edges.dedup_by(|next, first| {
        (&next.parent, &next.from, &next.to) == (&first.parent, &first.from, &first.to)
    });
    edges
}

/// Reads the paths in one module.
struct Reader<'a, 'm> {
    map: &'a Map<'m>,
    path: &'a [String],
    module: &'a Module<'m>,
    edges: &'a mut Vec<Edge>,
}

impl Reader<'_, '_> {
    fn record_path(&mut self, path: &[syn::Ident]) {
        let Some(first) = path.first() else { return };
        let names: Vec<String> = path.iter().map(plain).collect();
        let Some(target) = self.map.target(self.path, &names) else {
            return;
        };
        let shared = self.path.iter().zip(&target);
        let shared = shared.take_while(|(own, other)| own == other).count();
        // A module and its ancestor are not siblings.
        if let (Some(from), Some(to)) = (self.path.get(shared), target.get(shared)) {
            self.edges.push(Edge {
                parent: target[..shared].to_vec(),
                from: from.clone(),
                to: to.clone(),
                file: self.module.file.path.clone(),
                line: first.span().start().line,
            });
        }
    }

    /// Scans a macro's input for paths, since it may not parse as Rust.
    fn scan_macro_input(&mut self, tokens: proc_macro2::TokenStream) {
        let read = |input: ParseStream<'_>| self.scan_tokens(input);
        read.parse2(tokens).expect("any tokens will do");
    }

    fn scan_tokens(&mut self, input: ParseStream<'_>) -> syn::Result<()> {
        while !input.is_empty() {
            if !input.peek(syn::Ident::peek_any) {
                if let proc_macro2::TokenTree::Group(group) = input.parse()? {
                    self.scan_macro_input(group.stream());
                }
                continue;
            }
            let mut path = vec![input.call(syn::Ident::parse_any)?];
            while input.parse::<Option<syn::Token![::]>>()?.is_some() {
                if input.peek(syn::Ident::peek_any) {
                    path.push(input.call(syn::Ident::parse_any)?);
                }
            }
            self.record_path(&path);
        }
        Ok(())
    }
}

impl<'ast> Visit<'ast> for Reader<'_, '_> {
    fn visit_item_mod(&mut self, _: &'ast syn::ItemMod) {
        // Child modules are visited separately.
    }

    fn visit_item_use(&mut self, item: &'ast syn::ItemUse) {
        for import in imports(&item.tree) {
            self.record_path(&import.path);
        }
    }

    fn visit_path(&mut self, path: &'ast syn::Path) {
        let idents: Vec<syn::Ident> = path.segments.iter().map(|it| it.ident.clone()).collect();
        if path.leading_colon.is_none() {
            self.record_path(&idents);
        }
        visit::visit_path(self, path);
    }

    fn visit_macro(&mut self, call: &'ast syn::Macro) {
        self.visit_path(&call.path);
        self.scan_macro_input(call.tokens.clone());
    }
}
