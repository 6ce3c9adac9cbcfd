//! The answer to a push is the student's real standing.

use test_support::assert_contains;

use crate::school::{RIGHT, WRONG};
use crate::server::Server;

/// Returns the answer to the last push to a `repository`.
#[track_caller]
fn answer(server: &Server, repository: &str) -> String {
    server.school.check(
        &format!("grade --class class.toml --push {repository}.git main"),
        0,
        "",
    )
}

/// Creates a server whose `class.toml` begins with these `settings`, and ends with the `rules`.
fn server(students: &[&str], settings: &str, rules: &str) -> Server {
    let server = Server::new(students, rules);
    let inputs = "download = 'repositories'\nroster = 'roster.csv'";
    server.school.edit(
        "class.toml",
        "git.pushes",
        &format!("{inputs}\n{settings}\ngit.pushes"),
    );
    server
}

#[test]
fn it_has_the_deadline_the_penalty_and_the_attempt_that_counts() {
    let extension = "[[extensions]]\nstudent = 'ada@example.org'\ndue = 2026-03-02\n";
    let server = server(&["ada"], "late-days = 1", extension);
    server.school.write(
        "roster.csv",
        "name,username,email\nada,ada,ada@example.org\n",
    );
    server.push("ada", WRONG, 2);
    assert_contains(
        &answer(&server, "ada"),
        &[
            "quorum: NOT PASSED, 60 of 100",
            "Deadline: 2026-03-02 23:59 UTC, with an extension",
            "Free late days left: 1",
        ],
    );

    let best = server.push("ada", RIGHT, 4);
    let late = answer(&server, "ada");
    assert_contains(
        &late,
        &[
            "the tests give 100",
            "late, which costs 10 of 100 points",
            "now the attempt that counts",
            "Free late days left: 0",
        ],
    );

    server.push("ada", &format!("// Tidied.\n{RIGHT}"), 9);
    let closed = answer(&server, "ada");
    assert_contains(
        &closed,
        &[
            "so it earns no points",
            &format!("The attempt that counts is commit {}", &best[..10]),
        ],
    );
    assert!(!(late + &closed).contains("PASSED"));
    server.grade(0, "", &["ada 90"]);
}

#[test]
fn it_shows_a_limited_number_of_results_but_always_why_code_was_refused() {
    let server = server(
        &["ada"],
        "git.results-per-day = 1\ngit.on-push = 'report'",
        "",
    );
    server.push("ada", WRONG, 1);
    assert_contains(&answer(&server, "ada"), &["60 of 100", "decide"]);

    server.push("ada", &format!("mod forgotten;\n{RIGHT}"), 1);
    assert_contains(&answer(&server, "ada"), &["REFUSED", "forgotten"]);

    server.push("ada", RIGHT, 1);
    let hidden = answer(&server, "ada");
    assert_contains(
        &hidden,
        &["only 1 attempt a day", "Your best attempt counts."],
    );
    assert!(!hidden.contains("of 100"), "{hidden}");

    server.push("ada", &format!("// Again.\n{WRONG}"), 2);
    assert_contains(
        &answer(&server, "ada"),
        &["60 of 100", "This push does not count."],
    );
    server.grade(0, "", &["ada 100"]);
}

#[test]
fn it_says_nothing_about_a_partner() {
    let server = server(
        &["pair"],
        "",
        "[[extensions]]\nstudent = 'bo'\ndue = 2026-03-05\n",
    );
    let school = &server.school;
    school.write("roster.csv", "username,group\nada,pair\nbo,pair\n");
    server.push("pair", RIGHT, 2);
    let unknown = answer(&server, "pair");
    assert_contains(&unknown, &["does not say who has pushed"]);
    assert!(
        !unknown.contains("2026") && !unknown.contains("PASSED"),
        "{unknown}"
    );

    school.edit("pushes.csv", ",\n", ",ada\n");
    let of_ada = answer(&server, "pair");
    assert_contains(&of_ada, &["Deadline: 2026-03-01", "costs 10"]);
    assert!(!of_ada.contains("extension"), "{of_ada}");
    school.edit("pushes.csv", ",ada\n", ",bo\n");
    assert_contains(
        &answer(&server, "pair"),
        &["PASSED", "Deadline: 2026-03-05"],
    );
}

#[test]
fn it_passes_nothing_in_a_repository_that_does_not_count() {
    let server = server(&["hw1-ada", "hw1-zoe", "hw2-ada"], "prefix = 'hw1-'", "");
    server.school.write("roster.csv", "username\nada\n");
    for (repository, says) in [
        ("hw1-ada", "PASSED"),
        ("hw1-zoe", "matches no student"),
        ("hw2-ada", "is not graded"),
    ] {
        server.push(repository, RIGHT, 1);
        assert_contains(&answer(&server, repository), &[says]);
    }

    // Ada's crate has a repository of its own, and two other folders could be her solution.
    let copy = |code| {
        server.git(
            "hw1-ada",
            "mktree",
            &format!("100644 blob {}\tlib.rs\n", server.blob("hw1-ada", code)),
        )
    };
    let entries = format!(
        "040000 tree {}\ta\n040000 tree {}\tb\n160000 commit {}\tquorum\n",
        copy(RIGHT),
        copy(WRONG),
        "1".repeat(40)
    );
    server.push_commit("hw1-ada", &server.commit_tree("hw1-ada", &entries), 1);
    assert_contains(
        &answer(&server, "hw1-ada"),
        &["`quorum` has its own `.git`"],
    );
}
