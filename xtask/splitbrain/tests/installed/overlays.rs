//! Tests that overlays apply to later runs, and that the reference must pass their tests.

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
fn a_changed_overlay_keeps_earlier_grades_open_until_they_are_regraded() {
    let school = School::new();
    school.write("hw1/ada/quorum/src/lib.rs", WRONG);
    school.write("hw2/ada/leases/src/lib.rs", WRONG);
    weigh(&school, "ours", "quorum", 30);
    school.grade("quorum --class hw1 --overlay ours", "", &["ada 30"]);

    // Add a spec for the next exercise to the overlay, and change the first exercise's spec.
    weigh(&school, "ours", "leases", 20);
    weigh(&school, "ours", "quorum", 35);
    let differs = "ada (ada), quorum: your spec or overlay has changed";
    for overlay in ["", " --overlay ours"] {
        school.check(
            &format!("grade --class hw2 --csv all.csv{overlay}"),
            1,
            differs,
        );
        assert_eq!(
            school.rows("all.csv", &["points of 100", "so far"]),
            [",35", "20,"]
        );
    }

    std::fs::rename(school.path("ours"), school.path("moved")).unwrap();
    school.check("grade --class hw1", 2, "ours");
    school.write(
        "class.toml",
        &school.read("class.toml").replace("ours", "moved"),
    );
    school.grade(
        "--class hw1",
        "Nothing needs your attention",
        &["ada 35", "ada 20"],
    );

    // Another overlay for one exercise leaves the other with its own.
    std::fs::create_dir(school.path("none")).unwrap();
    school.grade(
        "quorum --class hw1 --overlay none",
        "",
        &["ada 60", "ada 20"],
    );
}

#[test]
fn a_single_spec_does_not_replace_an_overlay_with_tests() {
    let school = School::new();
    school.write("hw/ada/quorum/src/lib.rs", RIGHT);
    add_test(&school, "assert_eq!(crate::majority(5), 3);");
    school.grade("--class hw --overlay ours", "", &["ada 100"]);
    school.write("quorum.json", r#"{"passing_score": 50}"#);
    let says = "does not have the same spec";
    school.check("grade --class hw --spec quorum.json", 2, says);

    // The rules cannot drop the tests either, but they can name the overlay's own spec.
    let rules = "overlay = 'ours'\nexercises.quorum.spec = 'quorum.json'";
    school.write("class.toml", rules);
    school.check("grade --class hw", 2, says);
    school.write("class.toml", &rules.replace("'quorum", "'ours/quorum"));
    for words in ["--class hw --overlay ours", "--class hw"] {
        school.grade(words, "from earlier runs", &["ada 100"]);
    }
}

#[test]
fn a_merge_needs_the_overlay_of_its_shards_and_a_shard_knows_who_is_in_the_others() {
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
        school.succeed(&words);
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

    let merge = "--class hw --roster list.csv --results-of 1.db --results-of 2.db";
    school.check(
        &format!("grade {merge}"),
        2,
        "was graded with a spec or an overlay",
    );
    school.grade(
        &format!("{merge} --overlay ours"),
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
    school.write("class.toml", "");
    school.grade("--class hw", "Nothing needs your attention", &["ada 100"]);

    add_test(&school, "crate::minority(5);");
    school.check(
        "grade --submission hw/ada --overlay ours",
        3,
        "ours/quorum/house_rules.rs:3",
    );
}
