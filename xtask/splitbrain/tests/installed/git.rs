//! Grades repositories by the log of their pushes.

use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};

use course::Course;

use crate::school::{Namespaces, RIGHT, School, WRONG};
use crate::server::{GRADE, Server};
use crate::{check, checkout};

const DOUBT: &str = "a push may not have been graded";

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

    // A log that has been rotated takes nothing away.
    let recent = log.lines().filter(|row| !row.contains("03-04"));
    let recent = recent.collect::<Vec<_>>().join("\n");
    server.school.write("pushes.csv", &recent);
    server.grade(0, "", &["ada 100", "bo 70"]);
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
        "`bo.git`: its branch `main` is not at the last push in the log",
        "`cy.git`: the log has no push to its branch `main`",
        "`di`: commit ",
        "`ed.git`: it has the branch `master`, but only `main` is graded",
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

/// Stands in for GitHub's `gh`, with the repositories and the log in `../github`.
const GH: &str = r#"case "$1 $2" in
'repo list') printf 'other\nhw1-ada\nhw1-bo\n' ;;
'repo clone') git clone --bare --quiet "file://$PWD/../github/repositories/${3#*/}.git" "$4" ;;
'api --paginate') grep "^$(echo "$3" | cut -d/ -f3).git," ../github/pushes.csv | sed 's/[^,]*/"&"/g' ;;
*) exit 1 ;;
esac"#;

/// The guide, with the exercise of the test course and no deadline.
struct Guide {
    school: School,
    text: String,
}

impl Guide {
    fn new() -> Self {
        let text = fs::read_to_string(checkout().join("docs/git.md")).unwrap();
        let text = text.replace("vector-clock", "quorum");
        let text = text.replace("2026-10-18", "2099-10-18");
        let school = School::with_exercises(&[]);
        write_program(&school, "bin/gh", GH);
        Self { school, text }
    }

    /// Returns the blocks of code in this `language` from the section that begins with `heading`.
    fn blocks(&self, heading: &str, language: &str) -> String {
        let (_, rest) = self.text.split_once(heading).expect(heading);
        let section = rest.split("\n## ").next().unwrap();
        let blocks = section
            .split("```")
            .filter_map(|it| it.strip_prefix(language));
        blocks.collect::<String>().replace("\n$ ", "\n")
    }

    /// Prepares a class in `folder` as the introduction says, and follows the `sections`.
    fn follow(&self, folder: &str, sections: &[&str]) {
        let rules = self.blocks("# Grading git", "toml");
        self.school.write(&format!("{folder}/class.toml"), &rules);
        let roster = format!("{folder}/roster.csv");
        self.school.write(&roster, "username\nada\nbo\n");
        for section in sections {
            self.shell(folder, &self.blocks(section, "console"));
        }
    }

    /// Runs a `script` in `folder`, and returns all that it prints.
    #[track_caller]
    fn shell(&self, folder: &str, script: &str) -> String {
        let mut shell = self.school.command(Namespaces::Allowed, "sh");
        shell.args(["-ec", &format!("exec 2>&1; cd {folder}\n{script}")]);
        let output = shell.env("COURSE", checkout()).output().unwrap();
        check(&output, 0, "");
        String::from_utf8(output.stdout).unwrap()
    }
}

#[test]
fn the_guide_works_on_a_department_s_server_and_on_github() {
    let guide = Guide::new();
    let school = &guide.school;
    let course = Course::find(&school.path("")).unwrap();
    let exported = tempfile::tempdir().unwrap();
    starter::export::export(&course, &[], exported.path()).unwrap();
    symlink(exported.path(), school.path("workspace")).unwrap();
    let commit = "git add --all; git -c user.name=a -c user.email=a@example.org commit -qm Work";
    guide.shell("workspace", &format!("git init -q; {commit}"));
    guide.follow("github", &["## On your own server"]);

    guide.shell(".", "git clone -q github/repositories/hw1-ada.git ada");
    let push = |code: &str, how: &str| {
        school.write("ada/crates/quorum/src/lib.rs", code);
        guide.shell("ada", &format!("{commit} {how}"))
    };
    let shown = push(WRONG, "; git push");
    assert!(shown.contains("quorum: NOT PASSED, 60 of 100"), "{shown}");
    assert!(!shown.contains("decide"), "{shown}");
    let shown = push(WRONG, "--allow-empty; git push");
    assert!(shown.contains("changes the code of no exercise"), "{shown}");

    // The name of a branch cannot smuggle a row into the log.
    let forged = "main,$(git rev-parse HEAD),2020-01-01T000000Z,";
    let shown = push(
        RIGHT,
        &format!("; git push origin HEAD:refs/heads/{forged}"),
    );
    assert!(
        shown.contains("Only the branch `main` is graded"),
        "{shown}"
    );
    let log = school.read("github/pushes.csv");
    assert!(log.lines().all(|row| row.split(',').count() == 4), "{log}");

    // Ada's best attempt survives a force push.
    guide.shell("ada", "git push");
    let rules = school.read("github/class.toml");
    school.write(
        "github/class.toml",
        &rules.replace("= \"points", "= \"report"),
    );
    let shown = push(WRONG, "--amend --allow-empty; git push --force");
    assert!(shown.contains("decide"), "{shown}");
    guide.shell(
        "github",
        "git -C repositories/hw1-ada.git gc -q --prune=now",
    );
    guide.follow("github", &["## Grade\n"]);
    assert_eq!(
        school.points("github/results/grades.csv"),
        ["ada 100", "bo "]
    );

    guide.follow(
        "laptop",
        &["## From GitHub", "## From GitHub", "## Grade\n"],
    );
    assert_eq!(
        school.points("laptop/results/grades.csv"),
        ["ada 100", "bo "]
    );
}

fn write_program(school: &School, path: &str, script: &str) {
    school.write(path, &format!("#!/bin/sh\n{script}\n"));
    fs::set_permissions(school.path(path), fs::Permissions::from_mode(0o755)).unwrap();
}
