//! Writing the hidden side: the suites, the table of their tests, and the harness.

use super::names::Names;
use super::plan::StagedTest;
use super::suite::{Runtime, Suite, TestFn};
use rules::source::{Files, ROOT_FILE};
use spacetime::failure::Kind;

/// The child's side of the proof protocol. Not a module of this crate: it is compiled into every
/// staged binary, with the names in capitals filled in.
const TEMPLATE: &str = include_str!("harness/template.rs");
/// What is added to the harness where a test is async.
const ONE_THREAD: &str = include_str!("harness/one_thread.rs");
/// What is added to that where a test's time stands still.
const PAUSING: &str = "if start_paused { builder.start_paused(true); }";
/// What is added to the harness where tests have a runtime, which catches the panics of its tasks.
const IN_A_TASK: &str = "|| ::tokio::task::try_id().is_some()";
/// How the harness ends the message of a panic in a task, or on a thread that the test does not wait on.
pub(crate) const IN_THE_BACKGROUND: &str = " (in a task or on another thread)";
/// What is added to the harness where a test asks for a runtime with several threads.
const SEVERAL_THREADS: &str = include_str!("harness/several_threads.rs");
/// What stands in for the harness in a library that other crates test.
const SELECTOR: &str = include_str!("harness/selector.rs");

/// The sources of a library, with the private function that [`Names::mutant_selector`] calls.
pub(crate) fn with_selector(files: &Files, names: &Names) -> Files {
    let mut files = files.clone();
    *files.entry(ROOT_FILE.to_owned()).or_default() += &format!(
        "\nmod {} {{ pub(crate) mod {} {{\n{SELECTOR}}} }}\n",
        names.module, names.harness
    );
    files
}

/// The hidden side of a staged crate.
pub(super) struct HiddenSide {
    pub(super) files: Files,
    /// Every test with its numbers.
    pub(super) tests: Vec<StagedTest>,
    /// For each suite the number that runs all its tests, one after another.
    pub(super) suite_runs: Vec<StagedTest>,
}

/// Writes the hidden side.
pub(super) fn hidden_side(
    suites: &[(&str, &Suite)],
    probes: Option<&str>,
    names: &Names,
) -> HiddenSide {
    let mut files = Files::new();
    let (mut tests, mut suite_runs) = (Vec::new(), Vec::new());
    let mut root = format!("pub(crate) mod {};\n", names.harness);
    let mut entries = Vec::new();
    for (index, (suite_name, suite)) in suites.iter().enumerate() {
        let module = format!("s{index}");
        root.push_str(&format!("mod {module};\n"));
        entries.push(format!(
            "(super::{module}::entry_{name}, super::{module}::control_{name})",
            name = names.harness
        ));
        let whole = numbered(suite_name, suite_name);
        let numbered: Vec<StagedTest> = suite
            .tests
            .iter()
            .map(|test| numbered(suite_name, &test.name))
            .collect();
        for (path, text) in &suite.files {
            let mut text = with_reference(text, &names.reference);
            if path == "mod.rs" {
                text.push_str(&table(&suite.tests, &numbered, &whole, names));
            }
            files.insert(format!("{module}/{path}"), text);
        }
        tests.extend(numbered);
        suite_runs.push(whole);
    }
    if let Some(probes) = probes {
        root.push_str(&format!("mod {};\n", names.probe));
        files.insert(format!("{}.rs", names.probe), probes.to_owned());
    }
    files.insert("mod.rs".to_owned(), root);
    files.insert(
        format!("{}.rs", names.harness),
        harness(suites, &entries, names),
    );
    HiddenSide {
        files,
        tests,
        suite_runs,
    }
}

/// A suite's text in which the reference, which authors write as `use ::the_crate as reference;`, has
/// a name that no submission can guess.
fn with_reference(text: &str, name: &str) -> String {
    let lines = text.split_inclusive('\n').map(|line| {
        let import = line.trim().strip_prefix("use ::");
        match import.and_then(|rest| rest.strip_suffix(" as reference;")) {
            Some(own) => line.replacen(own, name, 1),
            None => line.to_owned(),
        }
    });
    lines.collect()
}

