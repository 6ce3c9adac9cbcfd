//! Derives starters and stubs from small references.

use std::process::Command;

use hard::HARD;
use source::Files;
use test_support::fixtures::{assert_messages, run, tree, write};

use super::{Kept, PublicTests, default_stub, starter, starter_and_stub};

mod hard;

fn kept(names: &[&str]) -> Kept {
    Kept {
        names: names.iter().map(|name| (*name).to_owned()).collect(),
    }
}

fn check(reference: &str, names: &[&str], expect: &str) {
    let tree = tree(&[("src/lib.rs", reference)]);
    let files = starter(&tree, &kept(names), PublicTests::Removed);
    let files = files.unwrap_or_else(|errors| panic!("{errors:#?}"));
    assert_eq!(files["src/lib.rs"], expect);
}

#[test]
fn a_signature_that_fits_into_a_line_without_its_mut_is_joined() {
    let broken = |mutable: &str, name: &str, body: &str| {
        format!("pub fn f(\n    {mutable}{name}: u8,\n    b: u8,\n) -> u8 {{\n    {body}\n}}\n")
    };
    let fitting = "a".repeat(71);
    let joined = format!("pub fn f({fitting}: u8, b: u8) -> u8 {{");
    assert_eq!(joined.len(), 100);
    let expected = format!("{joined}\n    todo!()\n}}\n");
    check(&broken("mut ", &fitting, "b"), &[], &expected);
    let long = "a".repeat(72);
    check(
        &broken("mut ", &long, "b"),
        &[],
        &broken("", &long, "todo!()"),
    );
}

#[test]
fn a_private_field_stays_only_if_it_is_given_or_in_the_contract() {
    let reference = "pub struct Tree {\n    pub size: u8,\n    /// The secret.\n    levels: Vec<u8>,\n    \
                     pub(crate) root: u8,\n    // given\n    _depth: u8,\n    _named: u8,\n}\n";
    let expected = "pub struct Tree {\n    pub size: u8,\n    _depth: u8,\n    _named: u8,\n}\n";
    check(reference, &["Tree::_named"], expected);

    let given = "pub struct Tree {\n    _levels: u8,\n}\n";
    check(&format!("// given\n{given}"), &[], given);
}

#[test]
fn a_struct_without_its_private_fields_keeps_its_parameters_and_positions() {
    check(
        "pub struct Cell<'a, T, U> {\n    pub of: U,\n    values: &'a [T],\n    next: u8,\n}\n",
        &[],
        "pub struct Cell<'a, T, U> {\n    pub of: U,\n    _unwritten: \
         (std::marker::PhantomData<&'a ()>, std::marker::PhantomData<T>),\n}\n",
    );
    check(
        "#[derive(PartialEq)]\npub struct Pair(Vec<u8>, pub u8);\n",
        &[],
        "#[derive(PartialEq)]\npub struct Pair((), pub u8);\n",
    );
}

#[test]
fn neither_a_given_struct_nor_the_public_tests_keep_the_import_of_a_trait() {
    let reference = "use std::fmt::Write;\n\n#[cfg(test)]\n#[path = \"../public/mod.rs\"]\nmod public;\n\n\
                     // given\npub struct Page;\n";
    let tree = tree(&[("src/lib.rs", reference)]);
    let files = starter(&tree, &Kept::default(), PublicTests::Mounted).unwrap();
    let text = &files["src/lib.rs"];
    assert!(
        text.contains("mod public;") && !text.contains("Write"),
        "{text}"
    );
}

fn check_stub(reference: &str, expect: &str) {
    let tree = tree(&[("src/lib.rs", reference)]);
    let files = default_stub(&tree, &Kept::default(), PublicTests::Removed);
    let files = files.unwrap_or_else(|errors| panic!("{errors:#?}"));
    assert!(
        files["src/lib.rs"].contains(expect),
        "{}",
        files["src/lib.rs"]
    );
}

fn check_refused(reference: &str, expect: &[&str]) {
    let tree = tree(&[("src/lib.rs", reference)]);
    let errors = starter(&tree, &Kept::default(), PublicTests::Removed).unwrap_err();
    assert_messages(&errors, expect);
}

