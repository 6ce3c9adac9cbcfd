//! Refuses forbidden keywords, and the two kinds of types that can trigger a soundness bug in the
//! compiler.

use formats::spec::Permission;
use proc_macro2::Delimiter;

use super::finding::Finding;
use super::permitted::Rules;
use super::rule;
use super::tokens::{Token, TokenList};

/// Finds `unsafe`, `extern`, function pointer types and `for<…>` binders. The module `signatures`
/// then exempts the harmless pointer types and binders.
pub(super) fn inspect(tokens: &TokenList, rules: &Rules) -> Vec<Finding> {
    let mut findings = Vec::new();
    for index in 0..tokens.len() {
        let place = tokens.place(index);
        if tokens.is_keyword(index, "unsafe") {
            findings.push(Finding::new(place, rule::UNSAFE, "unsafe"));
        } else if tokens.is_keyword(index, "extern") {
            let found = match tokens.word(index + 1) {
                Some("crate") => "extern crate",
                _ => "extern",
            };
            findings.push(Finding::new(place, rule::EXTERN, found));
        } else if tokens.is_keyword(index, "fn") && !rules.permits(Permission::FnPointers) {
            findings.extend(inspect_fn(tokens, index));
        } else if tokens.is_keyword(index, "for") && !rules.permits(Permission::ForLifetimes) {
            findings.extend(inspect_for(tokens, index));
        }
    }
    findings
}

/// Refuses a `fn` without a name after it. That is either a function pointer type, or a macro
/// argument that could become one.
fn inspect_fn(tokens: &TokenList, index: usize) -> Option<Finding> {
    let place = tokens.place(index);
    match tokens.get(index + 1) {
        Some(Token::Word { .. }) => None,
        Some(Token::Punct('$')) => {
            let named = tokens.word(index + 2).is_some()
                && (tokens.opens(index + 3, Delimiter::Parenthesis)
                    || tokens.is_punct(index + 3, '<')
                    || tokens.is_punct(index + 3, ':'));
            (!named).then(|| Finding::new(place, rule::MACRO_INDIRECTION, "fn $…"))
        }
        _ => Some(Finding::new(place, rule::FN_POINTERS, "fn(…)")),
    }
}

/// Refuses a `for` that binds lifetimes, or that is passed to a macro that could use it to bind
/// them.
fn inspect_for(tokens: &TokenList, index: usize) -> Option<Finding> {
    let place = tokens.place(index);
    let next = tokens.get(index + 1);
    if next == Some(&Token::Punct('<')) {
        // In `impl T for <A as B>::C`, the `<` starts a type and binds no lifetime.
        let binds_lifetimes = matches!(
            tokens.get(index + 2),
            Some(Token::Lifetime | Token::Punct('>' | '$'))
        );
        return binds_lifetimes.then(|| Finding::new(place, rule::FOR_LIFETIMES, "for<…>"));
    }
    let is_macro_argument = matches!(next, None | Some(Token::Close | Token::Punct(',' | ';')));
    is_macro_argument.then(|| Finding::new(place, rule::MACRO_INDIRECTION, "for"))
}

/// Whether each `for` in the code of an attribute's string starts `for<'de> Deserialize<'de>`.
pub(super) fn binds_only_for_deserialize(code: &TokenList) -> bool {
    let mut binders = (0..code.len()).filter(|index| code.is_keyword(*index, "for"));
    binders.all(|index| {
        let is_qualified =
            code.word(index + 4) == Some("serde") && code.is_path_separator(index + 5);
        let name = index + if is_qualified { 7 } else { 4 };
        code.is_punct(index + 3, '>')
            && code.word(name) == Some("Deserialize")
            && code.is_punct(name + 1, '<')
            && code.is_punct(name + 3, '>')
            && !code.is_punct(name + 4, ':')
    })
}
