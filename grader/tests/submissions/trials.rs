//! Grades each sample, and some submissions that are empty, ambiguous or too deeply nested.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};

use course::{Course, WhoseFault};
use libtest_mimic::{Arguments, Failed};
use sandbox::Profile;
use source::deep_stack::on_a_deep_stack;
use test_support::files::Folder;
use verdict::grade::{self, Examiner, Options};
use verdict::report::{self, Format, Style, sanitize};
use verdict::score::{Outcome, Status, Verdict};
use verdict::submission::Submission;

use super::example::the_manual_shows_todays_verdict;
use super::leftovers;
use super::pictures::two_leaders_are_drawn;
use super::samples::{self, assemble};
use super::table::{Expected, FORGOTTEN_PRINT, SAMPLES, stopped};
use crate::support::{self, MACHINE, PLAIN, course, trial};

const EXERCISE: &str = "vector-clock";
const CORRECT: &Expected = &SAMPLES[0];
/// A shorter test timeout for the samples that hang. Their other tests take only milliseconds.
const HANG_MS: u64 = 3_000;

/// How many submissions to [`EXERCISE`] this process has compiled and tested.
static GRADED: AtomicUsize = AtomicUsize::new(0);

pub fn run() -> ! {
    let mut arguments = Arguments::from_args();
    let longest = trials![two_leaders_are_drawn];
    let of_samples = SAMPLES
        .iter()
        .map(|sample| trial(sample.name, || check_sample(sample)));
    let others = trials![
        an_empty_folder_is_unusable,
        an_untouched_starter_is_told_where_to_start,
        the_solution_of_another_exercise_is_recognised,
        of_two_versions_none_is_graded_and_both_are_named,
        an_archive_is_graded_like_its_folder,
        equal_submissions_get_equal_verdicts,
        sources_that_are_nested_too_deeply_cost_only_their_own_verdict,
        a_compiler_crash_is_reported,
        the_manual_shows_todays_verdict,
        table_and_samples_agree,
    ];
    let trials = longest
        .into_iter()
        .chain(of_samples)
        .chain(others)
        .chain(super::layers::trials());
    let first = libtest_mimic::run(&arguments, trials.collect());
    // These look at what the others have left in the work folder.
    let last = trials![
        nothing_is_left_behind,
        the_library_of_instances_is_used_and_changes_no_result,
    ];
    arguments.test_threads = Some(1);
    libtest_mimic::run(&arguments, last.into()).exit_if_failed();
    first.exit()
}

/// Grades the submission at `path` as a solution of [`EXERCISE`].
pub fn verdict_on(path: &Path) -> Verdict {
    verdict_in(EXERCISE, path)
}

/// Grades the submission at `path` under the strictest profile that this machine supports.
pub fn verdict_in(exercise: &str, path: &Path) -> Verdict {
    let course = course();
    let names = [exercise.to_owned()];
    let verdicts = grade::grade_all(&course, &names, Some(path), &options(&course)).unwrap();
    let [verdict] = verdicts.try_into().expect("one submission has one verdict");
    if exercise == EXERCISE && verdict.outcome == Outcome::Graded {
        GRADED.fetch_add(1, Ordering::Relaxed);
    }
    verdict
}

pub fn terminal_report(verdict: &Verdict) -> String {
    report::render(std::slice::from_ref(verdict), Format::Terminal, &PLAIN)
}

fn options(course: &Course) -> Options {
    let profile = MACHINE.strictest();
    assert!(
        profile.confines(),
        "these samples must be confined: {:?}",
        *MACHINE
    );
    Options {
        jobs: std::thread::available_parallelism().map_or(1, Into::into),
        ..support::options(profile, course.seed())
    }
}

/// Fills the grader's caches, which takes two submissions.
fn warm_up() {
    for _ in GRADED.load(Ordering::Relaxed)..2 {
        verdict_on(assemble(CORRECT.name).path());
    }
}

fn check_sample(sample: &Expected) {
    let root = assemble(sample.name);
    let times_out = sample.tests.iter().any(|test| test.1 == Status::TimedOut);
    if !times_out && sample.name != FORGOTTEN_PRINT {
        return check(root.path(), sample);
    }
    let course = course();
    let mut exercise = course.exercise(EXERCISE).unwrap();
    exercise.spec.limits.test_timeout_ms = HANG_MS;
    let submission = Submission::read(root.path(), EXERCISE, course.entries());
    let verdict = on_a_deep_stack(|| {
        Examiner::new(&course, options(&course)).examine(&exercise, root.path(), submission)
    });
    compare(&verdict.unwrap(), sample);
}