fn check_compiles(files: &Files) {
    let folder = tempfile::tempdir().unwrap();
    for (path, text) in files {
        write(folder.path(), path, text);
    }
    run(Command::new("rustc")
        .args(["--edition=2024", "--crate-type=lib", "--emit=metadata"])
        .args(["-Awarnings", "src/lib.rs"])
        .current_dir(&folder));
}

#[test]
fn bodies_become_todo_and_what_is_private_goes_with_its_comments() {
    check(
        "\
//! Docs.

use std::collections::{BTreeMap, HashMap};
use std::fmt;

// How many there may be.
const MAX: u64 = 3; // three

/// A clock.
pub struct Clock {
    // Why a map.
    map: BTreeMap<u64, u64>,
}

// --- inherent ---

impl Clock {
    /// Ticks.
    #[must_use]
    pub fn tick(&mut self) -> u64 {
        // Secret.
        self.raise(MAX)
    }

    // Secret too.
    fn raise(&mut self, by: u64) -> u64 {
        by
    }
}

impl fmt::Display for Clock {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let m: HashMap<u64, u64> = HashMap::new();
        write!(f, \"{m:?}\")
    }
}

impl Drop for Clock {
    fn drop(&mut self) {}
}

fn helper() {}
",
        &[],
        "\
//! Docs.

use std::fmt;

/// A clock.
pub struct Clock {}

// --- inherent ---

impl Clock {
    /// Ticks.
    #[must_use]
    pub fn tick(&mut self) -> u64 {
        todo!()
    }
}

impl fmt::Display for Clock {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        todo!()
    }
}
",
    );
}

#[test]
fn parameters_that_only_a_body_changes_are_not_mutable() {
    check(
        "pub fn f(mut a: u8, (mut b, c): (u8, u8), d: &mut u8) {\n    a += 1;\n}\n",
        &[],
        "pub fn f(a: u8, (b, c): (u8, u8), d: &mut u8) {\n    todo!()\n}\n",
    );
    check(
        "pub trait T: Sized {\n    fn f(mut self) -> Self {\n        g()\n    }\n}\n",
        &[],
        "pub trait T: Sized {\n    fn f(self) -> Self {\n        todo!()\n    }\n}\n",
    );
    let given = "// given\npub fn f(mut a: u8) -> u8 {\n    a += 1;\n    a\n}\n";
    check(given, &[], given.strip_prefix("// given\n").unwrap());
}

#[test]
fn what_the_contract_names_stays_though_it_is_private() {
    check(
        "\
struct Node(u64);

impl Node {
    fn role(&self) -> u64 {
        self.other()
    }

    fn other(&self) -> u64 {
        1
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        panic!()
    }
}

fn quorum() -> u64 {
    2
}
",
        &["Node::role", "Node::drop", "quorum"],
        "\
#[allow(dead_code)] // Until your code reads its fields.
struct Node(());

impl Node {
    fn role(&self) -> u64 {
        todo!()
    }
}

impl Drop for Node {
    fn drop(&mut self) {}
}

fn quorum() -> u64 {
    todo!()
}
",
    );
}

#[test]
fn a_thread_local_is_removed_unless_it_is_given() {
    let state = "thread_local! {\n    static STATE: u8 = const { 1 };\n}\n";
    check(
        &format!("{state}\npub fn f() {{\n    STATE.with(drop);\n}}\n"),
        &[],
        "pub fn f() {\n    todo!()\n}\n",
    );
    check(
        &format!("// given\n{state}\npub fn f() {{\n    STATE.with(drop);\n}}\n"),
        &[],
        &format!("{state}\npub fn f() {{\n    todo!()\n}}\n"),
    );
}

#[test]
fn a_heading_goes_with_the_last_item_below_it() {
    check(
        "\
impl S {
    // === Public ===
    // (two lines)

    pub fn f() {}

    // === Empty ===

    fn g() {}

    // === Private ===

    fn h() {}
}

// starter: // Yours below.
fn i() {}

pub struct S;
",
        &[],
        "\
impl S {
    // === Public ===
    // (two lines)

    pub fn f() {
        todo!()
    }
}

// Yours below.

pub struct S;
",
    );
}

