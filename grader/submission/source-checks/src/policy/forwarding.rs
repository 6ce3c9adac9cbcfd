//! Recognises macros that only pass their arguments on to other macros, as a logging macro does.
//!
//! Such a macro cannot put an argument next to other tokens, so it can assemble neither a path nor
//! a type.

use std::collections::BTreeSet;
use std::ops::Range;

use proc_macro2::Delimiter;

use super::tokens::{Token, TokenList};

/// The kinds of arguments that the compiler treats as a unit, which cannot be part of a path.
pub(super) const OPAQUE: &[&str] = &["block", "expr", "lifetime", "literal"];
/// The kinds of arguments that cannot hold a stray `>` or `::`, which is all kinds except `tt`.
pub(super) const WELL_FORMED: &[&str] = &[
    "block", "expr", "ident", "item", "lifetime", "literal", "meta", "pat", "path", "stmt", "ty",
    "vis",
];

/// Returns the macros to which the definition in `body` passes its variables, or `None` if it uses
/// one in any other way. Variables of the `ignored` kinds may be used freely.
pub(super) fn callees<'a>(
    tokens: &'a TokenList,
    body: Range<usize>,
    ignored: &[&str],
) -> Option<BTreeSet<&'a str>> {
    let variable_at = |index: usize| {
        tokens
            .word(index + 1)
            .filter(|_| tokens.is_punct(index, '$'))
    };
    let is_declaration =
        |index: usize| tokens.is_punct(index + 2, ':') && !tokens.is_path_separator(index + 2);

    // Repeating a variable without a separator restores the caller's tokens only if it was matched
    // in the same way. Otherwise it joins tokens that the caller wrote apart.
    let mut tracked = BTreeSet::new();
    let mut scattered = BTreeSet::new();
    for index in body.clone().filter(|index| is_declaration(*index)) {
        if let Some(name) = variable_at(index)
            && !tokens
                .word(index + 3)
                .is_some_and(|it| ignored.contains(&it))
        {
            tracked.insert(name);
            if !is_repeated_alone(tokens, index..index + 4) {
                scattered.insert(name);
            }
        }
    }

    let mut callees = BTreeSet::new();
    let mut groups = Vec::new();
    for index in body {
        match tokens.get(index) {
            Some(Token::Open(..)) => groups.push(index),
            Some(Token::Close) => drop(groups.pop()),
            _ => {}
        }
        let Some(name) = variable_at(index).filter(|name| tracked.contains(name)) else {
            continue;
        };
        if is_declaration(index) && is_kind(tokens.word(index + 3)) {
            continue;
        }
        let mut argument = index..index + 2;
        let mut groups = groups.as_slice();
        if is_repeated_alone(tokens, argument.clone()) && !scattered.contains(name) {
            argument = index - 2..index + 4;
            groups = &groups[..groups.len() - 1];
        }
        callees.insert(callee_of(tokens, argument, groups)?);
    }
    Some(callees)
}

fn is_kind(word: Option<&str>) -> bool {
    word.is_some_and(|word| word == "tt" || WELL_FORMED.contains(&word))
}

/// Whether `content` is all that is inside a `$(…)*` or a `$(…)+`.
fn is_repeated_alone(tokens: &TokenList, content: Range<usize>) -> bool {
    end_of_repetition(tokens, content.start.wrapping_sub(2)) == Some(content.end + 2)
}

/// Returns the index after the repetition that starts at `index`, if it has no separator.
fn end_of_repetition(tokens: &TokenList, index: usize) -> Option<usize> {
    if !tokens.is_punct(index, '$') || !tokens.opens(index + 1, Delimiter::Parenthesis) {
        return None;
    }
    let operator = tokens.closing_index(index + 1)? + 1;
    matches!(tokens.get(operator), Some(Token::Punct('*' | '+' | '?'))).then_some(operator + 1)
}

/// Returns the macro that gets `argument` as one or more whole arguments. `groups` are the opening
/// brackets around it.
fn callee_of<'a>(
    tokens: &'a TokenList,
    argument: Range<usize>,
    groups: &[usize],
) -> Option<&'a str> {
    // A repetition such as `$(, $value)*` adds only whole arguments.
    let end_of_list = |index: usize| {
        let starts_with_a_comma = tokens.is_punct(index + 2, ',');
        end_of_repetition(tokens, index).filter(|_| starts_with_a_comma)
    };
    let mut end = argument.end;
    for &open in groups.iter().rev() {
        while let Some(after) = end_of_list(end) {
            end = after;
        }
        let is_last = tokens.closing_index(open) == Some(end);
        if !is_last && !tokens.is_punct(end, ',') {
            return None;
        }
        if tokens.before(open) == Some(&Token::Punct('!')) {
            let starts_alone = argument.start == open + 1
                || matches!(tokens.before(argument.start), Some(Token::Punct(',')));
            return tokens.word(open.checked_sub(2)?).filter(|_| starts_alone);
        }
        end = end_of_list(open.checked_sub(1)?)?;
    }
    None
}
