//! Generates the hidden side: the test suites, a table of their tests, and the harness that runs
//! them.

use source::{Files, ROOT_FILE};
use spacetime::failure::Kind;

use super::names::Names;
use super::plan::StagedTest;
use super::suite::{Runtime, Suite, TestFn};

/// The test process's side of the proof protocol (see the module `run`). It is not a module of this
/// crate, but a template that is compiled into every staged binary once its upper-case placeholders
/// are filled in.
const TEMPLATE: &str = include_str!("harness/template.rs");
/// Added to the harness if a test needs a single-threaded async runtime.
const ONE_THREAD: &str = include_str!("harness/one_thread.rs");
/// Added to the single-threaded runtime if a test starts with time paused.
const PAUSING: &str = "if start_paused { builder.start_paused(true); }";
/// Added to the harness if the tests use a runtime, which catches the panics of its tasks.
const IN_A_TASK: &str = "|| ::tokio::task::try_id().is_some()";
/// The message with which Rust aborts a process if a `drop` panics while another panic unwinds.
pub(crate) const PANIC_IN_DROP: &str = "panic in a destructor during cleanup";
/// Added to the harness if a test needs a multi-threaded runtime.
const SEVERAL_THREADS: &str = include_str!("harness/several_threads.rs");
/// Replaces the harness in a library that is tested from another crate.
const SELECTOR: &str = include_str!("harness/selector.rs");

/// Adds the private function that [`Names::mutant_selector`] calls to a library's sources.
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
    /// Every test with its ids.
    pub(super) tests: Vec<StagedTest>,
    /// One entry for each suite, which runs all of its tests in sequence.
    pub(super) suite_runs: Vec<StagedTest>,
}

/// Generates the files of the hidden side, and assigns random ids to the tests.
pub(super) fn hidden_side(
    suites: &[(&str, &Suite)],
    probes: Option<&str>,
    names: &Names,
) -> HiddenSide {
    let mut files = Files::new();
    let mut tests = Vec::new();
    let mut suite_runs = Vec::new();
    let mut root = format!("pub(crate) mod {};\n", names.harness);
    let mut entries = Vec::new();
    for (index, (suite_name, suite)) in suites.iter().enumerate() {
        let module = format!("s{index}");
        root.push_str(&format!("mod {module};\n"));
        entries.push(format!(
            "(super::{module}::entry_{name}, super::{module}::control_{name})",
            name = names.harness
        ));
        let whole = with_random_ids(suite_name, suite_name);
        let numbered: Vec<StagedTest> = suite
            .tests
            .iter()
            .map(|test| with_random_ids(suite_name, &test.name))
            .collect();
        for (path, text) in &suite.files {
            let mut text = with_reference(text, &names.reference);
            if path == "mod.rs" {
                text.push_str(&dispatch_functions(&suite.tests, &numbered, &whole, names));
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

/// Gives the reference a `name` that no submission can guess, by rewriting the suite's line `use
/// ::the_crate as reference;`.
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

fn with_random_ids(suite: &str, name: &str) -> StagedTest {
    let number = || uuid::Uuid::new_v4().as_u64_pair().0;
    StagedTest {
        suite: suite.to_owned(),
        name: name.to_owned(),
        id: number(),
        control: number(),
    }
}

/// Generates two functions that map an id to the test's body and to the id of its negative control.
/// A test and its control run the same body, and they differ only in code, so there is no flag in
/// memory for a submission to read.
fn dispatch_functions(
    tests: &[TestFn],
    numbered: &[StagedTest],
    whole: &StagedTest,
    names: &Names,
) -> String {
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
         for id in all {{ if let ::core::option::Option::Some(body) = entry_{}(*id) \
         {{ body() }} }}\n        }},\n",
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

/// Generates an expression of type `fn()` that runs the test's body.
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
        .replace("PANIC_IN_DROP", PANIC_IN_DROP)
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
    // Add only the runtimes that are needed, because the exercise may not enable tokio's other
    // features.
    if needs_one_thread {
        text.push_str(&ONE_THREAD.replace("/* PAUSING */", pausing));
    }
    if needs_several {
        text.push_str(SEVERAL_THREADS);
    }
    text
}