#[test]
fn given_items_stay_whole() {
    check(
        "\
use std::fmt::Write;

/// Doc.
// given
#[derive(Debug)]
struct Wire(String);

impl Wire {
    // given
    /// Doc.
    fn put(&mut self) {
        // Why.
        self.0.write_char('a').unwrap();
    }

    fn gone(&self) {}
}
",
        &[],
        "\
use std::fmt::Write;

/// Doc.
#[derive(Debug)]
struct Wire(String);

impl Wire {
    /// Doc.
    fn put(&mut self) {
        // Why.
        self.0.write_char('a').unwrap();
    }
}
",
    );
}

#[test]
fn a_region_in_a_body_replaces_the_todo_and_a_comment_stands_above_it() {
    check(
        "\
pub fn a() -> impl Iterator<Item = u64> + Clone {
    // solution
    // starter: std::iter::empty()
    (0..3).rev()
    // end solution
}

pub fn b() -> u64 {
    let x = 1;
    // starter: // Mind the zero.
    x
}
",
        &[],
        "\
pub fn a() -> impl Iterator<Item = u64> + Clone {
    std::iter::empty()
}

pub fn b() -> u64 {
    // Mind the zero.
    todo!()
}
",
    );
}

#[test]
fn the_hidden_mount_always_goes_and_the_public_one_when_it_is_to_be_graded() {
    let root = "\
#[cfg(test)]
#[path = \"../hidden/mod.rs\"]
mod hidden;
#[cfg(test)]
#[path = \"../public/mod.rs\"]
mod public;

#[cfg(test)]
mod tests {}

pub struct S;
";
    check(root, &[], "pub struct S;\n");
    let files = starter(
        &tree(&[("src/lib.rs", root)]),
        &Kept::default(),
        PublicTests::Mounted,
    );
    let mount = "#[cfg(test)]\n#[path = \"../public/mod.rs\"]\nmod public;\n\npub struct S;\n";
    assert_eq!(files.unwrap()["src/lib.rs"], mount);
}

#[test]
fn a_private_file_goes_with_its_line_and_what_is_re_exported_stays() {
    let files = starter(
        &tree(&[
            (
                "src/lib.rs",
                "mod clock;\nmod wire;\npub mod prelude;\n\npub use clock::Clock;\n",
            ),
            (
                "src/clock.rs",
                "\
use crate::wire;

pub struct Clock;

pub(crate) fn read(wire: u64) {
    wire::get();
}

pub struct Unseen;

impl Unseen {
    pub fn f() {}
}
",
            ),
            ("src/wire.rs", "//! Wire.\n\npub(crate) fn get() {}\n"),
            ("src/prelude.rs", "pub use crate::Clock;\n"),
        ]),
        &Kept::default(),
        PublicTests::Removed,
    );
    let files = files.unwrap();
    let paths: Vec<&str> = files.keys().map(String::as_str).collect();
    assert_eq!(paths, ["src/clock.rs", "src/lib.rs", "src/prelude.rs"]);
    assert_eq!(
        files["src/lib.rs"],
        "mod clock;\npub mod prelude;\n\npub use clock::Clock;\n"
    );
    assert_eq!(files["src/clock.rs"], "pub struct Clock;\n");
    check_compiles(&files);
}

#[test]
fn kept_code_that_mentions_a_removed_item_is_reported_with_its_line() {
    check_refused(
        "// solution\n// end solution\npub struct Clock {\n    pub inner: Inner,\n}\n\nstruct Inner;\n",
        &["src/lib.rs:4: the starter still mentions `Inner` here, although that item is removed"],
    );
    check_refused(
        "#[serde(with = \"wire::hex\")]\npub struct Clock;\n\nmod wire {\n    fn hex() {}\n}\n",
        &["src/lib.rs:1: the starter still mentions `wire::hex`"],
    );
    check_refused(
        "\
impl S {
    // given
    pub fn f(&self) {
        Self::g();
        help();
        self.len();
    }

    fn g() {}

    fn len(&self) {}
}

fn help() {}
pub struct S;
",
        &[
            "src/lib.rs:4: the starter still mentions `g`",
            "src/lib.rs:5:",
        ],
    );
}