fn numbered(suite: &str, name: &str) -> StagedTest {
    let number = || uuid::Uuid::new_v4().as_u64_pair().0;
    StagedTest {
        suite: suite.to_owned(),
        name: name.to_owned(),
        id: number(),
        control: number(),
    }
}

/// Two functions: from a number to the test's body, and to the number of its negative control. A
/// test and its negative control run the same body, and only code tells them apart: no flag in
/// memory does.
fn table(tests: &[TestFn], numbered: &[StagedTest], whole: &StagedTest, names: &Names) -> String {
    let harness = format!("crate::{}::{}", names.module, names.harness);
    let mut bodies = String::new();
    for (test, staged) in tests.iter().zip(numbered) {
        let body = body(test, &harness);
        bodies.push_str(&format!(
            "        {}u64 | {}u64 => {body},\n",
            staged.id, staged.control
        ));
    }
    let all: Vec<String> = numbered
        .iter()
        .map(|test| format!("{}u64", test.id))
        .collect();
    bodies.push_str(&format!(
        "        {}u64 => || {{\n            let all: &[u64] = &[{}];\n            \
         for id in all {{ if let ::core::option::Option::Some(body) = entry_{}(*id) {{ body() }} }}\n        }},\n",
        whole.id,
        all.join(", "),
        names.harness
    ));
    let controls: String = numbered
        .iter()
        .map(|test| format!("{}u64 | {1}u64 => {1}u64, ", test.id, test.control))
        .collect();
    format!(
        "\npub(crate) fn entry_{name}(id: u64) -> ::core::option::Option<fn()> {{\n    \
         ::core::option::Option::Some(match id {{\n{bodies}        \
         _ => return ::core::option::Option::None,\n    }})\n}}\n\n\
         pub(crate) fn control_{name}(id: u64) -> ::core::primitive::u64 {{\n    \
         match id {{ {controls}_ => {of_whole}u64 }}\n}}\n",
        of_whole = whole.control,
        name = names.harness
    )
}

/// What runs a test's body, as a `fn()`.
fn body(test: &TestFn, harness: &str) -> String {
    let name = &test.name;
    match test.runtime {
        Runtime::Plain if !test.returns => name.clone(),
        Runtime::Plain => format!("|| {harness}::Ended::ended({name}())"),
        Runtime::Tokio {
            start_paused,
            worker_threads: 0,
        } => format!(
            "|| {harness}::Ended::ended({harness}::on_one_thread({start_paused}, {name}()))"
        ),
        Runtime::Tokio { worker_threads, .. } => {
            format!("|| {harness}::Ended::ended({harness}::on_several({worker_threads}, {name}()))")
        }
    }
}

fn harness(suites: &[(&str, &Suite)], entries: &[String], names: &Names) -> String {
    let mut texts = suites.iter().flat_map(|(_, suite)| suite.files.values());
    let signs = ["tokio::spawn", "tokio::runtime", "paused_runtime!"];
    let mut tests = suites.iter().flat_map(|(_, suite)| &suite.tests);
    let has_tasks = tests.any(|test| test.runtime != Runtime::Plain)
        || texts.any(|text| signs.iter().any(|sign| text.contains(sign)));
    let mut text = TEMPLATE
        .replace("QUOTES_A_PANIC", &Kind::Panic.mark_with(Some("")))
        .replace("IN_THE_BACKGROUND", IN_THE_BACKGROUND)
        .replace("/* IN A TASK */", if has_tasks { IN_A_TASK } else { "" })
        .replace("HIDDEN_PREFIX", &names.folder)
        .replace("/* ENTRIES */", &entries.join(", "));
    let mut needs_one_thread = false;
    let mut needs_several = false;
    let mut pausing = "";
    for test in suites.iter().flat_map(|(_, suite)| &suite.tests) {
        if let Runtime::Tokio {
            start_paused,
            worker_threads,
        } = test.runtime
        {
            needs_one_thread |= worker_threads == 0;
            needs_several |= worker_threads > 0;
            if start_paused {
                pausing = PAUSING;
            }
        }
    }
    // Only what is needed: tokio's features are the exercise's to choose.
    if needs_one_thread {
        text.push_str(&ONE_THREAD.replace("/* PAUSING */", pausing));
    }
    if needs_several {
        text.push_str(SEVERAL_THREADS);
    }
    text
}
