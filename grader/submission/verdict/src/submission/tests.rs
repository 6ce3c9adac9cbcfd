//! Tests with submissions as people actually pack and save them.

use std::assert_matches;
use std::io::Write;
use std::path::{Path, PathBuf};

use course::Entry;

use super::{HandIn, LARGEST_FILE, Submission, SubmissionError, Unusable};

/// Files by their paths.
type Found<'a> = &'a [(&'a str, &'a [u8])];

/// The exercises that the course of these tests has.
fn known() -> Vec<Entry> {
    let entry = |id: &str, package: &str| Entry {
        id: id.to_owned(),
        package: package.to_owned(),
        title: String::new(),
    };
    vec![entry("EX00", "vector-clock"), entry("EX02", "raft-core")]
}

/// Writes `files` into a fresh folder called `name`.
fn folder(name: &str, files: Found<'_>) -> (tempfile::TempDir, PathBuf) {
    let scratch = tempfile::tempdir().unwrap();
    let base = scratch.path().join(name);
    for (path, bytes) in files {
        test_support::files::write(&base.join(path), bytes);
    }
    std::fs::create_dir_all(&base).unwrap();
    (scratch, base)
}

fn read(path: &Path) -> Result<Submission, SubmissionError> {
    Submission::read(path, "vector-clock", &known())
}

#[track_caller]
fn unusable(path: &Path) -> Unusable {
    match read(path) {
        Err(SubmissionError::Unusable(unusable)) => unusable,
        other => panic!("expected an unusable submission, got {other:?}"),
    }
}

/// The names of the files that are taken of a folder called `name` with `files` in it.
#[track_caller]
fn taken(name: &str, files: Found<'_>) -> Vec<String> {
    let (_scratch, base) = folder(name, files);
    read(&base).unwrap().files.into_keys().collect()
}

fn zip_of(files: Found<'_>) -> Vec<u8> {
    let mut zip = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    for (path, bytes) in files {
        zip.start_file(*path, zip::write::SimpleFileOptions::default())
            .unwrap();
        zip.write_all(bytes).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

fn tar_of(path: &str, bytes: &[u8]) -> Vec<u8> {
    let mut builder = tar::Builder::new(Vec::new());
    let mut header = tar::Header::new_gnu();
    header.set_size(bytes.len() as u64);
    // `set_path` refuses what an attacker would write: the name field is filled by hand.
    header.as_old_mut().name[..path.len()].copy_from_slice(path.as_bytes());
    header.set_cksum();
    builder.append(&header, bytes).unwrap();
    builder.into_inner().unwrap()
}

#[test]
fn only_declared_modules_are_taken_and_the_rest_is_named() {
    let (_scratch, base) = folder(
        "anything",
        &[
            ("src/lib.rs", b"mod x;"),
            ("src/x/mod.rs", b"mod y;"),
            ("src/x/y.rs", b"fn y() {}"),
            ("src/old.rs", b"this is no Rust {"),
            ("src/main.rs", b"fn main() {}"),
            ("src/.#lib.rs", b"\x00"),
            ("src/._lib.rs", b"\xff\x00"),
            ("build.rs", b"c"),
            ("images/a.png", b"\x89PNG"),
            ("images/b.png", b"\x89PNG"),
            ("Cargo.toml", b"d"),
            ("README.md", b"e"),
            ("public/mod.rs", b"f"),
        ],
    );
    let submission = read(&base).unwrap();
    assert_eq!(
        submission.files.keys().collect::<Vec<_>>(),
        ["src/lib.rs", "src/x/mod.rs", "src/x/y.rs"]
    );
    assert_eq!(
        submission.ignored,
        [
            "build.rs",
            "src/main.rs",
            "src/old.rs",
            "images/",
            "src/.#lib.rs",
            "src/._lib.rs"
        ]
    );
}

#[test]
fn own_tests_in_a_file_of_their_own_are_left_aside() {
    let files: Found<'_> = &[
        ("src/lib.rs", b"#[cfg(test)]\nmod tests;\n"),
        ("src/tests.rs", b"#[test] fn t() {}"),
    ];
    assert_eq!(taken("anything", files), ["src/lib.rs"]);
}

#[test]
fn the_library_is_found_wherever_it_lies() {
    let lib: &[u8] = b"mod clock;";
    let clock: &[u8] = b"struct Clock;";
    for (name, root, module) in [
        ("src", "lib.rs", "clock.rs"),
        ("flat", "lib.rs", "clock.rs"),
        (
            "ws",
            "crates/vector-clock/src/lib.rs",
            "crates/vector-clock/src/clock.rs",
        ),
        ("ws", "EX00/src/lib.rs", "EX00/src/clock.rs"),
        ("ws", "vector_clock/lib.rs", "vector_clock/clock.rs"),
        ("ws", "a/b/c/src/lib.rs", "a/b/c/src/clock.rs"),
    ] {
        let files = [
            (root, lib),
            (module, clock),
            ("raft-core/src/lib.rs", b"other"),
        ];
        assert_eq!(
            taken(name, &files),
            ["src/clock.rs", "src/lib.rs"],
            "{root}"
        );
    }
}

#[test]
fn a_module_may_be_called_like_a_folder_that_tools_make() {
    let files: Found<'_> = &[
        ("src/lib.rs", b"mod target;"),
        ("src/target/mod.rs", b"struct Target;"),
        ("target/debug/src/lib.rs", b"not this"),
    ];
    assert_eq!(
        taken("anything", files),
        ["src/lib.rs", "src/target/mod.rs"]
    );
}

