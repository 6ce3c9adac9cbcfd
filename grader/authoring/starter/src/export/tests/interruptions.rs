//! Interrupts a change of version at each of its writes, and then completes it or takes it back.

use std::cell::Cell;
use std::path::{Path, PathBuf};
use std::{fs, io};

use course::Course;
use formats::exported::Record;
use formats::version::Version::{self, Full, Syllabus};
use source::Files;
use test_support::files::Folder;

use super::{REFERENCE, course, write};
use crate::export::{Renewal, Selection, export, renew, start};
use crate::renewal::describe_versions;

const LIB: &str = "crates/quorum/src/lib.rs";
const MODULE: &str = "crates/quorum/src/votes.rs";
const HANDOUT: &str = "crates/quorum/README.md";
const DIRECTIONS: [(Version, Version); 2] = [(Full, Syllabus), (Syllabus, Full)];
const SYLLABUS: &str = r#"{
    "hours": [1, 2], "not_shown": "Votes.", "mutants": {}, "added_rules": {},
    "spec": {"essential_rules": [], "criteria": [{
        "name": "halves", "points": 100, "category": "Core", "given": "n", "expect": "more",
        "hints": ["count"], "passage": "1.1", "concepts": []
    }]}
}"#;

thread_local! {
    /// The number of writes that succeed before this thread's update is interrupted.
    static WRITES_LEFT: Cell<usize> = const { Cell::new(usize::MAX) };
}

/// Fails if the update is to stop before this write, as if it had been killed.
pub(in crate::export) fn before_write() -> io::Result<()> {
    let left = WRITES_LEFT.get().checked_sub(1);
    WRITES_LEFT.set(left.ok_or(io::ErrorKind::Interrupted)?);
    Ok(())
}

/// A course whose exercise has other sources, tests and a handout in its syllabus version.
struct Fixture {
    folder: Folder,
    course: Course,
    workspaces: tempfile::TempDir,
}

impl Fixture {
    fn new() -> Self {
        let (folder, _) = course();
        let contract = "pub fn majority(nodes: usize) -> usize;\n";
        let full_contract = format!("{contract}pub fn decides() -> bool;\n");
        for (path, text) in [
            (
                LIB,
                &*format!("{REFERENCE}mod votes;\npub use votes::decides;\n"),
            ),
            (MODULE, "pub fn decides() -> bool { true }\n"),
            ("spec/quorum.contract.rs", &full_contract),
            ("spec/quorum.syllabus.rs", contract),
            ("spec/quorum/syllabus.json", SYLLABUS),
            ("crates/quorum/syllabus/README.md", "# Halves\n"),
            ("crates/quorum/syllabus/public/mod.rs", "mod printed;\n"),
            ("crates/quorum/syllabus/public/printed.rs", ""),
            ("crates/quorum/syllabus/hidden/mod.rs", "mod halves;\n"),
            (
                "crates/quorum/syllabus/hidden/halves.rs",
                "#[test]\nfn even() {}\n",
            ),
        ] {
            folder.write(path, text);
        }
        Self {
            course: Course::find(folder.path()).unwrap(),
            folder,
            workspaces: tempfile::tempdir().unwrap(),
        }
    }

    fn in_version(&self, version: Version) -> Course {
        self.course.clone().choosing(version, &[]).unwrap()
    }

    fn path(&self) -> PathBuf {
        self.workspaces.path().join("workspace")
    }

    /// Replaces the workspace with these files.
    fn reset(&self, files: &Files) {
        let _ = fs::remove_dir_all(self.path());
        for (path, text) in files {
            write(&self.path(), path, text);
        }
    }

    fn export(&self, version: Version) -> Files {
        self.reset(&Files::new());
        export(&self.in_version(version), &[], &self.path()).unwrap();
        self.files()
    }

    fn move_to(&self, version: Version) -> Renewal {
        renew(&self.in_version(version), &[], &self.path())
            .unwrap()
            .1
    }

    /// Begins a move, and returns whether it had more than this many `writes`, and so was stopped.
    fn interrupt(&self, version: Version, writes: usize) -> bool {
        WRITES_LEFT.set(writes);
        let result = renew(&self.in_version(version), &[], &self.path());
        WRITES_LEFT.set(usize::MAX);
        result.is_err()
    }

