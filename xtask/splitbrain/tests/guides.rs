//! Follows the instructors' guides from a simulated class to its final marks, and compares what
//! each command prints with what they show.

#![cfg(target_os = "linux")]

use std::collections::VecDeque;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use test_support::assert_contains;
use test_support::quotation::assert_quoted;

/// The class's folder, as the guides name it.
const DEMO: &str = "../demo";

fn checkout() -> &'static Path {
    let own = Path::new(env!("CARGO_MANIFEST_DIR"));
    own.ancestors().nth(2).unwrap()
}

/// A reader, who takes the blocks of code on a page one after the other.
struct Reader {
    folder: PathBuf,
    page: String,
    unread: VecDeque<String>,
}

impl Reader {
    fn new(page: &str, folder: &Path) -> Self {
        let page = fs::read_to_string(checkout().join(page)).unwrap();
        let blocks = page.split("```").skip(1).step_by(2);
        Self {
            folder: folder.to_owned(),
            unread: blocks.map(str::to_owned).collect(),
            page,
        }
    }

    /// Returns the next block, which must be in this `language`.
    #[track_caller]
    fn next_block(&mut self, language: &str) -> String {
        let block = self.unread.pop_front().expect("the page has ended");
        block.strip_prefix(language).expect(&block).to_owned()
    }

    /// Adds the next block to the end of `class.toml`.
    #[track_caller]
    fn add_settings(&mut self) {
        let path = self.folder.join("class.toml");
        let earlier = fs::read_to_string(&path).unwrap_or_default();
        fs::write(path, earlier + &self.next_block("toml")).unwrap();
    }

    /// Runs the commands in the next block, each of which must exit with `code`.
    #[track_caller]
    fn run(&mut self, code: i32) {
        let block = self.next_block("console");
        let folder = self.folder.to_str().unwrap();
        for example in block.split("\n$ ").skip(1) {
            let (typed, shown) = example.split_once('\n').unwrap();
            let arguments = typed.strip_prefix("cargo xtask ").expect(typed);
            let script = format!("\"$0\" {} 2>&1", arguments.replace(DEMO, "\"$1\""));
            let output = Command::new("sh")
                .args(["-c", &script, env!("CARGO_BIN_EXE_splitbrain"), folder])
                .current_dir(checkout())
                .env("TZ", "Europe/Berlin")
                .output()
                .unwrap();

            let printed = String::from_utf8(output.stdout).unwrap();
            assert_eq!(output.status.code(), Some(code), "{typed}\n{printed}");
            let printed = printed.replace(folder, DEMO);
            assert_quoted(shown, &printed.replace("`splitbrain ", "`cargo xtask "));
        }
    }

    #[track_caller]
    fn assert_finished(&self) {
        assert!(self.unread.is_empty(), "not tried: {:#?}", self.unread);
    }
}

fn grade_the_class(folder: &Path) {
    let mut reader = Reader::new("docs/class-grading.md", folder);

    // Create the class, and grade it.
    reader.run(0);
    reader.add_settings();
    reader.run(0);
    for file in [
        "overview.html",
        "grades.csv",
        "vector-clock-upload.csv",
        "vector-clock-feedback.zip",
    ] {
        assert!(folder.join("results").join(file).is_file(), "no {file}");
    }

    // Grant an extension.
    reader.add_settings();
    reader.run(0);

    // Enter a correction, and close both exercises.
    reader.run(0);
    reader.run(0);
    reader.assert_finished();
}

fn compute_the_final_marks(folder: &Path) {
    let mut reader = Reader::new("docs/final-marks.md", folder);

    // Write the scheme, and hold the exam. One result is empty, so that mark is open.
    reader.add_settings();
    reader.run(0);
    let results = reader.next_block("csv").trim().to_owned();
    fs::write(folder.join("exam.csv"), &results).unwrap();
    reader.run(1);

    // Fill it in, and excuse a student.
    fs::write(folder.join("exam.csv"), results + "39").unwrap();
    reader.add_settings();
    reader.run(0);
    reader.assert_finished();

    let quoted = reader.page.lines().filter_map(|it| it.strip_prefix("> "));
    let explanation = quoted.collect::<Vec<_>>().join(" ");
    assert_contains(&explanation, &["Mark: "]);
    let marks = fs::read_to_string(folder.join("results/marks.csv")).unwrap();
    assert_contains(&marks, &[&explanation]);
}

#[test]
#[ignore = "needs a few minutes to grade a class and to write its exam"]
fn the_guides_lead_from_a_download_to_the_final_marks() {
    let scratch = tempfile::tempdir().unwrap();
    let folder = scratch.path().join("demo");
    grade_the_class(&folder);
    compute_the_final_marks(&folder);
}
