//! Tests the launcher with `sh` in place of cargo and of the programs that cargo builds. Since
//! `sh build` runs the file `build`, a script named after each subcommand defines what it does.
#![cfg(unix)]

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

const STUDENT_IN_CHECKOUT: &str = "checkout student";
const STUDENT_IN_WORKSPACE: &str = "workspace student";

struct Machine {
    folder: tempfile::TempDir,
}

impl Machine {
    /// Creates a checkout, and a workspace like the one that `start` writes.
    fn new() -> Self {
        let machine = Self {
            folder: tempfile::tempdir().unwrap(),
        };
        for package in [
            "checkout/xtask/student",
            "checkout/grader/submission/formats",
            "checkout/grader/submission/processes",
            "checkout/grader/submission/source",
            "checkout/grader/submission/source-checks",
            "workspace/tools/student",
            "workspace/tools/formats",
            "workspace/tools/processes",
            "workspace/tools/source",
            "workspace/tools/source-checks",
        ] {
            machine.write(&format!("{package}/Cargo.toml"), "");
            machine.write(&format!("{package}/src/inner/module.rs"), "// as given");
        }
        // The path of the program needs escapes in JSON.
        std::os::unix::fs::symlink("/bin/sh", machine.path("a \\\"shell")).unwrap();
        for root in ["checkout", "workspace"] {
            let script = format!(
                r#"for flag; do case $flag in --bin=*|--release) names="$names ${{flag#--bin=}}" ;; esac; done
                echo "{root}$names" >>../builds
                echo '    Finished `dev` profile target(s) in 0.10s' >&2
                echo '{{"target":{{"name":"other"}},"executable":"/bin/false"}}'
                for name in $names; do
                    printf '{{"target":{{"name":"%s"}},"executable":%s}}\n' $name null $name '"{}/a \\\"shell"'
                done"#,
                machine.folder.path().display()
            );
            machine.write(&format!("{root}/build"), &script);
            for verb in ["start", "write-solution", "grade", "check"] {
                machine.write(&format!("{root}/{verb}"), "printf '<%s>' \"$@\"");
            }
        }
        machine
    }

    fn started() -> Self {
        let machine = Self::new();
        machine.run("checkout", &["start", "../workspace"]);
        assert_eq!(machine.take_builds(), ["checkout start"]);
        machine
    }

    fn path(&self, inner: &str) -> PathBuf {
        self.folder.path().join(inner)
    }

