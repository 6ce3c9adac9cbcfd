//! Exports over earlier ones.

mod projects;

use std::path::PathBuf;

use super::{MANIFEST, SPEC, course, write};
use crate::export::{Renewal, export, is_workspace, renew, start};
use course::Course;
use rules::exported::{Given, Record};

const LIB: &str = "crates/quorum/src/lib.rs";
const NODES: &str = "crates/quorum/src/nodes.rs";
const VOTES: &str = "crates/quorum/src/votes.rs";
const PUBLIC: &str = "crates/quorum/public/votes.rs";
const HANDOUT: &str = "crates/quorum/README.md";
const MAJORITY: &str = "pub fn majority(nodes: usize) -> usize { nodes / 2 + 1 }\n";
const DECIDES: &str = "pub fn decides(votes: usize) -> bool { votes > 1 }\n";
const NONE: [&str; 0] = [];

/// A course whose starter has three files, and an export of it.
struct Term {
    _course_folder: tempfile::TempDir,
    course: Course,
    folder: tempfile::TempDir,
}

impl Term {
    fn new() -> Self {
        let (_course_folder, course) = course();
        let term = Self {
            _course_folder,
            course,
            folder: tempfile::tempdir().unwrap(),
        };
        term.author(
            LIB,
            "mod nodes;\nmod votes;\npub use nodes::majority;\npub use votes::decides;\n",
        );
        term.author(NODES, MAJORITY);
        term.author(VOTES, DECIDES);
        term.author(
            "spec/quorum.contract.rs",
            "pub fn majority(nodes: usize) -> usize;\npub fn decides(votes: usize) -> bool;\n",
        );
        export(&term.course, &[], &term.path("")).unwrap();
        term
    }

    /// Makes the workspace one of version 0.2.0, which kept no record.
    fn without_record(self) -> Self {
        self.delete(Record::PATH);
        self.delete(Given::PATH);
        self
    }

    fn path(&self, path: &str) -> PathBuf {
        self.folder.path().join("students").join(path)
    }

    fn author(&self, path: &str, text: &str) {
        write(self.course.root(), path, text);
    }

    fn add_exercise(&self) {
        self.author(
            "spec/later.json",
            &SPEC.replace("quorum", "later").replace("EX99", "EX98"),
        );
        self.author(
            "spec/later.contract.rs",
            "pub fn decides(votes: usize) -> bool;\n",
        );
        self.author(
            "crates/later/Cargo.toml",
            &MANIFEST.replace("quorum", "later"),
        );
        self.author("crates/later/README.md", "# Later\n");
        self.author("crates/later/src/lib.rs", DECIDES);
        self.author("crates/later/public/mod.rs", "");
        self.author("crates/later/hidden/mod.rs", "mod votes;\n");
        self.author("crates/later/hidden/votes.rs", "#[test]\nfn half() {}\n");
    }

