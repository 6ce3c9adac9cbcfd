//! Mutants of a small reference, those that can be folded and those that cannot.

use std::path::Path;

use source::SourceTree;
use test_support::fixtures::tree;

use super::{fit, fit_to, splice};
use crate::mutant::Mutant;

const ROOT: &str = "\
use std::collections::{BTreeMap, HashMap};

mod wire;

/// A clock.
#[derive(Debug, Clone, PartialEq)]
pub struct Clock<T> {
    /// The entries.
    entries: Vec<T>,
}

impl<T: Clone> Clock<T> {
    /// Raises it.
    #[must_use]
    pub fn tick(&mut self, by: u64) -> u64 {
        // A comment.
        let next = self.last() + by;
        self.push(next);
        next
    }

    const fn zero() -> u64 {
        0
    }
}

impl<T> Drop for Clock<T> {
    fn drop(&mut self) {}
}

pub trait Store {
    fn get(&self) -> u64 {
        1
    }
}
";

const WIRE: &str = "pub fn read() -> u64 {\n    4\n}\n\nmod frame {\n    pub fn end() -> u64 \
                    {\n        5\n    }\n}\n";

fn reference() -> SourceTree {
    tree(&[("src/lib.rs", ROOT), ("src/wire.rs", WIRE)])
}

/// Returns whether a patch that replaces `from` with `to` changes only function bodies, after
/// checking that it has this effect.
fn is_body_only(from: &str, to: &str) -> bool {
    let tree = reference();
    let mut expected = tree.texts();
    let text = expected.values_mut().find(|text| text.contains(from));
    let text = text.expect("the reference has these lines");
    *text = text.replacen(from, to, 1);

    let fitted = fit_to(&tree, &expected);
    assert_eq!(splice(&tree, &fitted), expected);
    fitted.is_body_only()
}

#[test]
fn a_change_to_a_body_can_be_folded_wherever_the_function_is() {
    for (from, to) in [
        ("self.last() + by", "self.last()"),
        ("        1\n", "        2\n"),
        ("    4\n", "    9\n"),
        ("        5\n", "        6\n"),
    ] {
        assert!(is_body_only(from, to), "{from}");
    }
}

#[test]
fn a_change_to_a_type_or_a_const_fn_fits_but_cannot_be_folded() {
    for (from, to) in [
        (", PartialEq", ""),
        ("        0\n", "        7\n"),
        (
            "impl<T> Drop for Clock<T> {\n    fn drop(&mut self) {}\n}\n",
            "",
        ),
    ] {
        assert!(!is_body_only(from, to), "{from}");
    }
}

#[test]
fn added_helpers_and_imports_go_into_the_body() {
    let with_helper =
        "use std::fmt::Debug;\nfn help() -> u64 { 3 }\npub fn read() -> u64 {\n    help()";
    assert!(is_body_only("pub fn read() -> u64 {\n    4", with_helper));
}

#[test]
fn an_added_function_that_is_used_from_afar_keeps_a_mutant_out_of_the_fold() {
    let obstacle = |in_root: &str, in_wire: &str| {
        let text = format!(
            "# T\n\nWhy it is right: r\n\n--- a/src/wire.rs\n+++ b/src/wire.rs\n@@ -1,3 +1,4 @@\n\
             +pub(crate) fn four() -> u64 {{ 4 }}\n pub fn read() -> u64 {{\n-    4\n+    \
             {in_wire}\n }}\n--- a/src/lib.rs\n+++ b/src/lib.rs\n@@ -32,3 +32,3 @@\n     fn \
             get(&self) -> u64 {{\n-        1\n+        {in_root}\n     }}\n"
        );
        let variant = Mutant::parse(Path::new("honest/a-b.patch"), &text).unwrap();
        let fit = fit(&variant, &reference()).unwrap();
        fit.obstacle().map(str::to_owned)
    };
    let expected = "it adds `four` to src/wire.rs, and uses it from another file or by its path";
    assert_eq!(
        obstacle("wire::four()", "four()").as_deref(),
        Some(expected)
    );
    assert_eq!(obstacle("2", "self::four()").as_deref(), Some(expected));
    assert_eq!(obstacle("self.four()", "four()"), None);
}
