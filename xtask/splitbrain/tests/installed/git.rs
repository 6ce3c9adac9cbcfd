//! Grades repositories by the log of their pushes.

use std::fs;
use std::os::unix::fs::symlink;

use crate::school::{RIGHT, WRONG};
use crate::server::{GRADE, Server, write_program};

const DOUBT: &str = "a push may not have been counted";

#[test]
fn a_repeated_run_reads_no_commit_again_and_follows_a_corrected_log() {
    let server = Server::new(&["ada", "bo"], "attempt = 'last'");
    // Ada pushes three times in one second, and ends with her first version.
    for code in [RIGHT, WRONG, RIGHT] {
        server.push("ada", code, 1);
    }
    server.push("bo", WRONG, 1);
    server.push("bo", RIGHT, 3);
    server.push("bo", RIGHT, 5);
    server.grade(0, "5 verdicts", &["ada 100", "bo 80"]);

    // Without its tree, Bo's last commit could not be read a second time.
    let tree = server.git("bo", "rev-parse main^{tree}", "");
    let object = format!("repositories/bo.git/objects/{}/{}", &tree[..2], &tree[2..]);
    let [object, aside] = [&object, "tree"].map(|it| server.school.path(it));
    fs::rename(&object, &aside).unwrap();
    server.grade(0, "5 of them from earlier runs", &["ada 100", "bo 80"]);
    fs::rename(&aside, &object).unwrap();

    let log = server.school.read("pushes.csv").replace("03-03", "03-04");
    server.school.write("pushes.csv", &log);
    server.grade(0, "80 of 100 before, now 70", &["ada 100", "bo 70"]);

    // A row that is lost later takes nothing away, but shows that others may be missing too.
    let recent = log.lines().filter(|row| !row.contains("03-04"));
    let recent = recent.collect::<Vec<_>>().join("\n");
    server.school.write("pushes.csv", &recent);
    server.grade(1, "the log lacks the push", &["ada 100", "bo "]);
    assert_eq!(server.school.rows("grades.csv", &["so far"]), ["", "70"]);
}

#[test]
fn a_log_that_disagrees_with_a_repository_is_a_doubt_until_both_are_complete() {
    let server = Server::new(&["ada", "bo", "cy", "di", "ed"], "");
    server.push("ada", RIGHT, 1);
    server.force_push("ada", WRONG, 2);
    server.push("bo", WRONG, 1);
    let unlogged = ["bo", "cy"].map(|student| {
        let commit = server.commit(student, RIGHT, "");
        server.git(student, &format!("update-ref refs/heads/main {commit}"), "");
        commit
    });
    server.push("di", RIGHT, 1);
    let [of_di, elsewhere] = ["repositories/di.git", "di.git"].map(|it| server.school.path(it));
    fs::rename(&of_di, &elsewhere).unwrap();
    let of_ed = server.commit("ed", RIGHT, "");
    server.git("ed", &format!("update-ref refs/heads/master {of_ed}"), "");

    let output = server.grade(1, DOUBT, &["ada ", "bo ", "cy ", "di ", "ed "]);
    for detail in [
        "does not have it, perhaps because of a force push",
        "`bo.git`: the log lacks the push of commit",
        "`cy.git`: the log lacks the push of commit",
        "`di`: the log has pushes to it, but the folder has no such repository",
        "on `master` is not in the log",
    ] {
        assert!(output.contains(detail), "{detail}: {output}");
    }

    let reason = "--reason lost";
    server
        .school
        .succeed(&format!("correct ada quorum 90 {reason}"));
    server.log("bo", &unlogged[0], 2);
    server.log("cy", &unlogged[1], 1);
    fs::rename(&elsewhere, &of_di).unwrap();
    server.push_commit("ed", &of_ed, 4);
    server.grade(0, "", &["ada 90", "bo 90", "cy 100", "di 100", "ed 70"]);
}

