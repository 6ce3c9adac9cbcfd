//! Tests updates of an existing workspace.

mod projects;

use std::path::PathBuf;

use course::Course;
use formats::exported::{Given, Record};
use test_support::files::Folder;

use super::{MANIFEST, SPEC, course, write};
use crate::export::{Renewal, Selection, export, is_workspace, renew, start};

const LIB: &str = "crates/quorum/src/lib.rs";
const NODES: &str = "crates/quorum/src/nodes.rs";
const VOTES: &str = "crates/quorum/src/votes.rs";
const PUBLIC: &str = "crates/quorum/public/votes.rs";
const HANDOUT: &str = "crates/quorum/README.md";
const MAJORITY: &str = "pub fn majority(nodes: usize) -> usize { nodes / 2 + 1 }\n";
const DECIDES: &str = "pub fn decides(votes: usize) -> bool { votes > 1 }\n";
const NONE: [&str; 0] = [];

/// A course whose starter has three files, and an export of it.
struct Fixture {
    course_folder: Folder,
    course: Course,
    folder: tempfile::TempDir,
}

impl Fixture {
    fn new() -> Self {
        let (course_folder, course) = course();
        let fixture = Self {
            course_folder,
            course,
            folder: tempfile::tempdir().unwrap(),
        };
        fixture.edit_course(
            LIB,
            "mod nodes;\nmod votes;\npub use nodes::majority;\npub use votes::decides;\n",
        );
        fixture.edit_course(NODES, MAJORITY);
        fixture.edit_course(VOTES, DECIDES);
        fixture.edit_course(
            "spec/quorum.contract.rs",
            "pub fn majority(nodes: usize) -> usize;\npub fn decides(votes: usize) -> bool;\n",
        );
        export(&fixture.course, &[], &fixture.path("")).unwrap();
        fixture
    }

    /// Imitates a workspace from a release that kept no record.
    fn without_record(self) -> Self {
        self.delete(Record::PATH);
        self.delete(Given::PATH);
        self
    }

    fn path(&self, path: &str) -> PathBuf {
        self.folder.path().join("students").join(path)
    }

    fn edit_course(&self, path: &str, text: &str) {
        self.course_folder.write(path, text);
    }

    fn add_exercise(&self) {
        self.edit_course(
            "spec/later.json",
            &SPEC.replace("quorum", "later").replace("EX99", "EX98"),
        );
        self.edit_course(
            "spec/later.contract.rs",
            "pub fn decides(votes: usize) -> bool;\n",
        );
        self.edit_course(
            "crates/later/Cargo.toml",
            &MANIFEST.replace("quorum", "later"),
        );
        self.edit_course("crates/later/README.md", "# Later\n");
        self.edit_course("crates/later/src/lib.rs", DECIDES);
        self.edit_course("crates/later/public/mod.rs", "");
        self.edit_course("crates/later/hidden/mod.rs", "mod votes;\n");
        self.edit_course("crates/later/hidden/votes.rs", "#[test]\nfn half() {}\n");
    }

    /// Adds the exercise to the course's lock file, as the author's next build would.
    fn lock_added_exercise(&self) {
        self.edit_course(
            "Cargo.lock",
            "version = 4\n[[package]]\nname = 'later'\nversion = '0.1.0'\n",
        );
    }

    /// Imitates a release that did not record which exercises were left out.
    fn forget_left_out(&self) {
        let mut record: serde_json::Value = serde_json::from_str(&self.read(Record::PATH)).unwrap();
        record.as_object_mut().unwrap().remove("left_out").unwrap();
        self.edit(Record::PATH, &record.to_string());
    }

    fn edit(&self, path: &str, text: &str) {
        write(&self.path(""), path, text);
    }

    fn delete(&self, path: &str) {
        std::fs::remove_file(self.path(path)).unwrap();
    }

    fn read(&self, path: &str) -> String {
        std::fs::read_to_string(self.path(path)).unwrap()
    }

    fn update(&self) -> Renewal {
        self.update_with(&[])
    }

    /// Runs `start` on the workspace, and returns the exercises that it has added.
    fn start(&self) -> Vec<String> {
        let (_, renewal) =
            start(&self.course, &Selection::default(), &self.path(""), None).unwrap();
        renewal.unwrap().added
    }

    fn update_with(&self, names: &[String]) -> Renewal {
        renew(&self.course, names, &self.path("")).unwrap().1
    }
}

