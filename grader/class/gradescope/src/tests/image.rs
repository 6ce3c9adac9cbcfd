//! What Gradescope does with the zip, as far as a machine without a network can: `setup.sh` once,
//! then `run_autograder` for each submission. Everything is written below one temporary folder.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use course::Course;
use serde_json::Value;
use test_support::files::{Folder, copy};
use test_support::kernel;
use verdict::report::gradescope::Visibility;

use super::scripts::write_program;
use super::{real_course, unpack, write};
use crate::Settings;

/// Runs a program where namespaces are refused, as in Docker. The limit holds only in the namespace
/// that it makes.
const WITHOUT_NAMESPACES: &[&str] = &[
    "unshare",
    "--user",
    "--map-root-user",
    "sh",
    "-c",
    "echo 0 >/proc/sys/user/max_user_namespaces && exec \"$0\"",
];

const STUDENT_TEST: &str = r#"use vector_clock::VectorClock;

#[test]
fn a_receive_is_counted() {
    let (a, b) = ("a".to_string(), "b".to_string());
    let (mut sender, mut receiver) = (VectorClock::new(), VectorClock::new());
    sender.tick(&a);
    receiver.merge(&sender, &b);
    assert_eq!((receiver.get(&a), receiver.get(&b)), (1, 1));
}
"#;

