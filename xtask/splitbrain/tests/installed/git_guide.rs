//! Follows docs/git.md through a term, with the real hook and with a stand-in for GitHub.

use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};

use tempfile::TempDir;
use test_support::assert_contains;

use crate::school::{Namespaces, RIGHT, School, WRONG};
use crate::server::write_program;
use crate::{check, checkout};

/// Stands in for GitHub's `gh`, with the repositories and the log in `../server`. Each row is a page.
const GH: &str = r#"cd ../server
case "$1 $2 $3" in
'api --paginate orgs/my-university/repos?sort=full_name'*)
    for name in $(ls repositories); do
        printf '[{"name": "%s", "clone_url": "%s"}]' "${name%.git}" "file://$PWD/repositories/$name"
    done ;;
'api --paginate repos/'*)
    grep -i "^$(echo "$3" | cut -d/ -f3).git," pushes.csv | while IFS=, read -r _ ref after time before by; do
        printf '[{"ref": "%s", "after": "%s", "timestamp": "%s", "before": "%s", "actor": {"login": "%s"}}]' \
            "$ref" "$after" "$time" "$before" "$by"
    done ;;
*) exit 1 ;;
esac"#;

/// The guide, with the exercises of the test course and a distant deadline.
struct Guide {
    school: School,
    text: String,
    /// A workspace cannot be inside the course.
    _workspace: TempDir,
}

impl Guide {
    /// Follows the guide in the folder `server`, until the students have cloned their repositories.
    fn on_a_server() -> Self {
        let text = fs::read_to_string(checkout().join("docs/git.md")).unwrap();
        let text = text
            .replace("vector-clock", "quorum")
            .replace("consistent-hash", "leases");
        let school = School::with_exercises(&["leases"]);
        write_program(&school, "bin/gh", GH);
        let workspace = tempfile::tempdir().unwrap();
        symlink(workspace.path(), school.path("workspace")).unwrap();
        let guide = Self {
            school,
            text: text.replace("2026-10-18", "2099-10-18"),
            _workspace: workspace,
        };

        guide.prepare("server");
        guide.follow("server", &["# Grading git", "## On your own server"]);
        guide.shell(
            "prof",
            ".",
            "for name in ada pair-1; do git clone -q server/repositories/ds-$name.git $name; done",
        );
        guide
    }

    fn section(&self, heading: &str) -> &str {
        let (_, rest) = self.text.split_once(heading).expect(heading);
        rest.split("\n## ").next().unwrap()
    }

    /// Returns the blocks of code in this `language` from the section that begins with `heading`.
    fn blocks(&self, heading: &str, language: &str) -> String {
        let blocks = self
            .section(heading)
            .split("```")
            .filter_map(|it| it.strip_prefix(language));
        blocks.collect::<String>().replace("\n$ ", "\n")
    }

    /// Returns the commands that the text of a section gives to students.
    fn for_students(&self, heading: &str) -> Vec<&str> {
        let text = self.section(heading).split("```").step_by(2);
        text.flat_map(|it| it.split('`'))
            .filter(|it| it.starts_with("git "))
            .collect()
    }

    /// Writes the files of the introduction into `folder`.
    fn prepare(&self, folder: &str) {
        for (name, language) in [("class.toml", "toml"), ("roster.csv", "csv")] {
            let text = self.blocks("# Grading git", language);
            self.school
                .write(&format!("{folder}/{name}"), text.trim_start());
        }
    }

    #[track_caller]
    fn follow(&self, folder: &str, sections: &[&str]) {
        for section in sections {
            self.shell("prof", folder, &self.blocks(section, "console"));
        }
    }

    /// Has an `account` run a `script` in `folder`, and returns all that it prints.
    #[track_caller]
    fn shell(&self, account: &str, folder: &str, script: &str) -> String {
        let mut shell = self.school.command(Namespaces::Allowed, "sh");
        shell.args([
            "-ec",
            &format!("exec 2>&1; umask 022; cd {folder}\n{script}"),
        ]);
        for who in ["AUTHOR", "COMMITTER"] {
            shell
                .env(format!("GIT_{who}_NAME"), account)
                .env(format!("GIT_{who}_EMAIL"), "a@example.org");
        }
        let output = shell
            .env("COURSE", checkout())
            .env("GL_USER", account)
            .env("GIT_MERGE_AUTOEDIT", "no")
            .output()
            .unwrap();
        check(&output, 0, "");
        String::from_utf8(output.stdout).unwrap()
    }

