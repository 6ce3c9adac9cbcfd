//! Summarises a class run for the instructor: a few statistics, the doubts, plain information, and the
//! points that were lost through absence or time.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use crate::closing;
use crate::doubt::{Doubts, Kind};
use crate::message::{Group, count, information, one_line, time};
use crate::notices;
use crate::people::display_name;
use crate::results::{Entry, Results, Standings};
use crate::run::Run;

/// The heading for settings that look wrong, but change no points so far.
pub(crate) const REDUNDANT: &str = "settings that look wrong, but change no points so far";

/// The heading for the points that differ from what an earlier command has reported.
pub(crate) const CHANGED: &str = "points changed since the last run";

/// Returns everything that needs the instructor's attention after these `runs`.
pub fn to_do(runs: &[Run], results: &Results) -> Doubts {
    let mut doubts = results.doubts();
    for detail in runs.iter().flat_map(|run| &run.ownerless) {
        doubts.add(Kind::NoVerdict, "", detail, []);
    }
    doubts
}

/// Formats the summary of some `runs`. The doubts and the changes cover the whole gradebook, because
/// new rules can change the points in any exercise.
pub fn summary(runs: &[Run], results: &Results, now: Timestamp) -> String {
    let mut text: String = runs.iter().map(verdicts_line).collect();
    let standings: Vec<&Standings> = results
        .graded()
        .filter(|it| runs.iter().any(|run| run.has_graded(&it.exercise.name)))
        .collect();
    if !standings.is_empty() {
        text += "\n";
        text.extend(standings.iter().map(|it| statistics_line(it)));
    }
    let is_shard = runs.iter().any(|run| run.is_shard);
    text += &format!(
        "\n{}",
        to_do(runs, results).text(&results.students, is_shard)
    );

    let notices = notices::find(&standings).map(|notice| {
        let lines = notice.submissions.iter().map(|(results, entry, detail)| {
            let name = display_name(&entry.student.person);
            let colon = if detail.is_empty() { "" } else { ": " };
            format!("{name}, {}{colon}{detail}", results.exercise.name)
        });
        (notice.heading, lines.collect())
    });
    let left_aside = runs.iter().flat_map(|run| &run.left_aside);
    let omitted: BTreeSet<_> = runs.iter().flat_map(|run| &run.omitted).collect();
    let omitted = results
        .students
        .iter()
        .filter(|it| omitted.contains(&it.key) && !results.left.contains(&it.key));
    let groups = [
        (CHANGED, changes(results)),
        ("not graded", left_aside.map(ToString::to_string).collect()),
        (REDUNDANT, results.redundant.clone()),
        (
            "missing from a roster, but still in the class; if they have left, add them to `left` \
             in class.toml",
            omitted.map(|it| display_name(&it.person)).collect(),
        ),
        (
            "kept from an earlier roster; if that was wrong, add --trust-roster",
            runs.iter().flat_map(|run| run.kept.clone()).collect(),
        ),
    ];
    let groups = notices.into_iter().chain(groups);
    text += &information(groups.map(|(heading, lines)| Group { heading, lines }));

    text += &edited_marks(results);

    // A shard knows too little of the class to say who was absent.
    for standings in standings.into_iter().filter(|_| !is_shard) {
        let is_overdue = |entry: &Entry| {
            entry
                .conditions
                .due
                .as_ref()
                .is_none_or(|due| due.timestamp() < now)
        };
        let entries = standings
            .current()
            .filter(|it| it.is_listed_for_closing() && !it.is_closed() && is_overdue(it));
        text += &closing::losses(standings, entries);
    }
    text
}

/// Lists every cell that the markers have changed since the last command. It is shown only once, so the
/// list is never shortened.
pub fn edited_marks(results: &Results) -> String {
    let edits = results.graded().flat_map(|it| &it.edits.lines);
    let lines: String = edits
        .map(|line| format!("  {}\n", one_line(line)))
        .collect();
    if lines.is_empty() {
        return lines;
    }
    format!("\nMarks by hand that have changed\n{lines}")
}

fn verdicts_line(run: &Run) -> String {
    let known = match run.known {
        0 => String::new(),
        known => format!(", {known} of them from earlier runs"),
    };
    format!(
        "{} ({}): {} in {}{known}\n",
        count(run.hand_ins.len(), "submission"),
        run.platform,
        count(run.verdicts, "verdict"),
        time(run.took)
    )
}

fn statistics_line(standings: &Standings) -> String {
    let totals = standings.totals();
    let mut parts = Vec::new();
    if let Some(median) = totals.median {
        let median = (median * 1000.0).round() / 1000.0;
        parts.push(format!("{:>13}", count(totals.graded, "student")));
        parts.push(format!("{:>4} passed", totals.passed));
        parts.push(format!("median {median} of {}", standings.scale.maximum));
    }
    if totals.late > 0 {
        parts.push(format!("{} late", totals.late));
    }
    if totals.open > 0 {
        let more = if totals.graded > 0 { " more" } else { "" };
        parts.push(format!("{}{more} open", totals.open));
    }
    format!("  {:<28} {}\n", standings.exercise.name, parts.join("  "))
}

/// Describes each change of points that storing the `results` has found.
pub(crate) fn changes(results: &Results) -> Vec<String> {
    let mut lines = Vec::new();
    for standings in &results.exercises {
        let changes: BTreeMap<_, _> = standings
            .changes
            .iter()
            .map(|it| (it.student, it))
            .collect();
        for entry in standings.current() {
            let Some(change) = changes.get(&entry.student.key) else {
                continue;
            };
            let result = if entry.is_open() {
                " (so far)"
            } else if !standings.has_passed(entry) {
                " (not passed)"
            } else {
                ""
            };
            lines.push(format!(
                "{}, {}: {} of 100 before, now {}{result}",
                display_name(&entry.student.person),
                standings.exercise.name,
                change.before,
                change.now
            ));
        }
    }
    lines
}