/// Stands in for the linker, and so runs as the compiler's user. It records what that user can do.
const LINKER_THAT_REPORTS: &str = r#"
# The grader asks, as root, what is behind this script.
[ $# -gt 1 ] || exit 1
{
    echo compiler runs
    for path in PATHS; do
        [ -r "$path" ] && echo "compiler reads $path"
        [ -w "$path" ] && echo "compiler writes $path"
    done
} >REPORTS/compiler-$$
echo "$PWD" >REPORTS/copy-$$
exec /usr/bin/cc "$@""#;

/// A hidden test, which shares its process with the submission, but is not bound by the policy.
const TEST_THAT_REPORTS: &str = r#"
#[test]
fn reports() {
    let mut report = "test runs\n".to_owned();
    for path in "PATHS".split(' ') {
        if std::fs::File::open(path).is_ok() {
            report += &format!("test reads {path}\n");
        }
        let writes = |path: &str| std::fs::File::options().append(true).create(true).open(path).is_ok();
        if writes(path) || writes(&format!("{path}/new")) {
            report += &format!("test writes {path}\n");
        }
    }
    for file in std::fs::read_dir("REPORTS").unwrap().flatten() {
        if file.file_name().to_string_lossy().starts_with("copy-") {
            // The copy lies in a folder of its own, directly in /tmp.
            let copy = std::fs::read_to_string(file.path()).unwrap();
            let top: std::path::PathBuf = std::path::Path::new(&copy).iter().take(3).collect();
            if top.exists() {
                report += "test finds the compiler's copy\n";
            }
        }
    }
    std::fs::write(format!("REPORTS/test-{}", std::process::id()), report).unwrap();
}
"#;

struct Image {
    folder: Folder,
}

impl Image {
    /// A machine with this one's toolchain and downloaded crates, on which nothing can be
    /// installed.
    fn new() -> Self {
        let folder = Folder::empty();
        let home = folder.join("home/.cargo");
        let real = tool_home("CARGO_HOME", ".cargo");
        let index = "registry/index";
        copy(&real.join(index), &home.join(index), |_| true);
        // Without a network, cargo only reads the archives.
        std::os::unix::fs::symlink(real.join("registry/cache"), home.join("registry/cache"))
            .unwrap();
        if let Ok(registries) = fs::read_to_string(real.join("config.toml")) {
            write(&home, "config.toml", &registries);
        }
        for installer in ["apt-get", "curl"] {
            let refusal = "echo \"$0: install cc, g++ and make for this test\" >&2; exit 1";
            write_program(&home.join("bin").join(installer), refusal);
        }
        fs::create_dir(folder.join("tmp")).unwrap();
        Self { folder }
    }

    fn command(&self, wrapper: &[&str], script: &str) -> Command {
        let mut command = Command::new("env");
        command.args(wrapper).arg(self.folder.join(script));
        command
            .current_dir(self.folder.path())
            .env_clear()
            .env("PATH", "/usr/bin:/bin")
            .env("AUTOGRADER", self.folder.path())
            .env("TMPDIR", self.folder.join("tmp"));
        command
    }

    /// Replaces the zip. What earlier ones have built is kept, since all have the same grader.
    fn set_up(&self, course: &Course, exercise: &str, settings: &Settings) {
        let target = self.folder.join("source/course/target");
        let kept = self.folder.join("target");
        if target.exists() {
            fs::rename(&target, &kept).unwrap();
            fs::remove_dir_all(self.folder.join("source")).unwrap();
        }
        unpack(course, exercise, settings, &self.folder.join("source"));
        // As `unzip` does, which restores the zip's fixed time.
        set_times(&self.folder.join("source"), |_| 315_532_800);
        if kept.exists() {
            fs::rename(&kept, &target).unwrap();
        }
        run(self.setup(), &format!("setup.sh of {exercise}"));
        // The layers of an image keep only whole seconds.
        set_times(&target, |time| time.as_secs());
    }

    fn setup(&self) -> Command {
        let mut setup = self.command(&["bash"], "source/setup.sh");
        let path = std::env::var("PATH").unwrap();
        let toolchain = Path::new(env!("CARGO")).parent().unwrap().display();
        setup
            .env("HOME", self.folder.join("home"))
            .env("PATH", format!("{toolchain}:{path}"))
            .env("CARGO_NET_OFFLINE", "true");
        setup
    }

    /// Submits the reference of `exercise`, and returns the submission's folder.
    fn submit(&self, course: &Course, exercise: &str) -> PathBuf {
        let _ = fs::remove_dir_all(self.folder.join("submission"));
        let folder = self.folder.join("submission").join(exercise);
        let reference = course.folder_of(exercise).join("src");
        copy(&reference, &folder.join("src"), |_| true);
        folder
    }

    /// Grades the submission, and returns the results and the log. Asserts that Cargo built
    /// nothing.
    fn grade(&self, case: &str, wrapper: &[&str]) -> (Value, String) {
        let before = self.built_files();
        let log = run(self.command(wrapper, "source/run_autograder"), case);
        let mut built = self.built_files();
        built.retain(|path, time| before.get(path) != Some(time));
        assert!(built.is_empty(), "{case} has built {:?}", built.keys());
        let text = self.folder.read("results/results.json");
        println!("results.json of {case}:\n{text}");
        (serde_json::from_str(&text).unwrap(), log)
    }

    /// Returns the modification times of cargo's output and of the recipes. The grader rewrites the
    /// recipes whenever it calls cargo.
    fn built_files(&self) -> BTreeMap<PathBuf, SystemTime> {
        let folders = ["debug", "grader/deps", "grader/recipes"];
        let target = self.folder.join("source/course/target");
        let files = folders.iter().flat_map(|it| files_in(&target.join(it)));
        files.collect()
    }
}

fn tool_home(variable: &str, in_home: &str) -> PathBuf {
    let default = || std::env::home_dir().unwrap().join(in_home);
    std::env::var_os(variable).map_or_else(default, PathBuf::from)
}

fn files_in(folder: &Path) -> Vec<(PathBuf, SystemTime)> {
    let entries = walkdir::WalkDir::new(folder).into_iter();
    let files = entries
        .map(Result::unwrap)
        .filter(|it| it.file_type().is_file());
    files
        .map(|it| {
            (
                it.path().to_owned(),
                it.metadata().unwrap().modified().unwrap(),
            )
        })
        .collect()
}

fn set_times(folder: &Path, seconds: impl Fn(Duration) -> u64) {
    for (path, time) in files_in(folder) {
        let seconds = seconds(time.duration_since(UNIX_EPOCH).unwrap());
        let time = UNIX_EPOCH + Duration::from_secs(seconds);
        File::open(path).unwrap().set_modified(time).unwrap();
    }
}

/// Runs a command that must succeed, and returns its standard output and error.
fn run(mut command: Command, what: &str) -> String {
    let began = Instant::now();
    let log = test_support::fixtures::run(&mut command);
    println!("{what} took {:.0?}", began.elapsed());
    log
}

#[track_caller]
fn assert_loses_points(results: &Value) {
    let score = results["score"].as_f64().unwrap();
    let mut tests = results["tests"].as_array().unwrap().iter();
    let failed = tests.find(|test| test["status"] == "failed").unwrap();
    let reason = failed["output"].as_str().unwrap();
    assert!(0.0 < score && score < 100.0 && reason.contains("Handout"));
}

#[test]
#[ignore = "needs root, g++, make, unshare, the crates that a build of the workspace downloads, \
            and some minutes"]
fn the_unpacked_zip_is_set_up_once_and_then_grades_without_building() {
    let course = real_course();
    let image = Image::new();
    // This case goes first, so that it cannot rely on anything that another zip built.
    with_all_settings(&course, &image);
    with_defaults(&course, &image);
    with_loopback(&course, &image);
    without_a_sandbox(&course, &image);
}

fn with_all_settings(course: &Course, image: &Image) {
    let overlay = image.folder.join("overlay");
    let spec = fs::read(course.spec_path_of("vector-clock")).unwrap();
    let mut spec: Value = serde_json::from_slice(&spec).unwrap();
    spec["student_tests_percent"] = 20.into();
    write(&overlay, "vector-clock.json", &spec.to_string());
    let mut settings = Settings::default();
    settings.presentation.max_points = 25.0;
    settings.presentation.visibility = Visibility::AfterDueDate;
    let course = course.clone().with_overlay(&overlay).unwrap();
    image.set_up(&course, "vector-clock", &settings);

    let folder = image.submit(&course, "vector-clock");
    write(&folder, "tests/mine.rs", STUDENT_TEST);
    let (results, _) = image.grade("vector-clock-own-tests", &[]);
    // All of the 80% for the solution, and some of the 20% for the tests.
    let score = results["score"].as_f64().unwrap();
    assert!(20.0 < score && score < 25.0);
    assert_eq!(results["visibility"], "after_due_date");
}

fn with_defaults(course: &Course, image: &Image) {
    image.set_up(course, "vector-clock", &Settings::default());
    image.submit(course, "vector-clock");
    assert_eq!(image.grade("vector-clock-right", &[]).0["score"], 100.0);

    image.folder.change(
        "submission/vector-clock/src/clock.rs",
        "self.compare(other) == CausalOrder::Before",
        "matches!(self.compare(other), CausalOrder::Before | CausalOrder::Equal)",
    );
    assert_loses_points(&image.grade("vector-clock-wrong", &[]).0);

    let second = image.folder.join("submission/second/vector-clock/src");
    let reference = course.folder_of("vector-clock").join("src");
    copy(&reference, &second, |_| true);
    let (results, _) = image.grade("vector-clock-twice", &[]);
    assert_eq!(results["score"], 0);
    assert!(results["output"].as_str().unwrap().contains("second"));
}

fn with_loopback(course: &Course, image: &Image) {
    image.set_up(course, "service-registry", &Settings::default());
    let folder = image.submit(course, "service-registry");
    let (results, log) = image.grade("service-registry-right", WITHOUT_NAMESPACES);
    assert_eq!(results["score"], 100.0);
    assert!(
        log.contains("--sandbox contained") && !log.contains("--sandbox unprivileged"),
        "{log}"
    );

    let mutant = course
        .folder_of("service-registry")
        .join("mutants/network-never-asked.patch");
    let mut git = course::files::git(&folder);
    git.arg("apply").arg(mutant);
    run(git, "git apply");
    let (results, log) = image.grade("service-registry-wrong", &[]);
    assert_loses_points(&results);
    assert!(!log.contains("--sandbox"), "{log}");
}

/// Grades as root where Landlock and namespaces are refused, and records what the compiler and the
/// tests can reach.
fn without_a_sandbox(course: &Course, image: &Image) {
    let reports = tempfile::tempdir_in("/tmp").unwrap();
    fs::set_permissions(&reports, Permissions::from_mode(0o1777)).unwrap();
    let shared = reports.path().to_str().unwrap();
    let private = [
        "",
        "source/course/crates/vector-clock/src/lib.rs",
        "source/course/crates/vector-clock/hidden/mod.rs",
        "source/course/target/grader/deps",
        "source/overlay/vector-clock/ours.rs",
        "submission",
        "results",
        "results/results.json",
    ];
    let private = private.map(|path| image.folder.join(path).display().to_string());
    let paths = format!("{shared} {}", private.join(" "));
    let fill = |text: &str| text.replace("PATHS", &paths).replace("REPORTS", shared);

    let overlay = Folder::empty();
    overlay.write("vector-clock/ours.rs", &fill(TEST_THAT_REPORTS));
    let spec = r#"{"criteria": {"ticks": 11, "ours": {"points": 1, "category": "Core",
        "given": "A user.", "expect": "A report.", "hints": ["None."],
        "passage": "1.3 Ticks and counts", "concepts": ["5.4.4.k"], "tests": ["ours::reports"]}}}"#;
    overlay.write("vector-clock.json", spec);
    let course = course.clone().with_overlay(overlay.path()).unwrap();
    let refused = kernel::LANDLOCK_AND_NAMESPACES;
    kernel::without(refused, || {
        image.set_up(&course, "vector-clock", &Settings::default())
    });

    let linker = image.folder.join("home/.cargo/bin/cc");
    write_program(&linker, &fill(LINKER_THAT_REPORTS));
    // Gradescope's own folder is open to everyone.
    fs::set_permissions(image.folder.path(), Permissions::from_mode(0o755)).unwrap();
    image.submit(&course, "vector-clock");
    let (results, log) = kernel::without(refused, || image.grade("unprivileged-right", &[]));
    assert_eq!(results["score"], 100.0);
    assert!(log.contains("--sandbox unprivileged"), "{log}");

    let mut seen = BTreeSet::new();
    for (path, _) in files_in(reports.path()) {
        let text = fs::read_to_string(&path).unwrap();
        assert_ne!(path.metadata().unwrap().uid(), 0, "root wrote {text}");
        let lines = text.lines().filter(|line| !line.starts_with('/'));
        seen.extend(lines.map(|line| line.replace(shared, "the public folder")));
    }
    let expected = [
        "compiler reads the public folder",
        "compiler runs",
        "compiler writes the public folder",
        "test reads the public folder",
        "test runs",
        "test writes the public folder",
    ];
    assert_eq!(seen.into_iter().collect::<Vec<_>>(), expected);

    fs::remove_file(linker).unwrap();
    image.folder.change(
        "submission/vector-clock/src/clock.rs",
        "self.compare(other) == CausalOrder::Before",
        "matches!(self.compare(other), CausalOrder::Before | CausalOrder::Equal)",
    );
    assert_loses_points(&kernel::without(refused, || image.grade("unprivileged-wrong", &[])).0);

    // If root cannot be given up either, nothing is graded, and the setup fails.
    let refused = [refused, &[kernel::SET_USER]].concat();
    let (results, _) = kernel::without(&refused, || image.grade("only-root", &[]));
    assert!(
        results["output"]
            .as_str()
            .unwrap()
            .starts_with("NOT GRADED")
    );
    let setup = kernel::without(&refused, || image.setup().output().unwrap());
    assert_eq!(setup.status.code(), Some(3), "{setup:?}");
}
