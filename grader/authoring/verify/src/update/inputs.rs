//! Detects changes to the course's files by their sizes and modification times, as Cargo does.

use course::Course;
use sandbox::tools::first_line;
use source::Files;
use verdict::grade::digest_of;
use walkdir::WalkDir;

/// The files and folders that builds and tests read.
const SOURCES: [&str; 7] = [
    ".cargo",
    "Cargo.lock",
    "Cargo.toml",
    "crates",
    "grader",
    "spec",
    "xtask",
];
/// The manual, and the generated pages that summarise all exercises.
const PAGES: [&str; 4] = ["README.md", "crates/README.md", "docs", "spec/ERRATA.md"];

/// The size and modification time of each file, by its path from the course's root.
pub(super) struct Snapshot(Files);

impl Snapshot {
    pub(super) fn take(course: &Course) -> Self {
        let root = course.root();
        let entries = SOURCES.iter().chain(&PAGES).flat_map(|path| {
            let walk = WalkDir::new(root.join(path)).follow_links(true).into_iter();
            walk.filter_entry(|entry| entry.file_name() != "target")
        });
        let describe = |entry: walkdir::DirEntry| {
            let file = entry.metadata().ok().filter(|it| it.is_file())?;
            let path = entry.path().strip_prefix(root).ok()?.to_string_lossy();
            let state = format!("{} {:?}", file.len(), file.modified().ok()?);
            Some((path.replace('\\', "/"), state))
        };
        Self(entries.flatten().filter_map(describe).collect())
    }

    pub(super) fn changed_since(self, earlier: &Self) -> impl Iterator<Item = String> {
        let files = self.0.into_iter();
        let changed = files.filter(|(path, state)| earlier.0.get(path) != Some(state));
        changed.map(|(path, _)| path)
    }
}

/// Returns a digest of the compiler and of the sources that the checks of an exercise may read,
/// which are all but those of unrelated exercises.
pub(super) fn of_exercise(course: &Course, name: &str) -> String {
    digest_of(&inputs(course, name))
}

/// Like [`of_exercise`], but without the patches.
pub(super) fn of_code(course: &Course, name: &str) -> String {
    let mut files = inputs(course, name);
    files.retain(|path, _| !matches!(path.split('/').nth(2), Some("mutants" | "honest" | "steps")));
    digest_of(&files)
}

fn inputs(course: &Course, name: &str) -> Files {
    let mut files = Snapshot::take(course).0;
    files.retain(|path, _| !PAGES.iter().any(|page| path.starts_with(page)));

    // An exercise uses another if its manifest names it, or its code has a path to it.
    let mut unrelated = course.written();
    unrelated.retain(|other| *other != name);
    let mut pending = vec![name];
    while let Some(user) = pending.pop() {
        for path in files.keys().filter(|path| belongs_to(path, user)) {
            let prefix = match path.rsplit('.').next() {
                Some("toml") => "",
                Some("rs") => "../",
                _ => continue,
            };
            let text = formats::text::read(&course.root().join(path)).unwrap_or_default();
            pending.extend(unrelated.extract_if(.., |it| text.contains(&format!("{prefix}{it}"))));
        }
    }
    files.retain(|path, _| !unrelated.iter().any(|other| belongs_to(path, other)));

    let compiler = first_line("rustc", &["--version"], course.root()).unwrap_or_default();
    files.insert(compiler, env!("CARGO_PKG_VERSION").to_owned());
    files
}

fn belongs_to(path: &str, exercise: &str) -> bool {
    let inner = path.strip_prefix("crates/").or(path.strip_prefix("spec/"));
    inner.is_some_and(|inner| inner.split(['/', '.']).next() == Some(exercise))
}