    /// Adds the exercise to the course's lock file, as the author's next build would.
    fn lock_added_exercise(&self) {
        self.author(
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
        let (_, renewal) = start(&self.course, &self.path(""), None).unwrap();
        renewal.unwrap().added
    }

    fn update_with(&self, names: &[String]) -> Renewal {
        renew(&self.course, names, &self.path("")).unwrap().1
    }
}

#[test]
fn an_unchanged_course_changes_nothing_not_even_edited_files() {
    let term = Term::new();
    let edited = [PUBLIC, NODES, ".cargo/config.toml", ".gitignore"];
    edited.iter().for_each(|path| term.edit(path, "# mine"));
    let renewal = term.update();
    assert_eq!(renewal.renewed, NONE);
    assert_eq!(renewal.changed_tests, NONE);
    assert_eq!(edited.map(|path| term.read(path)), ["# mine"; 4]);
}

#[test]
fn each_update_keeps_its_own_copy_of_an_edited_file_that_it_replaces() {
    let term = Term::new();
    for round in 1..=2 {
        term.edit(PUBLIC, &format!("// mine {round}"));
        term.author(PUBLIC, &format!("// ours {round}"));
        term.author(HANDOUT, &format!("# Edition {round}\n"));
        let renewal = term.update();
        let copy = format!(".before-update-{round}/{PUBLIC}");
        assert_eq!(renewal.copies, [(PUBLIC.to_owned(), copy)]);
        assert_eq!(renewal.changed_tests, ["quorum"]);
        assert_eq!(term.read(PUBLIC), format!("// ours {round}"));
    }
    for round in 1..=2 {
        let copy = term.read(&format!(".before-update-{round}/{PUBLIC}"));
        assert_eq!(copy, format!("// mine {round}"));
    }
}

#[test]
fn a_change_of_comments_is_no_change_of_the_prototype_or_the_tests() {
    for term in [Term::new(), Term::new().without_record()] {
        let contract = "spec/quorum.contract.rs";
        for path in [contract, PUBLIC] {
            let text = rules::text::read(&term.course.root().join(path)).unwrap();
            term.author(path, &format!("// Corrected.\n{text}"));
        }
        let renewal = term.update();
        assert!(term.read(PUBLIC).contains("Corrected"));
        assert_eq!(renewal.changed_contracts, NONE);
        assert_eq!(renewal.changed_tests, NONE);
    }
}

#[test]
fn a_checkout_with_other_line_ends_is_untouched() {
    let term = Term::new();
    for path in [
        NODES,
        PUBLIC,
        HANDOUT,
        "Cargo.lock",
        Record::PATH,
        Given::PATH,
    ] {
        term.edit(
            path,
            &format!("\u{feff}{}", term.read(path).replace('\n', "\r\n")),
        );
    }
    term.author(NODES, &format!("/// Corrected.\n{MAJORITY}"));
    term.author(PUBLIC, "// ours");
    term.author("Cargo.lock", "# Newer.\nversion = 4\n");
    assert_eq!(term.update().copies, []);
    assert!(term.read(NODES).contains("Corrected"));
    assert!(term.read(HANDOUT).contains('\r'), "it has not changed");
}

#[test]
fn of_a_begun_exercise_only_the_untouched_sources_are_renewed() {
    let term = Term::new();
    term.edit(NODES, "// half done");
    term.author(NODES, &format!("/// Corrected.\n{MAJORITY}"));
    term.author(VOTES, &format!("/// Corrected.\n{DECIDES}"));
    assert_eq!(term.update().held_back, [NODES]);
    assert_eq!(term.read(NODES), "// half done");
    assert!(term.read(VOTES).contains("Corrected"));
    assert_eq!(term.update().held_back, NONE, "it is said once");
}

#[test]
fn a_starter_whose_items_have_moved_is_not_mixed_with_begun_work() {
    let term = Term::new();
    term.edit(NODES, MAJORITY);
    let before = [LIB, NODES, VOTES].map(|path| term.read(path));
    term.author(LIB, "mod votes;\npub use votes::{decides, majority};\n");
    term.author(VOTES, &format!("{DECIDES}{MAJORITY}"));
    std::fs::remove_file(term.course.root().join(NODES)).unwrap();
    assert_eq!(term.update().held_back, [LIB, NODES, VOTES]);
    term.update();
    assert_eq!([LIB, NODES, VOTES].map(|path| term.read(path)), before);
}

#[test]
fn deleted_files_come_back_unless_they_were_sources_of_begun_work() {
    let term = Term::new();
    let starter = term.read(VOTES);
    std::fs::remove_dir_all(term.path("crates/quorum/src")).unwrap();
    term.delete(PUBLIC);
    term.update();
    assert_eq!(term.read(VOTES), starter);
    assert!(term.path(PUBLIC).exists());

    term.edit(LIB, &format!("{MAJORITY}{DECIDES}"));
    term.delete(VOTES);
    term.author(VOTES, &format!("/// Corrected.\n{DECIDES}"));
    term.update();
    assert!(!term.path(VOTES).exists());
}

#[test]
fn a_file_that_the_course_no_longer_has_goes_unless_it_was_edited() {
    let term = Term::new();
    let examples = ["crates/quorum/examples/a.rs", "crates/quorum/examples/b.rs"];
    examples
        .iter()
        .for_each(|path| term.author(path, "fn main() {}\n"));
    term.update();
    term.edit(examples[1], "// mine");
    std::fs::remove_dir_all(term.course.root().join("crates/quorum/examples")).unwrap();
    assert_eq!(term.update().obsolete, [examples[1]]);
    assert_eq!(examples.map(|path| term.path(path).exists()), [false, true]);
}

#[test]
fn exercises_are_added_and_one_that_the_course_drops_stays_whole() {
    let term = Term::new();
    term.add_exercise();
    assert_eq!(term.update().added, NONE);
    let renewal = term.update_with(&["later".to_owned()]);
    assert_eq!(renewal.added, ["later"]);
    assert_eq!(
        (renewal.updated, renewal.copies),
        (vec!["quorum".to_owned()], vec![])
    );

    std::fs::remove_dir_all(term.course.root().join("crates/later")).unwrap();
    std::fs::remove_file(term.course.root().join("spec/later.json")).unwrap();
    assert_eq!(term.update().obsolete, ["crates/later"]);
    assert!(term.path("crates/later/Cargo.toml").exists());
    assert!(!term.read("Cargo.toml").contains("later"));
}

#[test]
fn start_adds_a_new_exercise_but_not_one_that_the_learner_has_removed() {
    let term = Term::new();
    term.start();
    term.add_exercise();
    assert_eq!(term.update().added, NONE, "`export` adds only on request");
    assert_eq!(term.start(), ["later"]);
    assert!(term.path("crates/later/src/lib.rs").is_file());

    std::fs::remove_dir_all(term.path("crates/later")).unwrap();
    for _ in 0..2 {
        assert_eq!(term.start(), NONE);
    }
    assert_eq!(term.update_with(&["later".to_owned()]).added, ["later"]);
}

#[test]
fn start_keeps_the_choice_of_exercises_of_an_export() {
    let term = Term::new();
    term.add_exercise();
    for _ in 0..2 {
        assert_eq!(term.start(), NONE);
    }
}

#[test]
fn an_older_workspace_does_not_get_an_exercise_that_it_had_left_out() {
    let term = Term::new();
    term.add_exercise();
    term.lock_added_exercise();
    term.start();
    term.forget_left_out();
    for _ in 0..2 {
        assert_eq!(term.start(), NONE);
    }
}

#[test]
fn an_older_workspace_gets_a_new_exercise_even_after_an_export() {
    for is_exported_first in [false, true] {
        let term = Term::new();
        term.start();
        term.forget_left_out();
        term.add_exercise();
        term.lock_added_exercise();
        if is_exported_first {
            assert_eq!(term.update().added, NONE);
        }
        assert_eq!(term.start(), ["later"]);
    }
}

#[test]
fn without_a_record_every_replaced_file_has_a_copy_but_for_an_untouched_starter() {
    let term = Term::new().without_record();
    term.edit(PUBLIC, "// mine");
    term.edit("tools/student/src/gone.rs", "// mine too");
    term.author(NODES, &format!("/// Corrected.\n{MAJORITY}"));
    let copied: Vec<String> = term.update().copies.into_iter().map(|it| it.0).collect();
    let tool = "tools/student/src/gone.rs";
    assert_eq!(copied, [PUBLIC, "tools/course.json", tool, "Cargo.lock"]);
    assert_eq!(term.read(&format!(".before-update-1/{PUBLIC}")), "// mine");
    assert!(term.read(NODES).contains("Corrected"));
    assert_eq!(term.update().renewed, NONE);
}

#[test]
fn without_a_record_begun_work_stays_as_it_is() {
    let term = Term::new().without_record();
    term.edit(LIB, &format!("{MAJORITY}{DECIDES}"));
    term.delete(VOTES);
    for _ in 0..2 {
        assert_eq!(term.update().held_back, NONE);
        assert_eq!(term.read(LIB), format!("{MAJORITY}{DECIDES}"));
        assert!(!term.path(VOTES).exists());
    }
}

#[test]
fn an_update_that_fails_half_way_is_finished_by_the_next() {
    let term = Term::new();
    term.edit(PUBLIC, "// mine");
    term.author(PUBLIC, "// ours");
    term.author(NODES, &format!("/// Corrected.\n{MAJORITY}"));
    term.author(VOTES, &format!("/// Corrected.\n{DECIDES}"));
    let obstacle = term.path("crates/quorum/src/votes.export.tmp");
    std::fs::create_dir(&obstacle).unwrap();
    renew(&term.course, &[], &term.path("")).unwrap_err();
    assert!(term.read(NODES).contains("Corrected") && !term.read(VOTES).contains("Corrected"));
    std::fs::remove_dir(&obstacle).unwrap();
    assert_eq!(term.update().copies, []);
    assert!(term.read(VOTES).contains("Corrected"));
    assert_eq!(term.read(&format!(".before-update-1/{PUBLIC}")), "// mine");
}

#[test]
fn a_first_export_that_was_interrupted_is_finished_by_the_next() {
    let term = Term::new();
    term.add_exercise();
    term.update_with(&["later".to_owned()]);
    let record = term
        .read(Record::PATH)
        .replace("\"is_unfinished\": false", "\"is_unfinished\": true");
    let manifest = term.read("crates/later/Cargo.toml");
    std::fs::remove_dir_all(term.path("")).unwrap();
    term.edit(Record::PATH, &record);
    term.edit("crates/later/Cargo.toml", &manifest);
    assert!(is_workspace(&term.path("")));
    assert_eq!(term.update().copies, []);
    assert!(term.path(NODES).exists() && term.path("crates/later/src/lib.rs").exists());
}

#[test]
fn a_record_cannot_name_a_file_outside_of_the_workspace() {
    let term = Term::new();
    let mut record: Record = serde_json::from_str(&term.read(Record::PATH)).unwrap();
    term.edit("../notes.txt", "mine");
    let sum = rules::exported::checksum(b"mine");
    record.files.insert("../notes.txt".to_owned(), sum);
    term.edit(Record::PATH, &serde_json::to_string(&record).unwrap());
    term.update();
    assert_eq!(term.read("../notes.txt"), "mine");
}

#[test]
fn the_workspace_remembers_its_overlay_and_gets_none_of_its_tests() {
    let term = Term::new();
    let spec = SPEC
        .replace("\"tier\": 1", "\"tier\": 1, \"student_tests_percent\": 20")
        .replace("\"votes::half\"", "\"votes::half\", \"house::secret_rule\"");
    term.edit("../ours/quorum.json", &spec);
    term.edit("../ours/quorum/house.rs", "#[test]\nfn secret_rule() {}\n");
    let with_overlay = |folder: &str| {
        let course = term
            .course
            .clone()
            .with_overlay(&term.path(folder))
            .unwrap();
        renew(&course, &[], &term.path("")).unwrap();
    };
    let grades_tests = || term.read("README.md").contains("are graded too");
    with_overlay("../ours");
    assert!(grades_tests() && !term.read("tools/course.json").contains("secret_rule"));
    assert_eq!(term.update().renewed, NONE);

    std::fs::remove_dir_all(term.path("../ours")).unwrap();
    let fault = renew(&term.course, &[], &term.path("")).unwrap_err();
    assert!(fault.to_string().contains("`--overlay`"), "{fault}");
    std::fs::create_dir(term.path("../none")).unwrap();
    with_overlay("../none");
    assert!(!grades_tests());
    assert_eq!(term.update().overlay, None);
}

#[test]
fn an_update_adds_the_chapters_and_the_links_to_an_added_exercise() {
    const CHAPTER: &str = "docs/book/votes.md";
    let mut term = Term::new().without_record();
    term.add_exercise();
    let plan = rules::text::read(&term.course.root().join("spec/course.json")).unwrap();
    let chapters = r#""chapters": [{"name": "votes", "after": "later"}], "exercises""#;
    term.author("spec/course.json", &plan.replace("\"exercises\"", chapters));
    let text = "# Votes\n[Half](../../crates/quorum/README.md), [the *next*](../../crates/later/README.md#later), `[a](b)`";
    term.author(CHAPTER, text);
    term.author("docs/book/glossary.md", "(later)");
    term.course = Course::find(term.course.root()).unwrap();

    term.update();
    let unlinked = "# Votes\n[Half](../../crates/quorum/README.md), the *next*, `[a](b)`";
    assert_eq!(term.read(CHAPTER), unlinked);
    assert_eq!(term.read("docs/book/glossary.md"), "(later)");
    assert!(
        term.read("README.md")
            .contains("| Read | [Votes](docs/book/votes.md) |")
    );

    let renewal = term.update_with(&["later".to_owned()]);
    assert_eq!(renewal.copies, []);
    assert_eq!(term.read(CHAPTER), text);
    let linked = "([later](../../crates/later/README.md))";
    assert_eq!(term.read("docs/book/glossary.md"), linked);
}

#[test]
fn a_workspace_has_the_current_drawings_of_its_pages_and_no_others() {
    let term = Term::new();
    term.add_exercise();
    let drawing = |name| format!("docs/book/drawings/{name}.svg");
    let shown = |name| format!("![A drawing.](../../{})\n", drawing(name));
    for name in ["votes", "terms", "later", "unused"] {
        term.author(&drawing(name), name);
    }
    term.author("docs/book/glossary.md", "![A drawing.](drawings/terms.svg)");
    term.author(
        "crates/quorum/LESSON.md",
        &(shown("votes") + &shown("missing")),
    );
    term.author("crates/later/LESSON.md", &shown("later"));
    let drawings = |renewal: Renewal| {
        Vec::from_iter(
            renewal
                .renewed
                .into_iter()
                .filter(|it| it.ends_with(".svg")),
        )
    };
    assert_eq!(drawings(term.update()), ["terms", "votes"].map(drawing));

    term.author(&drawing("votes"), "redrawn");
    term.author("docs/book/glossary.md", "No drawing.");
    let renewal = term.update_with(&["later".to_owned()]);
    assert_eq!(drawings(renewal), ["later", "votes", "terms"].map(drawing));
    assert_eq!(term.read(&drawing("votes")), "redrawn");
    assert!(!term.path(&drawing("terms")).exists());
}
