//! A course that builds quickly. Its only exercise, `adder`, sums a few bytes.

use std::path::{Path, PathBuf};

use course::Course;
use test_support::files::Folder;
use verdict::grade::{self, Options};
use verdict::score::Verdict;

use crate::support::{self, MACHINE};

/// The course's files. `helper` is an ordinary dependency, and `spell` is a procedural macro, which
/// the compiler has to load and run.
const FILES: [(&str, &str); 13] = [
    (
        "Cargo.toml",
        "[workspace]\nresolver = \"3\"\nmembers = [\"crates/*\"]\n",
    ),
    (
        "Cargo.lock",
        "version = 4\n\n\
         [[package]]\nname = \"adder\"\nversion = \"0.1.0\"\n\
         dependencies = [\n \"helper\",\n \"spell\",\n]\n\n\
         [[package]]\nname = \"helper\"\nversion = \"0.1.0\"\n\n\
         [[package]]\nname = \"spell\"\nversion = \"0.1.0\"\n",
    ),
    (
        "spec/course.json",
        r#"{"title": "Sums", "seed": "s", "exercises": [
            {"id": "EX00", "crate": "adder", "title": "Adder"}]}"#,
    ),
    (
        "spec/adder.json",
        r#"{
            "name": "adder", "language": "rust", "type": "code", "tier": 1, "tags": [],
            "passing_score": 70, "id": "EX00", "crate": "adder", "title": "Adder", "module": "m",
            "concept": "c", "difficulty": 3, "duration_minutes": 60, "xp": 10, "complexity": "O(1)",
            "prerequisites": [], "domains": [], "dependencies": ["helper", "spell"],
            "quiz": [{"question": "q", "choices": ["a", "b"], "answer": 1, "explanation": "e"}],
            "deploy": {"hackbrain_version": "5.5.2", "exercise_slug": "adder"},
            "criteria": [{
                "name": "sums", "points": 100, "category": "Core", "given": "g", "expect": "e",
                "hints": ["h"], "passage": "1.1 P", "concepts": [],
                "tests": ["sums::small_ones_add_up", "sums::one_that_is_too_large_panics"]
            }]
        }"#,
    ),
    (
        "spec/adder.contract.rs",
        "pub struct Adder { /* private */ }\n\
         impl Adder {\n    pub fn new() -> Self;\n    pub fn sum(&self, parts: &[u8]) -> u8;\n}\n",
    ),
    (
        "crates/helper/Cargo.toml",
        "[package]\nname = \"helper\"\nversion = \"0.1.0\"\nedition = \"2024\"\n",
    ),
    ("crates/helper/src/lib.rs", "pub const ZERO: u8 = 0;\n"),
    (
        "crates/spell/Cargo.toml",
        "[package]\nname = \"spell\"\nversion = \"0.1.0\"\nedition = \"2024\"\n\
         [lib]\nproc-macro = true\n",
    ),
    (
        "crates/spell/src/lib.rs",
        "#[proc_macro]\npub fn same(input: proc_macro::TokenStream) -> proc_macro::TokenStream { \
         input }\n",
    ),
    (
        "crates/adder/Cargo.toml",
        "[package]\nname = \"adder\"\nversion = \"0.1.0\"\nedition = \"2024\"\n\
         [dependencies]\nhelper = { path = \"../helper\" }\nspell = { path = \"../spell\" }\n",
    ),
    ("crates/adder/src/lib.rs", CORRECT),
    ("crates/adder/hidden/mod.rs", "mod sums;\n"),
    (
        TESTS,
        "use crate::Adder;\n\n\
         #[test]\nfn small_ones_add_up() {\n    \
         let adder = Adder::new();\n    \
         assert_eq!(adder.sum(&[1, 2]), 3);\n}\n\n\
         #[test]\nfn one_that_is_too_large_panics() {\n    \
         let sum = std::thread::spawn(|| Adder::new().sum(&[255, 1]));\n    \
         assert!(sum.join().is_err());\n}\n",
    ),
];

pub const TESTS: &str = "crates/adder/hidden/sums.rs";

/// A correct submission. It passes only if overflow checks are on.
pub const CORRECT: &str = "use helper::ZERO;

#[derive(Default)]
pub struct Adder {}

impl Adder {
    pub fn new() -> Self {
        Self {}
    }

    pub fn sum(&self, parts: &[u8]) -> u8 {
        let mut sum = spell::same!(ZERO);
        for part in parts {
            sum += part;
        }
        sum
    }
}
";

/// A copy of the course in a temporary folder.
pub struct TinyCourse {
    pub folder: Folder,
}

impl TinyCourse {
    pub fn new() -> Self {
        let folder = Folder::with(&FILES);
        Self { folder }
    }

    pub fn course(&self) -> Course {
        Course::find(self.folder.path()).expect("it is a course")
    }

    pub fn options(&self) -> Options {
        support::options(MACHINE.strictest(), "s")
    }

    /// Grades a submission whose `lib.rs` has this text.
    pub fn verdict_on(&self, submission: &str) -> Verdict {
        self.verdict_in(&self.course(), submission)
    }

    /// Works like [`Self::verdict_on`], for a learner's own code.
    pub fn verdict_on_own(&self, submission: &str) -> Verdict {
        self.verdict_in(&self.course().for_own_code(), submission)
    }

    fn verdict_in(&self, course: &Course, submission: &str) -> Verdict {
        self.folder.write("submission/adder/src/lib.rs", submission);
        let path = self.folder.join("submission/adder");
        let names = ["adder".to_owned()];
        let verdicts = grade::grade_all(course, &names, Some(&path), &self.options());
        verdicts.expect("there is such an exercise").remove(0)
    }

    /// Finds a compiled dependency by the prefix and suffix of its file name.
    pub fn library(&self, prefix: &str, suffix: &str) -> PathBuf {
        let matches = |path: &Path| {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            name.starts_with(prefix) && name.ends_with(suffix)
        };
        walkdir::WalkDir::new(self.folder.join("target/grader/deps"))
            .into_iter()
            .flatten()
            .map(walkdir::DirEntry::into_path)
            .find(|path| matches(path))
            .expect("the dependency was built")
    }
}
