//! `project`, and the commands that accept a project in place of an exercise.

use std::path::Path;
use std::process::Command;

use course::Course;
use formats::exported::{Record, checksum};
use test_support::files;

use crate::computer::Computer;
use crate::workspace::{Answer, Workspace, cargo_in, checkout, manifest};

#[test]
fn a_project_needs_a_free_name_and_leaves_the_exercises_alone() {
    const SOURCE: &str = "projects/chain/src/main.rs";
    let workspace = Workspace::new();
    workspace
        .run("project chain")
        .expect(3, &["update the workspace"]);
    workspace.write("tools/stories/examples/project.rs", "// template");
    workspace.write("Cargo.lock", "[[package]]\nname = \"serde_json\"\n");
    workspace.write("projects/notes/todo.txt", "");
    let before = workspace.read("Cargo.toml");
    for (name, reason) in [
        ("Chain", "begins with a letter"),
        ("2pc", "begins with a letter"),
        ("../chain", "begins with a letter"),
        ("a--b", "single hyphens"),
        (&"a".repeat(41), "at most 40"),
        ("quorum", "an exercise has this name"),
        ("serde-json", "another crate has this name"),
        ("test", "reserved"),
        ("com1", "reserved"),
        ("notes", "projects/notes exists already"),
    ] {
        workspace
            .run(&format!("project {name}"))
            .expect(2, &[reason]);
    }
    assert_eq!(workspace.read("Cargo.toml"), before);

    let progress = workspace.run("progress").text;
    workspace
        .run("project chain")
        .expect(0, &["cargo test -p chain"]);
    assert_eq!(workspace.read(SOURCE), "// template");
    workspace.write(SOURCE, "// mine");
    workspace
        .run("project chain")
        .expect(2, &["exists already"]);
    for command in [
        "grade", "hint", "hunt", "next", "quiz", "reset", "solution", "submit",
    ] {
        workspace
            .run(&format!("{command} chain"))
            .expect(2, &["`chain` is your own project"]);
    }
    for command in [
        "grade",
        "hint",
        "hint 1.2",
        "hint merging",
        "hunt",
        "quiz",
        "reset ..",
        "solution",
        "submit",
    ] {
        let inside = workspace.root().join("projects/chain/src");
        Answer::of(workspace.command(command).current_dir(inside))
            .expect(2, &["`chain` is your own project"]);
    }
    workspace
        .run("list")
        .expect(0, &["EX00  quorum  Quorum", "Your projects\n  chain\n"]);
    assert_eq!(workspace.run("progress").text, progress);
    assert_eq!(workspace.read(SOURCE), "// mine");
}

#[test]
fn a_project_is_built_again_after_an_older_file_was_moved_back() {
    let workspace = Workspace::new();
    workspace.write("tools/stories/examples/project.rs", "");
    workspace.run("project chain").expect(0, &[]);
    workspace.write(
        "projects/chain/Cargo.toml",
        "[package]\nname = 'renamed'\nedition = '2024'\n",
    );
    let source = |body| format!("fn main() {{ {body} }}\n#[test]\nfn holds() {{ main() }}\n");
    workspace.write("copy.rs", source(""));
    workspace.write("projects/chain/src/main.rs", source("panic!(\"the bug\")"));
    let folder = workspace.root().join("projects/chain");
    let run = |command| Answer::of(workspace.command(command).current_dir(&folder));
    for command in ["check", "replay"] {
        run(command).expect(1, &["the bug"]);
    }
    std::fs::rename(workspace.root().join("copy.rs"), folder.join("src/main.rs")).unwrap();
    for command in ["check", "replay"] {
        run(command).expect(0, &[]);
    }
}

#[test]
fn the_instructors_next_exercise_is_pulled_without_a_conflict() {
    let workspace = Workspace::new();
    let beside = |name| Computer::at(&workspace, workspace.root().with_file_name(name));
    let [class, own] = ["class", "own"].map(beside);
    let cargo = |line| Answer::of(&mut cargo_in(own.root(), line)).expect(0, &[]);
    let course = Course::find(checkout()).unwrap();
    starter::export::export(&course, &["EX0".to_owned()], class.root()).unwrap();
    class.git("init");
    class.commit();

    // In Cargo.lock, this project gets the same place as the next exercise.
    class.git("clone . ../own");
    own.run("project consensus", &[]);
    own.run("next ex0", &[]);
    cargo("update --workspace --offline");
    own.commit();

    starter::export::renew(&course, &["consistent-hash".to_owned()], class.root()).unwrap();
    class.commit();
    own.git("tag before");
    for way in ["--rebase", "--no-rebase"] {
        own.git("reset --hard before");
        own.git(&format!("pull {way} --no-edit"));
        let [actual, expected] = [&own, &class].map(|it| it.read("Cargo.lock"));
        assert_eq!(actual, expected, "{way} must take the class's file");
    }
    cargo("tree -p consensus -p consistent-hash");
    let manifest = own.read("Cargo.toml");
    assert!(
        manifest.contains("[profile.test.package.consensus]\nopt-level = 2"),
        "{manifest}"
    );
}

