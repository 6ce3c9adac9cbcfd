//! The mistakes that an author can make in the tiny course, and how `verify` must report them.

/// An edit: the file's path, the old text and the new text. An empty old text means the whole file.
pub type Change = (&'static str, &'static str, &'static str);

/// One planted mistake.
pub struct Planted {
    pub name: &'static str,
    pub changes: &'static [Change],
    /// How often every test runs.
    pub repeat: u32,
    pub expected: Expected,
    /// What the message must contain: what happened, and what to do.
    pub says: &'static [&'static str],
}

/// The kind of problem that `verify` must report.
#[derive(Debug)]
pub enum Expected {
    /// A failed check, with its number and the file or test that it blames.
    Check(u8, &'static str),
    /// An error in the machine or the course that keeps the checks from running.
    GraderError,
}

const REFERENCE_LIB: &str = "crates/quorum/src/lib.rs";
const REFERENCE_NODES: &str = "crates/quorum/src/nodes.rs";
pub const HIDDEN_MAJORITIES: &str = "crates/quorum/hidden/majorities.rs";
pub const HIDDEN_DECISIONS: &str = "crates/quorum/hidden/decisions.rs";
const PUBLIC: &str = "crates/quorum/public/first_steps.rs";
pub const HALF_IS_A_MAJORITY: &str = "crates/quorum/mutants/half-is-a-majority.patch";
pub const WAITS_FOR_ALL: &str = "crates/quorum/mutants/decision-waits-for-all-nodes.patch";
/// A variant that would be right if it took more than a majority to decide.
const VARIANT: &str = "\
# More than a majority decides

Why it is right: more votes are safe, too.

--- a/src/votes.rs
+++ b/src/votes.rs
@@ -4,5 +4,5 @@

