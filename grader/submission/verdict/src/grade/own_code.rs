//! Adds backtraces and `replay` commands to a learner's report. Only a learner gets these, because
//! they require running the code outside the sandbox.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::path::Path;

use course::{Course, Exercise};
use processes::rerun::{Crash, Line, Rerun};
use source::{Enclosing, Files};

use super::debug_build::DebugBuild;
use super::failure_findings;
use super::options::Options;
use crate::run::Status;
use crate::score::failure_group::FailureGroup;
use crate::score::{Finding, FindingKind, Place, Verdict};
use crate::submission::Submission;

/// The maximum number of callers that a finding lists.
const MAX_CALLERS: usize = 3;
/// The number of lines in a brief report that a quoted loop shares with the criteria that lost
/// points. A loop that does not fit is not quoted.
const LOOP_LINE_BUDGET: usize = 28;

/// Adds a `replay` command to each finding about failed tests, for the learner's own code at
/// `path`.
///
/// If the tests could not locate a panic or a hang, or the call that led to it, this reruns the
/// test in a debug build to find out. If that fails, the finding simply lacks those details. Call
/// this on a thread with a [deep stack](source::deep_stack).
pub fn add_backtraces_and_commands(
    verdict: &mut Verdict,
    course: &Course,
    exercise: &Exercise,
    path: &Path,
    options: &Options,
) {
    if !verdict.findings.iter().any(Finding::is_about_failed_tests) {
        return;
    }
    let Ok(Submission { files, .. }) = Submission::read(path, &exercise.name, course.entries())
    else {
        return;
    };
    let build = LazyCell::new(|| DebugBuild::of(course, exercise, path, options).ok());
    let losses = verdict
        .criteria
        .iter()
        .filter(|row| !row.points.reaches(row.max));
    let room = LOOP_LINE_BUDGET.saturating_sub(losses.count());
    let mut places = BTreeMap::new();
    let mut details = BTreeMap::new();
    for group in verdict.failure_groups() {
        if !needs_a_backtrace(&group) {
            continue;
        }
        let Some(build) = &*build else { break };
        options.report_step(&exercise.name, "looking for the line");
        let name = &group.example.name;
        let program = build.program(name);
        if let Ok(rerun) = program.run_shortest(&program.path.with_extension("run")) {
            let frames = frames(&group, &rerun, &files);
            let mut text = String::new();
            if group.kind == FindingKind::Hang
                && let Some(frame) = frames.first()
            {
                text.extend(quote_loop(text_of(&files, frame), frame, room));
            }
            text += &details_of(&group, &rerun, &frames, &files);
            details.insert(name.clone(), text);
            // Set the place only for this test. The others in its group may fail at different
            // lines.
            if let Some(place) = frames.first() {
                places.insert(name.clone(), place.clone());
            }
        }
    }
    for test in verdict.criteria.iter_mut().flat_map(|row| &mut row.tests) {
        test.place = test.place.take().or(places.remove(&test.name));
    }
    let mut findings = Vec::new();
    for group in verdict.failure_groups() {
        let name = &group.example.name;
        let mut finding = failure_findings::finding(&group, &files);
        finding.message.extend(details.remove(name));
        let replay = format!("cargo xtask replay {} {name}", exercise.name);
        findings.push(finding.with_command(replay));
    }
    verdict.findings.retain(|old| !old.is_about_failed_tests());
    verdict.findings.splice(..0, findings);
}

/// Returns whether rerunning the test could add details. A panic that no search has caught is
/// reported without the call that caused it.
fn needs_a_backtrace(group: &FailureGroup<'_>) -> bool {
    let test = group.example;
    let lacks_place_or_call = test.place.is_none() || test.status == Status::Panicked;
    group.kind == FindingKind::Hang || group.kind == FindingKind::Panic && lacks_place_or_call
}

