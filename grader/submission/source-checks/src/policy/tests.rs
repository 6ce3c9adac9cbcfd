use std::collections::BTreeSet;

use formats::spec::Permission;
use source::ROOT_FILE;
use test_support::fixtures::tree;

use super::{Refusal, Rules, inspect, neutralise};

mod honest;
mod refused;
mod signatures;

fn rules() -> Rules {
    let names = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    Rules {
        dependencies: names(&["async_trait", "serde", "serde_json", "thiserror", "tokio"]),
        foreign_crates: names(&["proptest", "tempfile", "testbed"]),
        ..Rules::default()
    }
}

fn refusals(text: &str, rules: &Rules) -> Vec<Refusal> {
    inspect(&tree(&[(ROOT_FILE, text)]).without_tests(), rules)
}

/// The ids of the rules that refuse `text`, in the order of their places.
fn ids(text: &str, rules: &Rules) -> Vec<&'static str> {
    let mut ids: Vec<_> = refusals(text, rules)
        .iter()
        .map(|refusal| refusal.rule)
        .collect();
    ids.dedup();
    ids
}

fn check(text: &str, expect: &[&str]) {
    assert_eq!(
        ids(text, &rules()),
        expect,
        "{text}\n{:#?}",
        refusals(text, &rules())
    );
}

/// Checks that each of `texts` is refused by exactly the `expected` rules.
fn check_each(expected: &[&str], texts: &[&str]) {
    for text in texts {
        check(text, expected);
    }
}

#[test]
fn a_refusal_names_place_rule_reason_and_what_to_use_instead() {
    let found = refusals(
        "//! Docs.\n\nfn a() {\n    std::process::exit(0);\n}\n",
        &rules(),
    );
    let [refusal] = found.as_slice() else {
        panic!("{found:#?}")
    };
    assert_eq!(
        (refusal.path.as_str(), refusal.line, refusal.column),
        (ROOT_FILE, 4, 5)
    );
    assert_eq!(
        (refusal.rule, refusal.found.as_str()),
        ("process", "std::process::exit")
    );
    assert!(!refusal.reason.is_empty() && !refusal.instead.is_empty());
}

#[test]
fn a_crate_of_the_tests_is_refused_with_a_list_of_those_that_may_be_used() {
    let found = refusals("use testbed::seed_for;", &rules());
    assert!(found[0].reason.contains("does not list"), "{found:?}");
    let listed = "may use `async_trait`, `serde`, `serde_json`, `thiserror`, `tokio`";
    assert!(found[0].instead.ends_with(listed), "{found:?}");
    let alone = refusals(
        "use testbed::seed_for;",
        &Rules {
            dependencies: BTreeSet::new(),
            ..rules()
        },
    );
    assert!(alone[0].instead.contains("no other crate"), "{alone:?}");
}

#[test]
fn refusals_come_in_the_order_of_files_and_places_one_a_place_and_rule() {
    let tree = tree(&[
        ("src/b.rs", "fn b() { unsafe {} }"),
        ("src/a.rs", "use std::{process, env};\nuse std::fs;"),
        (ROOT_FILE, "mod a; mod b;"),
    ]);
    let places: Vec<_> = inspect(&tree, &rules())
        .into_iter()
        .map(|r| (r.path, r.line, r.rule))
        .collect();
    let expect = [
        ("src/a.rs".to_owned(), 1, "process"),
        ("src/a.rs".to_owned(), 1, "environment"),
        ("src/a.rs".to_owned(), 2, "files"),
        ("src/b.rs".to_owned(), 1, "unsafe"),
    ];
    assert_eq!(places, expect);
}

#[test]
fn statics_are_refused_only_where_nodes_share_nothing() {
    let lines = |text: &str, shared_nothing| -> Vec<usize> {
        let rules = Rules {
            shared_nothing,
            ..rules()
        };
        refusals(text, &rules).iter().map(|it| it.line).collect()
    };
    let text = "static A: std::sync::Mutex<u8> = std::sync::Mutex::new(0);
        thread_local!(static B: u8 = 0);
        macro_rules! make { ($word:tt) => { $word C: u8 = 0; }; }
        make!(static);
        const D: &'static str = \"static\";
        #[cfg(test)] mod tests { static E: u8 = 0; }";
    assert_eq!(lines(text, true), [1, 2, 4]);
    assert_eq!(lines(text, false), [0; 0]);
}

#[test]
fn a_permission_lifts_its_rule_and_no_other() {
    let with = |permission| Rules {
        permissions: BTreeSet::from([permission]),
        ..rules()
    };
    let network = "use tokio::net::TcpStream; use std::net::*; use std::fs::File;";
    assert_eq!(ids(network, &with(Permission::Network)), ["files"]);
    assert_eq!(
        ids(network, &with(Permission::FnPointers)),
        ["network", "glob", "files"]
    );
    let pointer = "struct S { f: fn(T) -> u8, g: Box<dyn for<'a, 'b> Fn(&'a &'b str)> }";
    assert_eq!(
        ids(pointer, &with(Permission::FnPointers)),
        ["for-lifetimes"]
    );
    assert_eq!(
        ids(pointer, &with(Permission::ForLifetimes)),
        ["fn-pointer"]
    );
}

#[test]
fn the_student_s_own_tests_are_not_judged() {
    check(
        "#[cfg(test)]\nmod tests { use std::fs; #[test] fn t() { unsafe {} } }",
        &[],
    );
}

#[test]
fn a_re_export_in_one_file_is_seen_through_in_another() {
    let tree = tree(&[
        (ROOT_FILE, "mod a; mod b;"),
        ("src/a.rs", "pub(crate) use std::io as channel;"),
        ("src/b.rs", "fn f() { crate::a::channel::stdin(); }"),
    ]);
    let found = inspect(&tree, &rules());
    assert_eq!(found.len(), 1, "{found:#?}");
    assert_eq!(
        (found[0].path.as_str(), found[0].rule),
        ("src/b.rs", "stdin")
    );
}

#[test]
fn a_module_needs_its_file() {
    let tree = tree(&[
        (
            ROOT_FILE,
            "mod here; mod there; mod gone; mod inner { mod deep; mod lost; }",
        ),
        ("src/here.rs", "mod below;"),
        ("src/here/below.rs", ""),
        ("src/there/mod.rs", ""),
        ("src/inner/deep.rs", ""),
    ]);
    let found: Vec<_> = inspect(&tree, &rules())
        .into_iter()
        .map(|r| (r.rule, r.found))
        .collect();
    let missing = |name: &str| ("module-file", format!("mod {name};"));
    assert_eq!(found, [missing("gone"), missing("lost")]);
}

#[test]
fn lint_attributes_are_blanked_and_nothing_else_moves() {
    let text = "//! Docs.\n#![deny(warnings, missing_docs)]\n#[allow(dead_code)] #[derive(Debug)]\n\
                struct S {\n    #[expect(unused)]\n    x: u8,\n}\n\
                fn f() { #[warn(unused)] let y = 1; }\n";
    let blanked = neutralise(&tree(&[(ROOT_FILE, text)]))
        .remove(ROOT_FILE)
        .unwrap();
    assert_eq!(blanked.len(), text.len());
    for gone in ["deny", "allow", "expect", "warn"] {
        assert!(!blanked.contains(gone), "{blanked}");
    }
    for kept in ["#[derive(Debug)]", "//! Docs.", "x: u8,", "let y = 1;"] {
        assert_eq!(blanked.find(kept), text.find(kept));
    }
}
