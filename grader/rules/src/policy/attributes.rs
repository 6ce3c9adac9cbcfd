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
const CONDITIONAL: [&str; 6] = ["allow", "derive", "doc", "inline", "must_use", "serde"];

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
pub(super) fn unmistakable(name: &str) -> Option<&'static Rule> {
    UNMISTAKABLE
        .contains(&name)
        .then(|| of_name(name))
        .flatten()
}

/// Finds the refused attributes in a file, and any use of `cfg!(test)`.
pub(super) fn inspect(leaves: &TokenList, imports: &Imports, rules: &Rules) -> Vec<Finding> {
    let mut findings = Vec::new();
    for index in 0..leaves.len() {
        if let Some(attribute) = Attribute::at(leaves, index) {
            findings.extend(attribute.refused(leaves));
            findings.extend(attribute.code_in_strings(leaves, imports, rules));
        } else if leaves.word(index) == Some("cfg")
            && leaves.is_punct(index + 1, '!')
            && let Some(close) = leaves.closing(index + 2)
            && mentions_test(leaves, index + 3..close)
        {
            findings.push(Finding::new(
                leaves.place(index),
                rule::CFG_TEST,
                "cfg!(test)",
            ));
        }
    }
    findings
}

/// An attribute's position, name and arguments.
struct Attribute {
    place: Place,
    inner: bool,
    name: String,
    arguments: Range<usize>,
}

impl Attribute {
    fn at(leaves: &TokenList, index: usize) -> Option<Self> {
        if !leaves.is_punct(index, '#') {
            return None;
        }
        let inner = leaves.is_punct(index + 1, '!');
        let open = if inner { index + 2 } else { index + 1 };
        if !leaves.opens(open, Delimiter::Bracket) {
            return None;
        }
        let close = leaves.closing(open)?;
        let mut at = open + 1;
        // Skip the `unsafe(` in `#[unsafe(no_mangle)]`.
        if leaves.word(at) == Some("unsafe") {
            at += 2;
        }
        let mut name = String::new();
        while at < close {
            match leaves.get(at) {
                Some(Token::Word { text, .. }) => name.push_str(text),
                Some(Token::Punct(':')) => name.push(':'),
                _ => break,
            }
            at += 1;
        }
        Some(Self {
            place: leaves.place(index),
            inner,
            name,
            arguments: at..close,
        })
    }

    fn refused(&self, leaves: &TokenList) -> Option<Finding> {
        let name = self.name.as_str();
        let mark = if self.inner { "#!" } else { "#" };
        let rule = if name == "cfg" && !self.inner {
            negates_test(leaves, self.arguments.clone()).then_some(rule::CFG_TEST)
        } else if name == "cfg_attr" && has_harmless_attributes(leaves, self.arguments.start) {
            None
        } else {
            of_name(name).or_else(|| {
                (self.inner && !is_harmless_inner_attribute(name)).then_some(rule::CRATE_ATTRIBUTE)
            })
        };
        rule.map(|rule| Finding::new(self.place, rule, format!("{mark}[{name}]")))
    }

    /// Applies the policy to the attribute's strings that a derive would treat as code.
    fn code_in_strings(
        &self,
        leaves: &TokenList,
        imports: &Imports,
        rules: &Rules,
    ) -> Vec<Finding> {
        let name = self.name.as_str();
        if TEXT_ATTRIBUTES.contains(&name) || lints::LEVELS.contains(&name) || name == "cfg" {
            return Vec::new();
        }
        let mut findings = Vec::new();
        for index in self.arguments.clone() {
            let Some(key) = leaves.word(index) else {
                continue;
            };
            if !leaves.is_punct(index + 1, '=') {
                continue;
            }
            if key == "crate" {
                let found = format!("#[{name}(crate = …)]");
                findings.push(Finding::new(
                    leaves.place(index),
                    rule::ATTRIBUTE_CRATE,
                    found,
                ));
            }
            let Some(Token::Literal(literal)) = leaves.get(index + 2) else {
                continue;
            };
            if TEXT_KEYS.contains(&key) {
                continue;
            }
            if let Ok(string) = syn::parse_str::<syn::LitStr>(literal) {
                let code = TokenList::at(&string.value(), leaves.place(index + 2));
                findings.extend(reach::inspect(&code, &paths::all(&code), imports, rules));
                findings.extend(keywords::inspect(&code, rules));
                findings.extend(calls::inspect(&code));
            }
        }
        findings
    }
}

fn of_name(name: &str) -> Option<&'static Rule> {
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
fn has_harmless_attributes(leaves: &TokenList, open: usize) -> bool {
    let Some(close) = leaves.closing(open) else {
        return false;
    };
    let mut index = open + 1;
    while index < close {
        let begins_attribute = leaves.is_punct(index, ',') && index + 1 < close;
        let is_harmless = leaves
            .word(index + 1)
            .is_some_and(|name| CONDITIONAL.contains(&name))
            && !leaves.is_separator(index + 2);
        if leaves.is_punct(index, '$') || begins_attribute && !is_harmless {
            return false;
        }
        index = leaves.closing(index).unwrap_or(index) + 1;
    }
    true
}

/// Whether a `cfg` predicate has `test` inside a `not(…)`.
fn negates_test(leaves: &TokenList, predicate: Range<usize>) -> bool {
    predicate.into_iter().any(|index| {
        leaves.word(index) == Some("not")
            && leaves
                .closing(index + 1)
                .is_some_and(|close| mentions_test(leaves, index + 2..close))
    })
}

fn mentions_test(leaves: &TokenList, mut range: Range<usize>) -> bool {
    range.any(|index| leaves.word(index) == Some("test"))
}