    fn write(&self, inner: &str, text: &str) {
        let path = self.path(inner);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    fn run(&self, root: &str, arguments: &[&str]) -> Output {
        let tools = Path::new(if root == "checkout" { "xtask" } else { "tools" });
        Command::new(env!("CARGO_BIN_EXE_launcher"))
            .args(arguments)
            .current_dir(self.path(root))
            .env("CARGO", "sh")
            .env(
                "CARGO_MANIFEST_DIR",
                self.path(root).join(tools).join("launcher"),
            )
            .output()
            .unwrap()
    }

    /// Returns and clears the log of builds. Each line has cargo's folder and the requested
    /// programs.
    fn take_builds(&self) -> Vec<String> {
        let text = fs::read_to_string(self.path("builds")).unwrap_or_default();
        self.write("builds", "");
        text.lines().map(str::to_owned).collect()
    }

    /// Runs `check` in the workspace, and returns the builds that it caused.
    #[track_caller]
    fn check(&self) -> Vec<String> {
        let output = self.run("workspace", &["check", "raft-core"]);
        assert_eq!(output.stdout, b"<raft-core>", "{output:?}");
        self.take_builds()
    }
}

#[test]
fn each_command_builds_only_its_own_program() {
    let machine = Machine::new();
    for (line, program) in [
        ("start ../workspace", "start"),
        ("start", "start"),
        ("start --syllabus ../workspace", "start"),
        ("list", "start"),
        ("write-solution raft-core here", "start"),
        ("add-exercise ../workspace raft-core", "start"),
        ("start --help", "xtask"),
        ("verify raft-core -h", "xtask"),
        ("grade --class a --help", "xtask"),
        ("grade start", "xtask"),
        ("grade --submission a", "xtask"),
        ("grade -- --class", "xtask"),
        ("grade --classes a", "xtask"),
        ("no-such-command", "xtask"),
        ("grade raft-core --class a", "splitbrain"),
        ("grade --final=marks.csv", "splitbrain"),
        ("grade --submission a --spec b", "splitbrain"),
        ("verify", "splitbrain"),
        ("dist", "--release splitbrain"),
    ] {
        machine.run("checkout", &line.split(' ').collect::<Vec<_>>());
        let expected = [format!("checkout {program}")];
        assert_eq!(machine.take_builds(), expected, "{line}");
    }
}

#[test]
fn a_course_that_grades_students_own_tests_needs_the_full_program() {
    let machine = Machine::new();
    for (file, program) in [("schema.json", "xtask"), ("a/spec.json", "splitbrain")] {
        let path = format!("checkout/spec/{file}");
        machine.write(&path, r#"{"student_tests_percent": 20}"#);
        for verb in ["grade", "grade-own"] {
            machine.run("checkout", &[verb]);
            let expected = [format!("checkout {program}")];
            assert_eq!(machine.take_builds(), expected, "{verb} with {file}");
        }
    }
}

#[test]
fn a_fresh_clone_gives_help_without_building_anything() {
    let machine = Machine::new();
    for page in [
        "docs/reference/commands.md",
        "docs/reference/workspace-commands.md",
    ] {
        let path = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("../..")
            .join(page);
        let text = fs::read_to_string(path).unwrap();
        machine.write(&format!("checkout/{page}"), &text.replace('\n', "\r\n"));
    }
    for (arguments, code, expected) in [
        (&[][..], 2, "\nFor learners:\n"),
        (&["--help"], 0, "\nFor learners:\n"),
        (&["help", "start"], 0, "Usage: cargo xtask start"),
        (&["grade", "--help"], 0, "--submission"),
        (&["next"], 2, "is a command of your workspace"),
        (&["submit", "EX7"], 2, "is a command of your workspace"),
    ] {
        let output = machine.run("checkout", arguments);
        assert_eq!(output.status.code(), Some(code), "{output:?}");
        let text = if code == 0 {
            output.stdout
        } else {
            output.stderr
        };
        let text = String::from_utf8(text).unwrap();
        assert!(text.contains(expected) && !text.contains("```"), "{text}");
    }
    assert_eq!(machine.take_builds(), [""; 0]);
    for verb in ["grade", "grade-own", "list", "play"] {
        machine.run("checkout", &[verb]);
        assert_eq!(machine.take_builds().len(), 1, "{verb} needs its program");
    }
}

#[test]
fn the_program_gets_the_arguments_and_sets_the_exit_code() {
    let machine = Machine::new();
    for verb in ["grade", "start"] {
        machine.write(&format!("checkout/{verb}"), "printf '<%s>' \"$@\"; exit 70");
        let output = machine.run("checkout", &[verb, "two words"]);
        assert_eq!(output.status.code(), Some(70), "{output:?}");
        assert_eq!(output.stdout, b"<two words>", "{output:?}");
        assert_eq!(output.stderr, b"", "nothing was compiled: {output:?}");
    }
    assert!(!machine.path("checkout/two words").exists());
}

#[test]
fn a_build_is_shown_and_its_failure_is_cargos() {
    let machine = Machine::new();
    machine.write("checkout/build", "echo '   Compiling rules' >&2; exit 101");
    let output = machine.run("checkout", &["grade"]);
    assert_eq!(output.status.code(), Some(101), "{output:?}");
    assert!(
        output.stderr.starts_with(b"   Compiling rules\n"),
        "{output:?}"
    );
}

#[test]
fn a_workspace_has_its_commands_built_in_the_checkout_once_and_keeps_them() {
    let machine = Machine::started();
    assert_eq!(machine.check(), [STUDENT_IN_CHECKOUT]);
    fs::remove_dir_all(machine.path("checkout")).unwrap();
    assert_eq!(machine.check(), [""; 0]);
}

#[test]
fn for_a_first_grade_the_grader_is_built_together_with_the_commands() {
    let machine = Machine::started();
    let output = machine.run("workspace", &["grade", "raft-core"]);
    assert_eq!(output.stdout, b"<raft-core>", "{output:?}");
    assert_eq!(machine.take_builds(), ["checkout student xtask"]);
}

#[test]
fn a_workspace_builds_its_commands_itself_if_the_checkout_would_build_others() {
    let changes: [fn(&Machine); 4] = [
        |machine| {
            machine.write(
                "checkout/grader/submission/source/src/inner/module.rs",
                "// updated",
            )
        },
        |machine| machine.write("workspace/tools/student/src/inner/module.rs", "// edited"),
        |machine| fs::remove_dir_all(machine.path("checkout")).unwrap(),
        |machine| fs::remove_dir_all(machine.path("workspace/target")).unwrap(),
    ];
    for (index, change) in changes.into_iter().enumerate() {
        let machine = Machine::started();
        change(&machine);
        assert_eq!(machine.check(), [STUDENT_IN_WORKSPACE], "change {index}");
    }
}

#[test]
fn a_checkout_that_does_not_build_is_asked_only_once() {
    let machine = Machine::started();
    machine.write("checkout/build", "echo failed >>../builds; exit 101");
    assert_eq!(machine.check(), ["failed", STUDENT_IN_WORKSPACE]);
    assert_eq!(machine.check(), [STUDENT_IN_WORKSPACE]);
}

#[test]
fn an_updated_workspace_gets_new_commands() {
    let machine = Machine::started();
    machine.check();
    machine.write("checkout/xtask/student/src/new.rs", "");
    machine.write("workspace/tools/student/src/new.rs", "");
    machine.run("checkout", &["start", "../workspace"]);
    machine.take_builds();
    assert_eq!(machine.check(), [STUDENT_IN_CHECKOUT]);
}

// Only Windows has such statuses, so this module is tested directly.
#[path = "../src/status.rs"]
mod status;

#[test]
fn ctrl_c_on_windows_is_not_a_crash() {
    let [ctrl_c, stack_overflow] = [0xC000_013A_u32, 0xC000_00FD].map(u32::cast_signed);
    assert_eq!(status::exit_code(ctrl_c), Some(130));
    assert_eq!(status::exit_code(stack_overflow), None);
    assert_eq!(status::exit_code(1), Some(1));
}
