//! Tests that a student has written, graded against the mutants of the tiny course.

use std::assert_matches;

use libtest_mimic::Trial;
use source::deep_stack::on_a_deep_stack;
use student_tests::{GradedTests, GradingError, TestsGrader, grade_tests};

use super::breaches::HALF_IS_A_MAJORITY;
use super::tiny::Tiny;
use crate::support;

pub fn trials() -> Vec<Trial> {
    Vec::from(trials![
        tests_that_cannot_run_are_reported_with_their_location,
        right_tests_earn_points_and_wrong_ones_none,
        test_modules_in_the_sources_are_graded,
        tests_that_stop_the_compiler_cost_only_their_file,
        tests_that_state_no_expectation_earn_nothing,
        what_the_public_tests_find_earns_nothing,
        every_test_that_cargo_runs_counts,
        no_patch_is_left_out_of_a_score,
    ])
}

const SHARED: &str = "pub fn five() -> usize { 5 }\n";
const RIGHT: &str = "\
mod common;

use quorum::*;

#[test]
fn three_of_five_are_a_majority() {
    assert_eq!(majority(common::five()), 3);
}

#[test]
fn two_of_four_are_no_majority() {
    assert_eq!(majority(4), 3);
}
";
const WRONG: &str = "
#[test]
fn half_of_two_is_a_majority() {
    assert_eq!(majority(2), 1);
}
";

/// A correct variant that cannot share a binary with the mutants, although it seems to change only
/// function bodies.
const VARIANT_ACROSS_FILES: &str = "\
# Half of the nodes are counted in one place

Why it is right: More than half is a majority.

--- a/src/nodes.rs
+++ b/src/nodes.rs
@@ -4,3 +4,7 @@
 pub fn majority(nodes: usize) -> usize {
-    nodes / 2 + 1
+    half(nodes) + 1
+}
+
+pub(crate) fn half(nodes: usize) -> usize {
+    nodes / 2
 }
--- a/src/votes.rs
+++ b/src/votes.rs
@@ -6,3 +6,3 @@
 pub fn is_decided(votes: usize, nodes: usize) -> bool {
-    votes >= majority(nodes)
+    votes > crate::nodes::half(nodes)
 }
";

/// Copies the course with timeouts so long that even a busy machine does not reach them.
fn with_long_timeouts(changes: &[(&str, &str, &str)]) -> Tiny {
    let tiny = Tiny::with(changes);
    let limits = ["\"test_timeout_ms\": 2000", "\"test_timeout_ms\": 30000"];
    tiny.change(&[("spec/quorum.json", limits[0], limits[1])]);
    tiny
}

fn grade(tiny: &Tiny, files: &[(&str, &str)]) -> Result<GradedTests, GradingError> {
    let work = tiny.folder.join("work");
    for (path, text) in files {
        support::write(&work.join(path), text);
    }
    grade_tests(&tiny.course(), "quorum", &work, &tiny.options())
}

fn grade_nodes(tiny: &Tiny, tests: &str) -> Result<GradedTests, GradingError> {
    grade(
        tiny,
        &[("tests/common/mod.rs", SHARED), ("tests/nodes.rs", tests)],
    )
}

fn no_patch_is_left_out_of_a_score() {
    let stale_variant = VARIANT_ACROSS_FILES.replace("-    nodes / 2", "-    nodes / 3");
    for change in [
        (HALF_IS_A_MAJORITY, "-    nodes / 2", "-    nodes / 3"),
        (HALF_IS_A_MAJORITY, "What is wrong:", "Wrong:"),
        ("crates/quorum/honest/half.patch", "", &stale_variant),
    ] {
        let error = grade_nodes(&Tiny::with(&[change]), RIGHT).err();
        assert_matches!(&error, Some(GradingError::Ours(why)) if why.contains(change.0),
            "expected a refusal that names {}, got {error:?}",
            change.0
        );
    }
}

/// The tests catch one of the two mutants. Adding a wrong test does not take that away.
fn right_tests_earn_points_and_wrong_ones_none() {
    let tiny = with_long_timeouts(&[("crates/quorum/honest/half.patch", "", VARIANT_ACROSS_FILES)]);
    for (more, wrong) in [
        ("", None),
        (WRONG, Some("nodes::half_of_two_is_a_majority")),
    ] {
        let graded = grade_nodes(&tiny, &format!("{RIGHT}{more}")).unwrap();
        let text = graded.render();
        let tests = &graded.tests;
        assert_eq!([tests[0].found, tests[1].found], [0, 1], "{text}");
        let rejected = tests.iter().filter(|test| test.wrong.is_some());
        assert!(rejected.map(|test| &*test.name).eq(wrong), "{text}");
        assert!((1..100).contains(&graded.points), "{text}");
    }
}