#[test]
fn a_lost_commit_that_cannot_change_the_points_is_no_doubt() {
    let server = Server::new(&["ada", "bo"], "");
    server.push("ada", WRONG, 1);
    server.force_push("ada", RIGHT, 1);
    server.push("bo", WRONG, 1);
    server.log("bo", &"1".repeat(40), 7);
    server.grade(0, "", &["ada 100", "bo 60"]);
}

#[test]
fn a_push_that_is_logged_after_closing_reopens_only_its_students_mark() {
    let server = Server::new(&["ada", "bo"], "[[final.groups]]\nitems = ['quorum']");
    let school = &server.school;
    server.push("ada", WRONG, 1);
    server.push("bo", RIGHT, 1);
    server.push("bo", WRONG, 7);
    school.expect(GRADE, "60 100", "");

    server.push("ada", RIGHT, 3);
    school.succeed(GRADE);
    school.expect_marks("", "? 100", "closed with 60 points, but now has 80");
    school.expect(GRADE, "80 100", "");
}

#[test]
fn a_log_is_read_completely_or_refused() {
    let server = Server::new(&["ada"], "");
    let commit = server.push("ada", RIGHT, 1);
    let school = &server.school;
    let log = school.read("pushes.csv");
    for (right, wrong, says) in [
        ("pushed at", "committed at", "the first line must be"),
        (&commit, &commit[..12], "is not the full id of a commit"),
        (":00Z", ":00", "line 2: `2026-03-01T12:00:00` is not a time"),
        ("ada,", "uni/ada,", "is not the name of a repository"),
    ] {
        school.write("pushes.csv", &log.replace(right, wrong));
        school.check(GRADE, 2, says);
    }
    school.check(&GRADE.replace("grades.csv", "pushes.csv"), 2, "the log");
    school.write("class.toml", "");
    school.check(GRADE, 2, "docs/git.md says how to get one");
    assert!(!school.path("gradebook.db").exists());
}

#[test]
fn nothing_in_a_repository_runs_or_changes_what_was_pushed() {
    let server = Server::new(&["ada", "bo"], "");
    let school = &server.school;
    let trap = school.path("trap");
    write_program(school, "trap", &format!("touch {}.ran", trap.display()));

    // Ada's commit asks for a filter and a submodule, and hides its code from archives.
    let code = server.blob("ada", WRONG);
    let attributes = server.blob("ada", "* filter=trap export-ignore\n");
    let modules = "[submodule 'm']\npath = m\nurl = ../bo.git\n".replace('\'', "\"");
    let modules = server.blob("ada", &modules);
    let of_bo = server.push("bo", RIGHT, 1);
    let entries = format!(
        "100644 blob {code}\tlib.rs\n100644 blob {attributes}\t.gitattributes\n\
         100644 blob {modules}\t.gitmodules\n160000 commit {of_bo}\tm\n"
    );
    let commit = server.commit_tree("ada", &entries);
    server.push_commit("ada", &commit, 1);

    // Later, she declares better code to be a replacement, and gets hold of the configuration.
    let better = server.blob("ada", RIGHT);
    server.git("ada", &format!("replace {code} {better}"), "");
    for hook in [
        "post-checkout",
        "reference-transaction",
        "post-index-change",
    ] {
        symlink(
            &trap,
            school.path(&format!("repositories/ada.git/hooks/{hook}")),
        )
        .unwrap();
    }
    for setting in [
        "filter.trap.smudge",
        "core.fsmonitor",
        "core.pager",
        "tar.tar.command",
        "remote.origin.uploadpack",
    ] {
        server.git("ada", &format!("config {setting} {}", trap.display()), "");
    }
    server.grade(0, "", &["ada 60", "bo 100"]);

    // Git would try to fetch the missing tip of a partial clone, by starting `uploadpack`.
    let url = school.path("repositories/bo.git");
    server.git(
        "ada",
        &format!("config remote.origin.url {}", url.display()),
        "",
    );
    server.git("ada", "config remote.origin.promisor true", "");
    school.write("repositories/ada.git/refs/heads/main", &of_bo);
    server.log("ada", &of_bo, 1);
    server.grade(1, DOUBT, &["ada ", "bo 100"]);
    assert!(!school.path("trap.ran").exists());
}

