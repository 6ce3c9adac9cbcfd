//! Inherent methods that are named like a trait's, judged by the compiler itself.

use std::process::Command;

use source::ROOT_FILE;
use test_support::fixtures::tree;

use super::contract;
use crate::contract::{hide_shadowing_methods, shadows_trait_methods};

const CONTRACT: &str = "#[derive(Default)] pub struct Clock(pub u8);\n\
    pub trait Merge { fn merge(&self) -> u8; fn size(&self) -> u8 { 1 } }\n\
    impl Merge for Clock { fn merge(&self) -> u8; }\n\
    impl Clock { pub fn own_view(&self) -> [u8; 3]; }";

/// The root file of a submission in which a result shows which method was called: trait methods
/// return 1, the derived `Default` gives 0, and the inherent methods that shadow them give 2. The
/// submission also refers to its root in several ways, such as `crate`, `$crate` and `super`.
const ROOT: &str = "//! A clock.\n\
    mod clock;\n\
    pub use clock::Clock;\n\
    pub(crate) use clock::for_the_parent;\n\
    const TWO: u8 = 2;\n\
    #[macro_export] macro_rules! two { () => { $crate::TWO } }\n\
    pub trait Merge { fn merge(&self) -> u8; fn size(&self) -> u8 { 1 } }\n\
    impl Clock { fn size(&self) -> u8 { crate::two!() } } // no line break follows";
const CLOCK: &str = "mod inner;\n\
    use crate::{Merge, two};\n\
    #[derive(Default)] pub struct Clock(pub u8);\n\
    pub(super) fn for_the_parent() -> u8 { two!() }\n\
    impl Merge for Clock { fn merge(&self) -> u8 { 1 } }\n\
    impl Clock {\n\
        pub fn default() -> Self { Self(crate::for_the_parent()) }\n\
        pub(crate) fn merge(&self) -> u8 { inner::two() }\n\
        pub fn own_view(&self) -> [u8; 3] { [Self::default().0, self.merge(), self.size()] }\n\
    }";
const INNER: &str = "pub(in crate::clock) fn two() -> u8 { crate::TWO }";
const TEST: &str = "fn main() { test::run() }\n\
    mod test { use crate::{Clock, Merge}; pub fn run() {\n\
        let clock = Clock::default();\n\
        print!(\"{:?} {:?}\", [clock.0, clock.merge(), clock.size()], clock.own_view());\n\
    } }";

#[test]
fn a_test_reaches_the_traits_and_the_submission_its_own_methods() {
    let submission = tree(&[
        (ROOT_FILE, ROOT),
        ("src/clock.rs", CLOCK),
        ("src/clock/inner.rs", INNER),
    ]);
    assert!(shadows_trait_methods(&submission, &contract(CONTRACT)));
    let files = hide_shadowing_methods(&submission, &contract(CONTRACT));
    assert_eq!(files["src/clock.rs"].lines().count(), CLOCK.lines().count());

    let folder = tempfile::tempdir().unwrap();
    std::fs::create_dir_all(folder.path().join("src/clock")).unwrap();
    for (path, text) in &files {
        let test = if path == ROOT_FILE { TEST } else { "" };
        std::fs::write(folder.path().join(path), format!("{text}{test}")).unwrap();
    }
    let mut rustc = Command::new("rustc");
    rustc.args(["--edition=2024", "-o", "program", ROOT_FILE]);
    let built = rustc.current_dir(folder.path()).output().unwrap();
    assert!(
        built.status.success(),
        "{}",
        String::from_utf8_lossy(&built.stderr)
    );
    let ran = Command::new(folder.path().join("program"))
        .output()
        .unwrap();
    assert_eq!(String::from_utf8_lossy(&ran.stdout), "[0, 1, 1] [2, 2, 2]");
}

#[test]
fn a_path_in_an_attribute_follows_the_crate_and_other_text_stays() {
    let root = "#[derive(Default)] pub struct Clock(#[serde(with = \"crate::wire\")] pub u8);\n\
        const NAME: &str = \"crate::wire\";";
    let files = hide_shadowing_methods(&tree(&[(ROOT_FILE, root)]), &contract(CONTRACT));
    let expected = "(#[serde(with = \"crate::__submission::wire\")] pub u8);\n\
        const NAME: &str = \"crate::wire\";";
    assert!(files[ROOT_FILE].contains(expected), "{files:?}");
}

#[test]
fn methods_of_the_contract_and_of_other_types_shadow_nothing() {
    let listed = format!("{CONTRACT} impl Clock {{ pub fn merge(&self) -> u8; }}");
    let root = "pub struct Clock(pub u8);\n\
        impl Merge for Clock { fn merge(&self) -> u8 { 1 } }\n\
        impl Clock { pub fn merge(&self) -> u8 { 1 } pub fn max(&self) {} }\n\
        #[derive(Clone)] struct Own; impl Own { pub fn clone(&self) {} }";
    let submission = tree(&[(ROOT_FILE, root)]);
    assert!(!shadows_trait_methods(&submission, &contract(&listed)));
    assert!(shadows_trait_methods(&submission, &contract(CONTRACT)));
}
