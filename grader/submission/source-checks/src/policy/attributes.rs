//! Refuses attributes that affect the linker, the whole crate or the build, and checks attribute
//! strings that contain code.

use std::ops::Range;

use proc_macro2::Delimiter;

use super::finding::Finding;
use super::imports::Imports;
use super::permitted::Rules;
use super::rule::{self, Rule};
use super::tokens::{Place, Token, TokenList};
use super::{calls, keywords, lints, paths, reach};

/// Attributes that affect the linker or the runtime.
const SYMBOLS: [&str; 22] = [
    "alloc_error_handler",
    "export_name",
    "global_allocator",
    "instruction_set",
    "lang",
    "link",
    "link_args",
    "link_name",
    "link_ordinal",
    "link_section",
    "linkage",
    "naked",
    "no_builtins",
    "no_link",
    "no_mangle",
    "panic_handler",
    "proc_macro",
    "proc_macro_attribute",
    "proc_macro_derive",
    "start",
    "target_feature",
    "used",
];

/// Crate-level attributes other than documentation and lints.
const CRATE_LEVEL: [&str; 13] = [
    "crate_name",
    "crate_type",
    "feature",
    "no_core",
    "no_implicit_prelude",
    "no_main",
    "no_std",
    "plugin",
    "recursion_limit",
    "reexport_test_harness_main",
    "test_runner",
    "type_length_limit",
    "windows_subsystem",
];

/// The refused attribute names that are unlikely to mean anything else when passed to a macro.
const UNMISTAKABLE: [&str; 11] = [
    "alloc_error_handler",
    "cfg_attr",
    "export_name",
    "global_allocator",
    "link_name",
    "link_section",
    "no_implicit_prelude",
    "no_main",
    "no_mangle",
    "panic_handler",
    "track_caller",
];

/// Attributes that are allowed in a `cfg_attr`, because they affect only their own item.
const CONDITIONAL: [&str; 7] = [
    "allow", "derive", "doc", "expect", "inline", "must_use", "serde",
];

/// Attributes whose strings are prose, not code.
const TEXT_ATTRIBUTES: [&str; 6] = [
    "deprecated",
    "doc",
    "error",
    "ignore",
    "must_use",
    "should_panic",
];

/// Attribute keys whose strings are prose or serialised names, not code.
const TEXT_KEYS: [&str; 10] = [
    "alias",
    "content",
    "expecting",
    "feature",
    "note",
    "reason",
    "rename",
    "rename_all",
    "rename_all_fields",
    "tag",
];

/// Returns the rule that refuses `name` as a macro argument, if the macro could turn it into a
/// refused attribute.
pub(super) fn rule_against_macro_argument(name: &str) -> Option<&'static Rule> {
    if !UNMISTAKABLE.contains(&name) {
        return None;
    }
    rule_against(name)
}

/// Finds the refused attributes in a file, and any `cfg!` or `cfg_select!` that asks for `test`.
/// `trusts_deserialize` says that `Deserialize` certainly names the trait of serde.
pub(super) fn inspect(
    tokens: &TokenList,
    imports: &Imports,
    trusts_deserialize: bool,
    rules: &Rules,
) -> Vec<Finding> {
    let mut findings = Vec::new();
    for index in 0..tokens.len() {
        if let Some(attribute) = Attribute::parse_at(tokens, index) {
            findings.extend(attribute.inspect(tokens));
            findings.extend(attribute.inspect_strings(tokens, imports, trusts_deserialize, rules));
        } else if let Some(name @ ("cfg" | "cfg_select")) = tokens.word(index)
            && tokens.is_punct(index + 1, '!')
            && let Some(close) = tokens.closing_index(index + 2)
            && (name == "cfg" || selects_on_test(tokens, index + 3..close))
            && mentions_test(tokens, index + 3..close)
        {
            findings.push(tokens.finding(index, rule::CFG_TEST, &format!("{name}!(test)")));
        }
    }
    findings
}

/// An attribute's position, name and arguments.
struct Attribute {
    place: Place,
    is_inner: bool,
    name: String,
    /// The indices of the tokens between the name and the closing `]`.
    arguments: Range<usize>,
}

impl Attribute {
    fn parse_at(tokens: &TokenList, index: usize) -> Option<Self> {
        if !tokens.is_punct(index, '#') {
            return None;
        }
        let is_inner = tokens.is_punct(index + 1, '!');
        let open = if is_inner { index + 2 } else { index + 1 };
        if !tokens.opens(open, Delimiter::Bracket) {
            return None;
        }
        let close = tokens.closing_index(open)?;
        let mut cursor = open + 1;
        // Skip the `unsafe(` in `#[unsafe(no_mangle)]`.
        if tokens.word(cursor) == Some("unsafe") {
            cursor += 2;
        }
        let mut name = String::new();
        while cursor < close {
            match tokens.get(cursor) {
                Some(Token::Word { text, .. }) => name.push_str(text),
                Some(Token::Punct(':')) => name.push(':'),
                _ => break,
            }
            cursor += 1;
        }
        Some(Self {
            place: tokens.place(index),
            is_inner,
            name,
            arguments: cursor..close,
        })
    }