#[test]
fn an_unchanged_course_changes_nothing_not_even_edited_files() {
    let fixture = Fixture::new();
    let edited = [PUBLIC, NODES, ".cargo/config.toml", ".gitignore"];
    edited.iter().for_each(|path| fixture.edit(path, "# mine"));
    let renewal = fixture.update();
    assert_eq!(renewal.renewed, NONE);
    assert_eq!(renewal.changed_tests, NONE);
    assert_eq!(edited.map(|path| fixture.read(path)), ["# mine"; 4]);
}

#[test]
fn each_update_keeps_its_own_copy_of_an_edited_file_that_it_replaces() {
    let fixture = Fixture::new();
    for round in 1..=2 {
        fixture.edit(PUBLIC, &format!("// mine {round}"));
        fixture.edit_course(PUBLIC, &format!("// ours {round}"));
        fixture.edit_course(HANDOUT, &format!("# Edition {round}\n"));
        let renewal = fixture.update();
        let copy = format!(".before-update-{round}/{PUBLIC}");
        assert_eq!(renewal.copies, [(PUBLIC.to_owned(), copy)]);
        assert_eq!(renewal.changed_tests, ["quorum"]);
        assert_eq!(fixture.read(PUBLIC), format!("// ours {round}"));
    }
    for round in 1..=2 {
        let copy = fixture.read(&format!(".before-update-{round}/{PUBLIC}"));
        assert_eq!(copy, format!("// mine {round}"));
    }
}

#[test]
fn a_change_of_comments_is_not_a_change_of_the_prototype_or_the_tests() {
    for fixture in [Fixture::new(), Fixture::new().without_record()] {
        let contract = "spec/quorum.contract.rs";
        for path in [contract, PUBLIC] {
            let text = fixture.course_folder.read(path);
            fixture.edit_course(path, &format!("// Corrected.\n{text}"));
        }
        let renewal = fixture.update();
        assert!(fixture.read(PUBLIC).contains("Corrected"));
        assert_eq!(renewal.changed_contracts, NONE);
        assert_eq!(renewal.changed_tests, NONE);
    }
}

#[test]
fn a_checkout_with_other_line_ends_is_untouched() {
    let fixture = Fixture::new();
    for path in [
        NODES,
        PUBLIC,
        HANDOUT,
        "Cargo.lock",
        Record::PATH,
        Given::PATH,
    ] {
        fixture.edit(
            path,
            &format!("\u{feff}{}", fixture.read(path).replace('\n', "\r\n")),
        );
    }
    fixture.edit_course(NODES, &format!("/// Corrected.\n{MAJORITY}"));
    fixture.edit_course(PUBLIC, "// ours");
    fixture.edit_course("Cargo.lock", "# Newer.\nversion = 4\n");
    assert_eq!(fixture.update().copies, []);
    assert!(fixture.read(NODES).contains("Corrected"));
    assert!(fixture.read(HANDOUT).contains('\r'), "it has not changed");
}

#[test]
fn a_started_exercise_has_only_its_untouched_sources_updated() {
    let fixture = Fixture::new();
    fixture.edit(NODES, "// half done");
    fixture.edit_course(NODES, &format!("/// Corrected.\n{MAJORITY}"));
    fixture.edit_course(VOTES, &format!("/// Corrected.\n{DECIDES}"));
    assert_eq!(fixture.update().held_back, [NODES]);
    assert_eq!(fixture.read(NODES), "// half done");
    assert!(fixture.read(VOTES).contains("Corrected"));
    assert_eq!(fixture.update().held_back, NONE, "it is said once");
}

#[test]
fn a_starter_whose_items_have_moved_is_not_mixed_with_begun_work() {
    let fixture = Fixture::new();
    fixture.edit(NODES, MAJORITY);
    let before = [LIB, NODES, VOTES].map(|path| fixture.read(path));
    fixture.edit_course(LIB, "mod votes;\npub use votes::{decides, majority};\n");
    fixture.edit_course(VOTES, &format!("{DECIDES}{MAJORITY}"));
    std::fs::remove_file(fixture.course.root().join(NODES)).unwrap();
    assert_eq!(fixture.update().held_back, [LIB, NODES, VOTES]);
    fixture.update();
    assert_eq!([LIB, NODES, VOTES].map(|path| fixture.read(path)), before);
}

#[test]
fn a_field_that_begun_work_may_use_is_not_taken_away() {
    let fixture = Fixture::new();
    let with_tally = |marker: &str| {
        format!("{DECIDES}pub struct Tally {{\n{marker}    pub(crate) _ayes: usize,\n}}\n")
    };
    fixture.edit_course(
        LIB,
        "mod nodes;\nmod votes;\npub use nodes::majority;\npub use votes::{Tally, decides};\n",
    );
    fixture.edit_course(VOTES, &with_tally("    // given\n"));
    fixture.update();
    fixture.edit(NODES, "// half done");
    fixture.edit_course(VOTES, &with_tally(""));
    assert_eq!(fixture.update().held_back, [VOTES]);
    assert!(fixture.read(VOTES).contains("_ayes"));
}