#[test]
fn a_submission_says_which_exercises_it_holds() {
    let (_scratch, base) = folder(
        "ws",
        &[
            ("crates/raft_core/src/lib.rs", b"raft"),
            ("crates/mine/src/lib.rs", b"clock"),
            (
                "crates/mine/Cargo.toml",
                b"[package]\nname = \"vector-clock\"\n",
            ),
        ],
    );
    let found = HandIn::open(&base).unwrap().exercises(&known());
    assert_eq!(found, ["raft-core", "vector-clock"]);
    assert_eq!(read(&base).unwrap().files["src/lib.rs"], "clock");
}

#[test]
fn of_versions_that_nobody_can_read_what_is_wrong_is_told() {
    let utf_16: &[u8] = b"\xff\xfef\0n\0";
    let files = [
        ("vector-clock/src/lib.rs", utf_16),
        ("backup/src/lib.rs", utf_16),
    ];
    let (_scratch, base) = folder("ada", &files);
    assert_matches!(unusable(&base), Unusable::Utf16 { .. });
}

#[test]
fn two_versions_are_asked_about_unless_they_are_the_same() {
    let files = |second: &'static [u8]| -> [(&'static str, &'static [u8]); 2] {
        [
            ("vector-clock/src/lib.rs", b"fn a() {}"),
            ("backup/src/lib.rs", second),
        ]
    };
    let (_scratch, base) = folder("ada", &files(b"fn b() {}"));
    let Err(SubmissionError::Ambiguous { candidates, .. }) = read(&base) else {
        panic!("one of two was taken");
    };
    assert_eq!(candidates, [base.join("backup"), base.join("vector-clock")]);
    for candidate in &candidates {
        assert!(read(candidate).is_ok(), "each of them can be named");
    }
    let (_scratch, base) = folder("ada", &files(b"fn a() {}"));
    assert_eq!(read(&base).unwrap().files["src/lib.rs"], "fn a() {}");
}

#[test]
fn another_project_beside_the_exercise_is_none_of_its_versions() {
    let (_scratch, base) = folder(
        "ada",
        &[
            ("vector-clock/src/lib.rs", b"clock"),
            ("scratch/src/lib.rs", b"scratch"),
            ("scratch/Cargo.toml", b"[package]\nname = \"scratch\"\n"),
        ],
    );
    assert_eq!(read(&base).unwrap().files["src/lib.rs"], "clock");
}

#[test]
fn a_path_below_a_source_file_does_not_exist() {
    let (_scratch, base) = folder("one", &[("lib.rs", b"fn a() {}")]);
    let result = read(&base.join("lib.rs/anything"));
    assert_matches!(result, Err(SubmissionError::NoSuchPath(_)));
}

#[test]
fn a_single_file_counts_as_the_library_whatever_it_is_called() {
    let (_scratch, base) = folder("one", &[("mine.rs", b"fn a() {}"), ("notes.txt", b"hello")]);
    for path in [base.join("mine.rs"), base.clone()] {
        let submission = read(&path).unwrap();
        assert_eq!(
            submission.files["src/lib.rs"],
            "fn a() {}",
            "{}",
            path.display()
        );
    }
}

