//! Finds the functions that are not written yet.

use std::ops::RangeInclusive;

use syn::visit::{self, Visit};

use super::{Place, SourceTree};

/// A function that still has a `todo!()` or an `unimplemented!()`.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Unwritten {
    /// The function's name, as `name` or `Type::name`.
    pub name: String,
    /// The position of its first placeholder.
    pub place: Place,
    /// The lines of its body.
    pub lines: RangeInclusive<usize>,
    /// Whether the body begins with a placeholder, so that every call reaches it.
    pub is_stub: bool,
}

impl SourceTree {
    /// Lists the unwritten functions, in the order of files and lines. Like all parsing, this needs
    /// a [deep stack](crate::deep_stack).
    #[doc(hidden)]
    #[must_use]
    pub fn unwritten_functions(&self) -> Vec<Unwritten> {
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

struct Finder<'a> {
    file: &'a str,
    /// The type or trait whose items are being visited.
    owner: Option<String>,
    /// The function that is being visited, until its first placeholder is found.
    function: Option<Unwritten>,
    found: &'a mut Vec<Unwritten>,
}

impl Finder<'_> {
    fn visit_body(&mut self, signature: &syn::Signature, body: &syn::Block) {
        let owner = self.owner.take();
        let name = match &owner {
            Some(owner) => format!("{owner}::{}", signature.ident),
            None => signature.ident.to_string(),
        };
        let braces = body.brace_token.span;
        let is_stub = match body.stmts.first() {
            Some(syn::Stmt::Macro(statement)) => placeholder(&statement.mac).is_some(),
            Some(syn::Stmt::Expr(syn::Expr::Macro(tail), _)) => placeholder(&tail.mac).is_some(),
            _ => false,
        };
        let outer = self.function.replace(Unwritten {
            name,
            place: Place::new(self.file, 0, 0),
            lines: braces.open().start().line..=braces.close().end().line,
            is_stub,
        });
        self.visit_block(body);
        self.function = outer;
        self.owner = owner;
    }
}

impl Visit<'_> for Finder<'_> {
    fn visit_item_impl(&mut self, item: &syn::ItemImpl) {
        if let syn::Type::Path(ty) = &*item.self_ty {
            self.owner = ty.path.segments.last().map(|it| it.ident.to_string());
        }
        visit::visit_item_impl(self, item);
        self.owner = None;
    }

    fn visit_item_trait(&mut self, item: &syn::ItemTrait) {
        self.owner = Some(item.ident.to_string());
        visit::visit_item_trait(self, item);
        self.owner = None;
    }

    fn visit_item_fn(&mut self, item: &syn::ItemFn) {
        self.visit_body(&item.sig, &item.block);
    }

    fn visit_impl_item_fn(&mut self, item: &syn::ImplItemFn) {
        self.visit_body(&item.sig, &item.block);
    }

    fn visit_trait_item_fn(&mut self, item: &syn::TraitItemFn) {
        if let Some(body) = &item.default {
            self.visit_body(&item.sig, body);
        }
    }

    fn visit_macro(&mut self, call: &syn::Macro) {
        if let Some(name) = placeholder(call)
            && let Some(function) = self.function.take()
        {
            let start = name.span().start();
            let place = Place::new(self.file, start.line, start.column + 1);
            self.found.push(Unwritten { place, ..function });
        }
    }
}

/// Returns the macro's name if it is `todo` or `unimplemented`.
fn placeholder(call: &syn::Macro) -> Option<&syn::Ident> {
    let name = &call.path.segments.last()?.ident;
    (name == "todo" || name == "unimplemented").then_some(name)
}

#[cfg(test)]
mod tests {
    use crate::source::tree;

    #[test]
    fn each_function_with_a_placeholder_is_listed_once() {
        let code = "fn done() {}
            impl<T> Log<T> { fn get(&self) { if a { todo!() } else { todo!() } } }
            fn free() -> impl Future { async { std::unimplemented!() } }
            fn stub() { todo!() }";
        let found = tree(&[("src/lib.rs", code)]).unwritten_functions();
        let found: Vec<_> = found
            .iter()
            .map(|it| (&*it.name, it.place.line, it.is_stub))
            .collect();
        assert_eq!(
            found,
            [
                ("Log::get", 2, false),
                ("free", 3, false),
                ("stub", 4, true)
            ]
        );
    }
}