    fn files(&self) -> Files {
        let root = self.path();
        let entries = walkdir::WalkDir::new(&root).into_iter().map(Result::unwrap);
        let files = entries.filter(|entry| entry.file_type().is_file());
        let name = |path: &Path| {
            path.strip_prefix(&root)
                .unwrap()
                .to_str()
                .unwrap()
                .replace('\\', "/")
        };
        files
            .map(|file| (name(file.path()), fs::read_to_string(file.path()).unwrap()))
            .collect()
    }

    /// Asserts that the workspace has the `expected` files, apart from its record and its backups.
    #[track_caller]
    fn assert_has(&self, expected: &Files, context: &str) {
        let actual = self.files();
        let mut different: Vec<&String> = actual.keys().chain(expected.keys()).collect();
        different.retain(|path| {
            let is_ignored = *path == Record::PATH || path.starts_with(".before-update-");
            !is_ignored && actual.get(*path) != expected.get(*path)
        });
        assert!(
            different.is_empty(),
            "{context}, these differ: {different:?}"
        );
    }

    /// Returns the files after each possible interruption of a move from the workspace `before`.
    fn interrupted_moves(&self, before: &Files, to: Version) -> Vec<Files> {
        let states = (0..).map_while(|writes| {
            self.reset(before);
            self.interrupt(to, writes).then(|| self.files())
        });
        let states: Vec<Files> = states.collect();
        assert!(
            states.len() > 10,
            "the move has only {} writes",
            states.len()
        );
        states
    }
}

#[test]
fn a_move_is_completed_or_taken_back_wherever_it_was_interrupted() {
    let fixture = Fixture::new();
    for (from, to) in DIRECTIONS {
        for edited in [&[][..], &[LIB, HANDOUT]] {
            let mut before = fixture.export(from);
            for path in edited {
                *before.get_mut(*path).unwrap() += "// Mine.\n";
            }
            fixture.reset(&before);
            fixture.move_to(to);
            let after = fixture.files();

            for (writes, state) in fixture.interrupted_moves(&before, to).iter().enumerate() {
                let context = format!("after {writes} writes to {to}, with {edited:?} edited");
                fixture.reset(state);
                fixture.move_to(to);
                fixture.assert_has(&after, &format!("completed {context}"));

                // Once the last record is written, the move is complete.
                if state[Record::PATH] != after[Record::PATH] {
                    fixture.reset(state);
                    fixture.move_to(from);
                    fixture.assert_has(&before, &format!("taken back {context}"));
                }
            }
        }
    }
}

#[test]
fn taking_a_move_back_may_be_interrupted_too() {
    let fixture = Fixture::new();
    let before = fixture.export(Full);
    let states = fixture.interrupted_moves(&before, Syllabus);
    let almost_moved = &states[states.len() - 2];
    for (writes, state) in fixture
        .interrupted_moves(almost_moved, Full)
        .iter()
        .enumerate()
    {
        fixture.reset(state);
        fixture.move_to(Full);
        fixture.assert_has(&before, &format!("after {writes} writes"));
    }
}

#[test]
fn an_interrupted_update_is_completed_by_a_course_that_has_changed_again() {
    let fixture = Fixture::new();
    let before = fixture.export(Full);
    let revise = |edition| {
        for path in [LIB, MODULE] {
            let text = fixture.folder.read(path);
            fixture.folder.write(
                path,
                &text.replacen("pub fn", &format!("/// {edition}\npub fn"), 1),
            );
        }
        for name in ["README.md", "LESSON.md", "public/votes.rs", "public/mod.rs"] {
            fixture
                .folder
                .write(&format!("crates/quorum/{name}"), &format!("// {edition}\n"));
        }
    };
    revise("Second.");
    let states = fixture.interrupted_moves(&before, Full);
    revise("Third.");
    let expected = fixture.export(Full);
    for (writes, state) in states.iter().enumerate() {
        fixture.reset(state);
        assert_eq!(fixture.move_to(Full).copies, []);
        fixture.assert_has(&expected, &format!("after {writes} writes"));
    }
}

#[test]
fn what_is_edited_after_an_interruption_is_not_lost() {
    let fixture = Fixture::new();
    let full = fixture.export(Full);
    let before = fixture.export(Syllabus);
    let states = fixture.interrupted_moves(&before, Full);
    let mut state = states[states.len() - 2].clone();
    for path in [MODULE, HANDOUT] {
        state.insert(path.to_owned(), "// Mine.\n".to_owned());
    }
    fixture.reset(&state);

    let renewal = fixture.move_to(Syllabus);
    let files = fixture.files();
    assert_eq!(renewal.held_back, [LIB, MODULE]);
    assert_eq!((&*files[MODULE], &files[LIB]), ("// Mine.\n", &full[LIB]));
    assert_eq!(files[HANDOUT], before[HANDOUT]);
    assert_eq!(files[&format!(".before-update-1/{HANDOUT}")], "// Mine.\n");
}

