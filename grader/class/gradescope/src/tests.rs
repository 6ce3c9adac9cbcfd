//! Tests the zip's contents, and that Cargo accepts them.

#[cfg(target_os = "linux")]
mod image;
#[cfg(target_os = "linux")]
mod scripts;

use std::fs;
use std::io::Cursor;
use std::path::Path;
use std::process::Command;

use course::{Course, WhoseFault};
use test_support::files::copy_texts;
use test_support::fixtures::{real_course, run, write};
use zip::{CompressionMethod, ZipArchive};

use super::{Archive, Packed, Settings, write_autograder};

/// Writes a library whose manifest ends with `tables`.
fn write_package(root: &Path, folder: &str, tables: &str) {
    let name = folder.rsplit('/').next().unwrap();
    let manifest = format!("[package]\nname = \"{name}\"\nedition = \"2024\"\n{tables}");
    write(root, &format!("{folder}/Cargo.toml"), &manifest);
    write(root, &format!("{folder}/src/lib.rs"), "");
}

/// A course with flat specs and the exercises `quorum` and `other`, in a git repository that tracks
/// only its manifest.
fn tiny_course(root: &Path) -> Course {
    let tiny = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/gate/course");
    copy_texts(&tiny, root, &str::to_owned);
    let file = root.join("spec/course.json");
    let mut data: serde_json::Value = serde_json::from_slice(&fs::read(&file).unwrap()).unwrap();
    let other = serde_json::json!({ "id": "EX99", "crate": "other", "title": "Another" });
    data["exercises"].as_array_mut().unwrap().push(other);
    fs::write(file, data.to_string()).unwrap();
    write(
        root,
        "Cargo.toml",
        "[workspace]\nresolver = '3'\nmembers = ['crates/*', 'crates/*/simulation', 'xtask']\n\
         default-members = ['crates/other']\n",
    );
    write_package(root, "crates/other", "");
    write_package(root, "crates/other/simulation", "");
    write(root, "spec/other.contract.rs", "");
    write_package(
        root,
        "xtask",
        "[target.'cfg(unix)'.build-dependencies]\nused = { path = 'used' }\n\
         [dev-dependencies]\nunused = { path = 'unused' }",
    );
    write_package(root, "xtask/used", "");
    write_package(root, "xtask/unused", "");
    for arguments in [["init", "--quiet"], ["add", "Cargo.toml"]] {
        let git = course::files::git(root).args(arguments).status();
        assert!(git.unwrap().success());
    }
    Course::find(root).unwrap()
}

/// Zips and unzips the archive. It skips compression, which is slow in a debug build.
fn extract(archive: &Archive, to: &Path) {
    let zip = Cursor::new(archive.zip(CompressionMethod::Stored));
    ZipArchive::new(zip).unwrap().extract(to).unwrap();
}

fn unpack(course: &Course, exercise: &str, settings: &Settings, to: &Path) -> Packed {
    let mut archive = Archive::collect(course, exercise, settings).unwrap();
    archive.reduce_lock_file().unwrap();
    extract(&archive, to);
    archive.summary(course)
}

/// Cargo's arguments for loading the manifests of all workspace members, without resolving the
/// dependencies from registries.
const LOAD: &[&str] = &["metadata", "--no-deps", "--format-version=1"];
/// Cargo's arguments for resolving all dependencies, including those from registries, without
/// changing the lock file.
const RESOLVE_LOCKED: &[&str] = &["tree", "--locked", "--package=xtask", "--depth=0"];

#[track_caller]
fn assert_cargo_succeeds(arguments: &[&str], source: &Path, exercise: &str) {
    println!("cargo {} in the zip of {exercise}", arguments[0]);
    run(Command::new(env!("CARGO"))
        .args(arguments)
        .arg("--offline")
        .current_dir(source.join("course")));
}

/// Calls `check` with the name of each exercise and an empty folder.
fn for_each_exercise(course: &Course, check: impl Fn(&str, &Path) + Sync) {
    let names = course.written();
    assert_eq!(names.len(), course.entries().len());
    std::thread::scope(|scope| {
        for names in names.chunks(names.len().div_ceil(2)) {
            scope.spawn(|| {
                for name in names.iter() {
                    // Each zip has hundreds of files, which are written much faster to memory.
                    let folder = tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir());
                    check(name, folder.unwrap().path());
                }
            });
        }
    });
}

#[test]
fn cargo_loads_the_zip_of_every_exercise() {
    let course = real_course();
    for_each_exercise(&course, |name, source| {
        let archive = Archive::collect(&course, name, &Settings::default()).unwrap();
        extract(&archive, source);
        assert_cargo_succeeds(LOAD, source, name);
        let root = source.join("course");
        for unneeded in [
            "grader/class/classroom",
            "crates/README.md",
            "spec/ERRATA.md",
        ] {
            assert!(!root.join(unneeded).exists(), "{name} has {unneeded}");
        }

        let packed = Course::find(&root).unwrap().exercise(name).unwrap();
        assert!(packed.contract_path().is_file(), "{name}");
        let original = course.exercise(name).unwrap();
        assert!(packed.hidden_files() == original.hidden_files(), "{name}");
    });
}

