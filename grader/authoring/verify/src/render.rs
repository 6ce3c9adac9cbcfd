//! What `verify` and `mutants` print.

use std::fmt::Write as _;

use anstyle::{AnsiColor, Style};
use builds::report::{Breach, Counts, ExerciseReport, Report};

use super::rows::{Matrix, MatrixRow};

const GOOD: Style = AnsiColor::Green.on_default().bold();
const BAD: Style = AnsiColor::Red.on_default().bold();
const QUIET: Style = AnsiColor::BrightBlack.on_default();

/// Formats the report of `verify` with terminal styles. The caller's stream should strip them if it
/// is not a terminal.
pub fn render(report: &Report) -> String {
    let mut out = String::new();
    for exercise in &report.exercises {
        out.push_str(&render_exercise(exercise));
    }
    out.push_str(&render_breaches(&report.course));
    let exercises = || report.exercises.iter();
    let breaches = report.course.len() + exercises().map(|it| it.breaches.len()).sum::<usize>();
    let faults = exercises().filter(|it| it.fault.is_some()).count();
    let seconds = report.elapsed.as_secs_f64();
    let _ = match (breaches, faults) {
        (0, 0) => writeln!(out, "{GOOD}all checks passed{GOOD:#} ({seconds:.1} s)"),
        (_, 0) => writeln!(
            out,
            "{BAD}the checks found {breaches} {}{BAD:#} ({seconds:.1} s)",
            if breaches == 1 { "problem" } else { "problems" }
        ),
        _ => writeln!(
            out,
            "{BAD}the grader or the machine failed in {faults} of {} exercises{BAD:#}; fix what is \
             marked `fault` above, then run `verify` again ({seconds:.1} s)",
            report.exercises.len()
        ),
    };
    out
}

/// Lists only the exercises that have problems, and the problems of the course.
pub(super) fn render_problems(report: &Report) -> String {
    let unsound = report.exercises.iter().filter(|it| !it.is_sound());
    unsound.map(render_exercise).collect::<String>() + &render_breaches(&report.course)
}

fn render_exercise(report: &ExerciseReport) -> String {
    let mark = if !report.is_sound() {
        format!("{BAD}FAIL{BAD:#}")
    } else if report.counts.rounds == 0 {
        format!("{QUIET}skip{QUIET:#}")
    } else {
        format!("{GOOD}ok  {GOOD:#}")
    };
    let mut out = format!(
        "{mark} {:<22} {QUIET}{}{QUIET:#}\n",
        report.exercise,
        render_counts(&report.counts)
    );
    out.push_str(&render_breaches(&report.breaches));
    if let Some(fault) = &report.fault {
        let _ = writeln!(out, "     {BAD}fault{BAD:#}  {}", indented(fault));
    }
    out
}

fn render_counts(counts: &Counts) -> String {
    if counts.rounds == 0 && counts.tried == 0 {
        return "no test ran".to_owned();
    }
    let mut facts = format!(
        "{}/{} mutants killed, {} hidden tests, {} public",
        counts.killed, counts.mutants, counts.hidden_tests, counts.public_tests,
    );
    if counts.rounds > 1 {
        let _ = write!(facts, ", {} rounds", counts.rounds);
    }
    facts
}

/// Lists sorted breaches, with a heading for each check.
fn render_breaches(breaches: &[Breach]) -> String {
    let mut out = String::new();
    for group in breaches.chunk_by(|one, other| one.check == other.check) {
        let number = group[0].check.number();
        let demand = group[0].check.demand();
        let _ = writeln!(out, "     {BAD}check {number}{BAD:#}  {demand}");
        for breach in group {
            let _ = writeln!(
                out,
                "       {}: {}",
                breach.culprit,
                indented(&breach.message)
            );
        }
    }
    out
}

fn indented(text: &str) -> String {
    text.trim_end().replace('\n', "\n         ")
}

/// Formats the kill matrix, with a row for each mutant and a column for each hidden test.
pub fn render_matrix(matrix: &Matrix) -> String {
    let mut out = format!("{}\n\n", matrix.exercise);
    for (column, test) in matrix.hidden.iter().enumerate() {
        let kills = matrix.rows.iter().filter(|row| row.kills[column]).count();
        let mark = if kills == 0 {
            format!("{BAD}idle{BAD:#}")
        } else {
            format!("{kills:>4}")
        };
        let _ = writeln!(out, "  {:>3}  {mark}  {test}", column + 1);
    }
    let width = matrix
        .rows
        .iter()
        .map(|row| row.mutant.len())
        .max()
        .unwrap_or(0);
    let _ = writeln!(out, "\n  {:width$}  {}", "", ruler(matrix.hidden.len()));
    for row in &matrix.rows {
        out.push_str(&matrix_row(row, width));
    }
    let _ = writeln!(
        out,
        "\n  # killed by a test that the mutant names   + killed by another   ! named, but \
         survived\n  last columns: how many public tests fail on the mutant, its points, its \
         required cost"
    );
    for trouble in &matrix.troubles {
        let _ = writeln!(out, "  {BAD}trouble{BAD:#}  {}", indented(trouble));
    }
    out
}

/// Returns the column headings, which are the last digits of the tests' numbers.
fn ruler(columns: usize) -> String {
    (1..=columns)
        .map(|column| char::from_digit(column as u32 % 10, 10).unwrap_or(' '))
        .collect()
}

fn matrix_row(row: &MatrixRow, width: usize) -> String {
    let cells: String = row
        .kills
        .iter()
        .zip(&row.named)
        .map(|(kills, named)| match (kills, named) {
            (true, true) => '#',
            (true, false) => '+',
            (false, true) => '!',
            (false, false) => '.',
        })
        .collect();
    let alive = if row.kills.contains(&true) {
        String::new()
    } else {
        format!("  {BAD}survived{BAD:#}")
    };
    format!(
        "  {:width$}  {cells}  {:>2}  {:>5}  {}{alive}\n",
        row.mutant,
        row.public_kills,
        row.points,
        row.costs.word()
    )
}