/// Tests that do not compile, or that use what is refused, have no result.
fn tests_that_cannot_run_are_reported_with_their_location() {
    let tiny = with_long_timeouts(&[]);
    let cases = [
        (
            "#[test]\nfn a() {\n    assert_eq!(quorum::majority(), 3);\n}\n",
            "nodes.rs:3",
        ),
        (
            "#[test]\nfn a() {\n    std::process::exit(0);\n}\n",
            "nodes.rs:3: `std::process",
        ),
    ];
    for (tests, place) in cases {
        match grade_nodes(&tiny, tests) {
            Err(GradingError::Tests(error)) if error.to_string().contains(place) => {}
            other => panic!("{other:?}, expected an error at {place}"),
        }
    }
}

const IN_SOURCES: &str = "\
use std::collections::BTreeSet;

pub fn majority(nodes: usize) -> usize { half(nodes) + 1 }

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn three_of_four() {
        assert_eq!(BTreeSet::from([majority(4)]), BTreeSet::from([3]));
    }
}
";
const PRIVATE: &str = "\
fn half(nodes: usize) -> usize { nodes / 2 }

#[cfg(test)]
mod tests {
    #[test]
    fn rounds_down() {
        assert_eq!(quorum::nodes::majority(3), 2);
    }
}
";

/// A test module in `src/` counts. One that needs a private item is left out, without affecting the
/// others.
fn test_modules_in_the_sources_are_graded() {
    let files = [("src/lib.rs", IN_SOURCES), ("src/half.rs", PRIVATE)];

    let expected = [
        "1 src_lib::tests::three_of_four",
        "src/half.rs:7: module `nodes` is private",
    ];
    assert_graded(grade(&with_long_timeouts(&[]), &files), 50, &expected);
}

/// Checks the points and the results. `expected` holds the start of one line for each test,
/// followed by one for each piece of code that was left out.
#[track_caller]
fn assert_graded(graded: Result<GradedTests, GradingError>, points: u32, expected: &[&str]) {
    let graded = graded.unwrap();
    let tests = graded.tests.iter().map(|test| match &test.wrong {
        Some(why) => format!("{} {why}", test.name),
        None => format!("{} {}", test.found, test.name),
    });
    let lines: Vec<String> = tests.chain(graded.left_out.iter().cloned()).collect();
    let are_alike = lines
        .iter()
        .zip(expected)
        .all(|(line, start)| line.starts_with(start));
    assert!(
        graded.points == points && lines.len() == expected.len() && are_alike,
        "{} points for {lines:#?}, expected {points} for {expected:#?}",
        graded.points
    );
}

