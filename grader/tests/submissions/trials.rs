//! The trials: one a sample, and a few on what is around them.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};

use grader::course::Course;
use grader::deep_stack::on_a_deep_stack;
use grader::grade::{self, Examiner, Options};
use grader::report::{self, Format, Style, sanitize};
use grader::sandbox::Profile;
use grader::score::{Outcome, Status, Verdict};
use grader::submission::Submission;
use libtest_mimic::{Arguments, Failed};

use super::example::the_manual_shows_todays_verdict;
use super::leftovers;
use super::pictures::two_leaders_are_drawn;
use super::samples::{self, assemble};
use super::table::{Expected, SAMPLES, stopped};
use crate::support::{self, MACHINE, course, trial};

const EXERCISE: &str = "vector-clock";
const CORRECT: &Expected = &SAMPLES[0];
/// The time limit of a test in a sample that hangs, in place of the spec's. The tests that end take milliseconds.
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
        the_solution_of_another_exercise_is_called_so,
        of_two_versions_none_is_graded_and_both_are_named,
        an_archive_is_graded_like_its_folder,
        equal_submissions_get_equal_verdicts,
        sources_that_are_nested_too_deeply_cost_only_their_own_verdict,
        sources_that_crash_the_compiler_are_told_so,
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

/// The verdict on the submission at `path`, under the strictest profile of this machine.
pub fn verdict_on(path: &Path) -> Verdict {
    verdict_in(EXERCISE, path)
}

/// The same for any exercise.
pub fn verdict_in(exercise: &str, path: &Path) -> Verdict {
    let (course, names) = (course(), [exercise.to_owned()]);
    let verdicts = grade::grade_all(&course, &names, Some(path), &options(&course)).unwrap();
    let [verdict] = verdicts.try_into().expect("one submission has one verdict");
    if exercise == EXERCISE && verdict.outcome == Outcome::Graded {
        GRADED.fetch_add(1, Ordering::Relaxed);
    }
    verdict
}

pub fn terminal_report(verdict: &Verdict) -> String {
    let style = Style {
        colour: false,
        width: 100,
    };
    report::render(std::slice::from_ref(verdict), Format::Terminal, &style)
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

/// Grades until the grader has all that it keeps for the next time, which it has after the second submission.
fn warm_up() {
    for _ in GRADED.load(Ordering::Relaxed)..2 {
        verdict_on(assemble(CORRECT.name).path());
    }
}

fn check_sample(sample: &Expected) {
    let hand_in = assemble(sample.name);
    if !sample.tests.iter().any(|test| test.1 == Status::TimedOut) {
        return check(hand_in.path(), sample);
    }
    let course = course();
    let mut exercise = course.exercise(EXERCISE).unwrap();
    exercise.spec.limits.test_timeout_ms = HANG_MS;
    let submission = Submission::read(hand_in.path(), EXERCISE, course.entries());
    let verdict = on_a_deep_stack(|| {
        Examiner::new(&course, options(&course)).examine(&exercise, hand_in.path(), submission)
    });
    compare(&verdict.unwrap(), sample);
}

/// Grades what lies at `path`, and compares the verdict with what is expected of it.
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
        let is_said = joined(&report).contains(&joined(words));
        assert!(is_said, "expected `{words}` in\n{report}");
    }
    assert_discreet(&report);
    assert_survives_json(verdict);
}

/// The text however its lines are broken.
fn joined(text: &str) -> String {
    text.split(|character: char| character.is_whitespace() || character == '│')
        .collect()
}

/// What no report may hold, whatever the submission printed.
fn assert_discreet(report: &str) {
    let is_control = |it| it != '\n' && sanitize::is_treacherous(it);
    assert!(!report.contains(is_control), "a terminal obeys {report:?}");
    for line in report.lines() {
        let is_command = line.trim_start().starts_with("::") || line.contains("##[");
        assert!(!is_command, "a build server obeys {line:?}");
    }
    let folder = course().work_folder().display().to_string();
    assert!(!report.contains(&folder), "{folder} is named in\n{report}");
}

/// A verdict survives its JSON report, but for texts too long to store, which are cut once.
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
    grader::export::export(&course(), &[EXERCISE.to_owned()], &workspace)?;
    match &verdict_on(&workspace).findings[..] {
        [only] if only.message.starts_with("nothing is implemented yet") => Ok(()),
        findings => Err(format!("the report says {findings:?}").into()),
    }
}

fn the_solution_of_another_exercise_is_called_so() {
    let scratch = tempfile::tempdir().unwrap();
    let source = course().folder_of("raft-core").join("src");
    support::copy(&source, &scratch.path().join("ada/src"), |_| true);
    let says = &["a solution of `raft-core`, not of `vector-clock`"];
    let expected = stopped("another", Outcome::Unusable, says);
    check(&scratch.path().join("ada"), &expected);
}

fn of_two_versions_none_is_graded_and_both_are_named() {
    let scratch = tempfile::tempdir().unwrap();
    for version in ["v1", "v2"] {
        let file = scratch.path().join(version).join("src/lib.rs");
        support::write(&file, format!("// {version}"));
    }
    let (names, options) = ([EXERCISE.to_owned()], support::options(Profile::Off, ""));
    let fault = grade::grade_all(&course(), &names, Some(scratch.path()), &options).unwrap_err();
    let said = fault.to_string();
    let named = said.contains("/v1\n") && said.contains("/v2");
    assert!(fault.is_usage() && named, "{said}");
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

/// The correct sample with one more function, whose result stands in so many parentheses.
fn nested(parentheses: usize) -> tempfile::TempDir {
    let source = samples::source(CORRECT.name);
    // A line that is too long to store would be cut in the JSON report.
    let rows = parentheses / 100;
    let row = |bracket: &str| format!("{}\n", bracket.repeat(100)).repeat(rows);
    let (open, close) = (row("("), row(")"));
    samples::with_source(&format!(
        "{source}\npub fn deep() -> u64 {{ {open}1{close} }}\n"
    ))
}

fn sources_that_are_nested_too_deeply_cost_only_their_own_verdict() {
    let says = &["nested more than 3000 levels deep", "at src/lib.rs:"];
    let expected = stopped("deep", Outcome::Refused, says);
    check(nested(20_000).path(), &expected);
}

fn sources_that_crash_the_compiler_are_told_so() {
    let says = &["the compiler crashed on these sources"];
    let expected = stopped("crash", Outcome::DoesNotCompile, says);
    // Not too deep for us, but for rustc.
    check(nested(2_900).path(), &expected);
}

fn equal_submissions_get_equal_verdicts() {
    let sample = assemble("one-panic");
    assert_eq!(timeless(sample.path()), timeless(sample.path()));
}

/// The verdict without what differs from run to run.
fn timeless(path: &Path) -> Verdict {
    let mut verdict = verdict_on(path);
    verdict.times = grader::score::Times::default();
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

/// Grades the samples that fight hardest once more, and looks around.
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

/// A damaged library has a note only if the compiler loads it, and then the submission is compiled without it.
fn the_library_of_instances_is_used_and_changes_no_result() -> Result<(), Failed> {
    let sample = assemble("one-panic");
    warm_up();
    let with_library = timeless(sample.path());
    assert_eq!(grade::notes(), [""; 0], "for all samples so far");

    let mut libraries = std::fs::read_dir(course().work_folder().join("instances").join(EXERCISE))?;
    let library = libraries.next().ok_or("no library was built")??.path();
    std::fs::write(&library, "no library")?;
    assert_eq!(timeless(sample.path()), with_library);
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