 /// Whether so many votes of so many nodes decide.
 pub fn is_decided(votes: usize, nodes: usize) -> bool {
-    votes >= majority(nodes)
+    votes > majority(nodes)
 }
";
pub const HANDOUT: &str = "crates/quorum/README.md";
pub const SPEC: &str = "spec/quorum.json";
pub const COURSE: &str = "spec/course.json";
const ERRATA: &str = "spec/errata.json";

/// Appends a hidden test to `majorities.rs`.
pub const ONE_MORE_TEST: Change = (
    HIDDEN_MAJORITIES,
    "\"more than half\");\n}\n",
    "\"more than half\");\n}\n\n\
     #[test]\nfn one_decides_alone() {\n    assert_eq!(majority(1), 1);\n}\n",
);

/// Lists the test of [`ONE_MORE_TEST`] under a criterion.
pub const LISTS_ONE_MORE_TEST: Change = (
    SPEC,
    "than_half\"]",
    "than_half\", \"majorities::one_decides_alone\"]",
);

/// Makes the public test reject the mutant [`WAITS_FOR_ALL`].
const PUBLIC_TEST_DECIDES: Change = (
    PUBLIC,
    "majority(3), 2",
    "crate::is_decided(majority(3), 3), true",
);

pub const STRICT: Change = (COURSE, r#""Quorum""#, r#""Quorum", "strict": true"#);

pub const BREACHES: &[Planted] = &[
    // Check 1: the reference scores 100.
    planted(
        "a_reference_that_fails_a_hidden_test",
        &[(HIDDEN_DECISIONS, "is_decided(2, 3)", "is_decided(1, 3)")],
        Expected::Check(1, "test decisions::a_majority_decides"),
        &["fails: two of three decide"],
    ),
    planted(
        "a_reference_that_fails_a_public_test",
        &[(PUBLIC, "majority(3), 2", "majority(3), 3")],
        Expected::Check(1, "public test first_steps::two_of_three_are_a_majority"),
        &["fails on the reference"],
    ),
    planted(
        "a_reference_that_does_not_compile",
        &[(
            REFERENCE_NODES,
            "counted.\n",
            "counted.\n\npub(crate) const FEWEST: usize = \"one\";\n",
        )],
        Expected::Check(1, "the reference"),
        &[
            "do not compile",
            "src/nodes.rs:3:",
            "expected `usize`, found `&str`",
        ],
    ),
    planted(
        "a_reference_that_breaks_its_contract",
        &[(REFERENCE_LIB, "pub use votes", "pub(crate) use votes")],
        Expected::Check(1, "the reference"),
        &["items of the contract are missing", "is_decided"],
    ),
    planted(
        "hidden_tests_that_do_not_compile",
        &[(HIDDEN_DECISIONS, "is_decided(2, 3)", "is_decided(2)")],
        Expected::Check(1, "the reference"),
        &["do not compile", "this function takes 2 arguments"],
    ),
    planted(
        "public_tests_that_do_not_compile",
        &[(PUBLIC, "majority(3)", "majority()")],
        Expected::Check(1, "the public tests"),
        &[
            "do not compile",
            "public/first_steps.rs:7: ",
            "`cargo test -p quorum` shows more",
        ],
    ),
    // Check 2: doing nothing earns nothing.
    planted(
        "a_test_that_passes_on_default_values",
        &[
            (HIDDEN_DECISIONS, "is_decided(2, 3)", "!is_decided(1, 3)"),
            (
                WAITS_FOR_ALL,
                "votes >= nodes.max(majority(nodes))",
                "votes * majority(nodes) > 0",
            ),
        ],
        Expected::Check(2, "test decisions::a_majority_decides"),
        &[
            "passes on the default-value stub, where `is_decided` returns `false`",
            "add a case that expects `true`",
        ],
    ),
    planted(
        "a_starter_that_does_not_compile",
        &[(
            REFERENCE_NODES,
            "counted.\n",
            "counted.\n\n// solution\n// starter: // given\n\
             // starter: pub const MOST: usize = \"many\";\n// end solution\n",
        )],
        Expected::Check(2, "the starter and the default-value stub"),
        &[
            "do not compile",
            "src/nodes.rs:",
            "expected `usize`, found `&str`",
        ],
    ),
    planted(
        "a_starter_that_builds_with_a_warning",
        &[(
            REFERENCE_NODES,
            "counted.\n",
            "counted.\n\n// solution\n// starter: // given\n// starter: fn spare() {}\n\
             // end solution\n",
        )],
        Expected::Check(2, "the starter"),
        &[
            "does not build cleanly",
            "src/nodes.rs:",
            "`spare` is never used",
        ],
    ),
    planted(
        "given_code_that_needs_a_private_field",
        &[(
            REFERENCE_LIB,
            "pub use votes",
            "pub struct Count {\n    nodes: usize,\n}\n\n// given\n\
             pub fn nodes_of(count: &Count) -> usize {\n    count.nodes\n}\n\npub use votes",
        )],
        Expected::Check(2, "the starter"),
        &["no field `nodes`", "as `// given`"],
    ),
    planted(
        "given_code_that_needs_what_students_do_not_get",
        &[(
            REFERENCE_NODES,
            "counted.\n",
            "counted.\n\n// given\npub fn most() -> usize {\n    most_of_all()\n}\n\n\
             fn most_of_all() -> usize {\n    7\n}\n",
        )],
        Expected::Check(2, "the starter and the default-value stub"),
        &["cannot be derived", "src/nodes.rs:5", "most_of_all"],
    ),
    // Check 3: the tests reject every mutant.
    planted(
        "a_mutant_that_is_right",
        &[(HALF_IS_A_MAJORITY, "nodes.div_ceil(2)", "(nodes + 2) / 2")],
        Expected::Check(3, "mutants/half-is-a-majority.patch"),
        &[
            "survives",
            "`majorities::a_majority_is_more_than_half` passes on it",
            "make the test detect the mistake",
        ],
    ),
    planted(
        "a_mutant_that_names_a_test_which_does_not_kill_it",
        &[(
            HALF_IS_A_MAJORITY,
            "than_half\n",
            "than_half, decisions::a_majority_decides\n",
        )],
        Expected::Check(3, "mutants/half-is-a-majority.patch"),
        &["survives", "`decisions::a_majority_decides` passes on it"],
    ),
    planted(
        "a_mutant_whose_lines_the_reference_no_longer_has",
        &[(
            WAITS_FOR_ALL,
            "-    votes >= majority",
            "-    votes > majority",
        )],
        Expected::Check(3, "mutants/decision-waits-for-all-nodes.patch"),
        &[
            "does not apply to the reference",
            "decision-waits-for-all-nodes.patch:10: hunk 1 of src/votes.rs",
            "no longer has the line `votes > majority(nodes)`",
            "--record decision-waits-for-all-nodes",
        ],
    ),
    planted(
        "a_mutant_that_is_not_a_patch",
        &[("crates/quorum/mutants/a-half.rs", "", "fn majority() {}")],
        Expected::Check(3, "mutants"),
        &["must be a patch", "--record NAME"],
    ),
    planted(
        "a_mutant_that_does_not_compile",
        &[(HALF_IS_A_MAJORITY, "nodes.div_ceil(2)", "nodes.half()")],
        Expected::Check(3, "mutants/half-is-a-majority.patch"),
        &["does not compile", "no method named `half`"],
    ),
    planted(
        "a_mutant_that_panics_where_a_test_should_notice",
        &[(
            HALF_IS_A_MAJORITY,
            "nodes.div_ceil(2)",
            "nodes.div_ceil(2) / usize::from(nodes != 4)",
        )],
        Expected::Check(3, "mutants/half-is-a-majority.patch"),
        &["ends in a panic inside src/", "`Dies by: panic`"],
    ),
    planted(
        "a_mutant_whose_header_cannot_be_read",
        &[(HALF_IS_A_MAJORITY, "What is wrong:", "Wrong:")],
        Expected::Check(3, "mutants"),
        &[
            "half-is-a-majority.patch:3: `Wrong: both",
            "belongs to no field",
        ],
    ),
    planted(
        "a_mutant_that_names_no_test",
        &[(HALF_IS_A_MAJORITY, "Killed by:", "Kills:")],
        Expected::Check(4, "mutants/half-is-a-majority.patch"),
        &[
            "names no test",
            "`cargo xtask verify quorum --update` proposes",
        ],
    ),
    // Check 4: every hidden test is needed to reject some mutant.
    planted(
        "a_hidden_test_that_no_mutant_needs",
        &[ONE_MORE_TEST, LISTS_ONE_MORE_TEST],
        Expected::Check(4, "test majorities::one_decides_alone"),
        &[
            "no mutant names it",
            "add such a mutant, or remove the test",
        ],
    ),
    planted(
        "a_hidden_test_that_the_grader_never_runs",
        &[(
            HIDDEN_MAJORITIES,
            "use crate::",
            "mod outer { mod inner { #[test] fn lost() {} } }\nuse crate::",
        )],
        Expected::Check(4, "hidden/majorities.rs:3"),
        &["never runs this test", "at the top level of its file"],
    ),
    // Check 5: spec, contract, tests and mutants agree.
    planted(
        "points_that_do_not_sum_to_a_hundred",
        &[(SPEC, "\"points\": 60", "\"points\": 50")],
        Expected::Check(5, "its spec"),
        &[
            "spec/quorum.json",
            "gives 90 points in total",
            "must sum to 100",
        ],
    ),
    planted(
        "a_quiz_whose_answer_is_none_of_the_choices",
        &[(SPEC, "\"answer\": 1", "\"answer\": 2")],
        Expected::Check(5, "its spec"),
        &[
            "How many of four nodes",
            "with choice 2, but it has only 2 choices, which are numbered from 0",
        ],
    ),
    planted(
        "a_concept_that_no_criterion_binds",
        &[(SPEC, "[\"1.b\"]", "[]")],
        Expected::Check(5, SPEC),
        &[
            "no criterion of `quorum` binds `1.b`",
            "add it to the `concepts`",
        ],
    ),
    planted(
        "concepts_of_an_unknown_exercise",
        &[("spec/concepts.json", "]}", "], \"lease\": [\"1.c\"]}")],
        Expected::Check(5, "spec/concepts.json"),
        &[
            "gives codes to `lease`, which is not an exercise",
            "did you mean `leases`?",
        ],
    ),
    planted(
        "a_hidden_test_that_no_criterion_lists",
        &[ONE_MORE_TEST],
        Expected::Check(5, "quorum"),
        &[
            "`majorities::one_decides_alone`",
            "earns no points",
            "list it under a criterion",
        ],
    ),
    planted(
        "a_criterion_that_lists_an_unknown_test",
        &[(SPEC, "a_majority_decides", "a_majority_decide")],
        Expected::Check(5, "quorum"),
        &[
            "names the test",
            "did you mean `decisions::a_majority_decides`?",
        ],
    ),
    planted(
        "a_file_of_tests_that_is_not_declared",
        &[("crates/quorum/hidden/mod.rs", "mod decisions;\n", "")],
        Expected::Check(5, "quorum"),
        &["crates/quorum/hidden/decisions.rs", "add `mod decisions;`"],
    ),
    planted(
        "a_mutant_that_names_an_unknown_test",
        &[(WAITS_FOR_ALL, "a_majority_decides", "the_majority_decides")],
        Expected::Check(4, "mutants/decision-waits-for-all-nodes.patch"),
        &[
            "which is not a hidden test",
            "did you mean `decisions::a_majority_decides`?",
        ],
    ),
    planted(
        "a_mistake_that_fails_the_core_and_passes_at_home",
        &[
            (COURSE, r#""Quorum""#, r#""Quorum", "core": true"#),
            PUBLIC_TEST_DECIDES,
        ],
        Expected::Check(5, "mutants/half-is-a-majority.patch"),
        &["but passes `check`", "add a public test or a story"],
    ),
    planted(
        "a_fatal_mutant_that_the_public_tests_of_a_strict_elective_miss",
        &[STRICT, PUBLIC_TEST_DECIDES],
        Expected::Check(5, "mutants/half-is-a-majority.patch"),
        &["but passes `check`", "add a public test or a story"],
    ),
    planted(
        "a_place_that_is_still_to_be_filled_in",
        &[(
            PUBLIC,
            "Enough to start with.",
            "FILL IN: what it is about.",
        )],
        Expected::Check(5, "quorum"),
        &[
            "has places that you must fill in",
            "crates/quorum/public/first_steps.rs:1: ",
        ],
    ),
    planted(
        "a_generated_file_that_is_out_of_date",
        &[("README.md", "10 min", "20 min")],
        Expected::Check(5, "README.md"),
        &["is out of date; run `cargo xtask generate`"],
    ),
    planted(
        "modules_that_do_not_belong_to_their_proto_files",
        &[(
            "crates/quorum/proto/votes.proto",
            "",
            "syntax = \"proto3\"; message Vote { uint64 term = 1; }",
        )],
        Expected::Check(5, "crates/quorum/proto/digest"),
        &["is out of date; run `cargo xtask generate`"],
    ),
    // Check 6: the handout and the reference are complete and readable.
    planted(
        "a_handout_without_its_task",
        &[(HANDOUT, "## 1. Context and task", "## Task")],
        Expected::Check(6, HANDOUT),
        &["there is no section 1", "add `## 1. Context and task`"],
    ),
    planted(
        "a_usage_example_that_does_not_compile",
        &[(
            HANDOUT,
            "is_decided(majority(5), 5)",
            "is_decided(majority(5))",
        )],
        Expected::Check(6, "crates/quorum/README.md:47"),
        &[
            "the usage example does not compile",
            "this function takes 2 arguments",
        ],
    ),
    planted(
        "a_usage_example_that_is_not_rust",
        &[(
            HANDOUT,
            "assert!(is_decided(majority(5), 5));",
            "let = majority(5);",
        )],
        Expected::Check(6, "crates/quorum/README.md:47"),
        &["the usage example is not Rust"],
    ),
    planted(
        "a_usage_example_that_fails",
        &[(
            HANDOUT,
            "is_decided(majority(5), 5)",
            "is_decided(majority(5), 9)",
        )],
        Expected::Check(6, "crates/quorum/README.md:44"),
        &["the usage example fails"],
    ),
    planted(
        "a_handout_that_names_a_missing_file",
        &[(HANDOUT, "`src/lib.rs`", "`src/quorum.rs`")],
        Expected::Check(6, "crates/quorum/README.md:19"),
        &[
            "names `src/quorum.rs`, which does not exist",
            "name a file by its path",
        ],
    ),
    planted(
        "a_prototype_that_is_not_the_contract",
        &[(HANDOUT, "majority(nodes: usize)", "majority(nodes: u64)")],
        Expected::Check(6, "crates/quorum/README.md:23"),
        &[
            "where the contract says `pub fn majority(nodes: usize) -> usize;`",
            "copy the contract",
        ],
    ),
    planted(
        "modules_that_form_a_cycle",
        &[(
            REFERENCE_NODES,
            "counted.\n",
            "counted.\n\nuse crate::votes::is_decided as _;\n",
        )],
        Expected::Check(14, "the reference"),
        &[
            "src/nodes.rs:3: `nodes` uses `votes`",
            "src/votes.rs:3: `votes` uses `nodes`",
            "move what they share into a module that uses neither",
        ],
    ),
    // Check 7: the errata name every difference.
    planted(
        "a_difference_that_no_erratum_names",
        &[(ERRATA, "[\"is_decided\"]", "[]")],
        Expected::Check(7, ERRATA),
        &[
            "`is_decided` of the contract differs",
            "add an erratum that says why",
        ],
    ),
    planted(
        "an_erratum_about_what_is_no_longer_different",
        &[(ERRATA, "[\"is_decided\"]", "[\"is_decided\", \"majority\"]")],
        Expected::Check(7, ERRATA),
        &[
            "erratum `quorum-1` names `majority`",
            "is the same in the contract and the syllabus",
            "remove it from `items`",
        ],
    ),
    planted(
        "an_erratum_about_an_unknown_exercise",
        &[(
            ERRATA,
            "\n]",
            ",\n  {\"id\": \"l-1\", \"exercise\": \"lease\", \"syllabus\": \"a\", \"why\": \"b\", \
             \"correction\": \"c\", \"items\": []}\n]",
        )],
        Expected::Check(7, ERRATA),
        &[
            "erratum `l-1` is about `lease`, which is not an exercise",
            "did you mean `leases`?",
        ],
    ),
    // Check 8: repeated runs agree.
    Planted {
        repeat: 3,
        ..planted(
            "a_test_that_passes_only_with_the_default_seed",
            &[(
                HIDDEN_DECISIONS,
                "    assert!",
                "    let seed = std::env::var(\"SPLITBRAIN_SEED\");\n    \
                 assert_eq!(seed.as_deref(), Ok(\"tiny\"), \"luck\");\n    assert!",
            )],
            Expected::Check(8, "test decisions::a_majority_decides"),
            &[
                "fails in 2 of 3 rounds",
                "luck",
                "`cargo xtask grade quorum --seed ",
            ],
        )
    },
    // No check can run.
    planted(
        "a_dependency_that_cannot_be_built",
        &[
            (
                "crates/quorum/Cargo.toml",
                "edition = \"2024\"\n",
                "edition = \"2024\"\n\n[dependencies]\nlost = { path = \"../lost\" }\n",
            ),
            (SPEC, "\"dependencies\": []", "\"dependencies\": [\"lost\"]"),
        ],
        Expected::GraderError,
        &["quorum", "lost"],
    ),
    // Check 9: a mistake costs what its mutant says.
    planted(
        "a_mistake_that_must_fail_the_exercise_and_does_not",
        &[
            (SPEC, "\"passing_score\": 70", "\"passing_score\": 50"),
            (WAITS_FOR_ALL, "decides\n", "decides\nCosts: fails\n"),
        ],
        Expected::Check(9, "mutants/decision-waits-for-all-nodes.patch"),
        &[
            "`Costs: fails`, but a submission that fails the tests it names keeps 60 points",
            "make the rule that it breaks essential in spec/quorum.json",
        ],
    ),
    planted(
        "a_serious_mistake_that_costs_next_to_nothing",
        &[
            (SPEC, "\"points\": 60", "\"points\": 95"),
            (SPEC, "\"points\": 40", "\"points\": 5"),
            (WAITS_FOR_ALL, "decides\n", "decides\nCosts: serious\n"),
        ],
        Expected::Check(9, "mutants/decision-waits-for-all-nodes.patch"),
        &["keeps 95 points", "give their criterion more points"],
    ),
    planted(
        "a_slight_mistake_whose_tests_are_worth_more",
        &[
            (SPEC, "\"passing_score\": 70", "\"passing_score\": 50"),
            (WAITS_FOR_ALL, "decides\n", "decides\nCosts: slight\n"),
        ],
        Expected::Check(9, "mutants/decision-waits-for-all-nodes.patch"),
        &["should say `Costs: serious`"],
    ),
    // Check 15: each essential rule has its mutant.
    planted(
        "an_essential_rule_that_no_mutant_breaks",
        &[(
            SPEC,
            "  \"criteria\": [",
            "  \"essential_rules\": [{ \"rule\": \"Two of three decide.\", \"tests\": \
             [\"decisions\"] }],\n  \"criteria\": [",
        )],
        Expected::Check(15, "spec/quorum.json"),
        &["breaks the essential rule \"Two of three decide.\"; add such a mutant"],
    ),
    planted(
        "a_mutant_whose_report_would_name_another_rule",
        &[
            (
                SPEC,
                "  \"criteria\": [",
                "  \"essential_rules\": [{ \"rule\": \"Half is not enough.\", \"tests\": \
                 [\"majorities\"] }],\n  \"criteria\": [",
            ),
            (HALF_IS_A_MAJORITY, "half\n\n", "half\nCosts: fails\n\n"),
            (
                WAITS_FOR_ALL,
                "decides\n",
                "decides\nBreaks: half is not\nCosts: fails\n",
            ),
        ],
        Expected::Check(15, "mutants/decision-waits-for-all-nodes.patch"),
        &["\"Half is not enough.\", but names none of its tests"],
    ),
    // Check 10: the handout stays within its word limit.
    planted(
        "a_handout_that_exceeds_its_word_limit",
        &[(
            SPEC,
            "  \"quiz\": [",
            "  \"handout_words\": 50,\n  \"quiz\": [",
        )],
        Expected::Check(10, HANDOUT),
        &[
            "words, but at most 50 are allowed",
            "drop rules that only a test needs",
        ],
    ),
    // Check 11: no test requires something that the handout leaves open.
    planted(
        "a_test_that_asks_for_what_the_handout_leaves_open",
        &[(
            "crates/quorum/honest/more-than-a-majority.patch",
            "",
            VARIANT,
        )],
        Expected::Check(11, "honest/more-than-a-majority.patch"),
        &[
            "fails test `decisions::a_majority_decides`",
            "change the test to accept this variant",
        ],
    ),
    // Check 12: the survivors among the generated mutants are explained.
    planted(
        "an_explanation_that_misquotes_the_handout",
        &[(
            "crates/quorum/mutants/survivors.txt",
            "",
            "f: `1` becomes `2`: unspecified: \"any number will do\": it is 2",
        )],
        Expected::Check(12, "mutants/survivors.txt"),
        &["the handout does not say \"any number will do\""],
    ),
    // Check 13: public tests tell a student enough.
    planted(
        "a_public_assertion_without_a_message",
        &[(PUBLIC, ", \"the majority of three\"", "")],
        Expected::Check(13, "public/first_steps.rs:7"),
        &["the assertion has no message", "says what was expected"],
    ),
];

const fn planted(
    name: &'static str,
    changes: &'static [Change],
    expected: Expected,
    says: &'static [&'static str],
) -> Planted {
    Planted {
        name,
        changes,
        repeat: 1,
        expected,
        says,
    }
}
