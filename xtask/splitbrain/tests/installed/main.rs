//! Tests the program as it runs once installed, outside any checkout.

#[cfg(target_os = "linux")]
mod answers;
mod assignment;
#[cfg(target_os = "linux")]
mod by_hand;
#[cfg(target_os = "linux")]
mod closing;
#[cfg(target_os = "linux")]
mod clusters;
#[cfg(target_os = "linux")]
mod confinement;
#[cfg(target_os = "linux")]
mod documents;
#[cfg(target_os = "linux")]
mod doubts;
#[cfg(target_os = "linux")]
mod downloads;
#[cfg(target_os = "linux")]
mod evidence;
#[cfg(target_os = "linux")]
mod exams;
#[cfg(target_os = "linux")]
mod git;
mod git_guide;
#[cfg(target_os = "linux")]
mod guesses;
#[cfg(target_os = "linux")]
mod input;
#[cfg(target_os = "linux")]
mod markers;
#[cfg(target_os = "linux")]
mod marks;
#[cfg(target_os = "linux")]
mod overlays;
#[cfg(target_os = "linux")]
mod privacy;
#[cfg(target_os = "linux")]
mod random_terms;
mod real_course;
#[cfg(target_os = "linux")]
mod refusals;
#[cfg(unix)]
mod repositories;
#[cfg(target_os = "linux")]
mod round_trip;
#[cfg(target_os = "linux")]
mod rubrics;
#[cfg(target_os = "linux")]
mod school;
#[cfg(target_os = "linux")]
mod server;
#[cfg(target_os = "linux")]
mod settings;
#[cfg(target_os = "linux")]
mod syllabus;
#[cfg(target_os = "linux")]
mod term;
#[cfg(target_os = "linux")]
mod verify;
#[cfg(target_os = "linux")]
mod whole_term;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

/// An empty working folder and an empty user cache.
struct Machine {
    here: tempfile::TempDir,
    cache: tempfile::TempDir,
}

impl Machine {
    fn fresh() -> Self {
        Self {
            here: tempfile::tempdir().unwrap(),
            cache: tempfile::tempdir().unwrap(),
        }
    }

    fn splitbrain(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_splitbrain"));
        command
            .args(arguments)
            .current_dir(self.here.path())
            .env("XDG_CACHE_HOME", self.cache.path())
            .env("XDG_STATE_HOME", self.cache.path().join("state"))
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        command
    }

    #[track_caller]
    fn check(&self, arguments: &[&str], code: i32, says: &str) {
        check(&self.splitbrain(arguments).output().unwrap(), code, says);
    }

    /// The folders of the versions that have been unpacked.
    fn versions(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(self.cache.path().join("splitbrain")).unwrap();
        let paths = entries.map(|entry| entry.unwrap().path());
        paths.filter(|path| path.is_dir()).collect()
    }
}

fn checkout() -> &'static Path {
    let own = Path::new(env!("CARGO_MANIFEST_DIR"));
    own.ancestors().nth(2).unwrap()
}

#[track_caller]
fn check(output: &Output, code: i32, says: &str) {
    let text = [&output.stdout[..], &output.stderr].concat();
    let text = String::from_utf8_lossy(&text);
    assert_eq!(output.status.code(), Some(code), "{text}");
    assert!(text.contains(says) && !text.contains("panicked"), "{text}");
}

#[test]
fn concurrent_first_runs_share_one_unpacked_course() {
    let machine = Machine::fresh();
    let mut command = machine.splitbrain(&["concepts", "vector-clock"]);
    let started: Vec<Child> = (0..6).map(|_| command.spawn().unwrap()).collect();
    for child in started {
        check(&child.wait_with_output().unwrap(), 0, "vector-clock");
    }
    let versions = machine.versions();
    assert_eq!(versions.len(), 1, "{versions:?}");
    let mut left: Vec<_> = fs::read_dir(&versions[0])
        .unwrap()
        .map(|entry| entry.unwrap().file_name())
        .collect();
    left.sort();
    assert_eq!(left, ["course", "used"]);
}

#[test]
fn a_modified_course_is_unpacked_again() {
    let machine = Machine::fresh();
    machine.check(&["concepts"], 0, "vector-clock");
    let course = machine.versions().remove(0).join("course");
    let spec = course.join("spec/vector-clock/spec.json");
    let tests = course.join("crates/vector-clock/hidden");
    let original = fs::read(&spec).unwrap();

    // Keep the size, so that only the modification time reveals this change.
    fs::write(&spec, vec![b' '; original.len()]).unwrap();
    fs::remove_dir_all(&tests).unwrap();
    machine.check(&["concepts", "vector-clock"], 0, "vector-clock");

    assert_eq!(fs::read(&spec).unwrap(), original);
    assert!(tests.is_dir());
}

#[test]
fn a_checkout_around_the_current_folder_is_used_instead() {
    let machine = Machine::fresh();
    let output = machine
        .splitbrain(&["concepts"])
        .current_dir(checkout().join("grader/tests/gate/course/crates"))
        .output()
        .unwrap();
    check(&output, 0, "quorum");
    assert!(!machine.cache.path().join("splitbrain").exists());
}

#[test]
fn commands_that_modify_the_course_require_a_checkout() {
    let machine = Machine::fresh();
    for verb in [
        &["new", "leader-lease"][..],
        &["generate"],
        &["mutants", "vector-clock", "--write"],
        &["verify", "vector-clock", "--update"],
    ] {
        machine.check(verb, 2, "inside a checkout");
    }
}

#[test]
fn an_unwritable_cache_is_reported_with_a_remedy() {
    let machine = Machine::fresh();
    let file = machine.here.path().join("file");
    fs::write(&file, "").unwrap();
    let output = machine
        .splitbrain(&["concepts"])
        .env("XDG_CACHE_HOME", &file)
        .output()
        .unwrap();
    check(&output, 3, "set XDG_CACHE_HOME to another folder");
}

#[test]
fn an_autograder_has_the_spec_of_the_class_and_at_most_the_longest_timeout() {
    let machine = Machine::fresh();
    let zip = machine.here.path().join("autograder.zip");
    let rules = machine.here.path().join("class.toml");
    fs::write(&rules, "exercises.vector-clock.spec = 'ours.json'").unwrap();
    fs::write(rules.with_file_name("ours.json"), "{}").unwrap();
    let output = machine
        .splitbrain(&["export", "vector-clock", "--timeout", "60", "--gradescope"])
        .arg(zip)
        .arg("--rules")
        .arg(rules)
        .current_dir(checkout())
        .output()
        .unwrap();
    check(&output, 0, "so the timeout is 40 minutes instead of 60");
    check(&output, 0, "its timeout to 40 minutes");
    check(&output, 0, "ours.json: vector-clock.json");
}

#[test]
fn the_program_prints_its_own_name_and_version() {
    let machine = Machine::fresh();
    let version = format!("splitbrain {}", env!("CARGO_PKG_VERSION"));
    machine.check(&["--version"], 0, &version);
    machine.check(&["grade", "--help"], 0, "  splitbrain grade vector-clock");
    let empty = ["grade", "--submission", "."];
    machine.check(&empty, 2, "splitbrain grade <exercise> --submission .");
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "it compiles the dependencies of an exercise"]
fn a_submission_is_graded_far_from_any_checkout() {
    let machine = Machine::fresh();
    let submission = checkout().join("crates/vector-clock");
    let output = machine
        .splitbrain(&["grade", "vector-clock", "--submission"])
        .arg(submission)
        .output()
        .unwrap();
    check(&output, 0, "built in) and rustc");
    check(&output, 0, "100 of 100 points");
}