#[test]
fn a_name_that_means_something_else_is_not_a_mention() {
    let files = starter(
        &tree(&[
            (
                "src/lib.rs",
                "use std::fmt;\n\nmod a;\n\npub fn f(x: Result<u8, fmt::Error>) {}\n",
            ),
            (
                "src/a.rs",
                "\
type Result<T> = std::result::Result<T, u8>;

mod fmt {
    fn g() -> super::Result<u8> {
        Ok(1)
    }
}
",
            ),
        ]),
        &Kept::default(),
        PublicTests::Removed,
    );
    let root = "use std::fmt;\n\npub fn f(x: Result<u8, fmt::Error>) {\n    todo!()\n}\n";
    assert_eq!(files.unwrap()["src/lib.rs"], root);
    check_refused(
        "mod m {\n    pub(crate) struct T;\n}\npub fn f(t: m::T, u: crate::m::T) {}\n",
        &["`m`", "`T`", "`m`", "`T`"],
    );
}

#[test]
fn a_body_that_cannot_be_derived_and_a_constant_that_calls_one_are_reported() {
    check_refused(
        "\
pub fn f() -> Option<impl Clone> {
    Some(1)
}

pub const N: u64 = n();

pub const fn n() -> u64 {
    1
}
",
        &[
            "src/lib.rs:1: `f` returns `Option<impl Clone>`",
            "src/lib.rs:5: a constant is computed by `n`",
        ],
    );
    check(
        "pub const N: u64 = n();\n\n// given\nconst fn n() -> u64 {\n    1\n}\n",
        &[],
        "pub const N: u64 = n();\n\nconst fn n() -> u64 {\n    1\n}\n",
    );
}

#[test]
fn stub_bodies_return_empty_values() {
    check_stub("pub fn f() {\n    g();\n}\n", "pub fn f() {}\n");
    check_stub(
        "pub fn f() -> Result<(u8, Vec<u8>), String> {\n    g()\n}\n",
        "    Ok((0, Default::default()))\n",
    );
    check_stub(
        "pub enum E {\n    A(u8),\n    B,\n}\npub fn f() -> E {\n    g()\n}\n",
        "    E::B\n",
    );
    check_stub(
        "\
pub struct S(u8);
impl S {
    pub fn f(&self) -> Option<Self> {
        g()
    }
}
",
        "    None\n",
    );
    check_stub(
        "pub struct S(u8);\nimpl S {\n    pub fn f(self) -> Self {\n        g()\n    }\n}\n",
        "    Self(0)\n",
    );
    check_stub("pub fn f(a: &u8) -> &u8 {\n    a\n}\n", "    todo!()\n");
}

#[test]
fn the_combined_crate_switches_at_run_time_where_possible() {
    let reference = "\
pub fn f() -> u64 {
    g()
}

pub fn g() {
    f();
}

pub const fn h() -> u64 {
    7
}

pub fn i() -> impl Iterator<Item = u64> {
    [1].into_iter()
}

pub fn j(a: &u8) -> &u8 {
    a
}
";
    let tree = tree(&[("src/lib.rs", reference)]);
    let files = starter_and_stub(&tree, &Kept::default(), "s()");
    assert_eq!(
        files.unwrap()["src/lib.rs"],
        "\
pub fn f() -> u64 {
    if s() == 0 { todo!() } else { 0 }
}

pub fn g() {
    if s() == 0 { todo!() } else {  }
}

pub const fn h() -> u64 {
    0
}

pub fn i() -> impl Iterator<Item = u64> {
    std::iter::empty()
}

pub fn j(a: &u8) -> &u8 {
    todo!()
}
"
    );
}

#[test]
fn hard_signatures_compile_in_starter_and_stub() {
    let tree = tree(&[("src/lib.rs", HARD)]);
    for derive in [starter, default_stub] {
        let files = derive(&tree, &Kept::default(), PublicTests::Removed);
        let files = files.unwrap_or_else(|errors| panic!("{errors:#?}"));
        assert!(
            !files["src/lib.rs"].contains("items.push"),
            "a body is left"
        );
        check_compiles(&files);
    }
    let either = starter_and_stub(&tree, &Kept::default(), "crate::number()");
    let mut either = either.unwrap_or_else(|errors| panic!("{errors:#?}"));
    let root = either.get_mut("src/lib.rs").unwrap();
    root.push_str("\nfn number() -> u32 { 0 }\n");
    check_compiles(&either);
}
