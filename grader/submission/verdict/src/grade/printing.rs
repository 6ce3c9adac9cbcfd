//! Keeps a forgotten `println!` from costing points.
//!
//! The sandbox discards surplus output, but printing still takes time, and a hidden test may call a
//! function a million times. A test that printed a lot and may have been too slow is therefore run
//! again, on a build in which the submission's printing macros do nothing.

use source::{Files, ROOT_FILE};

use crate::run::FailureKind;
use crate::score::TestResult;
use crate::stage::first_item;

/// Less output than this takes no time worth mentioning.
const MUCH_OUTPUT_BYTES: usize = 32 * 1024;

/// These macros still evaluate their arguments, which may have side effects.
const SILENT_MACROS: &str = "\
    macro_rules! print { ($($t:tt)*) => {{ let _ = ::std::format_args!($($t)*); }} } \
    macro_rules! println { () => { () }; ($($t:tt)*) => { print!($($t)*) } } \
    macro_rules! eprint { ($($t:tt)*) => { print!($($t)*) } } \
    macro_rules! eprintln { ($($t:tt)*) => { println!($($t)*) } } \
    macro_rules! dbg { \
        ($value:expr $(,)?) => { match $value { value => value } }; \
        ($($value:expr),* $(,)?) => { ($($value,)*) } \
    } ";

/// Returns the names of the tests that may have failed only because printing took too long.
pub(super) fn slowed_tests(results: &[TestResult]) -> Vec<String> {
    let is_slowed = |result: &TestResult| {
        let may_be_slow = match result.failure_kind() {
            None | Some(FailureKind::Panic) => false,
            Some(FailureKind::Hang | FailureKind::Stall) => true,
            Some(_) => !result.is_deterministic_failure(),
        };
        may_be_slow && result.printed().len() >= MUCH_OUTPUT_BYTES
    };
    if !results.iter().any(is_slowed) {
        return Vec::new();
    }
    // Those tests may also have cost the others some of their time.
    results
        .iter()
        .filter(|result| is_slowed(result) || result.shortened.is_some())
        .map(|result| result.name.clone())
        .collect()
}

/// Returns the submission with macros that print nothing. Its line numbers stay the same.
pub(super) fn silenced(files: &Files) -> Files {
    let mut files = files.clone();
    if let Some(root) = files.get_mut(ROOT_FILE) {
        root.insert_str(first_item(root), SILENT_MACROS);
    }
    files
}

/// Replaces `results` with those of the `silent` build. A test that still fails keeps its output,
/// which may help the student.
pub(super) fn merge(results: &mut [TestResult], silent: Vec<TestResult>) {
    for mut again in silent {
        if let Some(first) = results.iter_mut().find(|first| first.name == again.name) {
            if !again.passed() {
                again.output = first.output.take();
            }
            *first = again;
        }
    }
}
