//! Finds the functions in which the mistake behind a failing test most probably is.
//!
//! The public tests run once more, on a copy of the code in which every block reports that it was
//! reached. A block is suspect if the failing tests reach it and few passing tests do. This is
//! known as spectrum-based fault localisation, and the score is Ochiai's.

use std::collections::BTreeSet;
use std::time::Duration;

use formats::catalogue::{Exercise, PublicTest};
use source::{Definition, Edit, Files, ROOT_FILE, SourceTree};

use super::cause::Kind;
use super::outcome::FailedTest;
use super::solution::Solution;
use super::test_process::TestBinary;
use crate::history::{Change, History};
use crate::lesson::Lesson;
use crate::sources;
use crate::workspace::Workspace;

/// What a block prints before its number.
const MARK: &str = "\u{1}reached ";
/// Further failing tests would add little but time.
const MAX_FAILING: usize = 8;
const MAX_HANGING: usize = 2;
/// A test that hangs has reached all of its blocks after this time.
const HANG_LIMIT: Duration = Duration::from_secs(2);
/// A function counts this many times as much if the student has worked on it in the current step.
const RECENT_FACTOR: f64 = 2.0;

/// Ranks the functions that the first of the `failed` tests runs. Returns `None` if the tests
/// cannot be rerun.
pub fn rank(
    workspace: &Workspace,
    exercise: &Exercise,
    failed: &[FailedTest],
) -> Option<Vec<Change>> {
    let first = failed.first()?;
    let library = sources::library(&workspace.folder(exercise)).ok()?.ok()?;
    let tree = SourceTree::parse(&library).ok()?.without_tests();
    let tree = tree.without_test_functions();
    let tree = SourceTree::parse(&source_checks::policy::neutralise(&tree)).ok()?;
    let definitions = tree.definitions();
    let given = workspace.given(exercise).ok()?;
    let solution = Solution::new(workspace, exercise, &given).ok()?;
    let binary = solution.build_traced(with_marks(tree.texts(), &definitions))?;

    // A test of a later step may fail for a reason of its own, such as code that is still missing.
    let history = History::load(workspace, exercise);
    let lesson = Lesson::read(workspace, exercise);
    let step = history.step().unwrap_or(usize::MAX);
    let fails_alike = |other: &&FailedTest| {
        let is_due = lesson.has_reached(step, &other.test) || history.has_passed(&other.test.name);
        other.test == first.test || is_due && other.cause.kind == first.cause.kind
    };
    let count = match first.cause.kind {
        Kind::Hang => MAX_HANGING,
        _ => MAX_FAILING,
    };
    let failing = failed.iter().filter(fails_alike).take(count);
    let failing = reached_blocks(&binary, failing.map(|it| &it.test), first.cause.kind);
    let tests = exercise.public_tests.iter();
    let passing = tests.filter(|test| failed.iter().all(|it| it.test != **test));
    let passing = reached_blocks(&binary, passing, Kind::Assertion);
    let score_of = |block: usize| {
        let count =
            |tests: &[BTreeSet<usize>]| tests.iter().filter(|it| it.contains(&block)).count();
        count(&failing) as f64 / ((count(&failing) + count(&passing)) as f64).sqrt()
    };

    let recent = history.changes_in_step(&library).unwrap_or_default();
    let mut ranked = Vec::new();
    let mut numbers = 0..;
    for function in &definitions {
        let blocks = numbers.by_ref().take(function.blocks.len());
        let blocks: Vec<usize> = blocks.filter(|it| failing[0].contains(it)).collect();
        let Some(mut score) = blocks.iter().copied().map(score_of).reduce(f64::max) else {
            continue;
        };
        if recent.iter().any(|change| change.name == function.name) {
            score *= RECENT_FACTOR;
        }
        // A longer function has more room for a mistake.
        score *= (function.lines.clone().count() as f64 + 1.0).ln();
        ranked.push((score, function));
    }
    ranked.sort_by(|(one, _), (other, _)| other.total_cmp(one));

    let ranked = ranked.into_iter().map(|(_, function)| Change {
        name: function.name.clone(),
        place: Some((function.file.to_owned(), *function.lines.start())),
    });
    Some(ranked.collect())
}

/// Makes each block of the `definitions` print its number when it is first reached.
fn with_marks(mut files: Files, definitions: &[Definition<'_>]) -> Files {
    let blocks: Vec<(&str, usize)> = definitions
        .iter()
        .flat_map(|it| it.blocks.iter().map(|start| (it.file, *start)))
        .collect();
    for (path, text) in &mut files {
        let own = blocks.iter().enumerate().filter(|(_, it)| it.0 == path);
        let edits = own
            .map(|(number, (_, start))| Edit::insert(*start, format!("crate::__reach({number});")));
        *text = source::apply(text, edits.collect());
    }

    let count = blocks.len();
    *files.entry(ROOT_FILE.to_owned()).or_default() += &format!(
        "
        fn __reach(block: usize) {{
            use ::std::sync::atomic::{{AtomicBool, Ordering}};
            static REACHED: [AtomicBool; {count}] = [const {{ AtomicBool::new(false) }}; {count}];
            if !REACHED[block].swap(true, Ordering::Relaxed) {{
                ::std::println!(\"{MARK}{{block}}\");
            }}
        }}"
    );
    files
}

/// Runs the `tests`, which have failed in this way before, and returns the blocks of each.
fn reached_blocks<'a>(
    binary: &TestBinary,
    tests: impl Iterator<Item = &'a PublicTest>,
    kind: Kind,
) -> Vec<BTreeSet<usize>> {
    let tests: Vec<_> = tests.collect();
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    processes::parallel::map(threads, &tests, |test| {
        let mut program = binary.program_of(test);
        if kind == Kind::Hang {
            program.limit = HANG_LIMIT;
        }
        let output = program.execute(&|| false).map(|it| it.output);
        let output = output.unwrap_or_default();
        let numbers = output.lines().filter_map(|line| line.split_once(MARK));
        numbers.filter_map(|(_, it)| it.parse().ok()).collect()
    })
}