/// Returns the learner's stack frames at the panic or the hang, starting with the one to blame.
fn frames(group: &FailureGroup<'_>, rerun: &Rerun, files: &Files) -> Vec<Place> {
    let (mut frames, may_loop) = if group.kind == FindingKind::Panic {
        // The test may have tolerated other panics before the one that was blamed.
        let blamed = group.record.panic.as_deref().unwrap_or_default();
        let mut panics = rerun.transcript.panics.iter();
        let panic = panics
            .find(|panic| panic.is_students() && blamed.starts_with(&panic.message))
            .or(rerun.transcript.students_panic());
        (panic.map_or(Vec::new(), |it| it.frames.clone()), false)
    } else {
        let stack = rerun.needs_a_debugger().then(|| rerun.stack());
        let stack = stack.flatten().unwrap_or_default();
        let recurses = rerun.finished.crash_kind() == Some(Crash::StackOverflow);
        (stack.frames, !stack.is_blocked && !recurses)
    };
    for frame in &mut frames {
        frame.file = frame.file.split_once('/').unwrap_or_default().1.to_owned();
        // gdb reports no column, so use the start of the line's code.
        let line = text_of(files, frame)
            .lines()
            .nth((frame.line as usize).saturating_sub(1));
        let indent = line.and_then(|line| line.find(|first: char| !first.is_whitespace()));
        frame.column = frame.column.max(indent.unwrap_or(0) as u32 + 1);
    }
    // An endless loop is usually interrupted inside a function that it calls. Blame the loop, since
    // that function does return.
    let mut loops = frames.iter().enumerate().filter_map(|(depth, frame)| {
        Some((depth, Enclosing::of(text_of(files, frame), frame).in_loop?))
    });
    if may_loop && let Some((depth, head)) = loops.next() {
        frames.splice(..=depth, [head]);
    }
    frames
}

/// Returns extra lines for the finding: the callers and, for a hang, the last call if the test
/// could not name it.
fn details_of(group: &FailureGroup<'_>, rerun: &Rerun, frames: &[Place], files: &Files) -> String {
    let mut text = String::new();
    if rerun.needs_a_debugger() && group.record.calls.is_empty() {
        let mut lines = rerun.transcript.lines.iter().rev();
        text.extend(lines.find_map(|line| match line {
            Line::Call(node, call) => Some(format!("\nThe last call, {node}: {call}")),
            _ => None,
        }));
    }
    for caller in frames.iter().skip(1).take(MAX_CALLERS) {
        let function = Enclosing::of(text_of(files, caller), caller).in_function();
        text += &format!(
            "\nIt was called from {}:{}{function}.",
            caller.file, caller.line
        );
    }
    text
}

/// Quotes the loop that begins at `head`, up to its closing brace. Returns `None` if the loop has
/// more than `max_lines` lines.
fn quote_loop(source: &str, head: &Place, max_lines: usize) -> Option<String> {
    Enclosing::of(source, head)
        .in_loop
        .filter(|found| found.line == head.line)?;
    let lines: Vec<&str> = source.lines().skip(head.line as usize - 1).collect();
    let indent = lines[0].strip_suffix(lines[0].trim_start())?;
    let brace = format!("{indent}}}");
    let last = lines
        .iter()
        .take(max_lines)
        .position(|line| line.starts_with(&brace))?;
    let mut text = "\nIt was stopped in this loop:".to_owned();
    for line in &lines[..=last] {
        text += &format!("\n  {}", line.trim_prefix(indent));
    }
    Some(text)
}

fn text_of<'a>(files: &'a Files, place: &Place) -> &'a str {
    files.get(&place.file).map_or("", String::as_str)
}

#[cfg(test)]
mod tests {
    use super::{Place, quote_loop};

    #[test]
    fn a_short_loop_is_quoted_from_its_head_to_its_brace() {
        let quoted = |rounds: usize, line| {
            let body = "        if a {\n        }\n".repeat(rounds);
            let source = format!("fn f() {{\n    while b {{\n{body}    }}\n    c();\n}}\n");
            quote_loop(&source, &Place::new("src/lib.rs", line, 5), 5)
        };
        let expected = "\nIt was stopped in this loop:\n  while b {\n      if a {\n      }\n  }";
        assert_eq!(quoted(1, 2).as_deref(), Some(expected));
        assert_eq!(quoted(1, 3), None, "no loop begins there");
        assert_eq!(quoted(2, 2), None, "it is too long");
    }
}
