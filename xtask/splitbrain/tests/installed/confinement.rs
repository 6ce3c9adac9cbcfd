//! What is graded, and what is refused, on a machine without namespaces.

use std::process::Output;

use crate::check;
use crate::school::Namespaces::{Allowed, Refused};
use crate::school::{RIGHT, School, WRONG};

const REFUSAL: &str = "The tests of `leases` open sockets, so they need the sandbox profile `full`";
const NOTE: &str = "note: submissions run in the sandbox profile `contained`";

/// Runs `splitbrain` on a machine that refuses namespaces.
fn run_refused(school: &School, words: &str) -> Output {
    let mut command = school.command(Refused, "splitbrain");
    command.args(words.split(' ')).output().unwrap()
}

#[test]
#[ignore = "needs unshare and user namespaces"]
fn a_class_needs_only_the_confinement_of_its_own_exercises() {
    let school = School::new();
    school.write("hw/ada/quorum/src/lib.rs", RIGHT);
    let output = run_refused(&school, "grade --class hw --csv a.csv");
    check(&output, 0, NOTE);
    assert_eq!(school.points("a.csv"), ["ada 100"]);

    school.write("hw/bob/leases/src/lib.rs", WRONG);
    let refused = run_refused(&school, "grade --class hw --csv b.csv");
    check(&refused, 3, REFUSAL);
    check(&refused, 3, "sysctl -w user.max_user_namespaces");
    assert!(!school.path("b.csv").exists(), "no table with gaps");
}

#[test]
#[ignore = "needs unshare and user namespaces"]
fn stored_results_need_no_sandbox_but_a_new_hand_in_does() {
    let school = School::new();
    school.write("hw/ada/leases/src/lib.rs", RIGHT);
    school.write("hw/bob/leases/src/lib.rs", WRONG);
    for part in [1, 2] {
        let words = format!("grade --class hw --shard {part}/2 --gradebook {part}.db");
        school.succeed(&words);
    }
    let incomplete = run_refused(&school, "grade --class hw --results-of 1.db");
    check(&incomplete, 3, "Name the gradebooks of all shards");

    for words in ["--results-of 1.db --results-of 2.db ", ""] {
        let output = run_refused(&school, &format!("grade --class hw {words}--csv all.csv"));
        check(&output, 0, "");
        assert_eq!(String::from_utf8_lossy(&output.stderr), "");
        assert_eq!(school.points("all.csv"), ["ada 100", "bob 60"]);
    }

    school.write("hw/bob/leases/src/lib.rs", &WRONG.replace("false", "true"));
    check(&run_refused(&school, "grade --class hw"), 3, REFUSAL);
}

#[test]
#[ignore = "needs unshare and user namespaces"]
fn one_submission_and_a_student_s_tests_follow_the_same_rule() {
    let school = School::new();
    school.write("ada/quorum/src/lib.rs", RIGHT);
    let output = run_refused(&school, "grade --submission ada");
    check(&output, 0, "sandbox: contained");
    check(&output, 0, NOTE);

    school.write("ada/leases/src/lib.rs", RIGHT);
    school.write("tests.rs", "#[test]\nfn nothing() {}\n");
    for words in [
        "grade --submission ada",
        "grade EX01 --submission ada",
        "grade leases --tests tests.rs",
    ] {
        check(&run_refused(&school, words), 3, REFUSAL);
    }
    // The reference is trusted, so it needs no sandbox.
    check(&run_refused(&school, "grade leases"), 0, "100 of 100");
}

/// Imitates a Docker or Kubernetes container that allows namespaces: part of `/proc` is masked, and
/// the user is not root and has no capabilities.
#[test]
#[ignore = "needs unshare and user namespaces"]
fn the_profile_full_works_in_a_container() {
    let school = School::new();
    school.write("ada/src/lib.rs", RIGHT);
    let container = "mount --bind /dev/null /proc/version && \
                     exec unshare --user --map-user=1000 --map-group=1000 setpriv --no-new-privs \
                     splitbrain grade leases --submission ada";
    let mut command = school.command(Allowed, "unshare");
    command.args(["--user", "--map-root-user", "--mount"]);
    let output = command.args(["sh", "-c", container]).output().unwrap();
    check(&output, 0, "100 of 100 points");
    check(&output, 0, "sandbox: full");
}

#[test]
fn a_part_with_only_badly_named_hand_ins_does_not_stop_the_merge() {
    let school = School::new();
    school.write("hw/ada/src/lib.rs", RIGHT);
    school.check(
        "grade --class hw --shard 1/2",
        1,
        "no folder in the submission is named after an exercise",
    );
    school.check("grade --class hw", 2, "name the exercise");
}