    /// Has a student put `code` into an `exercise` of their `clone`, and end `git commit` with `rest`.
    #[track_caller]
    fn commit(&self, account: &str, clone: &str, exercise: &str, code: &str, rest: &str) -> String {
        self.school
            .write(&format!("{clone}/crates/{exercise}/src/lib.rs"), code);
        self.shell(account, clone, &format!("git commit -qam Work {rest}"))
    }

    #[track_caller]
    fn assert_points(&self, folder: &str, expected: &[&str]) {
        let table = format!("{folder}/results/grades.csv");
        assert_eq!(
            self.school.rows(&table, &["username", "exercise", "grade"]),
            expected
        );
    }
}

#[test]
fn one_repository_serves_a_whole_term() {
    let guide = Guide::on_a_server();
    let shown = guide.commit("ada", "ada", "quorum", WRONG, "; git push");
    assert_contains(
        &shown,
        &["Your push is recorded.", "quorum: NOT PASSED, 60 of 100"],
    );
    assert!(!shown.contains("decide"), "{shown}");
    guide.commit("bo", "pair-1", "quorum", RIGHT, "; git push");
    guide.follow("server", &["## Grade\n", "## Return the feedback"]);
    let read_feedback = guide.for_students("## Return the feedback")[0];
    assert_contains(&guide.shell("ada", "ada", read_feedback), &["60 of 100"]);

    let rules = guide.school.read("server/class.toml") + "[exercises.leases]\n";
    guide.school.write("server/class.toml", &rules);
    guide.follow("server", &["## Hand out"]);
    let merge = guide.for_students("## Hand out")[0];
    let shown = guide.shell("cy", "pair-1", &format!("{merge}; git push"));
    assert_contains(&shown, &["has no new work on an exercise"]);
    let shown = guide.commit("cy", "pair-1", "leases", WRONG, "; git push");
    assert_contains(&shown, &["leases: NOT PASSED"]);

    // The pair's feedback stays where it is, although their grades now differ.
    guide.shell(
        "prof",
        "server",
        "splitbrain grade --class class.toml; splitbrain correct bo leases 75 --reason Appeal",
    );
    guide.follow("server", &["## Grade\n", "## Return the feedback"]);
    guide.assert_points(
        "server",
        &[
            "ada,quorum,60",
            "bo,quorum,100",
            "cy,quorum,100",
            "bo,leases,75",
            "cy,leases,60",
            "ada,leases,",
        ],
    );
    let shared = guide.shell("cy", "pair-1", read_feedback);
    assert!(
        shared.contains("60 of 100") && !shared.contains("Appeal"),
        "{shared}"
    );
    assert_contains(
        &shared,
        &["Your grade: 100 of 100", "you get your grade separately"],
    );
    let own = guide
        .school
        .read("server/results/repositories-feedback/ds-pair-1.git (Bo Example)/feedback.md");
    assert_contains(&own, &["Appeal"]);
}

#[test]
fn a_repository_from_a_template_gets_updates_too() {
    let guide = Guide::on_a_server();
    let sever = "git checkout -q --orphan new; git commit -qm Template; git branch -M main; git push -qfu origin main";
    guide.shell("ada", "ada", sever);
    guide.commit("ada", "ada", "quorum", RIGHT, "");
    let commands = guide.blocks("## Hand out", "console");
    guide.shell(
        "prof",
        "server",
        &commands[commands.find("for copy").unwrap()..],
    );
    let [merge, join] = guide.for_students("## Hand out")[..] else {
        panic!("expected two commands");
    };
    guide.shell("ada", "ada", join);

    guide.follow("server", &["## Hand out"]);
    guide.shell("ada", "ada", merge);
    assert_eq!(guide.school.read("ada/crates/quorum/src/lib.rs"), RIGHT);
    assert!(guide.school.path("ada/crates/leases/src/lib.rs").is_file());
}

