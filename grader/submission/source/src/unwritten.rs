//! Finds the functions that are not written yet.

use std::ops::RangeInclusive;

use proc_macro2::LineColumn;
use syn::visit::Visit;

use super::{Place, SourceTree};

/// A function that still has a `todo!()` or an `unimplemented!()`.
#[derive(Debug, Clone, PartialEq, Eq)]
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
    pub fn unwritten_functions(&self) -> Vec<Unwritten> {
        let mut found = Vec::new();
        for definition in self.definitions() {
            let Some(body) = definition.body else {
                continue;
            };
            let mut first = FirstPlaceholder(None);
            first.visit_block(body);
            let Some(start) = first.0 else {
                continue;
            };

            let braces = body.brace_token.span;
            let is_stub = match body.stmts.first() {
                Some(syn::Stmt::Macro(statement)) => placeholder(&statement.mac).is_some(),
                Some(syn::Stmt::Expr(syn::Expr::Macro(tail), _)) => {
                    placeholder(&tail.mac).is_some()
                }
                _ => false,
            };
            found.push(Unwritten {
                name: definition.name,
                place: Place::new(definition.file, start.line, start.column + 1),
                lines: braces.open().start().line..=braces.close().end().line,
                is_stub,
            });
        }
        found.sort_by(|one, other| one.place.cmp(&other.place));
        found
    }
}

/// Finds the first placeholder of a body, outside the items that are nested in it.
struct FirstPlaceholder(Option<LineColumn>);

impl Visit<'_> for FirstPlaceholder {
    fn visit_item(&mut self, _: &syn::Item) {}

    fn visit_macro(&mut self, call: &syn::Macro) {
        self.0 = self.0.or(placeholder(call).map(|name| name.span().start()));
    }
}

/// Returns the macro's name if it is `todo` or `unimplemented`.
fn placeholder(call: &syn::Macro) -> Option<&syn::Ident> {
    let name = &call.path.segments.last()?.ident;
    (name == "todo" || name == "unimplemented").then_some(name)
}

#[cfg(test)]
mod tests {
    use crate::tree;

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
