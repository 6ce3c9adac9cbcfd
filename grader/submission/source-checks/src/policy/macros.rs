//! Checks the macros that a submission defines: their names, and what they could build from their
//! arguments.

use std::collections::BTreeSet;
use std::ops::Range;

use proc_macro2::Delimiter;

use super::finding::Finding;
use super::paths::Path;
use super::permitted::Rules;
use super::tokens::{Token, TokenList};
use super::{attributes, calls, forwarding, reach, rule};

/// The standard macros that are in scope in every module.
const STANDARD_MACROS: [&str; 38] = [
    "assert",
    "assert_eq",
    "assert_ne",
    "cfg",
    "column",
    "compile_error",
    "concat",
    "dbg",
    "debug_assert",
    "debug_assert_eq",
    "debug_assert_ne",
    "env",
    "eprint",
    "eprintln",
    "file",
    "format",
    "format_args",
    "global_asm",
    "include",
    "include_bytes",
    "include_str",
    "line",
    "macro_rules",
    "matches",
    "module_path",
    "option_env",
    "panic",
    "print",
    "println",
    "stringify",
    "thread_local",
    "todo",
    "unimplemented",
    "unreachable",
    "vec",
    "write",
    "writeln",
    "try",
];

/// The maximum length of a chain of macros that pass their arguments on to each other.
const MAX_FORWARDING_DEPTH: usize = 4;

/// Whether `name` is a standard macro that is in scope in every module.
pub(super) fn is_standard(name: &str) -> bool {
    STANDARD_MACROS.contains(&name)
}

/// Collects the names of the submission's own macros that could build a path or an attribute from
/// their arguments, including names given to them with `use … as`.
pub(super) fn builders_in(files: &[(TokenList, Vec<Path>)]) -> BTreeSet<String> {
    let mut own_macros: BTreeSet<String> = files
        .iter()
        .flat_map(|(tokens, _)| definitions(tokens).map(|(_, name)| name.to_owned()))
        .collect();
    let mut new_names = Vec::new();
    for path in files.iter().flat_map(|(_, paths)| paths) {
        if let Some(rename) = &path.renamed
            && path
                .segments
                .last()
                .is_some_and(|last| own_macros.contains(last))
        {
            new_names.push(rename.name.clone());
        }
    }
    own_macros.extend(new_names.iter().cloned());

    // Suspect every macro at first, and then clear those that hand all to unsuspected ones.
    let mut callees_by_definition = Vec::new();
    for (tokens, _) in files {
        for (index, name) in definitions(tokens) {
            let body = tokens
                .closing_index(index + 1)
                .map(|close| index + 2..close);
            let callees =
                body.and_then(|body| forwarding::callees(tokens, body, forwarding::OPAQUE));
            callees_by_definition.push((name, callees));
        }
    }
    let mut builders = own_macros.clone();
    for _ in 0..MAX_FORWARDING_DEPTH {
        let is_harmless = |callee: &&str| {
            (is_standard(callee) || own_macros.contains(*callee)) && !builders.contains(*callee)
        };
        let remaining = callees_by_definition
            .iter()
            .filter(|(_, callees)| {
                !callees
                    .as_ref()
                    .is_some_and(|it| it.iter().all(is_harmless))
            })
            .map(|(name, _)| (*name).to_owned());
        builders = remaining.chain(new_names.iter().cloned()).collect();
    }
    builders
}

/// Lists the names that `macro_rules!` defines, each with the index of its token.
fn definitions(tokens: &TokenList) -> impl Iterator<Item = (usize, &str)> {
    (0..tokens.len()).filter_map(|index| {
        if tokens.word(index) != Some("macro_rules") || !tokens.is_punct(index + 1, '!') {
            return None;
        }
        Some((index + 2, tokens.word(index + 2)?))
    })
}

/// Finds the refused macro definitions and macro calls in a file. `builders` is the result of
/// [`builders_in`].
pub(super) fn inspect(
    tokens: &TokenList,
    builders: &BTreeSet<String>,
    rules: &Rules,
) -> Vec<Finding> {
    let mut findings: Vec<Finding> = definitions(tokens)
        .filter(|(_, name)| is_standard(name))
        .map(|(index, name)| {
            tokens.finding(index, rule::MACRO_NAME, &format!("macro_rules! {name}"))
        })
        .collect();
    findings.extend(calls::inspect(tokens));
    for index in 0..tokens.len() {
        findings.extend(inspect_variable_call(tokens, index));
        if tokens
            .word(index)
            .is_some_and(|name| builders.contains(name))
            && tokens.is_punct(index + 1, '!')
            && let Some(close) = tokens.closing_index(index + 2)
        {
            findings.extend(inspect_crate_arguments(tokens, index + 3..close, rules));
            findings.extend(inspect_attribute_arguments(tokens, index + 3..close));
        }
    }
    findings
}

/// Refuses `$name!(…)`, because the macro that it calls depends on the caller's arguments.
fn inspect_variable_call(tokens: &TokenList, index: usize) -> Option<Finding> {
    let variable =
        tokens.is_punct(index, '$') && tokens.word(index + 1).is_some_and(|name| name != "crate");
    let called = tokens.is_punct(index + 2, '!') && tokens.closing_index(index + 3).is_some();
    (variable && called).then(|| tokens.finding(index, rule::MACRO_INDIRECTION, "$…!(…)"))
}

/// Refuses a bare crate name as an argument to one of the submission's macros, which could build a
/// forbidden path from it.
fn inspect_crate_arguments(
    tokens: &TokenList,
    arguments: Range<usize>,
    rules: &Rules,
) -> Vec<Finding> {
    arguments
        .filter_map(|index| {
            let name = tokens.word(index)?;
            let is_crate = reach::ROOTS.contains(&name) || rules.foreign_crates.contains(name);
            let is_bare = !tokens.is_path_separator(index + 1)
                && !tokens.is_punct(index + 1, '.')
                && !matches!(tokens.before(index), Some(Token::Punct('.')))
                && !tokens.opens(index + 1, Delimiter::Parenthesis);
            (is_crate && is_bare).then(|| tokens.finding(index, rule::MACRO_INDIRECTION, name))
        })
        .collect()
}

/// Refuses the name of a forbidden attribute as an argument to one of the submission's macros,
/// which could expand it as `#[$meta]`.
fn inspect_attribute_arguments(tokens: &TokenList, arguments: Range<usize>) -> Vec<Finding> {
    arguments
        .filter_map(|index| {
            let name = tokens.word(index)?;
            let is_path_attribute = name == "path"
                && tokens.is_punct(index + 1, '=')
                && matches!(tokens.get(index + 2), Some(Token::Literal(_)));
            let rule = if is_path_attribute {
                rule::MODULE_PATH
            } else {
                attributes::rule_against_macro_argument(name)?
            };
            // A complete attribute is reported by the module `attributes` instead.
            let written_out = tokens.opens(index.wrapping_sub(1), Delimiter::Bracket);
            (!written_out).then(|| tokens.finding(index, rule, name))
        })
        .collect()
}