#[test]
fn the_hook_loses_no_push() {
    let guide = Guide::on_a_server();
    let school = &guide.school;
    // The log is that of 0.7.0 and ends in a torn line, and the rules have a mistake.
    let log = school
        .read("server/pushes.csv")
        .replace(",previous,pushed by", "")
        + "ds-ada.git,refs/he";
    school.write("server/pushes.csv", &log);
    school.edit("server/class.toml", "per-day = 10", "per-day = ten");
    let shown = guide.commit("ada", "ada", "quorum", RIGHT, "; git push");
    assert_contains(
        &shown,
        &["Your push is recorded.", "could not be tested now"],
    );
    assert!(!shown.contains("per-day"), "{shown}");
    assert_contains(&school.read("server/hook.log"), &["per-day"]);
    school.edit("server/class.toml", "per-day = ten", "per-day = 10");

    // The name of a branch cannot smuggle a row into the log.
    let forged = "git push origin HEAD:refs/heads/main,$(git rev-parse HEAD),2020-01-01T000000Z,";
    assert_contains(
        &guide.shell("ada", "ada", forged),
        &["Only the branch `main` is graded"],
    );
    let log = school.read("server/pushes.csv");
    assert_eq!(log.lines().last().unwrap().split(',').count(), 6, "{log}");

    // Ada's best attempt survives a forced push of all her refs, and a collection of garbage.
    guide.commit("ada", "ada", "quorum", WRONG, "--amend; git update-ref -d refs/remotes/origin/HEAD; git remote rm origin; git push --mirror ../server/repositories/ds-ada.git");
    guide.shell(
        "prof",
        "server",
        "git --git-dir repositories/ds-ada.git gc -q --prune=now; rm gradebook.db",
    );
    guide.follow("server", &["## Grade\n"]);
    guide.assert_points("server", &["ada,quorum,100", "bo,quorum,", "cy,quorum,"]);
}

#[test]
fn collecting_only_adds_rows_and_keeps_everything_private() {
    let guide = Guide::on_a_server();
    let school = &guide.school;
    guide.commit("ada", "ada", "quorum", RIGHT, "; git push");
    guide.commit("bo", "pair-1", "quorum", WRONG, "; git push");
    guide.shell(
        "prof",
        "server/repositories",
        "mv ds-pair-1.git DS-pair-1.git; git init -q --bare other.git",
    );

    guide.prepare("laptop");
    school.write("laptop/repositories/.DS_Store", "");
    let on_moodle = "[exercises.leases]\ndownload = 'hw2'\n";
    school.write(
        "laptop/class.toml",
        &(school.read("laptop/class.toml") + on_moodle),
    );
    guide.follow("laptop", &["## From GitHub"]);
    let log = school.read("laptop/pushes.csv");
    guide.follow("laptop", &["## From GitHub"]);
    assert_eq!(school.read("laptop/pushes.csv"), log);
    assert!(!school.path("laptop/repositories/other.git").exists());
    assert!(!school.path("laptop/hw2").exists());
    for name in ["laptop/repositories", "laptop/pushes.csv"] {
        let mode = fs::metadata(school.path(name))
            .unwrap()
            .permissions()
            .mode();
        assert_eq!(mode & 0o077, 0, "{name}");
    }

    // Ada's repository is deleted and created again, and GitHub forgets its activity.
    let recreate = "rm -rf repositories/ds-ada.git; sed -i /^ds-ada/d pushes.csv; git init -q --bare -b main repositories/ds-ada.git; git --git-dir repositories/ds-ada.git config core.hooksPath $PWD/hooks";
    guide.shell("prof", "server", recreate);
    guide.commit("ada", "ada", "quorum", WRONG, "--amend; git push");
    guide.follow("laptop", &["## From GitHub", "## Grade\n"]);
    assert!(school.read("laptop/pushes.csv").starts_with(&log));
    guide.assert_points(
        "laptop",
        &["ada,quorum,100", "bo,quorum,60", "cy,quorum,60"],
    );
}