/// Grades the submission at `path`, and checks its verdict.
fn check(path: &Path, expected: &Expected) {
    compare(&verdict_on(path), expected);
}

fn compare(verdict: &Verdict, expected: &Expected) {
    let report = terminal_report(verdict);
    assert_eq!(verdict.outcome, expected.outcome, "{report}");
    let points = verdict.points.map(|points| points.to_string());
    assert_eq!(points.as_deref(), Some(expected.points), "{report}");

    let tests = || verdict.criteria.iter().flat_map(|row| &row.tests);
    for (name, status) in expected.tests {
        let found = tests().find(|test| test.name == *name).map(|it| it.status);
        assert_eq!(found, Some(*status), "{name} in\n{report}");
    }
    let ran = tests().any(|test| test.status != Status::NotRun);
    let is_graded = expected.outcome == Outcome::Graded;
    assert_eq!(ran, is_graded, "whether tests ran, in\n{report}");

    for words in expected.says {
        let is_present = without_layout(&report).contains(&without_layout(words));
        assert!(is_present, "expected `{words}` in\n{report}");
    }
    assert_sanitized(&report);
    assert_survives_json(verdict);
}

/// Removes whitespace and gutters, so that comparisons do not depend on line wrapping.
fn without_layout(text: &str) -> String {
    text.split(|character: char| character.is_whitespace() || character == '│')
        .collect()
}

/// Checks that a report contains no terminal escapes, no CI commands and no internal paths.
fn assert_sanitized(report: &str) {
    let is_control = |it| it != '\n' && sanitize::is_treacherous(it);
    assert!(!report.contains(is_control), "a terminal obeys {report:?}");
    for line in report.lines() {
        let is_command = line.trim_start().starts_with("::") || line.contains("##[");
        assert!(!is_command, "a build server obeys {line:?}");
    }
    let folder = course().work_folder().display().to_string();
    assert!(!report.contains(&folder), "{folder} is named in\n{report}");
}

/// Checks that a verdict can be read back from JSON. Long texts may be cut, but only the first
/// time.
fn assert_survives_json(verdict: &Verdict) {
    let stored = |verdict: &Verdict| {
        let verdicts = std::slice::from_ref(verdict);
        let text = report::render(verdicts, Format::Json, &Style::default());
        report::json::parse(&text).unwrap().remove(0)
    };
    let once = stored(verdict);
    assert_eq!(
        (once.points, once.outcome),
        (verdict.points, verdict.outcome)
    );
    assert_eq!(once.findings, verdict.findings);
    assert_eq!(stored(&once), once);
}

fn an_empty_folder_is_unusable() {
    let says = &["there is no src/lib.rs for `vector-clock`"];
    let empty = tempfile::tempdir().unwrap();
    check(empty.path(), &stopped("empty", Outcome::Unusable, says));
}

fn an_untouched_starter_is_told_where_to_start() -> Result<(), Failed> {
    let scratch = tempfile::tempdir()?;
    let workspace = scratch.path().join("workspace");
    starter::export::export(&course(), &[EXERCISE.to_owned()], &workspace)?;
    match &verdict_on(&workspace).findings[..] {
        [only] if only.message.starts_with("nothing is implemented yet") => Ok(()),
        findings => Err(format!("the report says {findings:?}").into()),
    }
}

fn the_solution_of_another_exercise_is_recognised() {
    let scratch = tempfile::tempdir().unwrap();
    let source = course().folder_of("raft-core").join("src");
    support::copy(&source, &scratch.path().join("ada/src"), |_| true);
    let says = &["a solution of `raft-core`, not of `vector-clock`"];
    let expected = stopped("another", Outcome::Unusable, says);
    check(&scratch.path().join("ada"), &expected);
}

fn of_two_versions_none_is_graded_and_both_are_named() {
    let scratch = Folder::with(&[("v1/src/lib.rs", "// v1"), ("v2/src/lib.rs", "// v2")]);
    let names = [EXERCISE.to_owned()];
    let options = support::options(Profile::Off, "");
    let error = grade::grade_all(&course(), &names, Some(scratch.path()), &options).unwrap_err();
    let message = error.to_string();
    let named = message.contains("/v1\n") && message.contains("/v2");
    assert!(error.is_usage() && named, "{message}");
}