/// Adds the package `tools/rules` to an export, in the place that it had up to release 0.6.0.
fn add_rules_package(root: &Path) {
    let read = |path| std::fs::read_to_string(root.join(path)).unwrap();
    let workspace_manifest = read("Cargo.toml")
        .replacen(
            "\"tools/formats\",",
            "\"tools/rules\",\n    \"tools/formats\",",
            1,
        )
        .replacen(
            "\nformats = { path",
            "\nrules = { path = \"tools/rules\" }\nformats = { path",
            1,
        );

    let mut record: Record = serde_json::from_str(&read(Record::PATH)).unwrap();
    for (path, text) in [
        ("Cargo.toml", workspace_manifest.as_str()),
        ("tools/rules/Cargo.toml", &manifest("rules")),
        ("tools/rules/src/lib.rs", "mod policy;"),
        ("tools/rules/src/policy.rs", ""),
    ] {
        files::write(&root.join(path), text);
        let sum = checksum(text.as_bytes());
        record.files.insert(path.to_owned(), sum);
    }
    record.manifest = Some(workspace_manifest);
    let record = serde_json::to_string(&record).unwrap();
    files::write(&root.join(Record::PATH), record);
}

#[test]
fn the_update_that_replaces_tools_rules_is_pulled_without_a_conflict() {
    let workspace = Workspace::new();
    let beside = |name| Computer::at(&workspace, workspace.root().with_file_name(name));
    let [class, own] = ["class", "own"].map(beside);
    let course = Course::find(checkout()).unwrap();
    starter::export::export(&course, &["EX0".to_owned()], class.root()).unwrap();
    add_rules_package(class.root());
    class.git("init");
    class.commit();
    class.git("clone . ../own");
    own.run("project consensus", &[]);
    own.commit();

    // The second update must not remove the line either.
    for _ in 0..2 {
        starter::export::renew(&course, &[], class.root()).unwrap();
        class.commit();
        own.git("pull --no-rebase --no-edit");
    }
    Answer::of(&mut cargo_in(own.root(), "tree -p consensus -p rules")).expect(0, &[]);
    assert!(!own.root().join("tools/rules/src/policy.rs").exists());
    assert!(!own.read("Cargo.toml").contains("rules = {"));
}

#[test]
fn any_command_replaces_the_earlier_merge_driver_but_not_the_students_own() {
    const SETTING: &str = "merge.cargo-lock.driver";
    let workspace = Workspace::new();
    let git = |arguments: &[&str]| {
        Answer::of(
            Command::new("git")
                .args(arguments)
                .current_dir(workspace.root()),
        )
    };
    git(&["init"]).expect(0, &[]);
    for (before, after) in [
        ("git merge-file --ours %A %O %B", "cp %B %A"),
        ("cp %B %A", "rebase-merge"),
        ("my-driver %A", "my-driver %A"),
    ] {
        git(&["config", SETTING, before]).expect(0, &[]);
        workspace.run("list").expect(0, &[]);
        git(&["config", SETTING]).expect(0, &[after]);
    }
}

/// Follows the guide "Test your own protocol" in the workspace at `root`, which was made from the
/// real course.
pub fn follows_the_guide(root: &Path) {
    let cargo = |line: &str| Answer::of(cargo_in(root, line).env_remove("SPLITBRAIN_SEED"));
    cargo("xtask project tickets").expect(0, &[]);
    cargo("test -p tickets").expect(0, &["1 passed"]);
    cargo("xtask replay tickets").expect(0, &["Every guarantee holds"]);
    cargo("run -p tickets -- crash-test").expect(0, &["The history is linearizable"]);

    let games = root.join("projects/tickets/stories");
    std::fs::create_dir(&games).unwrap();
    std::fs::write(games.join("one.story"), "nodes 1 2 3\ncrash 1\n").unwrap();
    cargo("xtask replay tickets one").expect(0, &["The story passes."]);
    cargo("xtask check tickets").expect(0, &["1 of 1 stories pass"]);
    std::fs::remove_dir_all(games).unwrap();

    let guide = std::fs::read_to_string(root.join("docs/own-protocol.md")).unwrap();
    let (_, diff) = guide
        .split_once("```diff\n ")
        .expect("the guide has a diff");
    let mut diff = diff.lines();
    let context = diff.next().unwrap();
    let added = &diff.next().unwrap()[1..];
    let path = root.join("projects/tickets/src/main.rs");
    let correct = std::fs::read_to_string(&path).unwrap();
    std::fs::write(
        &path,
        correct.replace(context, &format!("{context}\n{added}")),
    )
    .unwrap();
    cargo("run -p tickets -- crash-test").expect(1, &["broken: linearizable"]);
    let tested = cargo("test -p tickets");
    tested.expect(
        101,
        &["broken: linearizable", "requests that this failure needs"],
    );
    let seed_line = tested
        .text
        .lines()
        .find(|line| line.starts_with("seed "))
        .unwrap();
    let seed = seed_line.split(' ').nth(1).unwrap();
    let play = format!("xtask play tickets --seed {seed}");
    cargo(&format!("xtask replay tickets {seed}")).expect(1, &["linearizable", seed_line, &play]);

    // The command and the page must build the right program, although the package has another.
    let manifest = root.join("projects/tickets/Cargo.toml");
    let with_helper = std::fs::read_to_string(&manifest).unwrap()
        + "[[bin]]\nname = \"a-helper\"\npath = \"helper.rs\"\n";
    std::fs::write(&manifest, with_helper).unwrap();
    std::fs::write(manifest.with_file_name("helper.rs"), "fn main() {}\n").unwrap();
    #[cfg(unix)]
    crate::web::shows_a_failed_run_until_the_project_is_corrected(root, &play, || {
        std::fs::write(&path, &correct).unwrap();
    });
}
