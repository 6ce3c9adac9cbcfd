//! Tests that the gradebook remembers overlays, and that the reference must pass their tests.

use crate::school::{RIGHT, School, WRONG};

/// Writes an overlay in which the tests of `majority` in `exercise` are worth `points`, which is
/// what [`WRONG`] earns.
fn weigh(school: &School, folder: &str, exercise: &str, points: u32) {
    let spec = school.read(&format!("spec/{exercise}.json"));
    let spec = spec.replace("\"points\": 40", &format!("\"points\":{}", 100 - points));
    let spec = spec.replace("\"points\": 60", &format!("\"points\":{points}"));
    school.write(&format!("{folder}/{exercise}.json"), &spec);
}

/// Adds a test to the overlay `ours`, and to the criterion that is worth 40 points.
fn add_test(school: &School, body: &str) {
    school.write(
        "ours/quorum/house_rules.rs",
        &format!("#[test]\nfn five() {{\n    {body}\n}}\n"),
    );
    let test = "\"decisions::a_majority_decides\"";
    let spec = school.read("spec/quorum.json");
    school.write(
        "ours/quorum.json",
        &spec.replace(test, &format!("{test}, \"house_rules::five\"")),
    );
}

#[test]
fn a_changed_overlay_affects_earlier_grades_only_when_they_are_regraded_with_it() {
    let school = School::new();
    school.write("hw1/ada/quorum/src/lib.rs", WRONG);
    school.write("hw2/ada/leases/src/lib.rs", WRONG);
    weigh(&school, "ours", "quorum", 30);
    school.grade("quorum --class hw1 --overlay ours", "", &["ada 30"]);

    // Add a spec for the next exercise to the overlay, and change the first exercise's spec.
    weigh(&school, "ours", "leases", 20);
    weigh(&school, "ours", "quorum", 35);
    let differs = "differs from what `quorum` was graded with";
    for overlay in ["", " --overlay ours"] {
        school.check(
            &format!("grade --class hw2 --csv all.csv{overlay}"),
            1,
            differs,
        );
        assert_eq!(
            school.rows("all.csv", &["points of 100", "so far"]),
            [",30", "20,"]
        );
    }

    std::fs::rename(school.path("ours"), school.path("moved")).unwrap();
    school.check("correct ada leases 90 --reason oral", 0, "90 of 100");
    school.grade("--class hw1", "the gradebook's copy", &["ada 30", "ada 90"]);
    school.grade(
        "--class hw1 --overlay moved",
        "30 of 100 before, now 35",
        &["ada 35", "ada 90"],
    );
    std::fs::create_dir(school.path("none")).unwrap();
    school.grade(
        "--class hw1 --overlay none",
        "without an overlay",
        &["ada 60", "ada 90"],
    );
}

#[test]
fn a_single_spec_does_not_replace_an_overlay_with_tests() {
    let school = School::new();
    school.write("hw/ada/quorum/src/lib.rs", RIGHT);
    add_test(&school, "assert_eq!(crate::majority(5), 3);");
    school.grade("--class hw --overlay ours", "", &["ada 100"]);
    school.write("quorum.json", r#"{"passing_score": 50}"#);
    school.check(
        "grade --class hw --spec quorum.json",
        2,
        "which --spec would drop",
    );

    // The rules cannot drop the tests either, but they can name the overlay's own spec.
    school.write("class.toml", "exercises.quorum.spec = 'quorum.json'");
    school.check("grade --class hw", 1, "beside your tests");
    school.check(
        "grade --class hw --overlay ours",
        2,
        "does not have the same spec",
    );
    school.write("class.toml", "exercises.quorum.spec = 'ours/quorum.json'");
    for words in ["--class hw --overlay ours", "--class hw"] {
        school.grade(words, "graded with the overlay", &["ada 100"]);
    }
}

#[test]
fn a_gradebook_without_a_copy_asks_once_for_the_overlay_that_its_results_name() {
    let school = School::new();
    school.write("hw1/ada/quorum/src/lib.rs", WRONG);
    school.write("hw2/ada/leases/notes.txt", "");
    weigh(&school, "ours", "quorum", 30);
    school.grade("--class hw1 --overlay ours", "", &["ada 30"]);
    // Imitate a gradebook migrated from format 2, which names the overlay only in its results.
    let gradebook = rusqlite::Connection::open(school.path("gradebook.db")).unwrap();
    let forget = "DELETE FROM overlay; INSERT INTO unknown_overlay VALUES ('quorum', 'ours')";
    gradebook.execute_batch(forget).unwrap();

    school.check(
        "grade leases --class hw2",
        2,
        "`quorum` was graded with the overlay",
    );
    for words in ["leases --class hw2 --overlay ours", "leases --class hw2"] {
        school.grade(words, "", &["ada 30", "ada 0"]);
    }
}

#[test]
fn a_merge_takes_the_overlay_of_its_shards_and_a_shard_knows_who_is_in_the_others() {
    let school = School::new();
    school.write("hw/ada/quorum/src/lib.rs", RIGHT);
    school.write("hw/bob/quorum/src/lib.rs", WRONG);
    school.write("list.csv", "name,username\nAda,ada\nBob,bob\nCy,cy\n");
    add_test(&school, "assert_eq!(crate::majority(5), 3);");
    let class = "grade --class hw --roster list.csv";
    for part in [1, 2] {
        let words = format!(
            "{class} --overlay ours --shard {part}/2 --gradebook {part}.db --csv {part}.csv \
             --html {part}.html"
        );
        school.check(&words, 0, "submitted nothing (1)");
    }
    let table = school.read("1.csv");
    for row in [
        "\nBob,,,bob,,quorum,,100,,,in another shard,",
        "\nCy,,,cy,,quorum,,100,,no,nothing handed in,",
    ] {
        assert!(table.contains(row), "{table}");
    }
    let page = school.read("1.html");
    assert!(page.contains("<td>cy</td>") && !page.contains("<td>bob</td>"));

    weigh(&school, "other", "quorum", 30);
    school.succeed(&format!(
        "{class} --overlay other --shard 1/2 --gradebook 3.db"
    ));
    school.check(
        &format!("{class} --results-of 3.db --results-of 2.db"),
        2,
        "different overlays for `quorum`",
    );

    std::fs::remove_dir_all(school.path("ours")).unwrap();
    let merge = "--class hw --roster list.csv --results-of 1.db --results-of 2.db";
    school.grade(
        merge,
        "2 of them from earlier runs",
        &["Ada 100", "Bob 80", "Cy "],
    );
}

#[test]
fn a_test_that_the_reference_fails_costs_no_student_a_point() {
    let school = School::new();
    school.write("hw/ada/quorum/src/lib.rs", RIGHT);
    school.grade("--class hw", "", &["ada 100"]);
    add_test(&school, "assert_eq!(crate::majority(5), 4, \"mistyped\");");
    let fails = "the reference solution fails `house_rules::five`";
    school.check("grade --submission hw/ada --overlay ours", 3, fails);
    school.check("grade --class hw --overlay ours", 3, fails);
    school.check("grade quorum --overlay ours", 3, "mistyped");
    // The faulty overlay is not remembered.
    school.grade("--class hw", "Nothing needs your attention", &["ada 100"]);

    add_test(&school, "crate::minority(5);");
    school.check(
        "grade --submission hw/ada --overlay ours",
        3,
        "ours/quorum/house_rules.rs:3",
    );
}
