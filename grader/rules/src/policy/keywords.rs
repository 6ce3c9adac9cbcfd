//! Refuses forbidden keywords, and the two kinds of types that can trigger a soundness bug in the
//! compiler.

use proc_macro2::Delimiter;

use crate::spec::Permission;

use super::finding::Finding;
use super::permitted::Rules;
use super::rule;
use super::tokens::{Token, TokenList};

/// Finds `unsafe`, `extern`, function pointer types and `for<…>` binders. The module `signatures`
/// then exempts the harmless pointer types and binders.
pub(super) fn inspect(leaves: &TokenList, rules: &Rules) -> Vec<Finding> {
    let mut findings = Vec::new();
    for index in 0..leaves.len() {
        let place = leaves.place(index);
        if leaves.is_keyword(index, "unsafe") {
            findings.push(Finding::new(place, rule::UNSAFE, "unsafe"));
        } else if leaves.is_keyword(index, "extern") {
            let what = leaves.word(index + 1).filter(|word| *word == "crate");
            let found = what.map_or_else(|| "extern".to_owned(), |word| format!("extern {word}"));
            findings.push(Finding::new(place, rule::EXTERN, found));
        } else if leaves.is_keyword(index, "fn") && !rules.permits(Permission::FnPointers) {
            findings.extend(function_type(leaves, index));
        } else if leaves.is_keyword(index, "for") && !rules.permits(Permission::ForLifetimes) {
            findings.extend(binder(leaves, index));
        }
    }
    findings
}

/// Refuses a `fn` without a name after it. That is either a function pointer type, or a macro
/// argument that could become one.
fn function_type(leaves: &TokenList, index: usize) -> Option<Finding> {
    let place = leaves.place(index);
    match leaves.get(index + 1) {
        Some(Token::Word { .. }) => None,
        Some(Token::Punct('$')) => {
            let named = leaves.word(index + 2).is_some()
                && (leaves.opens(index + 3, Delimiter::Parenthesis)
                    || leaves.is_punct(index + 3, '<')
                    || leaves.is_punct(index + 3, ':'));
            (!named).then(|| Finding::new(place, rule::MACRO_INDIRECTION, "fn $…"))
        }
        _ => Some(Finding::new(place, rule::FN_POINTERS, "fn(…)")),
    }
}

/// Refuses a `for` that binds lifetimes, or that is passed to a macro that could use it to bind
/// them.
fn binder(leaves: &TokenList, index: usize) -> Option<Finding> {
    let place = leaves.place(index);
    let next = leaves.get(index + 1);
    if next == Some(&Token::Punct('<')) {
        // In `impl T for <A as B>::C`, the `<` starts a type and binds no lifetime.
        let binds = matches!(
            leaves.get(index + 2),
            Some(Token::Lifetime | Token::Punct('>' | '$'))
        );
        return binds.then(|| Finding::new(place, rule::FOR_LIFETIMES, "for<…>"));
    }
    let handed_on = matches!(next, None | Some(Token::Close | Token::Punct(',' | ';')));
    handed_on.then(|| Finding::new(place, rule::MACRO_INDIRECTION, "for"))
}