#[test]
fn an_update_without_a_flag_completes_the_move_and_says_so() {
    let fixture = Fixture::new();
    let after = fixture.export(Syllabus);
    fixture.export(Full);
    assert!(fixture.interrupt(Syllabus, 8));
    let (_, renewal) = renew(&fixture.course, &[], &fixture.path()).unwrap();
    assert_eq!(renewal.moved["quorum"], Syllabus);
    fixture.assert_has(&after, "after the update");
}

#[test]
fn start_takes_back_what_export_has_begun() {
    let fixture = Fixture::new();
    let start = || {
        start(
            &fixture.in_version(Full),
            &Selection::default(),
            &fixture.path(),
            None,
        )
        .unwrap()
    };
    start();
    let before = fixture.files();
    assert!(fixture.interrupt(Syllabus, 8));
    start();
    fixture.assert_has(&before, "after `start`");
}

/// Release 0.6.0 made the same writes, but saved nothing for taking them back.
#[test]
fn a_move_that_release_0_6_0_has_left_unfinished_is_completed_or_taken_back() {
    let fixture = Fixture::new();
    for (from, to) in DIRECTIONS {
        let after = fixture.export(to);
        let before = fixture.export(from);
        for (writes, mut state) in fixture
            .interrupted_moves(&before, to)
            .into_iter()
            .enumerate()
        {
            state.retain(|path, _| !path.starts_with(".unfinished-update/"));
            // That release's handout need not be today's.
            if state[HANDOUT] == after[HANDOUT] && writes % 2 == 0 {
                state.insert(HANDOUT.to_owned(), "# An earlier edition\n".to_owned());
            }
            let is_finished =
                state[Record::PATH].contains(&formats::exported::checksum(after[LIB].as_bytes()));
            for (version, expected) in [(from, &before), (to, &after)] {
                if !is_finished {
                    fixture.reset(&state);
                    fixture.move_to(version);
                    let context = format!("moved to {version} after {writes} writes to {to}");
                    fixture.assert_has(expected, &context);
                }
            }
        }
    }
}

/// When release 0.6.0 took a move back, it kept the other version's files as if they were edited.
#[test]
fn a_workspace_that_release_0_6_0_has_mixed_up_is_repaired() {
    let fixture = Fixture::new();
    let syllabus = fixture.export(Syllabus);
    fixture.move_to(Full);
    let expected = fixture.files();

    let mut mixed = expected.clone();
    mixed.remove(MODULE);
    mixed.extend(
        syllabus
            .into_iter()
            .filter(|(path, _)| path.starts_with("crates/")),
    );
    fixture.reset(&mixed);
    assert_eq!(fixture.move_to(Full).copies, []);
    fixture.assert_has(&expected, "after the update");
}

#[test]
fn full_is_said_to_bring_back_only_what_it_will() {
    let fixture = Fixture::new();
    let manifest = super::MANIFEST.replace("quorum", "later");
    let spec = super::SPEC
        .replace("quorum", "later")
        .replace("EX99", "EX98");
    for (path, text) in [
        ("spec/later.json", &*spec),
        ("spec/later.contract.rs", ""),
        (
            "crates/later/Cargo.toml",
            &(manifest + "[dependencies.quorum]\npath = '../quorum'\n"),
        ),
        ("crates/later/README.md", "# Later\n"),
        ("crates/later/src/lib.rs", ""),
        ("crates/later/public/mod.rs", ""),
        ("crates/later/hidden/mod.rs", "mod votes;\n"),
        ("crates/later/hidden/votes.rs", "#[test]\nfn half() {}\n"),
    ] {
        fixture.folder.write(path, text);
    }
    let path = fixture.path();
    let start = |version| {
        let course = fixture.in_version(version);
        let (exported, _) = start(&course, &Selection::default(), &path, None).unwrap();
        describe_versions(&course, &exported, &path)
    };

    export(&fixture.course, &["quorum".to_owned()], &path).unwrap();
    assert!(!start(Syllabus).contains("later"), "it was never wanted");

    fixture.reset(&Files::new());
    assert!(start(Syllabus).ends_with("`cargo xtask next EXERCISE` adds one: later\n"));
    start(Full);
    assert!(start(Syllabus).ends_with("`--full` brings them back: later\n"));
}