#[test]
#[ignore = "needs a minute"]
fn the_lock_file_of_every_zip_fits_and_has_the_versions_of_the_course() {
    let course = real_course();
    let checksums = |root: &Path| -> Vec<String> {
        let lock = formats::text::read(&root.join("Cargo.lock")).unwrap();
        let checksums = lock.lines().filter(|line| line.starts_with("checksum"));
        checksums.map(str::to_owned).collect()
    };
    let of_the_course = checksums(course.root());
    for_each_exercise(&course, |name, source| {
        unpack(&course, name, &Settings::default(), source);
        assert_cargo_succeeds(RESOLVE_LOCKED, source, name);
        let mut others = checksums(&source.join("course"));
        others.retain(|checksum| !of_the_course.contains(checksum));
        assert!(others.is_empty(), "{name} has other versions in its zip");
    });
}

#[test]
fn the_zip_has_what_is_on_disk_and_names_what_it_leaves_out() {
    let place = tempfile::tempdir().unwrap();
    let root = place.path().join("course");
    let source = place.path().join("source");
    let course = tiny_course(&root);
    write(&root, ".gitignore", "private.rs");
    write(&root, "crates/quorum/hidden/private.rs", "");
    write(&root, "crates/quorum/.env", "");
    write(&root, "crates/quorum/target/CACHEDIR.TAG", "");
    write(&root, "grades.csv", "");
    let overlay = place.path().join("overlay");
    write(&overlay, "quorum/house_rules.rs", "");
    write(&overlay, "other.json", "");
    let course = course.with_overlay(&overlay).unwrap();

    let packed = unpack(&course, "quorum", &Settings::default(), &source);
    assert_cargo_succeeds(RESOLVE_LOCKED, &source, "quorum");
    for needed in [
        "course/crates/quorum/hidden/private.rs",
        "course/crates/quorum/mutants/half-is-a-majority.patch",
        "course/xtask/used/src/lib.rs",
        "overlay/quorum/house_rules.rs",
    ] {
        assert!(source.join(needed).is_file(), "{needed} is missing");
    }
    let unpacked = Course::find(&source.join("course")).unwrap();
    assert_eq!(unpacked.written(), ["quorum"]);
    assert!(unpacked.exercise("quorum").is_ok());
    assert_eq!(packed.from_overlay, ["quorum/house_rules.rs"]);
    assert_eq!(packed.other_exercises, ["other"]);
    let left_out = [
        ".git",
        ".gitignore",
        "README.md",
        "crates/quorum/.env",
        "crates/quorum/target",
        "grades.csv",
        "xtask/unused",
    ];
    assert_eq!(packed.left_out, left_out);
    for path in left_out
        .iter()
        .chain(&["spec/other.contract.rs", "../overlay/other.json"])
    {
        assert!(!source.join("course").join(path).exists(), "{path}");
    }
}

#[test]
fn a_reference_that_was_verified_on_this_machine_counts_as_verified_in_the_zip() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path().join("checkout");
    let course = tiny_course(&root);
    write(&root, "crates/quorum/src/added.rs", "fn added() {}");
    let reference = verdict::verified::Reference::read(&course, "quorum").unwrap();
    let is_verified_in_zip = |name: &str| {
        let to = folder.path().join(name);
        unpack(&course, "quorum", &Settings::default(), &to);
        reference.is_verified(&Course::find(&to.join("course")).unwrap())
    };

    assert!(!is_verified_in_zip("before"));
    reference.remember(&course).unwrap();
    assert!(is_verified_in_zip("after"));
}

#[test]
fn no_zip_is_written_that_could_not_be_built() {
    let place = tempfile::tempdir().unwrap();
    let root = place.path().join("course");
    let zip = place.path().join("a.zip");
    let course = tiny_course(&root);
    let refusal = || {
        let error = write_autograder(&course, "quorum", &zip, &Settings::default()).unwrap_err();
        assert!(!error.is_usage() && !zip.exists());
        error.to_string()
    };
    let spec = fs::read_to_string(root.join("spec/quorum.json")).unwrap();
    let with_tests = spec.replacen('{', "{\"student_tests_percent\": 20,", 1);
    write(&root, "spec/quorum.json", &with_tests);
    write(&root, "crates/quorum/src/nodes.rs", "");
    // Students' tests need the program `splitbrain`.
    write_package(&root, "crates/splitbrain", "");
    let message = refusal();
    let expected = "half-is-a-majority.patch is invalid or does not apply";
    assert!(message.contains(expected), "{message}");

    write(&root, "spec/quorum.json", &spec);
    write_package(place.path(), "beside", "[workspace]");
    write_package(
        &root,
        "xtask",
        "[dependencies]\nbeside.path = '../../beside'",
    );
    assert!(refusal().contains("beside, which is outside the course"));
    write(&root, "Cargo.toml", "[workspace]\nmembers = ['crates/*']");
    assert!(refusal().contains("has no member `xtask`"));
}

#[test]
fn an_unknown_exercise_and_a_missing_folder_are_usage_errors() {
    let place = tempfile::tempdir().unwrap();
    let course = tiny_course(&place.path().join("course"));
    let zip = place.path().join("autograder.zip");
    let refusal = |name: &str, to: &Path| {
        write_autograder(&course, name, to, &Settings::default()).unwrap_err()
    };
    let error = refusal("quorums", &zip);
    assert!(error.is_usage() && error.to_string().contains("did you mean `quorum`?"));
    let error = refusal("quorum", &place.path().join("no/a.zip"));
    assert!(error.is_usage() && error.to_string().contains("a.zip cannot be written"));
}
