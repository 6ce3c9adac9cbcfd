//! What Gradescope does with the zip, as far as a machine without a network can: `setup.sh` once,
//! then `run_autograder` for each submission. Everything is written below one temporary folder.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use serde_json::Value;
use test_support::files::{Folder, copy};
use verdict::course::Course;
use verdict::report::gradescope::Visibility;

use super::scripts::write_program;
use super::{real_course, unpack, write};
use crate::gradescope::Settings;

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
        let mut setup = self.command(&["bash"], "source/setup.sh");
        let path = std::env::var("PATH").unwrap();
        let toolchain = Path::new(env!("CARGO")).parent().unwrap().display();
        setup
            .env("HOME", self.folder.join("home"))
            .env("PATH", format!("{toolchain}:{path}"))
            .env("CARGO_NET_OFFLINE", "true");
        run(setup, &format!("setup.sh of {exercise}"));
        // The layers of an image keep only whole seconds.
        set_times(&target, |time| time.as_secs());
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
    let log = crate::fixtures::run(&mut command);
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
#[ignore = "needs g++, make, unshare, the crates that a build of the workspace downloads, and \
            some minutes"]
fn the_unpacked_zip_is_set_up_once_and_then_grades_without_building() {
    let course = real_course();
    let image = Image::new();
    // This case goes first, so that it cannot rely on anything that another zip built.
    with_all_settings(&course, &image);
    with_defaults(&course, &image);
    with_loopback(&course, &image);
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
        log.contains("--sandbox contained") && !log.contains("--sandbox off"),
        "{log}"
    );

    let mutant = course
        .folder_of("service-registry")
        .join("mutants/network-never-asked.patch");
    let mut git = verdict::course::files::git(&folder);
    git.arg("apply").arg(mutant);
    run(git, "git apply");
    let (results, log) = image.grade("service-registry-wrong", &[]);
    assert_loses_points(&results);
    assert!(!log.contains("--sandbox"), "{log}");
}