#[test]
fn a_commit_has_the_limits_of_an_archive() {
    let server = Server::new(&["ada", "bo", "cy", "di"], "");
    server.school.write("solution.rs", RIGHT);
    let link = server.blob("ada", server.school.path("solution.rs").to_str().unwrap());
    let commit = server.commit_tree("ada", &format!("120000 blob {link}\tlib.rs\n"));
    server.push_commit("ada", &commit, 1);
    let large = format!("{RIGHT}{}", "\n".repeat(1 << 20));
    server.push("bo", &large, 1);

    // Cy's commit has 10^12 empty folders, and Di's has 1,100 copies of a large file.
    let copies = |count, entry: &str| -> String {
        (0..count).map(|nth| format!("{entry}\t{nth}\n")).collect()
    };
    let mut entries = String::new();
    for _ in 0..12 {
        let tree = server.git("cy", "mktree", &entries);
        entries = copies(10, &format!("040000 tree {tree}"));
    }
    server.push_commit("cy", &server.commit_tree("cy", &entries), 1);
    let entries = copies(1100, &format!("100644 blob {}", server.blob("di", &large)));
    server.push_commit("di", &server.commit_tree("di", &entries), 1);

    let output = server.grade(1, DOUBT, &["ada 0", "bo 0", "cy ", "di "]);
    for says in [
        "is a link",
        "1024 KiB",
        "20000 files and folders",
        "1024 MiB",
    ] {
        assert!(output.contains(says), "{says}: {output}");
    }
}

#[test]
fn a_clone_is_graded_by_what_it_has_fetched_even_with_sha256() {
    let server = Server::new(&[], "");
    server.git("ada", "init --bare --object-format=sha256 -b main", "");
    server.push("ada", WRONG, 1);
    server.git("ada", "clone . ../../clones/ada", "");
    server.push("ada", RIGHT, 2);
    let grade = "grade quorum --class clones --csv grades.csv";
    server.school.check(grade, 1, DOUBT);
    server.git("ada", "-C ../../clones/ada fetch", "");
    server.school.succeed(grade);
    assert_eq!(server.school.points("grades.csv"), ["ada 90"]);
}

#[test]
fn punctual_work_in_another_place_is_a_doubt_until_the_instructor_decides() {
    let server = Server::new(&["ada", "bo", "cy", "di", "ed"], "");
    server.push_to("ada", "refs/heads/master", RIGHT, 1);
    let of_bo = server.push_to("bo", "refs/heads/solution", RIGHT, 1);
    server.push_commit("bo", &of_bo, 3);
    server.push("cy", WRONG, 1);
    let of_cy = server.commit("cy", RIGHT, "");
    server.git("cy", &format!("tag -a -m Done v1 {of_cy}"), "");
    // Di's other branch is no better, and Ed's came too late to be.
    server.push("di", RIGHT, 1);
    server.push_to("di", "refs/heads/draft", WRONG, 1);
    server.push("ed", WRONG, 1);
    server.push_to("ed", "refs/heads/later", RIGHT, 6);
    let open = ["bo ", "cy ", "di 100", "ed 60", "ada "];
    let output = server.grade(1, "write `\"ada/master\" = true` or `false`", &open);
    let tag = format!("\"cy/tags/v1@{}\"", &of_cy[..10]);
    assert!(output.contains(&tag), "{output}");

    server.decide(&format!(
        "'ada/master' = true\n'bo/solution' = false\n{tag} = 2026-03-02"
    ));
    server.grade(0, "", &["ada 100", "bo 80", "cy 90", "di 100", "ed 60"]);

    // A decision can be taken back, and one with a mistake is not passed over.
    server
        .school
        .edit("class.toml", "'ada/master' = true", "'ada/master' = false");
    server
        .school
        .edit("class.toml", "bo/solution", "bo/solutoin");
    server.grade(
        1,
        "`bo/solutoin` under [git.counts] names no push",
        &["bo ", "cy 90", "di 100", "ed 60", "ada "],
    );
    assert_eq!(
        server.school.rows("grades.csv", &["outcome"])[4],
        "nothing handed in"
    );
}