#[test]
fn deleted_files_come_back_unless_they_were_sources_of_begun_work() {
    let fixture = Fixture::new();
    let starter = fixture.read(VOTES);
    std::fs::remove_dir_all(fixture.path("crates/quorum/src")).unwrap();
    fixture.delete(PUBLIC);
    fixture.update();
    assert_eq!(fixture.read(VOTES), starter);
    assert!(fixture.path(PUBLIC).exists());

    fixture.edit(LIB, &format!("{MAJORITY}{DECIDES}"));
    fixture.delete(VOTES);
    fixture.edit_course(VOTES, &format!("/// Corrected.\n{DECIDES}"));
    fixture.update();
    assert!(!fixture.path(VOTES).exists());
}

#[test]
fn a_file_that_the_course_no_longer_has_goes_unless_it_was_edited() {
    let fixture = Fixture::new();
    let examples = ["crates/quorum/examples/a.rs", "crates/quorum/examples/b.rs"];
    examples
        .iter()
        .for_each(|path| fixture.edit_course(path, "fn main() {}\n"));
    fixture.update();
    fixture.edit(examples[1], "// mine");
    std::fs::remove_dir_all(fixture.course.root().join("crates/quorum/examples")).unwrap();
    assert_eq!(fixture.update().obsolete, [examples[1]]);
    assert_eq!(
        examples.map(|path| fixture.path(path).exists()),
        [false, true]
    );
}

#[test]
fn exercises_are_added_and_one_that_the_course_drops_stays_whole() {
    let fixture = Fixture::new();
    fixture.add_exercise();
    assert_eq!(fixture.update().added, NONE);
    let renewal = fixture.update_with(&["later".to_owned()]);
    assert_eq!(renewal.added, ["later"]);
    assert_eq!(
        (renewal.updated, renewal.copies),
        (vec![], vec![]),
        "no file of `quorum` has changed"
    );

    std::fs::remove_dir_all(fixture.course.root().join("crates/later")).unwrap();
    std::fs::remove_file(fixture.course.root().join("spec/later.json")).unwrap();
    assert_eq!(fixture.update().obsolete, ["crates/later"]);
    assert!(fixture.path("crates/later/Cargo.toml").exists());
    assert!(!fixture.read("Cargo.toml").contains("later"));
}

#[test]
fn start_adds_a_new_exercise_but_not_one_that_the_learner_has_removed() {
    let fixture = Fixture::new();
    fixture.start();
    fixture.add_exercise();
    assert_eq!(
        fixture.update().added,
        NONE,
        "`export` adds only on request"
    );
    assert_eq!(fixture.start(), ["later"]);
    assert!(fixture.path("crates/later/src/lib.rs").is_file());

    std::fs::remove_dir_all(fixture.path("crates/later")).unwrap();
    for _ in 0..2 {
        assert_eq!(fixture.start(), NONE);
    }
    assert_eq!(fixture.update_with(&["later".to_owned()]).added, ["later"]);
}

#[test]
fn start_remembers_the_plan_and_adds_other_exercises_only_on_request() {
    let mut fixture = Fixture::new();
    fixture.add_exercise();
    let path = fixture.course.root().join("spec/course.json");
    let mut outline: serde_json::Value =
        serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    outline["plans"] = serde_json::json!([
        {"name": "short", "weeks": [{"topic": "Votes", "exercises": ["quorum"]}]}
    ]);
    fixture.edit_course("spec/course.json", &outline.to_string());
    fixture.course = Course::find(fixture.course.root()).unwrap();

    let to = fixture.folder.path().join("learner");
    let exercises_after = |plan: Option<&str>, all| {
        let selection = Selection {
            plan: plan.map(Into::into),
            all,
            exercises: Vec::new(),
        };
        let (exported, _) = start(&fixture.course, &selection, &to, None).unwrap();
        exported.exercises.join(" ")
    };
    assert_eq!(exercises_after(Some("short"), false), "quorum");
    assert_eq!(exercises_after(None, false), "quorum");
    assert_eq!(exercises_after(None, true), "quorum later");
    assert_eq!(exercises_after(Some("short"), false), "quorum later");
}