    /// Returns a finding if the attribute itself is refused, whatever its strings contain.
    fn inspect(&self, tokens: &TokenList) -> Option<Finding> {
        let name = self.name.as_str();
        let mark = if self.is_inner { "#!" } else { "#" };
        let rule = if name == "cfg" && !self.is_inner {
            if !negates_test(tokens, self.arguments.clone()) {
                return None;
            }
            rule::CFG_TEST
        } else if name == "cfg_attr" && has_harmless_attributes(tokens, self.arguments.start) {
            return None;
        } else if let Some(rule) = rule_against(name) {
            rule
        } else if self.is_inner && !is_harmless_inner_attribute(name) {
            rule::CRATE_ATTRIBUTE
        } else {
            return None;
        };
        Some(Finding::new(self.place, rule, format!("{mark}[{name}]")))
    }

    /// Applies the policy to the attribute's strings that a derive would treat as code.
    fn inspect_strings(
        &self,
        tokens: &TokenList,
        imports: &Imports,
        trusts_deserialize: bool,
        rules: &Rules,
    ) -> Vec<Finding> {
        let name = self.name.as_str();
        if TEXT_ATTRIBUTES.contains(&name) || lints::LEVELS.contains(&name) || name == "cfg" {
            return Vec::new();
        }
        let mut findings = Vec::new();
        for index in self.arguments.clone() {
            let Some(key) = tokens.word(index) else {
                continue;
            };
            if !tokens.is_punct(index + 1, '=') {
                continue;
            }
            if key == "crate" {
                let found = format!("#[{name}(crate = …)]");
                findings.push(tokens.finding(index, rule::ATTRIBUTE_CRATE, &found));
            }
            let Some(Token::Literal(literal)) = tokens.get(index + 2) else {
                continue;
            };
            if TEXT_KEYS.contains(&key) {
                continue;
            }
            if let Ok(string) = syn::parse_str::<syn::LitStr>(literal) {
                let code = TokenList::from_literal(&string.value(), tokens.place(index + 2));
                let paths = paths::parse_paths(&code);
                findings.extend(reach::inspect(&code, &paths, imports, rules));
                let mut refused = keywords::inspect(&code, rules);
                if trusts_deserialize && keywords::binds_only_for_deserialize(&code) {
                    refused.retain(|finding| finding.rule != rule::FOR_LIFETIMES);
                }
                findings.extend(refused);
                findings.extend(calls::inspect(&code));
            }
        }
        findings
    }
}

fn rule_against(name: &str) -> Option<&'static Rule> {
    match name {
        "path" => Some(rule::MODULE_PATH),
        "cfg_attr" => Some(rule::CFG_ATTR),
        "track_caller" => Some(rule::CALLER_LOCATION),
        _ if SYMBOLS.contains(&name) || name.starts_with("rustc_") => Some(rule::SYMBOLS),
        _ if CRATE_LEVEL.contains(&name) => Some(rule::CRATE_ATTRIBUTE),
        _ => None,
    }
}

/// Whether `#![name…]` is documentation, a lint, or a setting for rustfmt or Clippy.
fn is_harmless_inner_attribute(name: &str) -> bool {
    name == "doc"
        || name.is_empty()
        || lints::LEVELS.contains(&name)
        || name.starts_with("rustfmt::")
        || name.starts_with("clippy::")
}

/// Whether the `cfg_attr` whose parenthesis is at index `open` applies only attributes listed in
/// [`CONDITIONAL`].
fn has_harmless_attributes(tokens: &TokenList, open: usize) -> bool {
    let Some(close) = tokens.closing_index(open) else {
        return false;
    };
    let mut index = open + 1;
    while index < close {
        let begins_attribute = tokens.is_punct(index, ',') && index + 1 < close;
        let is_harmless = tokens
            .word(index + 1)
            .is_some_and(|name| CONDITIONAL.contains(&name))
            && !tokens.is_path_separator(index + 2);
        if tokens.is_punct(index, '$') || begins_attribute && !is_harmless {
            return false;
        }
        index = tokens.closing_index(index).unwrap_or(index) + 1;
    }
    true
}

/// Whether a `cfg` predicate has `test` inside a `not(…)`.
fn negates_test(tokens: &TokenList, predicate: Range<usize>) -> bool {
    predicate.into_iter().any(|index| {
        tokens.word(index) == Some("not")
            && tokens
                .closing_index(index + 1)
                .is_some_and(|close| mentions_test(tokens, index + 2..close))
    })
}

/// Whether a condition among the `arms` of a `cfg_select!` may mention `test`.
fn selects_on_test(tokens: &TokenList, arms: Range<usize>) -> bool {
    let mut condition_start = arms.start;
    let mut index = arms.start;
    while index < arms.end {
        let is_arrow = tokens.is_punct(index, '=') && tokens.is_punct(index + 1, '>');
        // A macro's argument can supply the arrow, and so turn anything into a condition.
        if tokens.is_punct(index, '$') || is_arrow && mentions_test(tokens, condition_start..index)
        {
            return true;
        }
        let ends_arm = tokens.is_punct(index, ',') || tokens.opens(index, Delimiter::Brace);
        index = tokens.closing_index(index).unwrap_or(index) + 1;
        if ends_arm {
            condition_start = index;
        }
    }
    false
}

fn mentions_test(tokens: &TokenList, mut range: Range<usize>) -> bool {
    range.any(|index| tokens.word(index) == Some("test"))
}
