//! Tests that damaged, oversized or malicious files do not affect the rest of the class.

use std::assert_matches;

use platforms::download::DownloadError;

use super::support::{Fixture, files_below, left_aside, zip_of};

#[test]
fn names_in_an_archive_never_lead_out_of_it() {
    let files = [
        ("ada/lib.rs", "ada"),
        ("ada/../../outside.rs", "out"),
        ("..\\outside.rs", "out"),
        ("/outside.rs", "out"),
        ("bo/./src//lib.rs", "bo"),
    ];
    let fixture = Fixture::file(zip_of(&files));
    let download = fixture.open().unwrap();
    let aside = left_aside(&download);
    let why = "has a path that leads out of the download";
    let expected = ["ada/../../outside.rs", "../outside.rs", "/outside.rs"];
    assert_eq!(aside, expected.map(|path| format!("{path} {why}")));
    let scratch = fixture.scratch();
    for hand_in in &download.hand_ins {
        let path = hand_in.lay_out(None, &scratch).unwrap();
        assert!(path.starts_with(&scratch), "{path:?}");
    }
    let mut written = files_below(fixture.folder.path());
    written.retain(|file| !file.starts_with("download"));
    let expected = [
        "deep/scratch/hand-in-1/lib.rs: ada",
        "deep/scratch/hand-in-2/src/lib.rs: bo",
    ];
    assert_eq!(written, expected);
}

#[test]
fn a_damaged_file_harms_its_own_hand_in_only() {
    let marked = "pub fn marked() {}";
    let files = [
        ("ada/lib.rs", "pub fn ada() {}"),
        ("bo/lib.rs", marked),
        ("cy/lib.rs", "pub fn cy() {}"),
    ];
    let mut bytes = zip_of(&files);
    // The name ends the file's local header, so the bytes after it are the compressed content.
    let name = bytes
        .windows(9)
        .position(|window| window == b"bo/lib.rs")
        .unwrap();
    for byte in &mut bytes[name + 9..name + 19] {
        *byte = !*byte;
    }
    let fixture = Fixture::file(bytes);
    let download = fixture.open().unwrap();
    let results: Vec<Result<_, _>> = download
        .hand_ins
        .iter()
        .map(|hand_in| hand_in.lay_out(None, &fixture.scratch()))
        .collect();
    let [Ok(_), Err(error), Ok(cy)] = &*results else {
        panic!("{results:?}");
    };
    assert_matches!(error, DownloadError::HandInDamaged { .. }, "{error}");
    assert!(
        error
            .to_string()
            .contains("lib.rs of `bo` cannot be unpacked"),
        "{error}"
    );
    assert_eq!(files_below(cy), ["lib.rs: pub fn cy() {}"]);
}

#[test]
fn a_huge_file_among_others_is_truncated() {
    let fixture = Fixture::folder(&[
        ("exampleada_812_1_lib.rs", "pub fn ada() {}"),
        ("exampleada_812_2_core", ""),
    ]);
    let core = std::fs::File::options()
        .write(true)
        .open(fixture.path.join("exampleada_812_2_core"));
    core.unwrap().set_len(1 << 40).unwrap();
    let download = fixture.open().unwrap();
    let graded = download.hand_ins[0]
        .lay_out(None, &fixture.scratch())
        .unwrap();
    assert_eq!(graded.join("core").metadata().unwrap().len(), 33 << 20);
    assert_eq!(
        std::fs::read_to_string(graded.join("lib.rs")).unwrap(),
        "pub fn ada() {}"
    );
}

#[test]
fn build_results_are_not_unpacked_but_modules_of_that_name_are() {
    let files = [
        ("ada/vector-clock/src/lib.rs", ""),
        ("ada/vector-clock/src/target/mod.rs", ""),
        ("ada/vector-clock/target/debug/a.o", ""),
        ("ada/vector-clock/.git/HEAD", ""),
        ("bo/lib.rs", ""),
    ];
    let fixture = Fixture::file(zip_of(&files));
    let download = fixture.open().unwrap();
    let expected = [
        "vector-clock/src/lib.rs: ",
        "vector-clock/src/target/mod.rs: ",
    ];
    assert_eq!(fixture.files_of(&download.hand_ins[0]), expected);
}

#[cfg(unix)]
#[test]
fn symlinks_are_skipped() {
    let fixture = Fixture::folder(&[("ada/lib.rs", ""), ("bo/lib.rs", "")]);
    std::os::unix::fs::symlink("/etc", fixture.path.join("cy")).unwrap();
    let download = fixture.open().unwrap();
    assert_eq!(download.hand_ins.len(), 2);
    let aside = left_aside(&download);
    assert!(aside[0].starts_with("cy is a link"), "{aside:?}");
}

#[test]
fn metadata_of_gradescope_above_a_limit_is_refused_with_that_limit() {
    for (metadata, expected) in [
        ("- ".repeat(100_000), "more than 64 levels of nesting"),
        ("[".repeat(100_000), "more than 64 levels of nesting"),
        (
            format!("a: {}", "b".repeat(1_100_000)),
            "more than 1000000 characters in one value",
        ),
        ("0,".repeat(3 << 20), "more than 4 MB besides the results"),
        ("\"".repeat(5 << 20), "more than 4 MB besides the results"),
        ("\n".repeat(300_000), "more than 250000 lines"),
    ] {
        let files = [
            ("submission_metadata.yml", &*metadata),
            ("submission_1/lib.rs", ""),
        ];
        let message = Fixture::folder(&files).open().unwrap_err().to_string();
        assert!(
            message.contains(expected),
            "expected `{expected}`: {message}"
        );
    }
}

#[test]
fn huge_output_from_one_student_does_not_block_the_class() {
    let submitter = |name| format!("  :submitters:\n  - :name: {name}\n");
    let results = format!(
        "  :results:\n    output: '{}\n\n      submission_2:\n\n'\n    deep: {}\n",
        "x".repeat(5 << 20),
        "[".repeat(100) + &"]".repeat(100),
    );
    // Ruby writes an alias for an object that it has written before.
    let with_alias = "  :score: &1 90.0\nsubmission_3:\n  :created_at: *1\n";
    for between in [&*results, with_alias] {
        let metadata = format!(
            "---\nsubmission_1:\n{}{between}submission_2:\n{}",
            submitter("Ada"),
            submitter("Bo")
        );
        for metadata in [metadata.replace('\n', "\r\n"), metadata] {
            let files = [
                ("submission_metadata.yml", &*metadata),
                ("submission_1/lib.rs", ""),
                ("submission_2/lib.rs", ""),
            ];
            let download = Fixture::folder(&files).open().unwrap();
            let members = download.hand_ins.iter().flat_map(|one| &one.members);
            let names: Vec<_> = members.map(|member| &member.name).collect();
            assert_eq!(names, ["Ada", "Bo"], "{:?}", download.left_aside);
        }
    }
}
