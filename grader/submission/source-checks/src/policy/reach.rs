//! Refuses paths that give access to the system, such as `std::fs`.

use std::collections::BTreeSet;

use formats::spec::Permission;

use super::finding::Finding;
use super::imports::Imports;
use super::paths::{End, Path};
use super::permitted::Rules;
use super::rule::{self, Rule};
use super::tokens::TokenList;

/// The crates that can give access to the system.
pub(super) const ROOTS: [&str; 5] = ["std", "core", "alloc", "tokio", "node_kit"];

/// The refused modules and items. Each entry lists the crates that have the item, its path within
/// them, and the rule that refuses it.
const REFUSED: &[(&[&str], &str, &Rule)] = &[
    (&["std", "tokio"], "fs", rule::FILES),
    (&["std"], "path", rule::FILES),
    (&["std", "tokio"], "process", rule::PROCESS),
    (&["tokio"], "signal", rule::PROCESS),
    (&["std", "core"], "intrinsics", rule::PROCESS),
    (&["std", "core"], "env", rule::ENVIRONMENT),
    (&["std", "core"], "option_env", rule::ENVIRONMENT),
    (&["std", "tokio"], "net", rule::NETWORK),
    (&["std", "core"], "os", rule::OS),
    (&["tokio"], "io::unix", rule::OS),
    (&["std"], "io::pipe", rule::OS),
    (&["std", "tokio"], "io::stdin", rule::STDIN),
    (&["std", "core"], "include", rule::INCLUDE),
    (&["std", "core"], "include_str", rule::INCLUDE),
    (&["std", "core"], "include_bytes", rule::INCLUDE),
    (&["std", "core"], "panic::set_hook", rule::PANIC_HOOK),
    (&["std", "core"], "panic::take_hook", rule::PANIC_HOOK),
    (&["std", "core"], "panic::update_hook", rule::PANIC_HOOK),
    (&["std", "core"], "panic::Location", rule::CALLER_LOCATION),
    (&["std", "core"], "any::type_name", rule::TYPE_NAME),
    (&["std", "core"], "any::type_name_of_val", rule::TYPE_NAME),
    (&["std"], "backtrace", rule::BACKTRACE),
    (&["std", "alloc"], "alloc", rule::ALLOCATOR),
    (&["node_kit"], "real", rule::REAL_PARTS),
    (&["std", "core"], "arch", rule::ASSEMBLY),
    (
        &["std", "core"],
        "prelude::v1::global_allocator",
        rule::SYMBOLS,
    ),
];

/// The types in `std::net` that are plain data, and so are always allowed.
const ADDRESSES: [&str; 7] = [
    "AddrParseError",
    "IpAddr",
    "Ipv4Addr",
    "Ipv6Addr",
    "SocketAddr",
    "SocketAddrV4",
    "SocketAddrV6",
];

/// Modules that may not be glob-imported, because they contain refused items.
const REFUSED_GLOBS: [&[&str]; 7] = [
    &["std"],
    &["core"],
    &["alloc"],
    &["tokio"],
    &["node_kit"],
    &["std", "net"],
    &["std", "prelude"],
];

/// Lists the items that glob imports such as `std::io::*` bring into scope, and whose uses must be
/// checked.
pub(super) fn brought_by_globs<'a>(
    imported: impl Iterator<Item = &'a Path>,
    imports: &Imports,
) -> BTreeSet<Vec<String>> {
    let globs = imported.filter(|path| path.end == End::Glob);
    let expansions: Vec<_> = globs.filter_map(|path| imports.expansions(path)).collect();
    let modules = || expansions.iter().flat_map(|all| all.iter());
    let refused = REFUSED.iter().map(|(roots, item, _)| (*roots, *item));
    let mut items = BTreeSet::new();
    for (roots, item) in refused.chain([(&["std"][..], "thread::current")]) {
        for root in roots {
            let item = format!("{root}::{item}");
            let item: Vec<String> = item.split("::").map(str::to_owned).collect();
            let module = &item[..item.len() - 1];
            if module.len() > 1 && modules().any(|glob| glob.ends_with(module)) {
                items.insert(item);
            }
        }
    }
    items
}

/// Finds the refused paths in a file.
pub(super) fn inspect(
    tokens: &TokenList,
    paths: &[Path],
    imports: &Imports,
    rules: &Rules,
) -> Vec<Finding> {
    let mut findings = Vec::new();
    for path in paths {
        let is_single_word = path.segments.len() == 1 && path.end == End::Name && !path.imported;
        if is_single_word && !imports.binds(&path.segments[0]) {
            continue;
        }
        let place = tokens.place(path.start_index);
        let Some(expansions) = imports.expansions(path) else {
            findings.push(Finding::new(place, rule::IMPORT_MAZE, path.text()));
            // The limit is used up, so later paths would only repeat this finding.
            break;
        };
        let refused = expansions.iter().find_map(|segments| {
            let mut expanded = path.clone();
            expanded.segments.clone_from(segments);
            rule_against(&expanded, rules)
        });
        if let Some(rule) = refused {
            findings.push(Finding::new(place, rule, path.text()));
        } else if is_in_foreign_crate(path, rules) {
            findings.push(Finding::new(place, rule::FOREIGN_CRATE, path.text()));
        } else if reads_thread_name(tokens, path, &expansions) {
            let found = format!("{}().name", path.text());
            findings.push(Finding::new(place, rule::THREAD_NAME, found));
        }
    }
    findings
}

