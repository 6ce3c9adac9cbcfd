//! Finds the function and the loop that contain a line. Like all parsing, this needs a [deep
//! stack](crate::deep_stack).

use proc_macro2::Span;
use syn::visit::{self, Visit};

use super::definitions::owner_of_items;
use super::place::Place;

/// The function and the loop that contain a line.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Enclosing {
    /// The innermost function, as `name` or `Type::name`, and the position of its `fn` keyword.
    pub function: Option<(String, Place)>,
    /// The position of the innermost `loop` or `while` in that function.
    pub in_loop: Option<Place>,
}

impl Enclosing {
    /// Finds what encloses `place` in `text`, the contents of its file. The result is empty if the
    /// file does not parse.
    pub fn of(text: &str, place: &Place) -> Self {
        let mut finder = Finder {
            place,
            owner: None,
            found: Self::default(),
        };
        if let Ok(file) = syn::parse_file(text) {
            finder.visit_file(&file);
        }
        finder.found
    }

    /// Returns a phrase such as ", in `Clock::merge`" to append to a location in a message. It is empty
    /// outside a function.
    pub fn in_function(&self) -> String {
        match &self.function {
            Some((name, _)) => format!(", in `{name}`"),
            None => String::new(),
        }
    }
}

struct Finder<'a> {
    place: &'a Place,
    /// The type or trait whose items are being visited.
    owner: Option<String>,
    found: Enclosing,
}

impl Finder<'_> {
    /// Returns the position of `keyword` if the line we look for is between it and the end of
    /// `body`.
    fn start_if_enclosing(&self, keyword: Span, body: &syn::Block) -> Option<Place> {
        let start = keyword.start();
        let end = body.brace_token.span.close().end();
        let is_around = (start.line..=end.line).contains(&(self.place.line as usize));
        is_around.then(|| Place::new(&self.place.file, start.line, start.column + 1))
    }

    fn enter_function(&mut self, signature: &syn::Signature, body: &syn::Block) {
        if let Some(place) = self.start_if_enclosing(signature.fn_token.span, body) {
            let name = match &self.owner {
                Some(owner) => format!("{owner}::{}", signature.ident),
                None => signature.ident.to_string(),
            };
            self.found = Enclosing {
                function: Some((name, place)),
                in_loop: None,
            };
            self.visit_block(body);
        }
    }
}

impl Visit<'_> for Finder<'_> {
    fn visit_item(&mut self, item: &syn::Item) {
        let outer = std::mem::replace(&mut self.owner, owner_of_items(item));
        visit::visit_item(self, item);
        self.owner = outer;
    }

    fn visit_item_fn(&mut self, item: &syn::ItemFn) {
        self.enter_function(&item.sig, &item.block);
    }

    fn visit_impl_item_fn(&mut self, item: &syn::ImplItemFn) {
        self.enter_function(&item.sig, &item.block);
    }

    fn visit_trait_item_fn(&mut self, item: &syn::TraitItemFn) {
        if let Some(body) = &item.default {
            self.enter_function(&item.sig, body);
        }
    }

    fn visit_expr(&mut self, expression: &syn::Expr) {
        let place = match expression {
            syn::Expr::Loop(expr) => self.start_if_enclosing(expr.loop_token.span, &expr.body),
            syn::Expr::While(expr) => self.start_if_enclosing(expr.while_token.span, &expr.body),
            _ => None,
        };
        if place.is_some() {
            self.found.in_loop = place;
        }
        visit::visit_expr(self, expression);
    }
}

#[cfg(test)]
mod tests {
    use super::{Enclosing, Place};

    const TEXT: &str = "impl A {\nfn first() {}\npub fn second(\na: u8,\n) -> u8 {\nfn inner() {}\n\
                        // fn comment\nwhile a > 0 {\nb();\n}\nc()\n}\n}\n";

    #[test]
    fn only_an_enclosing_function_and_loop_count() {
        let at = |line| {
            let found = Enclosing::of(TEXT, &Place::new("a.rs", line, 1));
            (found.in_function(), found.in_loop.map(|place| place.line))
        };
        assert_eq!(at(1), (String::new(), None));
        assert_eq!(at(6), (", in `inner`".to_owned(), None));
        assert_eq!(at(9), (", in `A::second`".to_owned(), Some(8)));
        assert_eq!(at(11), (", in `A::second`".to_owned(), None));
    }
}