#[test]
fn work_in_the_repository_of_another_assignment_is_a_doubt() {
    let server = Server::new(
        &[
            "hw1-ada",
            "hw2-ada",
            "hw2-bo",
            "hw1-cy",
            "hw2-cy",
            "hw1-resit-zoe",
        ],
        "",
    );
    let school = &server.school;
    school.write("roster.csv", "username\nada\nbo\ncy\n");
    for (repository, code) in [
        ("hw1-ada", WRONG),
        ("hw2-ada", RIGHT),
        ("hw2-bo", RIGHT),
        ("hw1-cy", RIGHT),
        ("hw2-cy", WRONG),
        ("hw1-resit-zoe", WRONG),
    ] {
        server.push(repository, code, 1);
    }
    let grade = format!("{GRADE} --prefix hw1-");
    let output = school.check(&grade, 1, "went to `hw2-ada/main`");
    assert!(
        output.contains("A git repository stays in the log"),
        "{output}"
    );
    assert_eq!(school.points("grades.csv"), ["ada ", "cy 100", "bo "]);

    server.decide(
        "'hw1-ada/hw2-ada/main' = false\n'hw1-bo/hw2-bo/main' = true\nhw1-resit-zoe = false",
    );
    school.check(&grade, 0, "hw1-resit-zoe is left out");
    assert_eq!(school.points("grades.csv"), ["ada 60", "bo 100", "cy 100"]);
}

#[test]
fn a_lost_row_breaks_the_chain_and_a_torn_one_harms_no_other() {
    let server = Server::new(&["ada", "bo"], "");
    let school = &server.school;
    server.push("ada", WRONG, 1);
    let in_the_editor = school.read("pushes.csv");
    let lost = server.push("ada", RIGHT, 1);
    school.write(
        "pushes.csv",
        &format!("{in_the_editor}\"ada,refs/heads/ma\n"),
    );
    server.push("ada", RIGHT, 3);
    server.push("bo", WRONG, 1);

    let name = format!("\"ada/main@{}\"", &lost[..10]);
    server.grade(1, &format!("write `{name} = TIME`"), &["ada ", "bo 60"]);
    server.decide(&format!("{name} = 2026-03-01T13:00:00"));
    server.grade(0, "", &["ada 100", "bo 60"]);
}

#[test]
fn without_the_previous_commits_a_damaged_row_is_a_doubt_about_its_repositories() {
    let server = Server::new(&["ada", "bo"], "");
    let first = server.push("ada", RIGHT, 1);
    let second = server.push("ada", RIGHT, 3);
    let of_bo = server.push("bo", WRONG, 1);
    let log = format!(
        "repository,branch,commit,pushed at\nada,main,{first},2026-03-01T1\n\
         ada,main,{second},2026-03-03T12:00:00Z\nbo;main;{of_bo};2026-03-01T12:00:00Z"
    );
    server.school.write("pushes.csv", &log);
    server.grade(1, "line 2 of the log is damaged", &["ada ", "bo 60"]);
}

#[test]
fn a_push_by_an_instructor_never_costs_points() {
    let server = Server::new(&["ada", "bo"], "attempt = 'last'");
    let push_as = |account: &str, student, code: &str, day| {
        let commit = server.push(student, code, day);
        let log = server.school.read("pushes.csv");
        server
            .school
            .write("pushes.csv", &format!("{}{account}\n", log.trim_end()));
        commit
    };
    // Ada's last push has only notes, on top of the instructor's comment.
    let commented = format!("// Well done.\n{RIGHT}");
    push_as("ada", "ada", RIGHT, 1);
    push_as("prof", "ada", &commented, 3);
    push_as("ada", "ada", &commented, 4);
    // The instructor merges Bo's pull request.
    push_as("bo", "bo", WRONG, 1);
    let merged = push_as("prof", "bo", RIGHT, 2);

    server.grade(1, "was pushed by `prof`", &["ada 100", "bo "]);
    server.decide(&format!("'bo/main@{}' = true", &merged[..7]));
    server.grade(0, "", &["ada 100", "bo 90"]);
}