#[test]
fn start_keeps_the_choice_of_exercises_of_an_export() {
    let fixture = Fixture::new();
    fixture.add_exercise();
    for _ in 0..2 {
        assert_eq!(fixture.start(), NONE);
    }
}

#[test]
fn an_older_workspace_does_not_get_an_exercise_that_it_had_left_out() {
    let fixture = Fixture::new();
    fixture.add_exercise();
    fixture.lock_added_exercise();
    fixture.start();
    fixture.forget_left_out();
    for _ in 0..2 {
        assert_eq!(fixture.start(), NONE);
    }
}

#[test]
fn an_older_workspace_gets_a_new_exercise_even_after_an_export() {
    for is_exported_first in [false, true] {
        let fixture = Fixture::new();
        fixture.start();
        fixture.forget_left_out();
        fixture.add_exercise();
        fixture.lock_added_exercise();
        if is_exported_first {
            assert_eq!(fixture.update().added, NONE);
        }
        assert_eq!(fixture.start(), ["later"]);
    }
}

#[test]
fn without_a_record_every_replaced_file_has_a_copy_but_for_an_untouched_starter() {
    let fixture = Fixture::new().without_record();
    fixture.edit(PUBLIC, "// mine");
    fixture.edit("tools/student/src/gone.rs", "// mine too");
    fixture.edit_course(NODES, &format!("/// Corrected.\n{MAJORITY}"));
    let copied: Vec<String> = fixture.update().copies.into_iter().map(|it| it.0).collect();
    let tool = "tools/student/src/gone.rs";
    assert_eq!(copied, [PUBLIC, "tools/course.json", tool, "Cargo.lock"]);
    assert_eq!(
        fixture.read(&format!(".before-update-1/{PUBLIC}")),
        "// mine"
    );
    assert!(fixture.read(NODES).contains("Corrected"));
    assert_eq!(fixture.update().renewed, NONE);
}

#[test]
fn without_a_record_begun_work_stays_as_it_is() {
    let fixture = Fixture::new().without_record();
    fixture.edit(LIB, &format!("{MAJORITY}{DECIDES}"));
    fixture.delete(VOTES);
    for _ in 0..2 {
        assert_eq!(fixture.update().held_back, NONE);
        assert_eq!(fixture.read(LIB), format!("{MAJORITY}{DECIDES}"));
        assert!(!fixture.path(VOTES).exists());
    }
}

#[test]
fn a_first_export_that_was_interrupted_is_finished_by_the_next() {
    let fixture = Fixture::new();
    fixture.add_exercise();
    fixture.update_with(&["later".to_owned()]);
    let record = fixture
        .read(Record::PATH)
        .replace("\"is_unfinished\": false", "\"is_unfinished\": true");
    let manifest = fixture.read("crates/later/Cargo.toml");
    std::fs::remove_dir_all(fixture.path("")).unwrap();
    fixture.edit(Record::PATH, &record);
    fixture.edit("crates/later/Cargo.toml", &manifest);
    assert!(is_workspace(&fixture.path("")));
    assert_eq!(fixture.update().copies, []);
    assert!(fixture.path(NODES).exists() && fixture.path("crates/later/src/lib.rs").exists());
}

#[test]
fn an_edited_manifest_gets_the_test_kit_and_keeps_its_edits() {
    const OWN: &str = "\n[dev-dependencies]\nitoa = '1'\n";
    let manifest = "crates/quorum/Cargo.toml";
    let fixture = Fixture::new();
    fixture.edit(manifest, &(fixture.read(manifest) + OWN));

    let kit = "[dev-dependencies]\ntest-kit = { path = '../test-kit' }";
    fixture.edit_course(manifest, &MANIFEST.replace("[dev-dependencies]", kit));
    fixture.edit_course(PUBLIC, "#[test_kit::test]\nfn it_votes() {}\n");
    fixture.edit_course("crates/test-kit/Cargo.toml", "[package]\nname = 'test-kit'");
    fixture.edit_course("crates/test-kit/src/lib.rs", "");
    assert_eq!(fixture.update().copies, []);
    let merged = fixture.read(manifest);
    assert!(merged.contains(&format!("{OWN}test-kit = ")), "{merged}");
    assert!(fixture.path("crates/test-kit/src/lib.rs").exists());
}

#[test]
fn a_record_cannot_name_a_file_outside_of_the_workspace() {
    let fixture = Fixture::new();
    let mut record: Record = serde_json::from_str(&fixture.read(Record::PATH)).unwrap();
    fixture.edit("../notes.txt", "mine");
    let sum = formats::exported::checksum(b"mine");
    record.files.insert("../notes.txt".to_owned(), sum);
    fixture.edit(Record::PATH, &serde_json::to_string(&record).unwrap());
    fixture.update();
    assert_eq!(fixture.read("../notes.txt"), "mine");
}

