//! The paths and methods that an item mentions. They are read from tokens, because the arguments of macros have no syntax.

use std::collections::BTreeSet;

use proc_macro2::{Delimiter, Spacing, TokenStream, TokenTree};
use syn::visit::{self, Visit};

use super::scopes::Item;

#[derive(Debug, Default)]
pub(super) struct Mentions {
    pub(super) paths: BTreeSet<Vec<String>>,
    /// Names behind a dot, and the last segments of paths: any of them may be the method of a trait.
    pub(super) methods: BTreeSet<String>,
}

impl Mentions {
    /// `text` is the suite, in which the item has its range.
    pub(super) fn new(item: &Item<'_>, text: &str) -> Option<Self> {
        let mut locals = Locals::default();
        locals.visit_item(item.syntax);
        let mut reader = Reader {
            locals,
            offset: item.range.start,
            mentions: Self::default(),
        };
        reader.read(text[item.range.clone()].parse().ok()?, &[]);
        Some(reader.mentions)
    }
}

/// Names that an item declares for itself, and that therefore do not refer to another item.
#[derive(Default)]
struct Locals {
    variables: BTreeSet<String>,
    /// Where the names of an enum's variants stand in the suite.
    variants: BTreeSet<usize>,
}

impl Visit<'_> for Locals {
    fn visit_pat_ident(&mut self, pattern: &syn::PatIdent) {
        // In capitals it is a constant.
        let name = pattern.ident.to_string();
        if name.starts_with(char::is_lowercase) {
            self.variables.insert(name);
        }
        visit::visit_pat_ident(self, pattern);
    }

    fn visit_variant(&mut self, variant: &syn::Variant) {
        self.variants
            .insert(variant.ident.span().byte_range().start);
    }
}

struct Reader {
    locals: Locals,
    /// Where the tokens begin in the suite.
    offset: usize,
    mentions: Mentions,
}

impl Reader {
    /// `prefix` is `a` for the tokens in the braces of `use a::{b, c}`.
    fn read(&mut self, stream: TokenStream, prefix: &[String]) {
        let tokens: Vec<TokenTree> = stream.into_iter().collect();
        let mut next = 0;
        while let Some(token) = tokens.get(next) {
            let (before, from_here) = tokens.split_at(next);
            next += 1;
            match token {
                // `pub(crate)` mentions nothing.
                TokenTree::Ident(keyword) if keyword == "pub" => {
                    next += usize::from(is_restriction(from_here.get(1)));
                }
                TokenTree::Ident(_) => next += self.read_path(before, from_here, prefix) - 1,
                TokenTree::Group(group) => self.read(group.stream(), &[]),
                TokenTree::Literal(literal) => self.read_format(&literal.to_string()),
                TokenTree::Punct(_) => {}
            }
        }
    }

    /// Reads the path at the start of `tokens`, and returns how many tokens it has.
    fn read_path(
        &mut self,
        before: &[TokenTree],
        tokens: &[TokenTree],
        prefix: &[String],
    ) -> usize {
        let mut path = prefix.to_vec();
        path.push(tokens[0].to_string());
        let mut length = 1;
        while starts_with_separator(&tokens[length..]) {
            match tokens.get(length + 2) {
                Some(TokenTree::Ident(segment)) => path.push(segment.to_string()),
                Some(TokenTree::Group(imports)) => {
                    self.read(imports.stream(), &path);
                    return length + 3;
                }
                _ => break,
            }
            length += 3;
        }
        let is_member = match before {
            [.., first, second] if is_punct(first, '.') && is_punct(second, '.') => false,
            [.., last] if is_punct(last, '.') => true,
            _ => starts_with_separator(&before[before.len().saturating_sub(2)..]),
        };
        if is_member || path.len() > 1 {
            self.mentions.methods.extend(path.last().cloned());
        }
        let is_local = path.len() == 1 && self.is_local(before, tokens);
        if !is_member && !is_local {
            self.mentions.paths.insert(path);
        }
        length
    }

    /// Whether the first of `tokens` is a variable, a field, or a method or variant where it is declared.
    fn is_local(&self, before: &[TokenTree], tokens: &[TokenTree]) -> bool {
        let (name, after) = (&tokens[0], &tokens[1..]);
        if starts_with_separator(after) {
            return false;
        }
        let is_called = after.first().is_some_and(|token| match token {
            TokenTree::Group(group) => group.delimiter() == Delimiter::Parenthesis,
            token => is_punct(token, '!'),
        });
        let place = self.offset + name.span().byte_range().start;
        after.first().is_some_and(|token| is_punct(token, ':'))
            || matches!(before.last(), Some(TokenTree::Ident(keyword)) if keyword == "fn")
            || self.locals.variants.contains(&place)
            || (!is_called && self.locals.variables.contains(&name.to_string()))
    }

    /// Reads the constants that a format string captures, as in `"{LIMIT:?}"`.
    fn read_format(&mut self, literal: &str) {
        for argument in literal.split('{').skip(1) {
            let name = argument.split(['}', ':']).next().unwrap_or_default();
            if name.starts_with(char::is_uppercase) {
                self.mentions.paths.insert(vec![name.to_owned()]);
            }
        }
    }
}

fn is_punct(token: &TokenTree, character: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == character)
}

fn starts_with_separator(tokens: &[TokenTree]) -> bool {
    matches!(tokens, [TokenTree::Punct(first), second, ..]
        if first.as_char() == ':' && first.spacing() == Spacing::Joint && is_punct(second, ':'))
}

/// Whether the token is `(crate)` or `(super)`, and not the type of a tuple's field.
fn is_restriction(token: Option<&TokenTree>) -> bool {
    matches!(token, Some(TokenTree::Group(group))
        if ["crate", "super"].contains(&group.stream().to_string().as_str()))
}
