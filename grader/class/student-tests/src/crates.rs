//! The crates that `cargo test` makes of a student's files: one of `src/`, and one of each file in
//! `tests/`.

use std::collections::{BTreeMap, BTreeSet};

use source::{Files, ROOT_FILE};

use super::interface::Interface;
use super::module_files::{ModuleFile, Walk, may_have_tests, words};
use super::unit_tests::without_solution;

/// A bound on the work that one student can cause.
const MAX_CRATES: usize = 50;

#[derive(Clone)]
pub(super) struct TestCrate {
    pub(super) root: String,
    /// The sources, with the same line numbers as the student's files.
    pub(super) files: Files,
    /// The files that contain both tests and remains of the solution.
    pub(super) mixed_files: BTreeSet<String>,
    /// The module of each file.
    modules: BTreeMap<String, Vec<String>>,
}

impl TestCrate {
    fn new(root: &str, walked: &[ModuleFile], files: Files) -> Self {
        let path = |file: &ModuleFile| file.source.path.clone();
        let mixed = walked.iter().filter(|file| !file.is_for_tests);
        Self {
            root: root.to_owned(),
            files,
            mixed_files: mixed.map(path).collect(),
            modules: walked
                .iter()
                .map(|file| (path(file), file.module.clone()))
                .collect(),
        }
    }

    fn append(&mut self, items: &str) {
        let root = self.files.entry(self.root.clone()).or_default();
        root.push('\n');
        root.push_str(items);
    }

    pub(super) fn may_have_tests(&self) -> bool {
        self.files.values().any(|text| may_have_tests(text))
    }

    /// Converts libtest's name for a test to the `file::test` form of reports.
    pub(super) fn name_of(&self, test: &str) -> String {
        let (file, inner) = self.file_of(test, |file| self.mixed_files.contains(file));
        let file = file.trim_prefix("tests/");
        let stem = file.trim_end_matches(".rs").trim_end_matches("/main");
        let stem = stem.replace(|it: char| !it.is_alphanumeric(), "_");
        match stem.as_str() {
            "mod" => inner.join("::"),
            _ => format!("{stem}::{}", inner.join("::")),
        }
    }

    /// Returns the file and line where a test is declared.
    pub(super) fn place_of(&self, test: &str) -> (&str, usize) {
        let (file, inner) = self.file_of(test, |_| true);
        let text = &self.files[file];
        let is_in_a_word = |it: char| it.is_alphanumeric() || it == '_';
        let mut offset = 0;
        for name in inner {
            let rest = &text[offset..];
            let whole_words = rest.match_indices(name).map(|(at, _)| at).filter(|at| {
                !rest[..*at].ends_with(is_in_a_word)
                    && !rest[at + name.len()..].starts_with(is_in_a_word)
            });
            let is_declared = |at: &usize| {
                ["fn ", "mod "]
                    .iter()
                    .any(|keyword| rest[..*at].ends_with(keyword))
            };
            offset += whole_words.min_by_key(|at| !is_declared(at)).unwrap_or(0);
        }
        (file, text[..offset].matches('\n').count() + 1)
    }

    /// Finds the innermost file around a test for which `counts` is true, or else the crate root.
    /// Returns it with the test's path inside that file.
    fn file_of<'t>(&self, test: &'t str, counts: impl Fn(&str) -> bool) -> (&str, Vec<&'t str>) {
        let path: Vec<&str> = test.split("::").collect();
        let around = self.modules.iter().filter(|(file, module)| {
            counts(file) && module.len() < path.len() && **module == path[..module.len()]
        });
        match around.max_by_key(|(_, module)| module.len()) {
            Some((file, module)) => (file, path[module.len()..].to_vec()),
            None => (&self.root, path),
        }
    }
}