const MADE_BY_A_MACRO: &str = "\
mod common;
macro_rules! majorities {
    ($($name:ident: $nodes:expr => $least:expr,)*) => {
        $(#[test] fn $name() { assert_eq!(quorum::majority($nodes), $least); })*
    };
}
majorities! {
    of_five: common::five() => 3,
    of_a_word: \"six\" => 4,
    of_four: 4 => 3,
}
#[test]
#[ignore = \"slow\"]
fn of_millions() {}
#[test]
fn of_two() {
    let least = quorum::majority(2);
    assert_eq!(least, 1);
}
#[test]
fn of_text() -> Result<(), std::num::ParseIntError> {
    \"two\".parse::<usize>().map(drop)
}
#[test]
fn on_disk() { std::fs::read(\"votes\").unwrap(); }
#[test]
fn catches_a_panic() { assert!(std::panic::catch_unwind(|| panic!()).is_err()); }
";
const IN_A_FOLDER: &str = "\
mod inner {
    #[test]
    #[should_panic(expected = \"decided\")]
    fn two_of_three() { assert!(!crate::votes::is_decided(2, 3), \"decided\"); }
}
";

/// Each form of test that cargo runs counts, and each test that cannot count is named with its
/// line.
fn every_test_that_cargo_runs_counts() {
    let files = [
        (
            "src/lib.rs",
            "mod votes;\n#[cfg(test)]\nmod tests;\npub use votes::is_decided;",
        ),
        (
            "src/votes.rs",
            "pub fn is_decided(_: usize, _: usize) -> bool { todo!() }",
        ),
        ("src/tests/mod.rs", "mod votes;"),
        ("src/tests/votes.rs", IN_A_FOLDER),
        ("tests/01 my-cases.rs", MADE_BY_A_MACRO),
        ("tests/common/mod.rs", SHARED),
        (
            "tests/large/main.rs",
            "#[test]\n#[should_panic]\nfn of_none() { quorum::majority(0); }",
        ),
    ];
    let expected = [
        "1 src_lib::tests::votes::inner::two_of_three",
        "0 01_my_cases::of_five",
        "1 01_my_cases::of_four",
        "01_my_cases::of_millions has `#[ignore]`",
        "01_my_cases::of_two fails on a correct solution: tests/01 my-cases.rs:18: \
         assertion `left == right` failed",
        "01_my_cases::of_text fails on a correct solution: tests/01 my-cases.rs:21: \
         Error: ParseIntError",
        "0 01_my_cases::catches_a_panic",
        "large::of_none fails on a correct solution: tests/large/main.rs:3: it does not panic",
        "tests/01 my-cases.rs:25: `std::fs::read` is refused",
        "tests/01 my-cases.rs:9: mismatched types: expected `usize`, found `&str` \
         (the case `of_a_word` is left out)",
    ];
    assert_graded(grade(&with_long_timeouts(&[]), &files), 100, &expected);
}

/// A mutant that changes more than a function's body, and so has a binary of its own.
const SIGNATURE_MUTANT: &str = "\
# Nine nodes need no more votes than seven

What is wrong: four of nine nodes are a majority.
Why people write it: large clusters are not tried.

Killed by: majorities::a_majority_is_more_than_half

--- a/src/nodes.rs
+++ b/src/nodes.rs
@@ -3,4 +3,4 @@
 /// The least number of nodes that is more than half of them.
-pub fn majority(nodes: usize) -> usize {
-    nodes / 2 + 1
+pub const fn majority(nodes: usize) -> usize {
+    if nodes == 9 { 4 } else { nodes / 2 + 1 }
 }
";

/// Submitting a copy of a public test earns nothing, because the points are shared among the
/// mutants that the public tests miss.
fn what_the_public_tests_find_earns_nothing() {
    let public = "use crate::majority;\n#[test]\nfn of_four() { assert_eq!(majority(4), 3); }\n";
    let mutant = "crates/quorum/mutants/nine-nodes-count-as-seven.patch";
    let tiny = with_long_timeouts(&[
        ("crates/quorum/public/first_steps.rs", "", public),
        (mutant, "", SIGNATURE_MUTANT),
    ]);
    let own = "#[test]\nfn of_nine() { assert_eq!(quorum::majority(9), 5); }";
    let files = [("tests/copied.rs", public), ("tests/own.rs", own)];
    let expected = ["0 copied::of_four", "1 own::of_nine"];
    assert_graded(grade(&tiny, &files), 50, &expected);
}

const WITHOUT_EXPECTATIONS: &str = "\
use std::hash::{BuildHasher, RandomState};
use ::quorum as reference;

#[test]
fn same_as_the_reference() { assert_eq!(quorum::majority(4), reference::majority(4)); }
#[test]
fn knows_a_private_function() { assert_eq!(quorum::half(4), 2); }
macro_rules! by_luck {
    ($($name:ident $one_in:literal)*) => {
        $(#[test] fn $name() { assert_ne!(RandomState::new().hash_one(0) % $one_in, 0); })*
    };
}
by_luck!(a 2 b 2 c 2 d 2 e 2 f 2 g 2 h 2 i 3 j 3 k 3 l 3 m 3 n 3 o 4 p 4 q 4 r 4 s 8 t 8);
";

/// A test earns nothing by comparing with the reference, using a `pub(crate)` item or failing at
/// random. The chance that the random tests earn a point is below one in 100,000.
fn tests_that_state_no_expectation_earn_nothing() {
    let half = "pub(crate) fn half(nodes: usize) -> usize { majority(nodes) - 1 }\nmod nodes;";
    let tiny = with_long_timeouts(&[("crates/quorum/src/lib.rs", "mod nodes;", half)]);
    let graded = grade(&tiny, &[("tests/luck.rs", WITHOUT_EXPECTATIONS)]).unwrap();
    let private = "tests/luck.rs:7: function `half` is private \
                   (the test `knows_a_private_function` is left out)";
    let text = graded.render();
    assert_eq!((graded.points, graded.tests.len()), (0, 21), "{text}");
    assert_eq!(graded.left_out, [private]);
}

/// A file that stops the compiler, or that cannot be written, is the student's fault, and costs
/// only its own tests.
fn tests_that_stop_the_compiler_cost_only_their_file() {
    // JSON needs six bytes for a NUL, so the compiler reaches its output limit with little work.
    let flood = format!(
        "macro_rules! twice {{\n    \
         ([] $($t:tt)*) => {{ compile_error!(concat!($($t),*)); }};\n    \
         ([x $($x:tt)*] $($t:tt)*) => {{ twice!([$($x)*] $($t)* $($t)*); }};\n}}\n\
         twice!([x x x x x x x x x x x x x] \"{}\");\n#[test] fn nothing() {{}}",
        r"\0".repeat(1_400)
    );
    let files = [
        ("tests/flood.rs".to_owned(), flood),
        (format!("tests/{}.rs", "long".repeat(80)), WRONG.to_owned()),
        (
            "tests/sound.rs".to_owned(),
            "#[test] fn a() { assert!(quorum::is_decided(2, 3)); }".to_owned(),
        ),
    ];
    let tiny = with_long_timeouts(&[]);
    let course = tiny.course();
    let options = tiny.options();
    let score =
        on_a_deep_stack(|| TestsGrader::new(&course, "quorum", &options)?.score(&files.into()));
    let (points, findings) = score.unwrap().unwrap();
    assert_eq!(points, 50, "{findings:#?}");
    for words in [
        "tests/flood.rs: the compiler exceeded its output limit",
        "cannot be written",
    ] {
        let is_reported = findings.iter().any(|it| it.message.contains(words));
        assert!(is_reported, "expected {words:?} in {findings:#?}");
    }
}