#[test]
fn clones_and_bare_repositories_match_the_roster_of_classroom_50() {
    let server = Server::new(&["ds-hw-ada", "ds-hw-bo", "ds-hw-group-1"], "");
    let school = &server.school;
    for repository in ["ds-hw-ada", "ds-hw-bo", "ds-hw-group-1"] {
        server.push(repository, RIGHT, 1);
    }
    server.git("ds-hw-bo", "clone -b main . ../ds-hw-bo", "");
    fs::remove_dir_all(school.path("repositories/ds-hw-bo.git")).unwrap();
    school.write(
        "roster.csv",
        "username,first_name,last_name,email,section,github_id,role\nada,ada,,,,101,student\n\
         bo,bo,,,,102,student\ncy,cy,,,,103,student\nprof,prof,,,,104,teacher\n",
    );
    school.write("groups.csv", "group,username\ngroup-1,cy\n");
    school.succeed(&format!("{GRADE} --roster groups.csv --prefix ds-hw-"));
    assert_eq!(school.points("grades.csv"), ["ada 100", "bo 100", "cy 100"]);
}

#[test]
fn build_output_is_not_read_but_a_module_of_that_name_is() {
    let server = Server::new(&["ada"], "");
    let tree = |entries: &str| server.git("ada", "mktree --missing", entries);
    let file =
        |name: &str, text: &str| format!("100644 blob {}\t{name}\n", server.blob("ada", text));
    // These files would exceed the limit on the size.
    let large = file("", &"\n".repeat(1 << 20));
    let built: String = (0..1100)
        .map(|nth| large.replace('\n', &format!("{nth}\n")))
        .collect();
    let module = tree(&file("mod.rs", ""));
    let library = file("lib.rs", &format!("{RIGHT}\nmod target;\n"));
    let sources = tree(&format!("{library}040000 tree {module}\ttarget\n"));
    let entries = format!(
        "040000 tree {sources}\tsrc\n040000 tree {}\ttarget\n",
        tree(&built)
    );
    server.push_commit("ada", &server.commit_tree("ada", &entries), 1);
    server.grade(0, "", &["ada 100"]);
}

#[test]
fn the_tools_of_a_workspace_are_not_read_but_another_folder_of_that_name_is() {
    let server = Server::new(&["ada", "bob"], "");
    for (student, record) in [("ada", "exported.json"), ("bob", "other.json")] {
        let file = |name, text| format!("100644 blob {}\t{name}\n", server.blob(student, text));
        let folder = |name, entries: String| {
            let tree = server.git(student, "mktree --missing", &entries);
            format!("040000 tree {tree}\t{name}\n")
        };
        // If this library is read, it is a second candidate for the solution.
        let tools = folder("student", file("lib.rs", "")) + &file(record, "{}");
        let entries = folder("src", file("lib.rs", RIGHT)) + &folder("tools", tools);
        server.push_commit(student, &server.commit_tree(student, &entries), 1);
    }
    server.grade(1, "2 folders could be the solution", &["ada 100", "bob "]);
}

#[test]
fn a_document_that_reached_only_another_branch_is_a_doubt() {
    let server = Server::new(&["ada"], "by-hand = { design = 20 }");
    let file =
        |name: &str, text: &str| format!("100644 blob {}\t{name}\n", server.blob("ada", text));
    let code = file("lib.rs", RIGHT);
    server.push_commit("ada", &server.commit_tree("ada", &code), 1);
    let with_design =
        server.commit_tree("ada", &(code + &file("DESIGN.md", "Majorities overlap.")));
    server.update("ada", "refs/heads/design", &with_design, 1);
    server.grade(1, "and a new document, was pushed", &["ada "]);
}

