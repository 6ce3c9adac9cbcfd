//! Tests an instructor's own weights and seed, from the handout to the gradebook.

use crate::school::{RIGHT, School, WRONG};

/// Under this spec, [`WRONG`] earns 30 points instead of 60.
const WEIGHTS: &str = r#"{"passing_score": 85, "criteria": {"majorities": 30, "decisions": 70}}"#;
/// Leaves out the only criterion that [`WRONG`] fails, although it has an essential rule.
const WITHOUT_DECISIONS: &str = r#"{
    "criteria": {"majorities": 100, "decisions": 0},
    "essential_rules": [{"rule": "Only a majority decides.", "tests": ["decisions"]}]
}"#;

/// Returns a spec with a pass mark of 50, an essential rule that [`WRONG`] breaks, and more
/// `fields`.
fn strict_spec(fields: &str) -> String {
    let rule = r#"{"rule": "Only a majority decides.", "tests": ["decisions"]}"#;
    format!(r#"{{{fields} "passing_score": 50, "essential_rules": [{rule}]}}"#)
}

fn school_with_two_weeks() -> School {
    let school = School::new();
    school.write("hw1/ada/quorum/src/lib.rs", WRONG);
    school.write("hw2/ada/leases/src/lib.rs", WRONG);
    school
}

#[test]
fn a_spec_applies_to_its_exercise_until_its_line_is_removed() {
    let school = school_with_two_weeks();
    school.write("ours.json", WEIGHTS);
    school.succeed("grade quorum --class hw1 --spec ours.json");
    school.grade("--class hw2", "", &["ada 30", "ada 60"]);

    std::fs::remove_file(school.path("ours.json")).unwrap();
    school.check("grade --class hw1", 2, "ours.json");
    school.write("class.toml", "");
    school.grade("--class hw1", "", &["ada 60", "ada 60"]);
}

#[test]
fn the_rules_name_the_spec_for_grading_and_for_the_final_marks() {
    const SCHEME: &str = "[final]\ngroups = [{ weight = 100, items = ['quorum'] }]\n";
    let school = School::new();
    school.write("term/hw/ada/src/lib.rs", WRONG);
    school.write("term/list.csv", "name,username\nAda,ada\n");
    school.write("term/class.toml", SCHEME);
    school.write("term/quorum.json", WEIGHTS);
    let grade = "grade quorum --class term/hw --roster term/list.csv --csv all.csv";
    let marks = "grade --final marks.csv --gradebook term/gradebook.db";
    for words in [grade, marks] {
        school.check(words, 1, "add `spec = \"quorum.json\"` under");
    }

    let rules = format!("exercises.quorum.spec = 'quorum.json'\n{SCHEME}");
    school.write("term/class.toml", &rules);
    school.check(grade, 0, "60 of 100 before, now 30");
    let close = "close quorum --class term/class.toml";
    school.succeed(close);
    school.check(marks, 0, "Nothing needs your attention");

    // An edit counts only once the exercise is graded again.
    school.write("term/quorum.json", &strict_spec(""));
    let output = school.check(marks, 1, "your spec or overlay has changed");
    assert!(output.contains("30 of 100 before, now 49"), "{output}");
    school.succeed(grade);
    assert_eq!(school.points("all.csv"), ["Ada 49"]);

    school.write("term/quorum.json", &strict_spec(r#""essential_cap": 25,"#));
    let output = school.check(grade, 0, "49 of 100 before, now 25");
    assert!(output.contains("earlier run"), "{output}");
    school.succeed(close);
    school.check(marks, 0, "median 25 of");
}

#[test]
fn a_hang_in_a_criterion_without_points_takes_no_time_from_the_others() {
    let school = School::new();
    school.write("ours.json", WITHOUT_DECISIONS);
    let hangs = WRONG.replace("false", "loop { std::thread::park() }");
    school.write("hw/ada/lib.rs", &hangs);
    let words = "quorum --class hw --spec ours.json --limit 1";
    school.grade(words, "", &["ada 100"]);
}

#[test]
fn a_criterion_without_points_affects_neither_the_grade_nor_the_reports() {
    let school = school_with_two_weeks();
    school.write("ours.json", WITHOUT_DECISIONS);
    for format in ["terminal", "html", "markdown", "junit", "gradescope"] {
        let words = format!("grade quorum --submission hw1/ada --spec ours.json --format {format}");
        let report = school.check(&words, 0, "majorities");
        assert!(!report.contains("decisions"), "{report}");
    }

    // The findings of an earlier run must not come back from the gradebook.
    let class = "grade quorum --class hw1 --html class.html --csv all.csv";
    school.succeed(class);
    assert!(school.read("class.html").contains("a majority decides"));
    school.succeed(&format!("{class} --spec ours.json"));
    assert!(!school.read("class.html").contains("a majority decides"));
    assert_eq!(school.points("all.csv"), ["ada 100"]);
}

#[test]
fn a_workspace_keeps_each_exercises_rubric_through_updates() {
    let school = School::new();
    for name in ["quorum", "leases"] {
        let path = format!("crates/{name}/README.md");
        let points = "\n<!-- generated: points -->\n<!-- end generated -->\n";
        school.write(&path, &(school.read(&path) + points));
    }
    school.write("first.json", WEIGHTS);
    school.write("second.json", WITHOUT_DECISIONS);
    school.write("ours/leases.json", WITHOUT_DECISIONS);
    let workspace = tempfile::tempdir().unwrap();
    let to = workspace.path().display();
    for words in [
        "quorum --spec first.json",
        "leases --spec second.json",
        "leases --overlay ours",
        "quorum",
    ] {
        school.check(
            &format!("export {words} --to {to}"),
            0,
            "first.json for quorum",
        );
    }

    for (name, expected) in [
        ("quorum", "| 70 |\n\nYou pass with 85 of 100 points."),
        (
            "leases",
            "| 0 (not graded) |\n\nYou pass with 70 of 100 points.",
        ),
        ("leases", "not essential in your class"),
    ] {
        let handout = school.read(&format!("{to}/crates/{name}/README.md"));
        assert!(handout.contains(expected), "{expected} is not in {handout}");
    }

    // The workspace remembers the rules, and so sees a spec that is added to them later.
    school.write("term/class.toml", "");
    school.succeed(&format!("export --to {to} --rules term/class.toml"));
    school.write("term/class.toml", "exercises.quorum.spec = 'a.json'");
    school.write("term/a.json", &strict_spec(r#""essential_cap": 25,"#));
    school.check(&format!("export --to {to}"), 0, "of 50 instead of 85");
    let handout = school.read(&format!("{to}/crates/quorum/README.md"));
    assert!(handout.contains("at most 25 of 100 points"), "{handout}");

    let rules = "exercises.quorum.by-hand = { 'a|b' = 30 }\nchecks.oral.exercises = ['quorum']";
    school.write("term/class.toml", rules);
    school.succeed(&format!("export --to {to}"));
    let handout = school.read(&format!("{to}/crates/quorum/README.md"));
    for expected in [
        "| the tests above | 70 |\n| a\\|b, marked by hand | 30 |",
        "pass a check (oral).** If you fail or miss it, this exercise counts as 0.",
    ] {
        assert!(handout.contains(expected), "{expected} is not in {handout}");
    }
}

#[test]
fn an_export_refuses_rules_that_it_would_not_follow() {
    let school = School::new();
    let outside = tempfile::tempdir().unwrap();
    let to = outside.path().join("exported");
    let refuses = |says: &str| {
        for flag in ["--to", "--gradescope"] {
            school.check(&format!("export quorum {flag} {}", to.display()), 2, says);
            assert!(!to.exists(), "`{flag}` has written something");
        }
    };
    school.write("quorum.json", WEIGHTS);
    school.write("class.toml", "exercises.quorum.due = 19.10.2026");
    refuses("class.toml");
    school.write("class.toml", "exercises.quorom.spec = 'quorum.json'");
    refuses("quorom");
    school.write("class.toml", "");
    refuses("`spec = \"quorum.json\"` under [exercises.quorum]");

    school.write("class.toml", "exercises.quorum.spec = 'quorum.json'");
    let mistyped = r#"{"essential_rules": [{"rule": "Ours.", "tests": ["decisons"]}]}"#;
    school.write("quorum.json", mistyped);
    refuses("did you mean `decisions`?");
}

#[test]
fn nothing_is_graded_or_exported_from_an_edited_reference() {
    let school = school_with_two_weeks();
    let released = school.read("crates/quorum/src/lib.rs");
    school.write("crates/quorum/src/lib.rs", WRONG);

    for words in [
        "grade quorum",
        "grade quorum --submission hw1/ada --output written",
        "grade --submission hw1/ada --output written",
        "grade quorum --tests hw1/ada",
        "grade-own quorum hw1/ada/quorum/src written",
        "grade --class hw1 --csv written",
        "exam quorum --roster list.csv --to written",
        "export quorum --gradescope written",
        "export --to written",
    ] {
        school.check(words, 3, "git stash push crates/quorum/src");
        for file in ["written", "gradebook.db"] {
            assert!(!school.path(file).exists(), "`{words}` has written {file}");
        }
    }
    school.grade("leases --class hw2", "", &["ada 60"]);

    school.write("crates/quorum/src/lib.rs", &released);
    school.grade("quorum --class hw1", "", &["ada 60", "ada 60"]);
}

#[test]
fn a_private_seed_applies_to_later_runs_but_not_to_earlier_exercises() {
    let school = school_with_two_weeks();
    school.succeed("grade --class hw1");
    let first = school.check("grade leases --class hw2 --seed autumn", 0, "seed.toml");
    assert!(!first.contains("autumn"), "{first}");

    // Only results from the same seed are reused.
    school.check("grade --class hw2", 0, "earlier run");
    school.check("grade --class hw1", 0, "earlier run");
    let changed = school.check("grade leases --class hw2 --seed other", 0, "seed.toml");
    assert!(!changed.contains("earlier run"), "{changed}");
    school.has("seed.toml", &["seed = \"other\"", "quorum = \"\""]);
}

#[test]
fn a_merge_needs_the_seed_of_its_shards_and_passes_it_on() {
    let school = school_with_two_weeks();
    school.write("hw1/bob/quorum/src/lib.rs", RIGHT);
    for part in [1, 2] {
        let shard = format!("--shard {part}/2 --seed a --gradebook a{part}.db");
        school.succeed(&format!("grade --class hw1 {shard}"));
    }

    let merge = "grade --class hw1 --results-of a1.db --results-of a2.db";
    school.check(merge, 2, "was graded with a private seed");
    school.check(
        &format!("{merge} --seed a"),
        0,
        "2 of them from earlier runs",
    );
    school.check("grade --class hw1", 0, "2 of them from earlier runs");
    school.has("seed.toml", &["seed = \"a\""]);
}

#[test]
fn a_misnamed_folder_leaves_no_student_behind_once_it_is_renamed() {
    let school = School::new();
    school.write("hw/ada_hw1/src/lib.rs", RIGHT);
    school.write("list.csv", "name,username\nAda,ada\n");
    let grade = "grade quorum --class hw --roster list.csv";
    school.check(grade, 1, "rename it to one of");

    std::fs::rename(school.path("hw/ada_hw1"), school.path("hw/ada")).unwrap();
    school.check(grade, 0, "Nothing needs your attention");
    let gradebook = gradebook::Gradebook::open(&school.path("gradebook.db")).unwrap();
    assert_eq!(gradebook.students().unwrap().len(), 1);
}

#[test]
fn no_output_replaces_a_file_inside_an_input_folder() {
    let school = school_with_two_weeks();
    school.write("ours/quorum.json", WEIGHTS);
    school.succeed("grade --class hw1 --overlay ours");
    let source = "hw1/ada/quorum/src/lib.rs";
    for (words, file) in [
        ("grade quorum --submission hw1/ada --output", source),
        ("grade --class hw1 --csv", source),
        ("grade quorum --output", "spec/quorum.json"),
        ("grade quorum --overlay ours --output", "ours/quorum.json"),
        ("grade --spec ours/quorum.json --output", "ours/quorum.json"),
        ("grade --class hw1 --html", "ours/quorum.json"),
        (
            "export quorum --overlay ours --gradescope",
            "ours/quorum.json",
        ),
    ] {
        let before = school.read(file);
        school.check(&format!("{words} {file}"), 2, "would replace");
        assert_eq!(school.read(file), before, "{words}");
    }

    // An earlier report beside the sources is not an input.
    school.write("hw1/ada/report.json", "");
    let words = "grade quorum --submission hw1/ada --output hw1/ada/report.json";
    school.check(words, 1, "");
}

#[test]
fn a_workspace_forgets_a_spec_whose_line_is_removed() {
    let school = School::new();
    let path = "crates/quorum/README.md";
    let points = "\n<!-- generated: points -->\n<!-- end generated -->\n";
    school.write(path, &(school.read(path) + points));
    school.write("own/ours.json", &strict_spec(r#""essential_cap": 25,"#));
    school.write("class.toml", "exercises.quorum.spec = 'own/ours.json'");
    let outside = tempfile::tempdir().unwrap();
    let handout = |name: &str| {
        let to = outside.path().join(name);
        school.succeed(&format!("export quorum --to {}", to.display()));
        std::fs::read_to_string(to.join("crates/quorum/README.md")).unwrap()
    };
    let with_ours = handout("updated");
    school.write("class.toml", "");
    let of_course = handout("fresh");
    assert_ne!(with_ours, of_course);
    assert_eq!(handout("updated"), of_course);
}