/// Returns the crates that may contain tests, and adds unusable files to `left_out`.
pub(super) fn assemble(
    submitted: &Files,
    interface: &Interface,
    dependencies: &BTreeSet<String>,
    left_out: &mut Vec<String>,
) -> Vec<TestCrate> {
    let mut report = |walk: &Walk<'_>| {
        let errors = walk.broken.iter();
        left_out.extend(errors.map(|error| {
            format!(
                "{}:{}: {} (the file is left out)",
                error.path, error.line, error.message
            )
        }));
    };

    // All unit tests in `src/` form one crate.
    let (walk, undeclared) = walk_sources(submitted);
    report(&walk);
    let files = without_solution(&walk.files, interface, dependencies);
    let mut unit_tests = TestCrate::new(ROOT_FILE, &walk.files, files);
    unit_tests.append(&format!(
        "pub use ::{}::*;\n{undeclared}",
        interface.crate_name
    ));

    // Each top-level file in `tests/` is the root of another.
    let mut roots: Vec<&String> = submitted.keys().filter(|path| is_a_root(path)).collect();
    let beyond = roots.split_off(roots.len().min(MAX_CRATES));
    let mut integration_tests = Vec::new();
    for root in roots {
        let mut walk = Walk::new(submitted);
        walk.enter(root, Vec::new(), true);
        report(&walk);
        let sources = walk.files.iter().map(|file| &file.source);
        let files = sources.map(|source| (source.path.clone(), source.text.clone()));
        let mut tests = TestCrate::new(root, &walk.files, files.collect());
        tests.append(&imports_for_crate_paths(&walk.files, interface));
        integration_tests.push(tests);
    }
    left_out.extend(beyond.iter().map(|root| {
        format!(
            "{root}:1: only {MAX_CRATES} files in tests/ are compiled; put more tests into each"
        )
    }));
    // The tests of a file that is also a module of another one run there.
    let mut modules = BTreeSet::new();
    for tests in &integration_tests {
        if !modules.contains(&tests.root) {
            modules.extend(
                tests
                    .files
                    .keys()
                    .filter(|path| **path != tests.root)
                    .cloned(),
            );
        }
    }
    integration_tests.retain(|tests| !modules.contains(&tests.root));
    let all = [unit_tests].into_iter().chain(integration_tests);
    all.filter(TestCrate::may_have_tests).collect()
}

fn is_a_root(path: &str) -> bool {
    let inner = path.strip_prefix("tests/");
    inner.is_some_and(|inner| {
        inner
            .split_once('/')
            .is_none_or(|(_, rest)| rest == "main.rs")
    })
}

/// Reads the library's files, and any others in `src/` that have tests but no `mod` declaration.
/// The returned string declares the latter.
fn walk_sources(submitted: &Files) -> (Walk<'_>, String) {
    let mut walk = Walk::new(submitted);
    walk.enter(ROOT_FILE, Vec::new(), false);
    let mut declarations = String::new();
    for (number, (path, text)) in submitted.iter().enumerate() {
        if let Some(inner) = path.strip_prefix("src/")
            && !walk.reached.contains(path)
            && may_have_tests(text)
        {
            declarations += &format!("#[path = {inner:?}] mod undeclared_{number};\n");
            walk.enter(path, vec![format!("undeclared_{number}")], false);
        }
    }
    (walk, declarations)
}

/// Imports with which files in `tests/` may call the exercise `crate`, as the public tests do. A
/// glob import of everything could change what the tests' other names mean.
fn imports_for_crate_paths(files: &[ModuleFile], interface: &Interface) -> String {
    let mut names = BTreeSet::new();
    for source in files.iter().map(|file| &file.source) {
        let is_beside_the_root = source.path.matches('/').count() == 1;
        for rest in source.text.split("crate::").skip(1) {
            match rest.chars().next() {
                Some('*') if is_beside_the_root => {
                    names.insert("*");
                }
                Some('{') => names.extend(rest.split(';').take(1).flat_map(words)),
                _ => names.extend(words(rest).next()),
            }
        }
    }
    names.retain(|name| *name == "*" || interface.is_at_the_root(name));
    format!(
        "mod of_the_exercise {{ pub use ::{}::{{{}}}; }} use self::of_the_exercise::*;\n",
        interface.crate_name,
        names.into_iter().collect::<Vec<_>>().join(", ")
    )
}