#[test]
fn a_decision_on_a_push_holds_back_the_marks_until_it_has_been_graded() {
    let server = Server::new(&["ada"], "[[final.groups]]\nitems = ['quorum']");
    let school = &server.school;
    let commit = server.push("ada", RIGHT, 3);
    school.expect(GRADE, "80", "");
    server.decide(&format!("'ada/main@{commit}' = 2026-03-01"));
    school.expect_marks("", "?", "[git.counts] or [choose] has changed");
    school.expect(GRADE, "100", "");
}

#[test]
fn a_correction_does_not_hide_a_later_push_to_another_branch() {
    let server = Server::new(&["ada", "bo"], "");
    let students = [("ada", "+5"), ("bo", "65")];
    for (student, _) in students {
        server.push(student, WRONG, 1);
    }
    server.grade(0, "", &["ada 60", "bo 60"]);
    for (student, points) in students {
        server.school.succeed(&format!(
            "correct {student} quorum {points} --reason appeal"
        ));
        server.push_to(student, "refs/heads/master", RIGHT, 1);
    }
    server.grade(1, DOUBT, &["ada ", "bo "]);
    server.school.succeed("correct bo quorum 70 --reason seen");
    server.grade(1, DOUBT, &["ada ", "bo 70"]);
}

#[test]
fn a_lost_row_of_an_accepted_branch_is_a_doubt() {
    let server = Server::new(&["ada"], "");
    server.decide("'ada/master' = true");
    let punctual = server.commit("ada", RIGHT, "");
    server.git(
        "ada",
        &format!("update-ref refs/heads/master {punctual}"),
        "",
    );
    server.push_to("ada", "refs/heads/master", RIGHT, 4);
    server.grade(1, "on `master` is not in the log", &["ada "]);
    let dated = format!("[git.counts]\n'ada/master@{punctual}' = 2026-03-01");
    server.school.edit("class.toml", "[git.counts]", &dated);
    server.grade(0, "", &["ada 100"]);
}

#[test]
fn a_commit_from_before_an_exercise_was_handed_out_is_no_attempt_at_it() {
    let server = Server::new(&["ada"], "");
    let tree = |name: &str, inner: &str| {
        format!(
            "040000 tree {}\t{name}\n",
            server.git("ada", "mktree", inner)
        )
    };
    let library = format!("100644 blob {}\tlib.rs\n", server.blob("ada", RIGHT));
    let source = tree("src", &library);
    let earlier = tree("leases", &source) + &tree("tools", &source);
    server.push_commit("ada", &server.commit_tree("ada", &earlier), 1);
    let both = earlier + &tree("quorum", &source);
    server.push_commit("ada", &server.commit_tree("ada", &both), 2);
    server.grade(0, "", &["ada 90"]);
}

#[test]
fn feedback_has_the_failed_tests_only_after_the_deadline() {
    let server = Server::new(&["ada"], "");
    let school = &server.school;
    server.push("ada", WRONG, 1);
    let feedback = || {
        school.succeed(&format!("{GRADE} --feedback back"));
        school.read("back/ada.git/feedback.md")
    };
    assert!(feedback().contains("## Test results"));
    school.edit("class.toml", "2026-03-01", "2099-03-01");
    let early = feedback();
    assert!(early.ends_with("follow after the deadline.\n"), "{early}");
}

#[test]
fn a_teams_feedback_has_no_grade_that_only_one_member_gets_there() {
    let server = Server::new(&["pair", "cy"], "");
    let school = &server.school;
    school.write("roster.csv", "username,group\nbo,pair\ncy,pair\n");
    server.push("pair", WRONG, 1);
    server.push("cy", RIGHT, 2);
    school.run(GRADE);
    school.succeed("correct bo quorum 40 --reason copied");
    school.run(&format!("{GRADE} --feedback back"));
    let shared = school.read("back/pair.git/feedback.md");
    assert!(
        !shared.contains("copied") && !shared.contains("Your grade"),
        "{shared}"
    );
}