#[test]
fn what_cannot_be_used_is_told_with_its_cause() {
    let utf_16: Vec<u8> = "\u{feff}fn a() {}"
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    let cases: [(Found<'_>, &str); 9] = [
        (&[], "is empty"),
        (&[("notes.txt", b"hello")], "no other Rust file either"),
        (
            &[("src/main.rs", b"fn main() {}")],
            "only src/main.rs, but the exercise is a library",
        ),
        (&[("src/Lib.rs", b"")], "src/Lib.rs must be called lib.rs"),
        (
            &[("src/lib.rs", b"mod clock;"), ("src/Clock.rs", b"")],
            "Clock.rs must be called clock.rs",
        ),
        (
            &[("src/a.rs", b""), ("src/b.rs", b"")],
            "only src/a.rs, src/b.rs",
        ),
        (
            &[("raft-core/src/lib.rs", b"")],
            "a solution of `raft-core`, not of `vector-clock`",
        ),
        (
            &[("src/lib.rs", b"ab\xffcd")],
            "src/lib.rs is not UTF-8 (line 1, byte 2",
        ),
        (&[("src/lib.rs", &utf_16)], "saved as UTF-16"),
    ];
    for (files, cause) in cases {
        let (_scratch, base) = folder("anything", files);
        let said = unusable(&base).to_string();
        assert!(said.contains(cause), "`{cause}` is missing in: {said}");
    }
}

#[test]
fn a_path_that_does_not_exist_is_no_submission() {
    let (_scratch, base) = folder("there", &[("a.zip", &zip_of(&[("v1/src/lib.rs", b"")]))]);
    for path in [base.join("not"), base.join("a.zip/v2")] {
        let result = read(&path);
        assert_matches!(result, Err(SubmissionError::NoSuchPath(_)), "{result:?}");
    }
}

#[test]
fn a_file_that_is_too_large_is_never_read_and_matters_only_if_it_is_needed() {
    let (_scratch, base) = folder(
        "large",
        &[("src/lib.rs", b"fn a() {}"), ("src/data.rs", b"")],
    );
    let enlarge = |path: &str| {
        let file = std::fs::File::create(base.join(path)).unwrap();
        file.set_len(50 << 20).unwrap();
    };
    enlarge("src/data.rs");
    assert!(read(&base).is_ok());
    enlarge("src/lib.rs");
    let path = "src/lib.rs".to_owned();
    assert_eq!(unusable(&base), Unusable::FileTooLarge { path });
}

#[cfg(unix)]
#[test]
fn a_link_is_refused_be_it_a_file_or_the_whole_src() {
    let (_scratch, base) = folder("links", &[("elsewhere/x.rs", b"x")]);
    std::fs::create_dir_all(base.join("src")).unwrap();
    std::os::unix::fs::symlink("../elsewhere/x.rs", base.join("src/lib.rs")).unwrap();
    let path = "src/lib.rs".to_owned();
    assert_eq!(unusable(&base), Unusable::Link { path });

    let (_scratch, base) = folder("links", &[("tests/lib.rs", b"x")]);
    std::os::unix::fs::symlink("tests", base.join("src")).unwrap();
    let path = "src/lib.rs".to_owned();
    assert_eq!(unusable(&base), Unusable::Link { path });
}

#[test]
fn archives_are_read_without_unpacking_wherever_they_lie() {
    let library: Found<'_> = &[("vector-clock/src/lib.rs", b"fn a() {}")];
    let zip = zip_of(library);
    let files: [(&str, &[u8]); 5] = [
        ("plain.zip", &zip),
        (
            "plain.tar",
            &tar_of("vector-clock/src/lib.rs", b"fn a() {}"),
        ),
        ("no-ending", &zip),
        ("zip-in-a.zip", &zip_of(&[("4711/hand-in.zip", &zip)])),
        ("folder/4711/hand-in.zip", &zip),
    ];
    let (_scratch, base) = folder("packed", &files);
    for path in [
        "plain.zip",
        "plain.tar",
        "no-ending",
        "zip-in-a.zip",
        "folder",
    ] {
        let submission = read(&base.join(path)).unwrap_or_else(|error| panic!("{path}: {error}"));
        assert_eq!(submission.files["src/lib.rs"], "fn a() {}", "{path}");
        assert!(submission.folder.ends_with("vector-clock"), "{path}");
    }
}

#[test]
fn a_path_that_leads_out_of_an_archive_is_never_taken() {
    let (_scratch, base) = folder("out", &[("a.tar", &tar_of("../src/lib.rs", b"x"))]);
    let path = "../src/lib.rs".to_owned();
    assert_eq!(unusable(&base.join("a.tar")), Unusable::Escapes { path });
}

#[test]
fn a_bomb_is_stopped_at_the_bound_of_a_file() {
    let spaces = vec![b' '; 8 * LARGEST_FILE as usize];
    let (_scratch, base) = folder("bomb", &[("a.zip", &zip_of(&[("src/lib.rs", &spaces)]))]);
    let path = "src/lib.rs".to_owned();
    assert_eq!(
        unusable(&base.join("a.zip")),
        Unusable::FileTooLarge { path }
    );
}

#[test]
fn archives_that_cannot_be_opened_are_told_apart() {
    let whole = zip_of(&[("src/lib.rs", b"fn a() {}")]);
    let files: [(&str, &[u8]); 6] = [
        ("text.zip", b"not a zip"),
        ("cut.zip", &whole[..whole.len() / 2]),
        ("nothing.zip", b""),
        ("old.rar", b"Rar!\x1a\x07\x01\x00"),
        ("page.zip", b"<!DOCTYPE html><title>Log in</title>"),
        ("a.pdf", b"%PDF"),
    ];
    let (_scratch, base) = folder("odd", &files);
    for (name, cause) in [
        ("text.zip", "damaged or incomplete"),
        ("cut.zip", "damaged or incomplete"),
        ("nothing.zip", "is empty (0 bytes)"),
        ("old.rar", "is a RAR archive"),
        ("page.zip", "is a web page"),
        ("a.pdf", "neither a folder nor"),
    ] {
        let said = unusable(&base.join(name)).to_string();
        assert!(said.contains(cause), "{name}: {said}");
    }
}

/// Builds a zip of one file with this compression `method` and these `flags`, one of which marks
/// encryption.
fn zip_with(flags: u8, method: u8) -> Vec<u8> {
    let mut zip = zip_of(&[("vector-clock/src/lib.rs", b"mod a;")]);
    let central = zip.windows(4).position(|bytes| bytes == b"PK\x01\x02");
    let central = central.expect("every zip has one");
    zip[6] |= flags;
    zip[central + 8] |= flags;
    zip[8] = method;
    zip[central + 10] = method;
    zip
}

#[test]
fn an_archive_that_cannot_be_unpacked_is_named_with_the_cause() {
    let told = |name: &str, bytes: &[u8]| {
        let (_scratch, base) = folder("ada", &[(name, bytes), ("notes.txt", b"done")]);
        unusable(&base).to_string()
    };
    let seven = told("clock.7z", b"7z\xbc\xaf\x27\x1c");
    assert!(seven.contains("clock.7z is a 7z archive"), "{seven}");
    let rar = told("clock.rar", b"Rar!\x1a\x07\x01\x00");
    assert!(rar.contains("clock.rar is a RAR archive"), "{rar}");
    let locked = told("clock.zip", &zip_with(1, 8));
    assert!(locked.contains("locked with a password"), "{locked}");
    for (number, method) in [(12, "bzip2"), (14, "LZMA")] {
        let packed = told("clock.zip", &zip_with(0, number));
        let cause = format!("a method that is not supported ({method})");
        assert!(packed.contains(&cause), "{packed}");
    }
}

#[test]
fn a_refusal_names_the_limit_that_hides_the_sources() {
    let mut archive = zip_of(&[("src/lib.rs", b"fn a() {}")]);
    for _ in 0..4 {
        archive = zip_of(&[("inner.zip", &archive)]);
    }
    let deep = "a/".repeat(16) + "lib.rs";
    for (path, bytes, expected) in [
        (
            "ada.zip",
            &archive[..],
            "archives that are nested more than 4 deep",
        ),
        (
            &deep,
            b"fn a() {}",
            "folders that are nested more than 15 deep",
        ),
    ] {
        let (_scratch, base) = folder("ada", &[(path, bytes)]);
        let message = unusable(&base).to_string();
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn a_large_archive_is_read_inside_a_folder_too() {
    let mut tar = tar::Builder::new(Vec::new());
    for (path, bytes) in [
        ("video", &vec![0; 34 << 20][..]),
        ("src/lib.rs", b"fn a() {}"),
    ] {
        let mut header = tar::Header::new_gnu();
        header.set_size(bytes.len() as u64);
        tar.append_data(&mut header, path, bytes).unwrap();
    }
    assert_eq!(
        taken("ada", &[("ada.tar", &tar.into_inner().unwrap())]),
        ["src/lib.rs"]
    );
}