/// Returns the rule that refuses `path` as written, without expanding imports.
pub(super) fn rule_against(path: &Path, rules: &Rules) -> Option<&'static Rule> {
    (0..path.segments.len())
        .filter(|&start| is_root(path, start))
        .find_map(|start| rule_below_root(path, start, rules))
        .or_else(|| rule_against_internals(path, rules))
}

/// Whether the segment at `start` is one of the [`ROOTS`]. Only `std` and `tokio` count in the
/// middle of a path, because students may call their own modules `core` or `alloc`.
fn is_root(path: &Path, start: usize) -> bool {
    let segment = path.segments[start].as_str();
    ROOTS.contains(&segment) && (start == 0 || segment == "std" || segment == "tokio")
}

/// Returns the rule that refuses `path`, given that its segment at `start` is one of the [`ROOTS`].
fn rule_below_root(path: &Path, start: usize, rules: &Rules) -> Option<&'static Rule> {
    let segments: Vec<&str> = path.segments[start..].iter().map(String::as_str).collect();
    let (root, below) = segments.split_first()?;
    if below.is_empty() && path.imported && path.end == End::Name {
        let harmless = path
            .renamed
            .as_ref()
            .is_some_and(|rename| rename.name == "_");
        if harmless || !is_refused_crate_import(path) {
            return None;
        }
        return Some(rule::CRATE_RENAME);
    }
    for (roots, item, rule) in REFUSED {
        let item: Vec<&str> = item.split("::").collect();
        if roots.contains(root)
            && below.starts_with(&item)
            && !is_exempt(rule, root, below, path, rules)
        {
            return Some(rule);
        }
    }
    match path.end {
        End::Glob
            if REFUSED_GLOBS.contains(&segments.as_slice())
                && !is_permitted_network_glob(&segments, rules) =>
        {
            Some(rule::GLOB)
        }
        End::Variable if may_lead_to_a_refused_item(root, below) => Some(rule::MACRO_INDIRECTION),
        _ => None,
    }
}

/// Whether a macro could complete this path to a refused one. After `std::ops`, it cannot.
fn may_lead_to_a_refused_item(root: &str, below: &[&str]) -> bool {
    let mut items = REFUSED.iter().map(|(_, item, _)| *item);
    // Only the standard library is sure to have no internal items that stable Rust can use.
    !matches!(root, "std" | "core" | "alloc")
        || below == ["thread"]
        || items.any(|item| item.split("::").collect::<Vec<_>>().starts_with(below))
}

/// Whether an import of a crate itself is refused, as `use std as s` and `pub use std` are. A plain
/// `use tokio;` is refused too, since it is never needed.
fn is_refused_crate_import(path: &Path) -> bool {
    path.renamed.is_some()
        || path
            .segments
            .last()
            .is_some_and(|last| last == "std" || last == "tokio")
}

/// Whether `rule` does not apply, because the exercise permits sockets or the item is only an
/// address type.
fn is_exempt(rule: &Rule, root: &str, below: &[&str], path: &Path, rules: &Rules) -> bool {
    if rule != rule::NETWORK {
        return false;
    }
    let address = root == "std" && below.get(1).is_some_and(|item| ADDRESSES.contains(item));
    // `std::net::*` is reported by the rule about globs instead.
    let glob = path.end == End::Glob && below.len() == 1;
    address || glob && root == "std" || rules.permits(Permission::Network)
}

fn is_permitted_network_glob(segments: &[&str], rules: &Rules) -> bool {
    segments.get(1) == Some(&"net") && rules.permits(Permission::Network)
}

/// Refuses a path into a dependency's hidden items, whose names start with `__`.
fn rule_against_internals(path: &Path, rules: &Rules) -> Option<&'static Rule> {
    let (root, below) = path.segments.split_first()?;
    let of_a_crate = rules.dependencies.contains(root) || ROOTS.contains(&root.as_str());
    (of_a_crate && below.iter().any(|segment| segment.starts_with("__"))).then_some(rule::INTERNALS)
}

/// Whether `path` starts with a crate that only the tests may use.
fn is_in_foreign_crate(path: &Path, rules: &Rules) -> bool {
    let Some(root) = path.segments.first() else {
        return false;
    };
    let used = path.imported || path.segments.len() > 1 || path.end != End::Name;
    used && rules.foreign_crates.contains(root)
}

/// Whether `path` is `thread::current` in `thread::current().name()`.
fn reads_thread_name(tokens: &TokenList, path: &Path, expansions: &[Vec<String>]) -> bool {
    let is_current_thread = expansions
        .iter()
        .any(|segments| segments.ends_with(&["thread".into(), "current".into()]));
    let Some(close) = tokens.closing_index(path.next_index) else {
        return false;
    };
    is_current_thread && tokens.is_punct(close + 1, '.') && tokens.word(close + 2) == Some("name")
}
