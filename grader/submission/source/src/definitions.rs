//! Lists the functions, types and constants that a crate defines.

use std::ops::RangeInclusive;

use syn::spanned::Spanned;
use syn::visit::{self, Visit};

use super::SourceTree;

/// A function, a type, a constant or a macro.
#[derive(Debug, Clone)]
pub struct Definition<'a> {
    /// The name, as `name` or `Type::name`.
    pub name: String,
    /// The file's path inside the crate.
    pub file: &'a str,
    /// The lines of the definition. Those of a function begin with its signature.
    pub lines: RangeInclusive<usize>,
    /// The byte just after the opening brace of each block that a function runs. This is empty for
    /// a `const fn`, and for anything that is not a function.
    pub blocks: Vec<usize>,
    pub(super) body: Option<&'a syn::Block>,
}

impl SourceTree {
    /// Lists the definitions, in the order of files and lines. Like all parsing, this needs a [deep
    /// stack](crate::deep_stack).
    pub fn definitions(&self) -> Vec<Definition<'_>> {
        let mut found = Vec::new();
        for file in self.files() {
            let mut finder = Finder {
                file: &file.path,
                owner: None,
                function: None,
                found: &mut found,
            };
            finder.visit_file(&file.ast);
        }
        found
    }
}

/// Returns the name of the type or trait that the functions inside `item` belong to.
pub(super) fn owner_of_items(item: &syn::Item) -> Option<String> {
    match item {
        syn::Item::Trait(definition) => Some(definition.ident.to_string()),
        syn::Item::Impl(block) => match &*block.self_ty {
            syn::Type::Path(ty) => ty.path.segments.last().map(|it| it.ident.to_string()),
            _ => None,
        },
        _ => None,
    }
}

struct Finder<'a, 'list> {
    file: &'a str,
    /// The type or trait whose items are being visited.
    owner: Option<String>,
    /// The index of the function whose body is being visited, unless that code is constant.
    function: Option<usize>,
    found: &'list mut Vec<Definition<'a>>,
}

impl<'a> Finder<'a, '_> {
    fn add(&mut self, name: &syn::Ident, whole: &impl Spanned) {
        let span = whole.span();
        self.found.push(Definition {
            name: match &self.owner {
                Some(owner) => format!("{owner}::{name}"),
                None => name.to_string(),
            },
            file: self.file,
            lines: span.start().line..=span.end().line,
            blocks: Vec::new(),
            body: None,
        });
    }

    fn add_function(&mut self, signature: &syn::Signature, body: &'a syn::Block) {
        let index = self.found.len();
        self.add(&signature.ident, &signature.ident);
        let function = &mut self.found[index];
        function.lines = *function.lines.start()..=body.brace_token.span.close().end().line;
        function.body = Some(body);

        let owner = self.owner.take();
        let outer = self.function;
        self.function = signature.constness.is_none().then_some(index);
        self.visit_block(body);
        self.function = outer;
        self.owner = owner;
    }
}

impl<'a> Visit<'a> for Finder<'a, '_> {
    fn visit_item(&mut self, item: &'a syn::Item) {
        match item {
            syn::Item::Const(syn::ItemConst { ident, .. })
            | syn::Item::Static(syn::ItemStatic { ident, .. })
            | syn::Item::Struct(syn::ItemStruct { ident, .. })
            | syn::Item::Enum(syn::ItemEnum { ident, .. })
            | syn::Item::Type(syn::ItemType { ident, .. })
            | syn::Item::Macro(syn::ItemMacro {
                ident: Some(ident), ..
            }) => self.add(ident, item),
            syn::Item::Fn(function) => self.add_function(&function.sig, &function.block),
            _ => self.owner = owner_of_items(item),
        }
        if !matches!(item, syn::Item::Fn(_)) {
            let outer = self.function.take();
            visit::visit_item(self, item);
            self.function = outer;
            self.owner = None;
        }
    }

    fn visit_impl_item_const(&mut self, item: &'a syn::ImplItemConst) {
        self.add(&item.ident, item);
    }

    fn visit_impl_item_fn(&mut self, item: &'a syn::ImplItemFn) {
        self.add_function(&item.sig, &item.block);
    }

    fn visit_trait_item_fn(&mut self, item: &'a syn::TraitItemFn) {
        if let Some(body) = &item.default {
            self.add_function(&item.sig, body);
        }
    }

    fn visit_expr_const(&mut self, _: &'a syn::ExprConst) {}

    fn visit_block(&mut self, block: &'a syn::Block) {
        if let Some(index) = self.function {
            let brace = block.brace_token.span.open();
            self.found[index].blocks.push(brace.byte_range().end);
        }
        visit::visit_block(self, block);
    }
}

#[cfg(test)]
mod tests {
    use crate::tree;

    #[test]
    fn only_code_that_is_not_constant_has_blocks() {
        let code = "const MAX: u8 = { 1 };
            impl Log { const fn new() { {} }
                fn get() { if a { const { 1 } } else { fn inner() {} } } }";
        let tree = tree(&[("src/lib.rs", code)]);
        let found = tree.definitions();
        let found: Vec<_> = found
            .iter()
            .map(|it| (&*it.name, *it.lines.start(), it.blocks.len()))
            .collect();
        let expected = [
            ("MAX", 1, 0),
            ("Log::new", 2, 0),
            ("Log::get", 3, 3),
            ("inner", 3, 1),
        ];
        assert_eq!(found, expected);
    }
}