fn an_archive_is_graded_like_its_folder() -> Result<(), Failed> {
    let scratch = tempfile::tempdir()?;
    let archive = scratch.path().join("hand-in.zip");
    let mut zip = zip::ZipWriter::new(File::create(&archive)?);
    let name = format!("{EXERCISE}/src/lib.rs");
    zip.start_file(name, zip::write::SimpleFileOptions::default())?;
    zip.write_all(samples::source(CORRECT.name).as_bytes())?;
    zip.finish()?;
    check(&archive, CORRECT);
    Ok(())
}

/// Returns the correct sample with an extra expression inside this many parentheses.
fn nested(parentheses: usize) -> Folder {
    let source = samples::source(CORRECT.name);
    // A line that is too long to store would be cut in the JSON report.
    let rows = parentheses / 100;
    let row = |bracket: &str| format!("{}\n", bracket.repeat(100)).repeat(rows);
    let (open, close) = (row("("), row(")"));
    let source = format!("{source}\npub fn deep() -> u64 {{ {open}1{close} }}\n");
    Folder::with(&[("src/lib.rs", &source)])
}

fn sources_that_are_nested_too_deeply_cost_only_their_own_verdict() {
    let says = &["nested more than 3000 levels deep", "at src/lib.rs:"];
    let expected = stopped("deep", Outcome::Refused, says);
    check(nested(20_000).path(), &expected);
}

fn a_compiler_crash_is_reported() {
    let says = &["the compiler crashed on these sources"];
    let expected = stopped("crash", Outcome::DoesNotCompile, says);
    // This is within the grader's limit, but too deep for rustc.
    check(nested(2_900).path(), &expected);
}

fn equal_submissions_get_equal_verdicts() {
    let sample = assemble("one-panic");
    assert_eq!(stable_verdict(sample.path()), stable_verdict(sample.path()));
}

/// Grades a submission, and clears the fields that differ from run to run.
fn stable_verdict(path: &Path) -> Verdict {
    let mut verdict = verdict_on(path);
    verdict.times = verdict::score::Times::default();
    verdict.provenance = None;
    for test in verdict.criteria.iter_mut().flat_map(|row| &mut row.tests) {
        test.elapsed_ms = 0;
    }
    verdict
}

fn table_and_samples_agree() {
    let rows: BTreeSet<String> = SAMPLES.iter().map(|it| it.name.to_owned()).collect();
    assert_eq!(rows.len(), SAMPLES.len(), "a sample has two rows");
    assert_eq!(rows, samples::names());
    for name in rows {
        let says_why = samples::source(&name).starts_with("//! Shows: ");
        assert!(says_why, "{name} does not begin with `//! Shows: …`");
    }
}

/// Grades the most hostile samples again, and checks that no file or process remains.
fn nothing_is_left_behind() -> Result<(), Failed> {
    let course = course();
    warm_up();
    let work_before = leftovers::files_below(&course.work_folder());
    let grade = |name| {
        let sample = assemble(name);
        let before = leftovers::contents_below(sample.path());
        verdict_on(sample.path());
        let is_unchanged = leftovers::contents_below(sample.path()) == before;
        assert!(is_unchanged, "{name} was changed by grading it");
    };
    std::thread::scope(|scope| {
        scope.spawn(|| ["unbounded-memory", "does-not-compile"].map(grade));
        scope.spawn(|| ["unbounded-output", "build-script"].map(grade));
    });
    leftovers::no_process_is_left()?;
    let work_after = leftovers::files_below(&course.work_folder());
    let new: Vec<&PathBuf> = work_after.difference(&work_before).collect();
    assert!(new.is_empty(), "files are left: {new:?}");
    Ok(())
}

/// Damages the library to prove that it is used: the grader must notice, and reach the same verdict
/// without it.
fn the_library_of_instances_is_used_and_changes_no_result() -> Result<(), Failed> {
    let sample = assemble("one-panic");
    warm_up();
    let with_library = stable_verdict(sample.path());
    assert_eq!(grade::notes(), [""; 0], "for all samples so far");

    let mut libraries = std::fs::read_dir(course().work_folder().join("instances").join(EXERCISE))?;
    let library = libraries.next().ok_or("no library was built")??.path();
    std::fs::write(&library, "no library")?;
    assert_eq!(stable_verdict(sample.path()), with_library);
    let [note] = &grade::notes()[..] else {
        panic!("expected one note, found {:?}", grade::notes());
    };
    assert!(
        note.contains(EXERCISE) && note.contains("removed"),
        "{note}"
    );
    assert!(!library.exists(), "the damaged library is still there");
    Ok(())
}