#[test]
fn the_workspace_remembers_its_overlay_and_gets_none_of_its_tests() {
    let fixture = Fixture::new();
    let spec = SPEC
        .replace("\"tier\": 1", "\"tier\": 1, \"student_tests_percent\": 20")
        .replace("\"votes::half\"", "\"votes::half\", \"house::secret_rule\"");
    fixture.edit("../ours/quorum.json", &spec);
    fixture.edit("../ours/quorum/house.rs", "#[test]\nfn secret_rule() {}\n");
    let with_overlay = |folder: &str| {
        let course = fixture
            .course
            .clone()
            .with_overlay(&fixture.path(folder))
            .unwrap();
        renew(&course, &[], &fixture.path("")).unwrap();
    };
    let grades_tests = || fixture.read("README.md").contains("are graded too");
    with_overlay("../ours");
    assert!(grades_tests() && !fixture.read("tools/course.json").contains("secret_rule"));
    assert_eq!(fixture.update().renewed, NONE);

    std::fs::remove_dir_all(fixture.path("../ours")).unwrap();
    let error = renew(&fixture.course, &[], &fixture.path("")).unwrap_err();
    assert!(error.to_string().contains("`--overlay`"), "{error}");
    std::fs::create_dir(fixture.path("../none")).unwrap();
    with_overlay("../none");
    assert!(!grades_tests());
    assert_eq!(fixture.update().overlay, None);
}

#[test]
fn an_update_adds_the_chapters_and_the_links_to_an_added_exercise() {
    const CHAPTER: &str = "docs/book/votes.md";
    let mut fixture = Fixture::new().without_record();
    fixture.add_exercise();
    let chapters = r#""chapters": [{"name": "votes", "after": "later"}], "exercises""#;
    let folder = &fixture.course_folder;
    folder.change("spec/course.json", "\"exercises\"", chapters);
    let text = "# Votes\n[Half](../../crates/quorum/README.md), [the \
                *next*](../../crates/later/README.md#later), `[a](b)`";
    fixture.edit_course(CHAPTER, text);
    fixture.edit_course("docs/book/glossary.md", "(later)");
    fixture.course = Course::find(fixture.course.root()).unwrap();

    fixture.update();
    let unlinked = "# Votes\n[Half](../../crates/quorum/README.md), the *next*, `[a](b)`";
    assert_eq!(fixture.read(CHAPTER), unlinked);
    assert_eq!(fixture.read("docs/book/glossary.md"), "(later)");
    assert!(
        fixture
            .read("README.md")
            .contains("| Read | [Votes](docs/book/votes.md) |")
    );

    let renewal = fixture.update_with(&["later".to_owned()]);
    assert_eq!(renewal.copies, []);
    assert_eq!(fixture.read(CHAPTER), text);
    let linked = "([later](../../crates/later/README.md))";
    assert_eq!(fixture.read("docs/book/glossary.md"), linked);
}

#[test]
fn a_workspace_has_the_current_drawings_of_its_pages_and_no_others() {
    let fixture = Fixture::new();
    fixture.add_exercise();
    let drawing = |name| format!("docs/book/drawings/{name}.svg");
    let shown = |name| format!("![A drawing.](../../{})\n", drawing(name));
    for name in ["votes", "terms", "later", "unused"] {
        fixture.edit_course(&drawing(name), name);
    }
    fixture.edit_course("docs/book/glossary.md", "![A drawing.](drawings/terms.svg)");
    fixture.edit_course(
        "crates/quorum/LESSON.md",
        &(shown("votes") + &shown("missing")),
    );
    fixture.edit_course("crates/later/LESSON.md", &shown("later"));
    let drawings = |renewal: Renewal| {
        let mut paths = renewal.renewed;
        paths.retain(|path| path.ends_with(".svg"));
        paths
    };
    assert_eq!(drawings(fixture.update()), ["terms", "votes"].map(drawing));

    fixture.edit_course(&drawing("votes"), "redrawn");
    fixture.edit_course("docs/book/glossary.md", "No drawing.");
    let renewal = fixture.update_with(&["later".to_owned()]);
    assert_eq!(drawings(renewal), ["later", "votes", "terms"].map(drawing));
    assert_eq!(fixture.read(&drawing("votes")), "redrawn");
    assert!(!fixture.path(&drawing("terms")).exists());
}
