//! `grade --class --push`, which tells a student the result of a push.
//!
//! The server's hook shows the standard output to the student, so that must say nothing about the
//! rest of the class, or about a fault of the course.

use std::path::Path;

use classroom::{GradedPush, one_line};
use commands::args::GradeArgs;
use commands::exit::{Failure, SUCCESS};
use commands::output;
use gradebook::Rules;
use gradebook::rules::OnPush;
use verdict::report::{self, Format};
use verdict::score::Verdict;

/// Reads the rules at `path`, and limits the `arguments` to the exercises that these list, unless
/// they name some. Returns `None` after telling the student that their `branch` is not graded.
pub fn prepare(
    arguments: &GradeArgs,
    branch: &str,
    path: &Path,
) -> Result<Option<(Rules, GradeArgs)>, Failure> {
    let rules = Rules::read(path).map_err(Failure::usage)?;
    let lacks = |section| Failure::usage(format!("--push needs {section} in {}", path.display()));
    let graded = &rules
        .git()
        .ok_or_else(|| lacks("the section [git]"))?
        .branch;
    if branch != graded {
        output::print(&format!("Only the branch `{graded}` is graded.\n"))?;
        return Ok(None);
    }

    let mut arguments = arguments.clone();
    if arguments.exercises.is_empty() {
        arguments.exercises = rules.listed_exercises().map(str::to_owned).collect();
    }
    if arguments.exercises.is_empty() {
        return Err(lacks("a section [exercises.NAME] for each exercise"));
    }
    Ok(Some((rules, arguments)))
}

/// Prints as much about a push as the instructor allows.
pub fn report(push: &GradedPush, rules: &Rules) -> Result<u8, Failure> {
    if let Some(fault) = push.verdicts.iter().find(|it| it.outcome.is_our_fault()) {
        let messages: Vec<&str> = fault.findings.iter().map(|it| &*it.message).collect();
        return Err(Failure::setup(messages.join("; ")));
    }

    let commit = &push.commit;
    let mut text = String::new();
    for problem in &push.problems {
        text += &format!("Please tell your instructor: {}.\n", one_line(problem));
    }
    if !push.verdicts.is_empty() {
        text += &format!("The tests of commit {commit}, before any late penalty or other marks:\n");
        text += &match rules.git().map(|git| git.on_push).unwrap_or_default() {
            OnPush::Points => push.verdicts.iter().map(points).collect(),
            OnPush::Report => report::render(&push.verdicts, Format::Terminal, &output::style()),
        };
    } else if push.problems.is_empty() {
        text += &format!("Commit {commit} changes the code of no exercise.\n");
    }
    output::print(&text)?;
    Ok(SUCCESS)
}

fn points(verdict: &Verdict) -> String {
    format!("  {}: {}\n", verdict.exercise, report::headline(verdict))
}
